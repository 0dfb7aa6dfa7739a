"""Tests the output and the exit codes of `oklog patterns`."""
import csv
import io
import json
import time
import unittest

import oklog

LINES = b"".join(b"INFO served request %d in %dms\n" % (i, i % 7) for i in range(500)) + b"WARN disk sda1 is 91% full\n"


class Patterns(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.n.forward(LINES)

    def patterns(self, *args):
        return oklog.run("patterns", "-store", self.n.api, *args)

    def rows(self, *args):
        done = self.patterns("-o", "csv", *args)
        self.assertEqual(done.returncode, 0, done.stderr)
        return list(csv.DictReader(io.StringIO(done.stdout.decode(), newline="")))

    def test_patterns_are_listed_and_their_ids_select_the_matching_lines(self):
        rare, frequent = self.rows()
        self.assertEqual((rare["lines"], rare["level"], rare["pattern"]), ("1", "warn", "WARN disk <*> is <*> full"))
        self.assertEqual(frequent["example"], "INFO served request 499 in 2ms")
        self.assertEqual(self.n.lines("-where", "_pattern!=" + frequent["id"]), b"WARN disk sda1 is 91% full\n")
        for search in (("DISK", "full"), ("level=warn",), ("level:warn", "OR", "nosuchword"),
                       (f"_pattern!={frequent['id']},{'0' * 16}",), (f"_pattern={rare['id']} OR nosuchword",)):
            self.assertEqual(self.rows(*search), [rare], search)
        done = self.patterns("-sort", "frequent", "-m", "1")
        self.assertEqual([row.split(b"\t")[0] for row in done.stdout.splitlines()], [b"lines", b"500"])
        self.assertIn(b"showing 1 of 2 patterns", done.stderr)
        self.assertEqual(json.loads(self.patterns("-o", "json").stdout)["total"], 501)
        self.assertEqual(self.patterns("nosuchword").returncode, 1)
        for flags in (("-sort", "new"), ("-o", "raw"), ("-m", "0"), ("-from", "1h", "-new-since", "1d")):
            self.assertEqual(self.patterns(*flags).returncode, 2, flags)

    def test_sorting_by_weight_or_growth_ranks_significant_patterns_above_rare_ones(self):
        minutes_ago = {("error", "steady"): list(range(1, 59)) * 3, ("error", "rising"): [50] * 12 + list(range(1, 5)) * 10,
                       ("info", "scanned"): [9] * 3, ("info", "burst"): [40] * 12, ("info", "busy"): list(range(1, 59)) * 9,
                       ("warn", "single"): [20]}
        lines = sorted((int(time.time()) - 60 * ago, level, msg) for (level, msg), ages in minutes_ago.items() for ago in ages)
        text = "".join(json.dumps({"time": at, "level": level, "msg": msg, "app": "tea"}) + "\n" for at, level, msg in lines)
        self.n.forward(text.encode(), "-time", "line")

        def order(*flags):
            return [row["pattern"] for row in json.loads(self.patterns("-o", "json", *flags, "app=tea").stdout)["patterns"]]
        for start in ("1h", "2h"):  # A pattern must not count as growing just because the logs begin partway through the range.
            self.assertEqual(order("-sort", "weight", "-from", start)[:2], ["rising", "steady"])
            self.assertEqual(order("-sort", "weight", "-from", start)[-2:], ["scanned", "busy"])
        self.assertEqual(order("-sort", "weight", "-new-since", "45m"), ["burst", "single", "scanned"])
        self.assertEqual(order("-sort", "growth", "-from", "1h")[0], "rising")

    def test_the_new_since_flag_lists_the_log_patterns_that_first_appeared_after_a_given_version_was_deployed(self):
        self.n.forward(b'version=2.0 msg="cache is cold"\nWARN disk sdb1 is 99% full\n')
        self.assertEqual([(row["pattern"], row["new"]) for row in self.rows("-new-since", "2.0")], [("cache is cold", "certain")])
        self.assertEqual(len(self.rows("-new-since", "yesterday")), 3)
        done = self.patterns("-new-since", "version=2.0", "disk")
        self.assertEqual((done.returncode, done.stdout), (1, b""))
        self.assertIn(b"no new pattern has appeared since", done.stderr)
        done = self.patterns("-new-since", "3.0")
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"no line with version=3.0", done.stderr)


if __name__ == "__main__":
    unittest.main()
