"""Tests the hints for an empty result by running each suggested command in a shell."""
import datetime
import json
import os
import re
import subprocess
import unittest

import oklog

LINES = r"""{"log":"Zahlung f\u00fcr M\u00fcller fehlgeschlagen"}
{"log":"GET \/api\/orders said \"it's $HOME\" in \u003cmain\u003e"}
10.0.0.1 "GET /caf%C3%A9?to=ann%40example.com&q=green+tea HTTP/1.1" 200 "Zo\xC3\xAB \x22bot\x22"
java.lang.NullPointerException in ОШИБКА --verbose
{"service":"checkout","reason":"bank said card declined twice","city":"Zürich","path":"/a%20b"}
"""
NOISE = '{"service":"proxy","reason":"none","city":"Bern","path":"/"}\n' * 1200  # This fills the node's samples.
ORIGINS = {"order paid": "unit=shop.service source=shop.service",
           "copied 3 files": "unit=user@1000.service source=sync.service",
           "login on tty1": "unit=getty@tty1.service source=getty@tty1.service",
           "pod started": "namespace=payments container=web"}


class EmptyResult(oklog.Case):
    @classmethod
    def setUpClass(cls):
        shared = oklog.Case()
        shared.setUp()
        cls.addClassCleanup(shared.doCleanups)
        cls.server = shared.node(*oklog.QUICK, "-store.segment-retain", "30d").start()
        for hours, text in ((3, "invoice 4711"), (240, "invoice 0815")):
            earlier = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=hours)
            cls.server.forward(f"{earlier:%FT%TZ} {text}\n{earlier:%FT%TZ} nullpointer\n".encode(), "-time", "line")
        for line, labels in ORIGINS.items():
            cls.server.forward(line.encode() + b"\n", *(word for label in labels.split() for word in ("-label", label)))
        cls.server.forward(b"refund sent\n", "-topic", "billing")
        cls.server.forward((LINES + NOISE).encode())
        oklog.until(cls.server.queue_is_empty, "the lines are stored")

    @staticmethod
    def shell(command, **env):
        script = f'oklog() {{ "$OKLOG" "$@"; }}; {command}'
        return subprocess.run(["sh", "-c", script], stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8",
                              timeout=oklog.PATIENCE, env=oklog.environment({"OKLOG": oklog.BIN, **env}))

    def suggestion(self, command, **env):
        """Returns the reason and the suggested command. It polls, because a busy node can reach its time limit."""
        def hint():
            done = self.shell(command, **env)
            self.assertEqual(done.returncode, 1, done)
            return re.search(r": (.*)\. Try: (oklog .*)\n", done.stderr)
        return oklog.until(hint, "a suggestion for " + command).groups()

    def check(self, *rows):
        for command, reason, found in rows:
            with self.subTest(command):
                verb, _, rest = command.partition(" ")
                store = "" if ".log" in rest else "-store " + self.server.api
                told, suggested = self.suggestion(f"oklog {verb} {store} {rest}")
                self.assertIn(reason, told)
                done = self.shell(suggested)
                self.assertEqual(done.returncode, 0, done)
                self.assertIn(found, done.stdout, suggested)

    def test_another_case_is_suggested_before_a_longer_range(self):
        self.check(("query -c nullpointer", "case-insensitive", "1\n"),
                   ("tail ошибка", "case-insensitive", "ОШИБКА"),
                   ("grep -E 'nullp.*exception'", "case-insensitive", "java"),
                   ("grep -w ошибка", "case-insensitive", "java"),
                   ("logs -- --VERBOSE", "case-insensitive", "java"),
                   ("query -where service=Checkout", "case-sensitively", "checkout"))

    def test_escaped_text_is_found(self):
        self.check(("query Müller", r"M\u00fcller", "Zahlung"),
                   ("query MÜLLER zahlung -not zebra", "escaped", "Zahlung"),
                   ("grep -c Müller", "escaped", "1\n"),
                   ("tail /api/orders", "escaped", "GET"),
                   ("""query '"it'\\''s $HOME"'""", "escaped", "GET"),
                   ("logs '<main>'", "escaped", "GET"),
                   ("query Zoë", r"Zo\xC3\xAB", "10.0.0.1"),
                   ("""query '"bot"'""", r"\x22bot\x22", "10.0.0.1"),
                   ("query -search café", "caf%C3%A9", "10.0.0.1"),
                   ("grep ann@example.com", "ann%40example.com", "10.0.0.1"),
                   ("query 'green tea'", "green+tea", "10.0.0.1"),
                   ("query -where 'path=/a b'", "/a%20b", "checkout"))

    def test_a_similar_or_longer_value_is_found_even_if_it_is_rare(self):
        self.check(("query -where service=chekout", "similar value: checkout", "checkout"),
                   ("query -search 'service:chcekout bank'", "similar value: checkout", "checkout"),
                   ("query -where city=Zurich", "similar value: Zürich", "checkout"),
                   ("grep -E 'bank|zebra' -where service=checkuot", "similar", "checkout"),
                   ("patterns service=chekout", "similar value: checkout", "{service"),
                   ("query -topic biling", "similar value: billing", "refund"),
                   ("logs --namespace paymnets", "similar value: payments", "pod started"),
                   ("""query -search 'reason:"card declined"'""", "part of a value of reason", "twice"),
                   ("query -where 'reason=Card Declined'", "part of a value of reason", "twice"))

    def test_units_and_topics_are_corrected(self):
        self.check(("logs --unit shpo", "similar value: shop.service", "order paid"),
                   ("logs --unit getty", "getty@tty1.service", "login"),
                   ("logs --unit getty@", "getty@tty1.service", "login"),
                   ("logs --unit sync", "source", "copied"),
                   ("logs --unit 'syn*'", "source", "copied"),
                   ("logs --unit snyc", "sync.service", "copied"),
                   ("logs --unit billing", "a topic billing", "refund"),
                   ("logs -u shop", "unit shop.service", "order paid"),
                   ("tail --unit shop", "unit shop.service", "order paid"),
                   ("tail -u sync", "unit sync.service", "copied"))

    def test_a_longer_range_is_suggested_only_if_it_has_matches(self):
        self.check(("query 4711", "older", "invoice"), ("logs 0815", "older", "invoice"), ("grep 4711", "older", "invoice"))
        self.check(("query INVOICE", "case-insensitive", "invoice 4711"), ("grep Invoice", "case-insensitive", "invoice 4711"))
        self.assertEqual(self.suggestion("oklog query invoice", OKLOG_STORE=self.server.api)[1], "oklog query invoice -from 7d")
        self.assertEqual(self.shell(f"oklog query -store {self.server.api} 4711 -from 2h").stderr, "")
        command = f"oklog query -store {self.server.api} zebra"
        oklog.until(lambda: "No older line matches" in self.shell(command).stderr, "the node has searched all lines")

    def test_the_suggestion_keeps_the_other_flags(self):
        env = {"OKLOG_STORE": self.server.api}
        self.assertEqual(self.suggestion("oklog logs --unit shpo --since 2h -t", **env)[1],
                         "oklog logs -from 2h -time -unit shop.service")
        suggested = self.suggestion("oklog query Müller -json -not 'a b' -topic default", **env)[1]
        self.assertEqual(suggested, "oklog query -not 'a b' -o json -search Müller -topic default")
        self.assertIn("Zahlung", json.loads(self.shell(suggested, **env).stdout)["line"])

    def test_no_command_is_suggested_if_an_environment_variable_would_still_apply(self):
        env = {"OKLOG_STORE": self.server.api, "OKLOG_WHERE": "service=chekout"}
        oklog.until(lambda: "There are matches for -search service=checkout" in self.shell("oklog query", **env).stderr, "a hint")

    def test_files_get_the_same_hints(self):
        path = os.path.join(self.where, "my app.log")
        with open(path, "w", encoding="utf-8") as f:
            f.write(LINES)
        self.check((f"query Müller '{path}'", "escaped", "Zahlung"), (f"query nullpointer '{path}'", "case", "java"),
                   (f"query -where service=chekout '{path}'", "similar", "checkout"))

    def test_a_hint_reveals_nothing_about_topics_that_the_token_cannot_read(self):
        access = self.private_file("access")
        admin = self.make_token(access, "ops", "-may", "admin")
        reader = self.make_token(access, "ann", "-may", "read", "-topics", "web")
        node = self.node(*oklog.QUICK, "-access", access).start()
        earlier = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=3)
        for text, flags in ((LINES, "-topic {team} -label team=xweb -label unit=webshop.service -label source=sync.service"),
                            (f"{earlier:%FT%TZ} invoice 4711\n", "-topic xweb -time line"),
                            (NOISE, "-topic web -label unit=nginx.service")):
            done = oklog.run("forward", *flags.split(), node.durable, stdin=text.encode(), env={"OKLOG_TOKEN": admin})
            self.assertEqual(done.returncode, 0, done.stderr)
        for command in ("query nullpointer", "query Müller", "query café", "query -where service=chekout", "query 4711",
                        "query -where reason=declined", "logs --unit webshpo", "logs --unit sync", "logs --unit xweb",
                        "tail -u webshop", "query -where topic=xwbe"):
            with self.subTest(command):
                self.suggestion("oklog " + command, OKLOG_STORE=node.api, OKLOG_TOKEN=admin)
                done = self.shell("oklog " + command, OKLOG_STORE=node.api, OKLOG_TOKEN=reader)
                self.assertEqual(done.returncode, 1, done)
                self.assertNotRegex(done.stderr, "Try:|-search|similar|escaped")


if __name__ == "__main__":
    unittest.main()
