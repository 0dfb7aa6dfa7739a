"""Tests an erasure in a cluster of real processes by searching the data directories for the erased text."""
import json
import pathlib
import shutil
import subprocess
import unittest
import urllib.request

import member
import oklog

NAME = b"quentin.zabriskie"
FLAGS = ("-store.segment-replication-factor", "3", "-store.erase-delay", "100ms", "-store.columns", "on")


def line(number):
    user = NAME if number % 100 == 42 else b"user%d" % (number % 97)
    if number >= 3000:
        return b"plain %d: %s has signed in\n" % (number, user)
    return b'{"level":"info","user":"%s","number":%d,"msg":"paid"}\n' % (user, number)


LINES = [line(number) for number in range(4000)]
OTHERS = sorted(one for one in LINES if NAME not in one)


def readings_of(path):
    """Yields the file's contents three times: as raw bytes, decompressed by zstdcat, and decoded by `oklog cat`."""
    yield path.read_bytes()
    for command in (["zstdcat", path], [oklog.BIN, "cat", path]):
        yield subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, timeout=oklog.PATIENCE).stdout


def folders_with_the_name(node):
    """Returns the folders with files that contain NAME. The search restarts if a merge removes a file meanwhile."""
    top = pathlib.Path(node.where)
    while True:
        files = {path for path in top.rglob("*") if path.is_file()}
        try:
            found = {str(path.parent.relative_to(top)) for path in files if any(NAME in text for text in readings_of(path))}
        except FileNotFoundError:
            continue
        if all(path.exists() for path in files):
            return found


class EraseInACluster(member.Case):
    def setUp(self):
        super().setUp()
        self.nodes = self.group("ingeststore", "ingeststore", "ingeststore", flags=FLAGS)

    def erase(self, *args):
        done = oklog.run("erase", "-store", self.nodes[0].api, *args)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode()

    def receipt(self):
        return json.loads(self.erase("list", "-json"))["erasures"][0]

    def lines(self, node):
        return sorted(node.query("-q", "", "-from", "1h").stdout.splitlines(keepends=True))

    def send(self, topic, lines, parameters=""):
        url = f"http://{self.nodes[0].api}/ingest/lines?topic={topic}{parameters}"
        urllib.request.urlopen(url, b"".join(lines), oklog.PATIENCE).close()

    def test_after_an_erasure_the_erased_text_is_left_only_in_the_erasure_file_even_on_a_store_that_was_down(self):
        """Checks the erasure guarantees E6, E9, E11 and E12."""
        first, second, away = self.nodes
        self.send("shop", LINES[:3000])
        self.send("login", LINES[3000:])
        self.drained(self.nodes)
        for node in self.nodes:
            oklog.until(lambda node=node: folders_with_the_name(node) == {"store"}, "each store has a copy")
            # Wait until the cluster has verified its replicas, because stopping a store before that would make
            # results partial (rule K15).
            oklog.until(lambda node=node: b"\noklog_store_proved_copies 3" in node.get("/metrics")[2], "and knows it")
        self.assertEqual(away.stop(), 0)
        backup = shutil.copytree(pathlib.Path(away.where, "store"), pathlib.Path(self.where, "backup"))

        # With three replicas, the erasure takes effect but is not confirmed until the third store returns (rule E20).
        unconfirmed = oklog.run("erase", "-store", first.api, "-q", NAME.decode(), "-yes")
        self.assertEqual((unconfirmed.returncode, self.receipt()["lines"]), (2, 40), unconfirmed.stderr)
        for node in (first, second):
            self.assertEqual(self.lines(node), OTHERS)
        oklog.until(lambda: self.receipt()["gone_from"] == 2, "two disks are clean")
        self.assertRegex(self.erase("list"), r"gone from 2 of 3 disks; .* has been down since \w+day")
        for node in (first, second):
            self.assertEqual(folders_with_the_name(node), {"store/erasures"})

        away.start()
        self.see(self.nodes, 3)
        self.assertEqual(self.lines(away), OTHERS)
        oklog.until(lambda: self.receipt()["gone"], "all disks are clean")
        self.assertEqual(folders_with_the_name(away), {"store/erasures"})

        self.assertEqual(first.stop(), 0)
        for path in backup.glob("*.flushed"):
            shutil.copy(path, pathlib.Path(first.where, "store"))
        self.assertIn("store", folders_with_the_name(first))
        first.start()
        self.assertEqual(self.lines(first), OTHERS)
        oklog.until(lambda: folders_with_the_name(first) == {"store/erasures"}, "the restored files are clean")
        for node in self.nodes:
            self.assertEqual(self.lines(node), OTHERS)


if __name__ == "__main__":
    unittest.main()
