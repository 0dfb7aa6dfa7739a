"""Tests -store.segment-retain-size as a percentage of the disk."""
import base64
import os
import random
import subprocess
import tempfile
import time
import unittest

import oklog

FLAG = "-store.segment-retain-size"
LIMIT = "oklog_store_size_limit_bytes"
MIB = 1 << 20


class RetainPercent(oklog.Case):
    def mount(self, size: str) -> str:
        disk = tempfile.mkdtemp(prefix="oklog-disk.")
        self.addCleanup(os.rmdir, disk)
        done = subprocess.run(["mount", "-t", "tmpfs", "-o", "size=" + size, "oklog-test", disk], capture_output=True, text=True)
        if done.returncode != 0:
            self.skipTest("a small filesystem cannot be mounted here (this needs root): " + done.stderr.strip())
        self.addCleanup(subprocess.run, ["umount", "-l", disk], check=True)
        return disk

    def test_a_size_limit_in_percent_can_be_set_with_a_flag_or_an_environment_variable_or_the_config_file(self) -> None:
        disk = os.statvfs(self.where)
        config = self.private_file("oklog.yaml", "store.segment-retain-size: 12.5%\n")
        for percent, node in ((80, self.node(FLAG, "80%")), (12.5, self.node("-config", config)),
                              (100, self.node(env={"OKLOG_STORE_SEGMENT_RETAIN_SIZE": "100 %"}))):
            share = node.start().metric(LIMIT) / (disk.f_blocks * disk.f_frsize)
            self.assertAlmostEqual(share, percent / 100, places=2)
            node.stop()
        self.assertIn("the disk will be full before the store reaches " + FLAG, node.log())
        self.assertEqual(self.node(FLAG, "150KB").start().metric(LIMIT), 150_000)

    def test_the_status_has_a_note_if_the_disk_is_too_small_for_the_size_limit(self) -> None:
        for limit, expected in (("100%", True), ("9000000GB", True), ("1MB", False), ("0", False)):
            node = self.node(FLAG, limit).start()
            oklog.until(lambda n=node: oklog.run("status", "-store", n.api).returncode == 0, "a healthy status")
            status = " ".join(oklog.run("status", "-store", node.api).stdout.decode().split())
            self.assertEqual("would be full first" in status, expected, status)
            node.stop()

    def test_a_size_limit_that_looks_like_a_percentage_without_the_percent_sign_causes_a_warning(self) -> None:
        self.assertIn("For a percentage, write 80%", self.node(FLAG, "80").start().log())

    def test_invalid_percentages_are_refused(self) -> None:
        for value in ("0%", "100.1%", "-5%", "%", "nan%", "inf%", "1e1%", "8GB%", "80%%", "80 percent", ""):
            done = subprocess.run(self.node(FLAG + "=" + value).command(), capture_output=True, text=True,
                                  timeout=oklog.PATIENCE, env=oklog.environment())
            self.assertEqual(done.returncode, 2, value)
            self.assertRegex(done.stderr, FLAG + ": .*percentage")

    def test_a_node_does_not_start_if_the_size_of_its_disk_is_unknown(self) -> None:
        node = self.node(FLAG, "80%", "-store.path", self.mount("0")).spawn()
        self.assertNotEqual(node.wait(), 0)
        self.assertIn("Give the limit in bytes instead", node.log())

    def test_a_size_limit_in_percent_is_recalculated_when_the_disk_is_resized_and_the_oldest_partition_is_deleted(self) -> None:
        disk = self.mount("200m")
        node = self.node(FLAG, "1%", "-store.path", disk, *oklog.QUICK).start()
        self.assertAlmostEqual(node.metric(LIMIT), 2 * MIB, delta=10)
        noise = random.Random(1)
        for hours in (6, 4, 2):
            stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - hours * 3600))
            lines = [f"{stamp} age={hours} {base64.b64encode(noise.randbytes(600)).decode()}\n" for _ in range(560)]
            path = self.private_file(f"{hours}.log", "".join(lines))
            self.popen("forward", "-file", path, "-spool", path + ".spool", "tcp://" + node.durable, stderr=subprocess.DEVNULL)

        def count(hours: int) -> int:
            return int(node.lines("-from", "1d", "-q", f"age={hours} ", "-c"))
        oklog.until(lambda: [count(6), count(4), count(2)] == [560] * 3 and node.queue_is_empty(), "all lines to be stored")
        stored = node.metric("oklog_store_segment_bytes")
        self.assertTrue(MIB < stored < 1.4 * MIB, f"two of the three partitions must fit into 1 MiB, but all use {stored} bytes")
        subprocess.run(["mount", "-o", "remount,size=100m", disk], check=True)
        oklog.until(lambda: "limit=\"1.0 MB\"" in node.log(), "the new limit to be logged")
        self.assertAlmostEqual(node.metric(LIMIT), MIB, delta=10)
        self.assertNotIn("will be full", node.log())
        node.stop()
        node.start()  # Retention runs at the start, and then only once a minute.
        oklog.until(lambda: count(6) == 0, "the oldest partition to be deleted")
        self.assertEqual([count(4), count(2)], [560, 560])


if __name__ == "__main__":
    unittest.main()
