"""Tests the output of `oklog token` that scripts rely on, and the command's changes to an access file."""
import hashlib
import os
import re
import unittest

import oklog

OPEN = "everyone admin * open\n"


class Token(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.file = os.path.join(self.where, "access")
        self.put(OPEN)

    def put(self, text: str) -> None:
        with open(os.open(self.file, os.O_CREAT | os.O_TRUNC | os.O_WRONLY, 0o640), "w", encoding="utf-8", newline="") as f:
            f.write(text)

    def text(self) -> str:
        with open(self.file, encoding="utf-8", newline="") as f:
            return f.read()

    def made(self, *flags: str) -> list[str]:
        done = oklog.run("token", *flags)
        self.assertEqual((done.returncode, done.stderr), (0, b""), flags)
        return done.stdout.decode().splitlines()

    def refused(self, code: int, why: str, *flags: str) -> None:
        done = oklog.run("token", *flags)
        self.assertEqual((done.returncode, done.stdout), (code, b""), flags)
        self.assertRegex(done.stderr.decode(), why, flags)

    def test_the_output_is_the_token_followed_by_its_line_for_the_access_file(self) -> None:
        token, line = self.made("grafana", "-may", "read", "-topics", "web,db")
        self.assertRegex(token, r"\Aoklog_[0-9a-z]{38}\Z")
        digest = hashlib.sha256(token.encode()).hexdigest()
        self.assertEqual(line.split(), ["grafana", "read", "web,db", "sha256:" + digest])
        self.assertNotEqual(self.made("grafana", "-may", "read")[0], token)

    def test_limits_and_expiry_dates_are_printed_in_the_format_of_the_access_file(self) -> None:
        line = self.made("agents", "-may", "Write", "-limit", "50MB/s", "-until", "30.06.2199")[1]
        self.assertRegex(line, r"\Aagents +write +\* +sha256:\w+ +limit=50MB/s +until=2199-06-30\Z")
        self.assertRegex(self.made("a", "-may", "watch", "-until", "90d")[1], r"watch +- .* until=\d{4}-\d\d-\d\d\Z")
        self.assertRegex(self.made("a", "-may", "read", "-until", "2h")[1], r"until=\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ\Z")

    def test_adding_a_token_either_appends_a_complete_line_to_the_access_file_or_leaves_the_file_unchanged(self) -> None:
        self.put(OPEN.strip())  # The file has no trailing newline.
        link = self.file + ".link"
        os.symlink(self.file, link)
        (token,) = self.made("ops", "-may", "admin", "-add", link)
        digest = hashlib.sha256(token.encode()).hexdigest()
        self.assertEqual(self.text(), f"{OPEN}ops  admin  *  sha256:{digest}\n")
        before = self.text()
        self.refused(1, "nothing was added: expected the same permission", "ops", "-may", "read", "-add", self.file)
        self.refused(1, "does not exist", "ops", "-may", "read", "-add", self.file + ".none")
        self.assertEqual(self.text(), before)
        self.put("")
        self.assertEqual(len(self.made("ops", "-may", "admin", "-add", self.file)), 1)
        self.assertRegex(self.text(), r"\Aops  admin  \*  sha256:\w+\n\Z")
        self.put(OPEN + "half a li")
        self.refused(1, "access: line 2: expected four columns", "ops", "-may", "read", "-add", self.file)
        self.assertEqual(self.text(), OPEN + "half a li")

    def test_a_world_readable_access_file_causes_a_warning(self) -> None:
        os.chmod(self.file, 0o644)
        done = oklog.run("token", "ops", "-may", "admin", "-add", self.file)
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"chmod 640", done.stderr)

    def test_invalid_arguments_are_rejected_with_a_reason(self) -> None:
        self.refused(2, "give one name for the token")
        self.refused(2, "give one name", "a", "b", "-may", "read")
        self.refused(2, "-may: expected a role", "a")
        self.refused(2, "-may: expected a role", "a", "-may", "node")
        self.refused(2, "invalid token name\\. Use up to 64 letters", "a b", "-may", "read")
        self.refused(2, "-topics: expected topic names such as web,db", "a", "-may", "read", "-topics", "a/b")
        self.refused(2, r"expected \* in the topics column, because an admin", "a", "-may", "admin", "-topics", "web")
        self.refused(2, "-limit: expected a rate in bytes per second", "a", "-may", "write", "-limit", "50")
        self.refused(2, "-until: the expiry time is in the past", "a", "-may", "read", "-until", "2020-01-01")
        self.refused(2, "-until: .* day and month .* are ambiguous", "a", "-may", "read", "-until", "06/07/2199")


class TheFormat(unittest.TestCase):
    def test_a_double_click_selects_the_whole_token(self) -> None:
        self.assertRegex(oklog.run("token", "a", "-may", "read").stdout.decode().split()[0], re.compile(r"\A\w+\Z"))


if __name__ == "__main__":
    unittest.main()
