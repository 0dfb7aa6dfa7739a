"""Runs every code block of docs/production.md, in order, against three nodes, an agent and Prometheus.
heartbeat_test.py tests the heartbeat in more detail.

Each machine is a loopback address with its own directory. The services start from the Debian package's units and
configuration files. Everything runs as one user, so file modes are tested but owners are not.

Between the first block and the last, the only waits are the page's own `until` loops.
"""
import collections
import concurrent.futures
import getpass
import http.client
import json
import os
import pathlib
import re
import select
import shlex
import shutil
import signal
import socket
import ssl
import subprocess
import threading
import unittest

import heartbeat_service
import oklog

TOP = pathlib.Path(__file__).resolve().parents[3]
PACKAGE = TOP / "scripts/package.d"
HOSTS = {"n1": "127.0.0.11", "n2": "127.0.0.12", "n3": "127.0.0.13", "web1": "127.0.0.14", "ops": "127.0.0.15"}
NODES = ("n1", "n2", "n3")
CLUSTER_IDS = {node: f"01KAHX3V5Q8ZP4M2T7RB6N9CW{i}" for i, node in enumerate(NODES)}
BLOCK = re.compile(r"^```(\w*)\n(.*?)\n(.*?)^```$", re.S | re.M)
HEADER = re.compile(r"# On (?P<hosts>.+?)(?:, in (?P<file>.+))?(?P<fails> \(this must fail\))?")
CONFIGS = {"oklog": "/etc/oklog/oklog.yaml", "oklog-agent": "/etc/oklog/agent.yaml",
           "prometheus": "/etc/prometheus/prometheus.yml"}

# The test owns the services' processes, so systemctl sends its arguments to the test and waits for a reply.
STAND_INS = r"""
set -e
systemctl() { echo "$ADDRESS $*" >&$CONTROL; read -r <&$CONTROL; }
ssh() { [ "$1" = -t ] && ADDRESS=$2 "${@:3}"; }
sudo() {
  case "$*" in
    'install -g oklog '* | 'install -g prometheus '*) install "${@:4}" ;;
    *) "$@" ;;
  esac
}
scp() {
  local path paths=()
  for path; do
    case $path in
      *:/*) paths+=("$MACHINES/${path/:/}") ;;
      *:*) paths+=("$MACHINES/${path/://home/}") ;;
      *) paths+=("$path") ;;
    esac
  done
  cp "${paths[@]}"
}
"""


class Machine:
    """Has a file tree, services, and a shell that stays open between blocks."""

    def __init__(self, name: str, where: str, ports: dict[str, int], network: dict[str, "Machine"]) -> None:
        self.name, self.address, self.ports, self.network = name, HOSTS[name], ports, network
        self.root = pathlib.Path(where, self.address)
        self.services: dict[str, subprocess.Popen[bytes]] = {}
        self.install_package()
        self.env = {"HOME": str(self.path("/home")), "USER": getpass.getuser(), "TZ": "UTC",
                    "PATH": f"{self.path('/usr/bin')}:{os.environ['PATH']}"}
        self.control, theirs = socket.socketpair()
        with theirs:
            env = {**self.env, "ADDRESS": self.address, "MACHINES": where, "CONTROL": str(theirs.fileno())}
            self.shell = subprocess.Popen(["bash", "--norc"], stdin=theirs, pass_fds=[theirs.fileno()], env=env,
                                          cwd=self.path("/home"), start_new_session=True)
        self.run(STAND_INS)

    def install_package(self) -> None:
        for directory in ("/home", "/etc/oklog", "/etc/prometheus", "/var/log", "/usr/bin", "/usr/share/doc/oklog"):
            self.path(directory).mkdir(parents=True)
        for name in ("oklog.yaml", "agent.yaml"):
            shutil.copy(PACKAGE / name, self.path("/etc/oklog"))
        self.path(CONFIGS["prometheus"]).touch()  # Debian's sample would contact ports that the test does not own.
        self.path("/usr/bin/oklog").symlink_to(os.path.abspath(shutil.which(oklog.BIN) or oklog.BIN))
        self.path("/usr/share/doc/oklog/monitoring").symlink_to(PACKAGE / "monitoring")

    def close(self) -> None:
        os.killpg(self.shell.pid, signal.SIGKILL)
        for process in (self.shell, *self.services.values()):
            process.kill()
            process.wait()
        self.control.close()

    def path(self, absolute: str) -> pathlib.Path:
        return self.root / absolute.lstrip("/")

    def localize(self, text: str) -> str:
        """Substitutes hosts, ports and paths. Remote paths, such as n1:/etc, are left to scp."""
        hosts = {**HOSTS, "localhost": self.address, "0.0.0.0": self.address}
        words = {**hosts, **{usual: str(port) for usual, port in self.ports.items()}}
        text = re.sub(rf"\b({'|'.join(map(re.escape, words))})\b", lambda found: words[found[0]], text)
        return re.sub(r"(?<![\w:/])/(etc|var|usr|backup)/", lambda found: f"{self.root}{found[0]}", text)

    def run(self, commands: str) -> str:
        """Returns the commands' output. Raises an error if a command fails."""
        script, output = self.path("/block.sh"), self.path("/block.out")
        script.write_text(self.localize(commands))
        self.control.sendall(f". {script} </dev/null >{output} 2>&1; echo done >&$CONTROL\n".encode())
        while select.select([self.control], [], [], oklog.PATIENCE)[0]:
            match self.control.recv(1024).decode().split():
                case ["done"]:
                    return output.read_text()
                case [address, "restart", unit]:
                    next(m for m in self.network.values() if m.address == address).restart(unit)
                    self.control.sendall(b"\n")
                case _:
                    break
        logs = "\n".join(f"{log}:\n{log.read_text()[-2000:]}" for log in sorted(self.root.parent.glob("*/*.journal")))
        raise AssertionError(f"{logs}\nThis failed or timed out on {self.name}:\n{commands}\n{output.read_text()[-3000:]}")

    def edit(self, file: str, settings: str) -> None:
        """Adds YAML settings to a file, replacing those that have the same keys."""
        text = self.path(file).read_text()
        for key in re.findall(r"^[\w.-]+:", settings, re.M):
            text = re.sub(rf"^{re.escape(key)}.*\n( .*\n)*", "", text, flags=re.M)
        self.path(file).write_text(text + settings)

    def restart(self, unit: str) -> None:
        """Like systemd with Type=exec, this returns without waiting for the service to be ready."""
        if old := self.services.get(unit):
            assert old.poll() is None, f"{unit} on {self.name} has exited by itself"
            old.terminate()
            assert old.wait(oklog.PATIENCE) == 0, f"{unit} on {self.name} stopped with code {old.returncode}"
        # The service reads a localized copy, because the page copies the original to other machines.
        config = CONFIGS[unit]
        self.path(config + ".local").write_text(self.localize(self.path(config).read_text()))
        if unit == "prometheus":
            definition = f"ExecStart=prometheus --config.file={config} --web.listen-address=localhost:9090"
        else:
            definition = (PACKAGE / f"{unit}.service").read_text()
        definition = self.localize(definition.replace(config, config + ".local"))
        state = self.path(f"/var/lib/{unit}")
        state.mkdir(parents=True, exist_ok=True)
        command = shlex.split(re.findall(r"^ExecStart=(.*)", definition, re.M)[0])
        command += {"oklog": ["-name", self.name], "prometheus": [f"--storage.tsdb.path={state}"]}.get(unit, [])
        env = {**self.env, "STATE_DIRECTORY": str(state), **dict(re.findall(r"^Environment=(\w+)=(.*)", definition, re.M))}
        with self.path(f"/{unit}.journal").open("ab") as log:
            self.services[unit] = subprocess.Popen(command, cwd=state, env=env, stdin=subprocess.DEVNULL, stdout=log,
                                                   stderr=log, umask=0o077)


@unittest.skipUnless(shutil.which("prometheus") and shutil.which("promtool"), "Prometheus is not installed")
class Production(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.ports = {usual: oklog.free_port() for usual in ("7650", "7651", "7652", "7659", "9090")}
        self.machines: dict[str, Machine] = {}
        for name in HOSTS:
            self.machines[name] = Machine(name, self.where, self.ports, self.machines)
            self.addCleanup(self.machines[name].close)
        self.ops = self.machines["ops"]
        self.heartbeats = heartbeat_service.HeartbeatService()
        self.addCleanup(self.heartbeats.close)
        self.written = 0
        self.written_before_last_check = 0
        self.due_in_backup = 0
        self.outputs: list[tuple[str, str]] = []

    def start_open_node_and_agent(self) -> None:
        """Also starts n2 and n3 as separate nodes, as installing the package does."""
        self.machines["n1"].edit(CONFIGS["oklog"], "api: tcp://0.0.0.0:7650\ningest.fast: tcp://0.0.0.0:7651\n")
        self.machines["web1"].edit(CONFIGS["oklog-agent"], "ingesters: [n1:7651]\n")
        for name in NODES:
            # A node that has run alone for ten minutes has a cluster ID of its own.
            store = self.machines[name].path("/var/lib/oklog/store")
            store.mkdir(parents=True)
            (store / "cluster.json").write_text(json.dumps({"id": CLUSTER_IDS[name], "members": []}))
            self.machines[name].restart("oklog")
            self.ops.run(f"until oklog status -store {name}:7650; do sleep 0.2; done")
        self.ops.run("""echo "$(date -d '3 days ago' +%FT%TZ) an old line" >old.log
                        oklog forward -time line -ack durable old.log n1:7651""")
        self.write_lines(1000)
        self.machines["web1"].restart("oklog-agent")
        self.ops.run("until oklog query -store n1:7650 'numbered 999.'; do sleep 0.2; done")

    def write_lines(self, count: int) -> None:
        with self.machines["web1"].path("/var/log/app.log").open("a") as log:
            log.writelines(f"numbered {self.written + i}.\n" for i in range(count))
        self.written += count

    def keep_writing(self, stop: threading.Event) -> None:
        while not stop.wait(0.05):
            self.write_lines(5)

    def follow_page(self) -> None:
        page = self.heartbeats.production_page()
        blocks = BLOCK.findall(page)
        self.assertNotRegex(BLOCK.sub("", page), r"```|~~~|\n\n {4}", "the test does not recognize a code block")
        for language, first_line, body in blocks:
            header = HEADER.fullmatch(first_line)
            assert header, f"a block does not name its machines: {first_line}"
            if "oklog backup" in body:
                self.due_in_backup = self.written_before_last_check
            if "/var/log/check.log" in body:
                self.written_before_last_check = self.written
            for name in re.split(", | and ", header["hosts"]):
                self.outputs.append((body, self.run_block(self.machines[name], language, header, body)))

    def run_block(self, machine: Machine, language: str, header: re.Match[str], body: str) -> str:
        match language, header["file"]:
            case "sh", None:
                return machine.run(f"if {body} then false; fi" if header["fails"] else body)
            case "yaml", file if file in CONFIGS.values():
                machine.edit(file, body)
                return ""
            case "text", "crontab -e":
                return machine.run(f'(cd; env -i HOME="$HOME" PATH="$PATH" sh -c {shlex.quote(body.split(maxsplit=5)[5])})')
        self.fail(f"the test cannot run this block:\n{body}")

    def output_of(self, command: str) -> str:
        output, = [output for body, output in self.outputs if command in body]
        return output

    def get(self, host: str, port: str, target: str, tls: bool) -> tuple[int, bytes]:
        connection = http.client.HTTPConnection(HOSTS[host], self.ports[port], timeout=oklog.PATIENCE)
        if tls:
            context = ssl.create_default_context(cafile=self.ops.path("/home/oklog-admin/certs/ca.crt"))
            connection = http.client.HTTPSConnection(HOSTS[host], self.ports[port], timeout=oklog.PATIENCE, context=context)
        self.addCleanup(connection.close)
        connection.request("GET", target)
        response = connection.getresponse()
        return response.status, response.read()

    def check_lines(self, source: str, count: int) -> None:
        found = collections.Counter(self.ops.run(f"oklog query -from 30d numbered {source}").splitlines())
        self.assertEqual([i for i in range(count) if f"numbered {i}." not in found][:20], [], f"missing in {source}")
        self.assertEqual([line for line, times in found.items() if times > 1][:20], [], f"repeated in {source}")
        self.assertEqual(self.ops.run(f"oklog query -from 30d -to 2d -c 'an old line' {source}"), "1\n")

    def check_what_the_page_says_is_printed(self) -> None:
        self.assertIn("a token is needed", self.output_of("env -u"))
        self.assertIn("30d", self.output_of("oklog retention"))
        self.assertRegex(self.output_of("cat >env"), r"(?s)OK: All 3 nodes.*2 replicas")
        self.assertRegex(self.output_of("-files"), r"(?s)OK: .*first production check\nsecond production check\n")

    def check_refusals(self, node: str) -> None:
        self.assertEqual(self.get(node, "7650", "/metrics", tls=True)[0], 401)
        for command, reason in ((f"env -u OKLOG_TOKEN_FILE oklog query -store https://{node}:7650", "a token is needed"),
                                (f"env -u OKLOG_TLS_CA oklog query -token.plain -store http://{node}:7650", "TLS")):
            self.assertIn(reason, self.ops.run(f"if {command} numbered; then false; fi"))
        context = ssl.create_default_context(cafile=self.ops.path("/home/oklog-admin/certs/ca.crt"))
        for port in ("7651", "7652"):
            address = f"{HOSTS[node]}:{self.ports[port]}"
            with oklog.connect(address) as plain:
                plain.sendall(b"a line without encryption\n")
                self.assertIn(b"TLS", plain.recv(1024))
            with context.wrap_socket(oklog.connect(address), server_hostname=HOSTS[node]) as encrypted:
                encrypted.sendall(b"a line without a token\n")
                self.assertIn(b"ERR 401", encrypted.recv(1024))

    def check_retention(self) -> None:
        """Sends a line that the default period of seven days would not keep with its own timestamp."""
        self.ops.run("""echo "$(date -d '20 days ago' +%FT%TZ) aged 20" >aged.log
                        oklog forward -time line -ack replicated aged.log tls://n2:7651""")
        self.assertEqual(self.ops.run("oklog query -from 21d -to 19d -c aged"), "1\n")
        for node in NODES:
            self.assertIn("kept for 30d on disk", self.ops.run(f"oklog retention -store https://{node}:7650"))

    def check_prometheus(self) -> None:
        """Looks at the recent past, because the latest scrape may have coincided with a restart."""
        query = "max_over_time(oklog_store_size_limit_bytes[1h])"
        reply = json.loads(self.get("ops", "9090", f"/api/v1/query?query={query}", tls=False)[1])
        limited = {series["metric"]["instance"] for series in reply["data"]["result"] if float(series["value"][1]) > 0}
        self.assertEqual(limited, {self.ops.localize(f"{node}:7650") for node in NODES})
        self.assertIn(b"OklogNeedsAttention", self.get("ops", "9090", "/api/v1/rules", tls=False)[1])

    def check_acknowledgements(self) -> None:
        """Kills the node to which the agent is sending, and then a second one."""
        def sessions(node: str) -> float:
            metrics = self.ops.run(f"""curl -sS --cacert certs/ca.crt --oauth2-bearer "$(cat prometheus.token)" \
                                       https://{node}:7650/metrics""")
            return float(re.findall(r"^oklog_ingest_sessions (\S+)$", metrics, re.M)[0])

        def count(node: str) -> int:
            return int(self.ops.run(f"oklog query -store https://{node}:7650 -from 30d -c numbered 2>/dev/null || true"))

        oklog.until(lambda: any(map(sessions, NODES)), "the agent's session")
        survivor, second, first = sorted(NODES, key=sessions)
        self.write_lines(10)
        oklog.until(lambda: count(first) == self.written, "the node to receive the lines")
        self.machines[first].services["oklog"].kill()
        oklog.until(lambda: count(survivor) == self.written, "the lines to be on the remaining nodes")
        self.machines[second].services["oklog"].kill()
        push, = [body for body, _ in self.outputs if "/ingest/lines" in body]
        push = re.search(r"curl .*?/ingest/lines", push, re.S)[0].replace("n1", survivor)
        oklog.until(lambda: "only 1 store is up" in self.ops.run(push + " || true"), "pushes to be refused")

    def test_the_page_takes_an_open_node_to_a_production_cluster(self) -> None:
        self.start_open_node_and_agent()
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            writer = pool.submit(self.keep_writing, stop)
            try:
                self.follow_page()
            finally:
                stop.set()
            writer.result()
        self.check_what_the_page_says_is_printed()
        self.assertGreater(self.heartbeats.calls, 0)
        if str(self.written - 1) in self.ports:  # localize() would replace this number in the next command.
            self.write_lines(10)
        # This is the page's check that a line has arrived, applied to the last line.
        self.ops.run(f"until oklog query 'numbered {self.written - 1}.'; do sleep 1; done")
        for node in NODES:
            self.check_lines(f"-store https://{node}:7650", self.written)
            self.assertRegex(self.ops.run(f"oklog status -store https://{node}:7650"), "^OK: All 3 nodes")
        self.assertIn(CLUSTER_IDS["n1"], self.machines["n3"].path("/var/lib/oklog/store/cluster.json").read_text())
        self.check_lines("-files /backup/oklog", self.due_in_backup)
        self.check_retention()
        self.check_prometheus()
        for node in NODES:
            self.check_refusals(node)
        self.check_acknowledgements()


if __name__ == "__main__":
    unittest.main()
