"""Tests how web UI sessions end, and that one cluster's or user's sessions do not affect another's (rule K79)."""
import http.client
import time
import unittest

import cluster
import issuer
import oklog
from code_flow import ANA, CLIENT, SECRET, Provider, Visitor

BASE = "https://logs.example.com/logs"


class Sessions(cluster.ClusterCase):
    def setUp(self):
        super().setUp()
        self.sso = Provider(self, BASE + "/-/signin/callback")
        del self.sso.pages[issuer.DISCOVERY]["revocation_endpoint"]
        access = self.private_file("access", "shop read * group:shop-devs\n")
        self.token = self.make_token(access, "ops", "-may", "admin")
        self.ops = issuer.bearer(self.token)
        self.flags = ("-access", access, "-oidc.issuer", self.sso.url, "-oidc.client-id", CLIENT,
                      "-cluster.keyring", self.private_file("keyring", issuer.openssl("rand", "-base64", "32").decode()),
                      "-oidc.client-secret-file", self.private_file("secret", SECRET))

    def start(self, name, base=BASE, peer=None):
        return self.member(name, *self.flags, "-ui.url", base, peer=peer).start()

    def pair(self):
        a = self.start("a")
        b = self.start("b", peer=a)
        oklog.until(lambda: all(n.query("-c", env={"OKLOG_TOKEN": self.token}).returncode in (0, 1) for n in (a, b)), "a cluster")
        return a, b

    def signed_in(self, node):
        visitor = Visitor(self.sso, BASE)
        self.assertEqual(visitor.sign_in(node), BASE + "/ui/")
        return visitor

    def expired(self, node):
        self.sso.lifetime = 2
        visitor = self.signed_in(node)
        self.sso.lifetime = 3600
        oklog.until(lambda: visitor.name(node) == "session_expired", "the ID token to expire")
        return visitor

    def reports_outage(self, node):
        return b"users cannot sign in" in node.get("/-/status", self.ops)[2]

    def test_a_copied_cookie_can_neither_be_used_nor_renewed_on_any_node_after_signing_out(self):
        a, b = self.pair()
        other, ana = self.signed_in(a), self.expired(a)
        copied = ana.copy()
        self.assertEqual(ana.request(a, "POST", "/-/signin/end", ana.from_page)[0], 200)
        self.assertEqual((copied.copy().renew(b)[0], copied.name(b)), (401, "token_missing"))
        for node in (a, b):
            node.kill()
        b.start()
        self.assertEqual((copied.renew(b)[0], self.sso.renewals, other.name(b)), (401, 0, ANA))

    def test_an_admin_ends_all_sessions_of_a_user_including_their_live_tails(self):
        a, b = self.pair()
        ana, by_token = self.signed_in(a), Visitor(self.sso, BASE)
        by_token.request(a, "POST", "/-/login", self.ops)
        for name, visitor, bystander, remaining in ((ANA, ana, by_token, "ops"), ("ops", by_token, ana, ANA)):
            tail = http.client.HTTPConnection(*oklog.place(b.api), timeout=oklog.PATIENCE)
            self.addCleanup(tail.close)
            tail.request("GET", "/store/stream?q=tea", headers=visitor.headers())
            stream = tail.getresponse()
            self.assertEqual(stream.status, 200)
            done = oklog.run("logout", "-store", a.api, "-user", name, env={"OKLOG_TOKEN": self.token})
            self.assertEqual((done.returncode, done.stderr), (0, b""))
            self.assertEqual((visitor.name(b), bystander.name(b)), ("token_missing", remaining))
            self.assertRaises((http.client.IncompleteRead, ConnectionError), stream.read)
            self.assertEqual(ana.sign_in(b), BASE + "/ui/")
        self.assertEqual(b.get("/-/login", self.ops)[0], 200)
        self.assertEqual(oklog.run("logout", "-store", a.api, "-user", ANA).returncode, 1)

    def test_two_clusters_under_one_host_name_keep_separate_sessions(self):
        logs, staging = self.start("logs"), self.start("staging", "https://logs.example.com/staging")
        ana = self.signed_in(logs)
        self.assertEqual(ana.name(staging), "token_missing")
        self.sso.redirect_uri = "https://logs.example.com/staging/-/signin/callback"
        ana.sign_in(staging)
        self.assertEqual((ana.name(logs), ana.name(staging)), (ANA, ANA))
        ana.request(staging, "POST", "/-/signin/end", ana.from_page)
        self.assertEqual((ana.name(logs), ana.name(staging)), (ANA, "token_missing"))
        for node in (logs, staging):
            ana.request(node, "POST", "/-/login", self.ops)
        self.assertEqual((ana.name(logs), ana.name(staging)), ("ops", "ops"))
        ana.request(staging, "POST", "/-/logout")
        self.assertEqual((ana.name(logs), ana.name(staging)), ("ops", "token_missing"))

    def test_a_renewal_that_fails_for_one_user_backs_off_and_ends_without_an_outage(self):
        n = self.start("n")
        deleted = self.expired(n)
        self.sso.renewal_status = 500

        def has_ended():
            status = deleted.renew(n)[0]
            self.assertFalse(self.reports_outage(n))
            self.assertIn(status, (503, 403))
            return status == 403
        copied, began = deleted.copy(), time.monotonic()
        oklog.until(has_ended, "the session to end")
        self.assertGreater(time.monotonic() - began, 2 + 4 + 8)
        self.assertEqual((deleted.cookies, copied.renew(n)[0], self.sso.renewals), ({}, 403, 5))

    def test_a_session_outlasts_an_outage_and_its_retries_do_not_restore_the_warning(self):
        n = self.start("n")
        ana = self.expired(n)
        self.sso.is_down = True
        self.assertEqual({ana.renew(n)[0] for _ in range(20)}, {503})
        self.assertTrue(self.reports_outage(n))
        self.sso.is_down = False
        self.signed_in(n)
        oklog.until(lambda: ana.renew(n)[0] == 200 or self.assertFalse(self.reports_outage(n)), "a renewal")

    def test_signing_out_does_not_wait_for_a_provider_that_hangs(self):
        self.sso.pages[issuer.DISCOVERY]["revocation_endpoint"] = self.sso.url + "/revoke"
        n = self.start("n")
        ana = self.signed_in(n)
        self.sso.may_revoke.clear()
        self.addCleanup(self.sso.may_revoke.set)
        self.assertEqual(ana.request(n, "POST", "/-/signin/end", ana.from_page)[0], 200)
        self.assertNotIn("cannot revoke", n.log())
        self.sso.may_revoke.set()
        oklog.until(lambda: not self.sso.refresh_tokens, "the revocation")


if __name__ == "__main__":
    unittest.main()
