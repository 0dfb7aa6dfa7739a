"""Checks that `retention`, `output` and `output run` are interchangeable with `keep`, `standing` and `transfer`."""
import json
import pathlib
import shutil
import subprocess
import unittest

import oklog
from commands.one_tool_test import commands, help_of
from commands.shell_manual_test import completed

OLDER_NAMES = {"retention": "keep", "output": "standing", "output run": "transfer"}


class Names(unittest.TestCase):
    def test_both_names_show_the_same_help(self) -> None:
        for current, older in OLDER_NAMES.items():
            self.assertIn(f"USAGE\n  oklog {current} ", help_of(current))
            self.assertEqual(help_of(older, "-all"), help_of(current, "-all"))
            self.assertEqual(oklog.run(*current.split(), "-h").stdout.decode(), help_of(current))

    def test_no_help_text_recommends_an_older_name(self) -> None:
        for command in commands():
            self.assertNotRegex(help_of(command, "-all"), r"oklog\s+(help\s+)?(keep|standing|transfer)\b")

    def test_bash_completes_the_flags_under_both_names(self) -> None:
        self.assertIn("run", completed("oklog", "output"))
        self.assertEqual(completed("oklog", "help", "output"), ["run"])
        for command, typed, flags in (("retention", "-di", ["-disk"]), ("output", "-rep", ["-replace"]), ("output", "-ag", []),
                                      ("output run", "-ag", ["-again"]), ("output run", "-rep", [])):
            for name in (command, OLDER_NAMES[command]):
                self.assertEqual(completed("oklog", name, typed), flags, name)

    @unittest.skipUnless(shutil.which("fish"), "fish is not installed")
    def test_fish_completes_the_flags_under_both_names(self) -> None:
        for typed, offered in (("output ru", "run"), ("output -rep", "-replace"), ("standing -rep", "-replace"),
                               ("output -aga", ""), ("output run -aga", "-again"), ("transfer -aga", "-again"),
                               ("output run -replac", "")):
            script = f"{oklog.BIN} completion fish | source; complete -C 'oklog {typed}'"
            done = subprocess.run(["fish", "--no-config", "-c", script], capture_output=True, text=True, check=False,
                                  timeout=oklog.PATIENCE)
            self.assertEqual(done.stdout.split()[:1], offered.split(), typed)

    def test_the_output_command_points_to_its_run_action(self) -> None:
        for line, hint in (("output rnu file:a", 'did you mean "oklog output run"?'), ("output file:a", "oklog output run -from"),
                           ("output add a -to now file:a", "only oklog output run has this flag"),
                           ("output run -agian file:a", "did you mean -again?\nRun 'oklog help output run -all'")):
            done = oklog.run(*line.split())
            self.assertEqual(done.returncode, 2, line)
            self.assertIn(hint, done.stderr.decode())


class WithNode(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.store = self.node(*oklog.QUICK).start()
        self.store.forward(b"green tea\nmorning run\n")
        self.out = pathlib.Path(self.where, "out.log")

    def do(self, line: str, **env: str) -> tuple[str, str]:
        """Runs a command that must succeed, and returns its stdout and stderr."""
        done = oklog.run(*line.split(), env={"OKLOG_STORE": self.store.api, "XDG_STATE_HOME": self.where + "/state", **env})
        self.assertEqual(done.returncode, 0, (line, done.stderr))
        return done.stdout.decode(), done.stderr.decode()

    def test_a_foreground_output_continues_from_the_progress_that_was_saved_under_the_other_name(self) -> None:
        self.assertRegex(self.do(f"transfer -to now file:{self.out}")[1], r"\Aoklog output run: transferred 2 lines.*\n\Z")
        self.store.forward(b"black tea\n")
        self.assertIn("transferred 1 lines", self.do(f"output run -to now file:{self.out}")[1])
        self.assertIn("transferred 0 lines", self.do(f"transfer -to now file:{self.out}")[1])
        self.assertEqual(self.out.read_text(), "green tea\nmorning run\nblack tea\n")
        self.assertEqual([path.name for path in pathlib.Path(self.where, "state/oklog").iterdir()], ["transfer"])

    def test_the_word_run_is_an_action_only_if_it_is_the_first_argument_of_output(self) -> None:
        for line in ("transfer -to now run", "output run run -to now", "output -to now -q run run"):
            self.do(f"{line} -state none file:{self.out}")
            self.assertEqual(self.out.read_text(), "morning run\n", line)
            self.out.unlink()
        self.assertIn("`oklog output show run`", self.do(f"standing -iq run add run file:{self.out}")[0])
        self.assertEqual([output["name"] for output in json.loads(self.do("output list -json")[0])], ["run"])

    def test_environment_variables_work_under_both_names_without_a_warning(self) -> None:
        words = self.private_file("words", "tea\n")
        for command in ("retention", "keep"):
            for variable in ("OKLOG_RETENTION_DISK", "OKLOG_KEEP_DISK"):
                stdout, stderr = self.do(f"{command} web -dry-run", **{variable: "90d"})
                self.assertEqual((stdout.split(",")[0], stderr), ("web would be kept for 90d on disk", ""))
        for command in ("output", "standing"):
            for variable in ("OKLOG_OUTPUT_JSON", "OKLOG_STANDING_JSON"):
                self.assertEqual(self.do(f"{command} list", **{variable: "1"}), ("[]\n", ""))
        for command in ("output run", "transfer"):
            for variable, lines in (("OKLOG_OUTPUT_RUN_LIST", 1), ("OKLOG_TRANSFER_LIST", 1), ("OKLOG_OUTPUT_LIST", 2),
                                    ("OKLOG_STANDING_LIST", 2), ("OKLOG_KEEP_DISK", 2)):
                stderr = self.do(f"{command} -to now -state none file:{self.out}", **{variable: words})[1]
                self.assertRegex(stderr, rf"\Aoklog output run: transferred {lines} lines.*\n\Z", variable)

    def test_a_flag_overrides_the_current_variable_which_overrides_the_older_one(self) -> None:
        warning = "oklog retention: ignoring the environment variable OKLOG_KEEP_DISK, because OKLOG_RETENTION_DISK is also set\n"
        for command in ("retention", "keep"):
            for flags, current, period, expected in (("", "60d", "60d", warning), ("", "90d", "90d", ""), ("", "", "90d", ""),
                                                     ("-disk 30d", "", "30d", "")):
                stdout, stderr = self.do(f"{command} web -dry-run {flags}", OKLOG_RETENTION_DISK=current, OKLOG_KEEP_DISK="90d")
                self.assertIn(f"kept for {period} on disk,", stdout)
                self.assertEqual(stderr, expected)

    def test_hints_use_the_current_name_but_the_undo_key_has_a_command_that_older_versions_can_run(self) -> None:
        self.do("keep debug -disk 1d")
        self.assertIn("\n  oklog retention debug -remove\n", self.do("keep debug")[0])
        self.assertEqual(json.loads(self.do("retention debug -json")[0])["topics"][0]["undo"], "oklog keep debug -remove")


if __name__ == "__main__":
    unittest.main()
