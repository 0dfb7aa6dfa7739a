"""Installs Keycloak, and runs it on a free loopback port with a database in memory."""
import http.client
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
from typing import Any

import java_programs
import oklog
import programs

VERSION = "26.7.3"
START_SECONDS_MAX = 600
JAVA_OPTIONS = " ".join((*java_programs.JVM, "-Xmx768m"))


def install() -> pathlib.Path:
    def unpack(directory: pathlib.Path) -> None:
        directory.mkdir()
        programs.run("env", "-C", str(directory), "mvn", "-B", "-q", f"-Dmaven.repo.local={programs.CACHE / 'maven'}",
                     "org.apache.maven.plugins:maven-dependency-plugin:3.6.1:copy",
                     f"-Dartifact=org.keycloak:keycloak-quarkus-dist:{VERSION}:tar.gz", f"-DoutputDirectory={directory}")
        archive = directory / f"keycloak-quarkus-dist-{VERSION}.tar.gz"
        programs.run("tar", "-xzf", str(archive), "-C", str(directory), "--strip-components=1")
        archive.unlink()
        programs.run("env", f"JAVA_OPTS={JAVA_OPTIONS}", str(directory / "bin/kc.sh"), "build", "--db=dev-mem")

    return programs.cached(f"keycloak-{VERSION}", unpack)


class Server:
    """Starts Keycloak, whose admin API is then available through admin(). close() stops it."""

    def __init__(self) -> None:
        home = install()
        self.where = pathlib.Path(tempfile.mkdtemp(prefix="oklog-keycloak."))
        self.address = oklog.free_address()
        self.url = "http://" + self.address
        env = {**os.environ, "JAVA_OPTS": JAVA_OPTIONS, "KC_BOOTSTRAP_ADMIN_USERNAME": "admin",
               "KC_BOOTSTRAP_ADMIN_PASSWORD": "admin"}
        with open(self.where / "output", "ab") as log:
            # With a local cache, Keycloak opens no ports for clustering.
            self.process = subprocess.Popen(
                [str(home / "bin/kc.sh"), "start", "--optimized", "--cache=local", "--http-enabled=true", "--http-host=127.0.0.1",
                 f"--http-port={oklog.place(self.address)[1]}", f"--hostname={self.url}"],
                env=env, cwd=self.where, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)

    def wait_until_ready(self) -> None:
        oklog.until(self.ready, "Keycloak to start", START_SECONDS_MAX)

    def ready(self) -> bool:
        if self.process.poll() is not None:
            raise AssertionError("Keycloak has exited:\n" + (self.where / "output").read_text(errors="replace")[-4000:])
        try:
            return bool(self.admin_token())
        except OSError:
            return False

    def close(self) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()
        shutil.rmtree(self.where, ignore_errors=True)

    def request(self, method: str, target: str, body: str | None, headers: dict[str, str]) -> tuple[int, bytes]:
        connection = http.client.HTTPConnection(*oklog.place(self.address), timeout=oklog.PATIENCE)
        try:
            connection.request(method, target, body, headers)
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def admin_token(self) -> str:
        form = "grant_type=password&client_id=admin-cli&username=admin&password=admin"
        status, body = self.request("POST", "/realms/master/protocol/openid-connect/token", form,
                                    {"Content-Type": "application/x-www-form-urlencoded"})
        return str(json.loads(body)["access_token"]) if status == 200 else ""

    def admin(self, method: str, target: str, document: Any = None) -> Any:
        """Returns the decoded response to a request under /admin/realms, which must succeed."""
        status, body = self.request(method, "/admin/realms" + target, None if document is None else json.dumps(document),
                                    {"Authorization": "Bearer " + self.admin_token(), "Content-Type": "application/json"})
        if status >= 300:
            raise AssertionError(f"{method} {target} returned {status}: {body!r}")
        return json.loads(body or "null")
