"""A mock of the outside heartbeat service that docs/production.md uses."""
import http.server
import pathlib
import threading

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/production.md"
EXAMPLE_URL = "https://heartbeat.example/YOUR-CHECK"


class HeartbeatService:
    """Counts the calls that it receives on a loopback port."""

    def __init__(self) -> None:
        self.calls = 0
        service = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                service.calls += 1
                self.send_response(200)
                self.end_headers()

            def log_message(self, format: str, *args: object) -> None:
                pass

        self.server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, daemon=True).start()

    def production_page(self) -> str:
        """Returns the page with this service's URL in place of the example."""
        page = PAGE.read_text(encoding="utf-8")
        assert EXAMPLE_URL in page, "the page must not make a test contact a real service"
        return page.replace(EXAMPLE_URL, f"http://127.0.0.1:{self.server.server_port}/check")

    def close(self) -> None:
        self.server.shutdown()
        self.server.server_close()
