"""Tests scripts/release, and runs the release workflow's commands with substitutes for scripts/package and gh."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

TOP = pathlib.Path(__file__).resolve().parents[3]
VERSION = re.findall(r"^project\(oklog VERSION (\S+)", (TOP / "CMakeLists.txt").read_text(), re.M)[0]
TAG = f"v{VERSION}"
WORKFLOW = (TOP / ".github/workflows/release.yml").read_text()
ASSETS = ["SHA256SUMS", f"oklog-{VERSION}-image.tar", f"oklog-{VERSION}-linux-amd64.tar.gz",
          f"oklog-{VERSION}-linux-arm64.tar.gz", f"oklog_{VERSION}_amd64.deb", f"oklog_{VERSION}_arm64.deb"]
# Writes files with the same names and layout as scripts/package does on amd64.
PACKAGE = """#!/bin/bash -e
[ "$1 $3" = '--version --output' ]
mkdir -p "$4/cross"
cd "$4"
files=("cross/oklog_$2_arm64.deb" "oklog-$2"-{image.tar,linux-{amd64,arm64}.tar.gz} "oklog_$2_amd64.deb")
for file in "${files[@]}"; do echo "$file" >"$file"; done
sha256sum "${files[@]}" >SHA256SUMS
"""
# Saves its arguments in gh.json, and the files that they name in uploaded/.
GH = """#!/usr/bin/env python3
import json, os, shutil, sys
if sys.argv[1:3] == ["release", "view"]:
    sys.exit(0 if "RELEASE_EXISTS" in os.environ else 1)
os.mkdir("uploaded")
with open("gh.json", "w") as log:
    json.dump([os.path.basename(shutil.copy(word, "uploaded")) if os.path.isabs(word) else word for word in sys.argv[1:]], log)
"""


class ReleaseScript(unittest.TestCase):
    def setUp(self) -> None:
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="oklog-release-test.")))
        shutil.copytree(TOP / "scripts/package.d", self.root / "scripts/package.d")
        for name in ("CMakeLists.txt", "CHANGELOG.md", "scripts/release", "scripts/manifests"):
            shutil.copy(TOP / name, self.root / name)
        for name, text in (("scripts/install-toolchain", "#!/bin/sh\n"), ("scripts/package", PACKAGE), ("gh", GH)):
            (self.root / name).write_text(text)
            (self.root / name).chmod(0o755)
        self.env = {"PATH": f"{self.root}:{os.environ['PATH']}", "GITHUB_REF_NAME": TAG,
                    "GITHUB_SERVER_URL": "https://git.example", "GITHUB_REPOSITORY": "team/oklog"}

    def shell(self, commands: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["bash", "-ec", commands], cwd=self.root, env=self.env, capture_output=True, text=True, timeout=60)

    def assert_fails(self, commands: str, message: str, code: int = 1) -> None:
        done = self.shell(commands)
        self.assertEqual(done.returncode, code, done.stderr)
        self.assertIn(message, done.stderr)
        self.assertFalse((self.root / "gh.json").exists(), "nothing may be uploaded")

    def run_workflow(self) -> list[str]:
        """Returns the arguments with which gh uploaded the files."""
        done = self.shell("\n".join(re.findall(r"^ +run: (scripts/.*)", WORKFLOW, re.M)))
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads((self.root / "gh.json").read_text())

    def test_the_workflow_creates_a_release_whose_checksums_match_its_downloads(self) -> None:
        self.assertEqual(self.run_workflow(), ["release", "create", TAG, "--verify-tag", "--title", f"oklog {VERSION}",
                                               "--notes-file", "notes.md", *ASSETS])
        verified = self.shell("cd uploaded; sha256sum -c SHA256SUMS")
        self.assertEqual((verified.returncode, verified.stdout.count(": OK")), (0, 5), verified.stderr)
        self.assertEqual((self.root / "uploaded/notes.md").read_text(), self.shell(f"scripts/release notes {TAG}").stdout)

    def test_the_workflow_adds_the_files_to_an_existing_release_without_replacing_any(self) -> None:
        self.env["RELEASE_EXISTS"] = "1"
        self.assertEqual(self.run_workflow(), ["release", "upload", TAG, *ASSETS])

    def test_the_job_that_builds_has_no_permission_to_write(self) -> None:
        build_job, publish_job = WORKFLOW.split("\n  publish:\n")
        self.assertIn("\npermissions: {}\n", build_job)
        self.assertNotRegex(build_job, r": write|github\.token|secrets\.")
        self.assertNotIn("scripts/package", publish_job)
        self.assertEqual(re.findall(r"(\S+): write", publish_job), ["contents"])

    def test_check_names_each_file_that_has_another_version(self) -> None:
        for name, prefix in (("CMakeLists.txt", "oklog VERSION "), ("CHANGELOG.md", "## "),
                             ("scripts/package.d/chart/Chart.yaml", "version: "),
                             ("scripts/package.d/chart/Chart.yaml", "appVersion: "),
                             ("scripts/package.d/compose.agent.yaml", "oklog:"),
                             ("scripts/package.d/compose.cluster.yaml", "oklog:"),
                             ("scripts/package.d/compose.yaml", "oklog:"), ("scripts/package.d/changelog", "oklog (")):
            with self.subTest(name=name, prefix=prefix):
                text = (TOP / name).read_text()
                (self.root / name).write_text(text.replace(prefix + VERSION, prefix + VERSION + "1"))
                self.assert_fails(f"scripts/release check {TAG}", f'{name} has the version "{VERSION}1"')
                shutil.copy(TOP / name, self.root / name)

    def test_check_rejects_outdated_manifests(self) -> None:
        self.assert_fails(f"echo '#' >>scripts/package.d/chart/values.yaml; scripts/release check {TAG}", "run scripts/manifests")

    def test_check_rejects_notes_that_are_empty_or_too_long(self) -> None:
        for notes, message in (("", "has no notes"), ("x" * 125001, "exceed GitHub's limit")):
            (self.root / "CHANGELOG.md").write_text(f"## {VERSION}\n\n{notes}\n\n## 0.0.1\n\nOlder notes.\n")
            self.assert_fails(f"scripts/release check {TAG}", message)

    def test_invalid_arguments_are_refused(self) -> None:
        for arguments in ("", f"check {VERSION}", f"check {TAG}-rc1", f"check {TAG} more", f"publish {TAG}", f"tag {TAG}"):
            self.assert_fails(f"scripts/release {arguments}", "See scripts/release --help", code=2)

    def test_the_notes_are_one_section_with_unwrapped_paragraphs_and_absolute_links(self) -> None:
        unchanged = "### Heading\n| a | b |\n| c | d |\n\n```sh\none\ntwo\n```\n[Other](https://other.example/a)\n\n"
        (self.root / "CHANGELOG.md").write_text(
            "# Changelog\n\n## 1.2.30\n\nNewer.\n\n## 1.2.3\n\nSee [a](docs/a.md#b)\nand [c](#c).\n\n"
            f"{unchanged}* First\n  item.\n  * Nested.\n1. Second\n   item.\n\n## 1.2.2\n\nOlder.\n")
        files = "https://git.example/team/oklog/blob/v1.2.3"
        self.assertEqual(self.shell("scripts/release notes v1.2.3").stdout,
                         f"See [a]({files}/docs/a.md#b) and [c]({files}/CHANGELOG.md#c).\n\n"
                         f"{unchanged}* First item.\n  * Nested.\n1. Second item.\n")

    def test_nothing_is_published_if_a_package_is_damaged_missing_or_unexpected(self) -> None:
        for damage, message in ((f"echo x >>out/cross/oklog_{VERSION}_arm64.deb", "does not match its checksum"),
                                (f"rm out/oklog-{VERSION}-image.tar", f"oklog-{VERSION}-image.tar"),
                                ("sed -i /arm64/d out/SHA256SUMS", "must list"),
                                ("rm out/SHA256SUMS", "does not exist"),
                                (f"scripts/package --version {VERSION}+1 --output out", "must list")):
            with self.subTest(damage=damage):
                build = f"scripts/package --version {VERSION} --output out"
                self.assert_fails(f"{build}; {damage}; scripts/release publish {TAG} out", message)


if __name__ == "__main__":
    unittest.main()
