"""Runs the commands in docs/dropping.md, using the helpers in readme_test.py."""
import unittest

import readme_test


class Dropping(unittest.TestCase):
    setUp = readme_test.Readme.setUp
    address = readme_test.Readme.address
    start_of_node = readme_test.Readme.start_of_node
    await_first_node = readme_test.Readme.await_first_node
    with_ports = readme_test.Readme.with_ports
    node_log = readme_test.Readme.node_log
    step = readme_test.Readme.step
    follow = readme_test.Readme.follow

    def test_the_documented_commands_add_and_remove_a_drop_rule(self) -> None:
        self.follow("docs/dropping.md", 8)


if __name__ == "__main__":
    unittest.main()
