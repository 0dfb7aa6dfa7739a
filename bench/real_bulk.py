"""Loads each data set as fast as possible, for the `bulk`, `queries` and `scans` parts of the `real` benchmark."""
# mypy: allow-untyped-calls
import json

import real_queries
import report
from node_under_test import Node
from pods_questions import Facts, Question, count
from pods_sides import Side
from real_logs import Logs
from real_scans import Scans
from real_trial import OLDER, PEER, Oklog, Session, Trial, VictoriaLogs, disk_bytes, publish, push_to_all

PARTS = {"bulk", "queries", "scans"}


class LoadedSet:
    def __init__(self, session: Session, logs: Logs):
        args, stack = session.args, session.stack
        session.say(f"{logs.name}: loading in bulk")
        sides: dict[str, Side] = {f"oklog `{columns}`" if columns else "oklog": Oklog(stack, args.oklog, logs, columns=columns)
                                  for columns in dict.fromkeys(args.columns or [None])}
        if args.before:
            sides[OLDER] = Oklog(stack, args.before, logs)
        if args.victoria_logs and args.parts & {"bulk", "queries"}:
            sides[PEER] = VictoriaLogs(stack, args.victoria_logs, logs)
        push_to_all(logs, sides.values())
        first, *others = sides
        self.trial = Trial(session, logs, sides, [(first, other) for other in others])
        self.gigabytes = logs.size() / 1e9
        self.zstd_size = logs.zstd_size(args.work / "lines.zst") if "bulk" in args.parts else 0
        self.queries: list[Question] = []
        self.facts: Facts = {}
        if "queries" in args.parts:
            self.queries, self.facts = real_queries.choose(logs)
        self.scans = Scans(self.trial, logs) if "scans" in args.parts else None

    def measure_ingestion(self) -> None:
        self.trial.measure("Bulk ingestion and merges (CPU seconds per GB)", lambda side: side.cpu() / self.gigabytes)
        self.trial.measure("Peak memory during bulk ingestion (MB)", lambda side: side.peak_memory() / 1e6)
        self.trial.on_all(Node.stop)  # The files must not change while they are measured.
        self.trial.measure("Disk space (MB)", lambda side: disk_bytes(side) / 1e6)
        self.trial.measure("Disk space relative to `zstd -3`", lambda side: disk_bytes(side) / self.zstd_size)

    def check(self, query: Question, bodies: dict[str, bytes]) -> None:
        fact, data_set = self.facts[query.fact], self.trial.name
        ours = {name: body for name, body in bodies.items() if name != PEER}
        for name, body in ours.items():
            report.check(query.is_right(body, fact), f"real, {data_set}, {name}: {query.title}")
        if query.title == real_queries.LEVELS:  # An older version may detect levels by other rules.
            first, *others = (json.loads(body)["by"] for name, body in ours.items() if name != OLDER)
            report.check(all(other == first for other in others), f"real, {data_set}: the levels depend on -store.columns")
        if PEER in bodies and query.is_right is count and (found := int(json.loads(bodies[PEER])["n"])) != fact["lines"]:
            note = (f"{data_set}: VictoriaLogs finds {found:,} lines instead of {fact['lines']:,} for `{query.parameters['q']}`, "
                    "because it matches whole words in fields and labels")
            if note not in report.disagreements:
                report.disagree(note)

    def measure_queries(self) -> None:
        peaks = dict.fromkeys(self.trial.sides, 0.0)

        def examine(bodies: dict[str, bytes]) -> None:
            self.check(query, bodies)
            for name, side in self.trial.sides.items():
                peaks[name] = max(peaks[name], side.peak_memory() / 1e6)

        self.trial.session.say(f"{self.trial.name}: running {len(self.queries)} queries")
        for query in self.queries:
            self.trial.measure_query(query, examine)
        self.trial.figures.rows["Peak memory during the queries (MB)"] = peaks


class Bulk:
    def __init__(self, session: Session, data_sets: list[Logs]):
        self.parts = session.args.parts
        self.sets = [LoadedSet(session, logs) for logs in data_sets]

    def finish(self) -> list[str]:
        for loaded in self.sets:
            loaded.trial.wait_for_compaction()
            if "bulk" in self.parts:
                loaded.measure_ingestion()
        for loaded in self.sets:
            if loaded.queries:
                loaded.measure_queries()
            if loaded.scans:
                loaded.scans.measure()
            loaded.trial.on_all(loaded.trial.restart)
            loaded.trial.check_lines()
            loaded.trial.on_all(Node.stop)
        tables = []
        if self.parts & {"bulk", "queries"}:
            tables.append(publish("Logs that were loaded in bulk:", [loaded.trial.figures for loaded in self.sets]))
        if scans := [loaded.scans for loaded in self.sets if loaded.scans]:
            tables.append(publish("A regular expression without literal text:", [scan.regex for scan in scans]))
            tables.append(publish("Output formats:", [scan.output for scan in scans]))
        if sorting := [scan.sorting for scan in scans if scan.sorting.rows]:
            tables.append(publish("Sorting by a field:", sorting))
        return tables
