"""The tests that scripts/check chooses for a changed file."""
import pathlib
import subprocess
import sys
import unittest

TOP = pathlib.Path(__file__).resolve().parent.parent.parent


def chosen(*changed):
    done = subprocess.run([sys.executable, TOP / "scripts/lib/affected_tests.py"], input="\n".join(changed), text=True,
                          capture_output=True, check=True)
    return done.stdout.splitlines()


class Choice(unittest.TestCase):
    def test_a_module_has_all_its_tests_run(self):
        for file in ("src/store/write/compact.cc", "include/oklog/store/catalogue.h", "tests/store/gone_test.cc"):
            self.assertEqual(chosen(file), ["module store"], file)

    def test_a_feature_has_the_tests_of_its_folder(self):
        tests = chosen("src/features/keep/node/keep_feature.cc")
        self.assertLessEqual({"node keep_test", "node keep_plan_test", "ctest process.release.keep"}, set(tests))
        self.assertNotIn("node gossip_test", tests)

    def test_every_folder_of_the_node_has_some(self):
        for folder in (TOP / "src/node").iterdir():
            if folder.is_dir():
                tests = chosen(*(str(file.relative_to(TOP)) for file in folder.iterdir()))
                self.assertTrue([test for test in tests if test.startswith("node ")], folder.name)

    def test_the_queries_of_a_node_have_those_of_context_and_costs(self):
        tests = chosen("src/node/query/part_round.cc")
        self.assertLessEqual({"node cluster_context_test", "node cluster_labels_test"}, set(tests))

    def test_every_feature_has_one_of_whole_processes(self):
        for folder in (TOP / "src/features").iterdir():
            tests = chosen(f"src/features/{folder.name}/node/{folder.name}_feature.h")
            self.assertTrue([test for test in tests if test.startswith("ctest process.")], folder.name)

    def test_the_logic_of_a_feature_has_its_unit_tests_run(self):
        self.assertIn("module bucket", chosen("src/features/bucket/s3/signer.cc"))
        self.assertEqual(chosen("tests/features/loki/logql/parser_test.cc"), ["module logql"])

    def test_a_moved_file_is_as_old_for_the_linters_as_it_was(self):
        new = subprocess.check_output([TOP / "scripts/lint-new-files", "--list"], text=True).splitlines()
        self.assertIn("src/features/bucket/node/uploader.cc", new)
        for old in ("src/server/node.cc", "src/testing/sim/disk.cc", "cmd/oklog/serve/serve.cc"):
            self.assertTrue((TOP / old).exists(), old)
            self.assertNotIn(old, new)

    def test_a_helper_has_the_tests_that_use_it(self):
        self.assertIn("node case_test", chosen("tests/features/bucket/node/bucket_cluster.h"))  # through erasure_cluster.h
        self.assertIn("ctest process.release.mcp", chosen("tests/process/npm_clients.py"))

    def test_a_page_has_the_test_that_runs_its_commands(self):
        self.assertIn("ctest process.release.access_tour", chosen("docs/access.md"))

    def test_other_files_have_none(self):
        self.assertEqual(chosen("LICENSE", "tests/process/gone_test.py", "tests/node/gone_test.cc"), [])


if __name__ == "__main__":
    unittest.main()
