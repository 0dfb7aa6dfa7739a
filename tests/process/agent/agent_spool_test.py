"""Tests that an agent limits the disk space for rejected lines, and logs the consequences of damage to its saved
state."""
import base64
import json
import pathlib
import random
import signal
import subprocess
import unittest
from typing import Any

import oklog
from agent_case import AgentCase

MIB = 1 << 20
LINES = 6000  # These lines occupy about 4.5 MB, even when compressed.


class Refused(AgentCase):
    def setUp(self) -> None:
        super().setUp()
        self.access = self.private_file("access")
        self.admin = self.make_token(self.access, "ops", "-may", "admin")
        self.token = {"OKLOG_TOKEN": self.make_token(self.access, "agents", "-may", "write", "-topics", "shop")}
        self.closed = self.node(*oklog.QUICK, "-access", self.access).start()
        noise = random.Random(1)
        self.flood = self.append("flood", "".join(f"n={n} {base64.b64encode(noise.randbytes(750)).decode()}\n"
                                                  for n in range(LINES)))

    def spool(self) -> Any:
        return json.loads(self.agent_status("-json")).get("spool", {})

    def refused_bytes(self) -> int:
        return sum(f.stat().st_size for f in pathlib.Path(self.where, "spool", "refused").glob("*.block"))

    def allow_the_topic(self) -> None:
        access = pathlib.Path(self.access)
        access.write_text(access.read_text(encoding="ascii").replace(" shop ", " shop,other "), encoding="ascii")
        self.closed.process.send_signal(signal.SIGHUP)

    def count(self) -> int:
        return len(self.closed.query("-topic", "other", env={"OKLOG_TOKEN": self.admin}).stdout.splitlines())

    def test_an_agent_pauses_only_the_input_whose_topic_the_node_rejects_and_loses_no_lines(self) -> None:
        inputs = [{"exec": f"cat {self.flood}", "interval": "1h", "topic": "other"},
                  {"path": self.append("shop.log", ""), "topic": "shop"}]
        self.agent("-config", self.append("agent.yaml", json.dumps({"inputs": inputs})), "-spool.size", "1MiB",
                   self.closed.durable, env=self.token)
        oklog.until(lambda: self.spool().get("refused_bytes", 0) >= MIB, "refused/ to fill")
        self.append("shop.log", "still flowing\n")
        self.stored(self.closed, "still flowing", self.admin)
        oklog.until(lambda: self.spool()["bytes"] == 0, "the spool to empty")
        self.assertLess(self.refused_bytes(), 2 * MIB)
        self.assertRegex(self.agent_status(), r"(?s)inputs with refused topics are paused.*\nRejected: +[\d.]+ MB of 1.0 MB in ")
        self.allow_the_topic()
        oklog.until(lambda: self.count() == LINES, "all lines")

    def test_the_total_size_of_rejected_lines_stays_within_the_spool_limit_with_drop_oldest_and_with_drop_newest(self) -> None:
        for policy in ("drop-oldest", "drop-newest"):
            with self.subTest(policy), open(self.flood, "rb") as lines:
                spool = pathlib.Path(self.where, policy)
                agent = self.popen("forward", "-topic", "other", "-spool", str(spool), "-spool.size", "1MiB", "-on-full", policy,
                                   self.closed.durable, stdin=lines, stderr=subprocess.PIPE, env=oklog.environment(self.token))
                log = agent.communicate(timeout=oklog.PATIENCE)[1].decode()
                self.assertLess(sum(f.stat().st_size for f in spool.glob("refused/*")), 1.01 * MIB, log)

    def test_forwarding_a_file_fails_if_the_lines_that_the_node_rejected_fill_the_spool(self) -> None:
        done = oklog.run("forward", "-topic", "other", "-spool.size", "1MiB", self.flood, self.closed.durable, env=self.token)
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"the refused lines have reached the size limit (-spool.size)", done.stderr)

    def test_the_agent_reports_damage_to_the_file_in_which_it_saves_rejected_lines(self) -> None:
        flags = ("-exec", "echo hello", "-exec.interval", "1h", "-topic", "other", self.closed.durable)
        for damage, message in ((lambda data: data[:-4] + b"\0\1\2\3", "a block of refused lines is damaged"),
                                (lambda data: b"garbage", "a file of refused lines is damaged")):
            agent = self.agent(*flags, env=self.token)
            self.until_logged("Its lines are set aside")
            agent.terminate()
            agent.wait()
            for block in pathlib.Path(self.where, "spool", "refused").glob("*.block"):
                block.write_bytes(damage(block.read_bytes()))
            agent = self.agent(*flags, env=self.token)
            self.until_logged(message)
            agent.terminate()
            agent.wait()
            for block in pathlib.Path(self.where, "spool", "refused").glob("*.block"):
                block.unlink()


class Damage(AgentCase):
    def test_the_agent_logs_which_state_file_is_damaged_and_what_the_consequence_is(self) -> None:
        node = self.node().start()
        flags = ("-file", self.append("app.log", "hello\n"), "-fleet", node.api)
        spool = pathlib.Path(self.where, "spool")
        agent = self.agent(*flags)
        self.stored(node, "hello")
        (spool / "cluster").write_text("cluster \n")  # A single node generates its cluster ID only after a delay.
        agent_id = json.loads((spool / "fleet").read_text())["id"]
        for pattern, damage, consequence, keeps_id in (
                ("*.spool", lambda data: data + b"garbage", "the last write was incomplete or damaged", True),
                ("*.spool", lambda data: bytes(len(data)), "lines may be stored twice or skipped", True),
                ("cluster", lambda data: b"", "its lines will be sent to the first cluster that responds", True),
                ("fleet", lambda data: data[:len(data) // 2], "fleet inputs are paused", True),
                ("fleet", lambda data: data.replace(b'"nodes"', b'"nodds"'), "does not match its checksum", True),
                ("fleet", lambda data: b"garbage", "The agent also gets a new ID", False)):
            self.until_logged("connected to the node that manages this agent")
            agent.terminate()
            agent.wait()
            for path in spool.glob(pattern):
                path.write_bytes(damage(path.read_bytes()))
            agent = self.agent(*flags)
            self.until_logged(consequence)
            self.until_logged("connected to the node that manages this agent")
            self.assertEqual(f"id={agent_id} " in self.agent_log(), keeps_id, consequence)


if __name__ == "__main__":
    unittest.main()
