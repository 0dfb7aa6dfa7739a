"""Installs the real programs that this tier tests against, and keeps them in a cache between runs."""
import fcntl
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from typing import Callable

TOP = pathlib.Path(__file__).resolve().parent.parent.parent
CACHE = pathlib.Path(os.environ.get("OKLOG_REAL_CACHE") or TOP / "build/real")
INSTALL_SECONDS_MAX = 1200


def run(*command: str) -> None:
    """Runs one step of an installation, and shows its output only if it fails."""
    if shutil.which(command[0]) is None:
        sys.exit(f"The real tier needs {command[0]} to install its programs. See tests/real/README.md.")
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=INSTALL_SECONDS_MAX)
    if done.returncode != 0:
        sys.exit(f"{done.stdout}\nThis command failed: {' '.join(command)}")


def cached(name: str, install: Callable[[pathlib.Path], None]) -> pathlib.Path:
    """Returns a program's directory, and calls `install` to create it if necessary. `name` must include the version."""
    CACHE.mkdir(parents=True, exist_ok=True)
    directory, marker = CACHE / name, CACHE / f"{name}.installed"
    with open(CACHE / f"{name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not marker.exists() or not directory.exists():
            print(f"Installing {name} into {CACHE}", file=sys.stderr, flush=True)
            began = time.monotonic()
            marker.unlink(missing_ok=True)
            shutil.rmtree(directory, ignore_errors=True)
            install(directory)
            marker.touch()
            print(f"Installed {name} in {time.monotonic() - began:.0f} s", file=sys.stderr, flush=True)
    return directory


def from_conda_forge(name: str, version: str) -> pathlib.Path:
    """Returns the prefix of an environment that contains this package."""
    return cached(f"{name}-{version}", lambda directory: run(
        "micromamba", "create", "-y", "-p", str(directory), "-c", "conda-forge", f"{name}={version}"))


def from_debian(name: str, *packages: str) -> pathlib.Path:
    """Unpacks Debian's packages, and the dependencies that this machine lacks, and returns their root directory.

    Installing them instead would create users and enable services, such as an SSH server."""
    def unpack(directory: pathlib.Path) -> None:
        plan = subprocess.check_output(["apt-get", "install", "--simulate", "--no-install-recommends", *packages], text=True)
        needed = {line.split()[1] for line in plan.splitlines() if line.startswith("Inst ")}
        with tempfile.TemporaryDirectory() as downloads:
            run("env", "-C", downloads, "apt-get", "download", *sorted(needed.union(packages)))
            for package in pathlib.Path(downloads).glob("*.deb"):
                run("dpkg", "-x", str(package), str(directory))
    return cached(name, unpack)
