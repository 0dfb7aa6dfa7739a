"""Checks that help, JSON output and `remove` are consistent across all commands, including any that are added
later."""
import functools
import glob
import json
import re
import subprocess
import unittest
from typing import Any

import oklog
from commands import shell_manual_test
from manual import commands_test

SCREEN_LINES = 45
# These commands may have longer help, because short help must list every flag that the manual uses.
LONGER_HELP_LINES = dict.fromkeys(("query", "alert", "ingeststore", "forward"), 80)
DURATION = re.compile(r"(?<![^ ])\d+(?:ms|[smhdwy])(?![^ ,;:)])")

# Every command and subcommand must be in one of the next three collections. PRINT_DATA maps each command to its test
# arguments, and the commands are run in this order.
PRINT_DATA = {
    "query": "tea", "tail": "", "logs": "", "grep": "tea", "changes": "", "patterns": "", "fields": "",
    "topics": "", "labels": "",
    "case add": "leak tea", "case list": "", "case show": "leak",
    "agents list": "", "agents inputs": "", "agents show": "app", "agents history": "app",
    "alert add": "oom -replace -q oom -more-than 0 -notify http://{api}/SECRET", "alert list": "", "alert show": "oom",
    "alert test": "oom", "alert allow": "chat -replace -notify http://{api}/SECRET", "alert receivers": "",
    "output add": "copy -replace -q oom http://{api}/SECRET", "output list": "", "output show": "copy",
    "retention": "", "config export": "", "drop add": "noise -search noise -dry-run -anyway", "drop list": "",
    "erase": "-q tea -dry-run", "erase list": "", "status": "", "health": "", "members": "", "verify": "-fast",
    "backup": "{segment}.backup", "formats list": "", "formats show": "redis",
    "segment": "{segment}", "cat": "{segment}", "token": "grafana -may read"}
NEED_MORE_THAN_A_NODE = {"stream", "retention remove", "drop remove", "erase end", "bucket", "bucket adopt", "bucket accept-loss",
                         "bucket erase-versions", "config apply", "restore resume", "formats add", "formats remove",
                         "formats test"}
PRINT_NO_DATA = {
    "mcp", "forward", "import", "output run", "testsvc", "ingeststore", "ingest", "store", "drain", "forget", "tls",
    "login", "logout", "members remove", *(f"case {word}" for word in "close remove export key".split()),
    *(f"agents {word}" for word in "apply stop start reset delete remove undo tag forget adopt".split()),
    *(f"alert {word}" for word in "pause resume mute unmute remove disallow".split()),
    *(f"output {word}" for word in "pause resume remove".split())}


@functools.cache
def help_of(*words: str) -> str:
    done = oklog.run("help", *" ".join(words).split())
    assert done.returncode == 0, (words, done.stderr)
    return str(done.stdout.decode())


def commands_in(help_text: str) -> list[str]:
    return re.findall(r"^  ([a-z]+(?: [a-z]+)?) {2,}", help_text, re.M)


def commands() -> list[str]:
    return commands_in(help_of("-all"))


@functools.cache
def actions_of(command: str) -> list[str]:
    return shell_manual_test.completed("oklog", command)


def flags_in(text: str) -> dict[str, str]:
    """Maps each flag in a help text to its default value and description."""
    return {name: " ".join(rest.split()) for name, rest in re.findall(r"^  (-\S+)(.*(?:\n   .*)*)", text, re.M)}


def usage_of(command: str) -> str:
    return help_of(command).split("USAGE\n")[1].split("\n\n")[0]


class Help(unittest.TestCase):
    def test_help_begins_with_valid_examples(self) -> None:
        self.assertGreater(len(commands()), 30)
        for command in [*commands(), "agents adopt"]:
            title, *examples = help_of(*command.split()).split("\n\n")[0].splitlines()
            self.assertEqual(title, "EXAMPLES", command)
            typed = [words for line in examples for words in commands_test.commands_in(line.split("  ")[1])]
            self.assertEqual({commands_test.refusal(words) for words in typed}, {""}, command)

    def test_short_help_stays_within_its_size_limit_and_says_how_to_see_all_flags(self) -> None:
        for command in commands():
            short, every = help_of(command), flags_in(help_of(command, "-all"))
            self.assertLessEqual(len(short.splitlines()), LONGER_HELP_LINES.get(command, SCREEN_LINES), command)
            self.assertLessEqual(max(map(len, short.splitlines())), 100, command)
            self.assertEqual(f"-all' shows all {len(every)} flags" in short, flags_in(short).keys() != every.keys(), command)

    def test_help_explains_positional_arguments(self) -> None:
        for command in commands():
            if not commands_test.refusal([*command.split(), "word"]):
                self.assertRegex(usage_of(command), r"\n    \S", command)

    def test_full_help_shows_flag_aliases(self) -> None:
        for command, spelling in (("logs", "--since"), ("grep", "--ignore-case"), ("ingeststore", "-ui.local")):
            self.assertIn(spelling, help_of(command, "-all").split("OTHER FLAGS")[1])
            self.assertEqual(help_of("-all", command), oklog.run(command, "--help", "--all").stdout.decode())

    def test_each_subcommand_has_shell_completion_and_accepts_json_if_it_prints_data(self) -> None:
        for command in commands():
            synopsis = re.sub(r"^  oklog \w+( run)?|\[flags\]|-may \S+|\w+://|\n    \S.*", "", usage_of(command))
            self.assertLessEqual(set(re.findall(r"\b[a-z][a-z-]+", synopsis)), set(actions_of(command)), command)
            for name in [f"{command} {action}" for action in actions_of(command)] or [command]:
                self.assertIn(name, {*PRINT_DATA, *NEED_MORE_THAN_A_NODE, *PRINT_NO_DATA})
                if name not in PRINT_NO_DATA:
                    self.assertEqual(commands_test.refusal([*name.split(), "-json"]), "", name)
                    self.assertEqual(commands_test.refusal([*name.split(), "-o", "json"]), "", name)
            # `oklog config` needs no `remove` subcommand, because it removes objects with -prune.
            if {"add", "apply", "close", "delete", "forget"} & set(actions_of(command)) and command != "config":
                self.assertIn("remove", actions_of(command), command)

    def test_the_error_for_an_unknown_command_suggests_a_command_with_a_similar_meaning(self) -> None:
        for typed, meant in (("delete", "erase"), ("Retain", "retention"), ("remove", "forget"), ("alerts", "alert"),
                             ("hepl", "help")):
            self.assertIn(f"oklog {meant}", oklog.run(typed).stderr.decode().splitlines()[0])


class WithNode(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.store = self.node(*oklog.QUICK, "-store.segment-replication-factor", "1").start()
        self.store.forward(b"green tea\n")
        oklog.until(lambda: self.segments() and self.store.queue_is_empty(), "a stored line")
        self.apply("app")

    def segments(self) -> list[str]:
        return glob.glob(self.where + "/store/*.flushed")

    def apply(self, name: str) -> None:
        path = self.private_file(name + ".yaml", f"{{name: {name}, tags: [none], path: {self.where}/app.log}}")
        self.do(f"agents apply {path} -yes")

    def attempt(self, line: str, **env: str) -> subprocess.CompletedProcess[str]:
        words = line.format(api=self.store.api, segment=min(self.segments())).split()
        return subprocess.run([oklog.BIN, *words], stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
                              timeout=oklog.PATIENCE, env=oklog.environment({"OKLOG_STORE": self.store.api, **env}))

    def do(self, line: str, code: int = 0) -> str:
        done = self.attempt(line)
        self.assertEqual(done.returncode, code, (line, done.stderr))
        return done.stderr if code else done.stdout

    def data(self, line: str) -> Any:
        return json.loads(self.do(line + " -json"))

    def test_both_ways_to_request_json_output_work_and_the_matching_environment_variables_affect_only_some_commands(self) -> None:
        reached: dict[str, set[str]] = {"OKLOG_JSON": set(), "OKLOG_O": set()}
        for name, arguments in PRINT_DATA.items():
            for spelling in ("-json", "--json" if name == "grep" else "-o json"):
                done = self.attempt(f"{name} {arguments} {spelling}")
                with self.subTest(name, spelling=spelling, said=done.stderr):
                    self.assertIsInstance(json.loads(done.stdout), (dict, list))
                    # `alert test` may show the secret, because it prints the receiver's response.
                    self.assertTrue("SECRET" not in done.stdout or name == "alert test", done.stdout)
            for variable, value in (("OKLOG_JSON", "1"), ("OKLOG_O", "json")):
                if self.attempt(f"{name} {arguments}", **{variable: value}).stdout.startswith(("{", "[")):
                    reached[variable].add(name)
        self.assertEqual(reached, {"OKLOG_JSON": {"agents list", "agents inputs", "status", "health", "members", "verify"},
                                   "OKLOG_O": {"query", "tail", "logs", "patterns", "fields"}})

    def test_the_json_output_of_each_command_contains_the_expected_values(self) -> None:
        self.assertEqual([(t["name"], t["lines"]) for t in self.data("topics")], [("default", 1)])
        self.assertEqual([row["lines"] for row in self.data("labels host")], [1])
        self.assertEqual(self.data("cat {segment}")["line"], "green tea")
        self.assertLessEqual({"records": 1, "topics": ["default"], "sound": True}.items(), self.data("segment {segment}").items())
        self.assertEqual(self.data("agents show app")["input"]["version"], self.data("agents history app")[0]["version"])
        self.assertEqual(self.data("alert list"), [])
        self.do("alert add oom -q oom -more-than 3")
        self.assertEqual([(a["document"]["more_than"], a["status"]["name"]) for a in self.data("alert list")], [(3, "oom")])
        path = self.private_file("words", "yaml\nsome json\n")
        self.assertEqual(self.data(f"grep json {path}"), {"file": path, "number": 2, "line": "some json"})
        self.assertEqual(self.do(f"grep -o json {path}"), "json\n")
        self.assertIn("cannot be combined", self.do(f"grep -c -json json {path}", 2))
        self.assertIn("-o: must be text or json", self.do("members -o csv", 2))
        self.assertRegex(self.attempt("members -o text", OKLOG_JSON="1").stdout, "^ID")
        self.assertEqual(self.attempt("query tea -json=false", OKLOG_O="json").stdout, "green tea\n")

    def test_the_remove_subcommand_works_for_every_kind_of_object_except_erasures(self) -> None:
        for begin, end, listing in (("case add gone tea", "case remove gone -yes", "case list"),
                                    ("retention gone -disk 30d", "retention remove gone -anyway", "retention"),
                                    ("alert allow gone -notify http://{api}/", "alert receivers remove gone", "alert receivers")):
            self.do(begin)
            self.assertIn("gone", self.do(listing + " -json"))
            self.do(end)
            if listing == "retention":  # The topic is still listed, because the shorter retention period is not yet in effect.
                self.assertFalse(any(topic.get("rule") for topic in self.data("retention")["topics"]))
            else:
                self.assertNotIn("gone", self.do(listing + " -json"))
        self.assertIn("the topic remove has no stored lines and no retention rule", self.do("retention remove", 1))
        self.assertIn("because it is still running", self.do("members -store {api} remove " + self.store.name(), 1))
        self.assertIn("cannot be removed", self.do("erase remove 01KAHX3V5Q8ZP4M2T7RB6N9CWD", 2))

    def test_the_agents_remove_command_removes_an_input_or_an_agent_but_rejects_a_name_that_matches_both(self) -> None:
        self.popen("forward", "-fleet", self.store.api, "-agent.id", "web7", "-spool", self.where + "/spool",
                   stderr=subprocess.DEVNULL)
        oklog.until(lambda: self.data("agents")["agents"], "the agent")
        self.apply("web7")
        self.assertIn("both an input and an agent", self.do("agents remove web7", 1))
        self.do("agents delete web7")
        self.assertIn("was removed from the list", self.do("agents remove web7"))
        self.do("agents remove app")
        self.assertEqual(self.data("agents inputs"), [])
        self.assertIn("no agent or input named app", self.do("agents remove app", 1))

    def test_each_duration_in_help_is_in_short_form_and_is_accepted_by_its_flag(self) -> None:
        # These arguments make each command parse the flag and then exit.
        ending = {"alert": "add a -replace -more-than 0", "alert -new": "add a -replace", "token": "a -may read",
                  "alert -above": "add a -replace -calc max(took)",
                  "retention": "a -dry-run", "retention -bucket": "a -dry-run -disk 1d",
                  "alert -repeat": "add a -replace -more-than 0 -notify http://{api}/",
                  "output": f"add a -replace file:{self.where}/a", "output run": f"-to now -state none file:{self.where}/b",
                  "stream": "-color wrong", "forward": "-ack wrong {api}", "grep": "tea", "tail -every": "-n all -from 1h",
                  **dict.fromkeys(("ingeststore", "ingest", "store"), "-filesystem wrong")}
        self.assertRegex(flags_in(help_of("store", "-all"))["-bucket.keep"], "^1y ")
        for command in commands():
            for flag, text in flags_in(help_of(command, "-all")).items():
                self.assertNotRegex(text, r"\d[hm]0[ms]", flag)
                line = f"{command} {ending.get(f'{command} {flag}', ending.get(command, ''))} {flag} "
                if values := set(DURATION.findall(text)):
                    with self.subTest(line):
                        refusal = self.do(line + "1zz", 2)
                        for value in values:
                            done = self.attempt(line + value)
                            self.assertNotEqual(done.stderr, refusal.replace("1zz", value))
                            self.assertTrue(done.returncode != 2 or "wrong" in line, done.stderr)


if __name__ == "__main__":
    unittest.main()
