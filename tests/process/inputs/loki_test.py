"""Tests that a node accepts lines from unmodified Loki clients."""
import base64
import gzip
import json
import os
import subprocess
import time
import unittest

import documented
import npm_clients
import oklog
from inputs import elastic_test

PUSH = "/loki/api/v1/push"
PROTOBUF = {"Content_Type": "application/x-protobuf"}
ECHO = """
const lines = require("readline").createInterface({ input: process.stdin });
lines.on("line", (line) => logger.info(line)).on("close", () => %s);
"""


def quoted(text: str) -> str:
    """Quotes a string for protoc's text format."""
    return json.dumps(text, ensure_ascii=False)


def promtail(labels: str, lines: list[tuple[int, str]], beside: str = "") -> bytes:
    """Encodes one stream of (Unix nanoseconds, line) pairs in the same way as Promtail."""
    entries = "".join(f"entries {{ timestamp {{ seconds: {ns // 10**9} nanos: {ns % 10**9} }} line: {quoted(line)} {beside} }}\n"
                      for ns, line in lines)
    done = subprocess.run(["protoc", "--encode=logproto.PushRequest", "-I", str(npm_clients.HOME), "push.proto"],
                          input=f"streams {{ labels: {quoted(labels)}\n{entries} }}".encode(), capture_output=True, check=False,
                          timeout=oklog.PATIENCE)
    if done.returncode != 0:
        raise AssertionError(done.stderr.decode())
    return snappy(done.stdout)


def snappy(data: bytes) -> bytes:
    """Encodes `data` as a Snappy block that contains only literals."""
    out, size = bytearray(), len(data)
    while size > 127:
        out.append(size & 127 | 128)
        size >>= 7
    out.append(size)
    for at in range(0, len(data), 65536):
        piece = data[at:at + 65536]
        out += b"\xf4" + (len(piece) - 1).to_bytes(2, "little") + piece
    return bytes(out)


def now_ns() -> int:
    """Returns the current time minus one second, which allows for clock skew."""
    return time.time_ns() - 10**9


def written(ns: int) -> str:
    """Formats a timestamp as it appears in query results."""
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(ns // 10**9)) + f".{ns // 10**6 % 1000:03}Z"


class Requests(elastic_test.Node):
    def test_promtail_lines_are_stored_once_with_their_labels_and_timestamps(self) -> None:
        self.assertEqual(self.n.get("/ready")[::2], (200, b"ready\n"))
        at = now_ns()
        lines = [(at + i * 10**6, f'number {i} \t"tea"  ') for i in range(100)]
        body = promtail('{filename="/var/log/a b.log", job="shop", note="say \\"hi\\"\\\\n"}', lines)
        for topic, headers in (("plain", {}), ("named", {"Content_Encoding": "snappy"}), ("tenant", {"X_Scope_OrgID": "team-a"})):
            for _ in range(2):
                status, _, answer = self.ask("POST", f"{PUSH}?topic={topic}", body, **PROTOBUF, **headers)
                self.assertEqual((status, answer), (204, b""))
            self.assertEqual([r["line"] for r in self.records("-topic", topic)], [line for _, line in lines])
        first = self.records("-topic", "tenant")[0]
        self.assertEqual((first["time"], first["labels"]),
                         (written(at), {"filename": "/var/log/a b.log", "host": "127.0.0.1", "job": "shop",
                                        "note": 'say "hi"\\n', "source": "/var/log/a b.log", "tenant": "team-a"}))

    def test_structured_metadata_is_found_by_grep_and_as_a_field(self) -> None:
        pairs = {"trace_id": "4bf92f3577b3", "user": "Zoë B"}
        beside = " ".join(f'structuredMetadata {{ name: "{name}" value: "{value}" }}' for name, value in pairs.items())
        at = now_ns()
        for line in ("sold", '{"status":502}'):
            self.ask("POST", PUSH, promtail("{}", [(at, line)], beside), **PROTOBUF)
        self.assertEqual(self.n.lines("4bf92f3577b3").decode().splitlines(),
                         ['sold trace_id=4bf92f3577b3 user="Zoë B"',
                          'trace_id=4bf92f3577b3 user="Zoë B" {"status":502}'])
        self.assertEqual(self.n.lines("-c", "-where", "user=Zoë B", "-where", "trace_id=4bf92f3577b3"), b"2\n")
        self.assertEqual(self.n.lines("-c", "-where", "status=502"), b"1\n")

    def push_values(self, *values: list[str]) -> tuple[int, bytes]:
        body = json.dumps({"streams": [{"stream": {"job": "x"}, "values": values}]}).encode()
        status, _, answer = self.ask("POST", PUSH, body, Content_Type="application/json")
        return status, answer

    def test_the_response_reports_that_nothing_was_stored_if_every_entry_is_invalid(self) -> None:
        status, answer = self.push_values(["soon"], ["later"])
        self.assertEqual(status, 400)
        self.assertIn(b"2 entries could not be parsed, so nothing was stored.", answer)

    def test_the_node_logs_the_sender_of_lines_whose_timestamps_it_replaces(self) -> None:
        year = 365 * 86400 * 10**9
        values = [[str(now_ns() + offset), "tea"] for offset in (-year, 0, year)]
        self.assertEqual(self.push_values(*values), (204, b""))
        self.assertEqual(self.n.lines("-c", "tea"), b"3\n")
        oklog.until(lambda: "replaced the timestamps of 2 lines from 127.0.0.1 (loki)" in self.n.log(), "the warning")

    def test_the_status_counts_timestamps_that_are_invalid_but_not_those_that_are_omitted(self) -> None:
        self.assertEqual(self.push_values(["abc", "tea 1"], ["-5", "tea 2"], ["0", "tea 3"]), (204, b""))
        losses = json.loads(self.n.get("/-/status")[2])["losses"]
        self.assertEqual([(entry["code"], entry["lines"]) for entry in losses], [("timestamps_invalid", 2)])

    def test_json_pushes_store_the_valid_entries_and_report_the_invalid_ones(self) -> None:
        values = [[str(now_ns()), "number 1"], ["soon"], [str(now_ns()), "number 2", {"a": "b"}]]
        body = json.dumps({"streams": [{"stream": {"job": "x"}, "values": values}]}).encode()
        status, _, answer = self.ask("POST", PUSH + "?topic=shop", gzip.compress(body), Content_Type="application/json",
                                     Content_Encoding="gzip")
        self.assertEqual((status, answer), (400, b"1 entry could not be parsed, but the others were stored. Entry 1: "
                                                 b"an entry must be a list: [time, line]\n"))
        self.assertEqual([(r["line"], r["topic"]) for r in self.records()], [("number 1", "shop"), ("number 2 a=b", "shop")])
        for wrong, why in ((b"", b"snappy"), (b"{", b"JSON"), (b"{}", b"streams")):
            status, _, answer = self.ask("POST", PUSH, wrong)
            self.assertEqual(status, 400)
            self.assertIn(why, answer)

    def test_a_push_that_is_retried_after_a_crash_is_stored_once(self) -> None:
        at = now_ns()
        bodies = [promtail("{}", [(at + 10**6 * i, f"number {i}") for i in range(n, n + 100)]) for n in range(0, 1000, 100)]
        for number, body in enumerate(bodies):
            if number % 4 == 1:  # Simulate a lost response, so that the client sends the batch again.
                self.assertEqual(self.ask("POST", PUSH, body, **PROTOBUF)[0], 204)
                self.crash()
            self.assertEqual(self.ask("POST", PUSH, body, **PROTOBUF)[0], 204)
        self.assertEqual(self.numbers(), list(range(1000)))

    def test_a_token_is_accepted_as_a_basic_auth_password(self) -> None:
        access = self.private_file("access")
        token = self.make_token(access, "promtail", "-may", "write", "-topics", "shop")
        self.n.stop()
        self.n.flags += ["-access", access]
        self.n.start()
        body = promtail("{}", [(now_ns(), "number 1")])
        self.assertEqual(self.ask("POST", PUSH, body, **PROTOBUF)[0], 401)
        login = "Basic " + base64.b64encode(f"promtail:{token}".encode()).decode()
        self.assertEqual(self.ask("POST", PUSH, body, Authorization=login, **PROTOBUF)[0], 204)
        self.assertEqual(self.ask("POST", PUSH + "?topic=other", body, Authorization=login, **PROTOBUF)[0], 403)


class Clients(elastic_test.Node):
    """Runs the clients with the configuration shown in docs/reference/senders.md."""

    def begin(self, name: str, end: str, options: str = "") -> subprocess.Popen[str]:
        """Starts the documented client `name`. `options` contains additional settings for its transport."""
        program = os.path.join(self.where, "log.js")
        with open(program, "w", encoding="utf-8") as f:
            f.write(documented.settings(name, self.n.api).replace("host:", options + "host:") + ECHO % end)
        client = npm_clients.start(program, env={"NODE_PATH": str(npm_clients.HOME / "node_modules")})
        self.addCleanup(self.end, client)
        return client

    @staticmethod
    def say(client: subprocess.Popen[str], numbers: range) -> None:
        assert client.stdin is not None
        client.stdin.writelines(f"number {i}\n" for i in numbers)
        client.stdin.flush()

    def finish(self, client: subprocess.Popen[str]) -> None:
        said = client.communicate(timeout=oklog.PATIENCE)[0]
        self.assertEqual(client.returncode, 0, said)

    def test_pino_lines_are_stored_with_their_labels_and_timestamps(self) -> None:
        client = self.begin("pino-loki", "transport.end()")
        self.say(client, range(100))
        self.finish(client)
        self.assertEqual(self.numbers(), list(range(100)))
        record = self.records()[0]
        document = json.loads(str(record["line"]))
        self.assertEqual((document["level"], document["msg"]), (30, "number 0"))
        self.assertEqual(record["time"], written(document["time"] * 10**6))
        self.assertEqual((record["labels"]["app"], record["labels"]["level"]), ("shop", "info"))  # type: ignore[index]

    def winston(self, options: str = "") -> None:
        """Winston keeps a batch that it could not send for one minute, or until its program exits."""
        client = self.begin("winston-loki", "transport.close()", options + "onConnectionError: (e) => console.log(e.code), ")
        self.say(client, range(100))
        oklog.until(lambda: len(self.numbers()) == 100, "the first batch")
        # Lines are searchable before they are acknowledged. Wait for the acknowledgement, or the client would resend
        # them.
        answered = '{method="POST",path="/loki/api/v1/push",status_code="204"}'
        oklog.until(lambda: self.n.metric("oklog_api_request_duration_seconds_count", answered), "its acknowledgement")
        self.n.kill()
        self.say(client, range(100, 200))
        # The client gets ECONNRESET if its keep-alive connection was still open when the node was killed.
        self.assertIn(npm_clients.read_line(client), ("ECONNREFUSED\n", "ECONNRESET\n"))
        self.n.start()
        self.finish(client)
        self.assertEqual(self.numbers(), list(range(200)))
        record = self.records()[0]
        self.assertEqual(record["line"], 'number 0 {"level":"info"}')
        self.assertEqual(record["labels"], {"app": "shop", "host": "127.0.0.1", "level": "info"})

    def test_winston_delivers_all_lines_as_protobuf(self) -> None:
        self.winston()

    def test_winston_delivers_all_lines_as_json(self) -> None:
        self.winston("json: true, interval: 1, ")


if __name__ == "__main__":
    unittest.main()
