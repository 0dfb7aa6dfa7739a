"""Implements the `backlog` part of the `real` benchmark, which measures how long a store needs to empty an ingester's queue
and to merge the resulting files, on two cores and on one."""
# mypy: allow-untyped-calls
import contextlib
import os
import pathlib
import shutil
import signal
import time

import report
from api import Api
from asked_sides import wait_until_idle
from node_under_test import Node
from pods import time_text
from pods_sides import Side, until
from real_logs import Logs
from real_trial import Figures, Session, age_in_days, describe, publish, push_to_all

CORES = {"two cores": 2, "one core": 1}
QUIET = 1.5  # A store looks for merges once per second, so it has finished if it stays idle for this many seconds.


class Queue(Side):
    """Runs a node whose store polls the ingester only once, so that all lines stay in the queue. A node without a store
    would not know the retention period, and would therefore replace the timestamps."""
    flags = ("-store.segment-delay", "24h")

    def fill(self, logs: Logs) -> None:
        node = self.nodes[0]
        wait_until_idle(node, QUIET)  # The store's only poll lasts for one second.
        push_to_all(logs, [self])
        until(lambda: not any((node.dir / "ingest").glob("*.active")), "the ingester to close its last segment")
        node.process.kill()  # After SIGTERM, the node would move the queue to its store.
        node.process.wait()
        if node.segments():
            raise SystemExit("Cannot prepare the backlog, because the store has already fetched some of the lines.")


class PinnedNode(Node):
    """Runs on a number of cores, and starts with a copy of a queue."""

    def __init__(self, program: pathlib.Path, cores: int, queue: Queue):
        self.cores, self.queue = sorted(os.sched_getaffinity(0))[:cores], queue
        # By default, a store would wait three seconds for more lines before it stores the end of the queue.
        super().__init__(program, "-store.segment-target-age", "250ms", "-store.segment-replication-factor", "1",
                         "-store.segment-retain", queue.retention)

    def command(self) -> list[object]:
        return ["taskset", "--cpu-list", ",".join(map(str, self.cores)), *super().command()]

    def start(self) -> None:
        for name in "ingest", "store":
            shutil.copytree(self.queue.nodes[0].dir / name, self.dir / name)
        self.started_at = time.time()
        super().start()

    def stop(self) -> None:
        self.process.send_signal(signal.SIGCONT)
        super().stop()

    def seconds_until_done(self, begun: float) -> float:
        """Waits until the node is idle, and returns the time from `begun` until it completed its last data file."""
        self.settle()
        wait_until_idle(self, QUIET)
        return max(0.0, max(float(file.stat().st_ctime) for file in self.segments()) - begun)


class Run:
    """Stores the queue and then suspends the node, so that it cannot merge while another node is being measured. When
    it resumes, the merge delay of every partition has passed, so the time for merging includes no waiting."""

    def __init__(self, session: Session, logs: Logs, cores: int, queue: Queue):
        self.name, self.lines, self.span = logs.name, len(logs.lines), logs.span()
        self.stack = session.stack.enter_context(contextlib.ExitStack())
        self.node = self.stack.enter_context(PinnedNode(session.args.oklog, cores, queue))
        self.store_seconds = self.node.seconds_until_done(self.node.started_at)
        self.node.process.send_signal(signal.SIGSTOP)

    def merge(self) -> dict[str, float]:
        resumed_at = time.time()
        self.node.process.send_signal(signal.SIGCONT)
        merge_seconds = self.node.seconds_until_done(resumed_at)
        figures = {"Store and merge the backlog (seconds)": self.store_seconds + merge_seconds,
                   "Move the queue to the store (seconds)": self.store_seconds,
                   "Merge the files (seconds)": merge_seconds,
                   "CPU time for the backlog (seconds)": self.node.cpu_clock(),
                   "Peak memory for the backlog (MB)": self.node.memory("VmHWM") / 1e6,
                   "Data files after merging (MB)": self.node.store_bytes() / 1e6}
        with contextlib.closing(Api(self.node.address("api"))) as api:
            found = int(api.get("/store/query?count=1&from={}&to={}".format(*map(time_text, self.span))).body)
        report.check(found == self.lines, f"real, {self.name}: the backlog has {found:,} lines instead of {self.lines:,}")
        self.stack.close()
        return figures


def store(session: Session, logs: Logs) -> dict[str, list[Run]]:
    runs: dict[str, list[Run]] = {name: [] for name in CORES}
    session.say(f"{logs.name}: filling an ingester's queue")
    with contextlib.ExitStack() as stack:
        queue = Queue(stack, session.args.oklog, days=age_in_days(logs))
        queue.fill(logs)
        for number in range(1, session.args.runs + 1):
            for name, cores in CORES.items():
                report.progress(f"{logs.name}: storing the backlog on {name}")
                runs[name].append(run := Run(session, logs, cores, queue))
                session.say(f"{logs.name}: stored the backlog on {name} in {run.store_seconds:.2f} s "
                            f"(run {number} of {session.args.runs})")
    return runs


class Backlog:
    def __init__(self, session: Session, data_sets: list[Logs]):
        self.session = session
        self.sets = [(Figures(logs.name, describe(logs), [("two cores", "one core")]), store(session, logs))
                     for logs in data_sets]
        self.stored_at = time.monotonic()

    def finish(self) -> list[str]:
        self.session.wait_for_merge_delay("the backlog", self.stored_at)
        for figures, runs in self.sets:
            self.session.say(f"{figures.name}: merging the backlog")
            results = {name: [run.merge() for run in runs[name]] for name in CORES}
            for row in results["one core"][0]:
                figures.add_medians(row, {name: [result[row] for result in results[name]] for name in CORES})
        return [publish("A backlog:", [figures for figures, _ in self.sets])]
