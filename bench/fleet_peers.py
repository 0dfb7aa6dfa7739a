"""Runs two alternative ways to distribute configuration, which are a file served by nginx and keys in etcd."""
# mypy: allow-untyped-calls
import pathlib
import shutil
import socket
import subprocess
import sys
import time

from node_under_test import cpu_seconds, memory
from ports import free_port

CLIENTS = pathlib.Path(__file__).parent / "fleet_clients.py"
NGINX = """
daemon off;
pid {dir}/pid;
error_log {dir}/log;
events {{ worker_connections 4096; }}
http {{
  access_log off;
  keepalive_requests 100000;
  client_body_temp_path {dir}/body;
  proxy_temp_path {dir}/proxy;
  fastcgi_temp_path {dir}/fastcgi;
  uwsgi_temp_path {dir}/uwsgi;
  scgi_temp_path {dir}/scgi;
  server {{ listen 127.0.0.1:{port}; root {dir}/files; }}
}}
"""


class Peer:
    """Runs a server, and a given number of clients in a separate process."""

    name = what = mode = ""

    def __init__(self, where: pathlib.Path, count: int) -> None:
        self.dir, self.count, self.port = where / type(self).__name__, count, free_port()
        self.dir.mkdir()

    @staticmethod
    def program() -> str | None:
        raise NotImplementedError

    def command(self) -> list[str]:
        raise NotImplementedError

    def __enter__(self) -> "Peer":
        with open(self.dir / "out", "wb") as out:
            self.server = subprocess.Popen(self.command(), stdout=out, stderr=out)
        for _ in range(600):
            with socket.socket() as s:
                if s.connect_ex(("127.0.0.1", self.port)) == 0:
                    break
            time.sleep(0.05)
        with open(self.dir / "answers", "wb") as answers:
            self.clients = subprocess.Popen([sys.executable, CLIENTS, self.mode, str(self.count), str(self.port)], stdout=answers)
        return self

    def __exit__(self, *_: object) -> None:
        for process in (self.clients, self.server):
            process.terminate()
            process.wait()
        shutil.rmtree(self.dir)

    def pids(self) -> list[int]:
        children = pathlib.Path(f"/proc/{self.server.pid}/task/{self.server.pid}/children").read_text().split()
        return [self.server.pid, *map(int, children)]

    def answers(self) -> float:
        """Returns the number of responses that the clients have received so far."""
        return float(["0", *(self.dir / "answers").read_text().split()][-1])

    def cpu(self) -> float:
        return float(sum(cpu_seconds(pid) for pid in self.pids()))

    def memory(self) -> float:
        return float(sum(memory(pid, "VmRSS") for pid in self.pids()))


class Nginx(Peer):
    name, what, mode = "nginx", "a file that each fetches every 5 s; nobody hears how they are", "poll"

    @staticmethod
    def program() -> str | None:
        return shutil.which("nginx") or shutil.which("/usr/sbin/nginx")

    def command(self) -> list[str]:
        (self.dir / "files").mkdir()
        (self.dir / "files/config").write_text('[{"path": "/var/log/nginx/*.log", "topic": "nginx"}]\n')
        (self.dir / "conf").write_text(NGINX.format(dir=self.dir, port=self.port))
        return [self.program() or "", "-p", str(self.dir), "-c", str(self.dir / "conf")]


class Etcd(Peer):
    name, what, mode = "etcd, one member", "each watches a key, and writes every 5 s how it is", "watch"

    @staticmethod
    def program() -> str | None:
        return shutil.which("etcd")

    def command(self) -> list[str]:
        here, peers = f"http://127.0.0.1:{self.port}", f"http://127.0.0.1:{free_port()}"
        return [self.program() or "", "--data-dir", str(self.dir / "data"), "--listen-client-urls", here,
                "--advertise-client-urls", here, "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
                "--initial-cluster", "default=" + peers]
