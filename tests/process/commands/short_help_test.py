"""Checks that help leads with the commands a new user needs, and that each short help shows the flags the manual uses."""
import re
import socket
import unittest

import oklog
from commands import shell_manual_test
from commands.one_tool_test import commands, commands_in, flags_in, help_of
from manual import commands_test

MANUAL = [commands_test.TOP / "README.md", *sorted(commands_test.TOP.glob("docs/*.md"))]


def commands_in_code_blocks(text: str) -> list[list[str]]:
    """Returns the words after "oklog" for each command in a sh or console block."""
    lines = [line for block in commands_test.ANY_BLOCK.findall(text) for line in commands_test.shown_lines(block)]
    return [words for line in lines for words in commands_test.commands_in(line)]


def flags_used(command: str, words: list[str]) -> set[str]:
    """Returns the flags among `words` under the names that help lists: --since becomes -from, and -iC3 becomes -i and -C."""
    full = help_of(command, "-all")
    names = {name: name for name in flags_in(full)}
    names |= {"-" + alias: name for alias, name in re.findall(r"--?([\w.-]+)\s+\((-[\w.-]+)\)", full.split("\n\n")[-1])}
    used = set()
    for word in words[:words.index("--")] if "--" in words else words:
        if not re.match(r"--?[A-Za-z]", word):
            continue
        flag = "-" + word.lstrip("-").split("=")[0]
        letters = ["-" + letter for letter in flag[1:].rstrip("0123456789")]
        if flag in names:
            used.add(names[flag])
        elif all(letter in names for letter in letters):  # Other words are values, or mistakes that commands_test.py finds.
            used.update(names[letter] for letter in letters)
    return used


def flags_shown(command: str) -> set[str]:
    """Returns the flags that the short help lists, and the connection flags that its last paragraph explains."""
    short = help_of(command)
    return {*flags_in(short), *re.findall(r"use (-store|-token\.file) ", short.split("\n\n")[-1])}


class ShortHelp(unittest.TestCase):
    def test_the_four_commands_for_a_new_user_come_first_in_their_own_section(self) -> None:
        first_section = help_of().split("\n\n")[2]
        self.assertEqual(re.findall(r"^  (\w+)", first_section, re.M), ["ingeststore", "forward", "query", "status"])
        self.assertEqual(len(commands()), len(set(commands())), "a command is listed twice")
        self.assertLessEqual({"config", "backup", "restore"}, set(commands()))

    def test_help_fits_on_one_screen_and_says_how_to_list_the_other_commands(self) -> None:
        shown = commands_in(help_of())
        self.assertLessEqual(len(shown), 24)
        self.assertLessEqual(len(help_of().splitlines()), 40)
        self.assertLessEqual(max(map(len, help_of().splitlines())), 80)
        self.assertLessEqual({"forward", "ingeststore", "ingest", "store", "query", "retention", "output"}, set(shown))
        self.assertIn("'oklog help -all'", help_of())
        self.assertLessEqual({"stream", "grep", "members", "output run", "testsvc"}, set(commands()) - set(shown))
        self.assertLessEqual({name.split()[0] for name in commands()}, set(shell_manual_test.completed("oklog")))

    def test_short_help_shows_every_flag_that_the_manual_uses(self) -> None:
        missing, checked = set(), 0
        for page in MANUAL:
            for command, *words in commands_in_code_blocks(page.read_text(encoding="utf-8")):
                if command == "output" and words[:1] == ["run"]:
                    command = "output run"
                if command not in commands():
                    continue
                used = flags_used(command, words)
                checked += len(used)
                missing |= {f'  add "{flag[1:]}" to {command} (used in {page.relative_to(commands_test.TOP)})'
                            for flag in used - flags_shown(command)}
        self.assertGreater(checked, 100, "too few flags were found in the manual's code blocks")
        if missing:
            self.fail("The manual uses flags that `oklog help COMMAND` does not show. Change the command's .groups in "
                      "cmd/oklog/manual/guide.cc:\n" + "\n".join(sorted(missing)))

    def test_the_check_of_the_short_help_recognises_every_way_of_writing_a_flag_in_the_manual(self) -> None:
        page = "```yaml\na: 1\n```\n\n`oklog tail -f`\n\n```sh\noklog logs --since=1h -iC3 \\\n  -explain -- -v\n```\n"
        (command, *words), = commands_in_code_blocks(page)
        self.assertEqual(flags_used(command, words), {"-from", "-i", "-C", "-explain"})
        self.assertNotIn("-explain", flags_shown(command))

    def test_the_backup_and_completion_commands_have_help_text(self) -> None:
        self.assertIn("oklog help restore", " ".join(help_of("backup").split()))
        self.assertIn("oklog completion bash", help_of("completion"))

    def test_the_error_for_an_unknown_command_suggests_the_oklog_command_with_the_same_purpose(self) -> None:
        for typed, meant in (("snapshot", "backup"), ("backups", "backup"), ("dump", "backup"), ("recover", "restore"),
                             ("apply", "config apply"), ("outputs", "output"), ("export", "output run"),
                             ("kepe", "retention"), ("tranfser", "output run"), ("retension", "retention")):
            done = oklog.run("help", typed)
            self.assertEqual(done.returncode, 2, typed)
            self.assertEqual(re.findall(r'"oklog ([a-z ]+)"', done.stderr.decode())[:1], [meant], typed)

    def test_the_error_for_a_refused_connection_says_what_to_do_next(self) -> None:
        with socket.socket() as reserved:  # Connections are refused because the socket is bound but does not listen.
            reserved.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{reserved.getsockname()[1]}"
            for command in ("status", "members", "retention", "stream"):
                said = oklog.run(command, "-store", address).stderr.decode()
                self.assertRegex(said, re.escape(address) + ".*refused.*running", command)


if __name__ == "__main__":
    unittest.main()
