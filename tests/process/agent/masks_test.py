"""Checks that the manual's masks hide secrets in escaped text, labels and attributes, whichever input receives them."""
import base64
import http.client
import json
import pathlib
import shlex
import time
import unittest

import oklog
from agent_case import AgentCase
from fluent_bytes import Acknowledged, EventTime

MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs/agent.md"
FLAGS = shlex.split(next(x for x in MANUAL.read_text().splitlines() if x.startswith("oklog ingeststore -strip-color")))[2:]
SECRETS = (b"s3cr3t", b"hunter3", b"4111111111111111", b"[31m")
INNER = json.dumps({"token": "s3cr3t", "msg": '\x1b[31mlogin password="hunter3" card\t4111111111111111'})
MASKED = json.dumps({"token": "***", "msg": 'login password="***" card\t***'})


def line(name, inner=INNER):
    return json.dumps({"input": name, "log": inner})


class Masks(AgentCase):
    def post(self, target, body, **headers):
        c = http.client.HTTPConnection(*oklog.place(self.n.api), timeout=oklog.PATIENCE)
        self.addCleanup(c.close)
        c.request("POST", target, body if isinstance(body, str) else json.dumps(body),
                  {"Content-Type": "application/json", **{k.replace("_", "-"): v for k, v in headers.items()}})
        response = c.getresponse()
        self.assertLess(response.status, 300, response.read())

    def records(self, count):
        """Waits for this many lines, and checks that neither their text nor their labels contain a secret."""
        oklog.until(lambda: int(self.n.lines("-c")) >= count, f"{count} lines")
        found = self.n.lines("-o", "json")
        for secret in SECRETS:
            self.assertNotIn(secret, found)
        return [json.loads(one) for one in found.splitlines()]

    def test_a_node_masks_escaped_text_from_every_input(self):
        ports = [part for name in ("fluent", "syslog", "gelf") for part in ("-ingest." + name, "tcp://127.0.0.1:0")]
        self.n = self.node(*oklog.QUICK, *FLAGS, *ports).start()
        now = time.time_ns()
        oklog.send(self.n.fast, line("tcp").encode() + b"\n")
        self.n.forward(line("agent").encode() + b"\n")
        self.post("/ingest/lines", line("http") + "\n", Content_Type="text/plain")
        self.post("/loki/api/v1/push", {"streams": [{"stream": {"job": "a"}, "values": [[str(now), line("loki")]]}]})
        self.post("/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": [{"body": {"stringValue": line("otlp")}}]}]}]})
        self.post("/logs/_bulk", '{"create":{}}\n' + line("elastic") + "\n")
        self.post("/ingest/lines", {"requestId": "r", "timestamp": now // 10**6,
                                    "records": [{"data": base64.b64encode(line("firehose").encode()).decode()}]},
                  X_Amz_Firehose_Request_Id="r")
        oklog.send(self.n.addresses["syslog-tcp"], f"<14>1 - h app - - - {line('syslog')}\n".encode())
        oklog.send(self.n.addresses["gelf-tcp"],
                   json.dumps({"version": "1.1", "host": "h", "short_message": line("gelf")}).encode() + b"\0")
        fluent = Acknowledged(self.n)
        self.addCleanup(fluent.close)
        fluent.send("app", [[EventTime(now // 10**9), {"log": line("fluent")}]])
        names = ("tcp", "agent", "http", "loki", "otlp", "elastic", "firehose", "syslog", "gelf", "fluent")
        stored = "\n".join(r["line"] for r in self.records(len(names)))
        for name in names:
            self.assertIn(line(name, MASKED), stored)

    def test_a_node_masks_labels_metadata_and_attributes(self):
        self.n = self.node(*oklog.QUICK, *FLAGS).start()
        self.post("/loki/api/v1/push", {"streams": [{"stream": {"job": "a", "token": "s3cr3t"},
                                                     "values": [[str(time.time_ns()), "loki", {"body": INNER}]]}]})
        self.post("/v1/logs", {"resourceLogs": [{
            "resource": {"attributes": [{"key": "args", "value": {"stringValue": "java -Dpassword=hunter3"}}]},
            "scopeLogs": [{"logRecords": [{"body": {"stringValue": "otlp"},
                                           "attributes": [{"key": "body", "value": {"stringValue": INNER}}]}]}]}]})
        self.post("/ingest/lines?label.card=4111111111111111", "http\n", Content_Type="text/plain")
        self.n.forward(b"agent\n", "-label", "token=s3cr3t")
        found = {r["line"].split()[0]: r for r in self.records(4)}
        self.assertEqual(found["loki"]["line"], "loki body=" + json.dumps(MASKED))
        self.assertEqual(found["otlp"]["line"], "otlp body=" + json.dumps(MASKED))
        self.assertEqual(found["loki"]["labels"]["token"], "***")
        self.assertEqual(found["otlp"]["labels"]["args"], "java -Dpassword=***")
        self.assertEqual(found["http"]["labels"]["card"], "***")
        self.assertEqual(found["agent"]["labels"]["token"], "***")

    def test_the_masks_in_the_reference_hide_quoted_values_and_bearer_tokens(self):
        block = (MANUAL.parent / "reference/agents.md").read_text().split("<!-- more masks -->\n```sh\n")[1].split("```")[0]
        self.n = self.node(*oklog.QUICK, *shlex.split(block, comments=True)).start()
        texts = (r'password="a \"&s3cr3t" x=1', "{'password': 'a s3cr3t'}", "Authorization: Bearer s3cr3t")
        self.n.forward("".join(line("a", text) + "\n" for text in texts).encode())
        self.assertEqual([json.loads(r["line"])["log"] for r in self.records(3)],
                         ['password="***" x=1', "{'password': '***'}", "Authorization: Bearer ***"])

    def test_text_that_is_nested_too_deeply_for_the_masks_is_reported(self):
        def codes():
            return [e["code"] for e in json.loads(oklog.run("status", "-store", self.n.api, "-losses", "-json").stdout)["losses"]]
        self.n = self.node(*oklog.QUICK).start()
        three_levels = line("a", line("b", line("c", '{"token":"s3cr3t"}')))
        self.n.forward(three_levels.encode() + b"\n", *FLAGS)
        self.records(1)
        self.assertEqual(codes(), [])
        self.n.forward(line("d", three_levels).encode() + b"\n", *FLAGS)
        oklog.until(lambda: codes() == ["mask_depth_exceeded"], "the report")

    def test_an_agent_masks_escaped_text_and_labels_before_it_sends_them(self):
        self.n = self.node(*oklog.QUICK).start()
        self.agent(*FLAGS, "-label", "token=s3cr3t", "-file", self.append("app.log", line("file") + "\n"), self.n.durable)
        [record] = self.records(1)
        self.assertEqual(record["line"], line("file", MASKED))
        self.assertEqual(record["labels"]["token"], "***")


if __name__ == "__main__":
    unittest.main()
