"""Walks through the table of commands and flags, and checks that no flag is accepted and then silently ignored."""
import fnmatch
import re
import subprocess
import unittest

import oklog
from commands import one_tool_test

CONNECTION = "store token.file token.plain tls.ca"
PATTERN = "q and not regex i invert where search extract list*"
FILE_SEARCH = f"{PATTERN} A B C H c m n o json color by calc top every fields lines files explain v allow-partial"
ID = "01KAHX3V5Q8ZP4M2T7RB6N9CWD"

# These commands use all their flags, at least in some combination. COMBINATIONS lists the exceptions.
USE_ALL = {"query", "fields",
           "stream", "grep", "tail", "logs", "changes", "patterns", "topics", "labels", "mcp", "import", "output run",
           "login", "logout", "testsvc", "ingeststore", "ingest", "store", "status", "health", "members", "drain", "forget",
           "verify", "tls", "segment", "backup", "restore resume", "token", "retention", "erase", "bucket", "alert add",
           "output add", "drop add"}
# These subcommands run a different command, which has its own flags.
DELEGATE = {"agents adopt", "members remove"}

# Maps each command line to the flags that it uses. Any other flag must cause a warning or an error.
USED = {
    **{f"alert {action}": f"{CONNECTION} json" for action in ("list", "receivers", "show a", "test a")},
    **{f"alert {action} a": CONNECTION for action in ("resume", "remove", "disallow", "receivers remove")},
    "alert pause a": f"{CONNECTION} for",
    "alert mute a -for 1h": f"{CONNECTION} for only",
    "alert unmute a": f"{CONNECTION} only",
    "alert allow a -notify http://{nobody}/": f"{CONNECTION} json notify set topic replace",
    **{f"output {action}": f"{CONNECTION} json" for action in ("list", "show a")},
    **{f"output {action} a": CONNECTION for action in ("pause", "resume", "remove")},
    **{f"agents {action}": f"{CONNECTION} json tag host" for action in ("", "list")},
    **{f"agents {action}": f"{CONNECTION} json" for action in ("inputs", "show a", "history a")},
    **{f"agents {action} a": f"{CONNECTION} tag host wait" for action in ("stop", "start", "delete", "remove")},
    "agents apply {file}": f"{CONNECTION} tag host wait yes percent",
    "agents reset a": f"{CONNECTION} tag host wait yes",
    "agents undo a": f"{CONNECTION} wait to",
    "agents tag a -add b": f"{CONNECTION} tag host add remove",
    "agents forget a": f"{CONNECTION} tag host",
    "case add a tea": f"{CONNECTION} {PATTERN} topic from to disks-only A B C context note json",
    **{f"case {action}": f"{CONNECTION} json" for action in ("list", "show a")},
    **{f"case {action} a": f"{CONNECTION} yes" for action in ("close", "remove")},
    "case export a {where}/export": f"{CONNECTION} key timestamp",
    "case key {file}": CONNECTION,
    **{f"drop {action}": f"{CONNECTION} json" for action in ("list", "remove a")},
    **{f"erase {action}": f"{CONNECTION} json" for action in ("list", f"end {ID}")},
    **{f"formats {action}": f"{CONNECTION} json" for action in ("list", "show a")},
    **{f"formats {action}": f"{CONNECTION} json anyway" for action in ("add {file}", "remove a")},
    "formats test {file}": "json format formats",
    "retention remove a": f"{CONNECTION} json remove dry-run anyway",
    **{f"bucket {action}": f"{CONNECTION} json" for action in ("accept-loss", "erase-versions")},
    f"bucket adopt {ID}": f"{CONNECTION} json former",
    "config export": f"{CONNECTION} json secrets",
    "config apply {file}": f"{CONNECTION} json dry-run yes set prune anyway",
    "cat {file}": "json text",
    "query tea {file}": FILE_SEARCH + " order",
    "grep tea {file}": "? color json line-buffered include exclude* *group-separator label binary-files no-ignore-case",
    "forward {ingester}": "ack api debug label log.file mask on-full prefix* spool* strip-color time topic token.* tls.ca "
                          "config config.check exec file fleet format formats multiline host.interval journal* kafka "
                          "kafka.topic kubernetes.* mq mq.queue mq.url-file socket system",
}

# In each entry, the first command line warns that the flag has no effect, and the second one uses the flag.
COMBINATIONS = [
    ("set", "alert add a -more-than 1 -set user=a", "alert add a -more-than 1 -set user=a -notify chat"),
    ("token.plain", "logout -token.plain", "logout -token.plain -user a"),
    ("regex", "query -regex -where a=b", "query -regex a.b"),
    ("regex", "query -regex", "query -regex=false"),
    ("token.plain", "forward -token.plain -config.check -config /dev/null es://{nobody}/logs",
     "forward -token.plain -config.check -config /dev/null {nobody}"),
    ("i", "stream -i -m 0", "stream -i -m 0 -where a=b"),
    ("window", "stream -window 9s -m 0", "stream -m 0"),
    ("ulid", "query -ulid -json", "query -ulid -o raw"),
    ("time", "tail -time -ulid", "tail -time -ulid=false"),
    ("H", "logs -H -top host", "logs -H"),
    ("order", "query -order desc -c", "query -order desc"),
    ("color", "members -color always -json", "members -color always"),
    ("rate", "verify -rate 1MB -fast", "verify -rate 1MB"),
    ("no-wait", "drain a -no-wait -cancel", "drain a -no-wait"),
    ("store", "status -store {nobody} -agent {nobody}", "status -store {nobody}"),
    ("losses", "status -losses -dismiss all", "status -losses"),
    ("again", "output run -again -state none", "output run -again"),
    ("include", "grep -include a -store {nobody} tea", "grep -r -include a tea {file}"),
    ("config.expand-env", "store -config.expand-env -filesystem no", "store -config.expand-env -filesystem no -config /dev/null"),
    *((flag, f"{command} -config.check -config /dev/null {unused}", f"{command} -config.check -config /dev/null {used}")
      for command in ("forward", "ingeststore")
      for flag, unused, used in (("multiline", "-multiline auto", "-multiline auto -file {file}"),
                                 ("format", "-format redis", "-format redis -file {file}"),
                                 ("time", "-time line", "-time line -file {file}"),
                                 ("zone", "-file {file} -zone UTC -time now", "-file {file} -zone UTC"),
                                 ("exec.interval", "-exec.interval 5s", "-exec.interval 5s -exec true"),
                                 ("fleet.allow", "-fleet.allow all", "-fleet.allow all -fleet {nobody}"))),
]


def flags_of(command: str) -> dict[str, list[str]]:
    """Returns each flag of the command, with the arguments that set it."""
    found = re.findall(r"^  -(\S+) +(\S*)  ", one_tool_test.help_of(command, "-all"), re.M)
    return {name: [f"-{name}"] if preset in ("false", "true") else [f"-{name}", "1" if preset in ("", "...") else preset]
            for name, preset in found if (name, preset) != ("o", "text")}


def named_in(stderr: str) -> set[str]:
    return set(re.findall(r"^oklog \w+: (?:warning: )?-([\w.-]+)(?::| has no effect)", stderr, re.M))


class UnusedFlags(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.names = {"nobody": oklog.free_address(), "where": self.where, "file": self.private_file("a.log", "green tea\n")}

    def attempt(self, line: str, *more: str, **env: str) -> subprocess.CompletedProcess[str]:
        if "-store" not in line and "{ingester}" not in line and "{file}" not in line:  # OKLOG_STORE slows down startup.
            env["OKLOG_STORE"] = self.names["nobody"]
        return subprocess.run([oklog.BIN, *line.format(**self.names).split(), *more], stdin=subprocess.DEVNULL, text=True,
                              capture_output=True, check=False, timeout=oklog.PATIENCE, cwd=self.where,
                              env=oklog.environment({"HOME": self.where, **env}))

    def silently_ignored(self, line: str, flags: dict[str, list[str]]) -> list[str]:
        """Returns the flags that the command ignores silently. It first passes all flags together and removes those
        that stderr names, and then tries the remaining flags one at a time."""
        while named := named_in(self.attempt(line, *sum(flags.values(), [])).stderr) & flags.keys():
            flags = {name: words for name, words in flags.items() if name not in named}
        usual = self.attempt(line).stderr
        return [name for name, words in flags.items() if self.attempt(line, *words).stderr == usual]

    def test_the_table_of_flag_usage_covers_every_command_and_subcommand(self) -> None:
        for command in one_tool_test.commands():
            for name in [f"{command} {action}" for action in one_tool_test.actions_of(command)] or [command]:
                listed = name in USE_ALL | DELEGATE or any(f"{line} ".startswith(f"{name} ") for line in USED)
                self.assertTrue(listed, name)

    def test_no_command_silently_ignores_a_flag(self) -> None:
        self.names["ingester"] = self.node().start().fast
        for line, used in USED.items():
            flags = flags_of(line.split()[0])
            others = {name: words for name, words in flags.items()
                      if not any(fnmatch.fnmatchcase(name, pattern) for pattern in used.split())}
            if "store" in used.split():
                line += " -store {nobody}"
            with self.subTest(line):
                self.assertGreater(len(flags), 4)
                self.assertEqual(self.silently_ignored(line, others), [])

    def test_a_subcommand_does_not_warn_about_the_flags_that_it_uses(self) -> None:
        for line, used in USED.items():
            if line.startswith(("alert", "output", "agents")):
                flags = flags_of(line.split()[0])
                words = [word for name in used.split() if name != "store" for word in flags[name]]
                self.assertNotIn("has no effect", self.attempt(line + " -store {nobody}", *words).stderr, line)

    def test_a_flag_causes_a_warning_if_it_needs_another_flag_or_is_overridden_by_one(self) -> None:
        for flag, unused, used in COMBINATIONS:
            with self.subTest(unused):
                self.assertEqual(self.attempt(unused).stderr.count(f"warning: -{flag} has no effect"), 1)
                self.assertNotIn("has no effect", self.attempt(used).stderr)

    def test_a_warning_about_an_unused_flag_changes_neither_the_result_nor_the_exit_code(self) -> None:
        self.names["api"] = self.node().start().api
        self.assertEqual(self.attempt("alert add oom -q oom -more-than 0 -store {api}").returncode, 0)
        done = self.attempt("alert pause oom -over 1h -store {api}")
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "warning: -over has no effect.*oklog alert pause")
        self.assertIn("paused", self.attempt("alert list -store {api}").stdout)
        done = self.attempt("grep -where level=error tea {file}")
        self.assertEqual((done.returncode, done.stdout), (0, "green tea\n"))

    def test_unused_settings_cause_a_warning_in_a_config_file_but_not_in_environment_variables(self) -> None:
        config = self.private_file("agent.yaml", "kafka.group: a\n")
        done = self.attempt(f"forward -config {config} -config.check")
        self.assertEqual(done.returncode, 0)
        self.assertIn("-kafka.group has no effect without -kafka", done.stderr)
        self.assertEqual(self.attempt("grep tea {file}", OKLOG_FROM="5m").stderr, "")


if __name__ == "__main__":
    unittest.main()
