"""Tests the contents of the tarball that scripts/package builds, and what its binary requires from the host.

scripts/package.d/try-archive also tests the tarball on minimal systems and on arm64."""
import os
import pathlib
import re
import shutil
import subprocess
import tarfile
import tempfile
import unittest

from package_test import PORTABLE, TOP, make_package, needs_portable, output_of


@needs_portable
class Archive(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.where = pathlib.Path(tempfile.mkdtemp(prefix="oklog-archive-test."))
        cls.addClassCleanup(shutil.rmtree, cls.where, ignore_errors=True)
        make_package(PORTABLE, cls.where, "--format", "archive")
        cls.archive = next(cls.where.glob("oklog-9.8.7-linux-*.tar.gz"))
        cls.root = cls.where / "root"
        cls.prefix = cls.root / "usr/local"
        cls.prefix.mkdir(parents=True)
        output_of("tar", "-xf", cls.archive, "-C", cls.prefix, "--strip-components=1")
        cls.program = cls.prefix / "bin/oklog"

    def test_the_checksum_matches_the_tarball(self):
        self.assertEqual(output_of("sha256sum", "-c", "SHA256SUMS", cwd=self.where), f"{self.archive.name}: OK\n")

    def test_the_tarball_has_no_directory_entries_and_all_files_belong_to_root(self):
        with tarfile.open(self.archive) as archive:
            self.assertEqual({(entry.isfile(), entry.uid, entry.gid, entry.mode) for entry in archive},
                             {(True, 0, 0, 0o644), (True, 0, 0, 0o755)})

    def test_the_tarball_contains_man_pages_completions_and_config_files(self):
        for path in ("share/man/man1/oklog.1.gz", "share/man/man1/oklog-query.1.gz", "share/bash-completion/completions/oklog",
                     "share/zsh/site-functions/_oklog", "share/fish/vendor_completions.d/oklog.fish", "share/oklog/oklog.yaml",
                     "share/oklog/agent.yaml", "lib/sysusers.d/oklog.conf", "share/doc/oklog/LICENSE"):
            self.assertGreater((self.prefix / path).stat().st_size, 0, path)

    def test_the_systemd_units_refer_only_to_files_in_the_tarball(self):
        for unit in ("oklog.service", "oklog-agent.service"):
            paths = re.findall(r"/(usr/\S+)", (self.prefix / "lib/systemd/system" / unit).read_text())
            self.assertIn("usr/local/bin/oklog", paths)
            self.assertEqual([path for path in paths if not (self.root / path).exists()], [])

    def test_the_licence_of_every_static_library_is_included(self):
        names = re.search(r"foreach\(name (.*)\)", (TOP / "cmd/portable/CMakeLists.txt").read_text()).group(1).split()
        for line in output_of("dpkg-query", "-S", *(f"*/lib{name}.a" for name in names)).splitlines():
            licence = self.prefix / "share/doc/oklog/licenses" / line.split(":")[0].removesuffix("-dev")
            self.assertIn("Copyright", licence.read_text())

    def test_packaging_fails_if_the_binary_requires_a_newer_glibc_than_the_oldest_supported_version(self):
        with self.assertRaisesRegex(AssertionError, r"(?s)needs more than glibc 2\.28.*libssl\.so.*dlopen@GLIBC_2\.34"):
            make_package(os.environ["OKLOG_BIN"], self.where / "refused", "--format", "archive")
        self.assertEqual(list(self.where.glob("refused/oklog*")), [])

    def test_the_binary_exports_no_symbols_of_its_own_to_dynamically_loaded_libraries(self):
        exported = output_of("nm", "--dynamic", "--defined-only", self.program).splitlines()
        self.assertEqual([line for line in exported if "@GLIBC_" not in line], [])

    def test_the_portable_binary_can_catch_exceptions(self):
        config = self.where / "broken.yaml"
        config.write_text("inputs: [")  # Invalid YAML makes yaml-cpp throw an exception.
        done = subprocess.run([self.program, "forward", "-config", config, "-config.check"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 2, done.stderr)
        self.assertIn("broken.yaml", done.stderr)

    def put(self, source, path):
        target = self.root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)

    def test_the_binary_can_search_over_tls_on_a_system_that_has_only_glibc_and_the_red_hat_ca_bundle(self):
        alone = ["unshare", "--map-root-user", "--net", "--pid", "--fork", "--kill-child"]
        if subprocess.run([*alone, "true"], capture_output=True).returncode != 0:
            self.skipTest("needs namespaces")
        for library in re.findall(r"/\S+", output_of("ldd", self.program)):
            self.put(library, library)
        output_of(self.program, "tls", self.root / "certs", "logs.test")
        self.put(self.root / "certs/ca.crt", "/etc/pki/tls/certs/ca-bundle.crt")
        (self.root / "etc/hosts").write_text("127.0.0.1 localhost logs.test\n")
        (self.where / "fips.cnf").write_text("openssl_conf = a\n[a]\nalg_section = b\n[b]\ndefault_properties = fips=yes\n")
        self.put(self.where / "fips.cnf", "/usr/lib/ssl/openssl.cnf")
        job = """ip link set lo up
            oklog() { chroot . /usr/local/bin/oklog "$@"; }
            oklog ingeststore -store.segment-replication-factor 1 -tls.cert certs/logs.test.crt -tls.key certs/logs.test.key &
            echo green tea | oklog forward -ack replicated tls://logs.test
            oklog query -store https://logs.test:7650 tea"""
        found = output_of(*alone, "sh", "-ec", job, cwd=self.root, env={"PATH": "/usr/sbin:/usr/bin"}, timeout=60)
        self.assertEqual(found, "green tea\n")


if __name__ == "__main__":
    unittest.main()
