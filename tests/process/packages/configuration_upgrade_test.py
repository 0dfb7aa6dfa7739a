"""Tests the packaged configuration files, and what dpkg does to them when it installs, upgrades and purges the package.

The packages contain a placeholder instead of oklog, so they are quick to build. dpkg runs on an in-memory copy of this system."""
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import oklog

TOP = pathlib.Path(__file__).resolve().parents[3]
PARTS = TOP / "scripts/package.d"
TARGETS = {"oklog.default": "/etc/default/oklog", "oklog.yaml": "/etc/oklog/oklog.yaml", "agent.yaml": "/etc/oklog/agent.yaml"}
# Runs the commands in $2 on a copy of this system, where the directory $1 is available as /mnt.
ON_A_COPY = """
    cd "$1"
    mount -t tmpfs none copy
    mkdir copy/changes copy/work copy/root
    mount -t overlay -o "lowerdir=/,upperdir=$1/copy/changes,workdir=$1/copy/work" none copy/root
    mount --bind /dev copy/root/dev
    mount --bind "$1" copy/root/mnt
    mount -t tmpfs none copy/root/run
    exec chroot copy/root env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin bash -exc "$2"
"""
# Standard input is empty, so dpkg fails if it prompts. --refuse overrides any setting of this machine that suppresses prompts.
# Reducing the database to base-files, which owns links such as /lib, makes dpkg fast and hides an installed oklog.
PREAMBLE = f"""
    rm -rf /etc/oklog /etc/default/oklog /var/lib/dpkg/triggers/{{File,Unincorp}}
    dpkg-query -s base-files >/run/status
    cp /run/status /var/lib/dpkg/status
    dpkg() {{ command dpkg --force-depends --force-unsafe-io --no-triggers --refuse-confold,confnew,confdef "$@"; }}
    files=({" ".join(TARGETS.values())})
    has_defaults() {{ {" && ".join(f"cmp /usr/share/oklog/{name} {target}" for name, target in TARGETS.items())}; }}
"""


def released_file(commit: str, name: str) -> bytes | None:
    """Returns a file from scripts/package.d in a release, or None if that release did not have it."""
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=TOP, capture_output=True).returncode != 0:
        raise unittest.SkipTest(f"this clone does not have commit {commit}")
    shown = subprocess.run(["git", "show", f"{commit}:scripts/package.d/{name}"], cwd=TOP, capture_output=True)
    return shown.stdout if shown.returncode == 0 else None


class Defaults(oklog.Case):
    def test_the_examples_in_the_agent_file_are_valid_when_their_hash_signs_are_removed(self) -> None:
        text = (PARTS / "agent.yaml").read_text()
        enabled, examples = re.subn(r"^( *)#(?=[\w-])", r"\1", text, flags=re.M)
        self.assertGreater(examples, 3)
        for variant, inputs in ((text, 1), (enabled, 2)):
            done = oklog.run("forward", "-config", self.private_file("agent.yaml", variant), "-config.check")
            self.assertIn(f"is valid: {inputs} input", done.stdout.decode(), done.stderr)

    def test_postinst_recognises_the_defaults_of_every_release(self) -> None:
        commits = re.findall(r"^\| [\d.]+ \| `([0-9a-f]{7,40})` \|", (TOP / "docs/dev/developing.md").read_text(), re.M)
        self.assertGreaterEqual(len(commits), 6)
        for name, target in TARGETS.items():
            listed = re.findall(rf"install_configuration {name} {target} (.*)", (PARTS / "postinst").read_text())[0].split()
            for commit in commits:
                if (text := released_file(commit, name)) not in (None, (PARTS / name).read_bytes()):
                    self.assertIn(hashlib.sha256(text).hexdigest(), listed, f"add the checksum of {name} in {commit} to postinst")


class Upgrade(unittest.TestCase):
    where: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        if os.geteuid() != 0 or not all(map(shutil.which, ("dpkg-deb", "dpkg-shlibdeps", "adduser", "deb-systemd-helper"))):
            raise unittest.SkipTest("needs root and Debian's packaging tools")
        cls.where = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="oklog-upgrade-test.")))
        (cls.where / "copy").mkdir()
        if cls.run_on_a_copy("true").returncode != 0:
            raise unittest.SkipTest("needs namespaces and overlays")
        tree = cls.where / "tree"
        for directory in ("bin", "share/zsh/site-functions", "share/doc/oklog"):
            (tree / directory).mkdir(parents=True)
        shutil.copy("/bin/true", tree / "bin/oklog")
        subprocess.run([PARTS / "deb", cls.where / "new.deb", "9.8.7", tree], check=True, stdout=subprocess.DEVNULL,
                       env={**os.environ, "LOGS": str(cls.where), "SOURCE_DATE_EPOCH": "1"})
        cls.build_released_package("18cff1d", "0.1.0")
        cls.build_released_package("2ed61de4", "0.6.0")

    @classmethod
    def build_released_package(cls, commit: str, version: str) -> None:
        root = cls.where / version
        scripts = {name: f"/DEBIAN/{name}" for name in ("postinst", "prerm", "postrm")}
        for name, target in (TARGETS | scripts).items():
            if text := released_file(commit, name):
                path = root / target.lstrip("/")
                path.parent.mkdir(mode=0o755, parents=True, exist_ok=True)
                path.write_bytes(text)
                path.chmod(0o755 if name in scripts else 0o644)
        (root / "DEBIAN/conffiles").write_text("".join(f"{path}\n" for path in TARGETS.values() if (root / path[1:]).exists()))
        control = subprocess.check_output(["dpkg-deb", "-f", cls.where / "new.deb"], text=True)
        (root / "DEBIAN/control").write_text(control.replace("Version: 9.8.7", f"Version: {version}"))
        subprocess.check_output(["dpkg-deb", "-Znone", "--build", root, cls.where / f"{version}.deb"])

    @classmethod
    def run_on_a_copy(cls, commands: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["unshare", "--mount", "--net", "sh", "-ec", ON_A_COPY, "sh", cls.where, commands],
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)

    def check(self, commands: str) -> None:
        done = self.run_on_a_copy(PREAMBLE + commands)
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_installing_creates_the_files_and_only_purging_deletes_them(self) -> None:
        self.check("""
            dpkg -i /mnt/new.deb
            has_defaults
            dpkg -r oklog
            ls "${files[@]}"
            dpkg -P oklog
            test ! -e /etc/oklog -a ! -e /etc/default/oklog""")

    def test_edited_files_survive_upgrades_reinstallation_and_a_downgrade_without_a_prompt(self) -> None:
        self.check("""
            dpkg -i /mnt/0.6.0.deb
            echo '# edited' | tee -a "${files[@]}"
            edited=$(sha256sum "${files[@]}")
            for action in '-i /mnt/new.deb' '-r oklog' '-i /mnt/new.deb' '-i /mnt/0.6.0.deb' '-i /mnt/new.deb'; do
              dpkg $action
              sha256sum -c <<<"$edited"
            done
            dpkg -P oklog
            test ! -e /etc/oklog -a ! -e /etc/default/oklog""")

    def test_unedited_files_are_updated_and_keep_their_owner_and_mode(self) -> None:
        self.check("""
            dpkg -i /mnt/0.6.0.deb
            chown root:oklog /etc/oklog/oklog.yaml
            chmod 640 /etc/oklog/oklog.yaml
            dpkg -i /mnt/new.deb
            has_defaults
            test "$(stat -c '%G %a' /etc/oklog/oklog.yaml)" = 'oklog 640'
            test "$(ls /etc/oklog | xargs)" = 'agent.yaml oklog.yaml'
            dpkg -i /mnt/0.6.0.deb""")

    def test_an_upgrade_keeps_deletions_and_symbolic_links(self) -> None:
        self.check("""
            dpkg -i /mnt/0.6.0.deb
            rm /etc/default/oklog
            mv /etc/oklog/oklog.yaml /etc/oklog/shared.yaml
            ln -s shared.yaml /etc/oklog/oklog.yaml
            dpkg -i /mnt/new.deb
            test ! -e /etc/default/oklog -a -L /etc/oklog/oklog.yaml""")

    def test_an_upgrade_from_the_first_package_adds_the_yaml_files(self) -> None:
        self.check("""
            dpkg -i /mnt/0.1.0.deb
            test ! -e /etc/oklog
            dpkg -i /mnt/new.deb
            has_defaults""")


if __name__ == "__main__":
    unittest.main()
