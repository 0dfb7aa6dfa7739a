"""Compares `oklog query -calc` and `-extract` with jq and awk, using nodes, data directories and text files."""
import csv
import http.server
import io
import json
import os
import random
import subprocess
import threading
import unittest

import oklog
from cluster import ClusterCase

FUNCTIONS = "count, sum(bytes), avg(ms), min(ms), max(ms), p50(ms), p99.9(ms), count(distinct user)"
JQ = """def rank(p): sort | .[(length * p / 1000 | ceil) - 1];
group_by(.path)[] | [.[].ms | numbers] as $ms
| [.[0].path, length, ([.[].bytes] | add),
   ($ms | add / length, min, max, rank(500), rank(999)), ([.[].user] | unique | length)]"""
EXTRACT = r"job (?P<job>\w+) took (?P<ms>\d+)ms"
AWK = '$3 == "took" && $4 + 0 > 100 { n[$2]++; s[$2] += $4 } END { for (j in n) print j "\t" s[j] "\t" n[j] }'


def json_lines(rng, count):
    return "".join(json.dumps({"path": rng.choice(("/", "/tea", "/Zoë", "x,y")), "user": f"u{rng.randrange(300)}",
                               "ms": round(rng.lognormvariate(3, 1), 2) if i % 50 else "n/a",
                               "bytes": rng.randrange(10**9)}) + "\n" for i in range(count)).encode()


def text_lines(rng, count):
    return "".join(f"job {rng.choice(('mail', 'backup'))} {'took' if i % 9 else 'waited'} {rng.randrange(900)}ms\n"
                   for i in range(count)).encode()


def output_of(*command, stdin):
    return subprocess.run(command, input=stdin, capture_output=True, check=True).stdout.decode()


class Calc(ClusterCase):
    def setUp(self):
        super().setUp()
        rng = random.Random(39)
        self.json, self.text = json_lines(rng, 3000), text_lines(rng, 1000)

    def compare(self, *where):
        done = oklog.run("query", *where, "-calc", FUNCTIONS, "-by", "path", "-where", "path", "-o", "csv")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b'ignored 60 of 3000 values of "ms" because they are not numbers', done.stderr)
        header, *rows = csv.reader(io.StringIO(done.stdout.decode(), newline=""))
        self.assertEqual(header, ["path", *FUNCTIONS.split(", ")])
        expected = [json.loads(line) for line in output_of("jq", "-sc", JQ, stdin=self.json).splitlines()]
        expected.sort(key=lambda row: (-row[1], row[0]))
        self.assertEqual([row[0] for row in rows], [row[0] for row in expected])
        for row, theirs in zip(rows, expected):
            for name, ours, number in zip(header[1:], row[1:], theirs[1:]):
                self.assertAlmostEqual(float(ours), number, places=9, msg=name)
        done = oklog.run("query", *where, "-extract", EXTRACT, "-where", "ms>100", "-calc", "sum(ms),count", "-by", "job")
        header, *rows = done.stdout.decode().splitlines()
        self.assertEqual(header, "job\tsum(ms)\tcount")
        self.assertEqual(sorted(rows), sorted(output_of("awk", AWK, stdin=self.text).splitlines()))
        done = oklog.run("query", *where, "-extract", EXTRACT, "-top", "job")
        self.assertIn(b"mail\t%d\n" % self.text.count(b"mail took"), done.stdout)
        self.assertEqual(oklog.run("query", *where, "-calc", "count").stdout, b"4000\n")

    def test_calculations_are_correct_on_a_node_and_on_its_data_directory(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(self.json + self.text)
        self.compare("-store", n.api)
        oklog.until(n.queue_is_empty, "the store to take it")
        self.compare("-store", n.api)
        rows = [row.split("\t") for row in n.lines("-calc", "rate,count", "-every", "10s", "-from", "5m").decode().splitlines()]
        self.assertEqual(rows[0], ["time", "rate", "count"])
        self.assertIn(len(rows), (31, 32))
        self.assertEqual(sum(int(row[2]) for row in rows[1:]), 4000)
        self.assertAlmostEqual(sum(float(row[1]) for row in rows[1:]), 400)
        self.assertAlmostEqual(float(n.lines("-calc", "rate", "-from", "1000s")), 4, places=4)
        said = json.loads(n.lines("-calc", "max(bytes)", "-o", "json"))
        self.assertEqual(said["rows"], json.loads(n.get("/store/calc?calc=max(bytes)")[2])["rows"])
        self.assertEqual(n.get("/store/calc")[0], 400)
        n.stop()
        self.compare("-files", self.where)

    def test_calculations_are_correct_in_a_cluster(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        nodes[0].forward(self.json)
        nodes[1].forward(self.text)
        oklog.until(lambda: all(n.query("-c").returncode == 0 for n in nodes), "complete answers")
        self.compare("-store", nodes[2].api)
        oklog.until(lambda: all(n.queue_is_empty() for n in nodes), "the stores to take it")
        self.compare("-store", nodes[1].api)
        nodes[0].kill()
        nodes[1].kill()
        self.assertEqual(nodes[2].query("-calc", "sum(bytes)").returncode, 3)

    def test_calculations_are_correct_on_text_files(self):
        path = os.path.join(self.where, "app.log")
        with open(path, "wb") as f:
            f.write(self.json + self.text)
        self.compare("-files", path)
        done = oklog.run("query", "-extract", EXTRACT, "-where", "ms=5", "-fields", "job,ms", "-",
                         stdin=b"job a took 5ms\nms=5\n")
        self.assertEqual(done.stdout, b"a\t5\n")

    def test_invalid_or_empty_calculations_are_explained(self):
        for flags, code, words in ((("-calc", "sum(nosuch)"), 1, 'none of the 1 matches has a field "nosuch"'),
                                   (("-calc", "sum(x)"), 1, "they are not numbers"),
                                   (("-calc", "mean(x)"), 2, "mean(x): expected count"),
                                   (("-calc", "rate"), 2, "does not assign timestamps"),
                                   (("-calc", "count", "-top", "x"), 2, "use -by FIELD"),
                                   (("-calc", "count", "-m", "3"), 2, "requires -by when used with -calc"),
                                   (("-stats", "p95(x)"), 2, "-calc 'p95(x)'"),
                                   (("-extract", r"x=(\w)", "-top", "x"), 2, "requires a named group"),
                                   (("-extract", r"x=(?P<y>\w)", "-top", "x"), 2, "nothing uses the field y")):
            done = oklog.run("query", *flags, "-files", "-", stdin=b"x=a\n")
            self.assertEqual(done.returncode, code, flags)
            self.assertIn(words, done.stderr.decode())
        done = oklog.run("query", "-calc", "count", "-by", "x", "-", stdin=b"".join(b"x=%d\n" % i for i in range(250_001)))
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        self.assertIn(b"the calculation is too large", done.stderr)

    def test_the_error_explains_that_an_older_node_does_not_support_the_calc_and_extract_flags(self):
        class Older(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(404 if self.path.startswith("/store/calc") else 200)
                self.send_header("X-Oklog-Coverage", "full")
                self.send_header("Content-Length", "0")
                self.end_headers()
            do_HEAD = do_GET

            def log_message(self, *_):
                pass
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Older)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        for flags in (("-calc", "count"), ("-extract", EXTRACT, "-top", "job")):
            done = oklog.run("query", "-store", f"127.0.0.1:{server.server_port}", *flags)
            self.assertEqual(done.returncode, 2)
            self.assertIn(f"does not support {flags[0]}. Upgrade the node, or use -store", done.stderr.decode())


if __name__ == "__main__":
    unittest.main()
