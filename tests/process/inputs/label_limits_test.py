"""Tests that labels stay with their own topic, identify a line's source, and are never dropped silently."""
import json
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase


def push(node, topic, labels, lines, token=None):
    """Sends (nanoseconds, text) pairs to the Loki push endpoint."""
    values = [[str(ns), text] for ns, text in lines]
    post(node, "/loki/api/v1/push?topic=" + topic, {"streams": [{"stream": labels, "values": values}]}, token)


def post(node, target, document, token=None):
    headers = {"Content-Type": "application/json"} | ({"Authorization": "Bearer " + token} if token else {})
    request = urllib.request.Request(f"http://{node.api}{target}", json.dumps(document).encode(), headers)
    urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()


def recent_second():
    return (int(time.time()) - 20) * 10**9


class CollidingStreams(oklog.Case):
    def test_two_streams_in_different_topics_keep_their_own_labels_even_if_their_ids_collide(self):
        access = self.private_file("access", "nobody watch - from:192.0.2.1/32\n")
        admin = self.make_token(access, "ops", "-may", "admin")
        agents = self.make_token(access, "agents", "-may", "write")
        node = self.node("-access", access, "-ingest.segment-flush-age", "1h").start()
        start = recent_second()
        # These two streams get the same stream ID if they are pushed from 127.0.0.1 with the token named "agents".
        push(node, "shop", {"app": "cart", "pod": "cart-174671"}, [(start + 1, "a"), (start + 2, "b")], agents)
        push(node, "legal", {"app": "acquire-initech", "pod": "deal-648908"}, [(start + 3, "c"), (start + 4, "d")], agents)

        def ask(*flags):
            done = node.query(*flags, env={"OKLOG_TOKEN": admin})
            self.assertIn(done.returncode, (0, 1), done.stderr)
            return done.stdout.decode()

        def check():
            lines = [json.loads(line) for line in ask("-o", "json").splitlines()]
            self.assertEqual(len({line["ulid"][10:18] for line in lines}), 1, "the stream ids do not collide")
            self.assertEqual(sorted((line["topic"], line["labels"]["app"]) for line in lines),
                             [("legal", "acquire-initech")] * 2 + [("shop", "cart")] * 2)
            self.assertEqual(ask("-where", "app=acquire-initech"), "c\nd\n")
            self.assertEqual(ask("-where", "app!=acquire-initech", "-c"), "2\n")
            self.assertEqual(ask("-topic", "legal", "-where", "app=cart", "-c"), "0\n")

        check()  # The lines are still in the ingester's queue.
        node.stop()
        node = self.node("-access", access, *oklog.QUICK).start()
        oklog.until(node.queue_is_empty, "the lines to reach the store")
        check()


class Context(ClusterCase):
    def test_the_context_around_a_line_includes_lines_from_other_push_requests_and_other_nodes(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        start = recent_second()
        pod = {"app": "cart", "pod": "cart-1"}
        at = [start + i * 10**8 + 1 for i in range(6)]
        push(nodes[0], "web", pod, [(at[0], "one"), (at[1], "two")])
        push(nodes[0], "web", pod, [(at[2], "ERROR three")])
        push(nodes[0], "web", {"app": "cart", "pod": "cart-2"}, [(at[2] + 5, "another pod")])
        push(nodes[1], "web", pod, [(at[3], "four")])
        push(nodes[2], "web", pod, [(at[4], "five"), (at[5], "six")])
        for _ in ("queued", "stored"):
            for node in nodes:
                self.assertEqual(node.lines("-C", "2", "ERROR"), b"one\ntwo\nERROR three\nfour\nfive\n")
                self.assertEqual(node.lines("-B", "2", "five"), b"ERROR three\nfour\nfive\n")
            oklog.until(lambda: all(node.queue_is_empty() for node in nodes), "the lines to reach the stores")


class DroppedLabels(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node().start()

    def note(self, sender):
        done = oklog.run("status", "-store", self.n.api)
        self.assertEqual(done.returncode, 0, done.stdout)
        return "".join(line for line in done.stdout.decode().splitlines() if "dropped or shortened" in line and sender in line)

    def test_the_status_lists_the_labels_that_were_dropped_from_a_loki_push(self):
        push(self.n, "web", {"app": "cart"}, [(time.time_ns(), "within the limits")])
        self.assertEqual(self.note("loki"), "")
        many = {f"label{i}": "x" for i in range(31)} | {"pod": "cart-1", "a_long": "y" * 2000}
        push(self.n, "web", many, [(time.time_ns(), "hello")])
        self.assertRegex(self.note("loki"), r"127\.0\.0\.1.*a_long.*pod")
        self.assertEqual(self.n.lines("hello"), b"hello\n")

    def test_the_status_lists_the_attributes_that_were_dropped_from_an_otlp_resource(self):
        attributes = [{"key": f"key{i:02}", "value": {"stringValue": "x" * (9000 if i > 25 else 1)}} for i in range(28)]
        scope = {"logRecords": [{"body": {"stringValue": "hello"}}]}
        post(self.n, "/v1/logs", {"resourceLogs": [{"resource": {"attributes": attributes}, "scopeLogs": [scope]}]})
        self.assertIn(": key26, key27 (at ", self.note("otlp"))

    def test_the_status_lists_the_labels_that_an_agent_dropped(self):
        labels = [word for i in range(32) for word in ("-label", f"key{i:02}=x")]
        done = oklog.run("forward", "-label", "host=web1", *labels, self.n.durable, stdin=b"hello\n")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertRegex(self.note("web1"), r": key31 \((most recently )?at ")


if __name__ == "__main__":
    unittest.main()
