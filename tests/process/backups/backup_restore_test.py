"""Backs up three nodes under load, destroys them, and restores the backup."""
import json
import os
import shutil
import threading
import unittest
from typing import Any

import oklog
from alerts import alerts_test
from backups import backup_test

SECRET = "quentin.zabriskie"


class Load(threading.Thread):
    """Sends numbered lines to each node in turn, and remembers those that were acknowledged."""

    def __init__(self, nodes: list[Any]) -> None:
        super().__init__(daemon=True)
        self.nodes = nodes
        self.acknowledged: list[str] = []
        self.stopping = threading.Event()

    def run(self) -> None:
        batch = 0
        while not self.stopping.wait(0.05):
            batch += 1
            lines = [json.dumps({"msg": "load", "batch": batch, "n": n, "trace": os.urandom(32).hex()}) for n in range(50)]
            oklog.send(self.nodes[batch % len(self.nodes)].durable, "".join(line + "\n" for line in lines).encode())
            self.acknowledged += lines

    def stop(self) -> None:
        self.stopping.set()
        self.join()


class BackupAndRestore(backup_test.BackupCase):
    def add_rules(self, node: Any, hook: alerts_test.Hook) -> None:
        self.ask(node, "alert", "add", "paid", "-q", "paid", "-more-than", "0", "-notify", hook.url)
        self.ask(node, "alert", "add", "watch", "-list", self.private_file("names", "mallory\n"), "-more-than", "0",
                 "-notify", hook.url)
        self.ask(node, "alert", "allow", "chat", "-notify", hook.url)
        self.ask(node, "standing", "add", "copy", "-q", "bob", "-from", "1h", f"file:{self.where}/copy.log")
        self.ask(node, "keep", "audit", "-disk", "100d")
        self.ask(node, "drop", "add", "noise", "-search", "healthz", "-anyway", "-yes")
        self.ask(node, "case", "add", "evidence", "bob", "-C", "0")

    @staticmethod
    def rules(node: Any) -> dict[str, Any]:
        rules = {kind: json.loads(node.get("/documents/" + kind)[2]) for kind in ("alert", "transfer", "receiver", "keep")}
        return rules | {"drop": [(rule["name"], rule["search"]) for rule in json.loads(node.get("/-/drop")[2])["rules"]]}

    @staticmethod
    def compacted(nodes: list[Any]) -> float:
        return float(sum(node.metric("oklog_store_compacted_segments_total") for node in nodes))

    def test_all_stored_lines_and_rules_are_restored_but_erased_lines_are_not(self) -> None:
        hook = alerts_test.Hook()
        self.addCleanup(hook.server.shutdown)
        nodes = self.group(3, *backup_test.LONG, "-store.segment-target-size", "64KiB")
        self.wait_for_cluster(nodes)
        load = Load(nodes)
        load.start()
        self.addCleanup(load.stop)
        kept = self.send(nodes[0], ["bob paid"], wait=False) + self.send(nodes[0], backup_test.dated(20, "old"), wait=False)
        self.send(nodes[1], [SECRET + " paid"], wait=False)
        self.send(nodes[1], backup_test.dated(20, SECRET), wait=False)
        self.add_rules(nodes[0], hook)
        oklog.until(lambda: hook.states("paid") and os.path.exists(self.where + "/copy.log"), "the alert and the output")

        self.back_up(nodes[0])
        self.assertTrue(backup_test.files_with(self.dir, SECRET))
        compacted = self.compacted(nodes)
        self.assertIn("Erased 6 lines", self.ask(nodes[2], "erase", "-once", "-q", SECRET, "-yes"))
        oklog.until(lambda: self.compacted(nodes) > compacted, "a compaction")
        oklog.until(lambda: json.loads(nodes[2].get("/-/erase")[2])["erasures"][0]["question_deleted"], "the erasure to end")
        stored = kept + list(load.acknowledged)
        self.assertGreaterEqual(self.back_up(nodes[1])["erased_lines"], 6)
        load.stop()
        rules = self.rules(nodes[0])
        for node in nodes:
            node.kill()
            shutil.rmtree(node.where)
        self.assertEqual(backup_test.files_with(self.dir, SECRET), [])

        restored = self.named("restored", *backup_test.LONG)
        self.command("restore", self.dir, "-store.path", restored.where + "/store")
        restored.start()
        found = restored.lines(*backup_test.ALL_TIME, "-topic", "default").decode().splitlines()
        self.assertEqual(len(found), len(set(found)), "a line was found twice")
        self.assertEqual(set(stored) - set(found), set())
        self.assertEqual(set(found) - set(kept + load.acknowledged), set())
        self.assertEqual(self.rules(restored), rules)
        self.assertEqual(restored.lines("-case", "evidence"), b"bob paid\n")
        self.assertEqual(len(json.loads(restored.get("/-/erase")[2])["erasures"]), 1)

        # The output and the alert resume from their saved state, so they do not send any line or notification twice.
        self.ask(restored, "restore", "resume", "-yes")
        self.send(restored, ["bob is back", "mallory is here"])
        oklog.until(lambda: hook.states("watch"), "the alert with the list")
        with open(self.where + "/copy.log", encoding="utf-8") as copy:
            oklog.until(lambda: copy.seek(0) == 0 and "bob is back" in copy.read(), "the output to continue")
            copy.seek(0)
            self.assertEqual(copy.read().splitlines(), ["bob paid", "bob is back"])
        self.assertEqual(hook.states("paid").count("firing"), 1)
        self.assertEqual(restored.stop(), 0)
        self.assertEqual(backup_test.files_with(restored.where, SECRET), [])


if __name__ == "__main__":
    unittest.main()
