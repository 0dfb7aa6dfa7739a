"""Tests that each of 50,000 Kafka messages is stored once while the broker, forwarder and ingester are killed in
turn."""
import itertools
import subprocess
import threading
import unittest

import oklog
from brokers import kafka_test

MESSAGES = 50_000
BATCH = 1000  # The number of messages that are sent at once.
AHEAD = 5000


class Publisher(threading.Thread):
    """Publishes messages continuously, but never gets far ahead of the number of stored lines."""

    def __init__(self, case, topic, bodies):
        super().__init__(daemon=True)
        self.case = case
        self.topic = topic
        self.bodies = bodies
        self.sent = 0
        self.failed = None

    def run(self):
        try:
            for first in range(0, len(self.bodies), BATCH):
                oklog.until(lambda least=first - AHEAD: self.case.count() >= least, "records")
                self.case.broker.kcat(self.topic, self.bodies[first:first + BATCH])
                self.sent = first + BATCH
        except (AssertionError, subprocess.SubprocessError) as e:
            self.failed = e


class KafkaKillTest(kafka_test.KafkaCase):
    def restart_broker(self):
        self.broker.down()
        oklog.until(lambda: "error" in self.inputs(self.api)[0], "a forwarder that misses the broker")
        self.broker.up()

    def restart_forwarder(self):
        self.process.kill()
        self.process.wait()
        self.process, self.api = self.forwarder("-kafka.topic=numbers")

    def restart_ingester(self):
        self.ingester.kill()
        self.ingester.start()

    def test_no_message_is_lost_or_duplicated_when_any_process_is_killed(self):
        self.broker.make_topic("numbers", kafka_test.PARTITIONS)
        bodies = [kafka_test.body(i) for i in range(MESSAGES)]
        self.process, self.api = self.forwarder("-kafka.topic=numbers")
        publisher = Publisher(self, "numbers", bodies)
        publisher.start()
        turns = itertools.cycle((self.restart_forwarder, self.restart_ingester, self.restart_broker))
        for turn, restart in zip(range(9), turns):
            due = (turn + 1) * MESSAGES // 10
            oklog.until(lambda least=due: publisher.failed or publisher.sent >= least, f"{due} messages")
            self.assertIsNone(publisher.failed, self.log()[-3000:])
            restart()
        publisher.join()
        self.assertIsNone(publisher.failed, self.log()[-3000:])
        held = self.broker.lines("numbers")
        self.assertEqual(set(held), set(bodies))
        self.assert_all_are_there(held)


if __name__ == "__main__":
    unittest.main()
