"""Enables access control on a cluster under load, following the steps in docs/access.md.

The test checks that no line is lost, that complete results include all acknowledged lines, and that clients that
follow the manual are never rejected.

To start the last node on an older version, run: OKLOG_RELEASED=/path/to/an/older/oklog python3 -m access.closing_test"""
import base64
import json
import os
import re
import time
import unittest
import urllib.request

import member
import numbered
import oklog

NODES = 3
OPEN = "everyone admin * open\n"
CHANGED = "the access file has changed"
EACH = 0.5  # Duration of each stage, in seconds.


class Guarded(member.Member):
    """A node that is accessed as the manual describes, using the token and address that are valid at each stage."""

    token = ""
    authority = ""  # Path of the CA file. If empty, queries do not use TLS.
    away = 0        # Counts stops and starts, so the value is odd while the node is down.

    def stop(self):
        self.away += 1
        return super().stop()

    def start(self):
        super().start()
        self.away += 1
        return self

    def access_file(self):
        return os.path.join(self.where, "access")

    def guard(self, lines):
        """Replaces the node's access file. If the node uses the file, waits until the node has reloaded it."""
        path = self.access_file()
        noticed = self.log().count(CHANGED)
        with open(os.open(path + ".new", os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o600), "w", encoding="ascii") as f:
            f.write(lines)
        os.rename(path + ".new", path)
        if "-access" in self.flags:
            oklog.until(lambda: self.log().count(CHANGED) > noticed, "the node to read its access file")

    def request(self, method, target, headers=None):
        shown = {"Authorization": "Bearer " + self.token} if self.token else {}
        return super().request(method, target, {**shown, **(headers or {})})

    def query(self, *flags, **how):
        """Runs a query with valid credentials, and fails if the query is rejected while the node is up."""
        away = self.away
        over = ("https://" + self.api, "-tls.ca", self.authority) if self.authority else (self.api,)
        env = {"HOME": self.where, "OKLOG_TOKEN": self.token}
        # Pass -topic, because older versions would otherwise also return lines from the audit topic.
        done = oklog.run("query", "-store", *over, "-topic", "default", *flags, env=env, **how)
        there = away % 2 == 0 and away == self.away
        if there and done.returncode == 2 or re.search(rb"token|\b40[13]\b", done.stderr):
            raise AssertionError(f"{self.api} refused one who asked rightly: {done.stderr.decode(errors='replace')}")
        return done

    def access(self):
        return json.loads(self.get("/-/status")[2])["access"]


class Program(numbered.Worker):
    """Writes a log file that an agent follows. A batch is complete once the agent reports that it was acknowledged."""

    def __init__(self, case, account):
        super().__init__(rhythm=0.02)
        self.account = account
        self.case = case
        self.path = os.path.join(case.where, "program.log")
        self.said = os.path.join(case.where, "agent.log")
        self.addresses = os.path.join(case.where, "agent.json")
        self.agent = None
        self.lines = 0   # written
        self.before = 0  # The number of lines written before the current agent started.
        self.next = None

    def follow(self, *flags):
        """Sets the agent's flags. If lines are already being written, waits until the agent has restarted with these
        flags."""
        self.next = flags
        if self.is_alive():
            oklog.until(lambda: self.next is None or self.failure, "the agent's restart")

    def begin(self):
        if os.path.exists(self.addresses):
            os.remove(self.addresses)
        with open(self.said, "ab") as log:
            self.agent = self.case.popen(
                "forward", "-file", self.path, "-spool", os.path.join(self.case.where, "spool"), "-api", "127.0.0.1:0",
                "-addr.file", self.addresses, *self.next, stdout=log, stderr=log,
                env=oklog.environment({"HOME": self.case.where}))
        oklog.until(lambda: os.path.exists(self.addresses) or self.agent.poll() is not None, "the agent")
        self.next = None

    def stop(self):
        self.agent.terminate()
        if self.agent.wait(oklog.PATIENCE) != 0:
            raise AssertionError("the agent ended badly:\n" + self.log())

    def log(self):
        with open(self.said, errors="replace", encoding="utf-8") as f:
            return f.read()

    def acknowledged(self):
        with open(self.addresses, encoding="utf-8") as f:
            api = json.load(f)["api"]
        with urllib.request.urlopen(f"http://{api}/metrics", timeout=oklog.PATIENCE) as answer:
            counted = re.search(rb"^oklog_forward_acknowledged_records_total (\d+)", answer.read(), re.M)
        return self.before + int(counted.group(1))

    def turn(self):
        if self.next is not None and self.agent:
            self.stop()
            self.agent = None
            self.before = self.lines
        batch = self.account.open([b"program %08d GET /tea/%d" % (n, n % 1000) for n in range(self.lines, self.lines + 20)])
        self.account.sending(batch)
        with open(self.path, "ab") as f:
            f.write(b"".join(line + b"\n" for line in batch.lines))
        self.lines += len(batch.lines)
        if not self.agent:
            self.begin()
        oklog.until(lambda: self.acknowledged() >= self.lines, f"the agent to send {self.lines} lines; it says:\n{self.log()}")
        self.account.acknowledged(batch, "the agent")


class Closing(member.Case):
    member = Guarded

    def goes_on(self):
        """Lets the load run briefly, then checks that no client has failed."""
        time.sleep(EACH)
        for worker in self.workers:
            worker.check()

    def test_access_control_can_be_enabled_under_load_without_losing_lines_or_rejecting_clients(self):
        nodes = self.cluster()
        account = numbered.Account()
        program = Program(self, account)
        program.follow(*("tcp://" + n.fast for n in nodes))
        # This producer simulates a legacy program that can send only plain lines, without a token or TLS.
        old = numbered.Producer("old", nodes, account, seed=1)
        askers = [numbered.Asker(f"asker{i}", nodes, account, seed=i, rhythm=0.2) for i in range(2)]
        self.workers = [program, old, *askers]
        with numbered.at_work(self.workers):
            self.goes_on()
            authority = self.restart(nodes)
            self.goes_on()
            lines = self.give_tokens(nodes, program, authority)
            self.goes_on()
            self.nobody_is_left(nodes)
            self.delete_the_open_line(nodes, lines)
            self.goes_on()
        self.assertNotRegex(program.log(), r"token|\b40[13]\b")
        program.stop()
        self.check_all(nodes, account)
        self.assertGreater(sum(a.seen["full"] for a in askers), 10)

    def cluster(self):
        nodes = self.group(*["ingeststore"] * NODES)
        older = os.environ.get("OKLOG_RELEASED")
        if older:
            last = nodes[-1]
            self.assertEqual(last.stop(), 0)
            last.binary = older
            last.start()
            self.see(nodes, NODES)
        return nodes

    def restart(self, nodes):
        """Restarts the nodes one at a time with a keyring, a certificate, and an access file that allows everyone."""
        keyring = self.private_file("keyring", base64.b64encode(os.urandom(32)).decode())
        certs = os.path.join(self.where, "certs")
        made = oklog.run("tls", certs, *(n.ip for n in nodes))
        self.assertEqual(made.returncode, 0, made.stderr)
        authority = os.path.join(certs, "ca.crt")
        for n in nodes:
            self.assertEqual(n.stop(), 0, n.log()[-2000:])
            n.guard(OPEN)
            n.binary = oklog.BIN
            n.flags += ["-cluster.keyring", keyring, "-cluster.encrypt", "off", "-access", n.access_file(), "-tls.ca", authority,
                        "-tls.cert", os.path.join(certs, n.ip + ".crt"), "-tls.key", os.path.join(certs, n.ip + ".key")]
            n.start()
            oklog.until(lambda n=n: numbered.ask(n, "-from", "1s", "-c").coverage == "full", f"a full answer of {n.api}")
            self.goes_on()
        return authority

    def give_tokens(self, nodes, program, authority):
        """Gives tokens to the agent and the query clients, and returns the new access file without its `open`
        line."""
        access = self.private_file("access", "old-hosts write default from:127.0.0.0/8\n")
        agent = self.private_file("agents.token", self.make_token(access, "agents", "-may", "write"))
        token = self.make_token(access, "ops", "-may", "admin")
        with open(access, encoding="ascii") as f:
            lines = f.read()
        for n in nodes:
            n.guard(lines + OPEN)
        for n in nodes:
            n.authority, n.token = authority, token
        program.follow("-token.file", agent, "-tls.ca", authority, *("tls://" + n.fast for n in nodes))
        return lines

    def nobody_is_left(self, nodes):
        """Waits until no client still relies on the access file's `open` line, which admits clients without a token.

        A node clears its list of such clients whenever the access file changes, so only active ones are listed."""
        def named():
            for n in nodes:
                with open(n.access_file(), encoding="ascii") as f:
                    n.guard("# Who is left?\n" + f.read())
            self.goes_on()
            return [who for n in nodes for who in n.access()["by_open_line"] + n.access()["without_proof"]]
        oklog.until(lambda: not named(), "nobody to need the open line")

    def delete_the_open_line(self, nodes, lines):
        for n in nodes:
            self.assertEqual(self.asked_by_a_stranger(n), 200)
            n.guard(lines)
            self.assertEqual(self.asked_by_a_stranger(n), 401)
            self.goes_on()

    @staticmethod
    def asked_by_a_stranger(node):
        return oklog.Node.request(node, "GET", "/store/query?from=1s")[0]

    def check_all(self, nodes, account):
        """Checks that the stores have fetched all lines from the authenticating ingesters, and that every node
        returns all lines."""
        self.drained(nodes)
        for n in nodes:
            answer = oklog.until(lambda n=n: self.complete(n), f"a complete answer of {n.api}")
            account.check_all(answer.lines, f"the end, at {n.api}")

    @staticmethod
    def complete(node):
        answer = numbered.ask(node, "-from", "1h", "-q", "")
        return answer if answer.complete else None


if __name__ == "__main__":
    unittest.main()
