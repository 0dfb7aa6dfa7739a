"""Tests an agent that collects Docker's logs, runs in the image, or finds recreated nodes at its address."""
import datetime
import json
import os
import pathlib
import pty
import re
import shutil
import subprocess
import tty
import unittest

import oklog
from agent_case import AgentCase

IMAGE = json.loads((pathlib.Path(__file__).parents[3] / "scripts/package.d/image.json").read_bytes())
HAS_NAMESPACES = os.getuid() == 0 and subprocess.run(["unshare", "--mount", "true"], check=False).returncode == 0
WITHOUT_CAPABILITIES = ["setpriv", "--bounding-set=-all", "--inh-caps=-all"] if os.getuid() == 0 else []
# Replaces /var/lib with an empty directory, and mounts the volumes that are given as SOURCE:TARGET.
CONTAINER = """mount -t tmpfs none /var/lib
for volume in $1; do mkdir -p "${volume#*:}"; mount --bind "${volume%:*}" "${volume#*:}"; done
shift
exec "$@"
"""


class Docker(AgentCase):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.pattern = f"{self.where}/containers/*/*-json.log"
        self.log = f"{self.where}/containers/{'a' * 64}/{'a' * 64}-json.log"
        os.makedirs(os.path.dirname(self.log))
        pathlib.Path(self.log).with_name("config.v2.json").write_text('{"Name": "/shop-web-1"}', encoding="ascii")

    def container_writes(self, text):
        now = datetime.datetime.now(datetime.timezone.utc)
        self.append(self.log, f'{{"log":"{text}\\n","stream":"stdout","time":"{now:%FT%T.%f}Z"}}\n')

    def collect(self, text):
        self.container_writes(text)
        self.agent("-label", "host=web1", "-file", self.pattern, self.n.durable)
        self.stored(self.n, text)

    def logs(self, *flags):
        return oklog.run("logs", "-store", self.n.api, *flags)

    def logs_on_terminal(self, flag):
        ours, theirs = pty.openpty()
        tty.setraw(theirs)
        subprocess.run([oklog.BIN, "logs", "-store", self.n.api, flag], stdout=theirs, stderr=subprocess.DEVNULL, check=True,
                       timeout=oklog.PATIENCE, env=oklog.environment({"NO_COLOR": "1"}))
        with open(ours, "rb", buffering=0) as screen, open(theirs, "wb"):
            return screen.readline()

    def test_prefixes_show_the_container_name_except_for_the_piped_output_that_scripts_read(self):
        self.collect("hello")
        self.assertEqual(self.logs("--pod-prefix").stdout, b"web1 shop-web-1:hello\n")
        for flag in ("-H", "--prefix"):
            self.assertEqual(self.logs_on_terminal(flag), b"web1 shop-web-1:hello\n")
            self.assertEqual(self.logs(flag).stdout.decode(), f"web1 {self.log}:hello\n")

    def test_previous_says_that_it_cannot_see_restarts(self):
        self.collect("hello")
        done = self.logs("--previous", "--container", "shop-web-1")
        self.assertEqual((done.returncode, done.stdout), (1, b""))
        self.assertIn(b"cannot see restarts under Docker", done.stderr)
        self.assertNotIn(b"container restarted", done.stderr)

    @unittest.skipUnless(os.getuid() != 0 or shutil.which("setpriv"), "no setpriv")
    def test_an_agent_that_may_not_read_the_logs_says_that_it_needs_root(self):
        os.chmod(f"{self.where}/containers", 0)
        self.addCleanup(os.chmod, f"{self.where}/containers", 0o700)
        self.agent("-file", self.pattern, self.n.durable, under=WITHOUT_CAPABILITIES)
        self.until_logged("Permission denied. Only root can read Docker's logs")
        self.assertIn("run the agent as root", self.agent_status())

    def run_container(self, text, *volumes, under=()):
        """Runs an agent with the image's settings until it has delivered a new line, and returns its log."""
        mounts = [self.where + "/" + os.path.basename(target) + ":" + target for target in (*IMAGE["Volumes"], *volumes)]
        for mount in mounts:
            os.makedirs(mount.split(":")[0], exist_ok=True)
        self.container_writes(text)
        command = ["unshare", "--mount", "sh", "-ec", CONTAINER, "sh", " ".join(mounts), *under, "env", "-i", *IMAGE["Env"],
                   oklog.BIN, "forward", "-file", self.pattern, self.n.durable]
        with open(f"{self.where}/agent.out", "wb") as log:
            agent = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=log)
        self.addCleanup(self.end, agent)
        self.stored(self.n, text)
        agent.terminate()
        self.assertEqual(agent.wait(oklog.PATIENCE), 0)
        return self.agent_log()

    @unittest.skipUnless(HAS_NAMESPACES, "namespaces need root")
    def test_a_root_agent_in_the_image_keeps_its_spool_in_the_volume(self):
        self.assertNotIn("ignoring", self.run_container("first"))
        self.run_container("second")
        self.run_container("third", "/var/lib/oklog-agent")  # An empty directory does not replace the spool.
        self.assertEqual(self.n.lines(), b"first\nsecond\nthird\n")

    @unittest.skipUnless(HAS_NAMESPACES, "namespaces need root")
    def test_a_root_agent_in_the_image_uses_a_volume_at_the_former_path(self):
        self.run_container("first", "/var/lib/oklog-agent")
        self.assertEqual(os.listdir(f"{self.where}/oklog"), [])
        os.mkdir(f"{self.where}/oklog/agent")
        self.run_container("second", "/var/lib/oklog-agent")
        self.assertEqual(self.n.lines(), b"first\nsecond\n")

    @unittest.skipUnless(HAS_NAMESPACES and shutil.which("setpriv"), "namespaces need root")
    def test_a_root_agent_that_cannot_write_to_the_volume_warns_about_its_spool(self):
        os.mkdir(f"{self.where}/oklog", 0o555)
        self.assertIn("the spool is not in a volume", self.run_container("first", under=WITHOUT_CAPABILITIES))


class RecreatedNodes(AgentCase):
    def cluster(self, name, address):
        """Starts two new nodes, and waits for their cluster ID. The first one receives lines at this address."""
        for number in "12":
            os.mkdir(f"{self.where}/{name}{number}")
        first = self.node(*oklog.QUICK, "-ingest.durable", "tcp://" + address, where=f"{self.where}/{name}1").start()
        peer = first.addresses["cluster"]
        second = self.node(*oklog.QUICK, "-peer", peer, where=f"{self.where}/{name}2").start()
        oklog.until(lambda: json.loads(first.get("/-/cluster")[2])["cluster"].get("id"), "the cluster ID")
        return first, second

    def test_the_status_explains_a_refusal_with_a_remedy_that_works_and_reports_a_change_of_cluster(self):
        address = oklog.free_address()
        old = self.cluster("old", address)
        path = self.append("app.log", "first\n")
        agent = self.agent("-file", path, address)
        self.stored(old[0], "first")
        agent.terminate()
        agent.wait(oklog.PATIENCE)
        for node in old:
            node.kill()

        new = self.cluster("new", address)
        self.append("app.log", "second\n")
        self.agent("-file", path, address)
        remedy = oklog.until(lambda: re.search(r"^! .* belongs to another cluster.*`oklog (.*)`", self.agent_status(), re.M),
                             "the refusal")
        self.assertNotIn("can reach it", self.agent_status())
        self.assertEqual(oklog.run(*remedy[1].split()).returncode, 0)
        self.stored(new[0], "second")
        self.assertNotIn("another cluster", self.agent_status())
        for node in new:
            node.kill()

        os.mkdir(f"{self.where}/lone")
        lone = self.node(*oklog.QUICK, "-ingest.durable", "tcp://" + address, where=f"{self.where}/lone").start()
        self.append("app.log", "third\n")
        self.stored(lone, "third")
        self.assertRegex(self.agent_status(), r"(?s)^OK.*Note: The agent changed clusters .* which it still accepts")
        self.until_logged("the agent changed clusters")


if __name__ == "__main__":
    unittest.main()
