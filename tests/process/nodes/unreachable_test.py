"""Tests how commands treat an ingester that may still be receiving lines. A frozen node looks like one that is cut off."""
import json
import signal
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase

OLD = ("-from", "5h", "-to", "1h")


class Unreachable(ClusterCase):
    def command(self, *args):
        done = oklog.run(*args, "-store", self.first.api)
        return done.returncode, (done.stdout + done.stderr).decode()

    def setUp(self):
        super().setUp()
        self.first = self.member("n1", "-name", "n1").start()
        nodes = [self.first] + [self.member(n, "-name", n, peer=self.first).start() for n in ("n2", "n3")]
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        stamp = time.strftime("%FT%TZ", time.gmtime(time.time() - 3 * 3600))
        lines = "".join(f"{stamp} order of {user}\n" for user in ("alice", "bob", "carol"))
        urllib.request.urlopen(f"http://{self.first.api}/ingest/lines?time=line&ack=replicated", lines.encode()).close()
        # Until the stores have verified their replicas, the absence of one store makes every result partial.
        oklog.until(lambda: all(n.metric("oklog_store_proved_copies") == 2 for n in nodes), "two verified replicas")
        self.frozen = nodes[2]
        self.frozen.process.send_signal(signal.SIGSTOP)
        self.addCleanup(self.frozen.process.send_signal, signal.SIGCONT)
        self.see(nodes[:2], "alive", "alive", "dead")

    def test_queries_warn_and_commands_that_cannot_catch_up_fail_until_the_node_returns(self):
        code, output = self.command("query", *OLD, "order")
        self.assertEqual((code, output.count("order of")), (0, 3), output)
        self.assertRegex(output, r"\(n3\) .* may be receiving lines that this result lacks")
        self.assertNotIn("is complete", output)
        summary = json.loads(self.first.get("/store/histogram?from=5h&to=1h")[2])["answer"]
        self.assertEqual(summary["coverage"], "degraded")
        self.assertIn("ingester_unreachable", [gap["kind"] for gap in summary["missing_details"]])

        one_time = (("case", "add", "orders", "-q", "bob", *OLD),
                    ("transfer", "-q", "bob", *OLD, "-state", self.where + "/state", "file://" + self.where + "/out.log"),
                    ("erase", "-q", "order", "-not", "bob", "-dry-run", *OLD),
                    ("erase", "-q", "carol", "-once", "-dry-run", *OLD))
        for args in one_time:
            code, output = self.command(*args)
            self.assertEqual(code, 3, (args, output))
            self.assertIn("(n3)", output)
        code, output = self.command("erase", "-q", "alice", "-yes", *OLD)
        self.assertEqual(code, 0, output)

        self.frozen.process.send_signal(signal.SIGCONT)
        oklog.until(lambda: "n3" not in self.command("query", *OLD, "order")[1], "the warning to end")
        for args in one_time:
            code, output = self.command(*args)
            self.assertEqual(code, 0, (args, output))

    def test_accepting_the_loss_ends_the_warning(self):
        self.assertEqual(self.command("forget", "n3")[0], 1)
        self.assertIn("may be receiving", self.command("query", *OLD, "order")[1])
        self.assertEqual(self.command("forget", "-accept-loss", "n3")[0], 0)
        self.assertNotIn("may be receiving", self.command("query", *OLD, "order")[1])
        self.assertIn("node n3 was declared lost", self.command("query", "-from", "5m", "order")[1])


if __name__ == "__main__":
    unittest.main()
