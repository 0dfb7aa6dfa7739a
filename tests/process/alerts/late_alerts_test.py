"""Tests alerts and managed outputs with lines that arrive long after their timestamps."""
import datetime
import json
import os
import shlex
import unittest

import oklog
from alerts.alert_controls_test import bodies, post, states, status
from alerts.alerts_test import AlertCase


def send(node, minutes, *texts):
    """Sends lines whose timestamps are the given number of minutes in the past."""
    time = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(minutes=minutes)
    post(node, "/ingest/lines?time=line", "".join(f"{time:%Y-%m-%dT%H:%M:%SZ} {text}\n" for text in texts))


def ignored(node, name):
    return status(node, name).get("late", {}).get("lines", 0)


def words(text):
    return " ".join(text.split())


class LateLines(AlertCase):
    def following(self, node, name, *flags):
        """Adds a rule that groups by app, and waits until it has fired for a stored and a live line."""
        self.alert(node, "add", name, "-by", "app", "-more-than", "0", *flags)
        for app in "stored", "live":
            send(node, 0, f"boom evil.example app={app}")
            oklog.until(lambda: any(by.endswith(app) for by in states(node, name)), f"{name} to fire for a {app} line")

    def test_a_late_line_fires_a_rule_whichever_node_receives_it(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        first = nodes[0]
        self.following(first, "window", "-q", "boom", "-over", "1h")
        self.following(first, "delay", "-q", "boom", "-over", "1m", "-delay", "1h")
        self.following(first, "list", "-list", self.private_file("hosts.txt", "evil.example\n"), "-over", "1h")
        for number, node in enumerate(nodes):
            send(node, 120, f"boom evil.example app=old{number}", "no match")
            send(node, 50, f"boom evil.example app=late{number}")
        for name in "window", "delay", "list":
            oklog.until(lambda: len(states(first, name)) >= 5 and ignored(first, name) >= 3, f"the late lines of {name}")
            self.assertEqual(sorted(by.split()[-1] for by in states(first, name)), ["late0", "late1", "late2", "live", "stored"])
            self.assertEqual((ignored(first, name), status(first, name)["error"]), (3, ""))

    def test_an_import_of_old_logs_is_reported_but_sends_no_notifications(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.following(node, "oom", "-q", "boom", "-over", "2m", "-notify", hook.url)
        send(node, 3 * 24 * 60, *(f"boom app=old{i}" for i in range(5000)))
        send(node, 3, "boom app=recent")
        oklog.until(lambda: ignored(node, "oom") == 5001, "the ignored lines to be counted")
        self.assertEqual(sorted(states(node, "oom")), ["live", "stored"])
        oklog.until(lambda: len(hook.calls) >= 2, "the notifications for the punctual lines")
        self.assertEqual(sorted(body["by"]["app"] for body in bodies(hook)), ["live", "stored"])

        done = oklog.run("status", "-store", node.api)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertRegex(words(done.stdout.decode()), r"alert oom ignored 5,?001 lines .* increase its -over or -delay")
        node.stop()
        node.start()
        oklog.until(lambda: ignored(node, "oom") == 5001, "the count to be restored")
        shown = self.alert(node, "show", "oom")[0]
        self.assertRegex(words(shown), r"ignored 5001 lines that arrived up to 3d.* at most 2m15s late.* increase -over")
        command = next(line.split() for line in shown.splitlines() if "oklog query" in line)
        self.assertEqual(command[-2:], ["-q", "boom"])
        self.assertEqual(node.lines(*command[2:]).count(b"\n"), 5001)

        self.alert(node, "add", "oom", "-replace", "-q", "boom", "-by", "app", "-over", "4d", "-more-than", "1")
        oklog.until(lambda: status(node, "oom")["version"].startswith("2.") and states(node, "oom"), "the new rule")
        self.assertNotIn("ignored", self.alert(node, "show", "oom")[0])

    def test_a_match_from_a_time_when_the_node_was_down_is_reported_with_a_command_that_finds_it(self):
        node = self.node(*oklog.QUICK).start()
        self.alert(node, "add", "oom", "-i", "-q", "out of memory", "-not", "test", "-where", "app=web", "-topic", "default",
                   "-over", "1s", "-delay", "1s", "-more-than", "0")
        self.judged(node, "oom")
        node.stop()
        written = datetime.datetime.now(datetime.timezone.utc)
        oklog.until(lambda: (datetime.datetime.now(datetime.timezone.utc) - written).seconds >= 3, "the window to pass")
        node.start()
        lines = [f"{written:%Y-%m-%dT%H:%M:%S.%fZ} Out of memory {rest}\n" for rest in ("app=web", "app=db", "test app=web")]
        post(node, "/ingest/lines?time=line", "".join(lines))
        oklog.until(lambda: "oklog query" in self.alert(node, "show", "oom")[0], "the report")
        command = next(shlex.split(line) for line in self.alert(node, "show", "oom")[0].splitlines() if "oklog query" in line)
        self.assertEqual(node.lines(*command[2:]).decode(), lines[0])
        self.assertIn("alert oom", oklog.run("status", "-store", node.api).stdout.decode())

    def test_a_rule_for_new_patterns_reports_lines_that_are_up_to_an_hour_late(self):
        node = self.node(*oklog.QUICK).start()
        send(node, 30 * 60, "all is well")
        self.alert(node, "add", "odd", "-q", "bad", "-new", "7d")
        self.judged(node, "odd")
        send(node, 120, "bad password for root")
        send(node, 30, "bad gateway")
        oklog.until(lambda: status(node, "odd")["alerts"] and ignored(node, "odd"), "both late lines")
        self.assertEqual([shape.split()[-1] for shape in status(node, "odd")["alerts"][0]["shapes"]], ["gateway"])
        self.assertRegex(words(self.alert(node, "show", "odd")[0]), r"ignored 1 line .* oklog patterns -from")
        self.assertIn("pattern_lines_late", node.get("/-/status")[2].decode())

    def test_a_calculation_reports_the_matching_lines_that_were_too_late(self):
        node = self.node(*oklog.QUICK).start()
        send(node, 0, "request took=9s")
        self.alert(node, "add", "slow", "-q", "request", "-calc", "max(took)", "-above", "2s", "-over", "1m", "-delay", "0s")
        oklog.until(lambda: states(node, "slow"), "the rule to be evaluated")
        send(node, 5, "request took=9s", "no match")
        send(node, 500, "request took=9s", "no match")
        oklog.until(lambda: ignored(node, "slow") >= 2, "the ignored lines to be counted")
        self.assertEqual(ignored(node, "slow"), 2)

    def test_a_managed_output_delivers_lines_of_any_age(self):
        node, out = self.node(*oklog.QUICK).start(), os.path.join(self.where, "out.log")

        def delivered():
            if not os.path.exists(out):
                return []
            with open(out) as f:
                return sorted(line.split()[-1] for line in f)
        done = oklog.run("standing", "add", "copy", "-store", node.api, "-from", "1d", "-q", "boom", "file:" + out)
        self.assertEqual(done.returncode, 0, done.stderr)
        send(node, 0, "boom now")
        oklog.until(delivered, "the punctual line")
        send(node, 15, "boom minutes")
        send(node, 300, "boom hours")
        oklog.until(lambda: len(delivered()) >= 3, "the late lines", patience=2 * oklog.PATIENCE)
        self.assertEqual(delivered(), ["hours", "minutes", "now"])


class MutingByField(AlertCase):
    def test_only_accepts_the_field_of_the_rule_and_refuses_other_conditions(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "oom", "-q", "boom", "-by", "app", "-more-than", "0", "-notify", hook.url)
        for wrong in "host=noisy", "app!=shop", "app=", "app=~no.*", 'app="noisy"':
            self.assertIn("-only", self.alert(node, "mute", "oom", "-for", "1h", "-only", wrong, code=1)[1])
        self.assertNotIn("mutes", status(node, "oom"))
        self.assertRegex(self.alert(node, "mute", "oom", "-for", "1h", "-only", "app=noisy")[0], "^oom: noisy muted")
        self.assertRegex(self.alert(node, "mute", "oom", "-for", "1h", "-only", "app=a=b")[0], "^oom: a=b muted")
        for app in "noisy", "a=b", "shop":
            node.forward(json.dumps({"app": app, "msg": "boom"}).encode() + b"\n")
        oklog.until(lambda: hook.calls and len(states(node, "oom")) == 3, "all alerts to fire")
        self.assertEqual([body["by"]["app"] for body in bodies(hook)], ["shop"])
        self.alert(node, "unmute", "oom", "-only", "app=noisy")
        oklog.until(lambda: len(hook.calls) > 1, "the alert that was held back")
        self.assertEqual([body["by"]["app"] for body in bodies(hook)], ["shop", "noisy"])


if __name__ == "__main__":
    unittest.main()
