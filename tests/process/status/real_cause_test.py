"""Tests that the status explains why a running node seems to be down, and that its remedy works."""
import os
import re
import shutil
import unittest

import netns
import oklog
from cluster import ClusterCase

MISSING = netns.missing()


def status_of(node):
    return oklog.run("status", "-store", node.api).stdout.decode()


def wait_for_status(node, pattern):
    """Returns the match, whose `string` is the whole status."""
    return oklog.until(lambda: re.search(pattern, status_of(node)), "a status that matches " + pattern)


class DataDirectory(ClusterCase):
    def start(self):
        self.first = self.member("n1", "-name", "n1").start()
        self.member("n3", "-name", "n3", peer=self.first).start()
        self.second = self.member("n2", "-name", "n2", "-api", oklog.free_address(), peer=self.first).start()
        wait_for_status(self.first, "OK: All 3")
        self.first.forward(b"line\n" * 100, "-ack", "replicated")

    def wait_for_advice(self, directory):
        """Returns the `forget` command, which must come after the advice to mount the previous directory."""
        found = wait_for_status(self.first, rf"\A.*another data directory.*\n\n! (?:n\d: n|N)ode n2 has returned with "
                                            rf"{directory} data directory[^`]* mount the previous [^`]*`oklog (forget [^`]+)`")
        return found[1].split()

    def forget(self, command):
        done = oklog.run(*command, "-store", self.first.api)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        wait_for_status(self.first, "OK: All 3")
        self.assertEqual(self.first.lines("-c"), b"100\n")

    def test_a_node_returns_at_its_address_without_its_volume_and_then_with_it(self):
        self.start()
        volume = os.path.join(self.where, "volume")
        self.second.stop()
        os.rename(self.second.where, volume)
        os.mkdir(self.second.where)
        self.second.start()
        self.wait_for_advice("an empty")
        self.second.stop()
        shutil.rmtree(self.second.where)
        os.rename(volume, self.second.where)
        self.second.start()
        self.forget(self.wait_for_advice("a different"))

    def test_a_crashed_node_that_lost_its_disk_rejoins_at_another_address(self):
        self.start()
        self.second.kill()
        self.member("new", "-name", "n2", "-api", "127.0.0.2:0", "-cluster", "127.0.0.2:0", peer=self.first).start()
        self.forget(self.wait_for_advice("an empty"))

    def test_nodes_that_share_a_machine_and_its_name_are_not_confused(self):
        first = self.member("a").start()
        second = self.member("b", peer=first).start()
        wait_for_status(second, "OK: Both")
        first.stop()
        self.assertNotIn("data directory", wait_for_status(second, r"1 of 2 nodes is down[\s\S]*Restart it").string)


@unittest.skipIf(MISSING, MISSING)
class AdvertisedAddress(netns.Case, ClusterCase):
    def test_a_node_advertises_its_address_on_another_network(self):
        network = self.network(2)
        netns.ip("-n", network.namespaces[1], "addr", "add", "10.78.0.2/32", "dev", "lo")
        with netns.inside(network.namespaces[0]):
            first = self.member("n1", "-name", "n1", "-api", "10.77.0.1:0", "-cluster", "10.77.0.1:0").start()
        with netns.inside(network.namespaces[1]):
            second = self.member("n2", "-name", "n2", "-api", "0.0.0.0:0", "-cluster", "0.0.0.0:0", "-cluster.advertise-addr",
                                 "10.78.0.2", peer=first).start()
        advice = (r"\A.*\n\n! Node n2 is running, but n1 cannot reach it at its advertised address 10\.78\.0\.2:\d+\. "
                  r"Its packets arrive from 10\.77\.0\.2 .* -cluster\.advertise-addr")
        for namespace in network.namespaces:
            with netns.inside(namespace):
                self.assertNotRegex(wait_for_status(first, advice).string, "forget|is down")
        second.kill()
        with netns.inside(network.namespaces[0]):
            self.assertNotIn("is running, but", wait_for_status(first, r"1 of 2 nodes is down \(n2\)").string)
        second.flags[-1] = "10.77.0.2"
        with netns.inside(network.namespaces[1]):
            second.start()
            wait_for_status(first, "OK: Both")


if __name__ == "__main__":
    unittest.main()
