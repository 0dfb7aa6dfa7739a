"""Tests `oklog forward -kafka` against a mock cluster. Each message must be stored once, even if a process is
killed."""
import collections
import datetime
import json
import os
import re
import signal
import subprocess
import time
import unittest

import documented
import kafka_broker
import oklog

PASSWORD = "s@f/e-word"
PARTITIONS = 4
# With these settings, Kafka detects a killed consumer after 4 s instead of 45 s. The mock also makes each new
# consumer wait 3 s for others to join the group.
SOON = ("-kafka.set", "session.timeout.ms=4000", "-kafka.set", "heartbeat.interval.ms=300")


def body(i):
    return b"message %05d %s" % (i, b"y" * 40)


class KafkaCase(oklog.Case):
    """Starts a broker and an ingester, and provides helpers to run forwarders between them."""

    def setUp(self):
        if not kafka_broker.there():
            self.skipTest("there is no librdkafka: scripts/install-dependencies test")
        super().setUp()
        self.broker = kafka_broker.Broker()
        self.addCleanup(self.broker.stop)
        # The ingester needs a fixed port, so that forwarders can reconnect after it restarts.
        self.ingester = self.node(*oklog.QUICK, "-ingest.durable", oklog.free_address()).start()
        self.starts = 0

    def start_forwarder(self, *flags, spool="spool", env=None):
        """Starts a forwarder and returns (process, API address)."""
        self.starts += 1
        at = os.path.join(self.where, f"forward{self.starts}.json")
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            process = self.popen("forward", "-api", "127.0.0.1:0", "-addr.file", at, "-spool",
                                 os.path.join(self.where, spool), *flags, self.ingester.durable,
                                 stdin=subprocess.DEVNULL, stderr=log, env=oklog.environment(env))
        oklog.until(lambda: os.path.exists(at) or process.poll() is not None, "the forwarder's address")
        self.assertIsNone(process.poll(), self.log())
        with open(at) as f:
            return process, json.load(f)["api"]

    def forwarder(self, *flags, **how):
        return self.start_forwarder("-kafka", self.broker.address, *SOON, *flags, **how)

    def log(self):
        with open(os.path.join(self.where, "forward.log"), errors="replace") as f:
            return f.read()

    def inputs(self, api):
        done = subprocess.run(["curl", "-s", f"http://{api}/-/status"], capture_output=True, timeout=oklog.PATIENCE)
        return json.loads(done.stdout)["inputs"]

    def count(self):
        return int(self.ingester.query("-c", "-from", "1h").stdout or 0)

    def wait_for_records(self, count, patience=oklog.PATIENCE):
        try:
            oklog.until(lambda: self.count() >= count, f"{count} records", patience)
        except AssertionError as e:
            raise AssertionError(f"{e}, there are {self.count()}\n{self.log()[-3000:]}") from None
        return [json.loads(r) for r in self.ingester.query("-from", "1h", "-o", "json").stdout.splitlines()]

    def assert_all_are_there(self, bodies, patience=oklog.PATIENCE):
        """Checks that each message is stored exactly as many times as it was sent."""
        found = collections.Counter(r["line"].encode() for r in self.wait_for_records(len(bodies), patience))
        sent = collections.Counter(bodies)
        self.assertEqual(list((sent - found).items())[:5], [], "lost")
        self.assertEqual(list((found - sent).items())[:5], [], "doubled")


class KafkaTest(KafkaCase):
    def test_messages_are_stored_with_their_content_and_timestamps(self):
        self.broker.make_topic("orders")
        self.broker.make_topic("web-1")
        self.broker.make_topic("other")
        self.broker.kcat("orders", [b"one", "käse".encode()])
        self.broker.kcat("other", [b"nobody asked for this"])
        earlier = int(time.time() * 1000) - 600_123
        self.broker.send("orders", {"value": b"dated", "ms": earlier}, None, b"", b"Traceback:\n  line 1\n",
                         {"value": b"failed", "key": b"k 1", "headers": [("trace", b"4bf9"), ("none", None)]})
        self.broker.send("web-1", b"\x00\xff\x01", b"x" * (1 << 20))
        self.forwarder("-kafka.topic=orders", "-kafka.topic=^web-.*", "-kafka.key=field", "-kafka.partition",
                       "-topic=shop")
        records = self.wait_for_records(8)
        lines = [r["line"] for r in records if r["labels"]["source"] == "orders"]
        self.assertEqual(lines, ["dated", "one", "käse", "", "Traceback:\n  line 1",
                                 'failed key="k 1" trace=4bf9 none=""'])
        when = datetime.datetime.fromisoformat(records[0]["time"].replace("Z", "+00:00"))
        self.assertEqual(round(when.timestamp() * 1000), earlier)
        for r in records:
            self.assertEqual((r["topic"], r["labels"]["partition"]), ("shop", "0"))
            self.assertNotIn("host", r["labels"])  # The forwarder's host is not the producer's, so no label is set.
        self.assertEqual(self.ingester.lines("-from", "1h", "-where", "source=web-1"),
                         b"\x00\xff\x01\n" + b"x" * (1 << 20) + b"\n")

    def test_the_command_in_the_manual_works(self):
        for topic in ("orders", "web-1"):
            self.broker.make_topic(topic)
            self.broker.kcat(topic, [topic.encode()])
        shown = {"k1:9092,k2:9092": self.broker.address}
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            self.popen(*documented.agent("-kafka", self.where, self.ingester.durable, shown), stderr=log)
        self.assertEqual(sorted(r["line"] for r in self.wait_for_records(2)), ["orders", "web-1"])

    def test_offsets_of_saved_messages_are_committed_so_that_no_other_forwarder_rereads_them(self):
        self.broker.make_topic("orders")
        self.broker.kcat("orders", [b"one", b"two"])
        process, _ = self.forwarder("-kafka.topic=orders")
        self.wait_for_records(2)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())
        self.broker.kcat("orders", [b"three"])
        _, api = self.forwarder("-kafka.topic=orders", spool="another")
        self.wait_for_records(3)
        self.assertEqual([(i["name"], i["lines"], i["behind"]) for i in self.inputs(api)],
                         [(f"kafka {self.broker.address}/orders", 1, 0)])

    def test_a_new_consumer_group_can_start_at_the_end_of_the_topic(self):
        self.broker.make_topic("orders")
        self.broker.kcat("orders", [b"before"])
        self.forwarder("-kafka.topic=orders", "-kafka.start=latest", "-kafka.group=new")
        oklog.until(lambda: "reading from Kafka" in self.log(), "a partition")

        def sent_one_is_there():
            self.broker.kcat("orders", [b"after"])
            return self.count() > 0
        oklog.until(sent_one_is_there, "a new message")
        self.assertEqual({r["line"] for r in self.wait_for_records(1)}, {"after"})

    def test_a_forwarder_that_started_at_the_latest_offset_skips_no_new_messages_in_an_idle_partition_after_a_restart(self):
        self.broker.make_topic("pay", 3)
        self.broker.kcat("pay", [b"before"], "-p", "2")
        flags = ("-kafka.topic=^pay.*", "-kafka.start=latest", "-kafka.set=topic.metadata.refresh.interval.ms=500")
        process, _ = self.forwarder(*flags)
        oklog.until(lambda: "reading from Kafka" in self.log(), "partitions")
        self.broker.kcat("pay", [b"live"], "-p", "0")
        self.wait_for_records(1)
        process.kill()
        process.wait()
        self.broker.make_topic("pay-new")
        for partition in range(3):
            self.broker.kcat("pay", [b"away %d" % partition], "-p", str(partition))
        self.broker.kcat("pay-new", [b"first of a new topic"])
        self.forwarder(*flags)
        self.assert_all_are_there([b"live", b"away 0", b"away 1", b"away 2", b"first of a new topic"])

    def test_messages_that_kafka_deleted_before_they_were_read_are_reported(self):
        self.broker.make_topic("large")
        self.broker.kcat("large", [b"one"])
        process, _ = self.forwarder("-kafka.topic=large")
        self.wait_for_records(1)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())
        # Send more data than the mock keeps per partition.
        self.broker.send("large", *(b"%d" % i + os.urandom(500_000).hex().encode() for i in range(8)))
        _, api = self.forwarder("-kafka.topic=large")
        oklog.until(lambda: "kind=broker_deleted" in self.log(), "a warning")
        missing = int(re.search(r"could not read (\d+) lines? from kafka .*: Kafka deleted offsets 1 to ", self.log())[1])
        self.assertEqual(len(self.wait_for_records(9 - missing)), 9 - missing)
        self.assertEqual(self.inputs(api)[0]["dropped"], missing)

    def test_a_batch_that_cannot_be_decoded_is_reported_and_not_skipped(self):
        self.broker.make_topic("orders")
        self.broker.send("orders", b"one")
        self.broker.end_transaction("orders")  # The mock writes this batch with a wrong checksum.
        self.broker.send("orders", b"two")
        _, api = self.forwarder("-kafka.topic=orders", "-kafka.set", "check.crcs=true")
        self.wait_for_records(1)
        oklog.until(lambda: "CRC" in self.inputs(api)[0].get("error", ""), "the error")
        self.assertEqual(self.count(), 1)

    def test_a_kafka_transaction_commit_marker_does_not_count_as_an_unread_message(self):
        self.broker.make_topic("orders")
        self.broker.kcat("orders", [b"one"])
        self.broker.end_transaction("orders")
        _, api = self.forwarder("-kafka.topic=orders")
        self.wait_for_records(1)
        self.broker.kcat("orders", [b"two"])
        self.broker.end_transaction("orders")
        self.wait_for_records(2)
        looked = time.monotonic() + 6  # The forwarder measures its lag every 5 s.
        oklog.until(lambda: time.monotonic() > looked, "a look at what waits")
        self.assertEqual(self.inputs(api)[0]["behind"], 0)

    def test_two_forwarders_divide_the_kafka_partitions_between_them(self):
        self.broker.make_topic("shared", PARTITIONS)
        bodies = []

        def send(count):
            bodies.extend(body(len(bodies) + i) for i in range(count))
            self.broker.kcat("shared", bodies[-count:])

        def reads(api):
            send(100)
            return sum(i["lines"] for i in self.inputs(api)) > 0
        first, api = self.forwarder("-kafka.topic=shared", spool="first")
        oklog.until(lambda: reads(api), "lines of the first")
        second, api = self.forwarder("-kafka.topic=shared", spool="second")
        oklog.until(lambda: reads(api), "lines of the second")
        first.kill()
        send(5000)
        _, api = self.forwarder("-kafka.topic=shared", spool="third")
        oklog.until(lambda: reads(api), "lines of the third")
        second.send_signal(signal.SIGTERM)
        send(5000)
        self.assert_all_are_there(bodies)

    def test_the_status_reports_an_error_while_the_broker_is_down(self):
        self.broker.make_topic("orders")
        self.broker.kcat("orders", [b"one"])
        agent, api = self.forwarder("-kafka.topic=orders")
        self.wait_for_records(1)
        self.broker.down()
        oklog.until(lambda: "error" in self.inputs(api)[0], "an error in the status")
        self.broker.up()
        self.broker.kcat("orders", [b"two"])
        self.wait_for_records(2)
        oklog.until(lambda: "error" not in self.inputs(api)[0], "a status without it")
        agent.terminate()  # A background thread writes the log, so it is complete only after the agent exits.
        agent.wait(oklog.PATIENCE)
        self.assertIn("cannot read from Kafka", self.log())
        self.assertRegex(self.log(), 'level=warning msg="librdkafka reported a warning" .*Connection refused')

    def test_the_error_for_an_invalid_topic_pattern_names_the_pattern(self):
        self.forwarder("-kafka.topic=^web-(.*")
        oklog.until(lambda: "cannot subscribe" in self.log(), "an error in the log")
        self.assertRegex(self.log(), r"cannot subscribe to the Kafka topics .*\^web-\(\.\*.* regular expression")

    def test_messages_wait_in_kafka_while_the_ingester_is_down(self):
        self.broker.make_topic("many", 8)
        self.broker.kcat("many", [b"first"])
        # Kafka removes a consumer from its group if it does not poll within max.poll.interval.ms.
        _, api = self.forwarder("-kafka.topic=many", "-spool.size=1048576", "-kafka.set=max.poll.interval.ms=5000")
        self.wait_for_records(1)
        self.ingester.kill()
        # This is more data than the forwarder can buffer in its spool and in memory.
        bodies = [os.urandom(2000).hex().encode() for _ in range(4500)]
        for partition in range(8):
            self.broker.kcat("many", bodies[partition::8], "-p", str(partition))
        oklog.until(lambda: self.inputs(api)[0]["behind"] > 0, "a forwarder that has paused")
        self.ingester.start()
        self.assert_all_are_there([b"first", *bodies])
        self.assertNotIn("poll interval", self.log())

    def test_kafka_inputs_can_be_defined_in_the_config_file(self):
        self.broker.make_topic("a")
        self.broker.make_topic("b")
        self.broker.kcat("a", [b"of a"])
        self.broker.kcat("b", [b"of b"])
        settings = self.private_file("kafka.conf", "# for both\nsession.timeout.ms=4000\n")
        config = self.private_file("agent.yaml", json.dumps({"inputs": [
            {"kafka": self.broker.address, "topics": "a", "topic": "shop", "settings": settings},
            {"kafka": [self.broker.address], "topics": ["^b$"], "group": "else", "labels": {"env": "prod"}}]}))
        self.start_forwarder("-config", config)
        found = {r["line"]: (r["topic"], r["labels"]) for r in self.wait_for_records(2)}
        self.assertEqual(found, {"of a": ("shop", {"source": "a"}), "of b": ("default", {"env": "prod", "source": "b"})})

    def test_the_kafka_password_does_not_appear_in_the_log_or_the_status_or_the_proc_filesystem(self):
        login = ("-kafka.set=security.protocol=SASL_PLAINTEXT", "-kafka.set=sasl.mechanisms=PLAIN",
                 "-kafka.set=sasl.username=me", "-kafka.topic=orders")
        for flags, env in ((("-kafka.set=sasl.password=" + PASSWORD,), {}), ((), {"OKLOG_KAFKA_PASSWORD": PASSWORD})):
            process, api = self.forwarder(*login, *flags, env=env)
            oklog.until(lambda at=api: "error" in self.inputs(at)[0], "a broker that knows no passwords")
            seen = [self.log(), oklog.run("status", "-agent", api).stdout.decode()]
            for name in ("cmdline", "environ"):
                with open(f"/proc/{process.pid}/{name}", "rb") as f:
                    seen.append(f.read().decode(errors="replace"))
            for text in seen:
                self.assertNotIn(PASSWORD, text)
            process.kill()
            process.wait()

    def test_invalid_flags_are_rejected_with_a_reason(self):
        for flags, said in ((["-kafka=k"], b"-kafka.topic"), (["-kafka.topic=a"], b"broker"),
                            (["-kafka=k", "-kafka.topic=a", "-kafka.set=no.such=1"], b"no.such"),
                            (["-kafka=k", "-kafka.topic=a", "-kafka.start=now"], b"auto.offset.reset"),
                            (["-kafka=k", "-kafka.topic=a", "-kafka.set=enable.auto.commit=false"], b"commits offsets itself"),
                            (["-kafka=k", "-kafka.topic=a", "-kafka.key=yes"], b"none, field or label"),
                            (["-kafka=k", "-kafka.topic=a", "-kafka.settings=/nowhere"], b"/nowhere")):
            done = oklog.run("forward", *flags, "localhost:1")
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(said, done.stderr)


if __name__ == "__main__":
    unittest.main()
