"""Tests a node behind nginx with a minimal configuration that contains only `proxy_pass`."""
import http.client
import json
import pathlib
import re
import shutil
import subprocess
import threading
import time
import unittest

import oklog

CONFIGURATION = """
daemon off;
pid {where}/nginx.pid;
error_log {where}/nginx.log;
events {{}}
http {{
  access_log off;
  gzip on;
  client_body_buffer_size 4m;  # The workers have no permission to write temporary files here.
  client_body_temp_path {where}/body;
  proxy_temp_path {where}/proxy;
  fastcgi_temp_path {where}/fastcgi;
  uwsgi_temp_path {where}/uwsgi;
  scgi_temp_path {where}/scgi;
  server {{
    listen {address};
    location / {{ proxy_pass http://{api}; }}
    location /moved/ {{ return 308 https://logs.example/new?key=secret; }}
    location /login/ {{ auth_basic logs; auth_basic_user_file /dev/null; proxy_pass http://{api}/; }}
    {location}
  }}
}}
"""
# A browser sends these headers to the proxy. nginx passes on Origin, but replaces Host with the node's address.
FROM_THE_PAGE = {"Host": "logs.example", "Origin": "https://logs.example"}


def location_of_the_manual(api: str) -> str:
    """Returns the manual's nginx settings for serving a node under /logs/."""
    manual = (pathlib.Path(__file__).resolve().parents[3] / "docs/access.md").read_text(encoding="utf-8")
    return manual.split("```nginx\n")[1].split("```")[0].replace("n1:7650", api)


def accepts(address: str) -> bool:
    try:
        oklog.connect(address).close()
    except ConnectionRefusedError:
        return False
    return True


class BehindNginx(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node().start()
        self.proxy = oklog.free_address()
        path = self.where + "/nginx.conf"
        with open(path, "w", encoding="ascii") as f:
            f.write(CONFIGURATION.format(where=self.where, address=self.proxy, api=self.n.api,
                                         location=location_of_the_manual(self.n.api)))
        program = shutil.which("nginx") or "/usr/sbin/nginx"
        # nginx writes its first messages to its compiled-in log path.
        nginx = subprocess.Popen([program, "-p", self.where, "-c", path], stderr=subprocess.DEVNULL)
        self.addCleanup(nginx.wait, oklog.PATIENCE)  # nginx stops its workers before it exits.
        self.addCleanup(nginx.terminate)
        oklog.until(lambda: accepts(self.proxy), "nginx")

    def ask(self, target: str, method: str = "GET", **headers: str) -> http.client.HTTPResponse:
        c = http.client.HTTPConnection(*oklog.place(self.proxy), timeout=oklog.PATIENCE)
        self.addCleanup(c.close)
        c.request(method, target, headers=headers)
        return c.getresponse()

    def test_the_web_ui_loads_with_its_script(self) -> None:
        page = self.ask("/ui/", **FROM_THE_PAGE)
        self.assertEqual(page.status, 200)
        files = re.findall(r'(?:src|href)="\./(assets/[^"]+)"', page.read().decode())
        self.assertTrue(any(f.endswith(".js") for f in files), files)
        for name in files:
            self.assertEqual(self.ask("/ui/" + name, **FROM_THE_PAGE).status, 200, name)
        for target in ("/ui/", "/metrics", "/-/healthy", "/-/status", "/store/query", "/store/stream", "/store/histogram"):
            answer = self.ask(target, "HEAD")
            self.assertEqual((answer.status, answer.read()), (200, b""), target)

    def test_saving_a_search_fails_with_an_explanation_if_the_proxy_does_not_pass_on_the_host_header(self) -> None:
        def save(path: str) -> tuple[int, bytes]:
            c = http.client.HTTPConnection(*oklog.place(self.proxy), timeout=oklog.PATIENCE)
            self.addCleanup(c.close)
            headers = {"Origin": "http://" + self.proxy, "If-None-Match": "*"}
            c.request("PUT", path + "/documents/search/a", '{"title":"a","query":"?q=a"}', headers)
            answer = c.getresponse()
            return answer.status, answer.read()
        status, reason = save("")
        self.assertEqual(status, 403)
        self.assertIn(b"proxy_set_header Host $http_host", reason)
        self.assertEqual(save("/logs")[0], 200)

    def test_query_results_arrive_complete_through_a_reverse_proxy(self) -> None:
        self.n.forward(b"GET /tea\nGET /coffee\n")
        for flags, expected in ((["tea"], b"GET /tea\n"), (["-c", "GET"], b"2\n"), (["-n", "1", "GET"], b"GET /coffee\n"),
                                (["-C", "1", "tea"], b"GET /tea\nGET /coffee\n")):
            done = oklog.run("query", "-store", self.proxy, *flags)
            self.assertEqual((done.returncode, done.stdout, done.stderr), (0, expected, b""), flags)
        done = oklog.run("query", "-store", self.proxy, "-o", "json", "tea")
        self.assertEqual(json.loads(done.stdout)["line"], "GET /tea")
        self.assertEqual(oklog.run("query", "-store", self.proxy, "cocoa").returncode, 1)

    def test_the_settings_in_the_manual_accept_a_batch_that_exceeds_the_default_limit_of_nginx(self) -> None:
        proxy = http.client.HTTPConnection(*oklog.place(self.proxy), timeout=oklog.PATIENCE)
        self.addCleanup(proxy.close)
        proxy.request("POST", "/logs/ingest/lines", (b"x" * 999 + b"\n") * 1100)
        self.assertEqual(proxy.getresponse().read(), b"1100\n")

    def test_commands_explain_a_redirect_or_a_login_that_the_proxy_demands(self) -> None:
        for path, words in (("moved", b"redirected the request to https://logs.example/new. "),
                            ("login", b"the proxy requires its own login")):
            for command in ("query", "status"):
                done = oklog.run(command, "-store", f"http://{self.proxy}/{path}")
                self.assertEqual(done.returncode, 2)
                self.assertIn(words, done.stderr)

    def test_streamed_lines_pass_through_a_reverse_proxy_without_being_buffered(self) -> None:
        answer = self.ask("/store/stream?q=tea")
        for i in range(3):
            self.n.forward(b"GET /tea/%d\n" % i)
            begun = time.monotonic()
            self.assertTrue(answer.readline().endswith(b" GET /tea/%d\n" % i))
            self.assertLess(time.monotonic() - begun, 5)

    def test_a_truncated_response_never_looks_complete(self) -> None:
        self.n.forward(b"".join(b"%d %s\n" % (i, b"x" * 1000) for i in range(40_000)))
        answer = self.ask("/store/query")
        with oklog.connect(self.n.api) as old:  # This bypasses the proxy, but uses HTTP/1.0 as nginx does.
            old.sendall(b"GET /store/query HTTP/1.0\r\n\r\n")
            self.assertTrue(old.recv(100).startswith(b"HTTP/1.1 200 OK"))
            command = self.popen("query", "-store", self.proxy, "x", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            self.assertEqual(command.stdout.read(2), b"0 ")
            self.n.kill()
            with self.assertRaises(ConnectionResetError):
                oklog.read_all(old)
        with self.assertRaises((http.client.IncompleteRead, ConnectionResetError)):
            answer.read()
        said = {}
        reading = threading.Thread(target=lambda: said.update(out=command.stdout.read()))
        reading.start()
        self.assertIn(b"the response was interrupted", command.stderr.read())
        reading.join()
        self.assertEqual(command.wait(oklog.PATIENCE), 2)
        done = oklog.run("query", "-store", self.proxy, "x")
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"a proxy in front of the store responded with status 502", done.stderr)

    def test_every_command_reports_that_an_error_came_from_the_proxy(self) -> None:
        self.n.kill()
        for command in "agents,alert list,standing list,bucket,keep,erase list,case list,status,members".split(","):
            with self.subTest(command):
                done = oklog.run(*command.split(), "-store", self.proxy)
                self.assertNotEqual(done.returncode, 0)
                self.assertIn(b"a proxy in front of the store responded with status 502", done.stderr)
                self.assertNotIn(b"<html", done.stderr)


if __name__ == "__main__":
    unittest.main()
