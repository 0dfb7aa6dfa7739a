"""Tests an agent that reads a LogAgent-style config from etcd while the key is changed, deleted and compacted."""
import json
import os
import re
import subprocess
import time
import unittest
from collections.abc import Callable

import documented
import oklog
from etcd_server import Etcd, coded

SOON = 25.0  # In seconds. A change takes effect within 2 s on an idle machine, but would take up to a minute if the watch failed.


class ConfigInEtcd(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.node_ = self.node(*oklog.QUICK).start()
        self.etcd = Etcd(self).start()
        self.log_path = os.path.join(self.where, "agent.log")
        self.files = {name: os.path.join(self.where, name + ".log") for name in ("web", "db")}
        self.written = {name: 0 for name in self.files}

    def agent(self, *flags: str, user: str = "", **settings: str) -> subprocess.Popen[bytes]:
        """Starts an agent whose etcd URL lists an unreachable member before the real one."""
        scheme = "etcds" if self.etcd.certs else "etcd"
        where = f"{scheme}://{user}127.0.0.1:1,{self.etcd.address}/logagent/%s/collect_config"
        with open(self.log_path, "ab") as log:
            agent: subprocess.Popen[bytes] = self.popen(
                "forward", "-config", where, "-spool", os.path.join(self.where, "spool"), *flags,
                "tcp://" + self.node_.durable, stderr=log, env=oklog.environment(settings))
        return agent

    def log(self) -> str:
        with open(self.log_path, errors="replace") as f:
            return f.read()

    def tasks(self, *names: str) -> str:
        """Returns a list of tasks in the format that LogAgent's console writes."""
        return json.dumps([{"path": self.files[name], "topic": name + "_log"} for name in names])

    def write(self, name: str) -> None:
        self.written[name] += 1
        with open(self.files[name], "a") as f:
            f.write(f"{name} {self.written[name]}\n")

    def stored(self, name: str) -> list[str]:
        lines = self.node_.lines("-from", "1h", "-topic", name + "_log", "-q", "").decode().splitlines()
        return sorted(lines, key=lambda line: int(line.split()[1]))

    def whole(self, name: str) -> bool:
        """Returns true if every line that was written to the file is stored exactly once."""
        return self.stored(name) == [f"{name} {n + 1}" for n in range(self.written[name])]

    def arrive(self, *names: str) -> None:
        self.until(lambda: all(self.whole(name) for name in names), f"the lines of {names}")

    def until(self, condition: Callable[[], bool], what: str) -> None:
        try:
            oklog.until(condition, what)
        except AssertionError as e:
            raise AssertionError(f"{e}; the agent says\n{self.log()}") from e

    def read_again(self, times: int) -> None:
        self.until(lambda: self.log().count("reloaded the config") == times, f"config number {times}")

    def said(self, words: str) -> None:
        self.until(lambda: words in self.log(), repr(words))

    def test_inputs_start_stop_and_resume_as_the_config_in_etcd_changes(self) -> None:
        agent = self.agent()
        self.said("there is no config in etcd yet")
        found = re.search(r"key=(/logagent/[0-9a-f.:]+/collect_config)", self.log())
        assert found, self.log()
        key = found.group(1)

        self.write("web")
        begun = time.monotonic()
        self.etcd.put(key, self.tasks("web"))
        self.arrive("web")
        self.assertLess(time.monotonic() - begun, SOON)

        self.etcd.put(key, self.tasks("web", "db"))
        self.write("db")
        self.arrive("db")
        # A removed task stops. When the task is added again, it resumes from its previous position.
        self.etcd.put(key, self.tasks("db"))
        self.read_again(3)
        self.write("web")
        self.write("db")
        self.arrive("db")
        self.assertEqual(self.stored("web"), ["web 1"])
        self.etcd.put(key, self.tasks("db", "web"))
        self.arrive("web")

        # An invalid or deleted config must not stop any input.
        self.etcd.put(key, '[{"path": "/x",\n "topik": "x"}]')
        self.said("line 2: inputs[0].topik")
        self.etcd.put(key, "- path: '/x\n- path: /y\n")
        self.said("line 1: path: the quote")
        self.etcd.delete(key)
        self.said("the config was removed from etcd")
        # Inputs also keep running if etcd compacts its history or is killed.
        self.etcd.compact(self.etcd.put("/else", "x"))
        self.etcd.kill()
        self.write("web")
        self.arrive("web")
        self.etcd.start()
        self.etcd.put(key, self.tasks("web"))
        self.read_again(5)
        self.write("db")
        self.write("web")
        self.arrive("web")
        self.assertFalse(self.whole("db"))
        self.etcd.put(key, "[]")
        self.read_again(6)
        self.assertIsNone(agent.poll())

    def test_the_example_in_the_manual_works(self) -> None:
        shown = {"e1,e2:2379": self.etcd.address}
        with open(self.log_path, "ab") as log:
            self.popen(*documented.agent("-config 'etcd:", self.where, self.node_.durable, shown), stderr=log)
        self.said("there is no config in etcd yet")
        own = re.search(r"key=/logagent/([0-9a-f.:]+)/collect_config", self.log())
        assert own, self.log()
        put = documented.command("etcdctl put", {"10.0.0.7": own.group(1), "/var/log/nginx/access.log": self.files["web"]})
        subprocess.run([put[0], "--endpoints", self.etcd.address, *put[1:]], check=True, capture_output=True,
                       env={**os.environ, "ETCDCTL_API": "3"}, timeout=oklog.PATIENCE)
        self.write("web")
        self.arrive("web")

    def test_an_agent_starts_with_its_last_config_while_etcd_is_down(self) -> None:
        self.etcd.put("/logagent/web1/collect_config", self.tasks("web"))
        self.write("web")
        agent = self.agent("-agent.id", "web1")
        self.arrive("web")
        self.end(agent)
        self.etcd.kill()
        self.write("web")
        # The second agent reads the same flags from a config file.
        file = self.private_file("agent.yaml", f"config: etcd://{self.etcd.address}/logagent/%s/collect_config\nagent_id: web1\n"
                                 f"spool: {self.where}/spool\ningesters: ['{self.node_.durable}']\n")
        with open(self.log_path, "ab") as log:
            self.popen("forward", "-config", file, stderr=log)
        self.arrive("web")
        self.said("cannot fetch the config from etcd; keeping the last config")

    def test_an_agent_can_authenticate_to_etcd_without_exposing_the_password(self) -> None:
        key = "/logagent/web1/collect_config"
        self.etcd.put(key, self.tasks("web"))
        for name, password in (("root", "r"), ("bob", "se:cret")):
            self.etcd.ask("auth/user/add", {"name": name, "password": password})
        self.etcd.ask("auth/role/add", {"name": "root"})
        self.etcd.ask("auth/user/grant", {"user": "root", "role": "root"})
        self.etcd.ask("auth/role/add", {"name": "agents"})
        end = key[:-1] + chr(ord(key[-1]) + 1)
        allowed = {"permType": "READ", "key": coded(key), "range_end": coded(end)}
        self.etcd.ask("auth/role/grant", {"name": "agents", "perm": allowed})
        self.etcd.ask("auth/user/grant", {"user": "bob", "role": "agents"})
        self.etcd.ask("auth/enable", {})
        self.write("web")
        stranger = self.agent("-agent.id", "web1")
        self.said("etcd requires a user name")
        self.assertEqual(self.stored("web"), [])
        self.end(stranger)
        file = self.private_file("pass", "se:cret\n")
        for user, flags, settings in (("bob@", (), {"OKLOG_CONFIG_PASSWORD": "se:cret"}),
                                      ("bob@", ("-config.password-file", file), {}),
                                      ("bob:se:cret@", (), {})):
            agent = self.agent("-agent.id", "web1", *flags, user=user, **settings)
            self.write("web")
            self.arrive("web")
            with open(f"/proc/{agent.pid}/cmdline") as words:
                self.assertNotIn("cret", words.read())
            self.end(agent)
            os.remove(os.path.join(self.where, "spool", "etcd-config"))
        self.assertNotIn("cret", self.log())

    def test_an_agent_verifies_the_tls_certificate_of_etcd(self) -> None:
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "127.0.0.1").returncode, 0)
        self.etcd.kill()
        self.etcd = Etcd(self, certs).start()
        self.etcd.put("/logagent/web1/collect_config", self.tasks("web"))
        self.write("web")
        stranger = self.agent("-agent.id", "web1")
        self.said("no inputs will run until etcd responds")
        self.assertEqual(self.stored("web"), [])
        self.end(stranger)
        self.agent("-agent.id", "web1", "-tls.ca", os.path.join(certs, "ca.crt"))
        self.arrive("web")


if __name__ == "__main__":
    unittest.main()
