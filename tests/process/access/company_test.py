"""Tests a cluster that many teams share, combining sites, topics from labels, single sign-on, a team's alert and a
drop rule."""
import base64
import datetime
import json
import os
import pathlib
import subprocess
import unittest

import issuer
import oklog
from alerts import alerts_test
from cluster import ClusterCase

NAMESPACES = ["shop", *(f"team-{n}" for n in range(19))]
SITES = ["eu-1a", "eu-1b", "eu-1c"]


class Company(ClusterCase):
    def setUp(self):
        super().setUp()
        sso = issuer.Issuer(self)
        access = self.private_file("access", "shop alert shop group:shop-devs\nops admin * group:sre\n")
        self.writer = self.make_token(access, "agents", "-may", "write")
        self.ana, self.ops = sso.token("ana@example.com", ["shop-devs"]), sso.token("ops@example.com", ["sre"])
        keyring = self.private_file("keyring", base64.b64encode(os.urandom(32)).decode())
        flags = ("-access", access, "-cluster.keyring", keyring, "-ingest.segment-pending-timeout", "5s", *sso.flags)
        self.nodes = []
        for n in range(6):
            self.nodes.append(self.member(f"n{n}", *flags, "-site", SITES[n // 2], peer=next(iter(self.nodes), None)).start())
        self.written = []

    def ask(self, token, *command):
        return oklog.run(*command, "-store", self.nodes[0].api, env={"OKLOG_TOKEN": token})

    def do(self, token, *command):
        done = self.ask(token, *command)
        self.assertEqual(done.returncode, 0, (command, done.stdout, done.stderr))
        return done

    def found(self, token):
        answer = self.ask(token, "query", "-o", "json", "-q", "pod says").stdout
        return sorted((r["topic"], r["line"]) for r in map(json.loads, answer.splitlines()))

    def start_agent(self, site, node):
        """Starts an agent that keeps its lines until two stores have them, so that losing one site's ingesters loses
        no lines."""
        self.popen("forward", "-file", f"{self.where}/{site}/log/containers/*.log", "-topic", "{namespace}", "-ack", "replicated",
                   "-spool", f"{self.where}/{site}/spool", "tcp://" + node.durable,
                   env=oklog.environment({"OKLOG_TOKEN": self.writer}), stderr=subprocess.DEVNULL)

    def pods_write(self, words, kept=True):
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        for site in SITES[:2]:
            for n, namespace in enumerate(NAMESPACES):
                path = pathlib.Path(self.where, site, "log/containers", f"web-{site}_{namespace}_app-{n:064x}.log")
                path.parent.mkdir(parents=True, exist_ok=True)
                line = f"pod says {words} in {namespace} at {site} n={len(self.written)}"
                with path.open("a") as f:
                    f.write(f"{now} stdout F {line}\n")
                self.written += [(namespace, line)] * kept

    def expect_all_lines(self):
        oklog.until(lambda: len(self.found(self.ops)) >= len(self.written), "all lines", 3 * oklog.PATIENCE)
        self.assertEqual(self.found(self.ops), sorted(self.written))
        self.assertEqual(self.found(self.ana), sorted(pair for pair in self.written if pair[0] == "shop"))

    def drop_health_checks(self):
        rule = ("drop", "add", "health", "-search", '"GET /healthz"', "-yes")
        self.assertNotEqual(self.ask(self.ana, *rule).returncode, 0)
        self.do(self.ops, *rule)
        self.pods_write("GET /healthz", kept=False)
        self.pods_write("GET /tea")
        self.expect_all_lines()
        self.assertIn(b"drop rule health", self.ask(self.ana, "query", "healthz").stderr)
        self.assertNotIn(b"drop rule", self.ask(self.ana, "query", "-topic", "team-1", "healthz").stderr)
        self.assertIn(b"use a token that can read all topics", self.ask(self.ana, "status").stdout)

    def fire_the_teams_alert(self):
        hook = alerts_test.Hook()
        self.addCleanup(hook.close)
        self.do(self.ops, "alert", "allow", "chat", "-topic", "shop", "-notify", hook.url)
        self.do(self.ana, "alert", "add", "oom", "-q", "OutOfMemory", "-more-than", "1", "-notify", "chat")
        self.pods_write("OutOfMemory")
        oklog.until(lambda: hook.calls, "the message")
        self.assertCountEqual(hook.calls[0][1]["lines"], [line for _, line in self.written if "OutOfMemory in shop" in line])
        oklog.until(lambda: b"ana@example.com" in self.ask(self.ops, "query", "-topic", "oklog-audit", "oom").stdout, "the audit")

    def kill_a_site_under_load(self):
        def writes_until_missed():
            self.pods_write("load")
            return b"stores are missing in eu-1c" in self.ask(self.ops, "status").stdout
        for _ in range(20):
            self.pods_write("load")
        for node in self.nodes[4:]:
            node.kill()
        oklog.until(writes_until_missed, "the site to be missed")
        self.expect_all_lines()

    def test_a_team_can_keep_working_while_a_site_is_down(self):
        oklog.until(lambda: b"can tolerate the failure of any one site" in self.ask(self.ops, "status").stdout,
                    "replicas to be placed by site", 2 * oklog.PATIENCE)
        self.pods_write("started")
        self.start_agent(SITES[0], self.nodes[0])
        self.start_agent(SITES[1], self.nodes[5])
        self.expect_all_lines()
        self.drop_health_checks()
        self.fire_the_teams_alert()
        self.kill_a_site_under_load()


if __name__ == "__main__":
    unittest.main()
