"""Tests backups that have a damaged file, a full disk, or files of the user's in their directory."""
import json
import os
import pathlib
import random
import shutil
import subprocess
import tempfile
import unittest
from typing import Any, Callable

import oklog
import released
import released_backup
from backups import backup_test
from backups.backup_test import ALL_TIME, LONG, dated

SICK_DISK = os.environ.get("SICK_DISK_LIBRARY")
MANIFEST, MIRROR = "backup.json", "backup.mirror.json"


def flip(path: pathlib.Path, offset: int, bit: int = 0) -> None:
    data = bytearray(path.read_bytes())
    data[offset] ^= 1 << bit
    path.write_bytes(data)


def flip_after(key: bytes, skip: int = 0, bit: int = 0) -> Callable[[pathlib.Path], None]:
    return lambda path: flip(path, path.read_bytes().index(key) + len(key) + skip, bit)


DAMAGE: dict[str, Callable[[pathlib.Path], Any]] = {
    "truncated": lambda path: os.truncate(path, path.stat().st_size // 2),
    "empty": lambda path: os.truncate(path, 0),
    "missing": os.remove,
    "version": flip_after(b'"version":', bit=1),
    "cluster": flip_after(b'"cluster":"', 1),
    "size": flip_after(b'"bytes":', 1),
    "hash": flip_after(b'"sha256":"'),
    "segment name": flip_after(b'"path":"', 3),
    "erasure name": flip_after(b'"path":"eras'),
}


def unreadable(name: str, **more: str) -> dict[str, str]:
    return {"LD_PRELOAD": str(SICK_DISK), "UNREADABLE": name, "ASAN_OPTIONS": "verify_asan_link_order=0", **more}


class DamageCase(backup_test.BackupCase):
    def path(self, name: str) -> pathlib.Path:
        return pathlib.Path(self.dir, name)

    def use_copy_of(self, original: Any) -> None:
        self.dir = shutil.copytree(original, tempfile.mkdtemp(dir=self.where) + "/backup")

    def restore(self, *flags: str, **how: Any) -> tuple[Any, str]:
        where = tempfile.mkdtemp(dir=self.where)
        return oklog.run("restore", self.dir, "-store.path", where + "/store", *flags, **how), where

    def assert_restores(self, lines: list[str], code: int, *flags: str, **how: Any) -> str:
        done, where = self.restore(*flags, **how)
        self.assertEqual(done.returncode, code, done.stderr)
        node = self.node(*LONG, where=where).start()
        self.assertCountEqual(node.query(*ALL_TIME, "-topic", "default").stdout.decode().splitlines(), lines)
        node.kill()
        return str(done.stderr.decode())

    def erase(self, node: Any, text: str) -> None:
        self.ask(node, "erase", "-once", "-q", text, "-yes")
        # The node deletes the query, which contains the text too, in a separate step after the lines.
        oklog.until(lambda: all(e["gone"] and e["question_deleted"] for e in json.loads(node.get("/-/erase")[2])["erasures"]),
                    "the erasure")


class Manifest(DamageCase):
    def test_a_backup_with_a_damaged_manifest_is_searched_restored_and_repaired_from_its_mirror(self) -> None:
        node = self.named("n1", *LONG).start()
        lines = self.send(node, dated(3, "first") + dated(2, "second"))
        self.send(node, dated(3, "zabriskie"))
        self.erase(node, "zabriskie")
        self.back_up(node)
        original = self.dir
        for name, damage in DAMAGE.items():
            with self.subTest(name):
                self.use_copy_of(original)
                damage(self.path(MANIFEST))
                self.assert_holds(lines)
                self.assertIn(MIRROR.encode(), oklog.run("query", "-files", self.dir).stderr)
                self.assertIn(MIRROR, self.assert_restores(lines, 0))
                report = self.back_up(node)
                self.assertEqual((report["copied_segments"], len(report["notes"])), (0, 1))
                self.assertEqual(self.path(MANIFEST).read_bytes(), self.path(MIRROR).read_bytes())

    def test_a_backup_of_version_0_5_0_survives_a_damaged_manifest(self) -> None:
        data = released.RELEASED / "3bd252b7" / released_backup.BACKUP
        node = released.Node(shutil.copytree(data / "source", self.where + "/source"), flags=released_backup.FLAGS)
        self.addCleanup(node.kill)
        node.start()
        other = self.named("other").start()
        asked = (*released.EVERYTHING[:2], *released_backup.TOPICS)
        lines = node.lines(*asked)
        self.assertEqual(lines.count(b"\n"), 180)
        for name, damage in DAMAGE.items():
            with self.subTest(name):
                self.use_copy_of(data / "backup")
                damage(self.path(MANIFEST))
                code = 3 if name in ("truncated", "empty", "missing", "version") else 0
                found = oklog.run("query", "-files", self.dir, *asked)
                self.assertEqual((found.returncode, found.stdout), (code, lines), found.stderr)
                done, where = self.restore()
                self.assertEqual(done.returncode, code, done.stderr)
                restored = self.node(where=where).start()
                self.assertEqual(restored.lines(*asked), lines)
                self.assertEqual(restored.lines("-case", released_backup.CASE).count(b"\n"), released_backup.CASE_LINES)
                restored.kill()
                self.assertIn("Check -store", self.ask(other, "backup", "-prune", self.dir, code=2))
                self.back_up(node)
                self.assertIn("documents.json", self.listed())
                self.assertEqual(self.command("query", "-files", self.dir, *asked).encode(), lines)

    def test_no_flipped_bit_in_a_manifest_without_a_checksum_hides_a_line_or_prevents_a_restore(self) -> None:
        self.use_copy_of(released.RELEASED / "3bd252b7" / released_backup.BACKUP / "backup")
        intact, lines = self.path(MANIFEST).read_bytes(), oklog.run("query", "-files", self.dir).stdout
        files = sorted(file["path"] for file in json.loads(intact)["files"])
        choose = random.Random(1)
        for _ in range(100):
            offset, bit = choose.randrange(len(intact)), choose.randrange(8)
            with self.subTest(offset=offset, bit=bit):
                self.path(MANIFEST).write_bytes(intact)
                flip(self.path(MANIFEST), offset, bit)
                self.assertEqual(oklog.run("query", "-files", self.dir).stdout, lines)
                done, where = self.restore()
                self.assertIn(done.returncode, (0, 3), done.stderr)
                self.assertEqual([name for name in files if os.path.exists(f"{where}/store/{name}")], files)

    def test_recovery_hides_erased_lines_despite_an_outdated_mirror_and_the_leftovers_of_an_interrupted_run(self) -> None:
        node = self.named("n1", *LONG).start()
        lines = self.send(node, dated(3, "kept") + dated(3, "zabriskie"))[:5]
        self.back_up(node)
        before = shutil.copytree(self.dir, self.where + "/before")
        lines += self.send(node, dated(2, "newer"))
        self.erase(node, "zabriskie")
        self.back_up(node)
        after = self.dir
        for staged in (False, True):
            for has_mirror in (False, True):
                with self.subTest(staged=staged, has_mirror=has_mirror):
                    # This is the state after a run that was killed just after it had replaced the manifest.
                    self.use_copy_of(after)
                    (erasure,) = (f for f in json.loads(self.path(MANIFEST).read_text())["files"] if "erasures/" in f["path"])
                    if staged:
                        self.path(erasure["path"]).rename(self.path(f"{erasure['path']}.{erasure['sha256'][:16]}.new"))
                    shutil.copytree(before, self.dir, dirs_exist_ok=True)
                    self.path(MANIFEST).write_text("")
                    if not has_mirror:
                        self.path(MIRROR).unlink()
                    self.assertTrue(backup_test.files_with(self.dir, "zabriskie"))
                    self.assert_holds(lines, code=3)
                    self.assert_restores(lines, 3)
                    self.back_up(node)
                    self.assert_holds(lines)
                    self.assertEqual(backup_test.files_with(self.dir, "zabriskie"), [])

    def test_another_programs_backup_json_and_a_newer_versions_manifest_are_not_mistaken_for_damage(self) -> None:
        node = self.named("n1").start()
        os.mkdir(self.dir)
        for text, refusal in (('{"jobs": []}', "does not contain a backup"), ('{"version": 2}', "newer version")):
            self.path(MANIFEST).write_text(text)
            self.assertIn(refusal, self.ask(node, "backup", self.dir, code=2))
            self.assertEqual(self.path(MANIFEST).read_text(), text)


class OtherFiles(DamageCase):
    def fill(self) -> tuple[Any, list[str]]:
        """Makes a backup that has every kind of file."""
        node = self.named("n1", *LONG).start()
        self.ask(node, "alert", "add", "watch", "-list", self.private_file("names", "mallory\n"), "-more-than", "0")
        lines = self.send(node, dated(3, "first")) + self.send(node, ["mallory was here"])
        oklog.until(lambda: "firing" in self.ask(node, "alert", "list"), "the alert")
        self.ask(node, "case", "add", "leak", "mallory")
        self.send(node, dated(3, "zabriskie"))
        self.erase(node, "zabriskie")
        self.back_up(node)
        self.assertEqual({os.path.dirname(path) for path in self.listed()}, {"", "cases", "erasures", "lists", "standing"})
        return node, lines

    def test_a_restore_with_allow_partial_survives_the_loss_of_any_file_that_holds_no_lines(self) -> None:
        _, lines = self.fill()
        original = self.dir
        for name in [path for path in self.listed() if not path[0].isdigit()]:
            with self.subTest(name):
                self.use_copy_of(original)
                DAMAGE["truncated"](self.path(name))
                refused, _ = self.restore()
                self.assertEqual((refused.returncode, b"-allow-partial" in refused.stderr), (1, True), refused.stderr)
                self.assertIn(name, self.assert_restores(lines, 3, "-allow-partial"))

    def test_a_restore_needs_a_replacement_for_a_damaged_erasure_if_segments_may_still_hold_its_lines(self) -> None:
        data = released.RELEASED / "3bd252b7" / released_backup.BACKUP
        self.use_copy_of(data / "backup")
        (erasure,) = self.path("erasures").iterdir()
        flip(erasure, 40)
        refused, _ = self.restore("-allow-partial")
        self.assertEqual((refused.returncode, b"could reappear" in refused.stderr), (1, True), refused.stderr)
        done, where = self.restore("-allow-partial", "-erasures", str(data / "source/store"))
        self.assertEqual((done.returncode, os.listdir(where + "/store/erasures")), (3, [erasure.name]), done.stderr)

    @unittest.skipUnless(SICK_DISK, "SICK_DISK_LIBRARY names no library")
    def test_an_io_error_on_any_one_file_counts_as_damage_to_that_file(self) -> None:
        node, lines = self.fill()
        original = self.dir
        for name in [MANIFEST, *self.listed()]:
            with self.subTest(name):
                self.use_copy_of(original)
                env = unreadable(os.path.basename(name))
                lost = self.command("cat", str(self.path(name))) if name[0].isdigit() else ""
                readable = [line for line in lines if line not in lost]
                found = oklog.run("query", "-files", self.dir, "-topic", "default", env=env)
                self.assertCountEqual(found.stdout.decode().splitlines(), readable)
                self.assert_restores(readable, 0 if name == MANIFEST else 3, "-allow-partial", env=env)
                self.assertIn(name, json.loads(self.ask(node, "backup", "-json", self.dir, env=env))["notes"][0])
                self.assertCountEqual(self.command("query", "-files", self.dir, "-topic", "default").splitlines(), lines)
                self.assertEqual(len(self.segments()), len([path for path in self.listed() if path[0].isdigit()]))

    @unittest.skipUnless(SICK_DISK, "SICK_DISK_LIBRARY names no library")
    def test_a_quick_backup_that_meets_a_bad_sector_while_erasing_copies_the_segment_again(self) -> None:
        node = self.named("n1", *LONG).start()
        lines = self.send(node, dated(3, "kept", 3000) + dated(3, "zabriskie"))[:3000]
        self.back_up(node)
        self.erase(node, "zabriskie")
        bad = max(self.segments(), key=lambda path: path.stat().st_size)
        env = unreadable(bad.name, UNREADABLE_AT="20000")
        self.assertIn("Input/output error", self.ask(node, "backup", "-quick", self.dir, env=env))
        self.assertFalse(bad.exists())
        self.assert_holds(lines)

    def test_a_backup_deletes_its_own_leftovers_but_none_of_the_users_files(self) -> None:
        node, lines = self.fill()
        listed = self.listed()
        users = [name + suffix for name in (*listed, MANIFEST, "keep.json") for suffix in (".bak", ".new", "~", ".1")]
        users += [folder + "README" for folder in ("", "erasures/", "cases/", "lists/", "standing/")]
        users += [listed[0] + ".1700000000000.trashed", "lists/mine.list", "erasures/mine.erasure", "documents.json.tmp"]
        leftovers = [f"{name}.0123456789abcdef.{end}" for name in listed if not name[0].isdigit() for end in ("new", "new.tmp")]
        for name in users + leftovers:
            self.path(name).write_text("mine")
        self.back_up(node, "-prune")
        self.assertEqual([name for name in users + leftovers if self.path(name).exists()], users)
        self.assert_holds(lines)


class Expired(DamageCase):
    def expire(self, node: Any) -> None:
        self.restart(node, "-store.segment-retain", "60h")
        oklog.until(lambda: node.lines(*ALL_TIME, "-c", "old") == b"0\n", "the old lines to expire")

    def small_disk(self) -> pathlib.Path:
        disk = tempfile.mkdtemp(prefix="oklog-disk.")
        self.addCleanup(os.rmdir, disk)
        done = subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1m", "oklog-test", disk], capture_output=True, text=True)
        if done.returncode != 0:
            self.skipTest("a small filesystem cannot be mounted here (this needs root): " + done.stderr.strip())
        self.addCleanup(subprocess.run, ["umount", "-l", disk], check=True)
        self.dir = disk + "/backup"
        return pathlib.Path(disk)

    def test_pruning_frees_a_completely_full_disk_but_only_if_every_node_can_be_listed(self) -> None:
        disk = self.small_disk()
        node = self.named("n1", *LONG, "-store.segment-replication-factor", "1", "-cluster", oklog.free_address()).start()
        self.send(node, dated(3, "old", 3000))
        lines = self.send(node, backup_test.daily_lines() + dated(1, "zabriskie"))[:3]
        self.back_up(node)
        self.expire(node)
        lines += self.send(node, dated(1, "new", 500))
        self.erase(node, "zabriskie")
        (disk / "filler").write_bytes(bytes(shutil.disk_usage(disk).free))
        self.assertEqual(shutil.disk_usage(disk).free, 0)
        segments = self.segments()
        self.assertIn("add -prune", self.ask(node, "backup", self.dir, code=2))

        second = self.named("n2", *node.flags[node.flags.index(LONG[0]):], "-cluster", oklog.free_address(),
                            "-peer", node.addresses["cluster"]).start()
        self.wait_for_cluster([node, second])
        second.kill()
        self.assertIn("Nothing was pruned", self.ask(node, "backup", "-prune", self.dir, code=2))
        self.assertEqual(self.segments(), segments)

        self.wait_for_cluster([node, second.start()])
        self.assertEqual(self.back_up(node, "-prune")["pruned"], [backup_test.hour_range(3)])
        self.assert_holds(lines)
        self.assertEqual(backup_test.files_with(self.dir, "zabriskie"), [])

    @unittest.skipUnless(SICK_DISK, "SICK_DISK_LIBRARY names no library")
    def test_an_unreadable_segment_that_only_the_backup_has_is_kept_until_it_is_readable_again_or_pruned(self) -> None:
        node = self.named("n1", *LONG).start()
        old, recent = self.send(node, dated(3, "old")), self.send(node, backup_test.daily_lines())
        self.back_up(node)
        self.expire(node)
        env = unreadable(self.segments()[0].name)
        for _ in range(2):
            self.assertIn("The file was kept", self.ask(node, "backup", self.dir, code=3, env=env))
        self.back_up(node)
        self.assert_holds(old + recent)
        self.ask(node, "backup", "-prune", self.dir, env=env)
        self.assert_holds(recent)


if __name__ == "__main__":
    unittest.main()
