"""Tests what the `alert` permission allows (rule K40), using real nodes and `oklog alert`."""
import base64
import http.client
import json
import os
import unittest
from typing import Any

import oklog
from alerts.alerts_test import AlertCase


class Teams(AlertCase):
    def begin(self, count: int = 1) -> None:
        access = self.private_file("access")
        rights = {"ops": ("admin", "*"), "shop": ("alert", "shop,cart"), "bank": ("alert", "bank"), "sre": ("alert", "*"),
                  "guest": ("read", "shop"), "auditor": ("read", "*")}
        self.tokens = {who: self.make_token(access, who, "-may", may, "-topics", topics) for who, (may, topics) in rights.items()}
        keyring = self.private_file("keyring", base64.b64encode(os.urandom(32)).decode())
        self.cluster = self.three(*["ingeststore"] * count, flags=("-access", access, "-cluster.keyring", keyring))
        oklog.until(lambda: len(json.loads(self.ask("ops", "GET /-/cluster")[1])["members"]) == count, "the cluster")

    def says(self, who: str, command: str, works: bool = True, node: int = 0) -> str:
        done = oklog.run(*command.split(), "-store", self.cluster[node].api, env={"OKLOG_TOKEN": self.tokens[who]})
        said = (done.stdout + done.stderr).decode()
        self.assertEqual(done.returncode == 0, works, f"{who}: {command}: {said}")
        return str(said)

    def ask(self, who: str, line: str, body: Any = None, version: str = "") -> tuple[int, str]:
        method, target = line.split()
        condition = {"If-Match": version} if version else {"If-None-Match": "*"}
        c = http.client.HTTPConnection(*oklog.place(self.cluster[0].api), timeout=oklog.PATIENCE)
        self.addCleanup(c.close)
        c.request(method, target, body and json.dumps(body), {"Authorization": "Bearer " + self.tokens[who], **condition})
        answer = c.getresponse()
        return answer.status, answer.read().decode()

    def saved(self, name: str) -> Any:
        return json.loads(self.ask("ops", "GET /documents/alert/" + name)[1])

    def test_a_teams_alert_fires_only_for_its_own_lines_and_the_audit_log_names_the_team(self) -> None:
        self.begin(3)
        hook = self.hook()
        self.says("ops", f"alert allow chat -topic shop -topic cart -notify {hook.url}")
        self.assertRegex(self.says("shop", "alert receivers"), r"^chat +cart,shop +http://127\S+/\.\.\.\n$")
        self.assertEqual(self.says("shop", "alert add oom -q OutOfMemory -more-than 1 -notify chat"),
                         "oom: more than 1 in 5m; topics: cart, shop; notifies chat\n")
        for topic in ("bank", "shop", "cart"):
            sent = oklog.run("forward", "-topic", topic, "tcp://" + self.cluster[1].fast,
                             stdin=f"OutOfMemory in {topic}\n".encode(), env={"OKLOG_TOKEN": self.tokens["ops"]})
            self.assertEqual(sent.returncode, 0, sent.stderr)
        oklog.until(lambda: hook.calls, "the message")
        self.assertEqual(hook.calls[0][1]["lines"], ["OutOfMemory in shop", "OutOfMemory in cart"])
        oklog.until(lambda: "firing" in self.says("shop", "alert list", node=2), "the list")
        self.assertIn("accepted the test", self.says("shop", "alert test oom"))
        cookie = self.cluster[0].request("POST", "/-/login", {"Authorization": "Bearer " + self.tokens["shop"]})[1]["Set-Cookie"]
        for path in ("/standing", "/documents/alert"):
            self.assertIn(b'"oom"', self.cluster[0].get(path, {"Cookie": cookie.split(";")[0]})[2])
        for verb in ("show", "pause", "resume"):
            self.says("shop", f"alert {verb} oom")
        self.assertRegex(self.says("ops", "alert disallow chat"), "keep using the receiver's previous destination.*\n +oom")
        self.says("shop", "alert test oom", works=False)
        self.says("shop", "alert remove oom")
        deletion = oklog.until(lambda: self.ask("ops", "GET /store/query?from=1h&topic=oklog-audit&q=deletes&and=oom")[1], "it")
        self.assertRegex(deletion, r"who\W+shop")

    def test_after_an_alert_is_restricted_to_the_topics_of_a_team_it_reveals_nothing_from_its_earlier_topics(self) -> None:
        self.begin(3)
        ops, team = self.hook(), self.hook()

        def send(topic: str, line: str) -> None:
            sent = oklog.run("forward", "-topic", topic, "tcp://" + self.cluster[1].fast, stdin=line.encode() + b"\n",
                             env={"OKLOG_TOKEN": self.tokens["ops"]})
            self.assertEqual(sent.returncode, 0, sent.stderr)
        self.says("ops", f"alert allow chat -topic shop -notify {team.url}")
        self.says("ops", f"alert add boom -q boom -by user -more-than 0 -notify {ops.url}")
        send("bank", "boom user=secret card=4111")
        oklog.until(lambda: ops.calls, "the alert to fire")
        self.says("ops", "alert add boom -replace -topic shop -q boom -by user -more-than 0 -notify chat", node=2)
        send("shop", "boom user=ana")
        oklog.until(lambda: team.calls and ops.states("boom")[-1] == "resolved", "both receivers")
        self.assertEqual([body["lines"] for _, body in team.calls], [["boom user=ana"]])
        self.assertNotIn("secret", self.says("shop", "alert show boom") + self.ask("shop", "GET /standing")[1])
        fired, resolved = ops.calls[0][1], ops.calls[-1][1]
        self.assertEqual((resolved["id"], resolved["replaced"], resolved["lines"]), (fired["id"], True, []))
        self.assertIn("Resolved: boom, user secret: the rule was replaced", resolved["text"])

    def test_a_team_cannot_see_or_change_rules_for_other_topics(self) -> None:
        self.begin()
        self.says("bank", "alert add theirs -q hush -more-than 0")
        self.says("ops", "alert add both -topic bank -topic shop -q hush -more-than 0")
        self.says("ops", "alert add all -q hush -more-than 0")
        for name in ("theirs", "both", "all"):
            before, path = self.saved(name), "/documents/alert/" + name
            for verb in ("show", "test", "pause", "remove"):
                self.assertIn("no such alert", self.says("shop", f"alert {verb} {name}", works=False))
            self.assertIn("Choose another name", self.says("shop", f"alert add {name} -more-than 0 -replace", works=False))
            self.assertEqual(self.ask("shop", f"GET {path}?history=1")[0], 404)
            self.assertEqual(self.ask("shop", "PUT " + path, {"more_than": 0}, before["version"])[0], 403)
            self.assertEqual(self.ask("shop", "DELETE " + path, None, before["version"])[0], 403)
            self.assertEqual(self.saved(name), before)
        self.assertEqual(self.ask("shop", "POST /standing/alert/_test", self.saved("theirs")["document"])[0], 403)
        self.assertIn("no alerts yet", self.says("shop", "alert list", works=False))
        self.assertEqual(json.loads(self.ask("shop", "GET /standing")[1])["standing"], [])
        self.assertEqual(len(self.says("auditor", "alert list").splitlines()), 3)
        self.says("bank", "alert remove theirs")
        self.says("shop", "alert add theirs -more-than 0")
        self.assertNotRegex(self.ask("shop", "GET /documents/alert/theirs?history=1")[1], "hush|bank")
        for who, line in (("guest", "GET /standing"), ("guest", "GET /documents/alert"), ("auditor", "PUT /documents/alert/a"),
                          ("shop", "GET /documents/transfer"), ("shop", "PUT /documents/transfer/a"),
                          ("sre", "PUT /documents/receiver/a")):
            self.assertEqual(self.ask(who, line)[0], 403, line)

    def test_the_query_of_an_alert_that_a_team_creates_is_restricted_to_the_topics_of_that_team(self) -> None:
        self.begin()
        for i, (who, asked, saved) in enumerate((
                ("shop", "q=a#b&audit=yes", "topic=cart&topic=shop&audit=no&q=a%23b"),
                ("shop", "search=topic=shop", "topic=shop&audit=no&search=topic%3Dshop"),
                ("sre", "q=a", "audit=no&q=a"),
                ("ops", "q=a", "q=a"),
                ("shop", "topic=shop&t%6Fpic=bank", None),
                ("shop", "where=topic=bank", None),
                ("sre", "topic=oklog-audit", None))):
            status, said = self.ask(who, f"PUT /documents/alert/a{i}", {"question": asked, "more_than": 0})
            self.assertEqual(json.loads(said)["document"]["question"] if status == 200 else status, saved or 403, said)

    def test_an_alert_created_by_a_team_may_use_only_allowed_receivers_and_may_not_refer_to_files_on_the_node(self) -> None:
        self.begin()
        hook, file = self.hook(), self.private_file("hook.token", "sesame")
        self.says("ops", f"alert allow chat -topic shop -notify {hook.url} -set token.file={file}")
        self.assertIn("-replace", self.says("ops", f"alert allow chat -notify {hook.url}", works=False))
        self.assertIn("no receivers yet", self.says("bank", "alert receivers", works=False))
        for wrong, why in (({"notify": [hook.url + "/more"]}, "allowed receivers: chat"),
                           ({"notify": ["chat"], "question": ""}, "not allowed for every topic"),
                           ({"notify": ["chat"], "settings": {"token.file": file + ".other"}}, "set by the receiver"),
                           ({"notify": ["chat"], "settings": {"header": "A: b"}}, "only an admin may use header"),
                           ({"settings": {"ca.file": file}}, "only an admin may use ca.file"),
                           ({"list": "0" * 64, "each_more_than": 0, "more_than": None}, "only an admin may use list"),
                           ({"template": "x" * 9000}, "8192 bytes")):
            for line in ("PUT /documents/alert/a", "POST /standing/alert/_test"):
                self.assertIn(why, self.ask("shop", line, {"question": "topic=shop", "more_than": 0, **wrong})[1])
        self.assertEqual(hook.calls, [])
        for who in ("shop", "ops"):
            self.says(who, f"alert add {who} -topic shop -more-than 0 -notify chat -set label.severity=page")
            self.assertEqual(self.saved(who)["document"]["settings"], {"token.file": file, "label.severity": "page"})
            self.says("shop", f"alert pause {who}")
        self.says("ops", f"alert add private -topic shop -more-than 0 -notify {hook.url}/hush -set header=Room:hush")
        for line in ("GET /documents/alert", "GET /documents/alert/private?history=1", "GET /standing"):
            self.assertRegex(self.ask("shop", line)[1], "^(?!.*hush).*private")
        self.assertRegex(self.ask("shop", "PUT /documents/alert/private", {"more_than": 0})[1], "^(?!.*hush).*private")


if __name__ == "__main__":
    unittest.main()
