"""Tests that a configuration change reaches 5 real and 1,000 simulated agents on a cluster of 3 nodes, despite node
failures, paused agents and concurrent writes."""
import http.client
import json
import os
import queue
import signal
import subprocess
import sys
import threading
import time
import unittest

import member
import oklog

CROWD = 1000
REAL = 5
# A change should reach all agents within 2 s, and the test prints the measured time. The enforced limit is higher
# because other tests may be running in parallel.
IN_REACH = 15.0


class Crowd:
    """Runs simulated_agents.py and collects its reports."""

    def __init__(self, case, nodes):
        self.said = queue.Queue()
        program = os.path.join(os.path.dirname(oklog.__file__), "simulated_agents.py")
        self.log = open(os.path.join(case.where, "crowd.log"), "wb")
        self.process = subprocess.Popen([sys.executable, program, str(CROWD), "crowd", *(n.api for n in nodes)],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log)
        case.addCleanup(self.end)
        self.reading = threading.Thread(target=self.read)
        self.reading.start()

    def read(self):
        for line in self.process.stdout:
            self.said.put(json.loads(line))

    def end(self):
        self.process.kill()
        self.process.wait()
        self.reading.join()
        for pipe in (self.process.stdin, self.process.stdout, self.log):
            pipe.close()

    def all_have(self, name, version):
        """Waits until all agents have `version` of the input (None if absent). Returns the time when the last one got
        it."""
        end = time.monotonic() + oklog.PATIENCE
        while time.monotonic() < end:
            heard = self.said.get(timeout=max(0.1, end - time.monotonic()))
            if heard["inputs"].get(name) == version:
                return heard["last"]
        raise AssertionError(f"not all have heard of {name} {version}")


class FleetCrowd(member.Case):
    def setUp(self):
        super().setUp()
        self.nodes = self.group("ingeststore", "ingeststore", "ingeststore")
        self.logs = os.path.join(self.where, "logs")
        os.mkdir(self.logs)
        self.agents = [self.agent(n) for n in range(REAL)]
        self.crowd = Crowd(self, self.nodes)
        self.crowd.all_have("app", None)

    def agent(self, number):
        flags = ["-fleet", ",".join(n.api for n in self.nodes), "-tags", "crowd,real", "-agent.id", f"real{number}",
                 "-spool", os.path.join(self.where, f"agent{number}"), "-fleet.allow", self.logs, "-label", f"agent=real{number}"]
        with open(os.path.join(self.where, f"agent{number}.log"), "ab") as log:
            return self.popen("forward", *flags, stdin=subprocess.DEVNULL, stderr=log)

    def put(self, node, document, **condition):
        """Saves the input and returns (HTTP status, response body, time of the request)."""
        headers = {name.replace("_", "-"): value for name, value in condition.items()}
        connection = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
        begun = time.monotonic()
        connection.request("PUT", "/documents/input/app", json.dumps(document), headers)
        answer = connection.getresponse()
        body = answer.read()
        connection.close()
        return answer.status, json.loads(body) if body.startswith(b"{") else body, begun

    def document(self, pattern):
        return {"path": [os.path.join(self.logs, pattern)], "tags": ["crowd"]}

    def change(self, node, pattern, before=None):
        """Changes the input and returns (new version, time of the request)."""
        condition = {"If_Match": before} if before else {"If_None_Match": "*"}
        status, said, begun = self.put(node, self.document(pattern), **condition)
        self.assertEqual(status, 200, said)
        return said["version"], begun

    def versions_of_real_ones(self, node):
        """Returns the versions of the input that each real agent reports using, keyed by agent ID."""
        agents = json.loads(node.get("/agents?brief=1")[2])["agents"]
        return {a["id"]: [i["version"] for i in a["inputs"] if i["name"] == "app"] for a in agents if a["id"].startswith("real")}

    def reaches_all(self, version, begun, what):
        took = self.crowd.all_have("app", version) - begun
        print(f"\n  {what}: {took:.2f} s until {CROWD} agents had heard of it", end="", flush=True)
        self.assertLess(took, IN_REACH)
        self.real_ones_read_by(version)

    def real_ones_read_by(self, version):
        wanted = {f"real{n}": [version] for n in range(REAL)}
        node = next(n for n in self.nodes if n.alive())
        oklog.until(lambda: self.versions_of_real_ones(node) == wanted, f"all real agents to read by {version}")

    def write(self, name, text):
        with open(os.path.join(self.logs, name), "a") as f:
            f.write(text + "\n")

    def arrives_from_each(self, text):
        node = next(n for n in self.nodes if n.alive())
        oklog.until(lambda: node.lines("-from", "1h", "-q", text).count(b"\n") == REAL, f"{text!r}, once of each agent")

    def test_a_configuration_change_reaches_all_agents_despite_node_failures_and_paused_agents(self):
        self.write("a.log", "first line")
        version, begun = self.change(self.nodes[0], "a*.log")
        self.reaches_all(version, begun, "a new input")
        self.arrives_from_each("first line")

        # Kill a node while a third of the agents are waiting for its response.
        self.nodes[1].kill()
        version, begun = self.change(self.nodes[0], "b*.log", version)
        self.reaches_all(version, begun, "a node was killed")
        self.nodes[1].start()

        # Pause one agent and stop another, so that both miss changes, as if their machines had been offline for a
        # day.
        self.agents[0].send_signal(signal.SIGSTOP)
        self.end(self.agents[1])
        for pattern in ("c*.log", "d*.log"):
            version, begun = self.change(self.nodes[1], pattern, version)
        self.write("d.log", "last line")
        self.crowd.all_have("app", version)
        self.agents[0].send_signal(signal.SIGCONT)
        self.agents[1] = self.agent(1)
        self.real_ones_read_by(version)
        self.arrives_from_each("last line")
        self.two_people_change_it_at_once(version)

    def two_people_change_it_at_once(self, version):
        together, answers = threading.Barrier(2), [None, None]

        def write(who):
            together.wait()
            answers[who] = self.put(self.nodes[who], self.document(f"by{who}*.log"), If_Match=version)

        writers = [threading.Thread(target=write, args=(who,)) for who in (0, 1)]
        for w in writers:
            w.start()
        for w in writers:
            w.join()
        print(f"\n  two people at once: {sorted(status for status, _, _ in answers)}", flush=True)
        taken = [said["version"] for status, said, _ in answers if status == 200]
        self.assertTrue(taken, answers)
        self.assertTrue(all(status in (200, 409) for status, _, _ in answers), answers)
        # Every accepted write must appear in every node's history, and all nodes must agree on the current version.
        self.crowd.all_have("app", max(taken, key=lambda v: (int(v.split(".")[0]), v.split(".")[1])))
        for node in self.nodes:
            history = json.loads(node.get("/documents/input/app?history=1")[2])["versions"]
            self.assertLessEqual(set(taken), {v["version"] for v in history}, history)
            self.assertEqual(len({v["version"] for v in history}), len(history))
        in_force = {json.loads(node.get("/documents/input/app")[2])["version"] for node in self.nodes}
        self.assertEqual(len(in_force), 1)
        self.real_ones_read_by(in_force.pop())


if __name__ == "__main__":
    unittest.main()
