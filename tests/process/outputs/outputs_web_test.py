"""Tests `oklog output run` with HTTP destinations. These are webhooks, and a second node that acts as a strict
Elasticsearch server, optionally behind nginx."""
import collections
import gzip
import http.server
import json
import os
import re
import socket
import struct
import subprocess
import threading
import unittest

import nginx
import oklog

LINES = 1000

# nginx chooses a fault from the last digits of the connection number. Each connection carries one request.
FAULTS = """
map $connection $fault { ~[02468][05]$ e500; ~[05]$ cut; ~[02468]3$ e429; ~3$ slow; default ok; }
keepalive_requests 1;
"""
FAILING = """
client_max_body_size 20k;
location / {{
  if ($fault = e500) {{ return 500 "broken"; }}
  if ($fault = e429) {{ return 429; }}
  if ($fault = cut) {{ return 444; }}
  if ($fault = slow) {{ set $limit_rate 8k; }}
  proxy_pass http://{api};
}}
"""


class Transfer(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.source = self.make_node("source")

    def make_node(self, name: str, *flags: str) -> oklog.Node:
        where = os.path.join(self.where, name)
        os.mkdir(where)
        return self.node(*oklog.QUICK, *flags, where=where).start()

    def transfer(self, *args: str) -> "subprocess.CompletedProcess[bytes]":
        state = os.path.join(self.where, "state")
        return oklog.run("transfer", "-store", self.source.api, "-state", state, "-from", "1h", "-to", "now", *args)

    def records(self, node: oklog.Node, *flags: str) -> list[dict[str, object]]:
        return [json.loads(line) for line in node.lines("-from", "1h", "-o", "json", *flags).splitlines()]


class Loki(Transfer):
    def test_lines_can_be_sent_to_another_node_with_the_loki_protocol(self) -> None:
        other = self.make_node("other")
        self.source.forward(b'same\nsame\nsay "\xe7\x8c\xab"\n', "-label", "host=web1", "-label", "k8s.app=tea",
                            "-topic", "web")
        for _ in range(2):
            done = self.transfer("-again", f"loki://{other.api}")
            self.assertEqual(done.returncode, 0, done.stderr)
        found = self.records(other)
        self.assertEqual([r["line"] for r in found], ["same", "same", 'say "猫"'])
        self.assertEqual([r["time"] for r in found], [r["time"] for r in self.records(self.source)])
        for r in found:
            labels = r["labels"]
            assert isinstance(labels, dict)
            self.assertEqual((labels["host"], labels["k8s_app"]), ("web1", "tea"))

    def test_the_error_for_a_wrong_path_shows_the_path_that_was_requested(self) -> None:
        self.source.forward(b"one\n")
        done = self.transfer(f"loki://{self.source.api}/nowhere/")
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(b"/nowhere/loki/api/v1/push returned HTTP status 404", done.stderr)


class Syslog(Transfer):
    def listen(self) -> "tuple[socket.socket, subprocess.Popen[bytes]]":
        """Returns a server socket, and an output that sends all lines to it."""
        server = socket.create_server(("127.0.0.1", 0))
        self.addCleanup(server.close)
        server.settimeout(oklog.PATIENCE)
        output = self.popen("transfer", "-store", self.source.api, "-state", "none", "-to", "now", "-set", "framing=newline",
                            f"syslog://127.0.0.1:{server.getsockname()[1]}", stderr=subprocess.PIPE)
        return server, output

    def test_a_level_in_a_label_sets_the_severity(self) -> None:
        self.source.forward(b"first\n", "-label", "level=error")
        self.source.forward(b"second\n", "-label", "severity=warning")
        self.source.forward(b"ERROR third\n", "-label", "level=basement")
        self.source.forward(b"fourth\n")
        oklog.until(lambda: len(self.records(self.source)) == 4, "four lines")
        server, _ = self.listen()
        messages: list[bytes] = []
        while len(messages) < 4:
            with server.accept()[0] as connection:
                messages += oklog.read_all(connection).splitlines()
        self.assertEqual({m.split()[-1]: m[:4] for m in messages},
                         {b"first": b"<11>", b"second": b"<12>", b"third": b"<11>", b"fourth": b"<14>"})

    def test_the_error_suggests_the_other_framing_if_the_server_resets_the_connection(self) -> None:
        self.source.forward(b"one\n")
        oklog.until(lambda: self.records(self.source), "the line")
        server, output = self.listen()
        with server.accept()[0] as connection:
            connection.recv(1)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        assert output.stderr is not None
        self.assertRegex(output.stderr.readline(), b"the server dropped the connection .* framing=octet-counting")

    def test_lines_can_be_sent_to_another_node_with_the_syslog_protocol(self) -> None:
        port = oklog.free_port()
        other = self.make_node("other", "-ingest.syslog", f"tcp://127.0.0.1:{port}")
        self.source.forward(b"plain\nERROR it broke\n", "-label", "host=web1", "-label", "app=tea")
        done = self.transfer(f"syslog://127.0.0.1:{port}")
        self.assertEqual(done.returncode, 0, done.stderr)
        oklog.until(lambda: len(self.records(other)) == 2, "two records")
        found = self.records(other)
        for r, text in zip(found, ("plain", "ERROR it broke")):
            labels = r["labels"]
            assert isinstance(labels, dict)
            self.assertEqual((labels["host"], labels["app"]), ("web1", "tea"))
            self.assertTrue(str(r["line"]).startswith(text), r)


class Elasticsearch(Transfer):
    def test_each_line_becomes_exactly_one_elasticsearch_document_even_if_it_is_sent_repeatedly(self) -> None:
        made = oklog.run("tls", self.where + "/certs", "127.0.0.1")
        self.assertEqual(made.returncode, 0, made.stderr)
        certs = self.where + "/certs/"
        other = self.make_node("other", "-tls.cert", certs + "127.0.0.1.crt", "-tls.key", certs + "127.0.0.1.key")
        self.source.forward(b'GET /tea 200\n{"level":"warn","msg":"hot"}\nb\xffd\n', "-label", "host=web1", "-label", "env=prod")
        to = f"es+https://{other.api}/logs-%Y"
        # The first attempt fails because this machine does not trust the CA.
        refused = self.transfer(to)
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertIn(b"certificate", refused.stderr)
        for _ in range(2):
            done = self.transfer("-again", "-set", "ca.file=" + certs + "ca.crt", to)
            self.assertEqual(done.returncode, 0, done.stderr)
        found = self.records(other)
        self.assertEqual(len(found), 3, found)
        before = self.records(self.source)
        self.assertEqual([r["time"] for r in found], [r["time"] for r in before])
        documents = [json.loads(str(r["line"])) for r in found]
        for d, r in zip(documents, found):
            labels = r["labels"]
            assert isinstance(labels, dict)
            self.assertEqual((labels["host"], d["host"], d["labels"]["env"]), ("web1", {"name": "web1"}, "prod"))
            self.assertRegex(labels["index"], r"^logs-\d{4}$")
            self.assertEqual((d["@timestamp"], d["topic"]), (r["time"], "default"))
        texts = sorted(d["message"] for d in documents)
        self.assertEqual(texts, ["GET /tea 200", "b\ufffdd", "hot"])
        self.assertEqual({d.get("level") for d in documents}, {None, "warn"})

    def test_no_line_is_lost_or_duplicated_when_requests_fail(self) -> None:
        other = self.make_node("other")
        proxy = nginx.start(self, FAILING.format(api=other.api), FAULTS)
        self.source.forward(b"".join(b"number %d %s\n" % (i, b"x" * 100) for i in range(LINES)))
        done = self.transfer("-set", "gzip=no", f"es://{proxy}/logs")
        self.assertEqual(done.returncode, 0, done.stderr)
        numbers = [int(n) for n in re.findall(rb"number (\d+)", other.lines("-from", "1h"))]
        self.assertEqual(sorted(numbers), list(range(LINES)))
        with open(self.where + "/access.log", encoding="ascii") as f:
            statuses = collections.Counter(re.findall(r'" (\d{3}) ', f.read()))
        for status in ("200", "413", "429", "444", "500"):
            self.assertIn(status, statuses)


class WrongAddress(Transfer):
    def respond(self, status: int, body: bytes, location: str = "") -> str:
        """Starts a server that gives this response to every request, and returns its address."""
        class Fixed(Hook):
            def do_POST(self) -> None:
                self.rfile.read(int(self.headers["Content-Length"]))
                self.send_response(status)
                if location:
                    self.send_header("Location", location)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Fixed)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        return f"127.0.0.1:{server.server_address[1]}"

    def test_lines_are_not_rejected_if_the_server_requires_tls(self) -> None:
        self.source.forward(b"one\n")
        go = b"Client sent an HTTP request to an HTTPS server.\n"
        page = b"<html>\r\n<head><title>400 The plain HTTP request was sent to HTTPS port</title></head></html>"
        for scheme, body in (("loki", go), ("http", page)):
            done = self.transfer(f"{scheme}://{self.respond(400, body)}")
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(b"the server requires TLS", done.stderr)
        quoting = self.transfer(f"http://{self.respond(400, b'cannot parse this line: ' + go)}")
        self.assertEqual(quoting.returncode, 1, quoting.stderr)

    def test_the_advice_after_a_redirect_keeps_the_kind_of_destination(self) -> None:
        self.source.forward(b"one\n")
        old = self.respond(308, b"", f"https://{oklog.free_address()}/new")
        for scheme, advice in (("es", b"begins with es+https://"), ("loki", b"begins with loki+https://"),
                               ("http", b"Use that address instead")):
            done = self.transfer(f"{scheme}://{old}/logs")
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(advice, done.stderr)


class Hook(http.server.BaseHTTPRequestHandler):
    """Rejects requests that contain "bad", and appends all others to `server.taken`."""
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if self.headers.get("Content-Encoding") == "gzip":
            body = gzip.decompress(body)
        bad = b"bad" in body
        if not bad:
            self.server.taken.append((self.headers, body))  # type: ignore[attr-defined]
        self.send_response(422 if bad else 204)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *args: object) -> None:
        pass


class Webhook(Transfer):
    def setUp(self) -> None:
        super().setUp()
        self.hook = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Hook)
        self.hook.taken = []  # type: ignore[attr-defined]
        self.addCleanup(self.hook.server_close)
        self.addCleanup(self.hook.shutdown)
        threading.Thread(target=self.hook.serve_forever, daemon=True).start()
        self.url = f"http://127.0.0.1:{self.hook.server_address[1]}/hook/secret"

    def test_a_webhook_receives_lines_in_the_same_json_format_as_query_output_and_rejected_lines_are_saved(self) -> None:
        token = self.private_file("token", "s3cret\n")
        self.source.forward(b"".join(b"number %d\n" % i for i in range(500)) + b"a bad one\n")
        done = self.transfer("-set", "gzip=yes", "-set", "token.file=" + token, "-set", "header=X-Tenant: 7", self.url)
        self.assertEqual(done.returncode, 1, done.stderr)
        taken = self.hook.taken  # type: ignore[attr-defined]
        lines = [line for _, body in taken for line in body.splitlines()]
        self.assertEqual(sorted(lines), sorted(self.source.lines("-from", "1h", "-o", "json", "-not", "bad").splitlines()))
        for headers, _ in taken:
            self.assertEqual((headers["Authorization"], headers["X-Tenant"]), ("Bearer s3cret", "7"))
        self.assertIn(b"the destination rejected 1", done.stderr)
        kept = re.search(rb"(\S+\.refused\.jsonl)", done.stderr)
        assert kept is not None
        found = oklog.run("query", "-q", "a bad one", "-files", kept.group(1).decode())
        self.assertEqual(json.loads(found.stdout)["why"], "422")
        self.assertEqual(json.loads(found.stdout)["record"]["line"], "a bad one")

    def test_a_managed_output_shows_where_it_saved_the_lines_that_the_destination_rejected(self) -> None:
        self.source.forward(b"a bad one\n")
        oklog.run("standing", "add", "copy", "-store", self.source.api, "-from", "1h", self.url)
        oklog.until(lambda: b"copy.refused.jsonl" in oklog.run("standing", "show", "copy", "-store", self.source.api).stdout,
                    "the file's name")


if __name__ == "__main__":
    unittest.main()
