"""Checks the removal of a drained node from a cluster with one replica."""
import unittest

import member
import oklog


class DrainedNode(member.Case):
    def setUp(self) -> None:
        super().setUp()
        self.stays, self.leaves = self.group("ingeststore", "ingeststore", flags=("-store.segment-replication-factor", "1"))
        oklog.until(lambda: self.exit_code("status") == 0, "a healthy cluster")
        self.name = self.leaves.name()
        self.assertEqual(self.exit_code("drain", self.name), 0)
        oklog.send(self.leaves.durable, b"hello\n")

    def exit_code(self, *args: str) -> int:
        return oklog.run(*args, "-store", self.stays.api).returncode

    def test_a_drained_node_that_stopped_cleanly_is_forgotten_without_a_loss(self) -> None:
        oklog.until(self.leaves.queue_is_empty, "an empty queue")
        self.assertEqual(self.leaves.stop(), 0)
        self.assertEqual(self.exit_code("forget", self.name), 0)
        done = self.stays.query("hello")
        self.assertEqual((done.returncode, done.stdout, done.stderr), (0, b"hello\n", b""))
        oklog.until(lambda: self.exit_code("status") == 0, "a healthy cluster")

    def test_a_drained_node_that_crashed_is_still_reported_as_missing(self) -> None:
        self.leaves.kill()

        def advises_accepting_the_loss() -> bool:
            done = oklog.run("forget", self.name, "-store", self.stays.api)
            self.assertEqual(done.returncode, 1)
            return b"-accept-loss" in done.stdout + done.stderr
        oklog.until(advises_accepting_the_loss, "the node to be down")
        self.assertEqual(self.stays.query("hello").returncode, 3)


if __name__ == "__main__":
    unittest.main()
