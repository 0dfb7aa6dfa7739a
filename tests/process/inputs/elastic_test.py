"""Tests that a node stores documents from unmodified Elasticsearch clients unchanged, even if the node is killed
meanwhile."""
import datetime
import gzip
import http.client
import json
import os
import re
import subprocess
import time
import unittest

import documented
import npm_clients
import oklog
import rsyslog
import syslog_ng

Answer = tuple[int, http.client.HTTPMessage, bytes]
PYTHON = "/usr/bin/python3"  # Debian's Python packages are installed only for this interpreter.


def moment(ms: int) -> str:
    """Returns a timestamp from five minutes ago, plus `ms` milliseconds."""
    at = datetime.datetime.now(datetime.timezone.utc).replace(microsecond=0) - datetime.timedelta(minutes=5)
    return (at + datetime.timedelta(milliseconds=ms)).strftime("%Y-%m-%dT%H:%M:%S.%f")[:-3] + "Z"


def bulk(*documents: dict[str, object], **action: object) -> bytes:
    """Returns the body of a bulk request as clients write it, with one compact JSON object per line."""
    lines = [json.dumps(one, separators=(",", ":")) for d in documents for one in ({"create": action}, d)]
    return "\n".join([*lines, ""]).encode()


class Node(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node("-api", oklog.free_address(), *oklog.QUICK).start()

    def ask(self, method: str, target: str, body: bytes = b"", **headers: str) -> Answer:
        c = http.client.HTTPConnection(*oklog.place(self.n.api), timeout=oklog.PATIENCE)
        try:
            c.request(method, target, body or None, {name.replace("_", "-"): value for name, value in headers.items()})
            r = c.getresponse()
            return r.status, r.headers, r.read()
        finally:
            c.close()

    def records(self, *flags: str) -> list[dict[str, object]]:
        return [json.loads(line) for line in self.n.lines("-from", "1h", "-o", "json", *flags).splitlines()]

    def numbers(self) -> list[int]:
        """Returns the sorted values of N from all stored lines that contain "number N"."""
        return sorted(int(n) for n in re.findall(rb"number (\d+)", self.n.lines("-from", "1h")))

    def crash(self) -> None:
        self.n.kill()
        self.n.start()


class Requests(Node):
    """Imitates the requests of shippers that are not installed here, based on their source code."""

    def test_the_node_responds_to_client_probes_as_elasticsearch_does(self) -> None:
        for target, agent, said in (
                ("/", "Elastic-Filebeat/8.19.0 (linux; amd64)", "You Know, for Search"), ("/", "logstash/8.19.0", '"8.19.0"'),
                ("/_license", "", '"active"'), ("/_cluster/health?wait_for_nodes=%3E%3D1", "", "green"),
                ("/_cat/health", "", ""),
                ("/_index_template/filebeat-8.19.0", "", '"index_templates":[]'), ("/_ilm/policy/logs", "", "{}"),
                ("/_nodes/http", "", "{}"), ("/_nodes/http", "elastic-java/9.5.6", '"nodes":{}'), ("/", "elastic", "build_hash"),
                ("/_xpack", "", '"ilm":{"available":false'), ("/_cluster/health", "", "number_of_pending_tasks"),
                ("/_refresh", "", "_shards"), ("/_all/_refresh", "", "_shards"), ("/a,b*/_refresh", "", "_shards")):
            status, headers, body = self.ask("GET", target, User_Agent=agent)
            self.assertEqual((status, headers["X-Elastic-Product"], headers["Content-Type"]),
                             (200, "Elasticsearch", "application/json"), target)
            self.assertIn(said, body.decode())
        for target in ("/", "/_data_stream/filebeat-8.19.0", "/filebeat"):
            self.assertEqual(self.ask("HEAD", target)[0], 200, target)
        large = json.dumps({"mappings": {"_meta": {"note": "x" * 2_000_000}}}).encode()
        for target in ("/_index_template/x", "/_ilm/policy/x", "/logs/_alias/x", "/_ingest/pipeline/x"):
            self.assertEqual(self.ask("PUT", target, large)[::2], (200, b'{"acknowledged":true}'), target)
        self.assertEqual(json.loads(self.ask("PUT", "/logs-000001", large)[2]),
                         {"acknowledged": True, "shards_acknowledged": True, "index": "logs-000001"})

    def test_browsers_are_redirected_to_the_web_ui(self) -> None:
        for accept in ("text/html,application/xhtml+xml,*/*;q=0.8", "*/*"):
            status, headers, _ = self.ask("GET", "/", Accept=accept, User_Agent="Mozilla/5.0")
            self.assertEqual((status, headers["Location"]), (301, "ui/"))

    def test_each_shipper_receives_the_response_that_it_expects(self) -> None:
        at = moment(250)
        plain = {"Content_Type": "application/json; charset=UTF-8", "Accept": "application/json"}
        packed = {"Content_Type": "application/json", "Content_Encoding": "gzip"}
        nd = {"Content_Type": "application/x-ndjson"}
        asked = "errors,items.index.status,items.index.error,items.create.status,items.create.error"
        for name, target, headers, action, document in (
                ("filebeat", "/_bulk?filter_path=" + asked.replace(",", "%2C"), plain, '{"create":{"_index":"filebeat"}}',
                 f'{{"@timestamp":"{at}","message":"a","host":{{"name":"web1"}},"agent":{{"type":"filebeat"}}}}'),
                ("logstash", "/_bulk?filter_path=errors,items.*.error,items.*.status", packed,
                 '{"index":{"_id":null,"_index":"logstash","routing":null}}',
                 f'{{"host":{{"name":"web1"}},"@version":"1","@timestamp":"{at}","message":"a"}}'),
                ("fluent-bit", "/_bulk", nd, '{"create":{"_index":"fluent-bit","_type":"_doc"}}',
                 f'{{"@timestamp":"{at}","log":"a","hostname":"web1"}}'),
                ("vector", "/_bulk?timeout=60s", nd, '{"index":{"_index":"vector","_type":"_doc"}}',
                 f'{{"host":"web1","message":"a","source_type":"file","timestamp":"{at[:-1]}123456Z"}}')):
            body = f"{action}\n{document}\n".encode() * 2
            status, told, answer = self.ask("POST", target, gzip.compress(body) if headers is packed else body,
                                            User_Agent=name, **headers)
            self.assertEqual((status, told["X-Elastic-Product"]), (200, "Elasticsearch"), answer)
            self.assertRegex(answer, rb'\A\{"took":\d+,"errors":false,"items":\[')
            done = next(iter(json.loads(action)))
            self.assertEqual([item[done]["status"] for item in json.loads(answer)["items"]],
                             [] if name == "fluent-bit" else [201, 201])
            found = self.records("-where", "index=" + name)
            self.assertEqual([(r["line"], r["time"], r["labels"]) for r in found],
                             [(document, at, {"host": "web1", "index": name})] * 2)

    def test_fluent_bit_can_read_the_response_to_a_batch_of_any_size(self) -> None:
        good = bulk(*({"@timestamp": moment(0), "log": f"number {i}"} for i in range(20_000)), _index="fluent-bit")
        bad = b'{"update":{"_id":"1"}}\n{"doc":{}}\n'
        for body, errors, items in ((good, False, 0), (good + bad, False, 0), (bad * 20_000, True, 0), (bad, True, 1)):
            status, _, answer = self.ask("POST", "/_bulk", body, User_Agent="Fluent-Bit")
            self.assertLess(len(answer), 511_000)
            self.assertEqual((status, json.loads(answer)["errors"], len(json.loads(answer)["items"])), (200, errors, items))
        self.assertEqual(set(self.numbers()), set(range(20_000)))
        self.assertIn(b"append-only", self.n.get("/-/status")[2])
        self.assertEqual(len(json.loads(self.ask("POST", "/_bulk", good, User_Agent="Fluentd")[2])["items"]), 20_000)

    def test_official_clients_receive_every_error_as_json(self) -> None:
        for method, target, status in (("POST", "/x/_search", 404), ("GET", "/x/_doc/1", 404), ("DELETE", "/_template/x", 405),
                                       ("POST", "/_index_template/_simulate/x", 404)):
            got, headers, answer = self.ask(method, target, Accept="application/vnd.elasticsearch+json; compatible-with=9")
            self.assertEqual((got, headers["Content-Type"], json.loads(answer)["status"]), (status, "application/json", status))
            self.assertTrue(json.loads(answer)["error"]["reason"])

    def test_a_resent_batch_is_stored_once(self) -> None:
        batch = bulk(*({"@timestamp": moment(i), "message": f"number {i}"} for i in range(50)), _index="x")
        lone = bulk({"@timestamp": moment(0), "message": "number 50"}, _index="x", _id="50")
        for body in (batch, lone, batch, lone):
            self.assertEqual(self.ask("POST", "/_bulk", body)[0], 200)
        self.assertEqual(self.numbers(), list(range(51)))

    def test_errors_are_reported_in_the_elasticsearch_format(self) -> None:
        good = b'{"index":{}}\n{"message":"number 7"}\n'
        for body, reason in ((b"", "request body is required"), (good[:-1], "terminated by a newline"),
                             (b"{}\n" + good, r"line \[1\]")):
            status, headers, answer = self.ask("POST", "/x/_bulk", body)
            self.assertEqual((status, headers["X-Elastic-Product"]), (400, "Elasticsearch"))
            self.assertRegex(json.loads(answer)["error"]["reason"], reason)
        self.assertEqual(self.numbers(), [])
        answer = json.loads(self.ask("POST", "/x/_bulk", b'{"index":{}}\nno json\n' + good)[2])
        self.assertEqual((answer["errors"], [i["index"]["status"] for i in answer["items"]]), (True, [400, 201]))
        self.assertEqual(self.numbers(), [7])

    def test_single_documents_are_accepted_but_paths_that_are_not_an_index_are_rejected(self) -> None:
        for target in ("/x/_doc", "/x/_doc/1", "/x/_create/2", "/system/events", "/x/_doc/a%2Fb?refresh",
                       "/%3Cx-%7Bnow%2Fd%7D%3E/_doc"):
            status, _, answer = self.ask("POST", target, b'{\n  "message": "number 1"\n}\n')
            self.assertEqual((status, "status" in json.loads(answer)), (201, False), answer)
        self.assertEqual([r["line"] for r in self.records()], ['{\n  "message": "number 1"\n}'] * 6)
        self.assertIn("<x-{now/d}>", [r["labels"]["index"] for r in self.records()])
        for target, status in (("/store/events", 404), ("/ingest/events", 404), ("/ui/x", 405), ("/-/_doc", 404),
                               ("/x/_search", 404), ("/_x/_doc", 400), ("/nothing", 404)):
            self.assertEqual(self.ask("POST", target, b'{"message":"number 2"}')[0], status, target)
        self.assertEqual(self.numbers(), [1] * 6)

    def test_an_index_can_have_a_name_with_which_other_routes_begin(self) -> None:
        names = "metrics agents ingest store ui documents standing loki api v1 health ready mcp".split()
        document = b'{"message":"a"}'
        for name in names:
            for method, path, body, status in (
                    ("PUT", "", b"{}", 200), ("PUT", "/_mapping", b"{}", 200), ("POST", "/_doc", document, 201),
                    ("PUT", "/_doc/1", document, 201), ("PUT", "/_create/2", document, 201),
                    ("POST", "/_bulk", bulk({"message": "a"}), 200), ("GET", "/_refresh", b"", 200),
                    ("POST", "/_refresh", b"", 200)):
                got, headers, _ = self.ask(method, f"/{name}{path}", body)
                self.assertEqual((got, headers["X-Elastic-Product"]), (status, "Elasticsearch"), (method, name, path))
        self.assertCountEqual([r["labels"]["index"] for r in self.records()], names * 4)
        self.assertIn(b"# TYPE", self.ask("GET", "/metrics")[2])

    def test_requests_to_read_or_change_documents_are_explained(self) -> None:
        for method, target in (("POST", "/_search"), ("GET", "/_search"), ("POST", "/_count"), ("GET", "/x/_count"),
                               ("POST", "/x/_search"), ("GET", "/x/_doc/1"), ("DELETE", "/x/_doc/1"), ("POST", "/x/_update/1"),
                               ("POST", "/store/_search"), ("DELETE", "/agents/_doc/1")):
            status, _, text = self.ask(method, target)
            self.assertEqual((status, text[:32]), (404, b"oklog only accepts new documents"), (method, target))


class Guarded(Node):
    def test_a_token_is_accepted_as_a_basic_auth_password_and_authentication_errors_are_sent_as_plain_text(self) -> None:
        access = self.private_file("access")
        token = self.make_token(access, "beats", "-may", "write", "-topics", "beats")
        self.n.stop()
        self.n.flags += ["-access", access]
        self.n.start()
        body = bulk({"message": "number 1"})
        status, headers, answer = self.ask("POST", "/_bulk", body)
        self.assertEqual((status, headers["X-Elastic-Product"], headers["Content-Type"][:10]),
                         (401, "Elasticsearch", "text/plain"), answer)
        for name in ("metrics", "ui", "agents", "store"):
            self.assertEqual(self.ask("POST", f"/{name}/_bulk", body)[0], 401)
            self.assertEqual(self.ask("POST", f"/{name}/_bulk", body, Authorization="Bearer " + token)[0], 200)
        self.assertEqual(self.ask("POST", "/store/_verify", Authorization="Bearer " + token)[0], 403)
        answer = self.ask("POST", "/_bulk", body, X_Elastic_Client_Meta="es=7.17.0")[2]
        self.assertEqual(json.loads(answer)["error"]["type"], "security_exception")
        login = subprocess.run(["base64", "-w0"], input=f"any:{token}".encode(), capture_output=True, check=True).stdout.decode()
        self.assertEqual(self.ask("POST", "/_bulk", body, Authorization="Basic " + login)[0], 200)


class Clients(Node):
    """Checks that all lines from real clients arrive, even if the node is killed and restarted while they are
    sent."""

    def until_all(self, count: int) -> None:
        oklog.until(lambda: len(set(self.numbers())) == count, f"{count} lines")

    def test_batches_from_rsyslog_arrive_despite_crashes(self) -> None:
        sender = rsyslog.Daemon(self, documented.settings("rsyslog omelasticsearch", self.n.api))
        at = moment(123)
        for part in range(4):
            sender.send(*(f"<14>1 {at} web7 shop 42 - - number {i}" for i in range(500 * part, 500 * part + 500)))
            if part % 2:
                self.crash()
        self.until_all(2000)
        first = next(r for r in self.records() if re.search(r"number 0\b", str(r["line"])))
        self.assertEqual((first["time"], first["labels"]), (at, {"host": "web7", "index": "system"}))
        self.assertEqual(json.loads(str(first["line"]))["message"], "number 0")

    def test_single_lines_from_rsyslog_arrive(self) -> None:
        batches = documented.settings("rsyslog omelasticsearch", self.n.api)
        sender = rsyslog.Daemon(self, batches.replace('bulkmode="on"', ""))
        sender.send(*(f"<14>1 {moment(i)} web7 shop 42 - - number {i}" for i in range(20)))
        self.until_all(20)
        self.assertEqual(self.numbers(), list(range(20)))
        self.assertEqual({json.dumps(r["labels"]) for r in self.records()}, {'{"host": "web7", "index": "system"}'})

    @unittest.skipIf(syslog_ng.MISSING, syslog_ng.MISSING)
    def test_lines_from_syslog_ng_arrive_despite_a_crash(self) -> None:
        told = syslog_ng.library("elasticsearch/elastic-http") + documented.settings("syslog-ng elasticsearch-http", self.n.api)
        sender = syslog_ng.Daemon(self, told)
        for part in range(3):
            sender.send(*(f"<14>{time.strftime('%b %e %H:%M:%S', time.gmtime())} shop[42]: number {i}"
                          for i in range(500 * part, 500 * part + 500)))
            if part == 1:
                self.crash()
        self.until_all(1500)
        document = json.loads(str(self.records()[0]["line"]))
        self.assertEqual((document["PROGRAM"], document["PID"]), ("shop", "42"))

    def test_lines_from_winston_arrive_despite_a_crash(self) -> None:
        program = os.path.join(self.where, "log.js")
        with open(program, "w", encoding="utf-8") as f:
            f.write(documented.settings("winston-elasticsearch", self.n.api))
            f.write('require("readline").createInterface({ input: process.stdin })'
                    '.on("line", (line) => logger.info(line)).on("close", () => logger.end());\n')
        with npm_clients.start(program, env={"NODE_PATH": str(npm_clients.HOME / "node_modules")}) as client:
            self.addCleanup(client.kill)
            assert client.stdin is not None
            for part in range(2):
                client.stdin.writelines(f"number {i}\n" for i in range(100 * part, 100 * part + 100))
                client.stdin.flush()
                self.until_all(100 * part + 100)
                if part == 0:
                    self.crash()
            client.stdin.close()
            self.assertEqual(client.wait(oklog.PATIENCE), 0)
        record = self.records()[0]
        document = json.loads(str(record["line"]))
        self.assertEqual((document["severity"], document["@timestamp"]), ("info", record["time"]))
        self.assertEqual(record["labels"], {"host": "127.0.0.1", "index": "logs-" + time.strftime("%Y.%m.%d", time.gmtime())})

    def test_the_javascript_client_can_load_documents_and_refresh(self) -> None:
        with npm_clients.start("elasticsearch_replies.js", "http://" + self.n.api) as client:
            self.assertEqual(json.loads(npm_clients.read_line(client)),
                             {"stored": [2, 2], "shards": 0, "index": "shop", "error": "resource_not_found_exception"})

    def test_documents_from_the_python_client_are_stored_once_despite_crashes(self) -> None:
        program = """
import sys
from elasticsearch import Elasticsearch, helpers
client = Elasticsearch([sys.argv[1]])
documents = [{"_index": "py", "_id": i, "@timestamp": sys.argv[2], "message": f"number {i}"} for i in range(1000)]
alone = client.index(index="py", id=1000, body=documents[-1])
print(client.info()["tagline"], helpers.bulk(client, documents), alone["result"])
"""
        at = moment(7)
        for _ in range(2):
            done = subprocess.run([PYTHON, "-c", program, "http://" + self.n.api, at], capture_output=True, check=False,
                                  text=True, timeout=oklog.PATIENCE, env=oklog.environment())
            self.assertEqual(done.stdout, "You Know, for Search (1000, []) created\n", done.stderr)
            self.crash()
        self.assertEqual(self.numbers(), [*range(1000), 999])
        self.assertEqual({r["time"] for r in self.records()}, {at})


if __name__ == "__main__":
    unittest.main()
