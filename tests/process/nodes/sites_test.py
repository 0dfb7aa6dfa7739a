"""Tests six nodes in three sites, as described in docs/cluster.md."""
import json
import time
import unittest
import urllib.request

import member
import numbered
import oklog

HOURS = 40


class Sited(member.Member):
    def __init__(self, where: str, number: int, count: int, verb: str, flags: tuple[str, ...]) -> None:
        super().__init__(where, number, count, verb, (*flags, "-site", "eu-1" + "abc"[number // 2]))


def status(node: member.Member) -> str:
    return str(oklog.run("status", "-store", node.api).stdout.decode())


def send_hours(node: member.Member) -> None:
    values = [[str((int(time.time()) - 3600 * ago) * 10**9), f"hour {ago}"] for ago in range(HOURS + 1, 1, -1)]
    body = json.dumps({"streams": [{"stream": {"job": "old"}, "values": values}]}).encode()
    push = urllib.request.Request(f"http://{node.api}/loki/api/v1/push", body, {"Content-Type": "application/json"})
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(push, timeout=oklog.PATIENCE).close()


class Sites(member.Case):
    member = Sited

    def test_all_stored_lines_are_still_found_after_every_node_in_one_site_is_killed_under_load(self) -> None:
        """Checks the rules K37 and K38."""
        nodes = self.group(*["ingeststore"] * 6, flags=("-ingest.segment-pending-timeout", "5s"))
        left, lost = nodes[:4], nodes[4:]
        oklog.until(lambda: all(b"site_may_fail" in n.get("/-/status")[2] for n in nodes), "proofs by site")
        self.assertIn("failure of any one site. Stores per site: eu-1a: 2, eu-1b: 2, eu-1c: 2", status(nodes[0]))
        table = oklog.run("members", "-store", nodes[0].api).stdout.decode()
        self.assertRegex(table, rf"SITE\n(.*\n)*.*{lost[0].api}.* eu-1c\n")
        send_hours(nodes[0])
        self.drained(nodes)
        account = numbered.Account()
        with numbered.at_work([numbered.Producer("load", left, account, 1)]):
            oklog.until(lambda: account.acknowledged_lines() > 200, "lines to be taken")
            for n in lost:
                n.kill()
            oklog.until(lambda: "stores are missing in eu-1c" in status(left[0]), "the site to be missed")
        self.drained(left)
        for n in left:
            old = numbered.ask(n, "-from", "3d", "-to", "1h", "-c")
            self.assertEqual((int(old.lines), old.coverage), (HOURS, "degraded"), old.said)
            new = numbered.ask(n, "-from", "1h", "-q", "")
            self.assertEqual(new.coverage, "partial", "its ingesters may hold lines of these minutes")
            account.check_all(new.lines, "what the other sites acknowledged")

    def test_the_site_flag_is_rejected_if_the_name_is_invalid_or_the_node_has_no_store(self) -> None:
        for verb, site in (("store", "eu 1"), ("store", "x" * 64), ("ingest", "eu-1a")):
            done = oklog.run(verb, "-site", site, f"-{verb}.path", self.where)
            self.assertEqual(done.returncode, 2)
            self.assertIn(b"-site", done.stderr)


if __name__ == "__main__":
    unittest.main()
