"""One user's lines are erased from three copies: how soon they are gone, and what searches pay meanwhile and afterwards."""
# mypy: allow-untyped-calls
import argparse
import json
import re
import statistics
import subprocess
import time
import urllib.parse
import urllib.request
from typing import Any

import report
from asked_sides import wait_until_merged
from bucket import date, generator, send
from cluster import Cluster, complete, metric
from node_under_test import Node

COPIES = ("-store.segment-replication-factor", "3")
USER = "user=u39619"  # one of 50,000
SPAN = 20 * 3600
ERASURES = 1000
SEARCHES = {"a rare id": ("-c", "-q", "4bf92f3577b34da6a3ce929d0e0e4736"),
            "the last 100 of a common word": ("-n", "100", "-q", "payment"),
            "count by field": ("-c", "-where", "status=599")}
PATIENCE = 900


def ask(node: Node, target: str, body: str | None = None) -> Any:
    """The last line of the answer, as JSON."""
    with urllib.request.urlopen(f"http://{node.at['api']}{target}", None if body is None else body.encode(), PATIENCE) as answer:
        return json.loads(answer.read().splitlines()[-1])


def find(node: Node, **question: str) -> str:
    return str(ask(node, "/-/erase/find", urllib.parse.urlencode(question))["preview"]["id"])


def confirm(node: Node, erasure: str) -> None:
    ask(node, f"/-/erase?id={erasure}", "")


def all_gone(node: Node) -> bool:
    return all(receipt["gone"] for receipt in ask(node, "/-/erase")["erasures"])


def seconds_of(node: Node, flags: tuple[str, ...]) -> float:
    begun = time.monotonic()
    subprocess.run(node.query_command(*flags), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return time.monotonic() - begun


class Run:
    def __init__(self, args: argparse.Namespace, cluster: Cluster) -> None:
        self.args, self.cluster, self.node = args, cluster, cluster.nodes[0]
        self.first = int(time.time()) - SPAN - 2 * 3600
        self.before: dict[str, float] = {}

    def take_in(self) -> None:
        report.progress("sending the lines")
        send(self.args, self.node, generator(self.args, self.args.bytes), self.args.bytes, self.first, SPAN)
        for node in self.cluster.nodes:
            wait_until_merged(node, 3)
        for node in self.cluster.nodes:  # the last merge of an hour waits for two quiet minutes, or for a start
            node.stop()
            self.cluster.bring_back(node)
        self.rest()
        self.before = self.search_times()

    def rest(self) -> None:
        for node in self.cluster.nodes:
            wait_until_merged(node, 3)

    def search_times(self) -> dict[str, float]:
        return {name: statistics.median(seconds_of(self.node, flags) for _ in range(self.args.runs))
                for name, flags in SEARCHES.items()}

    def compare(self, when: str, times: dict[str, float], aim: str) -> None:
        for name, seconds in times.items():
            report.figure(f"{name}, {when}", seconds / self.before[name], "x",
                          f"{seconds:.3f} s, before {self.before[name]:.3f} s; aim {aim}")

    def erase_a_user(self) -> None:
        total, lines = self.node.count(), self.node.count("", "-where", USER)
        begun = time.monotonic()
        erasure = find(self.node, where=USER)
        report.figure(f"finding {lines:,} lines", time.monotonic() - begun, "s")
        begun = time.monotonic()
        confirm(self.node, erasure)
        report.figure("gone from answers", time.monotonic() - begun, "s", "aim 1 s")
        for node in self.cluster.nodes:
            report.check(node.count("", "-where", USER) == 0, "erase: a node still finds the lines")
        self.compare("while hidden", self.search_times(), "1.1")
        files = set(self.node.segments())
        self.cluster.wait(lambda: set(self.node.segments()) != files, "the first rewrite", PATIENCE)
        self.compare("while files are rewritten", self.search_times(), "1.1")
        self.cluster.wait(lambda: all_gone(self.node), "the receipt", PATIENCE)
        report.figure("gone from all disks", time.monotonic() - begun, "s", "with these searches; aim 120 s")
        report.check(self.node.count() == total - lines, "erase: other lines are missing")

    def erase_many(self) -> None:
        """One line each, spread over all hours."""
        rewritten = metric(self.node, "oklog_store_erasure_rewrites_total")
        files, found = len(self.node.segments()), []
        for number in range(ERASURES):
            report.progress(f"finding {number} of {ERASURES}")
            at = self.first + SPAN * (number + 1) // (ERASURES + 1)
            line = self.node.query("-from", date(at - 60), "-to", date(at), "-n", "1", "-q", '"trace_id"').stdout.decode()
            found.append(re.findall(r'"trace_id":"(\w{32})"', line)[0])
        for trace in found:
            confirm(self.node, find(self.node, where=f"trace_id={trace}"))
        self.cluster.wait(lambda: all_gone(self.node), "the receipts", PATIENCE)
        self.rest()
        rewritten = metric(self.node, "oklog_store_erasure_rewrites_total") - rewritten
        report.figure(f"rewrites of each file, for {ERASURES:,} erasures", rewritten / files, "x", "aim 1")
        self.compare(f"after {ERASURES:,} erasures", self.search_times(), "1.05")


def run(args: argparse.Namespace, _: object) -> None:
    report.say(f"erase: {args.bytes:,} bytes of JSON lines in three copies, all on this machine")
    with Cluster(args.oklog, *COPIES) as cluster:
        cluster.wait(lambda: all(metric(n, "oklog_cluster_size") == len(cluster.nodes) for n in cluster.nodes), "a cluster")
        cluster.wait(lambda: all(complete(n) for n in cluster.nodes), "complete answers")
        measured = Run(args, cluster)
        measured.take_in()
        measured.erase_a_user()
        measured.erase_many()
