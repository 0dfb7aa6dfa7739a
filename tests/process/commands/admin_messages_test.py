"""Tests that administrative commands explain common mistakes, and that their tables have headers on a terminal."""
import contextlib
import os
import pty
import re
import subprocess
import unittest

import oklog


def on_terminal(*args):
    """Runs oklog with a terminal as its standard output, and returns the lines that it printed."""
    ours, theirs = pty.openpty()
    with open(ours, "rb", buffering=0) as screen:
        try:
            subprocess.run([oklog.BIN, *args], stdout=theirs, env=oklog.environment(), timeout=oklog.PATIENCE, check=True)
        finally:
            os.close(theirs)
        text = b""
        with contextlib.suppress(OSError):  # Linux reports the end of a closed terminal as EIO.
            while part := screen.read(4096):
                text += part
    return text.decode().splitlines()


class Mistakes(oklog.Case):
    def keep_error(self, *words):
        done = oklog.run("keep", "-store", oklog.free_address(), *words)
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        return done.stderr.decode()

    def test_the_keep_command_suggests_the_disk_flag_if_a_retention_period_is_given_without_a_flag(self):
        error = self.keep_error("default", "30d")
        self.assertIn('"default" and "30d"', error)
        self.assertIn("`oklog retention default -disk 30d`", error)

    def test_the_keep_command_does_not_mistake_a_second_topic_for_a_retention_period(self):
        error = self.keep_error("web", "db")
        self.assertIn('"web" and "db"', error)
        self.assertNotIn("-disk", error)

    def test_the_token_command_shows_how_to_create_an_access_file_that_requires_a_token_from_every_client(self):
        path = os.path.join(self.where, "access")
        done = oklog.run("token", "ops", "-may", "admin", "-add", path)
        self.assertEqual((done.returncode, done.stdout), (1, b""))
        self.assertFalse(os.path.exists(path))
        (advice,) = re.findall(r"(?m)^ +(touch FILE.*)$", done.stderr.decode())
        subprocess.run(advice.replace("FILE", "access"), shell=True, cwd=self.where, check=True)
        token = self.make_token(path, "ops", "-may", "admin")
        node = self.node("-access", path).start()
        self.assertEqual(node.get("/-/keep")[0], 401)
        self.assertEqual(node.get("/-/keep", {"Authorization": "Bearer " + token})[0], 200)


class TableHeaders(oklog.Case):
    def setUp(self):
        super().setUp()
        self.store = self.node().start()

    def piped(self, verb, *args):
        done = oklog.run(verb, "-store", self.store.api, *args)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode().splitlines()

    def check_header(self, header, first_cell, verb, *args):
        """Checks that the table has a header when the output is a terminal, and has none when the output is a
        pipe."""
        rows = [line.split() for line in on_terminal(verb, "-store", self.store.api, *args)]
        self.assertIn(header.split(), rows)
        self.assertEqual(rows[rows.index(header.split()) + 1][0], first_cell)
        piped = [line.split() for line in self.piped(verb, *args)]
        self.assertNotIn(header.split(), piped)
        self.assertIn([first_cell], [row[:1] for row in piped])

    def test_the_alert_list_has_a_header_only_on_a_terminal(self):
        self.piped("alert", "add", "oom", "-q", "OutOfMemory", "-more-than", "0")
        self.store.forward(b"OutOfMemory\n")
        oklog.until(lambda: any(line.startswith("firing") for line in self.piped("alert", "show", "oom")), "the alert to fire")
        self.check_header("NAME STATE CONDITION QUERY NOTES", "oom", "alert", "list")
        self.check_header("STATE GROUP DURATION DETAILS", "firing", "alert", "show", "oom")

    def test_the_list_of_alert_receivers_has_a_header_only_on_a_terminal(self):
        allow = ("allow", "chat", "-notify", f"http://{oklog.free_address()}/hook", "-replace")
        self.check_header("NAME TOPICS DESTINATION", "chat", "alert", *allow)
        self.check_header("NAME TOPICS DESTINATION", "chat", "alert", "receivers")

    def test_the_list_of_managed_outputs_has_a_header_only_on_a_terminal(self):
        self.piped("standing", "add", "errors", "-q", "ERROR", f"http://{oklog.free_address()}/hook")
        self.check_header("NAME STATE PROGRESS DESTINATION QUERY", "errors", "standing", "list")
        self.check_header("VERSION SAVED BY RULE", "version", "standing", "show", "errors")


if __name__ == "__main__":
    unittest.main()
