"""Tests that -store accepts several addresses, and that a command uses exactly one of them."""
import http.server
import json
import socket
import threading
import unittest

import oklog


class SeveralStores(oklog.Case):
    def mock(self, ready=200, content_type="text/plain"):
        """Returns a server's address and its requests. It drops all connections except those for /-/ready."""
        seen = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                seen.append((self.command, self.path.split("?")[0], self.headers.get("Authorization")))
                if self.path.endswith("/-/ready"):
                    self.send_response(ready)
                    self.send_header("Content-Type", content_type)
                    self.send_header("Content-Length", "0")
                    self.end_headers()

            do_POST = do_PUT = do_DELETE = do_GET

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"127.0.0.1:{server.server_port}", seen

    def hanging(self):
        listener = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(listener.close)
        return f"127.0.0.1:{listener.getsockname()[1]}"

    def down(self):
        bound = socket.socket()
        self.addCleanup(bound.close)
        bound.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{bound.getsockname()[1]}"

    def test_nodes_that_are_down_hanging_or_not_ready_are_skipped(self):
        node = self.node().start()
        node.forward(b"tea is ready\n")
        oklog.until(lambda: node.get("/-/ready")[0] == 200 and node.lines("tea"), "the line")
        skipped = [self.down(), self.hanging(), self.mock(503)[0], self.mock(502, "text/html")[0], node.fast]
        done = oklog.run("query", "tea", env={"OKLOG_STORE": ", ".join([*skipped, node.api])})
        self.assertEqual((done.returncode, done.stdout), (0, b"tea is ready\n"), done.stderr)
        for address in skipped:
            self.assertIn(address + ": ", done.stderr.decode())

    def test_every_command_names_each_address_if_none_responds(self):
        first, second = self.down(), self.mock(503, "text/html")[0]
        for command in ("query", "tail", "stream", "grep x", "logs x", "changes", "patterns", "topics", "labels", "status",
                        "health", "alert list", "standing list", "case list", "keep", "drop list", "erase list", "members",
                        "agents list", "config export", "drain n", "forget n", "verify", "bucket erase-versions",
                        f"backup {self.where}/backup", f"transfer -state none file:{self.where}/out"):
            done = oklog.run(*command.split(), "-store", f"{first},{second}")
            self.assertEqual(done.returncode, 2, command)
            self.assertRegex(done.stderr.decode(), f"\n  {first}: .*refused\n  {second}: .*503", command)

    def test_a_change_is_not_sent_to_a_second_node_after_a_failure(self):
        mocks = [self.mock(), self.mock()]
        done = oklog.run("alert", "remove", "oom", "-store", ",".join(address for address, _ in mocks))
        self.assertEqual(done.returncode, 2, done.stderr)
        used = [seen for _, seen in mocks if any(path != "/-/ready" for _, path, _ in seen)]
        self.assertEqual(len(used), 1, mocks)

    def test_a_node_that_is_not_ready_is_used_if_there_is_no_other(self):
        address, seen = self.mock(503)
        oklog.run("members", "-store", f"{self.down()},{address}")
        self.assertIn(("GET", "/-/cluster", None), seen)

    def test_each_address_has_its_own_scheme_and_path_and_only_the_chosen_one_gets_the_token(self):
        address, seen = self.mock()
        oklog.run("members", "-store", f"https://{self.down()}/a,http://{address}/b", env={"OKLOG_TOKEN": "t"})
        self.assertEqual(seen, [("GET", "/b/-/ready", None), ("GET", "/b/-/cluster", "Bearer t")])

    def test_a_single_address_is_not_probed(self):
        address, seen = self.mock()
        oklog.run("members", "-store", address)
        self.assertEqual(seen, [("GET", "/-/cluster", None)])

    def test_an_invalid_list_is_refused_before_any_request(self):
        address, seen = self.mock()
        for rest, message in (("", "address 2"), ("127.0.0.1:7651", "address 2"), ("http://ana:sec,ret@127.0.0.1", "-store")):
            done = oklog.run("members", "-store", f"{address},{rest}")
            self.assertEqual(done.returncode, 2)
            self.assertIn(message, done.stderr.decode())
            self.assertNotIn("sec", done.stderr.decode())
        self.assertEqual(seen, [])

    def test_the_mcp_server_starts_even_if_no_node_responds(self):
        ping = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "ping"}) + "\n"
        done = oklog.run("mcp", "-store", f"{self.down()},{self.down()}", stdin=ping.encode())
        self.assertIn("result", json.loads(done.stdout))


if __name__ == "__main__":
    unittest.main()
