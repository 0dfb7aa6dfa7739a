"""Tests `oklog formats`, and how a cluster's custom log formats reach queries, alerts, drop rules, erasures and agents."""
import gzip
import json
import os
import pathlib
import re
import subprocess
import unittest
import urllib.error
import urllib.parse
import urllib.request

import cluster
import oklog
from agent_case import AgentCase

SHOP = """\
# The shop's own format.
name: shop
service: shop
entries:
  - 'SHOPLOG <{level}> {buyer:word} paid {amount:number}'
levels: {X: error, O: info}
samples:
  - text: 'SHOPLOG <X> secretsample paid 12'
    expect: {level: error, amount: 12}
"""
# In this version, the two fields have swapped places.
SWAPPED = SHOP.replace("{buyer:word} paid {amount:number}", "{amount:word} paid {buyer:number}").replace("amount: ", "buyer: ")
POSTGRES = ("2020-01-02 09:00:01.000 UTC [7] LOG:  duration: 1200.5 ms  statement: select 1\n"
            "\tfrom items\n"
            "2020-01-02 09:00:02 something else\n"
            "2020-01-02 09:00:03.000 UTC [7] ERROR:  division by zero\n")


class FormatsCase(cluster.ClusterCase, AgentCase):
    token = ""

    def do(self, node, verb, *args, code=0, stdin=""):
        """Runs a command, and returns its standard output followed by its standard error."""
        store = ("-store", node.api) if node else ()
        done = oklog.run(*verb.split(), *store, *args, stdin=stdin.encode(), env={"OKLOG_TOKEN": self.token})
        self.assertEqual(done.returncode, code, (done.stdout, done.stderr))
        return (done.stdout + done.stderr).decode()

    def http(self, node, target, body=None, method=None, headers=None):
        headers = (headers or {}) | ({"Authorization": f"Bearer {self.token}"} if self.token else {})
        request = urllib.request.Request(f"http://{node.api}{target}", body and body.encode(), headers, method=method)
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as answer:
            return answer.read().decode()

    def push(self, node, *lines, label="oklog.format=shop"):
        self.http(node, f"/ingest/lines?topic=web&label.{label}", "".join(line + "\n" for line in lines))

    def custom(self, node):
        done = oklog.run("formats", "-store", node.api, "-json", env={"OKLOG_TOKEN": self.token})
        return {one["name"]: one["fields"] for one in json.loads(done.stdout)["formats"] if not one["builtin"]}

    @staticmethod
    def found(node, *flags):
        return sorted(node.lines(*flags).decode().splitlines())


class WithoutANode(FormatsCase):
    def trial(self, path, *flags):
        return json.loads(self.do(None, "formats test", path, "-json", *flags))

    def test_builtin_formats_are_listed_and_shown(self):
        closed = ("-store", oklog.free_address())
        self.assertRegex(self.do(None, "formats", *closed, code=3), r"(?s)postgresql +built-in.*only the built-in formats")
        self.assertIn("name: redis\n", self.do(None, "formats show redis", *closed))
        self.assertIn("cannot be removed", self.do(None, "formats remove redis", *closed, code=1))

    def test_a_log_is_read_the_same_way_in_every_encoding(self):
        windows = POSTGRES.replace("\n", "\r\n")
        reports = []
        for number, data in enumerate((POSTGRES.encode(), gzip.compress(POSTGRES.encode()), windows.encode("utf-16"),
                                       windows.encode("utf-8-sig"), POSTGRES.rstrip().encode())):
            path = pathlib.Path(self.where, f"{number}.log")
            path.write_bytes(data)
            reports.append(self.trial(str(path)))
        reports.append(json.loads(self.do(None, "formats test - -json", stdin=POSTGRES)))
        report = reports[0]
        self.assertEqual(reports, [report] * len(reports))
        self.assertEqual([report[key] for key in ("format", "service", "lines", "lines_not_fitting")],
                         ["postgresql", "postgresql", 4, 1])
        self.assertEqual([(e["first_line"], e["last_line"], e["fits"]) for e in report["entries"]],
                         [(1, 2, True), (3, 3, False), (4, 4, True)])
        self.assertEqual(report["entries"][0]["fields"]["duration"], "1200.5ms")
        self.assertEqual([report["entries"][2][key] for key in ("time", "level")], ["2020-01-02T09:00:03Z", "error"])
        self.assertRegex(self.do(None, "formats test -", stdin=POSTGRES),
                         r"(?s)^Lines 1 to 2\n.*Line 3 \(does not fit.*Lines that do not fit: +1 \(see line 3\)")

    def test_a_local_format_is_tried_and_its_mistakes_are_refused_with_their_line(self):
        log = self.append("a.log", "SHOPLOG <X> ann paid 5\n")
        self.assertIn("no format was recognized", self.do(None, "formats test", log, code=1))
        self.assertIn("no line fits", self.do(None, "formats test", log, "-format", "redis", code=1))
        self.assertIn("Did you mean redis", self.do(None, "formats test", log, "-format", "redsi", code=1))
        entry, = self.trial(log, "-formats", self.append("shop.yaml", SHOP))["entries"]
        self.assertEqual((entry["level"], entry["fields"]), ("error", {"buyer": "ann", "amount": "5"}))
        wrong = self.append("wrong.yaml", SHOP.replace("amount: 12", "amount: 13"))
        self.assertIn("wrong.yaml: line 9: ", self.do(None, "formats test", log, "-formats", wrong, code=1))

    def test_the_example_in_the_manual_works_unchanged(self):
        page = (pathlib.Path(__file__).resolve().parents[3] / "docs/formats.md").read_text(encoding="utf-8")
        example = page.split("<!-- custom format -->\n```yaml\n")[1].split("```")[0]
        log = self.append("shop.log", "2020-01-02 12:00:00 <WARN> cart: a request from 192.0.2.7:80 took 40 ms\n")
        entry, = self.trial(log, "-formats", self.append("shop.yaml", example))["entries"]
        self.assertEqual((entry["level"], entry["fields"]["client"], entry["fields"]["duration"]), ("warn", "192.0.2.7", "40ms"))

    def test_a_second_formats_file_is_refused_unless_it_is_used(self):
        log = self.append("a.log", "SHOPLOG <X> ann paid 5\n")
        other = self.append("other.yaml", SHOP.replace("name: shop", "name: other").replace("SHOPLOG", "OTHERLOG"))
        both = ("-formats", self.append("shop.yaml", SHOP), "-formats", other)
        self.assertIn("separated by lines with ---", self.do(None, "formats test", log, *both, code=2))
        self.assertIn("separated by lines with ---", self.do(None, "forward", *both, oklog.free_address(), code=2))
        self.assertEqual(self.do(None, "query -c -where buyer=ann -format shop -files", log, *both), "1\n")

    def test_an_unknown_format_is_reported_with_the_way_to_get_it_from_the_cluster(self):
        log = self.append("a.log", "hello\n")
        for command in (("formats", "test", log), ("query", "-where", "task", "-files", log), ("forward", oklog.free_address())):
            done = oklog.run(command[0], "-format", "celery", *command[1:], stdin=b"")
            self.assertNotEqual(done.returncode, 0, command)
            self.assertRegex(done.stderr.decode(), r"does not read the cluster's formats.*"
                                                   r"`oklog formats show celery > celery.yaml` and add -formats celery.yaml")

    def test_a_search_of_files_warns_once_that_it_does_not_join_entries(self):
        def warnings(*args, stdin=""):
            return self.do(None, *args, stdin=stdin).count("never joins lines")
        log, copy = self.append("a.log", POSTGRES), self.append("b.log", POSTGRES)
        single = self.append("c.log", POSTGRES.replace("\tfrom items\n", ""))
        self.assertEqual(warnings("query -where duration>1s", log, copy), 1)
        self.assertEqual(warnings("query -fields statement -format postgresql -files", log), 1)
        self.assertEqual(warnings("query -top statement -files -", stdin=POSTGRES), 1)
        self.assertEqual(warnings("query -where duration>1s", single), 0)
        self.assertEqual(warnings("query -q select -files", log), 0)
        self.assertEqual(warnings("grep select", log), 0)


class InACluster(FormatsCase):
    def test_every_node_and_kind_of_query_uses_the_current_version_of_a_format(self):
        nodes = first, second, ingester = self.three("ingeststore", "ingeststore", "ingest")
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes[:2])
        self.push(first, "SHOPLOG <X> ann paid 5")
        self.push(second, "SHOPLOG <O> bob paid 7", label="oklog_format=shop")
        self.push(ingester, "SHOPLOG <O> ann paid 9", label="app=old")
        self.assertIn("oklog.format=shop, but the cluster has no such format", self.do(first, "formats"))
        self.assertIn("was added", self.do(first, "formats add -", stdin=SHOP))
        self.assertIn("is unchanged", self.do(second, "formats add -", stdin=SHOP))
        self.assertEqual(self.do(ingester, "formats show shop"), SHOP)
        self.assertNotIn("no such format", self.do(first, "formats"))
        oklog.until(lambda: all(n.queue_is_empty() for n in nodes), "the lines to be stored")
        for node in (first, second):
            self.assertEqual(self.do(node, "query -c -where amount>1"), "2\n")
            self.assertEqual(self.do(node, "query -c -where buyer=ann -format shop"), "2\n")
            self.assertRegex(self.do(node, "query -top buyer"), r"(?s)ann.*bob")
        for logql in ('{topic="web"} | detected_level="error"', 'count_over_time({topic="web"} | detected_level="error" [1h])'):
            target = "/loki/api/v1/query_range?" + urllib.parse.urlencode({"query": logql, "step": 1})
            self.assertEqual(len(oklog.until(lambda t=target: json.loads(self.http(second, t))["data"]["result"], logql)), 1)
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                "params": {"name": "search_lines", "arguments": {"search": "buyer=bob"}}}
        self.assertIn("bob paid", self.http(first, "/mcp", json.dumps(call), headers={"Content-Type": "application/json"}))
        with open(f"{self.where}/stream.out", "wb") as out:
            self.popen("stream", "-store", first.api, "-where", "buyer=eve", stdout=out, stderr=subprocess.DEVNULL)

        def streamed():
            self.push(ingester, "SHOPLOG <O> eve paid 0")
            return b"eve" in pathlib.Path(self.where, "stream.out").read_bytes()
        oklog.until(streamed, "the live stream to apply the format")

        self.assertIn("was replaced", self.do(first, "formats add -", stdin=SWAPPED))
        for node in (first, second):
            self.assertEqual(node.lines("-c", "-where", "amount>1"), b"0\n")
            self.assertEqual(self.do(node, "query -c -where buyer>1"), "2\n")
        self.do(second, "formats remove shop")
        self.assertEqual(self.custom(first), {})
        self.assertEqual(first.lines("-c", "-where", "buyer>1"), b"0\n")
        self.assertIn("no log format named", self.do(first, "query -c -where buyer>1 -format shop", code=2))
        self.assertIn("no log format named", self.do(first, "formats remove shop", code=1))

    def test_a_running_alert_uses_a_format_that_is_added_later(self):
        node = self.member("n1").start()
        self.assertIn("no log format named", self.do(node, "alert add x -format shop -where amount>9 -more-than 0", code=2))
        self.do(node, "alert add big -where amount>9 -by buyer -more-than 0 -over 5m")
        oklog.until(lambda: '"running"' in self.http(node, "/standing"), "the alert to run")
        self.do(node, "formats add -", stdin=SHOP)
        self.push(node, "SHOPLOG <O> zelda paid 50")
        oklog.until(lambda: "zelda" in self.http(node, "/standing"), "the alert to fire")

    def test_only_an_admin_changes_formats_and_the_node_checks_and_audits_each_change(self):
        access = self.private_file("access")
        admin = self.make_token(access, "ops", "-may", "admin")
        self.token = reader = self.make_token(access, "ana", "-may", "read")
        node = self.member("n1", "-access", access).start()
        self.assertIn("admin", self.do(node, "formats add -", stdin=SHOP, code=1))
        self.token = admin
        for name, text, reason in (("shop", SHOP.replace("levels", "levles"), "line 6: "), ("other", SHOP, "name: "),
                                   ("redis", SHOP.replace("name: shop", "name: redis"), "built-in")):
            with self.assertRaises(urllib.error.HTTPError) as refused:
                self.http(node, f"/documents/format/{name}", json.dumps({"text": text}), "PUT", {"If-None-Match": "*"})
            self.assertIn(reason, refused.exception.read().decode())
        self.do(node, "formats add -", stdin=SHOP)
        self.token = reader
        self.assertEqual(self.custom(node), {"shop": ["amount", "buyer", "level"]})
        self.do(node, "formats remove shop", code=1)
        self.token = admin
        self.do(node, "formats remove shop")

        def audited():
            return node.query("-topic", "oklog-audit", "-q", "format shop: version", env={"OKLOG_TOKEN": admin}).stdout
        oklog.until(lambda: audited().count(b"ops") == 2, "both changes to be audited")

    def test_formats_are_exported_applied_and_restored(self):
        node = self.member("n1").start()
        self.do(node, "formats add -", stdin=SHOP)
        self.do(node, "alert add big -format shop -where amount>9 -more-than 0")
        self.do(node, "drop add small -format shop -where amount<1 -yes -anyway")
        exported = self.do(node, "config export")
        self.assertIn("already matches", self.do(node, "config apply - -yes", stdin=exported))
        self.assertEqual(self.do(node, "formats show shop"), SHOP)

        other = self.member("n2").start()
        line = next(i for i, text in enumerate(exported.splitlines(), 1) if "amount: 12" in text)
        wrong = exported.replace("amount: 12", "amount: 13")
        self.assertIn(f"stdin:{line}: ", self.do(other, "config apply - -yes", stdin=wrong, code=1))
        self.assertIn("cannot be previewed", self.do(other, "config apply - -yes", stdin=exported, code=1))
        self.do(other, "config apply - -yes -anyway -set prod", stdin=exported)
        self.assertEqual(self.do(other, "config export"), exported)
        self.do(other, "config apply - -yes -set prod -prune", stdin="searches: [{name: all, q: a}]\n")
        self.assertEqual(self.custom(other), {})

        self.do(node, "backup", f"{self.where}/backup")
        restored = self.member("n3")
        self.do(None, "restore", f"{self.where}/backup", "-store.path", f"{restored.where}/store")
        self.assertEqual(self.do(restored.start(), "formats show shop"), SHOP)

    def test_changing_or_removing_a_format_does_not_change_what_a_drop_rule_removes(self):
        node = self.member("n1").start()
        self.do(node, "drop add early -where amount=7 -yes")
        self.do(node, "formats add -", stdin=SHOP)
        self.push(node, "SHOPLOG <O> ann paid 1", "SHOPLOG <O> bob paid 7")
        self.assertIn("dropped 1 of 2 lines", self.do(node, "drop add ann -where buyer=ann -yes"))
        self.do(node, "formats add - -anyway", stdin=SWAPPED)
        self.push(node, "SHOPLOG <O> ann paid 2", "SHOPLOG <O> 7 paid 2")
        self.do(node, "formats remove shop -anyway")
        self.assertEqual(node.stop(), 0)
        self.push(node.start(), "SHOPLOG <O> ann paid 3", "SHOPLOG <O> bob paid 3")
        self.assertEqual([line[12:] for line in self.found(node, "-q", "SHOPLOG")],
                         ["7 paid 2", "ann paid 1", "bob paid 3", "bob paid 7"])

    def test_removing_a_format_that_a_drop_rule_has_saved_requires_anyway(self):
        node = self.member("n1").start()
        self.do(node, "formats add -", stdin=SHOP)
        self.do(node, "config apply - -yes -set prod", stdin=self.do(node, "config export"))
        self.do(node, "drop add by-buyer -where buyer=ann -yes")
        self.do(node, "drop add by-text -q noise -yes")
        refusal = self.do(node, "formats remove shop", code=1)
        self.assertRegex(refusal, r"by-buyer.*-anyway")
        self.assertNotIn("by-text", refusal)
        pruned = self.do(node, "config apply - -yes -set prod -prune", stdin="searches: [{name: all, q: a}]\n", code=1)
        self.assertIn("the drop rule by-buyer uses it", " ".join(pruned.split()))
        self.assertIn("shop", self.custom(node))
        self.assertRegex(self.do(node, "formats remove shop -anyway"), r"(?s)was removed.*warning: .*by-buyer")

        self.do(node, "formats add -", stdin=SHOP)
        self.do(node, "drop remove by-buyer")
        self.assertNotIn("warning", self.do(node, "formats remove shop"))
        self.assertEqual(self.custom(node), {})

    def test_removing_a_format_warns_about_an_output_even_if_another_format_has_its_field(self):
        node = self.member("n1").start()
        other = SHOP.replace("name: shop", "name: cafe").replace("SHOPLOG", "CAFELOG")
        self.do(node, "formats add -", stdin=f"{SHOP}---\n{other}")
        self.do(node, "standing add buyers -where buyer=ann file:/dev/null")
        self.assertIn("the managed output buyers uses the field buyer, which lines in the format shop no longer have",
                      " ".join(self.do(node, "formats remove shop").split()))

    def test_replacing_a_format_that_a_drop_rule_has_saved_requires_anyway(self):
        node = self.member("n1").start()
        self.do(node, "formats add -", stdin=SHOP)
        exported = self.do(node, "config export")
        self.do(node, "drop add other-buyers -topic web -q SHOPLOG -where buyer!=ann -yes -anyway")
        other = SHOP.replace("name: shop", "name: cafe").replace("SHOPLOG", "CAFELOG")
        changed = SHOP.replace(" paid ", " spent ")
        self.assertRegex(self.do(node, "formats add -", stdin=f"{other}---\n{changed}", code=1), r"other-buyers.*-anyway")
        refusal = self.do(node, "config apply - -yes", stdin=exported.replace(" paid ", " spent "), code=1)
        self.assertIn("the drop rule other-buyers uses it", " ".join(refusal.split()))
        self.assertEqual(list(self.custom(node)), ["shop"])
        self.assertEqual(self.do(node, "formats show shop"), SHOP)

        # Samples do not affect how lines are read.
        self.assertNotIn("warning", self.do(node, "formats add -", stdin=SHOP.replace("secretsample", "bob")))
        self.do(node, "config apply - -yes", stdin=exported.replace("secretsample", "eve"))
        self.assertIn("eve paid", self.do(node, "formats show shop"))

        self.assertRegex(self.do(node, "formats add - -anyway", stdin=changed), r"(?s)was replaced.*warning: .*other-buyers")
        self.assertEqual(self.do(node, "formats show shop"), changed)

    def test_a_change_warns_of_the_alerts_and_outputs_that_it_breaks(self):
        def warned(verb, stdin=""):
            return sorted(re.findall(r"warning: the (?:alert|managed output) (\S+)", self.do(node, verb, stdin=stdin)))
        node = self.member("n1").start()
        self.do(node, "formats add -", stdin=SHOP)
        self.do(node, "alert add named -format shop -where amount>9 -more-than 0")
        self.do(node, "alert add grouped -q paid -by buyer -more-than 0")
        self.do(node, "alert add summed -q paid -calc sum(amount) -above 100")
        self.do(node, "alert add unrelated -where user=ann -more-than 0")
        self.do(node, "standing add copy -where buyer=ann", f"file:{self.where}/copy.log")
        self.assertEqual(warned("formats add -", SWAPPED), [])
        self.assertEqual(warned("formats add -", SHOP.replace("{buyer:", "{customer:")), ["copy", "grouped"])
        self.assertEqual(warned("formats remove shop"), ["named", "summed"])

    def test_an_erasure_keeps_its_formats_and_mentions_the_values_that_they_hide(self):
        nodes = first, second = self.three("ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive")
        self.formed(nodes)
        self.do(first, "formats add -", stdin=SHOP.replace("{amount:number}", "{amount:number}{_}"))
        self.push(second, "SHOPLOG <O> 7 paid 1", "SHOPLOG <O> bob paid 2 buyer=7")
        preview = " ".join(self.do(first, "erase -where buyer=7 -dry-run").split())
        self.assertRegex(preview, r"1 other line contains [^:]*hides.* oklog erase -where buyer=7 -format none")
        self.do(first, "erase -where buyer=7 -yes")
        self.assertNotIn("SHOPLOG", self.do(second, "erase list"))
        self.do(first, "formats add -", stdin=SWAPPED)
        # These lines arrive late, and their timestamps are within the erasure's range.
        first_line = json.loads(first.lines("-o", "json", "-q", "SHOPLOG"))
        ns = str(self.milliseconds_of(first_line["ulid"]) * 1_000_000)
        late = {"stream": {"oklog.format": "shop"}, "values": [[ns, "SHOPLOG <O> 7 paid 3"], [ns, "SHOPLOG <O> eve paid 7"]]}
        self.http(second, "/loki/api/v1/push", json.dumps({"streams": [late]}), headers={"Content-Type": "application/json"})
        oklog.until(lambda: all(n.queue_is_empty() for n in nodes), "the late lines to be stored")
        self.assertEqual([line[12:] for line in self.found(first, "-q", "SHOPLOG")], ["bob paid 2 buyer=7", "eve paid 7"])

    @staticmethod
    def milliseconds_of(ulid):
        return sum("0123456789ABCDEFGHJKMNPQRSTVWXYZ".index(digit) << 5 * i for i, digit in enumerate(reversed(ulid[:10])))


class OnAgents(FormatsCase):
    def add_log(self, name, text):
        os.makedirs(f"{self.where}/logs", exist_ok=True)
        self.append(f"logs/{name}", text + "\n")

    def test_a_fleet_agent_receives_formats_without_samples_and_keeps_them_while_the_cluster_is_down(self):
        node = self.member("n1", "-api", oklog.free_address(), "-ingest.durable", oklog.free_address()).start()
        self.add_log("first.log", "hello")
        flags = ("-fleet", node.api, "-file", f"{self.where}/logs/*.log")
        agent = self.agent(*flags)
        self.stored(node, "hello")
        self.do(node, "formats add -", stdin=SHOP)
        state = pathlib.Path(self.where, "spool", "fleet")
        oklog.until(lambda: "SHOPLOG" in state.read_text(encoding="utf-8"), "the agent to save the format")
        self.assertNotIn("secretsample", state.read_text(encoding="utf-8"))
        self.add_log("second.log", "SHOPLOG <O> ann paid 5")
        self.assertEqual(self.stored(node, "ann paid")["labels"]["oklog.format"], "shop")

        agent.terminate()
        agent.wait(oklog.PATIENCE)
        node.stop()
        self.add_log("third.log", "SHOPLOG <O> bob paid 5")
        self.agent(*flags)
        oklog.until(lambda: any(one["name"].endswith("third.log") and one["lines"] == 1
                                for one in json.loads(self.agent_status("-json"))["inputs"]), "the agent to read the file")
        self.assertEqual(self.stored(node.start(), "bob paid")["labels"]["oklog.format"], "shop")

    def test_an_unknown_format_in_a_fleet_input_is_reported_until_the_format_is_added(self):
        node = self.member("n1").start()
        self.add_log("first.log", "hello")
        self.agent("-fleet", node.api, "-fleet.allow", self.where)
        oklog.until(lambda: b" ok " in oklog.run("agents", "-store", node.api).stdout, "the agent's report")
        document = {"name": "orders", "path": f"{self.where}/logs/*.log", "format": "shop"}
        self.do(node, "agents apply - -yes", stdin=json.dumps(document))
        note = "does not know the log format shop"
        oklog.until(lambda: note in self.do(node, "agents"), "the agent to report the format")
        self.assertIn(note, self.do(node, "agents inputs"))
        self.do(node, "formats add -", stdin=SHOP)
        oklog.until(lambda: note not in self.do(node, "agents"), "the note to disappear")

    def test_the_inputs_of_a_node_use_its_formats(self):
        self.add_log("first.log", "hello")
        node = self.member("n1", "-file", f"{self.where}/logs/*.log", "-spool", f"{self.where}/spool").start()
        self.do(node, "formats add -", stdin=SHOP)
        self.add_log("second.log", "SHOPLOG <O> ann paid 5")
        self.assertEqual(self.stored(node, "ann paid")["labels"]["oklog.format"], "shop")
        node.stop()
        self.add_log("third.log", "SHOPLOG <O> bob paid 5")
        self.assertEqual(self.stored(node.start(), "bob paid")["labels"]["oklog.format"], "shop")


if __name__ == "__main__":
    unittest.main()
