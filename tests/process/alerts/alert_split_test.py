"""Tests alerts across a network split, with three nodes and the real Alertmanager in network namespaces."""
import json
import os
import shutil
import subprocess
import unittest
import urllib.request

import netns
import oklog
from alerts.alerts_test import Hook

ALERTMANAGER = shutil.which("prometheus-alertmanager") or shutil.which("alertmanager")
MISSING = netns.missing() or ("" if ALERTMANAGER else "Alertmanager is not installed")
MONITOR = 3  # This machine runs the receivers. Both sides of the split can reach it.


@unittest.skipIf(MISSING, MISSING)
class Split(netns.Case):
    def setUp(self):
        super().setUp()
        self.net = self.network(4)
        self.nodes = []
        for number in range(3):
            directory = os.path.join(self.where, str(number))
            os.mkdir(directory)
            self.nodes.append(netns.Machine(self.net, number, directory, (0, 1)))
            self.addCleanup(self.nodes[-1].kill)
            self.nodes[-1].start()
        self.wait_members(self.nodes, self.nodes, ("alive",), 45)
        self.monitor = self.net.namespaces[MONITOR]
        with netns.inside(self.monitor):
            self.direct, self.routed = Hook(self.net.address(MONITOR)), Hook(self.net.address(MONITOR))
        self.addCleanup(self.direct.close)
        self.addCleanup(self.routed.close)
        self.start_alertmanager()

    def start_alertmanager(self):
        config = self.private_file("alertmanager.yml", json.dumps({
            "route": {"receiver": "pager", "group_wait": "0s", "group_interval": "1s"},
            "receivers": [{"name": "pager", "webhook_configs": [{"url": self.routed.url, "send_resolved": True}]}]}))
        self.alertmanager = self.net.address(MONITOR) + ":9093"
        process = subprocess.Popen(
            ["ip", "netns", "exec", self.monitor, ALERTMANAGER, "--config.file=" + config, "--cluster.listen-address=",
             "--storage.path=" + self.where + "/alertmanager", "--web.listen-address=" + self.alertmanager],
            stderr=subprocess.DEVNULL, env={})
        self.addCleanup(self.end, process)
        oklog.until(lambda: self.active_alerts() is not None, "Alertmanager to start")

    def active_alerts(self):
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with netns.inside(self.monitor), opener.open(f"http://{self.alertmanager}/api/v2/alerts", timeout=5) as response:
                return json.load(response)
        except OSError:
            return None

    def alert(self, node, *args):
        with node.there():
            done = oklog.run("alert", *args, "-store", node.api)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def evaluating(self, nodes):
        return next((node for node in nodes if b'oklog_alert_firing{name="oom"' in node.get("/metrics")[2]), None)

    def test_an_alert_that_fires_during_a_split_is_resolved_after_the_usual_node_returns(self):
        self.alert(self.nodes[0], "add", "oom", "-q", "OutOfMemory", "-more-than", "0", "-over", "20s", "-delay", "1s",
                   "-notify", "alertmanager://" + self.alertmanager, "-notify", self.direct.url)
        usual = oklog.until(lambda: self.evaluating(self.nodes), "a node to evaluate the rule")
        others = [node for node in self.nodes if node is not usual]
        oklog.until(lambda: all("oom" in self.alert(node, "list") for node in others), "the rule to reach all nodes")
        self.net.partition([usual.number], [node.number for node in others])
        substitute = oklog.until(lambda: self.evaluating(others), "another node to take over", 60)
        substitute.send_lines(b"OutOfMemory\n")
        oklog.until(lambda: self.routed.calls and self.direct.calls, "the alert to fire", 60)
        self.assertEqual([alert["labels"] for alert in self.active_alerts()], [{"alertname": "oom"}])

        # The usual node gets the rule back only when the line is too old to fire it again.
        oklog.until(lambda: not self.lines_in_window(substitute), "the line to leave the window", 60)
        self.assertEqual(self.direct.states("oom"), ["firing"])
        self.net.heal()
        # Without a resolution, Alertmanager would keep the alert for five minutes.
        oklog.until(lambda: self.routed.calls[-1][1]["status"] == "resolved", "Alertmanager's resolution", 90)
        oklog.until(lambda: self.direct.states("oom")[-1] == "resolved", "the webhook's resolution")
        self.assertEqual(len({body["id"] for _, body in self.direct.calls}), 1)
        self.assertEqual(self.active_alerts(), [])
        oklog.until(lambda: all("firing" not in self.alert(node, "list") for node in self.nodes), "the list to agree")

    @staticmethod
    def lines_in_window(node):
        with node.there():
            return node.query("-from", "22s", "-q", "OutOfMemory").stdout


if __name__ == "__main__":
    unittest.main()
