"""Tests topics that are derived from the labels in Loki and OTLP push requests."""
import gzip
import json
import time
import unittest

import documented
import npm_clients
import oklog
from inputs import elastic_test

LOKI, OTLP = "/loki/api/v1/push", "/v1/logs"


def body(route: str, streams: dict[str, dict[str, str]]) -> bytes:
    """Returns a request body for `route`. `streams` maps each line to its labels."""
    ns = str(time.time_ns() - 10**9)
    if route.startswith(LOKI):
        return json.dumps({"streams": [{"stream": labels, "values": [[ns, line]]} for line, labels in streams.items()]}).encode()
    return json.dumps({"resourceLogs": [
        {"resource": {"attributes": [{"key": k, "value": {"stringValue": v}} for k, v in labels.items()]},
         "scopeLogs": [{"logRecords": [{"timeUnixNano": ns, "body": {"stringValue": line}}]}]}
        for line, labels in streams.items()]}).encode()


class Topics(elastic_test.Node):
    def setUp(self) -> None:
        oklog.Case.setUp(self)
        access = self.private_file("access")
        self.admin = self.make_token(access, "ops", "-may", "admin")
        self.shop = self.make_token(access, "shipper", "-may", "write", "-topics", "shop")
        self.n = self.node("-access", access, "-ingest.topic", "{namespace}", *oklog.QUICK).start()

    def push(self, route: str, streams: dict[str, dict[str, str]], token: str = "", **headers: str) -> tuple[int, bytes]:
        return self.ask("POST", route, gzip.compress(body(route, streams)), Content_Type="application/json",
                        Content_Encoding="gzip", Authorization="Bearer " + (token or self.admin), **headers)[::2]

    def topics(self) -> dict[str, str]:
        """Maps each stored line to its topic."""
        found = self.n.query("-from", "1h", "-o", "json", env={"OKLOG_TOKEN": self.admin})
        return {r["line"]: r["topic"] for r in map(json.loads, found.stdout.splitlines())}

    def test_the_topic_flag_applies_to_both_loki_and_otlp_pushes_unless_the_url_specifies_a_topic(self) -> None:
        self.assertEqual(self.push(LOKI, {"1": {"namespace": "shop"}, "2": {"namespace": "default"}, "3": {}})[0], 204)
        self.assertEqual(self.push(OTLP, {"4": {"k8s.namespace.name": "cart"}}), (200, b"{}"))
        self.push(LOKI + "?topic=fixed", {"5": {"namespace": "shop"}})
        self.push(OTLP + "?topic=%7Bservice_name%7D", {"6": {"service.name": "a.b"}})
        self.push(LOKI + "?topic={tenant}", {"7": {"tenant": "claimed"}}, X_Scope_OrgID="red")
        self.push(OTLP + "?topic={tenant}", {"8": {"tenant": "claimed"}}, X_Scope_OrgID="blue")
        self.ask("POST", "/ingest/lines?label.namespace=shop", b"9", Authorization="Bearer " + self.admin)
        self.assertEqual(self.topics(), {"1": "shop", "2": "default", "3": "no__label", "4": "cart", "5": "fixed",
                                         "6": "a__2eb", "7": "red", "8": "blue", "9": "default"})

    def test_a_topic_template_still_produces_distinct_topics_for_label_values_that_exceed_the_size_limits(self) -> None:
        many = {f"k8s.{n}": "x" for n in range(40)}
        for route in (LOKI, OTLP):
            self.push(route, {route + team: {**many, "namespace": route + "x" * 1100 + team} for team in "ab"})
        self.assertEqual(len(set(self.topics().values())), 4)

    def test_if_a_push_includes_a_stream_for_a_forbidden_topic_it_is_reported_and_the_other_streams_are_stored(self) -> None:
        own, other = {"namespace": "shop"}, {"namespace": "bank"}
        status, said = self.push(LOKI, {"1": other, "2": own, "3": {}}, self.shop)
        self.assertEqual(status, 400)
        self.assertIn(b"stored the others: you do not have permission to write to topic bank", said)
        status, said = self.push(OTLP, {"4": other, "5": own}, self.shop)
        self.assertEqual((status, json.loads(said)["partialSuccess"]["rejectedLogRecords"]), (200, "1"))
        self.assertEqual(self.push(LOKI, {"6": other}, self.shop)[0], 403)
        self.assertEqual(self.topics(), dict.fromkeys("235", "shop"))
        shown = oklog.run("status", "-store", self.n.api, env={"OKLOG_TOKEN": self.admin}).stdout
        self.assertRegex(b" ".join(shown.split()), rb"Lines from shipper are rejected.*such as bank")

    def test_an_invalid_topic_template_is_refused(self) -> None:
        for route in (LOKI + "?topic={a}{b}", "/ingest/lines?topic={host}"):
            status, said = self.push(route, {"1": {}})
            self.assertEqual((status, b"topic: " in said), (400, True))
        done = oklog.run("ingeststore", "-ingest.topic", "{namespace")
        self.assertEqual((done.returncode, b"in braces" in done.stderr), (2, True))


class Shipper(oklog.Case):
    def test_one_batch_from_the_pino_logger_can_be_split_across_several_topics(self) -> None:
        node = self.node("-ingest.topic", "{app}_{level}").start()
        program = documented.settings("pino-loki", node.api) + 'logger.info("a"); logger.error("b"); transport.end();'
        npm_clients.run(self.private_file("log.js", program), env={"NODE_PATH": str(npm_clients.HOME / "node_modules")})
        self.assertEqual([json.loads(node.lines("-topic", topic))["msg"] for topic in ("shop_info", "shop_error")], ["a", "b"])


if __name__ == "__main__":
    unittest.main()
