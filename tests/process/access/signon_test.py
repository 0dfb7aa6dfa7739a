"""Tests that users can authenticate with tokens from an OIDC issuer, and get the permissions of their groups (rule
K39)."""
import functools
import hmac
import json
import os
import ssl
import time
import unittest
import urllib.parse
import urllib.request
from typing import Any

import cluster
import issuer
import oklog
from issuer import bearer, jwt

ANA = "ana@example.com"
ACCESS = """shop alert shop group:shop-devs
cart read cart group:Cart%20Readers
mail write mail group:mailers
sre admin * group:sre
"""


class SignOn(cluster.ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.sso = issuer.Issuer(self)
        self.file = self.private_file("access", ACCESS)
        self.ops = self.make_token(self.file, "ops", "-may", "admin")
        self.closed = ("-access", self.file)

    def who(self, node: oklog.Node, token: str) -> str:
        """Returns the user's name, or the refusal code if the token is rejected."""
        status, headers, body = node.get("/-/login", bearer(token))
        return str(json.loads(body)["name"] if status == 200 else headers["X-Oklog-Refusal"])

    def run_as(self, token: str, node: oklog.Node, *args: str) -> str:
        done = oklog.run(*args, "-store", node.api, env={"OKLOG_TOKEN": token})
        return str((done.stdout + done.stderr).decode())

    def warns(self, node: oklog.Node, words: str) -> None:
        oklog.until(lambda: words in " ".join(self.run_as(self.ops, node, "status").split()), "the status to say: " + words)

    def send(self, node: oklog.Node, topic: str, line: str) -> None:
        done = oklog.run("forward", "-topic", topic, "tcp://" + node.fast, stdin=line.encode() + b"\n",
                         env={"OKLOG_TOKEN": self.ops})
        self.assertEqual(done.returncode, 0, done.stderr)

    def open(self, node: oklog.Node, target: str, headers: dict[str, str], body: Any = None) -> Any:
        request = urllib.request.Request(f"http://{node.api}{target}", body and json.dumps(body).encode(),
                                         headers | {"Content-Type": "application/json"})
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        return self.enterContext(direct.open(request, timeout=oklog.PATIENCE))

    def test_the_status_warns_if_requests_carry_both_a_shared_token_and_a_user_identity(self) -> None:
        shared = self.make_token(self.file, "grafana", "-may", "read", "-topics", "*")
        node = self.node(*self.closed, *self.sso.flags).start()
        identity = {"X-ID-Token": self.sso.token(ANA, ["shop-devs"])}

        def name_for(headers: dict[str, str]) -> Any:
            return json.loads(node.get("/-/login", headers)[2])["name"]
        oklog.until(lambda: self.who(node, identity["X-ID-Token"]) == ANA, "the issuer's keys")
        self.assertEqual((name_for(bearer("opaque") | identity), name_for(bearer(shared))), (ANA, "grafana"))
        self.assertNotIn("X-ID-Token", self.run_as(self.ops, node, "status"))
        self.assertEqual(name_for(bearer(shared) | identity), "grafana")
        self.warns(node, "carry both the token grafana and a user's identity")

    def test_only_valid_tokens_from_the_issuer_are_accepted(self) -> None:
        rsa, short = issuer.Key(self.where, "rsa", 2048), issuer.Key(self.where, "short", 1024)
        sealing = issuer.Key(self.where, "sealing")
        self.sso.published += [rsa.jwk, short.jwk, sealing.jwk | {"use": "enc"}, {"kty": "oct", "kid": "oct", "k": "c2VjcmV0"}]
        other = issuer.Issuer(self)
        n = self.node(*self.closed, "-oidc.issuer", self.sso.url, "-oidc.audience", "grafana,oklog").start()
        token = functools.partial(self.sso.token, ANA, ["shop-devs"])
        claims, key, now = self.sso.claims(ANA, ["shop-devs"]), self.sso.key, int(time.time())

        def by_hmac(kid: str, secret: bytes) -> str:
            return jwt({"alg": "HS256", "kid": kid}, claims, lambda text: hmac.digest(secret, text, "sha256"))

        def with_groups(count: int) -> str:
            return self.sso.token(ANA, [f"{i:036}" for i in range(count)] + ["shop-devs"])
        expected = {
            ANA: [token(), jwt(rsa.header, claims, rsa.sign), jwt({"alg": "RS256"}, claims, rsa.sign), with_groups(290),
                  token(aud=["mail", "oklog"]), token(aud="grafana"), token(nbf=now + 30), token(exp=1e30)],
            "00u1": [token(email_verified=False), self.sso.token("ana\nops", ["sre"])],
            "ana": [token(email_verified=False, preferred_username="ana")],
            "token_algorithm": [jwt({"alg": "none"}, claims, lambda _: b""), jwt({}, claims, key.sign),
                                by_hmac("rsa", rsa.public("PEM")), by_hmac("rsa", rsa.public("DER")), by_hmac("oct", b"secret"),
                                jwt({**key.header, "crit": ["b64"]}, claims, key.sign)],
            "token_audience": [token(aud="mail"), token(aud=["oklog2"]), token(aud=None)],
            "token_issuer": [token(iss=other.url), token(iss=None), other.token(ANA, ["sre"])],
            "token_expired": [token(exp=now - 1), token(exp=None), token(exp="never")],
            "token_early": [token(nbf=now + 3000)],
            "token_too_long": [with_groups(320)],
            "token_signature": [
                jwt({**other.key.header, "jwk": other.key.jwk}, claims, other.key.sign),
                jwt({**other.key.header, "jku": other.url + "/keys", "x5u": other.url + "/keys"}, claims, other.key.sign),
                jwt(key.header, claims, other.key.sign), jwt(key.header, claims, lambda _: bytes(64)),
                jwt(rsa.header, claims, lambda _: b""), jwt(rsa.header | {"alg": "ES256"}, claims, rsa.sign),
                jwt(short.header, claims, short.sign), jwt(sealing.header, claims, sealing.sign),
                self.sso.token(ANA, ["sre"]).rpartition(".")[0] + "." + token().rpartition(".")[2]],
            "token_malformed": ["e30.e30.", token() + ".", "e30." + issuer.encode(b"[" * 5000 + b"]" * 5000) + "."],
            "needs_group": [self.sso.token(ANA, groups) for groups in ([], [""], ["SRE"], ["shop"])],
        }
        for answer, tokens in expected.items():
            self.assertEqual([self.who(n, t) for t in tokens], [answer] * len(tokens))
        self.assertEqual(other.asked, [])
        self.assertNotIn("eyJ", n.log())
        self.assertEqual(n.get("/-/login", bearer(with_groups(290)) | {"Cookie": "proxy=" + "x" * 30000})[0], 200)
        self.assertEqual(n.query("-token.file", self.private_file("token", with_groups(290))).returncode, 1)

    def test_a_user_sees_only_the_topics_of_their_groups_through_every_interface(self) -> None:
        keyring = ("-cluster.keyring", self.private_file("keyring", issuer.openssl("rand", "-base64", "32").decode()))
        a, b, c = self.three(*["ingeststore"] * 3, flags=(*self.closed, *keyring, *self.sso.flags))
        oklog.until(lambda: all(self.run_as(self.ops, n, "members").count("alive") == 3 for n in (a, b, c)), "three members")
        ana = self.sso.token(ANA, ["shop-devs", "Cart Readers", "mailers"])
        live = self.open(b, "/store/stream?q=tea", bearer(ana))
        for topic in ("billing", "mail", "cart", "shop"):
            self.send(a, topic, "tea-of-" + topic)
        cookie = {"Cookie": a.request("POST", "/-/login", bearer(ana))[1]["Set-Cookie"].split(";")[0]}
        loki = "/loki/api/v1/query_range?query=" + urllib.parse.quote('{topic=~".+"}')
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "search_lines", "arguments": {}}}
        lines = (line for line in live if b"tea" in line)
        for seen in (self.run_as(ana, c, "query").encode(), next(lines) + next(lines), c.get("/store/query?from=1h", cookie)[2],
                     c.get(loki, bearer("opaque") | {"X-ID-Token": ana})[2], self.open(c, "/mcp", bearer(ana), call).read()):
            self.assertEqual([t for t in (b"billing", b"mail", b"cart", b"shop") if b"tea-of-" + t in seen], [b"cart", b"shop"])
        self.assertEqual(c.request("POST", "/-/drain", bearer(ana))[0], 403)
        sre = self.sso.token("sam@example.com", ["sre"])
        self.assertEqual(c.get("/store/_roster", bearer(sre))[0], 200)
        self.assertEqual(c.get("/store/_roster", bearer(sre) | {"User-Agent": "Mozilla/5.0"})[0], 403)
        for by in ("sign-on", "page"):
            audited = f'"who":"{ANA}","by":"{by}","from":"127.0.0.1","topics":["cart","shop"]'
            oklog.until(lambda: audited in self.run_as(sre, b, "query", "-topic", "oklog-audit"), "the audit to name her")

    def test_a_user_who_may_create_alerts_on_one_topic_cannot_create_them_on_a_topic_that_they_may_only_read(self) -> None:
        n = self.node(*self.closed, *self.sso.flags).start()
        ana = self.sso.token(ANA, ["shop-devs", "Cart Readers"])
        for topic in ("shop", "cart"):
            self.run_as(ana, n, "alert", "add", "of-" + topic, "-topic", topic, "-q", "tea", "-over", "5m", "-more-than", "0")
        found = [n.get("/documents/alert/of-" + topic, bearer(self.ops))[0] for topic in ("shop", "cart")]
        self.assertEqual(found, [200, 404])

    def test_cached_signing_keys_still_work_while_their_issuer_is_down(self) -> None:
        ana = self.sso.token(ANA, [], realm={"roles": "sre"})
        n = self.node(*self.closed, *self.sso.flags, "-oidc.groups-claim", "realm.roles").start()
        self.assertEqual(self.who(n, ana), ANA)
        self.sso.stop()
        n.stop()
        self.assertEqual(self.who(n.start(), ana), ANA)
        self.warns(n, f"signing keys of {self.sso.url} cannot be refreshed")
        self.assertNotIn("unrecognized file", n.log())
        n.stop()
        n = self.node(*self.closed, "-oidc.issuer", self.sso.url + "/2", "-oidc.audience", "oklog").start()
        self.assertEqual(self.who(n, self.sso.token(ANA, ["sre"], iss=self.sso.url + "/2")), "token_signature")
        self.warns(n, "Nobody can use single sign-on")

    def test_names_in_the_path_to_the_groups_claim_may_contain_dots(self) -> None:
        n = self.node(*self.closed, *self.sso.flags, "-oidc.groups-claim", "access.logs.example.roles").start()
        shapes: list[dict[str, Any]] = [
            {"access": {"logs.example": {"roles": ["sre"]}}}, {"access.logs": {"example.roles": "sre"}},
            {"access": {"logs": {"example": {}}, "logs.example": {"roles": ["sre"]}}}, {"access.logs.example.roles": ["sre"]}]
        for claims in shapes:
            self.assertEqual(self.who(n, self.sso.token(ANA, [], **claims)), ANA, claims)
        self.assertEqual(self.who(n, self.sso.token(ANA, ["sre"], access={"logs": ["sre"]})), "needs_groups_claim")

    def test_a_token_without_groups_is_refused_with_a_specific_reason(self) -> None:
        n = self.node(*self.closed, *self.sso.flags).start()

        def without_groups(**more: Any) -> str:
            claims = {name: value for name, value in self.sso.claims(ANA, []).items() if name != "groups"}
            return jwt(self.sso.key.header, claims | more, self.sso.key.sign)
        self.assertRegex(self.run_as(without_groups(), n, "query"), '-oidc.groups-claim.* no claim named "groups"')
        oklog.until(lambda: any(ANA in line and "no claim" in line for line in n.log().splitlines()), "the log to name her")
        tokens = (without_groups(), without_groups(groups={"a": "sre"}), without_groups(_claim_names={"groups": "src1"}),
                  without_groups(hasgroups=True), without_groups(_claim_names={"address": "src1"}), without_groups(groups=[]))
        self.assertEqual([self.who(n, token).removeprefix("needs_") for token in tokens],
                         ["groups_claim", "groups_claim", "fewer_groups", "fewer_groups", "groups_claim", "group"])

    def test_a_new_signing_key_works_immediately_even_if_the_node_fetched_the_old_keys_just_before(self) -> None:
        n = self.node(*self.closed, *self.sso.flags).start()
        self.assertEqual(self.who(n, self.sso.token(ANA, ["sre"])), ANA)
        self.sso.key = issuer.Key(self.where, "next")
        self.sso.published.append(self.sso.key.jwk)
        self.assertEqual(self.who(n, self.sso.token(ANA, ["sre"])), ANA)

    def test_keys_are_fetched_only_over_a_trusted_connection(self) -> None:
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "localhost").returncode, 0)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certs + "/localhost.crt", certs + "/localhost.key")
        sso = issuer.Issuer(self, tls)
        trusting = (*self.closed, *sso.flags, "-oidc.ca", certs + "/ca.crt")
        self.assertEqual(self.who(self.member("a", *trusting).start(), sso.token(ANA, ["sre"])), ANA)
        self.warns(self.member("b", *self.closed, *sso.flags).start(), "-oidc.ca")
        sso.pages[issuer.DISCOVERY]["jwks_uri"] = self.sso.url + "/keys"
        self.warns(self.member("c", *trusting).start(), "jwks_uri is not an https URL")
        sso.pages[issuer.DISCOVERY]["issuer"] = self.sso.url
        self.warns(self.member("d", *trusting).start(), f'gives its name as "{self.sso.url}"')
        self.assertEqual(self.sso.asked, [])

    def test_single_sign_on_settings_that_would_have_no_effect_are_rejected_or_reported(self) -> None:
        for flags, words in ((self.sso.flags, "without -access"), (self.sso.flags[2:], "without -oidc.issuer"),
                             (self.closed + self.sso.flags[:2], "-oidc.audience"),
                             (self.closed + self.sso.flags + ("-oidc.ca", "ca.crt"), "https://")):
            with self.assertRaisesRegex(AssertionError, "ended with 2:\n.*" + words):
                self.node(*flags).start()
            os.remove(os.path.join(self.where, "node.log"))
        n = self.member("a", *self.closed).start()
        self.warns(n, "The group: lines in the access file have no effect")
        self.assertEqual(self.who(n, self.sso.token(ANA, ["sre"])), "no_sign_on")
        without_groups = self.private_file("open", "everyone admin * open\n")
        self.warns(self.member("b", "-access", without_groups, *self.sso.flags).start(), "sign in through -oidc.issuer until")


if __name__ == "__main__":
    unittest.main()
