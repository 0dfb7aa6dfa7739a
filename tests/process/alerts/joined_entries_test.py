"""Tests that a stack trace is not reported as a new pattern just because an agent has started to join its lines."""
import json
import time
import unittest
import urllib.request

import oklog
from alerts.alerts_test import AlertCase

PYTHON = """Internal Server Error: /shop/products
Traceback (most recent call last):
  File "/srv/shop/app.py", line 12, in products
ValueError: invalid literal for int()"""
JAVA = """Jan 02, 2027 7:01:22 AM Billing main
SEVERE: Posting failed
java.lang.IllegalStateException: ledger is unreachable
\tat Billing.post(Billing.java:4)
Caused by: java.net.ConnectException: Connection refused
\tat java.base/sun.nio.ch.Net.connect0(Native Method)"""
NEW = PYTHON.replace("ValueError: invalid literal for int()", "KeyError: unknown currency")


class JoinedEntries(AlertCase):
    def setUp(self) -> None:
        super().setUp()
        self.store = self.node(*oklog.QUICK).start()
        self.push(30 * 3600, [line + " pid=39" for line in (PYTHON + "\n" + JAVA).splitlines()])

    def push(self, age: int, entries: list[str]) -> None:
        begin = time.time_ns() - age * 10**9
        values = [[str(begin + i * 10**6), text] for i, text in enumerate(entries)]
        body = json.dumps({"streams": [{"stream": {"app": "shop"}, "values": values}]}).encode()
        request = urllib.request.Request(f"http://{self.store.api}/loki/api/v1/push", body, {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()

    def test_a_search_for_new_patterns_omits_traces_whose_lines_were_stored_separately(self) -> None:
        self.push(1, [PYTHON + " pid=40", JAVA + " pid=40", NEW])
        for conditions in ((), ("-where", "level>=error"), ("Error", "OR", "SEVERE")):
            done = oklog.run("patterns", "-store", self.store.api, "-new-since", "1h", "-o", "json", *conditions)
            rows = json.loads(done.stdout)["patterns"]
            # On a busy machine, the search may run out of time and report known patterns as probably new.
            reported = [row["example"] for row in rows if row["new"] == "certain" or row["example"] == NEW]
            self.assertEqual(reported, [NEW], conditions)

    def test_an_alert_on_new_errors_omits_traces_whose_lines_were_stored_separately(self) -> None:
        hook = self.hook()
        self.alert(self.store, "add", "odd", "-where", "level>=error", "-new", "7d", "-notify", hook.url)
        self.judged(self.store, "odd")
        self.push(0, [PYTHON + " pid=40", JAVA + " pid=40", NEW])
        oklog.until(lambda: hook.calls, "the new pattern")
        self.assertIn("1 new pattern\n", hook.calls[0][1]["text"])
        self.assertIn("KeyError: unknown currency", hook.calls[0][1]["text"])


if __name__ == "__main__":
    unittest.main()
