"""Damages a stopped node's own files, and follows the advice that the node then gives."""
import datetime
import json
import pathlib
import re
import shutil
import subprocess
import time
import unittest

import oklog

CHECKSUM = re.compile(rb'^\{"checksum":"xxh3:[0-9a-f]{32}",')


def command(node, verb, *args):
    return oklog.run(verb, "-store", node.api, *args)


def problems(node):
    return " ".join(json.loads(node.get("/-/status")[2])["attention"])


def status_text(node):
    return " ".join(command(node, "status").stdout.decode().split())


def losses(node):
    return [entry["code"] for entry in json.loads(node.get("/-/status")[2]).get("losses", [])]


def replace(path, old, new):
    text = path.read_bytes()
    assert old in text, text
    path.write_bytes(text.replace(old, new, 1))


class DamagedFiles(oklog.Case):
    def started(self, name="n1", *flags, verb="ingeststore"):
        where = pathlib.Path(self.where, name)
        where.mkdir(exist_ok=True)
        return self.node(*flags, verb=verb, where=str(where)).start(), where / "store"

    def with_rules(self):
        """Returns a node that has one line, an alert and a retention rule, and its store directory."""
        node, store = self.started("n1", *oklog.QUICK)
        node.forward(b"tea\n")
        oklog.until(lambda: list(store.glob("*.flushed")), "the line to be stored")
        for args in (("alert", "add", "oom", "-q", "OutOfMemory", "-more-than", "0"), ("keep", "audit", "-disk", "90d")):
            done = command(node, *args)
            self.assertEqual(done.returncode, 0, done.stderr)
        oklog.until((store / "keep.json").exists, "keep.json")
        return node, store

    def assert_healthy(self, node):
        oklog.until(lambda: command(node, "status").returncode == 0, "the status to be OK")
        self.assertIn(b"OutOfMemory", command(node, "alert", "list").stdout)
        self.assertEqual(node.lines("-q", "tea"), b"tea\n")

    def test_another_node_replaces_damaged_documents(self):
        first, _ = self.with_rules()
        second, store = self.started("n2", "-peer", first.addresses["cluster"])
        oklog.until(lambda: b"OutOfMemory" in command(second, "alert", "list").stdout, "the rule to arrive")
        second.stop()
        replace(store / "documents.json", b"OutOfMemory", b"OutOfMemosy")
        second.start()
        oklog.until(lambda: "documents.json was damaged" not in problems(second), "the replacement")
        for node in (first, second):
            self.assertIn(b"OutOfMemory", command(node, "alert", "list").stdout)
        first.stop()
        second.stop()
        self.assertNotIn("documents.json was damaged", problems(second.start()))

    def test_damaged_documents_are_a_problem_until_they_are_copied_from_a_backup(self):
        node, store = self.with_rules()
        backup = pathlib.Path(self.where, "backup")
        self.assertEqual(command(node, "backup", str(backup)).returncode, 0)
        node.stop()
        replace(store / "documents.json", b"checksum", b"checkrum")
        for _ in range(2):
            status = command(node.start(), "status")
            self.assertEqual(status.returncode, 1)
            self.assertIn("copy documents.json from a backup", " ".join(status.stdout.decode().split()))
            node.stop()
        shutil.copy(backup / "documents.json", store)
        self.assert_healthy(node.start())

    def test_missing_documents_are_a_problem_on_a_node_that_had_only_an_alert(self):
        node, store = self.started()
        self.assertEqual(command(node, "alert", "add", "oom", "-q", "OutOfMemory", "-more-than", "0").returncode, 0)
        oklog.until(lambda: list(store.glob("standing/*")), "the alert's state")
        node.stop()
        (store / "documents.json").unlink()
        self.assertIn("documents.json was damaged", problems(node.start()))

    def test_the_status_names_a_node_that_only_the_roster_knows(self):
        first, _ = self.started("n1", "-name", "n1")
        second, store = self.started("n2", "-name", "n2", "-peer", first.addresses["cluster"])
        oklog.until(lambda: (store / "roster.json").exists() and b'"n1"' in (store / "roster.json").read_bytes(), "n1")
        first.kill()
        second.stop()
        second.start()
        self.assertRegex(status_text(second), r"Node n1 at \S+ ")
        self.assertIn("node n1 at ", problems(second))

    def test_a_damaged_roster_is_a_problem_until_it_is_deleted(self):
        node, store = self.with_rules()
        node.stop()
        replace(store / "roster.json", b'"floor":0', b'"floor":1')
        self.assertIn("roster.json was damaged", problems(node.start()))
        self.assertRegex(status_text(node), r"node \S+: its roster.json was damaged")
        (store / "roster.json.damaged").unlink()
        self.assert_healthy(node)

    def test_the_manual_recovers_a_node_whose_oklog_json_is_damaged(self):
        manual = (pathlib.Path(__file__).parents[3] / "docs/reference/nodes.md").read_text(encoding="utf-8")
        script = manual.split("<!-- new oklog.json -->\n```sh\n")[1].split("```")[0]
        node, store = self.with_rules()
        node.stop()
        (store / "oklog.json").write_bytes(bytes(60))
        self.assertEqual(node.spawn().wait(), 1)
        self.assertIn("docs/reference/nodes.md", node.log().splitlines()[-1])
        data = store.parent.rename(store.parent.with_name("data.old")).with_name("data")
        self.started("data")[0].stop()
        subprocess.run(["sh", "-c", script], cwd=data.parent, check=True)
        self.assert_healthy(self.started("data")[0])

    def test_a_downgrade_and_a_second_upgrade_keep_the_state_and_report_nothing(self):
        node, store = self.with_rules()
        node.stop()
        # Version 0.7.0 ignores the checksum, and leaves it out when it rewrites a file.
        files = [store / name for name in ("documents.json", "roster.json", "keep.json")]
        for path in files:
            text, found = CHECKSUM.subn(b"{", path.read_bytes())
            self.assertEqual(found, 1, path)
            path.write_bytes(text)
        self.assert_healthy(node.start())
        self.assertEqual(losses(node), [])
        oklog.until(lambda: all(CHECKSUM.match(path.read_bytes()) for path in files), "new checksums")

    def test_a_shortened_or_deleted_queue_file_is_in_the_loss_log(self):
        for name, crashes in (("shortened", False), ("shortened", True), ("deleted", False), ("deleted", True)):
            with self.subTest(name, crashes=crashes):
                node, store = self.started(f"{name}-{crashes}", "-drain-timeout", "1s", verb="ingest")
                self.assertEqual(oklog.run("forward", "tcp://" + node.durable, stdin=b"tea\n" * 3).returncode, 0)
                sent = time.time()
                node.kill() if crashes else node.stop()
                [path] = [store.with_name("ingest") / n for n in node.waiting_segments()]
                path.unlink() if name == "deleted" else path.write_bytes(path.read_bytes()[:50])
                node.start()
                oklog.until(lambda: losses(node) == ["queue_lines_lost"], "the loss to be listed")
                [entry] = json.loads(node.get("/-/status")[2])["losses"]
                self.assertEqual(entry["lines"], 3)
                times = [datetime.datetime.fromisoformat(entry[key]).timestamp() for key in ("from", "to")]
                self.assertTrue(sent - 60 < times[0] < sent < times[1], entry)

    def test_the_problem_ends_within_seconds_after_the_quarantine_is_emptied(self):
        node, store = self.started("n1", "-ingest.segment-flush-age", "1h")
        self.assertEqual(oklog.run("forward", "tcp://" + node.durable, stdin=b"tea\n").returncode, 0)
        node.kill()
        [path] = store.with_name("ingest").glob("*.active")
        path.unlink()
        self.assertIn("quarantine", status_text(node.start()))
        [stand_in] = path.with_name("quarantine").iterdir()
        stand_in.unlink()
        began = time.monotonic()
        oklog.until(lambda: "quarantine" not in status_text(node), "the problem to end")
        self.assertLess(time.monotonic() - began, 20)


if __name__ == "__main__":
    unittest.main()
