"""Tests `oklog query -list` and `oklog alert add -list`."""
import csv
import io
import json
import os
import subprocess
import unittest
from random import Random

import oklog
from alerts.alerts_test import AlertCase
from queries.where_test import send_from

WARNING = "# Advisory 17\r\n203.0.113[.]7\r\nEvil(dot)example\r\nd41d8cd98f00b204e9800998ecf8427e\r\n198.51.100.1\r\n"
WEB = b"""2026-03-01T10:00:00Z GET / from 203.0.113.7 status=200
2026-03-01T10:00:01Z GET / from 203.0.113.77 status=200
2026-03-02T11:00:00Z GET /admin from 203.0.113.7 status=403
"""
DNS = b"""2026-03-03T12:00:00Z query WWW.evil.example from 203.0.113.7
2026-03-03T12:00:01Z query not-evil.example from 10.0.0.1
"""
FOUND = [("203.0.113.7", "3"), ("evil.example", "1")]


def rows(done):
    return list(csv.DictReader(io.StringIO(done.stdout.decode()), delimiter="\t"))


def counted(done):
    return [(row["entry"], row["lines"]) for row in rows(done)]


class ListCase(AlertCase):
    def file(self, name, data):
        path = os.path.join(self.where, name)
        with open(path, "wb") as f:
            f.write(data if isinstance(data, bytes) else data.encode())
        return path

    def ends_with(self, code, done):
        self.assertEqual(done.returncode, code, done.stderr)
        return done


class Search(ListCase):
    def test_a_node_can_be_searched_for_a_list_of_indicators_from_a_security_advisory(self):
        n = self.node(*oklog.QUICK).start()
        send_from("127.0.0.2", n.durable, WEB)
        oklog.until(n.queue_is_empty, "the store to take it")
        send_from("127.0.0.3", n.durable, DNS)
        warning = self.file("warning.txt", WARNING.encode("utf-16"))

        def ask(*flags, code=0):
            return self.ends_with(code, n.query("-list", warning, *flags))
        done = ask()
        self.assertEqual(counted(done), FOUND)
        self.assertEqual([row["hosts"] for row in rows(done)], ["127.0.0.2,127.0.0.3", "127.0.0.3"])
        self.assertIn(b"2 of 4 entries occurred, in 3 lines", done.stderr)
        self.assertIn(b"converted to their plain form: 2", done.stderr)
        said = json.loads(ask("-o", "json").stdout)
        times = [json.loads(line)["time"] for line in ask("-lines", "-o", "json").stdout.splitlines()]
        self.assertEqual((said["rows"][0]["first"], said["rows"][0]["last"]), (times[0], times[2]))
        self.assertEqual(said["coverage"]["coverage"], "full")
        self.assertEqual(ask("-o", "csv").stdout.splitlines()[:2], [
            b"entry,lines,first,last,hosts", f'203.0.113.7,3,{times[0]},{times[2]},"127.0.0.2,127.0.0.3"'.encode()])
        self.assertEqual(counted(ask("-where", "status=403")), [("203.0.113.7", "1")])
        self.assertEqual(counted(ask("GET", "-not", "admin")), [("203.0.113.7", "1")])
        self.assertEqual(ask("-lines").stdout.splitlines(), [WEB.splitlines()[0], WEB.splitlines()[2], DNS.splitlines()[0]])
        self.assertEqual(ask("-n", "1").stdout, DNS.splitlines(keepends=True)[0])
        self.assertEqual(ask("-c").stdout, b"3\n")
        self.assertEqual(ask("-top", "host").stdout, b"127.0.0.2\t2\n127.0.0.3\t1\n")
        for nothing in (("-topic", "other"), ("-to", "1h")):
            done = ask(*nothing, code=1)
            self.assertEqual(done.stdout, b"")
            self.assertIn(b"0 of 4 entries occurred", done.stderr)
        self.ends_with(0, oklog.run("case", "add", "leak", "-q", "GET", "-store", n.api))
        self.assertEqual(counted(ask("-case", "leak")), [("203.0.113.7", "2")])
        n.stop()
        self.assertEqual(counted(self.ends_with(0, oklog.run("query", "-list", warning, "-files", self.where))), FOUND)

    def test_a_list_search_of_text_files_reports_the_timestamps_written_in_the_matching_lines(self):
        web, dns = self.file("web.log", WEB), self.file("dns.log", DNS)
        table = "kind;value\nip;203.0.113.7\nname;\"evil[.]example\"\n"
        done = self.ends_with(0, oklog.run("query", "-list", "-", "-list-column", "value", web, dns, stdin=table.encode()))
        self.assertEqual(counted(done), FOUND)
        first = rows(done)[0]
        self.assertEqual((first["first"][:10], first["last"][:10], first["files"]), ("2026-03-01", "2026-03-03", f"{dns},{web}"))

    def test_a_list_of_search_terms_in_exact_mode_matches_the_same_lines_as_grep(self):
        random = Random(43)

        def text(least, most):
            return "".join(random.choice("abAB1.-# ") for _ in range(random.randint(least, most)))
        lines = "".join(text(0, 150) + "\n" for _ in range(3000)).encode()
        log = self.file("random.log", lines)
        n = self.node(*oklog.QUICK).start()
        oklog.send(n.durable, lines)
        oklog.until(n.queue_is_empty, "the store to take it")
        for entries, least, most in ((1, 1, 1), (5, 3, 4), (100, 5, 7), (3000, 6, 40)):
            patterns = self.file("patterns", "".join(text(least, most) + "\n" for _ in range(entries)))
            by_grep = subprocess.run(["grep", "-F", "-f", patterns, log], env={**os.environ, "LC_ALL": "C"},
                                     stdout=subprocess.PIPE, check=True).stdout
            self.assertLess(len(by_grep), len(lines))
            flags = ("-list", patterns, "-list-exact")
            self.assertEqual(n.lines(*flags, "-lines", "-o", "raw"), by_grep)
            self.assertEqual(oklog.run("query", *flags, "-lines", "-o", "raw", log).stdout, by_grep)
            for row in json.loads(n.lines(*flags, "-o", "json"))["rows"][:50]:
                self.assertEqual(row["lines"], sum(row["entry"].encode() in line for line in by_grep.splitlines()))

    def test_invalid_lists_and_flags_produce_a_clear_error(self):
        log = self.file("web.log", WEB)
        good = self.file("good", "203.0.113.7\n")
        for flags, said in ((("-list", self.file("empty", "\n\n")), b"has no entries"),
                            (("-list", os.path.join(self.where, "nosuch")), b"nosuch"),
                            (("-list", self.file("million", "".join(f"{i:07}\n" for i in range(1_000_001)))), b"Split the list"),
                            (("-list", good, "-list-column", "ip"), b'no column "ip"'),
                            (("-list", good, "-list", good), b"accepts only one file"),
                            (("-list", good, "-invert"), b"-not WORD"),
                            (("-list", good, "-H"), b"add -lines"),
                            (("-q", "GET", "-lines"), b"without -list"),
                            (("-q", "GET", "-list-exact"), b"without -list")):
            self.assertIn(said, self.ends_with(2, oklog.run("query", *flags, "-files", log)).stderr)
        done = self.ends_with(1, oklog.run("query", "-list", self.file("letter", "g\n"), log))
        self.assertIn(b"one or two characters", done.stderr)

    def test_a_read_only_user_can_search_only_permitted_topics_and_cannot_upload_a_search_list_for_an_alert(self):
        access = self.private_file("access", "everyone write * open\n")
        token = self.make_token(access, "ann", "-may", "read", "-topics", "dns")
        n = self.node("-access", access).start()
        n.forward(WEB, "-topic", "web")
        n.forward(DNS, "-topic", "dns")
        warning = self.file("warning.txt", WARNING)
        as_ann = {"OKLOG_TOKEN": token}
        self.assertEqual(counted(n.query("-list", warning, env=as_ann)), [("203.0.113.7", "1"), ("evil.example", "1")])
        done = self.ends_with(2, oklog.run("alert", "add", "feed", "-list", warning, "-store", n.api, env=as_ann))
        self.assertIn(b"only an admin", done.stderr)


class Alert(ListCase):
    def test_an_alert_on_a_list_of_search_terms_sends_a_separate_notification_for_each_term_that_matches(self):
        hook = self.hook()
        n = self.node(*oklog.QUICK).start()
        warning = self.file("warning.txt", WARNING)
        self.assertIn("cannot be combined", self.alert(n, "add", "feed", "-list", warning, "-fewer-than", "1", code=2)[1])
        self.alert(n, "add", "feed", "-list", warning, "-by", "host", "-notify", hook.url)
        self.alert(n, "pause", "feed")
        n.stop()
        n.start()
        self.alert(n, "resume", "feed")
        self.judged(n, "feed")
        send_from("127.0.0.3", n.durable, DNS)
        oklog.until(lambda: len(hook.calls) >= 2, "two notifications")
        told = sorted((body["entry"], body["by"]["host"], body["count"]) for _, body in hook.calls)
        self.assertEqual(told, [("203.0.113.7", "127.0.0.3", 1), ("evil.example", "127.0.0.3", 1)])
        self.assertIn(", entry ", hook.calls[0][1]["text"])
        self.assertIn("evil.example, 127.0.0.3", self.alert(n, "show", "feed")[0])
        self.assertIn("already true (1 line with 203.0.113.7)", self.alert(n, "add", "again", "-list", warning)[1])


if __name__ == "__main__":
    unittest.main()
