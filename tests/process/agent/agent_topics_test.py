"""Tests how an agent labels the logs of containers, and how it derives topics from labels."""
import datetime
import json
import pathlib
import re
import signal
import socket
import unittest
import urllib.request

import oklog


def now():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


class AgentTopics(oklog.Case):
    def write(self, name, text):
        path = pathlib.Path(self.where, name)
        path.parent.mkdir(parents=True, exist_ok=True)
        with path.open("a") as f:
            f.write(text)
        return str(path)

    def pods_write(self, word, pods):
        """Writes one line for each pod, spreading the pods over 20 namespaces, and returns the (namespace, line)
        pairs."""
        for n in range(pods):
            self.write(f"log/containers/p{n}_ns{n % 20}_app-{n:064x}.log", f"{now()} stdout F {word} {n}\n")
        return [(f"ns{n % 20}", f"{word} {n}") for n in range(pods)]

    def agent(self, *flags, token=""):
        address = pathlib.Path(self.where, "agent.address")
        address.unlink(missing_ok=True)
        process = self.popen("forward", "-spool", f"{self.where}/spool", "-api", "127.0.0.1:0", "-addr.file", str(address),
                             *flags, env=oklog.environment({"OKLOG_TOKEN": token}))
        self.agent_api = json.loads(oklog.until(lambda: address.exists() and address.read_text(), "the agent"))["api"]
        return process

    def agent_status(self):
        return oklog.run("status", "-agent", self.agent_api).stdout.decode()

    def until_stored(self, node, wanted, token=""):
        def stored():
            found = map(json.loads, node.query("-o", "json", env={"OKLOG_TOKEN": token}).stdout.splitlines())
            return sorted((r["topic"], r["line"]) for r in found if r["topic"] != "oklog-audit")
        oklog.until(lambda: len(stored()) >= len(wanted), "the lines")
        self.assertEqual(stored(), sorted(wanted))

    def test_docker_labels_do_not_hide_fields_with_the_same_name(self):
        for digit, service, lines in (("a", "web", ["plain", "service=pay container=shop-db-1"]), ("b", "db", ["ready"])):
            labels = {"com.docker.compose.project": "shop", "com.docker.compose.service": service}
            config = {"Name": f"/shop-{service}-1", "Config": {"Image": "nginx:1.27", "Env": ["KEY=hush"], "Labels": labels}}
            self.write(f"docker/{digit * 64}/config.v2.json", json.dumps(config))
            for line in lines:
                self.write(f"docker/{digit * 64}/{digit * 64}-json.log",
                           f'{{"log":"{line}\\n","stream":"stdout","time":"{now()}"}}\n')
        inputs = self.write("inputs.yaml", f"inputs: [{{path: '{self.where}/docker/*/*-json.log', topic: '{{project}}'}}]")
        node = self.node(*oklog.QUICK, "-config", inputs).start()
        own = "service=pay container=shop-db-1"
        self.until_stored(node, [("shop", "plain"), ("shop", own), ("shop", "ready")])
        self.assertNotIn(b"hush", node.lines("-o", "json"))
        for flags, lines in (("--container shop-web-1", ["plain", own]), ("--container shop-db-1", ["ready"]),
                             ("--container shop-db-1 --container shop-web-1 -invert pay", ["plain", "ready"]),
                             ("--selector service!=web", ["ready"]), ("-where service=pay", [own]),
                             ("-where service=web -where image=nginx:1.27", ["plain"]),
                             ("-where service_name=web", ["plain", own]), ("-where label.service=web", ["plain", own])):
            done = oklog.run("logs", "-store", node.api, *flags.split())
            self.assertEqual(sorted(done.stdout.decode().splitlines()), lines, (flags, done.stderr))
        self.assertEqual(sorted(node.lines("-top", "service").split()), [b"1"] * 3 + [b"db", b"pay", b"web"])

    def test_lines_already_in_the_spool_keep_their_topic_when_the_agent_is_reconfigured_with_a_topic_template(self):
        node = self.node(*oklog.QUICK).start()
        files = ("-file", f"{self.where}/log/containers/*.log", node.durable)
        old = [("default", line) for _, line in self.pods_write("first", 20)]
        agent = self.agent(*files)
        self.until_stored(node, old)
        node.process.send_signal(signal.SIGSTOP)  # The paused node will store the next lines too late to acknowledge them.
        old += [("default", line) for _, line in self.pods_write("second", 20)]

        def are_sent():
            with urllib.request.urlopen(f"http://{self.agent_api}/metrics", timeout=oklog.PATIENCE) as answer:
                return b"\noklog_forward_records_total 40\n" in answer.read()
        oklog.until(are_sent, "the lines to be sent")
        agent.kill()
        agent.wait()
        node.process.send_signal(signal.SIGCONT)
        new = self.pods_write("third", 20)
        self.agent("-topic", "{namespace}", *files)
        self.until_stored(node, old + new)

    def test_lines_for_a_topic_that_the_agent_may_not_write_to_do_not_delay_lines_for_other_topics(self):
        access = pathlib.Path(self.private_file("access"))
        admin = self.make_token(str(access), "ops", "-may", "admin")
        token = self.make_token(str(access), "agents", "-may", "write", "-topics", ",".join(f"ns{n}" for n in range(1, 20)))
        node = self.node(*oklog.QUICK, "-access", str(access)).start()
        document = {"path": [f"{self.where}/log/containers/*.log"], "topic": "{namespace}"}
        request = urllib.request.Request(f"http://{node.api}/documents/input/pods", json.dumps(document).encode(),
                                         {"If-None-Match": "*", "Authorization": f"Bearer {admin}"}, method="PUT")
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()
        lines = []
        for word in ("first", "after a crash"):
            lines += self.pods_write(word, 300)
            agent = self.agent("-fleet", node.api, "-fleet.allow", f"{self.where}/log", node.durable, token=token)
            self.until_stored(node, [line for line in lines if line[0] != "ns0"], admin)
            oklog.until(lambda: "Topic ns0: lines are waiting" in self.agent_status(), "the topic to be named")
            if word == "first":
                agent.kill()
                agent.wait()
        lines += self.pods_write("stays in its file", 20)
        self.until_stored(node, [line for line in lines if line[0] != "ns0"], admin)
        with urllib.request.urlopen(f"http://{self.agent_api}/-/status", timeout=oklog.PATIENCE) as answer:
            self.assertTrue(any(i["behind"] for i in json.load(answer)["inputs"] if "/p0_" in i["name"]))
        access.write_text(access.read_text().replace("ns1,", "ns0,ns1,"))
        node.process.send_signal(signal.SIGHUP)
        self.until_stored(node, lines, admin)
        oklog.until(lambda: not re.search("lines are waiting|are delayed", self.agent_status()), "the status to clear")

    def test_topic_templates_work_for_pipes_and_commands_and_a_missing_label_is_reported(self):
        node = self.node(*oklog.QUICK).start()
        node.forward(b"piped\n", "-label", "team=a.b", "-topic", "t-{team}")
        self.agent("-config", self.write("agent.yaml", "topic: '{team}'\ninputs:\n- {exec: echo one, labels: {team: red}}\n"
                                                       "- {exec: echo two}\n"), node.durable)
        self.until_stored(node, [("t-a__2eb", "piped"), ("red", "one"), ("no__label", "two")])
        self.assertIn("Topic no__label: this topic receives the lines that lack a label", self.agent_status())

    def test_invalid_topic_templates_and_pod_labels_are_rejected(self):
        unquoted = self.write("a.yaml", "topic: {namespace}")
        unchosen = self.write("b.yaml", "inputs: [{path: /a, topic: '{team}'}]")
        for args, says in (("forward -topic {namespace}", "never sets"), ("forward -file /a -topic {team}", "never sets"),
                           ("forward -exec true -topic {pod}", "never sets"), ("forward -topic {pod", "in braces"),
                           (f"forward -config {unquoted}", "requires quotes"), (f"forward -config {unchosen}", "never sets"),
                           ("forward -pod-labels app", "only to -file"), ("import -topic {host} .", "no labels"),
                           ("forward -file /a -pod-labels app,namespace", "set by oklog")):
            done = oklog.run(*args.split(), self.nobody())
            self.assertEqual(done.returncode, 2, args)
            self.assertIn(says, done.stderr.decode(), args)

    def nobody(self):
        """Reserves a loopback address on which nothing listens, and returns it."""
        closed = socket.socket()
        self.addCleanup(closed.close)
        closed.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{closed.getsockname()[1]}"


if __name__ == "__main__":
    unittest.main()
