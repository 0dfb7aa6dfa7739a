"""Tests the previews, confirmations, errors and receipts of `oklog erase`."""
import glob
import json
import os
import pty
import re
import stat
import subprocess
import unittest

import oklog
from queries.mcp_test import post

FORM = {"Content-Type": "application/x-www-form-urlencoded"}
LINES = b"".join(b"user=%d paid %d\n" % (1040 + i % 4, i) for i in range(20))


class Erase(oklog.Case):
    reader = None  # Environment variables for queries.

    def start(self, *flags):
        self.n = self.node(*oklog.QUICK, "-store.erase-delay", "100ms", *flags).start()
        self.n.forward(LINES)
        oklog.until(lambda: self.count() == 20, "the lines are there")

    def count(self, *flags):
        return len(self.n.query(*flags, env=self.reader).stdout.splitlines())

    def erase(self, *args, code=0, env=None):
        """Runs `oklog erase`, and returns its standard output and standard error with whitespace collapsed to single
        spaces."""
        done = oklog.run("erase", "-store", self.n.api, *args, env=env)
        self.assertEqual(done.returncode, code, done.stderr)
        return " ".join((done.stdout + done.stderr).decode().split())

    def answer(self, text, *args):
        """Runs `oklog erase` on a terminal, types `text` at the confirmation prompt, and returns the exit code."""
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        process = self.popen("erase", "-store", self.n.api, *args, stdin=theirs, stderr=theirs, stdout=subprocess.PIPE)
        os.close(theirs)
        asked = b""
        while b"[y/N]" not in asked:
            asked += os.read(ours, 1000)
        self.assertIn(b"Erase 5 lines? This cannot be undone.", asked)
        os.write(ours, text)
        return process.wait(oklog.PATIENCE)

    def test_a_whole_topic_can_be_erased_even_if_it_has_too_many_lines_to_list(self):
        """Checks the erasure guarantee E18."""
        self.start()
        self.n.forward(b"".join(b"signup %d\n" % i for i in range(1_000_001)), "-topic", "signup")
        oklog.until(lambda: self.n.query("-c").stdout == b"1000021\n", "the lines are there")
        self.assertIn("or erase the whole topic by giving only -topic", self.erase("-q", "signup", "-yes", code=1))
        self.assertIn("which -once does not allow", self.erase("-topic", "signup", "-once", "-yes", code=1))
        done = self.erase("-topic", "signup", "-yes")
        self.assertRegex(done, r"1,000,001 lines would be erased\. \| signup 0 .* closed permanently.* Erased 1,000,001 lines\.")
        self.assertEqual(self.count(), 20)
        name = re.search(r"oklog erase list (\w{26})$", done).group(1)
        oklog.until(lambda: "finished" in self.erase("list", name), "the files are rewritten")
        self.assertRegex(self.erase("list", name), "question -topic signup .* lines 1,000,001 late lines are dropped")
        self.assertIn("remain closed permanently", self.erase("end", name, code=1))
        self.assertEqual(self.n.stop(), 0)
        self.n.start()
        self.n.forward(b"a new one\n", "-topic", "signup")
        self.assertEqual(self.n.query("-topic", "signup").stdout, b"a new one\n")

    def test_matching_lines_are_erased_and_the_erasure_receipt_confirms_it(self):
        self.start()
        self.assertEqual(self.erase("list"), "Nothing has been erased.")
        dry = self.erase("-where", "user=1042", "-dry-run")
        self.assertRegex(dry, r"^TOPIC DAY \(UTC\) LINES default \d{4}-\d\d-\d\d \d.* 5 lines would be erased\.")
        self.assertIn("The cluster cannot erase: - ", dry)
        self.assertEqual(json.loads(self.erase("-search", "user=1042 paid", "-dry-run", "-json"))["found"]["lines"], 5)
        self.assertEqual(self.count(), 20)

        done = self.erase("-where", "user=1042", "-yes")
        self.assertIn("Erased 5 lines.", done)
        self.assertEqual((self.count(), self.count("-q", "1042")), (15, 0))
        name = re.search(r"oklog erase list (\w{26})$", done).group(1)
        oklog.until(lambda: "finished" in self.erase("list", name), "the files are rewritten")
        receipt = self.erase("list", name)
        for part in ("question -where user=1042", "range everything stored until", "lines 5", "gone from 1 of 1 disk", "backups"):
            self.assertIn(part, receipt)
        self.assertRegex(self.erase("list"), name + r" .* 127\.0\.0\.1 5 -where user=1042 gone from 1 of 1 disk")
        self.assertTrue(json.loads(self.erase("list", "-json"))["erasures"][0]["gone"])
        path, = glob.glob(os.path.join(self.where, "store", "erasures", "*"))
        self.assertEqual(stat.S_IMODE(os.stat(path).st_mode), 0o600)
        self.assertNotIn("user=1042", self.n.log())

    def test_a_single_erased_line_is_described_in_the_singular(self):
        self.start()
        self.assertIn("Erased 1 line. It no longer appears", self.erase("-q", "user=1042 paid 10", "-yes"))

    def test_the_preview_shows_matching_lines_and_reports_similar_lines_that_would_remain(self):
        self.start()
        self.n.forward(b"GET /cart?user=1042\nGET /pay?user=1042\n")
        oklog.until(lambda: self.count() == 22, "the lines are there")
        dry = self.erase("-where", "user=1042", "-dry-run")
        self.assertIn("| user=1042 paid 2 | user=1042 paid 6 | user=1042 paid 10 2 other lines contain", dry)
        self.assertIn("oklog erase -q user=1042 -dry-run ", dry)
        self.assertRegex(self.erase("paid", "-dry-run", code=2), "erase -q paid -dry-run .* erase -topic paid -dry-run ")
        self.assertIn("contains a password or another secret, add -once", dry)

    def test_the_preview_counts_other_lines_that_contain_only_the_value_of_a_condition(self):
        self.start()
        self.n.forward(b'user=alice paid\nalice logged in\n{"owner":"alice"}\nGET /home/alice\nGET /?user=alice\n'
                       b'mail=a@b.example sent\nGET /?to=a%40b.example\nmail=A@B.EXAMPLE\nto A@b.Example\n')
        oklog.until(lambda: self.count() == 29, "the lines to be stored")
        for query in (("-where", "user=alice"), ("-search", "user=alice")):
            dry = self.erase(*query, "-dry-run")
            self.assertIn("1 other line contains the condition as plain text", dry)
            self.assertIn("3 other lines contain the value in another place or letter case", dry)
        self.assertIn("oklog erase -q alice -i -dry-run", self.erase("-where", "user=alice", "-dry-run"))
        self.assertIn("3 other lines contain the value", self.erase("-where", "mail=a@b.example", "-dry-run"))
        self.assertNotIn("other line", self.erase("-q", "alice", "-dry-run"))

    def test_the_saved_query_of_an_erasure_is_deleted_if_the_once_flag_is_set_or_the_erase_end_command_is_run(self):
        self.start()
        self.assertIn("cannot be used with -once", self.erase("-q", "paid", "-once", "-allow-partial", "-yes", code=2))
        self.assertIn("end expects the ID", self.erase("end", code=2))
        kept, once = (json.loads(self.erase(*flags, "-yes", "-json"))["id"]
                      for flags in (["-q", "user=1041"], ["-q", "user=1042", "-once"]))
        oklog.until(lambda: all("finished" in self.erase("list", name) for name in (kept, once)), "both are finished")
        self.assertIn("question (deleted)", self.erase("list", once))
        self.assertIn("`oklog erase end %s`" % kept, self.erase("list", kept))
        self.assertIn("The erasure's query has been deleted.", self.erase("end", kept))
        for path in glob.glob(os.path.join(self.where, "store", "erasures", "*")):
            with open(path, "rb") as file:
                self.assertNotIn(b"user=", file.read())
        self.assertEqual(self.count(), 10)

    def test_the_erasure_receipt_mentions_the_files_of_search_terms_that_queries_left_on_the_node(self):
        self.start()
        people = self.private_file("people", "1042\n")
        name = json.loads(self.erase("-once", "-list", people, "-yes", "-json"))["id"]
        self.assertNotIn("lists/", self.erase("list", name))
        oklog.run("query", "-store", self.n.api, "-list", people)
        self.assertIn("the -list files of queries, alerts and outputs in lists/ on", self.erase("list", name))

    def test_an_unfinished_erasure_can_be_stopped(self):
        self.start("-store.erase-delay", "1h")
        name = json.loads(self.erase("-q", "user=1041", "-yes", "-json"))["id"]
        self.assertIn("The erasure has been stopped.", self.erase("end", name))
        self.assertRegex(self.erase("list", name), "question -q user=1041 .* are kept, because the erasure was stopped")

    def test_erase_asks_for_confirmation_on_a_terminal(self):
        self.start()
        self.assertEqual(self.answer(b"\n", "-q", "user=1041"), 1)
        self.assertEqual(self.count(), 20)
        self.assertEqual(self.answer(b"y\n", "-q", "user=1041"), 0)
        self.assertEqual(self.count(), 15)

    def test_ambiguous_or_invalid_commands_erase_nothing(self):
        self.start()
        self.assertRegex(self.erase("paid", "-yes", code=2), "oklog erase -q paid .* oklog erase -topic paid ")
        self.assertRegex(self.erase("user=1042", code=2), "oklog erase -q user=1042 .* oklog erase -where user=1042 ")
        self.assertIn("specify which lines", self.erase("-from", "1h", "-yes", code=2))
        self.assertIn("specify which lines", self.erase("-yes", code=2, env={"OKLOG_TOPIC": "default"}))
        self.assertIn("-q: the value is empty", self.erase("-q", "", "-topic", "default", "-yes", code=2))
        self.assertIn("match every line", self.erase("-regex", "-q", ".*", "-topic", "default", "-yes", code=2))
        self.assertIn("no terminal", self.erase("-q", "paid", code=1))
        self.assertIn("nothing to erase", self.erase("-q", "paid", "-not", "user", "-yes", code=1))
        self.assertIn("oklog erase: -from 1M is interpreted as minutes", self.erase("-q", "paid", "-from", "1M", code=1))
        self.assertIn("has no effect", self.erase("list", "-q", "paid", code=2))
        self.assertIn("no erasure with that ID", self.erase("list", "01KAHX3V5Q8ZP4M2T7RB6N9CWD", code=1))
        self.assertEqual(self.count(), 20)
        self.assertEqual(self.erase("list"), "Nothing has been erased.")

    def test_an_empty_value_is_rejected_in_every_flag_that_selects_lines(self):
        self.start()
        whole_topic = ("-topic", "default", "-yes")
        for flag in ("q", "and", "not", "search", "where", "extract", "topic", "list", "from", "to"):
            for empty in (("-" + flag, ""), ("--" + flag, " ")):
                self.assertIn(f"-{flag}: the value is empty", self.erase(*whole_topic, *empty, code=2))
            self.assertIn("looks like the next flag", self.erase(*whole_topic, "-" + flag, "-dry-run", code=2))
        self.assertIn("OKLOG_ERASE_Q is empty", self.erase(*whole_topic, code=2, env={"OKLOG_ERASE_Q": ""}))
        self.assertEqual(self.erase("list", env={"OKLOG_ERASE_Q": ""}), "Nothing has been erased.")
        self.assertIn("no erasure", self.erase("end", "01KAHX3V5Q8ZP4M2T7RB6N9CWD", code=1, env={"OKLOG_ERASE_TO": ""}))
        self.assertIn("dry run", self.erase("-q=-yes", "-not", "-other", "-dry-run"))
        self.assertIn("'not' is empty", self.erase(*whole_topic, "-not", "paid\n\nfailed", code=2))
        for flag, value in (("where", "user="), ("where", "user!="), ("where", "user~"), ("search", "user="),
                            ("search", "paid (a OR user:)"), ("search", 'user!=""')):
            self.assertIn("value is missing", self.erase(*whole_topic, "-" + flag, value, code=2))
        for name in ("not", "from", "to"):
            status, _, body = post(self.n, "/-/erase/find", f"topic=default&{name}=", FORM)
            self.assertEqual((status, "is empty" in body), (400, True), body)
        self.assertEqual(self.count(), 20)
        self.n.forward(b'user="" left\n')
        self.erase("-where", "user~^$", "-yes")
        self.assertEqual((self.count(), self.count("-q", "left")), (20, 0))

    def test_erasing_requires_the_admin_permission(self):
        access = self.private_file("access", "agents write * open\n")
        self.reader = {"OKLOG_TOKEN": self.make_token(access, "ann", "-may", "read", "-topics", "*")}
        admin = self.make_token(access, "ops", "-may", "admin")
        self.start("-access", access)
        self.assertIn("token", self.erase("-q", "paid", "-yes", code=2))
        self.assertIn("admin", self.erase("list", code=2, env=self.reader))
        self.assertEqual(json.loads(self.erase("-q", "paid", "-yes", "-json", env={"OKLOG_TOKEN": admin}))["lines"], 20)
        self.assertIn(" ops 20 ", self.erase("list", env={"OKLOG_TOKEN": admin}))


if __name__ == "__main__":
    unittest.main()
