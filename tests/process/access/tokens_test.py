"""Tests commands and agents with a valid token, an invalid token and no token, against a node that requires one."""
import hashlib
import os
import re
import socket
import subprocess
import unittest

import oklog

ASKED = b"requires a token. Set OKLOG_TOKEN, use -token.file FILE"
REFUSED = b"was refused"
SECRET = "hunter2hunter2"


def read(path):
    with open(path, "rb") as f:
        return f.read()


class Tokens(oklog.Case):
    def setUp(self):
        super().setUp()
        self.right, self.wrong = (self.made(name) for name in ("ops", "other"))
        hashed = hashlib.sha256(self.right.encode()).hexdigest()
        access = self.write("access", f"ops admin * sha256:{hashed}\n")
        self.home = {"HOME": self.where}  # This home directory has no token file.
        self.closed = self.node(*oklog.QUICK, "-access", access).start()

    def made(self, name):
        said = oklog.run("token", name, "-may", "admin").stdout.decode()
        return re.search(r"\boklog_\w{38}\b", said).group()

    def write(self, name, text):
        path = os.path.join(self.where, name)
        with open(os.open(path, os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o600), "w") as f:
            f.write(text)
        return path

    def ask(self, *command, token=None, more=None):
        env = {**self.home, **({"OKLOG_TOKEN": token} if token else {}), **(more or {})}
        return oklog.run(command[0], "-store", self.closed.api, *command[1:], env=env)

    def forward(self, lines, **env):
        return oklog.run("forward", self.closed.fast, stdin=lines, env={**self.home, **env})

    def test_each_command_explains_a_missing_or_invalid_token(self):
        self.assertEqual(self.forward(b"GET /tea 200\n", OKLOG_TOKEN=self.right).returncode, 0)
        commands = ("query tea", "query -f -m 1 tea", "query -top level", "grep tea", "tail", "logs tea", "stream -m 1", "topics",
                    "labels", "status", "members", "verify -fast", "drain -cancel 01AB", "forget 01AB", "agents", "alert list",
                    "standing list", "keep", "drop", "bucket", "erase list")
        for command in map(str.split, commands):
            with self.subTest(command):
                missing = self.ask(*command)
                self.assertIn(ASKED, missing.stderr)
                self.assertNotEqual(missing.returncode, 0)
                token = self.made("other")  # Use a new token each time, because repeated failures are throttled.
                wrong = self.ask(*command, token=token)
                self.assertIn(REFUSED, wrong.stderr)
                self.assertNotEqual(wrong.returncode, 0)
                self.assertNotIn(b"oklog_", wrong.stderr + wrong.stdout)
                if command[0] == "stream":
                    continue  # With a valid token, the stream would wait for lines.
                right = self.ask(*command, token=self.right)
                self.assertNotRegex(right.stderr, b"token|40[13]")
        self.assertNotRegex(self.closed.log(), r"\boklog_\w{38}\b")
        for command in ("alert list", "standing list"):
            self.assertIn(b"Set OKLOG_TOKEN", self.ask(*command.split()).stderr, command)

    def test_the_verify_command_requires_a_token_even_if_anonymous_clients_have_the_watch_permission(self):
        hashed = hashlib.sha256(self.right.encode()).hexdigest()
        access = self.write("watched", f"everyone watch - open\nops admin * sha256:{hashed}\n")
        where = os.path.join(self.where, "second")
        os.mkdir(where)
        self.closed = self.node(*oklog.QUICK, "-access", access, where=where).start()
        done = self.ask("verify", "-fast")
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        self.assertIn(b"a token. Set OKLOG_TOKEN", done.stderr)
        self.assertEqual(self.ask("verify", "-fast", token=self.right).returncode, 0)

    def test_a_token_may_come_from_a_private_file_but_never_from_the_command_line(self):
        named = self.write("named", self.right + "\n")
        self.assertEqual(self.ask("members", "-token.file", named).returncode, 0)
        marked = self.write("marked", "\ufeff" + self.right + "\r\n")  # Notepad adds a BOM and CRLF.
        self.assertEqual(self.ask("members", "-token.file", marked).returncode, 0)
        self.assertEqual(self.ask("members", more={"OKLOG_TOKEN_FILE": named}).returncode, 0)
        # -token.file takes precedence over OKLOG_TOKEN, which takes precedence over OKLOG_TOKEN_FILE.
        self.assertEqual(self.ask("members", "-token.file", named, token=self.wrong).returncode, 0)
        self.assertNotEqual(self.ask("members", token=self.wrong, more={"OKLOG_TOKEN_FILE": named}).returncode, 0)
        os.makedirs(os.path.join(self.where, ".config", "oklog"))
        usual = self.write(".config/oklog/token", self.right)
        self.assertEqual(self.ask("members").returncode, 0)
        os.chmod(usual, 0o644)
        said = self.ask("members")
        self.assertEqual(said.returncode, 2)
        self.assertIn(f"chmod 600 {usual}".encode(), said.stderr)
        typed = self.ask("members", "-token", self.right)
        self.assertEqual(typed.returncode, 2)
        self.assertIn(b"in the environment variable OKLOG_TOKEN or in a file (-token.file)", typed.stderr)
        self.assertNotIn(self.right.encode(), typed.stderr)

    def test_a_home_directory_that_cannot_be_opened_is_treated_as_having_no_token_file(self):
        home = os.path.join(self.where, "loop")
        os.symlink(home, home)  # Even root cannot open this directory.
        self.assertIn(b"requires a token", self.ask("members", more={"HOME": home}).stderr)

    def test_an_agent_keeps_its_lines_until_its_token_is_valid(self):
        token = self.write("token", self.wrong)
        log = self.write("agent.log", "")
        with open(log, "ab") as said:
            agent = self.popen("forward", "-token.file", token, self.closed.fast, stdin=subprocess.PIPE, stderr=said,
                               env=oklog.environment(self.home))
        agent.stdin.write(b"GET /cup 404\n")
        agent.stdin.close()
        oklog.until(lambda: REFUSED in read(log), "the agent to say why")
        self.assertIsNone(agent.poll())
        self.write("token", self.right)
        self.assertEqual(agent.wait(timeout=oklog.PATIENCE), 0)
        found = self.ask("query", "cup", token=self.right)
        self.assertEqual(found.stdout, b"GET /cup 404\n")
        self.assertNotIn(b"oklog_", read(log))

    def test_forwarding_a_file_without_a_token_fails_instead_of_retrying(self):
        path = self.write("app.log", "GET /tea 200\n")
        named = oklog.run("forward", path, self.closed.fast, env=self.home)
        with open(path, "rb") as lines:
            redirected = subprocess.run([oklog.BIN, "forward", self.closed.fast], stdin=lines, capture_output=True,
                                        timeout=oklog.PATIENCE, env=oklog.environment(self.home))
        for ended in named, redirected:
            self.assertEqual(ended.returncode, 1)
            self.assertIn(b"no ingester accepted the lines: this cluster requires a token", ended.stderr)

    def test_tokens_do_not_appear_in_the_process_list(self):
        agent = self.popen("forward", self.closed.fast, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL,
                           env=oklog.environment({**self.home, "OKLOG_TOKEN": self.right}))
        place = f"/proc/{agent.pid}/"
        oklog.until(lambda: b"OKLOG_TOKEN=xxx" in read(place + "environ"), "the token to be blotted out")
        self.assertNotIn(self.right.encode(), read(place + "environ") + read(place + "cmdline"))
        agent.stdin.close()
        self.assertEqual(agent.wait(timeout=oklog.PATIENCE), 0)

    def test_a_password_on_the_command_line_is_masked_and_causes_a_warning(self):
        broker = socket.create_server(("127.0.0.1", 0))
        broker.settimeout(oklog.PATIENCE)
        self.addCleanup(broker.close)
        url = f"amqp://me:{SECRET}@127.0.0.1:{broker.getsockname()[1]}/"
        for typed in (True, False):
            log = self.write("mq.log", "")
            env = {**self.home, "OKLOG_TOKEN": self.right, **({} if typed else {"OKLOG_MQ": url})}
            with open(log, "ab") as said:
                flags = (["-mq", url] if typed else []) + ["-mq.queue", "q", "-spool", "none"]
                agent = self.popen("forward", *flags, self.closed.fast, stdin=subprocess.DEVNULL, stderr=said,
                                   env=oklog.environment(env))

            def shown():
                return read(f"/proc/{agent.pid}/cmdline") + read(f"/proc/{agent.pid}/environ") + read(log)
            oklog.until(lambda: agent.poll() is not None or b"xxxxxxxx" in shown(), "the password to be blotted out")
            self.assertIsNone(agent.poll())
            broker.accept()[0].close()
            warning = b"other users could see the RabbitMQ password"
            if typed:
                oklog.until(lambda: warning in read(log), "the warning")
            said = shown()
            self.assertNotIn(SECRET.encode(), said)
            self.assertEqual(warning in said, typed)
            self.end(agent)


class Tls(oklog.Case):
    """Tests commands over TLS with a private CA, and the error messages for certificate problems."""
    def setUp(self):
        super().setUp()
        self.certs = os.path.join(self.where, "certs")
        made = oklog.run("tls", self.certs, "localhost")
        self.assertEqual(made.returncode, 0, made.stderr)
        self.ca = os.path.join(self.certs, "ca.crt")
        keys = ("-tls.cert", os.path.join(self.certs, "localhost.crt"), "-tls.key", os.path.join(self.certs, "localhost.key"))
        self.safe = self.node(*oklog.QUICK, *keys, "-tls.ca", self.ca).start()
        self.url = "https://localhost:" + self.safe.api.rsplit(":", 1)[1]
        self.env = {"HOME": self.where}

    def test_commands_and_agents_can_be_configured_to_trust_a_private_ca(self):
        lines = "tls://localhost:" + self.safe.fast.rsplit(":", 1)[1]
        sent = oklog.run("forward", "-tls.ca", self.ca, lines, stdin=b"GET /tea 200\n", env=self.env)
        self.assertEqual(sent.returncode, 0, sent.stderr)
        for how in (["-tls.ca", self.ca], []):
            env = self.env if how else {**self.env, "OKLOG_TLS_CA": self.ca}
            found = oklog.run("query", "-store", self.url, *how, "tea", env=env)
            self.assertEqual((found.returncode, found.stdout), (0, b"GET /tea 200\n"), found.stderr)
        for command in ("status", "members", "topics"):
            done = oklog.run(command, "-store", self.url, "-tls.ca", self.ca, env=self.env)
            self.assertEqual(done.returncode, 0, done.stderr + done.stdout)

    def test_an_untrusted_ca_and_a_port_without_tls_are_reported(self):
        stranger = oklog.run("query", "-store", self.url, "tea", env=self.env)
        self.assertEqual(stranger.returncode, 2)
        self.assertRegex(stranger.stderr, b"localhost.*(issue|authorit)")
        where = os.path.join(self.where, "plain")
        os.mkdir(where)
        plain = self.node(where=where).start()
        port = plain.api.rsplit(":", 1)[1]
        spoken = oklog.run("query", "-store", "https://localhost:" + port, "-tls.ca", self.ca, "tea", env=self.env)
        self.assertEqual(spoken.returncode, 2)
        self.assertIn(b"TLS", spoken.stderr)


if __name__ == "__main__":
    unittest.main()
