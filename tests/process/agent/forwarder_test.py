"""Tests that `oklog forward` delivers every line exactly once when ingesters freeze, crash or run out of disk
space."""
import contextlib
import json
import os
import re
import signal
import subprocess
import threading
import time
import unittest
import urllib.request

import member
import oklog
import small_disk_test


def line(i):
    return b"%08d GET /tea HTTP/1.1 200 %s\n" % (i, b"x" * 60)


class Typist(threading.Thread):
    """Writes `rate` numbered lines per second to a pipe until end() is called."""

    def __init__(self, pipe, rate):
        super().__init__(daemon=True)
        self.pipe, self.rate = pipe, rate
        self.over = threading.Event()
        self.lines = 0

    def run(self):
        begun = time.monotonic()
        while not self.over.wait(0.01):
            due = int((time.monotonic() - begun) * self.rate)
            try:
                self.pipe.write(b"".join(line(i) for i in range(self.lines, due)))
                self.pipe.flush()
            except (OSError, ValueError):  # The test has ended.
                return
            self.lines = due

    def end(self):
        self.over.set()
        self.join(oklog.PATIENCE)
        self.pipe.close()


class Forwarder(member.Case):
    def forwarder(self, *args):
        """Starts a forwarder and returns (process, API address)."""
        file = os.path.join(self.where, f"forward{len(os.listdir(self.where))}.json")
        process = self.popen("forward", "-api", "127.0.0.1:0", "-addr.file", file, *args, stdin=subprocess.PIPE,
                             stderr=subprocess.PIPE)
        oklog.until(lambda: os.path.exists(file), "the forwarder's address")
        with open(file) as f:
            return process, json.load(f)["api"]

    def session_at(self, api):
        """Returns the address of the ingester that the forwarder is connected to, or None."""
        done = oklog.run("status", "-agent", api, "-json")
        sessions = json.loads(done.stdout)["sessions"]
        return sessions[0].get("address") if sessions else None

    def check_lines(self, node, count):
        wanted = b"".join(line(i) for i in range(count))
        oklog.until(lambda: node.query("-c", "-from", "1h").stdout.strip() == b"%d" % count, f"{count} lines")
        self.assertEqual(b"".join(sorted(node.lines("-from", "1h").splitlines(keepends=True))), wanted)

    def freeze_one(self, rate):
        nodes = self.group("ingeststore", "ingeststore", "ingeststore")
        process, api = self.forwarder(nodes[0].durable)
        typist = Typist(process.stdin, rate)
        typist.start()
        at = oklog.until(lambda: self.session_at(api), "a session")
        taker = next(n for n in nodes if n.durable == at)
        oklog.until(lambda: typist.lines > rate, "a second of lines")
        taker.process.send_signal(signal.SIGSTOP)
        try:
            oklog.until(lambda: self.session_at(api) not in (None, at), "another ingester")
            seen = typist.lines
            oklog.until(lambda: typist.lines > seen + 2 * rate, "two more seconds of lines")
            typist.end()
            self.assertEqual(process.wait(oklog.PATIENCE), 0, process.stderr.read())
        except AssertionError as failed:
            process.kill()
            logs = [process.stderr.read().decode(errors="replace"), *(n.log() for n in nodes)]
            raise AssertionError("\n".join([str(failed), *logs])) from None
        finally:
            taker.process.send_signal(signal.SIGCONT)
        self.check_lines(nodes[0], typist.lines)

    def test_no_line_is_lost_when_an_ingester_freezes_at_500_lines_per_second(self):
        self.freeze_one(500)

    def test_no_line_is_lost_when_an_ingester_freezes_at_20000_lines_per_second(self):
        self.freeze_one(20000)

    def test_a_rate_limit_on_one_file_does_not_delay_other_files_and_is_shown_in_the_status(self):
        n = self.node().start()
        noisy, quiet, config = (os.path.join(self.where, name) for name in ("noisy.log", "quiet.log", "agent.yaml"))
        with open(noisy, "wb") as f:
            f.writelines(line(i) for i in range(50_000))
        with open(config, "w") as f:
            f.write(f"inputs: [{{path: {noisy}, limit: 200kB}}, {{path: {quiet}}}]")
        _, api = self.forwarder("-config", config, "-spool", os.path.join(self.where, "spool"), n.durable)
        counted = re.escape(f'oklog_input_held_back_bytes_total{{source="{noisy}"}} ') + "[1-9]"
        oklog.until(lambda: re.search(counted, urllib.request.urlopen(f"http://{api}/metrics").read().decode()), "the limit")
        with open(quiet, "wb") as f:
            f.write(b"tea\n")
        oklog.until(lambda: n.lines("-where", "source=" + quiet) == b"tea\n", "the quiet file")
        screen = oklog.run("status", "-agent", api).stdout.decode()
        self.assertRegex(screen, rf"(?m)^INPUT .*  HELD BACK  DROPPED\n{noisy} .*  [1-9]\S* \w?B +0\n{quiet} +1 .*  0 B +0$")
        self.assertLess(int(n.lines("-c")), 50_000)

    def test_the_time_and_zone_flags_set_the_timestamps_when_a_file_is_forwarded_as_an_argument(self):
        node = self.group("ingeststore")[0]
        log = os.path.join(self.where, "old.log")
        then = time.gmtime(time.time() - 2 * 86400)  # Two days ago is still within the retention period.
        day, dotted = time.strftime("%Y-%m-%d", then), time.strftime("%d.%m.%Y", then)
        with open(log, "w", encoding="utf-8-sig") as f:
            f.write(f"{day} 14:03:01,123 ERROR db3\n  at main\n{dotted} 14:03:02 done\n")
        for flags in (["-time", "line", "-zone", "+01:00", "-prefix", "dated"], ["-prefix", "now"]):
            done = oklog.run("forward", *flags, log, node.durable)
            self.assertEqual((done.returncode, done.stderr), (0, b""))
        dated = node.query("-from", day, "-to", day, "-time", "").stdout.decode().splitlines()
        self.assertEqual(len(dated), 3, dated)
        self.assertEqual([row.split(" dated ")[1] for row in dated],
                         [f"{day} 14:03:01,123 ERROR db3", "  at main", f"{dotted} 14:03:02 done"])
        found = node.query("-from", f"{day}T13:03:01.123Z", "-to", f"{day}T13:03:01.123Z", "-c", "").stdout
        self.assertEqual(found.strip(), b"2")
        self.assertEqual(node.query("-from", "5m", "-c", "now").stdout.strip(), b"3")
        refused = oklog.run("forward", "-zone", "UTC", log, node.durable)
        self.assertEqual(refused.returncode, 2, refused.stderr)
        self.assertIn(b"-time line", refused.stderr)

    def test_the_forwarder_status_shows_the_ingester_address_and_the_number_of_lines(self):
        n = self.node().start()
        process, api = self.forwarder(n.durable)
        process.stdin.write(b"one\ntwo\n")
        process.stdin.flush()
        oklog.until(lambda: n.lines() == b"one\ntwo\n", "the lines")
        done = oklog.run("status", "-agent", api)
        self.assertEqual(done.returncode, 0, done)
        self.assertRegex(done.stdout.decode(), rf"Ingester: +{n.durable}.*\n(.*\n)*standard input +2 ")
        process.stdin.close()
        self.assertEqual(process.wait(oklog.PATIENCE), 0)
        self.assertEqual(process.stderr.read().count(b"\n"), 1)  # The only log line gives the API address.


class FullDisk(small_disk_test.SmallDisk):
    """Reuses the helpers of SmallDisk. load_tests() leaves out the inherited tests, which run in their own file."""

    def fill(self):
        """Fills the disk completely, even though the node is writing to it at the same time."""
        with open(self.ballast, "wb", buffering=0) as f, contextlib.suppress(OSError):
            while True:
                f.write(bytes(4096))

    def test_no_line_is_lost_when_an_ingester_restarts_on_a_full_disk(self):
        # Use member.Member so that the node has the same address after a restart.
        flags = ("-disk.reserve", "1", "-ingest.segment-flush-size", str(1 << 18), *oklog.QUICK)
        full = member.Member(self.disk, 0, 1, flags=flags)
        full.log_path = os.path.join(self.where, "node.log")
        full.address_file = os.path.join(self.where, "addresses.json")
        self.addCleanup(full.kill)
        full.start()
        process = self.popen("forward", full.durable, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL)
        typist = Typist(process.stdin, 20000)
        typist.start()
        oklog.until(lambda: typist.lines > 20000, "a second of lines")
        self.fill()
        full.kill()
        full.start()
        seen = typist.lines
        oklog.until(lambda: full.get("/-/ready")[0] == 503, "the node's word that it cannot write")
        os.remove(self.ballast)
        oklog.until(lambda: typist.lines > seen, "lines again")
        typist.end()
        self.assertEqual(process.wait(oklog.PATIENCE), 0)
        Forwarder.check_lines(self, full, typist.lines)


def load_tests(loader, _tests, _pattern):
    suite = unittest.TestSuite([loader.loadTestsFromTestCase(Forwarder)])
    suite.addTest(FullDisk("test_no_line_is_lost_when_an_ingester_restarts_on_a_full_disk"))
    return suite


if __name__ == "__main__":
    unittest.main()
