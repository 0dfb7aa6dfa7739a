"""Tests that the -log.file is rotated, never loses messages silently, and is not collected by agents."""
import pathlib
import subprocess
import unittest

import oklog


class LogFile(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.logs = pathlib.Path(self.where, "logs")
        self.file = self.logs / "node-1.log"

    def test_the_log_file_is_rotated_and_no_agent_collects_it(self) -> None:
        node = self.node("-log.file", str(self.file), "-log.max-size", "1KB", "-log.max-files", "3", "-file", str(self.logs))
        for _ in range(4):
            self.assertEqual(node.start().stop(), 0)
        files = sorted(self.logs.glob("node*"))
        self.assertEqual([f.name for f in files], ["node-1.log", "node-1.log.1", "node-1.log.2"])
        self.assertLessEqual(max(f.stat().st_size for f in files), 1000)
        text = "".join(f.read_text() for f in reversed(files))
        self.assertRegex(text, r"\A(ts=.*\n)+ts=.*msg=stopped.*\n\Z")
        self.assertEqual(node.log(), "")

        (self.logs / "node-2.log").write_text("tea\n")
        node.start()
        agent = self.popen("forward", "-file", str(self.logs), "-log.file", str(self.logs / "agent"), "-api", "127.0.0.1:0",
                           "-spool", self.where + "/spool", node.fast, stderr=subprocess.PIPE)
        oklog.until(lambda: node.lines().count(b"tea\n") == 2, "the line from both agents")
        agent.terminate()
        self.assertEqual(agent.communicate(timeout=oklog.PATIENCE)[1], b"")
        self.assertIn("msg=ready", (self.logs / "agent").read_text())
        self.assertEqual(node.lines(), b"tea\ntea\n")

    def test_errors_go_to_stderr_and_so_do_messages_that_cannot_be_written_to_the_log_file(self) -> None:
        node = self.node("-log.file", str(self.file)).start()
        second = oklog.run(*self.node("-log.file", str(self.logs / "second")).command()[1:])
        self.assertIn(b"cannot start", second.stderr)
        self.assertIn("cannot start", (self.logs / "second").read_text())
        self.logs.rename(self.where + "/gone")
        self.assertEqual(node.stop(), 0)
        self.assertEqual(node.log().count("cannot write to -log.file"), 1)
        self.assertIn("msg=stopped", node.log())

    def test_invalid_log_flags_are_rejected(self) -> None:
        file = ("-log.file", str(self.file))
        node = self.node(*file).start()
        for flags, why in ((file, b"another oklog process is writing"), (("-log.file", self.where), b"not a regular file"),
                           (("-log.max-files", "2"), b"requires -log.file"), ((*file, "-log.max-files", "0"), b"from 1"),
                           ((*file, "-log.max-size", "10"), b"at least")):
            done = oklog.run("forward", *flags, node.fast)
            self.assertEqual(done.returncode, 2)
            self.assertIn(why, done.stderr)
        config = self.private_file("agent.yaml", f"log.file: {self.file}\n")
        self.assertEqual(oklog.run("forward", "-config", config, "-config.check", node.fast).returncode, 0)
        self.assertEqual(oklog.run("forward", node.fast, env={"OKLOG_LOG_FILE": str(self.file)}).returncode, 0)


if __name__ == "__main__":
    unittest.main()
