"""Tests repeated flags, grouping by several fields, and grouping by calendar days."""
import collections
import datetime
import json
import unittest
import zoneinfo

import oklog

LINES = b"status=500 path=/tea\nstatus=500 path=/tea\nstatus=502\n"


class SeveralNames(oklog.Case):
    def test_a_repeated_flag_is_never_silently_ignored(self) -> None:
        log = self.private_file("web.log", LINES.decode())

        def ask(*flags: str) -> tuple[str, str]:
            done = oklog.run(*flags, "-files", log)
            return done.stdout.decode(), done.stderr.decode()

        table = "status\tpath\tcount\n500\t/tea\t2\n502\t(none)\t1\n"
        self.assertEqual(ask("query", "-calc", "count", "-by", "status", "-by", "path"), (table, ""))
        self.assertEqual(ask("query", "-calc", "count", "-by", "status,path"), (table, ""))
        self.assertEqual(ask("query", "-m", "1", "-fields", "status", "-fields", "path"), ("500\t/tea\n", ""))
        out, said = ask("query", "-top", "path", "-top", "status")
        self.assertEqual(out, "500\t2\n502\t1\n")
        self.assertIn("-top is given more than once", said)
        self.assertEqual(ask("tail", "-n", "1", "-i", "-i", "-q", "STATUS"), ("status=502\n", ""))

    def test_queries_and_alerts_can_group_by_several_fields(self) -> None:
        config = self.private_file("node.yaml", "ingest.segment-flush-age: 9s\n")
        n = self.node("-config", config, *oklog.QUICK).start()
        self.assertNotIn("more than once", n.log())
        sent = oklog.run("forward", "-topic", "web", n.durable, stdin=LINES, env={"OKLOG_STORE": "logs.invalid"})
        self.assertIn(b"not to OKLOG_STORE", sent.stderr)
        rows = json.loads(n.get("/store/calc?calc=count&by=topic&by=status,path")[2])["rows"]
        self.assertEqual([row["values"] for row in rows], [["web", "500", "/tea"], ["web", "502", None]])
        added = oklog.run("alert", "add", "many", "-store", n.api, "-more-than", "1", "-by", "status", "-by", "path")
        self.assertEqual(added.returncode, 0, added.stderr)
        oklog.until(lambda: b"500,/tea" in oklog.run("alert", "show", "many", "-store", n.api).stdout, "the alert fires")

    def test_counts_per_day_and_per_week_use_the_local_time_zone(self) -> None:
        n = self.node(*oklog.QUICK, "-store.segment-retain", "9600h").start()
        berlin = zoneinfo.ZoneInfo("Europe/Berlin")
        now = datetime.datetime.now(berlin).replace(minute=30, microsecond=0)
        times = [now.replace(hour=hour) - datetime.timedelta(days) for days in range(360, 0, -45) for hour in (0, 23)]
        n.forward("".join(f"{t.isoformat()} order\n" for t in times).encode(), "-time", "line")
        for every, days in (("1d", 1), ("1w", 7)):
            expected = collections.Counter(str(t.date() - datetime.timedelta(t.weekday() % days)) for t in times)
            done = n.query("-from", "365d", "-every", every, env={"TZ": "Europe/Berlin"})
            rows = [row.split("\t") for row in done.stdout.decode().splitlines()]
            self.assertEqual({time[:10]: int(count) for time, count in rows if count != "0"}, expected)
            self.assertEqual({time[11:16] for time, _ in rows}, {"00:00"})
            named = json.loads(n.get(f"/store/calc?calc=count&from=365d&every={every}&zone=Europe/Berlin")[2])["rows"]
            self.assertEqual({str(datetime.datetime.fromtimestamp(row["from_ms"] / 1000, berlin).date()): row["lines"]
                              for row in named if row["lines"]}, expected)


if __name__ == "__main__":
    unittest.main()
