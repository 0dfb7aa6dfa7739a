"""Tests `oklog restore`, the hold that pauses a restored cluster's background work, and `oklog restore resume`."""
import datetime
import glob
import json
import os
import pathlib
import pty
import shutil
import subprocess
import unittest

import oklog
import s3_servers
from alerts import alerts_test
from buckets import bucket_test

ALL_TIME = ("-from", "2000h")
LONG = ("-store.segment-retain", "90d")


def dated(days_ago, text, count=1):
    """Returns JSON lines whose timestamps are `days_ago` days in the past."""
    when = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(days=days_ago)
    return "".join(json.dumps({"time": when.isoformat(), "msg": text, "n": n}) + "\n" for n in range(count))


class RestoreCase(oklog.Case):
    def setUp(self):
        super().setUp()
        self.backup = os.path.join(self.where, "backup")

    def named(self, name, *flags, **how):
        where = os.path.join(self.where, name)
        os.makedirs(where, exist_ok=True)
        return self.node(*oklog.QUICK, "-ingest.bulk", "127.0.0.1:0", "-name", name, *flags, where=where, **how)

    def command(self, *args, code=0, **how):
        done = oklog.run(*args, **how)
        self.assertEqual(done.returncode, code, (args, done.stdout, done.stderr))
        return " ".join((done.stdout + done.stderr).decode().split())

    def ask(self, node, *args, **how):
        return self.command(*args, "-store", node.api, **how)

    def send(self, node, text):
        self.command("forward", "-time", "line", self.private_file("lines.log", text), "tcp://" + node.durable)
        oklog.until(node.queue_is_empty, "the lines to be stored")

    @staticmethod
    def count(node, text):
        return int(node.query(*ALL_TIME, "-c", text).stdout or -1)

    @staticmethod
    def status(node):
        return " ".join(oklog.run("status", "-store", node.api).stdout.decode().split())

    @staticmethod
    def held(node):
        return b"cluster_on_hold" in node.get("/-/status")[2]

    def back_up(self, node):
        self.ask(node, "backup", self.backup)

    def restore(self, name, *flags, **how):
        return self.command("restore", self.backup, "-store.path", os.path.join(self.where, name, "store"), *flags, **how)

    def cluster_id(self, node):
        def read():
            path = pathlib.Path(node.where, "store", "cluster.json")
            return path.exists() and json.loads(path.read_text()).get("id")
        return oklog.until(read, "the cluster's id")

    def with_id(self, name, *flags, **how):
        """Starts a single node with a preset cluster ID, which the node would otherwise take ten minutes to
        create."""
        node = self.named(name, *flags, **how)
        os.mkdir(os.path.join(node.where, "store"))
        pathlib.Path(node.where, "store", "cluster.json").write_text('{"id":"01KAHX3V5Q8ZP4M2T7RB6N9CWD","members":[]}')
        return node.start()

    def resume_on_terminal(self, node, answers):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        process = self.popen("restore", "resume", "-store", node.api, stdin=theirs, stderr=theirs, stdout=subprocess.PIPE)
        os.close(theirs)
        os.write(ours, answers)
        out, _ = process.communicate(timeout=oklog.PATIENCE)
        return process.returncode, " ".join((out + os.read(ours, 1 << 16)).decode().split())


class Files(RestoreCase):
    def test_a_restore_requires_an_empty_directory_and_a_node_refuses_to_start_until_the_restore_has_finished(self):
        old = self.named("old", *LONG).start()
        self.send(old, dated(3, "first", 5) + dated(2, "second", 5))
        self.back_up(old)
        self.assertIn("is not empty", self.restore("old", code=1))
        self.assertIn("is not a backup", self.command("restore", old.where, "-store.path", self.where + "/x", code=1))
        self.assertIn("applies only to `oklog restore resume`", self.restore("x", "-yes", code=2))
        self.assertIn("not on hold", self.ask(old, "restore", "resume", "-yes"))
        self.assertEqual(old.request("POST", "/-/hold/resume")[0], 409)

        segment = pathlib.Path(max(glob.glob(self.backup + "/*.flushed")))
        intact = segment.read_bytes()
        segment.write_bytes(intact[:100] + bytes([intact[100] ^ 1]) + intact[101:])
        self.assertIn("is damaged", self.restore("new", code=1))
        new = self.named("new").spawn()
        self.assertEqual(new.wait(), 1)
        self.assertIn("unfinished restore", new.log())
        self.assertIn(segment.name, self.restore("partial", "-allow-partial", code=3))

        segment.write_bytes(intact)
        self.assertIn("erasures made after", self.restore("new"))
        self.assertIn("is not empty", self.restore("new", code=1))
        new.start()
        self.assertEqual((self.count(new, "first"), self.count(new, "second")), (5, 5))
        self.assertNotEqual(new.name(), old.name())

    def test_erasures_made_after_the_backup_was_taken_also_apply_to_the_restored_node_from_its_first_start(self):
        quick = ("-store.erase-delay", "100ms")
        old = self.named("old", *quick).start()
        self.send(old, dated(1, "secret", 3) + dated(1, "private", 2) + dated(1, "public", 4))
        self.back_up(old)
        self.ask(old, "erase", "-q", "secret", "-yes")
        old.kill()
        self.assertIn("no *.erasure files", self.restore("new", "-erasures", self.backup, code=1))
        self.assertNotIn("warning", self.restore("new", "-erasures", os.path.join(old.where, "store", "erasures")))
        new = self.named("new", *quick).start()
        self.assertEqual((self.count(new, "secret"), self.count(new, "public")), (0, 4))
        self.ask(new, "erase", "-q", "private", "-yes")

        def on_disk():
            return oklog.run("cat", *glob.glob(new.where + "/store/*.flushed")).stdout
        oklog.until(lambda: on_disk().count(b"\n") == on_disk().count(b"public") == 4, "the erased lines to leave the disk")
        oklog.until(lambda: new.metric("oklog_erasures_unfinished") == 0, "the erasures to finish")
        self.assertTrue(self.held(new))

    def test_restoring_segments_in_the_text_format_does_not_disable_the_columnar_format(self):
        old = self.named("old").start()
        old.forward(b"a cup of tea\n" * 100)
        oklog.until(lambda: glob.glob(old.where + "/store/*.flushed"), "a segment")
        old.stop()
        new = self.named("new").start()
        new.stop()
        os.remove(new.where + "/store/roster.json")
        for segment in glob.glob(old.where + "/store/*.flushed"):
            shutil.copy(segment, new.where + "/store")
        new.start()
        new.forward(b"more tea\n")
        oklog.until(lambda: new.metric("oklog_store_writes_columns") == 1, "columns")
        self.assertEqual(new.metric("oklog_store_writes_templates"), 0)  # A restored cluster is not new.
        self.assertEqual(self.count(new, "tea"), 101)
        self.assertFalse(self.held(new))


class Hold(RestoreCase):
    def test_a_cluster_restored_while_the_original_is_still_running_stays_on_hold_until_an_admin_resumes_it(self):
        hook = alerts_test.Hook()
        self.addCleanup(hook.close)
        sent = pathlib.Path(self.where, "sent.log")
        old = self.named("old", *LONG).start()
        # Every day has lines, because a gap would make the store suspect a clock jump and delay retention regardless
        # of the hold.
        self.send(old, dated(1.8, "ancient", 7) + dated(1, "order early"))
        self.ask(old, "standing", "add", "orders", "-q", "order", "-from", "3d", f"file:{sent}")
        oklog.until(lambda: sent.exists() and "early" in sent.read_text(), "the first line of the output")
        self.ask(old, "standing", "pause", "orders")
        oklog.until(lambda: glob.glob(old.where + "/store/standing/transfer.orders.*"), "the output's saved position")
        self.send(old, dated(0.5, "order late"))
        self.ask(old, "alert", "add", "panic", "-q", "panic", "-over", "1h", "-more-than", "0", "-notify", hook.url)
        self.ask(old, "drop", "add", "health", "-q", "healthz", "-yes", "-anyway")
        self.back_up(old)
        self.restore("new")

        # The new nodes have a shorter retention period, and the first one has the production node as its -peer.
        short = ("-store.segment-retain", "30h")
        new = self.named("new", *short, "-peer", old.addresses["cluster"], "-cluster", oklog.free_address()).start()
        second = self.named("second", *short, "-peer", new.addresses["cluster"]).start()
        oklog.until(lambda: len(glob.glob(second.where + "/store/*.flushed")) >= 3, "replicas on the second node")
        self.ask(second, "standing", "resume", "orders")
        self.send(second, dated(2.5, "antique") + dated(0, "healthz") + dated(0, "panic in the gap"))
        for node in (new, second):
            node.stop()
        for node in (new, second):
            node.spawn()
        for node in (new, second):
            node.wait_until_ready()
            self.assertTrue(self.held(node))
        oklog.until(lambda: [self.count(second, t) for t in ("ancient", "antique", "healthz")] == [7, 1, 1], "all lines")
        self.assertIn("oklog restore resume", self.status(second))
        self.assertIn("on hold", self.ask(new, "alert", "show", "panic"))

        plan = json.loads(self.ask(second, "restore", "resume", "-dry-run", "-json"))
        self.assertEqual([store["lines"] for store in plan["retention"]], [8, 8])
        self.assertEqual(plan["outputs"][0]["continues_at"][:19], json.loads(old.lines(*ALL_TIME, "late"))["time"][:19])
        self.assertIn("will delete 8 of its", self.ask(new, "restore", "resume", code=1))
        self.assertEqual(self.resume_on_terminal(new, b"n\n")[0], 1)
        self.assertTrue(self.held(new))
        self.assertEqual((hook.calls, sent.read_text().count("\n")), ([], 1))
        self.assertEqual(old.metric("oklog_cluster_size"), 1)
        self.assertNotIn("another cluster", old.log())

        self.assertIn("The hold has ended", self.ask(second, "restore", "resume", "-yes"))
        oklog.until(lambda: "late" in sent.read_text(), "the output to continue")
        self.assertEqual(sent.read_text().count("\n"), 2)
        self.send(new, dated(0, "healthz") + dated(0, "panic afterwards"))
        oklog.until(lambda: hook.calls, "the alert")
        self.assertIn("afterwards", str(hook.calls[0]))
        self.assertNotIn("in the gap", str(hook.calls[0]))
        self.assertEqual(self.count(new, "healthz"), 1)
        oklog.until(lambda: self.count(new, "ancient") == 0, "retention")

    def test_a_restored_cluster_accepts_existing_agents_and_runs_their_inputs_only_after_an_admin_resumes_it(self):
        ports = ("-api", oklog.free_address(), "-ingest.durable", oklog.free_address())
        old = self.with_id("old", *ports)
        log = pathlib.Path(self.where, "app.log")
        log.write_text("before\n")
        document = self.private_file("input.yaml", f"name: app\npath: {log}\nstart: beginning\n")

        def agent(name):
            with open(os.path.join(self.where, name + ".err"), "wb") as errors:
                self.popen("forward", "-fleet", old.api, "-agent.id", name, "-spool", os.path.join(self.where, name),
                           "-fleet.allow", str(log), stdin=subprocess.DEVNULL, stderr=errors)
        agent("veteran")
        self.ask(old, "agents", "apply", document, "-yes")
        oklog.until(lambda: self.count(old, "before") == 1 and old.queue_is_empty(), "the agent's line")
        self.back_up(old)
        old.stop()

        # If a cluster is backed up while on hold, the backup still refers to the original cluster's agents.
        self.restore("trial")
        trial = self.named("trial").start()
        shutil.rmtree(self.backup)
        self.back_up(trial)
        self.restore("new")
        new = self.named("new", *ports).start()
        self.assertNotIn(self.cluster_id(new), (self.cluster_id(old), self.cluster_id(trial)))
        log.write_text("before\nafter\n")
        agent("novice")
        oklog.until(lambda: new.get("/agents/novice")[0] == 200, "the new agent's report")
        oklog.until(lambda: "another cluster" in pathlib.Path(self.where, "veteran.err").read_text(), "the old agent's refusal")
        self.assertEqual(self.count(new, "after"), 0)

        code, said = self.resume_on_terminal(new, b"y\nn\n")
        self.assertEqual((code, "-old-cluster-gone" in said), (0, True), said)
        oklog.until(lambda: self.count(new, "after") == 1, "the new agent to get its input")
        self.ask(new, "restore", "resume", "-old-cluster-gone", "-yes")
        oklog.until(lambda: self.count(new, "after") == 2, "the old agent's line")

        # Restoring a backup of a resumed cluster puts the new cluster on hold again.
        shutil.rmtree(self.backup)
        self.back_up(new)
        self.restore("third")
        self.assertTrue(self.held(self.named("third").start()))
        new.stop()
        self.assertFalse(self.held(new.start()))

    def test_a_managed_agent_sends_to_a_restored_node_at_the_address_of_a_node_that_it_knew(self):
        api, durable = ("-api", oklog.free_address()), ("-ingest.durable", oklog.free_address())
        first = self.with_id("first", *api)
        log, spool = pathlib.Path(self.where, "app.log"), pathlib.Path(self.where, "spool")
        log.write_text("before\n")
        self.popen("forward", "-fleet", first.api, "-spool", str(spool), "-fleet.allow", str(log),
                   stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.ask(first, "agents", "apply", self.private_file("input.yaml", f"name: app\npath: {log}\nstart: beginning\n"), "-yes")
        oklog.until(lambda: self.count(first, "before") == 1 and first.queue_is_empty(), "the agent's line")
        self.back_up(first)

        # The agent learns the second node's address together with its ID, which the restored node does not have.
        second = self.named("second", *durable, "-peer", first.addresses["cluster"]).start()
        oklog.until(lambda: (spool / "cluster").read_text().count("member") == 2, "the agent to learn of the second node")
        first.kill()
        second.kill()
        self.restore("new")
        new = self.named("new", *api, *durable).start()
        self.ask(new, "restore", "resume", "-old-cluster-gone", "-yes")
        with log.open("a") as file:
            file.write("after\n")
        oklog.until(lambda: self.count(new, "after") == 1, "the agent to send to the restored node")

    def test_only_an_admin_can_resume_a_restored_cluster_and_doing_so_is_audited_and_enables_the_storage_size_limit(self):
        old = self.named("old").start()
        self.send(old, dated(3, "oldest", 2) + dated(0, "newest"))
        self.back_up(old)
        self.restore("new")
        access = self.private_file("access")
        reader = {"OKLOG_TOKEN": self.make_token(access, "reader", "-may", "read")}
        admin = {"OKLOG_TOKEN": self.make_token(access, "boss", "-may", "admin")}
        new = self.named("new", "-access", access, "-store.segment-retain-size", "1").start()
        self.assertNotEqual(oklog.run("restore", "resume", "-yes", "-store", new.api, env=reader).returncode, 0)
        self.assertEqual(new.request("POST", "/-/hold/resume", {"Authorization": "Bearer " + reader["OKLOG_TOKEN"]})[0], 403)
        plan = json.loads(self.ask(new, "restore", "resume", "-yes", "-json", env=admin))
        self.assertEqual((plan["on_hold"], plan["retention"][0]["lines"]), (False, 2))
        oklog.until(lambda: b'"boss"' in new.query("-topic", "oklog-audit", "/-/hold/resume", env=admin).stdout, "the audit")
        oklog.until(lambda: glob.glob(new.where + "/store/*.trashed"), "the size limit")

    def test_a_restored_cluster_does_not_modify_the_bucket_while_on_hold_and_can_take_it_over_afterwards(self):
        server = s3_servers.S3rver(os.path.join(self.where, "s3"))
        self.addCleanup(server.stop)
        server.start()
        flags = (*server.node_flags(), "-bucket.hold", "4s", "-store.segment-retain", "48h")
        old = self.with_id("old", *flags, env=server.env())
        self.send(old, dated(5, "archived", 3))
        oklog.until(lambda: bucket_test.on_disk(old, "released"), "the hour to move to the bucket", 2 * oklog.PATIENCE)
        self.send(old, dated(1, "recent", 2) + dated(1, "secret"))
        self.back_up(old)
        old.kill()
        keys = server.keys()
        self.restore("new")
        new = self.named("new", *flags, env=server.env()).start()
        self.ask(new, "erase", "-q", "secret", "-yes")
        oklog.until(lambda: "oklog restore resume" in self.ask(new, "erase", "list", "-json"), "the receipt to name the hold")
        self.assertIn("on hold", self.ask(new, "bucket", "adopt", self.cluster_id(old), code=1))
        oklog.until(lambda: new.metric("oklog_bucket_requests_total") > 0, "the node to use the bucket")
        self.assertEqual((server.keys(), new.metric("oklog_bucket_written_bytes_total")), (keys, 0))

        code, said = self.resume_on_terminal(new, b"y\ny\ny\n")
        self.assertEqual((code, "adopted the data of cluster " + self.cluster_id(old) in said), (0, True), said)
        oklog.until(lambda: [self.count(new, t) for t in ("archived", "recent", "secret")] == [3, 2, 0], "all lines once")


if __name__ == "__main__":
    unittest.main()
