"""Checks that commands and MCP tools explain why a query matches nothing, for both stored lines and files."""
import json
import unittest
import urllib.request

import oklog

LINES = b"""{"host":"shop.example","status":502,"took":"1.5s","client":"10.1.2.3"}
{"host":"blog.example","status":200,"took":"20ms","client":"fd00::1"}
"""


class Why(oklog.Case):
    def test_commands_explain_an_empty_result_in_one_line(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(LINES, "-label", "team=cart")
        file = self.private_file("app.log", LINES.decode())
        for flags, reason in ((("-where", "host=shop.example"), b" -search text.host=shop.example "),
                              (("-c", "cart"), b"cart is a value of the label team"),
                              (("-top", "status", "-search", "took>100"), b"are durations"),
                              (("-c", "-where", "stauts=502", "-files", file),
                               b"the field stauts; a field or label with a similar name exists: status")):
            # Pass -from, because a query without it would print a second hint about the time range.
            done = n.query("-from", "1h", *flags) if "-files" not in flags else oklog.run("query", *flags)
            self.assertEqual((done.returncode, done.stderr.count(b"\n")), (1, 1), done.stderr)
            self.assertIn(reason, done.stderr)
        for flags in (("zebra",), ("-where", "status=503"), ("-search", "status=503,504")):
            self.assertEqual(n.query("-from", "1h", *flags).stderr, b"")

    def test_every_command_warns_about_a_likely_mistake_in_the_where_flag(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(LINES)
        for command in (("query",), ("alert", "add", "bad", "-over", "1m", "-more-than", "0"), ("erase",)):
            done = oklog.run(*command, "-store", n.api, "-where", "status!=500,502")
            self.assertEqual(done.stderr.count(b"use -search 'status!=500,502'"), 1, done.stderr)

    def test_conditions_on_ip_address_ranges_match_stored_lines(self):
        n = self.node(*oklog.QUICK).start()
        n.forward(LINES * 500)
        oklog.until(n.queue_is_empty, "the lines are stored")
        for condition, count in (("client<<10.0.0.0/8", 500), ("client!<<fd00::/8", 500), ("client<<11.0.0.0/8", 0)):
            self.assertEqual(int(n.lines("-c", "-where", condition)), count)
        self.assertIn(b"-where 'client<<10.0.0.0/8'", n.query("-where", "client=10.0.0.0/8").stderr)

    def test_hints_for_an_ai_assistant_reveal_nothing_about_topics_that_its_token_cannot_read(self):
        access = self.private_file("access")
        admin = self.make_token(access, "ops", "-may", "admin")
        reader = self.make_token(access, "ann", "-may", "read", "-topics", "web")
        n = self.node(*oklog.QUICK, "-access", access).start()

        def post(path, token, body, kind="text/plain"):
            headers = {"Authorization": "Bearer " + token, "Content-Type": kind}
            request = urllib.request.Request("http://%s:%d" % oklog.place(n.api) + path, body.encode(), headers)
            with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as answer:
                return answer.read()

        def call(token, tool, **arguments):
            asked = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": tool, "arguments": arguments}}
            return json.loads(post("/mcp", token, json.dumps(asked), "application/json"))["result"]["content"][0]["text"]

        post("/ingest/lines?topic=billing&label.secret_team=cart", admin, "secret_card=1 a=2\n")
        post("/ingest/lines?topic=web", admin, "public\n")
        for search in ("card=1", "cart", "team=cart"):
            self.assertRegex(call(admin, "search_lines", search=search), r"<log-data-\w+>\nWhy: .*secret")
            self.assertNotIn("secret", call(reader, "search_lines", search=search))
        self.assertIn('No matching line has the field "zebra"', call(reader, "count_lines", by="zebra"))


if __name__ == "__main__":
    unittest.main()
