"""Tests that a backup, and a cluster that is restored from it, remember which lines they lack."""
import datetime
import json
import os
import shutil
import unittest
import urllib.parse
from typing import Any

import oklog
from backups import backup_damage_test
from backups.backup_damage_test import MANIFEST, MIRROR
from backups.backup_test import ALL_TIME, LONG, daily_lines, dated, hour, hour_range

GAP = "between {from} and {to}".format(**hour_range(3))
AFTER_GAP = ("-from", hour_range(3)["to"])
BEFORE_GAP = (*ALL_TIME, "-to", hour_range(4)["to"])
ONE_REPLICA = ("-store.segment-replication-factor", "1")


class GapCase(backup_damage_test.DamageCase):
    def backed_up_node(self) -> Any:
        node = self.named("n1", *LONG).start()
        self.send(node, dated(4, "old") + dated(3, "old") + daily_lines())
        self.back_up(node)
        return node

    def expire(self, node: Any) -> None:
        self.restart(node, "-store.segment-retain", "60h")
        oklog.until(lambda: node.lines(*ALL_TIME, "-c", "old") == b"0\n", "the old lines to expire")

    def segment_in_gap(self) -> Any:
        (path,) = (path for path in self.segments() if path.name.startswith(f"{hour(3):%Y-%m-%dT%H}"))
        return path

    def search(self, *flags: str) -> tuple[int, str]:
        done = oklog.run("query", "-files", self.dir, *flags)
        return done.returncode, " ".join(done.stderr.decode().split())

    def assert_reports_gap(self, code: int) -> None:
        found, said = self.search()
        self.assertEqual((found, GAP in said), (code, True), said)
        done, _ = self.restore()
        self.assertEqual((done.returncode, GAP in " ".join(done.stderr.decode().split())), (code, True), done.stderr)
        self.assertEqual((self.search(*AFTER_GAP), self.search(*BEFORE_GAP)), ((0, ""), (0, "")))

    def causes(self, node: Any, *flags: str, code: int) -> list[str]:
        return [gap["cause"] for gap in self.back_up(node, *flags, code=code)["gaps"]]


class Backups(GapCase):
    def test_a_lost_file_is_reported_until_it_is_put_back_accepted_or_pruned(self) -> None:
        node = self.backed_up_node()
        self.expire(node)
        lost = self.segment_in_gap()
        saved = shutil.move(lost, self.where)
        self.assertEqual((self.search()[0], self.search(*AFTER_GAP)), (3, (0, "")))
        for _ in range(2):
            report = self.back_up(node, code=3)
            self.assertEqual((report["complete"], report["gaps"]),
                             (False, [{**hour_range(3), "cause": "lost_file", "accepted": False}]))
        self.assertIn("oklog backup -accept-loss", self.ask(node, "backup", self.dir, code=3))
        self.assert_reports_gap(3)
        original = self.dir

        self.use_copy_of(original)
        shutil.copy(saved, self.dir)
        self.assertEqual((self.causes(node, code=0), self.search()), ([], (0, "")))

        self.use_copy_of(original)
        self.back_up(node, "-accept-loss")
        self.assertIn(GAP, self.ask(node, "backup", self.dir))
        self.assert_reports_gap(0)
        self.segments()[0].unlink()
        self.assertEqual([gap["accepted"] for gap in self.back_up(node, code=3)["gaps"]], [False, True])

        self.use_copy_of(original)
        self.assertEqual((self.causes(node, "-prune", code=0), self.search()), ([], (0, "")))
        self.assertIn("had no effect", self.ask(node, "backup", "-accept-loss", self.dir))

    def test_a_gap_survives_a_damaged_manifest_and_a_run_of_version_0_5_0(self) -> None:
        node = self.backed_up_node()
        self.expire(node)
        self.segment_in_gap().unlink()
        self.back_up(node, code=3)
        written = json.loads(self.path(MANIFEST).read_text())
        self.assertFalse(written["complete"], "version 0.5.0 knows only this key")
        old_keys = {key: written[key] for key in ("version", "cluster", "taken", "complete_to", "in_use", "nodes", "files")}
        self.path(MANIFEST).write_text(json.dumps({**old_keys, "complete": True}))
        self.assert_reports_gap(3)
        self.assertEqual(self.causes(node, code=3), ["lost_file"])
        self.path(MANIFEST).unlink()
        self.assertEqual(self.causes(node, code=3), ["lost_file"])
        self.path(MANIFEST).unlink()
        self.path(MIRROR).unlink()
        for _ in range(2):
            self.assertEqual(self.causes(node, code=3), ["lost_manifest"])
        self.assertEqual(self.search(*AFTER_GAP), (0, ""))

    def test_a_partition_that_was_not_copied_stays_a_gap_if_it_expires_first(self) -> None:
        node = self.backed_up_node()
        self.send(node, dated(3, "old and late"))
        proxy = self.proxy(node)
        proxy.corrupt = True
        self.assertEqual(self.causes(proxy, code=3), ["not_copied"])
        original = self.dir
        self.use_copy_of(original)
        self.assertEqual(self.causes(node, code=0), [])
        self.dir = original
        self.expire(node)
        self.assertEqual(self.causes(node, code=3), ["not_copied"])
        self.assert_reports_gap(3)

    def test_lines_that_expire_between_two_runs_are_a_gap(self) -> None:
        node = self.backed_up_node()
        # Without a checksum, as in version 0.5.0, the manifest can be edited to look three days old.
        written = json.loads(self.path(MANIFEST).read_text())
        del written["checksum"]
        self.path(MANIFEST).write_text(json.dumps({**written, "complete_to": hour_range(3)["from"]}))
        self.expire(node)
        self.assertEqual(self.causes(node, code=3), ["expired"])
        self.assert_reports_gap(3)
        self.assertEqual(self.causes(node, "-prune", code=0), [])

    def test_a_node_that_was_declared_lost_is_an_accepted_gap_only_since_the_last_complete_run(self) -> None:
        first, second = self.group(2, *LONG, *ONE_REPLICA)
        self.wait_for_cluster([first, second])
        self.send(second, dated(3, "old"))
        self.back_up(first)
        second.kill()
        oklog.until(lambda: oklog.run("forget", "-accept-loss", "-store", first.api, "n2").returncode == 0, "n2 to be forgotten")
        oklog.until(lambda: oklog.run("backup", "-store", first.api, self.dir).returncode == 0, "a complete backup")
        self.assertIn("declared lost", self.search()[1])
        self.assertEqual(self.search("-to", hour_range(3)["to"]), (0, ""))
        self.dir += ".new"
        self.assertEqual(self.causes(first, code=0), ["lost_node"])
        self.assertIn("declared lost", self.search("-to", hour_range(3)["to"])[1])


class RestoredClusters(GapCase):
    def restored_node(self, *flags: str) -> Any:
        done, where = self.restore(*flags)
        self.assertEqual(done.returncode, 3, done.stderr)
        return self.node(*LONG, *ONE_REPLICA, "-api", oklog.free_address(), "-cluster", oklog.free_address(), where=where).start()

    def assert_notes_gap(self, node: Any) -> None:
        done = node.query(*ALL_TIME)
        self.assertEqual((done.returncode, GAP in " ".join(done.stderr.decode().split())), (0, True), done.stderr)
        for other_range in (AFTER_GAP, BEFORE_GAP):
            self.assertNotIn(b"restored", node.query(*other_range).stderr)

    def test_every_node_reports_the_gap_of_a_partial_restore(self) -> None:
        self.backed_up_node().kill()
        self.segment_in_gap().unlink()
        node = self.restored_node("-allow-partial")
        self.assert_notes_gap(node)
        self.ask(node, "restore", "resume", "-yes")
        self.restart(node)
        self.assert_notes_gap(node)
        status = self.ask(node, "status", code=None)
        self.assertIn("complete except for known gaps", status)
        self.assertIn(GAP, status)
        asked = {"query": '{topic="default"}', "start": hour_range(4)["from"],
                 "end": f"{hour(3) + datetime.timedelta(days=1):%Y-%m-%dT%H:%M:%SZ}"}
        loki = json.loads(node.get("/loki/api/v1/query_range?" + urllib.parse.urlencode(asked))[2])
        self.assertIn(GAP, " ".join(loki["warnings"]))

        second = self.named("n2", *LONG, *ONE_REPLICA, "-peer", node.addresses["cluster"]).start()
        self.wait_for_cluster([node, second])
        oklog.until(lambda: b"restored" in second.query(*ALL_TIME).stderr, "the new node to learn of the gap")
        self.assert_notes_gap(second)

    def test_a_backup_of_a_restored_cluster_and_its_restore_keep_the_gap_until_it_expires(self) -> None:
        self.backed_up_node().kill()
        self.segment_in_gap().unlink()
        node = self.restored_node("-allow-partial")
        self.dir += ".second"
        self.assertEqual(self.causes(node, code=3), ["restored"])
        self.assert_reports_gap(3)
        again = self.restored_node()
        self.assert_notes_gap(again)
        again.kill()
        self.assertIn(GAP, oklog.run("query", "-files", os.path.join(again.where, "store")).stderr.decode())

        self.back_up(node, "-accept-loss")
        self.assertEqual(self.causes(node, code=0), ["restored"])
        self.ask(node, "restore", "resume", "-yes")
        self.send(node, dated(3, "old and late"))  # A day without any lines would postpone retention.
        self.expire(node)
        self.assertNotIn(b"restored", node.query(*ALL_TIME).stderr)
        self.assertNotIn("known gaps", self.ask(node, "status", code=None))
        self.assertEqual(self.causes(node, "-prune", code=0), [])
        self.assertEqual(self.causes(node, code=0), [])


if __name__ == "__main__":
    unittest.main()
