"""Implements the `scans` part of the `real` benchmark, whose queries must read every line."""
# mypy: allow-untyped-calls
import collections
import contextlib
import functools
import json
import re
import time
import urllib.request
import zlib
from collections.abc import Iterator

import peers
import report
from api import Api
from cases import Case
from measure import Measure
from pods import ask
from pods_questions import LINES, Question, count
from pods_sides import Side
from real_logs import Logs
from real_trial import PEER, Figures, Trial

IPV4 = r"\d+\.\d+\.\d+\.\d+"
# This matches the same lines as IPV4. Python runs it much faster, because it begins with a literal character.
FAST_IPV4 = re.compile(r"\.(?<=\d\.)\d+\.\d+\.\d", re.ASCII)
FORMATS = {"JSON": "json", "plain text": "text"}


class Scans:
    def __init__(self, trial: Trial, logs: Logs):
        self.trial = trial
        self.sides = {name: side for name, side in trial.sides.items() if name != PEER}
        self.addresses = sum(1 for line in logs.lines if FAST_IPV4.search(line))
        self.file = trial.session.args.work / f"lines-{id(self)}.log"
        with self.file.open("w", encoding="utf-8", errors="replace", newline="") as file:
            file.writelines(line + "\n" for line in logs.lines)
        self.regex = Figures(trial.name, trial.figures.description, [(name, "ripgrep") for name in self.sides])
        self.output = Figures(trial.name, trial.figures.description, [("JSON", "plain text")])
        self.sorting = Figures(trial.name, trial.figures.description, [("sort", "max")])

    def path_of(self, side: Side, **parameters: object) -> str:
        return self.route_path(side, LINES, parameters)

    def route_path(self, side: Side, route: str, parameters: dict[str, object]) -> str:
        return self.trial.path_of(side, Question("", route, parameters, "", count, ""))

    def run(self, name: str, expected: int, **parameters: object) -> float:
        """Returns the CPU milliseconds of the first query after a restart, and checks how many lines it found."""
        side = self.sides[name]
        self.trial.restart(side.nodes[0])
        with contextlib.closing(Api(side.nodes[0].address("api"))) as api:
            before = side.cpu()
            summary = api.get(self.path_of(side, **parameters), keep=False).summary
            time.sleep(0.002)  # The kernel updates a running thread's CPU time only periodically.
            used = side.cpu() - before
        report.check(summary["records"] == expected and summary["coverage"] == "full",
                     f"real, {self.trial.name}, {name}: {summary['records']:,} lines instead of {expected:,} for {parameters}")
        return 1000 * used

    def measure_regex(self) -> None:
        times: dict[str, list[float]] = collections.defaultdict(list)
        ripgrep, flags = Measure(), peers.tool_flags(Case("", [], regex=True))[0]
        for number in range(self.trial.session.args.runs):
            report.progress(f"{self.trial.name}: counting IPv4 addresses, run {number + 1}")
            for name in self.sides:
                times[name].append(self.run(name, self.addresses, q=IPV4, regex=1, count=1))
            peers.run([[*flags, "-e", IPV4, self.file]], ripgrep)
        self.regex.add_medians(f"Count `{IPV4}` (CPU ms)", {**times, "ripgrep": [1000 * cpu for cpu in ripgrep.cpus]})

    def rows(self, side: Side, output_format: str) -> Iterator[bytes]:
        with urllib.request.urlopen(f"http://{side.nodes[0].at['api']}{self.path_of(side, format=output_format)}") as response:
            rest = b""
            while chunk := response.read(1 << 20):
                *rows, rest = (rest + chunk).split(b"\n")
                yield from rows

    def json_has_same_text(self, side: Side) -> bool:
        def checksum(lines: Iterator[bytes]) -> int:
            return functools.reduce(lambda crc, line: zlib.crc32(line + b"\n", crc), lines, 0)
        return checksum(json.loads(row)["line"].encode() for row in self.rows(side, "json")) == checksum(self.rows(side, "raw"))

    def measure_output(self, name: str) -> None:
        times: dict[str, list[float]] = collections.defaultdict(list)
        for number in range(self.trial.session.args.runs):
            report.progress(f"{self.trial.name}: returning all lines from {name}, run {number + 1}")
            for title, output_format in FORMATS.items():
                times[title].append(self.run(name, self.trial.lines, format=output_format))
        self.output.add_medians(f"Return all lines from {name} (CPU ms)", times)

    def measure_sorting(self, side: Side) -> None:
        """Uses the most common numeric field that has many different values, if there is one."""
        fields = json.loads(side.get(self.route_path(side, "/store/fields", {"sample": 10000})))["fields"]
        field = next((f["name"] for f in fields if (f["type"] == "number" or "unit" in f) and len(f["values"]) >= 10), None)
        if field is None:
            return
        paths = {"sort": self.route_path(side, "/store/sorted", {"sort": field, "format": "csv", "fields": field}),
                 "max": self.route_path(side, "/store/calc", {"calc": f'max("{field}")'})}
        times: dict[str, list[float]] = collections.defaultdict(list)
        for number in range(self.trial.session.args.runs):
            report.progress(f"{self.trial.name}: sorting by {field}, run {number + 1}")
            for title, path in paths.items():
                self.trial.restart(side.nodes[0])
                times[title].append(ask(side, path)[0])
        self.sorting.add_medians(f"Find the highest values of `{field}` (CPU ms)", times)

    def measure(self) -> None:
        self.trial.session.say(f"{self.trial.name}: scanning all lines")
        self.measure_regex()
        self.file.unlink()
        for name in self.sides:
            self.measure_output(name)
        name, side = next(iter(self.sides.items()))
        self.measure_sorting(side)
        report.check(self.json_has_same_text(side), f"real, {self.trial.name}, {name}: the JSON output has different lines")
