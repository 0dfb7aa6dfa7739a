"""Tests that the preview and the agent's status show which input reads a file that two inputs match."""
import json
import unittest

import oklog
from agent_case import AgentCase


class Overlaps(AgentCase):
    def test_if_two_inputs_match_the_same_file_the_preview_and_the_status_show_which_input_reads_it(self) -> None:
        node = self.node().start()

        def agents(*args: str, stdin: str = "") -> str:
            return str(oklog.run("agents", *args, "-store", node.api, stdin=stdin.encode()).stdout.decode())

        def apply(name: str, path: str, *flags: str, exclude: str = "*.gz") -> str:
            return agents("apply", "-", *flags, stdin=json.dumps({"name": name, "path": path, "exclude": [exclude]}))
        pay, local, every = self.append("pay.log", "paid\n"), self.append("local.log", "hello\n"), f"{self.where}/[lp]*.log"
        self.agent("-fleet", node.api, "-fleet.allow", self.where, "-file", local)
        oklog.until(lambda: " ok " in agents(), "the agent's report")
        self.assertNotIn("both match", apply("payments", pay, "-yes"))
        oklog.until(lambda: all(path in agents("show", "*") for path in (pay, local)), "the agent's files")

        self.assertIn(f"payments and rest both match {pay} on 1 agent. Only payments will read it.\n", apply("rest", every))
        self.assertNotIn("payments", apply("all-logs", every, exclude="pay.*"))
        preview = apply("all-logs", every, "-yes")
        self.assertIn(f"match {pay} on 1 agent. Only all-logs will read it, so payments will stop reading this file.\n", preview)
        self.assertIn(f"a local input and all-logs both match {local} on 1 agent. Only a local input will read it.", preview)

        note = f"{pay}: the input all-logs reads this file instead of the input payments"
        oklog.until(lambda: note in agents("show", "*"), "the agent to report the overlap")
        for text in (agents(), agents("inputs"), agents("show", "payments"), self.agent_status()):
            self.assertIn(note, text)


if __name__ == "__main__":
    unittest.main()
