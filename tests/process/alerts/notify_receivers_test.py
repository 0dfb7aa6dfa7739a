"""Tests PagerDuty, Teams, templates and proxies, using the real binary and mock services."""
import http.server
import json
import os
import ssl
import threading
import unittest
from email.message import Message
from typing import Any, NamedTuple

import oklog
from alerts.alerts_test import AlertCase
from tinyproxy import Tinyproxy

KEY = "0123456789abcdef0123456789abcdef"


class Request(NamedTuple):
    headers: Message
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


class Service:
    """Accepts every POST, and records it by its path."""

    def __init__(self, case: unittest.TestCase, certs: str = "") -> None:
        self.requests: list[tuple[str, Request]] = []
        requests = self.requests

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                requests.append((self.path, Request(self.headers, self.rfile.read(int(self.headers["Content-Length"])))))
                reply = b'{"errors":false,"items":[{"create":{"status":201}}]}'
                self.send_response(200)
                self.send_header("Content-Length", str(len(reply)))
                self.end_headers()
                self.wfile.write(reply)

            def log_message(self, *args: Any) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if certs:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(f"{certs}/127.0.0.1.crt", f"{certs}/127.0.0.1.key")
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        case.addCleanup(server.server_close)
        case.addCleanup(server.shutdown)
        self.port = server.server_port
        self.place = f"127.0.0.1:{self.port}"
        self.url = ("https://" if certs else "http://") + self.place

    def at(self, path: str) -> list[Request]:
        return [request for target, request in self.requests if target.split("?")[0].endswith(path)]


class Receivers(AlertCase):
    def test_an_alert_rule_can_notify_every_kind_of_receiver_and_no_receiver_gets_the_secret_of_another(self) -> None:
        node, own, pager, teams = self.node(*oklog.QUICK).start(), Service(self), Service(self), Service(self)
        template = self.private_file("template", "[{{state}}] {{action}} {{id}}")
        self.alert(node, "add", "oom", "-q", "OutOfMemory", "-over", "2s", "-delay", "1s", "-more-than", "0",
                   "-notify", own.url + "/hook", "-notify", "alertmanager://" + own.place,
                   "-notify", "pagerduty:" + pager.url, "-notify", f"teams+{teams.url}/flow?sig=1", "-template", template,
                   "-set", "pagerduty.key.file=" + self.private_file("key", KEY + "\n"), "-set", "pagerduty.severity=error",
                   "-set", "token.file=" + self.private_file("token", "t0ken"), "-set", "header=Content-Type: text/x-log")

        def fired() -> bool:
            node.forward(b"OutOfMemory\n")
            return bool(pager.requests)
        oklog.until(fired, "the incident")
        oklog.until(lambda: min(len(pager.requests), len(teams.requests), len(own.at("/hook"))) >= 2, "the alert to resolve")
        trigger, resolve = (request.json() for request in pager.at("/v2/enqueue")[:2])
        key = trigger["dedup_key"]
        self.assertEqual((trigger["event_action"], trigger["payload"]["severity"]), ("trigger", "error"))
        self.assertEqual(resolve, {"routing_key": KEY, "event_action": "resolve", "dedup_key": key})
        self.assertEqual([request.body.decode() for request in own.at("/hook")[:2]],
                         [f"[firing] trigger {key}", f"[resolved] resolve {key}"])
        self.assertIn("Firing: oom", json.dumps(teams.at("/flow")[0].json()["attachments"][0]["content"]["body"]))
        self.assertEqual(own.at("/hook")[0].headers.get_all("Content-Type"), ["text/x-log"])
        self.assertEqual(own.at("/alerts")[0].headers.get_all("Content-Type"), ["application/json"])
        for service in (own, pager, teams):
            for _, request in service.requests:
                sent = str(request.headers) + request.body.decode()
                self.assertEqual((KEY in sent, "t0ken" in sent), (service is pager, service is own))

    def test_a_mistake_in_a_template_is_reported_with_its_position(self) -> None:
        node = self.node(*oklog.QUICK).start()
        template = self.private_file("template", '[{"text": "{{title}}",\n  "name": {{name}}}]')
        _, why = self.alert(node, "add", "oom", "-more-than", "0", "-notify", Service(self).url, "-template", template, code=2)
        self.assertIn("line 2, column 11: this is not valid JSON", why)

    def test_a_team_can_use_only_allowed_receivers_and_read_only_users_cannot_see_the_paths_in_receiver_urls(self) -> None:
        access, service = self.private_file("access"), Service(self)
        tokens = {who: self.make_token(access, who, "-may", may, "-topics", topics)
                  for who, may, topics in (("ops", "admin", "*"), ("shop", "alert", "shop"), ("guest", "read", "*"))}
        node = self.node(*oklog.QUICK, "-access", access).start()

        def alert(who: str, command: str) -> int:
            return int(oklog.run("alert", *command.split(), "-store", node.api, env={"OKLOG_TOKEN": tokens[who]}).returncode)
        pager = f"-notify pagerduty:{service.url} -set pagerduty.key.file={self.private_file('key', KEY)}"
        teams = f"-notify teams+{service.url}/hush?sig=hush"
        for name, flags in (("pager", pager), ("chat", teams)):
            self.assertNotEqual(alert("shop", f"add oom -more-than 0 {flags}"), 0)
            self.assertEqual(alert("ops", f"allow {name} -topic shop {flags}"), 0)
        self.assertEqual(alert("shop", "add oom -more-than 0 -notify pager -notify chat"), 0)
        self.assertEqual(alert("shop", "test oom"), 0)
        self.assertEqual([request.json()["event_action"] for request in service.at("/v2/enqueue")], ["trigger", "resolve"])
        self.assertEqual(len(service.at("/hush")), 1)
        for route in ("/documents/alert", "/documents/receiver", "/standing"):
            status, _, body = node.get(route, {"Authorization": "Bearer " + tokens["guest"]})
            self.assertEqual((status, b"hush" in body), (200, False), body)


class Proxy(AlertCase):
    def setUp(self) -> None:
        super().setUp()
        self.certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", self.certs, "127.0.0.1").returncode, 0)
        self.plain, self.secure = Service(self), Service(self, self.certs)
        self.address = ("-set", "proxy=" + Tinyproxy(self, self.secure.port).url)
        self.proxy = (*self.address, "-set", "proxy.user=ann", "-set", "proxy.password.file=" + self.private_file("pw", "s3cret"))

    def test_alert_notifications_are_sent_through_the_configured_proxy(self) -> None:
        node = self.node(*oklog.QUICK).start()
        rule = ("add", "oom", "-q", "OutOfMemory", "-more-than", "0", "-notify", self.plain.url + "/hook",
                "-notify", "alertmanager://" + self.plain.place, "-notify", f"teams+{self.secure.url}/flow",
                "-notify", "pagerduty:" + self.secure.url, "-set", f"ca.file={self.certs}/ca.crt",
                "-set", "pagerduty.key.file=" + self.private_file("key", KEY),
                "-set", "token.file=" + self.private_file("token", "t0ken"))
        self.alert(node, *rule, *self.address)
        self.assertEqual(self.alert(node, "test", "oom", code=1)[0].count("proxy.password.file"), 4)
        self.assertEqual(self.plain.requests + self.secure.requests, [])
        self.alert(node, *rule, *self.proxy, "-replace")
        self.assertEqual(self.alert(node, "test", "oom")[0].count("accepted the test"), 4)
        self.assertEqual((len(self.plain.requests), len(self.secure.requests)), (2, 3))
        for _, request in self.plain.requests:
            self.assertIn("tinyproxy", request.headers["Via"])
        # oklog must not send the bearer token, because the proxy could forward it to another machine unencrypted.
        for _, request in self.plain.requests + self.secure.requests:
            self.assertNotIn("authorization", str(request.headers).lower())

    def test_outputs_send_lines_through_the_configured_proxy(self) -> None:
        node = self.node(*oklog.QUICK).start()
        outputs = {"/lines": self.plain.url + "/lines", "/push": "loki://" + self.plain.place,
                   "/_bulk": f"es://{self.plain.place}/logs"}
        node.forward(b"one line\n")
        for number, (path, address) in enumerate(outputs.items()):
            done = oklog.run("standing", "add", f"out{number}", "-from", "1h", *self.proxy, "-store", node.api, address)
            self.assertEqual(done.returncode, 0, done.stderr)
        for path in outputs:
            self.assertIn("tinyproxy", oklog.until(lambda: self.plain.at(path), path)[0].headers["Via"])


if __name__ == "__main__":
    unittest.main()
