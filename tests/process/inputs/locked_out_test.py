"""Tests to whom the loss log attributes wrong tokens and failed TLS handshakes.

The rejections must last a minute to become a problem, so tests/node/loss_senders_test.cc tests the verdict.
"""
import http.client
import json
import ssl
import subprocess
import unittest

import oklog

PORTS = ("api", "otlp", "fast", "durable", "syslog-tcp", "fluent")


class LockedOut(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.access = self.private_file("access")
        self.admin = {"Authorization": "Bearer " + self.make_token(self.access, "ops", "-may", "admin")}
        self.token = self.make_token(self.access, "shop", "-may", "write")
        self.wrong_token = self.make_token(self.private_file("other"), "shop", "-may", "write")
        self.assertEqual(oklog.run("tls", self.where + "/certs", "127.0.0.1").returncode, 0)

    def start(self, *flags: str, verb: str = "ingeststore") -> None:
        files = self.where + "/certs/127.0.0.1"
        if verb != "store":
            flags += ("-ingest.otlp", "tcp://127.0.0.1:0", "-ingest.syslog", "tcp://127.0.0.1:0",
                      "-ingest.fluent", "tcp://127.0.0.1:0")
        self.n = self.node("-access", self.access, "-tls.cert", files + ".crt", "-tls.key", files + ".key", *flags,
                           verb=verb).start()

    def push(self, token: str) -> int:
        connection = http.client.HTTPConnection(*oklog.place(self.n.api), timeout=oklog.PATIENCE)
        self.addCleanup(connection.close)
        connection.request("POST", "/ingest/lines", b"tea\n", {"Authorization": "Bearer " + token})
        return connection.getresponse().status

    def distrust_certificate(self, port: str) -> None:
        with oklog.connect(self.n.addresses[port]) as plain, self.assertRaises(ssl.SSLCertVerificationError):
            ssl.create_default_context().wrap_socket(plain, server_hostname="127.0.0.1")

    def abandon_handshake(self, port: str) -> None:
        with oklog.connect(self.n.addresses[port]) as plain:
            plain.sendall(b"\x16\x03\x01\x02\x00")

    def losses(self) -> dict[str, dict]:
        return {e["code"]: e for e in json.loads(self.n.get("/-/status", self.admin)[2])["losses"]}

    def wait_for_events(self, **expected: int) -> None:
        oklog.until(lambda: {code: e["times"] for code, e in self.losses().items()} == expected, f"the events {expected}")

    def test_an_agent_with_a_wrong_token_is_still_known_after_a_restart(self) -> None:
        def forward(token: str) -> "subprocess.Popen[bytes]":
            with open(self.private_file("lines", "tea\n"), "rb") as lines:
                return self.popen("forward", "-token.file", self.private_file("token", token), "-label", "host=web1",
                                  "tcp://" + self.n.durable, stdin=lines, stderr=subprocess.DEVNULL)

        self.start()
        self.assertEqual(forward(self.token).wait(oklog.PATIENCE), 0)
        self.n.stop()
        self.start()
        forward(self.wrong_token)
        losses = oklog.until(self.losses, "the rejection")
        self.assertEqual(list(losses), ["sender_rejected"])
        self.assertIn("web1 at 127.0.0.1 (oklog forward", losses["sender_rejected"]["text"])

    def test_a_rejected_agent_is_not_named_after_a_shipper_on_the_same_machine(self) -> None:
        self.start()
        self.assertEqual(self.push(self.token), 200)
        with open(self.private_file("lines", "tea\n"), "rb") as lines:
            self.popen("forward", "-token.file", self.private_file("token", self.wrong_token), "tcp://" + self.n.durable,
                       stdin=lines, stderr=subprocess.DEVNULL)
        self.assertIn("from 127.0.0.1 (oklog forward", oklog.until(self.losses, "the rejection")["sender_rejected"]["text"])

    def test_every_failed_handshake_is_listed_once_on_every_port(self) -> None:
        self.start()
        events = 0
        for port in PORTS:
            for fail, reason in ((self.distrust_certificate, "does not trust"), (self.abandon_handshake, "disconnected")):
                fail(port)
                events += 1
                self.wait_for_events(tls_handshake_failed=events)
                self.assertIn(reason, self.losses()["tls_handshake_failed"]["text"], port)

    def test_a_failed_handshake_counts_only_on_the_port_that_the_sender_used(self) -> None:
        self.start()
        self.assertEqual(self.push(self.token), 200)
        for port in PORTS:
            self.distrust_certificate(port)
        self.wait_for_events(sender_rejected=1, tls_handshake_failed=len(PORTS) - 1)
        self.assertIn("shop at 127.0.0.1 (API port)", self.losses()["sender_rejected"]["text"])

    def test_a_proxy_is_not_a_sender(self) -> None:
        self.start("-proxy", "127.0.0.1/32")
        self.assertEqual(self.push(self.token), 200)
        self.assertEqual(self.push(self.wrong_token), 401)
        self.distrust_certificate("api")
        self.wait_for_events(proxied_client_rejected=1, tls_handshake_failed=1)

    def test_a_store_lists_failed_handshakes(self) -> None:
        self.start(verb="store")
        self.distrust_certificate("api")
        self.wait_for_events(tls_handshake_failed=1)


if __name__ == "__main__":
    unittest.main()
