"""Tests the banner and messages that `oklog forward` prints on a terminal. Also tests piping lines to it without a
node address, and the output of `oklog agents`."""
import base64
import os
import pathlib
import pty
import select
import shutil
import subprocess
import time
import unittest

import oklog


class OnTerminal(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.screen, self.terminal = pty.openpty()
        self.addCleanup(os.close, self.screen)
        self.addCleanup(os.close, self.terminal)
        self.shown = b""
        self.spool = os.path.join(self.where, "spool")

    def see(self, words: str, times: int = 1) -> str:
        """Waits for `words`, and returns everything shown so far, with single spaces between words."""
        while (text := " ".join(self.shown.decode().split())).count(words) < times:
            self.assertTrue(select.select([self.screen], [], [], oklog.PATIENCE)[0], f"no {words!r} in {text!r}")
            self.shown += os.read(self.screen, 65536)
        return text

    def log_file(self, name: str, text: str, days_old: int = 0) -> str:
        path = pathlib.Path(self.where, "logs", name)
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        os.utime(path, (time.time() - days_old * 86400,) * 2)
        return str(path)

    def agent(self, *args: str, **how):
        how.setdefault("stderr", self.terminal)
        return self.popen("forward", "-file", f"{self.where}/logs/*.log", "-spool", self.spool, *args, **how)


class Banner(OnTerminal):
    def test_the_banner_names_skipped_files_and_suggests_a_working_command_to_send_one(self) -> None:
        node = self.node().start()
        self.log_file("app.log", "fresh\n")
        old = [self.log_file(name, "stale\n", days_old=2) for name in ("a old.log", "b.log")]
        self.agent("-topic", "shop", node.durable)
        text = self.see(node.durable, times=2)
        for fact in (f"3 files in {self.where}/logs", f"Spool {self.spool}", "-start beginning"):
            self.assertIn(fact, text)
        for path in old:
            self.assertIn(path, text.split("Skipped")[1])
        self.assertNotIn("msg=", text)
        self.assertNotIn("more than a day old", text)  # The loss log's warning would repeat the banner.
        oklog.until(lambda: node.lines("-from", "7d") == b"fresh\n", "the new file")
        command = next(line for line in self.shown.decode().splitlines() if "-time line" in line)
        subprocess.run(command.replace("oklog", oklog.BIN, 1), shell=True, check=True, env=oklog.environment())
        oklog.until(lambda: node.lines("-from", "7d", "-topic", "shop") == b"stale\nfresh\n", "the skipped file")

    def test_the_agent_reports_a_pattern_that_matches_no_files(self) -> None:
        self.agent(self.node().start().durable)
        self.assertNotIn("pattern=", self.see(f"{self.where}/logs/*.log"))

    def test_a_node_prints_no_routine_log_messages_after_its_startup_banner(self) -> None:
        # Without a keyring, the second node would cause a warning, after which all messages are shown.
        keyring = "-cluster.keyring", self.private_file("keyring", base64.b64encode(os.urandom(32)).decode())
        node = self.node(*keyring)
        node.process = subprocess.Popen(node.command(), stderr=self.terminal, env=oklog.environment())
        node.wait_until_ready()
        self.see("Next")
        other = self.node(*keyring, "-peer", node.addresses["cluster"], where=self.where + "/other")
        os.mkdir(other.where)
        other.start()
        oklog.until(lambda: node.metric("oklog_store_writes_columns"), "the cluster to enable columns")
        while select.select([self.screen], [], [], 0)[0]:
            self.shown += os.read(self.screen, 65536)
        self.assertNotIn(b"level=info", self.shown)
        self.assertEqual(node.stop(), 0)
        self.see("level=info")


class Errors(OnTerminal):
    def test_each_outage_and_recovery_is_reported_once(self) -> None:
        address, api = oklog.free_address(), oklog.free_address()
        self.log_file("app.log", "hello\n")
        self.agent("-api", api, address)
        self.assertIn(f"cannot connect to {address}", self.see("oklog ingeststore"))
        metrics = oklog.Node(self.where)
        metrics.addresses = {"api": api}
        failures = metrics.metric("oklog_forward_disconnects_total")
        oklog.until(lambda: metrics.metric("oklog_forward_disconnects_total") >= failures + 2, "more attempts")
        node = self.node("-ingest.durable", address).start()
        self.assertEqual(self.see("connected to").count("cannot connect"), 1)
        oklog.until(lambda: node.lines() == b"hello\n", "the line")
        node.kill()
        self.assertNotIn("msg=", self.see("cannot connect", times=2))

    def test_a_refused_token_is_explained_in_plain_text_instead_of_logfmt(self) -> None:
        access = self.private_file("access")
        self.make_token(access, "ops", "-may", "admin")
        node = self.node("-access", access).start()
        sender = self.popen("forward", self.log_file("app.log", "hello\n"), node.fast, stderr=self.terminal)
        self.assertEqual(sender.wait(oklog.PATIENCE), 1)
        text = self.see("OKLOG_TOKEN", times=2)
        for words in ("msg=", "keep retrying", "oklog ingeststore"):
            self.assertNotIn(words, text)

    def test_a_failed_start_prints_the_reason_and_no_banner(self) -> None:
        pathlib.Path(self.spool).touch()
        self.assertEqual(self.agent(oklog.free_address()).wait(oklog.PATIENCE), 1)
        text = self.see(self.spool)
        for words in ("msg=", "is running"):
            self.assertNotIn(words, text)

    def test_the_log_stays_in_logfmt_with_the_debug_flag_or_when_stderr_is_not_a_terminal(self) -> None:
        agent = self.agent(oklog.free_address(), stderr=subprocess.PIPE)
        self.assertRegex(agent.stderr.readline(), rb"^ts=\S+ level=\w+ msg=")
        self.end(agent)
        self.agent("-debug", oklog.free_address())
        self.see("level=warning msg=")


class Agents(OnTerminal):
    def test_the_agent_list_explains_that_it_omits_agents_started_without_the_fleet_flag(self) -> None:
        node = self.node().start()
        done = oklog.run("agents", "-store", node.api)
        self.assertEqual((done.returncode, done.stdout), (1, b""))
        for words in (b"-fleet", b"oklog status"):
            self.assertIn(words, done.stderr)
        self.agent("-fleet", node.api, stderr=subprocess.DEVNULL)
        oklog.until(lambda: oklog.run("agents", "-store", node.api).returncode == 0, "the agent")
        self.assertEqual(oklog.run("agents", "-store", node.api).stderr, b"")
        self.popen("agents", "-store", node.api, stdout=self.terminal, stderr=self.terminal)
        self.see("-fleet")


class WithoutAddress(OnTerminal):
    """These tests use the default port, so every command runs in a private network namespace."""

    def setUp(self) -> None:
        super().setUp()
        if not shutil.which("ip") or subprocess.run(["unshare", "-rmn", "true"], capture_output=True, check=False).returncode:
            self.skipTest("this test requires ip and network namespaces")
        hosts = self.private_file("hosts", "::1 localhost\n127.0.0.1 localhost\n")
        self.alone = ["unshare", "-rmn", "sh", "-c", 'ip link set lo up && mount --bind "$0" /etc/hosts && exec "$@"', hosts]

    def run_in(self, namespace: list[str], *args: str, **how) -> subprocess.CompletedProcess:
        return subprocess.run([*namespace, oklog.BIN, *args], capture_output=True, timeout=oklog.PATIENCE,
                              env=oklog.environment(), check=False, **how)

    def test_oklog_forward_sends_piped_or_redirected_input_to_the_local_node_if_no_address_is_given(self) -> None:
        node = self.node("-ingest.fast", "127.0.0.1:7651")
        node.process = subprocess.Popen([*self.alone, *node.command()], stderr=subprocess.DEVNULL, env=oklog.environment())
        node.wait_until_ready()
        beside = ["nsenter", "-t", str(node.process.pid), "-U", "-m", "-n", "--preserve-credentials"]
        done = self.run_in(beside, "forward", input=b"piped\n")
        self.assertEqual((done.returncode, done.stderr), (0, b""))
        with open(self.log_file("app.log", "redirected\n")) as file:
            self.assertEqual(self.run_in(beside, "forward", stdin=file).returncode, 0)
        oklog.until(lambda: self.run_in(beside, "query", "-store", node.api).stdout == b"piped\nredirected\n", "both lines")

    def test_piping_into_oklog_forward_fails_immediately_if_no_local_node_is_running(self) -> None:
        done = self.run_in(self.alone, "forward", input=b"piped\n")
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"oklog ingeststore", done.stderr)

    def test_oklog_forward_without_arguments_reports_a_usage_error_if_stdin_is_a_terminal_or_dev_null(self) -> None:
        for stdin in (self.terminal, subprocess.DEVNULL):
            self.assertEqual(self.run_in(self.alone, "forward", stdin=stdin).returncode, 2)


if __name__ == "__main__":
    unittest.main()
