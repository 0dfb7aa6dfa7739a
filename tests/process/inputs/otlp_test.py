"""Tests a node's OTLP endpoint, both with raw requests and with the unmodified OpenTelemetry SDK for Node.js."""
import gzip
import json
import os
import re
import subprocess
import time
import unittest

import documented
import npm_clients
import oklog
from inputs import elastic_test

LOGS = "/v1/logs"
JSON = {"Content_Type": "application/json"}
PROTOBUF = {"Content_Type": "application/x-protobuf"}
# This script logs each input line as a record. The line "flush" makes it wait until all earlier records are sent.
ECHO = """
const lines = require("readline").createInterface({ input: process.stdin });
let sent = Promise.resolve();
lines.on("line", (body) => {
  if (body === "flush") sent = sent.then(() => provider.forceFlush()).then(() => console.log("flushed"), console.log);
  else logger.emit({ severityNumber: 13, severityText: "WARN", body, attributes: { status: 502, user: { id: 7 } } });
}).on("close", () => sent.then(() => provider.shutdown()));
"""


def request(*records: object) -> bytes:
    return json.dumps({"resourceLogs": [{"resource": {}, "scopeLogs": [{"logRecords": records}]}]}).encode()


class Requests(elastic_test.Node):
    def test_responses_use_the_same_encoding_as_the_request(self) -> None:
        good = {"timeUnixNano": str(time.time_ns() - 10**9), "body": {"stringValue": "number 1"}}
        for headers, body, status, said in (
                (JSON, request(good), 200, b"{}"),
                (PROTOBUF, b"", 200, b""),
                (JSON, b"{", 400, b'{"code":3,"message":"not valid JSON at byte 2"}'),
                (PROTOBUF, b"{", 400, b"\x08\x03\x12\x39the body is not a valid protobuf ExportLogsServiceRequest"),
                (JSON, request(good, 7), 200,
                 b'{"partialSuccess":{"rejectedLogRecords":"1","errorMessage":"1 entry could not be parsed, '
                 b'but the others were stored. Entry 1: a record must be an object"}}')):
            got, told, answer = self.ask("POST", LOGS, body, **headers)
            self.assertEqual((got, told["Content-Type"], answer), (status, headers["Content_Type"], said))
        self.assertEqual(self.numbers(), [1, 1])

    def test_null_and_unknown_members_are_ignored_and_a_map_is_stored_as_valid_json(self) -> None:
        values = {"average": {"doubleValue": None}, "ratio": {"doubleValue": float("nan")},
                  "count": {"future": [1], "stringValue": None, "intValue": "5"}, "tags": {"arrayValue": {"future": 1}}}
        body = {"kvlistValue": {"values": [{"key": key, "value": value} for key, value in values.items()]}}
        for sent in (request({"body": body, "attributes": None, "future": {"a": 1}}), b'{"resourceLogs":null}'):
            self.assertEqual(self.ask("POST", LOGS, sent, **JSON)[::2], (200, b"{}"))
        self.assertEqual(self.n.lines("-from", "1h"), b'{"average":null,"ratio":"NaN","count":5,"tags":[]}\n')

    def test_a_repeated_request_is_stored_once(self) -> None:
        at = time.time_ns() - 10**9
        body = gzip.compress(request(*({"timeUnixNano": at + i * 10**6, "body": f"number {i}"} for i in range(50))))
        for _ in range(3):
            self.assertEqual(self.ask("POST", LOGS, body, Content_Encoding="gzip", **JSON)[0], 200)
            self.crash()
        self.assertEqual(self.numbers(), list(range(50)))


class Clients(elastic_test.Node):
    """Runs the SDK with the settings that the manual shows."""

    def begin(self, program_text: str, env: dict[str, str]) -> subprocess.Popen[str]:
        program = os.path.join(self.where, "log.js")
        with open(program, "w", encoding="utf-8") as f:
            f.write(program_text + ECHO)
        client = npm_clients.start(program, env={"NODE_PATH": str(npm_clients.HOME / "node_modules"), **env})
        self.addCleanup(self.end, client)
        return client

    def send(self, client: subprocess.Popen[str], numbers: range) -> None:
        assert client.stdin is not None
        client.stdin.writelines([*(f"number {i}\n" for i in numbers), "flush\n"])
        client.stdin.flush()

    def flushed(self, client: subprocess.Popen[str]) -> None:
        self.assertEqual(npm_clients.read_line(client), "flushed\n")

    def check(self, program_text: str, env: dict[str, str]) -> dict[str, object]:
        """Sends records before and during an outage of the node, checks that all arrive, and returns the first
        one."""
        client = self.begin(program_text, env)
        self.send(client, range(100))
        self.flushed(client)
        self.n.kill()
        self.send(client, range(100, 200))
        self.n.start()
        self.flushed(client)
        said = client.communicate(timeout=oklog.PATIENCE)[0]
        self.assertEqual((client.returncode, said), (0, ""))
        self.assertEqual(self.numbers(), list(range(200)))
        record = self.records()[0]
        self.assertEqual(record["line"], "number 0 level=warn status=502 user.id=7")
        self.assertEqual(self.n.lines("-c", "-where", "level=warn", "-where", "user.id=7"), b"200\n")
        return record

    def test_the_protobuf_exporter_delivers_every_record(self) -> None:
        record = self.check(documented.settings("OpenTelemetry in Node", self.n.api), {})
        self.assertEqual(record["labels"], {"host": "127.0.0.1", "otel.scope.name": "cart", "service.name": "shop"})

    def test_the_json_exporter_can_be_configured_by_environment_variables(self) -> None:
        env = dict(re.findall(r'export (\w+)="?(.*?)"?$', documented.settings("OpenTelemetry environment", self.n.api), re.M))
        program = documented.settings("OpenTelemetry in Node", self.n.api).replace("otlp-proto", "otlp-http")
        program = re.sub(r"OTLPLogExporter\(\{.*\}\)", "OTLPLogExporter()", program)
        labels = self.check(program, env)["labels"]
        self.assertEqual(labels["host"], "127.0.0.1")  # type: ignore[index]


if __name__ == "__main__":
    unittest.main()
