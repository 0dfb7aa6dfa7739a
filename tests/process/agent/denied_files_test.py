"""Tests that the status reports data files that the node is not allowed to read as a permission problem."""
import glob
import os
import unittest

import oklog


class UnprivilegedNode(oklog.Node):
    def command(self):
        # Without these capabilities, root is subject to file permissions too.
        through = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if os.getuid() == 0 else []
        return through + super().command()


class DeniedFiles(oklog.Case):
    def check(self, verb, directory):
        node = UnprivilegedNode(self.where, verb, oklog.QUICK if verb == "ingeststore" else oklog.QUICK[:2])
        self.addCleanup(node.kill)
        node.start().forward(b"tea\n")
        pattern = os.path.join(self.where, directory, "*.flushed")
        oklog.until(lambda: glob.glob(pattern) and (verb == "ingest" or node.queue_is_empty()), "a data file")
        node.kill()
        files = glob.glob(pattern)
        for path in files:
            os.chmod(path, 0)
        status = oklog.run("status", "-store", node.start().api)
        text = " ".join(status.stdout.decode().split())
        self.assertEqual(status.returncode, 1, text)
        self.assertRegex(text, rf"(?i)permission to read {len(files)} files? in \S+/{directory} was denied")
        self.assertNotRegex(text, "Repair the disk|then delete them")

    def test_files_of_a_store(self):
        self.check("ingeststore", "store")

    def test_files_in_the_queue_of_an_ingester(self):
        self.check("ingest", "ingest")


if __name__ == "__main__":
    unittest.main()
