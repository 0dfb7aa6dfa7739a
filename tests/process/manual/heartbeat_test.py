"""Runs the heartbeat script and the cron job of docs/production.md against real nodes."""
import os
import pathlib
import re
import shutil
import signal
import subprocess
import unittest

import heartbeat_service
import oklog
from cluster import ClusterCase


class Heartbeat(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.service = heartbeat_service.HeartbeatService()
        self.addCleanup(self.service.close)
        page = self.service.production_page()
        self.admin = pathlib.Path(self.where, "oklog-admin")
        self.admin.mkdir()
        (self.admin / "oklog").symlink_to(os.path.abspath(shutil.which(oklog.BIN) or oklog.BIN))
        self.script = self.admin / "heartbeat"
        self.script.write_text(re.findall(r"^cat >heartbeat <<'END'\n(.*?)^END$", page, re.S | re.M)[0])
        self.job, = re.findall(r"^\* \* \* \* \* (.*)", page, re.M)
        access = self.private_file("access")
        permission, = re.findall(r"^oklog token heartbeat (-may \w+)", page, re.M)
        self.private_file("oklog-admin/heartbeat.token", self.make_token(access, "heartbeat", *permission.split()))
        self.team_token = self.make_token(access, "team", "-may", "read", "-topics", "shop")
        self.flags = ("-access", access, "-cluster.keyring", self.private_file("keyring", "A" * 43 + "=\n"))
        self.first = self.member("n1", *self.flags).start()
        (self.admin / "env").write_text(f"export OKLOG_STORE={self.first.api}\n")

    def run_job(self) -> tuple[str, int]:
        """Returns the first word of the status, and the number of calls that the service received."""
        before = self.service.calls
        subprocess.run(["sh", "-c", self.job], env={"HOME": self.where, "PATH": f"{self.admin}:/usr/bin:/bin"},
                       cwd=self.where, timeout=60, check=False)
        log = (self.admin / "heartbeat.log").read_text()
        verdict = re.search(r"^(OK|PROBLEM|UNKNOWN):", log, re.M)
        return verdict[1] if verdict else "", self.service.calls - before

    def test_the_service_is_called_only_while_the_status_is_ok(self) -> None:
        second = self.member("n2", *self.flags, peer=self.first).start()
        oklog.until(lambda: self.run_job() == ("OK", 1) and "Both nodes" in (self.admin / "heartbeat.log").read_text(),
                    "a heartbeat from both nodes")
        second.kill()
        self.assertEqual(self.run_job(), ("PROBLEM", 0))
        self.first.kill()
        self.assertEqual(self.run_job(), ("", 0))

    def test_a_token_that_cannot_see_warnings_does_not_count_as_ok(self) -> None:
        self.private_file("oklog-admin/heartbeat.token", self.team_token)
        oklog.until(lambda: self.run_job() == ("UNKNOWN", 0), "the status to be unknown")
        self.assertEqual(self.service.calls, 0)

    def test_a_frozen_node_stops_the_calls_without_blocking_the_job(self) -> None:
        limits = re.findall(r"(?:timeout|-m) (\d+)", self.script.read_text())
        self.assertEqual(len(limits), 2)
        self.assertLess(sum(map(int, limits)), 60)
        self.script.write_text(re.sub(r"timeout \d+", "timeout 2", self.script.read_text()))
        self.first.process.send_signal(signal.SIGSTOP)
        self.assertEqual(self.run_job(), ("", 0))


if __name__ == "__main__":
    unittest.main()
