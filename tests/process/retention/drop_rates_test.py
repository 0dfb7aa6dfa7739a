"""Tests that drop rules with -above or -by drop only the lines that their preview predicted."""
# mypy: allow-untyped-calls
import datetime
import os
import time
import unittest
import urllib.request

import oklog


class Rates(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()

    def add(self, *flags: str) -> str:
        done = oklog.run("drop", "add", "rule", "-store", self.n.api, "-topic", "web", *flags)
        self.assertEqual(done.returncode, 0, done.stderr)
        return " ".join(done.stdout.decode().split())

    def push(self, parameters: str, text: str) -> None:
        url = f"http://{self.n.api}/ingest/lines?topic=web&{parameters}"
        urllib.request.urlopen(url, text.encode(), timeout=oklog.PATIENCE).close()

    def test_k36_a_rate_limit_does_not_drop_a_backlog_of_older_lines_that_an_agent_sends_all_at_once(self) -> None:
        self.add("-above", "2KB/s", "-yes")
        path = os.path.join(self.where, "app.log")
        with open(path, "w") as log:
            self.popen("forward", "-file", path, "-time", "now", "-topic", "web", "-spool", path + ".spool", self.n.durable)
            now = datetime.datetime.now(datetime.timezone.utc)
            log.writelines(f"{(now - datetime.timedelta(seconds=n / 20)).isoformat()} request {n}\n" for n in range(600, 0, -1))
        oklog.until(lambda: self.n.lines("-c", "request") == b"600\n", "the whole backlog")

    def test_k36_a_flooding_pod_does_not_cause_lines_from_a_quiet_pod_to_be_dropped(self) -> None:
        def flood(when: float) -> None:
            second = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(when))
            self.push("time=line&label.pod=noisy", f"{second} busy\n" * 1000)
            self.push("time=line&label.pod=quiet", f"{second} oops\n" * 10)

        flood(time.time() - 60)
        self.assertIn("field pdo", self.add("-above", "2600B/s", "-by", "pdo", "-dry-run"))
        self.assertIn("about 900 of 1,010 lines", self.add("-above", "2600B/s", "-by", "pod", "-yes"))
        flood(time.time() + 1)
        self.assertEqual(self.n.lines("-c", "oops"), b"20\n")
        self.assertLess(int(self.n.lines("-c", "busy")), 1400)

    def test_k36_the_preview_of_a_rule_that_samples_by_a_field_warns_if_the_field_has_too_few_distinct_values(self) -> None:
        self.push("", "".join(f"dist=D{n % 2}\n" for n in range(200)))
        preview = self.add("-keep", "10%", "-by", "dist", "-dry-run")
        self.assertIn("dropped 200 of 200 lines", preview)
        self.assertIn("dist has only 2 distinct values and the sample keeps 0 of them", preview)


if __name__ == "__main__":
    unittest.main()
