"""Checks that a result that is marked as complete has every line, with context and with a slow reader (K43, K44)."""
import datetime
import json
import os
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase


def push(node, lines, parameters):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    body = "".join(line + "\n" for line in lines).encode()
    opener.open(f"http://{node.api}/ingest/lines?{parameters}", body, timeout=oklog.PATIENCE).close()


def timestamp(seconds):
    return datetime.datetime.fromtimestamp(seconds, datetime.timezone.utc).isoformat(timespec="milliseconds")


class CompleteResults(ClusterCase):
    def start_cluster(self, *flags):
        nodes = []
        for name in ("n1", "n2", "n3"):
            peer = ("-peer", nodes[0].addresses["cluster"]) if nodes else ()
            addresses = ("-api", oklog.free_address(), "-cluster", oklog.free_address())
            nodes.append(self.node(*flags, *addresses, *peer, where=f"{self.where}/{name}"))
            os.makedirs(nodes[-1].where)
            nodes[-1].start()
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        return nodes

    def test_context_keeps_the_matches_of_a_quiet_job_in_a_busy_topic(self):
        first, second, third = self.start_cluster("-ingest.segment-flush-age", "5m")
        push(first, ["ERROR first"], "label.app=cron")
        for n in range(100):  # Each push waits for its acknowledgement, so it gets a block of its own.
            push(first, [f"GET /tea/{n}"], "label.app=web")
        push(first, ["ERROR second"], "label.app=cron")
        last_push = time.time()
        oklog.until(lambda: time.time() > last_push + 0.002, "the next millisecond")
        push(second, ["job finished"], "label.app=cron")
        for node in (first, third):
            found = node.query("-q", "ERROR", "-A", "1")
            self.assertEqual((found.returncode, found.stdout.decode().splitlines()),
                             (0, ["ERROR first", "--", "ERROR second", "job finished"]))

    def test_stores_that_return_during_a_query_with_context_leave_it_partial(self):
        nodes = self.start_cluster(*oklog.QUICK)
        hour = int(time.time()) // 3600 * 3600
        for age in range(2, 26):  # The lines fill the socket buffers, so that the query waits for its reader.
            push(nodes[0], [f"{timestamp(hour - age * 3600 + n / 10)} order {age}-{n} {'x' * 1500}" for n in range(800)],
                 "time=line&label.app=shop")
        oklog.until(nodes[0].queue_is_empty, "the lines to reach the stores")
        for node in nodes[1:]:
            node.stop()
        self.see(nodes[:1], "alive", "left", "left")
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        target = "/store/query?from=30h&to=30m&q=order&before=1&after=1&summary=1"
        with opener.open(f"http://{nodes[0].api}{target}", timeout=oklog.PATIENCE) as response:
            self.assertEqual(response.headers["X-Oklog-Coverage"], "partial")
            for node in nodes[1:]:
                node.start()
            self.see(nodes, "alive", "alive", "alive")
            self.formed(nodes)
            summary = json.loads(response.read().splitlines()[-1])
        self.assertEqual(summary["coverage"], "partial")
        self.assertEqual([gap["kind"] for gap in summary["missing_details"] if gap.get("role") == "store"], ["node_left"] * 2)


if __name__ == "__main__":
    unittest.main()
