"""Tests the Elasticsearch output against a mock that rejects documents as OpenSearch does."""
import unittest

import elastic_scenarios
import elastic_server


class Mock(elastic_scenarios.Scenarios):
    def setUp(self) -> None:
        super().setUp()
        self.server = elastic_server.Server()
        self.addCleanup(self.server.close)

    def test_lines_that_go_to_the_failure_store_are_saved_as_rejected(self) -> None:
        self.server.failure_store = True
        self.push("stream", {"status": 200})
        self.transfer()
        self.push("stream", *['{"status":"declined"}'] * 40)
        self.assertEqual(self.rejected(self.transfer("-again", code=1)), ['{"status":"declined"}'] * 40)
        self.assertEqual(len(self.stored("stream")), 1)

    def test_similar_names_in_different_objects_are_not_mistaken_for_duplicates(self) -> None:
        line = {"p90": 1, "count": 2, "db": {"p95": 3}}
        self.push("times", line)
        self.transfer()
        self.assertEqual([{name: d.get(name) for name in line} for d in self.stored("times")], [line])


if __name__ == "__main__":
    unittest.main()
