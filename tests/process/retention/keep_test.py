"""Tests `oklog retention`, which sets a separate retention period for each topic."""
import datetime
import json
import os
import unittest
import urllib.request

import oklog
from buckets import bucket_test

DELAY = ("-store.keep-delay", "2s")


class Keeping(oklog.Case):
    def start(self, *flags, env=None):
        self.n = self.node(*oklog.QUICK, *flags, env=env).start()

    def keep(self, *args, code=0, env=None):
        """Runs `oklog retention` and returns its stdout and stderr, with whitespace collapsed."""
        done = oklog.run("retention", "-store", self.n.api, *args, env=env)
        self.assertEqual(done.returncode, code, done.stderr)
        return " ".join((done.stdout + done.stderr).decode().split())

    def topics(self):
        return {t["topic"]: t for t in json.loads(self.keep("-json"))["topics"]}

    def send(self, topic, hours_ago):
        at = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=hours_ago)
        body = "".join(f"{at:%Y-%m-%dT%H:%M:%SZ} {topic} line {i}\n" for i in range(1000)).encode()
        urllib.request.urlopen(f"http://{self.n.api}/ingest/lines?topic={topic}&time=line", body, oklog.PATIENCE).close()
        oklog.until(lambda: self.topics().get(topic, {}).get("disk_bytes"), f"{topic} is stored")

    def status(self):
        return oklog.run("status", "-store", self.n.api).stdout.decode()


class Keep(Keeping):
    def test_a_topic_can_have_a_shorter_or_longer_retention_than_the_default(self):
        self.start(*DELAY)
        # Include recent lines, because a node that starts with no lines from the last day suspects a clock error and
        # deletes nothing.
        for topic, hours_ago in (("web", 10), ("debug", 30), ("audit", 50), ("other", 60)):
            self.send(topic, hours_ago)
        dry = self.keep("debug", "-disk", "1d", "-dry-run")
        self.assertIn("debug would be kept for 1d on disk, instead of 7d on disk.", dry)
        self.assertRegex(dry, r"which saves [\d.]+ k?B, including 1d in the trash")
        self.assertIsNone(self.topics()["debug"]["rule"])
        self.assertIn("when: immediately", self.keep("audit", "-disk", "2w"))
        self.assertIn("takes effect in 2s", self.keep("debug", "-disk", "1d"))
        oklog.until(lambda: not self.topics()["debug"]["pending"], "the delay is over")
        # Restart the node, because it applies retention on startup.
        self.assertEqual(self.n.stop(), 0)
        self.n.flags += ["-store.segment-retain", "2d"]
        self.n.start()
        oklog.until(lambda: "other" not in self.topics(), "the oldest hour is deleted")
        found = {line.split()[1] for line in self.n.lines("-from", "200h").splitlines()}
        self.assertEqual(found, {b"web", b"audit"})
        self.assertRegex(self.keep(), r"audit own .* 14d .* debug own - 1d - - web default .* 2d ")

    def test_the_status_shows_how_to_cancel_a_pending_reduction_of_the_retention_period(self):
        self.start()
        self.assertIn("no lines are stored for the topic debug", self.keep("debug", "-disk", "36h"))
        self.assertIn("debug own - 7d -> 36h", self.keep("debug"))
        self.assertIn("about 1h, disk retention for the topic debug will be shortened from 7d to 36h. "
                      "To cancel this, run `oklog retention debug -remove`", self.status())
        self.assertIn("debug will use the default retention", self.keep("debug", "-remove"))
        self.assertNotIn("debug", self.status())
        self.assertIn("the topic debug has no retention rule", self.keep("debug", "-remove", code=1))

    def test_shortening_retention_reports_the_older_lines_that_remain_and_how_to_erase_them(self):
        self.start()
        for topic in ("debug", "web"):
            self.send(topic, 120)
        said = self.keep("debug", "-disk", "1d")
        self.assertRegex(said, r"1000 stored lines share .* until 20\S+ at the latest\. Of these, 1000 are already older than 1d")
        command = said[said.index("oklog erase"):].split()
        self.assertEqual(command, "oklog erase -topic debug -to 1d".split())
        done = oklog.run(*command[1:], "-store", self.n.api, "-dry-run")
        self.assertRegex(done.stdout + done.stderr, rb"1,?000 lines")

    def test_shortening_retention_warns_about_an_alert_that_needs_older_lines(self):
        self.start()
        added = oklog.run("alert", "add", "odd", "-store", self.n.api, "-topic", "debug", "-new", "3d")
        self.assertEqual(added.returncode, 0, added.stderr)
        self.assertIn("- the alert odd needs the lines of the last 3d Nothing was changed.",
                      self.keep("debug", "-disk", "1d", code=1))
        self.assertFalse(json.loads(oklog.run("keep", "-store", self.n.api, "debug", "-disk", "1d", "-json").stdout)["saved"])
        self.assertEqual(self.topics(), {})
        self.assertIn("! the alert odd needs the lines of the last 3d", self.keep("debug", "-disk", "1d", "-anyway"))
        self.assertEqual(self.topics()["debug"]["rule"], {"disk_s": 86400, "bucket_s": 0})

    def test_invalid_arguments_are_rejected_with_a_reason(self):
        self.start()
        for args, code, why in (("web -disk 7d -bucket 2y", 1, "the cluster has no bucket"),
                                ("web -disk 6m", 1, "m means minutes"),
                                ("oklog-audit -disk 4w -anyway", 1, "at least 30 days"),
                                ("web", 1, "no stored lines and no retention rule"),
                                ("web -disk 3months", 2, "is not a valid retention period. Use a duration such as 36h"),
                                ("web -bucket 2y", 2, "-bucket also requires -disk"),
                                ("web -remove -disk 1d", 2, "-remove cannot be combined with -disk"),
                                ("web -dry-run", 2, "nothing to change"),
                                ("-disk 1d", 2, "specify a topic"),
                                ("a.b -disk 1d", 2, "is not a valid topic name")):
            self.assertIn(why, self.keep(*args.split(), code=code))
        # OKLOG_BUCKET gives the nodes their bucket's URL. `oklog retention` must ignore it, because its own -bucket flag
        # is a retention period.
        self.assertIn("No lines are stored", self.keep(env={"OKLOG_BUCKET": "s3://logs/prod"}))
        self.assertFalse(os.path.exists(os.path.join(self.where, "store", "keep.json")))

    def test_a_user_with_only_read_permission_cannot_change_retention_rules(self):
        access = self.private_file("access")
        admin = {"OKLOG_TOKEN": self.make_token(access, "ops", "-may", "admin")}
        reader = {"OKLOG_TOKEN": self.make_token(access, "ann", "-may", "read", "-topics", "web")}
        self.start("-access", access)
        self.assertIn("admin", self.keep("web", "-disk", "90d", code=2, env=reader))
        for topic in ("web", "payments"):
            self.keep(topic, "-disk", "90d", env=admin)
        listed = self.keep(env=reader)
        self.assertIn("web own - 90d", listed)
        self.assertNotIn("payments", listed)


class InBucket(bucket_test.WithServer, Keeping):
    def test_setting_retention_without_the_bucket_flag_deletes_nothing_from_the_bucket(self):
        self.server.start()
        self.n = self.node_with_bucket("n")
        self.send("audit", 100)
        oklog.until(lambda: self.topics()["audit"]["bucket_bytes"], "the hour is uploaded")
        self.assertIn("To keep the objects, run `oklog retention audit -disk 90d -bucket 1y`",
                      self.keep("audit", "-disk", "90d", code=1))
        self.assertIsNone(self.topics()["audit"]["rule"])
        self.assertIn("and not in the bucket", self.keep("audit", "-disk", "90d", "-anyway", "-dry-run"))
        self.assertIn("and not in the bucket", self.keep("without-objects", "-disk", "1d"))

        self.keep("audit", "-disk", "90d", "-bucket", "2y")
        self.assertIn("The bucket retention stays at 2y", self.keep("audit", "-disk", "120d"))
        self.assertEqual(self.topics()["audit"]["rule"], {"disk_s": 120 * 86400, "bucket_s": 730 * 86400})
        self.assertIn("3y on disk and 3y in the bucket", self.keep("audit", "-disk", "3y", "-dry-run"))

        self.keep("audit", "-disk", "120d", "-bucket", "none")
        self.assertEqual(self.topics()["audit"]["rule"]["bucket_s"], 0)
        warnings = json.loads(self.n.get("/-/status")[2])["attention"]
        self.assertIn("To cancel this, run `oklog retention audit -disk 120d -bucket 2y`", " ".join(warnings))


if __name__ == "__main__":
    unittest.main()
