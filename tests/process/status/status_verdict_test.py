"""Checks that the text, JSON and exit code of `oklog status` agree with the node's own health verdict and metrics."""
import dataclasses
import json
import pathlib
import re
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase

PARTITIONS = 12


@dataclasses.dataclass(frozen=True)
class Expected:
    state: str
    up: int
    down: tuple = ()
    coverage: str = "full"
    replicas: int = 2
    under_replicated: bool = False
    codes: tuple = ()  # The node must report at least these warnings.
    unreadable: bool = False  # The screen warns that some stored lines cannot be read.


SITUATIONS = {
    "single node": Expected("ok", 1, replicas=1),
    "full disk": Expected("problem", 1, replicas=1, codes=("not_ready",)),
    "team's token": Expected("unknown", 1, replicas=None),
    "admin's token": Expected("problem", 1, replicas=1, codes=("drop_cap_reached",)),
    "three nodes": Expected("ok", 3),
    "node down": Expected("problem", 2, ("n3",), "partial", under_replicated=True, codes=("member_dead", "repairing")),
    "node down, repaired": Expected("problem", 2, ("n3",), "partial", codes=("member_dead",)),
    "node declared lost": Expected("ok", 2),
    "node stopped": Expected("problem", 2, ("n3",), "degraded", under_replicated=True, codes=("member_stopped",)),
    "two nodes down": Expected("problem", 1, ("n2", "n3"), "partial", under_replicated=True, unreadable=True),
    "three sites": Expected("ok", 5),
    "site down": Expected("problem", 3, ("c1", "c2"), "degraded", under_replicated=True, codes=("member_dead",)),
    "site down, repaired": Expected("ok", 3, ("c1", "c2")),
}


def verdict_matches(verdict, want):
    facts = (verdict["state"], verdict["up"], tuple(verdict["down"]), verdict["coverage"], verdict["replicas"],
             bool(verdict["under_replicated"]))
    return facts == (want.state, want.up, want.down, want.coverage, want.replicas, want.under_replicated)


class Verdict(ClusterCase):
    token = None

    def command(self, node, *args, stdin=b""):
        return oklog.run(*args, "-store", node.api, stdin=stdin, env={"OKLOG_TOKEN": self.token} if self.token else None)

    def http(self, node, target, body=None):
        headers = {"Authorization": "Bearer " + self.token} if self.token else {}
        request = urllib.request.Request(f"http://{node.api}{target}", body, headers)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=oklog.PATIENCE) as response:
            return response.read().decode()

    def screen(self, node):
        return self.command(node, "status").stdout.decode()

    def metric(self, node, name):
        return float(re.search(rf"(?m)^{name} (\S+)$", self.http(node, "/metrics")).group(1))

    def fill(self, node, replicas):
        """Stores one line in each of PARTITIONS past hours, and waits until all replicas exist."""
        times = (time.strftime("%FT%TZ", time.gmtime(time.time() - 3600 * (ago + 2))) for ago in range(PARTITIONS))
        self.http(node, "/ingest/lines", "".join(json.dumps({"time": t}) + "\n" for t in times).encode())
        counts = []

        def stored():
            nodes = json.loads(self.command(node, "status", "-json").stdout)["nodes"]
            counts[:] = [n["store"]["records"] for n in nodes]
            return sum(counts) == replicas * PARTITIONS
        try:
            oklog.until(stored, "the lines to be stored")
        except AssertionError as error:
            raise AssertionError(f"{error}: the stores have {counts} records, not {replicas * PARTITIONS} in all") from None

    @staticmethod
    def knows_placement(node, stores):
        """Returns True once the store places replicas where they will stay. Results are complete before that. A replica
        that is written earlier may be copied again, and the surplus then stays for at least two minutes (rule K13)."""
        roster = json.loads(pathlib.Path(node.where, "store", "roster.json").read_text())
        has_sites = "-site" not in node.flags or "replicas are now placed by site" in node.log()
        return has_sites and sum(store["admitted"] for store in roster["stores"]) == stores

    def cluster(self, *members):
        """Starts a node for each tuple of name, command and flags."""
        nodes = []
        for name, verb, *flags in members:
            nodes.append(self.member(name, "-name", name, *flags, verb=verb, peer=nodes[0] if nodes else None).start())
        self.see(nodes, *["alive"] * len(nodes))
        self.formed(nodes)
        oklog.until(lambda: all(self.knows_placement(n, len(nodes)) for n in nodes), "the stores to agree on the placement")
        self.fill(nodes[0], 2)
        oklog.until(lambda: all(n.metric("oklog_store_proved_copies") == 2 for n in nodes), "the replicas to be confirmed")
        return nodes

    def three_nodes(self):
        return self.cluster(*((name, "ingeststore") for name in ("n1", "n2", "n3")))

    def check(self, situation, node):
        """Waits until the command, the node and its metrics all report `situation`. Then checks and returns the text
        that `oklog status` prints."""
        want = SITUATIONS[situation]
        seen = {}

        def all_agree():
            seen["json"] = self.command(node, "status", "-json")
            verdict = seen["verdict"] = json.loads(seen["json"].stdout)["verdict"]
            if not verdict_matches(verdict, want):
                return False
            seen["screen"] = self.command(node, "status")
            own = json.loads(self.http(node, "/-/status?nodes=1"))
            seen["own"], seen["codes"] = own["verdict"], {c["code"] for c in own["attention_codes"]}
            if want.state != "unknown":  # A team's token cannot read the metrics.
                seen["metrics"] = [self.metric(node, name) for name in ("oklog_store_under_replicated_partitions",
                                                                        "oklog_disk_full", "oklog_store_short_of_stores")]
                if [bool(m) for m in seen["metrics"]] != [want.under_replicated, situation == "full disk", want.unreadable]:
                    return False
                seen["warnings"] = re.findall(r"(?m)^oklog_status_warnings\S+ [^0]", self.http(node, "/metrics"))
                if bool(seen["warnings"]) != (want.state == "problem"):
                    return False
            first = seen["screen"].stdout.decode().splitlines()[0]
            return (verdict_matches(seen["own"], want) and set(want.codes) <= seen["codes"]
                    and first == f"{want.state.upper()}: {verdict['summary']}" and seen["own"]["state"] == verdict["state"])
        try:
            oklog.until(all_agree, situation)
        except AssertionError as error:
            raise AssertionError(f"{error}: {seen}") from None
        screen = seen["screen"].stdout.decode()
        first = screen.splitlines()[0]
        code = int(want.state == "problem")
        self.assertEqual((seen["screen"].returncode, seen["json"].returncode), (code, code), screen)
        self.assertEqual("\n! " in screen, bool(code), screen)
        self.assertEqual(bool(json.loads(seen["json"].stdout)["attention"]), bool(code))
        self.assertEqual("may be incomplete" in first, want.coverage == "partial", screen)
        self.assertEqual("under-replicated" in screen, want.under_replicated, screen)
        self.assertEqual("cannot be read until" in screen, want.unreadable, screen)
        self.assertEqual(len(re.findall(r"(?m)^\S+ +up ", screen)), want.up, screen)
        if want.replicas:
            self.assertRegex(screen, rf"Replication: +{want.replicas} replica")
        if want.down:
            self.assertIn(f"{len(want.down)} of {want.up + len(want.down)} nodes", first)
        for name in want.down:
            self.assertIn(name, first)
            self.assertRegex(screen, rf"(?m)^{name} +(down|stopped|unreachable) ")
        return screen

    def test_a_single_node_is_not_under_replicated(self):
        node = self.member("logs", "-name", "logs").start()
        self.fill(node, 1)
        oklog.until(lambda: json.loads(self.http(node, "/-/status"))["store"]["known_partitions"] == PARTITIONS, "a repair pass")
        self.assertRegex(self.check("single node", node), rf"Stored: +{PARTITIONS} lines")
        self.assertEqual(self.metric(node, "oklog_answers_coverage"), 0)

    def test_new_lines_are_shown_as_queued(self):
        node = self.node("-name", "logs", "-ingest.segment-flush-age", "1m").start()
        self.http(node, "/ingest/lines", b"hello\n")
        screen = self.check("single node", node)
        self.assertRegex(screen, r"Queued: +[1-9]\d* B")
        self.assertNotRegex(screen, r"\b0 (lines|records)|nothing yet")

    def test_the_status_reports_a_full_disk_as_a_problem(self):
        self.check("full disk", self.node("-name", "logs", "-disk.reserve", "900000GB").start())

    def test_the_status_shows_no_ok_verdict_to_a_team_token_and_does_not_count_a_successful_forward_as_rejected(self):
        access = self.private_file("access", "nobody watch - from:192.0.2.1/32\n")
        admin = self.token = self.make_token(access, "ops", "-may", "admin")
        team = self.make_token(access, "ana", "-may", "read", "-topics", "web")  # It would see losses in its own topic.
        node = self.member("logs", "-name", "logs", "-access", access).start()
        sent = oklog.run("forward", "tcp://" + node.fast, stdin=b"hello\n", env={"OKLOG_TOKEN": admin})
        self.assertEqual(sent.returncode, 0, sent.stderr)
        self.assertRegex(self.screen(node), r"(?m)^oklog forward.* ago +0$")
        self.assertIn(b"403", oklog.send(node.fast, f"OKLOG/2 token={team}\n".encode()))  # This token has no write permission.
        self.assertRegex(self.screen(node), r"(?m)^oklog forward.* ago +[1-9]\d* \(last ")
        self.assertEqual(self.command(node, "drop", "add", "cap", "-topic", "shop", "-above", "1KB/s", "-yes").returncode, 0)
        self.http(node, "/ingest/lines?topic=shop", b"".join(b"%d\n" % i for i in range(20000)))
        self.check("admin's token", node)
        self.token = team
        self.check("team's token", node)
        self.assertNotIn("cap", self.http(node, "/-/status?nodes=1"))

    def test_the_status_reports_a_node_as_down_before_and_after_its_replicas_are_replaced(self):
        first, _, lost = self.three_nodes()
        self.check("three nodes", first)
        lost.kill()
        self.check("node down", first)
        self.assertEqual(self.command(first, "forget", "n3").returncode, 1)  # Its queue may have held lines.
        self.check("node down, repaired", first)
        self.assertEqual(self.command(first, "forget", "-accept-loss", "n3").returncode, 0)
        self.check("node declared lost", first)

    def test_a_stopped_node_counts_as_down_and_a_second_failure_makes_some_lines_unreadable(self):
        first, second, third = self.three_nodes()
        self.check("three nodes", first)
        third.stop()
        self.check("node stopped", first)
        second.kill()
        self.check("two nodes down", first)

    def test_the_status_reports_a_site_as_down_before_and_after_its_replicas_are_replaced(self):
        nodes = self.cluster(("a1", "ingeststore", "-site", "a"),
                             *((name, "store", "-site", name[0]) for name in ("b1", "b2", "c1", "c2")))
        self.check("three sites", nodes[0])
        for node in nodes[3:]:
            node.kill()

        def noticed():
            screen = self.screen(nodes[0])
            self.assertNotIn("cannot be read until", screen)
            return len(re.findall(r"(?m)^c\d +down ", screen)) == 2
        oklog.until(noticed, "the site to be reported as down")
        self.check("site down", nodes[0])
        for name in ("c1", "c2"):
            self.assertEqual(self.command(nodes[0], "forget", name).returncode, 0)
        self.check("site down, repaired", nodes[0])


if __name__ == "__main__":
    unittest.main()
