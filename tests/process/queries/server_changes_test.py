"""Tests what `oklog changes` reports, and does not report, about the logs of a server that runs systemd."""
import json
import pathlib
import shlex
import time
import unittest
from typing import Any, Iterable

import journald
import oklog

HISTORY = range(3 * 3600 + 120, 0, -20)  # The ages of steady lines, in seconds.
CRASH = ("Main process exited, code=killed, status=11/SEGV", "Failed with result 'signal'.")
EXIT = ("Main process exited, code=exited, status=1/FAILURE", "Failed with result 'exit-code'.")
STOP = ("Main process exited, code=exited, status=143/n/a", "Failed with result 'exit-code'.")
Lines = Iterable[tuple[int, str]]  # Each line has its age in seconds.


class ServerChanges(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.store = self.node(*oklog.QUICK).start()
        self.now = int(time.time())
        self.written = 0

    def write(self, name: str, lines: Lines) -> None:
        """Stores the lines with only the label `source`, as an agent of 0.6.0 does for a file."""
        texts = [time.strftime("%FT%TZ ", time.gmtime(self.now - ago)) + text + "\n"
                 for ago, text in sorted(lines, key=lambda line: -line[0])]
        done = oklog.run("forward", "-time", "line", "-label", f"source=/logs/{name}", self.store.durable,
                         stdin="".join(texts).encode())
        self.assertEqual(done.returncode, 0, done.stderr)
        self.written += len(texts)

    def report(self, *flags: str) -> Any:
        oklog.until(lambda: int(self.store.lines("-from", "2d", "-c")) == self.written, "all lines")
        end = time.strftime("%FT%TZ", time.gmtime(self.now))
        done = oklog.run("changes", "-store", self.store.api, "-to", end, "-json", *flags)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return json.loads(done.stdout)

    def lines_of(self, finding: Any) -> list[str]:
        done = oklog.run(*shlex.split(finding["command"])[1:])
        lines = done.stdout.decode().splitlines()
        self.assertEqual(len(lines), finding["lines"], done.stderr)
        return lines

    def test_each_failed_unit_is_one_finding_unless_it_was_stopped_or_always_fails(self) -> None:
        events = [(600, "app@1", EXIT), (300, "app@1", CRASH), (900, "app@2", EXIT), (700, "billing", STOP),
                  *((ago, "myapp@1", EXIT) for ago in HISTORY[::15])]
        lines = [(ago, f"{unit}.service: {text}") for ago, unit, texts in events for text in texts]
        self.write("web.log", ((ago, "INFO served") for ago in HISTORY))
        self.write("mail.log", [(620, "INFO the configuration was reloaded")])
        self.write("syslog", ((ago, "web1 systemd[1]: " + text) for ago, text in lines))
        journal = pathlib.Path(self.where, "system.journal")
        journald.append(str(journal), [
            journald.entry((self.now - ago) * 10**6 + n, MESSAGE=text, UNIT=text.split(":")[0], SYSLOG_IDENTIFIER="systemd",
                           _PID=1, _HOSTNAME="web1", PRIORITY=4)
            for n, (ago, text) in enumerate(sorted(lines, key=lambda line: -line[0]))])
        for copies in (1, 2):
            report = self.report()
            self.assertEqual([(f["kind"], f["service"], f["title"], f["lines"]) for f in report["findings"]],
                             [("failed", "app@1", "crashed", 4 * copies), ("failed", "app@2", "failed", 2 * copies)])
            self.assertEqual(report["new_errors"], [])
            self.assertEqual(report["findings"][0]["just_before"], [])
            self.assertIn("SEGV", report["findings"][0]["summary"])
            self.assertTrue(all("app@1.service" in line for line in self.lines_of(report["findings"][0])))
            if copies == 1:
                self.popen("forward", "-spool", f"{self.where}/spool", "-journal", str(journal), self.store.durable)
                self.written += len(lines)

    def test_a_dated_file_continues_the_file_of_the_day_before(self) -> None:
        lines = [(ago, "ERROR the cache is cold" if ago % 300 == 0 else "INFO served") for ago in HISTORY]
        self.write("catalina.2027-01-01.log", [*(line for line in lines if line[0] > 900), (1000, "ERROR the disk is full")])
        self.write("catalina.2027-01-02.log", [*(line for line in lines if line[0] <= 900), (800, "ERROR the disk is full")])
        report = self.report()
        self.assertEqual([(f["service"], f["kind"]) for f in report["findings"] + report["new_errors"]],
                         [("/logs/catalina.*.log", "new")])
        self.assertEqual(len(self.lines_of(report["findings"][0])), 2)

    def test_a_dated_file_is_compared_with_the_file_of_an_earlier_day(self) -> None:
        self.write("app-20270101.log", ((ago + 86400 - 3600, "ERROR the cache is cold") for ago in HISTORY))
        self.write("app-20270102.log", ((ago, "ERROR the cache is cold") for ago in HISTORY))
        report = self.report("-against", "1d")
        self.assertEqual((report["history"], report["findings"], report["new_errors"]), ("enough", [], []))

    def test_the_duration_of_a_log_format_is_compared(self) -> None:
        text = "".join(time.strftime("%F %T.000 UTC", time.gmtime(self.now - ago)) +
                       f" [702] shop@shop LOG:  duration: {3000 if ago < 900 else 300}.103 ms  statement: select 1\n"
                       for ago in HISTORY)
        pathlib.Path(self.where, "db.log").write_text(text)
        self.written = len(HISTORY)
        self.popen("forward", "-spool", f"{self.where}/spool", "-file", f"{self.where}/db.log", self.store.durable)
        finding, = self.report()["findings"]
        self.assertEqual((finding["service"], finding["slower"]["field"]), ("postgresql", "duration"))
        self.assertTrue(all("3000.103" in line for line in self.lines_of(finding)))


if __name__ == "__main__":
    unittest.main()
