"""Tests alerts on shares and working hours with three real nodes."""
import json
import tempfile
import time
import unittest

import oklog
from alerts.alerts_test import AlertCase


class SharesAndHours(AlertCase):
    def test_an_error_rate_fires_only_with_enough_lines_and_within_its_hours(self) -> None:
        nodes, hook = self.three("ingeststore", "ingeststore", "ingeststore"), self.hook()
        self.see(nodes, "alive", "alive", "alive")
        node = nodes[0]
        rule = ["add", "errors", "-calc", "percent(status>=500)", "-above", "5%", "-min-lines", "30", "-by", "app",
                "-over", "1m", "-delay", "1s", "-notify", hook.url]
        added = oklog.run("alert", *rule, "-store", node.api, env={"OKLOG_ZONE": "Nowhere", "OKLOG_DURING": "never"})
        self.assertEqual(added.returncode, 0, added.stderr)
        for each in nodes:
            each.forward(b"app=tiny status=500\napp=shop status=503\n" + b"app=shop status=200\n" * 9)
        oklog.until(lambda: hook.calls, "the error rate to fire")
        self.assertIn("app shop: 30 lines, percent(status>=500) is 10% (3 of 30), above 5%", hook.calls[0][1]["text"])

        later = time.gmtime(time.time() + 3 * 86400)
        hours = ["-replace", "-during", time.strftime("%a 8-20", later).lower(), "-zone"]
        self.assertIn("tzdata", self.alert(node, *rule, *hours, "Europe/Nowhere", code=2)[1])
        self.alert(node, *rule, "-zone", "UTC", code=2)
        self.alert(node, "list", "-during", "Mon", code=2)
        self.alert(node, *rule, *hours, "Europe/Berlin")
        oklog.until(lambda: len(hook.calls) > 1, "the alert to be resolved")
        self.assertEqual(hook.states("errors"), ["firing", "resolved"])
        self.assertIn("working hours ended", hook.calls[1][1]["text"])
        note = time.strftime("outside its hours until %Y-%m-%d 08:00 Europe/Berlin", later)
        oklog.until(lambda: note in self.alert(nodes[1], "list")[0], "the list to show the next start")
        self.alert(node, "test", "errors")

    def test_wrong_guesses_get_advice(self) -> None:
        node = self.node(*oklog.QUICK).start()
        for flags, advice in (("-more-than 5%", "-calc 'percent(CONDITION)' -above 5%"), ("-above 5%", "percent(status>=500)"),
                              ("-more-than 0 -hours 8-20", "-during"),
                              ("-calc percent(status=500,503) -above 5%", "regular expression"),
                              ("-where status>=500 -calc percent(status>=500) -above 5%", "always be 100%")):
            with self.subTest(flags):
                self.assertIn(advice, self.alert(node, "add", "errors", *flags.split(), code=2)[1])

    def test_a_mistake_in_the_condition_or_field_of_a_calculation_gets_a_warning(self) -> None:
        node = self.node(*oklog.QUICK).start()
        node.forward(b"app=shop status=503 duration=900ms\n" + b"app=shop status=200 duration=20ms\n" * 9)

        def warnings(calc: str, app: str = "shop") -> list[str]:
            limit = "5%" if calc.startswith("percent") else "5"
            added = self.alert(node, "add", "a", "-replace", "-where", f"app={app}", "-calc", calc, "-above", limit)[1]
            rules = {"alerts": [{"name": "b", "where": [f"app={app}"], "calc": calc, "above": limit}]}
            planned = oklog.run("config", "apply", "-", "-dry-run", "-store", node.api, stdin=json.dumps(rules).encode())
            self.assertEqual(planned.returncode, 4, planned.stderr)
            return [line for line in (added + planned.stderr.decode()).splitlines() if "warning" in line]

        for calc, correction in (("percent(duration>500)", "duration>500ms"), ("percent(stauts>=500)", "status>=500"),
                                 ("count(stauts>=500)", "status>=500"), ("percent(status=>500)", "use >="),
                                 ("percent(stauts=404)", "exists: status"), ("p95(duraton)", "exists: duration"),
                                 ("count(distinct user)", "has a value for the field user")):
            with self.subTest(calc):
                self.assertEqual([correction in line for line in warnings(calc)], [True, True])
        self.assertEqual(["this query" in line for line in warnings("percent(status>=500)", "shpo")], [True, True])
        for calc in ("percent(status>=500)", "percent(duration>5s)", "percent(status=500)", "p95(status)", "count",
                     "count(distinct topic)"):
            with self.subTest(calc):
                self.assertEqual(warnings(calc), [])
        extracted = ("-extract", r"duration=(?P<ms>\d+)", "-calc", "p95(ms)", "-above", "800")
        self.assertNotIn("warning", self.alert(node, "add", "c", *extracted)[1])
        self.assertNotIn("warning", self.alert(node, "add", "d", "-q", "rare", "-calc", "max(took)", "-above", "1")[1])
        without_query = json.dumps({"alerts": [{"name": "e", "calc": "p95(duraton)", "above": "5"}]}).encode()
        planned = oklog.run("config", "apply", "-", "-dry-run", "-store", node.api, stdin=without_query)
        self.assertIn(b"exists: duration", planned.stderr)

    def test_the_list_marks_a_quiet_rule_whose_field_is_missing(self) -> None:
        node = self.node(*oklog.QUICK).start()
        node.forward(b"took=2s\n")
        for name, field in (("right", "took"), ("wrong", "tok")):
            self.alert(node, "add", name, "-calc", f"p95({field})", "-above", "5s", "-over", "2m", "-delay", "0s")
        oklog.until(lambda: "has the fields required" in self.alert(node, "show", "wrong")[0], "the rule to be evaluated")
        rows = self.alert(node, "list")[0].splitlines()
        self.assertEqual([row.split()[0] for row in rows if "has a problem" in row], ["wrong"])

    def test_rule_files_set_export_and_remove_the_settings(self) -> None:
        node = self.node(*oklog.QUICK).start()

        def apply(text: str) -> int:
            with tempfile.NamedTemporaryFile("w", suffix=".yaml") as file:
                file.write(text)
                file.flush()
                return int(oklog.run("config", "apply", file.name, "-yes", "-store", node.api).returncode)

        plain = "alerts:\n  - name: slow\n    calc: p95(took)\n    above: 2s\n"
        full = plain + "    min-lines: 20\n    during: mon-fri 8-20\n    zone: Europe/Berlin\n"
        self.assertNotEqual(apply(full.replace("Berlin", "Nowhere")), 0)
        self.assertEqual(apply(full), 0)
        saved = json.loads(node.get("/documents/alert/slow")[2])
        self.assertEqual([saved["document"][key] for key in ("min_lines", "during", "zone")],
                         [20, ["Mon-Fri 08:00-20:00"], "Europe/Berlin"])
        for text in (full, oklog.run("config", "export", "-store", node.api).stdout.decode()):
            self.assertEqual(apply(text), 0)
            self.assertEqual(json.loads(node.get("/documents/alert/slow")[2])["version"], saved["version"])
        self.assertEqual(apply(plain), 0)
        document = json.loads(node.get("/documents/alert/slow")[2])["document"]
        self.assertFalse({"min_lines", "during", "zone"} & set(document))
        self.assertEqual(document["question"], "audit=no")


if __name__ == "__main__":
    unittest.main()
