"""Tests `oklog backup` and `oklog query -files` with real nodes.

    OKLOG_RELEASED=/path/to/oklog-0.4.0 python3 -m backups.backup_test Mixed       runs the test with an older node
"""
import base64
import datetime
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import pty
import shutil
import stat
import subprocess
import threading
import unittest
from typing import Any, Callable

import oklog
import s3_servers
from alerts import alerts_test
from buckets import bucket_test
from retention import erase_cluster_test

ALL_TIME = ("-from", "2000h")
LONG = ("-store.segment-retain", "90d")
SMALL_SEGMENTS = ("-store.segment-target-size", "64KiB")
NOW = datetime.datetime.now(datetime.timezone.utc)


def hour(days_ago: int) -> datetime.datetime:
    return (NOW - datetime.timedelta(days=days_ago)).replace(minute=0, second=0, microsecond=0)


def hour_range(days_ago: int) -> dict[str, str]:
    begin = hour(days_ago)
    return {"from": f"{begin:%Y-%m-%dT%H:%M:%SZ}", "to": f"{begin + datetime.timedelta(hours=1):%Y-%m-%dT%H:%M:%SZ}"}


def dated(days_ago: int, text: str, count: int = 5) -> list[str]:
    """Returns distinct lines whose timestamps all fall within one hour, `days_ago` days in the past."""
    return [f"{hour(days_ago) + datetime.timedelta(seconds=n):%Y-%m-%dT%H:%M:%SZ} {text} "
            + hashlib.sha256(f"{text} {n}".encode()).hexdigest() for n in range(count)]


def daily_lines() -> list[str]:
    """Returns one line for each recent day.

    Without these lines, a restarted store would see a long gap in its data, suspect that the clock is wrong, and
    postpone deleting expired lines."""
    return [line for days_ago in (2, 1, 0) for line in dated(days_ago, "recent", 1)]


def files_with(directory: str, text: str) -> list[str]:
    """Returns the files that contain the text in plain, compressed or columnar form."""
    return sorted(str(path.relative_to(directory)) for path in pathlib.Path(directory).rglob("*")
                  if path.is_file() and any(text.encode() in read for read in erase_cluster_test.readings_of(path)))


class Proxy:
    """Forwards requests to a node, and calls `on_segment` before it forwards a request for a segment."""

    def __init__(self, node: oklog.Node) -> None:
        self.on_segment: Callable[[], None] = lambda: None
        self.corrupt = False
        proxy = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                if b"/store/_piece" in body:
                    proxy.on_segment()
                to = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
                to.request(self.command, self.path, body or None)
                response = to.getresponse()
                data = bytearray(response.read())
                to.close()
                if proxy.corrupt and b"/store/_piece" in body:
                    data[200] ^= 1
                try:
                    self.send_response(response.status)
                    self.send_header("Content-Length", str(len(data)))
                    self.end_headers()
                    self.wfile.write(data)
                except ConnectionError:
                    pass  # The test has killed the client.

            do_POST = do_GET

            def log_message(self, *args: Any) -> None:
                pass

        self.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()
        self.api = f"127.0.0.1:{self.server.server_address[1]}"

    def stop(self) -> None:
        self.server.shutdown()
        self.server.server_close()


class BackupCase(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.dir = os.path.join(self.where, "backup")

    def named(self, name: str, *flags: str, **how: Any) -> Any:
        where = os.path.join(self.where, name)
        os.makedirs(where, exist_ok=True)
        usual = (*oklog.QUICK, "-ingest.bulk", "127.0.0.1:0", "-name", name, "-store.erase-delay", "100ms")
        return self.node(*usual, *flags, where=where, **how)

    def group(self, count: int, *flags: str) -> list[Any]:
        nodes: list[Any] = []
        for n in range(count):
            peer = ("-peer", nodes[0].addresses["cluster"]) if nodes else ()
            nodes.append(self.named(f"n{n + 1}", "-api", oklog.free_address(), "-cluster", oklog.free_address(), *peer,
                                    *flags).start())
        return nodes

    def wait_for_cluster(self, nodes: list[Any], *flags: str) -> None:
        def complete(node: Any) -> bool:
            members = json.loads(self.command("members", "-json", "-store", node.api, *flags, code=None))["members"]
            return len(members) == len(nodes) and node.query("-q", "none", *flags).returncode == 1
        oklog.until(lambda: all(complete(node) for node in nodes), "complete results from all nodes")

    def restart(self, node: Any, *flags: str) -> None:
        self.assertEqual(node.stop(), 0)
        node.flags += flags
        node.start()

    def command(self, *args: str, code: int | None = 0, **how: Any) -> str:
        done = oklog.run(*args, **how)
        if code is not None:
            self.assertEqual(done.returncode, code, (args, done.stdout, done.stderr))
        return str((done.stdout + done.stderr if code else done.stdout).decode())

    def ask(self, node: Any, *args: str, **how: Any) -> str:
        return " ".join(self.command(*args, "-store", node.api, **how).split())

    def send(self, node: Any, lines: list[str], wait: bool = True) -> list[str]:
        self.command("forward", "-time", "line", "tcp://" + node.durable, stdin="".join(f"{s}\n" for s in lines).encode())
        if wait:
            oklog.until(node.queue_is_empty, "the lines to be stored")
        return lines

    def back_up(self, node: Any, *flags: str, code: int = 0) -> Any:
        done = oklog.run("backup", "-store", node.api, "-json", *flags, self.dir)
        self.assertEqual(done.returncode, code, (done.stdout, done.stderr))
        return json.loads(done.stdout)

    def assert_holds(self, lines: list[str], code: int = 0) -> None:
        done = oklog.run("query", "-files", self.dir, "-topic", "default")
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertEqual(sorted(done.stdout.decode().splitlines()), sorted(lines))
        self.assertEqual(int(oklog.run("query", "-files", self.dir, "-topic", "default", "-c").stdout), len(lines))

    def listed(self) -> list[str]:
        """Returns the manifest's files, after checking their checksums."""
        files = json.loads(pathlib.Path(self.dir, "backup.json").read_text())["files"]
        for file in files:
            self.assertEqual(hashlib.sha256(pathlib.Path(self.dir, file["path"]).read_bytes()).hexdigest(), file["sha256"])
        return [file["path"] for file in files]

    def segments(self) -> list[pathlib.Path]:
        return sorted(pathlib.Path(self.dir).glob("*.flushed"))

    def proxy(self, node: Any) -> Proxy:
        proxy = Proxy(node)
        self.addCleanup(proxy.stop)
        return proxy

    def compact(self, node: Any) -> None:
        self.restart(node, *SMALL_SEGMENTS)
        oklog.until(lambda: node.metric("oklog_store_compacted_segments_total"), "a compaction")


class Copying(BackupCase):
    def test_a_backup_is_incremental_and_private_to_its_owner_and_includes_lines_that_are_still_queued(self) -> None:
        node = self.named("n1", *LONG, "-ingest.segment-flush-age", "1h").start()
        lines = self.send(node, dated(3, "old") + dated(2, "newer"), wait=False)
        os.mkdir(self.dir, 0o755)
        before = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(milliseconds=1)
        report = self.back_up(node)
        self.assertTrue(report["complete"])
        self.assertGreaterEqual(datetime.datetime.fromisoformat(report["complete_to"]), before)
        self.assert_holds(lines)
        for path in (pathlib.Path(self.dir), *pathlib.Path(self.dir).rglob("*")):
            self.assertEqual(stat.S_IMODE(path.stat().st_mode), 0o700 if path.is_dir() else 0o600, path)

        self.assertEqual(self.back_up(node)["copied_bytes"], 0)
        lines += self.send(node, dated(3, "late"), wait=False)
        self.assertEqual(self.back_up(node)["copied_segments"], 1)
        self.assert_holds(lines)

        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        shown = self.popen("backup", "-store", node.api, self.dir, stdout=subprocess.PIPE, stderr=theirs)
        self.assertRegex(shown.communicate(timeout=oklog.PATIENCE)[0].decode(), r"^OK: The backup is complete up to 2\S+Z\.\n")
        os.close(theirs)
        self.assertRegex(os.read(ours, 4096), rb"\[\.+\] 0 %  checking the backup")

    def test_compaction_during_or_between_backups_neither_loses_nor_duplicates_lines(self) -> None:
        node = self.named("n1", *LONG).start()
        lines = [line for n in range(6) for line in self.send(node, dated(3, f"part{n}", 450))]
        self.back_up(node)
        earlier = shutil.move(self.dir, self.dir + ".earlier")

        proxy = self.proxy(node)
        requests = iter(range(100))
        proxy.on_segment = lambda: self.compact(node) if next(requests) == 2 else None
        self.back_up(proxy)
        self.assert_holds(lines)
        self.assertEqual(len(self.command("cat", *map(str, self.segments())).splitlines()), len(lines))

        self.dir = earlier
        self.assertEqual(self.back_up(node)["copied_segments"], 0)
        lines += self.send(node, dated(3, "late"))
        self.assertEqual(self.back_up(node)["lost_in_cluster"], [])
        self.assert_holds(lines)
        self.assertEqual(len(self.command("cat", *map(str, self.segments())).splitlines()), len(lines))

    def test_an_interrupted_backup_leaves_the_previous_one_intact_and_can_be_resumed(self) -> None:
        node = self.named("n1", *LONG).start()
        first = self.send(node, dated(9, "first"))
        self.back_up(node)
        listed = self.listed()
        more = self.send(node, dated(3, "more") + dated(2, "more") + dated(1, "more"))

        proxy = self.proxy(node)
        requests, reached, killed = iter(range(100)), threading.Event(), threading.Event()

        def stall_at_the_third() -> None:
            if next(requests) == 2:
                reached.set()
                killed.wait(oklog.PATIENCE)
        proxy.on_segment = stall_at_the_third
        running = self.popen("backup", "-store", proxy.api, self.dir)
        self.assertTrue(reached.wait(oklog.PATIENCE))
        self.assertIn("another backup", self.ask(node, "backup", self.dir, code=2))
        self.end(running)
        killed.set()

        self.assertEqual(self.listed(), listed)
        self.assert_holds(first)
        self.assertEqual(self.back_up(node)["copied_segments"], 1)
        self.assert_holds(first + more)
        self.assertEqual(sorted(os.listdir(self.dir)), sorted([*self.listed(), "backup.json", "backup.mirror.json"]))

    def test_data_that_is_corrupted_in_transit_or_in_the_backup_directory_is_detected_and_repaired(self) -> None:
        node = self.named("n1", *LONG).start()
        lines = self.send(node, dated(3, "first") + dated(2, "second"))
        self.ask(node, "keep", "audit", "-disk", "100d")
        proxy = self.proxy(node)
        proxy.corrupt = True
        report = self.back_up(proxy, code=3)
        self.assertIn("is damaged", report["missing"][0])
        self.assertEqual(report["complete_to"], hour_range(3)["from"])
        self.assertIn("was incomplete", self.command("query", "-files", self.dir, code=3))

        self.back_up(node)
        flipped, deleted = self.segments()
        data = bytearray(flipped.read_bytes())
        data[200] ^= 1
        flipped.write_bytes(data)
        deleted.unlink()
        self.assertEqual(len(self.back_up(node, "-quick")["notes"]), 1)
        pathlib.Path(self.dir, "documents.json").write_text("{}")
        self.assertEqual(len(self.back_up(node)["notes"]), 2)
        self.assertIn("documents.json", self.listed())
        self.assert_holds(lines)

    def test_the_backup_command_refuses_a_directory_that_holds_unrelated_files_or_a_backup_of_another_cluster(self) -> None:
        node, other = self.named("n1").start(), self.named("other").start()
        self.send(node, ["a line"])
        self.back_up(node)
        listed = self.listed()
        self.assertIn("another cluster", self.ask(other, "backup", "-prune", self.dir, code=2))
        self.assertEqual(self.listed(), listed)
        self.assertIn("is not empty and does not contain a backup", self.ask(node, "backup", other.where, code=2))
        shutil.copy(pathlib.Path(self.dir, "backup.json"), other.where + "/store")
        self.assertIn("data directory", self.ask(node, "backup", other.where + "/store", code=2))
        self.assertIn("expected one directory", self.ask(node, "backup", code=2))
        other.kill()
        self.assertIn("cannot back up", self.ask(other, "backup", self.dir, code=2))
        relay = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
        self.addCleanup(relay.close)
        relay.request("POST", "/-/backup/read", node.name() + " /ingest/next\n")
        self.assertEqual(relay.getresponse().status, 400)


class Deleting(BackupCase):
    def test_the_next_backup_after_an_erasure_removes_the_erased_text_from_every_backup_file(self) -> None:
        hook = alerts_test.Hook()
        self.addCleanup(hook.server.shutdown)
        node = self.named("n1", *LONG, "-store.erase-delay", "10m").start()
        self.ask(node, "alert", "add", "paid", "-q", "paid", "-more-than", "0", "-notify", hook.url)
        kept = self.send(node, ["bob paid"])
        self.send(node, ["zabriskie paid"])
        self.ask(node, "alert", "add", "again", "-q", "paid", "-more-than", "0", "-notify", hook.url)
        oklog.until(lambda: "firing" in hook.states("again"), "the alert to fire")
        self.back_up(node)
        self.assertTrue(any(path.startswith("standing/") for path in files_with(self.dir, "zabriskie")))

        self.send(node, dated(2, "zabriskie was never copied"))
        leftover = self.segments()[0].with_suffix(".active")
        leftover.write_text("zabriskie")
        self.ask(node, "erase", "-list", self.private_file("people", "zabriskie\n"), "-yes")
        self.assertIn("oklog backup", self.ask(node, "erase", "list", json.loads(node.get("/-/erase")[2])["erasures"][0]["id"]))
        self.assertEqual(self.back_up(node)["erased_lines"], 1)
        self.assertTrue(files_with(node.where + "/store", "zabriskie was never copied"), "the node has not rewritten its files")
        (erasure,) = files_with(self.dir, "zabriskie")
        self.assertRegex(erasure, r"^erasures/\w+\.erasure$")
        self.assert_holds(kept)

        self.restart(node, "-store.erase-delay", "100ms")
        self.ask(node, "erase", "end", pathlib.Path(erasure).stem)
        oklog.until(lambda: json.loads(node.get("/-/erase")[2])["erasures"][0]["question_deleted"], "the query to be deleted")
        self.assertEqual(self.back_up(node)["copied_segments"], 0)
        self.assertEqual(files_with(self.dir, "zabriskie"), [])

    def test_the_files_of_a_closed_case_and_of_an_unused_search_list_are_removed_from_the_backup(self) -> None:
        node = self.named("n1").start()
        self.send(node, ["alice paid"])
        self.ask(node, "case", "add", "leak", "alice")
        self.ask(node, "alert", "add", "watch", "-list", self.private_file("names", "mallory\n"), "-more-than", "0",
                 "-notify", f"http://{node.api}/unused")
        self.back_up(node)
        self.assertLessEqual({"cases", "lists"}, {os.path.dirname(path) for path in self.listed()})
        self.ask(node, "case", "close", "leak", "-yes")
        self.ask(node, "alert", "remove", "watch")
        self.back_up(node)
        self.assertEqual(os.listdir(self.dir + "/cases") + os.listdir(self.dir + "/lists"), [])

    def test_a_backup_keeps_expired_lines_until_it_is_pruned_and_warns_that_an_erasure_may_have_missed_them(self) -> None:
        node = self.named("n1", *LONG).start()
        old, recent = self.send(node, dated(3, "zabriskie")), self.send(node, daily_lines())
        self.send(node, dated(1, "zabriskie"))
        self.back_up(node)
        self.restart(node, "-store.segment-retain", "60h")
        oklog.until(lambda: any(f"{hour(3):%Y-%m-%dT%H}Z" in path for path in bucket_test.on_disk(node, "trashed")),
                    "the old partition to expire")
        # Empty the node's trash, so that the erasure cannot find the expired lines there. The node would otherwise
        # keep them for another day.
        self.assertEqual(node.stop(), 0)
        for path in bucket_test.on_disk(node, "trashed"):
            os.remove(path)
        node.start()
        report = self.back_up(node)
        self.assertEqual((report["expired"], report["not_searched_by_erasures"]), ([hour_range(3)], []))

        self.ask(node, "erase", "-q", "zabriskie", "-yes")
        said = self.ask(node, "backup", self.dir)
        self.assertRegex(said, rf"An erasure could not search .* {hour(3):%Y-%m-%d %H:%M} UTC to .* "
                               rf"`oklog backup -prune -store {node.api} {self.dir}`")
        self.assert_holds(old + recent)

        proxy = self.proxy(node)
        proxy.corrupt = True
        recent += self.send(node, dated(2, "more"))
        report = self.back_up(proxy, "-prune", code=3)
        self.assertEqual((report["pruned"], report["expired"]), ([], [hour_range(3)]))
        report = self.back_up(node, "-prune")
        self.assertEqual((report["pruned"], report["not_searched_by_erasures"]), ([hour_range(3)], []))
        self.assert_holds(recent)
        self.assertEqual([path for path in files_with(self.dir, "zabriskie") if not path.startswith("erasures/")], [])

    def test_a_backup_reports_the_time_ranges_that_it_omits_because_they_exist_only_in_the_s3_bucket(self) -> None:
        server = s3_servers.S3rver(os.path.join(self.where, "s3"))
        self.addCleanup(server.stop)
        server.start()
        node = self.named("n1", *LONG, env=server.env()).start()
        copied = self.send(node, dated(3, "copied") + daily_lines())
        self.back_up(node)
        self.send(node, dated(4, "not copied"))
        self.restart(node, "-store.segment-retain", "60h", "-bucket.hold", "4s", *server.node_flags())
        old_hours = [f"{hour(days_ago):%Y-%m-%dT%H}Z" for days_ago in (3, 4)]
        oklog.until(lambda: not any(name in path for path in bucket_test.on_disk(node) for name in old_hours),
                    "the old partitions to leave the disk", patience=2 * oklog.PATIENCE)
        self.assertEqual(self.back_up(node)["only_in_bucket"], [hour_range(4)])
        self.assertIn("only in the bucket, so they were not copied", self.ask(node, "backup", self.dir))
        self.assert_holds(copied)


class Clusters(BackupCase):
    def test_a_backup_merges_replicas_that_differ_and_reports_any_node_that_is_down(self) -> None:
        flags = (*LONG, "-store.segment-replication-factor", "1", "-api", oklog.free_address())
        first, second = self.named("n1", *flags).start(), self.named("n2", *flags, "-api", oklog.free_address()).start()
        lines = self.send(first, dated(3, "first")) + self.send(second, dated(3, "second"))
        self.restart(second, "-peer", first.addresses["cluster"])
        self.wait_for_cluster([first, second])
        complete_to = self.back_up(first)["complete_to"]
        self.assert_holds(lines)

        second.kill()
        report = self.back_up(first, "-prune", code=3)
        self.assertIn("n2", " ".join(report["missing"]))
        self.assertEqual((report["complete"], report["complete_to"], report["pruned"]), (False, complete_to, []))
        self.assert_holds(lines, code=3)

    def test_a_backup_requires_the_admin_permission_works_over_tls_and_is_audited(self) -> None:
        access = self.private_file("access")
        admin, reader = (self.make_token(access, name, "-may", name) for name in ("admin", "read"))
        certs = self.where + "/certs"
        self.command("tls", certs, "127.0.0.1")
        nodes = self.group(2, "-access", access, "-tls.cert", certs + "/127.0.0.1.crt", "-tls.key", certs + "/127.0.0.1.key",
                           "-tls.ca", certs + "/ca.crt", "-tls.require", "-store.segment-replication-factor", "1",
                           "-cluster.keyring", self.private_file("keyring", base64.b64encode(os.urandom(32)).decode()))

        def run(token: str, *args: str) -> Any:
            return oklog.run(*args, "-store", "https://" + nodes[1].api, "-tls.ca", certs + "/ca.crt", env={"OKLOG_TOKEN": token})
        oklog.until(lambda: run(admin, "members").stdout.count(b"alive") == 2 and run(admin, "query").returncode < 2, "a cluster")
        refused = run(reader, "backup", self.dir)
        self.assertEqual(refused.returncode, 2)
        self.assertIn(b"admin", refused.stderr)
        done = run(admin, "backup", self.dir)
        self.assertEqual(done.returncode, 0, (done.stdout, done.stderr))
        # A request is audited when it ends, so a backup contains the entries of the previous run.
        self.assertEqual(run(admin, "backup", self.dir).returncode, 0)
        audited = self.command("query", "-files", self.dir, "-topic", "oklog-audit")
        self.assertRegex(audited, r'/-/backup.*"who":"admin".*"status":200')


@unittest.skipUnless(os.environ.get("OKLOG_RELEASED"), "OKLOG_RELEASED does not name an older binary")
class Mixed(BackupCase):
    def test_a_backup_fails_and_names_the_node_that_runs_an_older_version(self) -> None:
        older = self.named("older")
        older.binary = os.environ["OKLOG_RELEASED"]
        newer = self.named("newer", "-peer", older.start().addresses["cluster"]).start()
        self.wait_for_cluster([older, newer])
        self.assertRegex(self.ask(newer, "backup", self.dir, code=2), "node .*older.* Upgrade all nodes first")
        self.assertIn("runs an older version", self.ask(older, "backup", self.dir, code=2))


if __name__ == "__main__":
    unittest.main()
