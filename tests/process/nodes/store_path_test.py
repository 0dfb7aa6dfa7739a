"""Checks that commands work through a proxy that serves a node under a path prefix."""
import contextlib
import http.client
import http.server
import json
import os
import ssl
import subprocess
import threading
import unittest
from typing import Any

import cluster
import oklog


class BelowAPath(cluster.ClusterCase):
    def proxy(self, node: oklog.Node, tls: ssl.SSLContext | None = None) -> str:
        """Serves the node below /a/logs, and returns that URL. The paths that reach the node are added to self.asked."""
        self.asked: list[str] = []
        asked = self.asked

        class Handler(http.server.BaseHTTPRequestHandler):
            def forward(self) -> None:
                if not self.path.startswith("/a/logs/"):
                    return self.send_error(404)
                asked.append(self.path.removeprefix("/a/logs"))
                upstream = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                headers = {name: value for name, value in self.headers.items() if name != "Connection"}
                upstream.request(self.command, self.path.removeprefix("/a/logs"), body or None, headers | {"Connection": "close"})
                with contextlib.suppress(ConnectionError):  # A stream ends when the test stops its node.
                    while piece := upstream.sock.recv(65536):
                        self.wfile.write(piece)
                upstream.close()
            do_GET = do_POST = do_PUT = do_DELETE = forward

            def log_message(self, *_: Any, **__: Any) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}/a/logs"

    def works(self, command: str, store: str, stdin: bytes = b"") -> str:
        before = len(self.asked)
        done = oklog.run(*command.split(), "-store", store, stdin=stdin)
        self.assertIn(done.returncode, (0, 1), (command, done.stderr))
        self.assertGreater(len(self.asked), before, (command, done.stderr))
        self.assertNotRegex(done.stderr.decode(), "proxy|older version", command)
        return str(done.stdout.decode())

    def test_every_command_keeps_the_path_prefix_of_the_store_url(self) -> None:
        n = self.node().start()
        n.forward(b"GET /tea 200\n")
        store = self.proxy(n)
        for command in ("query tea", "grep tea", "tail", "logs", "patterns"):
            self.assertIn("GET ", self.works(command, store))
        for command in ("changes", "topics", "labels", "agents", "alert add a -more-than 3", "alert list", "standing list",
                        "keep", "drop", "erase list", "case add one tea", "query -case one tea", "members", "status",
                        "verify -fast", f"transfer -from 1h -to now -state none file:{self.where}/out"):
            self.works(command, store)
        for route in ("/-/status", "/store/_verify", "/store/_catalogue"):
            self.assertTrue(any(path.startswith(route) for path in self.asked), route)
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "search_lines", "arguments": {}}}
        self.assertIn("GET /tea", self.works("mcp", store, json.dumps(call).encode() + b"\n"))
        for spelling in (store + "/", store + "/ui/", store.removeprefix("http://")):
            self.assertEqual(self.works("query tea", spelling), "GET /tea 200\n")
        stream = self.popen("stream", "-store", store, stdout=subprocess.PIPE)
        oklog.until(lambda: n.metric("oklog_store_streams") == 1, "the stream")
        n.forward(b"milk\n")
        self.assertEqual(stream.stdout.readline(), b"milk\n")

    def test_the_proxy_may_terminate_tls_but_its_certificate_must_match_its_name(self) -> None:
        n = self.node().start()
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "localhost").returncode, 0)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certs + "/localhost.crt", certs + "/localhost.key")
        store = self.proxy(n, tls)
        self.assertEqual(oklog.run("verify", "-fast", "-store", store, "-tls.ca", certs + "/ca.crt").returncode, 0)
        self.assertTrue(any(path.startswith("/store/_verify") for path in self.asked))
        subprocess.run(["openssl", "req", "-x509", "-key", certs + "/localhost.key", "-subj", "/CN=other.example",
                        "-out", certs + "/other.crt"], check=True, capture_output=True)
        tls.load_cert_chain(certs + "/other.crt", certs + "/localhost.key")
        self.assertEqual(oklog.run("members", "-store", store, "-tls.ca", certs + "/other.crt").returncode, 2)

    def test_the_status_of_all_nodes_can_be_fetched_through_a_reverse_proxy(self) -> None:
        a, _ = self.three("ingeststore", "ingeststore")
        store = self.proxy(a)
        oklog.until(lambda: self.works("members", store).count("alive") == 2, "both members")

        def answered() -> bool:
            return len({node["node"] for node in json.loads(self.works("status -json", store))["nodes"]}) == 2
        oklog.until(answered, "both statuses")
        self.assertIn("/-/status?nodes=1", self.asked)


if __name__ == "__main__":
    unittest.main()
