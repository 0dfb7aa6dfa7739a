"""Compares replicated with durable acknowledgements on three nodes: how long a push takes, and the nodes' CPU time.

All clusters run side by side and receive the same lines at the same rate, so other load on the machine affects them
equally."""
# mypy: allow-untyped-calls
import argparse
import concurrent.futures
import contextlib
import random
import subprocess
import time
import urllib.request

import report
from measure import percentile
from node_under_test import Node

LINES_PER_SECOND = (300, 30_000)  # For a whole cluster.
PUSHES_PER_SECOND = 15
SETTLING_SECONDS = 10  # The CPU time includes this long after the last push, in which the stores finish their merges.
PATIENCE = 120  # Seconds.


def start_cluster(stack: contextlib.ExitStack, args: argparse.Namespace, ack: str) -> list[Node]:
    nodes = [stack.enter_context(Node(args.oklog, "-ingest.min-ack", ack))]
    nodes += [stack.enter_context(Node(args.oklog, "-ingest.min-ack", ack, "-peer", nodes[0].at["cluster"])) for _ in range(2)]
    deadline = time.monotonic() + PATIENCE
    while not all(is_healthy(node) for node in nodes):
        if time.monotonic() > deadline:
            raise SystemExit("The cluster did not form.")
        time.sleep(0.5)
    return nodes


def is_healthy(node: Node) -> bool:
    status = subprocess.run([node.oklog, "status", "-store", node.at["api"]], capture_output=True, text=True)
    return status.stdout.startswith("OK: All 3 nodes")


def make_body(lines: int, generator: random.Random) -> bytes:
    return "".join(f'{{"level":"info","msg":"request served","path":"/orders/{generator.randrange(10**6)}","status":200,'
                   f'"took_ms":{generator.randrange(500)},"trace":"{generator.getrandbits(128):032x}"}}\n'
                   for _ in range(lines)).encode()


def timed_push(node: Node, body: bytes) -> float:
    began = time.monotonic()
    urllib.request.urlopen(f"http://{node.at['api']}/ingest/lines", body, timeout=PATIENCE).close()
    return time.monotonic() - began


def cpu_seconds(nodes: list[Node]) -> float:
    return sum(float(node.cpu_clock()) for node in nodes)


def compare(args: argparse.Namespace, rate: int) -> None:
    pushes = PUSHES_PER_SECOND * (20 if args.quick else 60)
    lines = rate // PUSHES_PER_SECOND
    generator = random.Random(1)
    with contextlib.ExitStack() as stack:
        clusters = {ack: start_cluster(stack, args, ack) for ack in ("durable", "replicated")}
        pool = stack.enter_context(concurrent.futures.ThreadPoolExecutor(20 * PUSHES_PER_SECOND))
        pending: dict[str, list[concurrent.futures.Future[float]]] = {ack: [] for ack in clusters}
        cpu_before = {ack: cpu_seconds(nodes) for ack, nodes in clusters.items()}
        began = time.monotonic()
        for i in range(pushes):
            body = make_body(lines, generator)
            time.sleep(max(0, began + i / PUSHES_PER_SECOND - time.monotonic()))
            for ack, nodes in clusters.items():
                pending[ack].append(pool.submit(timed_push, nodes[i % len(nodes)], body))
        latencies = {ack: [push.result() for push in futures] for ack, futures in pending.items()}
        time.sleep(SETTLING_SECONDS)
        cpu = {ack: cpu_seconds(nodes) - cpu_before[ack] for ack, nodes in clusters.items()}
        for ack, nodes in clusters.items():
            report.check(nodes[0].count() == pushes * lines, f"{ack}: every line is stored once")
            report.figure(f"{rate:,} lines/s, {ack}: median latency", percentile(latencies[ack], 0.5), "s",
                          f"99th percentile {percentile(latencies[ack], 0.99):.3f} s")
        report.figure(f"{rate:,} lines/s: CPU for replicated relative to durable", cpu["replicated"] / cpu["durable"], "x",
                      f"{cpu['replicated']:.2f} and {cpu['durable']:.2f} CPU seconds on three nodes")
        alone = [timed_push(clusters["replicated"][0], make_body(lines, generator)) for _ in range(args.runs)]
        report.figure(f"{lines:,} lines, one replicated push at a time: median", percentile(alone, 0.5), "s")


def run(args: argparse.Namespace, _: object) -> None:
    report.say("acks: durable and replicated acknowledgements on three nodes")
    for rate in LINES_PER_SECOND:
        compare(args, rate)
