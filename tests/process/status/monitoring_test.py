"""Tests the packaged dashboard and alert rules against a real Prometheus server, where every expression must return
data."""
import json
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest
import urllib.parse
import urllib.request

import oklog
import s3_servers
from cluster import ClusterCase
from status.status_losses_test import cut_labels, restart_with

TOP = pathlib.Path(__file__).resolve().parents[3]
PARTS = TOP / "scripts/package.d/monitoring"


def dashboard_expressions() -> list[str]:
    dashboard = json.loads((PARTS / "dashboard.json").read_text(encoding="utf-8"))
    return [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]


def alert_expressions() -> list[str]:
    """Returns the alert expressions, rewritten to yield 0 or 1 so that they also return data for a healthy node."""
    expressions = re.findall(r"^ +expr: (.+)$", (PARTS / "alerts.yml").read_text(encoding="utf-8"), re.M)
    return [re.sub(r" (==|<|>=?) ", r" \1 bool ", e).replace(" and ", " * ") for e in expressions]


class Rules(unittest.TestCase):
    def test_prometheus_accepts_the_alert_rules(self) -> None:
        if shutil.which("promtool") is None:
            self.skipTest("promtool is not installed")
        done = subprocess.run(["promtool", "check", "rules", str(PARTS / "alerts.yml")], capture_output=True, text=True,
                              timeout=oklog.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_prometheus_alert_for_a_down_node_fires_only_for_oklog_targets_whatever_their_job_name(self) -> None:
        if shutil.which("promtool") is None:
            self.skipTest("promtool is not installed")
        series = [("up", "node", "1x9 0x20"), ("oklog_cluster_size", "node", "3x9 _x20"),
                  ("up", "agent", "1x9 0x20"), ("oklog_forward_lines_total", "agent", "5x9 _x20"), ("up", "web", "0x30")]
        labels = {"instance": "node", "job": "logs", "severity": "critical"}
        told = {"summary": "A node is down", "description": "node is not responding. Restart the node."}
        test = {"rule_files": [str(PARTS / "alerts.yml")], "evaluation_interval": "1m", "tests": [{
            "interval": "1m",
            "input_series": [{"series": f'{name}{{job="logs",instance="{of}"}}', "values": values}
                             for name, of, values in series],
            "alert_rule_test": [{"eval_time": "5m", "alertname": "OklogDown", "exp_alerts": []},
                                {"eval_time": "15m", "alertname": "OklogDown",
                                 "exp_alerts": [{"exp_labels": labels, "exp_annotations": told}]}]}]}
        with tempfile.NamedTemporaryFile("w", suffix=".yml", encoding="utf-8") as file:
            json.dump(test, file)
            file.flush()
            done = subprocess.run(["promtool", "test", "rules", file.name], capture_output=True, text=True,
                                  timeout=oklog.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_each_alert_names_a_runbook(self) -> None:
        headings = re.findall(r"^#+ (.+)$", (TOP / "docs/operating.md").read_text(encoding="utf-8"), re.M)
        summaries = re.findall(r"^ +summary: (.+)$", (PARTS / "alerts.yml").read_text(encoding="utf-8"), re.M)
        self.assertGreater(len(summaries), 10)
        self.assertEqual(set(summaries) - set(headings), set())

    def test_each_metric_is_documented_in_the_reference(self) -> None:
        reference = (TOP / "docs/reference/metrics.md").read_text(encoding="utf-8")
        described = set(re.findall(r"(?:^\*|Also) `(\w+)`", reference, re.M))
        used = set(re.findall(r"\boklog_[a-z_]+\b", " ".join(dashboard_expressions() + alert_expressions())))
        self.assertGreater(len(used), 20)
        self.assertEqual({re.sub("_(bucket|count|sum)$", "", name) for name in used} - described, set())


class Agreement(oklog.Case):
    def assert_pages(self, metrics: str, *alerts: str) -> None:
        """Checks which critical and warning alerts fire if a node exports these metrics for 13 hours."""
        samples = re.findall(r"^(oklog_\w+)(?:\{(.*)\})? (\S+)$", metrics, re.M)
        series = [{"series": f'{name}{{instance="n1",{labels}}}', "values": f"{value}+0x200"} for name, labels, value in samples
                  if name in (PARTS / "alerts.yml").read_text(encoding="utf-8")]
        test = {"rule_files": [str(PARTS / "alerts.yml")], "evaluation_interval": "4m", "tests": [{
            "interval": "4m", "input_series": series,
            "promql_expr_test": [{"expr": 'group by (alertname) (ALERTS{severity!="info",alertstate="firing"})',
                                  "eval_time": "13h",
                                  "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in alerts]}]}]}
        done = subprocess.run(["promtool", "test", "rules", self.private_file("test.yml", json.dumps(test))],
                              capture_output=True, text=True, timeout=oklog.PATIENCE, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_rules_page_exactly_while_the_verdict_is_a_problem(self) -> None:
        if shutil.which("promtool") is None:
            self.skipTest("promtool is not installed")
        node = restart_with(self.node().start(), cut_labels("web1"))

        def metrics_at(exit_code: int) -> str:
            oklog.until(lambda: oklog.run("status", "-store", node.api).returncode == exit_code, "the verdict")
            return str(node.get("/metrics")[2].decode())

        self.assert_pages(metrics_at(0))
        self.assertEqual(node.request("POST", "/-/drain")[0], 200)
        self.assert_pages(metrics_at(1), "OklogNeedsAttention")
        self.assertEqual(node.request("POST", "/-/drain?cancel=1")[0], 200)
        self.assert_pages(metrics_at(0))
        # None of these is a problem by itself.
        self.assert_pages('oklog_agents{state="lost"} 1\noklog_bucket_waiting_partitions 2\noklog_standing_behind_seconds 900\n')


class Monitoring(ClusterCase):
    def setUp(self) -> None:
        if shutil.which("prometheus") is None:
            self.skipTest("prometheus is not installed")
        super().setUp()

    def start_prometheus(self, targets: list[str]) -> str:
        config = pathlib.Path(self.where, "prometheus.yml")
        config.write_text(json.dumps({
            "global": {"scrape_interval": "500ms"}, "rule_files": [str(PARTS / "alerts.yml")],
            "scrape_configs": [{"job_name": "oklog", "static_configs": [{"targets": targets}]}]}), encoding="utf-8")
        address = oklog.free_address()
        with open(pathlib.Path(self.where, "prometheus.log"), "wb") as log:
            server = subprocess.Popen(
                ["prometheus", f"--config.file={config}", f"--storage.tsdb.path={self.where}/tsdb",
                 f"--web.listen-address={address}"], stdout=log, stderr=log)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        return address

    def data_of(self, prometheus: str, expression: str) -> list[object]:
        url = f"http://{prometheus}/api/v1/query?" + urllib.parse.urlencode({"query": expression})
        try:
            with urllib.request.urlopen(url, timeout=oklog.PATIENCE) as answer:
                found: list[object] = json.load(answer)["data"]["result"]
                return found
        except OSError:  # Prometheus is still starting.
            return []

    def test_every_promql_expression_in_the_dashboard_and_the_alert_rules_returns_data(self) -> None:
        certificates = self.where + "/certificates"
        self.assertEqual(oklog.run("tls", certificates, "localhost").returncode, 0)
        pair = ("-tls.cert", certificates + "/localhost.crt", "-tls.key", certificates + "/localhost.key")
        bucket = s3_servers.S3rver(self.where + "/s3").start()
        self.addCleanup(bucket.stop)
        node = self.node(*oklog.QUICK, *pair, *bucket.node_flags(), env=bucket.env()).start()
        added = oklog.run("standing", "add", "tea", "-store", node.api, "-q", "tea", f"file:{self.where}/tea.log")
        self.assertEqual(added.returncode, 0, added.stderr)
        prometheus = self.start_prometheus([node.api])
        wanted = {*dashboard_expressions(), *alert_expressions()}
        self.assertGreater(len(wanted), 25)
        end = time.monotonic() + oklog.PATIENCE
        while wanted and time.monotonic() < end:
            oklog.send(node.fast, b"GET /tea 200\n")
            node.query("tea")
            wanted = {e for e in wanted if not self.data_of(prometheus, e)}
        self.assertEqual(wanted, set())


if __name__ == "__main__":
    unittest.main()
