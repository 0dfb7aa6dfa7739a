"""Tests that webhook paths, which are secrets, stay hidden even from clients that may read all topics."""
import http.client
import json
import unittest
from typing import Any

import oklog

HOOK = "http://127.0.0.1:1/services/SECRET"


class HiddenAddresses(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        access = self.private_file("access")
        self.tokens = {may: self.make_token(access, may, "-may", may, "-topics", "*") for may in ("admin", "alert", "read")}
        self.n = self.node("-access", access).start()
        for command in (f"alert allow chat -notify {HOOK}1", "alert add listed -q a -more-than 3 -notify chat",
                        f"alert add unlisted -q a -more-than 3 -notify {HOOK}2 -notify {HOOK}3",
                        f"standing add copy -q a {HOOK}4"):
            done = oklog.run(*command.split(), "-store", self.n.api, env={"OKLOG_TOKEN": self.tokens["admin"]})
            self.assertEqual(done.returncode, 0, done.stderr)

    def bearer(self, may: str) -> dict[str, str]:
        return {"Authorization": "Bearer " + self.tokens[may]}

    def read(self, headers: dict[str, str], path: str) -> Any:
        status, _, body = self.n.get(path, headers)
        self.assertEqual(status, 200, body)
        return json.loads(body)

    def test_only_clients_that_may_manage_a_rule_can_see_its_unredacted_destination_urls(self) -> None:
        cookie = {"Cookie": self.n.request("POST", "/-/login", self.bearer("admin"))[1]["Set-Cookie"].split(";")[0]}
        for path in ("receiver", "receiver/chat", "receiver/chat?history=1", "alert", "alert/listed", "alert/unlisted?history=1",
                     "transfer", "transfer/copy"):
            with self.subTest(path):
                shown = json.dumps(self.read(self.bearer("read"), "/documents/" + path))
                self.assertNotIn("SECRET", shown)
                self.assertIn("http://127.0.0.1:1/...", shown)
                for admin in (self.bearer("admin"), cookie):
                    self.assertIn("SECRET", json.dumps(self.read(admin, "/documents/" + path)))
        self.assertNotIn("SECRET", json.dumps(self.read(self.bearer("read"), "/standing")))
        seen = {d["name"]: d["document"]["notify"] for d in self.read(self.bearer("alert"), "/documents/alert")["documents"]}
        self.assertEqual(seen, {"listed": [HOOK + "1"], "unlisted": ["http://127.0.0.1:1/..."] * 2})

    def test_saving_a_rule_with_redacted_destination_urls_keeps_the_real_urls(self) -> None:
        for path in ("/documents/alert/unlisted", "/documents/transfer/copy"):
            seen, whole = self.read(self.bearer("read"), path), self.read(self.bearer("admin"), path)
            c = http.client.HTTPConnection(*oklog.place(self.n.api), timeout=oklog.PATIENCE)
            self.addCleanup(c.close)
            c.request("PUT", path, json.dumps(seen["document"] | {"paused": True}),
                      self.bearer("admin") | {"If-Match": seen["version"]})
            self.assertEqual(c.getresponse().status, 200)
            self.assertEqual(self.read(self.bearer("admin"), path)["document"], whole["document"] | {"paused": True})


if __name__ == "__main__":
    unittest.main()
