"""Signs in and out with Chromium and npm's oidc-provider on three nodes. The steps are in tests/clients/web_sign_in.mjs."""
import json
import unittest

import cluster
import issuer
import npm_clients
import oklog


class InABrowser(cluster.ClusterCase):
    def test_a_user_signs_in_works_in_several_tabs_across_renewals_and_signs_out(self) -> None:
        browser = npm_clients.start("web_sign_in.mjs")
        self.addCleanup(self.end, browser)
        addresses = json.loads(npm_clients.read_line(browser))
        access = self.private_file("access", "shop alert shop group:shop-devs\n")
        token = self.make_token(access, "ops", "-may", "admin")
        nodes = self.three(*["ingeststore"] * 3, flags=(
            "-access", access, "-cluster.keyring", self.private_file("keyring", issuer.openssl("rand", "-base64", "32").decode()),
            "-ui.url", addresses["front"], "-oidc.issuer", addresses["issuer"], "-oidc.client-id", "oklog",
            "-oidc.client-secret-file", self.private_file("secret", "secret"), "-oidc.scopes", "groups,offline_access"))
        ops = {"OKLOG_TOKEN": token}
        oklog.until(lambda: all(oklog.run("members", "-store", n.api, env=ops).stdout.count(b"alive") == 3 for n in nodes),
                    "three nodes")
        oklog.until(lambda: all(n.query("-c", env=ops).returncode in (0, 1) for n in nodes), "the cluster to form")
        output, _ = browser.communicate(json.dumps({"nodes": [n.api for n in nodes], "token": token}), 5 * oklog.PATIENCE)
        self.assertEqual((browser.returncode, output), (0, "passed\n"))
        audit = ("-topic", "oklog-audit", "-where", "who=ana@example.com")
        for event in (b'"sign-in"', b"alert tea", b'"sign-out"'):
            oklog.until(lambda: event in nodes[0].query(*audit, env=ops).stdout, f"{event!r} in the audit log")


if __name__ == "__main__":
    unittest.main()
