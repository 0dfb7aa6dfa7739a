"""Tests the output and suggested commands of `oklog changes` on real nodes, and the findings sent to assistants and
alerts."""
import base64
import json
import os
import pathlib
import pty
import random
import re
import subprocess
import time
import unittest
from typing import Any, Iterator

import oklog
from alerts.alerts_test import AlertCase
from queries import mcp_test

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/changes.md"
AWKWARD = "O'Neil \"$(touch made)\", *\x1b[2J"
Lines = Iterator[tuple[int, dict[str, str]]]  # Yields the age in seconds and the fields of each line.
HISTORY = range(3 * 3600, 0, -4)


def checkout() -> Lines:
    """Yields lines in which a new error began 10 minutes ago and one customer became slow 20 minutes ago."""
    for ago in HISTORY:
        customer = (AWKWARD, "birch", "cedar", "delta", "ember")[ago // 4 % 5]
        took = 4000 if customer == AWKWARD and ago <= 1200 else 40
        yield ago, {"level": "info", "msg": "quote computed", "customer": customer, "took": f"{took + ago % 7}ms"}
        if ago <= 600:
            yield ago, {"level": "error", "msg": "pool is empty", "shift": "early" if ago % 8 else "late"}


def steady(error: str = "", until: int = 0) -> Lines:
    for ago in HISTORY:
        if ago > until:
            yield ago, {"level": "info", "msg": "job done"}
        if error and 1300 < ago <= 1600:
            yield ago, {"level": "error", "msg": error}


def busy(now: float) -> Iterator[str]:
    """Yields over a million lines.

    A warning that used to appear once a minute became frequent 10 minutes ago, and one of 20 customers became slow 20
    minutes ago."""
    chance = random.Random(1)
    for ago in range(3 * 3600 + 120, 0, -1):
        stamp = time.strftime("time=%Y-%m-%dT%H:%M:%SZ", time.gmtime(now - ago))
        for customer in chance.choices(range(20), k=100):
            took = chance.lognormvariate(6 if customer == 7 and ago <= 1200 else 3.5, 0.4)
            yield f'{stamp} level=info msg="quote computed" customer=c{customer} took={took:.0f}ms'
        if ago % 60 == 0 or ago <= 600:
            yield f'{stamp} level=warn msg="pool is low"'
        if ago % 7 == 0:
            yield f'{stamp} level=warn msg="token is old"'


class Changes(AlertCase, mcp_test.Case):
    def begin(self, count: int = 3) -> None:
        access = self.private_file("access")
        self.tokens = {who: self.make_token(access, who, "-may", may, "-topics", topics)
                       for who, may, topics in (("ops", "admin", "*"), ("shop", "alert", "shop"), ("agent", "write", "*"))}
        keyring = self.private_file("keyring", base64.b64encode(os.urandom(32)).decode())
        self.cluster = self.three(*["ingeststore"] * count, flags=("-access", access, "-cluster.keyring", keyring))
        self.n = self.cluster[0]
        oklog.until(lambda: self.shell("oklog members").stdout.count("alive") == count, "the cluster")
        now = time.time()
        streams = (("shop", "checkout", checkout()), ("shop", "mailer", steady(until=900)), ("shop", "search", steady()),
                   ("bank", "checkout", steady("vault is open")))
        for i, (topic, service, lines) in enumerate(streams):
            texts = [json.dumps({"time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(now - ago)), **fields})
                     for ago, fields in lines]
            self.push(self.cluster[i % count], topic, texts, self.tokens["ops"], f"label.app={service}")
        oklog.until(lambda: all(n.queue_is_empty() for n in self.cluster), "the stores")

    def settings(self, who: str) -> Any:
        path = os.path.dirname(os.path.abspath(oklog.BIN)) + os.pathsep + os.environ["PATH"]
        return oklog.environment({"PATH": path, "OKLOG_TOKEN": self.tokens[who], "OKLOG_STORE": self.n.api})

    def shell(self, command: str, who: str = "ops", codes: tuple[int, ...] = (0,)) -> "subprocess.CompletedProcess[str]":
        done = subprocess.run(command, shell=True, cwd=self.where, env=self.settings(who), capture_output=True, text=True,
                              timeout=oklog.PATIENCE, check=False)
        self.assertIn(done.returncode, codes, f"{command}: {done.stdout}{done.stderr}")
        return done

    def findings(self, flags: str = "", who: str = "shop") -> dict[str, Any]:
        """Returns the findings, including their symptoms, keyed by kind."""
        top = json.loads(self.shell("oklog changes -json " + flags, who).stdout)["findings"]
        return {f["kind"]: f for one in reversed(top) for f in (*one["symptoms"], one)}

    def test_the_command_suggested_for_a_finding_prints_the_same_lines_even_after_new_lines_arrive(self) -> None:
        self.begin()
        found = self.findings(f"-store {self.cluster[1].api}")
        late = self.findings("-i -not -x 'shift=LATE OR quote'")["new"]
        self.push(self.n, "shop", ['{"level":"error","msg":"pool is empty"}'], self.tokens["ops"], "label.app=checkout")
        self.assertEqual((found["slower"]["value"], found["silent"]["service"]), (AWKWARD, "mailer"))
        for finding, lines, word in ((found["new"], 150, "pool is empty"), (found["slower"], 60, "O'Neil"), (late, 75, "late")):
            shown = self.shell(finding["command"], "shop").stdout.splitlines()
            self.assertEqual((len(shown), sum(word in line for line in shown)), (finding["lines"],) * 2, finding)
            self.assertEqual(len(shown), lines)
        self.assertIn("job done", self.shell(found["silent"]["command"], "shop").stdout)
        self.assertTrue(found["new"]["command"].endswith(" -store " + self.cluster[1].api))
        self.assertFalse(os.path.exists(os.path.join(self.where, "made")))

    def test_the_changes_command_reports_exact_counts_even_with_a_million_lines(self) -> None:
        node = self.three("ingeststore")[0]
        end = time.time() // 60 * 60
        # Shift the lines by 10 s, so that only 10 of the frequent warnings fall in the first minute of the increase.
        lines = list(busy(end - 10))
        for i in range(0, len(lines), 50_000):
            self.push(node, "shop", lines[i:i + 50_000], labels="label.app=checkout")
        oklog.until(node.queue_is_empty, "the store")
        to = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(end))
        top = json.loads(oklog.run("changes", "-json", "-to", to, "-store", node.api).stdout)["findings"]
        more, slower = sorted((f for one in top for f in (one, *one["symptoms"])), key=lambda f: f["kind"])
        self.assertEqual((slower["kind"], slower["value"]), ("slower", "c7"))
        self.assertIn("pool is low", more["example"])
        self.assertEqual(more["lines"], 600)
        self.assertAlmostEqual(more["usual_count"], 1, delta=0.02, msg="an estimate would be higher")

    def test_the_text_output_and_exit_codes_are_correct_and_the_examples_in_the_manual_work(self) -> None:
        self.begin(1)
        text = self.shell("oklog changes", "shop").stdout
        self.assertRegex(text, r"(?m)^\d checkout: a new error since .*; 150 lines, usually none\n  example +pool is empty")
        self.assertNotRegex(text, r"\x1b|\bcause|█|" + self.tokens["shop"])
        self.assertEqual(self.shell("oklog changes app=search", codes=(1,)).stdout, "Nothing stands out.\n")
        self.assertEqual(self.shell("oklog changes -to 40m", codes=(1,)).stdout, "Nothing stands out.\n")
        self.assertEqual(self.shell("oklog changes -against 7d", codes=(1,)).stdout,
                         "There is too little history to compare with.\n")
        for wrong, said in (("-against 2d", "before, 1d or 7d"), ("-o csv", "text or json"), ("-from 2d -against 1d", "itself")):
            self.assertIn(said, self.shell("oklog changes " + wrong, codes=(2,)).stderr)
        for command in re.findall("^oklog .*", PAGE.read_text(encoding="utf-8"), re.M):
            self.shell(command.replace("https://chat.example/hook", self.hook().url), codes=(1 if "1d" in command else 0,))
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        self.addCleanup(os.close, theirs)
        subprocess.run([oklog.BIN, "changes", "app=mailer"], stdout=theirs, env=self.settings("ops"), check=True)
        screen = b""
        while b"Compared" not in screen:
            screen += os.read(ours, 4096)
        self.assertRegex(screen.decode(), "over time .*█.*·····")

    def test_a_new_error_that_is_not_a_finding_is_still_shown_by_the_command_the_mcp_tool_and_alerts(self) -> None:
        self.begin(1)
        frames = "\n\tat shop.Ledger.post(Ledger.java:1)" * 400  # The root cause lies beyond the size limit for examples.
        trace = f"Posting failed\njava.lang.IllegalStateException: closed{frames}\nCaused by: java.io.IOException: disk full"
        errors = ((9000, "bad currency"), (5000, "bad date"), (60, trace))
        lines = [*steady(), *((ago, {"level": "error", "msg": text}) for ago, text in errors)]
        texts = [json.dumps({"time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - ago)), **fields})
                 for ago, fields in lines]
        self.push(self.n, "shop", texts, self.tokens["ops"], "label.app=ledger")
        oklog.until(self.n.queue_is_empty, "the store")
        summary = "Posting failed ← IllegalStateException: closed ← IOException: disk full"
        verdict, _, heading, row, command = self.shell("oklog changes app=ledger", codes=(1,)).stdout.splitlines()
        self.assertEqual((verdict, heading), ("There are no significant changes, but some errors are new.", "New errors:"))
        self.assertTrue(row.startswith(f"- ledger: {summary} (1 line since "), row)
        self.assertEqual(self.shell(command + " -c").stdout.strip(), "1")
        self.assertIn(f"Other new errors:\n- ledger: {summary}", self.shell("oklog changes").stdout)
        self.assertIn(summary, mcp_test.data_in(self.call(self.n, "find_changes", {"from": "now-30m"}, self.tokens["shop"])))
        hook = self.hook()
        self.shell(f"oklog alert add posting -q Posting -more-than 0 -changes -notify {hook.url}")
        oklog.until(lambda: hook.calls, "the notification")
        self.assertIn(f"A new error in ledger: {summary}", hook.calls[0][1]["changes"][0])

    def test_the_changes_command_accounts_for_permissions_and_erased_or_dropped_lines_and_nodes_that_are_down(self) -> None:
        self.begin()
        self.assertIn("vault", self.shell("oklog changes -o json").stdout)
        self.assertNotRegex(self.shell("oklog changes -o json", "shop").stdout, "vault|bank")
        self.shell("oklog changes", "agent", codes=(2,))
        self.shell("oklog erase -topic bank -q vault -yes")
        self.assertNotIn("vault", self.shell("oklog changes -o json").stdout)
        self.shell("oklog drop add chatter -topic shop -search healthz -yes")
        oklog.until(lambda: "the drop rule chatter" in self.shell("oklog changes").stderr, "the note")
        self.cluster[2].kill()
        after_one = self.shell("oklog changes", codes=(0, 3))
        self.assertIn("checkout: a new error", after_one.stdout)
        self.assertIn(self.cluster[2].api, after_one.stderr)
        self.cluster[1].kill()
        self.assertIn("the result is partial", self.shell("oklog changes", codes=(3,)).stderr)
        self.shell("oklog changes -allow-partial", codes=(0, 1))

    def test_an_alert_notification_lists_only_the_changes_found_in_the_service_and_topics_of_that_alert(self) -> None:
        self.begin()
        hook = self.hook()
        self.shell(f"oklog alert allow chat -topic shop -notify {hook.url}")
        self.shell("oklog alert add told -q pool -more-than 3 -notify chat -changes", "shop")
        self.shell("oklog alert add plain -q pool -more-than 3 -notify chat", "shop")
        oklog.until(lambda: len(hook.calls) >= 2, "the messages")
        messages = {body["name"]: body for _, body in hook.calls}
        self.assertNotIn("changes", messages["plain"])
        self.assertRegex(messages["told"]["text"], r"(?s)What changed:\n```\ncheckout: a new error since .*slower for customer")
        self.assertNotRegex(json.dumps(messages["told"]), "vault|mailer")

    def test_extracting_a_field_named_topic_does_not_make_an_alert_read_another_topic(self) -> None:
        self.begin()
        hook = self.hook()
        self.shell(f"oklog alert allow chat -topic shop -notify {hook.url}")
        self.shell(r"oklog alert add lag -q lagging -extract 'topic (?P<topic>\w+) is lagging by (?P<n>\d+)' -where 'n>100' "
                   "-more-than 0 -changes -notify chat", "shop")
        self.push(self.n, "shop", ["the consumer of topic bank is lagging by 500"], self.tokens["ops"], "label.app=checkout")
        oklog.until(lambda: hook.calls, "the notification")
        self.assertNotIn("vault", json.dumps(hook.calls[0][1]))
        self.assertIn("checkout: a new error", hook.calls[0][1]["text"])

    def test_the_mcp_tools_report_recent_changes_and_list_the_services_that_log_each_pattern(self) -> None:
        self.begin()
        token = self.tokens["shop"]
        text = self.call(self.n, "find_changes", {"from": "now-30m"}, token)
        self.assertNotRegex(mcp_test.outside_marks(text), "checkout|Neil")
        self.assertNotIn("vault", text)
        its_lines = re.findall(r"slower for customer.*?its lines: ([^\n]*)", mcp_test.data_in(text), re.S)[0]
        shown = self.call(self.n, "search_lines", {**json.loads(its_lines), "limit": 200}, token)
        self.assertEqual(shown.count("quote computed"), self.findings()["slower"]["lines"])
        tool, arguments = mcp_test.SUGGESTION.findall(text)[0]
        self.call(self.n, tool, json.loads(arguments), token)
        for node in self.cluster:
            patterns = self.call(node, "find_patterns", {"from": "now-4h"}, token)
            self.assertIn('service_name="search","mailer"\n  pattern: job done', patterns)
            for pattern in json.loads(self.shell(f"oklog patterns -from 4h -o json -store {node.api}").stdout)["patterns"]:
                self.assertEqual(sum(service["lines"] for service in pattern["services"]), pattern["lines"])


if __name__ == "__main__":
    unittest.main()
