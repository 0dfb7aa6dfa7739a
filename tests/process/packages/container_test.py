"""Tests a node or agent as a container's main process. Namespaces stand for the container, and the image's settings come
from image.json. All containers share the machine's network, as they do with `docker run --network host`."""
import json
import os
import pathlib
import shutil
import signal
import subprocess
import unittest

import oklog
from access.open_node_test import QUERY, ask

IMAGE = json.loads((pathlib.Path(__file__).resolve().parents[3] / "scripts/package.d/image.json").read_bytes())
IMAGE_ENV = dict(pair.split("=", 1) for pair in IMAGE["Env"] if not pair.split("=")[0].endswith("PATH"))
AS_IMAGE_USER = ["setpriv", "--reuid=100", "--regid=101", "--clear-groups"]
NAMESPACES = ["unshare", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child"]
needs_root = unittest.skipUnless(subprocess.run([*NAMESPACES, "true"], capture_output=True, check=False).returncode == 0,
                                 "namespaces need root")


def children_of(pid):
    """Returns the state of each child by its process ID."""
    found = {}
    for path in pathlib.Path("/proc").glob("[0-9]*/stat"):
        try:
            state, parent = path.read_bytes().rsplit(b")", 1)[1].split()[:2]
        except (OSError, IndexError):  # The process has ended.
            continue
        if int(parent) == pid:
            found[int(path.parent.name)] = state.decode()
    return found


class Container(oklog.Node):
    """Runs `script` as process 1, with the oklog command as its arguments."""

    script = 'exec "$@"'

    def command(self):
        program = super().command() if self.verb == "ingeststore" else [self.binary, self.verb, *self.flags]
        return [*NAMESPACES, "sh", "-ec", self.script, "sh", *program]

    def pid(self):
        return next(iter(oklog.until(lambda: children_of(self.process.pid), "process 1")))

    def execute(self, *args, user=()):
        """Runs oklog as `docker exec` does."""
        join = ["nsenter", "--target", str(self.pid()), "--mount", "--pid", *user]
        return subprocess.run([*join, self.binary, *args], env=oklog.environment(self.env), capture_output=True, text=True,
                              check=False, timeout=oklog.PATIENCE)

    def check(self, user=()):
        return self.execute(*IMAGE["Healthcheck"]["Test"][2:], user=user)

    def wait_until_healthy(self):
        oklog.until(lambda: not self.alive() or self.check().returncode == 0, "the health check")
        assert self.alive(), self.log()
        return self


class ContainerCase(oklog.Case):
    def container(self, *flags, verb="ingeststore", script=Container.script, env=None):
        where = pathlib.Path(self.where, f"container-{len(os.listdir(self.where))}")
        where.mkdir()
        made = Container(str(where), verb, flags, IMAGE_ENV | (env or {}))
        made.script = script
        self.addCleanup(made.kill)
        return made

    def copy_of_binary(self):
        """Returns a binary that every user can run."""
        os.chmod(self.where, 0o755)
        return shutil.copy(oklog.BIN, self.where + "/oklog")

    def with_etc(self, files):
        """Returns a script that mounts these files in /etc/oklog, without changing the machine's /etc."""
        etc = pathlib.Path(self.where, "etc")
        (etc / "oklog").mkdir(parents=True, exist_ok=True)
        for name, text in files.items():
            (etc / "oklog" / name).write_text(text, encoding="ascii")
        return f'mount --bind {etc} /etc; exec "$@"'


@needs_root
class HealthCheck(ContainerCase):
    def test_it_passes_for_any_user_without_knowing_the_nodes_settings(self):
        oklog.run("tls", self.where + "/certs", "n1")
        settings = {"access": self.private_file("access"), "tls.require": "true", "tls.ca": self.where + "/certs/ca.crt",
                    "tls.cert": self.where + "/certs/n1.crt", "tls.key": self.where + "/certs/n1.key"}
        self.make_token(settings["access"], "ops", "-may", "admin")
        config = self.private_file("oklog.yaml", "".join(f"{name}: {value}\n" for name, value in settings.items()))
        node = self.container("-config", config, env={"OKLOG_STORE": oklog.free_address()})
        node.binary = self.copy_of_binary()
        node.start().wait_until_healthy()
        oklog.until(lambda: node.check(AS_IMAGE_USER).returncode == 0, "the health check of another user")
        self.assertNotIn("not a setting", node.log())

    def test_it_passes_while_another_node_is_down_although_oklog_health_fails(self):
        n1 = self.container("-name", "n1").start()
        n2 = self.container("-name", "n2", "-peer", n1.addresses["cluster"]).start()
        oklog.until(lambda: b"n2" in oklog.run("members", "-store", n1.api).stdout, "the cluster")
        n2.kill()
        oklog.until(lambda: n1.execute("health", "-store", n1.api).returncode == 1, "the problem")
        n1.wait_until_healthy()

    def test_it_passes_for_agents_without_an_api_whose_node_is_down(self):
        nowhere = oklog.free_address()
        following = self.container("-file", self.where + "/app.log", "-spool", self.where + "/spool", nowhere, verb="forward")
        piped = self.container(nowhere, verb="forward", script='sleep 600 | "$@"')
        for agent in (following, piped):
            agent.spawn().wait_until_healthy()

    def test_it_fails_for_a_hung_or_dead_process_beside_a_healthy_container(self):
        neighbour = self.container().start()
        node = self.container(script='"$@" & exec sleep 600').start().wait_until_healthy()
        pid, = children_of(node.pid())
        os.kill(pid, signal.SIGSTOP)
        oklog.until(lambda: children_of(node.pid())[pid] == "T", "the node to stop")
        hung = node.check()
        self.assertEqual((hung.returncode, "has not responded" in hung.stdout), (1, True), hung)
        neighbour.wait_until_healthy()
        os.kill(pid, signal.SIGCONT)
        node.wait_until_healthy()
        os.kill(pid, signal.SIGKILL)
        oklog.until(lambda: "No node, agent or output is running" in node.check().stdout, "the node to be missed")
        self.assertEqual(node.check().returncode, 1)

    def test_it_rejects_flags_that_it_would_ignore(self):
        done = oklog.run("health", "-self", "-store", oklog.free_address())
        self.assertEqual((done.returncode, b"-store: has no effect with -self" in done.stderr), (2, True), done)


@needs_root
class Orphans(ContainerCase):
    def test_process_1_reaps_orphans_and_still_reports_the_commands_exit_code(self):
        # The orphan holds the output open until the shell has been reaped, so the shell is always reaped with the orphans.
        command = f"(while kill -0 $$; do sleep 0.1; done 2>/dev/null; touch {self.where}/orphan-ended) & exit 7"
        node = self.container("-exec", command, "-exec.interval", "1h").start()
        oklog.until(lambda: os.path.exists(self.where + "/orphan-ended"), "the shell to be reaped")
        oklog.until(lambda: not children_of(node.pid()), "the orphan to be reaped")
        oklog.until(lambda: "exit code 7" in node.log(), "the exit code")


class IgnoredConfig(ContainerCase):
    def test_a_node_warns_about_the_variable_of_another_command(self):
        config = self.private_file("oklog.yaml", "store.segment-retain: 90d\n")
        for variable, flags, warns in (("OKLOG_CONFIG", (), True), ("OKLOG_STORE_CONFIG", (), True),
                                       ("OKLOG_CONFIG", ("-config", config), False), ("OKLOG_INGESTSTORE_CONFIG", (), False)):
            node = self.node(*flags, env={variable: config}).start()
            node.stop()
            self.assertEqual(f"ignores {variable}" in node.log(), warns, node.log())
            os.remove(node.log_path)

    @needs_root
    def test_a_node_warns_about_a_mounted_file_unless_it_reads_that_file(self):
        script = self.with_etc({"oklog.yaml": "store.segment-retain: 90d\n"})
        advice = "OKLOG_INGESTSTORE_CONFIG=/etc/oklog/oklog.yaml"
        self.assertIn(advice, self.container(script=script).start().log())
        for reading in (self.container(script=script, env=dict([advice.split("=")])),
                        self.container("-config", "/etc/oklog/", script=script),
                        self.container(script=script.replace('exec "$@"', '"$@"; :'), env={"OKLOG_IN_CONTAINER": ""})):
            self.assertNotIn("ignores", reading.start().log())

    @needs_root
    def test_an_agent_warns_about_a_mounted_file(self):
        agent = self.container("-file", self.where + "/app.log", "-spool", self.where + "/spool", oklog.free_address(),
                               verb="forward", script=self.with_etc({"agent.yaml": "topic: shop\n"})).spawn()
        oklog.until(lambda: "OKLOG_CONFIG=/etc/oklog/agent.yaml" in agent.log(), "the warning")


class Advice(ContainerCase):
    @needs_root
    def test_the_advice_for_an_unreadable_secret_works_on_the_host(self):
        token = self.private_file("token", "x" * 40)
        command = [*AS_IMAGE_USER, self.copy_of_binary(), "status", "-token.file", token, "-store", oklog.free_address()]

        def complaint():
            return subprocess.run(command, env=oklog.environment(IMAGE_ENV), capture_output=True, text=True, check=False).stderr

        advice = f"chown root:101 {token}; chmod 640 {token}"
        self.assertIn(advice + " (run this on the host", complaint())
        subprocess.run(advice, shell=True, check=True)
        self.assertIn("refused", complaint())

    @needs_root
    def test_an_output_to_a_read_only_directory_suggests_a_volume(self):
        os.mkdir(self.where + "/out")
        node = self.node(*oklog.QUICK).start()
        node.forward(b"tea\n")
        output = self.container("-store", node.api, "-from", "1h", "-state", self.where + "/state", f"file:{self.where}/out/a",
                                verb="transfer", script=f'mount -t tmpfs -o ro none {self.where}/out; exec "$@"').spawn()
        oklog.until(lambda: f"Mount a volume at {self.where}/out " in output.log(), "the advice")
        self.assertNotIn("systemctl", output.log())
        output.wait_until_healthy()

    def test_a_rule_that_names_a_file_is_refused_from_outside_with_the_advice_to_use_exec(self):
        node = self.node(env=IMAGE_ENV).start()
        rule = json.dumps({"from": "2020-01-01T00:00:00Z", "to": f"file:{self.where}/copy.log"})
        headers = {"X-Forwarded-For": "192.0.2.1", "If-None-Match": "*"}
        status, body = ask(node.api, "PUT", "/documents/transfer/copy", headers, rule)
        self.assertEqual((status, "docker exec" in body), (400, True), body)


@needs_root
class PublishedPort(ContainerCase):
    def test_api_local_refuses_foreign_names_but_not_the_containers_own(self):
        # The node listens on all addresses, so it gets a network of its own.
        script = 'exec unshare --net sh -ec \'ip link set lo up; exec "$@"\' sh "$@"'
        for guarded in (True, False):
            env = {"OKLOG_API_LOCAL": str(guarded), "OKLOG_UI_URL": "http://localhost:8080"}
            node = self.container("-api", "tcp://:7650", script=script, env=env).start()
            for host, foreign in (("rebind.example:7650", True), ("rebind.example:8080", True), ("rebind.xn--p1ai:7650", True),
                                  ("a_b.example:7650", True), ("localhost:7650", False), ("oklog:7650", False),
                                  ("oklog-oklog-1:7650", False), ("oklog.oklog_default:7650", False), ("logs.example", False)):
                status = subprocess.check_output(["nsenter", "--target", str(node.pid()), "--net", "curl", "-s", "--noproxy", "*",
                                                  "-o", "/dev/null", "-w", "%{http_code}", "-H", "Host: " + host,
                                                  "http://127.0.0.1:7650" + QUERY], timeout=oklog.PATIENCE)
                self.assertEqual(int(status), 421 if guarded and foreign else 200, host)


if __name__ == "__main__":
    unittest.main()
