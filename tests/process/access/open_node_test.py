"""Tests what a node without an access file refuses: foreign host names, browsers on the plain TCP ports, and file settings
that would use root's permissions."""
import http.client
import json
import os
import pathlib
import shutil
import socket
import subprocess
import unittest

import cluster
import nginx
import oklog
from access.proxy_test import location_of_the_manual

QUERY = "/store/query?from=1h"
AS_NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]


def ask(address, method, target, headers=None, body=None):
    connection = http.client.HTTPConnection(*oklog.place(address), timeout=oklog.PATIENCE)
    try:
        connection.request(method, target, body, headers or {})
        response = connection.getresponse()
        return response.status, response.read().decode(errors="replace")
    finally:
        connection.close()


class HostNames(oklog.Case):
    def start(self, *flags):
        self.n = self.node(*flags).start()
        self.port = oklog.place(self.n.api)[1]

    def under(self, name, target=QUERY):
        return ask(self.n.api, "GET", target, {"Host": f"{name}:{self.port}"})

    def test_a_foreign_name_is_refused_and_the_advice_allows_it(self):
        self.start("-ui.url", "https://UI.example/logs")
        self.n.forward(b"a private line\n")
        for target in (QUERY, "/documents/alert", "/-/status", "/metrics", "/loki/api/v1/labels", "/ui/", "/store/_roster"):
            for name in ("rebind.example", "rebind.example.", "localhost.rebind.example", "a.notlocal", "127.0.0.1.example"):
                self.assertEqual(self.under(name, target)[0], 421, (name, target))
        advice = self.under("rebind.example")[1].split("with -api.host ")[1].split()[0]
        self.n.stop()
        self.start("-ui.url", "https://UI.example/logs", "-api.host", advice)
        for name in ("rebind.example", "localhost", "127.0.0.1", "ui.example"):
            status, body = self.under(name)
            self.assertEqual((status, "a private line" in body), (200, True), name)
        self.assertEqual(self.under("other.example")[0], 421)

    def test_aliases_pushes_and_health_checks_keep_working(self):
        self.start("-ui.url", "https://ui.example/logs")
        for name in ("localhost", "localhost.", "127.0.0.1", "[::1]", "10.1.2.3", "oklog", "a.localhost", "nas.LOCAL",
                     "nas.local.", "host.docker.internal", "nas.home.arpa", "UI.example", socket.gethostname()):
            self.assertEqual(self.under(name)[0], 200, name)
        for host in ("logs.example", f"logs.example:{self.port + 1}"):
            self.assertEqual(ask(self.n.api, "GET", QUERY, {"Host": host})[0], 200, host)
        for target in ("/-/healthy", "/-/ready", "/health", "/ready", "/_license"):
            self.assertEqual(self.under("logs.example", target)[0], 200, target)
        host = f"logs.example:{self.port}"
        self.assertEqual(ask(self.n.api, "POST", "/ingest/lines", {"Host": host}, "shipped\n")[0] // 100, 2)
        self.assertEqual(ask(self.n.api, "POST", "/ingest/lines", {"Host": host, "Origin": "http://" + host}, "forged\n")[0], 403)
        self.assertEqual(self.n.lines(), b"shipped\n")

    def test_a_node_with_an_access_file_accepts_any_name(self):
        self.start("-access", self.private_file("access", "everyone admin * open\n"))
        self.assertEqual(self.under("logs.example")[0], 200)

    def test_the_hosts_file_and_the_machines_names_are_accepted_without_a_restart(self):
        hosts = pathlib.Path(self.private_file("hosts", "127.0.0.1\tlocalhost Listed.example # comment.example\n"))
        domains = self.private_file("resolv.conf", "search corp.example\n")
        mounts = f"mount --bind {hosts} /etc/hosts && mount --bind {domains} /etc/resolv.conf"
        script = f'hostname box.example && {mounts} && exec "$@"'
        isolated = ["unshare", "--map-root-user", "--mount", "--uts", "sh", "-c", script, "sh"]
        if subprocess.run([*isolated, "true"], capture_output=True, check=False).returncode != 0:
            self.skipTest("mount namespaces are unavailable")
        self.n = self.node("-name", "n1")
        command = self.n.command()
        self.n.command = lambda: isolated + command
        self.port = oklog.place(self.n.start().api)[1]
        for name, status in (("listed.example", 200), ("box.example", 200), ("box.example.corp.example", 200),
                             ("comment.example", 421), ("corp.example", 421), ("later.example", 421)):
            self.assertEqual(self.under(name)[0], status, name)
        hosts.write_text("::1 later.example\n", encoding="ascii")
        oklog.until(lambda: self.under("later.example")[0] == 200, "the new name")
        self.assertEqual(self.under("listed.example")[0], 421)

    def test_nginx_in_front_of_a_loopback_node_needs_no_new_setting(self):
        self.start()
        locations = {"/plain": "", "/host": "proxy_set_header Host $host;", "/whole": "proxy_set_header Host $http_host;"}
        server = "".join(f"location {path}/ {{ proxy_pass http://{self.n.api}/; {more} }}" for path, more in locations.items())
        proxy = nginx.start(self, server + location_of_the_manual(self.n.api))
        for path in (*locations, "/logs"):
            for host in ("logs.example.com", f"logs.example.com:{oklog.place(proxy)[1]}"):
                self.assertEqual(ask(proxy, "POST", path + "/ingest/lines", {"Host": host}, f"{path} {host}\n")[0] // 100, 2)
                status, body = ask(proxy, "GET", path + QUERY, {"Host": host})
                self.assertEqual((status, f"{path} {host}\n" in body), (200, True), body)
                self.assertEqual(ask(proxy, "GET", path + "/ui/", {"Host": host})[0], 200)
        self.assertEqual(self.under("logs.example.com")[0], 421)


class PlainPorts(oklog.Case):
    def test_a_browsers_request_is_refused_and_reported(self):
        n = self.node().start()
        for address in (n.fast, n.durable):
            for method, target, header in (("POST", "/", "Origin: null"), ("GET", "/forged", "User-Agent: Mozilla/5.0"),
                                           ("POST", "/" + "a" * 2_000_000, "Origin: http://site.example"),
                                           ("POST", "/" + "a" * 3_000_000, "Origin: http://site.example")):
                request = f"{method} {target} HTTP/1.1\r\nHost: {address}\r\nConnection: keep-alive\r\n{header}\r\n\r\n\nforged\n"
                self.assertTrue(oklog.send(address, request.encode()).startswith(b"HTTP/1.1 400 "), (len(target), header))
        self.assertEqual(n.lines(), b"")
        oklog.until(lambda: b"HTTP request" in oklog.run("status", "-losses", "-json", "-store", n.api).stdout, "the loss log")

    def test_lines_that_look_like_a_request_are_stored(self):
        n = self.node().start()
        logs = [b"GET /tea HTTP/1.1\n", b"GET /tea HTTP/1.1\r\nGET /cup HTTP/1.1\r\n", b"GET /" + b"a" * 100_000 + b" HTTP/1.1\n",
                b"GET /shop HTTP/1.1\r\nHost: shop\r\n\r\nOrigin: Assam\r\n", b"POST"]
        for log in logs:
            self.assertEqual(oklog.send(n.durable, log), b"")
        self.assertEqual(sorted(n.lines().split(b"\n")), sorted((b"".join(logs) + b"\n").split(b"\n")))
        with oklog.connect(n.fast) as pipe:
            pipe.sendall(b"GET /quiet HTTP/1.1\r\n")
            oklog.until(lambda: n.lines("-q", "/quiet"), "the line of a pipe that stays open")


@unittest.skipUnless(os.geteuid() == 0 and shutil.which("setpriv"), "only root can act as two users")
class RootNode(cluster.ClusterCase):
    def setUp(self):
        super().setUp()
        os.chmod(self.where, 0o755)
        self.program = shutil.copy(shutil.which(oklog.BIN), self.where + "/oklog")
        self.secret = self.private_file("secret", "secret\n")
        self.output = f"file:{self.where}/written"
        self.hook = "http://" + oklog.free_address()

    def as_nobody(self, node, *args):
        return subprocess.run([*AS_NOBODY, self.program, *args, "-store", node.api], capture_output=True, text=True, cwd="/",
                              env=oklog.environment({"HOME": "/nonexistent"}), timeout=oklog.PATIENCE, check=False)

    def assert_refused(self, node, *args):
        done = self.as_nobody(node, *args)
        self.assertNotEqual(done.returncode, 0, args)
        self.assertIn("runs as root", done.stdout + done.stderr, args)

    def assert_accepted(self, done):
        self.assertEqual(done.returncode, 0, done.stderr)

    def ordinary_member(self, name):
        node = self.member(name)
        node.binary = self.program
        os.chown(node.where, 65534, 65534)
        command = node.command()
        node.command = lambda: AS_NOBODY + command
        return node

    def test_only_root_may_name_files(self):
        n = self.member("n1").start()
        alert = ("-q", "x", "-more-than", "0", "-notify", self.hook)
        rules = pathlib.Path(self.where, "rules.yaml")
        rules.write_text(f"receivers:\n  - name: ops\n    notify: [{self.hook}]\n    set: {{token.file: {self.secret}}}\n",
                         encoding="ascii")
        rules.chmod(0o644)
        self.assert_refused(n, "standing", "add", "out", self.output)
        self.assert_refused(n, "standing", "add", "out", "-set", "ca.file=" + self.secret, self.hook)
        self.assert_refused(n, "alert", "add", "a", *alert, "-set", "token.file=" + self.secret)
        self.assert_refused(n, "config", "apply", "-yes", str(rules))
        self.assert_accepted(self.as_nobody(n, "alert", "add", "a", *alert))
        self.assert_accepted(oklog.run("config", "apply", "-yes", str(rules), "-store", n.api))
        self.assert_refused(n, "alert", "add", "b", *alert[:-1], "ops")
        self.assert_accepted(oklog.run("alert", "add", "b", *alert[:-1], "ops", "-store", n.api))
        self.assert_refused(n, "alert", "test", "b")

        self.assert_accepted(oklog.run("standing", "add", "out", "-from", "1h", self.output, "-store", n.api))
        for verb in ("pause", "resume"):
            self.assert_accepted(self.as_nobody(n, "standing", verb, "out"))
        self.assert_refused(n, "standing", "add", "out", "-replace", self.output + "2")

    def test_root_is_recognised_over_ipv6(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("IPv6 is unavailable")
        n = self.member("n1", "-api", "localhost:0").start()
        for number, ip in enumerate(("::1", "::ffff:127.0.0.1")):
            rule = json.dumps({"question": "q=x", "from": "2026-01-01T00:00:00Z", "to": self.output, "paused": True})
            port = oklog.place(n.api)[1]
            status, body = ask(f"[{ip}]:{port}", "PUT", f"/documents/transfer/t{number}", {"If-None-Match": "*"}, rule)
            self.assertEqual(status, 200, body)

    def test_a_webhook_to_the_node_itself_does_not_count_as_root(self):
        n = self.member("n1").start()
        inner = {"question": "q=x", "more_than": 0, "notify": [self.hook], "settings": {"token.file": self.secret}}
        outer = {"question": "q=x", "more_than": 0, "notify": [f"http://{n.api}/standing/alert/_test"],
                 "template": json.dumps(inner)}
        status, body = ask(n.api, "POST", "/standing/alert/_test", body=json.dumps(outer))
        self.assertEqual(status, 200, body)
        self.assertIn("400", json.loads(body)["told"][0]["error"])

    def test_an_ordinary_node_refuses_files_once_a_root_node_has_joined(self):
        first = self.ordinary_member("n1").start()
        self.assert_accepted(self.as_nobody(first, "standing", "add", "early", "-from", "1h", f"file:{first.where}/early"))
        root = self.member("n2", peer=first).start()
        self.see([first, root], "alive", "alive")
        self.assert_refused(first, "standing", "add", "out", self.output)
        first.forward(b"saved rules keep running\n")
        early = pathlib.Path(first.where, "early")
        oklog.until(lambda: early.exists() and b"keep running" in early.read_bytes(), "the saved output")
        root.stop()
        self.assert_refused(first, "standing", "add", "out", self.output)
        self.assert_accepted(oklog.run("standing", "add", "out", self.output, "-store", first.api))


if __name__ == "__main__":
    unittest.main()
