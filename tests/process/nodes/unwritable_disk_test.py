"""Tests disks that have free space but cannot be written to. The node must keep running, report the cause and the
remedy, and recover once writes succeed again."""
import os
import resource
import subprocess
import tempfile
import unittest

import oklog
from small_disk_test import random_lines

KIB = 1 << 10


class UnwritableDisk(oklog.Case):
    def expect_trouble(self, n: oklog.Node, reason: str) -> None:
        """Checks that /-/ready responds with 503, and that both it and `oklog status` show the path, cause and
        remedy."""
        oklog.until(lambda: n.get("/-/ready")[0] == 503, "the node to notice", 20)
        self.assertRegex(n.get("/-/ready")[2].decode(), reason)
        shown = oklog.run("status", "-store", n.api)
        self.assertEqual(shown.returncode, 1)
        self.assertRegex(shown.stdout.decode(), "! " + reason.replace("cannot", "Cannot", 1))
        self.assertEqual(n.get("/-/healthy")[0], 200)
        self.assertTrue(n.alive())

    def test_a_file_size_limit_does_not_kill_the_node(self) -> None:
        n = self.node(*oklog.QUICK).start()
        hard = resource.prlimit(n.process.pid, resource.RLIMIT_FSIZE)[1]
        resource.prlimit(n.process.pid, resource.RLIMIT_FSIZE, (256 * KIB, hard))
        lines = random_lines(1, 1)
        with oklog.connect(n.durable) as sender:
            sender.sendall(lines)
            self.expect_trouble(n, f"cannot write to {self.where}/.*: File too large; raise the file size limit")
            resource.prlimit(n.process.pid, resource.RLIMIT_FSIZE, (hard, hard))
        oklog.until(lambda: n.get("/-/ready")[0] == 200, "the node to be well")
        oklog.until(lambda: n.lines() == lines, "all lines")
        self.assertEqual(n.stop(), 0)

    def test_a_disk_without_free_inodes_is_reported_before_any_lines_arrive(self) -> None:
        disk = tempfile.mkdtemp(prefix="oklog-disk.")
        self.addCleanup(os.rmdir, disk)
        mount = ["mount", "-t", "tmpfs", "-o", "size=64m,nr_inodes=100", "oklog-test", disk]
        done = subprocess.run(mount, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            self.skipTest("a small filesystem cannot be mounted here (this needs root): " + done.stderr.strip())
        self.addCleanup(subprocess.run, ["umount", "-l", disk], check=True)
        n = self.node(*oklog.QUICK, where=disk).start()
        fillers = []
        while os.statvfs(disk).f_favail > 0:
            fillers.append(os.path.join(disk, f"filler-{len(fillers)}"))
            os.mknod(fillers[-1])
        self.expect_trouble(n, f"cannot write to {disk}/.*: No space left on device; the disk has no inodes left")
        for name in fillers:
            os.remove(name)
        oklog.until(lambda: n.get("/-/ready")[0] == 200, "the node to be well")
        oklog.send(n.durable, b"after\n")
        self.assertEqual(n.lines(), b"after\n")


if __name__ == "__main__":
    unittest.main()
