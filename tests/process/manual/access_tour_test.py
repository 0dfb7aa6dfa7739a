"""Runs the commands in docs/access.md that enable access control on a cluster, using the helpers in
readme_test.py."""
import pathlib
import unittest

import readme_test


class Closing(unittest.TestCase):
    setUp = readme_test.Readme.setUp
    step = readme_test.Readme.step
    follow = readme_test.Readme.follow_on_three_nodes

    def node_log(self) -> str:
        logs = sorted(pathlib.Path(self.where).glob("*.log"))
        return "\n".join(f"{log.name}:\n{log.read_text(errors='replace')[-1500:]}" for log in logs)

    def test_the_documented_commands_enable_access_control_on_a_cluster(self) -> None:
        self.follow("docs/access.md", 20)


if __name__ == "__main__":
    unittest.main()
