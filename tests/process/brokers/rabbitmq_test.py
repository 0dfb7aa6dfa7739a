"""Tests `oklog forward -mq` with a real RabbitMQ server. Each message must become exactly one record, even if a
process is killed."""
import gzip
import json
import os
import shutil
import signal
import subprocess
import tempfile
import unittest
import zlib

import documented
import oklog
import rabbitmq

PASSWORD = "s@f/e-word"
ENCODED = "s%40f%2Fe-word"


def make_certificates(where):
    """Creates a CA and uses it to sign a certificate for localhost."""
    def openssl(*args):
        subprocess.run(["openssl", *args], cwd=where, check=True, capture_output=True)
    new_key = ("-newkey", "rsa:2048", "-nodes")
    openssl("req", "-x509", *new_key, "-keyout", "ca.key", "-out", "ca.pem", "-subj", "/CN=test authority")
    openssl("req", *new_key, "-keyout", "server.key", "-out", "server.csr", "-subj", "/CN=localhost")
    with open(os.path.join(where, "names"), "w") as f:
        f.write("subjectAltName=DNS:localhost\n")
    openssl("x509", "-req", "-in", "server.csr", "-CA", "ca.pem", "-CAkey", "ca.key", "-CAcreateserial", "-out",
            "server.pem", "-extfile", "names")


class RabbitCase(oklog.Case):
    """Starts one broker, with a test user, that all tests in the class share."""

    @classmethod
    def setUpClass(cls):
        if not os.path.exists(rabbitmq.SERVER):
            raise unittest.SkipTest("there is no RabbitMQ server: scripts/install-dependencies test")
        cls.folder = tempfile.mkdtemp(prefix="oklog-rabbitmq.")
        cls.addClassCleanup(shutil.rmtree, cls.folder, ignore_errors=True)
        make_certificates(cls.folder)
        cls.tls_port = oklog.free_port()
        config = (f"listeners.ssl.1 = 127.0.0.1:{cls.tls_port}\nssl_options.cacertfile = {cls.folder}/ca.pem\n"
                  f"ssl_options.certfile = {cls.folder}/server.pem\nssl_options.keyfile = {cls.folder}/server.key\n")
        cls.broker = rabbitmq.Broker(os.path.join(cls.folder, "broker"), "me", PASSWORD, config)
        cls.addClassCleanup(cls.broker.stop)
        cls.broker.start()

    def setUp(self):
        super().setUp()
        self.ingester = self.node(*oklog.QUICK).start()
        self.starts = 0

    def url(self, scheme="amqp", host="127.0.0.1", query="?heartbeat=15"):
        port = self.tls_port if scheme == "amqps" else self.broker.port
        return f"{scheme}://me:{ENCODED}@{host}:{port}/{query}"

    def forwarder(self, queue, *flags, **how):
        """Starts a forwarder, and returns its process and its API address."""
        self.starts += 1
        at = os.path.join(self.where, f"forward{self.starts}.json")
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            process = self.popen("forward", "-api", "127.0.0.1:0", "-addr.file", at, "-spool",
                                 os.path.join(self.where, "spool"), "-mq.queue", queue, *flags, self.ingester.durable,
                                 stdin=subprocess.DEVNULL, stderr=log, **how)
        oklog.until(lambda: os.path.exists(at) or process.poll() is not None, "the forwarder's address")
        self.assertIsNone(process.poll(), self.log())
        with open(at) as f:
            return process, json.load(f)["api"]

    def log(self):
        with open(os.path.join(self.where, "forward.log"), errors="replace") as f:
            return f.read()

    def behind(self, api):
        """Returns the number of undelivered messages in the queue, as reported by the forwarder."""
        return json.loads(oklog.run("status", "-agent", api, "-json").stdout)["inputs"][0]["behind"]

    def records(self, *flags):
        found = self.ingester.query("-from", "1h", "-o", "json", *flags)
        return [json.loads(line) for line in found.stdout.splitlines()]

    def wait_for_records(self, count):
        def there():
            return int(self.ingester.query("-c", "-from", "1h").stdout or 0) >= count
        try:
            oklog.until(there, f"{count} records")
        except AssertionError as e:
            raise AssertionError(f"{e}\n{self.log()[-3000:]}") from None
        return self.records()

    def publish(self, queue, bodies, **declared):
        client = self.broker.connect()
        client.declare(queue, **declared)
        for body in bodies:
            client.publish(queue, body)
            client.wait_confirmed(1000)
        client.wait_confirmed()
        client.close()

    def waiting(self, queue):
        client = self.broker.connect()
        try:
            return client.declare(queue)
        finally:
            client.close()


class RabbitTest(RabbitCase):
    def test_the_prefix_is_added_to_each_message(self):
        self.publish("prefixed", [b"paid", b"two\nlines"])
        self.forwarder("prefixed", "-mq", self.url(), "-prefix=FREEGO_WORK", "-prefix-format", "[%s ]")
        self.assertEqual([r["line"] for r in self.wait_for_records(2)], ["[FREEGO_WORK ] paid", "[FREEGO_WORK ] two\nlines"])

    def test_each_message_is_one_record_and_the_password_is_never_exposed(self):
        self.publish("orders", [b"one", b"two\n", b"Traceback:\n  line 1\n  line 2\n", "käse".encode()])
        process, api = self.forwarder("orders", "-mq=" + self.url())
        texts = sorted(r["line"] for r in self.wait_for_records(4))
        self.assertEqual(texts, ["Traceback:\n  line 1\n  line 2", "käse", "one", "two"])
        seen = [self.log(), oklog.run("status", "-agent", api).stdout.decode()]
        for name in ("cmdline", "environ"):
            with open(f"/proc/{process.pid}/{name}", "rb") as f:
                seen.append(f.read().decode(errors="replace"))
        for text in seen:
            self.assertNotIn(PASSWORD, text)
            self.assertNotIn(ENCODED, text)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())
        self.assertEqual(self.waiting("orders"), 0)

    def test_reading_continues_after_the_queue_is_deleted_and_created_again(self):
        self.publish("recreated", [b"before"])
        self.forwarder("recreated", "-mq", self.url())
        self.wait_for_records(1)
        client = self.broker.connect()
        self.addCleanup(client.close)
        client.delete("recreated")
        client.declare("recreated")
        self.publish("recreated", [b"after"])
        self.assertEqual([r["line"] for r in self.wait_for_records(2)], ["before", "after"])

    def test_the_command_in_the_manual_works(self):
        shown = {"user:password@rabbit1:5672/vhost": f"me:{ENCODED}@127.0.0.1:{self.broker.port}/"}
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            self.popen(*documented.agent("-mq=", self.where, self.ingester.durable, shown), stderr=log)
        self.publish("orders", [b"one"])
        self.assertEqual([r["labels"]["source"] for r in self.wait_for_records(1)], ["orders"])

    def test_a_killed_forwarder_neither_loses_nor_duplicates_messages(self):
        bodies = [b"message %d" % i for i in range(20000)]
        self.publish("killed", bodies)
        for least in (1000, 5000, 12000):
            process, _ = self.forwarder("killed", "-mq=" + self.url())
            self.wait_for_records(least)
            process.kill()
            process.wait()
        self.forwarder("killed", env=oklog.environment({"OKLOG_MQ": self.url()}))
        self.wait_for_records(len(bodies))
        oklog.until(lambda: self.waiting("killed") == 0, "an empty queue")
        self.assertEqual(sorted(r["line"].encode() for r in self.records()), sorted(bodies))

    def test_an_oversized_message_goes_to_the_dead_letter_queue(self):
        dead = {"dead_letters_to": "dead"}
        self.publish("dead", [])
        self.publish("large", [b"before", b"x" * (17 << 20), b"after"], **dead)
        self.forwarder("large", "-mq=" + self.url(), "-mq.declare=false")
        self.assertEqual(sorted(r["line"] for r in self.wait_for_records(2)), ["after", "before"])
        oklog.until(lambda: self.waiting("dead") == 1, "a dead letter")
        self.assertIn("rejected", self.log())

    def test_reading_a_stream_resumes_at_the_saved_offset(self):
        sent = [b"message %d" % i for i in range(6)]
        kind = {"queue_type": "stream"}
        self.publish("stream", sent[:1], **kind)
        process, _ = self.forwarder("stream", "-mq=" + self.url())
        self.publish("stream", sent[1:3], **kind)
        self.wait_for_records(3)
        process.kill()
        process.wait()
        self.publish("stream", sent[3:5], **kind)
        self.forwarder("stream", "-mq=" + self.url())
        self.wait_for_records(5)
        self.publish("stream", sent[5:], **kind)
        self.assertEqual(sorted(r["line"].encode() for r in self.wait_for_records(6)), sent)

    def test_messages_stay_in_their_queue_while_no_node_is_reachable(self):
        bodies = [b"message %d" % i for i in range(100)]
        self.publish("few", bodies, queue_type="quorum", delivery_limit=2)
        self.ingester.stop()
        self.ingester = self.node(*oklog.QUICK, "-ingest.durable", oklog.free_address()).start()
        self.ingester.kill()
        for _ in range(4):
            process, api = self.forwarder("few", "-mq=" + self.url())
            oklog.until(lambda at=api: self.behind(at) == 100, "messages that wait in the queue")
            process.kill()
            process.wait()
        self.ingester.start()
        self.forwarder("few", "-mq=" + self.url())
        self.assertEqual(sorted(r["line"].encode() for r in self.wait_for_records(100)), sorted(bodies))

    def test_messages_that_are_requeued_too_often_cause_a_warning(self):
        self.publish("often", [b"one"], queue_type="quorum", delivery_limit=20)
        for _ in range(11):
            client = self.broker.connect()
            client.take("often")
            client.close()
        self.forwarder("often", "-mq=" + self.url())
        self.wait_for_records(1)
        self.assertRegex(self.log(), r"have been requeued many times.* x-delivery-count=1[01] ")

    def test_compressed_messages_are_decompressed(self):
        client = self.broker.connect()
        client.declare("packed")
        client.publish("packed", gzip.compress(b"of gzip"), "gzip")
        client.publish("packed", zlib.compress(b"of zlib"), "deflate")
        client.publish("packed", "käse".encode(), "utf-8")
        client.publish("packed", b"no gzip", "gzip")
        client.publish("packed", gzip.compress(b"with a colon"), "gzip:UTF-8")
        client.publish("packed", zlib.compress(b"with a comma"), "deflate, UTF-8")
        client.wait_confirmed()
        client.close()
        self.forwarder("packed", "-mq=" + self.url())
        self.assertEqual(sorted(r["line"] for r in self.wait_for_records(6)),
                         ["käse", "no gzip", "of gzip", "of zlib", "with a colon", "with a comma"])
        self.assertIn("could not decompress 1 line from queue packed", self.log())

    def test_messages_that_a_broker_redelivers_after_a_crash_are_stored_once(self):
        bodies = [b"message %d" % i for i in range(20000)]
        self.publish("crash", bodies)
        self.forwarder("crash", "-mq=" + self.url())
        self.wait_for_records(2000)
        self.broker.kill()
        self.broker.start()
        self.wait_for_records(len(bodies))
        oklog.until(lambda: self.waiting("crash") == 0, "an empty queue")
        self.assertEqual(sorted(r["line"].encode() for r in self.records()), sorted(bodies))

    def test_tls_verifies_the_brokers_certificate(self):
        self.publish("secret", [b"over TLS"])
        url_file = os.path.join(self.where, "url")
        with open(url_file, "w") as f:
            f.write(self.url("amqps", "localhost", "") + "\n")
        self.forwarder("secret", "-mq.url-file", url_file)
        oklog.until(lambda: "cannot read from RabbitMQ" in self.log(), "a broker that nobody vouches for")
        # The URL file is read again before each connection attempt.
        with open(url_file, "w") as f:
            f.write(self.url("amqps", "localhost", f"?cacertfile={self.folder}/ca.pem") + "\n")
        self.assertEqual([r["line"] for r in self.wait_for_records(1)], ["over TLS"])

    def test_invalid_flags_are_explained(self):
        for flags, said in ((["-mq=http://x"], b"amqp://"), (["-mq.queue=a"], b"-mq.url-file"),
                            (["-mq=amqp://h", "-mq.prefetch=0"], b"prefetch"),
                            (["-mq.url-file=/nowhere"], b"/nowhere")):
            done = oklog.run("forward", *flags, "localhost:1")
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(said, done.stderr)


if __name__ == "__main__":
    unittest.main()
