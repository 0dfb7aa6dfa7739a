#!/usr/bin/env python3
"""Named workloads, printed beside what a user would use instead. Run by scripts/bench."""
import argparse
import os
import pathlib
import platform
import shutil
import signal
import subprocess
import sys
import tempfile

import acks
import alerts
import asked
import asked_rows
import bucket
import changes
import cluster
import drops
import erase
import fleet
import forward
import gossip
import grafana
import idle
import ingest
import inputs
import large
import latency
import lines_file
import lists
import otlp
import page
import pods
import query
import quiet
import real
import report
import servers
import standing
import table
import tls
from incidents import accuracy

WORKLOADS = {"ingest": ingest, "query": query, "latency": latency, "idle": idle, "incidents": accuracy,
             "cluster": cluster, "gossip": gossip, "forward": forward, "asked": asked, "page": page,
             "tls": tls, "inputs": inputs, "standing": standing, "fleet": fleet, "quiet": quiet, "grafana": grafana,
             "bucket": bucket, "erase": erase, "list": lists, "pods": pods, "alerts": alerts, "drops": drops, "changes": changes,
             "large": large, "otlp": otlp, "acks": acks, "real": real, "servers": servers}
# The first fills the machine, the second takes a quarter of an hour, and simulates, the others need rsyslog, Chromium.
BY_NAME_ONLY = {"cluster", "gossip", "forward", "page", "tls", "inputs", "standing", "fleet", "quiet", "grafana", "bucket",
                "erase", "incidents", "list", "pods", "alerts", "drops", "changes", "large", "otlp", "acks", "real",
                "servers"}
NEED_DATA = {"drops", "ingest", "query", "cluster", "forward", "tls", "inputs", "standing", "otlp"}


def arguments():
    parser = argparse.ArgumentParser()
    parser.add_argument("names", nargs="*", help=f"the benchmarks to run: {', '.join(WORKLOADS)} FILE...")
    parser.add_argument("--build", type=pathlib.Path, required=True)
    parser.add_argument("--oklog", type=pathlib.Path, help="another binary than the build's")
    parser.add_argument("--bytes", type=int, help="the amount of data (default: 1000000000, or the whole files for real)")
    parser.add_argument("--lines", help="a directory of *.log files to make the data from")
    parser.add_argument("--file", type=pathlib.Path, help="measure with this file as it is")
    parser.add_argument("--keep-digits", action="store_true", help="fresh timestamps, all else as in the lines")
    parser.add_argument("--runs", type=int, default=5, help="of which medians are taken")
    parser.add_argument("--samples", type=int, default=300, help="lines sent to measure latency beside scans")
    parser.add_argument("--cold", action="store_true", help="queries once more with the page cache dropped")
    parser.add_argument("--quick", action="store_true", help="simulations: few seeds, short ones, no 10,000 nodes")
    parser.add_argument("--before", type=pathlib.Path,
                        help="asked, pods, changes, inputs, real: an older binary, measured in turn with this one")
    parser.add_argument("--rows", nargs="+", choices=asked_rows.NAMES, help="asked: only these rows")
    parser.add_argument("--best-of", type=int, default=7, help="asked, grafana: runs of each question")
    parser.add_argument("--data", type=pathlib.Path, help="asked, grafana, list: where the lines are kept (BUILD/bench/data)")
    parser.add_argument("--days", type=int, default=30, help="bucket: days with lines")
    parser.add_argument("--day-bytes", type=int, default=500_000_000, help="bucket: bytes of lines in each")
    parser.add_argument("--kind", choices=["json", "mixed", "plain"], default="json", help="bucket: of these lines")
    parser.add_argument("--collector", type=pathlib.Path, help="otlp: the binary of an OpenTelemetry Collector")
    parser.add_argument("--json")
    accuracy.add_arguments(parser)
    pods.add_arguments(parser)
    large.add_arguments(parser)
    real.add_arguments(parser)
    args = parser.parse_intermixed_args()
    end = args.names.index("real") + 1 if "real" in args.names else len(args.names)
    args.names, args.files = args.names[:end], [pathlib.Path(word) for word in args.names[end:]]
    if unknown := [name for name in args.names if name not in WORKLOADS]:
        parser.error(f"there is no benchmark named {unknown[0]}. Choose from {', '.join(WORKLOADS)}.")
    if "real" in args.names and not args.files:
        parser.error("name at least one log file after `real`, as in `scripts/bench real app.log`.")
    if "real" not in args.names and (args.columns or args.parts or args.hours is not None):
        parser.error("--columns, --parts and --hours apply only to the `real` benchmark.")
    args.real_bytes, args.bytes = args.bytes, 1_000_000_000 if args.bytes is None else args.bytes
    args.oklog = args.oklog or args.build / "cmd/oklog/oklog"
    args.victoria_logs = args.victoria_logs and args.victoria_logs.absolute()  # Otherwise, ./NAME is looked up in PATH.
    args.data = args.data or args.build / "bench/data"
    args.way = "keep" if args.keep_digits else "vary"
    return args


def setting(args):
    """Where and with what, in one line."""
    version = subprocess.run([args.oklog, "--version"], stdout=subprocess.PIPE, text=True).stdout.strip()
    return f"{platform.machine()}, {os.cpu_count()} cores, load {os.getloadavg()[0]:.1f}, {version}"


def print_tables():
    for title, rows in (("page cache warm", report.rows), ("page cache dropped before each run", report.cold_rows)):
        if rows:
            report.say(f"\n{title}; wall time, in brackets CPU seconds; ratio: ripgrep's time to ours\n")
            print(table.of(rows))
    if report.gossip_rows:
        print("\n" + table.of_gossip(report.gossip_rows))
    if report.rows:
        report.say("\nThe node's growth over a node just started; resident memory of the others, looked at every 20 ms\n"
                   "(empty: it was gone before): of ripgrep's most is the mapped file.\n")
        print(table.of_memory(report.rows))


def main():
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # nodes end, and their directories go, also then
    args = arguments()
    where = setting(args)
    print(where)
    if os.getloadavg()[0] > 0.5:
        print("  WARNING: this machine is doing other things: the figures mean little")
    args.work = pathlib.Path(tempfile.mkdtemp(prefix="oklog-bench-data."))
    try:
        names = args.names or [name for name in WORKLOADS if name not in BY_NAME_ONLY]
        file = None
        if NEED_DATA & set(names):
            file = lines_file.LinesFile(args.file) if args.file else lines_file.make(args, args.work, args.way)
        for name in names:
            WORKLOADS[name].run(args, file)
    finally:
        shutil.rmtree(args.work)
    print_tables()
    if args.json:
        report.save(args.json, where)
    for what in report.wrong:
        print(f"WRONG ANSWER: {what}")
    return 1 if report.wrong else 0


if __name__ == "__main__":
    sys.exit(main())
