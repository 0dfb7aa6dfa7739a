"""Measures the cost of ingesting and querying the logs of many pods on one node, on a cluster and in VictoriaLogs.
The logs cover either 50 minutes or many days."""
# mypy: allow-untyped-calls
import argparse
import contextlib
import dataclasses
import math
import pathlib
import statistics
import time

import pods_questions
import report
import table
from asked_sides import wait_until_idle
from pods_questions import DAY, HOUR, Facts, Question
from pods_sides import Side, Victoria, check_victoria_version

SPAN = 50 * 60  # The number of seconds that the lines cover by default.
QUIET = 8  # A server counts as idle after this many seconds without work.
VISIBLE_AFTER = 3  # Seconds to wait before querying, because VictoriaLogs buffers new lines.

INGESTION, DISK, MEAN = "ingestion and merges, CPU s", "disk space of one replica, MB", "geometric mean of all queries"
INGESTION_MEMORY, QUERY_MEMORY = "peak memory of a node, MB", "peak memory of a node during queries, MB"
FIRST, REPEATED = 0, 1

Figures = dict[str, tuple[float, ...]]  # A query has two figures, which are indexed by FIRST and REPEATED.


@dataclasses.dataclass
class Limit:
    """The target for each query's CPU time, relative to the same query in another setup."""
    run: int  # FIRST or REPEATED.
    factor: float
    extra_ms: float
    only_counts: bool = False


@dataclasses.dataclass
class Setup:
    name: str
    kind: type[Side]
    program: pathlib.Path
    nodes: int
    pods: int


def add_arguments(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("pods")
    group.add_argument("--victoria-logs", type=pathlib.Path, metavar="PATH",
                       help="also measure this VictoriaLogs binary, which should be version 1.50 or later")
    group.add_argument("--seed", type=int, default=1)
    group.add_argument("--pods", type=int, default=300)
    group.add_argument("--more-pods", type=int, metavar="N", help="also measure the same number of bytes from N pods")
    group.add_argument("--span-days", type=int, nargs="+", choices=range(401), metavar="N", default=[0],
                       help="spread --bytes over N days and replace all pods every day (0: 50 minutes)")
    group.add_argument("--services", type=int, default=40)
    group.add_argument("--metadata", action="store_true", help="the pod and the trace id travel beside each line")
    group.add_argument("--traces", action="store_true", help="one plain record in 500 is a stack trace")
    group.add_argument("--nodes", type=int, nargs="+", choices=range(1, 10), default=[1, 3], help="sizes of clusters")
    group.add_argument("--live", type=float, metavar="MB/s",
                       help="send at this rate and query at once, without a wait or a restart (real: the live part's rate)")


def time_text(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def take_in(args: argparse.Namespace, side: Side, begin: float, seconds: float) -> Facts:
    facts = side.push(args, args.bytes, begin, seconds)
    time.sleep(VISIBLE_AFTER)
    return facts


def rest(args: argparse.Namespace, side: Side) -> None:
    for node in [] if args.live else side.nodes:
        node.settle()
        wait_until_idle(node, 1 if args.quick else QUIET)


def ask(side: Side, path: str) -> tuple[float, bytes]:
    before = side.cpu()
    body = side.get(path)
    time.sleep(0.002)  # The kernel updates a running thread's CPU time only periodically.
    return 1000 * (side.cpu() - before), body


def check(name: str, side: Side, question: Question, path: str, bodies: set[bytes], facts: Facts) -> None:
    fact = facts.get(question.fact, {})
    if isinstance(side, Victoria):
        if fact and not all(bodies):
            report.disagree(f"VictoriaLogs finds nothing: {question.title}")
        elif question.is_right is pods_questions.last_lines and any(body.count(b"\n") != len(fact) for body in bodies):
            report.disagree(f"VictoriaLogs returns a different number of lines: {question.title}")
        return
    if question.is_right is pods_questions.all_lines and len(bodies) == 1:
        bodies = {side.get(path + "&bare=1")}  # Fetch the lines as they were sent, without metadata.
    report.check(all(question.is_right(body, fact) for body in bodies), f"pods, {name}: {question.title}")


def measure(args: argparse.Namespace, name: str, side: Side, begin: float, seconds: float) -> tuple[Figures, list[str]]:
    """Returns the figures, and the titles of the queries that count lines."""
    report.progress(f"{name}: ingesting")
    before = side.cpu()
    facts = take_in(args, side, begin, seconds)
    if not args.live and not args.quick:
        side.wait_for_compaction(name)
    rest(args, side)
    figures: Figures = {INGESTION: (side.cpu() - before,),
                        DISK: (sum(node.store_bytes() for node in side.nodes) / side.copies / 1e6,),
                        INGESTION_MEMORY: (side.peak_memory() / 1e6,)}
    if not isinstance(side, Victoria):
        report.say(f"  {name}: {side.files():,} files")
    for node in side.nodes:
        node.forget_peak()
    bucket = pods_questions.bucket_for(seconds)
    span = time_text(begin // bucket * bucket), time_text(math.ceil((begin + seconds) / bucket) * bucket)
    counts, peak = pods_questions.counts(facts["names"], bucket), 0
    for question in pods_questions.listings(facts["names"]) + counts:
        report.progress(f"{name}: {question.title}")
        if not args.live and not args.quick:
            side.restart()
            for node in side.nodes:
                wait_until_idle(node, 0.3)
        path = side.path_of(question, *span)
        times, bodies = zip(*(ask(side, path) for _ in range(1 + args.runs)))
        check(name, side, question, path, set(bodies), facts)
        figures[question.title] = (times[0], min(times[1:]))
        peak = max(peak, side.peak_memory())
    report.check(side.lines() == sum(facts["apps"].values()), f"pods, {name}: the number of lines")
    asked = [pair for pair in figures.values() if len(pair) == 2]
    figures[MEAN] = tuple(statistics.geometric_mean(times) for times in zip(*asked))
    figures[QUERY_MEMORY] = (peak / 1e6,)
    return figures, [question.title for question in counts]


def setups_of(args: argparse.Namespace) -> tuple[list[Setup], list[tuple[Setup, Setup, Limit | None]]]:
    """Returns the setups to measure, and the pairs of them to compare."""
    ours = [Setup(f"{n} node{'s' * (n > 1)}", Side, args.oklog, n, args.pods) for n in args.nodes]
    first, others = ours[0], []
    pairs: list[tuple[Setup, Setup, Limit | None]] = [(larger, first, Limit(REPEATED, 1.5, 20)) for larger in ours[1:]]
    if args.more_pods:
        others.append(dataclasses.replace(first, name=f"{first.name}, {args.more_pods:,} pods", pods=args.more_pods))
        pairs.append((others[-1], first, Limit(FIRST, 2, 5, only_counts=True)))
    for setup in ours if args.before else []:
        others.append(dataclasses.replace(setup, name=setup.name + ", before", program=args.before))
        pairs.append((setup, others[-1], Limit(FIRST, 1.1, 2)))
    if args.victoria_logs:
        others.append(Setup("VictoriaLogs", Victoria, args.victoria_logs, 1, args.pods))
        pairs.append((first, others[-1], None))
    return ours + others, pairs


def compare(ours: Figures, theirs: Figures, limit: Limit | None, counts: list[str]) -> list[str]:
    """Returns the cells for one row of the table of ratios."""
    cells = [" / ".join(f"{a / b:.2f}" if b else "" for a, b in zip(ours[title], theirs[title]))
             for title in (INGESTION, DISK, INGESTION_MEMORY, QUERY_MEMORY, MEAN)]
    if limit is None:
        return [*cells, "", ""]
    queries = counts if limit.only_counts else [title for title in ours if len(ours[title]) == 2 and title != MEAN]
    times = {title: (ours[title][limit.run], theirs[title][limit.run]) for title in queries}
    over = [f"{title} ({a:,.0f} against {b:,.0f} ms)" for title, (a, b) in times.items() if a > limit.factor * b + limit.extra_ms]
    which = f"{'first' if limit.run == FIRST else 'repeated'} {'counts' if limit.only_counts else 'queries'}"
    return [*cells, f"{which}: {limit.factor:g} times plus {limit.extra_ms:g} ms", "; ".join(over) or "none"]


def run_span(args: argparse.Namespace, days: int) -> None:
    title = f"pods, {days} days" if days else "pods"
    report.say(f"{title}: {args.bytes / 1e6:.0f} MB from {args.pods} pods of {args.services} services, seed {args.seed}, "
               + (f"live at {args.live} MB/s" if args.live else "at rest"))
    seconds = args.bytes / args.live / 1e6 if args.live else days * DAY or SPAN
    past = time.time() // HOUR * HOUR - seconds  # A store finishes merging a partition only after its hour has ended.
    setups, pairs = setups_of(args)
    measured: dict[str, Figures] = {}
    rows: dict[str, list[str]] = {}
    for setup in setups:
        with contextlib.ExitStack() as stack:
            side = setup.kind(stack, setup.program, setup.nodes, days)
            load = argparse.Namespace(**{**vars(args), "pods": setup.pods})
            measured[setup.name], counts = measure(load, setup.name, side, time.time() if args.live else past, seconds)
        for row, values in measured[setup.name].items():
            rows.setdefault(row, [row]).append(" / ".join(f"{value:,.1f}" for value in values))
            for value, unit in zip(values, ("ms, first", "ms, later") if len(values) == 2 else ("",)):
                report.keep(f"{title}, {setup.name}: {row}", value, unit)
    report.say("\n" + table.markdown(["CPU ms: first run / best repeated run", *measured], rows.values()) + "\n")
    ratios = [[f"{a.name} against {b.name}", *compare(measured[a.name], measured[b.name], limit, counts)]
              for a, b, limit in pairs]
    if ratios:
        report.say(table.markdown(["ratio", "ingestion", "disk", "memory for ingestion", "memory for queries",
                                   "queries, first / repeated", "limit", "queries over the limit"], ratios) + "\n")


def run(args: argparse.Namespace, _file: object) -> None:
    if args.live and any(args.span_days):
        raise SystemExit("--live sends lines with the current time, so it cannot be combined with --span-days.")
    if args.victoria_logs:
        check_victoria_version(args.victoria_logs)
    for days in args.span_days:
        run_span(args, days)
