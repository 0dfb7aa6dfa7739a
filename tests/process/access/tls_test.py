"""Tests TLS with certificates from `oklog tls` and with third-party clients."""
import json
import os
import pathlib
import re
import shutil
import socket
import ssl
import stat
import subprocess
import unittest

import oklog

LINE = b"GET /tea 200\n"


def curl(*args: str) -> "subprocess.CompletedProcess[bytes]":
    return subprocess.run(["curl", "-sS", *args], capture_output=True, timeout=oklog.PATIENCE)


def s_client(address: str, *args: str, stdin: bytes = b"") -> "subprocess.CompletedProcess[bytes]":
    command = ["openssl", "s_client", "-connect", address, *args]
    return subprocess.run(command, input=stdin, capture_output=True, timeout=oklog.PATIENCE)


class Tls(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.dir = self.where + "/certs"
        self.ca = self.dir + "/ca.crt"
        made = self.make("127.0.0.1")
        self.assertEqual(made.returncode, 0, made.stderr)
        self.flags = ["-tls.cert", self.dir + "/127.0.0.1.crt", "-tls.key", self.dir + "/127.0.0.1.key"]

    def make(self, *hosts: str) -> "subprocess.CompletedProcess[bytes]":
        return oklog.run("tls", self.dir, *hosts)

    def read(self, name: str) -> bytes:
        with open(os.path.join(self.dir, name), "rb") as f:
            return f.read()

    def context(self) -> ssl.SSLContext:
        return ssl.create_default_context(cafile=self.ca)

    def connect(self, address: str) -> ssl.SSLSocket:
        return self.context().wrap_socket(oklog.connect(address), server_hostname="127.0.0.1")

    def served(self, n: oklog.Node) -> int:
        """Returns the serial number of the certificate that the node currently serves."""
        with self.connect(n.api) as s:
            return int(s.getpeercert()["serialNumber"], 16)  # type: ignore[index,arg-type]

    def test_the_tls_command_creates_valid_certificates_and_keeps_existing_ones(self) -> None:
        authority, first = self.read("ca.crt"), self.read("127.0.0.1.crt")
        again = self.make("127.0.0.1", "n1,10.1.2.3")
        self.assertEqual(again.returncode, 0, again.stderr)
        self.assertIn(b"127.0.0.1.crt already exists", again.stdout)
        self.assertIn(b"-tls.cert n1.crt -tls.key n1.key -tls.ca ca.crt", again.stdout)
        self.assertEqual((authority, first), (self.read("ca.crt"), self.read("127.0.0.1.crt")))
        for name in ("ca.key", "127.0.0.1.key", "n1.key"):
            self.assertEqual(stat.S_IMODE(os.stat(os.path.join(self.dir, name)).st_mode), 0o600)
        shown = subprocess.run(["openssl", "x509", "-in", self.dir + "/n1.crt", "-noout", "-ext", "subjectAltName"],
                               capture_output=True, check=True).stdout
        for host in (b"DNS:n1", b"IP Address:10.1.2.3", b"DNS:localhost", b"IP Address:127.0.0.1"):
            self.assertIn(host, shown)
        chain = subprocess.run(["openssl", "verify", "-x509_strict", "-CAfile", self.ca, self.dir + "/n1.crt"],
                               capture_output=True)
        self.assertEqual(chain.returncode, 0, chain.stderr)
        self.assertEqual(self.make("../n2").returncode, 2)
        self.assertEqual(self.make().returncode, 2)

    def test_an_agents_api_port_accepts_tls(self) -> None:
        addresses = os.path.join(self.where, "agent.json")
        ingester = oklog.free_address()
        agent = self.popen("forward", "-api", "127.0.0.1:0", "-addr.file", addresses, *self.flags, ingester,
                           stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        oklog.until(lambda: os.path.exists(addresses) or agent.poll() is not None, "the agent's port")
        with open(addresses, encoding="ascii") as f:
            api = json.load(f)["api"]
        for base in ("http://", "https://"):
            got = curl("--cacert", self.ca, base + api + "/metrics")
            self.assertIn(b"oklog_tls_handshakes_total", got.stdout, got.stderr)
        agent.stdin.close()
        self.assertEqual(agent.wait(oklog.PATIENCE), 0)
        wrong = ((self.flags, b"-tls.cert: applies only to the agent's own API port"),
                 (self.flags[2:], b"-tls.key: requires a certificate"))
        for flags, why in wrong:
            self.assertIn(why, oklog.run("forward", *flags, ingester).stderr)

    def test_each_port_accepts_both_plain_and_tls_connections(self) -> None:
        n = self.node(*oklog.QUICK, *self.flags).start()
        for base, more in (("http://", []), ("https://", ["--cacert", self.ca])):
            got = curl(*more, base + n.api + "/-/ready")
            self.assertEqual((got.returncode, got.stdout), (0, b"OK\n"), got.stderr)
        self.assertIn(b"certificate", curl("https://" + n.api + "/-/ready").stderr)
        self.assertEqual(oklog.send(n.fast, LINE), b"")
        # The node acknowledges the lines by closing the connection, and unwrap() waits for its close_notify alert.
        with self.connect(n.durable) as s:
            s.sendall(LINE * 2)
            s.unwrap().close()
        sent = s_client(n.fast, "-CAfile", self.ca, "-verify_return_error", "-quiet", "-no_ign_eof", stdin=LINE)
        self.assertIn(b"verify return:1", sent.stderr)
        oklog.until(lambda: n.query("-c", "tea").stdout == b"4\n", "all four lines")
        self.assertNotEqual(s_client(n.api, "-tls1_1", "-cipher", "DEFAULT:@SECLEVEL=0").returncode, 0)

    def test_plain_connections_are_refused_if_tls_is_required(self) -> None:
        n = self.node(*oklog.QUICK, *self.flags, "-tls.ca", self.ca, "-tls.require").start()
        got = curl("http://" + n.api + "/-/ready")
        self.assertIn(b"this port requires TLS: use https://", got.stdout)
        with oklog.connect(n.fast) as s:
            s.sendall(b"a line\n")
            self.assertIn(b"so nothing was stored", s.recv(1000))
        self.assertEqual(curl("--cacert", self.ca, "https://" + n.api + "/-/ready").stdout, b"OK\n")
        with self.connect(n.fast) as s:
            s.sendall(LINE)
            s.unwrap().close()
        # The node's store must fetch the line from its own ingester over TLS.
        asked = ("status", "-store", "https://" + n.api, "-tls.ca", self.ca)
        oklog.until(lambda: re.search(rb"Stored: +1 line ", oklog.run(*asked).stdout), "the line to be stored")

    def test_sighup_reloads_the_certificate_unless_the_key_does_not_match(self) -> None:
        n = self.node(*self.flags).start()
        before = self.served(n)
        # Replace the files with newly created ones, as certbot does.
        for name in ("127.0.0.1.crt", "127.0.0.1.key"):
            shutil.move(os.path.join(self.dir, name), os.path.join(self.where, name))
        self.assertEqual(self.make("127.0.0.1").returncode, 0)
        n.process.send_signal(1)
        after = oklog.until(lambda: self.served(n) != before and self.served(n), "the new certificate")
        shutil.copy(os.path.join(self.where, "127.0.0.1.key"), self.dir)  # This key belongs to the old certificate.
        n.process.send_signal(1)
        oklog.until(lambda: "the key does not match the certificate" in n.log(), "a complaint")
        self.assertEqual(self.served(n), after)

    def test_a_node_keeps_its_certificate_and_authority_if_their_files_become_empty(self) -> None:
        n = self.node(*self.flags, "-tls.ca", self.ca).start()
        trusted = self.context()
        for name in ("127.0.0.1.crt", "ca.crt"):
            path, contents = pathlib.Path(self.dir, name), self.read(name)
            path.write_bytes(b"")
            n.process.send_signal(1)
            oklog.until(lambda: f"{path} is empty".encode() in oklog.run("status", "-store", n.api).stdout, "a warning")
            trusted.wrap_socket(oklog.connect(n.api), server_hostname="127.0.0.1").close()
            path.write_bytes(contents)
        self.assertNotIn("the TLS files have changed", n.log())

    def test_the_tls_command_reports_an_empty_certificate_file(self) -> None:
        pathlib.Path(self.dir, "127.0.0.1.crt").write_bytes(b"")
        again = self.make("127.0.0.1")
        self.assertEqual(again.returncode, 1, again.stdout)
        self.assertIn(b"127.0.0.1.crt is empty", again.stderr)

    def test_a_node_without_a_certificate_refuses_tls_clients(self) -> None:
        n = self.node().start()
        refused = s_client(n.fast, stdin=LINE)
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn(b"handshake failure", refused.stderr)
        oklog.until(lambda: "this node has no certificate; set -tls.cert" in n.log(), "a complaint")
        self.assertEqual(oklog.send(n.fast, LINE), b"")
        self.assertEqual(n.query("-c", "").stdout, b"1\n")

    def test_an_incomplete_last_line_is_discarded_if_the_tls_connection_is_aborted(self) -> None:
        """A partial line is discarded if the connection ends without a close_notify alert."""
        n = self.node(*self.flags).start()
        s = self.connect(n.fast)
        s.sendall(LINE + b"GET /mi")
        socket.socket(fileno=s.detach()).close()
        oklog.until(lambda: n.query("-c", "GET").stdout == b"1\n", "the whole line")

    def test_a_name_mismatch_shows_the_common_name_of_a_certificate_without_alternative_names(self) -> None:
        cert, key = self.dir + "/plain.crt", self.dir + "/127.0.0.1.key"
        subprocess.run(["openssl", "req", "-x509", "-key", key, "-subj", "/CN=logs.example", "-out", cert],
                       check=True, capture_output=True)
        n = self.node("-tls.cert", cert, "-tls.key", key).start()
        done = oklog.run("query", "-store", "https://" + n.api, "-tls.ca", cert)
        self.assertIn(b'only the common name "logs.example", so it is not valid for 127.0.0.1', done.stderr)

    def test_an_agent_reports_that_it_keeps_retrying_after_a_failed_handshake(self) -> None:
        n = self.node(*self.flags).start()
        agent = self.popen("forward", "tls://" + n.fast, stdin=subprocess.PIPE, stderr=subprocess.PIPE)
        agent.stdin.write(LINE)
        agent.stdin.flush()
        warning = next(line for line in agent.stderr if b"cannot connect" in line)
        self.assertIn(b"not a trusted CA", warning)
        self.assertIn(b"retrying=true", warning)

    def test_a_valid_client_certificate_that_the_access_file_does_not_list_is_named_in_the_log(self) -> None:
        self.assertEqual(self.make("relay1", "relay2").returncode, 0)
        access = self.private_file("access", "relays write * cert:relay1\n")
        n = self.node(*self.flags, "-tls.ca", self.ca, "-access", access).start()

        def push(name: str) -> bytes:
            return curl("--cacert", self.ca, "--cert", f"{self.dir}/{name}.crt", "--key", f"{self.dir}/{name}.key",
                        "-d", "tea", f"https://{n.api}/ingest/lines").stdout
        self.assertEqual(push("relay1"), b"1\n")
        self.assertIn(b"a token is needed, because the access file has no cert: entry", push("relay2"))
        oklog.until(lambda: "certificate=relay2" in n.log(), "the certificate's name")

    def test_incomplete_tls_flags_are_refused(self) -> None:
        for flags, words in ((["-tls.require"], b"requires a certificate"),
                             ([*self.flags, "-tls.require"], b"requires -tls.ca"),
                             (["-tls.key", self.dir + "/ca.key"], b"requires a certificate")):
            said = oklog.run("ingeststore", *flags)
            self.assertEqual(said.returncode, 2)
            self.assertIn(words, said.stderr)


if __name__ == "__main__":
    unittest.main()
