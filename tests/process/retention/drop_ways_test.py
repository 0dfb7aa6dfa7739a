"""Tests that drop rules apply to each way of sending lines to a cluster of real nodes."""
# mypy: allow-untyped-calls
import json
import time
import unittest
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import oklog
from cluster import ClusterCase


def three_lines(way: str) -> list[str]:
    """Returns three lines. The last two are long enough to be split, and drop rules examine only the first part of a
    split line."""
    return [f"noise {way}", f"noise {way} " + "x" * 3000, f"wanted-{way} " + "y" * 3000 + " noise"]


def text_of(way: str, before: str = "") -> bytes:
    return "".join(f"{before}{line}\n" for line in three_lines(way)).encode()


def push(node: oklog.Node, topic: str, entries: list[tuple[int, str]]) -> None:
    body = {"streams": [{"stream": {"app": "cart"}, "values": [[str(ns), line] for ns, line in entries]}]}
    urllib.request.urlopen(urllib.request.Request(f"http://{node.api}/loki/api/v1/push?topic={topic}", json.dumps(body).encode(),
                                                  {"Content-Type": "application/json"})).close()


class Ways(ClusterCase):
    def test_k36_drop_rules_apply_to_every_ingest_protocol_and_the_counts_of_dropped_lines_survive_a_restart(self) -> None:
        flags = ("-ingest.max-line", "1024", "-ingest.syslog", "tcp://127.0.0.1:0")
        nodes = self.three("ingeststore", "ingeststore", "ingest", flags=flags)
        store, _, node = nodes
        self.see(nodes, "alive", "alive", "alive")
        before = time.time_ns()
        with ThreadPoolExecutor() as pool:
            rules = ["/-/drop?name=quiet&search=noise", "/-/drop?name=cap&topic=shop&above=10/s"]
            for status, _, body in pool.map(store.request, ["PUT"] * len(rules), rules):
                self.assertEqual(status, 200, body)

        oklog.send(node.fast, text_of("fast"))
        oklog.send(node.durable, text_of("durable"))
        self.assertIn(b"ACK 3\n", oklog.send(node.durable, b"OKLOG/2 enc=lines\n" + text_of("session")))
        self.assertIn(b"ACK 1\n", oklog.send(node.durable, b"OKLOG/2 enc=lines\nnoise alone\n"))
        push(node, "default", [(before, "noise before the rule")] + [(time.time_ns(), line) for line in three_lines("loki")])
        node.forward(text_of("agent"))
        oklog.send(node.addresses["syslog-tcp"], text_of("syslog", "<14>1 - web1 app - - - "))
        oklog.until(lambda: store.lines("-c", "wanted-") == b"6\n", "the wanted lines")
        stored = store.lines("-o", "raw")
        self.assertNotIn(b"xxx", stored)
        self.assertEqual(stored.count(b"y noise"), 6)
        self.assertEqual(stored.count(b"noise"), 7)
        self.assertEqual(sum(n.metric("oklog_drop_lines_total", '{rule="quiet"}') for n in nodes), 13)

        second = (int(time.time()) + 1) * 10**9
        push(node, "shop", [(second + n, "sold") for n in range(9)])
        oklog.until(lambda: b"oklog: 7 lines are missing" in store.lines("-where", "app=cart"), "the marker")
        self.assertEqual(store.lines("-c", "sold"), b"2\n")
        self.assertIn(b"drop rule cap", oklog.run("status", "-store", store.api).stdout)
        oklog.until(lambda: node.metric("oklog_topic_bytes_total", '{topic="shop"}') >= 10, "the topic's bytes")
        node.stop()
        node.start()
        self.assertEqual(node.metric("oklog_drop_lines_total", '{rule="cap"}'), 7)


if __name__ == "__main__":
    unittest.main()
