"""Tests the Kafka input and output against Apache Kafka, with the system's librdkafka and with a newer one."""
import collections
import json
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import time
import unittest

import documented
import kafka_broker
import kafka_server
import oklog

kafka = None  # All tests share this cluster.
# Kafka notices a killed consumer after 6 seconds instead of 45.
SOON = ("-kafka.set=session.timeout.ms=6000", "-kafka.set=heartbeat.interval.ms=500")


def setUpModule():
    global kafka
    folder = tempfile.TemporaryDirectory(prefix="oklog-kafka.")
    unittest.addModuleCleanup(folder.cleanup)
    kafka = kafka_server.Kafka(pathlib.Path(folder.name))
    unittest.addModuleCleanup(kafka.server.kill)
    kafka.wait_until_ready()


def libraries():
    """Returns the environment that selects each version of librdkafka."""
    return {"system": {}, "new": {"LD_LIBRARY_PATH": str(kafka_server.new_librdkafka())}}


def numbered(word, first, last):
    return [b"%s %06d" % (word.encode(), n) for n in range(first, last)]


class Command:
    """An oklog process that runs in the background. An agent also has a spool and an API."""

    def __init__(self, case, name, *args, env=None):
        self.case, self.name, self.env, self.args = case, name, env, list(args)
        self.log_path = pathlib.Path(case.where, name + ".log")
        self.api = oklog.free_address()
        if args[0] == "forward":
            self.args[1:1] = ["-api", self.api, "-spool", os.path.join(case.where, name + ".spool")]
        self.start()

    def start(self):
        with open(self.log_path, "ab") as log:
            self.process = self.case.popen(*self.args, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                           env=oklog.environment(self.env))

    def log(self):
        return self.log_path.read_text(errors="replace")

    def end(self, how=signal.SIGTERM):
        self.process.send_signal(how)
        return self.process.wait(oklog.PATIENCE)

    def received_bytes(self):
        """Returns the number of bytes that the process has received on its open connections to the broker."""
        sockets = subprocess.run(["ss", "-tinpHO", "dst", kafka.open], capture_output=True, text=True, check=True).stdout
        return sum(map(int, re.findall(rf"pid={self.process.pid},.*bytes_received:(\d+)", sockets)))

    def status(self):
        return oklog.run("status", "-agent", self.api)

    def problem(self):
        done = self.status()
        return " ".join(done.stdout.decode().split()) if done.returncode == 1 else ""

    def until(self, condition, what):
        try:
            return oklog.until(condition, what)
        except AssertionError as e:
            raise AssertionError(f"{self.name}: {e}\n{self.log()[-3000:]}") from None

    def wait_for_log(self, pattern):
        self.until(lambda: re.search(pattern, self.log()), pattern)

    def wait_for_problem(self, pattern):
        self.until(lambda: re.search(pattern, self.problem()), "the status to report " + pattern)

    def wait_until_healthy(self):
        self.until(lambda: self.status().returncode == 0, "a healthy status")


class KafkaCase(oklog.Case):
    def setUp(self):
        super().setUp()
        self.store = self.node(*oklog.QUICK, "-ingest.durable", oklog.free_address()).start()

    def reader(self, name, topic, *flags, broker=None, env=None):
        """Starts an agent whose consumer group and oklog topic are also called `name`."""
        return Command(self, name, "forward", "-kafka", broker or kafka.open, "-kafka.topic", topic, "-kafka.group", name,
                       "-topic", name,
                       *SOON, *flags, self.store.durable, env=env)

    def transfer(self, name, topic, *flags, broker=None, env=None):
        return Command(self, name, "transfer", "-store", self.store.api, "-state", "none", "-from", "1h", "-to", "now", *flags,
                       f"kafka://{broker or kafka.open}/{topic}", env=env)

    def login(self, user, password=kafka_server.PASSWORD, mechanism="PLAIN", trusting=True):
        """Returns the path of a settings file."""
        text = f"security.protocol=SASL_SSL\nsasl.mechanisms={mechanism}\nsasl.username={user}\nsasl.password={password}\n"
        return self.private_file(f"{user}-{password}-{mechanism}-{trusting}.conf",
                                 text + f"ssl.ca.location={kafka.certificate}\n" * trusting)

    def stored(self, topic):
        return self.store.lines("-from", "1h", "-topic", topic).splitlines()

    def assert_stored_once(self, agent, topic, sent):
        agent.until(lambda: set(sent) <= set(self.stored(topic)), f"{len(sent)} lines, none of which may be lost")
        doubled = collections.Counter(self.stored(topic)) - collections.Counter(sent)
        self.assertEqual(doubled.total(), 0, f"doubled: {list(doubled)[:5]}")


class Delivery(KafkaCase):
    def test_the_command_in_the_manual_stores_each_message_once_although_each_side_is_killed(self):
        kafka.create("orders", 3)
        agent = Command(self, "agent", "forward", *SOON, *documented.command(
            "oklog forward -kafka k1", {"k1:9092,k2:9092": kafka.open, " n1": " " + self.store.durable})[2:])
        sent = []

        def send():
            lines = numbered("order", len(sent), len(sent) + 5000)
            kafka.send("orders", lines, "-X", "sticky.partitioning.linger.ms=0")
            sent.extend(lines)
        send()
        agent.until(lambda: self.stored("default"), "the first lines")
        send()
        agent.end(signal.SIGKILL)
        agent.start()
        send()
        self.store.kill()
        send()
        self.store.start()
        self.assert_stored_once(agent, "default", sent)
        send()
        kafka.server.kill()
        agent.wait_for_problem("Connection refused|Disconnected")
        kafka.server.start()
        kafka.wait_until_ready()
        self.assert_stored_once(agent, "default", sent)
        agent.wait_until_healthy()
        send()
        self.assert_stored_once(agent, "default", sent)

    def test_a_file_that_goes_through_kafka_arrives_once_with_its_labels_although_each_side_is_killed(self):
        kafka.create("logs", 3)
        path = pathlib.Path(self.where, "app.log")
        path.touch()
        writer = Command(self, "writer", *documented.command(
            "oklog forward -topic web -file /var/log/app.log kafka:", {"/var/log/app.log": str(path), "k1:9092": kafka.open})[1:])
        reader = Command(self, "reader", "forward", *SOON, *documented.command(
            "oklog forward -kafka.restore", {"k1:9092": kafka.open, " n1": " " + self.store.durable})[2:])
        sent = []

        def write():
            lines = numbered("app", len(sent), len(sent) + 5000)
            with open(path, "ab") as f:
                f.write(b"\n".join(lines) + b"\n")
            sent.extend(lines)
        for victim in (writer, reader, writer):
            write()
            writer.until(lambda: sent[-5000] in kafka.read("logs"), "the new lines")
            victim.end(signal.SIGKILL)
            victim.start()
        write()
        kafka.server.kill()
        write()
        kafka.server.start()
        kafka.wait_until_ready()
        self.assert_stored_once(reader, "web", sent)
        self.assertEqual(self.store.lines("-from", "1h", "-where", f"source={path}").splitlines(), sent)
        self.assertEqual(len(set(kafka.read("logs", "%p"))), 1)
        self.assertEqual(list(dict.fromkeys(kafka.read("logs"))), sent)
        ids = {json.loads(line)["ulid"].encode() for line in self.store.lines("-from", "1h", "-o", "json").splitlines()}
        self.assertEqual(ids, set(kafka.read("logs", "%k")))

    def test_an_agent_that_reads_a_busy_topic_stops_cleanly(self):
        kafka.create("busy")
        sent = numbered("busy", 0, 200_000)
        kafka.send("busy", sent)
        for library, env in libraries().items():
            for attempt in range(4):
                agent = self.reader(f"busy-{library}-{attempt}", "busy", env=env)
                agent.until(lambda: self.store.lines("-from", "1h", "-topic", agent.name, "-q", "busy 000000"), "the first line")
                self.assertEqual(agent.end(), 0, agent.log())

    def test_the_scram_example_in_the_manual_works_with_a_new_library_and_explains_an_old_one(self):
        kafka.create("web-1")
        kafka.send("web-1", [b"hello"])
        settings = self.private_file(
            "kafka.conf", f"sasl.password={kafka_server.PASSWORD}\nssl.ca.location={kafka.certificate}\ngroup.id=scram\n")
        text = documented.settings("kafka with a login", self.store.durable).replace("k1:9093, k2:9093", f'"{kafka.secure}"')
        config = self.private_file("agent.yaml", text.replace("/etc/oklog/kafka.conf", settings))
        if kafka_broker.version() < (2, 6, 1):
            Command(self, "old", "forward", "-config", config, self.store.durable).wait_for_problem("librdkafka 2.6.1 or later")
        new = libraries()["new"]
        agent = Command(self, "new", "forward", "-config", config, self.store.durable, env=new)
        agent.until(lambda: b"hello" in self.stored("shop"), "the message")
        kafka.create("scram-out")
        login = "settings.file=" + self.login("oklog", mechanism="SCRAM-SHA-512")
        out = self.transfer("out", "scram-out", "-q", "hello", "-set", login, broker=kafka.secure, env=new)
        self.assertEqual(out.process.wait(oklog.PATIENCE), 0, out.log())
        self.assertEqual(kafka.read("scram-out"), [b"hello"])

    def test_an_oversized_line_is_rejected_without_reordering_the_others(self):
        lines = numbered("line", 0, 5000)
        long = b"x" * 1_040_000
        self.store.forward(b"\n".join([*lines[:500], long, *lines[500:]]) + b"\n")
        for library, env in libraries().items():
            for limit, code, arrived in ((2000, 1, lines), (100_000, 1, lines),
                                         (10_000_000, 0, [*lines[:500], long, *lines[500:]])):
                topic = f"limit-{limit}-{library}"
                kafka.create(topic, settings={"max.message.bytes": limit})
                out = self.transfer(topic, topic, "-set", "compression.type=none", "-state", os.path.join(self.where, topic),
                                    env=env)
                self.assertEqual(out.process.wait(oklog.PATIENCE), code, out.log())
                self.assertEqual("Message size too large" in out.log(), code == 1, out.log())
                self.assertTrue(kafka.read(topic) == arrived, topic)


class RecreatedTopics(KafkaCase):
    def test_an_agent_stops_after_it_has_lost_its_partitions_to_a_deletion(self):
        kafka.create("deleted")
        kafka.send("deleted", numbered("old", 0, 10))
        agents = [self.reader(library, "deleted", env=env) for library, env in libraries().items()]
        for agent in agents:
            self.assert_stored_once(agent, agent.name, numbered("old", 0, 10))
        kafka.delete("deleted")
        for agent in agents:
            agent.wait_for_log("partitions=0")
        kafka.create("deleted")
        kafka.send("deleted", numbered("new", 0, 30))
        for agent in agents:
            self.assert_stored_once(agent, agent.name, numbered("old", 0, 10) + numbered("new", 0, 30))
            self.assertEqual(agent.end(), 0)

    def test_a_recreated_topic_is_read_from_the_beginning_by_running_and_restarted_agents(self):
        sizes = {"longer": 800, "equal": 500, "shorter": 300}
        for topic in sizes:
            kafka.create("again-" + topic)
        agents = {(how, library): self.reader(f"{how}-{library}", "^again-.*", "-kafka.start=latest",
                                              "-kafka.set=session.timeout.ms=30000", env=env)
                  for how in ("suspended", "restarted") for library, env in libraries().items()}
        for agent in agents.values():
            agent.wait_for_log("reading from Kafka")
        sent = []
        for topic in sizes:
            sent += numbered("old " + topic, 0, 500)
            kafka.send("again-" + topic, sent[-500:])
        for (how, _), agent in agents.items():
            self.assert_stored_once(agent, agent.name, sent)
            if how == "restarted":
                self.assertEqual(agent.end(), 0)
        for (how, _), agent in agents.items():
            if how == "suspended":
                agent.process.send_signal(signal.SIGSTOP)
        for topic, size in sizes.items():
            kafka.delete("again-" + topic)
            kafka.create("again-" + topic)
            sent += numbered("new " + topic, 0, size)
            kafka.send("again-" + topic, sent[-size:])
        for (how, _), agent in agents.items():
            if how == "suspended":
                agent.process.send_signal(signal.SIGCONT)
            else:
                agent.start()
        for agent in agents.values():
            self.assert_stored_once(agent, agent.name, sent)
            agent.wait_until_healthy()

    def test_an_idle_topic_is_not_downloaded_again_but_a_new_one_of_the_same_length_is_read(self):
        kafka.create("idle")
        sent = [line + b"." * 1000 for line in numbered("old", 0, 500)]
        kafka.send("idle", sent, "-X", "linger.ms=500")
        agents = [self.reader("idle-" + library, "idle", "-kafka.set=session.timeout.ms=30000", env=env)
                  for library, env in libraries().items()]
        for agent in agents:
            self.assert_stored_once(agent, agent.name, sent)
        history = []

        def is_quiet():
            """Returns true if the agents have received less than one batch in 25 seconds, which includes a check."""
            now, total = time.monotonic(), sum(agent.received_bytes() for agent in agents)
            history.append((now, total))
            return any(now - then > 25 and 0 <= total - before < 200_000 for then, before in history)
        oklog.until(is_quiet, "the downloads to stop", 90)
        for agent in agents:
            agent.process.send_signal(signal.SIGSTOP)
        kafka.delete("idle")
        kafka.create("idle")
        kafka.send("idle", numbered("new", 0, 500))
        for agent in agents:
            agent.process.send_signal(signal.SIGCONT)
        for agent in agents:
            self.assert_stored_once(agent, agent.name, sent + numbered("new", 0, 500))

    def test_a_compacted_message_does_not_cause_a_topic_to_be_read_again(self):
        kafka.create("compact", settings={"cleanup.policy": "compact", "segment.ms": 100, "min.cleanable.dirty.ratio": 0})
        kafka.send("compact", [b"a:kept", b"b:replaced"], "-K:")
        agent = self.reader("compact", "compact")
        self.assert_stored_once(agent, "compact", [b"kept", b"replaced"])
        self.assertEqual(agent.end(), 0)

        def compacted():
            kafka.send("compact", [b"a:newer", b"b:newer"], "-K:")
            return not {b"kept", b"replaced"} & set(kafka.read("compact"))
        oklog.until(compacted, "the compaction")
        kafka.send("compact", [b"c:last"], "-K:")
        agent.start()
        agent.until(lambda: b"last" in self.stored("compact"), "the last message")
        # The agent can recover from this error only by fetching its known message, so the recovery shows that it has done so.
        kafka.server.kill()
        agent.wait_for_problem("Kafka")
        kafka.server.start()
        kafka.wait_until_ready()
        agent.wait_until_healthy()
        self.assertNotIn("recreated", agent.log())


class Errors(KafkaCase):
    def wrong_connections(self):
        """Returns the broker, the settings file and the expected error for each mistake, and whether the error is permanent."""
        nothing = self.private_file("empty.conf")
        plaintext_scram = self.private_file(
            "scram.conf", "security.protocol=SASL_PLAINTEXT\nsasl.mechanisms=SCRAM-SHA-512\nsasl.username=a\nsasl.password=b\n")
        return {
            "password": (kafka.secure, self.login("ann", "wrong"), "Invalid username or password", True),
            "mechanism": (kafka.secure, self.login("ann", mechanism="SCRAM-SHA-256"), "Unsupported SASL mechanism", True),
            "certificate": (kafka.secure, self.login("ann", trusting=False), "certificate verify failed", True),
            "protocol": (kafka.secure, nothing, "security.protocol", False),
            "no-login": (kafka.open, plaintext_scram, "security.protocol", True),
            "listener": (kafka.astray, nothing, re.escape(kafka.nowhere) + ".*advertised.listeners", False),
            "port": (kafka.nowhere, nothing, "Connection refused", False),
            "controller": (kafka.controller, nothing, "not a controller", True),
        }

    def test_the_status_of_an_input_names_each_cause_and_idle_inputs_are_healthy(self):
        kafka.create("input")
        kafka.permit("bob", "read", "topic", "input")
        kafka.permit("cat", "describe", "topic", "input")
        for library, env in libraries().items():
            idle = [self.reader(f"unmatched-{library}", "^nothing-.*", env=env)]
            for protocol in ("classic", "consumer")[:2 if env else 1]:
                flags = [f"-kafka.set=group.protocol={protocol}"] if env else []
                idle += [Command(self, f"{protocol}-{n}-{library}", "forward", "-kafka", kafka.open, "-kafka.topic=input", *flags,
                                 f"-kafka.group={protocol}-{library}", self.store.durable, env=env) for n in range(2)]
            mistakes = {
                **self.wrong_connections(),
                "group": (kafka.secure, self.login("bob"), "Read permission for the consumer group", True),
                "read": (kafka.secure, self.login("cat"), "Read permission for the topic input", True),
                "describe": (kafka.secure, self.login("dan"), "Read permission for the topic input", True),
            }
            kafka.permit("cat", "read", "group", f"read-{library}")
            kafka.permit("dan", "read", "group", f"describe-{library}")
            agents = {self.reader(f"{name}-{library}", "input", "-kafka.settings", settings, broker=broker, env=env): cause
                      for name, (broker, settings, cause, _) in mistakes.items()}
            agents[self.reader(f"missing-{library}", "missing", env=env)] = "missing.*Unknown topic"
            for agent, cause in agents.items():
                with self.subTest(agent.name):
                    agent.wait_for_problem(cause)
            for agent, cause in agents.items():
                with self.subTest(agent.name):
                    self.assertRegex(agent.problem(), cause)
                    self.assertNotIn("reachable again", agent.log())
            for agent in idle:
                with self.subTest(agent.name):
                    self.assertEqual(agent.status().returncode, 0, agent.log())
            for agent in (*agents, *idle):
                agent.end(signal.SIGKILL)

    def test_a_revoked_permission_is_a_problem_until_it_is_granted_again(self):
        kafka.create("revoked")
        kafka.send("revoked", [b"first"])
        agents = {}
        for user, kind in (("eve", "group"), ("fay", "topic")):
            for operation, resource, name in (("read", "group", kind), ("read", "topic", "revoked"),
                                              ("describe", "topic", "revoked")):
                kafka.permit(user, operation, resource, name)
            agent = self.reader(kind, "revoked", "-kafka.settings", self.login(user), broker=kafka.secure)
            self.assert_stored_once(agent, kind, [b"first"])
            agents[agent] = (user, "read", kind, kind if kind == "group" else "revoked")
            kafka.permit(*agents[agent], allowed=False)
        for agent, permission in agents.items():
            agent.wait_for_problem(f"Read permission for the (consumer )?{agent.name}")
            kafka.permit(*permission)
        for agent in agents:
            agent.wait_until_healthy()
        kafka.send("revoked", [b"second"])
        for agent in agents:
            self.assert_stored_once(agent, agent.name, [b"first", b"second"])

    def test_an_output_names_each_cause_and_exits_if_the_error_is_permanent(self):
        kafka.create("output")
        kafka.create("other")
        kafka.permit("bob", "describe", "topic", "output")
        kafka.permit("gus", "describe", "topic", "output")
        kafka.permit("gus", "write", "topic", "other")
        self.store.forward(b"one\n")
        mistakes = {
            **self.wrong_connections(),
            "describe": (kafka.secure, self.login("ann"), "Write permission", True),
            "any-write": (kafka.secure, self.login("bob"), "Write permission", True),
            "write": (kafka.secure, self.login("gus"), "Write permission", True),
            "missing": (kafka.open, self.private_file("empty.conf"), "Unknown topic", True),
        }
        for library, env in libraries().items():
            outputs = {self.transfer(f"{name}-{library}", "missing" if name == "missing" else "output", "-set",
                                     "settings.file=" + settings,
                                     "-set", "message.timeout.ms=15000", broker=broker, env=env): (cause, permanent)
                       for name, (broker, settings, cause, permanent) in mistakes.items()}
            for out, (cause, permanent) in outputs.items():
                with self.subTest(out.name):
                    out.wait_for_log(cause)
                    self.assertEqual(out.process.wait(oklog.PATIENCE) if permanent else out.process.poll(),
                                     2 if permanent else None, out.log())
                out.end(signal.SIGKILL)

    def test_an_output_reports_too_few_replicas_and_continues_when_they_return(self):
        second = kafka.second_broker()
        self.addCleanup(second.kill)
        oklog.until(lambda: len(kafka.metadata()["brokers"]) == 2, "the second broker", kafka_server.START_SECONDS)
        kafka.create("replicated", settings={"min.insync.replicas": 2}, brokers=(1, 2))
        second.kill()
        oklog.until(lambda: len(kafka.partitions("replicated")[0]["isrs"]) == 1, "Kafka to notice the failure")
        self.store.forward(b"one\n")
        outputs = [self.transfer(library, "replicated", "-set", "message.timeout.ms=5000", env=env) for library,
                   env in libraries().items()]
        for out in outputs:
            out.wait_for_log("Not enough in-sync replicas")
        second.start()
        for out in outputs:
            self.assertEqual(out.process.wait(kafka_server.START_SECONDS), 0, out.log())
        self.assertEqual(set(kafka.read("replicated")), {b"one"})


if __name__ == "__main__":
    unittest.main()
