"""Tests that logs which rotate or disappear while the agent is delayed are either read or reported."""
import base64
import datetime
import hashlib
import json
import os
import pathlib
import shutil
import signal
import unittest
import urllib.request

import oklog
from agent_case import AgentCase


class Container:
    """Writes a log like Docker's json-file driver with max-file=3."""

    def __init__(self, root, name):
        identifier = hashlib.sha256(name.encode()).hexdigest()
        self.directory = root / identifier
        self.log = self.directory / f"{identifier}-json.log"
        self.directory.mkdir()
        (self.directory / "config.v2.json").write_text(json.dumps({"Name": f"/{name}", "Config": {"Image": "app:1"}}))
        self.log.touch()

    def write(self, *lines):
        now = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
        records = ({"log": f"{line}\n", "stream": "stdout", "time": now} for line in lines)
        with self.log.open("a") as file:
            file.writelines(json.dumps(record, separators=(",", ":")) + "\n" for record in records)

    def rotate(self):
        if os.path.exists(f"{self.log}.1"):
            os.replace(f"{self.log}.1", f"{self.log}.2")
        os.replace(self.log, f"{self.log}.1")
        self.log.touch()

    def remove(self):
        shutil.rmtree(self.directory)


def freeze(process):
    process.send_signal(signal.SIGSTOP)
    os.waitid(os.P_PID, process.pid, os.WSTOPPED)


def has_open(process, path):
    for link in pathlib.Path(f"/proc/{process.pid}/fd").iterdir():
        try:
            if os.readlink(link) == str(path):
                return True
        except FileNotFoundError:
            pass
    return False


class ShortLivedFiles(AgentCase):
    def setUp(self):
        super().setUp()
        self.root = pathlib.Path(self.where, "containers").resolve()
        self.root.mkdir()
        self.patterns = ("-file", f"{self.root}/*/*-json.log", "-file", f"{self.root}/*.log")

    def status(self):
        with urllib.request.urlopen(f"http://{self.agent_api}/-/status", timeout=oklog.PATIENCE) as response:
            return json.load(response)

    def losses(self):
        return {(e["code"], e["subject"]): e for e in self.status().get("losses", []) if e["code"].startswith("file_")}

    def loss(self, code, subject):
        return oklog.until(lambda: self.losses().get((code, str(subject))), f"{code} for {subject}")

    def fill_spool(self, node):
        freeze(node.process)
        self.addCleanup(node.process.send_signal, signal.SIGCONT)
        busy = Container(self.root, "busy")
        busy.write(*(base64.b64encode(os.urandom(750)).decode() for _ in range(12_000)))
        oklog.until(lambda: self.status()["spool"]["bytes"] >= 1 << 20, "the spool to be full")
        return busy

    def until_measured(self, log):
        """Waits until the status accounts for every byte of the file."""
        def known_bytes():
            return sum(i["position"] + i["behind"] for i in self.status()["inputs"] if i["name"] == str(log))
        oklog.until(lambda: known_bytes() == log.stat().st_size, f"the status to show the size of {log.name}")

    def run_job(self, agent, name):
        job = Container(self.root, name)
        oklog.until(lambda: has_open(agent, job.log), "the agent to open the log")
        job.write(f"result of {name}.")
        return job

    def start(self, *flags):
        """Returns a node and an agent that has finished its first scan."""
        node = self.node(*oklog.QUICK).start()
        (self.root / "first.log").write_text("the first line\n")
        agent = self.agent(*self.patterns, *flags, node.durable)
        self.stored(node, "the first line")
        return node, agent

    def test_containers_that_come_and_go_while_the_spool_is_full_are_read(self):
        node, agent = self.start("-spool.size", "1MiB")
        self.fill_spool(node)
        jobs = [self.run_job(agent, f"job{number}") for number in range(3)]
        for job in jobs:
            job.remove()
        node.process.send_signal(signal.SIGCONT)
        for number in range(len(jobs)):
            self.stored(node, f"result of job{number}.")
        self.assertIn(b"result of job0.", node.query("-from", "1d", "-where", "container=job0").stdout)
        self.assertEqual(self.losses(), {})

    def test_the_status_says_that_a_full_spool_has_paused_reading(self):
        node, _ = self.start("-spool.size", "1MiB")
        self.assertNotIn("paused", self.agent_status())
        self.fill_spool(node)
        self.assertIn("Note: The spool is full (-spool.size), so reading is paused", self.agent_status())
        node.process.send_signal(signal.SIGCONT)
        oklog.until(lambda: "paused" not in self.agent_status(), "the note to disappear")

    def test_the_backlog_and_the_loss_include_lines_written_while_the_spool_is_full(self):
        node, agent = self.start("-spool.size", "1MiB")
        busy = self.fill_spool(node)
        for _ in range(2):
            busy.write(*["more"] * 1000)
            self.until_measured(busy.log)
        busy.write("the last line")
        size = busy.log.stat().st_size
        position = next(i["position"] for i in self.status()["inputs"] if i["name"] == str(busy.log))
        agent.terminate()
        agent.wait(oklog.PATIENCE)
        busy.remove()
        self.agent(*self.patterns, "-spool.size", "1MiB", node.durable)
        self.assertEqual(self.loss("file_deleted", busy.log)["values"], {"bytes": str(size - position)})

    def test_the_first_lost_file_of_a_new_container_is_counted(self):
        node, agent = self.start()
        app = Container(self.root, "app")
        app.write("file 0")
        self.stored(node, "file 0")
        freeze(agent)
        for number in range(1, 5):
            app.rotate()
            app.write(f"file {number}")
        agent.send_signal(signal.SIGCONT)
        self.assertEqual(self.loss("file_missed", app.log)["values"], {"files": "1"})
        for number in range(2, 5):
            self.stored(node, f"file {number}")

    def test_logs_that_a_frozen_agent_never_saw_are_reported_as_possibly_missed(self):
        node, agent = self.start()
        freeze(agent)
        job, app = Container(self.root, "job"), Container(self.root, "app")
        job.write("never seen")
        job.remove()
        for number in range(4):
            app.write(f"file {number}")
            app.rotate()
        for name, text in (("brief.log", "never seen\n"), ("empty.log", "")):
            (self.root / name).write_text(text)
            (self.root / name).unlink()
        (self.root / "draft.log").write_text("renamed\n")
        (self.root / "draft.log").rename(self.root / "final.log")
        agent.send_signal(signal.SIGCONT)
        expected = {("file_unseen", str(path)) for path in (job.directory, app.log, self.root / "brief.log")}
        for code, subject in expected:
            self.loss(code, subject)
        self.stored(node, "renamed")
        self.assertEqual(set(self.losses()), expected)

    def test_an_overflow_of_the_notification_queue_is_reported(self):
        limit = int(pathlib.Path("/proc/sys/fs/inotify/max_queued_events").read_text())
        if limit > 2_000_000:
            self.skipTest("the notification queue is too long to fill")
        _, agent = self.start()
        freeze(agent)
        with open(self.root / "a", "wb", buffering=0) as a, open(self.root / "b", "wb", buffering=0) as b:
            for _ in range(limit // 2 + 1):
                a.write(b"x")
                b.write(b"x")
        agent.send_signal(signal.SIGCONT)
        self.assertIn("max_queued_events", self.loss("file_unseen", self.patterns[1])["values"]["reason"])


if __name__ == "__main__":
    unittest.main()
