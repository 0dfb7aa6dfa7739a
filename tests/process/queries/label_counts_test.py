"""Tests that `oklog labels` reports when it could not count all values, and that it waits for a slow node."""
import json
import signal
import subprocess
import time
import unittest
import urllib.request

import oklog


class LabelCounts(oklog.Case):
    def test_a_count_that_reaches_the_limit_is_reported_as_a_lower_bound(self):
        node = self.node(*oklog.QUICK).start()
        oklog.until(lambda: node.get("/-/ready")[0] == 200, "the node")

        def push(numbers):
            # All labels share the limit of 100,000 values, so ten labels reach it with few streams.
            streams = [{"stream": {"zone": "a"} | {f"pod{k}": f"p{i}" for k in range(10)},
                        "values": [[str(time.time_ns()), "x"]]} for i in numbers]
            request = urllib.request.Request(f"http://{node.api}/loki/api/v1/push", json.dumps({"streams": streams}).encode(),
                                             {"Content-Type": "application/json"})
            urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=oklog.PATIENCE).close()
            oklog.until(lambda: node.query("-c").stdout.strip() == str(numbers.stop).encode(), "the lines")
            oklog.until(node.queue_is_empty, "the store")
            done = oklog.run("labels", "-json", "-store", node.api)
            self.assertEqual(done.returncode, 0, done.stderr)
            return {row["name"]: row for row in json.loads(done.stdout)}, done.stderr.decode()

        rows, note = push(range(5))
        self.assertEqual((rows["pod0"]["values"], "exact" in rows["pod0"], "lower bound" in note), (5, False, False))
        rows, note = push(range(5, 10_100))
        cut = [name for name, row in rows.items() if name.startswith("pod") and row["values"] < 10_100]
        self.assertTrue(cut, rows)
        for name in cut:
            self.assertIs(rows[name]["exact"], False)
            self.assertRegex(note, f"lower bound for .*{name}")

    def test_labels_and_topics_wait_longer_than_ten_seconds_for_a_node(self):
        node = self.node(*oklog.QUICK).start()
        node.forward(b"hello\n", "-label", "zone=a")
        oklog.until(lambda: node.query("-c").stdout.strip() == b"1", "the line")
        node.process.send_signal(signal.SIGSTOP)
        commands = {expected: self.popen(verb, "-store", node.api, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
                    for verb, expected in (("labels", b"zone"), ("topics", b"default"))}
        time.sleep(12)
        node.process.send_signal(signal.SIGCONT)
        for expected, command in commands.items():
            output, errors = command.communicate(timeout=oklog.PATIENCE)
            self.assertIn(expected, output, errors)


if __name__ == "__main__":
    unittest.main()
