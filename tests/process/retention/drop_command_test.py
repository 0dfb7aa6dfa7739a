"""Tests `oklog drop`, including its previews, safety checks and list, and the notes about drop rules in query
results."""
import json
import os
import pty
import subprocess
import time
import unittest
import urllib.parse
import urllib.request

import cluster
import oklog

HEALTH = ("-topic", "web", "-search", '"GET /healthz" status=200')
LINES = b"GET /healthz status=200\n" * 10 + b"GET /tea status=200\nGET /healthz status=503\n"
NAMED = "the drop rule health"


class Dropping(cluster.ClusterCase):
    token = ""

    def do(self, node, verb, *args, code=0):
        """Runs a command, and returns its standard output followed by its standard error."""
        done = oklog.run(*verb.split(), "-store", node.api, *args, env={"OKLOG_TOKEN": self.token} if self.token else None)
        self.assertEqual(done.returncode, code, done.stderr)
        return (done.stdout + done.stderr).decode()

    def http(self, node, target, body=None, kind="text/plain"):
        headers = {"Content-Type": kind} | ({"Authorization": f"Bearer {self.token}"} if self.token else {})
        request = urllib.request.Request(f"http://{node.api}{target}", body, headers)
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as answer:
            return answer.read().decode()

    def loki_warnings(self, node, question):
        asked = urllib.parse.urlencode({"query": question, "end": int(time.time()) + 60})
        return " ".join(json.loads(self.http(node, f"/loki/api/v1/query_range?{asked}"))["warnings"])

    def test_a_drop_rule_applies_on_all_three_nodes_and_is_mentioned_in_every_kind_of_query_result(self):
        nodes = a, b, c = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        self.http(b, "/ingest/lines?topic=web", LINES)
        self.assertIn("dropped 10 of 12 lines (240 B)", self.do(a, "drop add health", *HEALTH, "-yes"))
        stream = self.popen("stream", "-store", c.api, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE)
        for node in nodes:
            self.http(node, "/ingest/lines?topic=web", LINES)
        self.assertRegex(self.do(c, "drop"), r"health +30 .* -topic web -search")
        self.assertRegex(self.do(b, "query", "-c"), f"^18\n.*{NAMED} has been dropping lines since")
        for command in ("query -top status", "patterns", "topics", "labels", "tail"):
            self.assertEqual(self.do(c, command).count(NAMED), 1, command)
        self.assertIn(NAMED, self.do(c, "query", "nowhere", code=1))
        self.assertNotIn(NAMED, self.do(c, "query", "-topic", "shop", code=1))
        self.assertNotIn(NAMED, self.do(c, "query", "-from", "1h", "-to", "30m", code=1))
        self.assertEqual(json.loads(self.http(c, "/store/histogram"))["answer"]["coverage"], "full")
        for question in ('{topic="web"}', 'count_over_time({topic="web"}[1m])'):
            self.assertIn(NAMED, self.loki_warnings(c, question))
        nothing = {"search": "nowhere"}
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "search_lines", "arguments": nothing}}
        self.assertIn(NAMED, self.http(c, "/mcp", json.dumps(call).encode(), "application/json"))
        os.set_blocking(stream.stderr.fileno(), False)
        oklog.until(lambda: NAMED.encode() in (stream.stderr.read() or b""), "the stream names the rule")

        c.stop()
        self.assertRegex(self.do(a, "drop", code=3), r"health +20 .*\n! The counts are incomplete: ingester")
        self.do(b, "drop remove health")
        self.http(a, "/ingest/lines?topic=web", LINES)
        self.assertRegex(self.do(a, "query", "-c", "-allow-partial"), f"^30\n.*{NAMED} dropped lines from")
        self.assertEqual(self.do(a, "drop"), "There are no drop rules.\n")
        self.assertIn("no drop rule called health", self.do(a, "drop remove health", code=1))

    def test_adding_a_drop_rule_shows_a_preview_and_runs_safety_checks_before_asking_for_confirmation(self):
        n = self.member("n1").start()
        second = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 60))
        self.http(n, "/ingest/lines?topic=shop&time=line", f"{second} sold\n".encode() * 1000)
        self.http(n, "/ingest/lines?topic=web", LINES)
        for flags, lines in ((("-keep", "1%"), 990), (("-above", "13KB/s"), 500)):
            self.assertIn(f"about {lines} of 1,000", self.do(n, "drop add x -topic shop -dry-run", *flags))
        for flags in ("", "-topic web", "-keep 1%", "-search -tea", "-search topic=web", "-topic shop -search sold"):
            self.assertIn("could drop every line", self.do(n, f"drop add x -yes {flags}", code=1))
        for misuse in ("add", "x", "remove x -topic web", "add x -topic=", "add x -list-exact", "add x -yes -dry-run"):
            self.do(n, f"drop {misuse}", code=2)
        self.assertEqual(n.request("PUT", "/-/drop?name=x&search=tea&topics=web")[0], 400)
        self.assertIn("Add -yes", self.do(n, "drop add health", *HEALTH, code=1))

        for name, search in (("errors", "status>=500"), ("rare", "panic"), ("sales", "topic=shop"), ("up", "healthz")):
            self.do(n, f"alert add {name}", "-search", search, "-more-than", "99")
        self.do(n, "standing add copy", "-topic", "web", f"file:{self.where}/copy")
        plan = json.loads(self.do(n, "drop add health", *HEALTH, "-json", "-dry-run", "-anyway"))
        self.assertEqual({o["values"]["name"]: o["code"] for o in plan["objections"]},
                         {"rare": "drop_alert_may_need", "up": "drop_alert_needs", "copy": "drop_transfer_needs"})
        self.assertIn("requires -anyway:", self.do(n, "drop add health", *HEALTH, "-yes", code=1))
        self.assertIn("requires -anyway (and -yes", self.do(n, "drop add health", *HEALTH, code=1))
        for answer, rules in ((b"n\n", 0), (b"y\n", 1)):
            ours, theirs = pty.openpty()
            self.addCleanup(os.close, ours)
            self.addCleanup(os.close, theirs)
            os.write(ours, answer)
            self.popen("drop", "add", "health", "-store", n.api, *HEALTH, "-anyway",
                       stdin=theirs, stdout=theirs, stderr=theirs).wait(oklog.PATIENCE)
            self.assertEqual(len(json.loads(self.do(n, "drop -json"))["rules"]), rules)

    def test_a_team_sees_only_the_drop_rules_for_its_topics_and_cannot_change_any(self):
        access = self.private_file("access")
        self.token = self.make_token(access, "ops", "-may", "admin")
        team = self.make_token(access, "ana", "-may", "read", "-topics", "web")
        n = self.member("n1", "-access", access).start()
        rules = ["secret1 -topic secret -search a", "secret2 -search topic=secret -anyway", "both -topic secret,web -search a",
                 "either -search topic=secret,web -anyway", "every -search a", "own -topic web -search a"]
        adding = [self.popen("drop", "add", *rule.split(), "-yes", "-store", n.api, "-token.file",
                             self.private_file(rule.split()[0], self.token), stdout=subprocess.DEVNULL) for rule in rules]
        self.assertEqual({process.wait(oklog.PATIENCE) for process in adding}, {0})
        self.assertIn("include own, secret1, secret2", self.do(n, "query", code=1))
        self.assertRegex(self.do(n, "query -topic oklog-audit name=own"), r"ops")

        self.token = team
        listed, answer = self.do(n, "drop -json"), self.do(n, "query", code=1)
        self.assertEqual({r["name"]: bool(r["took"]) for r in json.loads(listed)["rules"]},
                         {"both": False, "either": False, "every": False, "own": True})
        self.assertRegex(answer, r"(?s)both.*either.*every.*own")
        self.assertNotIn("secret", listed + answer)
        self.assertNotRegex(self.do(n, "query -topic secret", code=1), r"secret\d|drop rule")
        self.assertNotIn("secret", self.loki_warnings(n, '{topic=~".+"}') + self.http(n, "/-/status?nodes=1"))
        for refused in ("remove own", "add x -topic web -search a -yes", "add x -topic web -search a -dry-run"):
            self.do(n, f"drop {refused}", code=2)


if __name__ == "__main__":
    unittest.main()
