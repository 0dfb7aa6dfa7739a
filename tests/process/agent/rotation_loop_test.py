"""Writes a million lines to 200 rotating files while the agent and the nodes are killed, and checks that each line is
stored exactly once."""
import os
import time
import unittest

import member
import rotated


class RotationLoop(member.Case):
    def test_none_of_a_million_lines_is_lost_when_files_are_rotated_and_processes_are_killed(self):
        rotated.rotate_and_kill(self, files=200, lines=1_000_000, seconds=90, seed=int(os.environ.get("OKLOG_SEED", time.time())))


if __name__ == "__main__":
    unittest.main()
