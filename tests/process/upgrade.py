"""Upgrades a cluster from a released version, one node at a time, while lines are sent and queried.

    upgrade.py RELEASED [SEED]

RELEASED is the older binary, and OKLOG_BIN names the newer one. scripts/upgrade-check runs this program.

Forwarders of both versions send to nodes of both versions. Every acknowledged line must be stored exactly once.

If the older version does not support labels, they are enabled only after the last node is upgraded. From then on, the
older binary refuses to open its former directory, and receives no data if it joins with an empty one. If the older
version supports labels, then labels and alerts must survive every mix of versions, and a downgrade is possible until
a newer format is enabled.

If the older version does not support columns, one node is restarted with -store.columns on at the end. Columns are
then enabled on all nodes, and the older binary is shut out. A version that supports columns also supports retention
rules, erasures and cases. These must apply on every node in every mix of versions, whichever version created them.

The load comes from many services. Sorting by service is enabled under that load, once all nodes are upgraded and
write columns. Until then the directories keep their format, and afterwards the older binary is shut out.

Versions 0.4.0, 0.5.0 and 0.6.0 already support all these formats, so the directories must keep their format, and a
downgrade must still be possible at the end."""
import argparse
import collections
import json
import subprocess
import sys
import tempfile
import time
import unittest

import member
import numbered
import oklog
import released

NODES = 3
MIXED = 8.0    # The number of seconds for which each mix of versions runs.
IN_VAIN = 5.0  # Seconds to wait while checking that an older store receives no data.
LABELS = 2     # The data format that added labels.
COLUMNS = 3    # The data format that added columns.
ERASURES = 5   # The data format that added erasures and cases.
FORWARDED = 500
STRUCTURED = 3000


class Upgrade(member.Case):
    """Each step stops one node cleanly, and restarts it with the newer binary on the same data."""

    released: str = ""
    seed: int = 0
    labels = False  # True if the older version supports labels.
    columns = False  # True if the older version supports columns.
    sites = False  # Version 0.4.0 added sites, along with sorting by service and marked erasures (E19).

    def setUp(self) -> None:
        super().setUp()
        self.alerts: list = []
        self.topics: list = []  # Each of these topics has a retention rule, an erasure and a case.

    def runTest(self) -> None:
        self.addCleanup(setattr, oklog.Node, "binary", oklog.Node.binary)
        newer, oklog.Node.binary = oklog.Node.binary, self.released
        self.labels = released.knows(self.released, "forward", "-label")
        self.columns = released.knows(self.released, "store", "-store.columns")
        self.sites = released.knows(self.released, "store", "-site")
        nodes = self.group(*["ingeststore"] * NODES)
        if self.labels:
            oklog.until(lambda: min(self.formats(nodes)) >= LABELS, "labels to come into force")
            self.add_alert(self.released, "older", nodes[-1])
        account = numbered.Account()
        if self.columns:
            self.keep_and_erase(self.released, "older", nodes[-1], nodes, account)
        expected_formats = {ERASURES if self.columns else LABELS}
        producers = [numbered.Producer(f"p{i}", nodes, account, self.seed) for i in range(2)]
        if self.labels:
            producers[1] = numbered.ServiceProducer("p1", nodes, account, self.seed)
        askers = [numbered.Asker(f"q{i}", nodes, account, self.seed) for i in range(2)]
        with numbered.at_work(producers + askers):
            time.sleep(MIXED)
            if self.sites:
                self.await_services(nodes)
                expected_formats = self.formats(nodes)
            for number, node in enumerate(nodes, 1):
                if self.columns and number == NODES:
                    self.assertEqual(self.formats(nodes), expected_formats)
                    self.go_back(nodes, newer, account)
                self.replace(node, newer)
                self.forward(nodes, newer, account, number)
                print(f"{number} of {NODES} nodes upgraded, {account.acknowledged_lines()} lines acknowledged", flush=True)
                if self.labels:
                    self.add_alert(newer, f"step-{number}", node)
                elif number < NODES:
                    self.waits_for_others(nodes, number)
                if self.columns:
                    self.keep_and_erase(newer, f"step-{number}", node, nodes, account)
                time.sleep(MIXED)
                for worker in producers + askers:
                    worker.check()
            if self.columns:
                self.await_services(nodes)
            else:
                oklog.until(lambda: self.formats(nodes) == expected_formats, "labels to come into force")
                print("labels are in force on all nodes", flush=True)
            if not self.labels:
                self.join_in_vain(nodes)
            time.sleep(MIXED)
        self.settle(nodes, account)
        seen: collections.Counter = sum((a.seen for a in askers), collections.Counter())
        print("answers meanwhile:", ", ".join(f"{n} {what}" for what, n in sorted(seen.items())))
        self.assertGreater(seen["full"] + seen["degraded"], seen["partial"], "most answers are to be complete")
        if self.labels:
            self.keeps_the_rest(nodes, newer)
            self.choose_columns(nodes[0], "off")
            self.send_structured(nodes, account, "off")
        if self.sites or (self.labels and not self.columns):
            self.assertEqual(self.formats(nodes), expected_formats)
            self.go_back(nodes, newer, account)
            self.keeps_the_rest(nodes, newer)
        else:
            self.refuse_released(nodes[0])
        if not self.columns:
            self.begin_columns(nodes, account)
        self.settle(nodes, account)
        print(f"nothing is lost, doubled or altered: {account.acknowledged_lines()} lines at the end")

    def replace(self, node: member.Member, newer: str) -> None:
        self.assertEqual(node.stop(), 0)
        node.binary = newer
        node.start()
        oklog.until(lambda: numbered.ask(node, "-from", "1s", "-c").coverage == "full", f"a full answer of {node.api}")

    def go_back(self, nodes: list, newer: str, account: numbered.Account) -> None:
        """Downgrades one node to the older binary, checks its results, and upgrades it again."""
        self.replace(nodes[0], self.released)
        least = account.least(0, time.time())
        account.check(oklog.until(lambda: self.complete(nodes[0]), "a complete answer").lines, least, "the older binary")
        if self.columns:
            self.all_keep_and_erase(nodes)
        print("the older binary goes on with what the newer one has written", flush=True)
        self.replace(nodes[0], newer)

    @staticmethod
    def await_services(nodes: list) -> None:
        oklog.until(lambda: numbered.sort_by_service(nodes), "files by service")
        print("files by service are in force on all stores", flush=True)

    def choose_columns(self, node: member.Member, choice: str) -> None:
        """Restarts the node with -store.columns set to `choice`. Later starts omit the flag."""
        node.flags += ["-store.columns", choice]
        self.replace(node, node.binary)
        del node.flags[-2:]

    def send_structured(self, nodes: list, account: numbered.Account, name: str) -> None:
        batch = account.open(numbered.structured(name, STRUCTURED))
        account.sending(batch)
        oklog.send(nodes[1].durable, b"".join(line + b"\n" for line in batch.lines))
        account.acknowledged(batch, nodes[1].api)
        self.drained(nodes)

    def begin_columns(self, nodes: list, account: numbered.Account) -> None:
        def encoded() -> float:
            return sum(node.metric("oklog_store_columnar_text_bytes_total") for node in nodes)

        self.assertEqual(encoded(), 0)
        load = [kind(kind.__name__, nodes, account, self.seed) for kind in (numbered.ServiceProducer, numbered.Asker)]
        with numbered.at_work(load):
            self.choose_columns(nodes[0], "on")
            oklog.until(lambda: all(node.metric("oklog_store_writes_columns") for node in nodes), "all stores to write columns")
            oklog.until(lambda: min(self.formats(nodes)) >= COLUMNS, "columns to come into force")
            self.await_services(nodes)
        self.send_structured(nodes, account, "on")
        oklog.until(encoded, "columnar blocks")
        print("columns are in force on all nodes", flush=True)
        self.refuse_released(nodes[1])
        self.join_in_vain(nodes)

    def forward(self, nodes: list, newer: str, account: numbered.Account, step: int) -> None:
        """Sends lines from a forwarder of each version to every node."""
        for i, node in enumerate(nodes):
            for binary in (self.released, newer):
                version = "newer" if binary == newer else "older"
                name = b"%s forwarder, step %d, node %d" % (version.encode(), step, i)
                batch = account.open([b"%s, line %d" % (name, n) for n in range(FORWARDED)])
                account.sending(batch)
                label = ["-label", "by=" + version] if self.labels else []
                done = subprocess.run([binary, "forward", *label, "tcp://" + node.fast], capture_output=True, check=False,
                                      input=b"".join(line + b"\n" for line in batch.lines),
                                      timeout=oklog.PATIENCE, env=oklog.environment())
                said = done.stderr.decode(errors="replace")
                self.assertEqual(done.returncode, 0, f"the {version} forwarder at {node.api}: {said}")
                account.acknowledged(batch, node.api)

    def add_alert(self, binary: str, name: str, node: member.Member) -> None:
        done = subprocess.run([binary, "alert", "-store", node.api, "add", name, "-q", "nobody writes this", "-over", "1m",
                               "-more-than", "0"],
                              capture_output=True, timeout=oklog.PATIENCE, env=oklog.environment(), check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.alerts.append(name)

    def do(self, binary: str, node: member.Member, *words: str, stdin: str = "") -> str:
        done = subprocess.run([binary, *words], input=stdin, capture_output=True, text=True, timeout=oklog.PATIENCE,
                              env=oklog.environment({"OKLOG_STORE": node.api}), check=False)
        self.assertEqual(done.returncode, 0, f"{words} at {node.api}: {done.stderr}")
        return done.stdout

    def keep_and_erase(self, binary: str, topic: str, node: member.Member, nodes: list, account: numbered.Account) -> None:
        """Creates a topic with a retention rule and one line, adds the line to a case, and then erases it."""
        account.sending(account.open([b"user=ana paid"]))  # Results may include this line until it is erased.
        self.do(binary, node, "forward", "-topic", topic, "tcp://" + node.durable, stdin="user=ana paid\n")
        oklog.until(lambda: json.loads(node.get("/-/keep")[2])["in_force"], "rules to take effect")
        self.do(binary, node, "keep", topic, "-disk", "90d")
        self.do(binary, node, "case", "add", topic, "-topic", topic, "-where", "user=ana")
        by = "-where"
        mixed = binary != self.released and any(n.binary == self.released for n in nodes)
        if mixed and not self.sites:  # The two versions parse fields differently (E19).
            refused = oklog.run("erase", "-store", node.api, "-yes", "-topic", topic, by, "user=ana")
            self.assertRegex(refused.stderr, b"(has|runs) an older version")
            by = "-q"
        self.do(binary, node, "erase", "-yes", "-topic", topic, by, "user=ana")
        self.topics.append(topic)
        self.all_keep_and_erase(nodes)

    def all_keep_and_erase(self, nodes: list) -> None:
        def has_rules(node: member.Member) -> bool:
            return {t["topic"] for t in json.loads(node.get("/-/keep")[2])["topics"] if t.get("rule")} == set(self.topics)

        for node in nodes:
            oklog.until(lambda n=node: has_rules(n), f"all rules at {node.api}")
            self.assertEqual(len(json.loads(node.get("/-/erase")[2])["erasures"]), len(self.topics), node.api)
            for topic in self.topics:
                self.assertEqual(node.query("-topic", topic).stdout, b"", node.api)
                self.assertEqual(self.do(node.binary, node, "query", "-case", topic), "user=ana paid\n")

    def keeps_the_rest(self, nodes: list, binary: str) -> None:
        """Checks that each node finds lines by their labels and has all the alerts."""
        for node in nodes:
            for version in ("older", "newer"):
                found = node.lines("-from", "168h", "-c", "-where", "by=" + version)
                self.assertEqual(int(found), FORWARDED * NODES * NODES, f"by={version} at {node.api}")
            listed = subprocess.run([binary, "alert", "-store", node.api, "list"], capture_output=True, timeout=oklog.PATIENCE,
                                    env=oklog.environment(), text=True, check=False).stdout
            self.assertEqual([row.split()[0] for row in listed.splitlines()], sorted(self.alerts), listed)
        print(f"each node has all labels, and {len(self.alerts)} alerts", flush=True)

    @staticmethod
    def formats(nodes: list) -> set:
        """Returns the set of data formats that the nodes' directories have."""
        return {numbered.data_format(node, half) for node in nodes for half in ("ingest", "store")}

    def waits_for_others(self, nodes: list, upgraded: int) -> None:
        """Checks that no directory uses a format that the older nodes cannot read, and that the status names those
        nodes."""
        self.assertEqual(self.formats(nodes), {1})
        said = self.status(nodes[0], "notes")
        for node in nodes[upgraded:]:
            self.assertIn(f"{node.name()} at {node.api} runs an older version", said)

    @staticmethod
    def status(node: member.Member, part: str) -> str:
        return "\n".join(json.loads(node.get("/-/status")[2])[part])

    def join_in_vain(self, nodes: list) -> None:
        """Checks that an older store that joins with an empty directory receives no data, because it would lose
        labels when merging, or could not read columns."""
        where = tempfile.mkdtemp(prefix="older.", dir=self.where)
        older = member.Member(where, NODES, NODES + 1, "store", oklog.QUICK[2:])
        older.binary = self.released
        self.addCleanup(older.kill)
        older.start()
        sentence = f"{older.name()} at {older.api} runs an older version"
        oklog.until(lambda: sentence in self.status(nodes[0], "attention"), "the status to name it")
        time.sleep(IN_VAIN)
        self.assertEqual(older.metric("oklog_store_admitted"), 0)
        self.assertEqual(json.loads(older.get("/-/status")[2])["store"]["segments"], 0)
        self.assertEqual(older.stop(), 0)
        print("an older store that joined got nothing", flush=True)

    def refuse_released(self, node: member.Member) -> None:
        """Checks that the older binary refuses the directory, explains what to do, and leaves the data unchanged."""
        self.assertEqual(node.stop(), 0)
        newer, node.binary = node.binary, self.released
        ended = subprocess.run(node.command(), capture_output=True, timeout=oklog.PATIENCE, env=oklog.environment(), check=False)
        said = ended.stderr.decode(errors="replace")
        self.assertEqual(ended.returncode, 1, said)
        self.assertRegex(said, r"was written by a newer (version of )?oklog .*(run|Upgrade oklog to) that version")
        print("the older binary is refused:", said.strip().splitlines()[-1])
        node.binary = newer
        node.start()

    def settle(self, nodes: list, account: numbered.Account) -> None:
        """Waits until all queues are empty, and checks that every node returns all lines."""
        self.drained(nodes)
        for node in nodes:
            answer = oklog.until(lambda at=node: self.complete(at), f"a complete answer of {node.api}")
            account.check_all(answer.lines, f"the end, at {node.api} (seed {self.seed})")

    @staticmethod
    def complete(node: member.Member) -> numbered.Answer | None:
        answer = numbered.ask(node, "-from", "168h", "-q", "")
        return answer if answer.complete else None


def main() -> int:
    parser = argparse.ArgumentParser(description="Upgrades a cluster node by node under load, and checks all that it answers.")
    parser.add_argument("released", help="the older binary")
    parser.add_argument("seed", type=int, nargs="?", default=int(time.time()))
    args = parser.parse_args()
    Upgrade.released, Upgrade.seed = args.released, args.seed
    return 0 if unittest.TextTestRunner().run(Upgrade()).wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main())
