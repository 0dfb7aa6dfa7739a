"""Checks which tests scripts/check selects for a changed file."""
import pathlib
import subprocess
import sys
import unittest

TOP = pathlib.Path(__file__).resolve().parents[3]


def chosen(*changed):
    done = subprocess.run([sys.executable, TOP / "scripts/lib/affected_tests.py"], input="\n".join(changed), text=True,
                          capture_output=True, check=True)
    return done.stdout.splitlines()


class Choice(unittest.TestCase):
    def test_a_change_in_a_module_selects_all_tests_of_that_module(self):
        for file in ("src/store/write/compact.cc", "include/oklog/store/catalogue.h", "tests/store/gone_test.cc"):
            self.assertEqual(chosen(file), ["module store"], file)

    def test_a_change_in_a_feature_selects_the_tests_of_that_feature(self):
        tests = chosen("src/features/keep/node/keep_feature.cc")
        self.assertLessEqual({"node keep_test", "node keep_plan_test", "ctest process.release.keep"}, set(tests))
        self.assertNotIn("node gossip_test", tests)

    def test_every_folder_in_src_node_selects_at_least_one_node_test(self):
        for folder in (TOP / "src/node").iterdir():
            if folder.is_dir():
                tests = chosen(*(str(file.relative_to(TOP)) for file in folder.iterdir()))
                self.assertTrue([test for test in tests if test.startswith("node ")], folder.name)

    def test_a_change_in_the_query_code_selects_the_context_and_label_tests(self):
        tests = chosen("src/node/query/part_round.cc")
        self.assertLessEqual({"node cluster_context_test", "node cluster_labels_test"}, set(tests))

    def test_every_feature_selects_at_least_one_process_test(self):
        for folder in (TOP / "src/features").iterdir():
            tests = chosen(f"src/features/{folder.name}/node/{folder.name}_feature.h")
            self.assertTrue([test for test in tests if test.startswith("ctest process.")], folder.name)

    def test_a_change_in_the_logic_of_a_feature_selects_its_unit_tests(self):
        self.assertIn("module bucket", chosen("src/features/bucket/s3/signer.cc"))
        self.assertEqual(chosen("tests/features/loki/logql/parser_test.cc"), ["module logql"])

    def test_the_linters_do_not_treat_a_moved_file_as_new(self):
        new = subprocess.check_output([TOP / "scripts/lint-new-files", "--list"], text=True).splitlines()
        self.assertIn("src/features/bucket/node/uploader.cc", new)
        for old in ("src/server/node.cc", "src/testing/sim/disk.cc", "cmd/oklog/serve/serve.cc"):
            self.assertTrue((TOP / old).exists(), old)
            self.assertNotIn(old, new)

    def test_a_change_in_a_test_helper_selects_the_tests_that_use_it(self):
        # case_test includes this header indirectly, through erasure_cluster.h.
        self.assertIn("node case_test", chosen("tests/features/bucket/node/bucket_cluster.h"))
        self.assertIn("ctest process.release.mcp", chosen("tests/process/npm_clients.py"))
        self.assertLessEqual({"ctest process.release.mail", "ctest process.release.company"},
                             set(chosen("tests/process/alerts/alerts_test.py")))

    def test_a_change_in_a_manual_page_selects_the_test_that_runs_its_commands(self):
        self.assertIn("ctest process.release.access_tour", chosen("docs/access.md"))

    def test_unrelated_or_deleted_files_select_no_tests(self):
        self.assertEqual(chosen("LICENSE", "tests/process/gone_test.py", "tests/node/gone_test.cc"), [])


if __name__ == "__main__":
    unittest.main()
