"""Implements the `levels` part of the `real` benchmark, which counts the same lines from one service and from two."""
# mypy: allow-untyped-calls
import dataclasses
import json

import report
from node_under_test import Node
from pods_questions import BARS, HOUR, LINES, Question, count
from pods_sides import Side
from real_logs import Logs
from real_queries import LEVELS, by_hour, levels_add_up
from real_trial import Oklog, Session, Trial, publish, push_to_all

SIZE = 50_000_000
SERVICES = {"one service": 1, "two services": 2}
HISTOGRAM = Question(LEVELS, BARS, {"every": "1h", "by": "level"}, "", levels_add_up, "")
ERRORS = Question("Count `level=error`", LINES, {"where": "level=error", "count": 1}, "", count, "")


def single_lines(logs: Logs) -> Logs:
    """Splits stack traces into separate lines, because a store also groups one service's lines if some have line breaks."""
    lines = [part for line in logs.head(SIZE).lines for part in line.splitlines() if part.strip()]
    return Logs(logs.name, [], [], lines).at_rate(2 * SIZE / HOUR)


class Levels:
    def __init__(self, session: Session, data_sets: list[Logs]):
        self.trials: list[tuple[Trial, dict[str, int]]] = []
        for logs in map(single_lines, data_sets):
            session.say(f"{logs.name}: loading lines from one service and from two")
            sides: dict[str, Side] = {name: Oklog(session.stack, session.args.oklog, logs) for name in SERVICES}
            for name, services in SERVICES.items():
                labels = [f"service_name=service-{number % services}" for number in range(len(logs.lines))]
                push_to_all(dataclasses.replace(logs, labels=labels), [sides[name]])
            self.trials.append((Trial(session, logs, sides, [("one service", "two services")]), by_hour(logs.times)))

    def finish(self) -> list[str]:
        for trial, hours in self.trials:
            trial.wait_for_compaction()
            trial.session.say(f"{trial.name}: counting by level")
            measure(trial, hours)
            trial.on_all(Node.stop)
        return [publish("Counts by level:", [trial.figures for trial, _ in self.trials])]


def measure(trial: Trial, hours: dict[str, int]) -> None:
    errors = 0

    def check_histograms(bodies: dict[str, bytes]) -> None:
        nonlocal errors
        one, two = (json.loads(body)["by"] for body in bodies.values())
        report.check(all(levels_add_up(body, hours) for body in bodies.values()), f"real, {trial.name}: {HISTOGRAM.title}")
        report.check(one == two, f"real, {trial.name}: the levels depend on the number of services")
        errors = sum(one["values"].get("error", []))

    def check_counts(bodies: dict[str, bytes]) -> None:
        report.check(all(int(body) == errors for body in bodies.values()), f"real, {trial.name}: {ERRORS.title}")

    trial.measure_query(HISTOGRAM, check_histograms)
    trial.measure_query(ERRORS, check_counts)
