"""Tests the behaviour that users rely on when they migrate from Loki by changing only the server address."""
import json
import unittest
from typing import Any

import oklog
from cluster import ClusterCase
from logql.loki_labels_test import API, HOUR, ask, push, send

Json = dict[str, Any]
AT = (HOUR + 60) * 10**9
CART = '{service_name="cart"}'
# The severity text and number that each logging library's OpenTelemetry bridge sends.
SEVERITIES = [("ERROR", 17), ("WARN", 13),  # Logback
              ("SEVERE", 17), ("CONFIG", 7),  # java.util.logging
              ("Information", 9), ("Critical", 21),  # .NET
              ("error", 17), ("verbose", 6),  # pino, winston
              ("NOTICE", 10), ("INFO+2", 11),  # Monolog, slog
              ("debug", 0), ("Audit", 0)]  # These have no severity number.


def attributes(values: Json) -> list[Json]:
    return [{"key": name, "value": {"stringValue": value}} for name, value in values.items()]


def record(ms: int, body: str, **more: Any) -> Json:
    return {"timeUnixNano": str(AT + ms * 10**6 + 1), "body": {"stringValue": body}, **more}


def export(node: oklog.Node, resource: Json, scope: Json, *records: Json) -> None:
    logs = {"resource": {"attributes": attributes(resource)}, "scopeLogs": [{"scope": scope, "logRecords": records}]}
    answer = send(node, "POST", "/otlp/v1/logs", json.dumps({"resourceLogs": [logs]}), {"Content-Type": "application/json"})
    assert answer == (200, "{}"), answer


def lines(node: oklog.Node, query: str) -> list[str]:
    streams = ask(node, "query_range", query=query)["data"]["result"]
    return [text for _, text in sorted(value for stream in streams for value in stream["values"])]


def counts(node: oklog.Node, name: str, query: str) -> dict[str, int]:
    found = ask(node, "query", query=f"sum by ({name}) (count_over_time({query} [1h]))", time=HOUR + 3600)["data"]["result"]
    return {series["metric"].get(name, ""): int(series["value"][1]) for series in found}


class FromLoki(ClusterCase):
    def test_otlp_attributes_have_the_same_names_as_in_loki(self) -> None:
        n = self.node(*oklog.QUICK).start()
        scope = {"name": "shop.Cart", "version": "1.2.0", "attributes": attributes({"team.name": "blue"})}
        export(n, {"service.name": "cart"}, scope,
               *(record(i, str(i), severityText=text, severityNumber=number) for i, (text, number) in enumerate(SEVERITIES)))
        of_file = attributes({"log.file.path": "/var/log/app.log", "log.iostream": "stderr"})
        export(n, {}, {}, record(0, "late", attributes=of_file, observedTimeUnixNano=str(AT + 10**10)))
        push(n, {"app": "other", "stream": "stderr"}, [(1, "no OTLP", {"level": "error"})])
        for i, (text, number) in enumerate(SEVERITIES):
            by_number = f"| severity_number = {number}" if number else ""
            self.assertEqual(lines(n, f'{{topic="default"}} | severity_text="{text}" {by_number}'), [str(i)])
        self.assertEqual(counts(n, "severity_text", CART), {text: 1 for text, _ in SEVERITIES})
        for name, value in ("scope_name", "shop.Cart"), ("scope_version", "1.2.0"), ("team_name", "blue"):
            self.assertEqual(counts(n, name, f'{CART} | {name}="{value}"'), {value: len(SEVERITIES)})
        self.assertEqual(counts(n, "otel_scope_name", '{otel_scope_name="shop.Cart"}'), {"shop.Cart": len(SEVERITIES)})
        for condition in ('log_file_path="/var/log/app.log"', 'log_file_name="app.log"', 'log_iostream="stderr"',
                          f'observed_timestamp="{AT + 10**10}"'):
            self.assertEqual(lines(n, '{topic="default"} | ' + condition), ["late"])
        self.assertEqual(lines(n, f'{CART} | observed_timestamp="{AT + 1}"'), ["0"])

    def test_the_context_lines_around_a_match_come_from_the_same_process_as_the_match(self) -> None:
        a = self.member("a").start()
        b = self.member("b", peer=a).start()
        self.see([a, b], "alive", "alive")
        pod = {"service.name": "cart", "k8s.pod.name": "cart-1"}
        export(a, pod, {"name": "Http"}, record(1, "begins"), record(4, "failed"))
        export(b, pod, {"name": "Pool", "attributes": attributes({"size": "8"})}, record(2, "cause"))
        export(a, {**pod, "k8s.pod.name": "cart-2"}, {"name": "Http"}, record(3, "elsewhere"))
        self.assertEqual(a.lines("-from", "4h", "-q", "failed", "-C", "5").split(), [b"begins", b"cause", b"failed"])
        instant = {"start": AT + 2 * 10**6, "end": AT + 2 * 10**6}
        self.assertEqual(ask(a, "labels", **instant)["data"], ["host", "k8s_pod_name", "service_name", "topic"])
        self.assertEqual(len(ask(a, "series")["data"]), 2)
        self.assertEqual(ask(a, "label/otel_scope_name/values")["data"], ["Http", "Pool"])

    def test_stdout_and_stderr_keep_their_order(self) -> None:
        n = self.node(*oklog.QUICK).start()
        streams = [{"stream": {"app": "cart", "stream": name}, "values": [[str(AT + i * 900), str(i)] for i in range(k, 8, 2)]}
                   for k, name in enumerate(("stdout", "stderr"))]
        self.assertEqual(send(n, "POST", API + "push", json.dumps({"streams": streams}))[0], 204)
        self.assertEqual("".join(lines(n, CART)), "01234567")

    def test_counts_by_host_and_service_are_the_same_whether_lines_are_queued_or_stored_in_either_format(self) -> None:
        def rows(**more: str) -> list[tuple[int, str]]:
            return [(1 + i, json.dumps({"msg": "order was stored", "n": i, **(more if i % 2 else {})})) for i in range(2000)]

        for place, flags in (("queue", ("-ingest.segment-flush-age", "10m")), ("columns", ()),
                             ("text", ("-store.columns", "off"))):
            n = self.member(place, "-store.segment-replication-factor", "1", *flags).start()
            push(n, {"job": "web"}, rows(host="shop.example", service_name="own"))
            push(n, {"job": "db", "host": "127.0.0.1"}, rows(host="hidden"))
            push(n, {"env": "test"}, rows(), topic="mail")
            if place != "queue":
                oklog.until(n.queue_is_empty, "an empty queue")
            self.assertEqual(counts(n, "host", '{job=~".+"} | json'), {"127.0.0.1": 3000, "shop.example": 1000})
            top = n.lines("-from", "4h", "-top", "service_name").decode()
            for service, count in ("db", 2), ("mail", 2), ("own", 1), ("web", 1):
                self.assertIn(f"{service}\t{count}000\n", top)
                self.assertEqual(int(n.lines("-from", "4h", "-c", "-search", f"service_name={service}")), count * 1000)

    def test_unsupported_requests_get_a_helpful_error(self) -> None:
        n = self.node().start()
        for method in "GET", "POST", "PUT", "DELETE":
            status, said = send(n, method, API + "delete?query=x")
            self.assertEqual((status, "oklog erase" in said), (404, True))
        self.assertEqual(send(n, "POST", "/otlp/v1/traces", "{}")[0], 404)
        self.assertEqual(send(n, "POST", "/otlp/_doc", '{"message":"an index"}')[0], 201)


if __name__ == "__main__":
    unittest.main()
