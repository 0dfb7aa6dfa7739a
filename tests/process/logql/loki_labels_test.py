"""Tests the Loki endpoints that clients use to discover labels, series, volumes, fields and patterns."""
import http.client
import json
import time
import unittest
import urllib.parse

import oklog
from cluster import ClusterCase

API = "/loki/api/v1/"
HOUR = (int(time.time()) // 3600 - 2) * 3600
WHOLE = {"start": HOUR, "end": HOUR + 3600}
LAST_QUARTER = {"start": HOUR + 2700, "end": HOUR + 3600}
SLOW = ("-ingest.segment-flush-age", "10m")

PAY = [(s, json.dumps({"msg": f'charged "card" in {s % 90 + 10} ms', "level": "info", "http": {"status": 200 + s % 20}}))
       for s in range(0, 3600, 10)]
CART = [(s, f"level=warn msg=slow took={s % 7 + 1}s size=2KB") for s in range(0, 1200, 20)]


def send(node, method, target, body=None, headers=None):
    c = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
    try:
        c.request(method, target, body, headers or {})
        r = c.getresponse()
        return r.status, r.read().decode()
    finally:
        c.close()


def push(node, labels, lines, topic="default", headers=None):
    """Pushes one stream. Each item of `lines` is (seconds after HOUR, text), optionally followed by metadata."""
    values = [[str((HOUR + second) * 10**9), *rest] for second, *rest in lines]
    status, body = send(node, "POST", f"{API}push?topic={topic}",
                        json.dumps({"streams": [{"stream": labels, "values": values}]}),
                        {"Content-Type": "application/json", **(headers or {})})
    assert status == 204, (status, body)


def fetch(node, path, headers=None, **params):
    target = (path if path.startswith("/") else API + path) + "?" + urllib.parse.urlencode({**WHOLE, **params}, doseq=True)
    return send(node, "GET", target, headers=headers)


def ask(node, path, headers=None, **params):
    status, body = fetch(node, path, headers, **params)
    assert status == 200, (path, status, body)
    return json.loads(body)


def volumes(node, query, **params):
    return [(s["metric"], int(s["value"][1])) for s in ask(node, "index/volume", query=query, **params)["data"]["result"]]


def size(lines, since=0):
    return sum(len(text) for second, text in lines if second >= since)


def entries(node, headers=None):
    return ask(node, "index/stats", headers, query='{service_name=~".+"}')["entries"]


class OneNode(oklog.Case):
    def filled(self, *flags):
        node = self.node(*flags).start()
        push(node, {"app": "pay", "host": "a", "pid": "71"}, PAY)
        push(node, {"app": "cart", "host": "b"}, CART)
        return node

    def check_streams(self, n):
        names = {"status": "success", "data": ["app", "host", "pid", "service_name", "topic"]}
        for path in ("labels", "label", "/api/prom/label"):
            self.assertEqual(ask(n, path), names)
        self.assertEqual(ask(n, "label/service_name/values")["data"], ["cart", "pay"])
        self.assertEqual(ask(n, "/api/prom/label/host/values", query='{service_name="cart"}')["data"], ["b"])
        self.assertEqual(ask(n, "label/app/values", **LAST_QUARTER)["data"], ["pay"])
        self.assertEqual(ask(n, "label/nosuch/values"), {"status": "success"})
        self.assertEqual(ask(n, "labels", start=HOUR - 60, end=HOUR - 1), {"status": "success"})
        cart = {"app": "cart", "host": "b", "service_name": "cart", "topic": "default"}
        self.assertEqual(ask(n, "series", **{"match[]": ['{app="cart"}', '{host="b"}']})["data"], [cart])
        self.assertEqual(ask(n, "/api/prom/series", match='{app="none"}')["data"], [])
        form = urllib.parse.urlencode({"match[]": "{}", **WHOLE})
        _, body = send(n, "POST", API + "series", form, {"Content-Type": "application/x-www-form-urlencoded"})
        self.assertEqual(len(json.loads(body)["data"]), 2)
        self.assertEqual(ask(n, "index/stats", query='{app="cart"}'),
                         {"streams": 1, "chunks": 1, "bytes": size(CART), "entries": len(CART)})
        self.assertEqual(ask(n, "detected_labels", query='{app="pay"}')["detectedLabels"],
                         [{"label": name, "cardinality": 1} for name in ("app", "host", "service_name", "topic")])
        self.assertEqual(volumes(n, '{service_name=~".+"}', limit=5000),
                         [({"service_name": "pay"}, size(PAY)), ({"service_name": "cart"}, size(CART))])
        self.assertEqual(volumes(n, '{app=~".+"}', targetLabels="host", **LAST_QUARTER), [({"host": "a"}, size(PAY, 2700))])
        self.assertEqual(volumes(n, "{}", aggregateBy="labels", limit=1), [({"app": ""}, size(PAY) + size(CART))])
        over_time = ask(n, "index/volume_range", query='{app="pay"}', step="30m")["data"]
        half = str(size(PAY, 1800))
        self.assertEqual((over_time["resultType"], over_time["result"]),
                         ("matrix", [{"metric": {"app": "pay"}, "values": [[HOUR + 1799.999, half], [HOUR + 3600, half]]}]))

    def test_streams_are_listed_while_their_lines_are_in_the_ingester(self):
        node = self.filled(*SLOW)
        self.check_streams(node)
        self.assertFalse(node.queue_is_empty())

    def test_streams_are_listed_after_their_lines_reach_the_store(self):
        node = self.filled(*oklog.QUICK)
        oklog.until(node.queue_is_empty, "the store to take the lines")
        self.check_streams(node)

    def test_fields_are_detected_in_the_newest_lines(self):
        n = self.filled(*SLOW)
        push(n, {"app": "otel"}, [(5, "charged", {"trace_id": "ab"})])
        found = ask(n, "detected_fields", query='{app="pay"}', step="5s")
        fields = {f.pop("label"): f for f in found["fields"]}
        self.assertEqual((sorted(fields), found["limit"]), (["detected_level", "http_status", "level", "msg"], 1000))
        self.assertEqual(fields["http_status"],
                         {"type": "int", "cardinality": 2, "parsers": ["json"], "jsonPath": ["http", "status"]})
        types = {f["label"]: (f["type"], f["parsers"]) for f in ask(n, "detected_fields", query='{app=~"cart|otel"}')["fields"]}
        self.assertEqual([types[name] for name in ("took", "size", "trace_id")],
                         [("duration", ["logfmt"]), ("bytes", ["logfmt"]), ("string", None)])
        self.assertEqual(len(ask(n, "detected_fields", query='{app="pay"}', limit=2)["fields"]), 2)
        self.assertEqual(ask(n, "detected_fields", query='{app="none"}'), {})
        self.assertEqual(ask(n, "detected_field/took/values", query='{app="cart"} | logfmt | took > 5s'),
                         {"values": ["6s", "7s"], "limit": 1000})
        self.assertEqual(ask(n, "detected_field/http_status/values", query='{app="pay"}', line_limit=1)["values"], ["210"])

    def test_each_detected_pattern_can_be_used_to_query_its_lines(self):
        n = self.filled(*oklog.QUICK)
        push(n, {"app": "other"}, [(s, f"/jobs/{s} took {s} ms", {"trace_id": str(s)}) for s in range(5)])
        push(n, {"app": "other"}, [(9, json.dumps({"pad": "x" * 600, "msg": "List<T> is empty"})), (7, "cache warm", {"n": "1"})])
        oklog.until(n.queue_is_empty, "the store to take the lines")
        found = ask(n, "patterns", query='{app=~".+"}', step="20m")
        self.assertNotIn("warnings", found)
        self.assertEqual(found["data"][:3], [
            {"pattern": r'<_>"charged \"card\" in <_>', "level": "info",
             "samples": [[HOUR, 120], [HOUR + 1200, 120], [HOUR + 2400, 120]]},
            {"pattern": "<_>slow<_>", "level": "warn", "samples": [[HOUR, 60]]},
            {"pattern": "<_> took <_>", "level": "unknown", "samples": [[HOUR, 5]]}])
        self.assertEqual(len(found["data"]), 5)
        for p in found["data"]:
            streams = ask(n, "query_range", query='{app=~".+"} |> ' + json.dumps(p["pattern"]), limit=1000)["data"]["result"]
            self.assertEqual(sum(len(s["values"]) for s in streams), sum(count for _, count in p["samples"]), p["pattern"])
        self.assertEqual(ask(n, "patterns", query='{app="none"}'), {"status": "success", "data": []})
        self.assertIn("raised to 4s", ask(n, "patterns", query='{app="cart"}', step=1)["warnings"][0])

    def test_the_loki_endpoints_for_limits_and_build_info_respond_and_invalid_requests_are_rejected(self):
        n = self.node("-store.segment-retain", "72h").start()
        limits = ask(n, "drilldown-limits")
        self.assertEqual((limits["limits"]["retention_period"], limits["pattern_ingester_enabled"]), ("3d", True))
        self.assertEqual(ask(n, "status/buildinfo")["version"], limits["version"])
        self.assertEqual(ask(n, "/prometheus/api/v1/rules")["data"], {"groups": []})
        self.assertEqual(ask(n, "/prometheus/api/v1/alerts")["data"], {"alerts": []})
        self.assertEqual(ask(n, "format_query", query='{a="b"}|="c"'), {"status": "success", "data": '{a="b"} |= "c"'})
        status, body = fetch(n, "format_query", query="{a=")
        self.assertEqual((status, json.loads(body)["status"]), (400, "invalid-query"))
        for path in ("nosuch", "rules", "rules/a/b", "label/app", "detected_field/a/b",
                     "/api/prom/rules/a", "/prometheus/api/v1/x"):
            self.assertEqual(fetch(n, path), (404, "404 page not found\n"), path)
        for path, params, text in (("labels", {"query": '{a="b"} |= "c"'}, "only label matchers"),
                                   ("series", {"match": "{a="}, "parse error"),
                                   ("index/stats", {"query": "{}"}, "at least one regexp or equality matcher"),
                                   ("index/volume", {"query": "{}", "aggregateBy": "x"}, "invalid aggregation option"),
                                   ("index/volume", {"query": "{}", "limit": -1}, "limit must be a positive value"),
                                   ("index/volume_range", {"query": "{}", "step": "1ms"}, "11,000 points"),
                                   ("detected_fields", {"query": '{a="b"}', "line_limit": 5001}, "(5001 > 5000)"),
                                   ("detected_fields", {"query": 'rate({a="b"}[1m])'}, "only log selector"),
                                   ("patterns", {"query": '{a="b"}', "end": HOUR - 1}, "before")):
            status, body = fetch(n, path, **params)
            self.assertEqual(status, 400, (path, body))
            self.assertIn(text, body)
        # Elasticsearch clients can still use "prometheus" as an index name.
        status, body = send(n, "POST", "/prometheus/_bulk", '{"index":{}}\n{"message":"x"}\n',
                            {"Content-Type": "application/x-ndjson"})
        self.assertEqual((status, json.loads(body)["errors"]), (200, False))

    def test_a_token_sees_only_its_permitted_topics_and_a_loki_tenant_sees_only_its_own_streams(self):
        access = self.private_file("access")
        admin = {"Authorization": "Bearer " + self.make_token(access, "ops", "-may", "admin")}
        guest = {"Authorization": "Bearer " + self.make_token(access, "dev", "-may", "read", "-topics", "web")}
        n = self.node("-access", access, *oklog.QUICK).start()
        push(n, {"app": "shown"}, [(1, "visible=1")], "web", admin)
        push(n, {"app": "secret", "secret_label": "s"}, [(2, "secret=1")], "secrets", {**admin, "X-Scope-OrgID": "blue"})
        every = '{service_name=~".+"}'
        for _ in ("received", "stored"):
            for path in ("labels", "label/app/values", "series", "detected_labels", "index/volume", "index/volume_range",
                         "detected_fields", "detected_field/secret/values", "patterns"):
                self.assertEqual(fetch(n, path, query=every)[0], 401)
                revealing = "values" if path.startswith("detected_field/") else "secret"
                for headers, sees in ((admin, True), ({**admin, "X-Scope-OrgID": "red|blue"}, True), (guest, False),
                                      ({**admin, "X-Scope-OrgID": "red"}, False)):
                    self.assertEqual(revealing in json.dumps(ask(n, path, headers, query=every)), sees, (path, headers.keys()))
            self.assertEqual(entries(n, guest), 1)
            self.assertEqual(ask(n, "series", guest, match='{topic="secrets"}')["data"], [])
            oklog.until(n.queue_is_empty, "the store to take the lines")


class ThreeNodes(ClusterCase):
    def test_replicas_are_counted_once_and_missing_nodes_cause_a_warning(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        push(nodes[0], {"app": "pay", "host": "a"}, PAY)
        push(nodes[1], {"app": "cart", "host": "b"}, CART)
        oklog.until(lambda: all(n.queue_is_empty() for n in nodes), "the stores to take the lines")
        for n in nodes:
            self.assertEqual(ask(n, "label/app/values"), {"status": "success", "data": ["cart", "pay"]})
            self.assertEqual(entries(n), len(PAY) + len(CART))
            self.assertEqual(volumes(n, '{service_name=~".+"}', **LAST_QUARTER), [({"service_name": "pay"}, size(PAY, 2700))])
            self.assertEqual(ask(n, "patterns", query='{app="cart"}', step="1h")["data"],
                             [{"pattern": "<_>slow<_>", "level": "warn", "samples": [[HOUR, len(CART)]]}])
            self.assertEqual(ask(n, "detected_field/msg/values", query='{app="cart"}')["values"], ["slow"])
        for n in nodes[1:]:
            n.kill()
        for path in ("labels", "series", "index/stats", "index/volume", "detected_labels", "detected_fields", "patterns"):
            self.assertIn("partial", " ".join(ask(nodes[0], path, query='{app=~".+"}')["warnings"]), path)


if __name__ == "__main__":
    unittest.main()
