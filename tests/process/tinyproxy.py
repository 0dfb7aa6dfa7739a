"""Runs Tinyproxy on a loopback address. It requires the user name "ann" and the password "s3cret"."""
import pathlib
import shutil
import subprocess

import oklog


class Tinyproxy:
    """Like most proxies, this one allows CONNECT only to the port for TLS. It stops when the test ends."""

    def __init__(self, case: oklog.Case, tls_port: int) -> None:
        if not shutil.which("tinyproxy"):
            case.skipTest("tinyproxy is not installed")
        port, self.log_file = oklog.free_port(), pathlib.Path(case.where, "proxy.log")
        config = f"Listen 127.0.0.1\nPort {port}\nConnectPort {tls_port}\nBasicAuth ann s3cret\nLogLevel Info\n"
        with self.log_file.open("wb") as log:
            self.process = subprocess.Popen(["tinyproxy", "-d", "-c", case.private_file("proxy.conf", config)],
                                            stdout=log, stderr=log)
        case.addCleanup(case.end, self.process)
        oklog.until(lambda: "Accepting connections" in self.log(), "the proxy")
        self.url = f"http://127.0.0.1:{port}"
        self.url_with_password = f"http://ann:s3cret@127.0.0.1:{port}"

    def log(self) -> str:
        return self.log_file.read_text(encoding="utf-8")

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()
