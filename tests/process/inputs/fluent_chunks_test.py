"""Tests the large chunks that Fluentd sends after an outage."""
import gzip
import json
import time
import unittest

import oklog
from fluent_bytes import EventTime, pack
from inputs.every_input_test import exchange

MIB = 1 << 20


def entries(size: int, seconds: int) -> tuple[bytes, int]:
    """Returns at most `size` bytes of numbered entries that all have the same timestamp, and their number."""
    head, tail = pack([EventTime(seconds), {"message": "number 0000000 " + "payload=abc " * 80}]).split(b"0000000")
    count = size // (len(head) + 7 + len(tail))
    return b"".join(b"%b%07d%b" % (head, n, tail) for n in range(count)), count


class LargeChunks(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node("-ingest.fluent", "tcp://127.0.0.1:0", *oklog.QUICK).start()
        self.now = int(time.time()) - 60

    def send(self, body: bytes, **options: object) -> bool:
        return b"backlog" in (exchange(self.n.addresses["fluent"], pack(["app", body, {"chunk": "backlog", **options}])) or b"")

    def count(self) -> int:
        return int(self.n.lines("-from", "1h", "-c", "number"))

    def rejections(self) -> list[dict[str, object]]:
        return [e for e in json.loads(self.n.get("/-/status")[2])["losses"] if e["code"].endswith("_rejected")]

    def assert_status_says(self, text: str) -> None:
        self.assertIn(text, " ".join(oklog.run("status", "-store", self.n.api).stdout.decode().split()))

    def test_a_chunk_of_fluentds_default_size_is_stored_with_limited_memory(self) -> None:
        body, count = entries(256 * MIB, self.now)
        self.assertTrue(self.send(body, size=count))
        self.assertLess(oklog.peak_kib(self.n.process), 600 * 1024)
        self.assertEqual(self.count(), count)

    def test_a_compressed_chunk_is_stored_once_and_in_order_if_it_is_retried_after_a_kill(self) -> None:
        body, count = entries(70 * MIB, self.now)
        members = b"".join(gzip.compress(body[at:at + MIB], 1) for at in range(0, len(body), MIB))
        self.assertTrue(self.send(members, compressed="gzip"))
        self.n.kill()
        self.n.start()
        for _ in range(2):
            self.assertTrue(self.send(members, compressed="gzip"))
        # The second retry is recognised without being stored again.
        self.assertEqual(self.n.metric("oklog_input_lines_total", '{input="fluent :%d"}' % oklog.place(
            self.n.addresses["fluent"])[1]), count)
        self.assertEqual([int(line[7:14]) for line in self.n.lines("-from", "1h").splitlines()], list(range(count)))

    def test_a_large_chunk_is_stored_if_its_sender_wants_no_acknowledgement(self) -> None:
        body, count = entries(70 * MIB, self.now)
        exchange(self.n.addresses["fluent"], pack(["app", gzip.compress(body, 1), {"compressed": "gzip"}]))
        oklog.until(lambda: self.count() == count, "all lines")

    def test_an_entry_that_is_too_large_is_counted_and_the_others_are_stored(self) -> None:
        body, count = entries(10_000, self.now)
        self.assertTrue(self.send(gzip.compress(body + pack([self.now, {"log": "x" * 65 * MIB}]) + body, 1), compressed="gzip"))
        self.assertEqual(self.count(), 2 * count)
        self.assertEqual([e["lines"] for e in self.rejections()], [1])
        self.assert_status_says("a single entry exceeds 64 MiB")

    def test_a_chunk_that_cannot_be_read_is_not_acknowledged_and_the_status_names_the_remedy(self) -> None:
        body, count = entries(10_000, self.now)
        self.assertFalse(self.send(body, compressed="brotli", size=count))
        self.assertEqual([e["lines"] for e in self.rejections()], [count])
        self.assert_status_says("Set the sender's `compress` option to gzip")
        self.assertFalse(self.send(body + b"\xc1" + body))
        self.assert_status_says("move the chunk out of the sender's buffer directory")
        self.assertFalse(self.send(b"\0" * 257 * MIB))
        self.assert_status_says("the chunk exceeds 256 MiB. Set chunk_limit_size")
        self.assertEqual(self.count(), 0)


if __name__ == "__main__":
    unittest.main()
