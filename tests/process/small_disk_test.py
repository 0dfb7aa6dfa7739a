"""A real disk that is really full: 64 MiB of memory mounted as a filesystem. Root may do so in most places."""
import base64
import json
import os
import random
import re
import socket
import subprocess
import tempfile
import time
import unittest

import oklog

MIB = 1 << 20


def random_lines(mib, seed):
    """Lines that do not compress below three quarters."""
    r = random.Random(seed)
    return b"".join(b"%06d %s\n" % (i, base64.b64encode(r.randbytes(738))) for i in range(int(mib * MIB) // 992))


class SmallDisk(oklog.Case):
    def setUp(self):
        super().setUp()
        self.disk = tempfile.mkdtemp(prefix="oklog-disk.")
        self.addCleanup(os.rmdir, self.disk)
        done = subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "oklog-test", self.disk], capture_output=True, text=True)
        if done.returncode != 0:
            self.skipTest("a small filesystem cannot be mounted here (this needs root): " + done.stderr.strip())
        self.addCleanup(subprocess.run, ["umount", "-l", self.disk], check=True)
        self.ballast = os.path.join(self.disk, "ballast")

    def leave(self, free):
        """Fills the disk up to `free` bytes."""
        space = os.statvfs(self.disk)
        with open(self.ballast, "ab") as f:
            os.posix_fallocate(f.fileno(), f.seek(0, os.SEEK_END), space.f_bavail * space.f_frsize - free)

    def small_node(self, reserve):
        n = self.node("-disk.reserve", str(reserve), "-ingest.segment-flush-size", str(MIB // 4), *oklog.QUICK, where=self.disk)
        n.log_path = os.path.join(self.where, "node.log")
        n.address_file = os.path.join(self.where, "addresses.json")
        return n

    def test_the_erasure_that_the_status_recommends_frees_a_full_disk(self):
        n = self.small_node(MIB)
        n.flags += ["-store.erase-delay", "1s"]
        n.start()
        # The first topic has more text, but the second uses more disk space. A list of its lines would need 3.2 MB.
        n.forward((b"retrying " * 100 + b"\n") * 10_000, "-topic", "repetitive")
        r = random.Random(1)
        n.forward(b"".join(base64.b64encode(r.randbytes(30)) + b"\n" for _ in range(100_000)), "-topic", "varied")
        oklog.until(lambda: n.lines("-c") == b"110000\n" and n.queue_is_empty(), "the lines to be stored")
        # Other files would be blamed instead, so the disk is shrunk until it is full.
        space = os.statvfs(self.disk)
        size = (space.f_blocks - space.f_bavail) * space.f_frsize + MIB * 3 // 4
        subprocess.run(["mount", "-o", f"remount,size={size}", self.disk], check=True)
        advice = oklog.until(lambda: re.search(r"disk is .*full.* run `oklog (erase [^`]+)`",
                                               oklog.run("status", "-store", n.api).stdout.decode()), "the remedy")
        done = oklog.run(*advice[1].split(), "-yes", "-store", n.api)
        self.assertEqual(done.returncode, 0, done.stderr)
        oklog.until(lambda: n.get("/-/ready")[0] == 200, "the node to accept lines again")
        self.assertEqual(n.lines("-c"), b"10000\n")

    def test_at_the_reserve_senders_wait_and_all_goes_on_when_there_is_room(self):
        n = self.small_node(16 * MIB).start()
        self.leave(17 * MIB)
        kept, held = self.send_until_held_back(n)
        status, _, why = n.get("/-/ready")
        self.assertEqual(status, 503)
        self.assertRegex(why.decode(), r"nearly full: \d+ bytes are free, but 16777216 must be kept in reserve")
        self.assertEqual(n.metric("oklog_disk_full"), 1)
        self.assertRegex(n.log(), "the node has stopped accepting lines")
        sender = self.popen("forward", "tcp://" + n.durable, stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        sender.stdin.write(b"waits\n")
        sender.stdin.close()
        with self.assertRaises(subprocess.TimeoutExpired):
            sender.wait(2)
        self.assertTrue(n.lines().startswith(kept))  # it answers meanwhile
        self.assertEqual(n.lines("-q", "waits"), b"")

        os.remove(self.ballast)
        self.assertEqual(oklog.read_all(held), b"")
        self.assertEqual(sender.wait(oklog.PATIENCE), 0, sender.stderr.read())
        oklog.until(lambda: n.get("/-/ready")[0] == 200, "the node is ready")  # it measures its disk once a second
        self.assertRegex(n.log(), "disk space is available again")
        got = n.lines().splitlines()
        self.assertEqual(got[:kept.count(b"\n")], kept.splitlines())
        self.assertEqual(sorted(got), sorted((kept + self.piece + b"waits\n").splitlines()))
        self.assertEqual(n.stop(), 0)

    def test_the_trash_that_the_size_limit_produced_is_freed_before_lines_are_refused(self):
        n = self.small_node(8 * MIB).start()
        for hour in range(1, 9):
            stamp = time.strftime("%FT%TZ ", time.gmtime(time.time() - hour * 3600)).encode()
            lines = b"".join(stamp + line for line in random_lines(2, hour).splitlines(keepends=True))
            n.forward(lines, "-time", "line")
        self.assertEqual(n.stop(), 0)
        n.flags += ["-store.segment-retain-size", "2MB"]
        n.start()
        oklog.until(lambda: n.metric("oklog_store_trash_bytes") > 8 * MIB, "the size limit to fill the trash")
        self.assertEqual(n.stop(), 0)
        self.leave(7 * MIB)
        n.start()
        self.assertEqual(oklog.send(n.durable, b"accepted\n"), b"")
        self.assertNotIn("the node has stopped accepting lines", n.log())
        self.assertRegex(oklog.run("status", "-store", n.api).stdout, rb"deleted\s+\S+\s+MB\s+of\s+its\s+trash\s+early")

    def test_other_files_are_blamed_if_the_disk_has_its_reserve_but_no_space_for_a_segment(self):
        n = self.node(*oklog.QUICK, where=self.disk)
        n.log_path = os.path.join(self.where, "node.log")
        n.start()
        oklog.send(n.durable, random_lines(0.1, 1))
        oklog.until(n.queue_is_empty, "the lines to be stored")
        self.leave(8 * MIB)
        sender = oklog.connect(n.durable)
        self.addCleanup(sender.close)
        sender.sendall(b"waits\n")
        sender.shutdown(socket.SHUT_WR)

        def problems():
            verdict = json.loads(oklog.run("status", "-json", "-store", n.api).stdout)["verdict"]
            return [text for text, c in zip(verdict["problems"], verdict["problem_codes"]) if "covered_by" not in c["values"]]
        oklog.until(lambda: "other files use" in str(problems()), "the cause")
        [problem] = problems()
        self.assertNotIn("oklog erase", problem)
        os.remove(self.ballast)
        self.assertEqual(sender.recv(1), b"")
        oklog.until(lambda: not problems(), "the remedy to work")

    def send_until_held_back(self, n):
        """What was confirmed, and the connection that was not, which has sent self.piece."""
        kept = b""
        for i in range(100):
            self.piece = random_lines(0.25, i)
            s = oklog.connect(n.durable)
            self.addCleanup(s.close)
            s.sendall(self.piece)
            s.shutdown(socket.SHUT_WR)
            s.settimeout(2)
            while True:
                try:
                    self.assertEqual(s.recv(1), b"")
                    break
                except TimeoutError:
                    if n.get("/-/ready")[0] == 503:
                        s.settimeout(oklog.PATIENCE)
                        return kept, s
            kept += self.piece
        self.fail("25 MiB went into 1 MiB")

    def stuck(self, n, lines):
        """A durable sender of lines that find no room: held back, not refused."""
        failures = n.metric("oklog_ingest_write_failures_total")
        s = oklog.connect(n.durable)
        self.addCleanup(s.close)
        s.sendall(lines)
        s.shutdown(socket.SHUT_WR)
        oklog.until(lambda: n.metric("oklog_ingest_write_failures_total") > failures, "a full disk")
        s.settimeout(0.5)
        with self.assertRaises(TimeoutError):
            s.recv(1)
        s.settimeout(oklog.PATIENCE)
        self.assertEqual(n.get("/-/healthy")[0], 200)
        return s

    def test_without_a_free_byte_nothing_confirmed_is_lost_also_over_a_kill(self):
        """D16: Go's writer panicked when it could not begin its next file."""
        n = self.small_node(1).start()
        oklog.send(n.durable, b"before\n")
        oklog.until(lambda: n.waiting_segments() == [], "consuming")  # the next write needs a file
        self.leave(MIB // 16)
        one = random_lines(1, 2)
        sender = self.stuck(n, one)
        os.remove(self.ballast)
        self.assertEqual(sender.recv(1), b"")  # the orderly close: all is on disk
        kept = b"before\n" + one
        self.assertEqual(n.lines(), kept)

        oklog.until(lambda: n.waiting_segments() == [], "consuming")
        self.leave(MIB // 16)
        # The kernel may free the consumed segment's blocks after its name is gone. So send more than all earlier lines.
        more = random_lines(3, 3)
        sender = self.stuck(n, more)
        n.kill()
        with self.assertRaises(ConnectionResetError):
            sender.recv(1)
        self.leave(0)
        n.start()  # on a disk without a free byte
        found = n.lines()  # what was not confirmed may be there, from its first line on
        self.assertTrue((kept + more).startswith(found) and found.startswith(kept))
        kept = found
        os.remove(self.ballast)
        oklog.send(n.durable, b"after\n")
        oklog.until(lambda: n.waiting_segments() == [], "consuming")
        self.assertEqual(n.lines(), kept + b"after\n")
        self.assertEqual(n.metric("oklog_store_quarantined_files"), 0)
        self.assertEqual(n.stop(), 0)

    def test_segments_that_wait_take_no_more_room_than_their_bytes(self):
        n = self.node("-ingest.segment-flush-age", "100ms", verb="ingest", where=self.disk).start()
        for i in range(8):
            oklog.send(n.durable, b"line %d\n" % i)
            oklog.until(lambda: n.metric("oklog_ingest_unconsumed_segments") == i + 1, "a flushed segment")
        n.flags = ["-ingest.segment-flush-age", "1h"]
        n.stop()
        n.start()
        oklog.send(n.durable, b"in a segment that a kill leaves active\n")
        n.kill()
        n.start()
        directory = os.path.join(self.disk, "ingest")
        segments = [os.stat(os.path.join(directory, name)) for name in n.waiting_segments()]
        self.assertEqual(len(segments), 9)
        for s in segments:
            self.assertLess(s.st_blocks * 512, s.st_size + 64 * 1024)

    def test_a_read_only_disk_is_refused_and_keeps_what_it_has(self):
        n = self.small_node(1).start()
        oklog.send(n.durable, b"before\n")
        n.kill()
        subprocess.run(["mount", "-o", "remount,ro", self.disk], check=True)
        n.spawn()
        self.assertEqual(n.wait(), 1)
        self.assertRegex(n.log(), r"cannot start.*Read-only file system")
        subprocess.run(["mount", "-o", "remount,rw", self.disk], check=True)
        n.start()
        self.assertEqual(n.lines(), b"before\n")
        self.assertEqual(n.metric("oklog_ingest_quarantined_files_total"), 0)
        self.assertEqual(n.metric("oklog_store_quarantined_files"), 0)
        self.assertEqual(n.stop(), 0)


if __name__ == "__main__":
    unittest.main()
