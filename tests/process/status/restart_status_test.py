"""Tests what `oklog status` reports about replicas after a store has restarted."""
import pathlib
import unittest

import named_cluster
import oklog


class RestartStatus(named_cluster.Case):
    def test_no_replicas_are_reported_as_missing_after_a_clean_restart(self):
        nodes = self.filled(self.group(*["ingeststore"] * 3), 2)
        for i, node in enumerate(nodes):
            other = nodes[i - 1]
            self.assertEqual(node.stop(), 0)
            oklog.until(lambda other=other: "repairing" in self.problem_codes(other), "the replicas to be missed")
            if i == 0:
                self.send_old_lines(other, 6)  # The replicas of these partitions will differ.
                self.drained(nodes[1:])
            node.start()
            self.see(nodes, 3)

            def is_healthy(other=other):
                done = oklog.run("status", "-store", other.api)
                self.assertNotRegex(done.stdout.decode(), "under-replicated|fewer|missing replicas")
                return done.returncode == 0
            oklog.until(is_healthy, "the replicas to be verified")

    def test_replicas_that_a_store_lost_while_it_was_down_are_reported_as_missing(self):
        first, second = self.filled(self.group("ingeststore", "ingeststore"), 2)
        self.assertEqual(second.stop(), 0)
        for path in pathlib.Path(second.where, "store").glob("*.flushed"):
            path.unlink()
        second.flags += ["-disk.reserve", "900000GB"]  # The store has no space to replace them.
        second.start()
        self.see([first, second], 2)
        # Without proof that they are missing, the status would say for a minute that it is verifying them.
        oklog.until(lambda: "repairing" in self.problem_codes(first) or "under_replicated" in self.problem_codes(first),
                    "the missing replicas to be reported", patience=30)
        self.assertNotIn("verifying_replicas", self.problem_codes(first))


if __name__ == "__main__":
    unittest.main()
