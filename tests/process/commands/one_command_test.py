"""Tests `oklog ingeststore -file ...`, which collects, stores and searches a machine's logs in one process, with the
same guarantees as `oklog forward`."""
import json
import os
import subprocess
import unittest

import oklog


class OneCommand(oklog.Case):
    def setUp(self):
        super().setUp()
        self.logs = os.path.join(self.where, "logs")
        os.mkdir(self.logs)

    def write(self, text, name="a.log"):
        with open(os.path.join(self.logs, name), "a", encoding="ascii") as f:
            f.write(text)

    def found(self, node, *flags):
        """Returns the matching lines. The list may be empty while the result is still incomplete."""
        return node.query("-from", "1h", *flags).stdout.decode().splitlines()

    def wait_for(self, node, lines):
        oklog.until(lambda: sorted(self.found(node)) == sorted(lines), f"{lines}, once each; the log:\n{node.log()[-3000:]}")

    def test_lines_from_local_files_are_stored_exactly_once_even_if_the_node_is_killed_or_the_files_are_rotated(self):
        self.write("one\n")
        node = self.node("-file", self.logs + "/*.log", "-label", "env=test").start()
        self.write("two\n")
        self.wait_for(node, ["one", "two"])
        labels = json.loads(node.query("-o", "json", "two").stdout)["labels"]
        self.assertEqual((labels["env"], labels["source"]), ("test", self.logs + "/a.log"))
        node.kill()
        self.write("three\n")
        node.start()
        self.wait_for(node, ["one", "two", "three"])
        os.rename(self.logs + "/a.log", self.logs + "/a.log.1")
        self.write("four\n")
        self.wait_for(node, ["one", "two", "three", "four"])
        status = oklog.run("status", "-agent", node.api)
        self.assertEqual(status.returncode, 0, status.stderr)
        self.assertIn(b"/a.log", status.stdout)
        self.assertGreaterEqual(node.metric("oklog_forward_acknowledged_records_total"), 2)
        self.assertEqual(node.stop(), 0, node.log())
        self.write("five\n")
        self.wait_for(node.start(), ["one", "two", "three", "four", "five"])

    def test_one_config_directory_configures_the_node_and_its_inputs(self):
        config = os.path.join(self.where, "oklog.d")
        os.mkdir(config)
        with open(config + "/10-node.yaml", "w", encoding="ascii") as f:
            f.write("ingest.topic: machine\n")
        with open(config + "/20-web.yaml", "w", encoding="ascii") as f:
            f.write(f"inputs:\n  - path: {self.logs}/a.log\n  - {{exec: echo hello, topic: said, interval: 1h}}\n")
        checked = oklog.run("ingeststore", "-config", config, "-config.check")
        self.assertEqual(checked.returncode, 0, checked.stderr)
        self.assertIn(b" is valid: 2 inputs\n", checked.stdout)
        self.write("one\n")
        node = self.node("-config", config).start()
        oklog.until(lambda: self.found(node, "-topic", "machine") == ["one"], "the file's line")
        oklog.until(lambda: self.found(node, "-topic", "said") == ["hello"], "the command's output")
        with open(config + "/30-more.yaml", "w", encoding="ascii") as f:
            f.write(f"inputs: [{{path: {self.logs}/b.log, topic: more}}]\n")
        self.write("late\n", "b.log")
        oklog.until(lambda: self.found(node, "-topic", "more") == ["late"], "a file that was added to the directory")

    def test_settings_that_would_have_no_effect_are_refused(self):
        for flags, why in ((["-spool", "x"], "-file"), (["-exclude", "*.gz"], "-file"), (["-fleet.allow", "all"], "-fleet")):
            done = oklog.run("ingeststore", *flags)
            self.assertEqual(done.returncode, 2)
            self.assertIn(why, done.stderr.decode())
        with open(self.where + "/agent.yaml", "w", encoding="ascii") as f:
            f.write("ingesters: [n1]\ninputs: [{path: /var/log/x}]\n")
        done = oklog.run("ingeststore", "-config", self.where + "/agent.yaml")
        self.assertIn(b"ingesters: this setting is not allowed here, because a node sends", done.stderr)
        self.assertIn(b"ingeststore", oklog.run("store", "-config", self.where + "/agent.yaml").stderr)

    def test_a_node_with_access_control_can_join_its_own_fleet_and_have_its_inputs_managed_like_those_of_an_agent(self):
        """Fleet inputs may read files, but may run commands only if this machine allows it with -fleet.allow."""
        access = self.private_file("access")
        token = self.make_token(access, "ops", "-may", "admin")
        self.write("one\n")
        port = oklog.free_port()
        node = self.node("-access", access, "-api", f"127.0.0.1:{port}", "-fleet", f"localhost:{port}", "-agent.id", "me",
                         "-fleet.allow", "all").start()
        private = {"OKLOG_TOKEN": token, "OKLOG_STORE": node.api}

        def apply(name, text):
            self.private_file(name + ".yaml", text)
            return oklog.run("agents", "apply", os.path.join(self.where, name + ".yaml"), "-yes", env=private)

        def inputs():
            status, _, body = node.get("/agents/me", {"Authorization": "Bearer " + token})
            return {i["name"]: i for i in json.loads(body)["inputs"]} if status == 200 else {}

        done = apply("files", f"{{name: files, path: {self.logs}/*.log, start: beginning}}")
        self.assertEqual(done.returncode, 0, done)
        oklog.until(lambda: oklog.run("query", "one", env=private).stdout == b"one\n", "the line; " + node.log())
        apply("shell", "{name: shell, exec: echo hello, topic: said}")
        oklog.until(lambda: "does not allow exec" in inputs().get("shell", {}).get("error", ""), f"the refusal: {inputs()}")
        self.assertEqual(oklog.run("query", "hello", env=private).stdout, b"")
        node.stop()
        node.flags += ["-fleet.allow", "exec"]
        node.start()
        oklog.until(lambda: b"hello" in oklog.run("query", "hello", env=private).stdout, "the command that is allowed now")


class SeveralNodes(oklog.Case):
    def test_a_node_with_explicit_ports_starts_even_if_a_default_port_is_in_use(self):
        """Scripts for the original OK Log start three ingesters on one machine in this way."""
        env = oklog.environment()
        nodes = []
        for i in range(2):
            where = os.path.join(self.where, str(i))
            os.mkdir(where)
            file = os.path.join(where, "addresses")
            log = open(os.path.join(where, "log"), "wb")  # noqa: SIM115
            self.addCleanup(log.close)
            nodes.append((self.popen("ingest", "-api", "127.0.0.1:0", "-ingest.fast", "127.0.0.1:0", "-cluster", "127.0.0.1:0",
                                     "-ingest.path", where + "/ingest", "-addr.file", file, env=env,
                                     stdin=subprocess.DEVNULL, stderr=log), file))
        ports = set()
        for process, file in nodes:
            oklog.until(lambda: os.path.exists(file) or process.poll() is not None, "the node")
            self.assertIsNone(process.poll())
            with open(file, encoding="ascii") as f:
                ports.add(json.load(f)["durable"].rsplit(":", 1)[1])
        self.assertEqual(len(ports), 2)


if __name__ == "__main__":
    unittest.main()
