"""Tests what a node tells a reader about forbidden topics, and what its audit log records about changes."""
import json
import select
import subprocess
import unittest
import urllib.parse
from typing import Any

import oklog


class GuardedCase(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        access = self.private_file("access")
        self.tokens = {"ops": self.make_token(access, "ops", "-may", "admin"),
                       "ann": self.make_token(access, "ann", "-may", "read", "-topics", "shop"),
                       "agents": self.make_token(access, "agents", "-may", "write"),
                       "former": self.make_token(access, "former", "-may", "admin"),
                       "stranger": self.make_token(self.private_file("other"), "stranger", "-may", "admin")}
        with open(access, encoding="utf-8") as file:
            lines = [line.rstrip() + (" until=2020-01-01" if line.startswith("former") else "") for line in file]
        with open(access, "w", encoding="utf-8") as file:
            file.write("\n".join(lines) + "\n")
        self.n = self.node("-access", access).start()

    def bearer(self, who: str) -> dict[str, str]:
        return {"Authorization": "Bearer " + self.tokens[who]}

    def run_as(self, who: str, *args: str, stdin: bytes = b"") -> Any:
        return oklog.run(*args, stdin=stdin, env={"OKLOG_STORE": self.n.api, "OKLOG_TOKEN": self.tokens[who]})


class ForbiddenTopics(GuardedCase):
    WARNING = "your permissions do not include the topic pay, so it was not searched"

    def setUp(self) -> None:
        super().setUp()
        for topic in ("shop", "pay"):
            sent = oklog.run("forward", "-topic", topic, "tcp://" + self.n.durable, stdin=f"{topic} failed n=1\n".encode(),
                             env={"OKLOG_TOKEN": self.tokens["ops"]})
            self.assertEqual(sent.returncode, 0, sent.stderr)

    def test_every_command_warns_once_and_in_the_same_way_for_a_topic_that_does_not_exist(self) -> None:
        for command in ("query -topic {} failed", "query -where topic={}", "query -search topic:{}", "query -topic {} -c",
                        "query -topic {} -sort n", "query -topic {} -top n", "query -topic {} -calc sum(n)", "tail -topic {}",
                        "grep --topic {} failed", "logs -topic {}", "patterns -topic {}", "labels -topic {}",
                        "changes -topic {}", "fields -topic {}"):
            with self.subTest(command):
                real, absent = (self.run_as("ann", *command.format(topic).split()) for topic in ("pay", "absent"))
                self.assertEqual(real.stderr.decode().count(self.WARNING), 1, real.stderr)
                self.assertIn(self.WARNING.replace("pay", "absent"), absent.stderr.decode())
                self.assertEqual(real.returncode, absent.returncode)
                self.assertNotRegex(real.stdout + real.stderr, b"pay failed|No older line")

    def test_permitted_topics_are_still_searched_and_exit_codes_do_not_change(self) -> None:
        both = self.run_as("ann", "query", "-topic", "shop", "-topic", "pay", "failed")
        self.assertEqual((both.returncode, both.stdout), (0, b"shop failed n=1\n"))
        self.assertIn(self.WARNING, both.stderr.decode())
        self.assertEqual(self.run_as("ann", "query", "-topic", "pay").returncode, 1)
        for who, flags in (("ann", ()), ("ann", ("-topic", "shop")), ("ann", ("-search", "topic!=pay")),
                           ("ops", ("-topic", "pay"))):
            self.assertEqual(self.run_as(who, "query", "failed", *flags).stderr, b"")

    def test_keep_does_not_claim_that_a_forbidden_topic_is_empty(self) -> None:
        for who, topic, message in (("ann", "pay", "your permissions do not include the topic pay"),
                                    ("ann", "absent", "your permissions do not include the topic absent"),
                                    ("ops", "absent", "the topic absent has no stored lines and no retention rule")):
            done = self.run_as(who, "keep", topic)
            self.assertEqual((done.returncode, done.stderr.decode()), (1, f"oklog retention: {message}\n"))

    def test_a_stream_warns_at_once(self) -> None:
        stream = self.popen("stream", "-topic", "pay", "-store", self.n.api, stderr=subprocess.PIPE,
                            env=oklog.environment({"OKLOG_TOKEN": self.tokens["ann"]}))
        self.assertTrue(select.select([stream.stderr], [], [], oklog.PATIENCE)[0])
        self.assertIn(self.WARNING, stream.stderr.readline().decode())

    def test_mcp_tools_and_logql_queries_return_the_warning(self) -> None:
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": "search_lines", "arguments": {"search": "topic=pay"}}}
        result = self.run_as("ann", "mcp", stdin=json.dumps(call).encode() + b"\n").stdout.decode()
        self.assertEqual(result.count(self.WARNING), 1, result)
        for query in ('{topic="pay"}', '{topic=~"shop|pay"}', 'count_over_time({topic="pay"}[5m])'):
            status, _, body = self.n.get("/loki/api/v1/query_range?query=" + urllib.parse.quote(query), self.bearer("ann"))
            self.assertEqual((status, json.loads(body).get("warnings")), (200, [self.WARNING]), query)


class AuditLog(GuardedCase):
    def entries_until(self, last: str) -> list[Any]:
        """Waits for the entry whose path contains `last`, and returns all entries except permitted reads."""
        def read() -> Any:
            lines = self.run_as("ops", "query", "-topic", "oklog-audit").stdout.decode().splitlines()
            entries = [entry for entry in map(json.loads, lines) if entry["did"] != "read" or "status" in entry]
            return any(last in entry["what"] for entry in entries) and entries
        return list(oklog.until(read, "the audit entry for " + last))

    def test_changes_and_refused_sign_ins_of_known_clients_have_their_outcomes(self) -> None:
        cookie = {"Cookie": self.n.request("POST", "/-/login", self.bearer("ann"))[1]["Set-Cookie"].split(";")[0]}
        expected = [("sign-in", "/-/login", "ann", "POST", 200)]
        for who, headers, kind, method, target, status in (
                ("ann", self.bearer("ann"), "admin", "PUT", "/-/keep?topic=web&disk=1h", 403),
                ("ann", cookie, "admin", "DELETE", "/-/keep?topic=web", 401),
                ("ann", cookie | {"Origin": "http://" + self.n.api}, "admin", "POST", "/-/erase", 403),
                ("ann", self.bearer("ann"), "read", "GET", "/documents/transfer/tea", 403),
                ("ann", cookie, "sign-out", "POST", "/-/logout", 200),
                ("agents", self.bearer("agents"), "save", "DELETE", "/documents/search/tea", 403),
                ("former", self.bearer("former"), "admin", "POST", "/-/drain", 401),
                ("former", self.bearer("former"), "sign-in", "POST", "/-/login", 401),
                ("agents", self.bearer("agents"), "sign-in", "POST", "/-/login", 403),
                ("", self.bearer("stranger"), "admin", "POST", "/-/drain", 401),
                ("", self.bearer("stranger"), "sign-in", "POST", "/-/login", 401),
                ("", {}, "admin", "POST", "/-/drain", 401),
                ("ops", self.bearer("ops"), "admin", "PUT", "/-/keep?topic=web&disk=bogus", 400),
                ("ops", self.bearer("ops"), "admin", "POST", "/-/drain?cancel", 200)):
            self.assertEqual(self.n.request(method, target, headers)[0], status, target)
            expected += [(kind, target, who, method, status)] if who else []
        entries = self.entries_until("cancel")
        self.assertEqual([(e["did"], e["what"], e["who"], e["method"], e["status"]) for e in entries], expected)
        self.assertEqual(list(entries[-1]), ["did", "what", "who", "by", "from", "times", "method", "status"])

    def test_a_change_is_recorded_if_the_client_disconnects(self) -> None:
        for target, length in (("/documents/transfer/unsent", 100), ("/-/keep?topic=unread&disk=30d", 0)):
            with oklog.connect(self.n.api) as client:
                client.sendall(f"PUT {target} HTTP/1.1\r\nHost: {self.n.api}\r\nContent-Length: {length}\r\n"
                               f"Authorization: Bearer {self.tokens['ops']}\r\n\r\n".encode())
            entry = self.entries_until(target)[-1]
            self.assertEqual((entry["who"], entry["method"]), ("ops", "PUT"))
            if length:
                self.assertEqual((entry["status"], entry["interrupted"]), (0, True))

    def test_refusals_beyond_the_limit_are_reported_and_displace_nothing(self) -> None:
        for i in range(120):
            self.n.request("PUT", f"/-/keep?topic=t{i}&disk=1h&padding=" + "x" * 2000, self.bearer("ann"))
        self.n.request("POST", "/-/drain?last", self.bearer("agents"))
        entries = self.entries_until("last")
        self.assertEqual([len(e["what"]) for e in entries if e["did"] == "admin" and e["who"] == "ann"], [512] * 100)
        self.assertEqual([e["who"] for e in entries if e["did"] == "omitted"], ["ann"])
        self.assertIn(b"oklog_audit_dropped_total 20\n", self.n.get("/metrics", self.bearer("ops"))[2])
        self.assertIn(b"of the audit log", self.run_as("ops", "status", "-losses").stdout)


if __name__ == "__main__":
    unittest.main()
