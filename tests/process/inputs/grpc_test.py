"""Tests OTLP over gRPC with the gRPC library for Python, OTLP over plain HTTP/2 with curl, and OTLP's error responses."""
import gzip
import http.client
import json
import os
import re
import socket
import ssl
import subprocess
import time
import unittest

import caddy
import oklog

CLIENT = ["/usr/bin/python3", os.path.join(os.path.dirname(oklog.__file__), "grpc_client.py")]
EXPORT = "/opentelemetry.proto.collector.logs.v1.LogsService/Export"
TRACES = "/opentelemetry.proto.collector.trace.v1.TraceService/Export"
METRICS = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"
PROTOBUF = "application/x-protobuf"
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"  # This includes an empty SETTINGS frame.
OTLP_PORT = ("-ingest.otlp", "tcp://127.0.0.1:0")

Result = dict[str, str]


def field(number: int, value: bytes) -> bytes:
    size, length = len(value), b""
    while size > 127:
        length, size = length + bytes([size & 127 | 128]), size >> 7
    return bytes([number << 3 | 2]) + length + bytes([size]) + value


def batch(numbers: range, service: str = "shop", padding: int = 0) -> bytes:
    """Returns an ExportLogsServiceRequest with the lines "number N", which are a microsecond apart."""
    first = time.time_ns() - 10**9
    records = b"".join(field(2, b"\x09" + (first + 1000 * n).to_bytes(8, "little")
                             + field(5, field(1, b"number %d" % n + b"." * padding))) for n in numbers)
    resource = field(1, field(1, b"service.name") + field(2, field(1, service.encode())))
    return field(1, field(1, resource) + field(2, records))


def framed(message: bytes, compressed: bool = False) -> bytes:
    return bytes([compressed]) + len(message).to_bytes(4, "big") + message


def call(body: bytes, method: str = EXPORT, compression: str = "NoCompression", repeat: int = 1,
         **metadata: str) -> dict[str, object]:
    return {"method": method, "body": body.hex(), "repeat": repeat, "compression": compression, "metadata": metadata,
            "timeout": oklog.PATIENCE}


class Channel:
    def __init__(self, case: oklog.Case, address: str, ca: str = "") -> None:
        self.process = subprocess.Popen([*CLIENT, address, ca], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        case.addCleanup(case.end, self.process)

    def all(self, calls: list[dict[str, object]]) -> list[Result]:
        assert self.process.stdin and self.process.stdout
        print(json.dumps(calls), file=self.process.stdin, flush=True)
        results: list[Result] = json.loads(self.process.stdout.readline())
        return results

    def one(self, only: dict[str, object]) -> Result:
        return self.all([only])[0]


class OtlpCase(oklog.Case):
    def start(self, *flags: str, verb: str = "ingeststore") -> None:
        self.n = self.node(*flags, verb=verb).start()

    def start_with_tls(self, *flags: str) -> str:
        """Returns the CA file."""
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "127.0.0.1").returncode, 0)
        ca = certs + "/ca.crt"
        self.start("-tls.cert", certs + "/127.0.0.1.crt", "-tls.key", certs + "/127.0.0.1.key", "-tls.ca", ca, *flags)
        return ca

    def numbers(self, *flags: str) -> list[int]:
        return sorted(int(n) for n in re.findall(rb"number (\d+)", self.n.lines("-from", "1h", *flags)))

    def connect(self, port: str = "api") -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection(*oklog.place(self.n.addresses[port]), timeout=oklog.PATIENCE)
        self.addCleanup(connection.close)
        return connection

    def post(self, path: str, body: bytes, content_type: str = PROTOBUF, via: http.client.HTTPConnection | None = None,
             **headers: str) -> tuple[int, http.client.HTTPMessage, bytes]:
        via = via or self.connect()
        via.request("POST", path, body, {"Content-Type": content_type, **{k.replace("_", "-"): v for k, v in headers.items()}})
        response = via.getresponse()
        return response.status, response.headers, response.read()

    def assert_result(self, result: Result, code: str, message: str = "") -> None:
        self.assertEqual(result["code"], code, result)
        self.assertIn(message, result["message"])


class Grpc(OtlpCase):
    def test_both_ports_accept_concurrent_and_compressed_calls(self) -> None:
        self.start(*OTLP_PORT)
        for first, port in ((0, "api"), (3000, "otlp")):
            # There are more calls than one connection may run at once.
            calls = [call(batch(range(n, n + 20), padding=200), compression=("NoCompression", "Gzip", "Deflate")[n % 3])
                     for n in range(first, first + 3000, 20)]
            for result in Channel(self, self.n.addresses[port]).all(calls):
                self.assertEqual((result["code"], result["body"]), ("OK", ""))
        self.n.kill()
        self.n.start()
        self.assertEqual(self.numbers("-where", "service.name=shop"), list(range(6000)))

    def test_a_batch_is_stored_once_if_it_is_retried_with_another_protocol(self) -> None:
        self.start()
        body, channel = batch(range(50), padding=100), Channel(self, self.n.api)
        self.assert_result(channel.one(call(body)), "OK")
        self.assertRegex(oklog.run("status", "-store", self.n.api).stdout, rb"\notlp +127\.0\.0\.1 ")
        self.assert_result(channel.one(call(body, compression="Gzip")), "OK")
        self.assertEqual(self.post("/v1/logs", body)[0], 200)
        self.assertEqual(self.numbers(), list(range(50)))

    def test_refused_calls_are_explained_and_keep_the_connection(self) -> None:
        ca = self.start_with_tls()
        channel = Channel(self, self.n.api, ca)
        for refused, code, message in (
                (call(b"x", TRACES, repeat=3 << 20), "UNIMPLEMENTED", "oklog accepts only logs"),
                (call(b"", METRICS), "UNIMPLEMENTED", "oklog accepts only logs"),
                (call(b"", "/grpc.health.v1.Health/Check"), "UNIMPLEMENTED", "LogsService/Export"),
                (call(b"{"), "INVALID_ARGUMENT", "not a valid protobuf"),
                (call(b"x", repeat=33 << 20), "RESOURCE_EXHAUSTED", "too large; the limit is 32 MiB"),
                (call(b"x", compression="Gzip", repeat=65 << 20), "RESOURCE_EXHAUSTED", "decompression; the limit is 64 MiB"),
                (call(b"", padding="x" * 20_000), "RESOURCE_EXHAUSTED", "headers are too long")):
            result = channel.one(refused)
            self.assert_result(result, code, message)
            self.assertEqual(result["details"], "")
        self.assert_result(channel.one(call(batch(range(3)))), "OK")
        self.assertEqual(self.n.metric("oklog_tls_handshakes_total"), 1)
        self.assertEqual(self.numbers(), [0, 1, 2])

    def test_metadata_of_any_size_gets_a_permanent_error_with_the_limit(self) -> None:
        self.start()
        for metadata in ({"padding": "x" * 70_000}, {"padding": "x" * 500_000}, {f"key{n}": "x" * 1000 for n in range(90)}):
            channel = Channel(self, self.n.api)
            self.assert_result(channel.one(call(batch(range(1000), padding=1000), **metadata)), "RESOURCE_EXHAUSTED",
                               "gRPC metadata entries, and 16 KiB in total")
            oklog.until(lambda: b"headers are too long" in oklog.run("status", "-losses", "-store", self.n.api).stdout,
                        "an entry in the loss log")
        self.assertEqual(self.numbers(), [])

    def test_every_status_reaches_a_client_behind_a_proxy(self) -> None:
        """Caddy offers both HTTP versions, so the API port chooses HTTP/1.1."""
        access = self.private_file("access", "everyone read * open\n")
        writer = "Bearer " + self.make_token(access, "shop", "-may", "write", "-limit", "1kB/s")
        ca = self.start_with_tls("-access", access)
        channel = Channel(self, caddy.start(self, self.n.api, os.path.dirname(ca)), ca)
        for sent, code, message in (
                (call(b"", authorization="Bearer x"), "UNAUTHENTICATED", '"oklog token"'),
                (call(b"", TRACES), "UNIMPLEMENTED", "oklog accepts only logs"),
                (call(b"{", authorization=writer), "INVALID_ARGUMENT", "not a valid protobuf"),
                (call(b"", padding="x" * 70_000), "RESOURCE_EXHAUSTED", "16 KiB in total"),
                (call(batch(range(1000), padding=1000), authorization=writer), "OK", ""),
                (call(batch(range(1)), authorization=writer), "UNAVAILABLE", "rate limit")):
            result = channel.one(sent)
            self.assert_result(result, code, message)
            self.assertEqual(b"RetryInfo" in bytes.fromhex(result["details"]), code == "UNAVAILABLE")
        self.assertEqual(self.numbers(), list(range(1000)))

    def test_tokens_topics_and_masks_apply(self) -> None:
        access = self.private_file("access")
        writer = "Bearer " + self.make_token(access, "shop", "-may", "write", "-topics", "shop,pay")
        admin = self.make_token(access, "admin", "-may", "admin")
        self.start("-access", access, "-ingest.topic", "{service.name}", "-mask", r"number 1(\d)", *OTLP_PORT)
        channel = Channel(self, self.n.addresses["otlp"])
        self.assert_result(channel.one(call(batch(range(1)))), "UNAUTHENTICATED", "a token is needed")
        self.assert_result(channel.one(call(batch(range(1)), authorization="Bearer x")), "UNAUTHENTICATED", '"oklog token"')
        result = channel.one(call(batch(range(9, 11)) + batch(range(20, 23), "bank"), authorization=writer))
        self.assert_result(result, "OK")
        self.assertRegex(bytes.fromhex(result["body"]), rb"(?s)^\x0a..?\x08\x03\x12..?refused 3 entries")
        stored = self.n.query("-from", "1h", "-topic", "shop", env={"OKLOG_TOKEN": admin}).stdout
        self.assertEqual(stored, b"number 9\nnumber 1*\n")

    def test_a_refused_token_gets_advice_for_grpc_and_is_listed_in_the_status(self) -> None:
        access = self.private_file("access", "everyone read * open\n")
        writer = "Bearer " + self.make_token(access, "shop", "-may", "write", "-topics", "shop,pay")
        self.start("-access", access)
        channel = Channel(self, self.n.api)
        self.assert_result(channel.one(call(batch(range(1)), authorization=writer)), "PERMISSION_DENIED", "only one topic")
        self.assertIn(b"?topic=", self.post("/v1/logs", batch(range(1)), Authorization=writer)[2])
        self.assert_result(channel.one(call(batch(range(1)), authorization="Bearer x")), "UNAUTHENTICATED")
        self.assertRegex(oklog.run("status", "-store", self.n.api).stdout, rb"\notlp +127\.0\.0\.1, shop ")

    def test_a_rate_limit_is_a_temporary_failure_with_retry_info(self) -> None:
        access = self.private_file("access", "everyone write * open limit=1kB/s\n")
        self.start("-access", access)
        channel = Channel(self, self.n.api)
        self.assert_result(channel.one(call(batch(range(1000), padding=1000))), "OK")
        result = channel.one(call(batch(range(1))))
        self.assert_result(result, "UNAVAILABLE", "rate limit")
        oklog.until(lambda: "its sender's rate limit" in self.n.log(), "the reason in the log")
        head = b"\x08\x0e" + field(2, result["message"].encode())
        retry_info = field(1, b"type.googleapis.com/google.rpc.RetryInfo")
        # The details end with a google.protobuf.Duration, which holds a positive number of seconds.
        self.assertRegex(bytes.fromhex(result["details"]),
                         rb"(?s)^%s\x1a.%s\x12.\x0a.\x08[^\x00]+$" % (re.escape(head), re.escape(retry_info)))

    def test_a_client_without_tls_is_told_that_it_is_required(self) -> None:
        ca = self.start_with_tls("-tls.require", *OTLP_PORT)
        for port in ("api", "otlp"):
            self.assert_result(Channel(self, self.n.addresses[port]).one(call(batch(range(1)))), "UNAVAILABLE", "requires TLS")
            status, headers, body = self.post("/v1/logs", batch(range(1)), via=self.connect(port))
            self.assertEqual((status, headers["Content-Type"]), (503, PROTOBUF))
            self.assertRegex(body, rb"(?s)^\x08\x0e\x12.this port requires TLS")
        for path in ("/ingest/lines", "/_bulk", "/nowhere"):
            self.assertEqual(self.post(path, b"number 0\n", "text/plain")[::2], (400, b"this port requires TLS: use https://\n"))
        self.assert_result(Channel(self, self.n.addresses["otlp"], ca).one(call(batch(range(1, 2)))), "OK")
        stored = oklog.run("query", "-store", "https://" + self.n.api, "-tls.ca", ca, "-from", "1h").stdout
        self.assertEqual(stored, b"number 1\n")

    def test_a_store_says_where_to_send_logs(self) -> None:
        self.start(verb="store")
        self.assert_result(Channel(self, self.n.api).one(call(b"")), "UNIMPLEMENTED", "only a store")
        status, _, body = self.post("/v1/logs", b"{}", "application/json")
        self.assertEqual(status, 404)
        self.assertIn("only a store", json.loads(body)["message"])

    def test_a_port_for_plain_lines_does_not_store_a_call(self) -> None:
        self.start()
        self.assert_result(Channel(self, self.n.fast).one(call(batch(range(1)))), "UNAVAILABLE")
        self.assertEqual(self.n.lines("-from", "1h"), b"")

    def test_a_stopping_node_sends_goaway(self) -> None:
        self.start()
        with oklog.connect(self.n.api) as s, s.makefile("rb") as frames:
            s.sendall(PREFACE)
            while head := frames.read(9):
                payload = frames.read(int.from_bytes(head[:3], "big"))
                if head[3:5] == b"\4\1":  # The node has acknowledged our settings.
                    self.n.terminate()
                if head[3] == 7:
                    break
        self.assertEqual((head[3:4], payload[4:]), (b"\7", bytes(4)))
        self.assertEqual(self.n.wait(), 0)

    def test_protocol_errors_are_logged_except_for_the_goaway_of_go_clients(self) -> None:
        self.start()
        go_goaway, data_without_stream = b"\0\0\x08\7" + bytes(8) + b"\1" + bytes(4), bytes(9)
        for frame, warnings in ((go_goaway, 0), (data_without_stream, 1)):
            with oklog.connect(self.n.api) as s:
                s.sendall(PREFACE + frame)
                oklog.read_all(s)
            self.assertEqual(self.n.stop(), 0)
            self.assertEqual(self.n.log().count("broke the protocol"), warnings)
            self.n.start()

    def test_a_call_over_http1_has_its_status_in_the_headers(self) -> None:
        """Java's exporter makes such calls on the API port with TLS."""
        self.start()
        connection = self.connect()
        connection.connect()
        first_socket, body = connection.sock, batch(range(3))
        for path, sent, encoding, code, expected in (
                (EXPORT, framed(gzip.compress(body), True), "gzip", "0", bytes(5)),
                (EXPORT, framed(body), "gzip", "0", bytes(5)),
                (TRACES, framed(b"x" * 200_000), "identity", "12", b""),
                (EXPORT, framed(body, True), "brotli", "12", b""),
                (EXPORT, framed(body, True), "identity", "3", b""),
                (EXPORT, framed(body) * 2, "identity", "3", b""),
                (EXPORT, b"", "identity", "3", b"")):
            status, headers, received = self.post(path, sent, "application/grpc", connection, grpc_encoding=encoding)
            self.assertEqual((status, headers["grpc-status"], received), (200, code, expected))
            self.assertIn("gzip", headers["grpc-accept-encoding"])
            if code != "3":  # Only a malformed call may end the connection.
                self.assertIs(connection.sock, first_socket)
        self.assertEqual(self.numbers(), [0, 1, 2])


class Http(OtlpCase):
    def curl(self, port: str, path: str, *flags: str, body: bytes = b"") -> bytes:
        return subprocess.run(["curl", "-sS", "--noproxy", "*", "--http2-prior-knowledge", "-w", " %{http_version} %{http_code}",
                               *flags, f"http://{self.n.addresses[port]}{path}"],
                              input=body, stdout=subprocess.PIPE, check=True, timeout=oklog.PATIENCE).stdout

    def test_plain_http2_serves_only_otlp(self) -> None:
        self.start(*OTLP_PORT)
        for n, port in enumerate(("api", "otlp")):
            sent = self.curl(port, "/v1/logs?topic=web", "-H", "Content-Type: " + PROTOBUF, "--data-binary", "@-",
                             body=batch(range(n, n + 1)))
            self.assertEqual(sent, b" 2 200")
        self.assertEqual(self.numbers("-topic", "web"), [0, 1])
        self.assertEqual(self.curl("api", "/v1/logs", "--json", "{"), b'{"code":3,"message":"not valid JSON at byte 2"} 2 400')
        self.assertRegex(self.curl("api", "/store/query"), rb"requires HTTP/1\.1.*\n 2 505")

    def test_refused_traces_keep_the_connection(self) -> None:
        self.start()
        status, headers, _ = self.post("/v1/traces", b"x" * (3 << 20))
        self.assertEqual((status, headers["Connection"]), (404, None))

    def test_the_otlp_port_serves_http1_but_no_other_routes(self) -> None:
        self.start(*OTLP_PORT)
        self.assertEqual(self.post("/v1/logs", batch(range(1)), via=self.connect("otlp"))[0], 200)
        self.assertEqual(self.post("/ingest/lines", b"number 1\n", "text/plain", self.connect("otlp"))[0], 404)
        self.assertEqual(self.numbers(), [0])

    def test_the_api_port_chooses_http2_only_if_the_client_offers_no_http1(self) -> None:
        ca = self.start_with_tls(*OTLP_PORT)
        for port, offered, chosen in (("api", ["h2", "http/1.1"], None), ("api", ["grpc-exp", "h2"], "h2"),
                                      ("otlp", ["http/1.1", "h2"], "h2"), ("otlp", ["http/1.1"], None), ("fast", ["h2"], None)):
            context = ssl.create_default_context(cafile=ca)
            context.set_alpn_protocols(offered)
            plain = socket.create_connection(oklog.place(self.n.addresses[port]), oklog.PATIENCE)
            with context.wrap_socket(plain, server_hostname="127.0.0.1") as s:
                self.assertEqual(s.selected_alpn_protocol(), chosen, (port, offered))

    def test_every_error_is_a_status_message_in_the_encoding_of_the_request(self) -> None:
        access = self.private_file("access")
        writer = "Bearer " + self.make_token(access, "shop", "-may", "write")
        reader = "Bearer " + self.make_token(access, "ann", "-may", "read")
        self.start("-access", access)
        for path, headers, status, words in (
                ("/v1/logs", {}, 401, "a token is needed"),
                ("/otlp/v1/logs", {"Authorization": reader}, 403, "write or admin"),
                ("/v1/traces", {}, 404, "only logs"),
                ("/otlp/v1/metrics", {"Authorization": writer}, 404, "only logs"),
                ("/v1/logs/v1/logs", {"Authorization": writer}, 404, "OTEL_EXPORTER_OTLP_ENDPOINT"),
                ("/otlp/v1/logs/v1/logs", {"Authorization": writer}, 404, "OTEL_EXPORTER_OTLP_ENDPOINT"),
                ("/api/v1/logs", {}, 404, "logs is /v1/logs"),
                ("/v1/logs/", {}, 404, "logs is /v1/logs"),
                ("/prefix/v1/logs", {"Authorization": writer}, 400, "logs is /v1/logs"),
                ("/", {"User_Agent": "OTel-OTLP-Exporter-Python/1.40.0"}, 405, "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT"),
                ("/v1/logs", {"Authorization": writer, "Content_Length": str(33 << 20)}, 413, "too large"),
                ("/v1/logs", {"Authorization": writer, "Content_Encoding": "br"}, 415, "not supported")):
            with self.subTest(path=path, status=status):
                got, told, body = self.post(path, b"{}", "application/json", None, **headers)
                self.assertEqual((got, told["Content-Type"]), (status, "application/json"))
                error = json.loads(body)
                self.assertIn(words, error["message"])
                got, told, body = self.post(path, b"{}", PROTOBUF, None, **headers)
                self.assertEqual((got, told["Content-Type"]), (status, PROTOBUF))
                self.assertEqual(body, bytes([8, error["code"]]) + field(2, error["message"].encode()))
        self.assertEqual(self.post("/ingest/lines", b"x")[2], b"a token is needed\n")


if __name__ == "__main__":
    unittest.main()
