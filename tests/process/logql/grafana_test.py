"""Tests each Grafana user action by sending the same requests and headers as Grafana. Grafana itself is not run."""
import base64
import collections
import concurrent.futures
import http.client
import json
import pathlib
import re
import ssl
import time
import unittest
import urllib.parse

import cluster
import grafana
import nginx
import oklog
from grafana import DRILLDOWN, MS
from websocket_client import Refused, WebSocket

MINUTE = 60_000 * MS
END = time.time_ns() // MINUTE * MINUTE - MINUTE
START = END - 60 * MINUTE
DAY = 24 * 60 * MINUTE
SHOP = '{service_name="shop"}'


def shop_entry(n):
    """Returns entry `n`. Three entries share each timestamp, and entries with a negative `n` are two days old."""
    at = START + MINUTE + n // 3 * 20_000 * MS if n >= 0 else START - 2 * DAY + 30_000 * MS
    level = "error" if n % 10 == 0 else "info"
    line = json.dumps({"level": level, "msg": f"order {n} was paid", "user": ("ida", "jon", "kim")[n % 3], "cents": n})
    return [str(at), line, {"trace_id": f"{n & 0xffff:032x}"}]


TODAY = [shop_entry(n) for n in range(300)]
EARLIER = [shop_entry(n) for n in range(-3, 0)]
DATABASE = [[str(START + MINUTE + n * 1000 * MS), f"checkpoint {n} is complete"] for n in range(20)]


def push(node, topic, labels, entries, headers=None):
    c = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
    try:
        body = json.dumps({"streams": [{"stream": labels, "values": entries}]})
        c.request("POST", "/loki/api/v1/push?topic=" + topic, body, {"Content-Type": "application/json", **(headers or {})})
        answer = c.getresponse()
        assert answer.status == 204, answer.read()
    finally:
        c.close()


def fill(node, headers=None):
    push(node, "web", {"app": "shop", "env": "prod"}, EARLIER + TODAY, headers)
    push(node, "db", {"app": "postgres", "env": "prod"}, DATABASE, headers)


class Actions:
    """A mixin for test cases that define `n` (a node), `source` (a data source) and the visible `services`."""

    services = ["postgres", "shop"]
    writer = None

    def tail(self, query, **params):
        target = f"{self.source.path}/loki/api/v1/tail?" + urllib.parse.urlencode({"query": query, **params})
        sock = oklog.connect(self.source.address)
        if self.source.tls:
            sock = self.source.tls.wrap_socket(sock, server_hostname="127.0.0.1")
        return WebSocket(self.source.address, target, self.source.headers, sock)

    def open_explore(self):
        source = self.source
        self.assertEqual(source.save_and_test(), ["2"])
        self.assertLessEqual({"app", "env", "service_name", "topic"}, set(source.resource("labels")["data"]))
        self.assertEqual(source.resource("label/app/values")["data"], self.services)
        self.assertNotIn("data", source.resource("label/__stream_shard__/values", query=SHOP))
        self.assertIn("env", source.resource("labels", query='{app="shop"}')["data"])
        self.assertEqual([s["app"] for s in source.resource("series", **{"match[]": '{env="prod"}'})["data"]], self.services)
        self.assertEqual(len(source.logs(SHOP, 10, {"X-Query-Tags": "Source=datasample"})), 10)
        stats = source.resource("index/stats", query=SHOP)
        self.assertEqual((stats["streams"], stats["entries"]), (1, len(TODAY)))

    def run_a_query(self):
        rows = self.source.logs(SHOP + ' |= "paid" | json | level="error"')
        self.assertEqual(self.source.warnings, [])
        expected = [(int(at) // MS, line, beside["trace_id"]) for at, line, beside in reversed(TODAY[::10])]
        self.assertEqual([(r.ns // MS, r.line, r.metadata["trace_id"]) for r in rows], expected)
        self.assertEqual((rows[0].metadata["detected_level"], rows[0].parsed["cents"]), ("error", "290"))
        self.assertEqual([r.line for r in self.source.logs(f'{SHOP} | trace_id="{7:032x}"')], [TODAY[7][1]])
        self.assertEqual(grafana.totals(self.source.volume_bars(SHOP), "detected_level"), {"error": 30, "info": 270})

    def look_at_three_days(self):
        days = [{"start": END - (n + 1) * DAY, "end": END - n * DAY} for n in range(3)]
        self.assertEqual([len(self.source.logs(SHOP, **day)) for day in days], [len(TODAY), 0, len(EARLIER)])
        bars = [sum(grafana.totals(self.source.volume_bars(SHOP, **day), "").values()) for day in days]
        self.assertEqual(bars, [len(TODAY), 0, len(EARLIER)])

    def scroll_and_show_context(self):
        rows = self.source.scroll(SHOP, 50)
        self.assertEqual([r.line for r in rows], [entry[1] for entry in reversed(TODAY)])
        before, after = self.source.context(rows[-151], 3)
        self.assertEqual([r.line for r in before], [TODAY[n][1] for n in (149, 148, 147)])
        self.assertEqual([r.line for r in after], [TODAY[n][1] for n in (152, 151)])

    def evaluate_alert_rules(self):
        self.assertEqual(self.source.alert_rule(f'sum(count_over_time({SHOP} | json | level="error" [1h]))'), [30])
        self.assertEqual(self.source.alert_rule(f'sum(count_over_time({SHOP} |= "panic" [1h]))'), [])
        self.assertEqual(self.source.alert_rule(f'sum(count_over_time({SHOP} |= "panic" [1h])) or vector(0)'), [0])
        status, body = self.source.request("/prometheus/api/v1/rules", {})
        self.assertEqual((status, json.loads(body)["data"]["groups"]), (200, []))
        self.assertEqual(self.source.request("/api/prom/rules/test/test", {}), (404, b"404 page not found\n"))

    def drill_down(self):
        source = self.source
        self.assertTrue(source.get("drilldown-limits", {}, DRILLDOWN)["pattern_ingester_enabled"])
        self.assertIn("app", [found["label"] for found in source.resource("detected_labels", DRILLDOWN)["detectedLabels"]])
        volumes = source.resource("index/volume", DRILLDOWN, query='{service_name=~".+"}', limit=5000)["data"]["result"]
        self.assertEqual(sorted(v["metric"]["service_name"] for v in volumes), self.services)
        fields = {f["label"]: f for f in source.resource("detected_fields", DRILLDOWN, query=SHOP)["fields"]}
        self.assertEqual((fields["cents"]["type"], fields["cents"]["parsers"]), ("int", ["json"]))
        self.assertIsNone(fields["trace_id"]["parsers"])
        by_user = (f'sum by (user) (count_over_time({SHOP}  | json | logfmt | drop __error__, __error_details__ '
                   '| user!="" [5s]))')
        with concurrent.futures.ThreadPoolExecutor(20) as pool:
            for matrix in pool.map(lambda _: source.graph(by_user, 5000, DRILLDOWN), range(20)):
                self.assertEqual(grafana.totals(matrix, "user"), {"ida": 100, "jon": 100, "kim": 100})
        patterns = source.resource("patterns", DRILLDOWN, query=SHOP, step="5m")["data"]
        self.assertEqual(sum(count for p in patterns for _, count in p["samples"]), len(TODAY))
        self.assertEqual(len(source.logs(f'{SHOP} |> {json.dumps(patterns[0]["pattern"])}')), len(TODAY))

    def follow_live(self):
        with self.tail('{app="shop"} |= "refund"') as live:
            push(self.n, "web", {"app": "shop", "env": "prod"}, [[str(time.time_ns()), "a refund"]], self.writer)
            [stream] = live.message()["streams"]
            self.assertEqual((stream["stream"]["app"], stream["values"][0][1]), ("shop", "a refund"))
            self.assertEqual(live.close(), 1000)

    def test_the_requests_that_grafana_sends_for_each_user_action_succeed(self):
        for action in (self.open_explore, self.run_a_query, self.look_at_three_days, self.scroll_and_show_context,
                       self.evaluate_alert_rules, self.drill_down, self.follow_live):
            with self.subTest(action.__name__):
                action()


class Directly(Actions, oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node().start()
        self.source = grafana.DataSource(self.n.api, START, END)
        fill(self.n)

    def test_a_line_keeps_its_timestamp_when_it_moves_to_the_store(self):
        fresh = [row.identity() for row in self.source.logs(SHOP)]
        oklog.until(self.n.queue_is_empty, "the store to take the lines")
        self.assertEqual([row.identity() for row in self.source.logs(SHOP)], fresh)
        self.assertEqual(len({ns for ns, _, _ in fresh}), len(TODAY))


class WithOtherLines(oklog.Case):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.source = grafana.DataSource(self.n.api, START, END)

    def add(self, labels, lines, metadata=None):
        push(self.n, "web", {"app": "shop", **labels},
             [[str(START + MINUTE + n * 100 * MS), line, metadata or {}] for n, line in enumerate(lines)])

    def test_fields_called_topic_and_host_do_not_break_filters_or_context(self):
        self.add({}, [json.dumps({"msg": f"order {n}", "topic": f"queue{n % 2}", "host": f"db{n % 4}"}) for n in range(400)])
        oklog.until(self.n.queue_is_empty, "the store to receive the lines")
        [row] = self.source.logs(SHOP + " | json", 1)
        self.assertEqual((row.stream["topic"], row.parsed["topic_extracted"]), ("web", "queue1"))
        self.assertEqual(len(self.source.logs(self.source.context_query(row, "json"))), 400)
        for condition, lines in (('topic="web"', 400), ('topic="queue0"', 200), ('topic=~"db|web"', 400), ('topic="db"', 0),
                                 (f'host="{row.stream["host"]}"', 400), ('host="db1"', 100),
                                 ('topic!="web"', 400), ('topic!="queue0"', 200)):
            query = f"{SHOP} | json | {condition}"
            self.assertEqual(len(self.source.logs(query)), lines, condition)
            self.assertEqual(sum(self.source.alert_rule(f"sum(count_over_time({query} [1h]))")), lines, condition)
        by_topic = self.source.graph(f'sum by (topic) (count_over_time({SHOP} | json | topic="web" [1m]))', 60_000)
        self.assertEqual(grafana.totals(by_topic, "topic"), {"queue0": 200, "queue1": 200})
        fields = self.source.resource("detected_fields", DRILLDOWN, query=SHOP + " | json")["fields"]
        self.assertCountEqual([f["label"] for f in fields], ["detected_level", "msg", "host_extracted", "topic_extracted"])
        [untyped] = self.source.resource("query_range", query=SHOP + " | json", limit=1)["data"]["result"]
        self.assertEqual(untyped["stream"]["topic"], "queue1")

    def test_drilldown_recognizes_the_warning_and_the_error_about_too_many_series(self):
        self.add({}, [f"user=u{n}" for n in range(600)])
        query = f'sum by (user) (count_over_time({SHOP} | logfmt | user!="" [1m]))'
        self.assertEqual(len(self.source.graph(query, 60_000, DRILLDOWN)), 500)
        self.assertIn("maximum number of series", self.source.warnings[0])
        self.assertRaisesRegex(AssertionError, r"maximum of series \(500\) reached for a single query",
                               self.source.graph, query, 60_000)

    def pattern_levels(self):
        found = self.source.resource("patterns", DRILLDOWN, query=SHOP, step="5m")["data"]
        self.assertEqual(len({(p["pattern"], p["level"]) for p in found}), len(found))
        levels = collections.Counter()
        for p in found:
            levels[p["level"]] += sum(count for _, count in p["samples"])
        self.assertEqual(levels, grafana.totals(self.source.volume_bars(SHOP), "detected_level"))
        return levels

    def test_patterns_are_counted_separately_for_each_detected_level(self):
        self.add({}, [json.dumps({"level": ("error", "info", "info")[n % 3], "msg": f"order {n} was paid"}) for n in range(30)])
        self.add({"env": "a"}, ["cache is warm"] * 2)
        self.add({"level": "critical"}, ["cache is warm"] * 3)
        self.add({"lvl": "WARNING"}, ["cache is warm"] * 4)
        self.add({"env": "b"}, ["cache is warm"] * 5, {"detected_level": "debug"})
        self.assertEqual(self.pattern_levels(), {"error": 10, "info": 20, "unknown": 2, "critical": 3, "warn": 4, "debug": 5})

    def test_the_stores_count_the_levels_of_patterns_if_there_are_many_lines(self):
        levels = ("error", "info", "info", "debug")
        self.add({}, [json.dumps({"level": levels[n % 4], "msg": f"order {n} was paid"}) for n in range(12_000)])
        self.add({"env": "a"}, [f"session of {a}{b} expired" for a in "ghijk" for b in "lmnopq"])
        self.add({"level": "WARNING"}, [f"session of {a}{b} expired" for a in "ghijk" for b in "rs"])
        self.add({"env": "b"}, ["cache is warm"] * 5, {"level": "fatal"})
        expected = {"error": 3000, "info": 6000, "debug": 3000, "unknown": 30, "warn": 10, "fatal": 5}
        self.assertEqual(self.pattern_levels(), expected)
        oklog.until(self.n.queue_is_empty, "the store to receive the lines")
        self.assertEqual(self.pattern_levels(), expected)


class WithATokenOverTls(Actions, oklog.Case):
    services = ["shop"]

    def setUp(self):
        super().setUp()
        access, certs = self.private_file("access"), self.where + "/certs"
        reader = self.make_token(access, "grafana", "-may", "read", "-topics", "web")
        self.writer = {"Authorization": "Bearer " + self.make_token(access, "agents", "-may", "write")}
        self.admin = self.make_token(access, "ops", "-may", "admin")
        self.assertEqual(oklog.run("tls", certs, "127.0.0.1").returncode, 0)
        self.n = self.node(*oklog.QUICK, "-access", access, "-tls.cert", certs + "/127.0.0.1.crt",
                           "-tls.key", certs + "/127.0.0.1.key").start()
        basic = {"Authorization": "Basic " + base64.b64encode(f"grafana:{reader}".encode()).decode()}
        self.source = grafana.DataSource(self.n.api, START, END, basic, ssl.create_default_context(cafile=certs + "/ca.crt"))
        fill(self.n, self.writer)

    def test_a_token_sees_only_its_topics_and_requests_without_one_are_rejected(self):
        for selector in ('{app="postgres"}', '{topic="db"}'):
            self.assertEqual(self.source.logs(selector), [])
            self.assertEqual(self.source.volume_bars(selector), [])
            self.assertEqual(self.source.resource("index/stats", query=selector)["entries"], 0)
            self.assertEqual(self.source.resource("patterns", query=selector)["data"], [])
        del self.source.headers["Authorization"]
        for route in ("labels", "query_range", "index/volume", "detected_fields"):
            self.assertEqual(self.source.request("/loki/api/v1/" + route, {"query": SHOP})[0], 401, route)
        with self.assertRaises(Refused) as refused:
            self.tail(SHOP)
        self.assertEqual(refused.exception.status, 401)

    def test_the_audit_log_lists_all_topics_that_a_query_could_read(self):
        self.source.headers["Authorization"] = "Bearer " + self.admin
        self.assertEqual(len(self.source.logs('{app="postgres"}', topic="web")), len(DATABASE))
        audit = '{topic="oklog-audit"} | json | what="/loki/api/v1/query_range"'
        rows = oklog.until(lambda: self.source.logs(audit, end=time.time_ns()), "the audit")
        self.assertEqual([(row.parsed["who"], json.loads(row.line)["topics"]) for row in rows], [("ops", "*")])


class ThroughAProxy(Actions, oklog.Case):
    """Connects through nginx, configured as in the manual."""

    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        manual = (pathlib.Path(__file__).resolve().parents[3] / "docs/reference/rights.md").read_text(encoding="utf-8")
        location = re.search(r"```nginx\n(.*?)```", manual, re.S).group(1)
        self.source = grafana.DataSource(nginx.start(self, location.replace("n1:7650", self.n.api)), START, END, path="/oklog")
        fill(self.n)


class InACluster(Actions, cluster.ClusterCase):
    def setUp(self):
        super().setUp()
        self.nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(self.nodes, "alive", "alive", "alive")
        self.n = self.nodes[1]
        self.source = grafana.DataSource(self.nodes[0].api, START, END)
        fill(self.n)
        oklog.until(self.n.queue_is_empty, "the stores to take the lines")
        oklog.until(lambda: self.source.logs(SHOP) and not self.source.warnings, "complete answers")

    def panels(self):
        """Returns (name, number of shop lines, whether there was a warning) for each panel."""
        source = grafana.DataSource(self.source.address, START, END)
        counts = {"logs": lambda: len(source.logs(SHOP)),
                  "bars": lambda: sum(grafana.totals(source.volume_bars(SHOP), "").values()),
                  "alert": lambda: sum(source.alert_rule(f"sum(count_over_time({SHOP} | json | cents >= 0 [1h]))")),
                  "stats": lambda: source.resource("index/stats", query=SHOP)["entries"]}
        return [(name, count(), bool(source.warnings)) for name, count in counts.items()]

    def test_each_panel_is_either_correct_or_shows_a_warning_when_nodes_fail(self):
        answers = []
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for lost in self.nodes[1:]:
                under_way = [pool.submit(self.panels) for _ in range(12)]
                under_way[0].result()
                lost.kill()
                answers += [panel for asked in under_way for panel in asked.result()]
        wrong = [panel for panel in answers if panel[1] > len(TODAY) or (panel[1] < len(TODAY) and not panel[2])]
        self.assertEqual(collections.Counter(wrong), {})
        self.assertEqual([name for name, _, warns in self.panels() if not warns], [])
        self.assertEqual(self.source.logs('{app="nobody"}'), [])
        self.assertRegex(self.source.warnings[0], "^partial: ")
        self.assertEqual(self.source.save_and_test(), ["2"])

    def test_a_data_source_with_the_header_from_the_manual_gets_errors_instead_of_partial_results(self):
        manual = (pathlib.Path(__file__).resolve().parents[3] / "docs/grafana.md").read_text(encoding="utf-8")
        name, value = re.search(r"header\s+`(X-Oklog-\w+)`\s+with\s+the\s+value\s+`(\w+)`", manual).groups()
        strict = grafana.DataSource(self.source.address, START, END, {name: value})
        count = f"sum(count_over_time({SHOP} [1h]))"
        self.assertEqual(strict.alert_rule(count), [len(TODAY)])
        self.assertEqual(strict.request("/loki/api/v1/labels", {}, {name: "refuze"})[0], 400)
        for lost in self.nodes[1:]:
            lost.kill()
        for action in (lambda: strict.alert_rule(count), lambda: strict.logs(SHOP), lambda: strict.volume_bars(SHOP),
                       lambda: strict.resource("labels"), lambda: strict.resource("patterns", DRILLDOWN, query=SHOP)):
            self.assertRaisesRegex(AssertionError, f"503 .*the result is partial .*{name}", action)
        self.assertEqual(strict.save_and_test(), ["2"])
        self.source.alert_rule(count)
        self.assertRegex(self.source.warnings[0], "^partial: ")


if __name__ == "__main__":
    unittest.main()
