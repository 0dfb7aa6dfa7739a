"""Tests `oklog login` and `oklog logout` against npm's oidc-provider, and the commands that use the sign-in."""
import fcntl
import http.server
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import threading
import time
import unittest
from typing import Any

import device_flow
import issuer
import npm_clients
import oklog
from cluster import ClusterCase

OTHER_ADDRESS = "10.77.0.1"
PIPES: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
Outcome = subprocess.CompletedProcess[str]


def call_tool(mcp: "subprocess.Popen[str]") -> Any:
    call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "search_lines", "arguments": {}}}
    print(json.dumps(call), file=mcp.stdin, flush=True)
    return json.loads(npm_clients.read_line(mcp))["result"]


class Front:
    """Serves a node under / and /logs, except for the routes in `pages`. It records the tokens that it receives."""

    def __init__(self, case: oklog.Case, node: oklog.Node) -> None:
        self.pages: dict[str, tuple[int, Any]] = {}
        self.tokens: list[str] = []
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                target = re.sub(r"^/logs[^-]*/-/", "/-/", self.path)
                headers = {name: value for name, value in self.headers.items() if name == "Authorization"}
                outer.tokens += headers.values()
                if target in outer.pages:
                    status, body = outer.pages[target][0], json.dumps(outer.pages[target][1]).encode()
                else:
                    status, _, body = node.get(target, headers)
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            do_POST = do_GET

            def log_message(self, *_: Any, **__: Any) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        case.addCleanup(server.server_close)
        case.addCleanup(server.shutdown)
        self.api = f"127.0.0.1:{server.server_port}"


class LoginCase(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.folder = pathlib.Path(self.where, "home/.config/oklog")
        self.file = self.folder / "logins.json"
        self.env = {"HOME": self.where + "/home", "XDG_CONFIG_HOME": ""}
        self.access = self.private_file("access", "shop read shop group:ana\nops admin * group:olga\n")
        self.admin = self.make_token(self.access, "root", "-may", "admin")
        self.keyring = self.private_file("keyring", "A" * 43 + "=\n")

    def start(self, *flags: str, certificate: tuple[str, ...] = ()) -> None:
        self.provider = device_flow.Provider(self, *certificate)
        self.n1 = self.add_node("n1", *flags)

    def add_node(self, name: str, *flags: str, peer: oklog.Node | None = None) -> oklog.Node:
        node: oklog.Node = self.member(
            name, "-name", name, "-access", self.access, "-cluster.keyring", self.keyring, "-oidc.issuer", self.provider.url,
            "-oidc.cli-client-id", "oklog-cli", *flags, peer=peer)
        return node.start()

    def spawn(self, *args: str, **env: str) -> "subprocess.Popen[str]":
        process: subprocess.Popen[str] = self.popen(
            *args, env=oklog.environment({**self.env, "OKLOG_STORE": self.n1.api, **env}), cwd=self.where, **PIPES)
        return process

    def finish(self, process: "subprocess.Popen[str]", code: int, stdin: str = "") -> Outcome:
        out, err = process.communicate(stdin, timeout=oklog.PATIENCE)
        self.assertEqual(process.returncode, code, out + err)
        self.assertNotRegex(out + err, r"eyJ|\x1b|\x07")
        return subprocess.CompletedProcess(process.args, code, out, err)

    def do(self, *args: str, code: int = 0, **env: str) -> Outcome:
        return self.finish(self.spawn(*args, **env), code)

    def login(self, user: str, *flags: str, code: int = 0, ca: str | None = None, **env: str) -> Outcome:
        process = self.spawn("login", *flags, **env)
        device_flow.confirm(device_flow.page_in(device_flow.read_prompt(process)), user, ca=ca)
        return self.finish(process, code)

    def saved(self) -> list[dict[str, Any]]:
        logins: list[dict[str, Any]] = json.loads(self.file.read_text())["logins"]
        return logins

    def age(self, seconds: int) -> None:
        """Makes commands believe that the saved token is this old."""
        obtained = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - seconds))
        self.file.write_text(json.dumps({"logins": [login | {"obtained": obtained} for login in self.saved()]}))

    def send(self, topic: str, text: str) -> None:
        self.finish(self.spawn("forward", "-topic", topic, "tcp://" + self.n1.fast, OKLOG_TOKEN=self.admin), 0, text)


class SigningIn(LoginCase):
    def test_a_user_signs_in_searches_with_the_permissions_of_their_group_and_signs_out(self) -> None:
        self.start()
        self.send("shop", "tea sold\n")
        self.send("hr", "tea break\n")
        self.assertIn(f"run `oklog login -store http://{self.n1.api}`", self.do("query", "tea", code=2).stderr)
        done = self.login("ana")
        self.assertEqual((done.stdout, done.stderr),
                         (f"Signed in to http://{self.n1.api} as ana@example.com, with the read permission for shop.\n", ""))
        self.assertEqual((self.file.stat().st_mode & 0o777, self.folder.stat().st_mode & 0o777), (0o600, 0o700))
        self.assertEqual(self.do("query", "tea").stdout, "tea sold\n")
        self.assertRegex(self.do("status").stdout, "^UNKNOWN: .* is up")
        self.assertIn("your account does not have permission", self.do("keep", "shop", "-disk", "30d", code=2).stderr)
        self.assertEqual(self.provider.renewals(), [])

        refresh_token = self.saved()[0]["refresh_token"]
        copy = self.file.read_text()
        other = self.folder / "token"
        other.write_text("unrelated")
        self.assertEqual(self.do("logout").stdout, f"Signed out of http://{self.n1.api}.\n")
        self.assertEqual((self.file.exists(), other.read_text()), (False, "unrelated"))
        other.unlink()
        self.assertEqual(self.provider.set()[-1]["form"]["token"], refresh_token)
        self.assertFalse([r for r in self.provider.set() if r["authorization"] or "client_secret" in r["form"]])
        self.assertIn("requires a token", self.do("query", "tea", code=2).stderr)
        self.assertEqual(self.do("logout").stdout, "You are not signed in.\n")
        self.file.touch(0o600)
        self.file.write_text(copy)
        self.age(3600)
        self.assertIn("your sign-in has ended", self.do("query", "tea", code=2).stderr)

    def test_an_explicit_token_always_wins_and_agents_never_use_the_sign_in(self) -> None:
        reader = self.make_token(self.access, "bob", "-may", "read", "-topics", "hr")
        self.start()
        self.send("shop", "tea sold\n")
        self.assertIn("will use the token in OKLOG_TOKEN instead", self.login("olga", OKLOG_TOKEN=reader).stderr)
        self.assertEqual(self.do("query", "tea").stdout, "tea sold\n")
        front = Front(self, self.n1)
        self.login("olga", "-store", front.api)
        front.tokens.clear()
        log = pathlib.Path(self.where, "agent.log")
        with open(log, "wb") as output:
            self.popen("forward", "-fleet", front.api, "-spool", self.where + "/spool", env=oklog.environment(self.env),
                       stdin=subprocess.DEVNULL, stderr=output)
        oklog.until(lambda: "requires a token" in log.read_text(), "the agent to be refused")
        self.assertEqual(front.tokens, [])
        self.assertNotIn("oklog login", log.read_text())

        path = self.private_file("bob.token", reader)
        self.do("query", "tea", code=1, OKLOG_TOKEN=reader)
        self.do("query", "tea", "-token.file", path, code=1)
        shutil.copy(path, self.folder / "token")
        self.do("query", "tea", code=1)
        self.assertIn(f"will use the token in {self.folder}/token instead", self.login("olga").stderr)

    def test_each_sign_in_is_sent_only_to_its_own_host_port_and_path(self) -> None:
        self.start()
        front, stranger = Front(self, self.n1), Front(self, self.n1)
        self.login("olga", "-store", f"http://{front.api}/logs")
        front.tokens.clear()
        for address in (front.api, f"http://{front.api}/logs2", f"http://{front.api}/logs/inner", f"http://{stranger.api}/logs",
                        f"http://{front.api.replace('127.0.0.1', 'localhost')}/logs"):
            self.assertIn("requires a token", self.do("members", "-store", address, code=2).stderr)
        self.assertEqual(front.tokens + stranger.tokens, [])
        self.do("members", "-store", f"{oklog.free_address()},http://{front.api}/logs/ui/")

        self.login("ana", "-store", front.api)
        cluster = json.loads(self.n1.get("/-/cluster", issuer.bearer(self.admin))[2])
        cluster["members"][0]["api"] = stranger.api
        front.pages["/-/cluster"] = (200, cluster)
        self.assertIn(f"was not sent to {stranger.api}", self.do("drain", "n1", "-store", front.api, code=1).stderr)
        self.assertEqual(stranger.tokens, [])

        self.assertIn("not signed in to that address", self.do("logout", code=1).stderr)
        self.do("logout", "-store", front.api)
        self.assertEqual([login["subject"] for login in self.saved()], ["olga"])
        self.do("logout", OKLOG_STORE="")
        self.assertFalse(self.file.exists())

    def test_status_needs_one_address_but_verify_needs_the_address_of_every_node(self) -> None:
        self.start()
        n2 = self.add_node("n2", peer=self.n1)
        self.login("olga")
        oklog.until(lambda: self.spawn("status").communicate()[0].startswith("OK: Both nodes are up"), "the verdict OK")
        self.assertEqual(self.do("status").stderr, "")
        self.assertNotIn("access denied", n2.log())
        self.assertIn(f"was not sent to {n2.api} because you did not sign in to", self.do("verify", "-fast", code=3).stderr)
        self.login("olga", "-store", f"{self.n1.api},{n2.api}")
        self.assertEqual(len(self.saved()), 1)
        self.assertEqual(self.do("verify", "-fast").stderr, "")
        n2.kill()
        # The statuses come from n1, which reuses the ones that it has just collected.
        oklog.until(lambda: self.spawn("status").communicate()[0].startswith("PROBLEM"), "the verdict PROBLEM")
        self.assertRegex(self.do("status", code=1).stdout, "(?s)^PROBLEM: .*n2")

    def test_the_providers_private_ca_is_remembered_for_renewals(self) -> None:
        self.assertEqual(oklog.run("tls", self.where + "/certs", "127.0.0.1").returncode, 0)
        ca, name = self.where + "/certs/ca.crt", self.where + "/certs/127.0.0.1"
        self.start("-oidc.ca", ca, certificate=(name + ".crt", name + ".key"))
        self.assertIn("-oidc.ca", self.do("login", code=1).stderr)
        self.login("olga", "-oidc.ca", "certs/ca.crt", ca=ca)
        self.age(3600)
        self.assertEqual(oklog.run("members", "-store", self.n1.api, env=self.env).returncode, 0)
        self.assertEqual(self.provider.renewals(), [200])

    def test_the_token_is_not_sent_unencrypted_to_another_machine(self) -> None:
        if "IN_NAMESPACE" not in os.environ:
            if not shutil.which("ip") or subprocess.run(["unshare", "-rn", "true"], capture_output=True, check=False).returncode:
                self.skipTest("namespaces need unshare and ip")
            npm_clients.install()
            script = f'ip link set lo up && ip address add {OTHER_ADDRESS}/32 dev lo && IN_NAMESPACE=1 exec "$@"'
            name = ".".join(self.id().split(".")[-2:])
            done = subprocess.run(["unshare", "-rn", "sh", "-c", script, "-", sys.executable, __file__, name],
                                  capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, done.stderr)
            return
        self.assertEqual(oklog.run("tls", self.where + "/certs", OTHER_ADDRESS + ",127.0.0.1").returncode, 0)
        ca, name = self.where + "/certs/ca.crt", f"{self.where}/certs/{OTHER_ADDRESS}"
        tls = ("-api", f"{OTHER_ADDRESS}:{oklog.free_port()}", "-cluster", OTHER_ADDRESS + ":0",
               "-tls.cert", name + ".crt", "-tls.key", name + ".key")
        self.start(*tls)
        self.assertIn("would not be encrypted", self.do("login", code=2).stderr)
        secure = ("-store", "https://" + self.n1.api, "-tls.ca", ca)
        self.assertIn("-oidc.issuer is not an https URL", self.do("login", *secure, code=1).stderr)
        self.n1.kill()
        self.start(*tls, "-oidc.ca", ca, certificate=(name + ".crt", name + ".key"))
        self.login("olga", *secure, "-oidc.ca", ca, ca=ca)
        self.assertEqual(self.do("members", *secure).stderr, "")
        self.assertIn("the connection is not encrypted", self.do("members", code=2).stderr)
        self.assertEqual(self.do("members", "-token.plain").stderr, "")


class Renewal(LoginCase):
    def test_concurrent_commands_use_a_rotating_refresh_token_only_once(self) -> None:
        self.start()
        self.login("olga")
        self.provider.set(delay=500)
        for rounds in (1, 2):
            self.age(3600)
            with open(self.folder / "logins.lock", encoding="ascii") as lock:
                fcntl.flock(lock, fcntl.LOCK_EX)
                commands = [self.spawn("members") for _ in range(4)]
            self.assertEqual([self.finish(command, 0).stderr for command in commands], [""] * 4)
            self.assertEqual(self.provider.renewals(), [200] * rounds)

    def test_long_running_commands_outlive_their_token_and_end_when_the_user_is_disabled(self) -> None:
        self.start()
        self.provider.set(seconds=4)
        self.login("ana")
        followers = [self.spawn("stream"), self.spawn("stream", "-json"), self.spawn("tail", "-f")]
        mcp = self.spawn("mcp")

        def send_line() -> int:
            """Returns the number of renewals so far."""
            sent.append(f"line {len(sent)}")
            self.send("shop", sent[-1] + "\n")
            return len(self.provider.renewals())

        self.assertFalse(call_tool(mcp).get("isError"))
        oklog.until(lambda: b"\noklog_store_streams 3\n" in self.n1.get("/metrics", issuer.bearer(self.admin))[2],
                    "three streams")
        sent: list[str] = []
        before = len(self.provider.renewals())
        oklog.until(lambda: send_line() >= before + 2, "the commands to resume their streams")
        send_line()
        for follower in followers:
            lines = [npm_clients.read_line(follower).strip() for _ in sent]
            self.assertEqual([json.loads(line)["line"] if line.startswith("{") else line for line in lines], sent)
        self.assertIn(sent[-1], json.dumps(call_tool(mcp)))  # The tool shows only the newest 20 lines.
        self.assertEqual(set(self.provider.renewals()), {200})

        self.provider.set(disabled=True)
        for follower, code in zip(followers, (1, 1, 2)):
            done = self.finish(follower, code)
            self.assertEqual(done.stdout, "")
            self.assertRegex(done.stderr, r"^oklog \w+: warning: your sign-in has ended, .*Run `oklog login -store ")
        self.assertIn("your sign-in has ended", json.dumps(call_tool(mcp)))
        self.assertEqual(self.provider.renewals().count(400), 1)
        self.provider.set(disabled=False, seconds=3600)
        self.login("ana")
        oklog.until(lambda: not call_tool(mcp).get("isError"), "the MCP server to use the new sign-in")

    def test_a_running_command_uses_the_token_that_another_has_saved_if_it_cannot_renew_it(self) -> None:
        self.start()
        self.provider.set(seconds=4)
        self.login("ana")
        mcp = self.spawn("mcp")
        self.assertFalse(call_tool(mcp).get("isError"))
        expiry = time.time() + 4
        oklog.until(lambda: time.time() > expiry, "the MCP server's token to expire")
        self.provider.set(seconds=3600)
        self.do("query", "tea", code=1)
        self.age(1801)  # The new token is due for renewal, but is valid for another half hour.
        self.provider.stop()
        result = call_tool(mcp)
        self.assertFalse(result.get("isError"), result)

    def test_a_sign_in_survives_an_outage_of_the_provider(self) -> None:
        self.start()
        self.login("olga")
        self.provider.set(errors=[[503, {}]] * 2)
        self.age(1801)
        self.assertEqual(self.do("members").stderr, "")
        self.age(3600)
        self.assertIn(f"cannot renew your sign-in: {self.provider.url}: the provider responded with status 503",
                      self.do("members", code=2).stderr)
        self.do("members")
        self.assertEqual(self.provider.renewals(), [200])
        self.provider.stop()
        self.assertIn("were deleted, but could not be revoked", self.do("logout", code=1).stderr)
        self.assertFalse(self.file.exists())
        self.assertIn("Try again later", self.do("login", code=1).stderr)

    def test_a_renewed_token_must_have_the_same_issuer_audience_and_subject(self) -> None:
        self.start()
        self.provider.set(refresh=False)
        self.assertIn("no refresh token, so this sign-in ends in 1h", self.login("olga").stderr)
        self.age(3600)
        self.assertIn("your sign-in has ended", self.do("members", code=2).stderr)
        self.provider.set(refresh=True)
        self.login("olga")
        self.age(3600)
        copy = self.file.read_text()
        claims = {"iss": self.provider.url, "aud": "oklog-cli", "sub": "olga", "iat": 1, "exp": 61}
        tokens = {problem: issuer.jwt({"alg": "RS256"}, claims | change, lambda _: b"x") for problem, change in (
            ("wrong issuer", {"iss": "https://other"}), ("wrong audience", {"aud": ["oklog"]}), ("wrong subject", {"sub": "ana"}),
            ("wrong validity period", {"exp": 0}))}
        for problem, token in (tokens | {"no signed ID token": tokens["wrong issuer"] + "\r\nX-Other: 1"}).items():
            self.file.write_text(copy)
            self.provider.set(errors=[[200, {"id_token": token}]])
            self.assertRegex(self.do("members", code=2).stderr, "your sign-in has ended, .*" + problem)


class Failures(LoginCase):
    def test_a_failed_sign_in_names_its_cause_and_saves_nothing(self) -> None:
        self.start()
        self.assertRegex(self.login("nobody", code=1).stderr, "none of the groups .* Ask an administrator")
        declined = self.spawn("login")
        device_flow.confirm(device_flow.page_in(device_flow.read_prompt(declined)), "ana", approve=False)
        self.assertIn("access_denied", self.finish(declined, 1).stderr)

        front = Front(self, self.n1)
        settings = json.loads(self.n1.get("/-/signin/settings")[2])
        for page, expected in (((404, "none"), "this node does not offer sign-in, because"),
                               ((200, settings | {"cli_client_id": ""}), "set -oidc.cli-client-id"),
                               ((200, settings | {"cli_client_id": "confidential"}), "is a public client"),
                               ((200, settings | {"cli_client_id": "\x1b[2J"}), "is a public client"),
                               ((200, settings | {"issuer": "file:///"}), "not an https URL")):
            front.pages["/-/signin/settings"] = page
            self.assertIn(expected, self.do("login", "-store", front.api, code=1).stderr)
        front.pages["/-/signin/settings"] = (404, "none")
        self.assertNotIn("oklog login", self.do("members", "-store", front.api, code=2).stderr)
        self.assertFalse(self.file.exists())

    def test_polling_obeys_the_provider_and_ends_when_the_code_expires(self) -> None:
        self.start()
        self.provider.set(device={"expires_in": 3, "interval": 0.001})
        self.assertIn("the code expired", self.do("login", code=1).stderr)
        self.assertLessEqual(len(self.provider.set()), 3)
        before = len(self.provider.set(device={"expires_in": 6}, errors=[[400, {"error": "slow_down"}]]))
        self.assertIn("the code expired", self.do("login", code=1).stderr)
        self.assertEqual([request["path"] for request in self.provider.set()[before:]], ["/device/auth", "/token"])
        self.provider.set(device={}, errors=[[503, {}]])
        self.login("ana")

    def test_text_from_the_provider_or_the_node_cannot_control_the_terminal(self) -> None:
        self.start()
        evil = "\x1b]0;title\x07"
        self.provider.set(device={"user_code": evil, "verification_uri_complete": f"{self.provider.url}/?{evil}"},
                          errors=[[400, {"error": evil, "error_description": evil}]])
        self.assertEqual(self.do("login", code=1).stderr.count("title"), 4)
        self.provider.set(device={"verification_uri_complete": "javascript:alert(1)"})
        self.assertNotIn("javascript", self.do("login", code=1).stderr)
        self.provider.set(device={})
        front = Front(self, self.n1)
        front.pages["/-/login"] = (200, {"name": evil, "may": evil, "topics": [evil]})
        self.assertEqual(self.login("ana", "-store", front.api).stdout.count("title"), 3)

    def test_a_file_that_is_damaged_or_readable_by_others_is_refused(self) -> None:
        self.start()
        self.login("olga")
        self.file.chmod(0o644)
        self.assertIn("chmod 600", self.do("members", code=2).stderr)
        self.file.chmod(0o600)
        self.file.write_text(self.file.read_text()[:-20])
        self.assertIn("logins.json is damaged", self.do("members", code=2).stderr)
        self.do("members", OKLOG_TOKEN=self.admin)
        self.assertIn("no home directory", self.do("login", code=1, HOME="").stderr)


if __name__ == "__main__":
    unittest.main()
