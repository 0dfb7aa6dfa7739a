"""Tests the Fluent Forward input with messages as Docker and Fluent Bit send them, and with unmodified Node.js and
Python loggers. Some tests kill the node while the clients are sending."""
import gzip
import json
import os
import re
import subprocess
import time
import unittest

import documented
import npm_clients
import oklog
from fluent_bytes import Acknowledged, EventTime, docker, pack

# Debian installs the fluent library only for this interpreter.
PYTHON = "/usr/bin/python3"
LIBRARY = "/usr/lib/python3/dist-packages/fluent"

Record = dict[str, object]


class FluentCase(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        # Use a fixed port, because clients reconnect to the same port after a restart.
        self.port = str(oklog.free_port())
        self.n = self.start()

    def start(self, *flags: str) -> oklog.Node:
        return self.node("-ingest.fluent", "tcp://localhost:" + self.port, *oklog.QUICK, *flags).start()

    def send(self, *messages: bytes) -> None:
        """Sends the messages without waiting for an acknowledgement, as Docker does."""
        with oklog.connect(self.n.addresses["fluent"]) as s:
            s.sendall(b"".join(messages))

    def records(self, count: int, *flags: str) -> list[Record]:
        def found() -> list[Record]:
            lines = self.n.lines("-from", "1h", "-o", "json", *flags).splitlines()
            return [json.loads(line) for line in lines] if len(lines) >= count else []
        return oklog.until(found, f"{count} records")

    def documented(self, name: str) -> str:
        return documented.settings(name, self.n.addresses["fluent"]).replace("24224", self.port)


class Messages(FluentCase):
    def test_lines_that_docker_has_split_are_reassembled_and_labelled_with_their_container(self) -> None:
        now = int(time.time()) - 60
        long = "x" * 16384
        parts = [docker(text, seconds=now, partial_message="true", partial_id="7d1e", partial_ordinal=str(i + 1),
                        partial_last=last, team="shop")
                 for i, (text, last) in enumerate([(long, "false"), (long, "false"), ("end", "true")])]
        self.send(docker(' {"tea": "green"}\t ', seconds=now, team="shop"), parts[0], docker("other", "/db", "stderr", now),
                  *parts[1:])
        self.records(3)
        self.assertEqual(self.n.lines("-from", "1h", "-where", "container=web"),
                         b' {"tea": "green"}\t \n' + long.encode() * 2 + b"end\n")
        one, = self.records(1, "-where", "stream=stderr")
        labels = one["labels"]
        assert isinstance(labels, dict)
        self.assertEqual((one["line"], labels["container"], labels["host"], labels["tag"]),
                         ("other", "db", "127.0.0.1", labels["container_id"][:12]))
        self.assertEqual(one["time"], time.strftime("%Y-%m-%dT%H:%M:%S.000Z", time.gmtime(now)))
        self.assertEqual(self.n.lines("-from", "1h", "-c", "-where", "team=shop"), b"2\n")

    def test_stdout_and_stderr_of_a_container_stay_in_order(self) -> None:
        with oklog.connect(self.n.addresses["fluent"]) as s:
            for i in range(6):
                s.sendall(docker(str(i), source=("stdout", "stderr")[i % 2], seconds=int(time.time())))
                self.records(i + 1)
        self.assertEqual(self.n.lines("-from", "1h"), b"0\n1\n2\n3\n4\n5\n")

    def test_all_message_formats_are_accepted(self) -> None:
        now = int(time.time()) - 60
        entries = [[EventTime(now, 123_456_789), {"log": "number 0\n", "stream": "stdout"}],
                   [[EventTime(now, 5_000_000), {}], {"message": "number 1", "status": 502}]]
        together = b"".join(map(pack, entries))
        packed = gzip.compress(pack(entries[0])) + gzip.compress(pack(entries[1]))  # Fluentd concatenates gzip members.
        self.send(pack(["forward", entries]), pack(["bin", together, {}]), pack(["gzip", packed, {"compressed": "gzip"}]),
                  b"\x92\xa4text\xda" + len(together).to_bytes(2, "big") + together)  # An old MessagePack str may hold any bytes.
        found = self.records(8)
        self.assertEqual({str(r["time"])[-5:] for r in found}, {".005Z", ".123Z"})
        for tag in ("forward", "text", "bin", "gzip"):
            self.assertEqual(self.n.lines("-from", "1h", "-where", "tag=" + tag, "number"), b"number 1 status=502\nnumber 0\n")

    def test_the_status_explains_why_no_lines_arrive(self) -> None:
        self.assertRegex(self.status(), rf"fluent :{self.port} \(no lines yet\)")
        with oklog.connect(self.n.addresses["fluent"]) as s:
            s.sendall(b"GET / HTTP/1.1\r\n\r\n")
            with self.assertRaises(ConnectionError):
                s.recv(1)
        self.assertRegex(self.status(), rf"fluent :{self.port} +127.0.0.1 +0 +never +1 \(last \d+s ago from 127.0.0.1: "
                                        r"not a Fluent Forward message")
        self.send(docker("tea"))
        self.records(1)
        self.assertRegex(self.status(), rf"fluent :{self.port} +127.0.0.1 +1 +\d+s ago +1 \(last ")
        self.n.forward(b"more tea\n")
        self.assertRegex(self.status(), r"oklog forward :\d+ +\S+ +1 +\d+s ago +0\b")

    def test_messages_in_json_are_stored_and_acknowledged_in_json(self) -> None:
        now = int(time.time()) - 60
        messages = [["go", now, {"message": 'a ]"é', "order": {"id": 100000}}, {}],
                    ["fluentd", [[now + 1, {"log": "b"}], [now + 2.5, {"log": "c" * 40_000}]], {"chunk": "7d1e"}]]
        with oklog.connect(self.n.addresses["fluent"]) as s:
            s.sendall("\n".join(map(json.dumps, messages)).encode() + b"\n")
            with s.makefile("rb") as response:
                self.assertEqual(response.read(14), b'{"ack":"7d1e"}')
        self.assertEqual([r["line"] for r in self.records(3)], ['a ]"é order.id=100000', "b", "c" * 40_000])
        self.send(b'["go",1,{"a":}]')
        oklog.until(lambda: "not valid JSON" in self.status(), "the reason in the status")

    def test_a_client_that_waits_for_a_handshake_is_reported_but_may_still_send(self) -> None:
        with oklog.connect(self.n.addresses["fluent"]) as s:
            oklog.until(lambda: "-ingest.fluent-key" in self.status() and "-ingest.fluent-key" in self.n.log(), "the advice")
            s.sendall(docker("tea"))
            self.records(1)

    def test_a_quiet_container_is_not_rejected_if_its_host_has_sent_lines(self) -> None:
        self.send(docker("tea"))
        self.records(1)
        with oklog.connect(self.n.addresses["fluent"]):
            oklog.until(lambda: "-ingest.fluent-key" in self.n.log(), "the warning about a silent client")
            self.assertEqual(self.n.metric("oklog_input_refused_total", f'{{input="fluent :{self.port}"}}'), 0)

    def test_a_client_without_the_shared_key_is_reported_even_if_it_leaves_at_once(self) -> None:
        self.n.stop()
        self.n = self.start("-ingest.fluent-key", self.private_file("key", "tea is green\n"))
        for count, message in enumerate((docker("tea"), docker("tea" * 10_000), b'["go",1,{}]'), 1):
            self.send(message)
            oklog.until(lambda: re.search(rf" {count} \(last .*this port's shared key", self.status()), "the advice")
        self.n.stop()  # This flushes its log.
        self.assertIn("-ingest.fluent-key", self.n.log())

    def status(self) -> str:
        return oklog.run("status", "-store", self.n.api).stdout.decode()


class Killed(FluentCase):
    def test_acknowledged_lines_are_neither_lost_nor_duplicated(self) -> None:
        client = Acknowledged(self.n)
        self.addCleanup(client.close)
        now = int(time.time()) - 60
        for batch in range(30):
            entries: list[object] = [[[EventTime(now, 1_000_000 * batch), {}], {"log": f"number {100 * batch + i}"}]
                                     for i in range(100)]
            if batch % 10 == 5:  # Kill the node while a chunk is in flight and may already be on disk.
                client.begin("app", entries)
                self.n.kill()
                self.n.start()
            client.send("app", entries)
        self.records(3000)
        found = sorted(int(n) for n in re.findall(rb"number (\d+)", self.n.lines("-from", "1h")))
        self.assertEqual(found, list(range(3000)))

    def test_stopping_the_node_keeps_the_lines_that_it_has_received(self) -> None:
        with oklog.connect(self.n.addresses["fluent"]) as s:
            s.sendall(b"".join(docker(f"number {i}") for i in range(1000)) + docker("torn")[:-5])
            self.assertEqual(self.n.stop(), 0)
        self.n.start()
        self.assertEqual(len(self.records(1000)), 1000)

    @unittest.skipUnless(os.path.exists(LIBRARY), "python3-fluent-logger is missing")
    def test_a_fluent_client_library_resends_the_lines_that_it_could_not_deliver(self) -> None:
        program = ("import sys\nfrom fluent import sender\n"
                   f"to = sender.FluentSender('app', host='127.0.0.1', port={self.port}, nanosecond_precision=True)\n"
                   "for line in sys.stdin: print(to.emit('', {'message': line.strip()}), flush=True)")
        with subprocess.Popen([PYTHON, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as client:
            self.addCleanup(client.kill)
            assert client.stdin is not None and client.stdout is not None

            def emit(number: int) -> str:
                print(f"number {number}", file=client.stdin, flush=True)
                return client.stdout.readline().strip()
            self.assertEqual(emit(0), "True")
            self.records(1)
            self.n.kill()
            self.assertEqual([emit(n) for n in range(1, 10)], ["False"] * 9)
            self.n.start()
            self.assertEqual(emit(10), "True")
            kept = b"".join(b"number %d\n" % n for n in range(1, 11))
            found = oklog.until(lambda: [lines] if (lines := self.n.lines("-from", "1h")).endswith(kept) else [], "what it kept")
            client.stdin.close()
        # The first line was searchable, but it was never acknowledged, so it may not have reached the disk.
        self.assertIn(found[0].removesuffix(kept), (b"", b"number 0\n"))


class Loggers(FluentCase):
    """Runs the examples in docs/reference/senders.md exactly as they are written."""

    def test_the_nodejs_example_works(self) -> None:
        program = os.path.join(self.where, "shop.js")
        with open(program, "w", encoding="utf-8") as f:
            f.write(self.documented("fluent-logger") + 'logger.end("orders", { message: "bye" });\n')
        npm_clients.run(program, env={"NODE_PATH": str(npm_clients.HOME / "node_modules")})
        self.records(2)
        self.assertEqual(self.n.lines("-from", "1h", "-where", "tag=shop.orders", "paid"), b"paid order=7\n")

    def send_closed(self, secret: str, tls: bool) -> None:
        """Sends one line from a client that authenticates with a shared key."""
        program = os.path.join(self.where, "closed.js")
        options = {"port": int(self.port), "host": "localhost", "requireAckResponse": True, "tls": tls,
                   "security": {"clientHostname": "web1", "sharedKey": secret}}
        with open(program, "w", encoding="utf-8") as f:
            f.write(f"""const logger = require("fluent-logger").createFluentSender("shop", {json.dumps(options)});
                logger.on("error", () => process.exit());
                logger.end("orders", {{ message: "{secret}" }});""")
        npm_clients.run(program, env={"NODE_PATH": str(npm_clients.HOME / "node_modules"),
                                      "NODE_EXTRA_CA_CERTS": os.path.join(self.where, "certs", "ca.crt")})

    def test_a_nodejs_client_needs_the_correct_shared_key(self) -> None:
        self.n.stop()
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "localhost").returncode, 0)
        closed = ("-ingest.fluent-key", self.private_file("key", "tea is green\n"), "-tls.cert", certs + "/localhost.crt",
                  "-tls.key", certs + "/localhost.key")
        self.n = self.start(*closed)
        self.send_closed("tea is black", False)
        self.assertIn("the client's shared key does not match this port's key", self.n.log())
        self.send_closed("tea is green", False)
        self.send_closed("tea is green", True)
        self.records(2)
        self.assertEqual(self.n.lines("-from", "1h"), b"tea is green\n" * 2)

    @unittest.skipUnless(os.path.exists(LIBRARY), "python3-fluent-logger is missing")
    def test_the_python_example_works(self) -> None:
        subprocess.run([PYTHON, "-c", self.documented("python3-fluent-logger")], check=True, timeout=oklog.PATIENCE,
                       env=oklog.environment())
        one, = self.records(1)
        self.assertEqual(one["line"], "paid level=WARNING logger=root")


if __name__ == "__main__":
    unittest.main()
