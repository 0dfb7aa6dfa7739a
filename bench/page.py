"""The page in a real Chromium, beside a real node: first paint, first lines, a line of 1 MB opened."""
# mypy: allow-untyped-calls
import argparse
import json
import os
import pathlib
import subprocess

import report

UI = pathlib.Path(__file__).parent.parent / "ui"


def run(args: argparse.Namespace, _file: object) -> None:
    report.say("page: medians, each in a browser profile of its own")
    said = subprocess.run(["node", "test/run.mjs", "speed"], cwd=UI, stdout=subprocess.PIPE, text=True, check=True,
                          env={**os.environ, "OKLOG_BIN": str(args.oklog.resolve()), "RUNS": str(args.runs)}).stdout
    figures = [json.loads(line[len("FIGURE "):]) for line in said.splitlines() if line.startswith("FIGURE ")]
    if not figures:
        raise SystemExit(f"the page was not measured:\n{said}")
    for f in figures:
        report.figure(f["what"], f["ms"], "ms", f["note"])
