"""Tests the warnings about rules that cannot work, and the lines that notifications quote."""
import json
import unittest

import oklog
from alerts.alerts_test import AlertCase


class Wording(AlertCase):
    def apply(self, node, rule, *flags):
        return oklog.run("config", "apply", "-", *flags, "-store", node.api, stdin=json.dumps({"alerts": [rule]}).encode())

    def test_a_grouping_field_that_no_matching_line_has_gets_a_warning(self):
        node = self.node(*oklog.QUICK).start()
        node.forward(b'{"msg":"failed","user":{"id":7},"http":{"statusCode":500},"took":3}\nfine region=eu\n', "-label", "team=a")
        oklog.until(lambda: node.lines("-c") == b"2\n", "the lines")

        def warning(fields, *condition, text="failed"):
            printed = self.alert(node, "add", "a", "-replace", "-q", text, "-by", fields, *(condition or ("-more-than", "9")))[1]
            return "".join(line for line in printed.splitlines() if "-by" in line)

        for typed, meant in (("Team", "team"), ("taem", "team"), ("teamname", "team"), ("user", "user.id"),
                             ("status_code", "http.statusCode"), ("team,tok", "took"), ("label.took", "took"),
                             ("servicename", "service_name")):
            with self.subTest(typed):
                self.assertRegex(warning(typed), f"none of the matching lines has .* similar name exists: {meant}$")
        for condition in (("-fewer-than", "1"), ("-calc", "p95(took)", "-above", "5")):
            self.assertRegex(warning("region", *condition), "for the field region$")
        for fields in ("team", "user.id,topic", "service_name", "_pattern"):
            self.assertEqual(warning(fields), "", fields)
        self.assertEqual(warning("taem", text="OutOfMemory"), "")
        planned = self.apply(node, {"name": "b", "by": "taem", "more-than": 9}, "-dry-run")
        self.assertIn(b"similar name exists: team", planned.stderr)

    def test_ambiguous_hours_are_refused_unless_the_rule_already_has_them(self):
        node = self.node(*oklog.QUICK).start()
        add = ("add", "a", "-more-than", "0", "-during")
        self.assertIn("either 14:00-18:00 or 14:00-06:00", " ".join(self.alert(node, *add, "Mon-Fri 2pm-6", code=2)[1].split()))
        rule = {"name": "a", "more-than": 5, "during": "Mon-Fri 2pm-6"}
        self.assertIn(b"is ambiguous", self.apply(node, rule, "-yes").stderr)
        self.alert(node, *add, "Mon-Fri 14:00-06:00")  # Earlier versions saved "2pm-6" in this form.
        self.alert(node, "mute", "a", "-for", "1h")
        self.alert(node, "pause", "a")
        self.assertEqual(self.apply(node, rule, "-yes").returncode, 0)
        self.assertRegex(self.alert(node, "list")[0], "more than 5 .*Mon-Fri 14:00-06:00")

    def test_the_text_quotes_a_wrapped_message_while_the_lines_key_keeps_the_line(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "a", "-q", "OutOfTea", "-more-than", "0", "-notify", hook.url)
        self.judged(node, "a")
        trace = 'cannot "pour"' + "\n\tat f" * 20 + "\n\tat OutOfTea" + "\n\tat f" * 20
        line = json.dumps({"agent": {"id": "x" * 400}, "message": trace})
        node.forward(line.encode() + b"\n")
        oklog.until(lambda: hook.calls, "the notification")
        body = hook.calls[0][1]
        self.assertRegex(body["text"], r'(?s)```\ncannot "pour"\n.*at OutOfTea\n```')
        self.assertEqual(body["lines"], [line[:300] + "…"])


if __name__ == "__main__":
    unittest.main()
