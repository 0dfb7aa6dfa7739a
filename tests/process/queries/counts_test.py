"""Compares counts by field value with collections.Counter, and tests the output of lines as table rows.

Each line is generated together with its expected field values, so the test does not need its own parser."""
import collections
import csv
import io
import json
import os
import random
import subprocess
import unittest

import oklog

STATUSES = (200, 200, 200, 301, 404, 502)
PATHS = ("/", "/api/orders", "/Zoë", "=1+1", 'a"b', "x,y")
LEVELS = (("info", "info"), ("WARNING", "warn"), ("error", "error"), (None, None))


def random_line(rng):
    """Returns a random line together with its expected statuses, paths and level."""
    status, path, (word, level) = rng.choice(STATUSES), rng.choice(PATHS), rng.choice(LEVELS)
    kind = rng.randrange(7)
    if kind == 0:
        return f"just words {rng.randrange(1000)}", [], [], None
    if kind == 1 and path.isascii() and '"' not in path:
        return f"{f'level={word} ' if word else ''}status={status} path=\"{path}\"", [str(status)], [path], level
    fields = {"msg": 'a "quoted" one', "path": path, "n": {"status": 1}}
    if word:
        fields["level"] = word
    if kind == 2:
        return json.dumps(fields), [], [path], level
    if kind == 3:
        both = sorted({status, rng.choice(STATUSES)})
        return json.dumps({**fields, "status": both}), [str(s) for s in both], [path], level
    written = str(status) if kind == 4 else status
    text = json.dumps({**fields, "status": written}, ensure_ascii=rng.random() < 0.5)
    if kind == 5:
        text = '{"status":1,' + text[1:]  # If a key is repeated, the last value is used.
    return text, [str(status)], [path], level


class Counts(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        rng = random.Random(26)
        self.lines = [random_line(rng) for _ in range(5000)]
        self.n.forward("".join(line[0] + "\n" for line in self.lines).encode())

    def asked(self, *flags, code=0):
        done = self.n.query(*flags)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.decode()

    def test_the_top_flag_counts_the_lines_for_each_value_of_a_field(self):
        statuses = collections.Counter(s for line in self.lines for s in line[1])
        levels = collections.Counter(line[3] or "(none)" for line in self.lines)
        for _ in ("received", "stored"):
            rows = [row.split("\t") for row in self.asked("-top", "status").splitlines()]
            self.assertEqual({value: int(n) for value, n in rows if value != "(none)"}, statuses)
            self.assertEqual([value for value, _ in rows[:1]], ["200"])
            rows = [row.split("\t") for row in self.asked("-top", "level").splitlines()]
            self.assertEqual({value: int(n) for value, n in rows}, levels)
            oklog.until(self.n.queue_is_empty, "the store to take it")
        some = collections.Counter(s for line in self.lines if "orders" in line[0] for s in line[1])
        said = json.loads(self.asked("-top", "status", "-o", "json", "orders"))
        self.assertEqual({v["value"]: v["lines"] for v in said["values"]}, some)
        self.assertTrue(said["exact"])
        self.assertEqual(said["total"], sum("orders" in line[0] for line in self.lines))

    def test_the_top_and_by_flags_together_count_each_pair_of_values(self):
        pairs = collections.Counter((p, s) for line in self.lines for p in line[2] for s in line[1])
        rows = list(csv.DictReader(io.StringIO(self.asked("-top", "path", "-by", "status", "-o", "csv"), newline="")))
        self.assertEqual(len(rows), len(PATHS) + 1)
        for row in rows[:-1]:
            path = row["path"].removeprefix("'")
            for status in set(STATUSES):
                self.assertEqual(int(row[str(status)]), pairs[path, str(status)], (path, status))
        self.assertIn("'=1+1", [row["path"] for row in rows])

    def test_the_every_flag_counts_lines_per_time_interval(self):
        levels = collections.Counter(line[3] or "(none)" for line in self.lines)
        rows = [row.split("\t") for row in self.asked("-every", "1m", "-by", "level", "-from", "5m").splitlines()]
        self.assertRegex(rows[1][0], r"^\d{4}-\d\d-\d\dT\d\d:\d\d:00")
        sums = {name: sum(int(row[i]) for row in rows[1:]) for i, name in enumerate(rows[0]) if i > 0}
        self.assertEqual(sums.pop("lines"), len(self.lines))
        self.assertEqual(sums, levels)

    def test_a_histogram_request_with_progress_enabled_receives_updates_until_counting_finishes(self):
        status, _, body = self.n.get("/store/histogram?by=level&progress=1")
        self.assertEqual(status, 200)
        objects = [json.loads(line) for line in body.splitlines() if line]
        self.assertEqual([o["done"] for o in objects], [False] * (len(objects) - 1) + [True])
        self.assertEqual(sum(objects[-1]["by"]["values"]["warn"]), sum(line[3] == "warn" for line in self.lines))

    def test_the_fields_route_lists_fields_and_their_values(self):
        status, _, body = self.n.get("/store/fields?sample=10000")
        self.assertEqual(status, 200)
        said = json.loads(body)
        self.assertEqual(said["sample"], {"lines": len(self.lines), "of": 10000})
        fields = {f["name"]: f for f in said["fields"]}
        self.assertEqual(fields["host"]["lines"], len(self.lines))
        self.assertEqual(fields["path"]["lines"], sum(bool(line[2]) for line in self.lines))
        found = {v["value"]: v["lines"] for v in fields["path"]["values"]}
        self.assertEqual(found, collections.Counter(p for line in self.lines for p in line[2]))

    def test_selected_fields_are_printed_as_csv_or_tab_separated_rows(self):
        wanted = [[",".join(line[1]), "".join(line[2]), line[3] or ""] for line in self.lines]
        text = self.asked("-fields", "status,path,level", "-o", "csv")
        rows = list(csv.reader(io.StringIO(text, newline="")))
        self.assertEqual(rows[0], ["status", "path", "level"])
        self.assertEqual(len(rows), len(wanted) + 1)
        for (status, path, level), cells, line in zip(rows[1:], wanted, self.lines):
            self.assertEqual([status, path.removeprefix("'"), level], cells, line)
        self.assertEqual(text.count("\r\n"), len(wanted) + 1)
        tabs = self.asked("-fields", "status,path,level", "-n", "10")
        self.assertEqual([row.split("\t") for row in tabs.splitlines()], wanted[-10:])
        status, headers, body = self.n.get("/store/query?format=csv&fields=status,path,level")
        self.assertEqual(status, 200)
        self.assertTrue(body.decode() == text)  # assertEqual would take minutes to compute the diff.
        self.assertTrue(headers["Content-Type"].startswith("text/csv"))
        marked = self.n.get("/store/query?format=csv&summary=false&fields=status,path,level")[2]
        # The download for the web UI begins with a byte order mark, which spreadsheets need.
        self.assertTrue(marked == b"\xef\xbb\xbf" + body)
        self.assertEqual(self.asked("-o", "csv", "-m", "1").split("\r\n")[0], "time,topic,host,source,line")

    def test_counts_work_on_text_files_and_data_directories(self):
        statuses = collections.Counter(s for line in self.lines for s in line[1])
        app = os.path.join(self.where, "app.log")
        with open(app, "w") as f:
            f.writelines(line[0] + "\n" for line in self.lines)
        self.n.stop()
        for flags in ((app,), ("-files", self.where)):
            rows = [row.split("\t") for row in self.asked("-top", "status", *flags).splitlines()]
            self.assertEqual({value: int(n) for value, n in rows if value != "(none)"}, statuses)
        self.assertEqual(self.asked("-fields", "status,line", "-m", "1", "status=502", app).split("\t")[0], "502")
        rows = self.asked("-every", "1m", "-files", self.where).splitlines()
        self.assertEqual(sum(int(row.split("\t")[1]) for row in rows), len(self.lines))
        done = self.n.query("-every", "1m", app)
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"does not assign timestamps", done.stderr)

    def test_selected_fields_are_printed_while_following_new_lines(self):
        follow = self.popen("query", "-store", self.n.api, "-f", "-n", "0", "-fields", "k,line", "-m", "1",
                            stdout=subprocess.PIPE)
        oklog.until(lambda: self.n.metric("oklog_store_streams") == 1, "the stream")
        self.n.forward(b"k=v\n")
        self.assertEqual(follow.communicate(timeout=oklog.PATIENCE)[0], b"v\tk=v\n")

    def test_invalid_flags_and_parameters_are_reported(self):
        done = self.n.query("-top", "nosuch")
        self.assertEqual((done.returncode, done.stdout), (1, b""))
        self.assertIn(b'has a field "nosuch"', done.stderr)
        for flags, why in ((("-by", "status"), b"requires -top, -every or -calc"), (("-top", "a", "-every", "1m"), b"-by"),
                           (("-every", "soon"), b"a duration"), (("-fields", "a,,b"), b"list of field names"),
                           (("-top", "a", "-f"), b"cannot be combined"), (("-o", "xml"), b"must be text"),
                           (("-every", "1s", "-from", "30d"), b"a longer interval")):
            done = self.n.query(*flags)
            self.assertEqual((done.returncode, done.stdout), (2, b""), flags)
            self.assertIn(why, done.stderr)
        for target in ("histogram?by=", "histogram?every=x", "histogram?every=1m&zone=x", "fields?name=", "fields?by=a",
                       "fields?sample=0", "query?format=csv&fields=,"):
            self.assertEqual(self.n.get("/store/" + target)[0], 400, target)


if __name__ == "__main__":
    unittest.main()
