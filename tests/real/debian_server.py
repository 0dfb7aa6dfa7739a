"""Runs Debian's nginx, PostgreSQL, MariaDB, Redis and sshd on free loopback ports, with their default log formats."""
import os
import pathlib
import shutil
import signal
import subprocess
import sysconfig
import tempfile
from typing import Any, Callable

import oklog
import programs

START_SECONDS_MAX = 300
NGINX = """daemon off;
pid {where}/nginx.pid;
error_log {logs}/nginx/error.log;
events {{}}
http {{
  access_log {logs}/nginx/access.log;
  client_body_temp_path {where}/body; proxy_temp_path {where}/proxy; fastcgi_temp_path {where}/fastcgi;
  uwsgi_temp_path {where}/uwsgi; scgi_temp_path {where}/scgi;
  server {{
    listen {address};
    server_name shop.example.com;
    root {where}/empty;
    location /pay {{ proxy_pass http://{upstream}; }}
    location /cart {{ proxy_pass http://unix:{where}/cart.sock; }}
  }}
}}"""
RSYSLOG = """module(load="imuxsock" SysSock.Name="{where}/dev/log")
auth,authpriv.* {logs}/auth.log
"""
# sshd can send syslog messages only to /dev/log, so it gets a /dev of its own.
WITH_OWN_DEV = """for name in null urandom; do touch "$0/$name" && mount --bind "/dev/$name" "$0/$name" || exit; done
mount --rbind "$0" /dev && exec "$@"
"""


def install() -> pathlib.Path:
    return programs.from_debian("debian-12-servers", "postgresql-15", "postgresql-client-15", "mariadb-server",
                                "mariadb-server-core", "mariadb-client-core", "redis-server", "redis-tools",
                                "openssh-server", "openssh-client")


def accepts_connections(address: str) -> bool:
    try:
        oklog.connect(address).close()
        return True
    except OSError:
        return False


class Servers:
    """Each start method returns when its server is ready. close() stops the servers and deletes their files."""

    def __init__(self) -> None:
        self.root = install()
        self.user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root.
        self.where = pathlib.Path(tempfile.mkdtemp(prefix="oklog-servers."))
        if self.user:
            shutil.chown(self.where, self.user)
        self.logs = self.where / "log"  # This has the layout of /var/log.
        self.env = {
            "PATH": ":".join([*(f"{self.root}/usr/{path}" for path in ("lib/postgresql/15/bin", "sbin", "bin")),
                              "/usr/sbin", os.environ["PATH"]]),
            "LD_LIBRARY_PATH": f"{self.root}/usr/lib/{sysconfig.get_config_var('MULTIARCH')}",
            "HOME": str(self.where), "TZ": "UTC", "LC_ALL": "C"}
        self.ports = {name: oklog.free_port() for name in ("nginx", "upstream", "postgresql", "mariadb", "redis", "sshd")}
        self.processes: dict[str, "subprocess.Popen[bytes]"] = {}
        self.run("mkdir", "-p", "dev", *(f"log/{name}" for name in ("nginx", "postgresql", "mysql", "redis")))

    def address(self, name: str) -> str:
        return f"127.0.0.1:{self.ports[name]}"

    def run(self, *command: str, fails: bool = False, **env: str) -> None:
        done = self.attempt(*command, **env)
        if (done.returncode != 0) != fails:
            raise AssertionError(f"{command} exited with {done.returncode}:\n{done.stdout}{done.stderr}")

    def attempt(self, *command: str, **env: str) -> "subprocess.CompletedProcess[str]":
        return subprocess.run(command, env=self.env | env, cwd=self.where, user=self.user, stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, timeout=START_SECONDS_MAX, start_new_session=True, check=False)

    def start(self, name: str, command: list[str], is_ready: Callable[[], Any], output: str = "") -> None:
        path = self.where / (output or f"{name}.out")
        with open(path, "ab") as log:
            process = subprocess.Popen(command, env=self.env, cwd=self.where, user=self.user, stdin=subprocess.DEVNULL,
                                       stdout=log, stderr=log, start_new_session=True)
        self.processes[name] = process
        oklog.until(lambda: process.poll() is not None or is_ready(), f"{name} to start", START_SECONDS_MAX)
        if process.poll() is not None:
            raise AssertionError(f"{name} has exited:\n{path.read_text(errors='replace')[-4000:]}")

    def write(self, name: str, text: str) -> str:
        path = self.where / name
        path.write_text(text)
        path.chmod(0o755)
        return str(path)

    def start_nginx(self) -> None:
        """Nothing listens at the upstreams of /pay and /cart."""
        config = self.write("nginx.conf", NGINX.format(where=self.where, logs=self.logs, address=self.address("nginx"),
                                                       upstream=self.address("upstream")))
        self.start("nginx", ["nginx", "-e", "stderr", "-c", config], lambda: accepts_connections(self.address("nginx")))

    def start_postgresql(self) -> None:
        """Creates the user and the database `shop`, with the password `secret`."""
        self.run("initdb", "--no-sync", "-D", "pg", "-U", "shop", "-A", "scram-sha-256",
                 "--pwfile", self.write("password", "secret"))
        settings = {"port": self.ports["postgresql"], "listen_addresses": "127.0.0.1", "unix_socket_directories": "",
                    "fsync": "off", "log_min_duration_statement": 200,
                    "log_line_prefix": "%m [%p] %q%u@%d "}  # Debian's pg_createcluster sets this prefix.
        self.start("postgresql", ["postgres", "-D", "pg", *(f"--{name}={value}" for name, value in settings.items())],
                   lambda: self.attempt("pg_isready", "-h", "127.0.0.1", "-p", str(self.ports["postgresql"])).returncode == 0,
                   "log/postgresql/postgresql-15-main.log")
        self.psql("create database shop", database="postgres")

    def psql(self, statement: str, fails: bool = False, password: str = "secret", database: str = "shop") -> None:
        self.run("psql", "-X", "-h", "127.0.0.1", "-p", str(self.ports["postgresql"]), "-U", "shop", "-d", database,
                 "-c", statement, fails=fails, PGPASSWORD=password)

    def start_mariadb(self) -> None:
        """Creates the user and the database `crm`, with the password `secret`."""
        common = ["--no-defaults", f"--basedir={self.root}/usr", f"--datadir={self.where}/mysql", "--skip-name-resolve",
                  "--innodb-log-file-size=4M"]
        self.run("mariadb-install-db", *common, "--skip-test-db")
        setup = self.write("setup.sql", "create database crm;\ngrant all on crm.* to crm@'127.0.0.1' identified by 'secret';\n")
        self.start("mariadb", ["mariadbd", *common, "--bind-address=127.0.0.1", f"--port={self.ports['mariadb']}",
                               f"--socket={self.where}/mysql.sock", f"--init-file={setup}",
                               f"--log-error={self.logs}/mysql/error.log", "--slow-query-log", "--long-query-time=0.2",
                               f"--slow-query-log-file={self.logs}/mysql/mariadb-slow.log"],
                   lambda: self.attempt(*self.mariadb_command("select 1", "secret")).returncode == 0)

    def mariadb_command(self, statement: str, password: str) -> list[str]:
        return ["mariadb", "--no-defaults", "-h127.0.0.1", f"-P{self.ports['mariadb']}", "-ucrm", f"-p{password}", "crm",
                "-e", statement]

    def mariadb(self, statement: str, fails: bool = False, password: str = "secret") -> None:
        self.run(*self.mariadb_command(statement, password), fails=fails)

    def start_redis(self) -> None:
        self.start("redis", ["redis-server", "--bind", "127.0.0.1", "--port", str(self.ports["redis"]),
                             "--logfile", f"{self.logs}/redis/redis-server.log"],
                   lambda: accepts_connections(self.address("redis")))

    def crash(self, name: str) -> None:
        self.processes[name].send_signal(signal.SIGSEGV)
        self.processes[name].wait(START_SECONDS_MAX)

    def start_sshd(self) -> None:
        """Nobody can log in. sshd logs through an rsyslog of its own."""
        config = self.write("rsyslog.conf", RSYSLOG.format(where=self.where, logs=self.logs))
        self.start("rsyslog", ["rsyslogd", "-n", "-f", config, "-i", f"{self.where}/rsyslog.pid"],
                   (self.where / "dev/log").exists)
        self.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", "host_key")
        config = self.write("sshd_config", f"ListenAddress {self.address('sshd')}\nHostKey {self.where}/host_key\n"
                                           "PidFile none\nDenyUsers *\n")
        self.start("sshd", ["unshare", "--map-current-user", "--mount", "--keep-caps", "sh", "-c", WITH_OWN_DEV,
                            f"{self.where}/dev", f"{self.root}/usr/sbin/sshd", "-D", "-f", config],
                   lambda: accepts_connections(self.address("sshd")))

    def fail_to_log_in(self, user: str, client: str) -> None:
        options = ("PreferredAuthentications=password", "NumberOfPasswordPrompts=1", "StrictHostKeyChecking=no",
                   "UserKnownHostsFile=/dev/null")
        self.run("ssh", "-F", "none", *(f"-o{option}" for option in options), "-b", client, "-p", str(self.ports["sshd"]),
                 f"{user}@127.0.0.1", "true", fails=True, SSH_ASKPASS="echo", SSH_ASKPASS_REQUIRE="force")

    def close(self) -> None:
        for name, process in self.processes.items():
            if process.poll() is None:
                # PostgreSQL's children have their own process groups, and SIGQUIT makes it stop them.
                os.killpg(process.pid, signal.SIGQUIT if name == "postgresql" else signal.SIGKILL)
            process.wait()
        shutil.rmtree(self.where, ignore_errors=True)
