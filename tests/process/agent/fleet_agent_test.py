"""Tests that an agent started with `-fleet` and one node's address keeps working through node failures and
restarts."""
import json
import os
import signal
import subprocess
import unittest
import urllib.request

import member
import oklog


class FleetAgent(member.Case):
    def setUp(self):
        super().setUp()
        self.logs = os.path.join(self.where, "logs")
        self.state = os.path.join(self.where, "state")
        os.mkdir(self.logs)

    def write(self, text):
        with open(os.path.join(self.logs, "a.log"), "a", encoding="ascii") as f:
            f.write(text)

    def agent(self, *nodes):
        args = [a for n in nodes for a in ("-fleet", n.api)]
        log = open(os.path.join(self.where, "agent.log"), "ab")  # noqa: SIM115
        self.addCleanup(log.close)
        return self.popen("forward", *args, "-tags", "web,eu", "-agent.id", "web7", "-spool", self.state,
                          "-fleet.allow", self.logs, stdin=subprocess.DEVNULL, stderr=log)

    def put(self, node, version, **more):
        """Saves a new version of the input and returns that version."""
        document = {"path": [os.path.join(self.logs, "*.log")], "start": "beginning", "tags": ["web"], **more}
        match = {"If-Match": version} if version else {"If-None-Match": "*"}
        url = f"http://{node.api}/documents/input/a"
        request = urllib.request.Request(url, json.dumps(document).encode(), match, method="PUT")
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as answer:
            return json.load(answer)["version"]

    def seen(self, node):
        """Returns the status of the agent's input `a` according to `node`, or {} if the node has none."""
        status, _, body = node.get("/agents/web7")
        inputs = json.loads(body)["inputs"] if status == 200 else []
        return next((i for i in inputs if i["name"] == "a"), {})

    @staticmethod
    def lines(node):
        """Returns the stored lines in sorted order, even if the result is partial because other nodes are down."""
        return sorted(node.query("-from", "1h").stdout.decode().split())

    def test_an_agent_gets_its_input_configuration_from_any_node_that_is_up(self):
        """Stops the nodes, kills the agent, and restarts the agent while all nodes are down."""
        self.write("one\n")
        a, b = self.group("ingeststore", "ingeststore")
        process = self.agent(a)
        first = self.put(b, None)
        oklog.until(lambda: self.seen(b).get("version") == first, "the agent to follow")
        oklog.until(lambda: self.lines(b) == ["one"], "its line")
        a.kill()
        paused = self.put(b, first, paused=True)
        oklog.until(lambda: self.seen(b).get("state") == "paused", "the agent to ask another node")
        self.put(b, paused)
        oklog.until(lambda: self.seen(b).get("state") == "running", "the input to go on")
        b.stop()
        process.kill()
        process.wait()
        self.write("two\n")
        before = self.log().count("applied the fleet's inputs")
        process = self.agent(a)
        oklog.until(lambda: self.log().count("applied the fleet's inputs") > before, "its last configuration")
        b.start()
        oklog.until(lambda: "two" in self.lines(b), "the line that was written meanwhile")
        a.start()  # Restart `a`, because its queue may still hold the first line.
        oklog.until(lambda: self.lines(b) == ["one", "two"], "both lines, once")
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0)
        oklog.until(lambda: json.loads(b.get("/agents/web7")[2]).get("state") == "stopped", "its farewell to either node")

    def log(self):
        with open(os.path.join(self.where, "agent.log"), encoding="utf-8") as f:
            return f.read()

    def test_the_agents_adopt_command_reports_its_outcome(self):
        done = oklog.run("agents", "adopt", "-spool", self.logs)
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"there is no agent state in", done.stderr)
        node = self.node(*oklog.QUICK).start()
        process = self.agent(node)
        oklog.until(lambda: node.get("/agents/web7")[0] == 200, "the agent")
        done = oklog.run("agents", "adopt", "-spool", self.state)
        self.assertEqual((done.returncode, done.stdout),
                         (0, b"Done. The agent will join the next cluster that it connects to.\n"))
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0)
        done = oklog.run("agents", "adopt", "-spool", self.state)
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"The agent is not running", done.stdout)

    def test_invalid_flags_are_rejected(self):
        """Each invalid flag produces an error message that explains the problem."""
        for args, says in ((("-fleet", "n1", "-tags", "a b"), b"is not a valid tag"),
                           (("-fleet", "n1", "-tags", "web, eu"), b'" eu" is not a valid tag'),
                           (("-tags", "web"), b"has no effect without -fleet"),
                           (("-fleet", "n1", "-agent.id", "a/b"), b"is not a valid name"), (("-fleet", "n1:x"), b"port"),
                           (("-fleet", "n1", "-fleet.allow", "srv"), b"-fleet.allow")):
            with self.subTest(args=args):
                done = oklog.run("forward", *args, "n2")
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(says, done.stderr)


if __name__ == "__main__":
    unittest.main()
