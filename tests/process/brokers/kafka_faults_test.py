"""Reproduces the behaviour of a real Kafka broker with the mock: recreated topics, denied requests and rejected lines. Also
tests lines that go from oklog through Kafka to oklog. tests/real/kafka_test.py runs similar tests against Apache Kafka."""
import json
import os
import re
import signal
import subprocess
import time
import unittest

import kafka_broker
import oklog
from brokers import kafka_test


def numbered(word, count):
    return [b"%s %05d" % (word, n) for n in range(count)]


def ulid(stream, sequence, ms):
    value = ms << 80 | stream << 40 | sequence
    return bytes(b"0123456789ABCDEFGHJKMNPQRSTVWXYZ"[value >> shift & 31] for shift in range(125, -1, -5))


class FaultCase(kafka_test.KafkaCase):
    def setUp(self):
        super().setUp()
        self.broker.make_topic("logs")
        self.front = kafka_broker.Front(self.broker)
        self.addCleanup(self.front.stop)

    def reader(self, *flags, topic="logs", **how):
        return self.start_forwarder("-kafka", self.front.address, "-kafka.topic", topic, *kafka_test.SOON, *flags, **how)

    def error(self, api):
        return self.inputs(api)[0].get("error", "")

    def wait_for_error(self, api, pattern):
        oklog.until(lambda: re.search(pattern, self.error(api)), "the error " + pattern)
        self.assertEqual(oklog.run("status", "-agent", api).returncode, 1)

    def stop(self, process):
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())

    def transfer(self, *settings):
        flags = [word for setting in settings for word in ("-set", setting)]
        return ["transfer", "-store", self.ingester.api, "-state", os.path.join(self.where, "state"), "-from", "1h", "-to", "now",
                *flags, f"kafka://{self.front.address}/logs"]

    def login(self, mechanism):
        self.front.rejects_logins = True
        return self.private_file(
            "kafka.conf", f"security.protocol=SASL_PLAINTEXT\nsasl.mechanisms={mechanism}\nsasl.username=a\nsasl.password=b\n")


class Reading(FaultCase):
    def test_an_agent_stops_cleanly_while_messages_are_queued(self):
        self.broker.kcat("logs", numbered(b"busy", 150_000))
        for attempt in range(3):
            process, api = self.reader(f"-kafka.group={attempt}", "-spool.size=1048576", spool=f"spool{attempt}")
            oklog.until(lambda at=api: self.inputs(at)[0]["lines"] > 0, "the first lines")
            self.stop(process)

    def test_a_busy_input_can_be_reconfigured(self):
        self.broker.kcat("logs", numbered(b"busy", 150_000))

        def configure(name):
            entry = {"name": name, "kafka": self.front.address, "topics": "logs", "group": name}
            os.replace(self.private_file("new.yaml", json.dumps({"inputs": [entry]})), os.path.join(self.where, "agent.yaml"))
        configure("first")
        process, api = self.start_forwarder("-config", os.path.join(self.where, "agent.yaml"), "-spool.size=1048576")
        for name in ("first", "second", "third"):
            configure(name)
            process.send_signal(signal.SIGHUP)
            oklog.until(lambda n=name: any(i.get("input") == n and i["lines"] for i in self.inputs(api)), "lines of " + name)
        self.stop(process)

    def recreate(self, count):
        self.broker.make_topic("next")
        self.broker.kcat("next", numbered(b"new", count))
        self.front.recreate("logs", "next")
        return numbered(b"new", count)

    def test_a_running_agent_reads_a_recreated_topic_from_the_beginning(self):
        self.broker.kcat("logs", numbered(b"old", 500))
        self.reader()
        self.wait_for_records(500)
        self.assert_all_are_there(numbered(b"old", 500) + self.recreate(800))
        self.assertIn("the Kafka topic was recreated", self.log())

    def test_an_idle_topic_is_not_downloaded_again_but_its_recreation_is_noticed(self):
        old = [b"%05d %s" % (n, b"." * 1000) for n in range(300)]
        self.broker.kcat("logs", old, "-X", "linger.ms=500")
        _, api = self.reader()
        self.wait_for_records(len(old))

        def wait_for_check():
            """Returns the number of bytes that were fetched until the next check had ended."""
            reading, before = max(set(self.front.fetched_by), key=self.front.fetched_by.count), self.front.fetched_bytes
            since = len(self.front.fetched_by)
            oklog.until(lambda: set(self.front.fetched_by[since:]) - {reading}, "a check")
            oklog.until(lambda: self.front.fetched_by[-4:] == [reading] * 4, "the end of the check")
            return self.front.fetched_bytes - before
        oklog.until(lambda: len(self.front.fetched_by) > 10, "the consumer's idle fetches")
        # The first checks compare the messages that have just been read.
        self.assertTrue(any(wait_for_check() < 100_000 for _ in range(4)))
        self.assertEqual(self.error(api), "")
        self.assert_all_are_there(old + self.recreate(301))

    def test_a_restarted_agent_does_not_apply_its_saved_offset_to_a_recreated_topic(self):
        process, _ = self.reader("-kafka.start=latest")
        oklog.until(lambda: "reading from Kafka" in self.log(), "a partition")
        self.broker.kcat("logs", numbered(b"old", 500))
        self.wait_for_records(500)
        self.stop(process)
        new = self.recreate(500)
        self.reader("-kafka.start=latest")
        self.assert_all_are_there(numbered(b"old", 500) + new)

    def test_a_missing_message_is_not_evidence_of_a_recreated_topic(self):
        self.broker.kcat("logs", [b"one"])
        process, _ = self.reader()
        self.wait_for_records(1)
        # In this copy of the topic, the first offset holds no message, as if it had been compacted.
        self.broker.make_topic("next")
        self.broker.end_transaction("next")
        self.broker.kcat("next", [b"two"])
        self.front.recreate("logs", "next")
        self.wait_for_records(2)
        reading = self.front.fetched_by[-1]
        for _ in range(2):  # The second check begins only after the first has ended.
            self.front.fetched_by.clear()
            oklog.until(lambda: set(self.front.fetched_by) - {reading}, "a check")
            oklog.until(lambda: self.front.fetched_by[-4:] == [reading] * 4, "the end of the check")
            self.broker.kcat("next", [b"more"])
        self.stop(process)
        self.assertNotIn("recreated", self.log())

    def test_a_denied_group_and_a_wrong_listener_stay_problems_but_idle_agents_are_healthy(self):
        healthy = [self.reader(topic="^nothing", spool="unmatched")[1], self.reader(spool="first")[1],
                   self.reader(spool="second")[1]]
        denying = kafka_broker.Broker()
        self.addCleanup(denying.stop)
        denying.make_topic("logs")
        denying.keep_refusing(kafka_broker.FIND_COORDINATOR, kafka_broker.GROUP_DENIED)
        _, denied = self.start_forwarder("-kafka", denying.address, "-kafka.topic=logs", *kafka_test.SOON, spool="denied")
        astray = kafka_broker.Front(self.broker)
        self.addCleanup(astray.stop)
        astray.advertised = oklog.free_address()
        _, lost = self.start_forwarder("-kafka", astray.address, "-kafka.topic=logs", spool="astray")
        self.wait_for_error(lost, re.escape(astray.advertised) + ".*advertised.listeners")
        self.assertIn("Read permission for the consumer group oklog", self.error(denied))
        self.assertEqual([self.error(api) for api in healthy], [""] * 3)
        denying.stop_refusing(kafka_broker.FIND_COORDINATOR)
        oklog.until(lambda: not self.error(denied), "the agent to join")

    def test_an_idle_topic_is_healthy_again_once_it_can_be_fetched(self):
        self.broker.kcat("logs", [b"one"])
        _, api = self.reader()
        self.wait_for_records(1)
        self.broker.keep_refusing(kafka_broker.FETCH, kafka_broker.TOPIC_DENIED)
        self.wait_for_error(api, "Read permission for the topic logs")
        self.broker.stop_refusing(kafka_broker.FETCH)
        oklog.until(lambda: not self.error(api), "a healthy status")

    def test_a_rejected_login_is_not_reported_as_brokers_that_are_down(self):
        _, api = self.reader("-kafka.settings", self.login("SCRAM-SHA-512"))
        self.wait_for_error(api, "Invalid username or password")
        self.assertEqual("librdkafka 2.6.1 or later" in self.error(api), kafka_broker.version() < (2, 6, 1))
        self.assertNotRegex(self.log(), "cannot read from Kafka.*brokers are down")

    def test_a_login_at_a_listener_without_sasl_is_not_blamed_on_librdkafka(self):
        self.front.expects_logins = False
        _, api = self.reader("-kafka.settings", self.login("SCRAM-SHA-512"))
        self.wait_for_error(api, "SASL state.*security.protocol")
        self.assertNotIn("2.6.1", self.error(api))

    def test_a_new_cause_replaces_an_error_that_has_been_fixed(self):
        self.broker.down()
        _, api = self.start_forwarder("-kafka", self.broker.address, "-kafka.topic=logs")
        self.wait_for_error(api, "Connection refused")
        self.broker.keep_refusing(kafka_broker.FIND_COORDINATOR, kafka_broker.GROUP_DENIED)
        self.broker.up()
        self.wait_for_error(api, "Read permission for the consumer group")


class Writing(FaultCase):
    def test_a_transfer_exits_if_its_password_is_rejected(self):
        self.ingester.forward(b"one\n")
        done = oklog.run(*self.transfer("settings.file=" + self.login("PLAIN")))
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(b"Invalid username or password", done.stderr)
        self.assertNotIn(b"2.6.1", done.stderr)

    def test_a_transfer_exits_if_its_user_may_not_write_to_any_topic(self):
        self.ingester.forward(b"one\n")
        self.broker.keep_refusing(kafka_broker.INIT_PRODUCER_ID, kafka_broker.CLUSTER_DENIED)
        done = oklog.run(*self.transfer())
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(b"Write permission", done.stderr)

    def test_a_transfer_exits_if_the_address_is_a_controllers(self):
        self.ingester.forward(b"one\n")
        self.front.is_controller = True
        done = oklog.run(*self.transfer())
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(b"not a controller's", done.stderr)

    def test_too_few_replicas_are_named_and_retried(self):
        self.ingester.forward(b"one\n")
        self.broker.keep_refusing(kafka_broker.PRODUCE, kafka_broker.NOT_ENOUGH_REPLICAS)
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            process = self.popen(*self.transfer("message.timeout.ms=3000"), stderr=log)
        oklog.until(lambda: "Not enough in-sync replicas" in self.log(), "the cause")
        self.broker.stop_refusing(kafka_broker.PRODUCE)
        self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())

    def test_the_longest_line_is_delivered(self):
        self.ingester.forward(b"x" * (1 << 20) + b"\n")
        done = oklog.run(*self.transfer())
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual([len(line) for line in self.broker.lines("logs")], [1 << 20])

    def test_the_error_names_the_clients_size_limit_if_a_line_exceeds_it(self):
        self.ingester.forward(b"x" * 6000 + b"\nshort\n")
        done = oklog.run(*self.transfer("message.max.bytes=5000"))
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn(b"message.max.bytes", done.stderr)
        self.assertEqual(self.broker.lines("logs"), [b"short"])

    def test_a_rejected_line_does_not_reorder_the_others_or_slow_down_later_ones(self):
        lines = numbered(b"line", 12_000)
        self.ingester.forward(b"\n".join([*lines[:150], b"x" * 200_000, *lines[150:]]) + b"\n")
        self.front.request_bytes_max = 100_000
        done = oklog.run(*self.transfer("compression.type=none"))
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertTrue(self.broker.lines("logs") == lines)
        self.assertLess(self.front.produced, 200)

    def test_a_file_stays_in_one_partition_when_its_agent_restarts(self):
        self.broker.make_topic("wide", 16)
        path = os.path.join(self.where, "app.log")
        for count in range(1, 5):
            with open(path, "ab") as f:
                f.write(b"line %d\n" % count)
            process = self.popen("forward", "-file", path, "-spool", os.path.join(self.where, "spool"),
                                 f"kafka://{self.broker.address}/wide",
                                 stderr=subprocess.DEVNULL)
            oklog.until(lambda n=count: b"line %d" % n in self.broker.lines("wide"), "the line")
            process.terminate()
            process.wait(oklog.PATIENCE)
        self.assertEqual(len(set(self.broker.lines("wide", "-f", "%p\n"))), 1)


class Restoring(FaultCase):
    def test_lines_arrive_once_and_as_if_they_had_been_sent_directly(self):
        where = os.path.join(self.where, "source")
        os.mkdir(where)
        source = self.node(*oklog.QUICK, where=where).start()
        source.forward(b"one\n" + b"x" * 1_500_000 + b"\n{\"a\":1}\n\n", "-topic", "web", "-label", "ulid=mine")
        for _ in range(2):
            done = oklog.run("transfer", "-store", source.api, "-state", "none", "-from", "1h", "-to", "now",
                             f"kafka://{self.broker.address}/logs")
            self.assertEqual(done.returncode, 0, done.stderr)
        config = self.private_file("agent.yaml", json.dumps({"inputs": [{"kafka": self.broker.address, "topics": "logs",
                                                                         "restore": ["web"]}]}))
        self.start_forwarder("-config", config)
        self.broker.kcat("logs", [b"last"])
        oklog.until(lambda: self.ingester.lines("-from", "1h", "-topic", "default"), "the last message")
        for form in (("-o", "json"), ()):
            query = ("-from", "1h", "-topic", "web", *form)
            self.assertTrue(self.ingester.lines(*query) == source.lines(*query), form)

    def test_headers_choose_only_listed_topics_and_never_the_sender(self):
        now = int(time.time() * 1000)

        def message(value, id, *headers):
            return {"value": value, "headers": [("ulid", id), *headers]}
        self.broker.send(
            "logs",
            message(b"first", ulid(1, 1, now), ("topic", b"web"), ("topic", b"shop"), ("sender", b"admin"), ("env", b"test")),
            message(b"same stream", ulid(1, 2, now), ("topic", b"shop")),
            message(b"unlisted", ulid(2, 1, now), ("topic", b"hr"), ("topic", b"web")),
            message(b"audit", ulid(3, 1, now), ("topic", b"oklog-audit")),
            message(b"bad ID", b"1", ("ulid", ulid(4, 1, now)), ("topic", b"web")),
            message(b"pin 1234", ulid(5, 1, now), ("topic", b"web"), ("note", b"pin 1234")))
        self.reader("-kafka.restore=web,shop", "-kafka.headers=false", "-topic=own", "-mask", "pin ([0-9]+)")
        found = {r["line"]: r for r in self.wait_for_records(6)}
        self.assertNotIn("pin 1234", json.dumps(found))
        self.assertEqual([found[line]["topic"] for line in ("first", "same stream", "unlisted", "audit", "bad ID")],
                         ["web", "shop", "own", "own", "own"])
        self.assertEqual((found["first"]["ulid"].encode(), found["first"]["labels"]),
                         (ulid(1, 1, now), {"topic": "shop", "env": "test"}))

    def test_the_topic_permissions_of_the_agents_token_apply_to_restored_lines(self):
        access = self.private_file("access")
        admin = self.make_token(access, "admin", "-may", "admin")
        token = self.make_token(access, "agent", "-may", "write", "-topics", "web")
        self.ingester.kill()
        self.ingester = self.node(*oklog.QUICK, "-access", access).start()
        now = int(time.time() * 1000)
        self.broker.send("logs", *({"value": topic,
                                    "headers": [("ulid", ulid(n, 1, now)), ("topic", topic), ("sender", b"admin")]}
                                   for n, topic in enumerate((b"hr", b"web"))))
        self.reader("-kafka.restore=web,hr", env={"OKLOG_TOKEN": token})
        stored = oklog.until(lambda: self.ingester.query("-from", "1h", "-topic", "web", "-topic", "hr", "-o", "json",
                                                         env={"OKLOG_TOKEN": admin}).stdout, "the permitted line")
        self.assertEqual([(r["topic"], r["labels"]) for r in map(json.loads, stored.splitlines())],
                         [("web", {"sender": "agent"})])

    def test_the_list_of_topics_cannot_contain_the_audit_topic_or_a_pattern(self):
        for topic, said in (("oklog-audit", b"reserved"), ("web-*", b"without patterns")):
            done = oklog.run("forward", "-kafka", self.broker.address, "-kafka.topic=logs", "-kafka.restore", topic,
                             self.ingester.durable)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(said, done.stderr)


if __name__ == "__main__":
    unittest.main()
