"""Sign-on as people meet it: Chromium, oauth2-proxy and npm's oidc-provider, all on loopback."""
import pathlib
import socket
import subprocess
import unittest

import npm_clients
import oklog

PROXY = pathlib.Path(__file__).resolve().parents[2] / "build/tools/bin/oauth2-proxy"


def listens(address: str) -> bool:
    with socket.socket() as s:
        return s.connect_ex(oklog.place(address)) == 0


class BehindAProxy(oklog.Case):
    def test_a_member_signs_in_sees_the_lines_of_the_team_and_adds_an_alert(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as reserved:
            front = f"127.0.0.1:{reserved.getsockname()[1]}"
            callback = f"http://{front}/oauth2/callback"
            provider = npm_clients.start("oidc_provider.mjs", callback)
            self.addCleanup(self.end, provider)
            issuer = npm_clients.read_line(provider).strip()
            access = self.private_file("access", "shop alert shop group:shop-devs\n")
            ops = {"OKLOG_TOKEN": self.make_token(access, "ops", "-may", "admin")}
            node = self.node("-access", access, "-oidc.issuer", issuer, "-oidc.audience", "oklog").start()
        proxy = subprocess.Popen(
            [str(PROXY), "--provider=oidc", f"--oidc-issuer-url={issuer}", "--client-id=oklog", "--client-secret=secret",
             "--scope=openid email groups", "--email-domain=*", "--pass-authorization-header", f"--upstream=http://{node.api}",
             f"--http-address={front}", f"--redirect-url={callback}", "--cookie-secret=" + "c" * 32, "--cookie-secure=false",
             "--code-challenge-method=S256", "--skip-provider-button"], stdout=subprocess.DEVNULL)
        self.addCleanup(self.end, proxy)
        oklog.until(lambda: listens(front), "the proxy to listen")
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
