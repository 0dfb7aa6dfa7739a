"""Tests that the IDs of pushed lines tell equal lines apart and recognise retries, for every protocol."""
import base64
import datetime
import http.client
import json
import os
import time
import unittest
from collections.abc import Callable

import oklog
from alerts.alerts_test import AlertCase
from fluent_bytes import Acknowledged, EventTime

MS = 10**6
SECOND = 10**9
DAY = 86400 * SECOND

Entries = list[tuple[int, str]]  # Timestamps in nanoseconds, where 0 means none, and texts.


def post(node: oklog.Node, path: str, body: object, headers: dict[str, str] | None = None) -> None:
    c = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
    try:
        c.request("POST", path, body if isinstance(body, str) else json.dumps(body),
                  {"Content-Type": "application/json", **(headers or {})})
        response = c.getresponse()
        assert response.status // 100 == 2, (path, response.status, response.read())
    finally:
        c.close()


def iso(ns: int) -> str:
    return f"{datetime.datetime.fromtimestamp(ns // SECOND, datetime.timezone.utc):%Y-%m-%dT%H:%M:%S}.{ns % SECOND // MS:03}Z"


def document(ns: int, text: str) -> str:
    return json.dumps({"@timestamp": iso(ns), "message": text} if ns else {"message": text})


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def fluent(node: oklog.Node, entries: Entries) -> None:
    client = Acknowledged(node)
    client.send("app", [[EventTime(*divmod(ns, SECOND)), {"log": text}] for ns, text in entries])
    client.close()


def loki(node: oklog.Node, entries: Entries) -> None:
    post(node, "/loki/api/v1/push", {"streams": [{"stream": {"job": "a"}, "values": [[str(ns), text] for ns, text in entries]}]})


def otlp(node: oklog.Node, entries: Entries) -> None:
    records = [{"timeUnixNano": str(ns), "body": {"stringValue": text}} for ns, text in entries]
    post(node, "/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]})


def bulk(node: oklog.Node, entries: Entries) -> None:
    post(node, "/logs/_bulk", "".join('{"index":{}}\n' + document(*e) + "\n" for e in entries))


def bulk_with_ids(node: oklog.Node, entries: Entries) -> None:
    post(node, "/logs/_bulk", "".join(json.dumps({"index": {"_id": e[1]}}) + "\n" + document(*e) + "\n" for e in entries))


def json_lines(node: oklog.Node, entries: Entries) -> None:
    post(node, "/ingest/lines", "".join(document(*e) + "\n" for e in entries))


def gelf(node: oklog.Node, entries: Entries) -> None:
    post(node, "/gelf", "".join(json.dumps({"version": "1.1", "host": "h", "short_message": text, "timestamp": ns // MS / 1000})
                                + "\n" for ns, text in entries))


def heroku(node: oklog.Node, entries: Entries) -> None:
    messages = [f"<190>1 {iso(ns) if ns else '-'} host app web.1 - {text}\n" for ns, text in entries]
    post(node, "/ingest/lines", "".join(f"{len(m)} {m}" for m in messages),
         {"Content-Type": "application/logplex-1", "Logplex-Frame-Id": entries[0][1]})


def firehose(node: oklog.Node, entries: Entries) -> None:
    post(node, "/ingest/lines", {"requestId": entries[0][1], "timestamp": entries[0][0] // MS,
                                 "records": [{"data": encoded(document(*e))} for e in entries]})


def pubsub(node: oklog.Node, entries: Entries) -> None:
    for ns, text in entries:
        message = {"data": encoded(document(ns, text)), "messageId": text}
        post(node, "/ingest/lines", {"subscription": "projects/p", "message": message})


WITH_IDS = [fluent, bulk_with_ids, heroku, firehose, pubsub]
WITHOUT_IDS = [loki, otlp, bulk, json_lines, gelf]


def numbered(name: str, first_ns: int, step_ns: int = MS, count: int = 3) -> Entries:
    return [(first_ns and first_ns + i * step_ns, f"{name}-{i}-") for i in range(count)]


class RetryCase(AlertCase):
    def start(self, *flags: str) -> oklog.Node:
        return self.node("-ingest.fluent", "tcp://127.0.0.1:0", *oklog.QUICK, *flags).start()


class Replaced(RetryCase):
    def test_a_retry_after_a_kill_is_stored_once_and_in_order(self) -> None:
        now = time.time_ns() // SECOND * SECOND + MS
        clocks = {"old": now - 9 * DAY, "ahead": now + DAY // 24, "far": now + 9 * DAY, "missing": 0}
        requests = [(send, f"{send.__name__}:{clock}", ns) for clock, ns in clocks.items()
                    for send in WITH_IDS + (WITHOUT_IDS if ns else [])]
        node = self.start()
        for _ in range(2):
            for send, name, ns in requests:
                send(node, numbered(name, ns))
            node.kill()
            node.start()
        lines = node.lines("-from", "5m").decode().splitlines()
        for send, name, ns in requests:
            with self.subTest(name):
                found = [line.split(name + "-")[1][0] for line in lines if name + "-" in line]
                has_no_order = send in (bulk_with_ids, pubsub) and not ns or (send, ns) == (pubsub, clocks["far"])
                self.assertEqual(sorted(found) if has_no_order else found, ["0", "1", "2"])
        self.assertNotIn("unrecognized", node.log())

    def test_an_ingester_that_has_just_restarted_does_not_replace_valid_timestamps(self) -> None:
        store = self.member("store", "-store.segment-replication-factor", "1", verb="store").start()
        ingester = self.member("ingester", "-ingest.fluent", "tcp://127.0.0.1:0", verb="ingest", peer=store).start()
        entries = numbered("yesterday", time.time_ns() - DAY)
        for _ in range(3):
            fluent(ingester, entries)
            ingester.kill()
            ingester.start()
        oklog.until(ingester.queue_is_empty, "the store to have all lines")
        self.assertEqual(store.query("-from", "2d").stdout.decode().split(), [text for _, text in entries])

    def test_repeats_without_ids_or_fine_timestamps_are_all_stored(self) -> None:
        node = self.start()
        old = (time.time_ns() - 9 * DAY) // SECOND * SECOND
        for send in WITHOUT_IDS * 2:
            send(node, numbered("repeat", old, SECOND))
        self.assertEqual(node.lines("-from", "5m", "-c"), b"30\n")

    def test_a_backlog_stays_in_order(self) -> None:
        node = self.start()
        for send in (fluent, loki):
            entries = numbered(send.__name__, time.time_ns() - 30 * DAY, 130 * MS, 600)
            for i in range(0, len(entries), 20):
                send(node, entries[i:i + 20])
            self.assertEqual(node.lines("-from", "5m", send.__name__).decode().split(), [text for _, text in entries])

    def test_live_streams_alerts_and_managed_outputs_see_the_lines(self) -> None:
        node, alerts, copy = self.start(), self.hook(), self.hook()
        self.alert(node, "add", "late", "-q", "late", "-over", "5s", "-delay", "500ms", "-more-than", "0", "-notify", alerts.url)
        added = oklog.run("standing", "add", "copy", "-store", node.api, "-q", "late", copy.url)
        self.assertEqual(added.returncode, 0, added.stderr)
        self.judged(node, "late")
        self.judged(node, "copy")
        path = os.path.join(self.where, "stream")
        with open(path, "wb") as out:
            self.popen("stream", "-store", node.api, stdout=out)

        def is_streamed(text: str) -> bool:
            with open(path) as f:
                return text in f.read()

        oklog.until(lambda: node.forward(b"ready\n") and is_streamed("ready"), "the stream to begin")
        fluent(node, numbered("late", time.time_ns() - 9 * DAY, count=1))
        oklog.until(lambda: is_streamed("late-0-"), "the line in the stream")
        oklog.until(lambda: "firing" in alerts.states("late"), "the alert")
        oklog.until(lambda: "late-0-" in str(copy.calls), "the line in the output")


class Released(RetryCase):
    """Version 0.5.0 gave these IDs to these requests. If they change, a retry during an upgrade is stored twice."""

    IDS = {
        "bulk": "01HF7YAT3VCC7R4D1PYB5P0000 01HF7YAT3WCC7R4D1PYB5P0001",
        "bulk_with_ids": "01HF7YAT3VCC7R4D1P2D9Q0609 01HF7YAT3WCC7R4D1P29NQW3KM",
        "bulk_with_ids in seconds": "01HF7YAT00CC7R4D1PPN0GGH8Z 01HF7YATZ8CC7R4D1PCE4JEA0E",
        "firehose": "01HF7YAT3VVVWY5K27N9VK0000 01HF7YAT3WVVWY5K27N9VK0001",
        "fluent": "01HF7YAT3VTHQ14D3HEX9A0000 01HF7YAT3WTHQ14D3HEX9A0001",
        "gelf": "01HF7YAT3V2AAMKP6H3F120000 01HF7YAT3W2AAMKP6H3F120001",
        "heroku": "01HF7YAT3V5KP8Z6FQCWE30000 01HF7YAT3W5KP8Z6FQCWE30001",
        "json_lines": "01HF7YAT3VVVWY5K2761FC0000 01HF7YAT3WVVWY5K2761FC0001",
        "loki": "01HF7YAT3VYX41V1KNVM2FDY2N 01HF7YAT3WYX41V1KN3M2GDY2N",
        "loki at one nanosecond": "01HF7YAT3VYX41V1KND8SQDY2N 01HF7YAT3VYX41V1KND8SQDY2P",
        "otlp": "01HF7YAT3VVVWY5K27YWYNDY2N 01HF7YAT3WVVWY5K276WYPDY2N",
        "otlp at one millisecond": "01HF7YAT01VVWY5K27DR7W7T6Q 01HF7YAT01VVWY5K27DR7W7T6R",
        "pubsub": "01HF7YAT3VVVWY5K27B1T80VH9 01HF7YAT3WVVWY5K27R30YA1AB",
        "pubsub in seconds": "01HF7YAT00VVWY5K27H4FTEZW9 01HF7YATZ8VVWY5K272BTFXQCX",
    }

    def test_requests_keep_their_ids(self) -> None:
        first = 1_700_000_000 * SECOND
        requests: dict[str, tuple[Callable[[oklog.Node, Entries], None], int, int]] = {
            **{send.__name__: (send, first + 123_456_789, MS) for send in WITH_IDS + WITHOUT_IDS},
            "loki at one nanosecond": (loki, first + 123_456_789, 0),
            "otlp at one millisecond": (otlp, first + MS, 0),
            "bulk_with_ids in seconds": (bulk_with_ids, first, SECOND),
            "pubsub in seconds": (pubsub, first, SECOND),
        }
        node = self.start("-store.segment-retain", "36500d")
        found = {}
        for name, (send, ns, step) in requests.items():
            send(node, numbered(f"<{name}>", ns, step, count=2))
            lines = node.lines("-from", "2023-11-01", "-o", "json", f"<{name}>").splitlines()
            found[name] = " ".join(json.loads(line)["ulid"] for line in lines)
        self.maxDiff = None
        self.assertEqual(found, self.IDS)


if __name__ == "__main__":
    unittest.main()
