"""Tests the routes with which the web UI signs users in, including each check and each failure (rule K70)."""
import base64
import concurrent.futures
import hashlib
import json
import os
import re
import time
import unittest
import uuid
from typing import Any

import cluster
import issuer
import oklog
from code_flow import ANA, CLIENT, SECRET, Provider, Visitor

BASE = "https://logs.example.com/logs"
UI = BASE + "/ui/"
CALLBACK = BASE + "/-/signin/callback"
ACCESS = "shop alert shop group:shop-devs\nmail write mail group:mailers\nsre admin * group:sre\n"
SESSION = f"__Host-oklog-{hashlib.sha256(BASE.encode()).hexdigest()[:8]}-session"


def new_key() -> str:
    return base64.b64encode(os.urandom(32)).decode() + "\n"


class WebSignIn(cluster.ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.sso = Provider(self, CALLBACK)
        self.access = self.private_file("access", ACCESS)
        self.ops = issuer.bearer(self.make_token(self.access, "ops", "-may", "admin"))
        self.key = new_key()
        self.settings = {"-access": self.access, "-cluster.keyring": self.private_file("keyring", self.key), "-ui.url": UI,
                         "-oidc.issuer": self.sso.url, "-oidc.client-id": CLIENT,
                         "-oidc.client-secret-file": self.private_file("secret", SECRET + "\n")}
        self.ana = self.visitor()
        self.nodes: list[oklog.Node] = []

    def tearDown(self) -> None:
        """No test may have revealed a code, a token or the secret."""
        for node in self.nodes:
            text = self.ana.received + node.log() + (self.status(node) if node.alive() else "")
            self.assertEqual([secret for secret in (*self.sso.issued, SECRET) if secret[-16:] in text], [])

    def visitor(self) -> Visitor:
        return Visitor(self.sso, BASE)

    def start(self, changes: dict[str, str] | None = None) -> oklog.Node:
        """Starts a node. It has no peers, which shows that nodes share nothing but their settings."""
        flags = [word for flag in (self.settings | (changes or {})).items() if flag[1] for word in flag]
        self.nodes.append(self.member(uuid.uuid4().hex, *flags).start())
        return self.nodes[-1]

    def status(self, node: oklog.Node) -> str:
        return str(node.get("/-/status", self.ops)[2].decode())

    def assert_refused(self, node: oklog.Node, page: str, pattern: str) -> None:
        self.assertRegex(page, "(?s)Sign-in failed.*" + pattern)
        self.assertEqual(self.ana.name(node), "token_missing")

    def expired_sessions(self, node: oklog.Node, count: int) -> list[Visitor]:
        self.sso.lifetime = 3
        visitors = [self.ana] + [self.visitor() for _ in range(count - 1)]
        self.assertEqual([visitor.sign_in(node) for visitor in visitors], [UI] * count)
        self.sso.lifetime = 3600
        oklog.until(lambda: visitors[-1].name(node) == "session_expired", "the ID token to expire")
        return visitors

    def test_another_node_finishes_a_sign_in_and_the_session_survives_a_restart_and_a_new_key(self) -> None:
        a, b = self.start(), self.start()
        self.assertEqual(self.ana.finish(b, self.ana.begin(a, "?q=a%20b&topic=shop#agents")), UI + "?q=a%20b&topic=shop#agents")
        a.stop()
        self.assertEqual(json.loads(self.ana.request(a.start(), "GET", "/-/login")[2]),
                         {"name": ANA, "may": "alert", "topics": ["shop"], "needs_token": True, "session": True})
        rotated = self.start({"-cluster.keyring": self.private_file("rotated", new_key() + self.key)})
        stranger = self.start({"-cluster.keyring": self.private_file("other", new_key())})
        other_client = self.start({"-oidc.client-id": "staging"})
        self.assertEqual([self.ana.name(n) for n in (rotated, stranger, other_client)], [ANA, "token_missing", "token_missing"])

    def test_the_state_must_belong_to_an_unused_attempt_of_this_browser(self) -> None:
        n = self.start()
        response = self.ana.begin(n)
        for wrong in (self.visitor().begin(n), response | {"state": ""}, response | {"state": response["state"][:-1]}):
            self.assert_refused(n, self.ana.finish(n, wrong), "did not begin in this browser")
        second_tab = self.ana.begin(n, "?q=2")
        self.assertEqual([self.ana.finish(n, response), self.ana.finish(n, second_tab)], [UI, UI + "?q=2"])
        self.assertIn("already used", self.ana.finish(n, response))

    def test_a_code_from_another_attempt_fails_the_pkce_check(self) -> None:
        n = self.start()
        stolen = self.visitor().begin(n)["code"]
        self.assert_refused(n, self.ana.finish(n, self.ana.begin(n) | {"code": stolen}), "invalid_grant")

    def test_the_response_must_name_the_issuer_if_the_provider_advertises_that(self) -> None:
        n = self.start()
        self.assert_refused(n, self.ana.finish(n, self.ana.begin(n) | {"iss": self.sso.url + "/2"}), "does not name the issuer")

        def without_issuer() -> str:
            return self.ana.finish(n, {name: value for name, value in self.ana.begin(n).items() if name != "iss"})
        self.assert_refused(n, without_issuer(), "does not name the issuer")
        self.assertEqual(len(self.sso.issued), len(self.sso.codes))  # Neither code was sent to the provider.
        del self.sso.pages[issuer.DISCOVERY]["authorization_response_iss_parameter_supported"]
        self.sso.pages[issuer.DISCOVERY]["token_endpoint_auth_methods_supported"] = ["client_secret_post"]
        self.assertEqual(without_issuer(), UI)

    def test_an_invalid_id_token_is_refused_with_its_cause_and_a_remedy(self) -> None:
        n = self.start({"-oidc.audience": "grafana"})
        now = int(time.time())
        cases: list[tuple[dict[str, Any], str]] = [
            ({"nonce": "other"}, "nonce"), ({"nonce": None}, "nonce"), ({"iss": self.sso.url + "/2"}, "-oidc.issuer"),
            ({"aud": "mail"}, "audience"), ({"aud": "grafana"}, "audience"), ({"aud": [CLIENT, "mail"]}, "-oidc.audience"),
            ({"aud": [CLIENT, "grafana"], "azp": "grafana"}, "audience"),
            ({"sub": None}, "sub, iat and exp"), ({"iat": None}, "sub, iat and exp"), ({"exp": None}, "sub, iat and exp"),
            ({"iat": now - 7000, "exp": now - 6700}, r"clock is 70\d\d seconds ahead of.*NTP"),
            ({"iat": now + 7099, "exp": now + 7400}, r"clock is 70\d\d seconds behind.*NTP"),
            ({"groups": None}, '-oidc.groups-claim.*no claim named "groups"'),
            ({"groups": None, "hasgroups": True}, "belong to too many"),
            ({"groups": ["guests"]}, ANA + " has no access.*none of the groups.*add you to a group"),
            ({"groups": ["mailers"]}, "permission to read logs.*access file"),
            ({"groups": [], "email": "<img src=x>"}, "&#60;img src=x&#62; has no access")]
        for self.sso.changed_claims, pattern in cases:
            with self.subTest(self.sso.changed_claims):
                self.assert_refused(n, self.ana.sign_in(n), pattern)
        self.assertEqual(self.sso.refresh_tokens, set())
        self.sso.changed_claims = {"aud": [CLIENT, "grafana"], "azp": CLIENT}
        trusted, self.sso.key = self.sso.key, issuer.Key(self.where, "unpublished")
        self.assert_refused(n, self.ana.sign_in(n), "not signed by a known key")
        self.sso.key = trusted
        self.assertEqual(self.ana.sign_in(n), UI)

    def test_a_sign_in_returns_only_to_the_web_ui(self) -> None:
        n = self.start()
        for link in ("https://other.example", "//other.example", "/-/drain", "../-/drain", "\\other.example", "@other.example",
                     "?a\r\nSet-Cookie: b=c", "?" + "q" * 2000):
            self.assertEqual(self.ana.sign_in(n, link), UI, link)
        self.assertEqual(n.get("/-/signin?to=%3Fq%3D1")[1]["Location"], BASE + "/-/signin?to=%3Fq%3D1&moved")
        self.assertIn(self.sso.url + "/auth?", n.get("/-/signin?moved")[1]["Location"])

    def test_cookies_are_encrypted_protected_and_small_even_with_200_groups(self) -> None:
        self.sso.groups = [str(uuid.uuid4()) for _ in range(200)]
        self.sso.refresh_token_bytes = 2900
        with open(self.access, "a", encoding="ascii") as file:
            file.writelines(f"team{i} read topic{i} group:{group}\n" for i, group in enumerate(self.sso.groups))
        n = self.start()
        link = "?" + "q" * 1999
        self.assertEqual(self.ana.sign_in(n, link), UI + link)
        self.assertEqual(len(json.loads(self.ana.request(n, "GET", "/-/login")[2])["topics"]), 200)
        kept = [cookie for cookie in self.ana.set_cookies if "Max-Age=0" not in cookie]
        self.assertEqual(len(kept), 3)
        for cookie, same_site in zip(kept, ("Lax", "Strict", "Strict")):
            self.assertRegex(cookie, rf"^__Host-[\w-]+=[\w-]+; Path=/; HttpOnly; SameSite={same_site}; Max-Age=\d+; Secure$")
            self.assertLess(len(cookie), 4096)
            decoded = base64.urlsafe_b64decode(re.split("[=;]", cookie)[1] + "==")
            self.assertEqual([text for text in (ANA, "nonce", self.sso.issued[-1]) if text.encode() in decoded], [])
        good = self.ana.cookies[SESSION]
        for forged in (good[:40] + ("A" if good[40] != "A" else "B") + good[41:], good[:-4], re.split("[=;]", kept[0])[1], "x"):
            self.ana.cookies[SESSION] = forged
            self.assertEqual(self.ana.name(n), "token_missing")

    def test_abandoned_attempts_do_not_pile_up(self) -> None:
        n = self.start()
        responses = [self.ana.begin(n) for _ in range(40)]
        self.assertLess(len(self.ana.headers()["Cookie"]), 4200)
        self.assertEqual(self.ana.finish(n, responses[-5]), UI)

    def test_one_address_cannot_flood_the_provider_and_sessions_are_still_renewed(self) -> None:
        n = self.start()
        self.expired_sessions(n, 1)
        stranger = self.visitor()
        response = stranger.begin(n) | {"code": "wrong"}
        pages = [stranger.copy().finish(n, response) for _ in range(250)]
        self.assertLessEqual(sum("invalid_grant" in page for page in pages), 240)  # A new minute may have begun.
        self.assertTrue(any("too many sign-ins" in page for page in pages))
        self.assertEqual((self.ana.renew(n)[0], self.ana.name(n)), (200, ANA))

    def test_an_error_page_from_a_proxy_before_the_provider_does_not_end_a_session(self) -> None:
        n = self.start()
        self.expired_sessions(n, 1)
        self.sso.is_down, self.sso.outage_status = True, 404
        self.assertEqual(self.ana.renew(n)[0], 503)
        self.sso.is_down = False
        self.assertEqual((self.ana.renew(n)[0], self.ana.name(n)), (200, ANA))

    def test_a_change_needs_a_matching_origin_and_the_custom_header(self) -> None:
        n = self.start()
        self.ana.sign_in(n)
        page = self.ana.from_page
        self.assertEqual(self.ana.request(n, "POST", "/-/drain?cancel", page)[1]["X-Oklog-Refusal"], "needs_admin")
        self.sso.groups = ["sre"]
        self.ana.sign_in(n)
        incomplete: list[dict[str, str]] = [{}, {"Origin": page["Origin"]}, {"X-Oklog-Csrf": "1"}]
        others = [page | {"Origin": origin} for origin in ("https://other.example.com", "http://logs.example.com", "null")]
        for method, target in (("POST", "/-/drain?cancel"), ("DELETE", "/documents/search/tea"), ("POST", "/-/signin/renew"),
                               ("POST", "/-/signin/end")):
            for headers in incomplete + others:
                self.assertIn(self.ana.request(n, method, target, headers)[0], (401, 403), (target, headers))
        self.assertEqual(self.ana.request(n, "POST", "/-/drain?cancel", page)[0], 200)
        self.assertEqual(self.ana.request(n, "GET", "/store/_roster", page)[0], 401)
        status, received, _ = self.ana.request(n, "POST", "/-/login", page)
        self.assertEqual((status, received["Set-Cookie"]), (200, None))

    def test_an_open_line_does_not_let_a_browser_make_changes(self) -> None:
        n = self.start({"-access": self.private_file("open", ACCESS + "everyone admin * open\n")})
        self.assertEqual(self.ana.request(n, "POST", "/-/drain?cancel", self.ana.from_page)[0], 403)
        self.assertEqual(self.ana.sign_in(n), UI)
        self.assertEqual(self.ana.request(n, "POST", "/-/drain?cancel", self.ana.from_page)[0], 403)

    def test_simultaneous_renewals_use_the_refresh_token_once_and_apply_the_current_groups(self) -> None:
        a, b = self.start(), self.start()
        self.expired_sessions(a, 1)
        self.sso.groups, self.sso.delay = ["sre"], 0.3
        tabs = [self.ana.copy() for _ in range(4)]
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertEqual([status for status, _ in pool.map(Visitor.renew, tabs, [b] * 4)], [200] * 4)
        self.assertEqual((self.ana.renew(b)[0], self.ana.renew(a)[0], self.sso.renewals), (200, 200, 1))
        self.assertEqual(json.loads(self.ana.request(a, "GET", "/-/login")[2])["may"], "admin")

    def test_a_session_ends_if_its_renewal_is_refused_or_invalid(self) -> None:
        n = self.start()
        removed, replaced, replayed, unknown, disabled = self.expired_sessions(n, 5)
        cases: list[tuple[Visitor, dict[str, Any], str]] = [
            (removed, {"groups": []}, "none of the groups"), (replaced, {"sub": "bob"}, "another user"),
            (replayed, {"nonce": "other"}, "nonce")]
        for visitor, self.sso.changed_claims, words in cases:
            self.assertRegex(str(visitor.renew(n)), r"^\(403.*" + words)
        self.sso.changed_claims, self.sso.changed_response = {}, {"id_token": None}
        self.assertEqual(unknown.renew(n)[0], 401)
        self.sso.refresh_tokens.clear()
        self.assertEqual(disabled.renew(n), (403, "the provider responded with invalid_grant. Sign in again.\n"))
        self.assertEqual([visitor.cookies for visitor in (removed, replaced, replayed, unknown, disabled)], [{}] * 5)

    def test_a_renewal_does_not_extend_a_session_beyond_12_hours(self) -> None:
        n = self.start()
        self.expired_sessions(n, 1)
        latest_end = time.time() - 2 + 12 * 3600
        self.sso.lifetime = 24 * 3600
        self.assertTrue(latest_end - 600 < json.loads(self.ana.renew(n)[1])["expires"] / 1000 <= latest_end)

    def test_while_the_provider_is_down_tokens_work_and_sessions_can_be_renewed_later(self) -> None:
        n = self.start()
        self.expired_sessions(n, 1)
        self.sso.is_down = True
        self.assertRegex(str(self.ana.renew(n)), r"^\(503, .the identity provider is unavailable")
        self.assertRegex(self.visitor().request(n, "GET", "/-/signin")[2], "(?s)is unavailable.*sign in with an oklog token")
        self.assertIn("users cannot sign in", self.status(n))
        token = {"OKLOG_TOKEN": self.ops["Authorization"].split()[1]}
        self.assertEqual(oklog.run("forward", "tcp://" + n.durable, stdin=b"tea\n", env=token).returncode, 0)
        self.assertEqual(n.query("tea", env=token).returncode, 0)
        self.sso.is_down = False
        self.assertEqual((self.ana.renew(n)[0], self.ana.name(n)), (200, ANA))
        self.assertNotIn("users cannot sign in", self.status(n))

    def test_signing_out_revokes_the_refresh_token_and_both_events_are_audited(self) -> None:
        n = self.start()
        self.ana.sign_in(n)
        copied = self.ana.copy()
        self.assertEqual(self.ana.request(n, "POST", "/-/signin/end", self.ana.from_page)[0], 200)
        self.assertEqual((self.ana.cookies, self.sso.refresh_tokens, copied.name(n)), ({}, set(), "token_missing"))
        for event in ("sign-in", "sign-out"):
            line = f'"did":"{event}".*"who":"{ANA}"'.encode()
            oklog.until(lambda: re.search(line, n.get("/store/query?from=1h&topic=oklog-audit", self.ops)[2]), event)

    def test_a_refused_sign_in_and_a_refused_change_are_audited_with_the_name_of_the_user(self) -> None:
        n = self.start()
        self.sso.changed_claims = {"groups": ["guests"]}
        self.assert_refused(n, self.ana.sign_in(n), "has no access")
        self.sso.changed_claims = {}
        self.ana.sign_in(n)
        self.assertEqual(self.ana.request(n, "PUT", "/-/keep?topic=shop&disk=1h", self.ana.from_page)[0], 403)
        outsider = issuer.bearer(self.sso.token("eve@example.com", ["guests"], aud=CLIENT))
        self.assertEqual(n.get("/-/login", outsider)[0], 403)
        for line in (f'"sign-in","what":"/-/signin/callback","who":"{ANA}".*"status":403',
                     f'"sign-in","what":"/-/signin/callback","who":"{ANA}".*"status":303',
                     f'"admin","what":"/-/keep.*"who":"{ANA}".*"method":"PUT","status":403',
                     '"sign-in","what":"/-/login","who":"eve@example.com".*"status":403'):
            oklog.until(lambda: re.search(line.encode(), n.get("/store/query?from=1h&topic=oklog-audit", self.ops)[2]), line)

    def test_consent_is_requested_once_if_offline_access_needs_it(self) -> None:
        n = self.start({"-oidc.scopes": "groups,offline_access"})
        self.sso.needs_consent = True
        second_visit = self.ana.sign_in(n, "?q=tea")
        self.assertRegex(second_visit, "scope=openid%20profile%20email%20groups%20offline_access&.*prompt=consent")
        self.assertEqual((self.ana.finish(n, self.ana.approve(second_visit)), len(self.ana.cookies)), (UI + "?q=tea", 2))
        self.sso.changed_response = {"refresh_token": None}
        self.assertEqual(self.ana.finish(n, self.ana.approve(self.ana.sign_in(n))), UI)
        oklog.until(lambda: "issued no refresh token" in n.log(), "the warning")

    def test_a_wrong_redirect_address_or_secret_is_named(self) -> None:
        n = self.start({"-oidc.client-secret-file": self.private_file("wrong", "outdated")})
        self.sso.redirect_uri = "https://other.example/callback"
        self.assertIn(f"must register {CALLBACK} for the client {CLIENT}", self.ana.request(n, "GET", "/-/signin")[2])
        self.assertEqual(self.ana.request(n, "GET", "/-/signin?unchecked")[0], 303)
        self.sso.redirect_uri = CALLBACK
        self.assert_refused(n, self.ana.sign_in(n), "invalid_client.*-oidc.client-secret-file")
        self.assertIn("-oidc.client-secret-file", self.status(n))
        self.private_file("wrong", SECRET)
        self.assertEqual(self.ana.sign_in(n), UI)

    def test_an_error_from_the_provider_is_shown_as_text_but_stays_out_of_the_status(self) -> None:
        n = self.start()
        page = self.ana.finish(n, self.ana.begin(n) | {"error": "server_error", "error_description": "<script>"})
        self.assert_refused(n, page, "server_error .&#60;script&#62;")
        self.assertNotIn("server_error", self.status(n))

    def test_the_settings_name_a_public_client_whose_tokens_are_accepted(self) -> None:
        expected = {"issuer": self.sso.url, "scopes": "openid profile email"}
        no_secret, cli = {"-oidc.client-secret-file": ""}, {"-oidc.cli-client-id": "cli"}
        cases: list[tuple[dict[str, str], str, bool]] = [
            ({}, "", True), (no_secret, CLIENT, True), (no_secret | cli | {"-oidc.client-id": ""}, "cli", False)]
        for changes, client, web in cases:
            n = self.start(changes)
            self.assertEqual(json.loads(n.get("/-/signin/settings")[2]), expected | {"cli_client_id": client, "web": web})
            token = issuer.bearer(self.sso.token(ANA, ["sre"], aud=client))
            self.assertEqual(n.get("/-/login", token)[0], 200 if client else 401)
        n = self.start(no_secret | {"-oidc.client-id": "", "-oidc.audience": "proxy"})
        self.assertEqual([n.get(path)[0] for path in ("/-/signin/settings", "/-/signin", "/-/signin/callback")], [404] * 3)

    def test_incomplete_settings_are_refused(self) -> None:
        for changes, words in (({"-oidc.issuer": ""}, "without -oidc.issuer"), ({"-ui.url": ""}, "needs -ui.url"),
                               ({"-ui.url": "http://logs.example.com"}, "http only for localhost"),
                               ({"-cluster.keyring": ""}, "needs -cluster.keyring"),
                               ({"-oidc.client-id": "", "-oidc.audience": "a"}, "without -oidc.client-id"),
                               ({"-oidc.cli-client-id": CLIENT}, "must name a public client"),
                               ({"-oidc.client-secret-file": self.where + "/none"}, "-oidc.client-secret-file: cannot read")):
            with self.assertRaisesRegex(AssertionError, "(?s)the node ended with .*" + words):
                self.start(changes)


if __name__ == "__main__":
    unittest.main()
