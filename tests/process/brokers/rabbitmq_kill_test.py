"""Sends 50,000 messages through RabbitMQ while the broker, the forwarder and the ingester are killed in turn, and
checks that no message is lost."""
import collections
import itertools
import threading
import time
import unittest

import oklog
from brokers import rabbitmq_test

MESSAGES = 50_000
BATCH = 250
QUEUE = "numbers"


def body(i):
    return b"message %05d %s" % (i, b"y" * 80)


class Publisher(threading.Thread):
    """Resends each message until the broker confirms it, and counts the attempts."""

    def __init__(self, broker):
        super().__init__(daemon=True)
        self.broker = broker
        self.sent = collections.Counter()
        self.confirmed = 0
        self.failed = None

    def run(self):
        client = None
        for first in range(0, MESSAGES, BATCH):
            end = time.monotonic() + 2 * rabbitmq_test.rabbitmq.STARTS_IN
            while True:
                try:
                    client = client or self.connect()
                    for i in range(first, first + BATCH):
                        self.sent[body(i)] += 1
                        client.publish(QUEUE, body(i))
                    client.wait_confirmed()
                    break
                except (OSError, EOFError) as e:
                    if client:
                        client.close()
                    client = None
                    if time.monotonic() > end:
                        self.failed = e
                        return
                    time.sleep(0.1)
            self.confirmed = first + BATCH
        client.close()

    def connect(self):
        client = self.broker.connect()
        client.declare(QUEUE)
        return client


class RabbitKillTest(rabbitmq_test.RabbitCase):
    def restart_broker(self):
        self.broker.kill()
        self.broker.start()

    def restart_forwarder(self):
        self.process.kill()
        self.process.wait()
        self.process, _ = self.forwarder(QUEUE, "-mq=" + self.url())

    def restart_ingester(self):
        self.ingester.kill()
        self.ingester.start()

    def test_no_rabbitmq_message_is_lost_when_processes_are_killed(self):
        # The ingester needs a fixed port, so that the forwarder can reconnect after a restart.
        self.ingester.stop()
        self.ingester = self.node(*oklog.QUICK, "-ingest.durable", oklog.free_address()).start()
        self.process, _ = self.forwarder(QUEUE, "-mq=" + self.url())
        publisher = Publisher(self.broker)
        publisher.start()
        turns = itertools.cycle((self.restart_forwarder, self.restart_ingester, self.restart_forwarder,
                                 self.restart_ingester, self.restart_broker))
        for turn, restart in zip(range(10), turns):
            due = (turn + 1) * MESSAGES // 11
            oklog.until(lambda: publisher.failed or publisher.confirmed >= due, f"{due} messages", 300)
            self.assertIsNone(publisher.failed)
            restart()
        publisher.join(300)
        self.assertEqual((publisher.failed, publisher.confirmed), (None, MESSAGES))
        oklog.until(lambda: self.waiting(QUEUE) == 0, "an empty queue", 300)
        self.wait_for_records(MESSAGES)
        found = collections.Counter(r["line"].encode() for r in self.records())
        missing = [b for b in publisher.sent if b not in found]
        self.assertEqual(missing[:5], [], f"{len(missing)} of {MESSAGES} are lost")
        # A message may be stored twice only if it was published twice, because the broker died before confirming it.
        self.assertEqual(list((found - publisher.sent).items())[:5], [])


if __name__ == "__main__":
    unittest.main()
