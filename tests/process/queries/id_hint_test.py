"""Tests that a condition on a span ID uses the index, and that a search for the bare ID suggests that condition."""
import hashlib
import json
import re
import tempfile
import unittest
import urllib.request

import oklog

TOPICS = 24  # Each topic has blocks of its own.
EACH = 1000


def hex_id(kind, number, size):
    return hashlib.sha256(f"{kind}{number}".encode()).hexdigest()[:size]


def line(number):
    return json.dumps({"msg": f"parcel {hex_id('parcel', number, 16)} was sorted", "trace_id": hex_id("trace", number, 32),
                       "context": {"span": hex_id("span", number, 16)}})


SPAN = hex_id("span", 4321, 16)
TRACE = hex_id("trace", 4321, 32)


class IdHint(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.directory = scratch.name
        cls.node = oklog.Node(cls.directory, flags=("-store.columns", "all", *oklog.QUICK)).start()
        cls.addClassCleanup(cls.node.kill)
        for topic in range(TOPICS):
            body = "".join(line(topic * EACH + n) + "\n" for n in range(EACH)).encode()
            urllib.request.urlopen(f"http://{cls.node.api}/ingest/lines?topic=t{topic}", body, oklog.PATIENCE).close()
        oklog.until(cls.node.queue_is_empty, "the lines to be stored")

    def search(self, *args, verb="query", code=0):
        done = oklog.run(verb, "-store", self.node.api, *args)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.decode(), done.stderr.decode()

    def test_the_suggested_condition_finds_the_line_in_a_few_blocks(self):
        out, hint = self.search(SPAN)
        self.assertEqual(out, line(4321) + "\n")
        self.assertRegex(hint, rf"^oklog query: \d+ block\(s\) had to be read .* with -where context\.span={SPAN}\n$")
        by_condition, report = self.search("-explain", "-where", hint.split()[-1])
        self.assertEqual(by_condition, out)
        self.assertLess(int(re.search(r"└ read +(\d+)", report)[1]), TOPICS // 2)
        self.assertIn("whole-ids", report)

    def test_the_hint_names_the_field_for_every_form_of_output(self):
        for args in (["-o", "json"], ["-o", "raw"], ["-H"], ["-n", "5"], ["-C", "2"], ["-fields", "time,msg"], ["sorted"]):
            with self.subTest(args):
                self.assertIn(f"with -where context.span={SPAN}\n", self.search(SPAN, *args)[1])
        self.assertIn(f"with -where context.span={SPAN}\n", self.search("-search", SPAN.upper())[1])
        self.assertIn(f"with -where context.span={SPAN}\n", self.search(SPAN, verb="grep")[1])

    def test_a_search_of_the_data_directory_gets_the_hint_too(self):
        self.node.stop()
        self.addCleanup(self.node.start)
        done = oklog.run("query", "-files", self.directory, "-q", SPAN)
        self.assertIn(f"with -where context.span={SPAN}\n", done.stderr.decode())

    def test_the_hint_has_a_placeholder_if_there_is_no_line_to_look_at(self):
        self.assertIn(f"-where FIELD={SPAN}\n", self.search("-c", SPAN)[1])
        self.assertIn("-where FIELD=0123456789abcdef\n", self.search("0123456789abcdef", code=1)[1])

    def test_there_is_no_hint_if_a_condition_would_not_help(self):
        for args in ([TRACE], [TRACE[4:20]], [hex_id("parcel", 4321, 16)], [SPAN, "-topic", "t4"], ["-c", "sorted"],
                     ["-where", f"context.span={SPAN}"]):
            with self.subTest(args):
                self.assertEqual(self.search(*args)[1], "")
        self.assertEqual(self.search("-q", SPAN, verb="grep"), ("", ""))


if __name__ == "__main__":
    unittest.main()
