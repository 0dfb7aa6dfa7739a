"""Tests syslog and GELF input with logger, rsyslog, syslog-ng, gelf-pro and messages in Docker's formats."""
import gzip
import json
import os
import socket
import subprocess
import time
import unittest

import documented
import npm_clients
import oklog
import rsyslog
import syslog_ng

RSYSLOG = unittest.skipUnless(os.path.exists(rsyslog.PROGRAM), "rsyslog is not installed")


class Syslog(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.path = self.where + "/log"

    def start(self, *flags: str, relp: int = 0, tcp: int = 0) -> oklog.Node:
        at = ["udp://localhost:0", f"tcp://localhost:{tcp}", f"relp://localhost:{relp}", "unix://" + self.path]
        return self.node(*oklog.QUICK, *(part for a in at for part in ("-ingest.syslog", a)), *flags).start()

    def found(self, n: oklog.Node, count: int, *flags: str) -> "list[dict[str, object]]":
        """Waits until there are at least `count` records, and returns them."""
        def enough() -> "list[dict[str, object]]":
            all_of_them = [json.loads(line) for line in n.lines("-o", "json", *flags).splitlines()]
            return all_of_them if len(all_of_them) >= count else []
        return oklog.until(enough, f"{count} records")  # type: ignore[no-any-return]

    def test_messages_from_the_logger_command_are_parsed_on_every_transport(self) -> None:
        n = self.start()
        udp, tcp = (["-n", "127.0.0.1", "-P", n.addresses["syslog-" + kind].rsplit(":", 1)[1]] for kind in ("udp", "tcp"))
        ways = [["-d", *udp], ["-d", "--rfc3164", *udp], ["-T", *tcp], ["-T", "--rfc3164", *tcp], ["-T", "--octet-count", *tcp],
                ["-u", self.path], ["-u", self.path, "--rfc5424"]]
        for i, way in enumerate(ways):
            subprocess.run(["logger", "-t", "shop", "--id=812", "-p", "user.err", *way, f"order {i} \"failed\""], check=True)
        records = self.found(n, len(ways))
        self.assertEqual(sorted(str(r["line"]) for r in records),
                         [f'order {i} "failed" pid=812 level=error' for i in range(len(ways))])
        host = socket.gethostname()
        for r in records:
            self.assertEqual(r["labels"], {"app": "shop", "host": host, "source": "shop"}, r)
        self.assertEqual(n.lines("-c", "-where", "app=shop", "-where", "level=error", "-where", "pid=812"), b"7\n")

    def test_messages_in_the_format_of_dockers_syslog_driver_are_parsed(self) -> None:
        """Docker's driver sends no host name, and its daemon may use a different time zone than the node."""
        n = self.start()
        there = time.strftime("%b %d %H:%M:%S", time.gmtime(time.time() + 5.5 * 3600))
        with oklog.connect(n.addresses["syslog-tcp"]) as s:
            s.sendall(f'<30>{there} web[99]: {{"level":"warn","msg":"café"}}\n'.encode())
            record = self.found(n, 1)[0]
        self.assertEqual(record["line"], '{"level":"warn","msg":"café"}')
        self.assertEqual(record["labels"], {"app": "web", "host": "127.0.0.1", "source": "web"})
        self.assertEqual(n.lines("-c", "-from", "1m", "-where", "level=warn"), b"1\n")

    def test_local_time_is_dated_correctly_if_the_clock_is_off_and_a_doubtful_time_is_reported(self) -> None:
        def send(host: str, seconds_slow: int) -> None:
            there = time.strftime("%b %d %H:%M:%S", time.gmtime(time.time() - 5 * 3600 - seconds_slow))
            oklog.send(n.addresses["syslog-tcp"], f"<30>{there} {host} bgpd: neighbour down\n".encode())

        def losses() -> "list[tuple[str, int]]":
            listed = json.loads(oklog.run("status", "-store", n.api, "-losses", "-json").stdout)["losses"]
            return [(entry["code"], entry["lines"]) for entry in listed]
        n = self.node(*oklog.QUICK, "-ingest.syslog", "tcp://127.0.0.1:0", env={"TZ": "EST5"}).start()
        send("slow", 120)
        send("fast", -240)
        oklog.until(lambda: n.lines("-c", "-from", "5m") == b"2\n", "both lines in the last five minutes")
        self.assertEqual(losses(), [])
        send("very-slow", 1500)
        oklog.until(lambda: n.lines("-c", "-from", "30m") == b"3\n", "the line in the node's time zone")
        self.assertEqual(losses(), [("timestamps_doubtful", 1)])

    def test_messages_without_separators_are_stored_while_the_connection_is_open(self) -> None:
        """Log4j's Syslog appender sends such messages by default."""
        n = self.start()
        header = f"<134>{time.strftime('%b %d %H:%M:%S', time.gmtime())} web1 shop: "
        with oklog.connect(n.addresses["syslog-tcp"]) as s, oklog.connect(n.addresses["syslog-tcp"]) as other:
            other.sendall(f"{header}got {header}quoted\n".encode())
            s.sendall("".join(f"{header}order {i}" for i in range(3)).encode())
            self.assertEqual(sorted(str(r["line"]) for r in self.found(n, 4)),
                             [f"got {header}quoted level=info", *(f"order {i} level=info" for i in range(3))])

    def lines_over_a_kill(self, n: oklog.Node, send: "object", count: int) -> "list[str]":
        """Sends numbered lines and kills the node halfway through. Restarts the node and returns the distinct stored
        lines."""
        for i in range(count):
            if i == count // 2:
                n.kill()
            send(f"<13>1 - web1 shop - - - number {i:06}")  # type: ignore[operator]
        n.start()
        oklog.until(lambda: f"number {count - 1:06}".encode() in n.lines("-n", "1000"), "the last line")
        return sorted(set(n.lines().decode().splitlines()))

    @RSYSLOG
    def test_no_message_that_is_sent_over_relp_is_lost(self) -> None:
        port = oklog.free_port()
        n = self.start(relp=port)
        sender = rsyslog.Daemon(self, documented.settings("rsyslog omrelp", f"127.0.0.1:{port}", 2514))
        lines = self.lines_over_a_kill(n, sender.send, 20_000)
        self.assertEqual(lines, [f"number {i:06} level=info" for i in range(20_000)])

    @RSYSLOG
    def test_rsyslog_can_send_over_tcp_and_tls(self) -> None:
        made = oklog.run("tls", self.where + "/certs", "localhost")
        self.assertEqual(made.returncode, 0, made.stderr)
        certificate = self.where + "/certs/localhost"
        n = self.start("-tls.cert", certificate + ".crt", "-tls.key", certificate + ".key")
        for name, port, usual in (("omfwd", "syslog-tcp", 5514), ("omrelp tls", "relp", 2514), ("omfwd tls", "syslog-tcp", 5514)):
            with self.subTest(name):
                address = "localhost:" + n.addresses[port].rsplit(":", 1)[1]
                settings = documented.settings("rsyslog " + name, address, usual)
                sender = rsyslog.Daemon(self, settings.replace("/etc/ssl/oklog-ca.crt", self.where + "/certs/ca.crt"))
                written = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - 90)) + ".123"
                sender.send(f"<11>1 {written}456Z web1 shop 7 - - by {name}")
                record = self.found(n, 1, f"by {name} pid")[0]
                self.assertEqual((record["time"], record["line"]), (written + "Z", f"by {name} pid=7 level=error"))
                self.assertEqual(record["labels"], {"app": "shop", "host": "web1", "source": "shop"})

    @unittest.skipIf(syslog_ng.MISSING, syslog_ng.MISSING)
    def test_syslog_ng_can_send_a_multiline_message(self) -> None:
        n = self.start()
        sender = syslog_ng.Daemon(self, documented.settings("syslog-ng", n.addresses["syslog-tcp"], 5514))
        sender.send("<11>shop[7]: one\ntwo")
        record = self.found(n, 1)[0]
        self.assertEqual(record["line"], "one\ntwo pid=7 level=error")
        self.assertEqual(record["labels"], {"app": "shop", "host": socket.gethostname(), "source": "shop"})
        self.assertEqual(sender.borrowed_libraries(), [], "a machine without them cannot run this test")

    def test_lines_that_arrive_during_shutdown_are_kept(self) -> None:
        n = self.start()
        with oklog.connect(n.addresses["syslog-tcp"]) as s:
            s.sendall(b"<11>whole\n<11>last")
            oklog.until(lambda: n.lines("-c") == b"1\n", "the first line")
            n.terminate()
            self.assertEqual(oklog.read_all(s), b"")
            s.sendall(b" words\n<11>and more\n")
        self.assertEqual(n.wait(), 0)
        n.start()
        self.assertEqual(sorted(n.lines().splitlines()),
                         [b"and more level=error", b"last words level=error", b"whole level=error"])

    def test_gelf_messages_in_dockers_format_are_reassembled(self) -> None:
        """Docker compresses each message and splits it into datagrams of 1420 bytes."""
        n = self.node(*oklog.QUICK, "-ingest.gelf", "udp://127.0.0.1:0").start()
        text = "".join(f"{i:x} " for i in range(5000))
        message = {"version": "1.1", "host": "web1", "short_message": text, "timestamp": round(time.time() - 90, 3), "level": 3,
                   "_container_id": "9f86", "_container_name": "shop", "_created": "2026-12-21T03:06:40Z"}
        packed = gzip.compress(json.dumps(message).encode())
        parts = [packed[i:i + 1420] for i in range(0, len(packed), 1420)]
        self.assertGreater(len(parts), 2)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as s:
            for i, part in reversed(list(enumerate(parts))):
                s.sendto(b"\x1e\x0f" + b"number 1" + bytes([i, len(parts)]) + part, oklog.place(n.addresses["gelf-udp"]))
        record = self.found(n, 1)[0]
        self.assertEqual(record["line"], text + "level=error")
        self.assertEqual(record["labels"], {"container": "shop", "container_id": "9f86", "host": "web1", "source": "shop"})

    def test_the_gelf_pro_library_can_send_a_message(self) -> None:
        n = self.node(*oklog.QUICK, "-ingest.gelf", "tcp://127.0.0.1:0").start()
        program = self.where + "/program.js"
        with open(program, "w", encoding="utf-8") as f:
            f.write(documented.settings("gelf-pro", n.addresses["gelf-tcp"], 12201))
        npm_clients.run(program, env={"NODE_PATH": str(npm_clients.HOME / "node_modules")})
        record = self.found(n, 1)[0]
        self.assertEqual(record["line"], "payment failed order=7 level=error")

    def test_invalid_listen_addresses_are_refused(self) -> None:
        for at, words in (("5514", b"udp://:5514"), ("unix://log", b"unix:///run/oklog/log"), ("tcp://web1:x", b"port")):
            done = oklog.run("ingeststore", "-ingest.syslog", at)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(words, done.stderr)


if __name__ == "__main__":
    unittest.main()
