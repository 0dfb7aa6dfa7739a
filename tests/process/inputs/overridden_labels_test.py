"""Tests that oklog warns if an input replaces a label that was given with -label."""
import os
import unittest

import oklog


class OverriddenLabels(oklog.Case):
    def test_a_file_that_is_sent_once_causes_a_warning_but_standard_input_does_not(self):
        node = self.node().start()
        path = self.private_file("app.log", "hello\n")
        done = oklog.run("forward", "-label", "source=billing", path, node.durable)
        self.assertEqual((done.returncode, done.stderr.count(b"-label source= has no effect")), (0, 1), done.stderr)
        self.assertNotIn(b"-label", node.forward(b"piped\n", "-label", "source=billing").stderr)
        oklog.until(lambda: node.lines("-where", "source=billing") == b"piped\n", "the piped line")

    def test_an_agent_warns_once_for_each_overridden_label(self):
        node = self.node().start()
        for name in ("a.txt", "b.txt"):
            self.private_file(name, "hello\n")
        with open(os.path.join(self.where, "agent.log"), "w+b") as log:
            agent = self.popen("forward", "-label", "source=billing", "-label", "env=prod", "-file", self.where + "/*.txt",
                               "-spool", self.where + "/spool", node.durable, stderr=log)
            oklog.until(lambda: node.lines("-where", "env=prod") == b"hello\nhello\n", "both lines")
            agent.terminate()
            agent.wait(oklog.PATIENCE)
            log.seek(0)
            text = log.read()
        self.assertEqual((text.count(b"-label source= has no effect"), text.count(b"-label env")), (1, 0), text)


if __name__ == "__main__":
    unittest.main()
