"""Defines typical web UI and dashboard queries on pod logs, both for oklog and in LogsQL, and how to check each
result."""
import collections
import dataclasses
import json
import re
import zlib
from collections.abc import Callable
from typing import Any

Facts = dict[str, Any]  # The expected results that make_pods prints.
LINES, FIELDS, BARS, LOKI = "/store/query", "/store/fields", "/store/histogram", "/loki/api/v1/query_range"
ID_DIGITS = bytes.maketrans(b"0123456789ABCDEFGHJKMNPQRSTVWXYZ", b"0123456789ABCDEFGHIJKLMNOPQRSTUV")
SKETCH_ERROR = 0.02
MINUTE, HOUR, DAY = 60, 3600, 86_400


def bucket_for(seconds: float) -> int:
    """Returns the width of the time buckets for a time range of this length."""
    return HOUR if seconds >= DAY else MINUTE


@dataclasses.dataclass
class Question:
    title: str
    route: str
    parameters: dict[str, object]
    logsql: str
    is_right: Callable[[bytes, Any], bool]  # Called with the response body and the expected result.
    fact: str


def records(body: bytes) -> list[tuple[int, bytes]]:
    """Returns each record's timestamp in milliseconds and its text."""
    parts = re.split(rb"(?m)^([0-9A-Z]{10})[0-9A-Z]{16} ", body)
    return [(int(ms.translate(ID_DIGITS), 32), text[:-1]) for ms, text in zip(parts[1::2], parts[2::2])]


def all_lines(body: bytes, fact: dict[str, int]) -> bool:
    found = records(body)
    times = [ms for ms, _ in found]
    digest = sum(ms ^ zlib.crc32(text) for ms, text in found) % 2**64
    return times == sorted(times) and (len(found), digest) == (fact.get("lines", 0), fact.get("sum", 0))


def last_lines(body: bytes, times: list[int]) -> bool:
    return [ms for ms, _ in reversed(records(body))] == list(times)


def bars(body: bytes, fact: dict[str, int]) -> bool:
    answer = json.loads(body)
    rows = {"": answer["counts"]}
    if "by" in answer:
        rows = {" " + level: counts for level, counts in {**answer["by"]["values"], "": answer["by"]["none"]}.items()}
    first = answer["from_ms"] // answer["width_ms"]
    return fact == {f"{bucket}{level}": n for level, counts in rows.items() for bucket, n in enumerate(counts, first) if n}


def top_ten(body: bytes, fact: dict[str, int]) -> bool:
    found = {one["value"]: one["lines"] for one in json.loads(body)["values"]}
    return found.items() <= fact.items() and list(found.values()) == sorted(fact.values(), reverse=True)[:10]


def count(body: bytes, fact: dict[str, int]) -> bool:
    return int(body) == fact.get("lines", 0)


def percentiles(body: bytes, fact: dict[str, list[float]]) -> bool:
    found = {row["value"]: row["results"][0] for row in json.loads(body)["rows"] if "value" in row}
    return found.keys() == fact.keys() and all(low * (1 - SKETCH_ERROR) <= found[path] <= high * (1 + SKETCH_ERROR)
                                               for path, (low, high) in fact.items())


def loki_levels(body: bytes, fact: dict[str, int]) -> bool:
    found: collections.Counter[str] = collections.Counter()
    for series in json.loads(body)["data"]["result"]:
        found[series["metric"]["detected_level"]] += sum(int(n) for _, n in series["values"])
    return found == fact


def patterns(body: bytes, fact: dict[str, int]) -> bool:
    return bool(sum(one["lines"] for one in json.loads(body)["patterns"]) == fact["lines"])


def listings(names: dict[str, str]) -> list[Question]:
    trace, quiet, busy = names["trace"], names["quiet"], names["busy"]
    last: dict[str, object] = {"order": "desc", "limit": 100}
    return [
        Question("one trace id", LINES, {"q": trace}, f'trace_id:="{trace}" OR ctx.trace_id:="{trace}" OR "{trace}"',
                 all_lines, "trace"),
        Question("last 100 lines", LINES, last, "*", last_lines, "last"),
        Question("last 100 lines with a word", LINES, {"q": "deadline", **last},
                 "(deadline OR error:deadline OR ctx.error:deadline)", last_lines, "last word"),
        Question("last 100 lines of a quiet pod", LINES, {"where": "pod=" + quiet, **last}, f'pod:="{quiet}"',
                 last_lines, "last quiet"),
        Question("all lines of a quiet pod", LINES, {"where": "pod=" + quiet}, f'pod:="{quiet}"', all_lines, "quiet"),
        Question("all lines of a busy pod", LINES, {"where": "pod=" + busy}, f'pod:="{busy}"', all_lines, "busy"),
    ]


def counts(names: dict[str, str], bucket: int) -> list[Question]:
    """`bucket` is the width of the histograms' time buckets, which is MINUTE or HOUR."""
    app, other = names["json"], names["logfmt"]
    unit, every = {MINUTE: ("minute", "1m"), HOUR: ("hour", "1h")}[bucket]
    of_app, timeout = f'{{app="{app}"}}', "(i(timeout) OR error:i(timeout) OR ctx.error:i(timeout))"
    by_time, by_level = f" | stats by (_time:{every}) count()", f" | stats by (_time:{every}, level) count()"
    buckets: dict[str, object] = {"every": every}
    return [
        Question(f"by {unit}", BARS, buckets, "*" + by_time, bars, "buckets"),
        Question(f"by {unit} and level", BARS, {**buckets, "by": "level"}, "*" + by_level, bars, "levels"),
        Question(f"by {unit} and level, one service", BARS, {**buckets, "by": "level", "where": "app=" + other},
                 f'{{app="{other}"}}' + by_level, bars, "app levels"),
        Question("top 10 services", FIELDS, {"name": "app", "limit": 10}, "* | top 10 by (app)", top_ten, "apps"),
        Question("top 10 paths", FIELDS, {"name": "path", "limit": 10}, "* | top 10 by (path)", top_ten, "paths"),
        Question("status=502, counted", LINES, {"where": "status=502", "count": 1}, "status:=502 | stats count()", count, "502"),
        Question("p95 by path, one service", "/store/calc",
                 {"calc": "p95(duration_ms)", "by": "path", "limit": 100, "where": "app=" + app},
                 of_app + " | stats by (path) quantile(0.95, duration_ms)", percentiles, "p95"),
        Question("a word in any case", BARS, {**buckets, "search": "timeout"}, timeout + by_time, bars, "timeouts"),
        Question("a word in any case, one service", BARS, {**buckets, "search": "timeout app=" + app},
                 f"{of_app} {timeout}{by_time}", bars, "app timeouts"),
        Question("Grafana's bars, one namespace", LOKI,
                 {"query": f'sum by (detected_level) (count_over_time({{namespace="space-0"}}[{every}]))', "step": bucket},
                 '{namespace="space-0"}' + by_level, loki_levels, "namespace"),
        Question("patterns, one service", "/store/patterns", {"where": "app=" + app},
                 of_app + " | collapse_nums | top 100 by (_msg)", patterns, "app"),
    ]
