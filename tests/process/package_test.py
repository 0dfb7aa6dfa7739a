"""The Debian package of scripts/package: what it holds, needs and leaves alone, and its life on a copy of this system.
(scripts/package.d/try does the same in a bare Debian 12.)
"""
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import textwrap
import unittest

RELEASED = "18cff1d"  # of the first package
TOP = pathlib.Path(__file__).resolve().parent.parent.parent
PORTABLE = os.environ.get("OKLOG_PORTABLE_BIN")
needs_portable = unittest.skipUnless(PORTABLE, "scripts/test --full builds the portable program on Debian 12 only")


def output_of(*command, **more):
    done = subprocess.run([str(c) for c in command], capture_output=True, text=True, **more)
    if done.returncode != 0:
        raise AssertionError(f"{command}: exit {done.returncode}\n{done.stdout}\n{done.stderr}")
    return done.stdout


def make_package(program, where, *options):
    output_of(TOP / "scripts/package", "--binary", program, "--output", where, "--version", "9.8.7", *options,
              env={**os.environ, "LOGS": f"{where}/logs"}, cwd="/")


class Package(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        for tool in ("dpkg-deb", "dpkg-shlibdeps", "strip"):
            if not shutil.which(tool):
                raise unittest.SkipTest(f"{tool} is not installed: there is no package to make")
        cls.where = tempfile.mkdtemp(prefix="oklog-package-test.")
        cls.addClassCleanup(shutil.rmtree, cls.where, ignore_errors=True)
        make_package(PORTABLE or os.environ["OKLOG_BIN"], cls.where)
        cls.package = next(pathlib.Path(cls.where).glob("oklog_9.8.7_*.deb"))
        cls.control = output_of("dpkg-deb", "-f", cls.package)
        cls.files = {}
        for line in output_of("dpkg-deb", "-c", cls.package).splitlines():
            mode, owner, size, _, _, path = line.split(None, 5)
            cls.files[path.removeprefix(".").rstrip("/")] = (mode, owner, int(size))
        cls.unpacked = cls.where + "/unpacked"
        output_of("dpkg-deb", "-R", cls.package, cls.unpacked)

    def text(self, path):
        return pathlib.Path(self.unpacked + path).read_text()

    @needs_portable
    def test_it_needs_no_library_of_one_debian_release(self):
        self.assertIn("Depends: adduser, libc6 (>= 2.28)\n", self.control)

    @needs_portable
    def test_it_names_the_openssl_that_is_linked_in(self):
        linked = re.search(r"OpenSSL [\d.]+", output_of(PORTABLE, "version"))
        self.assertIn(f"\n {linked[0]} ", self.control)

    def test_it_holds_every_page_and_picture_of_the_manual(self):
        wanted = {f"/usr/share/doc/oklog/{path.relative_to(TOP)}" for path in (TOP / "docs").rglob("*")}
        self.assertEqual(wanted - set(self.files), set())

    def test_it_names_the_packages_of_the_libraries_that_an_ordinary_binary_loads(self):
        where = pathlib.Path(self.where, "ordinary")
        make_package(os.environ["OKLOG_BIN"], where)
        needed = output_of("dpkg-deb", "-f", where / self.package.name, "Depends")
        for library in ("libc6", "libstdc++6", "libre2-", "libzstd1", "libspdlog", "libprometheus-cpp-core", "adduser"):
            self.assertIn(library, needed)
        self.assertIn("Version: 9.8.7\n", self.control)

    def test_it_holds_the_binary_the_unit_the_settings_and_the_documents(self):
        self.assertEqual(self.files["/usr/bin/oklog"][0], "-rwxr-xr-x")
        for path in ("/lib/systemd/system/oklog.service", "/usr/share/oklog/oklog.default", "/usr/share/doc/oklog/README.md",
                     "/usr/share/doc/oklog/docs/operating.md", "/usr/share/doc/oklog/copyright",
                     "/usr/share/doc/oklog/oklog-cat.c", "/usr/share/doc/oklog/grafana/datasources/oklog.yaml",
                     "/usr/share/doc/oklog/chart/values.schema.json", "/usr/share/doc/oklog/chart/templates/_parts.tpl",
                     "/usr/share/doc/oklog/grafana/dashboards/oklog.yaml", "/usr/share/doc/oklog/compose.yaml",
                     "/usr/share/doc/oklog/compose.agent.yaml", "/usr/share/doc/oklog/compose.cluster.yaml",
                     "/usr/share/doc/oklog/grafana/dashboards/oklog/cluster.json"):
            self.assertEqual(self.files[path][0], "-rw-r--r--", path)
        self.assertEqual({owner for _, owner, _ in self.files.values()}, {"root/root"})

    def test_the_agent_has_a_unit_a_right_config_and_a_manifest(self):
        unit = self.text("/lib/systemd/system/oklog-agent.service").splitlines()
        for line in ("User=oklog", "StateDirectory=oklog-agent", "ProtectSystem=strict", "NoNewPrivileges=yes",
                     "ExecStart=/usr/bin/oklog forward -config /etc/oklog/agent.yaml"):
            self.assertIn(line, unit)
        manifest = self.text("/usr/share/doc/oklog/oklog-agent.daemonset.yaml")
        inner = textwrap.dedent(re.search(r"  agent.yaml: \|\n((?:    .*\n)+)", manifest).group(1))
        started = next(line.split()[1:] for line in unit if line.startswith("ExecStart="))
        in_pod = re.findall(r'- "?([^"\n]+)', re.search(r"command:\n +- oklog\n((?: +- .*\n)+)", manifest).group(1))
        in_pod = [word.replace("$(NODE)", "here") for word in in_pod] + ["-kubernetes.url=http://127.0.0.1:7"]
        for name, text, command in (("package", self.text("/usr/share/oklog/agent.yaml"), started),
                                    ("manifest", inner, in_pod)):
            config = pathlib.Path(self.where, name + ".yaml")
            config.write_text(text)
            command = [part.replace("/etc/oklog/agent.yaml", str(config)) for part in command]
            checked = output_of(os.environ["OKLOG_BIN"], *command, "-config.check")
            self.assertIn("is valid: 1 input", checked, name)

    def test_it_owns_no_data(self):
        self.assertEqual([p for p in self.files if p.startswith("/var")], [])

    def test_lintian_finds_no_error_and_nothing_to_warn_of(self):
        if not shutil.which("lintian"):
            self.skipTest("lintian is not installed")
        done = subprocess.run(["lintian", "--allow-root", "--fail-on", "error,warning", self.package],
                              capture_output=True, text=True)
        self.assertEqual((done.returncode, done.stdout), (0, ""), done.stderr)

    def test_systemd_understands_the_units(self):
        if not shutil.which("systemd-analyze"):
            self.skipTest("systemd is not installed")
        units = []
        for unit in pathlib.Path(self.unpacked, "lib/systemd/system").iterdir():
            units.append(pathlib.Path(self.where, unit.name))
            units[-1].write_text(unit.read_text().replace("/usr/", self.unpacked + "/usr/"))
        done = subprocess.run(["systemd-analyze", "verify", "--man=no", *units], capture_output=True, text=True)
        self.assertEqual((len(units), done.returncode, done.stdout + done.stderr), (2, 0, ""))

    @staticmethod
    def of_released(name):
        done = subprocess.run(["git", "show", f"{RELEASED}:scripts/package.d/{name}"], cwd=TOP, capture_output=True, text=True)
        if done.returncode != 0:
            raise unittest.SkipTest("the history does not reach back to the first package")
        return done.stdout

    def released_package(self):
        """The first package, but for its program, which takes minutes to build: scripts/package.d/try does that."""
        root = pathlib.Path(self.where, "released")
        for name, path in (("oklog.service", "lib/systemd/system/oklog.service"), ("oklog.default", "etc/default/oklog"),
                           ("postinst", "DEBIAN/postinst"), ("prerm", "DEBIAN/prerm"), ("postrm", "DEBIAN/postrm")):
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(self.of_released(name))
            (root / path).chmod(0o755 if path.startswith("DEBIAN") else 0o644)
        (root / "DEBIAN/conffiles").write_text("/etc/default/oklog\n")
        (root / "DEBIAN/control").write_text(self.control.replace("Version: 9.8.7", "Version: 0.1.0"))
        (root / "usr/bin").mkdir(parents=True)
        shutil.copy(self.unpacked + "/usr/bin/oklog", root / "usr/bin")
        output_of("dpkg-deb", "--root-owner-group", "-Znone", "--build", root, self.where + "/released.deb")
        return self.where + "/released.deb"

    def test_its_life(self):
        copy = ("mount -t tmpfs none /mnt && mkdir /mnt/changed /mnt/work /mnt/all && "
                "mount -t overlay -o lowerdir=/,upperdir=/mnt/changed,workdir=/mnt/work none /mnt/all")
        apart = subprocess.run(["unshare", "--mount", "--net", "--pid", "--fork", "sh", "-c", copy], capture_output=True)
        if os.geteuid() != 0 or apart.returncode != 0:
            self.skipTest("needs root, namespaces and overlays, to install it on a copy of this system")
        said = output_of(TOP / "scripts/package.d/life", self.released_package(), self.package,
                         env={**os.environ, "LOGS": self.where + "/logs"})
        self.assertIn("nothing is left", said)

    def test_the_unit_runs_as_its_own_user_in_a_sandbox_and_listens_on_this_machine_alone(self):
        unit = self.text("/lib/systemd/system/oklog.service").splitlines()
        for line in ("User=oklog", "StateDirectory=oklog", "NoNewPrivileges=yes", "ProtectSystem=strict", "ProtectHome=yes",
                     "PrivateTmp=yes", "PrivateDevices=yes", "MemoryDenyWriteExecute=yes", "SystemCallFilter=@system-service",
                     "UMask=0077", "LimitNOFILE=524288", "Restart=on-failure", "ExecStart=/usr/bin/oklog ingeststore"):
            self.assertIn(line, unit)
        addresses = [line for line in unit if "tcp://" in line]
        # Every port that is open to all by default, but for the one that is opened only where its flag is given.
        help_text = output_of(os.environ["OKLOG_BIN"], "help", "ingeststore", "-all")
        open_to_all = set(re.findall(r"^  -([a-z.-]+) +tcp://:", help_text, re.M)) - {"ingest.bulk"}
        self.assertEqual({line.split("=")[1] for line in addresses},
                         {"OKLOG_" + f.upper().replace(".", "_") for f in open_to_all})
        self.assertEqual(len(addresses), 4)
        for line in addresses:
            self.assertIn("tcp://localhost:", line)
        stop = next(int(line.split("=")[1]) for line in unit if line.startswith("TimeoutStopSec="))
        self.assertGreater(stop, 30, "a drain takes 10 s, and syncing what was received may take as long again")

    def test_every_setting_that_is_named_is_a_flag(self):
        help_text = output_of(os.environ["OKLOG_BIN"], "help", "ingeststore", "-all")
        flags = {"OKLOG_" + re.sub("[.-]", "_", f).upper() for f in re.findall(r"^  -([a-z.-]+)", help_text, re.M)}
        flags.add("OKLOG_INGESTSTORE_CONFIG")  # not that of an agent
        named = set(re.findall(r"\bOKLOG_[A-Z_]+(?==)", self.text("/usr/share/oklog/oklog.default")
                               + self.text("/lib/systemd/system/oklog.service")))
        self.assertGreater(len(named), 5)
        self.assertEqual(named - flags, set())

    def test_what_was_packaged_runs(self):
        self.assertEqual(output_of(self.unpacked + "/usr/bin/oklog", "--version"),
                         output_of(os.environ["OKLOG_BIN"], "--version"))


if __name__ == "__main__":
    unittest.main()
