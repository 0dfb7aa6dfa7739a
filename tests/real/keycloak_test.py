"""Signs in to three nodes with Keycloak, in Chromium and with `oklog login`, using the settings in the manual."""
import json
import pathlib
import re
import shlex
import subprocess
import unittest
import urllib.request
import uuid
from typing import Any

import device_flow
import issuer
import keycloak_server
import npm_clients
import oklog
import programs
from cluster import ClusterCase
from tinyproxy import Tinyproxy

MANUAL = "".join((programs.TOP / page).read_text(encoding="utf-8") for page in ("docs/teams.md", "docs/reference/rights.md"))
SECRET = "the-client-secret"
TOKEN_SECONDS = 8
FLOWS = {"Standard flow": {"standardFlowEnabled": True},
         "OAuth 2.0 Device Authorization Grant": {"attributes": {"oauth2.device.authorization.grant.enabled": "true"}}}
GROUPS_MAPPER = {"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
                 "config": {"claim.name": "groups", "id.token.claim": "true", "full.path": "false"}}


def clients_in_manual(ui_url: str) -> list[dict[str, Any]]:
    """Translates the manual's table of clients for Keycloak's admin API."""
    clients = []
    for name, authentication, flow, redirect in re.findall(r"^\| `([\w-]+)` \| (On|Off) \| (.+?) \| (.+?) \|$", MANUAL, re.M):
        client: dict[str, Any] = {"clientId": name, "publicClient": authentication == "Off", "standardFlowEnabled": False,
                                  "protocolMappers": [GROUPS_MAPPER], **FLOWS[flow]}
        client["attributes"] = {**client.get("attributes", {}), "pkce.code.challenge.method": "S256"}
        if authentication == "On":
            client |= {"secret": SECRET, "redirectUris": [redirect.strip("`").replace("https://logs.example.com", ui_url)]}
        clients.append(client)
    return clients


def flags_in_manual(replacements: dict[str, str]) -> list[str]:
    found = re.search(r"<!-- sign-in -->\n```sh\noklog ingeststore (.*?)```", MANUAL, re.S)
    assert found is not None
    words = shlex.split(found[1].replace("\\\n", ""))
    assert replacements.keys() <= set(words), words
    return [replacements.get(word, word) for word in words]


class Keycloak(ClusterCase):
    server: keycloak_server.Server

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = keycloak_server.Server()
        cls.addClassCleanup(cls.server.close)
        cls.server.wait_until_ready()

    def setUp(self) -> None:
        super().setUp()
        address = oklog.free_address()
        self.ui_url = "http://" + address
        self.create_realm()
        access = self.private_file("access", "shop alert shop,cart group:shop-devs\n")
        self.token = self.make_token(access, "ops", "-may", "admin")
        self.flags = flags_in_manual({
            "access": access, "keyring": self.private_file("keyring", "A" * 43 + "=\n"),
            "client-secret": self.private_file("client-secret", SECRET), "https://logs.example.com": self.ui_url,
            "https://id.example.com/realms/company": f"{self.server.url}/realms{self.realm}"})
        first = self.member("n1", *self.flags, "-api", address).start()
        self.nodes = [first, *(self.member(name, *self.flags, peer=first).start() for name in ("n2", "n3"))]
        self.send("shop", "tea for shop")
        self.send("billing", "tea for billing")
        oklog.until(lambda: all(n.query("tea", env={"OKLOG_TOKEN": self.token}).stdout.count(b"\n") == 2 and
                                n.query("-c", env={"OKLOG_TOKEN": self.token}).returncode == 0 for n in self.nodes),
                    "the cluster to form")
        self.browser = subprocess.Popen(["node", str(pathlib.Path(__file__).with_name("keycloak_browser.mjs"))],
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.addCleanup(self.browser.communicate, timeout=oklog.PATIENCE)

    def create_realm(self) -> None:
        """Tokens expire quickly, and a refresh token is valid only once. The user ana has 201 groups."""
        self.realm = f"/{uuid.uuid4()}"
        groups = ["shop-devs", *(f"another-group-{i}" for i in range(200))]
        self.server.admin("POST", "", {
            "realm": self.realm[1:], "enabled": True, "accessTokenLifespan": TOKEN_SECONDS, "revokeRefreshToken": True,
            "oauth2DevicePollingInterval": 1, "eventsEnabled": True,
            "enabledEventTypes": ["REFRESH_TOKEN", "REFRESH_TOKEN_ERROR", "REVOKE_GRANT"],
            "groups": [{"name": name} for name in groups],
            "users": [{"username": name, "email": f"{name}@example.com", "emailVerified": True, "enabled": True,
                       "firstName": name, "lastName": name, "groups": memberships,
                       "credentials": [{"type": "password", "value": "correct-horse"}]}
                      for name, memberships in (("ana", groups), ("bob", groups[1:2]))]})
        for client in clients_in_manual(self.ui_url):
            self.server.admin("POST", self.realm + "/clients", client)
        self.ana = self.realm + "/users/" + self.server.admin("GET", self.realm + "/users?username=ana")[0]["id"]

    def events(self, kind: str) -> int:
        return len(self.server.admin("GET", f"{self.realm}/events?type={kind}"))

    def clients_with_session(self) -> list[str]:
        return [name for session in self.server.admin("GET", self.ana + "/sessions") for name in session["clients"].values()]

    def send(self, topic: str, line: str) -> None:
        request = urllib.request.Request(f"{self.ui_url}/ingest/lines?topic={topic}", line.encode(), issuer.bearer(self.token))
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()

    def send_until_renewed(self, renewals: int) -> list[str]:
        """Sends numbered lines until Keycloak has renewed tokens this many more times, and returns the lines."""
        target = self.events("REFRESH_TOKEN") + renewals
        sent: list[str] = []

        def renewed() -> bool:
            done = self.events("REFRESH_TOKEN") >= target
            sent.append(f"tick {len(sent)}.")
            self.send("shop", sent[-1])
            return done
        oklog.until(renewed, "renewals")
        return sent

    def browse(self, *action: Any) -> Any:
        print(json.dumps(action), file=self.browser.stdin, flush=True)
        reply = npm_clients.read_line(self.browser)
        self.assertTrue(reply, f"the browser failed at {action}")
        return json.loads(reply)

    def spawn(self, *args: str) -> "subprocess.Popen[str]":
        env = {"HOME": self.where, "XDG_CONFIG_HOME": "", "OKLOG_STORE": ",".join(node.api for node in self.nodes)}
        process: subprocess.Popen[str] = self.popen(*args, env=oklog.environment(env), stdout=subprocess.PIPE,
                                                    stderr=subprocess.PIPE, text=True)
        return process

    def output(self, process: "subprocess.Popen[str]", code: int = 0) -> str:
        text = "".join(process.communicate(timeout=oklog.PATIENCE))
        self.assertEqual(process.returncode, code, text)
        return text

    def login(self, user: str, code: int = 0) -> str:
        process = self.spawn("login")
        self.browse("visit", device_flow.page_in(device_flow.read_prompt(process)), user, True)
        return self.output(process, code)

    def test_the_web_ui_signs_in_renews_its_session_and_signs_out(self) -> None:
        link = self.ui_url + "/ui/?q=tea"
        self.assertEqual(self.browse("signIn", link, "ana"), {"url": link, "user": "ana@example.com", "lines": ["tea for shop"]})
        for node in self.nodes[1:]:
            self.assertEqual(self.browse("search", f"http://{node.api}/ui/?q=tea")["lines"], ["tea for shop"])
        self.send("shop", "tick")
        oklog.until(lambda: self.nodes[2].query("tick", env={"OKLOG_TOKEN": self.token}).stdout, "the first line")
        self.browse("search", f"http://{self.nodes[2].api}/ui/?q=tick")
        self.browse("followLive")
        sent = ["tick", *self.send_until_renewed(3)]
        oklog.until(lambda: self.browse("lines")[-1:] == sent[-1:], "the last line")
        self.assertEqual(self.events("REFRESH_TOKEN_ERROR"), 0)
        self.assertEqual(self.clients_with_session(), ["oklog"])
        self.browse("signOut")
        self.assertEqual((self.events("REVOKE_GRANT"), self.clients_with_session()), (1, []))
        self.browse("expectSignedOut", link)

    def test_the_web_ui_explains_a_failure_and_loses_access_when_the_user_is_disabled(self) -> None:
        self.assertIn("none of the groups", self.browse("visit", self.ui_url + "/-/signin", "bob", False))
        self.private_file("client-secret", "wrong")
        self.assertIn("-oidc.client-secret-file", self.browse("visit", self.ui_url + "/-/signin", "ana", False))
        self.private_file("client-secret", SECRET)
        address = oklog.free_address()
        flags = [flag.replace(self.ui_url, "http://" + address) for flag in self.flags]
        misplaced = self.member("n4", *flags, "-api", address).start()
        self.assertIn(f"must register http://{address}/-/signin/callback", misplaced.get("/-/signin")[2].decode())
        self.browse("signIn", self.ui_url + "/ui/?q=tea", "ana")
        self.server.admin("PUT", self.ana, {"enabled": False})
        self.browse("expectSignedOut")

    def test_the_web_ui_takes_groups_from_userinfo_through_a_proxy_but_the_command_line_cannot(self) -> None:
        for client in self.server.admin("GET", self.realm + "/clients"):
            for mapper in client.get("protocolMappers", []) if client["clientId"].startswith("oklog") else []:
                mapper["config"] |= {"id.token.claim": "false", "userinfo.token.claim": "true"}
                self.server.admin("PUT", f"{self.realm}/clients/{client['id']}/protocol-mappers/models/{mapper['id']}", mapper)
        self.assertIn("set -oidc.groups-from-userinfo", self.browse("visit", self.ui_url + "/-/signin", "ana", False))
        proxy = Tinyproxy(self, 443)
        self.nodes[0].stop()
        self.nodes[0] = self.member("n1", *self.flags, "-api", self.ui_url.removeprefix("http://"), "-oidc.groups-from-userinfo",
                                    "-oidc.proxy", proxy.url_with_password, peer=self.nodes[1]).start()
        self.assertEqual(self.browse("signIn", self.ui_url + "/ui/?q=tea", "ana")["user"], "ana@example.com")
        oklog.until(lambda: proxy.log().count("/userinfo ") >= 3, "two renewals")
        self.assertEqual(self.browse("search", self.ui_url + "/ui/?q=tea")["lines"], ["tea for shop"])
        self.assertIn("must be in the ID token", self.login("ana", 1))

    def test_the_command_line_signs_in_renews_its_token_and_signs_out(self) -> None:
        self.assertIn("none of the groups", self.login("bob", 1))
        self.assertRegex(self.login("ana"), "as ana@example.com, with the alert permission for cart, shop.\n$")
        for query in [self.spawn("query", "tea", "-store", node.api) for node in self.nodes]:
            self.assertEqual(self.output(query), "tea for shop\n")
        followers = [self.spawn("query", "-f", "tick", "-store", node.api) for node in self.nodes]
        sent = self.send_until_renewed(2)
        for follower in followers:
            self.assertCountEqual([npm_clients.read_line(follower).strip() for _ in sent], sent)
            follower.terminate()
            self.assertEqual(follower.communicate(timeout=oklog.PATIENCE), ("", ""))
        self.assertEqual((self.events("REFRESH_TOKEN_ERROR"), self.clients_with_session()), (0, ["oklog-cli"]))
        self.assertRegex(self.output(self.spawn("logout")), "^Signed out of .*\n$")
        self.assertEqual(self.clients_with_session(), [])
        self.assertIn("run `oklog login", self.output(self.spawn("query", "tea"), 2))

        self.login("ana")
        follower = self.spawn("stream")
        self.server.admin("PUT", self.ana, {"enabled": False})
        self.assertIn("your sign-in has ended", self.output(follower, 1))


if __name__ == "__main__":
    unittest.main()
