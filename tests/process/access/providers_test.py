"""Tests the ways in which identity providers differ: HTTP proxies, UserInfo, roles in objects, and audiences."""
import unittest
import urllib.parse
import uuid
from typing import Any

import cluster
import device_flow
import issuer
import oklog
from access.login_test import LoginCase
from code_flow import ANA, CLIENT, SECRET, Provider, Visitor
from tinyproxy import Tinyproxy

BASE = "https://logs.example.com"
UI = BASE + "/ui/"
USERINFO = "-oidc.groups-from-userinfo"
KEYS = "-oidc.groups-from-keys"
ROLES = "urn:zitadel:iam:org:project:roles"


def port_of(url: str) -> int:
    return urllib.parse.urlsplit(url).port or 0


class ProviderCase(cluster.ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.sso = Provider(self, BASE + "/-/signin/callback")
        self.ana = Visitor(self.sso, BASE)
        self.access = self.private_file("access", "shop read shop group:shop-devs\n")
        self.ops = issuer.bearer(self.make_token(self.access, "ops", "-may", "admin"))
        self.nodes: list[oklog.Node] = []

    def tearDown(self) -> None:
        """No test may have revealed a token or a password."""
        for node in self.nodes:
            text = self.ana.received + node.log() + self.status(node)
            self.assertEqual([secret for secret in (*self.sso.issued, SECRET, "s3cret") if secret[-16:] in text], [])

    def flags(self) -> tuple[str, ...]:
        return ("-access", self.access, "-cluster.keyring", self.private_file("keyring", "A" * 43 + "=\n"), "-ui.url", BASE,
                "-oidc.issuer", self.sso.url, "-oidc.client-id", CLIENT, "-oidc.cli-client-id", "cli",
                "-oidc.client-secret-file", self.private_file("secret", SECRET))

    def start(self, *flags: str) -> oklog.Node:
        self.nodes.append(self.member(uuid.uuid4().hex, *self.flags(), *flags).start())
        return self.nodes[-1]

    def status(self, node: oklog.Node) -> str:
        return str(node.get("/-/status", self.ops)[2].decode())

    def present(self, node: oklog.Node, **claims: Any) -> str:
        """Sends an ID token as a command does. Returns "accepted", or the refusal's code and text."""
        claims = {name: value for name, value in (self.sso.claims(ANA, ["shop-devs"], aud="cli") | claims).items()
                  if value is not None}
        status, headers, body = node.get("/-/login", issuer.bearer(issuer.jwt(self.sso.key.header, claims, self.sso.key.sign)))
        return "accepted" if status == 200 else f"{headers['X-Oklog-Refusal']}: {body.decode()}"

    def expire_session(self, node: oklog.Node) -> None:
        self.sso.lifetime = 3
        self.assertEqual(self.ana.sign_in(node), UI)
        self.sso.lifetime = 3600
        oklog.until(lambda: self.ana.name(node) == "session_expired", "the ID token to expire")


class UserInfo(ProviderCase):
    def setUp(self) -> None:
        super().setUp()
        self.sso.changed_claims = {"groups": None, "email": None}
        self.sso.user_info |= {"groups": ["shop-devs"], "email": ANA}

    def test_without_the_option_the_error_names_it_and_userinfo_is_not_requested(self) -> None:
        self.sso.pages[issuer.DISCOVERY]["userinfo_endpoint"] = "ftp://127.0.0.1/unusable"
        n = self.start()
        self.assertRegex(self.ana.sign_in(n), f'(?s)the ID token has no claim named "groups".*set {USERINFO}')
        self.sso.changed_claims = {}
        self.assertEqual((self.ana.sign_in(n), self.sso.user_info_requests), (UI, 0))

    def test_each_sign_in_and_renewal_takes_the_groups_and_a_missing_name_from_userinfo(self) -> None:
        n = self.start(USERINFO)
        self.expire_session(n)
        self.assertEqual((self.ana.renew(n)[0], self.ana.name(n), self.sso.user_info_requests), (200, ANA, 2))
        self.expire_session(n)
        self.sso.user_info["groups"] = []
        self.assertIn("none of the groups", self.ana.renew(n)[1])
        self.assertEqual(self.ana.name(n), "token_missing")

    def test_the_id_token_supplies_the_groups_only_if_userinfo_lacks_the_claim(self) -> None:
        n = self.start(USERINFO)
        self.sso.changed_claims = {}
        self.sso.user_info |= {"groups": ["guests"], "email": "other@example.com"}
        self.assertIn("none of the groups", self.ana.sign_in(n))
        del self.sso.user_info["groups"]
        self.assertEqual((self.ana.sign_in(n), self.ana.name(n)), (UI, ANA))
        self.sso.changed_claims = {"groups": None}
        self.assertIn("the ID token and UserInfo have no claim", self.ana.sign_in(n))

    def test_an_unusable_response_is_refused_with_its_cause(self) -> None:
        n = self.start(USERINFO)
        valid = self.sso.user_info
        for self.sso.user_info, cause in ((valid | {"sub": "00u2"}, "different sub"), (valid | {"sub": None}, "different sub"),
                                          (valid | {"groups": {"shop-devs": {}}}, KEYS),
                                          ("a.signed.response", "not a JSON object"),
                                          (valid | {"padding": "x" * (1 << 20)}, "1 MiB")):
            self.assertIn(cause, self.ana.sign_in(n))
        self.sso.user_info = valid
        for token, cause in (("unknown", "UserInfo endpoint responded with status 401"), (None, "no usable access token"),
                             ("two\r\nlines", "no usable access token")):
            self.sso.changed_response = {"access_token": token}
            self.assertIn(cause, self.ana.sign_in(n))
        self.sso.changed_response = {}
        del self.sso.pages[issuer.DISCOVERY]["userinfo_endpoint"]
        self.assertIn("no userinfo_endpoint", self.ana.sign_in(n))
        self.assertEqual((self.ana.name(n), self.sso.refresh_tokens), ("token_missing", set()))

    def test_a_session_is_not_extended_while_userinfo_fails_and_can_be_renewed_afterwards(self) -> None:
        n = self.start(USERINFO)
        self.expire_session(n)
        self.sso.user_info_status = 503
        self.assertEqual((self.ana.renew(n)[0], self.ana.name(n)), (503, "session_expired"))
        self.sso.user_info_status = 200
        oklog.until(lambda: self.ana.renew(n)[0] == 200, "the renewal")
        self.assertEqual(self.ana.name(n), ANA)

    def test_a_command_needs_the_groups_in_its_id_token(self) -> None:
        n = self.start(USERINFO)
        self.assertRegex(self.present(n, groups=None), f"^needs_groups_claim: .*must be in the ID token.*{USERINFO}")
        self.assertEqual((self.present(n), self.sso.user_info_requests), ("accepted", 0))


class Claims(ProviderCase):
    def test_the_keys_of_an_object_are_groups_only_with_the_option(self) -> None:
        self.sso.changed_claims = roles = {ROLES: {"other": {}, "shop-devs": {"1": "example.com"}}}
        without = self.start("-oidc.groups-claim", ROLES)
        self.assertRegex(self.ana.sign_in(without), "is an object.*" + KEYS)
        self.assertRegex(self.present(without, **roles), "^needs_groups_claim: .*is an object.*" + KEYS)
        n = self.start("-oidc.groups-claim", ROLES, KEYS)
        self.assertEqual((self.ana.sign_in(n), self.present(n, **roles)), (UI, "accepted"))
        self.assertEqual(self.present(n, **{ROLES: ["shop-devs"]}), "accepted")
        for claim in ({}, {"shop-devs": False}, {"shop-devs": None}, {"other": "shop-devs"}, {"other": {"shop-devs": True}}):
            self.assertRegex(self.present(n, **{ROLES: claim}), "^needs_group: ", claim)
        self.sso.changed_claims = {}
        self.sso.user_info |= roles
        self.assertEqual(self.ana.sign_in(self.start("-oidc.groups-claim", ROLES, KEYS, USERINFO)), UI)

    def test_a_token_of_another_application_is_accepted_only_if_its_audience_is_listed(self) -> None:
        everyone = ["wiki", CLIENT, "cli", "project"]
        foreign: list[dict[str, Any]] = [{"aud": everyone, "azp": "wiki"}, {"aud": everyone, "client_id": "wiki"},
                                         {"aud": everyone, "azp": "wiki", "client_id": "cli"}, {"aud": CLIENT, "azp": "wiki"}]
        n = self.start("-oidc.audience", "grafana")
        for claims in foreign:
            self.assertRegex(self.present(n, **claims), "^token_audience: .*another application.*-oidc.audience", claims)
        for claims in ({"azp": "cli"}, {"aud": everyone, "azp": "cli"}, {"aud": everyone, "azp": CLIENT},
                       {"aud": everyone, "client_id": "cli"}, {"aud": "grafana", "azp": "wiki"}):
            self.assertEqual(self.present(n, **claims), "accepted", claims)
        trusting = self.start("-oidc.audience", "wiki")
        self.assertEqual({self.present(trusting, **claims) for claims in foreign}, {"accepted"})

    def test_the_web_ui_names_the_audiences_that_it_does_not_trust(self) -> None:
        self.sso.changed_claims = {"aud": ["wiki", CLIENT, "cli", "project"], "azp": CLIENT}
        self.assertIn("(wiki,project)", self.ana.sign_in(self.start()))
        self.assertEqual(self.ana.sign_in(self.start("-oidc.audience", "wiki,project")), UI)

    def test_an_issuer_for_several_tenants_is_explained(self) -> None:
        self.sso.pages[issuer.DISCOVERY]["issuer"] = self.sso.url + "/{tenantid}/v2.0"
        n = self.start()
        oklog.until(lambda: "your tenant's ID" in self.status(n), "the warning")


class NodeBehindProxy(ProviderCase):
    def test_every_request_to_the_provider_goes_through_the_proxy(self) -> None:
        proxy = Tinyproxy(self, 443)
        n = self.start("-oidc.proxy", proxy.url_with_password, USERINFO)
        self.assertEqual(self.ana.sign_in(n), UI)
        self.assertEqual(self.ana.request(n, "POST", "/-/signin/end", self.ana.from_page)[0], 200)
        for path in (issuer.DISCOVERY, "/keys", "/auth", "/token", "/userinfo", "/revoke"):
            oklog.until(lambda: self.sso.url + path in proxy.log(), path)
        proxy.stop()
        self.assertRegex(self.ana.request(n, "GET", "/-/signin")[2], "unavailable.*the proxy 127.0.0.1")

    def test_an_invalid_or_useless_flag_is_refused_without_quoting_the_password(self) -> None:
        cases = [((*self.flags(), "-oidc.proxy", proxy), message) for proxy, message in (
            ("env", "expected http://"), ("socks5://ann:s3cret@127.0.0.1:1", "expected http://"),
            ("http://ann:s3cret@127.0.0.1:1/path", "expected http://"), ("http://", "expected http://"),
            ("http://ann:s3cret@proxy.invalid:1", "needs an issuer that uses https"))]
        cases += [(("-oidc.proxy", "http://127.0.0.1:1"), "without -oidc.issuer"), ((KEYS,), "without -oidc.issuer"),
                  (("-access", self.access, *self.sso.flags, USERINFO), "without -oidc.client-id")]
        for flags, message in cases:
            done = oklog.run(*self.member("refused", *flags).command()[1:], "-config.check")
            self.assertEqual(done.returncode, 2, flags)
            self.assertIn(message, done.stderr.decode())
            self.assertNotIn(b"s3cret", done.stderr)


class LoginBehindProxy(LoginCase):
    def setUp(self) -> None:
        super().setUp()
        self.assertEqual(oklog.run("tls", self.where + "/certs", "127.0.0.1").returncode, 0)
        self.ca, name = self.where + "/certs/ca.crt", self.where + "/certs/127.0.0.1"
        self.provider = device_flow.Provider(self, name + ".crt", name + ".key")
        self.proxy = Tinyproxy(self, port_of(self.provider.url))
        self.n1 = self.add_node("n1", "-oidc.ca", self.ca, "-oidc.proxy", self.proxy.url_with_password)

    def tunnels(self) -> int:
        return self.proxy.log().count(f"CONNECT 127.0.0.1:{port_of(self.provider.url)} ")

    def sign_in(self) -> None:
        self.login("olga", "-oidc.ca", self.ca, "-oidc.proxy", self.proxy.url_with_password, ca=self.ca)

    def test_the_sign_in_its_renewal_and_its_revocation_use_the_proxy(self) -> None:
        oklog.until(self.tunnels, "the node to fetch the keys")
        refused = self.do("login", "-oidc.ca", self.ca, "-oidc.proxy", self.proxy.url, code=1)
        self.assertIn("http://USER:PASSWORD@", refused.stderr)
        self.assertIn("expected http://", self.do("login", "-oidc.proxy", "env", code=2).stderr)
        self.sign_in()
        self.age(3600)
        for command in ("members", "logout"):
            before = self.tunnels()
            self.do(command)
            self.assertEqual(self.tunnels() - before, 2, command)  # The first request fetches the endpoints.
        self.assertEqual(self.provider.renewals(), [200])

    def test_a_renewal_does_not_bypass_a_proxy_that_is_down(self) -> None:
        self.sign_in()
        self.proxy.stop()
        self.age(3600)
        self.assertIn("the proxy 127.0.0.1", self.do("query", code=2).stderr)
        self.assertEqual(self.provider.renewals(), [])
        self.assertNotEqual(self.saved()[0]["refresh_token"], "")


if __name__ == "__main__":
    unittest.main()
