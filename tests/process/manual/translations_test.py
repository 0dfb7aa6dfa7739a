"""Runs the manual's tables of equivalent queries on known lines: the LogQL and Kibana queries in docs/coming-from.md, and
the search flags in docs/reference/queries.md."""
import datetime
import json
import pathlib
import re
import shlex
import time
import unittest
import urllib.parse
import urllib.request

import oklog

DOCS = pathlib.Path(__file__).resolve().parents[3] / "docs"


def request(path: str, status: int, ms: int, message: str) -> str:
    return json.dumps({"level": "error" if status >= 500 else "info", "path": path, "status": status, "ms": ms, "msg": message})


TIMEOUT = request("/pay", 504, 3000, "Timed out")
REFUSED = request("/pay", 502, 900, "connection refused")
RESET = request("/pay", 500, 80, "connection RESET")
HEALTH = request("/healthz", 200, 1, "out of the timed checks")
# The 95th percentile of 21 values is the 20th value, with or without interpolation.
CART = [request("/cart", 200, 10 + number, "done") for number in range(21)]
SHOP = [TIMEOUT, REFUSED, RESET, HEALTH, *CART]
# This line would change every result if a query ignored the label.
OTHER_APP = request("/pay", 500, 9000, "timed out and refused")

EXPECTED_LINES = {
    "Show one application": SHOP,
    "Find a phrase": [TIMEOUT],
    "Find either word": [REFUSED, RESET],
    "Exclude a word": [line for line in SHOP if line != HEALTH],
    "Compare a field": [TIMEOUT, REFUSED, RESET],
}
# Each task has the result of the command and that of LogQL. They differ only in the two ways that the page describes.
EXPECTED_NUMBERS = {
    "List the busiest paths": ({"/cart": 21, "/pay": 3, "(others)": 1}, {"/cart": 21, "/pay": 3}),
    "Calculate a percentile": ({"/cart": 29, "/pay": 3000, "/healthz": 1}, {"/cart": 29, "/pay": 2790, "/healthz": 1}),
    "Calculate an error rate": ({"": 12}, {"": 12}),
}
PER_MINUTE = "Count errors per minute"
SLOWEST = "Show the slowest requests"


def table(page: str, heading: str) -> list[list[str]]:
    """Returns the cells of the table under the heading, without its header row."""
    section = (DOCS / page).read_text(encoding="utf-8").split(f"\n## {heading}\n")[1].split("\n## ")[0]
    rows = [re.split(r"(?<!\\)\|", line)[1:-1] for line in section.splitlines() if line.startswith("|")]
    return [[cell.strip().replace("\\|", "|") for cell in row] for row in rows[2:]]


class LogqlAndKibana(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        rows = table("coming-from.md", "Translate your queries")
        self.rows = {task: [cell.strip("`") for cell in cells] for task, *cells in rows}
        self.n = self.node(*oklog.QUICK).start()
        self.minute = int(time.time()) // 60 * 60 - 600
        # Two errors fall into the first minute, and the third error falls into the next one.
        for app, lines in (("shop", SHOP), ("mail", [OTHER_APP])):
            values = [[str((self.minute + 20 + 60 * (number >= 2) + number) * 10**9), line] for number, line in enumerate(lines)]
            body = json.dumps({"streams": [{"stream": {"app": app}, "values": values}]}).encode()
            push = urllib.request.Request(f"http://{self.n.api}/loki/api/v1/push", body, {"Content-Type": "application/json"})
            urllib.request.urlopen(push, timeout=oklog.PATIENCE).close()

    def command(self, task: str) -> list[str]:
        """Runs the task's oklog command, and returns the lines that it prints."""
        program, verb, *flags = shlex.split(self.rows[task][2])
        self.assertEqual((program, verb), ("oklog", "query"))
        return self.n.lines(*flags).decode().splitlines()

    def logql(self, task: str, route: str, **parameters: object) -> list[dict]:
        query = urllib.parse.urlencode({"query": self.rows[task][0], **parameters})
        status, _, body = self.n.get(f"/loki/api/v1/{route}?{query}")
        self.assertEqual(status, 200, body)
        return json.loads(body)["data"]["result"]

    def test_each_of_the_ten_rows_has_an_expected_result(self) -> None:
        self.assertCountEqual(self.rows, [*EXPECTED_LINES, *EXPECTED_NUMBERS, PER_MINUTE, SLOWEST])
        self.assertEqual(len(self.rows), 10)

    def test_the_command_the_logql_query_and_the_kibana_filter_find_the_same_lines(self) -> None:
        for task, expected in EXPECTED_LINES.items():
            with self.subTest(task):
                self.assertEqual(self.command(task), expected)
                streams = self.logql(task, "query_range", since="1h")
                self.assertCountEqual([value[1] for stream in streams for value in stream["values"]], expected)
                self.assertEqual(self.n.lines("-search", self.rows[task][1]).decode().splitlines(), expected)

    def test_the_command_and_the_logql_query_calculate_the_same_numbers(self) -> None:
        for task, (from_command, from_logql) in EXPECTED_NUMBERS.items():
            with self.subTest(task):
                printed = [row.rpartition("\t") for row in self.command(task)]
                self.assertEqual({group: float(value) for group, _, value in printed}, from_command)
                series = {one["metric"].get("path", ""): float(one["value"][1]) for one in self.logql(task, "query")}
                self.assertEqual({group: round(value, 6) for group, value in series.items()}, from_logql)

    def test_the_command_and_the_logql_query_count_the_same_errors_in_each_minute(self) -> None:
        rows = [row.split("\t") for row in self.command(PER_MINUTE)]
        counts = {datetime.datetime.fromisoformat(start).timestamp(): int(count) for start, count in rows if count != "0"}
        self.assertEqual(counts, {self.minute: 2, self.minute + 60: 1})
        # LogQL labels each minute with its end, whereas the command labels it with its start.
        series, = self.logql(PER_MINUTE, "query_range", start=self.minute, end=self.minute + 300, step=60)
        self.assertEqual({end - 60: int(count) for end, count in series["values"]}, counts)

    def test_the_slowest_requests_are_printed_with_the_slowest_first(self) -> None:
        self.assertEqual(self.command(SLOWEST), [TIMEOUT, REFUSED, RESET])


class SearchFlags(oklog.Case):
    def test_each_search_flag_selects_the_same_lines_as_its_equivalent_in_the_search_syntax(self) -> None:
        node = self.node(*oklog.QUICK).start()
        lines = ["GET /tea", "POST /tea", "GET /milk", "GET /health", "ERROR timeout", "ERROR time-out", "timeout"]
        node.forward("".join(line + "\n" for line in lines).encode())
        rows = [row for row in table("reference/queries.md", "Search flags") if row[2]]
        self.assertEqual(len(rows), 7)
        for spellings, _, search in rows:
            found = node.lines("-search=" + search.strip("`"))
            self.assertNotIn(len(found.splitlines()), (0, len(lines)), search)
            for flags in re.findall("`(.*?)`", spellings):
                self.assertEqual(node.lines(*shlex.split(flags)), found, flags)


if __name__ == "__main__":
    unittest.main()
