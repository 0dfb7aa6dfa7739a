"""Checks that nodes send coverage gaps and error codes as data, also in a cluster of mixed versions."""
import json
import os
import unittest
import urllib.error
import urllib.request

import oklog
import released
from cluster import ClusterCase

OLDER = os.environ.get("OKLOG_RELEASED")


def fetch(node, target, body=None):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{node.api}{target}", body, timeout=oklog.PATIENCE) as response:
        return response.read().decode()


class GapCase(ClusterCase):
    def cluster_with_stopped_node(self, first_binary):
        """Starts n1, n2 and n3, and stops n3 once it holds a replica. Returns n1, n2 and the ID of n3."""
        first = self.member("n1", "-name", "n1")
        first.binary = first_binary
        first.start()
        nodes = [first] + [self.member(name, "-name", name, peer=first).start() for name in ("n2", "n3")]
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        fetch(first, "/ingest/lines", b"hello\n")
        oklog.until(lambda: all(n.metric("oklog_store_proved_copies") == 2 for n in nodes), "the replicas to be confirmed")
        stopped = json.loads(fetch(nodes[2], "/-/status"))["node"]
        nodes[2].stop()
        self.see(nodes[:2], "alive", "alive", "left")
        return nodes[0], nodes[1], stopped

    def check_status(self, node):
        """Checks that `oklog status` reports the stopped node in exactly one sentence."""
        def about_n3():
            verdict = json.loads(oklog.run("status", "-json", "-store", node.api).stdout)["verdict"]
            return [problem for problem in verdict["problems"] if " n3 " in problem]
        oklog.until(lambda: any("was stopped" in problem for problem in about_n3()), "the stop to be reported")
        self.assertRegex("\n".join(about_n3()), r"\A(n\d: )?node n3 at \S+ was stopped at \S+Z\. Restart it\..*\Z")
        self.assertNotIn(b"No rebalancing", oklog.run("status", "-store", node.api).stdout)


class Gaps(GapCase):
    def test_a_stopped_store_is_described_by_data_and_reported_once(self):
        node, _, stopped = self.cluster_with_stopped_node(oklog.BIN)
        self.check_status(node)
        summary = json.loads(fetch(node, "/store/histogram?from=1h"))["answer"]
        for coverage in (summary, json.loads(fetch(node, "/-/status"))["answers"]):
            self.assertEqual(len(coverage["missing_details"]), len(coverage["missing"]))
            gap = coverage["missing_details"][-1]
            self.assertEqual((gap["kind"], gap["node"], gap["role"]), ("node_left", stopped, "store"))
            self.assertGreater(gap["down_since_ms"], 0)

    def test_an_error_response_has_a_code_and_values(self):
        node = self.node().start()
        with self.assertRaises(urllib.error.HTTPError) as caught:
            fetch(node, "/-/erase/find", b"q=secret&from=1h&to=now&no+such=1")
        with caught.exception as response:
            self.assertEqual((response.code, response.headers["X-Oklog-Refusal"], response.headers["X-Oklog-Refusal-Values"]),
                             (400, "unknown_parameter", "name=no%20such"))


@unittest.skipUnless(OLDER and released.knows(OLDER, "restore", "-allow-partial"),
                     "OKLOG_RELEASED does not name version 0.5.0 or later")
class Mixed(GapCase):
    def test_each_version_understands_the_gaps_of_the_other(self):
        older, newer, _ = self.cluster_with_stopped_node(OLDER)
        for node in (older, newer):
            self.check_status(node)
            self.assertEqual(json.loads(fetch(node, "/-/status?nodes=1"))["verdict"]["down"], ["n3"])
            found = node.query("hello")
            self.assertEqual((found.returncode, found.stdout.count(b"hello")), (0, 1))
            self.assertIn(b"left the cluster", found.stderr)


if __name__ == "__main__":
    unittest.main()
