"""Tests the man pages, shell completions and reference pages that the program generates from its table of flags."""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import oklog

TOP = pathlib.Path(__file__).resolve().parents[3]


def completed(*typed: str) -> list[str]:
    """Returns the completions that bash offers after the words `typed`."""
    script = (f"source <({oklog.BIN} completion bash); COMP_WORDS=({' '.join(typed)} ''); "
              f"[[ ${{COMP_WORDS[-2]}} == -* ]] && unset 'COMP_WORDS[-1]'; COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1)); "
              "_oklog; printf '%s\\n' \"${COMPREPLY[@]}\"")
    done = subprocess.run(["bash", "--norc", "-c", script], capture_output=True, text=True, timeout=oklog.PATIENCE, check=True)
    return done.stdout.split()


class Manual(unittest.TestCase):
    def setUp(self) -> None:
        self.where = tempfile.mkdtemp(prefix="oklog-manual.")
        self.addCleanup(shutil.rmtree, self.where, ignore_errors=True)

    def test_bash_completes_commands_and_flags(self) -> None:
        self.assertLessEqual({"query", "forward", "ingeststore"}, set(completed("oklog")))
        self.assertEqual(completed("oklog", "query", "-fro"), ["-from"])
        self.assertEqual(completed("oklog", "help", "query", "-a"), ["-all"])
        self.assertEqual(completed("oklog", "logs", "--unt"), ["--until"])
        self.assertIn("query", completed("oklog", "help"))
        self.assertEqual(completed("oklog", "query"), [], "files, which bash adds by itself")

    def test_the_zsh_and_fish_completion_scripts_have_valid_syntax(self) -> None:
        for shell in ("zsh", "fish"):
            script = oklog.run("completion", shell).stdout.decode()
            self.assertIn("-store.path" if shell == "zsh" else "store.path", script)
            if shutil.which(shell):
                subprocess.run([shell, "-n"], input=script.encode(), check=True, timeout=oklog.PATIENCE)
        self.assertEqual(oklog.run("completion", "csh").returncode, 2)

    def test_each_command_has_a_man_page_that_renders_without_warnings(self) -> None:
        self.assertEqual(oklog.run("manual", "man", self.where).returncode, 0)
        pages = sorted(pathlib.Path(self.where).glob("*.1"))
        commands = re.findall(r"^  ([a-z]+) {2,}", oklog.run("help", "-all").stdout.decode(), re.M)
        commands += ["output-run", "keep", "standing", "transfer"]
        self.assertEqual({p.stem for p in pages}, {"oklog", *(f"oklog-{c}" for c in commands)})
        if shutil.which("man") is None:
            self.skipTest("man is not installed")
        for page in pages:
            env = {**os.environ, "MANROFFSEQ": "", "LC_ALL": "C.UTF-8", "MANWIDTH": "80"}
            shown = subprocess.run(["man", "--warnings", "-E", "UTF-8", "-l", "-Tutf8", str(page)], env=env, capture_output=True,
                                   text=True, timeout=oklog.PATIENCE, check=False)
            self.assertEqual((shown.returncode, shown.stderr), (0, ""), page.name)

    def test_the_command_reference_in_the_manual_matches_the_help_output(self) -> None:
        done = subprocess.run([TOP / "scripts/reference", "--binary", oklog.BIN, "--output", self.where], capture_output=True,
                              text=True, timeout=oklog.PATIENCE, check=False, env={**os.environ, "LOGS": self.where + "/logs"})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for name in ("flags.md", "metrics.md", "losses.md"):
            written = pathlib.Path(self.where, name).read_text(encoding="utf-8")
            self.assertEqual((TOP / "docs/reference" / name).read_text(encoding="utf-8"), written,
                             "docs/reference is out of date: run scripts/reference")


if __name__ == "__main__":
    unittest.main()
