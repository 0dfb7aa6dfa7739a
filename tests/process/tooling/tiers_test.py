"""Tests scripts/test and .ci/run by copying them into a tiny project that has one test in each tier."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

TOP = pathlib.Path(__file__).resolve().parents[3]
COPIED = (".ci/run", "CMakePresets.json", "cmake/tiers.cmake", "scripts/test", "scripts/lib/before_deadline",
          "scripts/lib/steps.sh", "scripts/lib/summarize_tests.py", "scripts/lib/trees.sh")
PROJECT = """
cmake_minimum_required(VERSION 4.4)
project(tiny LANGUAGES NONE)
include(cmake/tiers.cmake)
enable_testing()
add_custom_target(oklog)
add_test(NAME plain COMMAND ${CMAKE_SOURCE_DIR}/record plain)
foreach(tier real long full lint)
  oklog_add_test(of_${tier} TIER ${tier} COMMAND ${CMAKE_SOURCE_DIR}/record ${tier})
endforeach()
"""
RECORD = """#!/bin/sh
cd "$(dirname "$0")"
echo "$1" >>ran
if [ -e "break_$1" ]; then echo "the $1 test broke"; exit 1; fi
"""


class Tiers(unittest.TestCase):
    def setUp(self):
        self.top = pathlib.Path(tempfile.mkdtemp(prefix="oklog-test."))
        self.addCleanup(shutil.rmtree, self.top)
        for name in COPIED:
            self.write(name, (TOP / name).read_text())
        self.write("CMakeLists.txt", PROJECT)
        self.write("record", RECORD)
        self.write("scripts/install-dependencies", '#!/bin/sh\nprintf "%s\\n" "$@" >>installed\n')
        self.write("tests/real/install.py", 'print("programs", file=open("installed", "a"))\n')
        self.write("scripts/package.d/debian.sh", "on_debian_12() { false; }\n")

    def write(self, name, text):
        file = self.top / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        file.chmod(0o755)

    def words_in(self, name):
        file = self.top / name
        return file.read_text().split() if file.exists() else []

    def check(self, command, succeeds, last_line, **variables):
        for name in ("ran", "installed"):
            (self.top / name).unlink(missing_ok=True)
        env = {name: value for name, value in os.environ.items() if not name.startswith(("OKLOG_", "CTEST_", "LOGS"))}
        done = subprocess.run(command.split(), cwd=self.top, env=env | variables, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=300, check=False)
        self.assertEqual((done.returncode == 0, done.stdout.splitlines()[-1]), (succeeds, last_line), done.stdout)
        return done.stdout

    def test_a_test_with_no_tier_label_runs_in_the_quick_suite(self):
        self.check("scripts/test", True, "1 passed, 0 failed, 0 skipped")
        self.assertEqual((self.words_in("ran"), self.words_in("installed")), (["plain"], ["test"]))

    def test_the_full_suite_runs_everything_except_the_long_and_real_tiers(self):
        self.check("scripts/test --full", True, "3 passed, 0 failed, 0 skipped")
        self.assertCountEqual(self.words_in("ran"), ["plain", "lint", "full"])
        self.assertEqual(self.words_in("installed"), ["test", "lint", "full"])

    def test_the_all_flag_runs_every_tier_in_all_three_build_trees(self):
        self.check("scripts/test --all", True, "15 passed, 0 failed, 0 skipped")

    def test_the_real_tier_installs_its_programs_and_runs_only_its_own_tests(self):
        self.check("scripts/test --only real", True, "1 passed, 0 failed, 0 skipped")
        self.assertEqual((self.words_in("ran"), self.words_in("installed")), (["real"], ["test", "real", "programs"]))

    def test_a_filter_that_matches_no_tests_fails_and_suggests_the_other_test_suites(self):
        output = self.check("scripts/test -R of_full", False, "0 passed, 1 failed, 0 skipped")
        self.assertIn("use scripts/test --full", output)

    def test_an_unknown_tier_is_refused(self):
        self.check("scripts/test --only slow", False, "scripts/test: --only needs a tier: quick, lint, full or real.")
        self.write("CMakeLists.txt", PROJECT + "oklog_add_test(typo TIER ful COMMAND true)\n")
        self.assertIn("The tier of the test typo", self.check(".ci/run", False, "0 passed, 1 failed, 0 skipped"))

    def test_a_mistyped_option_is_refused_instead_of_running_the_quick_suite(self):
        for option in ("--ful", "--only=lint", "-r"):
            self.check("scripts/test " + option, False,
                       f"scripts/test: neither this script nor ctest has the option {option}. See scripts/test --help.")
        self.check("scripts/test lint", False, 'scripts/test: "lint" is not an option. See scripts/test --help.')
        self.check("scripts/test -j1 -V -R plain --repeat until-fail:2", True, "1 passed, 0 failed, 0 skipped")

    def test_ci_runs_the_tiers_in_order(self):
        self.check(".ci/run", True, "3 passed, 0 failed, 0 skipped")
        self.assertEqual(self.words_in("ran"), ["plain", "lint", "full"])

    def test_when_its_time_limit_has_passed_ci_skips_only_the_full_test_tier_and_lists_the_skipped_tests(self):
        output = self.check(".ci/run", True, "2 passed, 0 failed, 1 skipped", OKLOG_CI_MINUTES="0")
        self.assertEqual(self.words_in("ran"), ["plain", "lint"])
        self.assertIn("Skipped:\n  of_full\n", output.partition("Summary of all tiers")[2])

    def test_a_failure_in_any_test_tier_fails_ci_and_is_listed_again_in_the_final_summary(self):
        for name in ("plain", "lint", "full"):
            self.write("break_" + name, "")
            output = self.check(".ci/run", False, "2 passed, 1 failed, 0 skipped")
            self.assertIn(f"the {name} test broke", output.partition("Summary of all tiers")[2])
            (self.top / ("break_" + name)).unlink()

    def test_a_test_whose_executable_is_missing_counts_as_failed_rather_than_skipped(self):
        (self.top / "record").unlink()
        self.check("scripts/test --full", False, "0 passed, 3 failed, 0 skipped")


if __name__ == "__main__":
    unittest.main()
