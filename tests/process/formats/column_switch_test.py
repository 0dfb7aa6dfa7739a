"""Tests -store.columns, and that clusters and clients of released versions continue to use text.

To also test an older version, run: OKLOG_RELEASED=/path/to/an/older/oklog python3 -m formats.column_switch_test"""
import glob
import json
import os
import pathlib
import shutil
import struct
import subprocess
import unittest
import urllib.request

import member
import numbered
import oklog
import released

LINES = numbered.structured("web", 3000)
TEXT = b"".join(line + b"\n" for line in LINES)
WRITES = "oklog_store_writes_columns"
ENCODED = "oklog_store_columnar_text_bytes_total"
TEMPLATES = "oklog_store_writes_templates"
FREE = numbered.free_text("job", 8000)
OFFER = b"as templates would save"
BLOCK = 2  # The frame type of a block.


def store_format(node):
    with open(os.path.join(node.where, "store", "oklog.json"), encoding="utf-8") as f:
        return json.load(f)["format"]


def zstdcat(node):
    """Returns the lines that zstdcat finds in the node's store, or an empty set if a merge removed a file during the
    read."""
    files = glob.glob(os.path.join(node.where, "store", "*.flushed"))
    done = subprocess.run(["zstdcat", *files], stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return set(done.stdout.splitlines()) if done.returncode == 0 else set()


def store(node, lines):
    oklog.send(node.durable, b"".join(line + b"\n" for line in lines))
    oklog.until(node.queue_is_empty, "the lines to be stored")


def status_shows(node, text):
    """Waits until `oklog status` reports no problem and contains the text."""
    def shows():
        done = oklog.run("status", "-store", node.api)
        return done.returncode == 0 and text in b" ".join(done.stdout.split())
    oklog.until(shows, f"a status with {text}")


def restart(node, *flags, binary=oklog.BIN):
    assert node.stop() == 0
    node.binary, node.flags = binary, [*oklog.QUICK, *flags]
    return node.start()


class Flag(oklog.Case):
    def test_the_store_columns_flag_accepts_only_all_on_or_off_and_is_rejected_by_an_ingester(self):
        for args, why in ((("store", "-store.columns", "beside"), b"use all, on or off"),
                          (("store", "-store.columns", ""), b"on or off"),
                          (("ingest", "-store.columns", "on"), b"store.columns")):
            done = oklog.run(*args)
            self.assertEqual(done.returncode, 2)
            self.assertIn(why, done.stderr)

    def test_the_store_columns_setting_can_be_set_in_a_file_or_the_environment_and_persists_across_restarts(self):
        node = self.node("-config", self.private_file("oklog.yaml", "store.columns: on\n")).start()
        self.assertEqual(node.metric(WRITES), 1)
        node.flags = []
        for env, writes in ((None, 1), ({"OKLOG_STORE_COLUMNS": "off"}, 0), (None, 0)):
            self.assertEqual(node.stop(), 0)
            node.env = env
            self.assertEqual(node.start().metric(WRITES), writes)


class Templates(oklog.Case):
    def older_node(self, choice, *flags):
        """Starts a node whose setting was saved in the way that version 0.5.0 saves it."""
        node = self.node(*oklog.QUICK, "-store.columns", "off").start()
        self.assertEqual(node.stop(), 0)
        os.remove(os.path.join(node.where, "store", "roster.json"))
        pathlib.Path(node.where, "store", "columns.json").write_text(json.dumps({"choice": choice}))
        node.flags = [*oklog.QUICK, *flags]
        return node.start()

    def restored(self, node):
        backup, where = os.path.join(self.where, "backup"), os.path.join(self.where, "restored")
        self.assertEqual(oklog.run("backup", "-store", node.api, backup).returncode, 0)
        self.assertEqual(oklog.run("restore", backup, "-store.path", os.path.join(where, "store")).returncode, 0)
        new = self.node(*oklog.QUICK, where=where).start()
        store(new, [b"a line after the restore"])
        return new

    def test_a_new_cluster_stores_free_text_as_templates_and_so_does_its_restored_backup(self):
        node = self.node(*oklog.QUICK).start()
        store(node, FREE)
        oklog.until(lambda: node.metric(ENCODED), "template blocks")
        self.assertEqual(node.query("job").stdout.splitlines(), FREE)
        self.assertEqual(self.restored(node).metric(TEMPLATES), 1)

    def test_store_columns_on_keeps_free_text_readable_for_zstdcat(self):
        node = self.node(*oklog.QUICK, "-store.columns", "on").start()
        store(node, FREE)
        oklog.until(lambda: zstdcat(node) == set(FREE), "plain text")
        self.assertEqual((restart(node).metric(WRITES), node.metric(TEMPLATES)), (1, 0))
        self.assertEqual(restart(node, "-store.columns", "all").metric(TEMPLATES), 1)
        self.assertEqual(restart(node).metric(TEMPLATES), 1)

    def test_an_existing_cluster_and_its_restored_backup_keep_plain_text_and_see_the_saving(self):
        node = self.older_node("default-on")
        store(node, FREE)
        status_shows(node, OFFER)
        oklog.until(lambda: zstdcat(node) == set(FREE), "plain text")
        new = self.restored(node)
        self.assertEqual((new.metric(WRITES), new.metric(TEMPLATES)), (1, 0))
        self.assertEqual(restart(node, "-store.columns", "all").metric(TEMPLATES), 1)
        self.assertNotIn(OFFER, oklog.run("status", "-store", node.api).stdout)

    def test_a_cluster_that_has_always_been_started_with_store_columns_on_sees_the_saving_too(self):
        node = self.older_node("on", "-store.columns", "on")
        store(node, FREE)
        status_shows(node, OFFER)
        self.assertEqual(node.metric(TEMPLATES), 0)

    def test_the_restored_backup_of_a_cluster_that_never_chose_columns_stores_all_lines_as_text(self):
        without = shutil.ignore_patterns("cluster.json", "documents.json", "standing")
        for half in ("store", "ingest"):
            shutil.copytree(released.RELEASED / "d87743d" / half, os.path.join(self.where, half), ignore=without)
        node = self.node(*oklog.QUICK, *released.KEEP).start()
        oklog.until(node.queue_is_empty, "the lines to be stored")
        new = self.restored(node)
        self.assertEqual((new.metric(WRITES), new.metric(TEMPLATES)), (0, 0))


class OlderStore(member.Case):
    """These tests need a released version that has columns but no templates."""

    def setUp(self):
        super().setUp()
        self.older = os.environ.get("OKLOG_RELEASED", "")
        if not self.older or not released.knows(self.older, "store", "-store.columns"):
            self.skipTest("OKLOG_RELEASED does not name a version with -store.columns")
        if b"use on or off" not in subprocess.run([self.older, "store", "-store.columns", "?"], capture_output=True).stderr:
            self.skipTest("OKLOG_RELEASED names a version with templates")

    def test_templates_are_written_only_after_the_last_store_is_upgraded(self):
        self.member = type("OlderMember", (member.Member,), {"binary": self.older})
        first, second = nodes = self.group("ingeststore", "ingeststore")
        oklog.until(lambda: all(node.metric(WRITES) for node in nodes), "columns")
        restart(first, "-store.columns", "all")
        status_shows(first, b"has learned that templates are enabled")
        store(first, FREE)
        oklog.until(lambda: all(zstdcat(node) == set(FREE) for node in nodes), "plain text on both stores")
        self.assertEqual([first.metric(TEMPLATES), first.metric(WRITES), second.metric(WRITES)], [0, 1, 1])
        restart(second)
        oklog.until(lambda: all(node.metric(TEMPLATES) for node in nodes), "templates")

    def test_an_upgraded_node_keeps_plain_text(self):
        node = self.node(*oklog.QUICK)
        node.binary = self.older
        store(node.start(), FREE)
        status_shows(restart(node), OFFER)
        self.assertEqual((node.metric(WRITES), node.metric(TEMPLATES)), (1, 0))

    def test_a_downgraded_store_reads_templates_and_the_setting_survives(self):
        if not released.knows(self.older, "restore", "-allow-partial"):
            self.skipTest("OKLOG_RELEASED is older than 0.5.0")
        first, second = nodes = self.group("ingeststore", "ingeststore")
        oklog.until(lambda: all(node.metric(TEMPLATES) for node in nodes), "templates")
        store(first, FREE)
        oklog.until(lambda: any(node.metric(ENCODED) for node in nodes), "template blocks")
        restart(second, binary=self.older)
        oklog.until(lambda: first.metric(TEMPLATES) == 0, "the newer store to write plain text")
        restart(first, binary=self.older)
        self.see(nodes, 2)
        for node in nodes:
            self.assertEqual(node.query("job").stdout.splitlines(), FREE)
            self.assertEqual(node.metric(WRITES), 1)
        for node in nodes:
            restart(node)
        oklog.until(lambda: all(node.metric(TEMPLATES) for node in nodes), "templates after the second upgrade")


class Clients(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK, "-store.columns", "on").start()
        oklog.send(self.n.durable, TEXT)
        oklog.until(lambda: self.n.queue_is_empty() and self.n.metric(ENCODED), "columnar blocks")

    def test_the_http_routes_for_records_return_blocks_that_the_standard_zstdcat_tool_can_decompress(self):
        """Parses the response as docs/reference/protocol.md describes. A frame of type 4 or 6 follows the stored
        records."""
        for route in ("records", "records/follow"):
            blocks, kind = b"", 0
            with urllib.request.urlopen(f"http://{self.n.api}/store/{route}?from=1h", timeout=oklog.PATIENCE) as answer:
                while kind not in (4, 6):
                    kind, size = struct.unpack("<BI", answer.read(5))
                    content = answer.read(size)
                    blocks += content if kind == BLOCK else b""
            self.assertEqual(subprocess.run(["zstdcat"], input=blocks, capture_output=True, check=True).stdout, TEXT, route)

    def test_a_client_from_an_earlier_release_can_transfer_lines_that_are_stored_in_the_columnar_format(self):
        older = os.environ.get("OKLOG_RELEASED")
        if not older or subprocess.run([older, "transfer", "-h"], capture_output=True, check=False).returncode != 0:
            self.skipTest("OKLOG_RELEASED does not name a version with `oklog transfer`")
        copy = os.path.join(self.where, "copy.log")
        subprocess.run([older, "transfer", "-store", self.n.api, "-state", os.path.join(self.where, "state"), "-to", "now",
                        "file:" + copy], capture_output=True, check=True, timeout=oklog.PATIENCE, env=oklog.environment())
        with open(copy, "rb") as f:
            self.assertEqual(f.read(), TEXT)


class ReleasedData(member.Case):
    def test_an_upgraded_cluster_keeps_using_the_text_format_after_one_store_is_replaced_by_an_empty_one(self):
        data = os.path.join(self.where, "n0", "store")
        # Leave out the files that refer to other nodes and to the old cluster's managed outputs.
        without = shutil.ignore_patterns("cluster.json", "documents.json", "standing")
        shutil.copytree(released.RELEASED / "d87743d" / "store", data, ignore=without)
        shutil.copytree(released.RELEASED / "d87743d" / "ingest", os.path.join(self.where, "n0", "ingest"))
        nodes = self.group(*["ingeststore"] * 3, flags=("-store.segment-replication-factor", "3", *released.KEEP))
        old = zstdcat(nodes[0])
        self.assertGreater(len(old), 1000)
        oklog.until(lambda: all(old <= zstdcat(node) for node in nodes), "three copies")

        lost = nodes[0].name()
        self.drained(nodes)
        self.assertEqual(nodes[0].stop(), 0)
        for half in ("ingest", "store"):
            shutil.rmtree(os.path.join(nodes[0].where, half))
        self.assertEqual(oklog.run("forget", "-store", nodes[1].api, "-accept-loss", lost).returncode, 0)
        oklog.send(nodes[0].start().durable, TEXT)
        oklog.until(lambda: all(old | set(LINES) <= zstdcat(node) for node in nodes), "every line on every store")
        self.assertEqual([(store_format(node), node.metric(ENCODED)) for node in nodes], [(2, 0)] * 3)

        def is_well_with_one_line():
            done = oklog.run("status", "-store", nodes[0].api)
            return done.returncode == 0 and done.stdout.count(b"columns would save") == 1
        oklog.until(is_well_with_one_line, "a status with one line about columns")


if __name__ == "__main__":
    unittest.main()
