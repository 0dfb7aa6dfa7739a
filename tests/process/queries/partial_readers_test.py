"""Checks that every reader of stored lines reports a gap when the only replica of some lines is unavailable."""
import concurrent.futures
import json
import os
import signal
import time
import urllib.parse
import urllib.request

import oklog
from queries.stream_faults_test import HTTP, StreamCase
from websocket_client import WebSocket

SEARCH = ("-from", "30h", "-q", "order")
SELECTOR = '{topic="default"}'


class Readers(StreamCase):
    def commands(self, node):
        """Returns the commands that must exit with code 3."""
        store = ("-store", node.api)
        return {
            "transfer": ("transfer", *store, *SEARCH, "-to", "now", "-state", "none", f"file:{self.where}/orders.log"),
            "case add": ("case", "add", "orders", *store, *SEARCH),
            "erase": ("erase", *store, *SEARCH, "-dry-run"),
            "backup": ("backup", *store, os.path.join(self.where, "backup")),
            "patterns": ("patterns", *store, *SEARCH),
            "changes": ("changes", *store, *SEARCH),
        }

    def loki_target(self, route, query):
        start = int(time.time() - 30 * 3600) * 10**9
        return f"/loki/api/v1/{route}?" + urllib.parse.urlencode({"query": query, "start": start})

    def logql_warnings(self, node, query):
        return json.loads(node.get(self.loki_target("query_range", query))[2]).get("warnings")

    def tail_warnings(self, node):
        with WebSocket(node.api, self.loki_target("tail", SELECTOR)) as tail:
            return tail.message().get("warnings")

    def mcp_reports_gap(self, node, tool):
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": {"from": "30h"}}}
        request = urllib.request.Request(f"http://{node.api}/mcp", json.dumps(call).encode(),
                                         {"Content-Type": "application/json"})
        with HTTP.open(request, timeout=oklog.PATIENCE) as response:
            return b"INCOMPLETE" in response.read()

    def check_readers(self, node):
        """Starts all readers at once, so that they begin before a frozen node is declared down."""
        with concurrent.futures.ThreadPoolExecutor(16) as pool:
            runs = {name: pool.submit(oklog.run, *args) for name, args in self.commands(node).items()}
            reports = {
                "LogQL lines": pool.submit(self.logql_warnings, node, SELECTOR),
                "LogQL metrics": pool.submit(self.logql_warnings, node, f"sum(count_over_time({SELECTOR}[1h]))"),
                "LogQL tail": pool.submit(self.tail_warnings, node),
                **{tool: pool.submit(self.mcp_reports_gap, node, tool)
                   for tool in ("search_lines", "count_lines", "find_patterns", "find_changes", "list_fields")},
            }
        for name, run in runs.items():
            with self.subTest(name):
                self.assertEqual(run.result().returncode, 3, run.result())
        for name, report in reports.items():
            with self.subTest(name):
                self.assertTrue(report.result())

    def test_every_reader_reports_a_frozen_node(self):
        node, frozen = self.spread_lines()
        frozen.process.send_signal(signal.SIGSTOP)
        self.check_readers(node)

    def test_every_reader_reports_a_node_that_is_down(self):
        node, down = self.spread_lines()
        down.kill()
        self.see([node], "alive", "alive", "dead")
        self.check_readers(node)
