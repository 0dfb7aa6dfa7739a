"""Tests that a node's bucket and backup stay usable when the node grows into a cluster or joins one (K47, B11).

To let an older version forget the ID: OKLOG_RELEASED=/path/to/oklog-0.6.0 python3 -m buckets.cluster_id_test Forgotten"""
import json
import os
import pathlib
import unittest

import oklog
import released
from buckets import bucket_test
from buckets.bucket_test import DAYS, LONG_AGO

ON_DISK = ("-store.segment-retain", "48h", "-store.erase-delay", "100ms")
OLDER = os.environ.get("OKLOG_RELEASED", "")


def cluster_id(node):
    return json.loads(node.get("/-/cluster")[2])["cluster"]["id"]


def peers(*nodes):
    return [word for node in nodes for word in ("-peer", node.gossip)]


class Case(bucket_test.WithServer):
    def setUp(self):
        super().setUp()
        self.server.start()
        self.backup = os.path.join(self.where, "backup")

    def new_node(self, name, *flags):
        """Returns a node that has not been started. Its gossip address stays the same across restarts."""
        where = os.path.join(self.where, name)
        os.makedirs(where, exist_ok=True)
        gossip = oklog.free_address()
        node = self.node(*bucket_test.FAST, *self.server.node_flags(), *ON_DISK, "-cluster", gossip, *flags, where=where,
                         env=self.server.env())
        node.gossip = gossip
        return node

    def command(self, node, verb, *args, code=0):
        done = oklog.run(verb, "-store", node.api, *args)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).decode().split())

    def lone_node_with_archive(self, binary=oklog.BIN):
        """Returns a stopped node and its cluster ID. Its old lines are only in the bucket, and it has a backup."""
        node = self.new_node("lone")
        node.binary = binary
        self.move_old_lines(node.start())
        node.forward(b"a recent line\n")
        self.command(node, "backup", self.backup)
        former = cluster_id(node)
        self.assertEqual(node.stop(), 0)
        return node, former

    def other_cluster(self, *flags):
        node = self.new_node("other", *flags).start()
        oklog.until(lambda: cluster_id(node), "the other cluster's ID")
        return node

    def await_cluster(self, nodes, expected_id):
        def has_joined(node):
            members = json.loads(node.get("/-/cluster")[2])["members"]
            return [m["state"] for m in members] == ["alive"] * len(nodes) and cluster_id(node)
        oklog.until(lambda: all(has_joined(node) for node in nodes), "the nodes to form a cluster")
        self.assertEqual({cluster_id(node) for node in nodes}, {expected_id})

    @staticmethod
    def complete_result(node, *args):
        """Returns the first result that is not partial. Results are partial while a listing of the bucket is overdue."""
        def attempt():
            done = node.query(*args)
            return done.returncode != 3 and done
        return oklog.until(attempt, "a complete result")

    def await_complete(self, nodes):
        """Checks that each node's first complete result has all old lines, and no note about retention or losses."""
        oldest = json.loads(self.text.splitlines()[0])["time"]
        for node in nodes:
            done = self.complete_result(node, "-from", oldest, "trace")
            self.assertEqual((done.returncode, done.stderr, done.stdout), (0, b"", self.text))

    def await_partial(self, nodes, former):
        """Waits until each node reports nothing but the former ID's objects. Every result must be partial."""
        def reports_objects(node):
            done = node.query(*LONG_AGO, "trace")
            self.assertEqual(done.returncode, 3, done.stderr)
            return b"holds lines between" in done.stderr and node.query("recent").returncode == 0
        for node in nodes:
            oklog.until(lambda n=node: reports_objects(n), "the hours of the objects")
            for words in (("trace",), ("-c",), ("-m", "5", "trace")):
                text = self.command(node, "query", *LONG_AGO, *words, code=3)
                self.assertIn(f"oklog bucket adopt {former}", text)
                self.assertNotIn("retention", text)
            self.assertIn(f"oklog bucket adopt {former}", self.command(node, "status", code=1))

    def await_healthy(self, nodes):
        oklog.until(lambda: all(oklog.run("status", "-store", node.api).returncode == 0 for node in nodes), "a healthy status")

    def continue_backup(self, node):
        """Returns the joined notes of a run that must add a new line to the backup."""
        node.forward(b"a later line\n")
        self.await_healthy([node])
        report = json.loads(self.command(node, "backup", "-json", self.backup))
        found = oklog.run("query", "-files", self.backup, *LONG_AGO, "-regex", "-q", "^a .* line$")
        self.assertEqual(found.stdout, b"a recent line\na later line\n", found.stderr)
        return " ".join(report["notes"])

    def join_other_cluster(self, *flags):
        lone, former = self.lone_node_with_archive()
        other = self.other_cluster(*flags)
        expected_id = cluster_id(other)
        lone.flags += [*peers(other), *flags]
        nodes = [other, lone.start()]
        self.await_cluster(nodes, expected_id)
        return nodes, former


class Growing(Case):
    def test_a_lone_node_keeps_its_id_bucket_and_backup_when_two_nodes_are_added(self):
        lone, former = self.lone_node_with_archive()
        nodes = [lone, self.new_node("second"), self.new_node("third")]
        for node in nodes:
            node.flags += peers(*nodes[:2])
        lone.start()
        oklog.until(lambda: lone.query(*LONG_AGO, "trace").stdout == self.text, "the old lines before the peer starts")
        self.assertEqual(lone.stop(), 0)
        for node in reversed(nodes):
            node.start()
        self.await_cluster(nodes, former)
        self.await_complete(nodes)
        self.assertNotIn("cluster ID", self.continue_backup(nodes[2]))
        self.assertEqual({key.split("/")[1] for key in self.server.keys()}, {former})


class Joining(Case):
    def test_the_objects_of_a_former_id_make_results_partial_until_an_operator_adopts_them(self):
        nodes, former = self.join_other_cluster()
        self.await_partial(nodes, former)
        for node in nodes:
            self.assertEqual(node.stop(), 0)
        for node in nodes:
            node.start()
        self.await_partial(nodes, former)
        self.assertEqual(self.server.keys("/lives/"), [])
        secret = bucket_test.trace(DAYS[-1], 3)
        erase = ("erase", "-yes", "-where", "trace=" + secret)
        self.assertIn(former, self.command(nodes[0], *erase, code=3))

        self.assertNotIn("lost", self.command(nodes[0], "bucket", "adopt", former))
        self.await_complete(nodes)
        self.assertIn(former, self.continue_backup(nodes[0]))

        holder = self.server.keys(former + "/hours/")[0]
        oklog.until(lambda: oklog.run(erase[0], "-store", nodes[1].api, *erase[1:]).returncode == 0, "the erasure")
        self.text = b"".join(line for line in self.text.splitlines(keepends=True) if secret.encode() not in line)
        oklog.until(lambda: holder not in self.server.keys("/hours/"), "the object to be rewritten")
        self.await_complete(nodes)

    def test_an_operator_can_decline_the_objects_and_still_adopt_them_later(self):
        nodes, former = self.join_other_cluster()
        self.await_partial(nodes, former)
        objects = self.server.keys(former + "/hours/")
        self.assertIn(f"oklog bucket adopt {former}", self.command(nodes[0], "bucket", code=1))
        self.assertIn(former, self.command(nodes[0], "bucket", "accept-loss"))
        self.await_healthy(nodes)
        for node in nodes:
            done = self.complete_result(node, *LONG_AGO, "trace")
            self.assertEqual((done.returncode, done.stdout), (1, b""))
            self.assertIn(b"chose not to adopt", done.stderr)
            self.assertNotIn(b"retention", done.stderr)
        self.assertEqual(self.server.keys(former + "/hours/"), objects)
        self.command(nodes[1], "bucket", "adopt", former)
        self.await_complete(nodes)

    def test_a_former_id_without_objects_needs_no_action(self):
        lone, other = self.new_node("lone").start(), self.other_cluster()
        former, expected_id = oklog.until(lambda: cluster_id(lone), "an ID"), cluster_id(other)
        oklog.until(lambda: self.server.keys(former), "a heartbeat")
        lone.forward(b"a recent line\n")
        self.assertEqual(lone.stop(), 0)
        lone.flags += peers(other)
        nodes = [other, lone.start()]
        self.await_cluster(nodes, expected_id)
        self.await_healthy(nodes)
        for node in nodes:
            self.assertEqual(self.complete_result(node, *LONG_AGO, "recent").stdout, b"a recent line\n")
            self.assertNotIn(former.encode(), oklog.run("status", "-store", node.api).stdout)

    def test_the_former_id_is_known_after_a_deliberate_merge_but_not_after_a_restore(self):
        lone, former = self.lone_node_with_archive()
        restored = self.new_node("restored")
        self.assertEqual(oklog.run("restore", self.backup, "-store.path", restored.where + "/store").returncode, 0)
        restored.start()
        self.assertEqual(self.complete_result(restored, *LONG_AGO, "recent").stdout, b"a recent line\n")
        restored.kill()

        other = self.other_cluster()
        pathlib.Path(lone.where, "store", "cluster.json").unlink()
        lone.flags += peers(other)
        nodes = [other, lone.start()]
        for node in nodes:
            self.status_says(node, b"used to have")
        self.await_partial(nodes, former)


class Forgotten(Case):
    def grow_and_forget(self):
        """Grows a lone node into a cluster that has a new ID and no record of the former one."""
        is_released = bool(OLDER) and released.knows(OLDER, "restore", "-allow-partial") \
            and not released.knows(OLDER, "bucket", "-former")
        lone, former = self.lone_node_with_archive(OLDER if is_released else oklog.BIN)
        if not is_released:
            for name in ("cluster.json", "documents.json"):
                pathlib.Path(lone.where, "store", name).unlink()
        nodes = [lone, self.new_node("second")]
        for node in nodes:
            node.binary = lone.binary
            node.flags += peers(*nodes)
            node.start()
        new_id = oklog.until(lambda: cluster_id(nodes[1]), "a new ID")
        self.assertNotEqual(new_id, former)
        self.await_cluster(nodes, new_id)
        self.await_healthy(nodes)
        return nodes, former

    def upgrade(self, nodes):
        for node in nodes:
            self.assertEqual(node.stop(), 0)
            node.binary = oklog.BIN
            node.start()
        self.await_healthy(nodes)

    def test_the_bucket_and_the_backup_of_a_forgotten_id_can_be_recovered(self):
        nodes, former = self.grow_and_forget()
        self.upgrade(nodes)
        self.status_says(nodes[0], b"-former")
        self.assertIn(former, self.command(nodes[0], "bucket"))
        oklog.until(lambda: oklog.run("bucket", "-store", nodes[0].api, "adopt", "-former", former).returncode == 0,
                    "the adoption")
        self.await_complete(nodes)
        self.assertIn(former, self.continue_backup(nodes[1]))

    def test_an_adoption_that_treated_the_former_id_as_a_lost_cluster_can_be_corrected(self):
        nodes, former = self.grow_and_forget()
        oklog.until(lambda: oklog.run("bucket", "-store", nodes[0].api, "adopt", former).returncode == 0, "the adoption")
        self.upgrade(nodes)
        for node in nodes:
            oklog.until(lambda n=node: b"had not uploaded" in n.query(*LONG_AGO, "trace").stderr, "the note about lost lines")
        self.command(nodes[0], "bucket", "adopt", "-former", former)
        self.await_complete(nodes)
        self.assertIn("only to `oklog bucket adopt`", self.command(nodes[0], "bucket", "-former", code=2))


if __name__ == "__main__":
    unittest.main()
