"""Tests filtering lines by their labels and fields, both in commands and over HTTP.

Lines that arrive over a plain connection get the sender's address as their host label."""
import http.server
import json
import os
import re
import socket
import subprocess
import threading
import unittest
import urllib.parse
from random import Random

import oklog
from cluster import ClusterCase

HOSTS = ("127.0.0.1", "127.0.0.2", "127.0.0.3")


def send_from(host, address, data):
    with socket.create_connection(oklog.place(address), timeout=oklog.PATIENCE, source_address=(host, 0)) as s:
        s.sendall(data)
        s.shutdown(socket.SHUT_WR)
        oklog.read_all(s)


class Where(oklog.Case):
    def setUp(self):
        super().setUp()
        self.begin(*oklog.QUICK)

    def begin(self, *flags, **how):
        self.n = self.node(*flags, **how).start()
        for host in HOSTS:
            send_from(host, self.n.fast, b"".join(b"%d of %s\n" % (i, host.encode()) for i in range(10)))

    def asked(self, *flags, code=0):
        done = self.n.query(*flags)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout

    def test_lines_can_be_filtered_by_host(self):
        for _ in ("received", "stored"):
            self.assertEqual(self.asked("-where", "host=127.0.0.2", "-c"), b"10\n")
            self.assertEqual(self.asked("-where", "host!=127.0.0.2", "-c"), b"20\n")
            self.assertEqual(self.asked("-where", "host~[13]$", "-where", "host!=127.0.0.1", "-n", "1"), b"9 of 127.0.0.3\n")
            self.assertEqual(self.asked("-where", "host=127.0.0.2", "3 of"), b"3 of 127.0.0.2\n")
            self.assertEqual(self.asked("-where", "!host", code=1), b"")
            oklog.until(self.n.queue_is_empty, "the store to take it")

    def test_the_output_can_show_each_lines_host(self):
        self.assertEqual(self.asked("-H", "7 of"), b"".join(b"%s:7 of %s\n" % (h.encode(), h.encode()) for h in HOSTS))
        self.assertRegex(self.asked("-H", "-time", "7 of 127.0.0.1"), rb"^\S+T\S+Z 127\.0\.0\.1:7 of 127\.0\.0\.1\n$")
        self.assertEqual(self.asked("-H", "-B1", "1 of 127.0.0.1"), b"127.0.0.1-0 of 127.0.0.1\n127.0.0.1:1 of 127.0.0.1\n")
        coloured = self.asked("-H", "-color", "always", "7 of 127.0.0.1")
        self.assertIn(b"\x1b[35m\x1b[K127.0.0.1\x1b[m\x1b[K\x1b[36m\x1b[K:", coloured)
        record = json.loads(self.asked("-o", "json", "7 of 127.0.0.1"))
        self.assertEqual(record["labels"], {"host": "127.0.0.1"})
        done = oklog.run("grep", "-store", self.n.api, "-H", "-where", "host=127.0.0.2", "7 of")
        self.assertEqual(done.stdout, b"127.0.0.2:7 of 127.0.0.2\n")

    def test_a_stream_can_be_filtered_by_host(self):
        stream = self.popen("stream", "-store", self.n.api, "-where", "host=127.0.0.2", "-H", "-m", "1", stdout=subprocess.PIPE)
        oklog.until(lambda: self.n.metric("oklog_store_streams") == 1, "the stream")
        for host in HOSTS:
            send_from(host, self.n.fast, b"live\n")
        self.assertEqual(stream.communicate(timeout=oklog.PATIENCE)[0], b"127.0.0.2:live\n")

    def test_invalid_or_mistyped_conditions_are_explained(self):
        for condition, why in (("host web1", b"double quotes"), ("host~(", b"missing closing"), ("a>b", b"a number"),
                               ("", b"NAME=VALUE")):
            done = self.n.query("-where", condition)
            self.assertEqual((done.returncode, done.stdout), (2, b""))
            self.assertIn(why, done.stderr)
            status, _, body = self.n.get("/store/query?where=" + urllib.parse.quote(condition))
            self.assertEqual(status, 400)
            self.assertIn(why, body)
        done = self.n.query("-where", "hots=127.0.0.1")
        self.assertEqual((done.returncode, done.stdout), (1, b""))
        self.assertIn(b"none of the searched lines has the field hots; a field or label with a similar name exists: host",
                      done.stderr)
        self.assertIn(b"use ~ without =", self.n.query("-where", "host=~127").stderr)
        self.assertIn(b"use >=", self.n.query("-where", "status=>500").stderr)

    def test_labels_and_topics_are_listed_with_their_volume(self):
        """Lines may be counted twice while they move to a store (docs/reference/protocol.md), so the test counts them
        before and after the move."""
        os.mkdir(self.where + "/slow")
        self.begin("-ingest.segment-flush-age", "1h", where=self.where + "/slow")
        send_from("127.0.0.2", self.n.fast, b"x" * 5000 + b"\n")
        for _ in ("received", "stored"):
            def listed(*args):
                done = oklog.run(*args, "-store", self.n.api)
                self.assertEqual(done.returncode, 0, done.stderr)
                return [re.split(r"  +", line) for line in done.stdout.decode().splitlines()]
            self.assertEqual([r[:3] for r in listed("labels")], [["host", "3", "31"]])
            hosts = listed("labels", "host")
            self.assertEqual(hosts[0][:2], ["127.0.0.2", "11"])
            self.assertEqual(sorted(r[:2] for r in hosts[1:]), [["127.0.0.1", "10"], ["127.0.0.3", "10"]])
            self.assertEqual([r[:2] for r in listed("labels", "host", "-where", "host~1$")], [["127.0.0.1", "10"]])
            self.assertEqual(listed("topics"), [["default", "31"]])
            self.assertEqual(listed("topics", "-bytes"), [["default", "31", "5.5 kB"]])
            self.assertEqual(self.n.stop(), 0)
            self.n.start()
            oklog.until(self.n.queue_is_empty, "the store to take it")
        done = oklog.run("labels", "hots", "-store", self.n.api)
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"The available labels are host", done.stderr)


def random_line(random):
    """Returns a random line in key=value or JSON format. Some of the JSON lines are truncated."""
    fields = []
    for name, values in (("status", (200, 404, 500, 502, "502", "502.0", None)), ("took", ("4ms", "300ms", "1.5s", "soon")),
                         ("user", ("Zo\u00eb", "a b", "web", "")), ("path", ("/api/orders", "/api/tea", "/health"))):
        fields += [(name, random.choice(values)) for _ in range(random.choice((0, 1, 1, 1, 2)))]
    random.shuffle(fields)
    if random.random() < 0.3:
        quoted = {"a b": '"a b"', "": '""'}
        return " ".join(f"{name}={quoted.get(value, value)}" for name, value in fields if value is not None) or "nothing"
    escaped = json.dumps(dict(n=1), ensure_ascii=random.random() < 0.5)[:-1]
    line = escaped + "".join(f", {json.dumps(n)}:{random.choice(('', ' '))}{json.dumps(v, ensure_ascii=random.random() < 0.5)}"
                             for n, v in fields) + "}"
    return line[:-random.randint(1, 3)] if random.random() < 0.1 else line


def fields_of(line):
    """Parses a line's fields in Python. The last value of a repeated name is used, and null counts as missing."""
    if line.startswith("{"):
        try:
            return {n: str(v) for n, v in json.loads(line).items() if v is not None}
        except ValueError:
            return {}
    return {n: json.loads(v) if v.startswith('"') else v for n, v in re.findall(r'(\w+)=("[^"]*"|\S*)', line)}


def number(value):
    return float(value) if re.fullmatch(r"[0-9.]+", value or "") else None


def milliseconds(value):
    found = re.fullmatch(r"([0-9.]+)(ms|s)", value or "")
    return float(found[1]) * (1000 if found[2] == "s" else 1) if found else None


class Fields(oklog.Case):
    """Filters random lines by field, and compares the results with a parser written in Python."""

    CONDITIONS = {
        "status=502": lambda f: f.get("status") == "502",
        "status!=502": lambda f: f.get("status") != "502",
        "status>=500": lambda f: (number(f.get("status")) or 0) >= 500,
        "took>250ms": lambda f: (milliseconds(f.get("took")) or 0) > 250,
        "path~^/api/": lambda f: f.get("path", "").startswith("/api/"),
        "user=Zo\u00eb": lambda f: f.get("user") == "Zo\u00eb",
        "user=": lambda f: f.get("user") == "",
        "user": lambda f: "user" in f,
        "!took": lambda f: "took" not in f,
    }

    def test_conditions_select_the_same_lines_as_the_python_parser(self):
        random = Random(7)
        lines = [random_line(random) for _ in range(5000)]
        data = "".join(line + "\n" for line in lines).encode()
        n = self.node(*oklog.QUICK).start()
        oklog.send(n.fast, data)
        log = os.path.join(self.where, "random.log")
        with open(log, "wb") as f:
            f.write(data)
        for number_of, (condition, holds) in enumerate(self.CONDITIONS.items()):
            if number_of == len(self.CONDITIONS) // 2:
                oklog.until(n.queue_is_empty, "the store to take it")
            expected = [line for line in lines if holds(fields_of(line))]
            self.assertGreater(len(expected), 50, condition)
            for where in ([], [log]):
                args = ["-where", condition] + (["-files"] + where if where else ["-store", n.api])
                found = oklog.run("query", "-o", "raw", *args).stdout.decode().splitlines()
                self.assertEqual(found, expected, condition)

    def test_a_search_can_be_narrowed_with_additional_required_and_excluded_terms(self):
        n = self.node(*oklog.QUICK).start()
        oklog.send(n.fast, b"GET /tea 200\nGET /health 200\nGET /milk 502\nretry milk\n")
        for flags, expected in ((("GET", "-not", "health"), b"GET /tea 200\nGET /milk 502\n"),
                                (("milk", "-and", "GET"), b"GET /milk 502\n"),
                                (("-not", "GET"), b"retry milk\n"),
                                (("-c", "GET", "-and", "200", "-not", "tea"), b"1\n"),
                                (("-i", "-regex", "-q", "^get", "-and", "[45]..$"), b"GET /milk 502\n")):
            self.assertEqual(n.query(*flags).stdout, expected, flags)
        coloured = n.query("-color", "always", "GET", "-and", "milk").stdout
        self.assertEqual(coloured.count(b"\x1b[01;31m"), 2, coloured)
        self.assertIn(b'"GET" and "milk" not "x"', n.query("-v", "GET", "-and", "milk", "-not", "x").stderr)


class Older(http.server.BaseHTTPRequestHandler):
    """Imitates an older node that does not support labels and ignores conditions on them."""

    def do_GET(self):
        self.send_response(200)
        self.send_header("X-Oklog-Coverage", "full")
        self.end_headers()
        self.wfile.write(b"01KAHX3V5Q8N9T1ZP6V2S4M7KC of some host\n")

    def log_message(self, *_):
        pass


class OlderNode(oklog.Case):
    def test_commands_fail_if_the_node_ignores_their_where_conditions(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Older)
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        store = "127.0.0.1:%d" % server.server_address[1]
        for command in (["query", "-where", "host=web1"], ["query", "-H"], ["stream", "-H"],
                        ["query", "-f", "-n", "0", "-where", "host=web1"],
                        ["query", "tea", "-and", "milk"], ["stream", "-not", "milk"]):
            done = oklog.run(*command, "-store", store)
            self.assertEqual((done.returncode, done.stdout), (2, b""), command)
            self.assertIn(b"runs an older version", done.stderr)


class WhereInCluster(ClusterCase):
    def test_a_filter_by_host_finds_lines_from_the_whole_cluster_whichever_node_is_queried(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        stream = self.popen("stream", "-store", nodes[0].api, "-where", "host=127.0.0.2", "-m", "30", stdout=subprocess.PIPE)
        oklog.until(lambda: nodes[0].metric("oklog_store_streams") == 1, "the stream")
        for to, n in enumerate(nodes):
            for host in HOSTS:
                send_from(host, n.fast, b"".join(b"%d of %s to %d\n" % (i, host.encode(), to) for i in range(10)))
        live = stream.communicate(timeout=oklog.PATIENCE)[0].splitlines()
        self.assertEqual(sorted(live), sorted(b"%d of 127.0.0.2 to %d" % (i, to) for i in range(10) for to in range(3)))
        for _ in ("received", "stored"):
            for n in nodes:
                for flags, expected in ((("-where", "host=127.0.0.2", "-c"), b"30\n"),
                                        (("-where", "host!=127.0.0.2", "-c"), b"60\n"),
                                        (("-where", "host~3$", "-H", "-n", "1"), b"127.0.0.3:9 of 127.0.0.3 to 2\n")):
                    def same(n=n, flags=flags, expected=expected):
                        done = n.query(*flags)
                        return (done.returncode, done.stdout) == (0, expected)
                    oklog.until(same, f"{flags} of {n.api}: {expected}")
            oklog.until(lambda: not any(n.waiting_segments() for n in nodes), "the stores to take everything")
        for n in nodes:  # Each line has two replicas, but must be counted once.
            done = oklog.run("labels", "host", "-store", n.api)
            found = sorted(line.split()[:2] for line in done.stdout.decode().splitlines())
            self.assertEqual(found, [[h, "30"] for h in HOSTS], done.stderr)


if __name__ == "__main__":
    unittest.main()
