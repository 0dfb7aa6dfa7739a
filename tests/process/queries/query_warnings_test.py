"""Checks that saved rules, the HTTP API and MCP get the same warnings as a query."""
import json
import unittest
import urllib.request

import oklog

MISTAKE = "timeout or refused"
CORRECT = "timeout OR refused"
RULES = """alerts:
  - name: disk
    more-than: 0
    q: %s
      disk is full
"""


class QueryWarnings(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.n.forward(b'{"status":502,"msg":"slow"}\n')

    def stderr_of(self, *args, code=0):
        done = oklog.run(*args, "-store", self.n.api)
        self.assertEqual(done.returncode, code, (args, done.stderr))
        return done.stderr.decode()

    def json_of(self, method, path, body=None):
        request = urllib.request.Request("http://%s:%d" % oklog.place(self.n.api) + path, body and json.dumps(body).encode(),
                                         {"Content-Type": "application/json", "If-None-Match": "*"}, method=method)
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as response:
            return json.load(response)

    def test_every_command_warns_about_a_lower_case_operator_and_keeps_its_exit_code(self):
        out = "file:" + self.private_file("out.log")
        for command in (("alert", "add", "net", "-more-than", "0", "-replace"), ("drop", "add", "net", "-dry-run"),
                        ("standing", "add", "net", "http://" + "%s:%d/none" % oklog.place(self.n.api), "-replace"),
                        ("transfer", out, "-to", "now", "-state", "none"), ("erase", "-dry-run"), ("query", "-from", "1h")):
            with self.subTest(command[0]):
                correct = oklog.run(*command, "-search", CORRECT, "-store", self.n.api)
                self.assertNotIn(b"Did you mean", correct.stderr)
                stderr = self.stderr_of(*command, "-search", MISTAKE, code=correct.returncode)
                self.assertEqual(stderr.count(f"Did you mean '{CORRECT}'?"), 1, stderr)

    def test_a_script_is_told_that_its_query_can_never_match(self):
        path = self.private_file("app.log", "slow\nfast\n")
        for flags, warning in ((("-search", "slow", "-invert"), b"-invert without -q"),
                               (("-q", "slow", "-not", "slow"), b"contradicts")):
            done = oklog.run("query", *flags, "-files", path)
            self.assertEqual((done.returncode, done.stderr.count(warning)), (1, 1), done.stderr)

    def test_a_mute_warns_about_a_value_that_ends_with_a_carriage_return(self):
        self.stderr_of("alert", "add", "net", "-q", "timeout", "-more-than", "0", "-by", "host")
        self.assertIn("ends with a line break", self.stderr_of("alert", "mute", "net", "-only", "web1\r", "-for", "1h"))

    def test_config_apply_names_the_line_of_a_block_value_even_if_the_rule_is_unchanged(self):
        path = self.private_file("rules.yaml", RULES % ">")
        for flag, code in (("-dry-run", 4), ("-yes", 0), ("-dry-run", 0)):
            self.assertRegex(self.stderr_of("config", "apply", path, flag, code=code),
                             r"rules.yaml:4: alert disk: q: .* ends with a line break")
        self.assertEqual(self.stderr_of("config", "apply", self.private_file("good.yaml", RULES % ">-"), "-yes"), "")

    def test_config_apply_reports_conditions_that_yaml_has_joined_or_split(self):
        def apply(where):
            path = self.private_file("rules.yaml", f"alerts:\n  - name: bad\n    more-than: 0\n    where: {where}\n")
            done = oklog.run("config", "apply", path, "-dry-run", "-store", self.n.api)
            self.assertEqual(done.returncode, 4, done)
            return done.stdout.decode(), done.stderr.decode()

        preview, warning = apply("|-\n      status=502\n      msg=slow")
        self.assertIn(r'+ where: "status=502\nmsg=slow"', preview)
        self.assertIn("use a YAML list", warning)
        for values in ("status=500,502", "level=warn,error", "method=GET,POST"):
            self.assertRegex(apply(f"[{values}]")[1], "rules.yaml:4: .* is treated as the name of a field")
        self.assertEqual(apply("[status=502, msg]")[1], "")

    def test_a_misspelled_field_is_reported_but_a_value_that_has_not_occurred_yet_is_not(self):
        add = ("alert", "add", "bad", "-more-than", "0", "-replace", "-where")
        self.assertIn("There are matches for -search status=502", self.stderr_of(*add, "stauts=502"))
        self.assertEqual(self.stderr_of(*add, "status=503"), "")
        self.assertIn("would find matches. Add -i, or `i: true` in YAML\n", self.stderr_of(*add[:-1], "-q", "SLOW"))
        path = self.private_file("rules.yaml", "alerts:\n  - {name: typo, more-than: 0, where: stauts=502}\n")
        self.assertIn("status=502", self.stderr_of("config", "apply", path, "-dry-run", code=4))

    def test_a_misspelled_topic_or_value_and_escaped_text_are_reported_but_the_opposite_of_a_value_is_not(self):
        self.n.forward(b'{"service":"checkout","state":"healthy","user":"M\\u00fcller"}\n', "-topic", "web")
        add = ("alert", "add", "bad", "-more-than", "0", "-replace")
        for flag, value, meant in (("-topic", "wbe", "topic=web"), ("-where", "service=chekout", "service=checkout"),
                                   ("-q", "Müller", "Müller")):
            oklog.until(lambda: "-search " + meant in self.stderr_of(*add, flag, value), "a warning about " + value)
        self.assertEqual(self.stderr_of(*add, "-where", "state=unhealthy"), "")
        self.assertEqual(self.stderr_of(*add, "-topic", "wiz"), "")
        oklog.until(lambda: "-topic web" in self.stderr_of("query", "-topic", "wbe", code=1), "a suggestion")

    def test_no_regular_expression_that_matches_every_line_is_suggested(self):
        for text in ("| ERROR |", "|ERROR|", "ERROR|"):
            self.assertEqual(self.stderr_of("alert", "add", "bars", "-more-than", "0", "-replace", "-q", text), "")
            for query in ((text,), ("-where", "msg=" + text)):
                self.assertNotRegex(self.stderr_of("query", *query, code=1), "Try:|-regex")
        oklog.until(lambda: "-search '/slow|zebra/'" in self.stderr_of("query", "slow|zebra", code=1), "a suggestion")

    def test_the_http_api_and_mcp_return_the_warnings(self):
        question = "search=timeout+or+refused"
        for response in (self.json_of("GET", "/store/search?" + question), self.json_of("GET", "/-/drop/plan?" + question),
                         self.json_of("PUT", "/documents/alert/net", {"question": question, "over": "5m", "more_than": 0})):
            self.assertEqual([w["code"] for w in response["warnings"]], ["foreign_syntax"])
        self.assertNotIn("warnings", self.json_of("GET", "/store/search?search=timeout"))
        call = {"name": "count_lines", "arguments": {"search": MISTAKE}}
        result = self.json_of("POST", "/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call})
        self.assertIn(CORRECT, result["result"]["content"][0]["text"])


if __name__ == "__main__":
    unittest.main()
