"""Checks that data from released versions can be opened and returns the same results, and that alerts, outputs and
agents resume from their saved state."""
import base64
import collections
import json
import pathlib
import shutil
import unittest

import oklog
import released
import released_archive
import released_backup
import released_entries
import released_formats
import released_levels
import released_reading
import released_requests
import released_rules
import released_templates
import s3_servers

SHORT_HOLD, LONG_HOLD = "4s", "1h"
# The reasons for a partial result are indented, one on each line.
ONLY_A_STALE_LISTING = r"the result is partial.*\n  .* unable to list the bucket for more than 2s\. Try again shortly\n(?!  )"


def records(answer):
    """Extracts the stored parts of each record from a JSON result. Other keys are ignored, because later versions may
    add some."""
    found = []
    for line in answer.splitlines():
        r = json.loads(line)
        text = base64.b64decode(r["line_base64"]) if "line_base64" in r else r["line"].encode()
        found.append((r["ulid"], r["time"], r["topic"], r.get("labels"), text))
    return found


class Case(oklog.Case):
    def opened(self, data, flags=("-ingest.topic-mode", "dynamic", *oklog.QUICK, *released.KEEP)):
        """Starts a node on a copy of the directory `data`."""
        where = pathlib.Path(self.where) / data.name
        shutil.copytree(data, where)
        node = released.Node(str(where), flags=flags)
        self.addCleanup(node.kill)
        return node.start()


class Stored(Case):
    def check(self, node, answer):
        done = node.query(*released.EVERYTHING)
        self.assertEqual(records(done.stdout), answer)
        self.assertEqual((done.returncode, done.stderr), (0, b""))

    def check_counts(self, node, answer):
        """Checks the number of lines with each status. Newer versions save these counts in their segments."""
        statuses = collections.Counter(json.loads(text)["status"] for _, _, topic, _, text in answer if topic == "counted")
        said = node.lines("-from", released.EVERYTHING[1], "-topic", "counted", "-top", "status") if statuses else b""
        self.assertEqual({int(value): int(lines) for value, lines in (row.split() for row in said.splitlines())}, statuses)

    def test_data_written_by_each_released_version_still_gives_the_same_query_results(self):
        versions = sorted(released.RELEASED.iterdir())
        self.assertTrue(versions)
        for data in versions:
            with self.subTest(data.name):
                answer = records(released.answer_of(data))
                self.assertGreater(len(answer), 1000)
                node = self.opened(data)
                self.check(node, answer)
                self.check_counts(node, answer)
                # Check again after the queued lines have been stored and merged, and the node has restarted.
                oklog.until(node.queue_is_empty, "the store to take what lay in the queue")
                self.assertEqual(node.stop(), 0)
                self.check(node.start(), answer)

    def test_erasures_and_drop_rules_and_segments_sorted_by_service_still_work_after_an_upgrade(self):
        data = released.RELEASED / "0c781758" / released_formats.FORMATS
        self.assertEqual(json.loads((data / "store/oklog.json").read_bytes())["format"], 7)
        node = self.opened(data, released_formats.FLAGS)
        stored = node.lines(*released.EVERYTHING)
        self.assertEqual(records(stored), records(released.answer_of(data)))
        ever = released.EVERYTHING[:2]
        for service in released_formats.SERVICES:
            self.assertEqual(int(node.lines(*ever, "-c", "-where", "app=" + service)), released_formats.LINES_PER_SERVICE)
        self.assertEqual(json.loads(node.get("/-/erase")[2])["erasures"][0]["lines"], 1_000_001)
        erased_time = json.loads(stored.splitlines()[0])["time"]
        released_formats.post(node, "topic=flood", json.dumps({"time": erased_time}) + "\nnew")
        self.assertEqual(node.lines(*ever, "-topic", "flood"), b"new\n")
        # Only later versions detect a level in the second line, so a drop rule that the older version saved must not
        # drop that line.
        unbound = "[1767076207] unbound[812:0] error: SERVFAIL"
        released_formats.post(node, "topic=noisy", "ERROR as before\n" + unbound)
        self.assertEqual(node.lines("-topic", "noisy", "-where", "level=error").decode(), unbound + "\n")

    def test_data_written_by_an_older_version_is_queried_with_the_current_field_parsing_rules(self):
        released_reading.check(self, self.opened(released.RELEASED / "11d3a88d" / released_reading.READING))

    def test_the_levels_and_clients_that_version_0_5_0_stored_are_not_used(self):
        released_levels.check(self, self.opened(released.RELEASED / "3bd252b7" / released_levels.LEVELS))

    def test_the_entries_that_version_0_6_0_stored_get_their_levels_and_keep_their_pattern_ids(self):
        released_entries.check(self, self.opened(released.RELEASED / "2ed61de4" / released_entries.ENTRIES))

    def test_the_sizes_that_version_0_7_0_stored_as_statuses_are_not_used(self):
        released_requests.check(self, self.opened(released.RELEASED / "60288135" / released_requests.REQUESTS))

    def test_the_template_blocks_of_version_0_6_0_can_be_searched_and_restored(self):
        data = released.RELEASED / "2ed61de4" / released_templates.TEMPLATES
        answer = records(released.answer_of(data))
        self.assertEqual(len(answer), released_templates.LINES + 1)
        node = self.opened(data, released_templates.FLAGS)
        where = pathlib.Path(node.where)
        self.assertEqual(records(oklog.run("query", "-files", str(where / "backup"), *released.EVERYTHING).stdout), answer)
        released.do(where, node, "restore", "backup", "-store.path", "restored/store")
        restored = self.node(*released_templates.FLAGS, where=str(where / "restored")).start()
        for one in (node, restored):
            self.assertTrue(released_templates.has_template_blocks(pathlib.Path(one.where, "store")))
            self.assertEqual(records(one.lines(*released.EVERYTHING)), answer)
            for words in (b"worker 7 of", answer[700][-1].split()[7]):
                self.assertEqual(records(one.lines(*released.EVERYTHING, words.decode())), [r for r in answer if words in r[-1]])
            one.forward(b"a line of today\n")
            oklog.until(lambda n=one: n.metric("oklog_store_writes_templates"), "new lines to be stored as templates")


class Rules(Case):
    """Checks the rules, the queue and the backup of a node that ran version 0.7.0, whose files have no checksums."""

    DATA = released.RELEASED / "60288135" / released_rules.RULES

    def check(self, node, answer):
        where = pathlib.Path(node.where)
        self.assertEqual(records(node.lines(*released.EVERYTHING, *released_rules.TOPICS)), answer)
        self.assertEqual(released.do(where, node, "config", "export"), (self.DATA / released_rules.SAVED_RULES).read_text())
        released_formats.post(node, "topic=probes", "GET /healthz\nGET /ready")
        self.assertEqual(node.lines("-topic", "probes"), b"GET /ready\n")
        released_formats.post(node, "topic=web", "a panic of today")
        oklog.until(lambda: "firing" in released.do(where, node, "alert", "list"), "the alert")
        self.assertNotIn("damaged", node.log())

    def test_the_rules_and_the_queued_lines_survive_an_upgrade(self):
        answer = records(released.answer_of(self.DATA))
        self.assertEqual(len(answer), released_rules.STORED_LINES + released_rules.QUEUED_LINES)
        node = self.opened(self.DATA, released_rules.FLAGS)
        oklog.until(node.queue_is_empty, "the queued lines to reach the store")
        self.check(node, answer)

    def test_the_rules_and_the_lines_can_be_restored_from_the_backup(self):
        where = pathlib.Path(self.where)
        shutil.copytree(self.DATA / "backup", where / "backup")
        done = oklog.run("restore", str(where / "backup"), "-store.path", str(where / "store"))
        self.assertEqual(done.returncode, 0, done.stderr)
        node = self.node(*released_rules.FLAGS).start()
        released.do(where, node, "restore", "resume", "-yes")
        self.check(node, records(released.answer_of(self.DATA))[:released_rules.STORED_LINES])


class GoesOn(Case):
    """Checks that the documents, outputs and agent state that released versions saved still work."""

    def each(self, check):
        """Calls `check(directory, node)` for each released version that saved an agent's state."""
        versions = [data for data in sorted(released.RELEASED.iterdir()) if (data / released.AGENT).exists()]
        self.assertTrue(versions)
        for data in versions:
            with self.subTest(data.name):
                node = self.opened(data)
                check(pathlib.Path(node.where), node)
                node.kill()

    def test_an_alert_saved_by_an_older_version_resolves_and_fires_again_after_the_upgrade(self):
        def check(where, node):
            oklog.until(lambda: "errors  quiet" in released.do(where, node, "alert", "list"), "the end of what fired then")
            node.forward(b"web an ERROR of today\n")
            oklog.until(lambda: "errors  firing" in released.do(where, node, "alert", "list"), "the alert")
        self.each(check)

    def test_transfers_resume_without_gaps_or_duplicates_after_an_upgrade(self):
        def check(where, node):
            standing, typed = where / released.STANDING_COPY, where / released.TYPED_COPY
            self.assertEqual(standing.read_text(encoding="ascii").splitlines(), released.numbered("coffee", 0, 100))
            released.send_coffee(node, 150, 200)
            oklog.until(lambda: released.count(standing) >= 200, "the transfer to go on")
            before = typed.read_bytes()
            self.assertRegex(released.transfer_db(where, node), "transferred 1 (record|line)")
            self.assertEqual(typed.read_bytes(), before + b"SELECT late\n")
            self.assertEqual(standing.read_text(encoding="ascii").splitlines(), released.numbered("coffee", 0, 200))
        self.each(check)

    def test_an_unnamed_transfer_uses_the_same_state_directory_as_in_older_versions(self):
        node = self.opened(released.RELEASED / "11d3a88d")
        where = pathlib.Path(node.where)
        node.forward(b"web /api/orders paid\n")
        released.do(where, node, "transfer", "-state", "unnamed", "-from", "1h", "-to", "now", "-search", '"/api/orders" paid',
                    "file:orders.log")
        self.assertEqual([d.name for d in (where / "unnamed").iterdir()], ["f852bfea04d60de4"])  # Commit 11d3a88d used this name.

    def test_an_upgraded_agent_resumes_from_the_position_that_the_older_version_saved(self):
        """The agent must also send its spooled lines, and continue to read the file that the fleet assigned to it."""
        def check(where, node):
            agent = released.Agent(where, node)
            self.addCleanup(agent.kill)
            for name in (released.FLEET_LOG, released.OWN_LOG):
                for end in (300, 301):
                    asked = ("-from", released.EVERYTHING[1], f"{name} number")
                    oklog.until(lambda least=end, a=asked: int(node.lines("-c", *a)) >= least, f"the lines of {name}")
                    self.assertCountEqual(node.lines(*asked).decode().splitlines(), released.numbered(name, 0, end))
                    released.append(where / name, released.numbered(name, end, end + 1))
            self.assertRegex(released.do(where, node, "agents", "inputs"), r"app +web +1 of 1")
            agent.kill()
        self.each(check)


class Backups(Case):
    """Checks the backups that released versions wrote, and the data directories that they restored."""

    def each(self, check):
        """Calls `check(directory, answer)` for a copy of each version's data."""
        versions = sorted(released.RELEASED.glob("*/" + released_backup.BACKUP))
        self.assertTrue(versions)
        for data in versions:
            with self.subTest(data.parent.name):
                where = pathlib.Path(shutil.copytree(data, pathlib.Path(self.where, data.parent.name)))
                check(where, records(released.answer_of(data)))

    def started(self, where):
        node = released.Node(str(where), flags=released_backup.FLAGS)
        self.addCleanup(node.kill)
        return node.start()

    def searched(self, backup):
        done = oklog.run("query", "-files", str(backup), *released.EVERYTHING, *released_backup.TOPICS)
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        return records(done.stdout)

    def check_restored(self, where, answer):
        node = self.started(where)
        self.assertIn(b"cluster_on_hold", node.get("/-/status")[2])
        self.assertEqual(records(node.lines(*released.EVERYTHING, *released_backup.TOPICS)), answer)
        self.assertEqual(len(json.loads(node.get("/-/erase")[2])["erasures"]), 1)
        self.assertEqual(node.lines("-case", released_backup.CASE).count(b"\n"), released_backup.CASE_LINES)
        self.assertIn("watch", released.do(where, node, "alert", "list"))
        self.assertIn("The hold has ended", released.do(where, node, "restore", "resume", "-yes"))
        released_formats.post(node, "topic=web", "a line of today")
        self.assertEqual(node.lines("-topic", "web", "today"), b"a line of today\n")

    def test_a_backup_written_by_a_released_version_can_be_searched_and_restored(self):
        def check(where, answer):
            self.assertEqual(self.searched(where / "backup"), answer)
            done = oklog.run("restore", str(where / "backup"), "-store.path", str(where / "new/store"))
            self.assertEqual(done.returncode, 0, done.stderr)
            self.check_restored(where / "new", answer)
        self.each(check)

    def test_a_directory_restored_by_a_released_version_stays_on_hold_until_it_is_resumed(self):
        def check(where, answer):
            self.assertEqual(json.loads((where / "restored/store/oklog.json").read_bytes())["format"], 9)
            self.check_restored(where / "restored", answer)
        self.each(check)

    def test_a_backup_written_by_a_released_version_is_continued_without_copying_its_lines_again(self):
        def check(where, answer):
            node = self.started(where / "source")
            released_formats.post(node, "topic=later", "a line of today")
            before = {path.name for path in where.glob("backup/*.flushed")}
            report = json.loads(released.do(where, node, "backup", "-json", "backup"))
            self.assertEqual((report["complete"], report["notes"], report["lost_in_cluster"]), (True, [], []))
            self.assertLess(before, {path.name for path in where.glob("backup/*.flushed")})
            self.assertEqual(self.searched(where / "backup"), answer)
            self.assertEqual(oklog.run("query", "today", str(where / "backup")).stdout, b"a line of today\n")
        self.each(check)


class Archive(Case):
    """Checks the columns, retention rules, erasures, case and bucket that released versions wrote."""

    def each(self, check):
        """Calls `check(data, node, s3_server)` for each version. The node uses a copy of `data`, and is not started."""
        versions = sorted(released.RELEASED.glob("*/" + released_archive.ARCHIVE))
        self.assertTrue(versions)
        for data in versions:
            with self.subTest(data.parent.name):
                where = pathlib.Path(self.where) / data.parent.name
                shutil.copytree(data, where)
                server = s3_servers.S3rver(str(where / "s3"))
                self.addCleanup(server.stop)
                released_archive.fill_bucket(server.start(), data)
                node = released_archive.node_at(where, server)
                self.addCleanup(node.kill)
                check(data, node, server)

    def test_an_upgrade_preserves_all_query_results_and_deletes_no_objects_from_the_bucket(self):
        def check(data, node, server):
            where = pathlib.Path(node.where)
            facts = json.loads((data / released_archive.FACTS).read_text(encoding="ascii"))
            answer = records(released.answer_of(data))
            self.assertEqual({topic for _, _, topic, _, _ in answer}, {"web", "db", "audit"})
            objects = server.keys("/hours/")
            asked = (*released.EVERYTHING, "-to", facts["until"])
            # A result is partial if the node's listing of the bucket is older than half of -bucket.hold (rule B6). The short
            # hold makes the node maintain the bucket during the test, but a busy machine may miss its two-second limit.
            # With the long hold, the first result must be complete, both before and after that maintenance.
            for hold in (LONG_HOLD, SHORT_HOLD, SHORT_HOLD, LONG_HOLD):
                node.flags[node.flags.index("-bucket.hold") + 1] = hold
                node.start()
                oklog.until(lambda: json.loads(node.get("/-/status")[2])["bucket"]["listed_s"] is not None, "the first listing")
                done = node.query(*asked)
                self.assertEqual(records(done.stdout), answer)
                if hold == SHORT_HOLD and done.returncode == 3:
                    self.assertRegex(done.stderr.decode(), ONLY_A_STALE_LISTING)
                else:
                    self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual(released_archive.facts(where, node, facts["until"]), facts)
                self.assertEqual(node.stop(), 0)
            self.assertLessEqual(set(objects), set(server.keys("/hours/")))
            self.assertEqual((where / "store/oklog.json").read_bytes(), (data / "store/oklog.json").read_bytes())
            without_node = oklog.run("query", "-files", "s3://logs/prod", *server.flags(), *asked, env=server.env())
            # By now the node may have uploaded its own audit lines, which its query results omit.
            stored = [r for r in records(without_node.stdout) if r[2] != "oklog-audit"]
            self.assertEqual(stored, [r for r in answer if r[2] != "audit"], without_node.stderr)
        self.each(check)


if __name__ == "__main__":
    unittest.main()
