"""Loads a month of pod logs into one node with little memory, and measures whether any cost grows faster than the
data."""
# mypy: allow-untyped-calls
import argparse
import contextlib
import os
import shutil
import subprocess
import time

import cluster
import cold
import memory_limit
import pods
import pods_questions
import report
import table
from asked_sides import wait_until_idle
from pods_questions import DAY, HOUR, Facts, Question
from pods_sides import Side, until

DAYS, PODS = 30, 3000
DISK_SHARE, DISK_RESERVE = 0.3, 2e9  # The space needed for the stored lines, for merges and for the ingester's queue.
IDLE_SECONDS = 60
# An ingester accepts lines faster than a store can convert them. To measure the rate that the node can sustain, the
# benchmark pauses while the ingester's queue holds more segments than this.
QUEUED_SEGMENTS_MAX = 8
# A query may cost this much more per line at a larger size.
GROWTH_FACTOR, GROWTH_MS = 1.5, 10

Rows = dict[str, float]
Times = dict[str, dict[str, tuple[float, ...]]]  # By range and query: the first wall time, and the first and best CPU time.


def add_arguments(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("large (also --seed, --services and --metadata)")
    group.add_argument("--gigabytes", type=float, nargs="+", default=[10, 100], metavar="N", help="the sizes to measure")
    group.add_argument("--memory", type=int, default=2_000_000_000, metavar="BYTES", help="the node's memory limit (0: none)")


class LargeSide(Side):
    senders = 16


class Progress:
    """Records the wall time and the node's CPU time whenever another tenth of the lines has been sent. Also
    delays the sender while the node's queue is long."""

    def __init__(self, side: Side):
        self.side, self.marks = side, [(time.monotonic(), side.cpu())]
        self.open_files, self.next_check = 0, 0.0

    def __call__(self, fraction: float) -> None:
        if time.monotonic() >= self.next_check:
            until(lambda: cluster.metric(self.side.nodes[0], "oklog_ingest_unconsumed_segments") <= QUEUED_SEGMENTS_MAX,
                  "the store to catch up")
            self.next_check = time.monotonic() + 1
        while fraction >= len(self.marks) / 10 - 1e-6 and len(self.marks) <= 10:
            self.marks.append((time.monotonic(), self.side.cpu()))
            self.open_files = max(self.open_files, open_files(self.side))
            report.say(f"  {len(self.marks) - 1}0% sent after {self.marks[-1][0] - self.marks[0][0]:,.0f} s")

    def rates(self, size: float) -> Rows:
        rows = {}
        for name, tenth in (("first", 0), ("last", 9)):
            wall, cpu = (after - before for before, after in zip(*self.marks[tenth:tenth + 2]))
            rows[f"ingestion in the {name} tenth, MB/s"] = size / 1e7 / wall
            rows[f"ingestion in the {name} tenth, MB per CPU second"] = size / 1e7 / cpu
        return rows


def open_files(side: Side) -> int:
    return len(os.listdir(f"/proc/{side.nodes[0].process.pid}/fd"))


def load(args: argparse.Namespace, side: Side, size: int, begin: float) -> tuple[Rows, Facts]:
    node, progress = side.nodes[0], Progress(side)
    options = argparse.Namespace(**{**vars(args), "pods": args.services if args.quick else PODS})
    facts = side.push(options, size, begin, DAYS * DAY, progress)
    progress(1)
    if not args.quick:
        side.wait_for_compaction("large")
    pods.rest(args, side)
    rows = progress.rates(size)
    rows["ingestion and merges, CPU seconds per GB"] = side.cpu() / size * 1e9
    rows["disk used, MB"] = node.store_bytes() / 1e6
    rows["files"] = side.files()
    rows["peak memory while loading, MB"] = side.peak_memory() / 1e6
    rows["open files while loading"] = progress.open_files
    seconds, before = 1 if args.quick else IDLE_SECONDS, side.cpu()
    time.sleep(seconds)
    rows["idle CPU, % of a core"] = 100 * (side.cpu() - before) / seconds
    rows["open files when idle"] = open_files(side)
    return rows, facts


def drop_page_cache(args: argparse.Namespace) -> None:
    if not args.quick and os.access(cold.DROP, os.W_OK):
        cold.drop()


def recover(args: argparse.Namespace, side: Side, lines: int) -> float:
    """Returns the seconds from kill -9 to the first complete count of all lines."""
    node = side.nodes[0]
    node.process.kill()
    node.process.wait()
    drop_page_cache(args)
    begun = time.monotonic()
    node.start()
    command, answers = [node.oklog, "query", "-store", node.at["api"], "-from", side.retention, "-c"], []

    def is_complete() -> bool:
        answers.append(subprocess.run(command, stdout=subprocess.PIPE, check=False))
        return bool(answers[-1].returncode == 0)
    until(is_complete, "a complete result")
    report.check(int(answers[-1].stdout) == lines, "large: the number of lines after kill -9")
    return time.monotonic() - begun


def span_of(question: Question, begin: float, seconds: int) -> tuple[str, str]:
    if question.route == pods_questions.LOKI:  # Each point counts the lines in the bucket that ends at that point.
        return pods.time_text(begin + pods_questions.bucket_for(seconds)), pods.time_text(begin + seconds)
    return pods.time_text(begin), pods.time_text(begin + seconds - 1).replace("Z", ".999Z")


def ask_all(args: argparse.Namespace, side: Side, facts: Facts) -> tuple[Times, int]:
    """Runs each query on a restarted node. Returns the times and the peak memory."""
    times: Times = {}
    peak = 0
    ranges = ("1 hour", facts["hour"], HOUR), ("1 day", facts["day"], DAY), ("30 days", facts, DAYS * DAY)
    for name, expected, seconds in ranges:
        report.say(f"  Running the queries over {name}.")
        begin = expected["from_ms"] / 1000
        counts = pods_questions.counts(facts["names"], pods_questions.bucket_for(seconds))
        for question in pods_questions.listings(facts["names"]) + counts:
            report.progress(f"{name}: {question.title}")
            if not args.quick:
                side.restart()
                wait_until_idle(side.nodes[0], 0.3)
            drop_page_cache(args)
            path, begun = side.path_of(question, *span_of(question, begin, seconds)), time.monotonic()
            first, body = pods.ask(side, path)
            wall = 1000 * (time.monotonic() - begun)
            later, bodies = zip(*(pods.ask(side, path) for _ in range(min(args.runs, 2))))
            pods.check(name, side, question, path, {body, *bodies}, expected)
            times.setdefault(name, {})[question.title.replace("by minute", "by hour")] = (wall, first, min(later))
            peak = max(peak, side.peak_memory())
    return times, peak


def measure(args: argparse.Namespace, gigabytes: float) -> Times:
    def show(rows: Rows) -> None:
        for title, value in rows.items():
            report.figure(f"large, {gigabytes:g} GB: {title}", value, "")
    with contextlib.ExitStack() as stack:
        program = stack.enter_context(memory_limit.limited(args.oklog, args.memory, args.work)) if args.memory else args.oklog
        side = LargeSide(stack, program, 1, DAYS + 1)
        rows, facts = load(args, side, int(gigabytes * 1e9), time.time() // HOUR * HOUR - DAYS * DAY)
        show(rows)
        show({"from kill -9 to a complete result, s": recover(args, side, sum(facts["apps"].values()))})
        times, peak = ask_all(args, side, facts)
        show({"peak memory during queries, MB": peak / 1e6})
    return times


def check_free_disk(args: argparse.Namespace) -> None:
    needed, free = max(args.gigabytes) * 1e9 * DISK_SHARE + DISK_RESERVE, shutil.disk_usage(args.work).free
    if free < needed:
        raise SystemExit(f"This benchmark needs {needed / 1e9:,.0f} GB of free disk space in {args.work.parent}, but only "
                         f"{free / 1e9:,.0f} GB are free. Set TMPDIR to another directory, or lower --gigabytes.")


def run(args: argparse.Namespace, _file: object) -> None:
    check_free_disk(args)
    if not os.access(cold.DROP, os.W_OK):
        report.say(f"  The page cache stays warm, because only root can write {cold.DROP}.")
    measured: dict[float, Times] = {}
    for gigabytes in sorted(args.gigabytes):
        report.say(f"large: {gigabytes:g} GB from {PODS:,} pods over {DAYS} days")
        times = measured[gigabytes] = measure(args, gigabytes)
        cells = [[title, *(" / ".join(f"{ms:,.0f}" for ms in of_range[title]) for of_range in times.values())]
                 for title in times["1 hour"]]
        report.say("\n" + table.markdown(["ms: first wall time / first CPU time / repeated CPU time", *times], cells) + "\n")
        for name, of_range in times.items():
            for title, figures in of_range.items():
                for value, unit in zip(figures, ("ms, first, wall time", "ms, first", "ms, later")):
                    report.keep(f"large, {gigabytes:g} GB, {name}: {title}", value, unit)
    small, large = min(measured), max(measured)
    if small < large:
        before, after = (measured[size]["1 hour"] for size in (small, large))
        over = [f"{title} ({after[title][1]:,.0f} against {cpu:,.0f} ms)" for title, (_, cpu, _) in before.items()
                if after[title][1] > GROWTH_FACTOR * cpu * large / small + GROWTH_MS]
        report.say(f"Queries about one hour that cost more than {GROWTH_FACTOR} times as much per line at {large:g} GB, "
                   f"plus {GROWTH_MS} ms: {'; '.join(over) or 'none'}.")
