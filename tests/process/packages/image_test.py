"""Tests the OCI image by unpacking it with skopeo and umoci. The container runs as the image's user, with a read-only
root file system and its own network namespace."""
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import time
import unittest
from typing import Any

import oklog
import released
from formats.released_test import records
from packages.manifests_test import PARTS, read

PROGRAM = os.environ.get("OKLOG_PORTABLE_BIN", "")
VOLUME = "/var/lib/oklog"
RELEASED_OWNER = "100:101"  # The volume's owner in an image built from the Dockerfile of commit 11d3a88d.
COMPOSE = read("compose.yaml")[0]["services"]["oklog"]
MOUNTS = f"""ip link set lo up
mount --bind -o ro "$1" "$1"
mount --bind "$2" "$1{VOLUME}"
mount --rbind /dev "$1/dev"
mount -t proc proc "$1/proc"
shift 2
exec "$@"
"""


def must(*command: Any) -> bytes:
    done = subprocess.run(command, capture_output=True, check=False, timeout=300)
    if done.returncode != 0:
        raise AssertionError(f"{command} ended with {done.returncode}:\n{(done.stdout + done.stderr).decode()}")
    return done.stdout


class Container(oklog.Node):
    def __init__(self, where: str, bundle: pathlib.Path, args: list[str]) -> None:
        super().__init__(where)
        self.root = str(bundle / "rootfs")
        spec = json.loads((bundle / "config.json").read_bytes())["process"]
        self.args = spec["args"][:1] + (args or spec["args"][1:])
        self.clean = ["env", "-i", *spec["env"]]
        self.user = ["--setuid", str(spec["user"]["uid"]), "--setgid", str(spec["user"]["gid"])]
        self.enter = [*self.clean, "unshare", "--root", self.root, "--wd", spec["cwd"], *self.user]

    def command(self) -> list[str]:
        mount = ["sh", "-ec", MOUNTS, "sh", self.root, self.where + "/volume"]
        return ["unshare", "--net", "--mount", *mount, *self.enter, *self.args]

    def start(self) -> "Container":
        self.spawn()
        oklog.until(self.log, "the container to start")
        oklog.until(lambda: not self.alive() or self.succeeds(*COMPOSE["healthcheck"]["test"][1:]), "the health check")
        assert self.alive(), self.log()
        return self

    def inside(self, *command: str) -> list[str]:
        join = ["nsenter", "--target", str(self.process.pid), "--net", "--mount", "--root", "--wd"]
        return [*self.clean, *join, *self.user, *command]

    def succeeds(self, *command: str) -> bool:
        return subprocess.run(self.inside(*command), capture_output=True, check=False, timeout=oklog.PATIENCE).returncode == 0

    def shell(self, line: str) -> bytes:
        return must(*self.inside("sh", "-ec", line))


@unittest.skipUnless(PROGRAM, "the portable program is only built on Debian 12")
@unittest.skipUnless(subprocess.run(["unshare", "--net", "--mount", "true"], check=False).returncode == 0, "namespaces need root")
class Image(oklog.Case):
    folder: pathlib.Path
    file: pathlib.Path
    bundle: pathlib.Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = pathlib.Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        cls.file = cls.folder / "image.tar"
        native = must("dpkg", "--print-architecture").decode().strip()
        for arch in ("amd64", "arm64"):
            must("install", "-D", PROGRAM if arch == native else "/dev/null", cls.folder / arch / "bin/oklog")
            for name in ("copyright", "licenses/re2"):
                must("install", "-D", PARTS / "copyright", cls.folder / arch / "share/doc/oklog" / name)
        try:
            must(PARTS / "image", "--cached", cls.file, "1.2.3+4", f"amd64={cls.folder}/amd64", f"arm64={cls.folder}/arm64")
        except AssertionError as why:
            if "Failed to fetch" in str(why):
                raise unittest.SkipTest("Debian's packages cannot be downloaded now") from why
            raise
        cls.bundle = cls.unpack(native)

    @classmethod
    def unpack(cls, arch: str) -> pathlib.Path:
        bundle = cls.folder / f"bundle-{arch}"
        if not bundle.exists():
            must("skopeo", "--override-arch", arch, "copy", f"oci-archive:{cls.file}", f"oci:{cls.folder}/layout:{arch}")
            must("umoci", "unpack", "--image", f"{cls.folder}/layout:{arch}", bundle)
        return bundle

    def container(self, *args: str) -> Container:
        if not os.path.exists(self.where + "/volume"):  # A container engine fills a new volume from the image.
            must("cp", "-a", f"{self.bundle}/rootfs{VOLUME}", self.where + "/volume")
        made = Container(self.where, self.bundle, list(args))
        self.addCleanup(made.kill)
        return made.start()

    def test_the_image_runs_a_node_by_default_and_keeps_lines_in_the_volume(self) -> None:
        node = self.container()
        self.assertEqual(node.shell("id -un; ls"), b"oklog\nagent\ningest\nstore\n")
        node.shell("printf 'tea\\ncoffee\\n' | oklog forward localhost")
        self.assertEqual(node.stop(), 0)
        os.remove(node.log_path)
        self.assertEqual(self.container(*COMPOSE["command"]).shell("oklog query tea"), b"tea\n")

    def test_the_image_can_read_a_data_volume_that_was_written_by_the_previously_released_image(self) -> None:
        data = released.RELEASED / "11d3a88d"
        for part in ("ingest", "store"):
            shutil.copytree(data / part, f"{self.where}/volume/{part}")
        must("chown", "-R", RELEASED_OWNER, self.where + "/volume")
        must("chmod", "-R", "go=", self.where + "/volume")
        node = self.container("ingeststore", *released.KEEP)
        self.assertEqual(records(must(*node.inside("oklog", "query", *released.EVERYTHING))), records(released.answer_of(data)))
        self.assertEqual(node.shell("echo upgraded | oklog forward localhost; oklog query upgraded"), b"upgraded\n")

    def test_the_image_can_run_commands_and_includes_time_zones(self) -> None:
        node = self.container("ingeststore", "-exec", "echo abc | tr a-c x-z")
        oklog.until(lambda: node.succeeds("oklog", "query", "xyz"), "the command's line")
        day = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 86400))
        node.shell(f"echo '{day} 12:00:00 lunch' >old.log; oklog forward -time line -zone Asia/Tokyo old.log")
        self.assertIn(f"{day}T03:00:00", json.loads(node.shell("oklog query -from 3d -o json lunch"))["time"])

    def test_the_image_includes_ca_certificates_and_the_dependencies_of_optional_libraries(self) -> None:
        node = self.container()
        node.shell("openssl verify /usr/share/ca-certificates/mozilla/ISRG_Root_X1.crt")
        for library in ("libsystemd.so.0", "librdkafka.so.1", "librabbitmq.so.4"):
            self.assertEqual(node.shell(f"LD_BIND_NOW=1 LD_PRELOAD={library} oklog version 2>&1 >/dev/null"), b"")

    def test_the_librdkafka_in_the_image_is_new_enough_for_scram(self) -> None:
        package = (self.bundle / "rootfs/var/lib/dpkg/status.d/librdkafka1").read_text(encoding="utf-8")
        must("dpkg", "--compare-versions", package.split("\nVersion: ")[1].split()[0], "ge", "2.6.1")

    def test_the_image_for_each_cpu_architecture_contains_binaries_built_for_that_architecture(self) -> None:
        for arch, elf_machine in (("amd64", 62), ("arm64", 183)):
            root = self.unpack(arch) / "rootfs"
            self.assertEqual((root / "bin/busybox").read_bytes()[18], elf_machine)
            must("cmp", root / "usr/bin/oklog", self.folder / arch / "bin/oklog")
            self.assertTrue((root / "usr/share/doc/oklog/licenses/re2").exists())

    def test_the_image_links_to_the_source_code_of_its_copyleft_packages(self) -> None:
        sources = (self.bundle / "rootfs/usr/share/doc/SOURCES").read_text(encoding="utf-8")
        for name in ("busybox", "glibc", "db5.3"):
            self.assertRegex(sources, rf"(?m)^{name} (\S+) https://snapshot.debian.org/package/{name}/\1/$")

    def test_the_image_is_also_a_valid_docker_archive(self) -> None:
        for tag, arch in (("1.2.3", "amd64"), ("1.2.3-arm64", "arm64")):
            found = json.loads(must("skopeo", "inspect", f"docker-archive:{self.file}:oklog:{tag}"))
            self.assertEqual(found["Architecture"], arch)


if __name__ == "__main__":
    unittest.main()
