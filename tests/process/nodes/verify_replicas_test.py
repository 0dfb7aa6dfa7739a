"""Checks that `oklog verify` can tell a replica that is still being copied from one that is missing."""
import concurrent.futures
import json
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase


def import_old_lines(node, hours):
    """Sends one line for each of the last hours, so that every line starts a new partition."""
    now = time.time_ns()
    for first in range(0, hours, 50):
        values = [[str(now - hour * 3600 * 10**9), "tea"] for hour in range(first, min(first + 50, hours))]
        body = json.dumps({"streams": [{"stream": {"job": "shop"}, "values": values}]}).encode()
        request = urllib.request.Request(f"http://{node.api}/loki/api/v1/push", body, {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()
        oklog.until(node.queue_is_empty, "the lines to reach the stores")


def verify(node):
    done = oklog.run("verify", "-fast", "-json", "-store", node.api, patience=2 * oklog.PATIENCE)
    return done.returncode, json.loads(done.stdout)


class Replicas(ClusterCase):
    def test_a_healthy_cluster_is_sound_while_new_partitions_are_being_replicated(self):
        nodes = self.three("ingeststore", "ingeststore", flags=("-store.segment-retain", "30d"))
        self.see(nodes, "alive", "alive")
        self.formed(nodes)
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            importing = pool.submit(import_old_lines, nodes[0], 300)
            while not importing.done():
                code, report = verify(nodes[0])
                self.assertEqual(code, 0, report)
            importing.result()
        code, report = verify(nodes[0])
        self.assertEqual((code, report["partitions"]), (0, 300))

    def test_replicas_that_never_arrive_are_reported(self):
        first = self.member("n1").start()
        import_old_lines(first, 3)
        full = self.member("n2", "-disk.reserve", "900000GB", peer=first).start()
        self.see([first, full], "alive", "alive")
        code, report = verify(first)
        self.assertEqual((code, len(report["under_replicated"])), (1, 3), report)


if __name__ == "__main__":
    unittest.main()
