"""Tests single sign-on end to end with Chromium, oauth2-proxy and npm's oidc-provider, all on loopback."""
import html
import http.cookiejar
import json
import pathlib
import re
import shlex
import socket
import subprocess
import time
import unittest
import urllib.parse
import urllib.request

import npm_clients
import oklog

TOP = pathlib.Path(__file__).resolve().parents[3]
PROXY = TOP / "build/tools/bin/oauth2-proxy"


def listens(address: str) -> bool:
    with socket.socket() as s:
        return s.connect_ex(oklog.place(address)) == 0


def flags_of_the_manual() -> dict[str, str]:
    manual = (TOP / "docs/reference/rights.md").read_text(encoding="utf-8")
    command = manual.split("<!-- oauth2-proxy -->\n```sh\n")[1].split("```")[0].replace("\\\n", "")
    return {word.partition("=")[0]: word.partition("=")[2] or "true" for word in shlex.split(command)[1:]}


class BehindAProxy(oklog.Case):
    def start(self, token_seconds: int = 3600, *more: str) -> tuple[str, oklog.Node, dict[str, str]]:
        """Starts a node and a proxy with the manual's flags. Returns the proxy's address, the node, and environment
        variables with an admin's token."""
        with socket.create_server(("127.0.0.1", 0)) as reserved:
            front = f"127.0.0.1:{reserved.getsockname()[1]}"
            callback = f"http://{front}/oauth2/callback"
            provider = npm_clients.start("oidc_provider.mjs", callback, str(token_seconds))
            self.addCleanup(self.end, provider)
            issuer = npm_clients.read_line(provider).strip()
            access = self.private_file("access", "shop alert shop group:shop-devs\n")
            ops = {"OKLOG_TOKEN": self.make_token(access, "ops", "-may", "admin")}
            node = self.node("-access", access, "-oidc.issuer", issuer, "-oidc.audience", "oklog").start()
        flags = flags_of_the_manual() | {"--oidc-issuer-url": issuer, "--upstream": f"http://{node.api}", "--http-address": front,
                                         "--redirect-url": callback, "--cookie-secure": "false"}
        if "--cookie-refresh" in flags:  # Scale the interval, because the manual assumes five-minute tokens.
            flags["--cookie-refresh"] = f"{int(flags['--cookie-refresh'].removesuffix('m')) * token_seconds // 5}s"
        secrets = {"OAUTH2_PROXY_CLIENT_SECRET": "secret", "OAUTH2_PROXY_COOKIE_SECRET": "c" * 32}
        proxy = subprocess.Popen([str(PROXY), *map("=".join, flags.items()), *more], stdout=subprocess.DEVNULL, env=secrets)
        self.addCleanup(self.end, proxy)
        oklog.until(lambda: listens(front), "the proxy to listen")
        return front, node, ops

    def redirects_after_expiry(self, *more: str) -> list[str]:
        """Signs in, waits for the ID token to expire, and returns the redirects that the next request follows."""
        seconds = 5
        target = f"http://{self.start(seconds, *more)[0]}/-/login"
        redirects: list[str] = []

        class Noting(urllib.request.HTTPRedirectHandler):
            def redirect_request(self, *args, **named):  # type: ignore[no-untyped-def]
                redirects.append(args[-1])
                return super().redirect_request(*args, **named)
        browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), Noting,
                                              urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))

        def visit(url: str, form: dict[str, str] | None = None) -> str:
            with browser.open(url, urllib.parse.urlencode(form).encode() if form else None, oklog.PATIENCE) as response:
                return str(response.read().decode())
        page = visit(target)
        for form in ({"prompt": "login", "login": "ana", "password": "any"}, {"prompt": "consent"}):
            page = visit(html.unescape(re.findall(r'action="([^"]+)"', page)[0]), form)
        self.assertEqual(json.loads(page)["name"], "ana@example.com")
        expiry = time.time() + seconds
        oklog.until(lambda: time.time() > expiry, "the token to expire")
        redirects.clear()
        self.assertEqual(json.loads(visit(target))["name"], "ana@example.com")
        return redirects

    def test_an_expired_token_is_refreshed(self) -> None:
        self.assertEqual(self.redirects_after_expiry("--prompt=consent"), [])

    def test_without_a_refresh_token_the_user_signs_in_again(self) -> None:
        self.assertIn("/oauth2/callback", " ".join(self.redirects_after_expiry()))

    def test_a_team_member_can_sign_in_and_then_see_the_logs_of_the_team_and_add_an_alert(self) -> None:
        front, node, ops = self.start()
        for topic in ("shop", "billing"):
            done = oklog.run("forward", "-topic", topic, "tcp://" + node.fast, stdin=f"tea for {topic}\n".encode(), env=ops)
            self.assertEqual(done.returncode, 0, done.stderr)

        seen = npm_clients.run("sign_on.mjs", f"http://{front}/ui/?q=tea", "ana")
        self.assertIn("tea for shop", seen)
        self.assertNotIn("billing", seen)
        self.assertIn("ana@example.com · topics: shop", seen)
        self.assertIn("saved: true", seen)
        audit = ("-topic", "oklog-audit", "-where", "who=ana@example.com")
        oklog.until(lambda: b"alert tea" in node.query(*audit, env=ops).stdout, "the audit to name her")


if __name__ == "__main__":
    unittest.main()
