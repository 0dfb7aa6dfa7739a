"""The examples of the pages in docs/: each page's script (see tour.py) is followed line by line in one shell, and what it
started is stopped. With OKLOG_TEST_TRANSCRIPT=1 the commands and their output are printed, to be copied into a page.

Only ports are changed: the node is told by OKLOG_* variables to take free ones, and 7650, 7651, 7652 in the
commands become those. Where each node is given its ports, as in docs/cluster.md, 77xx become free ones.
"""
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
import urllib.request

import oklog
import s3_servers
import timestamp_authority
import tour
from tour import pattern_of

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
PATIENCE = float(os.environ.get("OKLOG_TEST_PATIENCE", "60"))
NODE = "oklog ingeststore"


taken = []  # the locks of free_hundred(), until this process ends


def free_hundred():
    """A number of two digits: of the ports that begin with it those of four nodes are free, and no other test takes them."""
    for hundred in range(20, 65):
        lock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        try:
            lock.bind(f"\0oklog-test-ports-{hundred}")
        except OSError:
            lock.close()
            continue
        taken.append(lock)
        ports = [100 * hundred + 10 * node + port for node in (1, 2, 3, 4) for port in (0, 1, 2, 9)]
        held = []
        try:
            for port in ports:
                held.append(socket.create_server(("127.0.0.1", port)))
            return str(hundred)
        except OSError:
            continue
        finally:
            for s in held:
                s.close()
    raise unittest.SkipTest("no ports are free")


class Shell:
    """One bash that is fed a line at a time, as a person would."""

    def __init__(self, where, env):
        self.errors = open(os.path.join(where, "stderr"), "w+")
        self.process = subprocess.Popen(["bash", "--norc", "--noprofile"], cwd=where, env=env, text=True, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=self.errors, start_new_session=True)
        self.output = ""
        self.printed = ""  # by the last command
        self.news = threading.Condition()
        self.reader = threading.Thread(target=self.read, daemon=True)
        self.reader.start()
        self.count = 0

    def read(self):
        while chunk := os.read(self.process.stdout.fileno(), 65536):
            with self.news:
                self.output += chunk.decode(errors="replace")
                self.news.notify_all()

    def run(self, command, matches):
        """Until the command has ended and `matches` says yes to what was printed since; else what was printed."""
        self.count += 1
        mark = f"[end of step {self.count}]\n"
        with self.news:
            self.output = ""
        self.process.stdin.write(f"{command}\necho '{mark.strip()}'\n")
        self.process.stdin.flush()
        until = time.monotonic() + PATIENCE
        with self.news:
            while time.monotonic() < until:
                self.printed = self.output.replace(mark, "")
                if mark in self.output and matches(self.printed):
                    return None
                self.news.wait(0.1)
            return self.output.replace(mark, "")

    def repeat(self, command, matches):
        """As run(), but the command is given again while it prints something else."""
        until = time.monotonic() + PATIENCE
        while self.run(command, lambda _: True) is None and time.monotonic() < until:
            if matches(self.printed):
                return None
            time.sleep(0.2)
        return self.printed

    def stop(self):
        os.killpg(self.process.pid, signal.SIGKILL)  # the shell and what it started
        self.process.wait()
        self.reader.join()
        self.process.stdin.close()
        self.process.stdout.close()
        self.errors.close()


class Readme(unittest.TestCase):
    def setUp(self):
        for tool in ("bash", "curl", "nc", "zstdcat"):
            if not shutil.which(tool):
                self.skipTest(f"{tool} is not installed")
        self.where = tempfile.mkdtemp(prefix="oklog-readme.")
        self.addCleanup(shutil.rmtree, self.where, ignore_errors=True)
        # The ports are reserved, so that no other test can take them while the node restarts.
        self.ports = {shown: str(oklog.free_port()) for shown in ("7650", "7651", "7652")}
        self.ports_of_others = {}  # in the tour, of who is no node
        path = os.path.dirname(os.environ["OKLOG_BIN"]) + ":" + os.environ["PATH"]
        home = {"PATH": path, "HOME": self.where, "LC_ALL": "C.UTF-8"}
        self.shell = Shell(self.where, home)
        self.addCleanup(self.shell.stop)

    def address(self, flag):
        return "tcp://127.0.0.1:" + self.ports[flag]

    def start_of_node(self):
        file = os.path.join(self.where, "addresses")
        return (f"OKLOG_API={self.address('7650')} OKLOG_INGEST_FAST={self.address('7651')} "
                f"OKLOG_INGEST_DURABLE={self.address('7652')} OKLOG_CLUSTER=127.0.0.1:0 OKLOG_ADDR_FILE={file} ")

    def await_first_node(self):
        """Waits until the node listens, and makes it the default for the commands that follow."""
        file = os.path.join(self.where, "addresses")
        until = time.monotonic() + PATIENCE
        while not os.path.exists(file):
            self.assertLess(time.monotonic(), until, "the node did not start:\n" + self.node_log())
            time.sleep(0.05)
        self.assertIsNone(self.shell.run(f"export OKLOG_STORE=localhost:{self.ports['7650']}", lambda _: True))

    def await_stream(self):
        """It shows only what comes once it is there; how soon that is, a busy machine decides."""
        until = time.monotonic() + PATIENCE
        page = f"http://localhost:{self.ports['7650']}/metrics"
        while not re.search(r"^oklog_store_streams [1-9]", urllib.request.urlopen(page).read().decode(), re.M):
            self.assertLess(time.monotonic(), until, "the stream did not begin")
            time.sleep(0.05)

    def with_ports(self, command):
        for shown, port in self.ports_of_others.items():
            command = command.replace(shown, port)
        return re.sub(r"(?<=localhost[: ])765[012]", lambda m: self.ports[m.group(0)], command)

    def node_log(self):
        log = pathlib.Path(self.where, "node.log")
        return log.read_text(errors="replace")[-3000:] if log.exists() else ""

    def test_the_tour_does_what_it_says(self):
        self.follow("docs/start.md")

    def test_what_is_said_of_queries_is_so(self):
        self.follow("docs/search.md")

    def test_what_is_said_of_fields_is_so(self):
        self.follow("docs/fields.md", 10)

    def test_what_is_said_of_clusters_is_so(self):
        self.follow_on_three_nodes("docs/cluster.md")

    def test_what_is_said_of_alerts_is_so(self):
        self.ports_of_others = {"9000": str(oklog.free_port())}
        self.follow("docs/alerts.md", 6)

    def test_the_steps_to_grafana(self):
        self.follow("docs/grafana.md", 3)

    def test_what_is_said_of_outputs_is_so(self):
        self.follow("docs/outputs.md", 8)

    def test_what_is_backed_up_can_be_restored(self):
        self.follow("docs/operating.md", 10)

    def test_what_is_said_of_the_fleet_is_so(self):
        self.follow("docs/fleet.md")

    def test_the_way_from_a_week_on_disks_to_years_in_a_bucket(self):
        server = s3_servers.S3rver(os.path.join(self.where, "s3"))
        self.addCleanup(server.stop)
        self.ports_of_others = {"localhost:9000": f"127.0.0.1:{server.start().port}"}
        self.assertIsNone(self.shell.run("export OKLOG_BUCKET_HOLD=4s", lambda _: True))
        self.follow("docs/retention.md")

    def test_lines_are_erased_as_it_says(self):
        self.assertIsNone(self.shell.run("export OKLOG_STORE_ERASE_DELAY=1s", lambda _: True))
        self.follow("docs/erasing.md")

    def test_an_investigation_from_the_list_to_the_export(self):
        self.ports_of_others = {"https://tsa.example": timestamp_authority.Authority(self.where).serve(self)}
        self.follow("docs/investigating.md")

    def follow_on_three_nodes(self, document, least=15):
        steps = tour.script_of(TOP / document)
        self.assertGreater(len(steps), least, "the tour is gone")
        hundred = free_hundred()
        for command, expected, repeated in steps:
            self.step(command, re.sub(r"(?<=localhost[: ])77", hundred, command), expected, repeated)

    def follow(self, document, least=15):
        steps = tour.script_of(TOP / document)
        self.assertGreater(len(steps), least, "the tour is gone")
        started = False
        for command, expected, repeated in steps:
            self.step(command, self.with_ports(command).replace(NODE, self.start_of_node() + NODE), expected, repeated)
            if NODE in command and not started:
                self.await_first_node()
                started = True
            if command.startswith("oklog stream"):
                self.await_stream()

    def step(self, command, told, expected, repeated):
        left = (self.shell.repeat if repeated else self.shell.run)(told, pattern_of(expected).fullmatch)
        if os.environ.get("OKLOG_TEST_TRANSCRIPT"):
            print(f"$ {command}\n{self.shell.printed}", end="")
        if left is not None:
            errors = pathlib.Path(self.shell.errors.name).read_text(errors="replace")[-2000:]
            self.fail(f"$ {command}\nprinted:\n{left}\nexpected:\n" + "\n".join(expected) +
                      f"\nstderr:\n{errors}\nnode.log:\n{self.node_log()}")


class Pages(unittest.TestCase):
    def test_every_example_is_in_the_script_of_its_page(self):
        for page in TOP.glob("docs/*.md"):
            with self.subTest(page.name):
                text = page.read_text(encoding="utf-8")
                if tour.read_tour(text) or (tour.SCRIPTS / f"{page.stem}.tour").exists():
                    self.assertTrue(tour.read_tour(text), "the examples are gone")
                    self.assertIsNone(tour.first_not_run(text, tour.script_of(page)))

    def test_the_commands_in_the_reference_for_investigations_are_in_the_script_of_the_guide(self):
        text = (TOP / "docs/reference/investigations.md").read_text(encoding="utf-8")
        self.assertTrue(tour.TYPED.search(text), "the examples are gone")
        self.assertIsNone(tour.first_not_run(text, tour.script_of(TOP / "docs/investigating.md")))

    def test_no_page_for_users_shows_scaffolding(self):
        for page in (TOP / "README.md", *TOP.glob("docs/*.md")):
            with self.subTest(page.name):
                self.assertFalse(tour.scaffolding_in(page.read_text(encoding="utf-8")))


class TheCheck(unittest.TestCase):
    def test_a_page_that_differs_from_its_script_is_found(self):
        script = tour.steps_of("$ start 2>log &\n## why\n$ hidden\n~ count\n... lines\n")
        self.assertIsNone(tour.first_not_run("```console\n$ start\n$ count  # all\n3 lines\n```", script))
        for wrong in ("$ other\n", "$ count\n3 rows\n", "$ count\n", "$ count\n3 lines\n$ start\n"):
            self.assertIsNotNone(tour.first_not_run(f"```console\n{wrong}```", script), wrong)

    def test_a_command_that_is_shown_without_output_must_be_run_too(self):
        page = "<!-- typed -->\n```sh\ncount\n```"
        self.assertIsNone(tour.first_not_run(page, tour.steps_of("$ count\n3 lines\n")))
        self.assertEqual(tour.first_not_run(page, tour.steps_of("$ other\n")), "count")

    def test_scaffolding_is_found(self):
        for line in ("$ until a; do b; done", "$ a; kill %1", "$ curl --retry 9", "$ a 2>node.log &", "...", "at ... by"):
            self.assertEqual(tour.scaffolding_in(f"```console\n$ oklog query kill\n[##....]\n{line}\n```"), [line])

    def test_it_can_fail(self):
        self.assertTrue(pattern_of(["a...c", "..."]).fullmatch("abc\nx\ny\n"))
        self.assertFalse(pattern_of(["a...c"]).fullmatch("abd\n"))
        self.assertFalse(pattern_of(["a"]).fullmatch("a\na\n"))
        self.assertFalse(pattern_of([]).fullmatch("a\n"))


if __name__ == "__main__":
    unittest.main()
