"""Tests that values, hosts, levels and resource attributes are stored as their senders meant them."""
import json
import socket
import struct
import time
import unittest

import oklog
from fluent_bytes import Acknowledged, EventTime, Packed
from inputs import elastic_test


def attributes(pairs):
    return [{"key": key, "value": {"stringValue": value}} for key, value in pairs.items()]


def extension(kind, payload):
    return Packed(struct.pack(">BBb", 0xc7, len(payload), kind) + payload)


class SentValues(elastic_test.Node):
    def setUp(self):
        oklog.Case.setUp(self)
        self.n = self.node("-ingest.fluent", "tcp://127.0.0.1:0", "-ingest.syslog", "tcp://127.0.0.1:0", *oklog.QUICK).start()
        self.now = int(time.time()) - 10

    def otlp(self, resource, *records, scope=None):
        scopes = [{"scope": scope or {}, "logRecords": records}]
        body = json.dumps({"resourceLogs": [{"resource": {"attributes": attributes(resource)}, "scopeLogs": scopes}]})
        status, _, reply = self.ask("POST", "/v1/logs", body.encode(), Content_Type="application/json")
        self.assertEqual(status, 200)
        return json.loads(reply)

    def fluent(self, *entries):
        client = Acknowledged(self.n)
        self.addCleanup(client.close)
        client.send("app", list(entries))

    def timed(self, *records):
        return [[EventTime(self.now, i * 10**6), record] for i, record in enumerate(records)]

    def logs(self, *flags):
        done = oklog.run("logs", "-store", self.n.api, *flags)
        return sorted(done.stdout.decode().splitlines()), done.stderr.decode()

    def test_fluent_fields_keep_their_numbers_times_and_binary_data(self):
        fields = {"order": Packed(struct.pack(">Bd", 0xcb, 1e5)), "share": Packed(struct.pack(">Bf", 0xca, 0.1)),
                  "rate": Packed(struct.pack(">Bd", 0xcb, float("nan"))), "at": EventTime(1800000000, 5 * 10**8),
                  "due": {"go": extension(5, struct.pack(">qi", 1800000000, 0))}, "key": b"\xff\x01", 7: "seven"}
        self.fluent([extension(-1, struct.pack(">I", self.now)), {"message": "paid", **fields}])
        one, = self.records()
        self.assertEqual(one["line"], "paid order=100000 share=0.1 rate=NaN at=2027-01-15T08:00:00.5Z "
                                      "due.go=2027-01-15T08:00:00Z key=\"/wE=\" 7=seven")
        self.assertEqual(one["time"], time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(self.now)))

    def test_a_journal_entry_over_fluent_forward_has_its_level_and_host(self):
        self.fluent(*self.timed({"MESSAGE": "a", "PRIORITY": "3", "_HOSTNAME": "db1"},
                                {"MESSAGE": "b", "PRIORITY": 4, "HOSTNAME": "db2"},
                                {"message": "c", "priority": "2", "hostname": "db3", "boot_id": "b0"},
                                {"MESSAGE": "ERROR d", "PRIORITY": "6", "_HOSTNAME": "db4"},
                                {"MESSAGE": "e", "PRIORITY": "3", "_HOSTNAME": "db5", "CONTAINER_ID": "9a"},
                                {"message": "a ticket", "priority": "2", "hostname": "example.com"}))
        self.assertEqual(self.n.lines("-fields", "level,host", "-o", "csv").decode().split()[-6:],
                         ["error,db1", "warn,db2", "fatal,db3", "error,db4", ",db5", ",127.0.0.1"])

    def test_a_journal_entry_in_a_bulk_request_has_its_host(self):
        rows = [{"MESSAGE": "a", "_HOSTNAME": "db1"}, {"HOSTNAME": "db2", "MESSAGE": "b"},
                {"MESSAGE": "c", "_HOSTNAME": "db0", "host": "db3"}, {"message": "d", "HOSTNAME": "example.com"}]
        self.ask("POST", "/logs/_bulk", elastic_test.bulk(*rows))
        self.assertCountEqual([r["labels"]["host"] for r in self.records()], ["db1", "db2", "db3", "127.0.0.1"])

    def test_a_stack_trace_from_sysloghandler_is_whole_even_as_the_first_message(self):
        trace = 'failed\nTraceback (most recent call last):\n  File "a.py", line 1\nValueError: tea'
        with oklog.connect(self.n.addresses["syslog-tcp"]) as s:
            for count in (1, 2):
                s.sendall(f"<11>{trace}\0".encode())
                oklog.until(lambda: len(self.records()) >= count, "the message")
        self.assertEqual([r["line"].removesuffix(" level=error") for r in self.records()], [trace] * 2)

    def test_opentelemetry_data_from_fluent_bit_is_kept(self):
        resource = {"service.name": "shop", "host.name": "web1", **{f"os.x{i:02}": i for i in range(24)}}
        group = {"resource": {"attributes": resource}, "scope": {"name": "cart"}}
        metadata = {"otlp": {"severity_number": 17, "severity_text": "ERROR", "attributes": {"user": {"id": 7}},
                             "span_id": bytes(range(8)), "trace_flags": 1}}
        self.fluent([[EventTime(0xffffffff), {"schema": "otlp"}], group],
                    [[EventTime(self.now), metadata], {"log": "failed"}],
                    [[EventTime(0xfffffffe), {}], {}],
                    [[EventTime(self.now + 1), {}], {"log": "outside"}])
        inside, outside = self.records()
        self.assertEqual(inside["line"], "failed level=error user.id=7 span_id=0001020304050607 os.x23=23")
        self.assertEqual([inside["labels"][name] for name in ("service.name", "host", "otel.scope.name", "tag")],
                         ["shop", "web1", "cart", "app"])
        self.assertEqual((outside["line"], outside["labels"]),
                         ("outside", {"host": "127.0.0.1", "tag": "app", "source": "app", "oklog.service": "app",
                                      "oklog.added": "source,oklog.service"}))

    def test_all_resource_attributes_are_searchable_and_the_useful_ones_are_labels(self):
        useful = ["service.version", "k8s.cluster.name", "k8s.deployment.name", "deployment.environment.name", "team"]
        names = ["k8s.pod.uid", *(f"k8s.pod.label.l{i}" for i in range(30)), *useful]
        self.otlp(dict.fromkeys(names, "x y"), {"body": {"stringValue": '{"msg":"hello"}'}},
                  scope={"attributes": attributes({"plugin": "x y"})})
        self.assertLessEqual(set(useful), set(self.records()[0]["labels"]))
        conditions = [word for name in ("k8s.pod.uid", "k8s.pod.label.l29", "msg") for word in ("-where", name)]
        self.assertEqual(self.n.lines("-bare", *conditions, "-where", "k8s.pod.uid=x y"), b'{"msg":"hello"}\n')

    def test_an_empty_otlp_record_is_reported_unless_it_is_a_blank_line_in_a_file(self):
        blank = {"body": {"stringValue": ""}, "attributes": attributes({"log.file.path": "/a.log"})}
        reply = self.otlp({}, {}, blank, {"body": {"stringValue": "a"}})
        self.assertEqual(reply["partialSuccess"]["rejectedLogRecords"], "1")
        self.assertIn(b"the record has no body", oklog.run("status", "-store", self.n.api).stdout)

    def test_a_visitor_or_a_dash_does_not_become_the_host(self):
        apache = {"user": "-", "method": "GET", "path": "/", "code": "200", "size": "2"}
        rows = [({"host": "10.0.0.7", **apache}, "127.0.0.1"), ({"host": "crawler.example.com", **apache}, "127.0.0.1"),
                ({"host": "::1", "method": "GET", "status": 200, "hostname": "web1"}, "web1"),
                ({"host": "-", "remote": "10.0.0.7", **apache}, "127.0.0.1"),
                ({"host": "10.0.0.2", "remote_addr": "10.0.0.7", **apache}, "10.0.0.2"),
                ({"host": "web3", "user": "bob", "size": 5, "status": "done"}, "web3"),
                ({"host": "web3", "user": "bob", "size": 5, "code": 0}, "web3"),
                ({"host": "web2", "method": "GET", "status": 200}, "web2"), ({"host": "10.0.0.3"}, "10.0.0.3")]
        self.ask("POST", "/logs/_bulk", elastic_test.bulk(*({**row, "n": i} for i, (row, _) in enumerate(rows))))
        self.assertEqual({json.loads(r["line"])["n"]: r["labels"]["host"] for r in self.records()},
                         {i: host for i, (_, host) in enumerate(rows)})
        gelf = {"short_message": "visit", "host": "10.0.0.7", "_method": "GET", "_code": 200}
        self.ask("POST", "/gelf", json.dumps(gelf).encode())
        one, = self.records("visit")
        self.assertEqual((one["line"], one["labels"]["host"]), ("visit host=10.0.0.7 method=GET code=200", "127.0.0.1"))

    def test_a_stack_trace_over_syslog_is_not_taken_for_a_program_or_host(self):
        rows = [("web1 ", "\tjava.lang.IllegalStateException: no card", "web1", None),
                ("web1 ", "shop.Pay$Declined: no card", "web1", None), ("web1 ", "ValueError: tea", "web1", None),
                ("", "Caused by: java.io.IOException: full", "127.0.0.1", None),
                ("- cron: ", "ran", "127.0.0.1", "cron"), ("web1 org.gnome.Shell: ", "ready", "web1", "org.gnome.Shell")]
        with oklog.connect(self.n.addresses["syslog-tcp"]) as s:
            for head, text, _, _ in rows:
                s.sendall(f"<11>{time.strftime('%b %e %T', time.gmtime())} {head}{text}\n".encode())
            s.shutdown(socket.SHUT_WR)
        oklog.until(lambda: len(self.records()) == len(rows), "all messages")
        self.assertCountEqual([(r["line"].removesuffix(" level=error"), r["labels"]["host"], r["labels"].get("app"))
                               for r in self.records()], [row[1:] for row in rows])

    def test_the_logs_command_understands_opentelemetry_names_for_pods(self):
        pod = {"k8s.namespace.name": "shop", "k8s.pod.name": "web-0", "k8s.container.name": "web", "k8s.pod.label.tier": "a"}
        for run, text in enumerate(("first", "second")):
            path = attributes({"log.file.path": f"/var/log/pods/shop_web-0_1/web/{run}.log"})
            self.otlp(pod, {"timeUnixNano": (self.now + run) * 10**9, "body": {"stringValue": text}, "attributes": path})
        stream = {"k8s_namespace_name": "bar", "k8s_pod_name": "db-0", "k8s_container_name": "db"}
        push = {"streams": [{"stream": stream, "values": [[str(self.now * 10**9), "third namespace=shop"]]}]}
        self.ask("POST", "/loki/api/v1/push", json.dumps(push).encode(), Content_Type="application/json")
        web, db = ["shop/web-0/web:first", "shop/web-0/web:second"], ["bar/db-0/db:third namespace=shop"]
        for flags, lines in (("--namespace shop", web), ("--namespace bar --namespace shop", db + web), ("--container db", db),
                             ("--selector tier=a", web), ("--selector tier!=a", db), ("--exclude-pod web", db),
                             ("--exclude-container db", web), ("--previous --namespace shop", web[:1])):
            self.assertEqual(self.logs("--pod-prefix", *flags.split())[0], lines, flags)
        self.assertIn("-where k8s.pod.name=web-0", self.logs("web-0")[1])
        self.assertIn("-where k8s_pod_name=db-0", self.logs("db-0")[1])


if __name__ == "__main__":
    unittest.main()
