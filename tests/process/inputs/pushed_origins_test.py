"""Tests the source and the service that a node adds to the lines of Filebeat, Logstash and Fluentd (rule K75)."""
# mypy: allow-untyped-calls
import datetime
import json
import os
import time
import unittest
import urllib.parse
import urllib.request

import oklog
from alerts.alerts_test import AlertCase
from fluent_bytes import Acknowledged

SHOP, NGINX = "/var/log/shop/app.log", "/var/log/nginx/access.log"


def bulk(*lines: tuple[str, str], age: float = 0) -> bytes:
    now = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(seconds=age)
    documents = [{"@timestamp": (now + datetime.timedelta(milliseconds=i)).isoformat(), "host": {"name": "web1"},
                  "log": {"file": {"path": path}}, "message": text} for i, (path, text) in enumerate(lines)]
    return "".join('{"create":{"_index":"filebeat"}}\n' + json.dumps(one) + "\n" for one in documents).encode()


class PushedOrigins(AlertCase):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node("-ingest.fluent", "tcp://127.0.0.1:0", *oklog.QUICK).start()

    def push(self, body: bytes) -> None:
        request = urllib.request.Request(f"http://{self.n.api}/_bulk", body, {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()

    def do(self, *words: str, stdin: str = "") -> str:
        done = oklog.run(*words, stdin=stdin.encode(), env={"OKLOG_STORE": self.n.api})
        self.assertEqual(done.returncode, 0, done.stderr)
        return str(done.stdout.decode())

    def messages(self, *flags: str) -> list[str]:
        return [json.loads(line)["message"] for line in self.n.lines(*flags).splitlines()]

    def loki(self, route: str, query: str) -> object:
        return json.loads(self.n.get(f"/loki/api/v1/{route}?{urllib.parse.urlencode({'query': query})}")[2])["data"]

    def test_context_comes_from_one_file_but_logql_sees_the_labels_that_were_sent(self) -> None:
        self.push(bulk((SHOP, "charging"), (NGINX, "GET /tea"), (SHOP, "declined"), age=5))
        self.assertEqual(self.messages("-B", "1", "-q", "declined"), ["charging", "declined"])
        self.assertEqual(self.messages("-where", "source=" + NGINX), ["GET /tea"])
        self.assertEqual(self.n.lines("-top", "service"), b"shop\t2\nnginx\t1\n")
        streams = self.loki("query_range", '{service_name="unknown_service", source=""}')["result"]
        self.assertEqual([(len(one["values"]), "source" in one["stream"]) for one in streams], [(3, False)])
        self.assertEqual(self.loki("query_range", '{service_name="shop"}')["result"], [])
        self.assertNotIn("source", self.loki("labels", '{host="web1"}'))

    def test_a_fluent_tag_names_the_service(self) -> None:
        sender = Acknowledged(self.n)
        self.addCleanup(sender.close)
        sender.send("shop.web", [[int(time.time()), {"message": "paid"}]])
        self.assertEqual(self.n.lines("-where", "service=shop.web", "-where", "source=shop.web"), b"paid\n")

    def test_a_retry_keeps_its_ids_after_a_restart_and_after_an_upgrade(self) -> None:
        body = bulk((SHOP, "one"), (NGINX, "two"), age=5)
        self.push(body)
        self.n.stop()
        self.n.start()
        self.push(body)
        self.assertEqual(self.messages(), ["one", "two"])
        self.n.stop()
        os.remove(f"{self.n.where}/ingest/origins-since")  # Version 0.7.0 did not write this file.
        earlier = bulk((SHOP, "earlier"), (NGINX, "earlier too"), age=1)
        self.n.start()
        self.push(earlier)
        self.push(bulk((SHOP, "later")))
        self.assertEqual(self.messages("-where", "!source"), ["earlier", "earlier too"])

    def test_only_new_rules_see_the_added_labels(self) -> None:
        self.do("alert", "add", "new", "-q", "declined", "-by", "service_name", "-more-than", "0")
        rule = json.loads(self.n.get("/documents/alert/new")[2])["document"]
        rule["question"] = rule["question"].replace("label_rules=2", "label_rules=1")
        request = urllib.request.Request(f"http://{self.n.api}/documents/alert/old", json.dumps(rule).encode(),
                                         {"If-None-Match": "*", "Content-Type": "application/json"}, method="PUT")
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as saved:
            self.assertIn(b"earlier_origin", saved.read())
        self.do("drop", "add", "quiet", "-topic", "default", "-search", "source=" + NGINX, "-yes", "-anyway")
        self.push(bulk((SHOP, "declined"), (NGINX, "GET /tea"), ("/var/log/mail/a.log", "secret")))
        self.do("erase", "-where", "service_name=mail", "-yes")
        self.assertEqual(self.messages("-topic", "default", "-where", "host=web1"), ["declined"])
        for name, group in (("new", "shop"), ("old", "unknown_service")):
            oklog.until(lambda n=name, g=group: [a["by"] for a in self.judged(self.n, n).get("alerts", [])] == [g], name)


if __name__ == "__main__":
    unittest.main()
