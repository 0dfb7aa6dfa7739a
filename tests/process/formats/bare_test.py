"""Tests `-bare` and bare=1, which return lines without the metadata that the sender attached.

To include the mixed-version tests, run: OKLOG_RELEASED=/path/to/an/older/oklog python3 -m formats.bare_test"""
import csv
import glob
import io
import json
import os
import subprocess
import time
import unittest
import urllib.request

import cluster
import oklog
import released

# Each entry holds a message, its metadata, and the text that the node stores for them.
PUSHED = [
    ("paid", {"id": "7", "who": 'a "b"\nc'}, 'paid id=7 who="a \\"b\\"\\nc"'),
    ('{"msg":"sold"}', {"id": "8"}, 'id=8 {"msg":"sold"}'),
    ('sent {"id":"9"}', {"id": "9", "by": "ship"}, 'sent by=ship {"id":"9"}'),
    ("", {"id": "10"}, "id=10"),
    ("two\nlines\r", {"id": "11"}, "two\nlines id=11"),
    ("plain id=12", {}, "plain id=12"),
]
BARE = [message for message, _, _ in PUSHED] + ["by otlp"]
WHOLE = [text for _, _, text in PUSHED] + ["by otlp level=warn user.id=13"]
MANY = [json.dumps({"n": n, "status": 200 + n * n % 7, "msg": "request served"}) for n in range(2000)]


def post(node, path, body):
    request = urllib.request.Request(f"http://{node.api}{path}", json.dumps(body).encode(), {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()


def push(node, entries, topic="default", at=None):
    at = at or time.time_ns() - 5 * 10**9
    values = [[str(at + i * 10**6), message, metadata] for i, (message, metadata) in enumerate(entries)]
    post(node, f"/loki/api/v1/push?topic={topic}", {"streams": [{"stream": {"job": "shop"}, "values": values}]})


def push_all(node):
    at = time.time_ns() - 10**9
    push(node, [entry[:2] for entry in PUSHED], at=at)
    record = {"timeUnixNano": str(at + 10**8), "severityNumber": 13, "body": {"stringValue": "by otlp"},
              "attributes": [{"key": "user.id", "value": {"intValue": "13"}}]}
    post(node, "/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": [record]}]}]})


def push_many(node):
    push(node, [(line, {"user": f"u{n % 13}"}) for n, line in enumerate(MANY)], "many")


def lines_in(printed):
    return [json.loads(line)["line"] for line in printed.splitlines()]


def lines_of(node, *flags, topic="default"):
    return lines_in(node.lines("-o", "json", "-topic", topic, *flags))


class OneNode(oklog.Case):
    def check(self, node):
        self.assertEqual(lines_of(node), WHOLE)
        self.assertEqual(lines_of(node, "-bare"), BARE)
        self.assertEqual(lines_of(node, "-bare", topic="many"), MANY)
        self.assertEqual(lines_of(node, "-bare", "-where", "n=1000", "-C1", topic="many"), MANY[999:1002])

    def test_the_bare_flag_returns_the_original_lines_whether_they_are_queued_or_stored_or_read_from_data_files(self):
        node = self.node("-ingest.segment-flush-age", "1h", "-store.columns", "on").start()
        push_all(node)
        push_many(node)
        self.check(node)
        node.kill()
        node.flags = list(oklog.QUICK)
        node.start()
        oklog.until(lambda: node.queue_is_empty() and node.metric("oklog_store_columnar_text_bytes_total"), "columnar blocks")
        self.check(node)
        self.assertEqual(node.stop(), 0)
        done = oklog.run("query", "-bare", "-o", "json", "-topic", "many", "-files", os.path.join(self.where, "store"))
        self.assertEqual(lines_in(done.stdout), MANY)
        self.check(node.start())

    def test_the_bare_flag_omits_added_metadata_from_every_output_format_but_the_metadata_can_still_be_searched(self):
        node = self.node().start()
        push_all(node)
        self.assertEqual(node.lines("-bare", "by=ship"), b'sent {"id":"9"}\n')
        self.assertEqual(node.lines("-bare", "-o", "raw"), "".join(line + "\n" for line in BARE).encode())
        self.assertEqual(node.lines("-bare", "-where", "id=8", "-fields", "id,line"), b'8\t{"msg":"sold"}\n')
        rows = csv.DictReader(io.StringIO(node.lines("-bare", "-o", "csv").decode(), newline=""))
        self.assertEqual([row["line"] for row in rows], BARE)
        _, headers, body = node.get("/store/query?bare=1&format=csv&fields=id,line&q=paid")
        self.assertEqual((headers["X-Oklog-Bare"], body), ("1", b"id,line\r\n7,paid\r\n"))
        self.assertEqual(node.get("/store/query?bare=1&q=paid")[2][26:], b" paid\n")
        self.assertEqual(node.get("/store/records?bare=1")[0], 400)

    def test_the_bare_flag_returns_the_original_message_even_if_it_was_split_for_exceeding_the_line_length_limit(self):
        node = self.node("-ingest.max-line", "1024").start()
        messages = ["x" * 1020, json.dumps({"y": "y" * 3000})]
        push(node, [(message, {"id": "z" * 40}) for message in messages])
        self.assertEqual(node.lines("-bare").decode().splitlines(), messages)

    def test_the_bare_flag_is_rejected_where_it_would_have_no_effect(self):
        for flags in (["-c"], ["-top", "id"], ["-files", self.private_file("a.log", "paid\n")]):
            done = oklog.run("query", "-bare", "-q", "paid", *flags)
            self.assertEqual(done.returncode, 2, flags)
            self.assertIn(b"-bare", done.stderr)


class Cluster(cluster.ClusterCase):
    def test_the_bare_flag_also_omits_added_metadata_from_lines_that_come_from_other_nodes_or_from_replicas(self):
        ingester, first, second = nodes = self.three("ingest", "store", "store")
        self.see(nodes, "alive", "alive", "alive")
        with urllib.request.urlopen(f"http://{second.api}/store/stream?bare=1&format=json", timeout=oklog.PATIENCE) as live:
            push_all(ingester)
            shown = [json.loads(next(line for line in live if line.strip()))["line"] for _ in BARE]
        self.assertEqual(shown, BARE)
        oklog.until(ingester.queue_is_empty, "the stores to take the lines")
        for store in (first, second):
            self.assertEqual(lines_of(store, "-bare"), BARE)
            self.assertEqual(lines_of(store, "-bare", "-C1", "id=8"), BARE[:3])
        self.assertEqual(second.stop(), 0)
        done = oklog.run("query", "-bare", "-o", "json", "-files", os.path.join(second.where, "store"))
        self.assertEqual(lines_in(done.stdout), BARE)

    def test_the_bare_flag_still_returns_the_original_lines_after_they_are_transferred_to_another_cluster(self):
        source, copy = self.member("source").start(), self.member("copy").start()
        push_all(source)
        done = oklog.run("transfer", "-store", source.api, "-state", os.path.join(self.where, "state"), "-to", "now",
                         "tcp://" + copy.durable)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(lines_of(copy, "-bare"), BARE)


@unittest.skipUnless(released.is_older_than("query", "-bare"), "OKLOG_RELEASED does not name a version without -bare")
class Mixed(cluster.ClusterCase):
    def pair(self, older_verb, newer_verb):
        older = self.member("older", verb=older_verb)
        older.binary = os.environ["OKLOG_RELEASED"]
        newer = self.member("newer", verb=newer_verb, peer=older.start()).start()
        self.see([newer], "alive", "alive")
        return older, newer

    def test_a_store_on_an_older_version_accepts_lines_with_metadata_but_rejects_queries_with_the_bare_flag(self):
        older, newer = self.pair("store", "ingest")
        push_all(newer)
        oklog.until(newer.queue_is_empty, "the store to take the lines")
        self.assertEqual(lines_of(older), WHOLE)
        refused = older.query("-bare")
        self.assertEqual(refused.returncode, 2)
        self.assertIn(b"does not support -bare", refused.stderr)

    def test_an_older_version_can_read_segments_with_metadata(self):
        # A new cluster enables columns by default, but older versions cannot read them.
        node = self.member("newer", "-store.columns", "off").start()
        push_all(node)
        oklog.until(node.queue_is_empty, "the store to take the lines")
        self.assertEqual(node.stop(), 0)
        files = glob.glob(os.path.join(node.where, "store", "*.flushed"))
        done = subprocess.run([os.environ["OKLOG_RELEASED"], "segment", "-verify", *files], capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)

    def test_a_query_with_the_bare_flag_is_marked_as_partial_if_a_node_on_an_older_version_returned_lines(self):
        older = self.node("-ingest.segment-flush-age", "1h", verb="ingest")
        older.binary = os.environ["OKLOG_RELEASED"]
        newer = self.member("newer", verb="store", peer=older.start()).start()
        self.see([newer], "alive", "alive")
        oklog.send(older.durable, b"paid id=7\n")
        oklog.until(lambda: newer.query("paid").returncode == 0, "the nodes to have met")
        self.assertEqual(newer.query("-bare", "nothing").returncode, 1)
        done = newer.query("-bare", "paid")
        self.assertEqual((done.returncode, done.stdout), (3, b"paid id=7\n"))
        self.assertIn(b"cannot separate added metadata from the original line", done.stderr)
        with urllib.request.urlopen(f"http://{newer.api}/store/stream?bare=1&summary=1", timeout=oklog.PATIENCE) as live:
            self.assertIn(b"cannot separate added metadata", next(line for line in live if b'"partial"' in line))


if __name__ == "__main__":
    unittest.main()
