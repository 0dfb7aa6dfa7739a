"""Tests curl, Prometheus, openssl, nginx and netcat against a node with access control, using valid and invalid
credentials."""
import json
import os
import re
import shutil
import subprocess
import unittest
import urllib.request

import oklog
from access.proxy_test import accepts

QUESTION = "/store/query?from=1h"
# These are the clients' source addresses. The `readers` line of the access file covers both PROXY and READER.
STRANGER, OLD_HOST, PROXY, READER = "127.0.0.2", "127.0.0.3", "127.0.0.5", "127.0.0.7"
OLD_APP = "127.0.0.9"  # This is the name in a client certificate. It is an IP address so that no DNS lookup is needed.
ACCESS = f"""
old-hosts write default from:{OLD_HOST}/32
readers   read  default from:127.0.0.4/30
old-app   write default cert:{OLD_APP}
"""

NGINX = """
daemon off;
pid {where}/nginx.pid;
error_log {where}/nginx.log;
events {{}}
http {{
  access_log off;
  client_body_temp_path {where}/body;
  proxy_temp_path {where}/proxy;
  fastcgi_temp_path {where}/fastcgi;
  uwsgi_temp_path {where}/uwsgi;
  scgi_temp_path {where}/scgi;
  server {{
    listen {address} ssl;
    ssl_certificate {certs}/localhost.crt;
    ssl_certificate_key {certs}/localhost.key;
    location / {{
      proxy_pass http://{api};
      proxy_bind {proxy};
      proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
      proxy_set_header X-Forwarded-Proto $scheme;
    }}
  }}
}}
"""

PROMETHEUS = """
global: {{scrape_interval: 2s, scrape_timeout: 2s}}
scrape_configs:
  - job_name: token
    authorization: {{credentials_file: {right}}}
    static_configs: [{{targets: ["{api}"]}}]
  - job_name: password
    basic_auth: {{username: prometheus, password_file: {right}}}
    static_configs: [{{targets: ["{api}"]}}]
  - job_name: tls
    scheme: https
    tls_config: {{ca_file: {certs}/ca.crt}}
    authorization: {{credentials_file: {right}}}
    static_configs: [{{targets: ["{named}"]}}]
  - job_name: unknown authority
    scheme: https
    authorization: {{credentials_file: {right}}}
    static_configs: [{{targets: ["{named}"]}}]
  - job_name: wrong
    authorization: {{credentials_file: {wrong}}}
    static_configs: [{{targets: ["{api}"]}}]
  - job_name: missing
    static_configs: [{{targets: ["{api}"]}}]
"""


class Clients(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.certs = os.path.join(self.where, "certs")
        made = oklog.run("tls", self.certs, "localhost", OLD_APP)
        self.assertEqual(made.returncode, 0, made.stderr)
        self.ca = os.path.join(self.certs, "ca.crt")
        access = self.private_file("access", ACCESS)
        self.right = self.make_token(access, "ann", "-may", "read")
        self.expired = self.make_token(access, "bob", "-may", "read", "-until", "2099-01-01")
        self.watcher = self.make_token(access, "prometheus", "-may", "watch")
        self.ops = self.make_token(access, "ops", "-may", "admin")
        with open(access, encoding="ascii") as f:
            lines = f.read()
        self.private_file("access", lines.replace("until=2099", "until=2020"))
        self.wrong = self.make_token(self.private_file("elsewhere", "everyone admin * open\n"), "ann", "-may", "admin")
        self.n = self.node("-access", access, "-proxy", PROXY + "/32", "-tls.ca", self.ca, "-tls.cert",
                           self.certs + "/localhost.crt", "-tls.key", self.certs + "/localhost.key").start()

    @staticmethod
    def named(address: str) -> str:
        """Returns the address with the host name that is in the node's certificate."""
        return "localhost:" + address.rsplit(":", 1)[1]

    def stored(self, *flags: str) -> bytes:
        done = self.n.query(*flags, env={"HOME": self.where, "OKLOG_TOKEN": self.ops})
        self.assertNotEqual(done.returncode, 2, done.stderr)
        return bytes(done.stdout)

    def curl(self, url: str, *flags: str) -> int:
        """Sends a request with curl, and returns the HTTP status."""
        done = subprocess.run(["curl", "-sS", "-o", os.devnull, "-w", "%{http_code}", "--cacert", self.ca, *flags, url],
                              capture_output=True, timeout=oklog.PATIENCE, check=False, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        return int(done.stdout)

    def test_curl_can_send_a_token_as_a_bearer_token_a_password_or_an_api_key(self) -> None:
        for base in (f"http://{self.n.api}", f"https://{self.named(self.n.api)}"):
            self.assertEqual(self.curl(base + QUESTION), 401)
            for token, status in ((self.right, 200), (self.expired, 401), (self.wrong, 401), (self.right[:-1], 401)):
                for flags in (("-H", f"Authorization: Bearer {token}"), ("-u", f"anybody:{token}"),
                              ("-H", f"Authorization: ApiKey {token}")):
                    with self.subTest(base, flags=flags):
                        self.assertEqual(self.curl(base + QUESTION, *flags), status)
        self.assertNotIn("oklog_", self.n.log())

    def targets(self, address: str) -> dict[str, tuple[str, str]]:
        """Returns the health and the last error of each Prometheus job."""
        with urllib.request.urlopen(f"http://{address}/api/v1/targets?state=active", timeout=oklog.PATIENCE) as answer:
            found = json.load(answer)["data"]["activeTargets"]
        return {t["labels"]["job"]: (t["health"], t["lastError"]) for t in found}

    def test_prometheus_scrapes_with_a_token_and_over_tls(self) -> None:
        if shutil.which("prometheus") is None:
            self.skipTest("prometheus is not installed")
        told = PROMETHEUS.format(right=self.private_file("right", self.watcher), wrong=self.private_file("wrong", self.wrong),
                                 certs=self.certs, api=self.n.api, named=self.named(self.n.api))
        address = oklog.free_address()
        with open(self.where + "/prometheus.log", "wb") as log:
            server = subprocess.Popen(["prometheus", "--config.file", self.private_file("prometheus.yml", told),
                                       "--storage.tsdb.path", self.where + "/tsdb", "--web.listen-address", address],
                                      stdout=log, stderr=log)
        self.addCleanup(server.wait, oklog.PATIENCE)
        self.addCleanup(server.kill)
        oklog.until(lambda: accepts(address) and self.curl(f"http://{address}/-/ready") == 200, "prometheus")
        refused = "server returned HTTP status 401 Unauthorized"
        expected = {"token": "", "password": "", "tls": "", "unknown authority": "certificate signed by unknown authority",
                    "wrong": refused, "missing": refused}
        seen: dict[str, str] = {}

        def all_asked() -> bool:
            # Keep only the first scrape result of each job, because the node returns a different error after a wrong
            # token is used repeatedly.
            for job, (health, error) in self.targets(address).items():
                if health != "unknown" and "deadline exceeded" not in error:
                    seen.setdefault(job, error)
            return len(seen) == len(expected)
        oklog.until(all_asked, "a scrape of each job")
        for job, error in expected.items():
            self.assertRegex(seen[job], error + "$", job)

    def s_client(self, address: str, text: str, *flags: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(["openssl", "s_client", "-connect", address, "-CAfile", self.ca, "-verify_return_error",
                               "-verify_hostname", "localhost", "-quiet", *flags], input=text, capture_output=True,
                              timeout=oklog.PATIENCE, check=False, text=True)

    def test_openssl_can_run_a_query_and_send_lines_with_a_client_certificate(self) -> None:
        head = (f"GET {QUESTION} HTTP/1.1", "Host: localhost", "Connection: close", f"Authorization: Bearer {self.right}")
        question = "\r\n".join(head) + "\r\n\r\n"
        answer = self.s_client(self.n.api, question)
        self.assertRegex(answer.stdout, r"\AHTTP/1.1 200 ", answer.stderr)
        old = self.s_client(self.n.api, question, "-tls1_1", "-cipher", "DEFAULT@SECLEVEL=0")
        self.assertNotEqual(old.returncode, 0)
        self.assertIn("alert protocol version", old.stderr)
        pair = ("-cert", f"{self.certs}/{OLD_APP}.crt", "-key", f"{self.certs}/{OLD_APP}.key")
        self.s_client(self.n.fast, "with a certificate\n", "-no_ign_eof", *pair)
        nobody = self.s_client(self.n.fast, "without one\n")
        self.assertIn("ERR 401", nobody.stdout)
        oklog.until(self.stored, "the line")
        self.assertEqual(self.stored("-where", "sender=old-app"), b"with a certificate\n")
        self.assertEqual(self.stored(), b"with a certificate\n")

    def test_netcat_can_send_lines_only_from_an_allowed_address(self) -> None:
        host, port = oklog.place(self.n.durable)

        def netcat(source: str) -> str:
            done = subprocess.run(["nc", "-N", "-s", source, host, str(port)], input=f"from {source}\n", capture_output=True,
                                  timeout=oklog.PATIENCE, check=False, text=True)
            return done.stdout
        self.assertEqual(netcat(OLD_HOST), "")
        self.assertRegex(netcat(STRANGER), r"\AERR 401 .*\n\Z")
        self.assertEqual(self.stored("-where", "sender=old-hosts"), f"from {OLD_HOST}\n".encode())
        self.assertEqual(self.stored(), f"from {OLD_HOST}\n".encode())

    def test_clients_behind_nginx_do_not_inherit_the_permissions_of_its_address(self) -> None:
        address = oklog.free_address()
        path = self.private_file("nginx.conf", NGINX.format(where=self.where, certs=self.certs, address=address, api=self.n.api,
                                                            proxy=PROXY))
        program = shutil.which("nginx") or "/usr/sbin/nginx"
        nginx = subprocess.Popen([program, "-p", self.where, "-c", path], stderr=subprocess.DEVNULL)
        self.addCleanup(nginx.wait, oklog.PATIENCE)
        self.addCleanup(nginx.terminate)
        oklog.until(lambda: accepts(address), "nginx")
        url = f"https://{self.named(address)}{QUESTION}"
        come = ("--interface", READER)
        self.assertEqual(self.curl(f"http://{self.n.api}{QUESTION}", *come), 200)
        self.assertEqual(self.curl(url, *come), 401)
        self.assertEqual(self.curl(url, *come, "-H", f"X-Forwarded-For: {READER}"), 401)
        self.assertEqual(self.curl(url, *come, "-u", f"ann:{self.wrong}"), 401)
        self.assertEqual(self.curl(url, *come, "-u", f"ann:{self.right}"), 200)
        # The audit entry must have the client's address, not the proxy's. The client reached the proxy over TLS, so
        # its token was not sent unencrypted.
        said = oklog.until(lambda: re.search(rb'.*"ann".*', self.stored("-topic", "oklog-audit")), "the audit").group()
        self.assertEqual(json.loads(said)["from"], READER)


if __name__ == "__main__":
    unittest.main()
