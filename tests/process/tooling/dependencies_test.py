"""Tests scripts/install-dependencies on other systems, which are simulated with fake programs in PATH and headers in
CPATH."""
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "scripts/install-dependencies"
ARCHIVE = "oklog-VERSION-linux-ARCH.tar.gz"


class Elsewhere(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        for name in ("bash", "dirname", "mkdir", "grep", "sed", "sort"):
            (self.folder / name).symlink_to(str(shutil.which(name)))
        for name in ("ar", "g++", "cmake", "ninja", "pkg-config", "node", "npm"):
            self.prints(name, "version 26.1.0")
        self.prints("id", "1000")
        (self.folder / "boost").mkdir()

    def prints(self, program: str, words: str = "") -> None:
        (self.folder / program).write_text(f"#!/bin/sh\nprintf '%s\\n' {words}\n", encoding="ascii")
        (self.folder / program).chmod(0o755)

    def has_boost(self, version: str) -> None:
        (self.folder / "boost/version.hpp").write_text(f'#define BOOST_LIB_VERSION "{version}"\n', encoding="ascii")

    def apt_has(self, packages: str) -> None:
        self.prints("apt-get")
        self.prints("apt-cache", "ccache mold libboost-dev " + packages)

    def check(self, code: int, *said: str) -> None:
        env = dict.fromkeys(("PATH", "CPATH", "LOGS"), str(self.folder))
        done = subprocess.run([SCRIPT, "build"], env=env, capture_output=True, text=True, check=False, timeout=60)
        self.assertEqual((done.returncode, done.stderr), (code, ""), done.stdout)
        for words in said:
            self.assertIn(words, done.stdout)

    def test_apt_is_not_required_if_all_dependencies_are_installed(self) -> None:
        self.has_boost("1_88")
        self.check(0)

    def test_without_apt_the_script_lists_missing_packages_and_suggests_the_tarball(self) -> None:
        self.has_boost("1_75")
        (self.folder / "ninja").unlink()
        self.check(1, "ninja-build", "1.81 or newer", ARCHIVE)

    def test_a_tool_that_is_too_old_is_reported(self) -> None:
        self.prints("cmake", "cmake version 3.9.1")
        self.check(1, "cmake 4.4 or newer (found 3.9.1)", "scripts/install-toolchain", ARCHIVE)

    def test_a_missing_compiler_is_reported_instead_of_installing_an_old_one(self) -> None:
        self.has_boost("1_88")
        self.apt_has("g++")
        (self.folder / "g++").unlink()
        self.check(1, "g++ 16 or newer (not found)", "scripts/install-toolchain")

    def test_the_script_chooses_a_boost_version_that_apt_offers(self) -> None:
        self.has_boost("1_74")
        self.apt_has("libboost1.88-dev libboost1.74-dev libboost1.83-dev")
        self.check(1, "--no-install-recommends ccache mold libboost1.83-dev\n")

    def test_the_tarball_is_suggested_if_apt_has_no_recent_boost(self) -> None:
        self.has_boost("1_74")
        self.apt_has("libboost1.74-dev")
        self.check(1, "1.81 or newer", ARCHIVE)


if __name__ == "__main__":
    unittest.main()
