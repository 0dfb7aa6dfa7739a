"""Tests that results preserve the pushed values and timestamps, and report when a limit has truncated them."""
import itertools
import json
import time
import unittest

import oklog
from logql.logql_test import MS, ask, push

SECOND = 10**9
EDGE = (int(time.time()) // 60 - 5) * 60 * SECOND


class ExactResults(oklog.Case):
    def setUp(self):
        super().setUp()
        self.server = self.node(*oklog.QUICK).start()

    def counts(self, app):
        """Returns the line counts of the query step that ends at EDGE, and of the step after it."""
        result = ask(self.server, f'sum(count_over_time({{app="{app}"}}[1m]))', start=EDGE, end=EDGE + 60 * SECOND, step=60)
        points = {int(at) * SECOND: int(count) for at, count in result["data"]["result"][0]["values"]}
        return [points.get(at, 0) for at in (EDGE, EDGE + 60 * SECOND)]

    def count_at(self, app, at):
        result = ask(self.server, f'sum(count_over_time({{app="{app}"}}[1m]))', path="/loki/api/v1/query", time=at)
        return sum(int(one["value"][1]) for one in result["data"]["result"])

    def test_a_line_near_a_step_boundary_is_counted_by_its_exact_timestamp(self):
        half = MS // 2
        # Each case lists the timestamps in each push request, as offsets from EDGE, followed by the expected line
        # counts.
        cases = {
            "batch": ([[-60 * SECOND + half, -30 * SECOND + 5], [0, half, 30 * SECOND + 5]], [3, 2]),
            "single": ([[1], [half], [0], [-1]], [2, 2]),
            "seconds": ([[-SECOND, 0, 0, 0, SECOND]], [4, 1]),
            "milliseconds": ([[-MS, 0, 0, MS]], [3, 1]),
        }
        for app, (pushes, _) in cases.items():
            for offsets in pushes:
                push(self.server, {"app": app}, [(EDGE + offset, f"line {n}") for n, offset in enumerate(offsets)], topic=app)
        for stored in (False, True):
            if stored:
                oklog.until(self.server.queue_is_empty, "the lines to reach the store")
            for app, (_, expected) in cases.items():
                self.assertEqual(self.counts(app), expected, (app, stored))
            self.assertEqual([self.count_at("single", EDGE + offset) for offset in (half - 1, half)], [3, 4])

    def test_metadata_values_that_contain_punctuation_are_returned_exactly_as_they_were_pushed(self):
        values = ["a;", "b}", "'s'", "`x`", "c)", "f(x)"]
        push(self.server, {"app": "a"}, [(time.time_ns(), "done", {"route": value}) for value in values])
        self.assertCountEqual(self.server.lines("-top", "route").decode().splitlines(), [f"{value}\t1" for value in values])

    def test_counting_by_field_warns_if_some_field_values_were_truncated(self):
        push(self.server, {"app": "a"}, [(time.time_ns(), f"url={'x' * 2000}{n} size=small") for n in range(3)])
        for flags in (("-top", "url"), ("-every", "1h", "-by", "url"), ("-calc", "count", "-by", "url")):
            self.assertIn(b"truncated to 1024 bytes", self.server.query(*flags).stderr, flags)
        self.assertIn(b"may be too low", self.server.query("-calc", "count(distinct url)").stderr)
        self.assertEqual(self.server.query("-calc", "count(distinct size)", "-by", "size").stderr, b"")

    def test_loki_api_responses_include_a_warning_if_their_list_of_fields_or_streams_is_truncated(self):
        def warnings(route, query, **more):
            return " ".join(ask(self.server, query, path="/loki/api/v1/" + route, **more).get("warnings", []))

        push(self.server, {"app": "wide"}, [(time.time_ns(), " ".join(f"key{n}=1" for n in range(1100)))])
        self.assertIn("only the first 1000", warnings("detected_fields", '{app="wide"}'))
        self.assertEqual(warnings("detected_fields", '{app="wide"}', limit=10), "")
        self.assertTrue(json.loads(self.server.get("/store/fields")[2])["more_fields"])

        for n in range(101):
            push(self.server, {"pod": f"p{n}"}, [(time.time_ns(), "up")])
        self.assertIn("only the 100 largest", warnings("index/volume", '{pod=~".+"}'))
        self.assertEqual(warnings("index/volume", '{pod=~".+"}', limit=200), "")

        # Lines that differ in their punctuation are never merged into one pattern.
        lines = ["".join(f"word{mark} " for mark in marks) for marks in itertools.product(",;()", repeat=5)]
        push(self.server, {"app": "many"}, [(time.time_ns(), line) for line in lines[:320]])
        self.assertIn("leaves out 20 lines", warnings("patterns", '{app="many"}'))


if __name__ == "__main__":
    unittest.main()
