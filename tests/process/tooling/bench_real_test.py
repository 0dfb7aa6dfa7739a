"""Runs `scripts/bench real` on a few generated lines, to check that it still works. The timings mean nothing."""
import contextlib
import gzip
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

BENCH = pathlib.Path(__file__).resolve().parents[3] / "bench"
sys.path.insert(0, str(BENCH))
import pods_sides  # noqa: E402
import real_logs  # noqa: E402
import real_queries  # noqa: E402


def line(i):
    level = "ERROR" if i % 7 == 0 else "INFO"
    event = "expired" if i % 500 == 0 else "retried" if i % 10 == 0 else "done"
    return f"{level} request {i * 0x9e3779b97f4a7c15f39cc0605cedc835 % 2**128:032x} {event} in {i % 90} ms"


class RealBenchmark(unittest.TestCase):
    def setUp(self):
        self.dir = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, name, data):
        (self.dir / name).write_bytes(data)
        return self.dir / name

    def bench(self, *words):
        return subprocess.run([sys.executable, BENCH / "bench.py", "--build", "unused", "--oklog",
                               os.path.abspath(os.environ["OKLOG_BIN"]), "--quick", "--runs", "1", "real", *words],
                              cwd=self.dir, capture_output=True, text=True, timeout=600)

    def test_the_table_compares_column_settings_on_plain_files_and_a_recording(self):
        self.write("app.log.1.gz", gzip.compress("".join(line(i) + "\r\n" for i in range(1000)).encode()))
        self.write("db.log", b"caf\xe9 \x00 error\n\n" + b"same line\n" * 3 + b"no newline")
        texts = (json.dumps(line(i) + "\n\tat Main.java") for i in range(1000))
        self.write("shop.tsv", "".join(f"{i * 5_000_000}\tservice_name=s{i % 3},pod=p\t{text}\n"
                                       for i, text in enumerate(texts)).encode())
        done = self.bench("app.log.1.gz", "db.log", "shop.tsv", "--columns", "all", "on", "--hours", "3", "--live", "2")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("--live has no effect, because --parts does not include live", done.stdout)
        self.assertIn("| Measurement | oklog `all` | oklog `on` | oklog `all` / oklog `on` |", done.stdout)
        self.assertRegex(done.stdout, r"\*\*shop: \S+ MB, 1,000 lines, 2 hours\*\*")
        self.assertRegex(done.stdout, r"\*\*2 files: \S+ MB, 1,005 lines, 3 hours\*\*")
        self.assertIn("(`retried`, in 9.8% of lines", done.stdout)
        self.assertIn("(`expired`, in 0.2% of lines", done.stdout)
        self.assertEqual(done.stdout.count("CPU ms) |"), 2 * 7)

    def test_the_other_parts_print_their_tables_and_save_their_figures(self):
        texts = (json.dumps(line(i) + (' from "10.0.0.7"\n\tat 1.2.3' if i % 9 == 0 else "")) for i in range(5000))
        self.write("shop.tsv", "".join(f"{i * 1_000_000}\tservice_name=s{i % 3}\t{text}\n"
                                       for i, text in enumerate(texts)).encode())
        has_two_cores = len(os.sched_getaffinity(0)) > 1
        done = self.bench("shop.tsv", "--parts", "scans", "levels", "live", *["backlog"] * has_two_cores,
                          "--bytes", "260000", "--live", "0.2", "--json", "figures.json")
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        ratios = ["oklog / ripgrep", "JSON / plain text", "one service / two services", "three nodes / one node"]
        self.assertCountEqual(re.findall(r"(?m)^\| Measurement .*\| (.*) \|$", done.stdout),
                              ratios + ["two cores / one core"] * has_two_cores)
        self.assertIn("Live ingestion at 0.20 MB per second", done.stdout)
        self.assertIn("**shop: 0.26 MB, 4,113 lines, 2 hours**", done.stdout)
        figures = {row["workload"]: row["figure"] for row in json.loads((self.dir / "figures.json").read_text())["figures"]}
        self.assertGreater(figures["real, shop, three nodes: Disk space for one replica (MB)"], 0)
        if has_two_cores:
            self.assertGreater(figures["real, shop, one core: Data files after merging (MB)"], 0)

    def test_live_requests_have_the_same_size_and_evenly_spaced_timestamps(self):
        logs = real_logs.Reader().plain([self.write("a", b"123456789\n" * 100)], None).head(600).at_rate(100)
        self.assertEqual([us - logs.span()[0] * 1_000_000 for us in logs.times], list(range(0, 6_000_000, 100_000)))
        self.assertEqual([len(json.loads(body)["streams"][0]["values"]) for body in logs.bodies(250)], [25, 25, 10])

    def test_compression_encodings_and_line_endings_are_detected(self):
        text = "één\r\n\r\ntwo\nthree"
        zstd = subprocess.run(["zstd", "-c"], input=text.encode(), capture_output=True, check=True).stdout
        for data in (text.encode("utf-8-sig"), text.encode("utf-16"), gzip.compress(text.encode()), zstd):
            self.assertEqual(real_logs.Reader().plain([self.write("a", data)], None).lines, ["één", "two", "three"])

    def test_every_changed_or_skipped_line_is_counted(self):
        reader = real_logs.Reader()
        logs = reader.plain([self.write("a", b"a\xffb\n \n" + b"x" * 2_000_000)], None)
        self.assertEqual(logs.lines, ["a\ufffdb", "x" * real_logs.LONGEST_LINE])
        self.assertEqual(list(reader.changes.values()), [1, 1, 1])

    def test_the_checks_reject_a_result_that_lacks_a_line(self):
        logs = real_logs.Reader().plain([self.write("a", "\n".join(map(line, range(1000))).encode())], 1)
        queries, facts = real_queries.choose(logs)
        hour = {"from_ms": logs.span()[0] * 1000, "width_ms": 3_600_000}
        for missing in (0, 1):
            lines = 1000 - missing
            results = {"id": 1 - missing, "rare": 2 - missing, "common": 98 - missing,
                       "errors": {**hour, "counts": [143 - missing]},
                       "hours": {**hour, "by": {"values": {"info": [lines]}, "none": [0]}},
                       "lines": {"total": 1000, "distinct": 1, "ungrouped": 0, "patterns": [{"lines": lines}]}}
            for query in (query for query in queries if query.fact != "last"):
                is_right = query.is_right(json.dumps(results[query.fact]).encode(), facts[query.fact])
                self.assertEqual(is_right, not missing, query.title)

    def test_a_node_restarts_on_ports_that_the_kernel_cannot_give_to_another_process(self):
        with contextlib.ExitStack() as stack:
            node = pods_sides.Side(stack, pathlib.Path(os.environ["OKLOG_BIN"])).nodes[0]
            addresses = [node.address("api"), node.address("cluster")]
            node.restart()
            self.assertEqual([node.address("api"), node.address("cluster")], addresses)
        self.assertLess(max(port for _, port in addresses), 32768, "Linux assigns ports from 32768 upwards by default")

    def test_unusable_input_is_refused_with_a_reason(self):
        self.write("empty.log", b"\n")
        self.write("cut.gz", gzip.compress(b"one\ntwo\n")[:-5])
        self.write("bad.tsv", b'1\ta=b\t"one"\n2\ta=b\t"two\n')
        self.write("old", b"#!/bin/sh\necho victoria-logs-20250717-120000-tags-v1.26.0-0-g1234567\n").chmod(0o755)
        for words, reason in [((), "at least one log file"), (("missing.log",), "does not exist"), (("empty.log",), "no lines"),
                              (("cut.gz",), "Cannot decompress"), (("bad.tsv",), "line 2 of bad.tsv"),
                              (("bad.tsv", "--hours", "2"), "requires a plain log file"),
                              (("empty.log", "--parts", "live", "--live", "0"), "--live must be greater than 0"),
                              (("empty.log", "--victoria-logs", "./old"), "v1.26.0, which is too old")]:
            done = self.bench(*words)
            self.assertNotEqual(done.returncode, 0, words)
            self.assertIn(reason, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
