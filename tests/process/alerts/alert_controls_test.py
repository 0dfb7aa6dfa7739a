"""Tests mutes, pauses, reminders, the content of notifications, and the incidents of removed rules."""
import base64
import datetime
import json
import os
import time
import unittest
import urllib.parse
import urllib.request
from typing import Any

import oklog
from alerts.alerts_test import AlertCase, Hook


def bodies(hook: Hook) -> list[Any]:
    return [body for _, body in hook.calls]


def news(hook: Hook, name: str) -> list[str]:
    return [f"{body['state']} {body['by']['app']}" for body in bodies(hook) if body["name"] == name]


def status(node: oklog.Node, name: str) -> Any:
    return next(s for s in json.loads(node.get("/standing")[2])["standing"] if s["name"] == name)


def states(node: oklog.Node, name: str) -> dict[str, str]:
    return {a["by"]: a["state"] for a in status(node, name)["alerts"]}


def document(node: oklog.Node, name: str) -> Any:
    return json.loads(node.get("/documents/alert/" + name)[2])


def post(node: oklog.Node, target: str, body: str, method: str = "POST", **headers: str) -> None:
    names = {name.replace("_", "-"): value for name, value in headers.items()}
    urllib.request.urlopen(urllib.request.Request(f"http://{node.api}{target}", body.encode(), names, method=method)).close()


class Muting(AlertCase):
    def test_an_alert_that_is_paused_for_a_fixed_time_resumes_even_if_the_node_restarts(self) -> None:
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "oom", "-q", "OutOfMemory", "-more-than", "0", "-notify", hook.url)
        self.assertRegex(self.alert(node, "pause", "oom", "-for", "1h")[0], r"^oom: paused until [\d-]+ [\d:]+ UTC\n$")
        self.assertRegex(self.alert(node, "list")[0], r"^oom +paused .* paused by 127.0.0.1 until [\d-]+ [\d:]+ UTC\n$")
        self.alert(node, "pause", "oom")
        self.assertNotIn("paused_until", document(node, "oom")["document"])
        node.forward(b"OutOfMemory\n")
        self.alert(node, "pause", "oom", "-for", "2s")
        node.stop()
        node.start()
        oklog.until(lambda: hook.calls, "the resumed rule to fire")
        self.assertIs(document(node, "oom")["document"]["paused"], False)

    def test_a_muted_rule_sends_no_notifications_for_new_alerts_until_the_mute_expires(self) -> None:
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "oom", "-q", "boom", "-by", "app", "-over", "1s", "-delay", "1s", "-more-than", "0",
                   "-notify", hook.url)

        def keep_firing(until: Any, what: str, *apps: str) -> None:
            def step() -> Any:
                node.forward("".join(f"boom app={app}\n" for app in apps).encode())
                return until()
            oklog.until(step, what)
        keep_firing(lambda: hook.calls, "the first alert", "old")
        self.assertIn("use -for 1h", self.alert(node, "mute", "oom", "1h", code=2)[1])
        self.assertIn("use -only", self.alert(node, "mute", "oom", "brief", code=2)[1])
        self.assertRegex(self.alert(node, "mute", "oom", "-for", "1h")[0], r"^oom: muted by 127.0.0.1 until .* UTC\n$")
        keep_firing(lambda: states(node, "oom").get("brief") == "firing", "a muted alert", "brief", "long")
        keep_firing(lambda: states(node, "oom").get("brief") == "resolved" and len(hook.calls) > 1, "both to end", "long")
        self.assertEqual(news(hook, "oom"), ["firing old", "resolved old"])
        self.assertEqual(node.metric("oklog_alert_untold", '{name="oom"}'), 0)
        self.assertRegex(self.alert(node, "show", "oom")[0], r"\n +muted by 127.0.0.1 until ")
        self.assertEqual(json.loads(self.alert(node, "list", "-json")[0])[0]["status"]["mutes"][0]["who"], "127.0.0.1")
        self.alert(node, "mute", "oom", "-for", "1s")
        keep_firing(lambda: len(hook.calls) > 2, "the end of the mute", "long")
        self.assertEqual(news(hook, "oom"), ["firing old", "resolved old", "firing long"])
        self.assertNotIn("muted", self.alert(node, "list")[0])

    def test_muting_the_alert_for_one_app_does_not_stop_alerts_for_other_apps_from_reaching_alertmanager(self) -> None:
        node, manager = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "oom", "-q", "boom", "-by", "app", "-more-than", "0",
                   "-notify", "alertmanager://" + manager.url.split("/")[2])

        def apps() -> list[str]:
            return [alert["labels"]["app"] for body in bodies(manager) for alert in body]
        self.assertIn("no alert for a is currently firing", self.alert(node, "mute", "oom", "-for", "1h", "-only", "a")[1])
        node.forward(b"boom app=a\nboom app=b\n")
        oklog.until(apps, "the alert that is not muted")
        self.assertIn("a muted by", self.alert(node, "list")[0])
        sent = len(apps())
        self.alert(node, "mute", "oom", "-for", "1h")  # Changing the rule makes it resend its alerts.
        oklog.until(lambda: len(apps()) > sent, "a refresh during the mute")
        self.assertEqual(set(apps()), {"b"})
        self.assertIn("no separate mute for b", self.alert(node, "unmute", "oom", "-only", "b", code=1)[1])
        self.assertIn("is still muted", self.alert(node, "unmute", "oom", "-only", "a")[1])
        self.alert(node, "unmute", "oom")
        oklog.until(lambda: "a" in apps(), "the alert that was held back")

    def test_a_rule_keeps_its_mute_and_reminder_settings_when_a_client_updates_it_without_them(self) -> None:
        node = self.node().start()
        rule = ("add", "oom", "-replace", "-q", "boom", "-more-than", "0", "-notify", self.hook().url)
        self.alert(node, *rule, "-repeat", "4h")
        self.alert(node, "mute", "oom", "-for", "1h")
        before = document(node, "oom")
        known = {name: value for name, value in before["document"].items() if name not in ("repeat", "mutes")}
        post(node, "/documents/alert/oom", json.dumps(known), "PUT", If_Match=before["version"])
        self.assertEqual(document(node, "oom")["document"], before["document"])
        self.assertRegex(self.alert(node, "show", "oom")[0], r"repeat +4h")
        self.assertIn("is still muted", self.alert(node, *rule)[1])
        self.assertEqual(document(node, "oom")["document"], {**known, "mutes": before["document"]["mutes"]})

    def test_flags_that_have_no_effect_are_rejected(self) -> None:
        node = self.node().start()
        self.alert(node, "add", "a", "-more-than", "0")
        before = document(node, "a")
        for line, flag in (("resume a -for 1h", "for"), ("remove a -for 1h", "for"), ("unmute a -for 1h", "for"),
                           ("mute a", "for"), ("mute a -for 91d", "for"), ("pause a -for 0s", "for"),
                           ("pause a -only b", "only"), ("add b -more-than 0 -only b", "only"), ("mute a -for 1h -only=", "only"),
                           ("mute a -for 1h -where app=b", "where"), ("pause a -repeat 1h", "repeat"),
                           ("add b -more-than 0 -repeat 1h", "repeat"), ("add b -new 7d -repeat 1h -notify chat", "repeat")):
            self.assertRegex(self.alert(node, *line.split(), code=2)[1], f"^oklog alert: -{flag}: ")
        self.assertIn("has no -by", self.alert(node, "mute", "a", "-for", "1h", "-only", "b", code=1)[1])
        self.assertEqual(oklog.run("standing", "pause", "a", "-for", "1h", "-store", node.api).returncode, 2)
        self.assertEqual(document(node, "a"), before)

    def test_a_team_can_mute_and_pause_only_its_own_alert_rules_and_these_actions_are_audited(self) -> None:
        access = self.private_file("access")
        tokens = {team: self.make_token(access, team, "-may", "alert", "-topics", team) for team in ("shop", "bank")}
        tokens["ops"] = self.make_token(access, "ops", "-may", "admin")
        keyring = self.private_file("keyring", base64.b64encode(os.urandom(32)).decode())
        node = self.node(*oklog.QUICK, "-access", access, "-cluster.keyring", keyring).start()

        def run(who: str, line: str, code: int = 0) -> str:
            done = oklog.run(*line.split(), "-store", node.api, env={"OKLOG_TOKEN": tokens[who]})
            self.assertIn(done.returncode, (0, 1) if line.startswith("query") else (code,), (line, done.stderr))
            return str(done.stdout.decode())
        run("shop", "alert add oom -q boom -more-than 0")
        for line in ("alert mute oom -for 1h", "alert pause oom -for 1h"):
            run("bank", line, code=1)
            run("shop", line)
        run("bank", "alert unmute oom", code=1)
        self.assertRegex(run("shop", "alert list"), "paused by shop until .*; muted by shop until ")
        oklog.until(lambda: run("ops", "query -topic oklog-audit -where who=shop -q oom").count("is in force") == 3, "the audit")
        run("ops", "alert resume oom")
        self.assertRegex(run("shop", "alert list"), "^(?!.*paused).*muted by shop")


class Reminders(AlertCase):
    def test_a_reminder_for_a_firing_alert_is_not_sent_twice_after_a_restart_or_a_failover(self) -> None:
        nodes, hook = self.three("ingeststore", "ingeststore", "ingeststore"), self.hook()
        self.see(nodes, "alive", "alive", "alive")
        rule = ("add", "oom", "-replace", "-q", "boom", "-over", "1h", "-more-than", "0", "-notify", hook.url)
        self.alert(nodes[0], *rule, "-repeat", "6s")
        runner = self.judged(nodes[0], "oom")["node"]
        first = next(n for n in nodes if n.name() == runner)
        others = [n for n in nodes if n is not first]
        others[0].forward(b"boom 1\n")
        oklog.until(lambda: hook.calls, "the alert")
        others[0].forward(b"boom 2\n")
        oklog.until(lambda: len(hook.calls) == 2, "the first reminder")
        first.stop()
        first.start()
        oklog.until(lambda: len(hook.calls) == 3, "a reminder after the restart")
        oklog.until(lambda: self.judged(others[0], "oom")["node"] == runner, "the first node to take the rule back")
        oklog.until(lambda: len(hook.calls) == 4, "a reminder from the first node")

        def saved_by_another_node() -> bool:
            journals = [os.path.join(n.where, "store", "standing") for n in others]
            paths = [os.path.join(d, name) for d in journals if os.path.isdir(d) for name in os.listdir(d)]
            return any(os.path.getmtime(path) > hook.calls[3][0] - 0.02 for path in paths)
        oklog.until(saved_by_another_node, "the reminder to be recorded")
        first.kill()
        oklog.until(lambda: len(hook.calls) == 5, "a reminder after the failover")
        self.assertEqual([body.get("reminder", False) for body in bodies(hook)], [False, True, True, True, True])
        self.assertEqual(len({body["id"] for body in bodies(hook)}), 1)
        self.assertEqual(bodies(hook)[-1]["lines"], ["boom 1", "boom 2"])
        # Check the shortest gap between reminders. A duplicate would shorten it, whereas a slow machine can only
        # lengthen it.
        times = [at for at, _ in hook.calls]
        self.assertGreater(min(b - a for a, b in zip(times, times[1:])), 5)


class Content(AlertCase):
    def test_the_link_in_a_notification_opens_a_time_range_that_includes_the_quoted_log_lines(self) -> None:
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        stamps = [time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 60 * ago)) for ago in range(50, 0, -1)]
        post(node, "/ingest/lines?time=line", "".join(f"{stamp} ERROR\n" for stamp in stamps))
        self.alert(node, "add", "errors", "-q", "ERROR", "-more-than", "2", "-over", "30m", "-repeat", "1s", "-notify", hook.url)
        oklog.until(lambda: len(hook.calls) > 1, "the alert and a reminder")
        for body in bodies(hook):
            link = urllib.parse.parse_qs(body["link"].split("?")[1])
            begin, end = (datetime.datetime.fromisoformat(link[name][0]) for name in ("from", "to"))
            quoted = [datetime.datetime.fromisoformat(line.split()[0]) for line in body["lines"]]
            self.assertEqual([begin < at < end for at in quoted], [True] * 3)

    def test_a_notification_shortens_a_stack_trace_and_a_test_notification_includes_the_rule_name(self) -> None:
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "errors", "-q", "ERROR", "-more-than", "0", "-notify", hook.url)
        trace = "ERROR failed" + "\n\tat shop.Pot.pour(Pot.java:58)" * 40 + "\nCaused by: no tea"
        push = {"streams": [{"stream": {"service": "shop"}, "values": [[str(time.time_ns()), trace]]}]}
        post(node, "/loki/api/v1/push", json.dumps(push), Content_Type="application/json")
        oklog.until(lambda: hook.calls, "the alert")
        self.assertIn("58)\n… 36 lines omitted\nCaused by: no tea\n", bodies(hook)[0]["text"])
        self.alert(node, "test", "errors")
        real, test = bodies(hook)
        self.assertEqual((test["name"], test["test"]), ("errors (test)", True))
        self.assertNotEqual(test["id"], real["id"])

    def test_field_values_in_notifications_survive_a_restart_but_are_cleared_when_their_log_line_is_erased(self) -> None:
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        template = self.private_file("body", '{"user": "{{field.user}}", "topic": "{{field.topic}}", "code": "{{field.code}}"}')
        _, refusal = self.alert(node, "add", "a", "-new", "7d", "-notify", hook.url, "-template", template, code=2)
        self.assertIn("-calc or -new", refusal)
        node.forward(b'boom user=bob #1\nboom user="a \\"b" #2\n')
        self.alert(node, "add", "oom", "-q", "boom", "-extract", r"#(?P<code>\d+)", "-over", "1h", "-more-than", "1",
                   "-repeat", "1s", "-notify", hook.url, "-template", template)
        oklog.until(lambda: hook.calls, "the alert")
        node.stop()
        sent = len(hook.calls)
        node.start()
        oklog.until(lambda: len(hook.calls) > sent, "a reminder")
        self.assertEqual([bodies(hook)[i] for i in (0, sent)], [{"user": 'a "b', "topic": "default", "code": "2"}] * 2)
        erased = oklog.run("erase", "-q", "#2", "-from", "1h", "-yes", "-store", node.api)
        self.assertEqual(erased.returncode, 0, erased.stderr)
        oklog.until(lambda: bodies(hook)[-1]["user"] == "", "a reminder without the erased fields")

    def test_an_alert_is_not_triggered_by_the_messages_that_the_node_logs_about_that_alert(self) -> None:
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        rules = {"panic": ("-more-than", "0"), "panic-count": ("-calc", "count", "-above", "0"),
                 "panic-none": ("-fewer-than", "1")}
        for name, condition in rules.items():
            self.alert(node, "add", name, "-q", name + " ", *condition)
        oklog.until(lambda: node.log().count("runs a standing query") == 3, "the node's lines")
        node.forward(node.log().encode() + b"panic panic-count in main\n")
        oklog.until(lambda: node.lines("in main"), "the lines")
        for name, condition in rules.items():
            self.alert(node, "add", name, "-replace", "-i", "-q", name + " ", *condition, "-delay", "0s", "-notify", hook.url)
        self.alert(node, "add", "other", "-q", "name=panic ", "-more-than", "0", "-notify", hook.url)
        oklog.until(lambda: len(hook.calls) == 4, "all rules to fire")
        self.assertEqual({body["name"]: body["count"] for body in bodies(hook)},
                         {"panic": 1, "panic-count": 1, "panic-none": 0, "other": 1})


class Incidents(AlertCase):
    def begin(self) -> None:
        self.running, self.chat, self.pager = self.node(*oklog.QUICK).start(), self.hook(), self.hook()
        self.rule = ("add", "oom", "-replace", "-q", "boom", "-over", "1h", "-more-than", "0", "-notify", self.chat.url)
        self.paged = (*self.rule, "-notify", f"pagerduty:http://{self.pager.url.split('/')[2]}/v2/enqueue",
                      "-set", "pagerduty.key.file=" + self.private_file("key", "0" * 32))
        self.alert(self.running, *self.paged)
        self.running.forward(b"boom\n")
        self.wait_for("trigger")
        oklog.until(lambda: self.chat.calls, "the chat's notification")

    def wait_for(self, *actions: str) -> None:
        oklog.until(lambda: len(self.pager.calls) >= len(actions), f"the events {actions}")
        self.assertEqual(tuple(body["event_action"] for body in bodies(self.pager)), actions)
        self.assertEqual(len({body["dedup_key"] for body in bodies(self.pager)}), 1)

    def test_removing_an_alert_rule_resolves_its_open_incident_even_after_a_restart(self) -> None:
        self.begin()
        self.pager.status = 503
        self.assertIn("its receivers get a resolution", self.alert(self.running, "remove", "oom")[1])
        oklog.until(lambda: "cannot send a notification" in self.running.log(), "the first attempt")
        self.running.kill()
        self.pager.status = 200
        self.running.start()
        self.wait_for("trigger", "resolve")
        oklog.until(lambda: self.chat.states("oom")[-1] == "resolved", "the chat's resolution")
        self.assertEqual(bodies(self.chat)[-1]["reason"], "the rule was removed")
        self.assertEqual(json.loads(self.running.get("/standing")[2])["standing"], [])

    def test_removing_a_receiver_from_a_rule_resolves_its_incident_and_adding_it_back_opens_a_new_incident(self) -> None:
        self.begin()
        self.alert(self.running, *self.rule)
        self.wait_for("trigger", "resolve")
        oklog.until(lambda: states(self.running, "oom") == {"": "firing"}, "the alert to continue")
        self.alert(self.running, *self.paged)
        self.wait_for("trigger", "resolve", "trigger")
        self.alert(self.running, "pause", "oom")
        self.alert(self.running, "remove", "oom")
        self.wait_for("trigger", "resolve", "trigger", "resolve")
        oklog.until(lambda: len(self.chat.calls) > 1, "the chat's resolution")
        self.assertEqual(self.chat.states("oom"), ["firing", "resolved"])


if __name__ == "__main__":
    unittest.main()
