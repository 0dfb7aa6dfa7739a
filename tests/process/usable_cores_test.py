"""A node sizes its thread pools by the cores that it may use."""
import os
import unittest

import oklog


class UsableCores(oklog.Case):
    def test_a_node_that_is_pinned_to_one_core_reports_one_core(self):
        node = self.node()
        command = node.command
        node.command = lambda: ["taskset", "--cpu-list", str(min(os.sched_getaffinity(0))), *command()]
        node.start()
        self.assertRegex(node.log(), r'msg="usable CPU cores" cores=1\n')


if __name__ == "__main__":
    unittest.main()
