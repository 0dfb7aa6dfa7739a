"""Checks that -search and search= use the same grammar in commands, HTTP requests, alerts and outputs."""
import http.server
import json
import os
import subprocess
import threading
import unittest
import urllib.parse

import oklog

LINES = [
    b'{"level":"error","status":502,"took":30,"msg":"Bank gateway timeout"}',
    b'{"level":"info","status":200,"took":10,"msg":"health check"}',
    b"level=warn status=404 took=20 user=Ann",
    b"FATAL: cannot reach localhost:8080",
]
EITHER = "status>=500 OR fatal"


def lines(*numbers):
    return b"".join(LINES[n] + b"\n" for n in numbers)


class Search(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        oklog.send(self.n.durable, lines(0, 1, 2, 3))

    def command(self, *args, code=0):
        done = oklog.run(*args, "-store", self.n.api)
        self.assertEqual(done.returncode, code, (args, done.stderr))
        return done.stdout if code == 0 else done.stderr

    def test_a_search_finds_the_same_lines_on_a_node_and_in_a_file(self):
        path = self.private_file("lines.log", lines(0, 1, 2, 3).decode())
        for _ in ("received", "stored"):
            for search, found in (("TIMEOUT bank", [0]), ("-health took>0", [0, 2]), (EITHER, [0, 3]),
                                  ("level:warn OR localhost:8080", [2, 3]), ("status=200,404 -user=Ann", [1]),
                                  ("/ga.e+way/ bank*out", [0])):
                self.assertEqual(self.command("query", "-search", search), lines(*found), search)
                self.assertEqual(oklog.run("query", "-search", search, path).stdout, lines(*found), search)
            oklog.until(self.n.queue_is_empty, "the store to take it")
        self.assertEqual(self.command("query", "-search", EITHER, "-not", "Bank"), lines(3))
        self.assertIn(b"50", self.command("query", "-search", "user=Ann OR status=502", "-calc", "sum(took)"))
        self.assertEqual(self.command("labels", "host", "-search", "host=127.* OR env=x").split()[1], b"4")
        self.command("labels", "host", "-search", "host=x OR env=x", code=1)

    def test_invalid_searches_are_refused(self):
        for args, why in ((("query", "-search", '"bank gate'), b"closing quote"),
                          (("stream", "-search", "status>abc"), b"compare numbers"),
                          (("query", "-search", '{app="shop"} |= "timeout"'), b"try app=shop timeout"),
                          (("query", "-search", "a.*b", "-regex"), b"does not apply"),
                          (("labels", "-search", "timeout"), b"only conditions on labels"),
                          (("alert", "add", "a", "-more-than", "0", "-search", "a OR"), b"on each side"),
                          (("transfer", "-search", "(a", "file:/nowhere"), b"is unmatched")):
            self.assertIn(why, self.command(*args, code=2), args)

    def test_every_query_route_sets_a_response_header_to_confirm_that_it_supports_the_search_parameter(self):
        asked = urllib.parse.urlencode({"search": EITHER})
        for route in ("query?", "histogram?", "fields?", "fields?name=level&", "calc?calc=count&", "labels?", "records?"):
            answer = self.n.request("GET", f"/store/{route}{asked}")
            self.assertEqual((answer[0], answer[1]["X-Oklog-Search"]), (200, "1"), route)
        self.assertEqual(self.n.request("GET", "/store/query?search=a+OR")[0], 400)
        said = json.loads(self.n.get("/store/search?search=a+OR")[2])
        self.assertEqual([term.get("note") for term in said["terms"]], [None, "lone_operator"])
        refused = self.n.request("GET", "/store/search?search=" + "a+" * 65)
        self.assertEqual((refused[0], refused[1]["X-Oklog-Refusal"]), (400, "search_too_large"))

    def test_streams_and_alerts_and_transfers_all_accept_the_search_flag(self):
        out = os.path.join(os.path.dirname(self.private_file("here")), "out.log")
        self.command("transfer", "-search", EITHER, "-from", "1h", "-to", "now", "-state", "none", "file:" + out)
        with open(out, "rb") as f:
            sent = f.read()
        self.assertEqual((sent.count(b"\n"), b"gateway" in sent, b"FATAL" in sent), (2, True, True))
        stream = self.popen("stream", "-store", self.n.api, "-search", EITHER, "-m", "2", stdout=subprocess.PIPE)
        oklog.until(lambda: self.n.metric("oklog_store_streams") == 1, "the stream")
        oklog.send(self.n.durable, lines(1, 0, 2, 3))
        self.assertEqual(stream.communicate(timeout=oklog.PATIENCE)[0], lines(0, 3))
        added = oklog.run("alert", "add", "a", "-search", "(" + EITHER + ") -bank", "-more-than", "1", "-store", self.n.api)
        self.assertIn(b"already true (2 ", added.stderr)
        question = json.loads(self.n.get("/documents/alert/a")[2])["document"]["question"]
        self.assertEqual({k: v for k, v in urllib.parse.parse_qsl(question) if k != "audit"},
                         {"not": "bank", "i": "fold", "search": f"({EITHER})"})


class IgnoresSearch(http.server.BaseHTTPRequestHandler):
    """Imitates an older node that supports conditions but ignores search=."""

    def do_GET(self):
        self.send_response(404 if self.path.startswith("/store/search") else 200)
        for name in ("X-Oklog-Where", "X-Oklog-Conditions"):
            self.send_header(name, "1")
        self.send_header("X-Oklog-Coverage", "full")
        self.end_headers()
        self.wfile.write(b'{"labels":[]}' if "/labels" in self.path else b"01KAHX3V5Q8N9T1ZP6V2S4M7KC any line\n")

    def log_message(self, *_):
        pass


class OlderNode(oklog.Case):
    def test_commands_fail_if_the_node_ignores_the_search_parameter(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), IgnoresSearch)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        store = "127.0.0.1:%d" % server.server_address[1]
        out = os.path.join(os.path.dirname(self.private_file("here")), "out.log")
        for command in (["query"], ["query", "-c"], ["query", "-top", "level"], ["query", "-f", "-n", "0"], ["stream"],
                        ["labels"], ["alert", "add", "a", "-more-than", "0"], ["standing", "add", "t", "file:" + out]):
            done = oklog.run(*command, "-search", "a=1 OR b=2", "-store", store)
            refused = 1 if command[0] == "standing" else 2
            self.assertEqual((done.returncode, done.stdout), (refused, b""), (command, done.stderr))
            self.assertIn(b"older version", done.stderr)


if __name__ == "__main__":
    unittest.main()
