"""Tests `oklog output run` with the outputs that preserve order, which are files, Kafka topics and other clusters."""
import fcntl
import glob
import gzip
import os
import signal
import subprocess
import time
import unittest
import urllib.request

import kafka_broker
import oklog

WRITTEN = "oklog_ingest_writer_records_written_total"


def numbered(name, count, start=0):
    return b"".join(b"%s %d %s\n" % (name.encode(), i, b"x" * 80) for i in range(start, start + count))


class Outputs(oklog.Case):
    def setUp(self):
        super().setUp()
        self.log_path = os.path.join(self.where, "transfer.log")

    def cluster(self, name, *flags):
        where = os.path.join(self.where, name)
        os.mkdir(where)
        return self.node(*oklog.QUICK, *flags, where=where).start()

    def transfer(self, of, to, *flags, state="state"):
        with open(self.log_path, "ab") as log:
            return self.popen("transfer", "-store", of.api, "-state", os.path.join(self.where, state), *flags, to, stderr=log)

    def log(self):
        with open(self.log_path, errors="replace") as f:
            return f.read()

    def until(self, condition, what):
        try:
            return oklog.until(condition, what)
        except AssertionError as e:
            raise AssertionError(f"{e}; the transfer says\n{self.log()}") from e

    def finish(self, transfer):
        transfer.send_signal(signal.SIGINT)
        self.assertEqual(transfer.wait(oklog.PATIENCE), 0, self.log())


class Files(Outputs):
    def unpacked(self, whole=True):
        """Returns the decompressed lines of all files. Pass `whole=False` if the last frame may still be
        incomplete."""
        paths = glob.glob(os.path.join(self.where, "backup", "*", "*.log.zst"))
        if not paths:
            return []
        return subprocess.run(["zstdcat", "-q", *sorted(paths)], check=whole, capture_output=True).stdout.splitlines()

    def test_a_compressed_file_stays_valid_and_complete_when_the_transfer_is_killed(self):
        n = self.cluster("a")
        to = f"file:{self.where}/backup/%Y-%m/%d.log.zst"
        for turn in range(4):
            t = self.transfer(n, to)
            n.forward(numbered("a", 5000, turn * 5000))
            time.sleep(0.3 * turn)  # Vary the point at which the transfer is killed, from its first line to its last sync.
            t.kill()
            t.wait()
        t = self.transfer(n, to)
        n.forward(numbered("a", 1, 20000))
        wanted = numbered("a", 20001).splitlines()
        oklog.until(lambda: set(self.unpacked(whole=False)) == set(wanted), "all lines in the files")
        self.finish(t)
        self.assertEqual(set(self.unpacked()), set(wanted))
        path = glob.glob(os.path.join(self.where, "backup", "*", "*.log.zst"))[0]
        found = oklog.run("query", "a 777 ", path)
        self.assertEqual(found.stdout.splitlines()[:1], [wanted[777]], found.stderr)
        self.assertEqual(os.listdir(os.path.dirname(path)), [os.path.basename(path)])  # No other file is left.

    def test_the_transfer_reports_a_locked_file_and_waits_for_it(self):
        n = self.cluster("a")
        n.forward(b"one\n")
        path = os.path.join(self.where, "all.log.gz")
        with open(path, "ab") as other:
            fcntl.flock(other, fcntl.LOCK_EX)
            t = self.transfer(n, "file:" + path, "-set", "format=json")
            self.until(lambda: "is being written by another output" in self.log(), "the reason")

        def there():
            try:
                with gzip.open(path) as f:
                    return f.read()
            except (OSError, EOFError):
                return b""
        self.until(there, "the line")
        self.finish(t)
        self.assertRegex(there(), rb'^\{"ulid":"\w{26}",.*"topic":"default",.*"line":"one"\}\n$')

    def test_the_transfer_exits_if_it_cannot_create_the_directory(self):
        n = self.cluster("a")
        n.forward(b"one\n")
        blocked = os.path.join(self.where, "backup")
        with open(blocked, "w", encoding="ascii"):
            pass
        done = oklog.run("transfer", "-store", n.api, "-state", "none", f"file:{blocked}/all.log")
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn(f"{blocked}: exists and is not a directory".encode(), done.stderr)
        self.assertIn(b"oklog output run: stopped retrying because", done.stderr)


@unittest.skipUnless(kafka_broker.there(), "there is no librdkafka: scripts/install-dependencies test")
class Expiry(Outputs):
    def test_a_transfer_reports_once_that_lines_expired_before_it_could_send_them(self):
        n = self.cluster("a")
        lines = "".join('{"ts":%d}\n' % (time.time() - hours * 3600) for hours in (10, 1))
        urllib.request.urlopen(f"http://{n.api}/ingest/lines", lines.encode(), oklog.PATIENCE).close()
        oklog.until(n.queue_is_empty, "the lines to be stored")
        flags = ("-name", "copy", "-from", "1d", "-to", "now")
        stuck = self.transfer(n, f"http://127.0.0.1:{oklog.free_port()}/", *flags)
        self.until(lambda: "cannot send lines" in self.log(), "the first attempt")
        self.finish(stuck)
        n.stop()
        n.flags += ["-store.segment-retain", "3h"]
        n.start()
        oklog.until(lambda: n.metric("oklog_store_segments") == 1, "the old line to expire")
        copy = os.path.join(self.where, "copy.log")
        for code in (3, 0):
            self.assertEqual(self.transfer(n, "file:" + copy, *flags).wait(oklog.PATIENCE), code, self.log())
            self.assertEqual(self.log().count("may have missed lines from"), 1, self.log())
        with open(copy) as f:
            self.assertEqual(len(f.readlines()), 1)


class Kafka(Outputs):
    def setUp(self):
        super().setUp()
        self.broker = kafka_broker.Broker()
        self.addCleanup(self.broker.stop)
        self.broker.make_topic("logs", 3)

    def messages(self, form):
        done = subprocess.run(["kcat", "-C", "-b", self.broker.address, "-t", "logs", "-o", "beginning", "-e", "-q", "-f", form],
                              check=True, timeout=oklog.PATIENCE, capture_output=True)
        return done.stdout.splitlines()

    def test_lines_are_sent_to_kafka_across_an_outage_and_can_be_read_back(self):
        a = self.cluster("a")
        b = self.cluster("b", "-ingest.durable", oklog.free_address())
        a.forward(numbered("a", 3000), "-label", "env=prod")
        t = self.transfer(a, f"kafka://{self.broker.address}/logs", "-set", "message.timeout.ms=3000")
        oklog.until(lambda: len(self.messages("%k\n")) >= 3000, "the messages")
        self.broker.down()
        a.forward(numbered("a", 100, 3000), "-label", "env=prod")
        oklog.until(lambda: "refused" in self.log(), "the reason")
        self.broker.up()
        oklog.until(lambda: len(set(self.messages("%k\n"))) >= 3100, "the messages that waited")
        self.finish(t)
        self.assertEqual(len(self.messages("%k\n")), 3100)
        key, time_ms, headers, value = self.messages("%k|%T|%h|%s\n")[0].split(b"|")
        self.assertIn(b"ulid=" + key, headers)
        self.assertIn(b"topic=default", headers)
        self.assertIn(b"env=prod", headers)
        self.assertAlmostEqual(int(time_ms) / 1000, time.time(), delta=oklog.PATIENCE * 3)
        self.assertTrue(value.startswith(b"a "))
        # The two streams may be in different Kafka partitions, so the order is checked within each stream.
        numbers = [int(line.split()[1]) for line in self.messages("%s\n")]
        for stream in ([n for n in numbers if n < 3000], [n for n in numbers if n >= 3000]):
            self.assertEqual(stream, sorted(stream))
        back = self.popen("forward", "-kafka", self.broker.address, "-kafka.topic", "logs", "-spool",
                          os.path.join(self.where, "spool"), b.durable, stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        oklog.until(lambda: b.lines("-from", "1h", "-c", "-q", "env=prod") == b"3100\n", "the lines that came back")
        back.kill()

    def test_a_batch_that_kafka_rejects_is_resent_in_smaller_batches(self):
        a = self.cluster("a")
        a.forward(numbered("a", 500))
        self.broker.refuse(kafka_broker.PRODUCE, kafka_broker.MSG_SIZE_TOO_LARGE)
        done = oklog.run("transfer", "-store", a.api, "-state", "none", "-from", "1h", "-to", "now",
                         f"kafka://{self.broker.address}/logs")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(len(set(self.messages("%k\n"))), 500, done.stderr)
        self.assertNotIn(b"permanently rejected some lines", done.stderr)

    def test_the_error_points_to_the_security_protocol_if_the_broker_does_not_use_tls(self):
        n = self.cluster("a")
        n.forward(b"one\n")
        settings = ("-set", "security.protocol=SSL", "-set", "message.timeout.ms=2000")
        self.transfer(n, f"kafka://{self.broker.address}/logs", *settings)
        self.until(lambda: "cannot send lines" in self.log(), "an error")
        # On a busy machine, the timeout can expire before the first connection has failed.
        self.assertRegex(self.log(), "security.protocol|SSL handshake|no broker responded in time")

    def test_each_topic_can_go_to_its_own_kafka_topic(self):
        a = self.cluster("a")
        for topic in ("web", "shop"):
            self.broker.make_topic("log-" + topic)
            a.forward(b"of %s\n" % topic.encode(), "-topic", topic)
        done = oklog.run("transfer", "-store", a.api, "-state", "none", "-from", "1h", "-to", "now",
                         f"kafka://{self.broker.address}/log-{{topic}}")
        self.assertEqual(done.returncode, 0, done.stderr)
        for topic in ("web", "shop"):
            self.assertEqual(self.broker.lines("log-" + topic), [b"of " + topic.encode()])

    def test_an_agent_can_write_directly_to_kafka(self):
        path = os.path.join(self.where, "app.log")
        sent = numbered("app", 3000).splitlines()

        def write(first, last):
            with open(path, "ab") as f:
                f.write(b"".join(line + b"\n" for line in sent[first:last]))

        def agent():
            with open(self.log_path, "ab") as log:
                return self.popen("forward", "-file", path, "-spool", os.path.join(self.where, "spool"), "-set",
                                  "message.timeout.ms=3000", f"kafka://{self.broker.address}/logs", stderr=log)

        def there(count):
            self.until(lambda: len(set(self.messages("%s\n"))) >= count, f"{count} messages")
        write(0, 1000)
        first = agent()
        there(1000)
        self.broker.down()
        write(1000, 2000)
        self.until(lambda: "cannot send lines to the destination" in self.log(), "the reason")
        first.kill()
        first.wait()
        self.broker.up()
        second = agent()
        there(2000)
        write(2000, 3000)
        there(3000)
        self.assertEqual(sorted(set(self.messages("%s\n"))), sorted(sent))
        self.finish(second)
        once = oklog.run("forward", f"kafka://{self.broker.address}/logs", stdin=b"of a pipe\n")
        self.assertEqual(once.returncode, 0, once.stderr)
        self.assertIn(b"of a pipe", self.messages("%s\n"))


class Clusters(Outputs):
    def count(self, of):
        return int(of.lines("-from", "1h", "-c", "-q", ""))

    def test_two_clusters_that_forward_to_each_other_do_not_send_the_same_lines_back_and_forth(self):
        a, b = self.cluster("a"), self.cluster("b")
        a.forward(numbered("a", 2000), "-label", "env=prod")
        there = self.transfer(a, "tcp://" + b.durable, state="there")
        back = self.transfer(b, "tcp://" + a.fast, state="back")
        b.forward(numbered("b", 2000))
        for n in (a, b):
            oklog.until(lambda n=n: self.count(n) == 4000, "all lines at both")
        a.forward(numbered("a", 100, 2000), "-label", "env=prod")
        oklog.until(lambda: self.count(b) == 4100, "a line of now")

        def rests():
            before = [n.metric(WRITTEN) for n in (a, b)]
            time.sleep(3)  # Wait long enough for both transfers to notice any new lines.
            return before == [n.metric(WRITTEN) for n in (a, b)]
        oklog.until(rests, "rest")
        self.finish(there)
        self.finish(back)
        # Each record is sent at most once in each direction.
        self.assertLessEqual(a.metric(WRITTEN), 2 * 4100)
        self.assertLessEqual(b.metric(WRITTEN), 2 * 4100)
        fields = ("-from", "1h", "-o", "json")
        self.assertEqual(a.lines(*fields), b.lines(*fields))  # This also compares IDs, topics and labels.
        self.assertEqual(b.lines("-from", "1h", "-c", "-where", "env=prod"), b"2100\n")

    def test_a_destination_cluster_with_access_control_requires_its_own_token_over_tls(self):
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "localhost").returncode, 0)
        access = self.private_file("access")
        token = self.private_file("token", self.make_token(access, "sender", "-may", "write"))
        a = self.cluster("a")
        b = self.cluster("b", "-access", access, *(f"-tls.{x}={certs}/{y}" for x, y in (
            ("cert", "localhost.crt"), ("key", "localhost.key"), ("ca", "ca.crt"))))
        a.forward(b"one\n")
        to = "tls://localhost:" + b.durable.rsplit(":", 1)[1]
        without = oklog.run("transfer", "-store", a.api, "-state", "none", "-to", "now", "-set", f"ca.file={certs}/ca.crt", to)
        self.assertEqual(without.returncode, 2)
        self.assertIn(b"token.file", without.stderr)
        done = oklog.run("transfer", "-store", a.api, "-state", "none", "-to", "now", "-set", f"ca.file={certs}/ca.crt",
                         "-set", "token.file=" + token, to)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"transferred 1 line", done.stderr)

    def test_the_error_explains_that_the_destination_port_is_not_an_ingest_port(self):
        a = self.cluster("a")
        a.forward(b"one\n")
        t = self.transfer(a, "tcp://" + a.api)
        oklog.until(lambda: a.api in self.log() and "HTTP" in self.log(), "the reason")
        t.kill()


if __name__ == "__main__":
    unittest.main()
