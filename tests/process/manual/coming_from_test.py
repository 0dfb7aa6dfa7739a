"""Runs every command in docs/reference/predecessors.md against a mock OK Log node and local etcd, Kafka and RabbitMQ
servers."""
import calendar
import http.server
import json
import os
import pathlib
import re
import socket
import subprocess
import threading
import time
import unittest
import urllib.parse

import etcd_server
import kafka_broker
import oklog
import rabbitmq
from manual.commands_test import Shown

PAGE = "docs/reference/predecessors.md"
QUICKSTART = """
for i in `seq 1 3`; do
  sleep 0.25
  oklog ingest -api tcp://127.0.0.1:{p}${{i}}0 -ingest.fast tcp://127.0.0.1:{p}${{i}}1 -cluster tcp://127.0.0.1:{p}${{i}}9 \\
    -ingest.path data/ingest/${{i}} $PEERS 2>$i.log &
  PEERS="$PEERS -peer 127.0.0.1:{p}${{i}}9"
done
wait
"""


def old_id(seconds: float, number: int) -> str:
    """Returns a ULID with the given time."""
    value, text = (int(seconds * 1000) << 80) + (number << 40) + number, ""
    for _ in range(26):
        value, digit = divmod(value, 32)
        text = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"[digit] + text
    return text


class OldNode(http.server.BaseHTTPRequestHandler):
    """A mock of the original OK Log that handles only the requests that oklog's commands send."""
    lines: list[tuple[float, str]] = []
    protocol_version = "HTTP/1.1"

    def refuse(self, why: str) -> None:
        self.send_response(400)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(why) + 1))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(why.encode() + b"\n")

    def do_GET(self) -> None:
        url = urllib.parse.urlsplit(self.path)
        asked = dict(urllib.parse.parse_qsl(url.query, keep_blank_values=True))
        times = []
        for name in ("from", "to") if url.path == "/store/query" else ():
            try:
                times.append(calendar.timegm(time.strptime(asked[name][:19], "%Y-%m-%dT%H:%M:%S")))
            except ValueError:
                return self.refuse(f"parsing '{name}': {asked[name]}: can't parse as ULID or RFC3339 time")
        found = [(at, text) for at, text in self.lines if asked["q"] in text and (not times or times[0] <= at <= times[1] + 1)]
        body = "".join(f"{old_id(at, n)} {text}\n" for n, (at, text) in enumerate(found)).encode()
        self.send_response(200)
        if times:
            for name, value in (("Nodes-Queried", 1), ("Segments-Queried", 1), ("Max-Data-Set-Size", 9), ("Error-Count", 0),
                                ("Duration", "1ms"), ("Regex", "false"), ("From", asked["from"]), ("To", asked["to"])):
                self.send_header("X-Oklog-" + name, str(value))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(body)

    do_HEAD = do_GET

    def log_message(self, *args: object) -> None:
        pass


class Quiet(http.server.ThreadingHTTPServer):
    def handle_error(self, request: object, client_address: object) -> None:
        """Ignores errors, because oklog's commands may close a connection at any time."""


class ComingFrom(Shown):
    def old_node(self) -> str:
        server = Quiet(("127.0.0.1", 0), OldNode)
        thread = threading.Thread(target=server.serve_forever, daemon=True)
        thread.start()
        for end in (thread.join, server.server_close, server.shutdown):
            self.addCleanup(end)
        return f"127.0.0.1:{server.server_address[1]}"

    def until_found(self, text: str, *flags: str) -> None:
        oklog.until(lambda: text in self.n.lines("-from", "1d", *flags).decode(), f"{text}, in " + self.n.log()[-1000:])

    def test_the_commands_for_users_of_the_original_ok_log_work(self) -> None:
        query, stream, taken = self.block(PAGE, "from OK Log")
        now = time.time()
        OldNode.lines = [(now - 60, "an error"), (now - 30, "all is well"), (now - 9000, "an old error")]
        old = self.old_node()
        self.assertEqual(self.prints(query.replace("old:7650", old)), "an error\n")
        self.assertIn("an error\n", self.prints(stream.replace("old:7650", old)))
        refused = oklog.run("query", "-store", old, "-n", "1", "error")
        self.assertEqual((refused.returncode, refused.stdout), (2, b""))
        self.assertIn(b"runs the original OK Log (written in Go), which does not support -n", refused.stderr)

        def segment(name: str, *records: tuple[float, int, str]) -> None:
            self.write("old/data/store/" + name, "".join(f"{old_id(at, n)} {text}\n" for at, n, text in records))
        same = (now - 7200, 5, "two hours ago")
        segment("A-B.flushed", (now - 90000, 1, "yesterday"), same, (now - 7200, 6, "two hours ago"))
        segment("C-D.flushed", same, (now - 30 * 86400, 9, "too old"))
        for _ in range(2):
            printed = self.prints(taken.replace(" n1", " tcp://" + self.n.durable))
            self.assertIn("4 lines from 2 segments", printed)
            self.assertRegex(printed, r"; 1 \w+ skipped because .* older than the cluster's retention period")
        found = [json.loads(line) for line in self.n.lines("-from", "7d", "-o", "json").splitlines()]
        self.assertEqual([r["line"] for r in found], ["yesterday", "two hours ago", "two hours ago"])
        self.assertEqual(found[0]["time"][:19], time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(now - 90000)))

    def test_the_commands_for_users_of_the_ok_log_fork_work(self) -> None:
        forward, query = self.block(PAGE, "from the fork")
        broker = rabbitmq.Broker(os.path.join(self.where, "mq")).start()
        self.addCleanup(broker.stop)
        sender = broker.connect()
        sender.declare("q.freego_work_log")
        sender.publish("q.freego_work_log", b"a lily order")
        sender.wait_confirmed()
        sender.close()
        self.shell(forward.replace("user:password@mq:5672/vhost", f"guest:guest@127.0.0.1:{broker.port}/")
                   .replace(" n1", " -spool none tcp://" + self.n.fast))
        self.until_found("a lily order")
        self.assertIn("a lily order\n", self.prints(query.replace("tcp://n1", "tcp://" + self.n.api)))

    def test_three_ingesters_start_with_the_flags_from_the_quickstart_script_of_the_ok_log_fork(self) -> None:
        """Starts the ingesters as the fork's quickstart-separate.bash does, which sets -ingest.fast but no other
        ingest port."""
        places = [10 * i + n for i in (1, 2, 3) for n in (0, 1, 9)]
        begin = next(p for p in range(200, 600) if all(free(10000 + 100 * (p % 400) + n) for n in places))
        ports = str(100 + begin % 400)
        script = QUICKSTART.format(p=ports)
        process = subprocess.Popen(["bash", "-c", script], cwd=self.where, env=self.env, start_new_session=True)
        self.addCleanup(process.wait)
        self.addCleanup(os.killpg, process.pid, 15)

        def alive() -> int:
            done = oklog.run("members", "-store", f"127.0.0.1:{ports}10")
            return len(re.findall(r" alive ", done.stdout.decode()))
        oklog.until(lambda: alive() == 3, "three ingesters")
        for i in "123":
            place = f"tcp://127.0.0.1:{ports}{i}1"
            oklog.until(lambda: oklog.run("forward", place, stdin=b"x\n").returncode == 0, "a line for each")

    def test_the_commands_for_users_of_logagent_work(self) -> None:
        by_etcd, by_file, kafka, transfer = self.block(PAGE, "from LogAgent")
        log = self.write("web.log", "from a file\n")
        tasks = json.dumps([{"path": log, "topic": "web_log"}])
        etcd = etcd_server.Etcd(self).start()
        etcd.put("/logagent/me/collect_config", tasks)
        flags = f" -agent.id me -spool {self.where}/%s tcp://{self.n.fast}"
        following = self.shell(by_etcd.replace("e1:2379", etcd.address).replace(" n1", flags % "a"))
        self.until_found("from a file", "-topic", "web_log")
        following.terminate()
        self.assertEqual(following.wait(oklog.PATIENCE), 0)
        self.write("collect_config.json", tasks)
        self.write("web.log", "from a file\nand more\n")
        self.shell(by_file.replace(" n1", flags % "a"))
        self.until_found("and more", "-topic", "web_log")
        broker = kafka_broker.Broker()
        self.addCleanup(broker.stop)
        broker.make_topic("web_log")
        broker.send("web_log", b"from Kafka")
        self.shell(kafka.replace("k1:9092", broker.address).replace(" n1", " -spool none tcp://" + self.n.fast))
        self.until_found("from Kafka")
        where = os.path.join(self.where, "search")
        os.mkdir(where)
        # A second node stands in for Elasticsearch, because it accepts the same requests.
        search = self.node(*oklog.QUICK, where=where).start()
        self.shell(transfer.replace("search:9200", search.api))
        oklog.until(lambda: b"and more" in search.lines("-where", "index=web_log"), "the documents")

    def test_the_commands_for_users_of_logkit_work(self) -> None:
        master, slave, apply, directory = self.block(PAGE, "from logkit")
        port = oklog.free_port()
        where = os.path.join(self.where, "master")
        os.mkdir(where)
        self.env["OKLOG_STORE"] = f"127.0.0.1:{port}"
        ports = "".join(f" -{flag} 127.0.0.1:0" for flag in ("cluster", "ingest.fast", "ingest.durable"))
        node = self.shell(master.replace("localhost", f"localhost:{port} -tags web -fleet.allow {self.where}"
                                         f" -api 127.0.0.1:{port}{ports} -ingest.path {where}/i -store.path {where}/s"))
        self.assertIsNone(node.poll())
        self.shell(slave.replace("n1", f"127.0.0.1:{port} -agent.id slave -spool {self.where}/slave -fleet.allow {self.where}"))
        oklog.until(lambda: self.shell("oklog agents").communicate()[0].count(" ok ") == 2, "both of them")
        log = self.write("runner.log", "collected\n")
        self.write("runner.yaml", f"{{name: runner, tags: [web], path: {log}, start: beginning}}\n")
        agreed = apply + " -yes" if "#" not in apply else apply.replace("  ", " -yes ", 1)
        self.assertIn("in effect on 2 agents", self.prints(agreed))
        oklog.until(lambda: "collected" in self.shell("oklog query collected").communicate()[0], "the runner's line")
        self.write("agent.d/a.yaml", f"inputs: [{{path: {log}}}]\n")
        self.shell(directory.replace("/etc/oklog", self.where).replace(" n1", f" -spool {self.where}/d tcp://{self.n.fast}"))
        self.until_found("collected")


def free(port: int) -> bool:
    try:
        with socket.create_server(("127.0.0.1", port)):
            return True
    except OSError:
        return False


class TheTable(oklog.Case):
    def test_every_input_listed_in_the_migration_table_is_valid(self) -> None:
        page = (pathlib.Path(__file__).resolve().parents[3] / PAGE).read_text(encoding="utf-8")
        rows = re.findall(r"^\| .* \| (`\w+: .*) \|$", page, re.M)
        self.assertEqual(len(rows), 5)
        for row in rows:
            entry = "\n    ".join(re.findall(r"`([^`]+)`", row))
            config = self.private_file("agent.yaml", f"inputs:\n  - {entry}\n")
            done = oklog.run("forward", "-config", config, "-config.check")
            self.assertIn(b"is valid: 1 input", done.stdout, f"{entry}\n{done.stderr.decode()}")


if __name__ == "__main__":
    unittest.main()
