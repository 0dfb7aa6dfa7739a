"""Tests how a restored cluster uses the erasures and the archive that the old cluster left in the bucket."""
import glob
import json
import os
import pathlib
import shutil
import unittest

import oklog
import s3_servers
from backups.restore_test import ALL_TIME, RestoreCase, dated
from buckets import bucket_test

STRANGER = "01KB0000000000000000000000"


class Bucket(RestoreCase):
    def setUp(self):
        super().setUp()
        self.server = s3_servers.S3rver(os.path.join(self.where, "s3"))
        self.addCleanup(self.server.stop)
        self.server.start()
        self.flags = (*self.server.node_flags(), "-bucket.hold", "4s", "-store.erase-delay", "100ms")
        self.old = self.with_id("old", *self.flags, "-store.segment-retain", "48h", env=self.server.env())
        self.old_id = self.cluster_id(self.old)

    def started(self, name, *flags):
        return self.named(name, *self.flags, *flags, env=self.server.env()).start()

    def erase_in_old_cluster(self, text):
        """Returns the key under which the bucket stores the erasure."""
        erasure = json.loads(self.ask(self.old, "erase", "-q", text, "-yes", "-json"))["id"]
        return oklog.until(lambda: self.server.keys("/erasures/" + erasure), "the erasure to reach the bucket")[0]

    def back_up_and_erase(self):
        self.send(self.old, dated(0.05, "alice", 5) + dated(0.05, "bob", 4) + dated(0.05, "carol", 3))
        oklog.until(lambda: self.server.keys("/alive"), "the old cluster to use the bucket")
        self.back_up(self.old)
        self.assertIn("-bucket flags", self.restore("new"))
        return self.erase_in_old_cluster("alice")

    def check_refused(self, node, reason):
        said = self.ask(node, "restore", "resume", "-yes", code=1)
        self.assertIn(reason, said)
        self.assertIn("add -allow-erased-lines", said)
        self.assertIn(reason, json.loads(self.ask(node, "restore", "resume", "-dry-run", "-json", code=3))["erasures_error"])
        self.assertEqual(node.request("POST", "/-/hold/resume")[0], 409)
        self.assertIn(b"old_erasures_unread", node.get("/-/status")[2])
        self.assertTrue(self.held(node))

    def test_erasures_in_the_bucket_apply_during_the_hold_and_no_output_sends_their_lines(self):
        sent = pathlib.Path(self.where, "sent.log")
        self.ask(self.old, "standing", "add", "copy", "-from", "1d", "-q", "msg", f"file:{sent}")
        self.ask(self.old, "standing", "pause", "copy")
        self.back_up_and_erase()
        new = self.started("new")
        second = self.started("second", "-peer", new.addresses["cluster"])
        oklog.until(lambda: [self.count(second, name) for name in ("alice", "bob")] == [0, 4], "the erasure to apply")
        self.ask(new, "standing", "resume", "copy")
        self.assertIn("applied the old cluster's 1 erasure", self.ask(new, "restore", "resume", "-dry-run"))

        # The old cluster is still running, and makes another erasure just before the hold ends.
        self.erase_in_old_cluster("carol")
        self.assertEqual(new.request("POST", "/-/hold/resume")[0], 200)
        self.assertEqual(len(glob.glob(second.where + "/store/erasures/*.erasure")), 2)
        self.send(new, dated(0, "dave"))
        oklog.until(lambda: sent.exists() and "dave" in sent.read_text() and sent.read_text().count("bob") == 4, "the output")
        self.assertEqual({json.loads(line)["msg"] for line in sent.read_text().splitlines()}, {"bob", "dave"})

    def test_resuming_requires_a_flag_if_the_erasures_cannot_be_read(self):
        key = self.back_up_and_erase()
        self.old.kill()
        for name in ("no_bucket", "wrong_prefix", "unreachable"):
            shutil.copytree(os.path.join(self.where, "new"), os.path.join(self.where, name))

        node = self.named("no_bucket").start()
        self.check_refused(node, "without -bucket")
        self.assertEqual(node.request("POST", "/-/hold/resume?allow-erased-lines=yes")[0], 400)
        self.assertEqual(node.request("POST", "/-/hold/resume?allow-erased-lines=1")[0], 200)
        self.assertEqual((self.held(node), self.count(node, "alice")), (False, 5))

        node = self.named("wrong_prefix", *self.server.node_flags("other"), env=self.server.env()).start()
        self.check_refused(node, "has no data of cluster " + self.old_id)
        self.assertIn("The hold has ended", self.ask(node, "restore", "resume", "-yes", "-allow-erased-lines"))

        endpoint = f"127.0.0.1:{oklog.free_port()}"
        node = self.named("unreachable", "-bucket", "s3://logs/prod", "-bucket.endpoint", "http://" + endpoint,
                          env=self.server.env()).start()
        self.assertEqual(node.request("POST", "/-/hold/resume")[0], 409)

        intact = self.server.get(key)
        self.server.put(key, intact[:-1] + bytes([intact[-1] ^ 1]))
        new = self.started("new")
        self.check_refused(new, key.split("/")[-1])
        self.server.put(key, intact)
        self.ask(new, "restore", "resume", "-yes")
        self.assertEqual(self.count(new, "alice"), 0)

    def test_the_erasures_of_another_cluster_apply_only_if_it_has_adopted_the_old_cluster(self):
        key = self.back_up_and_erase()
        self.old.kill()
        self.server.put(f"prod/{STRANGER}/alive", b"{}\n")
        self.server.put(key.replace(self.old_id, STRANGER), self.server.get(key))
        self.server.delete(key)
        new = self.started("new")
        self.assertIn("has no erasures in the bucket", self.ask(new, "restore", "resume", "-dry-run"))
        self.assertEqual(self.count(new, "alice"), 5)
        self.server.put(f"prod/{STRANGER}/lives/{self.old_id}", b"{}\n")
        self.ask(new, "restore", "resume", "-yes")
        self.assertEqual(self.count(new, "alice"), 0)

    def test_queries_mention_the_archive_until_it_is_adopted_and_do_not_call_restored_lines_lost(self):
        self.send(self.old, dated(5, "archived", 3))
        oklog.until(lambda: bucket_test.on_disk(self.old, "released"), "the partition to move to the bucket", 2 * oklog.PATIENCE)
        self.send(self.old, dated(0.05, "recent", 2))
        self.back_up(self.old)
        self.old.kill()
        self.restore("new")
        new = self.started("new", "-bucket.hold", "1h")

        def mentions_archive():
            done = new.query(*ALL_TIME, "-c", "msg")
            return done.returncode == 0 and b"the bucket holds lines between" in done.stderr and done
        done = oklog.until(mentions_archive, "the note about the archive")
        self.assertEqual(done.stdout, b"2\n")
        self.assertIn(f"end the hold and run `oklog bucket adopt {self.old_id}`", " ".join(done.stderr.decode().split()))
        self.assertEqual(new.query("-from", "2h", "-c", "msg").stderr, b"")
        self.ask(new, "restore", "resume", "-yes")
        oklog.until(mentions_archive, "the note to outlast the hold")

        self.assertNotIn("are lost", self.ask(new, "bucket", "adopt", self.old_id))
        done = new.query(*ALL_TIME, "-c", "msg")
        self.assertEqual(done.stdout, b"5\n")
        self.assertNotRegex(done.stderr.decode(), "bucket adopt|are lost|had not uploaded")
        self.assertNotIn(b"missing", new.query(*ALL_TIME, "-to", "2h", "-c", "msg").stderr)


if __name__ == "__main__":
    unittest.main()
