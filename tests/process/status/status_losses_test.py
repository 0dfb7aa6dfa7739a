"""Tests `oklog status -losses`, `-dismiss` and `oklog health`, with loss logs that are written before the nodes start."""
import http.client
import http.server
import json
import os
import pathlib
import re
import threading
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase


def stamp(ago):
    return time.strftime("%FT%TZ", time.gmtime(time.time() - ago))


def cut_labels(sender, topic="shop", lines=4):
    first, last = stamp(700), stamp(600)
    return {"code": "labels_cut", "subject": sender, "topic": topic, "id": 1, "lines": lines, "times": 2,
            "values": {"sender": sender, "input": "Loki", "labels": "pod"},
            "from": first, "to": last, "began": first, "last": last}


def restart_with(node, *entries):
    assert node.stop() == 0
    pathlib.Path(node.where, "store/losses.json").write_text(json.dumps({"losses": entries}), encoding="utf-8")
    return node.start()


class Case(ClusterCase):
    def command(self, node, *args, code=0, token=None):
        done = oklog.run(*args, "-store", node.api, env={"OKLOG_TOKEN": token} if token else None)
        self.assertEqual(done.returncode, code, (done.stdout, done.stderr))
        return (done.stdout or done.stderr).decode()

    def subjects(self, node, **how):
        losses = json.loads(self.command(node, "status", "-losses", "-json", **how))["losses"]
        return sorted(e["subject"] for e in losses if e["code"] == "labels_cut")

    def pair(self, first, second, *flags):
        """Starts two nodes with these lists of entries."""
        n1 = restart_with(self.member("n1", "-name", "n1", *flags).start(), *first)
        n2 = restart_with(self.member("n2", "-name", "n2", *flags, peer=n1).start(), *second)
        return n1, n2

    def wait_until_ok(self, node):
        oklog.until(lambda: oklog.run("status", "-store", node.api).returncode == 0, "the verdict OK")


class Cluster(Case):
    def test_a_loss_is_shown_once_and_does_not_change_the_verdict(self):
        entry = cut_labels("web1")
        n1, n2 = self.pair([entry], [entry, cut_labels("web2\x1b[2J")])
        self.wait_until_ok(n1)
        screen = self.command(n1, "status")
        self.assertRegex(screen, r"^OK: .*\n\nSome lines were altered\. .*`oklog status -losses`.*\nNote: ")
        self.assertEqual(screen.count("from web1"), 1, screen)
        self.assertIn("Note: n2: lines from web2", screen)
        self.assertEqual(sum("web1" in note for note in json.loads(self.command(n2, "status", "-json"))["notes"]), 1)

        listed = self.command(n1, "status", "-losses")
        self.assertLessEqual(max(map(len, listed.splitlines())), 80)
        self.assertNotIn("\x1b", screen + listed)
        self.assertIn(f"labels_cut (ended)\n  Time:     {entry['from']} to {entry['to']}\n  Affected: 8 lines in 4 events\n"
                      "  Subject:  web1\n  Topic:    shop\n  Node:     n1, n2\n", listed)
        for e in json.loads(self.command(n1, "status", "-losses", "-json"))["losses"]:
            self.assertIn("Remedy: " + e["remedy"], " ".join(listed.split()))
        self.assertNotIn("unrecognized file", n1.log())

    def test_a_dismissal_reaches_a_node_that_was_down_and_survives_a_restart(self):
        n1, n2 = self.pair([cut_labels("web1"), cut_labels("web2")], [cut_labels("web1"), cut_labels("web3")])
        self.wait_until_ok(n1)
        n2.kill()
        self.assertRegex(self.command(n1, "status", "-losses", code=3), r"may be incomplete:\n! Node n2 ")
        self.see([n1], "alive", "dead")
        self.assertEqual(self.command(n1, "status", "-dismiss", "labels_cut", "web1"), "Dismissed 1 entry.\n")
        n2.start()
        self.wait_until_ok(n1)
        oklog.until(lambda: self.subjects(n1) == ["web2", "web3"], "the dismissal to reach n2")
        self.assertEqual(json.loads(self.command(n2, "status", "-dismiss", "all", "-json"))["dismissed"], 2)
        self.assertEqual(n2.stop(), 0)
        self.assertEqual(json.loads(n2.start().get("/-/status")[2])["losses"], [])
        self.wait_until_ok(n1)
        self.assertIn("No lost", self.command(n1, "status", "-losses"))
        self.assertNotIn("dismiss", self.command(n1, "config", "export", "-json"))
        self.command(n1, "backup", self.where + "/backup")

    def test_a_lost_node_is_named_and_has_the_same_time_range_as_in_queries(self):
        n1, n2 = self.pair([], [])
        self.wait_until_ok(n1)
        lost_id = n2.name()
        n2.kill()
        self.see([n1], "alive", "dead")
        self.assertEqual(oklog.run("forget", "-accept-loss", "-store", n1.api, "n2").returncode, 0)
        listed = oklog.run("status", "-losses", "-store", n1.api).stdout.decode()
        self.assertIn(f"  Subject:  n2\n  ID:       {lost_id}\n  Reporter: n1\n  Details:  node n2 was removed", listed)
        start, end = re.search(r"Time: +(\S+) to (\S+)", listed).groups()
        self.assertLessEqual(end, stamp(0))
        self.assertRegex(n1.query("-from", "1h").stderr.decode(),
                         f"node n2 was declared lost .* may be missing (between {start} and|up to) {end}")
        self.assertEqual(self.command(n1, "status", "-dismiss", "node_lines_lost", lost_id), "Dismissed 1 entry.\n")

    def test_a_team_sees_only_its_own_topics_and_only_an_admin_can_dismiss(self):
        access = self.private_file("access")
        admin = self.make_token(access, "ops", "-may", "admin")
        team = self.make_token(access, "ana", "-may", "read", "-topics", "shop")
        keyring = self.private_file("keyring", "A" * 43 + "=\n")
        n1, _ = self.pair([cut_labels("web1"), cut_labels("hidden1", "bank")], [cut_labels("web2"), cut_labels("hidden2", "")],
                          "-access", access, "-cluster.keyring", keyring)

        def request(target, body=None):
            headers = {"Authorization": "Bearer " + team, "Content-Type": "application/json"}
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with opener.open(urllib.request.Request(f"http://{n1.api}{target}", body, headers), timeout=oklog.PATIENCE) as r:
                return r.read().decode()

        oklog.until(lambda: "web2" in request("/-/status?nodes=1"), "the other node's entries")
        oklog.until(lambda: oklog.run("status", "-store", n1.api, env={"OKLOG_TOKEN": team}).returncode == 0, "no problems")
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "cluster_status", "arguments": {}}}
        tool = request("/mcp", json.dumps(call).encode())
        self.assertRegex(tool, r"loss kind=labels_cut ended effect=altered topic=shop from=\S+ to=\S+ lines=4")
        for seen in (request("/-/status?nodes=1"), tool, self.command(n1, "status", token=team),
                     self.command(n1, "status", "-losses", token=team)):
            self.assertEqual([word in seen for word in ("web1", "web2", "hidden", "bank")], [True, True, False, False], seen)

        self.command(n1, "status", "-dismiss", "all", token=team, code=1)
        self.assertEqual(self.subjects(n1, token=admin), ["hidden1", "hidden2", "web1", "web2"])
        self.command(n1, "status", "-dismiss", "labels_cut", token=admin)
        self.assertEqual(self.subjects(n1, token=admin), [])
        oklog.until(lambda: b"/-/losses/dismiss?kind=labels_cut" in
                    n1.query("-topic", "oklog-audit", "-where", "who=ops", env={"OKLOG_TOKEN": admin}).stdout, "the audit line")


class OneNode(Case):
    def test_a_dismissal_that_would_hide_nothing_is_refused_with_a_reason(self):
        node = restart_with(self.node().start(), cut_labels("web1"))
        for words, code, reason in ((["label_cut"], 1, "is not a kind of loss"), (["input_failing"], 1, "no entry matches"),
                                    (["labels_cut", "web2"], 1, "no entry matches"), (["all", ""], 2, "subject is empty"),
                                    ([""], 1, "expected a kind"), (["all", "a", "b"], 2, "unexpected argument"),
                                    (["all", "-agent", node.api], 2, "only a node can dismiss")):
            self.assertIn(reason, self.command(node, "status", "-dismiss", *words, code=code))
        self.assertIn("unexpected argument", self.command(node, "status", "web1", code=2))
        self.assertEqual(self.subjects(node), ["web1"])

    def test_a_damaged_file_makes_the_list_incomplete_for_every_token_until_it_is_dismissed(self):
        access = self.private_file("access")
        admin = self.make_token(access, "ops", "-may", "admin")
        team = self.make_token(access, "ana", "-may", "read", "-topics", "shop")
        node = restart_with(self.node("-access", access).start(), cut_labels("web1"), {**cut_labels("web2"), "lines": "x"})
        self.assertEqual(node.stop(), 0)
        node.start()
        for token in (admin, team):
            listed = self.command(node, "status", "-losses", token=token, code=3)
            self.assertRegex(listed, r"(?s)Subject:  web1.*may be incomplete:\n! The loss log .*was damaged")
            self.assertEqual(self.where in listed, token == admin)
        self.assertNotIn("unrecognized file", node.log())
        self.command(node, "status", "-dismiss", "loss_log_damaged", token=admin)
        self.assertEqual(self.subjects(node, token=admin), ["web1"])

    def test_the_runs_of_one_host_have_one_note_and_do_not_evict_another_host(self):
        def run_on(host, number):
            return {**cut_labels(""), "code": "spool_full", "agent": f"{host}#{number}", "host": host, "values": {}}

        node = restart_with(self.node().start(), run_on("db1", 0), *(run_on("web1", i) for i in range(30)))
        screen = " ".join(oklog.run("status", "-store", node.api).stdout.decode().lower().split())
        self.assertEqual(re.findall(r"agent (\w+): the agent dropped (\d+) lines", screen), [("db1", "4"), ("web1", "100")])
        self.assertEqual(screen.count("no room for 5 more entries of the kind spool_full, which affect 20 lines"), 1, screen)

    def test_a_full_log_of_the_previous_release_opens_whole(self):
        kinds = ("labels_cut", "lines_split", "line_cut_off", "timestamps_invalid", "spool_full", "file_skipped",
                 "file_deleted", "file_replaced")
        entries = [{**cut_labels("web1"), "code": kind, "id": i} for kind in kinds for i in range(25)]
        entries += [{**cut_labels("", ""), "code": kind, "overflow": True} for kind in kinds]
        node = restart_with(self.node().start(), *entries)
        self.assertEqual(len(json.loads(node.get("/-/status")[2])["losses"]), 208)
        self.assertIn("no room for more entries", " ".join(self.command(node, "status", "-losses").split()))

    def test_the_list_names_every_reason_for_a_senders_rejections(self):
        node = self.node().start()
        for encoding in ("identity", "identity", "gzip"):
            connection = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
            self.addCleanup(connection.close)
            connection.request("POST", "/v1/logs", "{", {"Content-Type": "application/json", "Content-Encoding": encoding})
            self.assertGreaterEqual(connection.getresponse().status, 400)
        listed = " ".join(self.command(node, "status", "-losses").split())
        self.assertRegex(listed, r"gzip.* \(once\); earlier: not valid JSON .* \(2 times\)")
        self.assertIn("Affected: an unknown number of lines in 3 rejected connections or requests", listed)

    def test_the_readiness_routes_succeed_if_the_loss_log_cannot_be_read(self):
        node = self.node().start()
        self.assertEqual(node.stop(), 0)
        os.mkdir(os.path.join(self.where, "store/losses.json"))
        node.start()
        self.assertEqual([node.get(path)[0] for path in ("/-/ready", "/-/healthy")], [200, 200])
        self.command(node, "health")


class EditedStatus(Case):
    """Serves a real node's responses with changes, to imitate an older node, an agent or an ongoing problem."""

    def setUp(self):
        super().setUp()
        node = self.node().start()
        self.wait_until_ok(node)
        responses = {path: json.loads(node.get(path)[2]) for path in ("/-/cluster", "/-/status")}

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps(responses[self.path]).encode())

            def log_message(self, *args):
                pass

        server = http.server.HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.api = responses["/-/cluster"]["members"][0]["api"] = f"127.0.0.1:{server.server_port}"
        self.status = responses["/-/status"]

    def warn(self, code):
        self.status["attention"].append("a warning")
        self.status["attention_codes"].append({"code": code, "values": {}})

    def test_health_ignores_the_loss_log_but_not_other_problems(self):
        for code in ("input_failing", "a_newer_kind"):
            self.status["losses"].append({**cut_labels("app.log"), "code": code, "ongoing": True, "problem": True,
                                          "lasted_s": 65})
            self.warn(code)
        self.assertRegex(self.command(self, "status", code=1), "^PROBLEM: .*because an agent cannot read an input")
        self.assertIn("input_failing (PROBLEM, ongoing for 1m5s)", self.command(self, "status", "-losses"))
        self.assertRegex(self.command(self, "health"), "^OK: ")
        self.warn("disk_filling")
        self.assertRegex(self.command(self, "health", code=1), "^PROBLEM: .*because disk space is running out")

    def test_health_still_fails_for_a_warning_that_is_older_than_the_loss_log(self):
        self.status["losses"].append({**cut_labels("web"), "code": "topic_forbidden", "ongoing": True, "problem": True})
        self.warn("topic_forbidden")
        self.assertRegex(self.command(self, "health", code=1), "^PROBLEM: .*because lines for some topics are rejected")

    def test_the_list_says_that_an_older_node_has_no_loss_log(self):
        del self.status["losses"]
        self.assertIn("runs an older version", self.command(self, "status", "-losses", code=3))

    def test_the_list_shows_the_entries_of_an_agent(self):
        self.status.update(agent="web1", losses=[cut_labels("app.log")])
        done = oklog.run("status", "-losses", "-agent", self.api)
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        self.assertIn(b"Subject:  app.log", done.stdout)


if __name__ == "__main__":
    unittest.main()
