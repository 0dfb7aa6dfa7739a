"""Tests that `service` falls back to `service_name`, and that saved rules keep their meaning (rule K76)."""
# mypy: allow-untyped-calls
import glob
import json
import os
import unittest
import urllib.request

import oklog
from alerts.alerts_test import AlertCase

NGINX = "label.source=/var/log/nginx/error.log&label.oklog.service=nginx&label.oklog.added=oklog.service"
EARLIER = "only a field or label"


class ServiceField(AlertCase):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.push(NGINX, "ERROR refused\nservice=db ERROR slow\n")
        self.push("label.app=cart", "ERROR declined\n")
        oklog.until(lambda: self.n.lines("-c") == b"3\n", "the lines")

    def push(self, labels: str, text: str) -> None:
        urllib.request.urlopen(f"http://{self.n.api}/ingest/lines?{labels}", text.encode(), timeout=oklog.PATIENCE).close()

    def do(self, *words: str, stdin: str = "") -> str:
        done = oklog.run(*words, stdin=stdin.encode(), env={"OKLOG_STORE": self.n.api})
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return str((done.stdout + done.stderr).decode())

    def firing(self, name: str) -> set[str]:
        return {alert["by"] for alert in self.judged(self.n, name).get("alerts", []) if alert["state"] == "firing"}

    def test_comparisons_and_groupings_fall_back_but_tests_for_the_field_and_logql_do_not(self) -> None:
        self.assertEqual(self.n.lines("-search", "service:nginx"), b"ERROR refused\n")
        self.assertEqual(self.n.lines("-c", "-where", "service!=nginx"), b"2\n")
        self.assertEqual(sorted(self.n.lines("-top", "service").splitlines()), [b"cart\t1", b"db\t1", b"nginx\t1"])
        self.assertEqual(self.n.lines("-c", "-where", "!service"), b"2\n")
        self.assertEqual(self.n.get("/store/query?where=service%3Dnginx&label_rules=1")[2], b"")
        for selector, streams in (("service", 0), ("service_name", 1)):
            found = json.loads(self.n.get(f"/loki/api/v1/query_range?query=%7B{selector}%3D%22nginx%22%7D")[2])
            self.assertEqual(len(found["data"]["result"]), streams)

    def test_a_text_file_has_only_the_services_that_its_lines_name(self) -> None:
        path = self.private_file("app.log", "plain\nservice=a own\nservice_name=a stated\nservice=b other\n")
        self.assertEqual(oklog.run("query", "-where", "service=a", path).stdout, b"service=a own\nservice_name=a stated\n")
        self.assertEqual(oklog.run("query", "-where", "service!=a", path).stdout, b"plain\nservice=b other\n")
        self.assertEqual(oklog.run("query", "-c", "-search", "service=c OR service_name=c", path).stdout, b"0\n")

    def test_fields_and_hints_name_the_service_and_hide_internal_labels(self) -> None:
        self.assertRegex(self.do("fields"), r"(?m)^service\t100%\ttext\t.*nginx")
        self.assertNotIn("oklog.", self.do("fields"))
        self.assertIn("oklog.service\t", self.do("fields", "-internal"))
        for search in ("servce=nginx", "program=nginx", "service=ngnix", "nginx"):
            with self.subTest(search):
                self.assertEqual(json.loads(self.n.get(f"/store/why?search={search}")[2])["search"], "service=nginx")
        self.assertEqual(json.loads(self.n.get("/store/why?search=oklog.servce=nginx")[2])["search"], "oklog.service=nginx")

    def test_a_new_alert_fires_for_each_service_and_survives_a_pause_and_config_apply(self) -> None:
        printed = self.do("alert", "add", "errors", "-q", "ERROR", "-by", "service", "-more-than", "0")
        self.assertNotIn("warning", printed)
        saved = json.loads(self.n.get("/documents/alert/errors")[2])["document"]["question"]
        self.assertNotIn("label_rules", self.do("alert", "list"))
        self.do("alert", "pause", "errors")
        self.do("alert", "resume", "errors")
        changed = self.do("config", "export").replace("more-than: 0", "more-than: 0\n    over: 9m")
        self.do("config", "apply", "-", "-yes", stdin=changed)
        self.assertEqual(json.loads(self.n.get("/documents/alert/errors")[2])["document"]["question"], saved)
        oklog.until(lambda: self.firing("errors") == {"nginx", "db", "cart"}, "an alert for each service")

    def test_a_new_drop_rule_and_a_new_erasure_select_a_derived_service(self) -> None:
        self.do("drop", "add", "quiet", "-topic", "default", "-search", "service=cart", "-yes", "-anyway")
        self.do("erase", "-where", "service=nginx", "-yes")
        self.push("label.app=cart", "dropped\n")
        self.push("label.app=mail", "kept\n")
        oklog.until(lambda: self.n.lines("-q", "kept"), "the later lines")
        self.assertEqual(self.n.lines(), b"service=db ERROR slow\nERROR declined\nkept\n")

    def test_a_transfer_keeps_the_meaning_that_it_was_started_with(self) -> None:
        out, state = os.path.join(self.where, "out.log"), os.path.join(self.where, "state")

        def transfer() -> str:
            return self.do("transfer", "-state", state, "-where", "service=cart", "-to", "now", "file:" + out)

        self.assertIn("transferred 1 line", transfer())
        self.assertNotIn(EARLIER, transfer())
        os.remove(glob.glob(state + "/*/LABEL_RULES")[0])  # Version 0.7.0 did not write this file.
        self.push("label.app=cart", "derived\nservice=cart own\n")
        oklog.until(lambda: self.n.lines("-c") == b"5\n", "the later lines")
        self.assertIn(EARLIER, transfer())
        with open(out, encoding="utf-8") as sent:
            self.assertEqual(sent.read(), "ERROR declined\nservice=cart own\n")
        self.assertNotIn(b"declined", self.n.get("/store/query?where=service%3Dcart&label_rules=1")[2])


if __name__ == "__main__":
    unittest.main()
