"""Tests that an agent's losses appear in its own status and metrics, and in the status of the cluster."""
import json
import pathlib
import unittest
import urllib.request
from typing import Any

import oklog
from agent_case import AgentCase


def codes_at(api: str) -> list[str]:
    with urllib.request.urlopen(f"http://{api}/-/status", timeout=oklog.PATIENCE) as response:
        status: Any = json.load(response)
    return [entry["code"] for entry in status.get("losses", [])]


def damage(spool: pathlib.Path) -> None:
    with max(spool.glob("*.spool")).open("ab") as f:
        f.write(b"garbage")


class AgentLosses(AgentCase):
    def test_a_damaged_spool_is_reported_by_the_agent_and_by_the_node(self) -> None:
        node = self.node().start()
        flags = ("-file", self.append("app.log", "hello\n"), node.durable)
        agent = self.agent(*flags)
        self.stored(node, "hello")
        agent.terminate()
        agent.wait()
        self.assertEqual(codes_at(node.api), [])
        damage(pathlib.Path(self.where, "spool"))
        self.agent(*flags)
        oklog.until(lambda: codes_at(node.api) == ["spool_damaged"], "the node to list the loss")
        self.assertRegex(self.agent_status(), r"(?s)^OK: .*\nNote: The agent could not read some lines from its spool")
        with urllib.request.urlopen(f"http://{self.agent_api}/metrics", timeout=oklog.PATIENCE) as response:
            self.assertIn(b'oklog_loss_events_total{kind="spool_damaged"} 1\n', response.read())

    def test_a_command_that_sends_a_file_once_reports_its_losses_before_it_exits(self) -> None:
        node = self.node().start()
        spool = pathlib.Path(self.where, "spool")
        for text in ("first", "second"):
            done = oklog.run("forward", "-spool", str(spool), self.append(f"{text}.log", f"{text}\n"), node.durable)
            self.assertEqual(done.returncode, 0, done.stderr)
            damage(spool)
        oklog.until(lambda: codes_at(node.api) == ["spool_damaged"], "the node to list the loss")

    def test_a_loss_is_listed_once_after_the_agent_gets_a_token(self) -> None:
        node = self.node().start()
        spool = pathlib.Path(self.where, "spool")

        def send(text: str, token: str = "") -> None:
            path = self.append(f"{text}.log", f"{text}\n")
            done = oklog.run("forward", "-spool", str(spool), path, node.durable, env={"OKLOG_TOKEN": token})
            self.assertEqual(done.returncode, 0, done.stderr)

        send("first")
        damage(spool)
        send("second")
        oklog.until(lambda: codes_at(node.api) == ["spool_damaged"], "the node to list the loss")
        node.stop()
        access = self.private_file("access")
        admin = self.make_token(access, "admin", "-may", "admin")
        writer = self.make_token(access, "agents", "-may", "write")
        node = self.node("-access", access).start()
        send("third", writer)
        oklog.until(lambda: b'"agents/' in node.get("/-/status", {"Authorization": "Bearer " + admin})[-1], "the repeated entry")
        listed = oklog.run("status", "-losses", "-store", node.api, env={"OKLOG_TOKEN": admin}).stdout.decode()
        self.assertEqual(listed.count("spool_damaged"), 1, listed)

        node.stop()
        self.private_file("access", pathlib.Path(access).read_text(encoding="ascii").replace("agents", "renamed"))
        node.start()
        send("fourth", writer)
        oklog.until(lambda: b'"renamed/' in node.get("/-/status", {"Authorization": "Bearer " + admin})[-1], "the new name")
        listed = oklog.run("status", "-losses", "-store", node.api, env={"OKLOG_TOKEN": admin}).stdout.decode()
        self.assertEqual(listed.count("spool_damaged"), 1, listed)

    def test_a_damaged_loss_log_makes_both_lists_incomplete_until_they_are_cleared(self) -> None:
        node = self.node().start()
        flags = ("-file", self.append("app.log", "hello\n"), node.durable)
        agent = self.agent(*flags)
        self.stored(node, "hello")
        for damages in (True, False):
            agent.terminate()
            agent.wait()
            if damages:
                self.append("spool/losses.json", '{"losses": [{')
            agent = self.agent(*flags)
            oklog.until(lambda: codes_at(self.agent_api) == ["loss_log_damaged"], "the agent to list the damage")
            self.assertEqual(oklog.run("status", "-losses", "-agent", self.agent_api).returncode, 3)
        oklog.until(lambda: codes_at(node.api) == ["loss_log_damaged"], "the node to list the damage")
        listed = oklog.run("status", "-losses", "-store", node.api)
        self.assertEqual(listed.returncode, 3)
        self.assertIn(b"! The loss log of the agent ", listed.stdout)
        self.assertEqual(oklog.run("status", "-dismiss", "loss_log_damaged", "-store", node.api).returncode, 0)
        oklog.until(lambda: oklog.run("status", "-losses", "-store", node.api).returncode == 0, "the cluster's list")
        pathlib.Path(self.where, "spool/losses.json.damaged").unlink()
        oklog.until(lambda: oklog.run("status", "-losses", "-agent", self.agent_api).returncode == 0, "the agent's list")

    def test_many_skipped_files_have_one_overflow_note_with_a_count_and_a_remedy(self) -> None:
        node = self.node().start()
        for i in range(60):
            pathlib.Path(self.where, f"{i}.log").write_bytes(b"\x7fELF\x02\x01" + bytes(range(256)) * 8 + b"%d" % i)
        self.agent("-file", self.where + "/*.log", node.durable)

        def screen() -> str:
            return " ".join(oklog.run("status", "-store", node.api).stdout.decode().split())

        oklog.until(lambda: "no room for 35 more entries of the kind file_skipped" in screen(), "the overflow entry")
        self.assertEqual(screen().count("no room"), 1)
        self.assertRegex(screen(), r"no room [^.]*\. If you need those lines")

    def test_a_built_in_agent_uses_the_loss_log_of_its_node(self) -> None:
        node = self.node("-file", self.append("app.log", "hello\n")).start()
        self.stored(node, "hello")
        node.stop()
        spool = next(pathlib.Path(self.where).rglob("*.spool")).parent
        damage(spool)
        node.start()
        oklog.until(lambda: codes_at(node.api) == ["spool_damaged"], "the node to list the loss")
        self.assertFalse((spool / "losses.json").exists())


if __name__ == "__main__":
    unittest.main()
