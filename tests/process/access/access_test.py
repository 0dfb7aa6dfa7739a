"""Tests access control for curl, plain lines, commands and a proxy, with an access file that changes while the node
runs."""
import json
import os
import signal
import socket
import subprocess
import unittest

import oklog


class Access(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.file = os.path.join(self.where, "access")
        with open(os.open(self.file, os.O_CREAT | os.O_WRONLY, 0o600), "w", encoding="ascii") as f:
            f.write("here write default from:127.0.0.1\n")
        self.ops = self.token("ops", "-may", "admin")
        self.n = self.node("-access", self.file, *oklog.QUICK).start()

    def token(self, name: str, *flags: str) -> str:
        done = oklog.run("token", name, *flags, "-add", self.file)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout.decode().strip()

    def curl(self, target: str, *flags: str) -> tuple[int, str]:
        done = subprocess.run(["curl", "-sS", "-w", "\n%{http_code}", *flags, f"http://{self.n.api}{target}"],
                              capture_output=True, timeout=oklog.PATIENCE, check=True, text=True)
        body, _, code = done.stdout.rpartition("\n")
        return int(code), body

    def as_bearer(self, token: str) -> tuple[str, str]:
        return "-H", f"Authorization: Bearer {token}"

    def reads(self, token: str) -> int:
        return self.curl("/store/query?from=1h", *self.as_bearer(token))[0]

    def test_requests_require_a_token_except_for_public_routes_and_allowed_addresses(self) -> None:
        with oklog.connect(self.n.fast) as s:
            s.sendall(b"hello\n")
            s.shutdown(socket.SHUT_WR)
            self.assertEqual(oklog.read_all(s), b"")
        self.assertEqual(self.curl("/-/ready")[0], 200)
        self.assertEqual(self.curl("/ui/")[0], 200)
        for target in ("/metrics", "/-/status", "/store/query?from=1h", "/ingest/next"):
            self.assertEqual(self.curl(target)[0], 401, target)
        for flags in (self.as_bearer(self.ops), ("-u", f"anybody:{self.ops}"), ("-H", f"Authorization: ApiKey {self.ops}")):
            code, body = self.curl("/store/query?from=1h", *flags)
            self.assertEqual((code, body[27:]), (200, "hello\n"), flags)
        # The node's store needs credentials too, even to fetch lines from the ingester in the same process.
        oklog.until(self.n.queue_is_empty, "the store to take it")
        self.assertNotIn("oklog_", self.n.log())

    def test_a_token_works_only_while_the_access_file_lists_it(self) -> None:
        ann = self.token("ann", "-may", "read", "-topics", "web")
        oklog.until(lambda: self.reads(ann) == 200, "the new line to be seen")
        self.assertEqual(self.curl("/-/drain", "-X", "POST", *self.as_bearer(ann))[0], 403)
        self.assertEqual(self.curl("/store/query?from=1h", *self.as_bearer(ann)), (200, ""))
        with open(self.file, encoding="ascii") as f:
            lines = [line for line in f if not line.startswith("ann")]
        with open(self.file, "w", encoding="ascii") as f:
            f.write("".join(lines) + "half a li")
        self.n.process.send_signal(signal.SIGHUP)

        def trouble() -> str:
            return str(json.loads(self.curl("/-/status", *self.as_bearer(self.ops))[1])["access"]["file_error"])
        oklog.until(trouble, "the broken file to be seen")
        self.assertEqual(self.reads(ann), 200)
        with open(self.file, "w", encoding="ascii") as f:
            f.write("".join(lines))
        self.n.process.send_signal(signal.SIGHUP)
        oklog.until(lambda: self.reads(ann) in (401, 429), "the line to be gone")
        self.assertEqual(trouble(), "")

    def test_a_node_does_not_start_if_its_access_file_is_missing_or_world_readable(self) -> None:
        elsewhere = self.where + "/other"
        os.mkdir(elsewhere)
        other = self.node("-access", self.where + "/missing", where=elsewhere).spawn()
        self.assertEqual(other.wait(), 1)
        self.assertIn("-access", other.log())
        os.chmod(self.file, 0o644)
        other = self.node("-access", self.file, where=elsewhere).spawn()
        self.assertEqual(other.wait(), 1)
        self.assertIn("chmod 600", other.log())


if __name__ == "__main__":
    unittest.main()
