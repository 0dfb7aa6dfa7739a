"""Tests oklog's own log. Logging must never block a process, and lines sent to the journal must carry a priority."""
import contextlib
import os
import re
import subprocess
import unittest

import oklog


@contextlib.contextmanager
def full_pipe():
    """Yields the write end of a full pipe that is never read."""
    reader, writer = os.pipe()
    try:
        os.set_blocking(writer, False)
        with contextlib.suppress(BlockingIOError):
            while os.write(writer, b"x" * 4096):
                pass
        os.set_blocking(writer, True)
        yield writer
    finally:
        os.close(reader)
        os.close(writer)


class OwnLog(oklog.Case):
    def start(self, name, stderr, env=None, flags=()):
        """Starts a new node whose standard error goes to `stderr`."""
        where = os.path.join(self.where, name)
        os.mkdir(where)
        node = self.node(*flags, where=where)
        node.process = subprocess.Popen(node.command(), stdin=subprocess.DEVNULL, stderr=stderr, env=oklog.environment(env))
        return node.wait_until_ready()

    def test_processes_keep_working_even_if_nothing_reads_their_log_output(self):
        with full_pipe() as stuck:
            node = self.start("stuck", stuck, flags=["-debug"])
            sender = self.popen("forward", "-debug", "tcp://" + node.fast, stdin=subprocess.PIPE, stderr=stuck)
            sender.communicate(b"one line\n", timeout=oklog.PATIENCE)
            self.assertEqual(sender.returncode, 0)
            self.assertEqual(node.lines("-q", "one"), b"one line\n")
            self.assertEqual(node.stop(), 0)

    def test_log_messages_get_a_syslog_priority_prefix_only_when_they_are_written_to_the_systemd_journal(self):
        path = os.path.join(self.where, "log")
        with open(path, "wb") as journal:
            at = os.fstat(journal.fileno())
            for name, stream in (("journal's", f"{at.st_dev}:{at.st_ino}"), ("another's", f"{at.st_dev}:1")):
                self.assertEqual(self.start(name, journal, {"JOURNAL_STREAM": stream}).stop(), 0)
        with open(path, "rb") as journal:
            lines = journal.read().splitlines()
        self.assertTrue(re.match(rb"<6>ts=\S+ level=info msg=", lines[0]), lines[0])
        self.assertTrue(re.match(rb"ts=\S+ level=info msg=", lines[-1]), lines[-1])

    def test_an_agent_does_not_send_its_own_log(self):
        """After a restart, the agent must also skip the rotated copy of its log."""
        node = self.node(*oklog.QUICK).start()
        logs = os.path.join(self.where, "logs")
        os.mkdir(logs)
        own = os.path.join(logs, "agent.log")
        for line in (b"one\n", b"two\n"):
            with open(own, "ab") as log:
                agent = self.popen("forward", "-debug", "-file", logs, "-spool", os.path.join(self.where, "spool"),
                                   "tcp://" + node.fast, stdin=subprocess.DEVNULL, stderr=log)
            with open(os.path.join(logs, "app.log"), "ab") as app:
                app.write(line)
            oklog.until(lambda wanted=line: wanted in node.lines("-from", "1h"), "the line")
            agent.terminate()
            self.assertEqual(agent.wait(), 0)
            self.assertGreater(os.path.getsize(own), 0)
            os.rename(own, own + ".1")
        self.assertEqual(node.lines("-from", "1h"), b"one\ntwo\n")


if __name__ == "__main__":
    unittest.main()
