"""Measures oklog on the user's own log files. This module reads the files and runs the parts that the user selects."""
# mypy: allow-untyped-calls
import argparse
import contextlib
import os
import shutil

import real_bulk
import real_logs
import report
from pods_sides import check_victoria_version
from real_backlog import Backlog
from real_levels import Levels
from real_live import Live
from real_trial import Session

PARTS = ("bulk", "queries", "scans", "levels", "live", "backlog")
DEFAULT_PARTS = ("bulk", "queries")
# These options affect only some of the parts.
PARTS_OF_OPTION = {"columns": real_bulk.PARTS, "before": {*real_bulk.PARTS, "live"}, "live": {"live"},
                   "victoria_logs": {"bulk", "queries", "live"}}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("real FILE... (also --victoria-logs, --before, --live, --bytes, --runs and --quick)")
    group.add_argument("--parts", nargs="+", choices=[*PARTS, "all"],
                       help=f"run these parts, which bench/README.md describes (default: {' '.join(DEFAULT_PARTS)})")
    group.add_argument("--columns", nargs="+", choices=["all", "on", "off"],
                       help="run one node for each of these values of -store.columns, and compare the first with the others")
    group.add_argument("--hours", type=int, metavar="N", help="spread plain log files over N hours (default: 10 MB per hour)")


def check_options(args: argparse.Namespace) -> None:
    for name, value in ("--runs", args.runs), ("--bytes", args.real_bytes):
        if value is not None and value < 1:
            raise SystemExit(f"{name} must be at least 1.")
    if args.live is not None and not args.live > 0:
        raise SystemExit("--live must be greater than 0.")
    for option, parts in PARTS_OF_OPTION.items():
        if getattr(args, option) and not parts & args.parts:
            report.say(f"real: --{option.replace('_', '-')} has no effect, because --parts does not include "
                       + " or ".join(part for part in PARTS if part in parts))
    for part, program in ("scans", "rg"), ("backlog", "taskset"):
        if part in args.parts and not shutil.which(program):
            raise SystemExit(f"Cannot run the `{part}` part, because {program} is not installed.")
    if "backlog" in args.parts and len(os.sched_getaffinity(0)) < 2:
        raise SystemExit("Cannot run the `backlog` part, because it needs two cores and only one is available.")
    if args.victoria_logs and not check_victoria_version(args.victoria_logs):
        raise SystemExit("Older versions cannot search all fields of a line, which the `real` benchmark requires.")


def read(session: Session) -> list[real_logs.Logs]:
    args = session.args
    recordings = [path for path in args.files if real_logs.is_recording(path)]
    plain = [path for path in args.files if path not in recordings]
    if args.hours is not None and (args.hours < 1 or not plain):
        raise SystemExit("--hours must be at least 1, and it requires a plain log file. Recordings have their own timestamps.")
    data_sets = []
    for paths in [[path] for path in recordings] + ([plain] if plain else []):
        session.say("reading " + (str(paths[0]) if len(paths) == 1 else f"{len(paths)} files"))
        reader = real_logs.Reader()
        logs = reader.plain(paths, args.hours) if paths is plain else reader.recording(paths[0])
        data_sets.append(logs.head(args.real_bytes) if args.real_bytes else logs)
        for change, lines in reader.changes.items():
            report.say(f"  {change}: {lines:,}")
    return data_sets


def run(args: argparse.Namespace, _file: object) -> None:
    args.parts = set(PARTS if "all" in (args.parts or ()) else args.parts or DEFAULT_PARTS)
    check_options(args)
    report.say("real: " + ("--quick does not wait for compaction, so the figures are not representative" if args.quick else
                           "all logs are loaded first, so that the waits for compaction overlap"))
    with contextlib.ExitStack() as stack:
        session = Session(args, stack)
        data_sets = read(session)
        # The backlog is measured in wall time, so no other server may run during its first and last steps. The bulk figures
        # include idle time, so those servers start last.
        backlog = Backlog(session, data_sets) if "backlog" in args.parts else None
        live = Live(session, data_sets) if "live" in args.parts else None
        levels = Levels(session, data_sets) if "levels" in args.parts else None
        bulk = real_bulk.Bulk(session, data_sets) if args.parts & real_bulk.PARTS else None
        for finish in [part.finish for part in (live, bulk, levels, backlog) if part]:
            for table in finish():
                report.say(f"\n{table}\n")
    session.say("finished")
