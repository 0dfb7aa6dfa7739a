"""Tests what a new user sees on a terminal: the startup banner, -listen, -system and progress bars."""
import gzip
import os
import pathlib
import pty
import select
import shutil
import signal
import subprocess
import time
import unittest

import journald
import oklog


class OnTerminal(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.screen, self.terminal = pty.openpty()
        self.addCleanup(os.close, self.screen)
        self.addCleanup(os.close, self.terminal)
        self.shown = b""

    def see(self, words: str) -> str:
        """Waits until `words` appears on the terminal. Returns all output so far, with whitespace collapsed."""
        while words not in (text := " ".join(self.shown.decode().split())):
            self.assertTrue(select.select([self.screen], [], [], oklog.PATIENCE)[0], f"no {words!r} in {text!r}")
            self.shown += os.read(self.screen, 65536)
        return text

    def start(self, *flags: str, inside: tuple[str, ...] = ()) -> oklog.Node:
        node: oklog.Node = self.node(*flags)
        node.process = subprocess.Popen([*inside, *node.command()], stderr=self.terminal, env=oklog.environment())
        node.wait_until_ready()
        return node

    def need_namespaces(self) -> None:
        if not shutil.which("ip") or subprocess.run(["unshare", "-mn", "true"], capture_output=True, check=False).returncode:
            self.skipTest("namespaces need root and ip")


class Welcome(OnTerminal):
    def test_a_node_on_a_terminal_prints_a_startup_banner_instead_of_its_log_and_suggests_a_working_command(self) -> None:
        ports = [w for flag in ("-api", "-cluster", "-ingest.fast", "-ingest.durable", "-ingest.bulk") for w in (flag, ":0")]
        node = self.start("-listen", "localhost", *ports, "-ingest.syslog", "udp://:0", "-ingest.fluent", "127.0.0.2:0")
        hosts = sorted(oklog.place(address)[0] for address in node.addresses.values())
        self.assertEqual(hosts, ["127.0.0.1"] * 6 + ["127.0.0.2"])
        port = oklog.place(node.api)[1]
        text = self.see(f"{port} world")
        self.assertIn(f"Web UI http://localhost:{port}/ui/ Reading only lines that are sent to this node", text)
        self.assertIn("Access this machine only", text)
        self.assertNotIn("limit=", text)
        command = self.shown.decode().split("Next")[1].splitlines()[0].replace("oklog", oklog.BIN)
        self.assertEqual(subprocess.check_output(command, shell=True, env=oklog.environment()), b"hello world\n")
        self.assertEqual(node.stop(), 0)
        self.see("msg=stopped")

    def test_the_banner_lists_the_ports_that_are_open_to_the_network(self) -> None:
        self.need_namespaces()
        self.start("-api", ":7650", inside=("unshare", "-n", "sh", "-c", 'ip link set lo up && exec "$@"', "-"))
        self.see("open to the network on :7650; anyone there can read, write and erase logs")

    def test_a_node_that_fails_to_start_prints_the_reason(self) -> None:
        command = self.node("-ui.local").start().command()
        self.assertEqual(self.popen(*command[1:], stderr=self.terminal).wait(oklog.PATIENCE), 1)
        self.assertIn("flag=-ui.local", self.see("cannot start"))

    def test_the_listen_flag_is_rejected_if_it_is_invalid_or_would_have_no_effect(self) -> None:
        for value, why in (("localhost:80", b"without a port"), ("", b"an IP address"), ("::1", b"no effect")):
            done = oklog.run(*self.node("-listen", value).command()[1:])
            self.assertEqual(done.returncode, 2)
            self.assertIn(why, done.stderr)

    def test_the_warning_about_downgrading_appears_only_if_the_data_directory_already_exists(self) -> None:
        node = self.node("-store.columns", "off").start()
        node.forward(b"tea\n")
        self.assertEqual(node.stop(), 0)
        self.assertNotIn("older versions", node.log())
        self.assertNotIn("Web UI", node.log())
        node = self.node("-store.columns", "on").start()
        oklog.until(lambda: "columns are enabled, so older versions" in node.log(), "the warning")


class System(OnTerminal):
    """Runs the node with a private /var/log and without root's ability to bypass file permissions."""

    def setUp(self) -> None:
        super().setUp()
        self.need_namespaces()
        self.logs = pathlib.Path(self.where, "log")
        (self.logs / "shop").mkdir(parents=True)
        for name in ("syslog", "messages", "auth.log", "shop/auth.log", "wtmp"):
            (self.logs / name).write_text(name + "\n")

    def write_journal(self) -> pathlib.Path:
        machine = pathlib.Path("/etc/machine-id")
        if not os.path.exists(journald.WRITER) or not machine.exists() or len(machine.read_text().strip()) != 32:
            self.skipTest("it needs systemd-journal-remote and a machine id")
        path = self.logs / "journal" / machine.read_text().strip() / "system.journal"
        path.parent.mkdir(parents=True)
        journald.append(str(path), [journald.entry(int(time.time() * 1e6), machine=path.parent.name, MESSAGE="entry")])
        return path

    def reads(self, lines: str, *flags: str) -> oklog.Node:
        script = ('mount --bind "$0" /var/log && mount -t tmpfs none /run && '
                  'exec setpriv --inh-caps -all --bounding-set -all "$@"')
        node = self.start("-system", *flags, inside=("unshare", "-m", "sh", "-c", script, str(self.logs)))
        oklog.until(lambda: sorted(node.lines().decode().split()) == lines.split(), lines)
        return node

    def test_the_syslog_files_are_read_if_there_is_no_journal(self) -> None:
        node = self.reads("auth.log messages shop/auth.log syslog")
        self.see("Reading 4 files in /var/log")
        self.see("there are no journal files")
        self.assertNotIn(b"journal", oklog.run("status", "-store", node.api).stdout)

    def test_syslog_files_are_read_only_on_request_if_there_is_a_journal(self) -> None:
        self.write_journal()
        (self.logs / "ufw.log").write_text("ufw.log\n")
        self.reads("entry messages shop/auth.log", "-file", "/var/log/messages")
        self.see("Reading systemd journal, 2 files in /var/log")

    def test_the_banner_lists_logs_that_the_node_has_no_permission_to_read(self) -> None:
        for path in (self.write_journal(), self.logs / "auth.log", self.logs / "shop"):
            path.chmod(0)
        self.reads("messages syslog")
        for words in ("systemd-journal group", "/var/log/auth.log: Permission denied", "/var/log/shop: Permission denied"):
            self.see(words)


class Progress(OnTerminal):
    def send(self, command: str, path: pathlib.Path, progress: str) -> None:
        """Sends `path` while keeping the node paused until the text `progress` has appeared."""
        node = self.node().start()
        self.assertEqual(oklog.run(command, str(path), node.durable).stderr, b"")
        node.process.send_signal(signal.SIGSTOP)
        sender = self.popen(command, str(path), node.durable, stdout=self.terminal, stderr=self.terminal)
        self.see(progress)
        node.process.send_signal(signal.SIGCONT)
        self.assertEqual(sender.wait(oklog.PATIENCE), 0)

    def test_forwarding_a_compressed_file_shows_progress(self) -> None:
        path = pathlib.Path(self.where, "app.log.gz")
        path.write_bytes(gzip.compress((b"x" * 999 + b"\n") * 4000, 0))
        self.send("forward", path, " MB of 4.0 MB")
        self.see("done: 4.0 MB")

    def test_an_import_shows_progress(self) -> None:
        path = pathlib.Path(self.where, "old")
        path.mkdir()
        for name in ("a.flushed", "b.flushed"):
            (path / name).write_text("01ARZ3NDEKTSV4RRFFQ69G5FAV tea\n")
        self.send("import", path, "0 %, 0 of 2 segments")
        self.see("from 2 segments were imported")


if __name__ == "__main__":
    unittest.main()
