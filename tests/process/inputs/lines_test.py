"""Tests POST /ingest/lines using curl, and tests masking in both a node and `oklog forward`."""
import gzip
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import threading
import unittest

import oklog
from tour import pattern_of, read_tour

TOP = pathlib.Path(__file__).resolve().parents[3]


@unittest.skipUnless(shutil.which("curl"), "curl is not installed")
class Lines(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()

    def curl(self, *args, stdin=b""):
        """Sends a request with curl and returns curl's output."""
        url = next((a for a in args if a.startswith("?")), "")
        rest = [a for a in args if not a.startswith("?")]
        command = ["curl", "-sS", "--max-time", str(oklog.PATIENCE), *rest, f"http://{self.n.api}/ingest/lines{url}"]
        done = subprocess.run(command, input=stdin, stdout=subprocess.PIPE, check=True)
        return done.stdout.decode()

    def test_the_examples_in_the_manual_work(self):
        steps = read_tour((TOP / "docs/shippers.md").read_text(), "lines")
        self.assertGreater(len(steps), 4, "the tour is gone")
        for command, expected in steps:
            told = re.sub(r"\bcurl\b", "curl -sS", command.replace("localhost:7650", self.n.api))
            done = subprocess.run(["bash", "-c", told], cwd=self.where, stdout=subprocess.PIPE, text=True, check=True)
            self.assertRegex(done.stdout, pattern_of(expected), command)
        self.assertEqual(self.n.lines("-topic", "shop", "-where", "env=prod"), b"GET /tea 200\nGET /cup 404\n")

    def test_every_byte_is_stored_unchanged(self):
        sent = b"".join(b"%d caf\xe9 \x00\x1b[1m \xf0\x9f\x8d\xb5 \t\n" % i for i in range(20_000))
        sent += b"\n" + b"x" * 3_000_000 + b"\nlast"
        file = os.path.join(self.where, "odd.log")
        pathlib.Path(file).write_bytes(sent)
        self.assertEqual(self.curl("--data-binary", "@" + file, "?topic=a"), "20003\n")
        self.assertEqual(self.curl("-T", "-", "?topic=b", stdin=sent), "20003\n")  # This uses chunked encoding.
        packed = gzip.compress(sent)
        self.assertEqual(self.curl("-H", "Content-Encoding: gzip", "--data-binary", "@-", "?topic=c", stdin=packed), "20003\n")
        for topic in "abc":
            found = self.n.lines("-topic", topic)
            self.assertEqual(found.replace(b"\n", b""), sent.replace(b"\n", b""), topic)

    def test_latin_1_is_converted_if_the_request_declares_that_charset(self):
        latin = ("-H", 'Content-Type: text/plain; Charset="ISO-8859-1"', "--data-binary", "@-")
        text = "café 5 €\n"
        for topic, body in (("a", text.encode("cp1252")), ("b", gzip.compress(text.encode("cp1252"))), ("c", text.encode())):
            self.assertEqual(self.curl(*latin, "?topic=" + topic, stdin=body), "1\n")
            self.assertEqual(self.n.lines("-topic", topic), text.encode())

    def test_invalid_requests_are_rejected_with_a_reason(self):
        for args, stdin, said in (
                (("?topic=a%20b",), b"x", "topic"), (("?ack=soon",), b"x", "fast, durable or replicated"),
                (("?label.=x",), b"x", "label.NAME"),
                (("-H", "Content-Encoding: br"), b"x", "gzip, deflate, zlib, zstd, snappy or lz4"),
                ((), b"BZh91AY&SYxxxx", "bzip2"),
                (("-H", "Content-Encoding: gzip"), b"x", "damaged"), (("?when=now&%3Cb%3E=1",), b"x", "when, ?b?"),
                ((), b"[{'a': 1}, {'a': 2}]", "entry 2 was refused: not a valid JSON object"),
                (("?format=json",), b"[{'a': 1}]", '"refused":1')):
            answer = self.curl("-w", "%{http_code}", "--data-binary", "@-", *args, stdin=stdin)
            self.assertIn(said, answer)
            self.assertRegex(answer, r"4\d\d$")
        self.assertEqual(self.n.lines(), b"")
        for body in (b"[]", b""):
            self.assertEqual(self.curl("-w", "%{http_code}", "--data-binary", "@-", stdin=body), "0\n200")

    def test_acknowledged_lines_survive_when_the_node_is_killed(self):
        answered, stop = [], threading.Event()

        def push():
            for i in range(1_000_000):
                if stop.is_set():
                    return
                done = subprocess.run(["curl", "-sf", "--data-binary", f"line {i} a\nline {i} b\n", f"http://{api}/ingest/lines"],
                                      stdout=subprocess.PIPE)
                if done.returncode == 0:
                    answered.append(i)

        api = self.n.api
        pusher = threading.Thread(target=push)
        pusher.start()
        try:
            oklog.until(lambda: len(answered) > 20, "some answers")
        finally:
            self.n.kill()
            stop.set()
            pusher.join()
        self.n.start()
        found = self.n.lines().decode().splitlines()
        wanted = {f"line {i} {which}" for i in answered for which in "ab"}
        self.assertLessEqual(wanted, set(found))
        self.assertEqual(len(found), len(set(found)))


class Masks(oklog.Case):
    CARD = r"\b\d(?:[ -]?\d){12,15}\b"

    def test_oklog_forward_masks_sensitive_text_before_it_writes_lines_to_its_spool(self):
        n = self.node(*oklog.QUICK).start()
        file = os.path.join(self.where, "shop.log")
        pathlib.Path(file).write_text("paid 4111 1111 1111 1111 ok\n\x1b[31mred\x1b[0m\n")
        spool = os.path.join(self.where, "spool")
        flags = ("-mask", self.CARD, "-strip-color", "-spool", spool)
        n.forward(pathlib.Path(file).read_bytes(), *flags)
        self.assertEqual(n.lines(), b"paid *** ok\nred\n")

    def test_the_masking_examples_in_the_manual_leave_timestamps_and_other_fields_unchanged(self):
        manual = (TOP / "docs/agent.md").read_text()
        example = next(line for line in manual.splitlines() if line.startswith("oklog ingeststore -strip-color"))
        n = self.node(*oklog.QUICK, *shlex.split(example)[2:]).start()
        times = b'{"status":502,"ms":1797811474123,"us":1797811474123456,"day":"20261220101010","at":"10:10:10.423456789"}\n'
        cards = b'{"status":502,"card":4111111111111111,"token":null,"msg":"3782 822463 10005 or 5500-0000-0000-0004"}\n'
        n.forward(times + cards)
        self.assertEqual(n.lines(), times + b'{"status":502,"card":"***","token":"**","msg":"*** or ***"}\n')
        self.assertEqual(n.lines("-c", "-where", "status=502"), b"2\n")

    def test_an_invalid_regex_is_reported_on_startup(self):
        wrong = ("-mask", "fine", "-mask", "a(b")
        n = self.node(*oklog.QUICK).start()
        sender = oklog.run("forward", *wrong, "tcp://" + n.fast)
        there = os.path.join(self.where, "other")
        os.mkdir(there)
        other = self.node(*wrong, where=there)
        other.spawn()
        for code, said in ((sender.returncode, sender.stderr.decode()), (other.wait(), other.log())):
            self.assertNotEqual(code, 0)
            self.assertIn("a(b", said)
            self.assertIn("missing closing )", said)


if __name__ == "__main__":
    unittest.main()
