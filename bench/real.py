"""Measures disk space, ingestion and first queries on the user's own log files, for oklog and VictoriaLogs."""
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
from collections.abc import Callable

import cluster
import real_logs
import real_queries
import report
import table
from asked_sides import wait_until_idle
from node_under_test import Node
from pods import ask, time_text
from pods_questions import DAY, Facts, Question, count
from pods_sides import MERGES_BEGIN_WITHIN, MERGES_END_WITHIN, REPORT_EVERY, Side, Victoria, check_victoria_version, until

PEER = "VictoriaLogs"
DISK, RELATIVE_DISK = "Disk space (MB)", "Disk space relative to `zstd -3`"
INGESTION, MEMORY = "Ingestion and merges (CPU seconds)", "Peak memory during ingestion (MB)"


class Oklog(Side):
    def __init__(self, stack: contextlib.ExitStack, program: pathlib.Path, days: int, columns: str | None):
        self.flags = ("-store.columns", columns) if columns else ()
        super().__init__(stack, program, days=days)


class VictoriaLogs(Victoria):
    push_route = Victoria.push_route + ",message"  # JSON lines use either name for their message.


@dataclasses.dataclass
class Trial:
    """Holds the servers that store one data set, and their figures."""
    name: str
    lines: int
    size: int
    zstd_size: int
    span: tuple[int, int]
    queries: list[Question]
    facts: Facts
    sides: dict[str, Side]
    stored_at: float  # This is the monotonic time at which all lines had reached the stores.
    figures: dict[str, dict[str, float]] = dataclasses.field(default_factory=dict)  # The keys are the row and the server.

    def measure(self, row: str, figure: Callable[[Side], float]) -> None:
        self.figures[row] = {name: figure(side) for name, side in self.sides.items()}

    def on_all(self, action: Callable[[Side], object]) -> None:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(action, self.sides.values()))


def add_arguments(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("real FILE... (also --victoria-logs, --runs and --quick)")
    group.add_argument("--columns", nargs="+", choices=["all", "on", "off"],
                       help="run one node for each of these values of -store.columns, and compare the first with the others")
    group.add_argument("--hours", type=int, metavar="N", help="spread plain log files over N hours (default: 10 MB per hour)")


def load(args: argparse.Namespace, stack: contextlib.ExitStack, logs: real_logs.Logs) -> Trial:
    """Starts the servers for a data set, and sends the same requests to all of them."""
    days = int(time.time() - logs.span()[0]) // DAY + 1
    sides: dict[str, Side] = {f"oklog `{columns}`" if columns else "oklog": Oklog(stack, args.oklog, days, columns)
                              for columns in dict.fromkeys(args.columns or [None])}
    if args.victoria_logs:
        sides[PEER] = VictoriaLogs(stack, args.victoria_logs, days=days)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        pending: list[concurrent.futures.Future[None]] = []
        for number, body in enumerate(logs.bodies(), 1):
            for push in pending:
                push.result()
            pending = [pool.submit(side.post, side.nodes[0], body) for side in sides.values()]
            report.progress(f"{logs.name}: sending request {number:,}")
        for push in pending:
            push.result()
    sizes, (queries, facts) = logs.sizes(args.work / "lines.zst"), real_queries.choose(logs)
    for side in sides.values():
        side.nodes[0].settle()
    if PEER in sides:
        sides[PEER].get("/internal/force_flush")  # This makes the buffered lines searchable.
    return Trial(logs.name, len(logs.lines), *sizes, logs.span(), queries, facts, sides, time.monotonic())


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


def wait_for_compaction(trial: Trial, say: Callable[[str], None]) -> None:
    """Always waits for the stores' merge delay, because they may then also convert a partition's only file to columns."""
    nodes = [side.nodes[0] for side in trial.sides.values() if isinstance(side, Oklog)]
    report_at = 0.0
    while (waited := time.monotonic() - trial.stored_at) < MERGES_BEGIN_WITHIN or any(map(may_merge, nodes)):
        if waited > MERGES_END_WITHIN:
            raise SystemExit(f"The stores are still merging {trial.name} after an hour, so the benchmark stops.")
        if waited >= report_at:
            say(f"{trial.name}: waiting for compaction, which begins two minutes after loading ({waited:.0f} s have passed)")
            report_at = waited + REPORT_EVERY
        time.sleep(1)
    if PEER in trial.sides:
        peer = trial.sides[PEER].nodes[0]
        until(lambda: not cluster.metric(peer, 'vl_storage_rows{type="storage/inmemory"}'), "VictoriaLogs to flush")


def disk_bytes(side: Side) -> int:
    """Returns the space that the server's files and directories occupy, without its log."""
    return sum(path.stat().st_blocks * 512 for path in side.nodes[0].dir.glob("*/**/*"))


def measure_ingestion(args: argparse.Namespace, trial: Trial, say: Callable[[str], None]) -> None:
    if not args.quick:
        wait_for_compaction(trial, say)
        trial.on_all(lambda side: wait_until_idle(side.nodes[0], 2))
    trial.measure(INGESTION, Side.cpu)
    trial.measure(MEMORY, lambda side: side.peak_memory() / 1e6)
    trial.on_all(lambda side: side.nodes[0].stop())  # The files must not change while they are measured.
    trial.measure(DISK, lambda side: disk_bytes(side) / 1e6)
    trial.measure(RELATIVE_DISK, lambda side: disk_bytes(side) / trial.zstd_size)


def check(trial: Trial, query: Question, bodies: dict[str, bytes]) -> None:
    fact = trial.facts[query.fact]
    ours = {name: body for name, body in bodies.items() if name != PEER}
    for name, body in ours.items():
        report.check(query.is_right(body, fact), f"real, {trial.name}, {name}: {query.title}")
    if query.title == real_queries.LEVELS:
        first, *others = (json.loads(body)["by"] for body in ours.values())
        report.check(all(other == first for other in others), f"real, {trial.name}: the levels depend on -store.columns")
    if PEER in bodies and query.is_right is count and (found := int(json.loads(bodies[PEER])["n"])) != fact["lines"]:
        note = (f"{trial.name}: VictoriaLogs finds {found:,} lines instead of {fact['lines']:,} for `{query.parameters['q']}`, "
                "because it matches whole words in fields and labels")
        if note not in report.disagreements:
            report.disagree(note)


def measure_queries(args: argparse.Namespace, trial: Trial) -> None:
    def restart(side: Side) -> None:
        side.restart()
        wait_until_idle(side.nodes[0], 0.02 if args.quick else 0.3)

    for query in trial.queries:
        times: dict[str, list[float]] = collections.defaultdict(list)
        for number in range(1, args.runs + 1):
            report.progress(f"{trial.name}: {query.title}, run {number} of {args.runs}")
            trial.on_all(restart)
            bodies = {}
            for name, side in trial.sides.items():  # Only one server works at a time.
                ms, bodies[name] = ask(side, side.path_of(query, *map(time_text, trial.span)))
                times[name].append(ms)
            check(trial, query, bodies)
        trial.figures[f"{query.title} (CPU ms)".replace(") (", "; ")] = {name: statistics.median(times[name]) for name in times}
    for name, side in trial.sides.items():
        if (found := side.lines()) != trial.lines:
            what = f"real, {trial.name}: {name} has {found:,} lines instead of {trial.lines:,}"
            if name == PEER:
                report.disagree(what)
            else:
                report.check(False, what)


def shown(value: float) -> str:
    return f"{value:,.{0 if value >= 100 else 1 if value >= 10 else 2}f}"


def table_of(trials: list[Trial]) -> str:
    first, *others = trials[0].sides
    columns = ["Measurement", first, *others, *(f"{first} / {other}" for other in others)]
    rows = []
    for trial in trials:
        hours = (trial.span[1] - trial.span[0]) // 3600
        title = f"**{trial.name}: {shown(trial.size / 1e6)} MB, {trial.lines:,} lines, {hours:,} hour{'s' * (hours > 1)}**"
        rows.append([title, *[""] * (len(columns) - 1)])
        for row, values in trial.figures.items():
            rows.append([row, *map(shown, values.values()), *(f"{values[first] / values[other]:.2f}" for other in others)])
    return str(table.markdown(columns, rows))


def run(args: argparse.Namespace, _file: object) -> None:
    begun = time.monotonic()

    def say(text: str) -> None:
        report.say(f"  [{time.monotonic() - begun:3.0f} s] {text}")

    recordings = [path for path in args.files if real_logs.is_recording(path)]
    plain = [path for path in args.files if path not in recordings]
    if args.hours is not None and (args.hours < 1 or not plain):
        raise SystemExit("--hours must be at least 1, and it requires a plain log file. Recordings have their own timestamps.")
    if args.runs < 1:
        raise SystemExit("--runs must be at least 1.")
    if args.victoria_logs and not check_victoria_version(args.victoria_logs):
        raise SystemExit("Older versions cannot search all fields of a line, which the `real` benchmark requires.")
    report.say("real: " + ("--quick does not wait for compaction, so the figures are not representative" if args.quick else
                           "all logs are loaded first, so that the waits for compaction overlap"))
    with contextlib.ExitStack() as stack:
        trials = []
        for paths in [[path] for path in recordings] + ([plain] if plain else []):
            say("loading " + (str(paths[0]) if len(paths) == 1 else f"{len(paths)} files"))
            reader = real_logs.Reader()
            trials.append(load(args, stack, reader.plain(paths, args.hours) if paths is plain else reader.recording(paths[0])))
            for change, lines in reader.changes.items():
                report.say(f"  {change}: {lines:,}")
        for trial in trials:
            measure_ingestion(args, trial, say)
        for trial in trials:
            say(f"{trial.name}: running {len(trial.queries)} queries")
            measure_queries(args, trial)
            trial.on_all(lambda side: side.nodes[0].stop())
            for row, values in trial.figures.items():
                for name, value in values.items():
                    report.keep(f"real, {trial.name}, {name}: {row}", value, "")
    say("finished")
    report.say("\n" + table_of(trials) + "\n")
