"""Two copies on five stores, and nodes that are lost: what is complete says so, what is not says what is missing."""
import shutil
import unittest

import member
import numbered
import oklog

LINES = 5000
EVERYTHING = ("-from", "1h", "-q", "")


class Copies(member.Case):
    def send(self, account, ingester, count=LINES, prefix=b"line"):
        batch = account.open([b"%s %06d GET /tea" % (prefix, i) for i in range(count)])
        self.assertTrue(numbered.Producer("once", [ingester], account, 1).send(batch, ingester))

    def holders(self, stores):
        """Those that have records, and the others."""
        have = [s for s in stores if s.metric("oklog_store_segments") > 0]
        return have, [s for s in stores if s not in have]

    def check_complete(self, account, stores, states):
        ways = (("-c", "-q", "7"), ("-order", "desc", "-q", "tea"), ("-n", "9", "-q", "0"), ("-C", "2", "-q", "2500"))
        first = [numbered.ask(stores[0], *flags).lines for flags in ways]
        for s in stores:
            oklog.until(lambda s=s: self.complete_answer(account, s).coverage in states, f"a {states[0]} answer of {s.api}")
            for flags, lines in zip(ways, first):
                self.assertEqual(numbered.ask(s, *flags).lines, lines, f"{flags} of {s.api}")

    def complete_answer(self, account, asked):
        """A store that a busy machine silences for half a second is missed: the answer has all lines, and says `degraded`."""
        answer = numbered.ask(asked, *EVERYTHING)
        self.assertIn(answer.coverage, ("full", "degraded"), answer.said)
        account.check_all(answer.lines, f"{answer.coverage} answer of {asked.api}")
        return answer

    def five(self):
        account = numbered.Account()
        nodes = self.group("ingest", *["store"] * 5)
        # Else two hold the first lines, and two others the rest.
        self.all_say(nodes[1:], "oklog_store_admitted", 1, "all stores to take copies")
        self.send(account, nodes[0])
        self.drained(nodes)
        self.all_say(nodes[1:], "oklog_store_proved_copies", 2, "all stores to have proved two copies of what they hold")
        return account, nodes[0], nodes[1:]

    @staticmethod
    def all_say(stores, metric, value, what):
        oklog.until(lambda: all(s.metric(metric) == value for s in stores), what)

    def test_each_node_gives_the_same_bytes_and_one_lost_store_leaves_all_of_them(self):
        """K18, K19."""
        account, ingester, stores = self.five()
        self.check_complete(account, stores, ("full",))
        self.assertEqual(ingester.stop(), 0)  # handed over: nobody misses it
        self.see(stores, 5)                   # once they know that it has left
        self.check_complete(account, stores, ("full",))
        have, _ = self.holders(stores)
        have[0].kill()
        left = [s for s in stores if s is not have[0]]
        self.check_complete(account, left, ("full", "degraded"))
        self.see(left, 4)
        self.check_complete(account, left, ("full", "degraded"))

    def test_two_lost_stores_make_answers_partial_and_are_named(self):
        """K15, K19."""
        account, _, stores = self.five()
        for second in (1, -1):
            have, others = self.holders(stores)
            gone = [have[0], [*have, *others][second]]
            nothing_left = set(have) <= set(gone)
            names = [s.name() for s in gone]
            left = [s for s in stores if s not in gone]
            for s in gone:
                s.kill()
            for asked in left:
                answer = numbered.ask(asked, *EVERYTHING)
                self.assertEqual(answer.code, 3, answer.said)
                for name in names:
                    self.assertIn(name, answer.said)
                self.assertEqual(numbered.ask(asked, *EVERYTHING, "-allow-partial").code, 1 if nothing_left else 0)
            for s in gone:
                s.start()
            self.see(stores, 6)
            self.check_complete_again(account, stores)

    def check_complete_again(self, account, stores):
        for s in stores:
            numbered.oklog.until(lambda s=s: numbered.ask(s, *EVERYTHING).coverage == "full", f"a full answer of {s.api}")
        self.check_complete(account, stores, ("full",))

    def test_an_ingester_that_has_not_handed_over_is_missed_by_name_and_time(self):
        """K19: until it is back, or is given up by hand."""
        account = numbered.Account()
        ingester, *stores = self.group("ingest", "store", "store", "store")
        self.send(account, ingester)
        self.drained([ingester])
        ingester.stop()
        ingester.flags += ["-ingest.segment-flush-age", "1h"]
        ingester.start()
        self.see(stores, 4)
        self.send(account, ingester, 3, b"kept")
        self.heard(ingester, stores)
        for s in stores:
            account.check_all(numbered.ask(s, *EVERYTHING).lines, "what it keeps is in the answer")
        name = ingester.name()
        ingester.kill()
        for when in ("at once", "when it is known to be dead"):
            for s in stores:
                answer = numbered.ask(s, *EVERYTHING)
                self.assertEqual(answer.code, 3, when)
                time = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ"
                self.assertRegex(answer.said,
                                 rf"ingester {name}.* [Ll]ines that it received between {time} and {time} may be missing")
            if when == "at once":
                numbered.oklog.until(lambda: all(s.members().get(name) == "dead" for s in stores), "its death")
        self.give_up(account, ingester, name, stores)

    @staticmethod
    def heard(ingester, stores):
        """They know how old its oldest line is: where no segment waits for them they ask again each second."""
        answered = '_count{method="GET",path="/ingest/waiting",status_code="404"}'
        oklog.until(lambda: ingester.metric("oklog_api_request_duration_seconds" + answered) >= 2 * len(stores),
                    "the stores to ask what waits at the ingester")

    def give_up(self, account, ingester, name, stores):
        kept = numbered.queue_of(ingester)
        self.assertEqual(sorted(kept), [b"kept %06d GET /tea" % i for i in range(3)])
        shutil.rmtree(ingester.where + "/ingest")
        account.give_up(kept)
        self.assertEqual(numbered.oklog.run("forget", "-accept-loss", "-store", stores[0].api, name).returncode, 0)
        for s in stores:
            numbered.oklog.until(lambda s=s: numbered.ask(s, *EVERYTHING).complete, "answers that do not miss it")
            answer = numbered.ask(s, *EVERYTHING)
            self.assertRegex(answer.said, r"node \S+ was declared lost by an operator")
            account.check_all(answer.lines, "what the stores have")


if __name__ == "__main__":
    unittest.main()
