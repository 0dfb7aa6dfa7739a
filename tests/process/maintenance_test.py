"""What operators do with a cluster: oklog status, verify, drain, as docs/operating.md says."""
import json
import os
import socket
import unittest

import oklog
from cluster import ClusterCase


class Maintenance(ClusterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.three("ingeststore", "ingeststore", "ingeststore",
                                flags=("-store.segment-replication-factor", "2"))
        self.see(self.nodes, "alive", "alive", "alive")
        self.nodes[0].forward(b"".join(b"GET /tea/%d\n" % i for i in range(1000)))
        oklog.until(lambda: not any(n.waiting_segments() for n in self.nodes), "the stores to take everything")

    def ask(self, verb, *flags):
        return oklog.run(verb, *flags, "-store", self.nodes[0].api)

    def name_of(self, node):
        return next(m["name"] for m in self.members(node) if m["self"])

    def test_status_shows_all_and_says_in_its_exit_code_what_wants_attention(self):
        oklog.until(lambda: self.ask("status").returncode == 0, "all to be well")
        shown = self.ask("status").stdout.decode()
        self.assertRegex(shown, r"\AOK: All 3 nodes are up")
        self.assertIn("Replication:  2 replicas", shown)
        exact = json.loads(self.ask("status", "-json").stdout)
        self.assertEqual(len(exact["nodes"]), 3)
        self.assertEqual(sum(n["store"]["records"] for n in exact["nodes"]), 2000)
        self.assertEqual(exact["attention"], [])
        self.nodes[2].kill()
        oklog.until(lambda: self.ask("status").returncode == 1, "somebody to be missed")
        self.assertIn("! ", self.ask("status").stdout.decode())

    def test_verify_reads_everything_and_finds_a_flipped_bit(self):
        oklog.until(lambda: self.ask("status").returncode == 0, "all to be well")
        sound = self.ask("verify", "-fast")
        self.assertEqual(sound.returncode, 0, sound.stdout)
        # The verdict is "sound" only once a partition is at rest and can be compared.
        self.assertRegex(sound.stdout, rb"replicas of [1-9].*\nsound: |replicas of 0 .*\nno damage was found")
        store, file = next((n, os.path.join(d, f)) for n in self.nodes for d, _, files in os.walk(n.where)
                           for f in files if "-s0" in f and f.endswith(".flushed"))
        with open(file, "r+b") as f:
            f.seek(200)
            byte = f.read(1)[0]
            f.seek(200)
            f.write(bytes([byte ^ 4]))
        found = self.ask("verify", "-fast", "-json")
        self.assertEqual(found.returncode, 1, found.stdout)
        damaged = [d for s in json.loads(found.stdout)["stores"] for d in s["damaged"]]
        self.assertEqual([d["segment"] for d in damaged], [os.path.basename(file)])
        # It is replaced from the other copy.
        oklog.until(lambda: store.metric("oklog_store_replaced_segments_total") == 1, "the segment to be replaced", 60)
        oklog.until(lambda: self.ask("verify", "-fast").returncode == 0, "all to be sound again", 60)
        self.assertEqual(self.nodes[0].lines("-c", "-q", "tea"), b"1000\n")

    def test_drain_is_said_to_the_store_itself_and_can_be_taken_back(self):
        name = self.name_of(self.nodes[1])
        done = self.ask("drain", "-no-wait", name)
        self.assertEqual(done.returncode, 0, done.stderr)
        status = json.loads(self.nodes[1].get("/-/status")[2])
        self.assertTrue(status["store"]["draining"])
        # Two of three cannot go: one that drains takes nothing over.
        both = self.ask("drain", "-no-wait", self.name_of(self.nodes[2]))
        self.assertEqual(both.returncode, 1)
        self.assertIn(b"Add a store first", both.stderr)
        self.assertEqual(self.ask("drain", "-cancel", name).returncode, 0)
        self.assertFalse(json.loads(self.nodes[1].get("/-/status")[2])["store"]["draining"])
        self.assertEqual(self.ask("drain", "-no-wait", "0" * 26).returncode, 1)
        self.assertEqual(self.ask("drain", "x").returncode, 2)

    def test_a_node_goes_by_its_machine_s_name_or_its_own(self):
        machine = socket.gethostname()
        self.assertEqual({m["node_name"] for m in self.members(self.nodes[0])}, {machine})
        for verb in ("drain", "forget"):
            refused = self.ask(verb, machine)
            self.assertEqual(refused.returncode, 1)
            for n in self.nodes:
                self.assertIn(self.name_of(n).encode() + b" (alive)", refused.stderr)
        self.nodes[2].stop()
        self.nodes[2].flags += ["-name", "garden"]
        self.nodes[2].start()
        self.see(self.nodes, "alive", "alive", "alive")
        self.assertRegex(self.ask("members").stdout, rb"(?m)^" + self.name_of(self.nodes[2]).encode() + b" .* garden$")
        done = self.ask("drain", "-no-wait", "Garden")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertTrue(json.loads(self.nodes[2].get("/-/status")[2])["store"]["draining"])

    def test_an_empty_store_is_drained_at_once(self):
        held = {n: json.loads(n.get("/-/status")[2])["store"]["segments"] for n in self.nodes}
        idle = min(held, key=held.get)
        if held[idle] > 0:
            self.skipTest("each of the three has been given something")
        done = self.ask("drain", self.name_of(idle))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"The store is drained", done.stdout)


class Lone(oklog.Case):
    def test_a_lone_store_passes_verification_and_cannot_be_drained(self):
        n = self.node("-ingest.segment-flush-age", "200ms").start()
        n.forward(b"tea\n" * 100)
        oklog.until(lambda: not n.waiting_segments(), "the store to take everything")
        done = oklog.run("verify", "-fast", "-store", n.api)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertIn(b"no replicas were compared, because the replication factor is 1", done.stdout)
        name = json.loads(n.get("/-/cluster")[2])["self"]
        refused = oklog.run("drain", "-store", n.api, name)
        self.assertEqual(refused.returncode, 1)
        self.assertIn(b"Add a store first", refused.stderr)
        self.assertFalse(json.loads(n.get("/-/status")[2])["store"]["draining"])


if __name__ == "__main__":
    unittest.main()
