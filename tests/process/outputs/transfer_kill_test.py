"""Sends 2,000 lines a second through managed outputs while the nodes and the destinations are killed in turn, and
checks that each line arrives exactly once.

    python3 -m outputs.transfer_kill_test [SECONDS [SEED]]       by default, the test takes about a minute"""
import collections
import itertools
import json
import os
import random
import sys
import time
import unittest

import kill_loop
import member
import numbered
import oklog

NODES = 3
SECONDS = 45
SEED = 1
DOWN_MOST = 2.0  # The longest time that a killed node stays down, in seconds.
PATIENCE = 4 * oklog.PATIENCE


def as_records(node):
    return [json.loads(line) for line in node.lines("-from", "1d", "-o", "json").splitlines()]


class TransferKill(member.Case):
    seconds = SECONDS
    seed = SEED

    def elsewhere(self, name, number):
        """Starts a node of another cluster, at an address that stays the same across restarts."""
        where = os.path.join(self.where, name)
        os.mkdir(where)
        node = member.Member(where, number, 0)
        self.addCleanup(node.kill)
        return node.start()

    def add(self, name, to):
        done = oklog.run("standing", "add", name, "-store", self.nodes[0].api, "-from", "1h", "-q", "tea", to)
        self.assertEqual(done.returncode, 0, done.stderr)

    def work(self, account, victims):
        """Sends lines while killing and restarting `victims` in turn. Returns the number of kills."""
        producers = [numbered.Producer(f"p{i}", self.nodes, account, self.seed, size=75) for i in range(2)]
        chance = random.Random(self.seed)
        end = time.monotonic() + self.seconds
        with numbered.at_work(producers):
            for kills, victim in enumerate(itertools.cycle(victims)):
                if time.monotonic() > end:
                    return kills
                time.sleep(chance.uniform(0.5, 2))
                victim.kill()
                time.sleep(chance.uniform(0, DOWN_MOST))
                victim.start()
                for p in producers:
                    p.check()

    def check(self, name, account, wanted, there):
        """Compares the cluster's records (`wanted`) with the destination's (`there`). Both are lists of (unique key,
        line).

        A node may output a line before acknowledging it, and then lose that line when it is killed. Such a line may
        appear at the destination as often as the producer sent it."""
        often = {key: n for key, n in collections.Counter(key for key, _ in there).items() if n > 1}
        missing = dict(wanted).keys() - dict(there).keys()
        surplus = collections.Counter(line.encode() for _, line in there) - account.most()
        self.assertFalse(missing or often or surplus,
                         f"{name} (seed {self.seed}) lacks {len(missing)}: {sorted(missing)[:5]}; has {len(often)} more than "
                         f"once: {sorted(often)[:5]}; {numbered.shown('has too often', surplus)}")

    def test_each_line_arrives_once_even_if_nodes_and_destinations_are_killed(self):
        self.nodes = self.group(*["ingeststore"] * NODES, flags=kill_loop.FLAGS)
        search, mirror = self.elsewhere("search", NODES), self.elsewhere("mirror", NODES + 1)
        self.add("to-search", f"es://{search.api}/logs-%Y.%m.%d")
        self.add("to-mirror", f"tcp://{mirror.durable}")
        account = numbered.Account()
        kills = self.work(account, (self.nodes[0], search, self.nodes[1], mirror, self.nodes[2], search))
        oklog.until(lambda: all(n.queue_is_empty() for n in self.nodes), "the stores to take everything", PATIENCE)
        oklog.until(lambda: numbered.ask(self.nodes[0], "-from", "1s", "-c").coverage == "full", "a full answer")
        account.check_all(self.nodes[0].lines("-from", "1d", "tea"), f"the cluster itself (seed {self.seed})")
        sent = [r for r in as_records(self.nodes[0]) if "tea" in r["line"]]
        print(f"{kills} kills, {len(sent)} lines")
        begun = time.monotonic()
        for node in (search, mirror):
            oklog.until(lambda n=node: int(n.query("-from", "1d", "-c").stdout or 0) >= len(sent), "all lines there", PATIENCE)
        print(f"all are there {time.monotonic() - begun:.1f} s later")
        documents = [json.loads(r["line"]) for r in as_records(search)]
        self.check("to-search", account, [((r["time"], r["line"]), r["line"]) for r in sent],
                   [((d["@timestamp"], d["message"]), d["message"]) for d in documents])
        self.check("to-mirror", account, [(r["ulid"], r["line"]) for r in sent],
                   [(r["ulid"], r["line"]) for r in as_records(mirror)])


if __name__ == "__main__":
    for what in ("seconds", "seed"):
        if len(sys.argv) > 1 and sys.argv[1].isdigit():
            setattr(TransferKill, what, int(sys.argv.pop(1)))
    unittest.main()
