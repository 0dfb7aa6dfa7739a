"""Provides a node with access control that a sender's test can stop, kill and throttle, and counts the numbered lines."""
import collections
import contextlib
import os
import pathlib
import re
import socket
import subprocess
import threading
import time
import urllib.request

import oklog

PATIENCE = 3 * oklog.PATIENCE  # Real senders back off for up to a minute.
LIMIT = 200_000  # The rate limit, in bytes per second.
WRONG_TOKEN = "the token is not in the access file"


class Relay:
    """Forwards TCP connections to an address, and counts them."""

    def __init__(self, case: oklog.Case, target: str) -> None:
        self.target = target
        self.connections = 0
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        case.addCleanup(self.listener.close)
        case.addCleanup(self.listener.shutdown, socket.SHUT_RDWR)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                client = self.listener.accept()[0]
                self.connections += 1
                threading.Thread(target=self.serve, args=(client,), daemon=True).start()

    def serve(self, client: socket.socket) -> None:
        with client, contextlib.suppress(OSError), socket.create_connection(oklog.place(self.target)) as node:
            responses = threading.Thread(target=self.copy, args=(node, client), daemon=True)
            responses.start()
            self.copy(client, node)
            responses.join()

    @staticmethod
    def copy(source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                target.sendall(data)
        with contextlib.suppress(OSError):
            target.shutdown(socket.SHUT_WR)


class SenderCase(oklog.Case):
    """The sender logs lines that contain "number N", where N counts from 0 to `self.sent` - 1."""

    extra_port = False  # Whether the sender uses the port of -ingest.otlp instead of the API port.
    tls = False
    query_exit_codes: tuple[int, ...] = (0, 1)

    def setUp(self) -> None:
        super().setUp()
        self.folder = pathlib.Path(self.where)
        self.sender_log = self.folder / "sender.log"
        self.sent = 0
        self.access = pathlib.Path(self.private_file("access"))
        self.admin = self.make_token(str(self.access), "ops", "-may", "admin")
        self.token = self.make_token(str(self.access), "shop", "-may", "write")
        self.address = oklog.free_address()
        flags = ["-access", str(self.access), "-ingest.otlp" if self.extra_port else "-api", "tcp://" + self.address]
        if self.tls:
            self.assertEqual(oklog.run("tls", f"{self.where}/tls", "127.0.0.1").returncode, 0)
            flags += ["-tls.cert", f"{self.where}/tls/127.0.0.1.crt", "-tls.key", f"{self.where}/tls/127.0.0.1.key"]
        self.n = self.node(*flags, where=str(self.folder)).start()

    def environment(self, settings: dict[str, str]) -> dict[str, str]:
        """Returns an environment without the machine's own OpenTelemetry and proxy settings."""
        return {"PATH": os.environ["PATH"], "OKLOG_TOKEN": self.token, **settings}

    def call(self, target: str, token: str, body: bytes | None = None) -> str:
        request = urllib.request.Request(f"http://{self.n.api}{target}", body, {"Authorization": f"Bearer {token}"})
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as response:
            return str(response.read().decode())

    def stored(self) -> int:
        return int(self.call("/store/query?count=1&q=number+", self.admin))

    def numbers(self) -> list[int]:
        """Returns the numbers of the stored lines, in the order of a query's result."""
        done = self.n.query("number ", env={"OKLOG_TOKEN": self.admin})
        self.assertIn(done.returncode, self.query_exit_codes, done.stderr)
        return [int(number) for number in re.findall(rb"\bnumber (\d+) ", done.stdout)]

    def tally(self) -> dict[str, int]:
        found = collections.Counter(self.numbers())
        return {"lost": sum(number not in found for number in range(self.sent)), "doubled": found.total() - len(found)}

    def sender_output(self) -> str:
        return self.sender_log.read_text(errors="replace")

    def sender_summary(self) -> str:
        """Returns one example of each kind of message that the sender has printed."""
        kinds = {re.sub(r"\d+", "", line): line for line in self.sender_output().splitlines()}
        return "\n".join(kinds.values())[-10_000:]

    def wait_for_output(self, pattern: str, times: int = 1) -> None:
        try:
            oklog.until(lambda: len(re.findall(pattern, self.sender_output())) >= times, pattern, PATIENCE)
        except AssertionError:
            self.fail(f"the sender did not print {pattern!r} {times} times:\n{self.sender_summary()}")

    def assert_all_arrive_once(self, situation: str) -> None:
        with contextlib.suppress(AssertionError):  # The tally explains a failure better than the timeout does.
            oklog.until(lambda: self.stored() >= self.sent, "all lines", PATIENCE)
        self.assertEqual(self.tally(), {"lost": 0, "doubled": 0}, f"{situation}:\n{self.sender_summary()}")

    def restart_with(self, pattern: str, replacement: str) -> None:
        """Restarts the node with a change to the sender's line in the access file."""
        self.assertEqual(self.n.stop(), 0)
        text, changes = re.subn(rf"(?m)^(shop .*?){pattern}", rf"\g<1>{replacement}", self.access.read_text())
        self.assertEqual(changes, 1)
        self.access.write_text(text)
        self.n.start()

    def invalidate_token(self) -> None:
        self.restart_with(r"sha256:\w+", "sha256:" + os.urandom(32).hex())

    def throttle(self, seconds: int) -> None:
        """Sets a rate limit, and uses it up for this long, as another sender with the same token could."""
        self.restart_with("$", f" limit={LIMIT}B/s")
        self.call("/ingest/lines", self.token, (b"x" * 999 + b"\n") * (LIMIT * (seconds + 1) // 1000))

    def assert_throttled(self) -> None:
        self.assertIn("exceeded the rate limit", self.call("/-/status", self.admin))


class Library(SenderCase):
    """Runs a program from the folder `senders`, whose logging library sends lines to the node."""

    OUTAGE_SECONDS = 2
    program: subprocess.Popen[str]

    def streams(self) -> dict[str, object]:
        log = self.enterContext(open(self.sender_log, "ab"))
        return {"stdin": subprocess.PIPE, "stdout": log, "stderr": log, "text": True}

    def attach(self, program: subprocess.Popen[str]) -> None:
        """Waits until the program has delivered its first lines."""
        self.program = program
        self.addCleanup(self.end, program)
        self.log(10)
        self.assert_all_arrive_once("at the start")

    def log(self, count: int, padding: int = 20) -> None:
        assert self.program.stdin is not None
        finished = len(re.findall(r"done\n", self.sender_output()))
        print(self.sent, count, padding, file=self.program.stdin, flush=True)
        self.sent += count
        self.wait_for_output(r"done\n", finished + 1)

    def log_during_outage(self, count: int, padding: int = 20) -> None:
        self.n.kill()
        end = time.monotonic() + self.OUTAGE_SECONDS
        self.log(count, padding)
        time.sleep(max(0, end - time.monotonic()))  # This pause is the injected fault.
        self.n.start()

    def check_rate_limit_and_backlog(self, throttled_seconds: int) -> None:
        self.throttle(throttled_seconds)
        self.log(5000)
        self.assert_all_arrive_once("under a rate limit")
        self.assert_throttled()
        self.restart_with(" limit=.*", "")
        self.log(100_000)
        self.assert_all_arrive_once("with a backlog")

    def lost_at_exit(self) -> int:
        """Lets the program exit normally, and returns the number of lines that never arrived."""
        self.program.communicate(timeout=PATIENCE)
        return self.tally()["lost"]
