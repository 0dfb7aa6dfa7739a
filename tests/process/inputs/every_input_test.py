"""Sends oversized, compressed, old and malformed requests to every input of a node.

A node must never acknowledge and discard a line that it could have stored, and it must count what it rejects."""
import base64
import dataclasses
import gzip
import http.client
import json
import re
import socket
import subprocess
import time
import unittest
from collections.abc import Callable

import oklog
from fluent_bytes import EventTime, pack
from inputs.grpc_test import EXPORT, field, framed
from inputs.retries_test import DAY, MS, SECOND, document, iso

Entry = tuple[int, str] | None  # A timestamp in nanoseconds and a text, or None for a malformed entry.
Entries = list[Entry]


@dataclasses.dataclass(frozen=True)
class Request:
    name: str
    lines: int = 5
    padding: int = 0
    age: int = SECOND
    malformed: int = 0  # This many malformed entries follow the first line.
    compression: str = ""
    truncated: bool = False
    must_succeed: bool = False


REQUESTS = [
    Request("ordinary", must_succeed=True),
    Request("compressed", compression="gzip", must_succeed=True),
    Request("older than its topic", age=20 * DAY, must_succeed=True),
    Request("older than every topic", age=400 * DAY, must_succeed=True),
    Request("tomorrow", age=-DAY, must_succeed=True),
    Request("long lines", lines=2, padding=1_500_000, must_succeed=True),
    Request("one huge line", lines=1, padding=17_000_000),
    Request("oversized", lines=68, padding=1_000_000),
    Request("oversized after decompression", lines=68, padding=1_000_000, compression="gzip"),
    Request("unknown compression", compression="br"),
    Request("truncated compression", compression="gzip", truncated=True),
    Request("truncated", truncated=True),
    Request("one malformed entry", malformed=1),
    Request("many malformed entries", malformed=100_001),
]


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def text_lines(entries: Entries) -> bytes:
    return "".join(f"{iso(e[0])} {e[1]}\n" if e else "\0\1\n" for e in entries).encode()


def json_array(entries: Entries) -> bytes:
    return ("[" + ",".join(document(*e) if e else '{"a":}' for e in entries) + "]").encode()


def loki_json(entries: Entries) -> bytes:
    values = [[str(e[0]), e[1]] if e else 7 for e in entries]
    return json.dumps({"streams": [{"stream": {"job": "a"}, "values": values}]}).encode()


def bulk(entries: Entries) -> bytes:
    return "".join('{"index":{}}\n' + (document(*e) if e else "{") + "\n" for e in entries).encode()


def otlp_json(entries: Entries) -> bytes:
    records = [{"timeUnixNano": str(e[0]), "body": {"stringValue": e[1]}} if e else 7 for e in entries]
    return json.dumps({"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]}).encode()


def otlp_protobuf(entries: Entries) -> bytes:
    records = (b"\x09" + e[0].to_bytes(8, "little") + field(5, field(1, e[1].encode())) if e else b"\x09" for e in entries)
    return field(1, field(2, b"".join(field(2, r) for r in records)))


def gelf(entries: Entries, end: str = "\n") -> bytes:
    messages = ({"host": "h", "short_message": e[1], "timestamp": e[0] // MS / 1000} if e else {"host": "h"} for e in entries)
    return "".join(json.dumps(m) + end for m in messages).encode()


def syslog_messages(entries: Entries) -> list[str]:
    return [f"<190>1 {iso(e[0])} host app - - - {e[1]}" if e else "<999>?" for e in entries]


def counted_syslog(entries: Entries) -> bytes:
    return "".join(f"{len(m)} {m}" for m in syslog_messages(entries)).encode()


def relp(entries: Entries) -> bytes:
    frames = [f"syslog {len(m)} {m}" for m in syslog_messages(entries)]
    return "".join(f"{n + 1} {frame}\n" for n, frame in enumerate(["open 14 relp_version=0", *frames])).encode()


def firehose(entries: Entries) -> bytes:
    records = [{"data": encoded(document(*e)) if e else "?"} for e in entries]
    return json.dumps({"requestId": str(time.time_ns()), "timestamp": time.time_ns() // MS, "records": records}).encode()


def fluent(entries: Entries) -> bytes:
    return b"".join(pack([EventTime(*divmod(e[0], SECOND)), {"log": e[1]}]) if e else b"\x07" for e in entries)


# Each of these functions sends a body, and returns whether the node has acknowledged it.
Sender = Callable[[oklog.Node, bytes, str], bool]


def post(path: str, content_type: str = "application/json", **more: str) -> Sender:
    def send(node: oklog.Node, body: bytes, compression: str) -> bool:
        c = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
        try:
            c.request("POST", path, body, {"Content-Type": content_type, "Content-Encoding": compression or "identity", **more})
            return c.getresponse().status // 100 == 2
        except ConnectionError:
            return False
        finally:
            c.close()
    return send


def send_grpc(node: oklog.Node, body: bytes, compression: str) -> bool:
    headers = ["content-type: application/grpc", "te: trailers", "grpc-encoding: " + (compression or "identity")]
    done = subprocess.run(["curl", "-s", "--noproxy", "*", "--http2-prior-knowledge", "-D-", "-o/dev/null", "--data-binary", "@-",
                           *("-H" + h for h in headers), f"http://{node.api}{EXPORT}"],
                          input=framed(body, bool(compression)), capture_output=True, timeout=oklog.PATIENCE)
    return b"grpc-status: 0\r" in done.stdout


def exchange(address: str, data: bytes) -> bytes | None:
    """Returns everything that the node responds, or None if it resets the connection."""
    with oklog.connect(address) as s:
        try:
            s.sendall(data)
            s.shutdown(socket.SHUT_WR)
            return bytes(oklog.read_all(s))
        except TimeoutError:
            raise
        except OSError:
            return None


def send_fluent(node: oklog.Node, body: bytes, compression: str) -> bool:
    chunk = str(time.time_ns())
    response = exchange(node.addresses["fluent"], pack(["app", body, {"chunk": chunk, "compressed": compression or "text"}]))
    return chunk.encode() in (response or b"")


def send_relp(node: oklog.Node, body: bytes, _compression: str) -> bool:
    last = re.findall(rb"\n(\d+) syslog ", body)[-1]
    return b"\n" + last + b" rsp 6 200 OK" in (exchange(node.addresses["relp"], body) or b"")


def stream(port: str) -> Sender:
    """These protocols have no acknowledgements, so a sender notices only a reset."""
    return lambda node, body, _compression: exchange(node.addresses[port], body) is not None


def send_with_agent(node: oklog.Node, body: bytes, _compression: str) -> bool:
    return bool(oklog.run("forward", "-time", "line", "tcp://" + node.fast, stdin=body).returncode == 0)


@dataclasses.dataclass(frozen=True)
class Input:
    name: str
    encode: Callable[[Entries], bytes]
    send: Sender
    compresses: bool = True
    acknowledges: bool = True
    stores_any_text: bool = False  # If true, a malformed entry becomes a line.
    stores_any_body: bool = False  # If true, a body that is not valid JSON becomes one line.


INPUTS = [
    Input("lines", text_lines, post("/ingest/lines?time=line", "text/plain"), stores_any_text=True),
    Input("JSON array", json_array, post("/ingest/lines"), stores_any_body=True),
    Input("Heroku", counted_syslog, post("/ingest/lines", "application/logplex-1"), stores_any_text=True),
    Input("Firehose", firehose, post("/ingest/lines", **{"X-Amz-Firehose-Request-Id": "1"}), stores_any_body=True),
    Input("Loki", loki_json, post("/loki/api/v1/push")),
    Input("Loki with derived topics", loki_json, post("/loki/api/v1/push?topic=%7Bjob%7D")),
    Input("Elasticsearch", bulk, post("/logs/_bulk")),
    Input("OTLP JSON", otlp_json, post("/v1/logs")),
    Input("OTLP protobuf", otlp_protobuf, post("/v1/logs", "application/x-protobuf")),
    Input("OTLP gRPC", otlp_protobuf, send_grpc),
    Input("GELF HTTP", gelf, post("/gelf")),
    Input("Fluent Forward", fluent, send_fluent),
    Input("RELP", relp, send_relp, compresses=False, stores_any_text=True),
    Input("syslog TCP", counted_syslog, stream("syslog-tcp"), compresses=False, acknowledges=False, stores_any_text=True),
    Input("GELF TCP", lambda entries: gelf(entries, "\0"), stream("gelf-tcp"), compresses=False, acknowledges=False),
    Input("plain port", text_lines, stream("durable"), compresses=False, stores_any_text=True),
    Input("agent", text_lines, send_with_agent, compresses=False, stores_any_text=True),
]


def body_of(to: Input, request: Request) -> bytes:
    first = time.time_ns() - request.age
    entries: Entries = [(first + n * MS, f"({to.name}, {request.name}) {n} " + "x" * (request.padding + 20))
                        for n in range(request.lines)]
    entries[1:1] = [None] * request.malformed
    body = to.encode(entries)
    if request.compression:
        body = gzip.compress(body, 1) if request.compression == "gzip" else body[::-1]
    return body[:-12] if request.truncated else body


class EveryInput(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        ports = [("-ingest.fluent", "tcp"), ("-ingest.syslog", "tcp"), ("-ingest.syslog", "relp"), ("-ingest.gelf", "tcp")]
        self.n = self.node(*oklog.QUICK, "-store.segment-replication-factor", "1",
                           *(word for flag, scheme in ports for word in (flag, scheme + "://127.0.0.1:0"))).start()
        # The longest retention period of the cluster must differ from that of the topics under test.
        done = oklog.run("keep", "gold", "-disk", "90d", "-store", self.n.api)
        self.assertEqual(done.returncode, 0, done.stderr)

        def keeps_old_timestamps() -> bool:
            post("/ingest/lines?time=line&topic=gold")(self.n, text_lines([(time.time_ns() - 20 * DAY, "probe")]), "")
            return bool(self.n.lines("-from", "21d", "-to", "19d", "probe"))
        oklog.until(keeps_old_timestamps, "the rule to take effect")

    def reports(self) -> int:
        """Returns how often the node has reported a rejected or incomplete message."""
        losses = json.loads(self.n.get("/-/status")[2])["losses"]
        return sum(e["times"] for e in losses if e["code"] in ("sender_rejected", "stranger_rejected", "line_cut_off"))

    def stored(self, to: Input, request: Request) -> int:
        return int(self.n.lines("-from", "500d", "-c", "-q", f"({to.name}, {request.name})"))

    def test_a_line_is_either_stored_or_not_acknowledged_and_every_rejection_is_reported(self) -> None:
        outcomes = []
        for to in INPUTS:
            for request in REQUESTS:
                if to.compresses or not request.compression:
                    before = self.reports()
                    body = body_of(to, request)
                    acknowledged = to.send(self.n, body, request.compression)
                    outcomes.append((to, request, body[:2000], acknowledged, self.reports() > before))
        # The stores discard expired lines only when they take them from the queue.
        oklog.until(self.n.queue_is_empty, "the lines to reach the store")
        for to, request, body, acknowledged, reported in outcomes:
            with self.subTest(input=to.name, request=request.name):
                if to.stores_any_body and request.truncated and not request.compression:
                    self.assertEqual(self.n.lines("-from", "1h", "-q", body.decode()), body + b"\n")
                    continue
                stored = self.stored(to, request)
                self.assertTrue(acknowledged or not request.must_succeed, "the request was rejected")
                self.assertLessEqual(stored, request.lines)
                if acknowledged and (to.acknowledges or request.must_succeed):
                    self.assertGreaterEqual(stored, request.lines - request.truncated, "acknowledged lines are missing")
                will_be_resent = to.name == "RELP" and request.truncated
                if (stored < request.lines and not will_be_resent) or (request.malformed and not to.stores_any_text):
                    self.assertTrue(reported, "the rejection was not reported")


if __name__ == "__main__":
    unittest.main()
