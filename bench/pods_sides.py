"""Runs the servers that the `pods` benchmark compares, and pushes lines to them."""
# mypy: allow-untyped-calls
import argparse
import collections
import concurrent.futures
import contextlib
import http.client
import json
import pathlib
import re
import socket
import subprocess
import time
import urllib.parse
import urllib.request
from collections.abc import Callable

import cluster
import report
from api import Api
from node_under_test import Node
from pods_questions import LOKI, Facts, Question, bucket_for
from ports import free_port

# A store merges a finished partition once no file has been added to it for two minutes.
MERGES_BEGIN_WITHIN = 130
MERGES_END_WITHIN = 3600
POLL_EVERY, REPORT_EVERY = 5, 30
PIPE_BYTES = 1 << 20
OLDEST_VICTORIA = (1, 50)
BACKLOG = ("oklog_ingest_unwritten_bytes", "oklog_ingest_unconsumed_segments", cluster.UNDER_REPLICATED)


def until(condition: Callable[[], object], what: str) -> None:
    limit = time.monotonic() + 600
    while not condition():
        if time.monotonic() > limit:
            raise SystemExit(f"waited in vain for {what}")
        time.sleep(0.2)


def check_victoria_version(program: pathlib.Path) -> bool:
    """Prints the version of VictoriaLogs, and returns false if it is known to be too old."""
    try:
        printed = subprocess.run([program, "-version"], capture_output=True, text=True, timeout=60, check=False)
    except OSError as error:
        raise SystemExit(f"Cannot run {program}, which --victoria-logs names: {error.strerror}.") from None
    wanted = "version {}.{} or later".format(*OLDEST_VICTORIA)
    version = re.search(r"\bv(\d+)\.(\d+)\.\d+", printed.stdout + printed.stderr)
    if not version:  # Builds from source have a version only if they were made from a tagged commit with `make`.
        report.disagree(f"{program} does not report its version. Make sure that it is VictoriaLogs {wanted}.")
    elif (int(version[1]), int(version[2])) < OLDEST_VICTORIA:
        report.disagree(f"{program} is VictoriaLogs {version[0]}, which is too old for a fair comparison. Use {wanted}.")
        return False
    else:
        report.say(f"VictoriaLogs {version[0]}")
    return True


class VictoriaNode(Node):
    def start(self) -> None:
        self.at = {"api": f"127.0.0.1:{free_port()}"}
        self.process = subprocess.Popen([self.oklog, "-httpListenAddr=" + self.at["api"], f"-storageDataPath={self.dir}/store",
                                         *self.flags], stdout=self.log, stderr=self.log)
        until(self.listens, "VictoriaLogs")

    def listens(self) -> bool:
        if self.process.poll() is not None:
            raise SystemExit("VictoriaLogs does not start: " + (self.dir / "log").read_text())
        with socket.socket() as s:
            return s.connect_ex(self.address("api")) == 0

    def settle(self) -> None:
        """VictoriaLogs has no queue on disk to wait for."""

    def store_bytes(self) -> int:
        # du may report errors, because merges delete files.
        listed = subprocess.run(["du", "-sb", self.dir / "store"], capture_output=True, check=False)
        return int(listed.stdout.split()[0])


class Side:
    """Runs either one oklog node or a cluster with two replicas."""
    push_route = "/loki/api/v1/push"
    flags: tuple[str, ...] = ()
    senders = 1  # The number of requests that may be in flight at once.

    def __init__(self, stack: contextlib.ExitStack, program: pathlib.Path, count: int = 1, days: int = 0):
        """`days` is the age of the oldest lines that will be pushed."""
        self.days, self.retention = days, f"{24 * (days + 7)}h"
        self.nodes: list[Node] = []
        self.copies = min(count, cluster.COPIES)
        for _ in range(count):
            self.nodes.append(stack.enter_context(self.new_node(program)))
        until(self.is_ready, "the servers to be ready")

    def new_node(self, program: pathlib.Path) -> Node:
        peers = [word for node in self.nodes for word in ("-peer", node.at["cluster"])]
        retain = ["-store.segment-retain", self.retention] if self.days else []
        # A node keeps these addresses when it restarts, so that its peers can find it again.
        addresses = [word for flag in ("-api", "-cluster") for word in (flag, f"tcp://127.0.0.1:{free_port()}")]
        return Node(program, "-store.segment-replication-factor", str(self.copies), *addresses, *retain, *peers, *self.flags)

    def is_ready(self) -> bool:
        def sees_all(node: Node) -> bool:
            with contextlib.closing(Api(node.address("api"))) as api:
                return bool(api.get("/store/query?from=1s&limit=1").summary["coverage"] == "full")
        if len(self.nodes) == 1:  # A single node switches to columns at its first merge.
            return True
        return all(cluster.metric(node, "oklog_store_writes_columns") and sees_all(node) for node in self.nodes)

    def files(self) -> int:
        return sum(int(cluster.metric(node, "oklog_store_segments")) for node in self.nodes)

    def wait_for_compaction(self, name: str) -> None:
        """Waits until each partition is a single file. A store does not merge files if that would gain too little, so
        this also returns once the stores have written nothing for longer than they wait before a merge."""
        begun = changed = reported = time.monotonic()
        written = None
        while True:
            now, before = time.monotonic(), written
            written = [cluster.metric(node, "oklog_store_written_bytes_total") for node in self.nodes]
            if written != before or any(cluster.metric(node, gauge) for node in self.nodes for gauge in BACKLOG):
                changed = now
            elif now - changed > MERGES_BEGIN_WITHIN or all(node.is_merged() for node in self.nodes):
                return
            state = f"{name}: waiting for compaction, {self.files():,} files after {now - begun:.0f} s"
            if now - begun > MERGES_END_WITHIN:
                raise SystemExit(state + ". The stores are still busy, so the benchmark stops.")
            if now - reported >= REPORT_EVERY:
                report.say("  " + state)
                reported = now
            report.progress(state)
            time.sleep(POLL_EVERY)

    def flush(self) -> None:
        """oklog needs no request to make lines searchable."""

    def restart(self) -> None:
        for node in self.nodes:
            node.restart()
        until(self.is_ready, "the servers to be ready")

    def cpu(self) -> float:
        return sum(float(node.cpu_clock()) for node in self.nodes)

    def peak_memory(self) -> int:
        return max(int(node.memory("VmHWM")) for node in self.nodes)

    def get(self, path: str) -> bytes:
        with contextlib.closing(Api(self.nodes[0].address("api"))) as api:
            return bytes(api.get(path).body)

    def lines(self) -> int:
        return int(self.get(f"/store/query?from={self.retention}&count=1"))

    def path_of(self, question: Question, begin: str, end: str) -> str:
        span = {"start": begin, "end": end} if question.route == LOKI else {"from": begin, "to": end}
        return question.route + "?" + urllib.parse.urlencode({**span, **question.parameters})

    def push(self, args: argparse.Namespace, size: int, begin: float, seconds: float,
             on_sent: Callable[[float], None] = lambda _: None) -> Facts:
        """Pushes lines that cover `seconds` to the nodes in round-robin order. No request is sent before it is due.
        `on_sent` is called with the fraction of the lines that has been sent."""
        numbers = (size, args.seed, args.pods, args.services, begin * 1000, seconds * 1000, args.metadata, args.traces,
                   bucket_for(seconds) * 1000)
        command = [args.build / "bench/make_pods", *(str(int(n)) for n in numbers)]
        pending: collections.deque[concurrent.futures.Future[None]] = collections.deque()
        with (subprocess.Popen(command, stdout=subprocess.PIPE, bufsize=PIPE_BYTES, pipesize=PIPE_BYTES) as maker,
              concurrent.futures.ThreadPoolExecutor(self.senders) as pool):
            for number, line in enumerate(maker.stdout or ()):
                due, _, body = line.partition(b" ")
                while len(pending) >= (1 if due == b"facts" else self.senders):
                    pending.popleft().result()
                if due == b"facts":
                    return dict(json.loads(body))
                time.sleep(max(0.0, int(due) / 1000 - time.time()))
                pending.append(pool.submit(self.post, self.nodes[number % len(self.nodes)], body))
                on_sent((int(due) / 1000 - begin) / seconds)
        raise SystemExit("make_pods has failed")

    def post(self, node: Node, body: bytes) -> None:
        with contextlib.closing(http.client.HTTPConnection(node.at["api"], timeout=600)) as connection:
            self.post_on(connection, body)

    def post_on(self, connection: http.client.HTTPConnection, body: bytes) -> None:
        connection.request("POST", self.push_route, body, {"Content-Type": "application/json"})
        response = connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise SystemExit(f"a push was refused: {response.status} {text!r}")


class Victoria(Side):
    push_route = "/insert/loki/api/v1/push?_msg_field=msg"

    def new_node(self, program: pathlib.Path) -> Node:
        return VictoriaNode(program, "-retentionPeriod=" + self.retention)

    def is_ready(self) -> bool:
        return True

    def wait_for_compaction(self, name: str) -> None:
        """VictoriaLogs merges without a delay, so it has finished as soon as it is idle."""

    def flush(self) -> None:
        """Makes the buffered lines searchable. Recent versions refuse a GET request."""
        urllib.request.urlopen(f"http://{self.nodes[0].at['api']}/internal/force_flush", b"", timeout=600).close()

    def lines(self) -> int:
        return int(json.loads(self.get("/select/logsql/query?query=" + urllib.parse.quote("* | stats count() n")))["n"])

    def path_of(self, question: Question, begin: str, end: str) -> str:
        parameters: dict[str, object] = {"query": question.logsql, "start": begin, "end": end}
        if question.parameters.get("order") == "desc":
            # This parameter selects the newest lines. A `sort` pipe would be unfair, because it reads all lines.
            parameters["limit"] = question.parameters["limit"]
        return "/select/logsql/query?" + urllib.parse.urlencode(parameters)
