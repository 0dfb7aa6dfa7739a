"""Measures the cost of `oklog changes` on the logs of many pods, comparing half an hour with the five half-hours
before it."""
# mypy: allow-untyped-calls
import argparse
import contextlib
import itertools
import json
import statistics
import time

import pods
import report
import table
from asked_sides import wait_until_idle
from pods_sides import Side

RANGE = 30 * 60
MOVES_BY = 13  # The seconds between queries, chosen so that one query in five enters a new time bucket.
ERROR = "ledger is locked"


def push_line(side: Side, service: str, text: str, seconds: range) -> None:
    stream = {"stream": {"app": service}, "values": [[f"{second}000000000", text] for second in seconds]}
    side.post(side.nodes[0], json.dumps({"streams": [stream]}).encode())


def ask_repeatedly(args: argparse.Namespace, side: Side, end: int, has_error: bool) -> tuple[float, ...]:
    """Times the first query after a restart, a repeat of that query, and then a sliding range while lines arrive."""
    side.restart()
    for node in side.nodes:
        wait_until_idle(node, 1)
    times = []
    ends = range(end - args.runs * MOVES_BY, end + 1, MOVES_BY)
    for to in (ends[0], *ends):
        first, last = (time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(t)) for t in (to - RANGE, to))
        took, body = pods.ask(side, f"/store/changes?from={first}&to={last}")
        answer = json.loads(body)
        found = answer["findings"]
        is_right = any(ERROR in f["example"] for f in found) if has_error else len(found) <= 1
        report.check(is_right, f"changes: {[(f['title'], f['example']) for f in found]}")
        report.check(answer["coverage"] == "full", f"changes: {answer['coverage']}, {answer['missing']}")
        times.append(took)
        push_line(side, "clock", "tick", range(end - 60, end - 59))
    return times[0], times[1], statistics.mean(times[2:])


def run(args: argparse.Namespace, _file: object) -> None:
    report.say(f"changes: {args.bytes / 1e6:.0f} MB from {args.pods} pods of {args.services} services over three hours")
    rows = []
    programs = [("", args.oklog), *([(", before", args.before)] if args.before else [])]
    for count, (suffix, program) in itertools.product(args.nodes, programs):
        with contextlib.ExitStack() as stack:
            side = Side(stack, program, count)
            end = int(time.time())
            facts = pods.take_in(args, side, end - 6 * RANGE, 6 * RANGE)
            pods.rest(args, side)
            quiet = ask_repeatedly(args, side, end, False)
            push_line(side, facts["names"]["logfmt"], f'level=error msg="{ERROR}"', range(end - 600, end))
            time.sleep(2 * pods.VISIBLE_AFTER)
            for title, figures in (("quiet", quiet), ("a new error", ask_repeatedly(args, side, end, True))):
                name = f"{count} node{'s' * (count > 1)}{suffix}, {title}"
                rows.append([name, *(f"{ms:,.0f}" for ms in figures)])
                for ms, unit in zip(figures, ("ms, first", "ms, again", "ms, later")):
                    report.keep(f"changes, {name}", ms, unit)
    report.say("\n" + table.markdown(["CPU ms of all nodes", "first run", "same range", "moving range"], rows))
