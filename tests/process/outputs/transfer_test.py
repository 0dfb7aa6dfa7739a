"""Tests `oklog output run` and `oklog output`. Every matching line must reach the destination, even if a process is
killed."""
import json
import os
import random
import signal
import subprocess
import time
import unittest
import urllib.request

import oklog


def numbered(name, count, start=0):
    return b"".join(b"%s %d\n" % (name.encode(), i) for i in range(start, start + count))


class Transfer(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK, "-api", oklog.free_address()).start()
        self.out = os.path.join(self.where, "out.log")
        self.state = os.path.join(self.where, "state")

    def command(self, *args, to=None):
        return ["output", "run", "-store", self.n.api, "-state", self.state, *args, to or "file:" + self.out]

    def there(self):
        """Returns the lines that have arrived in the output file."""
        if not os.path.exists(self.out):
            return []
        with open(self.out, "rb") as f:
            return f.read().splitlines()

    def once(self, *args):
        return oklog.run(*self.command(*args, "-to", "now"))

    def until_there(self, count):
        oklog.until(lambda: len(self.there()) >= count, f"{count} lines in the file")

    def push_dated(self, ago, name, count):
        now = int(time.time() * 1000) - ago * 1000
        lines = "".join(json.dumps({"ts": now + i, "n": f"{name} {i}"}) + "\n" for i in range(count))
        urllib.request.urlopen(f"http://{self.n.api}/ingest/lines", lines.encode(), timeout=oklog.PATIENCE).close()

    def test_repeating_a_transfer_writes_each_matching_line_only_once(self):
        lines = numbered("ERROR", 1000) + numbered("fine", 1000)
        self.n.forward(lines)
        done = self.once("-q", "ERROR")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"transferred 1000 lines", done.stderr)
        self.assertEqual(self.there(), numbered("ERROR", 1000).splitlines())
        self.n.forward(numbered("ERROR", 10, 1000))
        done = self.once("-q", "ERROR")
        self.assertIn(b"transferred 10 lines", done.stderr)
        self.assertEqual(self.there(), numbered("ERROR", 1010).splitlines())
        again = self.once("-q", "ERROR", "-again")
        self.assertIn(b"transferred 1010 lines", again.stderr)

    def test_starting_a_transfer_again_deletes_its_progress_but_not_the_users_files_in_the_state_directory(self):
        self.n.forward(numbered("a", 10))
        self.once("-name", "docs")
        users = [os.path.join(self.state, "docs", name) for name in ("README", "notes.txt", "notes.1.bak", "BEGIN.old")]
        for path in users:
            with open(path, "w") as f:
                f.write("mine")
        self.assertIn(b"transferred 10 lines", self.once("-name", "docs", "-again").stderr)
        self.assertEqual([path for path in users if not os.path.exists(path)], [])

    def test_a_damaged_start_time_stops_the_transfer_until_it_is_deleted(self):
        def follow(count):
            self.n.forward(numbered("a", 10, count - 10))
            t = self.popen(*self.command("-name", "docs"), stderr=subprocess.DEVNULL)
            self.until_there(count)
            t.send_signal(signal.SIGINT)
            self.assertEqual(t.wait(oklog.PATIENCE), 0)

        follow(10)
        with open(os.path.join(self.state, "docs", "BEGIN"), "r+b") as f:
            f.write(b"3")
        self.assertIn(b"BEGIN is damaged. Delete it", oklog.run(*self.command("-name", "docs")).stderr)
        os.remove(f.name)
        follow(20)
        self.assertEqual(self.there(), numbered("a", 20).splitlines())

    def test_a_transfer_follows_new_lines_stops_cleanly_and_resumes(self):
        self.n.forward(numbered("a", 100))
        with open(os.path.join(self.where, "log"), "wb") as log:
            t = self.popen(*self.command(), stderr=log)
            self.until_there(100)
            self.n.forward(numbered("b", 100))
            self.until_there(200)
            t.send_signal(signal.SIGINT)
            self.assertEqual(t.wait(oklog.PATIENCE), 0)
            self.n.forward(numbered("c", 100))
            t = self.popen(*self.command(), stderr=log)
            self.until_there(300)
            # These timestamps are from before the transfer started, as if an agent had been offline.
            self.push_dated(1800, "late", 50)
            self.until_there(350)
            t.terminate()
            self.assertEqual(t.wait(oklog.PATIENCE), 0)
        self.assertEqual(len(set(self.there())), 350)
        self.assertEqual(len(self.there()), 350)

    def test_each_line_reaches_the_other_cluster_once_even_if_processes_are_killed(self):
        other = self.node(*oklog.QUICK, "-ingest.durable", oklog.free_address(), where=self.make("other")).start()
        to = "tcp://" + other.durable
        rng = random.Random(29)
        started = self.popen(*self.command(to=to), stderr=subprocess.DEVNULL)
        sent = 0
        for turn in range(9):
            self.n.forward(numbered("line", 2000, sent))
            sent += 2000
            time.sleep(rng.random() * 0.5)
            if turn % 3 == 0:
                started.kill()
                started.wait()
                started = self.popen(*self.command(to=to), stderr=subprocess.DEVNULL)
            elif turn % 3 == 1:
                self.n.kill()
                self.n.start()
            else:
                other.kill()
                other.start()
        wanted = sorted(numbered("line", sent).splitlines())
        oklog.until(lambda: int(other.lines("-c") or 0) >= sent, "all lines at the other cluster")
        self.assertEqual(sorted(other.lines().splitlines()), wanted)

    def make(self, name):
        path = os.path.join(self.where, name)
        os.makedirs(path)
        return path

    def test_invalid_arguments_are_reported_immediately(self):
        for args, said in ((["-q", "x"], b"specify one destination"),
                           (["smtp://x"], b""),
                           (["-regex", "-q", "(", "file:/tmp/x"], b"-q"),
                           (["-set", "token.file", "https://x/"], b"NAME=VALUE"),
                           (["-from", "now", "-to", "1h", "file:/tmp/x"], b"-to")):
            done = oklog.run("output", "run", "-store", self.n.api, "-state", self.state, *args)
            self.assertEqual(done.returncode, 2, (args, done.stderr))
            self.assertIn(said, done.stderr)


class Standing(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()

    def standing(self, *args, code=0):
        done = oklog.run("output", "-store", self.n.api, *args)
        self.assertEqual(done.returncode, code, done.stderr)
        return (done.stdout + done.stderr).decode()

    def test_a_managed_output_runs_until_it_is_paused_or_removed(self):
        out = os.path.join(self.where, "out.log")

        def there():
            if not os.path.exists(out):
                return 0
            with open(out, "rb") as f:
                return f.read().count(b"\n")

        self.n.forward(numbered("ERROR", 50) + numbered("fine", 50))
        self.assertIn("errors", self.standing("add", "errors", "-from", "1h", "-q", "ERROR", "file:" + out))
        oklog.until(lambda: there() == 50, "what was stored")
        self.n.forward(numbered("ERROR", 50, 50))
        oklog.until(lambda: there() == 100, "what came in")
        oklog.until(lambda: "up to date" in self.standing("list"), "a list that says so")
        oklog.until(lambda: "100 lines" in self.standing("show", "errors"), "the count")
        shown = self.standing("show", "errors")
        for word in ("q=ERROR", "file:", "running", "version 1"):
            self.assertIn(word, shown)
        self.standing("pause", "errors")
        oklog.until(lambda: "paused" in self.standing("list"), "the pause")
        self.n.forward(numbered("ERROR", 50, 100))
        self.assertRegex(self.standing("list"), r"errors +paused +lag unknown ")
        self.assertIn("/s, lag unknown\n", self.standing("show", "errors"))
        self.n.stop()
        self.n.start()
        self.standing("resume", "errors")
        oklog.until(lambda: there() >= 150, "what came in meanwhile")
        self.standing("remove", "errors")
        self.standing("show", "errors", code=1)
        self.assertEqual(there(), 150)

    def test_invalid_arguments_are_refused_immediately(self):
        self.standing("add", "x", "smtp://nowhere", code=2)
        self.standing("add", "x", "-regex", "-q", "(", "file:/tmp/x", code=2)
        self.standing("add", "no/name", "file:/tmp/x", code=2)
        self.standing("show", "nobody", code=1)
        self.standing("frobnicate", code=2)


if __name__ == "__main__":
    unittest.main()
