"""Tests that every rejected HTTP push appears once in the status, under its input and with advice."""
import json
import unittest
from collections.abc import Iterator
from contextlib import contextmanager

import oklog
from inputs.grpc_test import EXPORT, TRACES, Channel, OtlpCase, batch, call

GRPC = {"Content-Type": "application/grpc"}
HUGE = {"Content-Length": str(33 << 20)}


class RefusedPushes(OtlpCase):
    admin: dict[str, str] = {}

    def send(self, line: str, headers: dict[str, str] | None = None, body: bytes = b'{"message":"hush"}',
             port: str = "api") -> int:
        """Reads until the node closes the connection, by which time it has counted the request."""
        fields = {"Host": "127.0.0.1", "Connection": "close", "Content-Length": str(len(body)), **(headers or {})}
        head = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
        with oklog.connect(self.n.addresses[port]) as s:
            s.sendall(f"{line} HTTP/1.1\r\n{head}\r\n".encode() + body)
            return int(oklog.read_all(s).split()[1])

    def rejections(self) -> dict[tuple[str, str], tuple[int, str]]:
        """Returns the count and the last reason by input and sender."""
        inputs = json.loads(self.n.get("/-/status", self.admin)[2])["inputs"]
        return {(i["name"], p["from"]): (p["refused"], p["error"]) for i in inputs for p in i["peers"] if p["refused"]}

    @contextmanager
    def counted_once(self, name: str, advice: str, sender: str = "127.0.0.1") -> Iterator[None]:
        expected = {key: count for key, (count, _) in self.rejections().items()}
        expected[name, sender] = expected.get((name, sender), 0) + 1
        yield
        after = self.rejections()
        self.assertEqual({key: count for key, (count, _) in after.items()}, expected)
        self.assertIn(advice, after[name, sender][1])
        self.assertNotIn("hush", str(after))

    def test_wrong_paths_and_methods_are_listed_under_the_intended_input(self) -> None:
        self.start("-ingest.otlp", "tcp://127.0.0.1:0")
        for name, advice, lines in (
                ("otlp", "/v1/logs", ("POST /v1/logs/v1/logs", "POST /otlp/v1/logs/v1/logs", "POST /hush/v1/logs",
                                      "POST /v1/logs/", "PUT /v1/logs")),
                ("loki", "/loki/api/v1/push", ("POST /loki/api/v1/push/loki/api/v1/push", "POST /api/v1/push", "POST /loki",
                                               "POST /hush/loki/api/v1/push", "PUT /loki/api/v1/push")),
                ("gelf http", "POST /gelf", ("PATCH /gelf", "POST /api/gelf")),
                ("lines", "/ingest/lines", ("POST /ingest", "POST /ingest/line", "PATCH /ingest/lines")),
                ("lines", "parameters are topic", ("POST /ingest/lines?hush=1", "POST /ingest/lines?ack=hush")),
                ("elasticsearch", "/_bulk", ("POST /_bulk/hush", "POST /hush/es/logs/_doc")),
                ("elasticsearch", "index name", ("POST /+hush/_doc",)),
                ("elasticsearch", "append-only", ("POST /logs/_update/1", "DELETE /logs/_doc/1", "POST /logs/_delete_by_query")),
                ("unknown path", "/ingest/lines", ("POST /", "POST /hush", "POST /hush/a/b/c"))):
            for line in lines:
                with self.subTest(line), self.counted_once(name, advice):
                    self.assertGreaterEqual(self.send(line), 400)
        with self.counted_once("otlp", "/v1/logs"):
            self.send("POST /", {"User-Agent": "OTel-OTLP-Exporter-Python/1.27.0"})
        with self.counted_once("loki", "-api port"):
            self.send("POST /loki/api/v1/push", port="otlp")
        status = oklog.run("status", "-store", self.n.api)
        self.assertEqual(status.returncode, 0)
        self.assertIn(b"no input has this path", status.stdout)
        self.assertNotIn(b"hush", self.n.get("/metrics")[2])

    def test_a_misspelled_loki_push_is_listed_but_a_misspelled_query_is_not(self) -> None:
        self.start()
        for path in ("/loki/api/v1/psuh", "/api/prom/psh"):
            with self.subTest(path), self.counted_once("loki", "/loki/api/v1/push"):
                self.assertGreaterEqual(self.send(f"POST {path}", {"Content-Type": "application/x-protobuf"}), 400)
        before = self.rejections()
        for path in ("/loki/loki/api/v1/query_range", "/loki/api/v1/qeury"):
            self.assertGreaterEqual(self.send(f"POST {path}", {"Content-Type": "application/x-www-form-urlencoded"}), 400)
        self.assertEqual(self.rejections(), before)

    def test_pushes_that_never_reach_their_handler_are_listed(self) -> None:
        self.start("-api.host", "logs.example")
        for name, path in (("otlp", "/v1/logs"), ("loki", "/loki/api/v1/push"), ("gelf http", "/gelf"),
                           ("lines", "/ingest/lines"), ("elasticsearch", "/logs/_bulk")):
            for headers, status, advice in ((HUGE, 413, "smaller batches"),
                                            ({"X-Padding": "hush" * 5000}, 431, "headers are too long"),
                                            ({"Content-Length": "hush"}, 400, "not a number"),
                                            ({"Host": "hush.example"}, 421, "-api.host")):
                with self.subTest(path=path, status=status), self.counted_once(name, advice):
                    self.assertEqual(self.send("POST " + path, headers), status)
        with self.counted_once("otlp", "one complete message"):
            self.send("POST " + EXPORT, GRPC)

    def test_a_rejection_by_the_input_itself_is_not_counted_again(self) -> None:
        self.start()
        for name, path in (("otlp", "/v1/logs"), ("loki", "/loki/api/v1/push"), ("gelf http", "/gelf"),
                           ("lines", "/ingest/lines"), ("elasticsearch", "/_bulk")):
            with self.subTest(path), self.counted_once(name, ""):
                self.assertEqual(self.send("POST " + path, {"Content-Encoding": "gzip"}), 400)

    def test_an_unknown_grpc_method_is_listed(self) -> None:
        self.start()
        channel = Channel(self, self.n.api)
        with self.counted_once("unknown path", "OTLP exporter"):
            for method in (TRACES, "/grpc.health.v1.Health/Check", "/vector.Vector/PushEvents"):
                self.assert_result(channel.one(call(batch(range(1)), method)), "UNIMPLEMENTED")
            oklog.until(self.rejections, "the rejection")

    def test_a_push_without_tls_is_listed(self) -> None:
        ca = self.start_with_tls("-tls.require")
        self.assertEqual(self.send("POST /loki/api/v1/push"), 400)
        status = oklog.run("status", "-store", "https://" + self.n.api, "-tls.ca", ca).stdout
        self.assertRegex(status, rb"(?s)\nloki +127\.0\.0\.1 .*requires TLS")

    def test_other_failed_requests_are_not_listed(self) -> None:
        for verb in ("ingeststore", "ingest"):
            self.start(verb=verb)
            for line in ("GET /v1/logs", "GET /healthz", "OPTIONS /v1/logs", "POST /v1/traces", "POST /otlp/v1/metrics",
                         "POST /v1/traces/v1/traces", "POST /logs/_search", "POST /logs/_doc/_search", "POST /_security/user",
                         "POST /_ingest/pipeline/a/_simulate", "POST /loki/api/v1/query_range", "POST /store/_newer",
                         "POST /store/replicate", "POST /ingest/commit", "POST /-/newer", "POST /agents/web1"):
                with self.subTest(verb=verb, line=line):
                    self.assertGreaterEqual(self.send(line), 400)
                    self.assertEqual(self.rejections(), {})
            self.assertEqual(self.send("POST /ingest/lines", {"Origin": "http://other.example"}), 403)
            self.assertEqual(self.rejections(), {})
            self.n.stop()

    def test_a_sender_has_the_same_name_as_when_it_delivers(self) -> None:
        access = self.private_file("access")
        self.admin = {"Authorization": "Bearer " + self.make_token(access, "root", "-may", "admin")}
        shop = {"Authorization": "Bearer " + self.make_token(access, "shop", "-may", "write")}
        reader = {"Authorization": "Bearer " + self.make_token(access, "grafana", "-may", "read")}
        self.start("-access", access)
        for line, headers, name, advice, sender in (
                ("POST /v1/logs/v1/logs", shop, "otlp", "wrong path", "shop"),
                ("POST /loki/api/v1/push/", shop, "loki", "wrong path", "shop"),
                ("POST /v1/logs", {**shop, **HUGE}, "otlp", "smaller batches", "shop"),
                ("POST /v1/logs", reader, "otlp", "permission", "grafana"),
                ("POST /_bulk", {"Authorization": "Bearer hush"}, "elasticsearch", "token", "127.0.0.1"),
                ("PUT /_template/logs", {}, "elasticsearch", "token", "127.0.0.1")):
            with self.subTest(line=line, sender=sender), self.counted_once(name, advice, sender):
                self.send(line, headers)


if __name__ == "__main__":
    unittest.main()
