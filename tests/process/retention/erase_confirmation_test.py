"""Tests that an erasure is confirmed only when enough stores have saved it (rule E20)."""
import json
import unittest

import named_cluster
import oklog


class SitedMember(named_cluster.NamedMember):
    def __init__(self, where, number, count, verb="ingeststore", flags=oklog.QUICK):
        super().__init__(where, number, count, verb, (*flags, "-site", "aab"[number]))


class EraseConfirmation(named_cluster.Case):
    def erase(self, node, *args):
        done = oklog.run("erase", "-store", node.api, *args)
        return done.returncode, " ".join((done.stdout + done.stderr).decode().split())

    def erase_secrets(self, node):
        return self.erase(node, "-q", "secret", "-yes", "-allow-partial")

    def receipt(self, node):
        return json.loads(node.get("/-/erase")[2])["erasures"][0]

    def secrets(self, node):
        return node.query("-q", "secret", "-from", "24h").stdout.count(b"secret")

    def test_an_erasure_on_one_store_stays_unconfirmed_until_a_second_store_has_it(self):
        first, second, third = self.filled(self.group(*["ingeststore"] * 3), 2)
        self.assertEqual((second.stop(), third.stop()), (0, 0))
        self.assertIn("No lines match on the nodes that could be searched.", self.erase(first, "-q", "absent", "-dry-run")[1])
        code, output = self.erase_secrets(first)
        self.assertEqual(code, 2, output)
        for phrase in ("only 1 of 2 required stores", "already erased on n1,", "has not reached n2, n3."):
            self.assertIn(phrase, output)
        self.assertNotIn("no longer appear", output)
        self.assertEqual(self.secrets(first), 0)

        receipt = self.receipt(first)
        erasure = receipt["id"]
        self.assertIn("oklog erase list " + erasure, output)
        self.assertEqual((receipt["confirmed_at"], receipt["unconfirmed"]["lacking"]), (None, ["n2", "n3"]))
        self.assertIn(erasure + " unconfirmed", self.erase(first, "list")[1])
        self.assertRegex(self.erase(first, "list", erasure)[1], r"requested .* unconfirmed because .* reached n2, n3\.")
        oklog.until(lambda: "erasure_unconfirmed" in self.problem_codes(first), "a warning in the status")

        self.assertEqual(first.stop(), 0)
        first.start()
        self.assertIsNone(self.receipt(first)["confirmed_at"])
        second.start()
        oklog.until(lambda: self.receipt(first)["confirmed_at"], "the confirmation")
        self.assertNotIn("erasure_unconfirmed", self.problem_codes(first))
        self.assertNotIn("unconfirmed", self.erase(first, "list", erasure)[1])
        self.assertEqual(first.request("POST", "/-/erase?id=" + erasure)[0], 200)
        confirmed_at = self.receipt(first)["confirmed_at"]
        self.assertNotEqual(confirmed_at, receipt["confirmed"])
        oklog.until(lambda: self.receipt(second)["confirmed_at"] == confirmed_at, "both receipts to agree")

        first.kill()
        third.start()
        self.assertEqual(self.secrets(third), 0)

    def test_two_stores_confirm_an_erasure_and_it_stays_confirmed_when_one_of_them_fails(self):
        first, second, third = self.filled(self.group(*["ingeststore"] * 3), 2)
        self.assertEqual(third.stop(), 0)
        code, output = self.erase_secrets(first)
        first.kill()
        self.assertEqual(code, 0, output)
        self.assertIn("! n3 did not respond", output)
        self.assertIsNotNone(self.receipt(second)["confirmed_at"])

    def test_nodes_without_a_store_do_not_count_and_ending_an_erasure_does_not_confirm_it(self):
        *_, first, second = self.filled(self.group("ingest", "ingest", "store", "store"), 2)
        self.assertEqual(second.stop(), 0)
        code, output = self.erase_secrets(first)
        self.assertEqual(code, 2, output)
        self.assertIn("already erased on n1, n2, n3,", output)
        status, _, body = first.request("POST", "/-/erase/end?id=" + self.receipt(first)["id"])
        self.assertEqual(status, 504)
        self.assertIn(b"has been ended, but it is not confirmed yet", body)
        self.assertTrue(self.receipt(first)["stopped"])

    def test_two_stores_in_the_same_site_do_not_confirm_an_erasure(self):
        self.member = SitedMember
        first, _, other_site = self.group(*["ingeststore"] * 3)
        oklog.until(lambda: first.query("-c").returncode == 1 and first.metric("oklog_store_admitted") == 1
                    and other_site.metric("oklog_store_admitted") == 1, "the cluster to form")
        self.assertEqual(other_site.stop(), 0)
        code, output = self.erase_secrets(first)
        self.assertEqual(code, 2, output)
        self.assertIn("only 1 of 2 required sites", output)
        other_site.start()
        oklog.until(lambda: self.receipt(first)["confirmed_at"], "the confirmation")


if __name__ == "__main__":
    unittest.main()
