"""Tests that `oklog case` preserves, searches and exports lines, and verifies the exports with sha256sum and
openssl."""
import base64
import datetime
import glob
import hashlib
import json
import os
import pty
import re
import shutil
import subprocess
import unittest
import urllib.request

import cluster
import oklog
import timestamp_authority


class Cases(cluster.ClusterCase):
    def start(self, *flags):
        self.n = self.member("n1", *flags).start()
        self.send()

    def send(self):
        """Sends 40 lines that are three hours old, so a query without -from does not find them."""
        at = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=3)
        body = b"".join(f"{at:%Y-%m-%dT%H:%M:%SZ} n={i} user={1042 if i == 20 else 7} took={i}\n".encode() for i in range(40))
        body = body.replace(b"n=21 ", b"n=21 \xff\x1b[2J ")
        urllib.request.urlopen(f"http://{self.n.api}/ingest/lines?topic=web&time=line&label.host=web1", body,
                               oklog.PATIENCE).close()

    def case(self, *args, code=0):
        done = oklog.run("case", *args, "-store", self.n.api)
        self.assertEqual(done.returncode, code, done.stderr)
        return (done.stdout + done.stderr).decode()

    def path(self, name):
        return os.path.join(self.where, name)

    def read(self, name):
        with open(self.path(name), "rb") as f:
            return f.read()

    def shell(self, script):
        return subprocess.run(["sh", "-ec", script], cwd=self.where, capture_output=True, timeout=oklog.PATIENCE)

    def printed_commands(self, said):
        return "\n".join(re.findall(r"^  ((?:cd|sha256sum|openssl) .*)$", said, re.M))

    def test_the_lines_preserved_in_a_case_can_be_searched_with_every_output_format(self):
        self.start()
        self.assertIn("Added 11 lines to the case leak", self.case("add", "leak", "user=1042", "-note", "ticket 812"))
        self.assertIn("Added 1 line to the case leak (it already had 1)",
                      self.case("add", "leak", "-where", "n~^(3|20)$", "-C", "0"))
        shown = self.case("show", "leak")
        for text in ("Case leak: 12 lines", "Copies: 1 of 1", "search='user=1042'", "note: ticket 812", "coverage full"):
            self.assertIn(text, shown)
        self.assertRegex(self.case("list"), r"leak +12 +[\d.]+ k?B +2 +1 of 1")

        def query(*flags):
            return self.n.lines("-case", "leak", *flags).decode(errors="replace")

        self.assertEqual(self.n.lines("user="), b"")
        self.assertEqual(query("-c"), "12\n")
        self.assertEqual(re.findall(r"n=(\d+)", query("-C", "1", "user=1042")), ["19", "20", "21"])
        self.assertEqual(re.findall(r"n=(\d+)", query("-n", "2")), ["24", "25"])
        self.assertEqual(json.loads(query("-o", "json", "user=1042"))["labels"]["host"], "web1")
        self.assertEqual(query("-fields", "n,host", "user=1042").split()[-2:], ["20", "web1"])
        self.assertRegex(query("-top", "user"), r"11\s.*7|7\s+11")
        self.assertIn("223", query("-calc", "sum(took)"))
        self.assertEqual(len(re.findall(r"\b12$", query("-every", "1s"), re.M)), 1)
        self.assertEqual(query("-c", "-from", "1h"), "0\n")
        self.assertIn("user=1042", query("-list", self.private_file("list", "user=1042\nuser=5555\n")))

    def test_an_exported_case_can_be_verified_with_the_commands_that_the_export_prints(self):
        self.start()
        self.case("add", "leak", "user=1042")
        self.case("key", self.path("keys"))
        self.assertIn("already contains a key", self.case("key", self.path("keys"), code=1))
        out = self.path("my export")
        said = self.case("export", "leak", out, "-key", self.path("keys/case.key"))
        checks = self.printed_commands(said)
        checked = self.shell(checks)
        self.assertEqual(checked.returncode, 0, checked.stderr)
        for text in (b"lines.jsonl: OK", b"lines.txt: OK", b"case.json: OK", b"Verified OK"):
            self.assertIn(text, checked.stdout)
        self.assertEqual(self.read("my export/signer.pub"), self.read("keys/case.pub"))
        digest = hashlib.sha256(self.read("my export/SHA256SUMS")).hexdigest()
        self.assertIn(digest, said)
        self.assertIn(digest.encode(), self.n.lines("-topic", "oklog-audit", "exported"))
        records = [json.loads(line) for line in self.read("my export/lines.jsonl").splitlines()]
        self.assertEqual(len(records), 11)
        self.assertIn(b"\xff\x1b[2J", base64.b64decode(records[6]["line_base64"]))
        self.assertRegex(self.read("my export/lines.txt").decode().splitlines()[5], r"^\S+Z web web1 .* n=20 user=1042")
        self.assertEqual(json.loads(self.read("my export/case.json"))["coverage"], "full")
        self.assertIn("is not empty", self.case("export", "leak", out, code=1))
        self.assertEqual(self.shell(checks).returncode, 0)

        self.assertEqual(self.shell("cd my*; echo forged >> lines.txt").returncode, 0)
        self.assertIn(b"lines.txt: FAILED", self.shell(checks).stdout)
        self.assertEqual(self.shell("cd my*; sha256sum lines.* signer.pub case.json > SHA256SUMS").returncode, 0)
        self.assertIn(b"Verification failure", self.shell(checks).stdout)

    def test_a_signed_timestamp_is_added_to_an_exported_case_only_if_it_matches_the_manifest_of_the_export(self):
        self.start()
        self.case("add", "leak", "user=1042")
        out = self.path("out")
        self.assertIn("The export is not signed", self.case("export", "leak", out))
        authority = timestamp_authority.Authority(self.where)
        shutil.copy(self.path("tsa-ca.pem"), self.path("out/CA.pem"))
        reply = authority.reply(self.read("out/SHA256SUMS.tsq"))
        other = authority.reply(authority.openssl("ts -query -data tsa.cnf -sha256 -cert"))
        refused = authority.reply(authority.openssl("ts -query -data out/SHA256SUMS -sha512"))
        for name, data in (("reply.tsr", reply), ("other.tsr", other), ("refused.tsr", refused), ("cut.tsr", reply[:200]),
                           ("changed.tsr", reply[:-1] + bytes([reply[-1] ^ 1]))):
            with open(self.path(name), "wb") as f:
                f.write(data)
        for name, why in (("other.tsr", "for different data"), ("refused.tsr", "refused the request"),
                          ("cut.tsr", "is not a timestamp authority's response"), ("changed.tsr", "signature is invalid")):
            self.assertIn(why, self.case("export", "leak", out, "-timestamp", self.path(name), code=1))
        self.assertFalse(os.path.exists(self.path("out/SHA256SUMS.tsr")))
        shutil.copytree(out, self.path("copy"))
        with open(self.path("pss.tsr"), "wb") as f:
            f.write(authority.signed_with_pss(reply))
        said = self.case("export", "leak", self.path("copy"), "-timestamp", self.path("pss.tsr"))
        self.assertIn("signed by  CN=stranger", said)
        said = self.case("export", "leak", out, "-timestamp", self.path("reply.tsr"))
        self.assertRegex(said, r"signed by  CN=tsa\n  issued by  CN=ca\noklog has not verified the signer(.|\n)*-attime \d+")
        checked = self.shell(self.printed_commands(said))
        self.assertIn(b"Verification: OK", checked.stdout, checked.stderr)
        self.assertIn(b", timestamp 2", self.n.lines("-topic", "oklog-audit", "exported"))

    def test_closing_a_case_requires_confirmation_and_deletes_its_files_from_both_stores(self):
        self.n, other = self.three("ingeststore", "ingeststore")
        self.see([self.n, other], "alive", "alive")
        self.send()
        oklog.until(self.n.queue_is_empty, "both stores take copies")
        self.assertIn("with 2 of 2 replicas", self.case("add", "leak", "user=1042"))

        def files():
            return glob.glob(self.path("n?/store/cases/*.flushed"))

        self.assertEqual(len(files()), 2)
        self.assertEqual(oklog.run("cat", files()[0]).stdout.count(b"\n"), 11)
        self.assertIn("Add -yes", self.case("close", "leak", code=1))
        for answer, code in ((b"n\n", 1), (b"y\n", 0)):
            self.assertEqual(other.lines("-case", "leak", "-c"), b"11\n")
            ours, theirs = pty.openpty()
            self.addCleanup(os.close, ours)
            self.addCleanup(os.close, theirs)
            os.write(ours, answer)
            asked = self.popen("case", "close", "leak", "-store", other.api, stdin=theirs, stderr=theirs,
                               stdout=subprocess.DEVNULL)
            self.assertEqual(asked.wait(oklog.PATIENCE), code)
        oklog.until(lambda: not files(), "the files are gone")
        self.assertIn("There are no open cases", self.case("list"))

    def test_invalid_commands_produce_clear_errors(self):
        self.start("-store.cases-max", "100B")
        for args, code, why in ((("add", "leak"), 2, "specify which lines to preserve"),
                                (("add", "a/b", "x"), 2, "invalid case name"),
                                (("open", "leak"), 2, "expected add, list"),
                                (("show", "leak", "-note", "x"), 2, "has no effect in oklog case show"),
                                (("export", "leak"), 2, "NAME DIR"),
                                (("add", "leak", "nosuchword"), 1, "no lines match"),
                                (("add", "leak", "user=1042"), 1, "-store.cases-max"),
                                (("show", "leak"), 1, "there is no open case named leak"),
                                (("export", "leak", self.path("out"), "-key", self.private_file("k", "x")), 1,
                                 "not an unencrypted EC or RSA private key"),
                                (("export", "leak", self.path("out"), "-timestamp", "x"), 1, "without -timestamp first")):
            self.assertIn(why, self.case(*args, code=code))
        self.assertFalse(os.path.exists(self.path("out")))
        for flags, why in ((("-case", "leak"), b"there is no open case named leak"),
                           (("-case", "leak", "-f"), b"cannot be combined")):
            done = self.n.query(*flags)
            self.assertEqual(done.returncode, 2)
            self.assertIn(why, done.stderr)


if __name__ == "__main__":
    unittest.main()
