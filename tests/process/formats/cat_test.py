"""Tests reading text and columnar segments with `oklog cat`, `oklog query -files`, `oklog grep` and an agent."""
import gzip
import os
import pathlib
import pty
import random
import re
import shutil
import subprocess
import tempfile
import unittest
import urllib.error
import urllib.request

import oklog
import rotated

GOLDEN = pathlib.Path(__file__).resolve().parents[2] / "data/golden"


def requests(count):
    r = random.Random(1)
    return b"".join(b'{"n":%d,"status":%d,"path":"/tea/%d","trace_id":"%032x","msg":"served \xc3\xa9"}\n'
                    % (n, r.choice((200, 200, 404, 502)), r.randrange(9), r.getrandbits(128)) for n in range(count))


LINES = requests(25_000)  # These lines fill more than two columnar blocks.


def segments(data):
    return sorted((data / "store").glob("*.flushed"))


def has_columns(data):
    return any(b"OKCO" in path.read_bytes() for path in segments(data))


def column_types(data):
    """Returns the column types that appear in any block header."""
    types = set()
    for block in re.finditer(rb"\x50\x2a\x4d\x18(....)OKBK", data, re.S):
        at = block.start() + 96
        while at < block.start() + 8 + int.from_bytes(block[1], "little"):
            types.add(data[at])
            at += 5 + int.from_bytes(data[at + 1:at + 5], "little")
    return types


def zstdcat(data):
    return subprocess.run(["zstdcat"], input=data, stdout=subprocess.PIPE, check=True).stdout


def stored(where, columns):
    """Stores LINES in a new node, stops the node, and returns its data directory."""
    where.mkdir()
    node = oklog.Node(str(where), flags=("-store.columns", columns, *oklog.QUICK)).start()
    try:
        oklog.send(node.durable, LINES)
        oklog.until(node.queue_is_empty, "the store to take the lines")
        node.stop()
    finally:
        node.kill()
    assert has_columns(where) == (columns == "on"), node.log()
    return where


class WithData(oklog.Case):
    def setUp(self):
        super().setUp()
        self.here = pathlib.Path(self.where)

    def output(self, *args, code=0, stdin=b""):
        done = oklog.run(*map(str, args), stdin=stdin)
        self.assertEqual(done.returncode, code, (args, done.stderr))
        self.assertEqual(done.stderr == b"", code < 2, done.stderr)
        self.errors = done.stderr.decode()
        return done.stdout

    def write(self, name, data):
        (self.here / name).write_bytes(data)
        return self.here / name


class Stored(WithData):
    @classmethod
    def setUpClass(cls):
        top = pathlib.Path(tempfile.mkdtemp(prefix="oklog-test."))
        cls.addClassCleanup(shutil.rmtree, top, ignore_errors=True)
        cls.columnar, cls.text = stored(top / "on", "on"), stored(top / "off", "off")

    def same(self, got, wanted, what):
        self.assertTrue(got == wanted, f"{what}: {len(got)} bytes, not {len(wanted)}: {got[:200]!r}")

    def test_cat_prints_the_same_lines_whether_it_reads_a_data_directory_or_segment_files_or_standard_input(self):
        for data in (self.columnar, self.text):
            whole = b"".join(path.read_bytes() for path in segments(data))
            for args in ([data], [data / "store"], segments(data), [self.write("copy", whole)], ["-"]):
                self.same(self.output("cat", *args, stdin=whole), LINES, args)

    def test_searches_find_the_same_lines_in_the_columnar_format_and_in_the_text_format(self):
        wanted = b"".join(line for line in LINES.splitlines(True) if b's":502' in line)
        for data in (self.columnar, self.text):
            whole = b"".join(path.read_bytes() for path in segments(data))
            self.same(self.output("query", "-q", 's":502', "-files", data), wanted, data)
            self.same(self.output("grep", "-rh", "--include=*.flushed", 's":502', data), wanted, data)
            for name in (self.write("copy.bak", whole), self.write("copy.gz", gzip.compress(whole, 1)), "-"):
                self.same(self.output("query", "-q", "", "-files", name, stdin=whole), LINES, name)
                self.same(self.output("query", "-where", "status=502", "-files", name, stdin=whole), wanted, name)
                self.same(self.output("grep", 's":502', name, stdin=whole), wanted, name)
                self.output("grep", "oklog cat", name, stdin=whole, code=1)

    def test_cat_with_the_text_flag_writes_a_file_that_zstdcat_can_read(self):
        self.assertIn(b"oklog cat", zstdcat(b"".join(path.read_bytes() for path in segments(self.columnar))))
        converted = self.output("cat", "-text", self.columnar)
        self.same(zstdcat(converted), LINES, "zstdcat")
        self.assertLess(len(converted), len(LINES) / 2)
        described = self.output("segment", "-verify", self.write("new.zst", converted))
        self.assertRegex(described, rb"records +25000\n")

    def test_a_closed_output_pipe_is_not_an_error(self):
        cat = self.popen("cat", str(self.columnar), stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.assertEqual(cat.stdout.readline(), LINES[:LINES.index(b"\n") + 1])
        cat.stdout.close()
        self.assertEqual((cat.wait(oklog.PATIENCE), cat.stderr.read()), (0, b""))


class ByService(WithData):
    """Uses v1-services.store, which has 700 records that alternate between two services. Of these, 100 span two
    lines."""
    path = GOLDEN / "v1-services.store"

    def test_cat_and_grep_and_query_each_print_every_line_of_a_segment_file_exactly_once(self):
        lines = self.output("cat", self.path)
        self.assertEqual(sorted(map(int, re.findall(rb'"n":(\d+)', lines))), list(range(700)))
        self.assertEqual(lines.count(b"\n"), 800)
        for command in (("grep", ""), ("query", "-q", "", "-files")):
            found = self.output(*command, self.path)
            self.assertCountEqual(found.splitlines(), lines.splitlines())
            self.assertEqual(list(map(int, re.findall(rb'"n":(\d+)', found))), list(range(700)))
        self.assertRegex(self.output("segment", "-verify", self.path), rb"(?s)by service.*summaries.*all checksums match")

    def test_a_query_on_a_directory_returns_lines_in_time_order(self):
        data = stored(self.here / "data", "on")
        shutil.copy(self.path, data / "store" / "2024-10-04T00Z-s000-01ARZ3NDEKTSV4RRFFQ69G5FAV.flushed")
        lines = self.output("query", "-topic", "pods", "-q", "served", "-files", data)
        self.assertEqual(list(map(int, re.findall(rb'"n":(\d+)', lines))), list(range(700)))

    def test_cat_with_the_text_flag_writes_a_file_that_older_versions_can_read(self):
        converted = self.output("cat", "-text", self.path)
        self.assertEqual(zstdcat(converted), self.output("cat", self.path))
        self.assertIn(0x88, column_types(self.path.read_bytes()))
        self.assertNotIn(0x88, column_types(converted))


class Golden(WithData):
    """Uses v1-columns.store, which has a columnar block of 300 lines followed by a text block of 2 lines."""

    def setUp(self):
        super().setUp()
        self.segment = (GOLDEN / "v1-columns.store").read_bytes()
        self.lines = self.output("cat", GOLDEN / "v1-columns.store")
        self.second_block = zstdcat(self.segment).split(b"\n", 1)[1]
        self.assertEqual((self.lines.count(b"\n"), self.second_block.count(b"\n")), (302, 2))
        at = self.segment.index(b"OKCO") + 200
        self.damaged = self.segment[:at] + bytes([self.segment[at] ^ 1]) + self.segment[at + 1:]

    def test_cat_reports_a_damaged_block_and_continues(self):
        path = self.write("bad", self.damaged)
        self.assertEqual(self.output("cat", path, code=3), self.second_block)
        self.assertIn(f"{path}: 300 records at byte 32 cannot be read", self.errors)
        self.assertEqual(zstdcat(self.output("cat", "-text", path, code=3)), self.second_block)

    def test_a_search_reports_a_damaged_block(self):
        done = oklog.run("query", "-q", "", "-files", str(self.write("bad", self.damaged)))
        self.assertGreaterEqual(done.returncode, 2)
        self.assertIn(b"bad: columns: ", done.stderr)

    def test_cat_reads_a_damaged_data_directory_but_skips_the_files_in_its_trash(self):
        name = "2026-01-01T%02dZ-s000-01ARZ3NDEKTSV4RRFFQ69G5FAV.%s"
        for folder in ("data/ingest", "data/store/quarantine"):
            (self.here / folder).mkdir(parents=True)
        self.write("data/store/oklog.json", b"{broken")
        self.write("data/store/" + name % (1, "flushed"), bytes(32) + self.segment[32:-30])
        self.write("data/store/" + name % (2, "flushed.1700000000000.trashed"), self.segment)
        self.write("data/store/" + name % (3, "active"), self.segment)
        self.write("data/store/quarantine/" + name % (4, "flushed.1"), bytes(32) + self.damaged[32:])
        self.write("data/ingest/01ARZ3NDEKTSV4RRFFQ69G5FAV.active", (GOLDEN / "v1.active").read_bytes())
        self.write("data/ingest/01ARZ3NDEKTSV4RRFFQ69G5FAW.active", b"")
        os.symlink("..", self.here / "data/store/loop")
        queued = zstdcat((GOLDEN / "v1.active").read_bytes())
        self.assertEqual(self.output("cat", self.here / "data", code=3), self.lines + self.second_block + queued)
        self.assertEqual([line.count("quarantine") for line in self.errors.splitlines()], [0, 0, 1, 1], self.errors)

    def test_cat_reports_files_that_are_not_segments(self):
        good, log = self.write("good", self.segment), self.write("app\x1b[2J.log", b"a line\n")
        for args, said in (([log], "app\\x1b[2J.log: the file is not a segment"), ([self.here / "gone"], "gone"),
                           (["-"], "empty")):
            self.assertEqual(self.output("cat", *args, code=2), b"")
            self.assertIn(said, self.errors)
            self.assertEqual(self.output("cat", *args, good, code=3), self.lines)
        (self.here / "empty").mkdir()
        self.output("cat", self.here / "empty", code=2)
        self.assertIn("no segments", self.errors)
        self.output("cat", code=2)

    def test_cat_skips_an_input_file_that_is_also_its_output_file(self):
        self.write("a", self.segment)
        with open(self.write("b", self.segment), "ab") as out:
            cat = self.popen("cat", self.where, stdout=out, stderr=subprocess.PIPE)
        self.assertIn(b"is also the output", cat.stderr.read())
        self.assertEqual((cat.wait(), (self.here / "b").read_bytes()), (3, self.segment + self.lines))

    def test_cat_writes_neither_compressed_data_nor_escape_sequences_to_a_terminal(self):
        master, terminal = pty.openpty()
        self.addCleanup(os.close, master)
        self.addCleanup(os.close, terminal)
        path = str(GOLDEN / "v1.flushed")
        self.assertIn(b"\x1b[31mred", self.output("cat", path))
        refused = self.popen("cat", "-text", path, stdout=terminal, stderr=subprocess.PIPE)
        self.assertIn(b"cannot write compressed data to a terminal", refused.stderr.read())
        self.assertEqual((refused.wait(), self.popen("cat", path, stdout=terminal).wait()), (2, 0))
        shown = b""
        while b"GET" not in shown:
            shown += os.read(master, 4096)
        self.assertTrue(shown.startswith(b"the first line") and b" and red" in shown, shown)

    def test_an_agent_can_send_the_lines_of_a_columnar_segment(self):
        node = self.node(*oklog.QUICK).start()
        self.output("forward", "-time", "now", self.write("old.zst", self.segment), "tcp://" + node.durable)
        self.assertEqual(rotated.stored(node), self.lines.splitlines())

    def test_a_node_rejects_a_columnar_segment_as_a_request_body(self):
        node = self.node().start()
        for headers in ({}, {"Content-Encoding": "zstd"}):
            with self.assertRaises(urllib.error.HTTPError) as refused:
                urllib.request.urlopen(urllib.request.Request(f"http://{node.api}/ingest/lines", self.segment, headers))
            self.assertIn(b"oklog cat", refused.exception.read())
        self.assertEqual(node.lines("-c"), b"0\n")


if __name__ == "__main__":
    unittest.main()
