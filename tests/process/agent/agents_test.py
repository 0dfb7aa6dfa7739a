"""Tests the error cases of `oklog agents`. readme_test.py covers normal use by running the commands in
docs/fleet.md."""
import itertools
import json
import os
import re
import unittest

import oklog
from cluster import ClusterCase


class Agents(ClusterCase):
    def agent(self, node: oklog.Node, name: str, tags: str, *flags: str) -> None:
        log = open(os.path.join(self.where, name + ".log"), "wb")
        self.addCleanup(log.close)
        self.popen("forward", "-fleet", node.api, "-agent.id", name, "-tags", tags, "-spool",
                   os.path.join(self.where, name), *flags, stdout=log, stderr=log)

    def agents(self, node: oklog.Node, *args: str, code: int = 0, stdin: bytes = b"") -> str:
        """Runs `oklog agents`, and returns its standard output followed by its standard error."""
        done = oklog.run("agents", *args, "-store", node.api, stdin=stdin)
        self.assertEqual(done.returncode, code, (args, done.stdout, done.stderr))
        return (done.stdout + done.stderr).decode()

    def test_agents_that_reject_a_configuration_change_are_listed_even_while_a_node_is_down(self) -> None:
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        self.agent(nodes[0], "web1", "web", "-fleet.allow", self.where)
        self.agent(nodes[1], "web2", "web")

        def seen(by: oklog.Node) -> bool:
            done = oklog.run("agents", "-json", "-store", by.api)
            return done.returncode == 0 and len(json.loads(done.stdout)["agents"]) == 2
        # Nodes exchange agent reports only periodically, so killing the first node too early would lose its report.
        oklog.until(lambda: all(seen(by=n) for n in nodes[1:]), "both agents at the other nodes")
        nodes[0].kill()
        path = os.path.join(self.where, "app.txt")
        with open(path, "w", encoding="ascii") as f:
            f.write("GET /tea\n")
        shop = f"name: shop\npath: {path}\n".encode()

        self.assertIn("shop is new, applies to 2 agents: web1, web2", self.agents(nodes[1], "apply", "-", stdin=shop, code=1))
        said = self.agents(nodes[1], "apply", "-", "-yes", stdin=shop, code=3)
        self.assertIn("shop is in effect on 1 of 2 agents\n", said)
        self.assertRegex(said, r"web2: not allowed on this machine: .*app\.txt")

        def told_elsewhere() -> bool:
            # Reports from other nodes may be a few seconds old, and the list is incomplete until the first node is
            # declared down.
            inputs = oklog.run("agents", "inputs", "-store", nodes[2].api).stdout.decode()
            return re.search(r"shop +all agents +1 of 2 +web2: not allowed", inputs) is not None
        oklog.until(told_elsewhere, "the same at the third node")
        oklog.until(lambda: b"GET /tea" in nodes[2].query("tea").stdout, "the line")

        def shown() -> bool:
            page = oklog.run("agents", "show", "web1", "-store", nodes[2].api).stdout.decode()
            return re.search(r"shop +running +1 +1 .*\n +/.*app\.txt +1 .* 9$", page, re.M) is not None
        oklog.until(shown, "how far the agent is with the file")

        self.assertEqual(self.agents(nodes[2], "delete", "shop", "-host", "web2"), "shop was removed from 1 agent\n")
        self.assertEqual(self.agents(nodes[2], "stop", "shop"), "shop is stopped on 1 agent\n")
        tried = self.agents(nodes[2], "apply", "-", "-yes", "-percent", "0", stdin=shop + b"topic: shop\n")
        self.assertIn("shop is in effect on no agents yet\n", tried)
        self.assertIn("tags: web; hosts: ", self.agents(nodes[2], "stop", "shop", "-tag", "wbe", code=1))
        self.assertIn("Did you mean shop?", self.agents(nodes[2], "start", "shpo", code=1))
        said = self.agents(nodes[2], "apply", "-", stdin=b"name: a\nstart: now\npath: /a\n", code=2)
        self.assertIn("standard input: line 2: start: ", said)

        self.assertEqual(self.agents(nodes[1], "tag", "web1", "web2", "-add", "db"), "web1: db web\nweb2: db web\n")
        self.agents(nodes[1], "apply", "-", "-yes", "-percent", "0", stdin=b"name: pg\npath: /pg\ntags: [db]\n")
        self.assertEqual(self.agents(nodes[1], "tag", "web1", "-remove", "db"), "web1: web\n")
        said = self.agents(nodes[1], "tag", "web2", "-remove", "db")
        self.assertRegex(said, r"\Aweb2: web\n.*input pg applies to db, rolled out to 0%, "
                               r"which no longer matches any known agent\n\Z")
        said = self.agents(nodes[1], "forget", "web1")
        self.assertRegex(said, r"\Aweb1 was removed from the list(, but will reappear because it is still running)?\n\Z")

    def one_agent(self) -> oklog.Node:
        node: oklog.Node = self.node().start()
        self.agent(node, "web1", "web", "-fleet.allow", "exec", node.durable)
        oklog.until(lambda: node.get("/agents/web1")[0] == 200, "the agent")
        return node

    def test_apply_reports_an_input_that_fails_immediately_and_explains_a_missing_program(self) -> None:
        node = self.one_agent()
        numbers = itertools.count()

        def reported() -> bool:
            # On a busy machine, the command may fail only after the agent's first report, so try further inputs.
            number = next(numbers)
            text = f"name: tool{number}\nexec: no-such-program {number}\ninterval: 1h\n"
            done = oklog.run("agents", "apply", "-", "-yes", "-store", node.api, stdin=text.encode())
            return done.returncode == 3 and b"exit code 127, which usually means that a program was not found" in done.stderr
        oklog.until(reported, "the failure in the output of `apply`")

    def test_a_change_to_a_stopped_input_reports_that_the_input_is_still_stopped(self) -> None:
        node = self.one_agent()
        load = b"name: load\nexec: echo up\ninterval: 1h\n"
        note = "load is stopped on 1 agent, so it reads nothing there until you run `oklog agents start load`"
        self.assertNotIn(note, self.agents(node, "apply", "-", "-yes", stdin=load))
        self.assertEqual(self.agents(node, "stop", "load"), "load is stopped on 1 agent\n")
        self.assertIn(note, self.agents(node, "apply", "-", "-yes", stdin=load + b"topic: load\n"))
        self.assertIn(note, self.agents(node, "undo", "load"))
        self.assertIn(note, self.agents(node, "reset", "load", "-yes"))
        self.assertEqual(self.agents(node, "start", "load"), "load is running on 1 agent\n")

    def test_a_host_metrics_input_is_not_mistaken_for_a_selection_of_hosts(self) -> None:
        node = self.node().start()
        said = self.agents(node, "apply", "-", "-yes", code=2, stdin=b"name: load\nhost: {interval: 10s}\n")
        self.assertIn("line 2: host: a fleet input cannot collect host metrics", said)
        said = self.agents(node, "apply", "-", "-yes", code=2, stdin=b"name: a\npath: /var/log/a\nhost: web1\n")
        self.assertIn('Did you mean "hosts"?', said)

    def test_host_patterns_and_names_that_match_no_agent_are_reported(self) -> None:
        node = self.one_agent()
        said = self.agents(node, "apply", "-", code=1,
                           stdin=b"name: a\npath: /var/log/a\nhosts: [10.0.0.0/8, 'web?']\nexcept: {hosts: ['web[12]']}\n")
        self.assertEqual(re.findall(r"! The host pattern (\S+) matches no agent", said), ["10.0.0.0/8", "web[12]"])
        for command in (("tag", "-add", "db"), ("forget",)):
            said = self.agents(node, *command, "web1", "wbe2")
            self.assertEqual(re.findall(r"skipped (\S+), because it matches no agent", said), ["wbe2"])


if __name__ == "__main__":
    unittest.main()
