"""Checks syslog and GELF ports behind a load balancer that sends the PROXY protocol."""
import json
import signal
import socket
import ssl
import struct
import unittest

import oklog

PORTS = ("-ingest.syslog", "tcp://127.0.0.1:0", "-ingest.syslog", "udp://127.0.0.1:0", "-ingest.syslog", "relp://127.0.0.1:0",
         "-ingest.gelf", "tcp://127.0.0.1:0")
SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"
V1 = b"PROXY TCP4 192.0.2.1 192.0.2.9 1000 514\r\n"


def v2(client: str) -> bytes:
    """Returns a PROXY protocol v2 header that has an extension after its addresses."""
    family, code = (socket.AF_INET6, 0x21) if ":" in client else (socket.AF_INET, 0x11)
    rest = socket.inet_pton(family, client) * 2 + struct.pack(">HH", 1000, 514) + b"\x04\0\x02\n\n"
    return SIGNATURE + struct.pack(">BBH", 0x21, code, len(rest)) + rest


def hosts(n: oklog.Node) -> dict[str, str]:
    """Maps the first word of each line to its host."""
    records = [json.loads(line) for line in n.lines("-o", "json").splitlines()]
    return {r["line"].split(" ")[0]: r["labels"]["host"] for r in records}


def send_datagram(n: oklog.Node, data: bytes) -> None:
    with socket.socket(type=socket.SOCK_DGRAM) as s:
        s.sendto(data, oklog.place(n.addresses["syslog-udp"]))


class ProxyProtocol(oklog.Case):
    def check_hosts(self, n: oklog.Node, expected: dict[str, str]) -> None:
        oklog.until(lambda: len(hosts(n)) >= len(expected), "all lines")
        self.assertEqual(hosts(n), expected)

    def test_the_client_address_in_the_proxy_header_becomes_the_default_host_label(self) -> None:
        n = self.node(*PORTS, "-proxy", "127.0.0.1/32").start()
        tcp = n.addresses["syslog-tcp"]
        oklog.send(tcp, V1 + b"<11>one\n<11>1 - sw1 app - - - named\n")
        oklog.send(tcp, v2("2001:db8::2") + b"7 <11>two")
        oklog.send(tcp, SIGNATURE + b"\x20\0\0\0")
        oklog.send(tcp, b"PROXY UNKNOWN\r\n<11>unknown\n")
        oklog.send(tcp, b"<11>direct\n")
        oklog.send(tcp, b"PROXY")
        with oklog.connect(tcp) as s:
            s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            for byte in v2("192.0.2.3") + b"<11>slow\n":
                s.sendall(bytes([byte]))
        self.assertIn(b"2 rsp 6 200 OK", oklog.send(n.addresses["relp"], V1 + b"1 open 0\n2 syslog 8 <11>relp\n"))
        oklog.send(n.addresses["gelf-tcp"], v2("192.0.2.4") + b'{"short_message":"gelf"}\0')
        send_datagram(n, v2("192.0.2.5") + b"<11>udp5")
        send_datagram(n, v2("192.0.2.6") + b"<11>udp6")
        self.check_hosts(n, {"one": "192.0.2.1", "named": "sw1", "two": "2001:db8::2", "unknown": "127.0.0.1",
                             "direct": "127.0.0.1", "PROXY": "127.0.0.1", "slow": "192.0.2.3", "relp": "192.0.2.1",
                             "gelf": "192.0.2.4", "udp5": "192.0.2.5", "udp6": "192.0.2.6"})
        with self.assertRaises(OSError):
            oklog.send(tcp, b"PROXY TCP4 nobody\r\n<11>malformed\n")
        oklog.until(lambda: b"PROXY protocol header is malformed" in n.get("/-/status")[2], "the refusal")

    def test_a_health_check_that_resets_its_connection_early_does_not_cause_a_proxy_protocol_error_in_the_log(self) -> None:
        n = self.node(*PORTS, "-proxy", "127.0.0.1/32").start()
        n.process.send_signal(signal.SIGSTOP)
        with oklog.connect(n.addresses["syslog-tcp"]) as s:
            s.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            s.sendall(V1)
        n.process.send_signal(signal.SIGCONT)
        oklog.send(n.addresses["syslog-tcp"], V1 + b"<11>one\n")
        self.check_hosts(n, {"one": "192.0.2.1"})
        self.assertNotIn("PROXY", n.log())

    def test_the_proxy_header_precedes_the_tls_handshake(self) -> None:
        made = oklog.run("tls", self.where + "/certs", "localhost")
        self.assertEqual(made.returncode, 0, made.stderr)
        n = self.node(*PORTS, "-proxy", "127.0.0.1/32", "-tls.cert", self.where + "/certs/localhost.crt",
                      "-tls.key", self.where + "/certs/localhost.key").start()
        context = ssl.create_default_context(cafile=self.where + "/certs/ca.crt")
        for header, text in ((V1, b"one"), (v2("192.0.2.2"), b"two")):
            with oklog.connect(n.addresses["syslog-tcp"]) as plain:
                plain.sendall(header)
                with context.wrap_socket(plain, server_hostname="localhost") as s:
                    s.sendall(b"<11>" + text + b"\n")
                    s.unwrap()
        self.check_hosts(n, {"one": "192.0.2.1", "two": "192.0.2.2"})

    def test_the_proxy_header_is_refused_from_networks_that_are_not_listed(self) -> None:
        n = self.node(*PORTS, "-proxy", "192.0.2.0/24").start()
        for port, header in (("syslog-tcp", V1), ("relp", v2("192.0.2.2")), ("gelf-tcp", V1)):
            with self.assertRaises(OSError):
                oklog.send(n.addresses[port], header + b"<11>refused\n")
        send_datagram(n, v2("192.0.2.2") + b"<11>refused")
        words = "PROXY protocol is accepted only from the networks in -proxy"
        oklog.until(lambda: n.get("/-/status")[2].count(words.encode()) >= 4, "a refusal on each port")
        oklog.until(lambda: words in n.log(), "a warning")
        oklog.send(n.addresses["syslog-tcp"], b"PROXY is down\n")
        self.check_hosts(n, {"PROXY": "127.0.0.1"})

    def test_the_client_address_in_the_proxy_header_grants_no_permissions(self) -> None:
        access = self.private_file("access", "switches write * from:192.0.2.0/24\n")
        token = self.make_token(access, "ops", "-may", "admin")
        n = self.node(*PORTS, "-proxy", "127.0.0.1/32", "-access", access).start()
        with self.assertRaises(OSError):
            oklog.send(n.addresses["syslog-tcp"], V1 + b"<11>refused\n")
        send_datagram(n, V1 + b"<11>refused")
        oklog.until(lambda: n.get("/-/status", {"Authorization": "Bearer " + token})[2].count(b"from: or cert:") >= 2,
                    "a refusal on both ports")


if __name__ == "__main__":
    unittest.main()
