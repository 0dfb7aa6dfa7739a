"""Tests that the packaged log dashboards have the fields that Grafana requires, and that all their queries return
data."""
import json
import os
import pathlib
import re
import time
import unittest
import urllib.parse
import urllib.request

import cluster
import oklog

PARTS = pathlib.Path(__file__).resolve().parents[3] / "scripts/package.d/grafana"
BOARDS = {path.stem: json.loads(path.read_text(encoding="utf-8")) for path in sorted(PARTS.glob("dashboards/oklog/*.json"))}
HOUR = 3600

SHOP = [json.dumps({"level": level, "msg": message, "duration": duration}) for level, message, duration in [
    ("info", "order placed", "10ms"), ("info", "order placed", "30ms"), ("warn", "slow card", "1.5s"),
    ("error", "card declined", "20ms")]] + ['level=error msg="card declined" duration=soon', "a line without fields"]
WEB = ['10.0.0.1 - - [05/Mar/2026:10:00:00 +0000] "GET /tea?cup=1 HTTP/1.1" 200 1000 "https://example.org/" "Firefox/140"',
       '10.0.0.1 - ann [05/Mar/2026:10:00:01 +0000] "GET /tea?cup=2 HTTP/2.0" 304 - "-" "Firefox/140"',
       '10.0.0.2 - - [05/Mar/2026:10:00:02 +0000] "GET /coffee HTTP/1.1" 404 150 "-" "curl/8.5"',
       '10.0.0.3 - - [05/Mar/2026:10:00:03 +0000] "POST /pay HTTP/1.1" 502 50',
       "upstream sent no valid HTTP/1.0 header"]


def settings(path):
    """Returns all keys and values of a provisioning file, ignoring how they are nested."""
    return dict(re.findall(r"^[ -]*(\w+): *(.*)$", (PARTS / path).read_text(encoding="utf-8"), re.M))


class Files(unittest.TestCase):
    def test_the_provisioning_files_have_the_fields_that_grafana_requires(self):
        source, provider = settings("datasources/oklog.yaml"), settings("dashboards/oklog.yaml")
        self.assertLessEqual({"apiVersion": "1", "datasources": "", "name": "oklog", "uid": "oklog", "type": "loki",
                              "access": "proxy", "url": "http://localhost:7650"}.items(), source.items())
        self.assertLessEqual({"apiVersion": "1", "providers": "", "name": "oklog", "type": "file", "options": "",
                              "path": "/etc/grafana/provisioning/dashboards/oklog"}.items(), provider.items())

    def test_dashboards_have_the_fields_that_grafana_requires(self):
        self.assertEqual([board["uid"] for board in BOARDS.values()], ["oklog-access", "oklog-cluster", "oklog-service"])
        for board in BOARDS.values():
            self.assertLessEqual({"title", "schemaVersion", "editable", "graphTooltip", "time"}, board.keys())
            self.assertNotIn("id", board)
            source, *variables = board["templating"]["list"]
            self.assertEqual((source["type"], source["query"], source["current"]["value"]), ("datasource", "loki", "oklog"))
            chosen = {"type": "loki", "uid": "${%s}" % source["name"]}
            for variable in variables:
                self.assertLessEqual({"type", "name", "query"}, variable.keys())
                if variable["type"] == "query":
                    self.assertEqual((variable["datasource"], variable["query"]["type"]), (chosen, 1))
            self.assertEqual(len({panel["id"] for panel in board["panels"]}), len(board["panels"]))
            for panel in board["panels"]:
                self.assertLessEqual({"type", "title", "gridPos", "options"}, panel.keys())
                self.assertEqual(panel["fieldConfig"].keys(), {"defaults", "overrides"})
                self.assertEqual([t["refId"] for t in panel["targets"]], list("ABC"[:len(panel["targets"])]))
                for holder in (panel, *panel["targets"]):
                    self.assertEqual(holder["datasource"], chosen)

    def test_panels_fill_the_grid_without_overlapping(self):
        for name, board in BOARDS.items():
            places = [panel["gridPos"] for panel in board["panels"]]
            taken = sorted((p["y"] + y, p["x"] + x) for p in places for y in range(p["h"]) for x in range(p["w"]))
            self.assertEqual(taken, [(y, x) for y in range(taken[-1][0] + 1) for x in range(24)], name)


class Viewer:
    """Sends the requests that Grafana would send to show a dashboard for the hour before `end`, with the chosen
    variables."""

    def __init__(self, node, board, end, **chosen):
        self.node, self.board, self.end = node, BOARDS[board], end
        self.range = {"start": (end - HOUR) * 10**9, "end": end * 10**9}
        self.texts = {"__range": f"{HOUR}s", "__auto": "30s"}
        self.options = {}
        self.warnings = None  # If this is a list, it collects the warnings. Otherwise, they fail the test.
        for variable in self.board["templating"]["list"][1:]:
            self.texts[variable["name"]] = self.text_of(variable, chosen.get(variable["name"]))

    def ask(self, path, **parameters):
        status, _, body = self.node.get(f"/loki/api/v1/{path}?{urllib.parse.urlencode(parameters)}")
        assert status == 200, (parameters, body)
        answer = json.loads(body)
        if answer.get("warnings"):
            assert self.warnings is not None, (parameters, answer["warnings"])
            self.warnings += answer["warnings"]
        return answer.get("data", [])

    def filled(self, query):
        return re.sub(r"\$(\w+)", lambda name: self.texts[name.group(1)], query)

    def text_of(self, variable, chosen):
        if variable["type"] == "textbox":
            return chosen or variable["current"]["value"]
        stream = {"query": self.filled(variable["query"]["stream"])} if variable["query"]["stream"] else {}
        options = self.options[variable["name"]] = self.ask(f"label/{variable['query']['label']}/values", **stream, **self.range)
        assert options and set(chosen or []) <= set(options), (variable["name"], options)
        if variable["includeAll"] and not chosen:
            return variable["allValue"]
        return "|".join(re.sub(r"[$^*{}\[\]+?.()|]", r"\\\\\g<0>", value) for value in chosen or options[:1])

    def result(self, target):
        query = self.filled(target["expr"])
        if target["queryType"] == "instant":
            return self.ask("query", query=query, time=self.range["end"])["result"]
        return self.ask("query_range", query=query, step="30000ms", limit=1000, **self.range)["result"]

    def empty_panels(self):
        """Returns the titles of panels without data. A stat panel that falls back to 0 counts as empty."""
        def has_data(series):
            return "value" not in series or float(series["value"][1]) > 0
        return [panel["title"] for panel in self.board["panels"]
                if not all(any(map(has_data, self.result(target))) for target in panel["targets"])]

    def warnings_on(self, panel):
        """Returns the warnings that Grafana shows on the panel. It drops the warnings of instant queries."""
        self.warnings = []
        for target in panel["targets"]:
            if target["queryType"] == "range":
                assert self.result(target), "a warning needs a series to which Grafana can attach it"
        return self.warnings

    def shown(self, title):
        """Returns the values of a stat or table panel, keyed by their label values."""
        (panel,) = [panel for panel in self.board["panels"] if panel["title"] == title]
        return {" ".join(s["metric"].values()): float(s["value"][1]) for s in self.result(panel["targets"][0])}


class WithLines(oklog.Case):
    def setUp(self):
        super().setUp()
        self.running = self.node().start()

    def push(self, labels, second, lines):
        values = [[str(second * 10**9 + n * 10**6), line] for n, line in enumerate(lines)]
        body = json.dumps({"streams": [{"stream": labels, "values": values}]}).encode()
        url = f"http://{self.running.api}/loki/api/v1/push"
        request = urllib.request.Request(url, body, {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()

    def wait_for_lines(self, end, count):
        oklog.until(lambda: self.running.lines("-from", "2h").count(b"\n") == count, "all lines")
        self.assertEqual(Viewer(self.running, "cluster", end).shown("Lines"), {"": count})

    def test_every_dashboard_panel_shows_data_when_the_lines_were_sent_by_loki_clients(self):
        now = int(time.time())
        self.push({"app": "shop", "host": "a.example.org"}, now - 1800, SHOP)
        self.push({"app": "shop", "host": "b.example.org"}, now - 60, SHOP)
        self.push({"job": "web"}, now - 60, WEB)
        self.wait_for_lines(now, 2 * len(SHOP) + len(WEB))
        cluster, service, access = (Viewer(self.running, name, now) for name in ("cluster", "service", "access"))
        for viewer in (cluster, service, access):
            self.assertEqual(viewer.empty_panels(), [], viewer.board["title"])

        self.assertEqual(cluster.shown("Services"), {"": 2})
        self.assertEqual(cluster.shown("Hosts that have fallen silent"), {"a.example.org": len(SHOP)})
        self.assertEqual(service.options, {"service": ["shop", "web"], "host": ["a.example.org", "b.example.org"]})
        self.assertEqual(service.shown("Most frequent messages"), {"order placed": 4, "slow card": 2, "card declined": 4})
        self.assertEqual(service.shown("Most frequent errors"), {"card declined": 4})
        self.assertEqual(access.shown("Sent"), {"": 1200})
        self.assertEqual(access.shown("Server errors"), {"": 0.25})
        self.assertEqual(access.shown("Pages"), {"GET /tea": 2, "GET /coffee": 1, "POST /pay": 1})
        self.assertEqual(access.shown("User agents"), {"Firefox/140": 2, "curl/8.5": 1})
        narrowed = Viewer(self.running, "service", now, service=["shop", "web"], host=["b.example.org"], search="card")
        self.assertEqual(narrowed.shown("Lines"), {"": 3})

    def test_every_dashboard_panel_shows_data_when_the_lines_were_sent_by_oklog_forward(self):
        self.running.forward("".join(line + "\n" for line in SHOP).encode(), "-topic", "shop")
        path = os.path.join(self.where, "access.log")
        pathlib.Path(path).write_text("".join(line + "\n" for line in WEB), encoding="ascii")
        self.running.forward(b"", path)
        later = int(time.time()) + 900  # In 15 minutes, the host will count as silent.
        self.wait_for_lines(later, len(SHOP) + len(WEB))
        for name, chosen in (("cluster", {}), ("service", {"service": ["shop"]}), ("access", {"service": [path]})):
            self.assertEqual(Viewer(self.running, name, later, **chosen).empty_panels(), [], name)


class WithNodesDown(cluster.ClusterCase):
    def test_the_top_panel_of_each_dashboard_shows_a_warning_if_the_data_is_incomplete(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        nodes[0].forward(b"a line\n", "-topic", "shop")
        later = int(time.time()) + 60

        def complete():
            answer = json.loads(nodes[0].get(f"/loki/api/v1/labels?start={later - HOUR}&end={later}")[2])
            return answer.get("data") and "warnings" not in answer
        oklog.until(complete, "a complete result")
        viewers = [Viewer(nodes[0], name, later) for name in BOARDS]
        for viewer in viewers:
            self.assertEqual(viewer.warnings_on(viewer.board["panels"][0]), [])
        for lost in nodes[1:]:
            lost.kill()
        for viewer in viewers:
            top = viewer.board["panels"][0]
            self.assertEqual((top["title"], top["gridPos"]["y"], top["gridPos"]["w"]), ("Completeness", 0, 24))
            viewer.texts["host"] = "nobody"  # The warning must appear even if all matching lines are missing.
            self.assertRegex(" ".join(viewer.warnings_on(top)), "partial: ")


if __name__ == "__main__":
    unittest.main()
