"""Tests commands on a machine that reaches the cluster only through one forwarded port."""
import contextlib
import json
import os
import select
import signal
import socket
import threading
import time
import unittest

import netns
import oklog
from cluster import ClusterCase

MISSING = netns.missing()


@unittest.skipIf(MISSING, MISSING)
class ForwardedPort(netns.Case, ClusterCase):
    """The nodes run in the first namespace and the commands in the second, whose packets to the first are dropped."""

    def setUp(self):
        super().setUp()
        network = self.network(2)
        network.partition([0], [1])
        self.servers, self.client = network.namespaces
        netns.ip("-n", self.client, "neigh", "add", network.address(0), "lladdr", "02:00:00:00:00:01", "dev", "eth0")
        self.ip = network.address(0)
        self.env = {}

    def start(self, count, ip, *flags):
        self.nodes = []
        with netns.inside(self.servers):
            for i in range(count):
                node = self.member(f"n{i + 1}", "-name", f"n{i + 1}", "-api", f"{ip}:{7650 + i}", "-cluster", f"{ip}:0", *flags,
                                   peer=self.nodes[0] if self.nodes else None)
                self.nodes.append(node.start())
        self.forward_port(self.nodes[0].api)
        with netns.inside(self.servers):
            oklog.until(lambda: self.is_healthy(oklog.run("status", "-json", "-store", self.nodes[0].api, env=self.env), count),
                        "the cluster to form")

    @staticmethod
    def is_healthy(done, count):
        return done.returncode == 0 and json.loads(done.stdout)["verdict"]["up"] == count

    def forward_port(self, target):
        with netns.inside(self.client):
            listener = socket.create_server(("127.0.0.1", 17650))
        self.addCleanup(listener.close)
        self.addCleanup(listener.shutdown, socket.SHUT_RDWR)

        def relay(near):
            with contextlib.suppress(OSError), near, netns.inside(self.servers), oklog.connect(target) as far:
                while True:
                    source = select.select([near, far], [], [])[0][0]
                    if not (data := source.recv(1 << 16)):
                        return
                    (far if source is near else near).sendall(data)

        def accept():
            with contextlib.suppress(OSError):
                while True:
                    threading.Thread(target=relay, args=(listener.accept()[0],), daemon=True).start()
        threading.Thread(target=accept, daemon=True).start()

    def start_unrelated_node(self, port):
        with netns.inside(self.client):
            self.member(f"other{port}", "-name", "other", "-api", f"127.0.0.1:{port}").start()

    def command(self, *args):
        with netns.inside(self.client):
            done = oklog.run(*args, "-store", "127.0.0.1:17650", env=self.env)
        return done.returncode, (done.stdout + done.stderr).decode()

    def healthy_status(self):
        return oklog.until(lambda: next((out for code, out in [self.command("status")] if code == 0), None), "a healthy status")

    def assert_out_of_reach(self, code, *args):
        result = self.command(*args)
        self.assertEqual(result[0], code, result)
        self.assertRegex(result[1], r"this machine cannot reach node n\d at its advertised address")
        self.assertNotRegex(result[1], "(?i)down|not respond|restart|add a store")

    def test_the_status_works_if_packets_to_the_advertised_addresses_are_dropped(self):
        self.start(3, self.ip)
        self.assertIn("OK: All 3 nodes are up", self.healthy_status())

        def is_quick():
            begun = time.monotonic()
            code, out = self.command("status", "-json")
            return code == 0 and len(json.loads(out)["nodes"]) == 3 and time.monotonic() - begun < 2
        oklog.until(is_quick, "a status that does not wait for the connections to time out")
        self.assertEqual(self.command("status", "-losses")[0], 0)
        self.assert_out_of_reach(3, "verify")
        self.assert_out_of_reach(1, "drain", "n2")
        # The previous command has just made n1 collect the statuses, which must not be used again.
        self.nodes[2].process.send_signal(signal.SIGSTOP)
        code, out = self.command("status")
        self.assertEqual(code, 1, out)
        self.assertRegex(out, r"PROBLEM: 1 of 3 nodes is (not responding|down) \(n3\)")
        self.nodes[2].kill()
        oklog.until(lambda: "1 of 3 nodes is down (n3)" in self.command("status")[1], "n3 to be reported as down")
        self.assert_out_of_reach(2, "forget", "n3")
        self.assertEqual(self.command("forget", "-accept-loss", "n3")[0], 0)

    def test_unrelated_nodes_at_the_advertised_addresses_are_ignored(self):
        self.start(2, "127.0.0.1")
        self.start_unrelated_node(7650)
        self.start_unrelated_node(7651)
        self.assertIn("OK: Both nodes are up", self.healthy_status())
        self.assert_out_of_reach(3, "verify")
        self.assert_out_of_reach(1, "drain", "-cancel", "n1")
        self.nodes[1].kill()
        code, out = self.command("status")
        self.assertEqual(code, 1, out)
        self.assertRegex(out, r"PROBLEM: 1 of 2 nodes is (not responding|down) \(n2\)")
        self.assertNotIn("another node", out)

    def test_a_single_node_can_be_verified_and_backed_up(self):
        self.start(1, "127.0.0.1")
        self.start_unrelated_node(7650)
        self.assertIn("OK: The node is up", self.healthy_status())
        code, out = self.command("verify")
        self.assertEqual(code, 0, out)
        self.assertIn("(n1)", out)
        self.assertEqual(self.command("backup", os.path.join(self.where, "backup"))[0], 0)

    def test_a_token_for_some_topics_sees_which_nodes_are_up(self):
        access = self.private_file("access")
        self.env = {"OKLOG_TOKEN": self.make_token(access, "ana", "-may", "read", "-topics", "shop")}
        self.start(2, "127.0.0.1", "-access", access, "-cluster.keyring", self.private_file("keyring", "A" * 43 + "=\n"))
        self.assertIn("Both nodes are up", self.healthy_status())
        self.nodes[1].kill()
        self.assertRegex(self.command("status")[1], r"PROBLEM: 1 of 2 nodes is (not responding|down) \(n2\)")


if __name__ == "__main__":
    unittest.main()
