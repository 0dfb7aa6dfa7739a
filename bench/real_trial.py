"""Holds the code that the parts of the `real` benchmark share. It loads servers, waits for them, and tabulates their figures."""
# mypy: allow-untyped-calls
import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import json
import pathlib
import statistics
import time
from collections.abc import Callable, Iterable

import cluster
import report
import table
from asked_sides import wait_until_idle
from node_under_test import Node
from pods import ask, time_text
from pods_questions import DAY, LINES, Question, count
from pods_sides import BACKLOG, MERGES_BEGIN_WITHIN, MERGES_END_WITHIN, REPORT_EVERY, Side, Victoria, until
from real_logs import Logs

PEER, OLDER = "VictoriaLogs", "older oklog"
ALL_LINES = Question("", LINES, {"count": 1}, "* | stats count() n", count, "")


class Oklog(Side):
    def __init__(self, stack: contextlib.ExitStack, program: pathlib.Path, logs: Logs, nodes: int = 1,
                 columns: str | None = None):
        self.flags = ("-store.columns", columns) if columns else ()
        super().__init__(stack, program, nodes, age_in_days(logs))


class VictoriaLogs(Victoria):
    push_route = Victoria.push_route + ",message"  # JSON lines use either name for their message.

    def __init__(self, stack: contextlib.ExitStack, program: pathlib.Path, logs: Logs):
        super().__init__(stack, program, days=age_in_days(logs))


def age_in_days(logs: Logs) -> int:
    return int(time.time() - logs.span()[0]) // DAY + 1


def shown(value: float) -> str:
    return f"{value:,.{0 if value >= 100 else 1 if value >= 10 else 2}f}"


@dataclasses.dataclass
class Figures:
    """Holds one data set's rows of a table."""
    name: str
    description: str
    ratios: list[tuple[str, str]]  # Each pair names the columns of a numerator and a denominator.
    rows: dict[str, dict[str, float]] = dataclasses.field(default_factory=dict)  # The keys are the row and the column.

    def add_medians(self, row: str, runs: dict[str, list[float]]) -> None:
        self.rows[row] = {column: statistics.median(values) for column, values in runs.items()}


def describe(logs: Logs) -> str:
    begin, end = logs.span()
    hours = (end - begin) // 3600
    return f"{shown(logs.size() / 1e6)} MB, {len(logs.lines):,} lines, {hours:,} hour{'s' * (hours > 1)}"


def publish(title: str, sections: list[Figures]) -> str:
    """Keeps the figures for --json, and returns them as a Markdown table."""
    ratios = sections[0].ratios
    columns = list(dict.fromkeys(column for values in sections[0].rows.values() for column in values))
    rows = []
    for section in sections:
        rows.append([f"**{section.name}: {section.description}**", *[""] * (len(columns) + len(ratios))])
        for row, values in section.rows.items():
            rows.append([row, *(shown(values[column]) for column in columns),
                         *(f"{values[top] / values[bottom]:.2f}" if values[bottom] > 0 else "" for top, bottom in ratios)])
            for column, value in values.items():
                report.keep(f"real, {section.name}, {column}: {row}", value, "")
    return f"{title}\n\n" + str(table.markdown(["Measurement", *columns, *map(" / ".join, ratios)], rows))


class Session:
    """Holds the options, and the servers that must be stopped when the benchmark ends."""

    def __init__(self, args: argparse.Namespace, stack: contextlib.ExitStack):
        self.args, self.stack, self.begun = args, stack, time.monotonic()

    def say(self, text: str) -> None:
        report.say(f"  [{time.monotonic() - self.begun:3.0f} s] {text}")

    def wait_for_merge_delay(self, name: str, stored_at: float, may_merge_later: Callable[[], bool] = lambda: False) -> None:
        """`stored_at` is the monotonic time at which all lines had reached the stores."""
        report_at = 0.0
        while not self.args.quick and ((waited := time.monotonic() - stored_at) < MERGES_BEGIN_WITHIN or may_merge_later()):
            if waited >= report_at:
                self.say(f"{name}: waiting for compaction, which begins two minutes after loading ({waited:.0f} s have passed)")
                report_at = waited + REPORT_EVERY
            if waited > MERGES_END_WITHIN:
                raise SystemExit(f"The stores are still merging {name} after an hour, so the benchmark stops.")
            time.sleep(1)


def push_to_all(logs: Logs, sides: Iterable[Side]) -> None:
    """Sends the same requests to all servers as fast as they accept them."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        pending: list[concurrent.futures.Future[None]] = []
        for number, body in enumerate(logs.bodies(), 1):
            for push in pending:
                push.result()
            pending = [pool.submit(side.post, side.nodes[0], body) for side in sides]
            report.progress(f"{logs.name}: sending request {number:,}")
        for push in pending:
            push.result()


def may_merge(node: Node) -> bool:
    """Returns true if a partition has several files and has changed recently. The result depends only on the files' ages,
    so the time spent waiting for one node also counts for all the others."""
    written: dict[str, list[float]] = collections.defaultdict(list)
    try:
        for file in node.segments():
            written[file.name.rpartition("-")[0]].append(file.stat().st_mtime)
    except FileNotFoundError:
        return True  # A merge has just replaced the file.
    return any(len(times) > 1 and time.time() - max(times) < MERGES_BEGIN_WITHIN for times in written.values())


def disk_bytes(side: Side) -> float:
    """Returns the space that one replica's files and directories occupy, without the servers' own logs."""
    return float(sum(path.stat().st_blocks * 512 for node in side.nodes for path in node.dir.glob("*/**/*")) / side.copies)


class Trial:
    """Holds the servers that have received one data set, and their figures."""

    def __init__(self, session: Session, logs: Logs, sides: dict[str, Side], ratios: list[tuple[str, str]]):
        """Waits until the lines have reached the stores."""
        self.session, self.sides = session, sides
        self.name, self.lines, self.span = logs.name, len(logs.lines), logs.span()
        self.figures = Figures(logs.name, describe(logs), ratios)
        self.stores = [node for name, side in sides.items() if name != PEER for node in side.nodes]
        for node in self.stores:
            node.settle()
        if PEER in sides:
            sides[PEER].flush()
        self.stored_at = time.monotonic()

    def measure(self, row: str, figure: Callable[[Side], float]) -> None:
        self.figures.rows[row] = {name: figure(side) for name, side in self.sides.items()}

    def on_all(self, action: Callable[[Node], object]) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(action, (node for side in self.sides.values() for node in side.nodes)))

    def wait_for_compaction(self) -> None:
        """Always waits for the stores' merge delay, because they may then also convert a partition's only file to columns."""
        if self.session.args.quick:
            return
        self.session.wait_for_merge_delay(self.name, self.stored_at, lambda: any(map(may_merge, self.stores)))
        until(lambda: not any(cluster.metric(node, gauge) for node in self.stores for gauge in BACKLOG), "all replicas")
        if PEER in self.sides:
            peer = self.sides[PEER].nodes[0]
            until(lambda: not cluster.metric(peer, 'vl_storage_rows{type="storage/inmemory"}'), "VictoriaLogs to flush")
        self.on_all(lambda node: wait_until_idle(node, 2))

    def restart(self, node: Node) -> None:
        node.restart()
        wait_until_idle(node, 0.02 if self.session.args.quick else 0.3)

    def path_of(self, side: Side, query: Question) -> str:
        return side.path_of(query, *map(time_text, self.span))

    def measure_query(self, query: Question, check: Callable[[dict[str, bytes]], object]) -> None:
        """Runs the query as the first one after a restart, and passes each run's responses to `check`."""
        times: dict[str, list[float]] = collections.defaultdict(list)
        for number in range(1, self.session.args.runs + 1):
            report.progress(f"{self.name}: {query.title}, run {number} of {self.session.args.runs}")
            self.on_all(self.restart)
            bodies = {}
            for name, side in self.sides.items():  # Only one server works at a time.
                ms, bodies[name] = ask(side, self.path_of(side, query))
                times[name].append(ms)
            check(bodies)
        self.figures.add_medians(f"{query.title} (CPU ms)".replace(") (", "; "), times)

    def check_lines(self) -> None:
        """Counts the lines in the data set's time range, so that it also detects replaced timestamps."""
        for name, side in self.sides.items():
            body = side.get(self.path_of(side, ALL_LINES))
            if (found := int(json.loads(body)["n"] if name == PEER else body)) != self.lines:
                problem = f"real, {self.name}: {name} has {found:,} lines instead of {self.lines:,}"
                if name == PEER:
                    report.disagree(problem)
                else:
                    report.check(False, problem)
