"""`oklog query` beside grep and tail, on the same lines: patterns, context, first and last, counts, colours, following."""
import http.server
import json
import os
import pty
import random
import re
import subprocess
import tempfile
import threading
import unittest

import oklog


def grep(lines, *flags):
    """What GNU grep prints of the lines."""
    env = {**os.environ, "LC_ALL": "C.UTF-8"}
    return subprocess.run(["grep", *flags], input=lines, stdout=subprocess.PIPE, env=env, check=False).stdout


def some_lines(count, seed=1):
    draw = random.Random(seed)
    words = ["error", "Error", "ERROR", "warn", "tea", "coffee", "GET", "POST", "404", "500", "a.b", "axb", "", "żółć", "ŻÓŁĆ"]
    return b"".join((" ".join(draw.choice(words) for _ in range(draw.randrange(1, 6))) + f" {i}\n").encode() for i in range(count))


LINES = some_lines(400)


class AgainstGrep(oklog.Case):
    @classmethod
    def setUpClass(cls):
        cls.shared = oklog.Case()
        cls.shared.setUp()
        cls.n = cls.shared.node().start()
        cls.n.forward(LINES)

    @classmethod
    def tearDownClass(cls):
        cls.shared.doCleanups()

    def same(self, ours, theirs):
        found = grep(LINES, *theirs)
        done = self.n.query("-from", "1h", *ours)
        self.assertEqual(done.stdout.decode(), found.decode(), (ours, theirs))
        self.assertEqual((done.returncode, done.stderr), (0 if found not in (b"", b"0\n") else 1, b""), ours)
        return found

    def test_patterns(self):
        for ours, theirs in ((["-q", "tea"], ["-F", "tea"]),
                             (["tea"], ["-F", "tea"]),
                             (["-q", "tea\n404"], ["-F", "tea\n404"]),
                             (["-q", "a.b"], ["-F", "a.b"]),
                             (["-regex", "-q", "a.b"], ["-E", "a.b"]),
                             (["-i", "-q", "error"], ["-Fi", "error"]),
                             (["-i", "-q", "żółć"], ["-Fi", "żółć"]),
                             (["-i", "-regex", "-q", "^e"], ["-Ei", "^e"]),
                             (["-q", "tea", "-q", "404"], ["-F", "-e", "tea", "-e", "404"]),
                             (["-regex", "-q", "^warn", "-q", "7$"], ["-E", "-e", "^warn", "-e", "7$"]),
                             (["-invert", "-q", "tea"], ["-Fv", "tea"]),
                             (["-i", "-invert", "-q", "error", "-q", "tea"], ["-Fiv", "-e", "error", "-e", "tea"]),
                             (["-c", "-q", "tea"], ["-Fc", "tea"]),
                             (["-ciq", "error"], ["-Fci", "error"]),
                             (["-c", "-invert", "-q", "tea"], ["-Fcv", "tea"]),
                             (["-m", "7", "-q", "tea"], ["-F", "-m7", "tea"]),
                             (["-m1", "-q", "399"], ["-F", "-m1", "399"]),
                             (["-q", "nowhere"], ["-F", "nowhere"])):
            self.same(ours, theirs)

    def test_context_is_greps(self):
        for ours, theirs in ((["-A", "2"], ["-A2"]), (["-B3"], ["-B3"]), (["-C", "1"], ["-C1"]), (["-A1", "-B", "4"], ["-A1", "-B4"]),
                             (["-iC2"], ["-iC2"]), (["-C2", "-A0"], ["-C2", "-A0"]), (["-context", "all", "-C2"], ["-C2"])):
            for pattern in ("POST 500", "ŻÓŁĆ tea", "399", " 0", "nowhere"):
                self.same([*ours, "-q", pattern], [*theirs, "-F", pattern])
        self.same(["-C1", "-invert", "-regex", "-q", "[a-zA-Z0]"], ["-C1", "-vE", "[a-zA-Z0]"])

    def test_a_limit_counts_the_matches_of_all_streams(self):
        n = self.node().start()
        with oklog.connect(n.durable) as a:
            for line, to in ((b"x a1\n", a), (b"x b1\n", None), (b"x a2\n", a)):
                to.sendall(line) if to else oklog.send(n.durable, line)
                oklog.until(lambda: line in n.lines(), line)
        shown = n.lines("-m", "2", "-A", "1", "-q", "x")
        self.assertIn(b"x a1\n", shown)
        self.assertIn(b"x b1\n", shown)

    def test_the_last_are_tails(self):
        for n in (1, 5, 100000):
            for pattern in ("tea", "GET", "nowhere"):
                found = b"".join(grep(LINES, "-F", pattern).splitlines(keepends=True)[-n:])
                self.assertEqual(self.n.lines("-n", str(n), "-q", pattern), found)
                backwards = b"".join(reversed(found.splitlines(keepends=True)))
                self.assertEqual(self.n.lines("-n", str(n), "-order", "desc", "-q", pattern), backwards)
        every = self.n.lines("-order", "desc")
        self.assertEqual(every, b"".join(reversed(LINES.splitlines(keepends=True))))
        wide = self.n.lines("-n2", "-C1", "-q", "tea")
        hits = [i for i, line in enumerate(LINES.splitlines()) if b"tea" in line][-2:]
        shown = grep(b"".join(LINES.splitlines(keepends=True)[hits[0] - 1:]), "-C1", "-F", "tea")
        self.assertEqual(wide, shown)

    def test_json_says_what_is_context(self):
        lines = [json.loads(line) for line in self.n.lines("-o", "json", "-C1", "-m2", "-q", "POST 500").splitlines()]
        self.assertEqual([line["line"] for line in lines if "context" not in line],
                         grep(LINES, "-F", "-m2", "POST 500").decode().splitlines())
        self.assertTrue(all(line.get("context", True) is True for line in lines))
        self.assertGreater(len(lines), 2)
        last = [json.loads(line)["line"] for line in self.n.lines("-o", "json", "-n3", "-q", "tea").splitlines()]
        self.assertEqual(last, grep(LINES, "-F", "tea").decode().splitlines()[-3:])

    def test_prefixes_tell_context_apart(self):
        text = self.n.lines("-ulid", "-C1", "-m1", "-q", "POST 500").decode()
        self.assertEqual([line[26] for line in text.splitlines()].count(" "), 1)
        self.assertEqual(re.sub(r"(?m)^[0-9A-Z]{26}[ -]", "", text).encode(), self.n.lines("-C1", "-m1", "-q", "POST 500"))

    def test_colors_are_greps(self):
        for ours, theirs in ((["-q", "tea"], ["-F", "tea"]), (["-i", "-q", "error"], ["-Fi", "error"]),
                             (["-regex", "-q", "[45]0[04]"], ["-E", "[45]0[04]"]), (["-q", "tea", "-q", "GET"], ["-Fe", "tea", "-e", "GET"]),
                             (["-C1", "-q", "POST 500"], ["-C1", "-F", "POST 500"]), (["-invert", "-q", "e"], ["-Fv", "e"])):
            colored = grep(LINES, "--color=always", *theirs)
            self.assertEqual(self.n.lines("-color", "always", *ours), colored, ours)
            self.assertNotIn(b"\x1b", self.n.lines(*ours))

    def test_what_cannot_go_together_is_a_sentence_and_code_2(self):
        for flags, about in ((["-n", "3", "-m", "3"], "-n"), (["-c", "-A", "1"], "-c"), (["-c", "-n", "1"], "-c"), (["-f", "-c"], "-f"),
                             (["-f", "-to", "now"], "-f"), (["-f", "-C", "1"], "-f"),
                             (["-f", "-order", "desc"], "-f"), (["-order", "desc", "-A", "1"], "-order"), (["-order", "up"], "-order"),
                             (["-context", "all"], "-context"), (["-context", "some", "-A1"], "-context"), (["-m", "0"], "-m"),
                             (["-n", "0"], "-n"), (["-m", "-1"], "-m"), (["-A", "1001"], "-A"), (["-color", "red"], "-color"),
                             (["-o", "xml"], "-o"), (["-f", "-nocopy"], "-f"), (["-regex", "-q", "a", "-q", "("], "-q")):
            done = self.n.query(*flags)
            self.assertEqual((done.returncode, done.stdout), (2, b""), flags)
            self.assertRegex(done.stderr.decode(), rf"\Aoklog query: {about}: [^\n]+\n\Z", flags)

    def test_explain_is_a_table_on_stderr(self):
        done = self.n.query("-explain", "-q", "tea")
        self.assertEqual((done.returncode, done.stdout), (0, grep(LINES, "-F", "tea")))
        self.assertRegex(done.stderr.decode(), r"\Ablocks +\d+  considered, in \d+ segment\(s\) on 1 node\(s\)\n( . [^\n]+\n){5,6}bytes [^\n]+\n"
                                               r"time [^\n]+\nrecords +\d+  coverage full, 0 error\(s\)\n"
                                               r"plan +return all matching line\(s\)\n( [^\n]+\n)+"
                                               r"shortcut [^\n]+\n( [a-z-]+ +\d[^\n]+\n)+(also used [^\n]+\n( [^\n]+\n)*)?\Z")
        found = int(re.search(r"records +(\d+)", done.stderr.decode()).group(1))
        self.assertEqual(found, len(grep(LINES, "-F", "tea").splitlines()))


class Partial(oklog.Case):
    def test_allow_partial_keeps_the_warning_and_changes_the_code(self):
        n = self.node()
        n.start()
        n.forward(b"yes\n")
        n.stop()
        quarantine = os.path.join(self.where, "store", "quarantine")
        os.makedirs(quarantine, exist_ok=True)
        with open(os.path.join(quarantine, "bad"), "wb") as f:
            f.write(b"bad")
        n.start()
        for flags, code, out in (([], 3, b"yes\n"), (["-allow-partial"], 0, b"yes\n"), (["-allow-partial", "-q", "no"], 1, b""),
                                 (["-n", "1"], 3, b"yes\n"), (["-n", "1", "-allow-partial"], 0, b"yes\n")):
            done = n.query(*flags)
            self.assertEqual((done.returncode, done.stdout), (code, out), flags)
            self.assertIn(b"the result is partial", done.stderr)


    def test_an_answer_whose_end_did_not_come_through_is_partial(self):
        class Proxy(http.server.BaseHTTPRequestHandler):  # one that drops trailers
            def do_GET(self):
                self.send_response(200)
                self.send_header("X-Oklog-Coverage", "full")
                self.end_headers()
                self.wfile.write(b"01CQ0000000000000000000000 yes\n")

            def log_message(self, *_):
                pass

        with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            done = oklog.run("query", "-store", f"127.0.0.1:{server.server_port}", "-q", "yes")
            server.shutdown()
        self.assertEqual((done.returncode, done.stdout), (3, b"yes\n"), done.stderr)
        self.assertIn(b"drops HTTP trailers", done.stderr)


class Slow(oklog.Case):
    def test_a_long_search_shows_that_it_goes_on_and_leaves_nothing_of_that(self):
        told = threading.Event()

        class Store(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                told.wait(oklog.PATIENCE)
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_):
                pass

        terminal, theirs = pty.openpty()
        self.addCleanup(os.close, terminal)
        with http.server.HTTPServer(("127.0.0.1", 0), Store) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            query = self.popen("query", "-store", f"127.0.0.1:{server.server_port}", stdout=subprocess.PIPE, stderr=theirs)
            os.close(theirs)
            said = b""
            while b"searching, " not in said:
                said += os.read(terminal, 1000)
            told.set()
            self.assertEqual(query.wait(oklog.PATIENCE), 3)
            server.shutdown()
        said += os.read(terminal, 10000)
        self.assertIn(b"\r\x1b[Koklog query: ", said)
        self.assertEqual(query.stdout.read(), b"")


class Following(oklog.Case):
    def reader(self, process):
        """The lines that come out, as they come."""
        lines = []
        thread = threading.Thread(target=lambda: lines.extend(iter(process.stdout.readline, b"")), daemon=True)
        thread.start()
        return lines

    def follow(self, n, *flags):
        p = self.popen("query", "-store", n.api, "-f", *flags, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        return p, self.reader(p)

    def test_history_then_what_comes_each_once(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(b"".join(b"old %d\n" % i for i in range(50)))
        everything, all_lines = self.follow(n)
        last, last_lines = self.follow(n, "-n", "3", "-q", "7")
        fresh, fresh_lines = self.follow(n, "-n0")
        middle = n.lines("-ulid", "-q", "old 20").split()[0].decode()
        since, since_lines = self.follow(n, "-from", middle)
        oklog.until(lambda: n.metric("oklog_store_streams") == 4, "four streams")
        for i in range(30):
            n.forward(b"new %d\n" % i)
        wanted = [b"old %d\n" % i for i in range(50)] + [b"new %d\n" % i for i in range(30)]
        oklog.until(lambda: len(all_lines) >= 80 and len(last_lines) >= 6 and len(fresh_lines) >= 30 and len(since_lines) >= 60, "the lines")
        for p in (everything, last, fresh, since):
            p.terminate()
            self.assertEqual(p.wait(oklog.PATIENCE), 0)
            self.assertEqual(p.stderr.read(), b"")
        self.assertEqual(all_lines, wanted)
        self.assertEqual(last_lines, [b"old 27\n", b"old 37\n", b"old 47\n", b"new 7\n", b"new 17\n", b"new 27\n"])
        self.assertEqual(fresh_lines, wanted[50:])
        self.assertEqual(since_lines, wanted[20:])

    def test_it_ends_when_nobody_reads_what_is_stored(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(b"".join(b"old %d\n" % i for i in range(100000)))
        p = self.popen("query", "-store", n.api, "-f", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.assertEqual(p.stdout.readline(), b"old 0\n")
        p.stdout.close()
        self.assertEqual(p.wait(oklog.PATIENCE), 0)

    def test_a_break_loses_nothing_and_shows_nothing_twice(self):
        n = self.node(*oklog.QUICK, "-api", oklog.free_address()).start()
        p, lines = self.follow(n, "-q", "line")
        sent = []
        for round_ in range(3):
            for i in range(20):
                sent.append(b"line %d.%d\n" % (round_, i))
                n.forward(sent[-1])
            oklog.until(lambda: len(lines) >= len(sent) - 5, "most of them")
            sent.append(b"line before the break %d\n" % round_)
            n.forward(sent[-1])
            n.kill()
            n.start()
        sent.append(b"line at the end\n")
        n.forward(sent[-1])
        oklog.until(lambda: sent[-1] in lines, "the last line")
        p.terminate()
        self.assertEqual(p.wait(oklog.PATIENCE), 0)
        self.assertEqual(sorted(lines), sorted(sent))
        self.assertEqual(len(set(lines)), len(lines))
        said = p.stderr.read().decode()
        self.assertEqual(said.count("Reconnecting"), 3, said)
        self.assertEqual(said.count("following new lines again"), 3, said)
        self.assertNotIn("a different node", said)

    def test_it_warns_if_an_unrelated_node_takes_the_address(self):
        address = oklog.free_address()
        n = self.node(*oklog.QUICK, "-api", address).start()
        p, lines = self.follow(n, "-q", "line")
        oklog.until(lambda: n.metric("oklog_store_streams") == 1, "the stream")
        n.forward(b"our line\n")
        oklog.until(lambda: lines, "the first line")
        n.kill()
        stranger = self.node(*oklog.QUICK, "-api", address, where=tempfile.mkdtemp(dir=self.where)).start()
        stranger.forward(b"their line\n")
        oklog.until(lambda: b"their line\n" in lines, "the other node's line")
        p.terminate()
        self.assertEqual(p.stderr.read().decode().count("may come from another cluster"), 1)

    def test_a_break_in_what_is_stored_loses_nothing_either(self):
        n = self.node(*oklog.QUICK, "-api", oklog.free_address()).start()
        sent = [b"%d %s\n" % (i, b"x" * 2000) for i in range(20000)]  # more than a connection holds
        n.forward(b"".join(sent))
        p = self.popen("query", "-store", n.api, "-f", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        first = p.stdout.readline()
        n.kill()
        n.start()
        lines = self.reader(p)
        oklog.until(lambda: len(lines) >= len(sent) - 1, "all lines")
        p.terminate()
        self.assertEqual(p.wait(oklog.PATIENCE), 0)
        self.assertEqual([first, *lines], sent)
        self.assertRegex(p.stderr.read().decode(), "the response was interrupted.*The output is incomplete")

    def test_a_store_that_cannot_be_reached_at_all_is_an_error(self):
        port = oklog.free_port()
        done = oklog.run("query", "-f", "-store", f"127.0.0.1:{port}")
        self.assertEqual((done.returncode, done.stdout), (2, b""))

    def test_a_closed_output_ends_it(self):
        n = self.node().start()
        n.forward(b"one\n")
        p = self.popen("query", "-store", n.api, "-f", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        self.assertEqual(p.stdout.readline(), b"one\n")
        p.stdout.close()
        oklog.until(lambda: oklog.send(n.fast, b"x\n") == b"" and p.poll() is not None, "its end")
        self.assertEqual((p.returncode, p.stderr.read()), (0, b""))

    def test_stream_takes_the_same_patterns(self):
        n = self.node().start()
        s = self.popen("stream", "-store", n.api, "-i", "-q", "TEA", "-q", "milk", "-color", "always", stdout=subprocess.PIPE)
        oklog.until(lambda: n.metric("oklog_store_streams") == 1, "the stream")
        n.forward(b"no\nTea and milk\n")
        self.assertEqual(s.stdout.readline(), b"\x1b[01;31m\x1b[KTea\x1b[m\x1b[K and \x1b[01;31m\x1b[Kmilk\x1b[m\x1b[K\n")


if __name__ == "__main__":
    unittest.main()
