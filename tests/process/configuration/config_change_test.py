"""Tests configuration changes on running nodes and agents, environment variables in settings, and leftover config
files."""
import os
import pathlib
import signal
import subprocess
import unittest

import oklog

LEFTOVERS = ("bak", "orig", "disabled", "dpkg-old", "dpkg-dist", "ucf-new", "rpmnew", "rpmsave")
ALONE = ("-store.segment-replication-factor", "1")


class ConfigCase(oklog.Case):
    def write(self, name: str, text: str) -> str:
        """Replaces the file atomically, so that a process never reads a partly written file."""
        path = pathlib.Path(self.where, name)
        path.parent.mkdir(exist_ok=True)
        os.replace(self.private_file(".new", text), path)
        return str(path)

    def agent(self, *flags: str, env: dict[str, str] | None = None) -> subprocess.Popen[bytes]:
        with open(self.where + "/agent.log", "ab") as log:
            agent: subprocess.Popen[bytes] = self.popen("forward", "-spool", self.where + "/spool", *flags, stderr=log,
                                                        env=oklog.environment(env))
        return agent

    def agent_log(self) -> str:
        return pathlib.Path(self.where, "agent.log").read_text(encoding="utf-8")

    @staticmethod
    def shown(text: str, *command: str) -> subprocess.CompletedProcess[bytes]:
        """Repeats the command until it prints the text."""
        def attempt() -> subprocess.CompletedProcess[bytes] | None:
            done: subprocess.CompletedProcess[bytes] = oklog.run(*command)
            return done if text in " ".join(done.stdout.decode().split()) else None
        found: subprocess.CompletedProcess[bytes] = oklog.until(attempt, f"{text!r} from {command}")
        return found


class Reload(ConfigCase):
    def change(self, node: oklog.Node, text: str, expected: str) -> subprocess.CompletedProcess[bytes]:
        self.write("oklog.yaml", text)
        node.process.send_signal(signal.SIGHUP)
        return self.shown(expected, "status", "-store", node.api)

    def test_after_a_config_change_a_node_lists_the_changed_settings_that_require_a_restart(self) -> None:
        first = "store.segment-retain: 7d\ndrain-timeout: 9s\nname: pond\n"
        node = self.node(*ALONE, "-config", self.write("oklog.yaml", first)).start()
        changed = f"store: {{segment-retain: 30d, path: {self.where}/other}}\nmask: [hunter2]\nname: pond\n"
        names = "drain-timeout, mask, store.path (only if you also remove that flag from the command line), store.segment-retain"
        self.assertEqual(self.change(node, changed, "when you restart this node: " + names).returncode, 1)
        oklog.until(lambda: f'only after a restart" settings="{names}"' in node.log(), "the log line")
        self.assertNotIn("hunter2", node.log())
        self.change(node, first + f"inputs: [{{path: {self.where}/a.log}}]\n", "when you restart this node: inputs")
        self.write("oklog.yaml", "# The order and the spelling do not matter.\nname: pond\ndrain_timeout: 9s\n"
                                 "store: {segment-retain: 7d}\n")
        oklog.until(lambda: oklog.run("status", "-store", node.api).returncode == 0, "the end of the warning")

    def test_a_node_keeps_running_and_reports_a_configuration_that_has_become_invalid(self) -> None:
        path = self.write("oklog.yaml", "")
        node = self.node(*ALONE, "-config", path).start()
        for text, why in (("store.segment-retain: soon\n", "-store.segment-retain"), ("peer: [\n", "oklog.yaml: line"),
                          ("store.pth: /a\n", "store.pth"), ("mask: ['(']\n", "-mask"), ("label: {a: b}\n", "-label"),
                          ("log.max-files: 2\n", "-log.max-files")):
            done = self.change(node, text, why)
            self.assertIn(b"The configuration is invalid", done.stdout)
            oklog.until(lambda: why in node.log(), "the log line")
        os.remove(path)
        node.process.send_signal(signal.SIGHUP)
        self.shown("No such file", "status", "-store", node.api)
        self.assertEqual(node.stop(), 0)

    def test_a_node_reports_a_change_to_a_file_that_it_reads_only_at_startup(self) -> None:
        node = self.node(*ALONE, "-ingest.fluent", "127.0.0.1:0", "-ingest.fluent-key", self.write("key", "green")).start()
        self.write("key", "black")
        node.process.send_signal(signal.SIGHUP)
        self.shown("when you restart this node: the file named by ingest.fluent-key", "status", "-store", node.api)

    def test_after_a_config_change_an_agent_applies_the_new_inputs_and_lists_the_settings_that_require_a_restart(self) -> None:
        node, api = self.node(*ALONE).start(), oklog.free_address()
        agent = self.agent("-config", self.write("agent.yaml", "label: {env: test}\n"), "-fleet", node.api, "-api", api,
                           "-agent.id", "web7")
        self.shown("ok", "agents", "-store", node.api)
        log = self.write("a.log", "green tea\n")
        self.write("agent.yaml", f"label: {{env: prod}}\ninputs: [{{path: {log}}}]\n")
        agent.send_signal(signal.SIGHUP)
        warning = "this agent to apply these changed settings: label"
        self.assertEqual(self.shown(warning, "status", "-agent", api).returncode, 1)
        self.shown(warning, "agents", "-store", node.api)
        self.assertIn(b"Agent web7", self.shown(warning, "status", "-store", node.api).stdout)
        self.shown("green tea", "query", "-store", node.api, "-where", "env=test")
        self.assertIn('only after a restart" settings=label', self.agent_log())
        for text, why in (("label: {env: test}\nack: maybe\n", "agent.yaml: line 2: -ack"),
                          ("label: {env: test}\ninputs: [{pth: /a}]\n", "inputs[0].pth"),
                          ("label: {env: test}\ninputs: [{name: orders, kafka: 127.0.0.1:1, topics: a, settings: /no/such}]\n",
                           "/no/such")):
            self.write("agent.yaml", text)
            agent.send_signal(signal.SIGHUP)
            self.shown(why, "status", "-agent", api)
        self.write("agent.yaml", "label: {env: test}\n")
        oklog.until(lambda: oklog.run("status", "-agent", api).returncode == 0, "the end of the warning")


class Variables(ConfigCase):
    def test_environment_variables_in_a_config_file_are_not_expanded_by_default_and_cause_a_warning(self) -> None:
        path = self.write("agent.yaml", 'label: {host: "${HOST}"}\n')
        done = oklog.run("forward", "-config", path, "-config.check", env={"HOST": "web1"})
        self.assertEqual(done.returncode, 0)
        self.assertIn(b"line 1: ${HOST} is not expanded unless you add -config.expand-env", done.stderr)
        node = self.node("-config", self.write("oklog.yaml", "mask: ['a${B}']\n"), verb="ingest").start()
        oklog.until(lambda: "${B} is not expanded" in node.log(), "the warning")
        done = oklog.run("store", "-config", self.write("oklog.yaml", "store.segment-retain: ${KEEP}\n"))
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"-config.expand-env", done.stderr)

    def test_the_expand_env_flag_expands_environment_variables_in_settings_and_inputs_even_after_a_reload(self) -> None:
        node = self.node(*ALONE).start()
        self.write("a.log", "green tea\n")
        self.write("b.log", "black tea\n")
        text = 'label: {host: "${HOST}"}\ningesters: ${NODE}\ninputs:\n  - path: ${LOGS}/a.log\n'
        agent = self.agent("-config", self.write("agent.yaml", text), "-config.expand-env",
                           env={"HOST": "web1", "NODE": node.durable, "LOGS": self.where})
        self.shown("green tea", "query", "-store", node.api, "-where", "host=web1")
        self.write("agent.yaml", text + "  - path: ${LOGS}/${NAME:-b}.log\n")
        agent.send_signal(signal.SIGHUP)
        self.shown("black tea", "query", "-store", node.api, "-where", "host=web1")
        self.assertNotRegex(self.agent_log(), "is not expanded|restart")

    def test_variable_expansion_can_be_enabled_in_the_config_file_or_environment_but_the_flag_takes_priority(self) -> None:
        plain = self.write("plain.yaml", "name: ${UNSET}\n")
        asking = self.write("asking.yaml", "name: ${UNSET}\nconfig.expand-env: true\n")
        for expands, args, env in ((True, [asking], {}), (True, [plain], {"OKLOG_STORE_CONFIG_EXPAND_ENV": "1"}),
                                   (False, [asking, "-config.expand-env=false"], {})):
            done = oklog.run("store", "-filesystem", "none", "-config", *args, env=env)
            self.assertEqual(b"the environment variable UNSET is not set" in done.stderr, expands, done.stderr)

    def test_an_empty_variable_that_leaves_a_setting_empty_is_reported(self) -> None:
        def check(command: str, text: str) -> bytes:
            path = self.write("check.yaml", text)
            return oklog.run(command, "-config", path, "-config.expand-env", "-config.check", env={"NONE": ""}).stderr
        self.assertIn(b"line 2: the value is empty because the environment variable NONE is empty",
                      check("ingeststore", "site: a\naccess: ${NONE}\n"))
        self.assertNotIn(b"is empty", check("ingeststore", "site: a${NONE}\naccess: ${NONE:-}\n"))
        self.assertIn(b'line 1: ingesters: "": expected a host name', check("forward", "ingesters: ${NONE}\n"))

    def test_applying_an_agent_input_that_contains_an_environment_variable_warns_that_it_is_not_expanded(self) -> None:
        path = self.write("web.yaml", "name: web\npath: /var/log/${APP}.log\n")
        self.assertIn(b"${APP} is not expanded", oklog.run("agents", "apply", path, "-store", oklog.free_address()).stderr)


class Leftovers(ConfigCase):
    def test_an_agent_skips_backup_copies_of_config_files_and_reports_them(self) -> None:
        for name in ("web.yaml", *(f"web.yaml.{ending}" for ending in LEFTOVERS)):
            self.write("agent.d/" + name, f"inputs: [{{name: web, path: {self.where}/web.log}}]\n")
        self.write("agent.d/old.yaml.bak", "spool: /no/such\n")
        done = oklog.run("forward", "-config", self.where + "/agent.d", "-config.check")
        self.assertIn(b"is valid: 1 input", done.stdout)
        for ending in LEFTOVERS:
            self.assertIn(f"web.yaml.{ending} is skipped", done.stderr.decode())
        self.agent("-config", self.where + "/agent.d", self.node().start().durable)
        oklog.until(lambda: "old.yaml.bak is skipped" in self.agent_log(), "the log line")

    def test_a_backup_copy_of_a_config_file_is_read_if_its_path_is_given_explicitly(self) -> None:
        path = self.write("web.yaml.bak", "inputs: [{path: /var/log/web.log}]\n")
        self.assertIn(b"is valid: 1 input", oklog.run("forward", "-config", path, "-config.check").stdout)

    def test_a_node_refuses_to_start_if_a_critical_setting_appears_only_in_a_skipped_backup_copy_of_a_config_file(self) -> None:
        for text, name, env in (("store.segment-retain: 90d", "store.segment-retain", {}), ("access: /a", "access", {}),
                                ("tls: {require: true}", "tls.require", {}), ("bucket: s3://a/b", "bucket", {}),
                                ("store_path: /data", "store.path", {"OKLOG_STORE_PATH": self.where})):
            self.write("oklog.d/main.yaml.rpmsave", text + "\n")
            done = oklog.run("store", "-config", self.where + "/oklog.d", "-filesystem", "none", env=env)
            self.assertEqual(done.returncode, 2)
            self.assertRegex(done.stderr.decode(), f"main.yaml.rpmsave is skipped.* sets {name}\\.")

    def test_a_node_warns_if_the_only_active_config_file_that_sets_the_retention_period_is_disabled(self) -> None:
        self.write("oklog.d/main.yaml.bak", "store.segment-retain: 1d\nstore.path: /no/such\nmask: [tea]\n")
        self.write("oklog.d/broken.orig", "no: [yaml\n")
        main = self.write("oklog.d/main.yaml", "store.segment-retain: 90d\n")
        node = self.node(*ALONE, "-config", self.where + "/oklog.d").start()
        oklog.until(lambda: "main.yaml.bak is skipped" in node.log(), "the log line")
        node.forward(b"green tea\n")
        self.shown("green tea", "query", "-store", node.api)
        os.rename(main, main + ".disabled")
        node.process.send_signal(signal.SIGHUP)
        self.shown("no other file sets store.segment-retain", "status", "-store", node.api)


if __name__ == "__main__":
    unittest.main()
