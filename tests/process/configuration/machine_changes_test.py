"""Tests that running agents, nodes and alerts adapt to changes of the clock, host name and certificate authority."""
import datetime
import glob
import json
import os
import pathlib
import subprocess
import time
import unittest

import oklog
from agent_case import AgentCase
from alerts.alerts_test import AlertCase
from cluster import ClusterCase

FAKETIME = glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")
# This prefix runs a command in a private UTS namespace, so that the test never changes the machine's real host name.
AS_BEFORE = ("unshare", "--map-root-user", "--uts", "sh", "-c", 'hostname before && exec "$@"', "-")


@unittest.skipUnless(FAKETIME, "this test needs faketime")
class Clocks(AgentCase, AlertCase):
    def set_clock(self, offset: str) -> dict[str, str]:
        """Returns the environment for processes that use this clock."""
        os.replace(self.append("clock.new", offset + "\n"), f"{self.where}/clock")
        return {"LD_PRELOAD": FAKETIME[0], "FAKETIME_TIMESTAMP_FILE": f"{self.where}/clock", "FAKETIME_NO_CACHE": "1",
                "DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1", "ASAN_OPTIONS": "verify_asan_link_order=0"}

    def assert_new_line_is_dated_now(self, node: oklog.Node) -> None:
        written = time.time()
        self.append("app.log", "payment failed\n")
        dated = datetime.datetime.fromisoformat(self.stored(node, "payment")["time"]).timestamp()
        self.assertTrue(written - 60 < dated < time.time() + 60, dated - written)

    def correct_clock(self, offset: str, of_node: bool) -> None:
        wrong = self.set_clock(offset)
        node = self.node(env=wrong if of_node else None).start()
        self.agent("-file", self.append("app.log", ""), node.durable, env=None if of_node else wrong)
        self.until_logged("clock differs from the ingester's")
        self.set_clock("+0")
        self.until_logged("clock matches the ingester's clock again")
        self.assert_new_line_is_dated_now(node)

    def test_timestamps_are_correct_after_an_agents_clock_is_set_back(self) -> None:
        self.correct_clock("+2h", of_node=False)

    def test_timestamps_are_correct_after_a_nodes_clock_is_set_forward(self) -> None:
        self.correct_clock("-2m", of_node=True)

    def test_timestamps_are_correct_after_a_nodes_clock_is_set_back(self) -> None:
        self.correct_clock("+2h", of_node=True)

    def test_an_alert_fires_again_after_the_clock_is_set_back(self) -> None:
        node, hook = self.node(*oklog.QUICK, env=self.set_clock("+2h")).start(), self.hook()
        self.alert(node, "add", "oom", "-q", "OutOfMemory", "-over", "1s", "-delay", "500ms", "-more-than", "0",
                   "-notify", hook.url)
        self.judged(node, "oom")
        oklog.until(lambda: node.forward(b"OutOfMemory before\n") and hook.calls, "the alert to fire")
        self.set_clock("+0")
        oklog.until(lambda: hook.states("oom")[-1] == "resolved", "the alert to resolve")

        def fires_again() -> bool:
            node.forward(b"OutOfMemory after\n")
            return any("OutOfMemory after" in body.get("lines", []) for _, body in hook.calls)
        oklog.until(fires_again, "the alert to fire again")
        node.stop()
        self.assertTrue(pathlib.Path(self.where, "store", "clock-jumped").exists(), "retention must pause (R8)")


class NamedNode(oklog.Node):
    def command(self) -> list[str]:
        return [*AS_BEFORE, *super().command()]


class HostNames(AgentCase, ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        if subprocess.run([*AS_BEFORE, "true"], capture_output=True).returncode != 0:
            self.skipTest("this test needs user namespaces")

    def rename(self, process: "subprocess.Popen[bytes]") -> None:
        self.assertNotEqual(os.readlink(f"/proc/{process.pid}/ns/uts"), os.readlink("/proc/self/ns/uts"))
        subprocess.run(["nsenter", "--target", str(process.pid), "--user", "--uts", "--preserve-credentials",
                        "hostname", "after"], check=True)

    def test_an_agent_uses_a_changed_host_name_but_keeps_its_id(self) -> None:
        node = self.node().start()

        def agents() -> list[tuple[str, str]]:
            return [(a["host"], a["id"]) for a in json.loads(node.get("/agents")[2])["agents"]]
        agent = self.agent("-file", self.append("app.log", "first\n"), "-topic", "of-{host}", "-fleet", node.api,
                           under=AS_BEFORE)
        self.assertEqual(self.stored(node, "first")["topic"], "of-before")
        [(_, agent_id)] = oklog.until(agents, "the agent's report")
        self.rename(agent)
        self.until_logged("the host name has changed")
        self.append("app.log", "second\n")
        self.assertEqual(self.stored(node, "second")["topic"], "of-after")
        self.assertEqual(node.lines("-where", "host=before"), b"first\n")
        self.assertEqual(node.lines("-where", "host=after"), b"second\n")
        oklog.until(lambda: agents() == [("after", agent_id)], "the new name in the fleet")

    def test_a_node_uses_a_changed_host_name(self) -> None:
        node = NamedNode(self.where)
        self.addCleanup(node.kill)
        self.assertEqual(self.members(node.start())[0]["node_name"], "before")
        self.rename(node.process)
        oklog.until(lambda: self.members(node)[0]["node_name"] == "after", "the node's new name")


class Authorities(AgentCase):
    def test_an_agent_reloads_a_replaced_ca_certificate(self) -> None:
        for name in ("old", "new"):
            self.assertEqual(oklog.run("tls", f"{self.where}/{name}", "127.0.0.1").returncode, 0)
        node = self.node("-tls.cert", f"{self.where}/new/127.0.0.1.crt", "-tls.key", f"{self.where}/new/127.0.0.1.key").start()
        self.agent("-tls.ca", f"{self.where}/old/ca.crt", "-file", self.append("app.log", "hello\n"), f"tls://{node.durable}")
        self.until_logged("cannot connect to an ingester")
        os.replace(f"{self.where}/new/ca.crt", f"{self.where}/old/ca.crt")
        self.stored(node, "hello")


if __name__ == "__main__":
    unittest.main()
