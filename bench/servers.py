"""Measures what log formats cost on the logs of an ordinary server. Each query is the first after a restart."""
# mypy: allow-untyped-calls
import argparse
import contextlib
import dataclasses
import json
import statistics

import report
from pods import ask, time_text
from pods_questions import BARS, FIELDS, HOUR, LINES, Question, count
from pods_sides import Side, check_victoria_version
from real_trial import PEER, Figures, Oklog, Session, Trial, VictoriaLogs, publish, push_to_all
from server_lines import RARE_CLIENT, server_logs

DEFAULT_BYTES = 200_000_000
NGINX, POSTGRESQL = '{log="nginx"}', '{log="postgresql"} | extract "duration: <duration> ms"'


def query(title: str, route: str, logsql: str = "", **parameters: object) -> Question:
    return Question(title, route, parameters, logsql, count, "")


FIELD_QUERIES = [
    query("Top `client` of nginx errors", FIELDS, NGINX + ' | extract ", client: <client>," | top 10 by (client)',
          where="log=nginx", name="client"),
    query("Top `upstream` of nginx errors", FIELDS, NGINX + " | extract 'upstream: \"http://<host>/' | top 10 by (host)",
          where="log=nginx", name="upstream"),
    query("Top `logger` of Spring", FIELDS, '{log="spring"} | extract "] [<_>] <logger> " | top 10 by (logger)',
          where="log=spring", name="logger"),
    query("Top `user` of sshd", FIELDS, '{log="sshd"} | extract_regexp "(?:for|user) (?P<user>\\\\S+) " | top 10 by (user)',
          where="log=sshd", name="user"),
    query("PostgreSQL's p95 `duration`", "/store/calc", POSTGRESQL + " | stats quantile(0.95, duration) p",
          where="log=postgresql", calc="p95(duration)"),
    query("PostgreSQL's longest `duration`", "/store/sorted", POSTGRESQL + " | sort by (duration desc) limit 10",
          where="log=postgresql", sort="duration", limit=10),
]


def paired_queries(end: int) -> list[tuple[Question, Question, str | None]]:
    """Returns each query, one that does the same work without a format, and the JSON key on which their results agree."""
    def pair(question: Question, key: str | None) -> tuple[Question, Question, str | None]:
        return question, dataclasses.replace(question, parameters={**question.parameters, "log_format": "none"}), key

    changes = dataclasses.replace(query("`oklog changes` for the last hour", "/store/changes"),
                                  parameters={"from": time_text(end - HOUR)})
    return [pair(changes, None), pair(query("Count lines by hour and level", BARS, by="level", every="1h"), "by"),
            pair(query("`status>=500`, top `url_path`", FIELDS, where="status>=500", name="url_path"), "values"),
            (query("Count `client=ADDRESS`, or the bare address", LINES, where=f"client={RARE_CLIENT}", count=1),
             query("", LINES, q=RARE_CLIENT, count=1), "")]


def first_run(trial: Trial, question: Question) -> tuple[float, bytes]:
    side = trial.sides["oklog"]
    runs = []
    for _ in range(trial.session.args.runs):
        trial.restart(side.nodes[0])
        runs.append(ask(side, trial.path_of(side, question)))
    return statistics.median(ms for ms, _ in runs), runs[0][1]


def compare_with_plain_queries(trial: Trial) -> Figures:
    figures = Figures(trial.name, trial.figures.description, [("with formats", "without")])
    for question, plain, key in paired_queries(trial.span[1]):
        report.progress(question.title)
        (ms, body), (plain_ms, plain_body) = first_run(trial, question), first_run(trial, plain)
        figures.rows[f"{question.title} (CPU ms)"] = {"with formats": ms, "without": plain_ms}
        if key is not None:
            first, second = (json.loads(text)[key] if key else int(text) for text in (body, plain_body))
            report.check(first and first == second, f"servers: {question.title}")
    return figures


def run(args: argparse.Namespace, _: object) -> None:
    if args.victoria_logs and not check_victoria_version(args.victoria_logs):
        raise SystemExit(1)
    with contextlib.ExitStack() as stack:
        session = Session(args, stack)
        logs = server_logs(args.real_bytes or DEFAULT_BYTES, args.seed)
        session.say("loading the lines")
        sides: dict[str, Side] = {"oklog": Oklog(stack, args.oklog, logs)}
        if args.victoria_logs:
            sides[PEER] = VictoriaLogs(stack, args.victoria_logs, logs)
        push_to_all(logs, sides.values())
        trial = Trial(session, logs, sides, [("oklog", PEER)] if PEER in sides else [])
        trial.wait_for_compaction()
        trial.check_lines()
        paired = compare_with_plain_queries(trial)
        for question in FIELD_QUERIES:
            def check(bodies: dict[str, bytes], title: str = question.title) -> None:
                report.check(all(len(body) > 2 for body in bodies.values()), f"servers: {title} has no result")
            trial.measure_query(question, check)
    report.say(publish("Queries that should not depend on log formats:", [paired]))
    report.say(publish("Queries that read a format's field:", [trial.figures]))
