"""Chooses the queries of the `real` benchmark from the logs themselves, and calculates their expected results."""
# mypy: allow-untyped-calls
import collections
import json
import math
import re

import report
from pods_questions import BARS, LINES, Facts, Question, bars, count, last_lines, records
from real_logs import HOUR_US, Logs

SAMPLE_STEP, SMALLEST_SAMPLE = 23, 2000  # The step is a prime, so the sample rarely follows a cycle in the logs.
COMMON, RARE = 0.1, 0.002  # These are the fractions of lines that should contain each word.
# Keys are not chosen, because VictoriaLogs searches only the values of a JSON line.
WORD = re.compile(r'\b[A-Za-z]{6,}\b(?!"?:)')
# UUIDs and trace IDs are preferred, followed by long and then short tokens that contain a digit.
IDS = (re.compile(r"\b[0-9a-f]{8}(?:(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{24})\b"),
       *(re.compile(rf"\b(?=[A-Za-z]*[0-9])[A-Za-z0-9]{{{length},}}\b") for length in (16, 6)))
LEVELS = "Count lines by hour and level"


def frequencies(pattern: re.Pattern[str], sample: list[str]) -> collections.Counter[str]:
    """Counts the lines in which each match occurs. The order of the result is the same in every run."""
    return collections.Counter(word for line in sample for word in dict.fromkeys(pattern.findall(line)))


def choose_id(sample: list[str]) -> str | None:
    for pattern in IDS:
        if unique := [word for word, lines in frequencies(pattern, sample).items() if lines == 1]:
            return unique[len(unique) // 2]
    return None


def choose_word(words: collections.Counter[str], lines: float) -> str:
    """Returns the word whose frequency is closest to `lines`."""
    return min(words, key=lambda word: (abs(math.log(words[word] / lines)), word))


def by_hour(times: list[int]) -> dict[str, int]:
    return {str(hour): lines for hour, lines in collections.Counter(us // HOUR_US for us in times).items()}


def levels_add_up(body: bytes, fact: dict[str, int]) -> bool:
    """Checks only the sum for each hour, because the benchmark does not know the level of each line."""
    result = json.loads(body)
    rows = [*result["by"]["values"].values(), result["by"].get("others"), result["by"]["none"]]
    sums = enumerate(map(sum, zip(*filter(None, rows))), result["from_ms"] // result["width_ms"])
    return fact == {str(hour): lines for hour, lines in sums if lines}


def are_last_lines(body: bytes, fact: tuple[str, list[int]]) -> bool:
    word, times = fact
    return last_lines(body, times) and all(word.encode() in text for _, text in records(body))


def patterns_cover(body: bytes, lines: int) -> bool:
    """Checks the total, and also the sum of the patterns if the response lists all of them."""
    result = json.loads(body)
    listed = sum(pattern["lines"] for pattern in result["patterns"]) + result["ungrouped"]
    return bool(result["total"] == lines and (listed == lines or len(result["patterns"]) < result["distinct"]))


def choose(logs: Logs) -> tuple[list[Question], Facts]:
    sample = logs.lines[::SAMPLE_STEP if len(logs.lines) >= SAMPLE_STEP * SMALLEST_SAMPLE else 1]
    queries: list[Question] = []
    facts: Facts = {"hours": by_hour(logs.times), "lines": len(logs.lines),
                    "errors": by_hour([us for us, line in zip(logs.times, logs.lines) if "error" in line.lower()])}

    def add_count(kind: str, word: str) -> list[int]:
        """Returns the timestamps of the lines that contain the word."""
        times = [us for us, line in zip(logs.times, logs.lines) if word in line]
        facts[kind] = {"lines": len(times)}
        share = f"{100 * len(times) / len(logs.lines):.3g}%"
        title = "Count the lines with one ID" if kind == "id" else f"Count a {kind} word (`{word}`, in {share} of lines)"
        queries.append(Question(title, LINES, {"q": word, "count": 1}, f'*:"{word}" | stats count() n', count, kind))
        return times

    if an_id := choose_id(sample):
        add_count("id", an_id)
        report.say(f"  {logs.name}: the ID to search for is {an_id}")
    else:
        report.say(f"  {logs.name}: the search for an ID is skipped, because the lines contain no unique ID")
    if words := frequencies(WORD, sample):
        rare = choose_word(words, RARE * len(sample))
        facts["last"] = rare, [us // 1000 for us in add_count("rare", rare)[-100:]]
        add_count("common", choose_word(words, COMMON * len(sample)))
        queries.append(Question("Show the last 100 lines with the rare word", LINES, {"q": rare, "order": "desc", "limit": 100},
                                f'*:"{rare}"', are_last_lines, "last"))
    else:
        report.say(f"  {logs.name}: the searches for words are skipped, because no word has six or more ASCII letters")
    return [*queries,
            Question("Count `error` by hour, ignoring case", BARS, {"every": "1h", "search": "error"},
                     "*:i(error) | stats by (_time:1h) count() n", bars, "errors"),
            Question(LEVELS, BARS, {"every": "1h", "by": "level"}, "* | stats by (_time:1h, level) count() n",
                     levels_add_up, "hours"),
            Question("Group all lines into patterns", "/store/patterns", {}, "* | collapse_nums | top 100 by (_msg)",
                     patterns_cover, "lines")], facts
