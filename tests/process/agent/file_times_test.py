"""Tests the timestamps of existing lines in files that have a nested time or only a time of day."""
import datetime
import gzip
import json
import os
import unittest

import oklog

HOUR = datetime.timedelta(hours=1)


class FileTimes(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.end_time = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=250000) - 2 * HOUR
        self.logs = os.path.join(self.where, "logs")
        os.mkdir(self.logs)

    def write(self, name, lines, opener=open):
        path = os.path.join(self.logs, name)
        with opener(path, "wt", encoding="utf-8") as f:
            f.writelines(line + "\n" for line in lines)
        os.utime(path, (self.end_time.timestamp() + 1,) * 2)
        return path

    def follow(self, *flags):
        self.popen("forward", "-spool", os.path.join(self.where, "spool"), "-file", self.logs + "/*", *flags, self.n.durable)

    def times(self, word, count):
        def found():
            lines = self.n.query("-from", "5d", "-o", "json", word).stdout.splitlines()
            return lines if len(lines) >= count else []
        return [datetime.datetime.fromisoformat(json.loads(line)["time"]) for line in oklog.until(found, word)]

    def test_the_default_formats_of_common_libraries_keep_their_times(self):
        at = self.end_time - HOUR
        whole = at.replace(microsecond=0)
        loguru = {"text": "loguru " + "x" * 20000, "record": {"time": {"repr": str(at), "timestamp": at.timestamp()}}}
        rows = {"loguru": (json.dumps(loguru), at),
                "tslog": (json.dumps({"0": "tslog", "_meta": {"date": at.isoformat()}}), at),
                "logback": (f"{at:%T}.250 [main] INFO logback -- due {at - 9 * HOUR:%F %T}", at),
                "wildfly": (f"\x1b[0m{at:%T},250 INFO  [wildfly] started", at),
                "serilog": (f"[{at:%T} INF] serilog", whole), "vite": (f"{at:%-I:%M:%S %p} [vite] reload", whole)}
        for name, (line, _) in rows.items():
            self.write(name + ".log", [line])
        self.write("dated.log", [f"{at:%F %T}.250 dated", "00:00:05 dated table"])
        self.follow("-zone", "UTC")
        for name, (_, wanted) in rows.items():
            self.assertEqual(self.times(name, 1), [wanted], name)
        self.assertEqual(self.times("dated", 2), [at, at])

    def test_a_file_that_spans_several_days_is_dated_by_counting_midnights(self):
        wanted = [self.end_time - i * 5 * HOUR for i in range(14, -1, -1)]
        for name, opener in (("plain.log", open), ("packed.gz", gzip.open)):
            lines = []
            for at in wanted:  # The filler makes the agent read the file in several parts.
                clock = f"{at + 9 * HOUR:%T}.250"
                lines += [f"{clock} INFO {name}", *[f"{clock} INFO {'x' * 200}"] * 1500]
            self.write(name, lines, opener)
        self.follow("-zone", "Asia/Tokyo", "-file", self.logs + "/packed.gz")
        self.assertEqual(self.times("plain.log", len(wanted)), wanted)
        self.assertEqual(self.times("packed.gz", len(wanted)), wanted)

    def test_lines_from_a_zone_further_east_get_the_modification_time_instead_of_the_previous_day(self):
        self.write("a.log", [f"{self.end_time + 2 * HOUR:%T}.250 INFO east"])
        self.follow("-zone", "UTC")
        self.assertEqual(self.times("east", 1), [self.end_time + datetime.timedelta(seconds=1)])

    def test_the_modification_time_shows_whether_the_day_or_the_month_comes_first(self):
        year = self.end_time.year - 1
        at = datetime.datetime(year, 1, 2, 10, tzinfo=datetime.timezone.utc)
        rows = {"past": (["01/02"], at + 5 * HOUR, "01-02"), "hour": (["01/02"], at + 30 * 24 * HOUR, "02-01"),
                "grown": (["01/02"] * 50000 + ["02/03"], at + 33 * 24 * HOUR, "01-02"),
                "chance": (["01/02", "02/01"], at + 30 * 24 * HOUR, "01-02"),
                "unclear": (["01/02"], at + 99 * 24 * HOUR, None)}
        for name, (days, modified, wanted) in rows.items():
            path = self.write(name + ".log", [f"{day}/{year} 10:00:00 {name}" for day in days])
            os.utime(path, (modified.timestamp(),) * 2)
            done = oklog.run("query", "-o", "csv", "-fields", "time,line", "-m", "1", "-files", path, env={"TZ": "UTC"})
            self.assertEqual(done.stdout.decode().splitlines()[1].split(",")[0][5:10], wanted or "", name)

    def test_a_date_with_the_month_first_is_read_on_any_day_of_the_year(self):
        at = self.end_time.replace(microsecond=0) - HOUR / 2
        self.write("a.log", [f"{at:%m/%d/%Y %T} followed"])
        self.follow("-zone", "UTC")
        self.assertEqual(self.times("followed", 1), [at])
        path = self.write(".once.log", [f"{at:%m/%d/%Y %T} once"])
        self.assertEqual(oklog.run("forward", "-time", "line", "-zone", "UTC", path, self.n.durable).returncode, 0)
        self.assertEqual(self.times("once", 1), [at])

    def test_a_file_that_is_sent_once_is_dated_within_the_day_before_its_modification(self):
        wanted = [self.end_time - 20 * HOUR - datetime.timedelta(minutes=20), self.end_time]
        path = self.write("a.log", [f"{at:%T}.250 INFO once" for at in wanted])
        done = oklog.run("forward", "-time", "line", "-zone", "UTC", path, self.n.durable)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.times("once", 2), wanted)


if __name__ == "__main__":
    unittest.main()
