"""Tests this version in a cluster with the OKLOG_RELEASED binary, which parses lines by older rules.

This file is run by scripts/upgrade-check."""
import json
import os
import pathlib
import unittest

import cluster
import oklog
import released
import released_reading

OLDER = os.environ["OKLOG_RELEASED"]


@unittest.skipUnless(released.knows(OLDER, "forward", "-label"), "that version has no fields")
class Mixed(cluster.ClusterCase):
    def test_lines_held_by_a_node_on_an_older_version_are_parsed_with_the_current_field_parsing_rules(self):
        older = self.node("-ingest.segment-flush-age", "1h", verb="ingest")
        older.binary = OLDER
        newer = self.member("newer", verb="store", peer=older.start()).start()
        self.see([newer], "alive", "alive")
        released_reading.send(self.where, older)
        oklog.until(lambda: newer.query("-c").returncode == 0, "the nodes to have met")
        released_reading.check(self, newer)

    def test_lines_held_by_a_node_on_an_older_version_get_the_fields_of_their_log_format(self):
        older = self.node("-ingest.segment-flush-age", "1h", verb="ingest")
        older.binary = OLDER
        newer = self.member("newer", verb="store", peer=older.start()).start()
        self.see([newer], "alive", "alive")
        path = pathlib.Path(self.where) / "database.log"
        path.write_text("2027-01-02 12:44:18 UTC [7] shop@orders LOG:  duration: 1250 ms  statement: select 1\n")
        for topic, labels in [("labelled", ("-label", "oklog.format=postgresql")), ("earlier", ("-format", "none"))]:
            released.do(self.where, older, "forward", "-topic", topic, *labels, str(path), "tcp://" + older.durable)
        self.formed([newer])
        for flags, count in [((), b"1"), (("-format", "postgresql"), b"2")]:
            asked = ("-from", released.EVERYTHING[1], *flags, "-where", "duration=1250ms")
            self.assertEqual(newer.lines(*asked, "-c").strip(), count)
            self.assertEqual(newer.lines(*asked, "-top", "database").split(), [b"orders", count])

    def test_versions_are_sorted_by_their_parts_once_all_nodes_support_it_and_omitted_lines_are_reported_until_then(self):
        if not released.knows(OLDER, "query", "-sort"):
            self.skipTest("that version cannot sort")
        newer = self.member("newer").start()
        older = self.member("older", peer=newer)
        older.binary = OLDER
        self.see([newer, older.start()], "alive", "alive")
        newer.forward(b"version=1.9\nversion=2.14.0\n")
        older.forward(b"version=1.10\nversion=2.9.1\nversion=3\n")
        oklog.until(lambda: all(n.query("-c").stdout == b"5\n" for n in (older, newer)), "the lines")
        self.formed([older, newer])
        flags, in_order = ("-sort", "version:asc", "-fields", "version"), [b"1.9", b"1.10", b"2.9.1", b"2.14.0", b"3"]
        for node in (older, newer):
            done = node.query(*flags)
            self.assertEqual(done.returncode, 0, done.stderr)
            if done.stdout.split() != in_order:
                self.assertEqual(done.stdout.split(), [b"1.10", b"1.9", b"3"])
                self.assertIn(b"left out 2 of 5 matching lines", done.stderr)
        older.stop()
        older.binary = oklog.BIN
        self.formed([newer, older.start()])
        for node in (older, newer):
            oklog.until(lambda: node.query(*flags).stdout.split() == in_order, "the versions to be sorted by their parts")

    def test_k76_service_has_one_meaning_in_each_result_of_a_mixed_cluster(self):
        older = self.member("older", "-ingest.segment-flush-age", "1h")
        older.binary = OLDER
        newer = self.member("newer", "-ingest.segment-flush-age", "1h", peer=older.start()).start()
        self.see([older, newer], "alive", "alive")
        for node in (older, newer):
            node.forward(b"derived\nservice=cart own\n", "-label", "app=cart")
        oklog.until(lambda: all(n.query("-c").stdout == b"4\n" for n in (older, newer)), "the lines")
        self.formed([older, newer])
        self.assertEqual(newer.lines("-c", "-where", "service=cart"), b"4\n")
        self.assertEqual(newer.lines("-search", "service=cart OR x=1").count(b"\n"), 4)
        self.assertEqual(newer.lines("-c", "-where", "service!=cart"), b"0\n")
        self.assertEqual(newer.lines("-top", "service").split(), [b"cart", b"4"])
        self.assertEqual(newer.lines("-calc", "count(service=cart)"), b"4\n")
        if json.loads(older.get("/store/fields?name=service")[2])["none"] == 0:
            return  # That version has the fallback too.
        self.assertEqual(older.lines("-c", "-where", "service=cart"), b"2\n")
        self.assertEqual(older.lines("-top", "service").split()[:2], [b"cart", b"2"])
        self.assertIn("only a field or label", released.do(self.where, newer, "alert", "add", "a", "-by", "service",
                                                           "-more-than", "9"))
        for rule in (("alert", "add", "b", "-by", "source", "-more-than", "9"),
                     ("drop", "add", "c", "-topic", "default", "-search", "service_name=db", "-yes", "-anyway")):
            self.assertIn("does not see the source and service", released.do(self.where, newer, *rule))

    def test_k76_saved_rules_keep_the_meaning_of_service_after_a_pause_and_config_apply(self):
        node = self.node(*oklog.QUICK, "-api", oklog.free_address())
        node.binary = OLDER
        node.start().forward(b"first\n")
        oklog.until(lambda: node.lines("-c") == b"1\n", "the first line")
        if json.loads(node.get("/store/fields?name=service")[2])["none"] == 0 or not released.knows(OLDER, "drop", "-search"):
            self.skipTest("that version has the fallback, or no drop rules")

        def do(*words):
            return released.do(self.where, node, *words)

        copy = pathlib.Path(self.where, "copy.log")
        do("drop", "add", "d", "-topic", "default", "-search", "service=mail", "-yes", "-anyway")
        do("erase", "-where", "service=pay", "-yes")
        do("alert", "add", "a", "-by", "service", "-q", "line", "-more-than", "0")
        do("standing", "add", "s", "-where", "service=cart", f"file:{copy}")
        node.stop()
        node.binary = oklog.BIN
        node.start()
        for kind, name in (("alert", "a"), ("standing", "s")):
            do(kind, "pause", name)
            do(kind, "resume", name)
        rules = pathlib.Path(self.where, "rules.yaml")
        rules.write_text(oklog.run("config", "export", "-store", node.api).stdout.decode())
        do("config", "apply", str(rules), "-yes")
        self.assertIn("only a field or label",
                      do("drop", "add", "d", "-topic", "default", "-search", "service=mail", "-yes", "-anyway"))
        for service in ("mail", "pay", "cart"):
            node.forward(f"derived line\nservice={service} line\n".encode(), "-label", "app=" + service)
        oklog.until(lambda: released.read(copy), "the output to send a line")
        self.assertEqual(released.read(copy), "service=cart line\n")
        self.assertEqual(node.lines("-c", "-q", "derived"), b"3\n")
        self.assertEqual(node.lines("-c", "-q", "service=mail"), b"0\n")
        self.assertNotIn(b"label_rules", node.get("/documents/alert/a")[2])


if __name__ == "__main__":
    unittest.main()
