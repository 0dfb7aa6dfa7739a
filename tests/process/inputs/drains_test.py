"""Checks that requests with a 2xx response are stored as their senders intended, and that others are rejected with a
reason."""
import base64
import datetime
import gzip
import http.client
import json
import socket
import time
import unittest
import zlib

import oklog

GELF = b'{"version":"1.1","host":"app1","short_message":"paid","_order":7}'


def ask(address: str, method: str, target: str, body: bytes, **headers: str) -> tuple[int, bytes]:
    c = http.client.HTTPConnection(*oklog.place(address), timeout=oklog.PATIENCE)
    try:
        c.request(method, target, body, {name.replace("_", "-"): value for name, value in headers.items()})
        response = c.getresponse()
        return response.status, response.read()
    finally:
        c.close()


def firehose(*records: bytes) -> bytes:
    return json.dumps({"requestId": "r-1", "timestamp": int(time.time() - 60) * 1000,
                       "records": [{"data": base64.b64encode(r).decode()} for r in records]}).encode()


class Drains(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node("-ingest.gelf", "tcp://127.0.0.1:0", "-ingest.syslog", "tcp://127.0.0.1:0",
                           "-ingest.syslog", "udp://127.0.0.1:0", "-ingest.syslog", "relp://127.0.0.1:0").start()

    def stored(self) -> list[tuple[str, dict[str, str]]]:
        records = [json.loads(line) for line in self.n.lines("-from", "1h", "-o", "json").splitlines()]
        return [(r["line"], r["labels"]) for r in records]

    def until_status_has(self, words: bytes) -> None:
        oklog.until(lambda: words in self.n.get("/-/status")[2], f"{words!r} in the status")

    def test_messages_from_a_heroku_log_drain_are_stored_as_lines_and_a_retried_request_is_not_duplicated(self) -> None:
        when = (datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=20)).isoformat(timespec="seconds")
        messages = [f"<190>1 {when} host app web.1 - {text}".encode() for text in ("paid", "[7f3a] sent\n")]
        body = b"".join(b"%d %s" % (len(m), m) for m in messages)
        for _ in range(2):
            self.assertEqual(ask(self.n.api, "POST", "/ingest/lines?label.app=shop", body, Content_Type="application/logplex-1",
                                 Logplex_Frame_Id="09C5", Logplex_Drain_Token="d.1"), (200, b""))
        labels = {"app": "shop", "host": "d.1", "source": "app"}
        self.assertEqual(self.stored(), [("paid pid=web.1 level=info", labels), ("[7f3a] sent pid=web.1 level=info", labels)])
        self.assertEqual(self.n.lines("-c", "-from", "1h", "-to", "10m"), b"2\n")

    def test_aws_firehose_receives_the_expected_response_and_a_retried_request_is_not_duplicated(self) -> None:
        batch = {"messageType": "DATA_MESSAGE", "logGroup": "pay", "logStream": "s1",
                 "logEvents": [{"id": "1", "timestamp": int(time.time() - 120) * 1000, "message": "paid\n"}]}
        body = firehose(gzip.compress(json.dumps(batch).encode()), b"sent\n")
        for sent, expected in ((body, 200), (body, 200), (firehose(b"\x1f\x8b\x08 damaged"), 400)):
            status, text = ask(self.n.api, "POST", "/ingest/lines", sent, X_Amz_Firehose_Request_Id="r-1")
            response = json.loads(text)
            self.assertEqual((status, response["requestId"], "errorMessage" in response), (expected, "r-1", expected != 200))
            self.assertGreater(response["timestamp"], json.loads(body)["timestamp"])
        self.assertEqual([(line, labels.get("log_group")) for line, labels in self.stored()], [("paid", "pay"), ("sent", None)])

    def test_a_firehose_batch_that_exceeds_the_size_limit_is_stored_once_in_parts(self) -> None:
        def record(number: int) -> bytes:
            batch = {"messageType": "DATA_MESSAGE", "logGroup": "pay", "logStream": "s1",
                     "logEvents": [{"timestamp": now, "message": f"number {number}"}]}
            # The padding makes the batch large without filling the node's disk.
            return gzip.compress(json.dumps(batch).encode() + b" " * 7_000_000, 1)
        now = int(time.time() - 120) * 1000
        body = firehose(*map(record, range(20)))
        for _ in range(2):
            oklog.until(lambda: ask(self.n.api, "POST", "/ingest/lines", body, X_Amz_Firehose_Request_Id="r-1")[0] == 200,
                        "a success")
        self.assertEqual(sorted(line for line, _ in self.stored()), sorted(f"number {i}" for i in range(20)))

    def test_firehose_never_gets_the_status_that_makes_it_discard_a_batch(self) -> None:
        huge = gzip.compress(b" " * (65 << 20), 1)
        for body, headers in ((firehose(huge), {}), (huge, {"Content_Encoding": "gzip"}), (b"", {"Content_Length": "40000000"})):
            self.assertEqual(ask(self.n.api, "POST", "/ingest/lines", body, X_Amz_Firehose_Request_Id="r-1", **headers)[0], 400)
            self.assertEqual(ask(self.n.api, "POST", "/ingest/lines", body, **headers)[0], 413)

    def test_gelf_messages_from_graypy_are_stored_although_it_mislabels_them_and_reads_no_response(self) -> None:
        for _ in range(20):
            c = http.client.HTTPConnection(*oklog.place(self.n.api), timeout=oklog.PATIENCE)
            c.request("POST", "/gelf", zlib.compress(GELF), {"Content-Encoding": "gzip,deflate"})
            c.close()
        oklog.until(lambda: len(self.stored()) == 20, "20 lines")

    def test_gelf_messages_sent_over_http_are_stored_and_an_elasticsearch_index_can_still_be_named_gelf(self) -> None:
        self.assertEqual(ask(self.n.api, "POST", "/gelf", GELF), (202, b""))
        self.assertEqual(self.stored(), [("paid order=7", {"host": "app1"})])
        for body in (b"", b'{"settings":{}}', gzip.compress(b'{"mappings":{}}')):
            self.assertEqual(ask(self.n.api, "PUT", "/gelf", body)[0], 200)
        self.assertEqual(ask(self.n.api, "POST", "/gelf/_doc", GELF)[0], 201)

    def test_requests_with_an_unsupported_format_or_path_are_rejected_so_that_their_lines_are_not_silently_lost(self) -> None:
        for method, target, body, headers, words in (
                ("PUT", "/gelf", GELF, {}, b"POST /gelf"),
                ("PUT", "/app.log", b"paid\nsent\n", {}, b"/ingest/lines"),
                ("POST", "/gelf", b'{"message":"paid"}', {}, b"short_message"),
                ("POST", "/services/collector/event", b'{"event":"paid"}', {}, b"Splunk"),
                ("POST", "/logs/aws", firehose(b"paid\n"), {}, b"/ingest/lines"),
                ("POST", "/logs/v1/logs", b'{"resourceLogs":[{"scopeLogs":[]}]}', {}, b"/v1/logs"),
                ("POST", "/logs/events/_search", b'{"query":{}}', {}, b"only accepts new documents"),
                ("POST", "/ingest/lines", b"\x92\x01\x80", {"Content_Type": "application/msgpack"}, b"MessagePack"),
                ("POST", "/loki/api/v1/push", b"\x04\x0c\x0a\x02\x12\x00", {"X_Prometheus_Remote_Write_Version": "0.1.0"},
                 b"Prometheus")):
            with self.subTest(f"{method} {target}"):
                status, text = ask(self.n.api, method, target, body, **headers)
                self.assertIn(status, (400, 404, 415))
                self.assertIn(words, text)
        self.assertEqual(self.stored(), [])
        self.until_status_has(b"short_message")

    def test_data_sent_to_a_port_in_the_wrong_protocol_is_reported_and_not_stored(self) -> None:
        for port in ("gelf-tcp", "syslog-tcp", "relp"):
            status, text = ask(self.n.addresses[port], "POST", "/gelf", GELF)
            self.assertEqual(status, 400)
            self.assertIn(b"-api port", text)
        self.until_status_has(b"does not accept HTTP")
        for data, words in ((b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", b"gRPC"), (b"\x93\xa3tag\x01\x80", b"-ingest.fluent"),
                            (b"2W\0\0\0\x012C", b"Beats"), (b"1 open 14 relp_version=0\n", b"accept RELP")):
            with self.assertRaises(OSError):
                oklog.send(self.n.addresses["syslog-tcp"], data)
            self.until_status_has(words)
        with socket.socket(type=socket.SOCK_DGRAM) as s:
            s.sendto(gzip.compress(GELF), oklog.place(self.n.addresses["syslog-udp"]))
        self.until_status_has(b"-ingest.gelf")
        oklog.send(self.n.addresses["gelf-tcp"], b"<11>this is syslog")
        self.until_status_has(b"expected a JSON object")
        requests = ["GET /a HTTP/1.1", "GET /b HTTP/1.1"]
        oklog.send(self.n.addresses["syslog-tcp"], "\r\n".join(requests).encode())
        oklog.until(lambda: len(self.stored()) >= 2, "the lines that only resemble a request")
        self.assertEqual([line for line, _ in self.stored()], requests)

    def test_gelf_messages_over_tcp_may_end_with_line_feeds(self) -> None:
        with oklog.connect(self.n.addresses["gelf-tcp"]) as s:
            s.sendall(GELF + b"\n" + GELF + b"\n")
            oklog.until(lambda: len(self.stored()) == 2, "both messages")


if __name__ == "__main__":
    unittest.main()
