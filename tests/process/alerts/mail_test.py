"""Sends alerts as e-mail to a real SMTP server, Debian's aiosmtpd."""
import email
import email.policy
import json
import os
import subprocess
import unittest
from typing import Any

import oklog
from alerts.alerts_test import AlertCase

PYTHON = "/usr/bin/python3"  # Only this interpreter has Debian's packages.
SERVER = os.path.join(os.path.dirname(oklog.__file__), "smtp_server.py")
FROM = ("-set", "smtp.from=oklog@example.com")
LOCAL_RELAY = (*FROM, "-set", "smtp.plain=yes")


class Server:
    """Reads the events that smtp_server.py has printed."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.place = "127.0.0.1:%d" % oklog.until(lambda: self.events("port"), "the SMTP server")[0]["port"]

    def events(self, kind: str) -> list[Any]:
        with open(self.path) as f:
            return [event for line in f if line.endswith("\n") and kind in (event := json.loads(line))]

    def messages(self) -> list[Any]:
        return [email.message_from_string(event["message"], policy=email.policy.default) for event in self.events("to")]


class Mail(AlertCase):
    def setUp(self) -> None:
        super().setUp()
        if subprocess.run([PYTHON, "-c", "import aiosmtpd"], capture_output=True).returncode != 0:
            self.skipTest("python3-aiosmtpd is not installed")
        self.certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", self.certs, "127.0.0.1").returncode, 0)
        self.trust = ("-set", f"smtp.ca.file={self.certs}/ca.crt")
        self.store = self.node(*oklog.QUICK).start()

    def server(self, mode: str, login: str = "", host: str = "127.0.0.1") -> Server:
        path = os.path.join(self.where, f"{mode}-{login}-{host}.json")
        with open(path, "w") as out, open(path + ".log", "w") as log:
            command = [PYTHON, "-B", SERVER, mode, f"{self.certs}/{host}.crt", f"{self.certs}/{host}.key", login]
            self.addCleanup(self.end, subprocess.Popen(command, stdout=out, stderr=log))
        return Server(path)

    def add(self, address: str, *flags: str, code: int = 0) -> str:
        return "".join(self.alert(self.store, "add", "oom", "-q", "OutOfMemory", "-more-than", "0", "-over", "3s",
                                  "-delay", "500ms", "-notify", address, *flags, code=code))

    def try_sending(self, address: str, *flags: str, code: int = 0) -> str:
        self.add(address, *flags)
        said = "".join(self.alert(self.store, "test", "oom", code=code))
        self.alert(self.store, "remove", "oom")
        return said

    def test_the_emails_for_an_alert_and_for_its_resolution_are_readable_and_appear_in_one_thread(self) -> None:
        server = self.server("starttls")
        self.add(f"smtp://{server.place}/ops@example.com,dev@example.com", *FROM, *self.trust, "-by", "app")
        self.judged(self.store, "oom")
        app = "支付服务" * 6 + "\r\nBcc: spy@example.com"
        self.store.forward(json.dumps({"app": app, "msg": "OutOfMemory größer = ."}, ensure_ascii=False).encode() + b"\n")
        oklog.until(lambda: len(server.messages()) == 2, "the alert and its resolution")
        firing, resolved = server.messages()
        self.assertRegex(firing["Subject"], r"^\[oklog\] Firing: oom, app (支付服务){6}")
        self.assertRegex(resolved["Subject"], r"^\[oklog\] Resolved: oom")
        self.assertIn("OutOfMemory größer = .", firing.get_content())
        self.assertIn(f"http://{self.store.api}/ui/", firing.get_content())
        self.assertEqual(resolved["In-Reply-To"], firing["Message-ID"])
        self.assertIsNotNone(firing["Date"].datetime)
        self.assertEqual((firing["Bcc"], firing.defects), (None, []))
        for event in server.events("to"):
            self.assertEqual((event["sender"], event["to"], event["encrypted"]),
                             ("oklog@example.com", ["ops@example.com", "dev@example.com"], True))
            self.assertLessEqual(max(map(len, event["message"].split("\r\n"))), 78)

    def test_a_stack_trace_keeps_its_line_breaks_and_invalid_bytes_are_escaped(self) -> None:
        server = self.server("plain")
        self.add(f"smtp://{server.place}/ops@example.com", *LOCAL_RELAY)
        self.judged(self.store, "oom")
        path = os.path.join(self.where, "app.log")
        with open(path, "wb") as f:
            f.write(b"java.lang.OutOfMemoryError: \xff\n\tat a.B.c(B.java:7)\n\tat a.B.main(B.java:3)\n")
        self.popen("forward", "-file", path, "-multiline", "auto", "-spool", path + ".spool", "tcp://" + self.store.durable,
                   stderr=subprocess.DEVNULL)
        body = oklog.until(server.messages, "the alert")[0].get_content()
        self.assertRegex(body, r"OutOfMemoryError: (\\xff|\ufffd)\r?\n  \tat a.B.c\(B.java:7\)\r?\n  \tat a.B.main")

    def test_smtp_authentication_works_over_starttls_and_over_implicit_tls(self) -> None:
        for mode, scheme, login in (("starttls", "smtp", "PLAIN"), ("tls", "smtps", "LOGIN")):
            server = self.server(mode, login)
            address = f"{scheme}://{server.place}/ops@example.com"
            password = self.private_file("password", "wrong\n")
            flags = (*self.trust, "-set", "smtp.user=oklog@example.com", "-set", "smtp.password.file=" + password)
            self.assertRegex(self.try_sending(address, *flags, code=1), "smtp.password.file: 535")
            self.assertIn("530", self.try_sending(address, *self.trust, *FROM, code=1))
            self.private_file("password", "open sesame\n")
            self.assertIn("accepted the test: 250 Queued", self.try_sending(address, *flags))
            self.assertEqual([event["login"] for event in server.events("login")], [login, login])
            self.assertEqual([event["encrypted"] for event in server.events("to")], [True])
            self.assertRegex(server.messages()[0]["Subject"], r"^\[oklog\] Test: oom")

    def test_nothing_is_sent_unencrypted_or_to_an_unverified_server_by_default(self) -> None:
        plain, untrusted = self.server("plain", "PLAIN"), self.server("starttls", "PLAIN")
        other = f"{self.certs}/other.test"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=other.test", "-addext",
                        "subjectAltName=DNS:other.test", "-out", other + ".crt", "-keyout", other + ".key"],
                       check=True, capture_output=True)
        misnamed = self.server("tls", "PLAIN", host="other.test")
        login = ("-set", "smtp.user=oklog@example.com", "-set", "smtp.password.file=" + self.private_file("p", "open sesame"))
        to = "/ops@example.com"
        self.assertIn("does not offer STARTTLS", self.try_sending(f"smtp://{plain.place}{to}", *login, code=1))
        self.assertIn("smtp.ca.file", self.try_sending(f"smtp://{untrusted.place}{to}", *login, code=1))
        self.assertIn("other.test", self.try_sending(f"smtps://{misnamed.place}{to}", *login,
                                                     "-set", f"smtp.ca.file={other}.crt", code=1))
        self.assertIn("cannot be combined", self.add(f"smtp://{plain.place}{to}", *login, *LOCAL_RELAY, code=2))
        for server in (plain, untrusted, misnamed):
            self.assertEqual(server.events("login") + server.events("rcpt"), [])

    def test_an_email_is_retried_only_after_a_temporary_rejection_and_no_recipient_gets_it_twice(self) -> None:
        server = self.server("plain")
        self.add(f"smtp://{server.place}/ops@example.com,grey@example.com,gone@example.com", *LOCAL_RELAY)
        self.judged(self.store, "oom")
        self.store.forward(b"OutOfMemory\n")
        oklog.until(lambda: self.store.log().count("cannot send a notification: giving up") == 2, "both messages")
        self.assertEqual([event["to"] for event in server.events("to")],
                         [["ops@example.com"], ["grey@example.com"], ["ops@example.com", "grey@example.com"]])
        first, retry, resolved = server.messages()
        self.assertEqual(first["Message-ID"], retry["Message-ID"])
        self.assertIn("Resolved", resolved["Subject"])
        self.assertEqual(server.events("rcpt").count({"rcpt": "gone@example.com"}), 2)
        oklog.until(lambda: "gone@example.com (550 5.1.1 No such user)" in self.alert(self.store, "show", "oom")[0],
                    "the rejection to be shown")
        self.assertIn("a notification was given up", listed := self.alert(self.store, "list")[0])
        self.assertNotRegex(listed, "retrying|cannot send")

    def test_a_webhook_and_the_mail_server_do_not_get_each_others_secrets(self) -> None:
        server, hook = self.server("starttls", "PLAIN"), self.hook()
        address = f"smtp://{server.place}/ops@example.com"
        for_hook = ("-set", "user=oklog@example.com", "-set", "password.file=" + self.private_file("p", "open sesame"))
        self.assertIn("password.file", self.add(address, *FROM, *for_hook, code=2))
        self.assertIn("530", self.try_sending(address, "-notify", hook.url, *FROM, *self.trust, *for_hook, code=1))
        self.assertEqual((server.events("login"), len(hook.calls)), ([], 1))
        for_mail = ("-set", "smtp.user=oklog@example.com", "-set", f"smtp.password.file={self.where}/p")
        self.assertIn("different servers", self.add(address, "-notify", "smtp://127.0.0.1:%d/a@example.com" % oklog.free_port(),
                                                    *for_mail, code=2))

    def test_a_team_token_cannot_add_an_email_recipient_to_an_alert(self) -> None:
        server = self.server("plain")
        self.store.stop()
        access = self.private_file("access")
        admin = {"OKLOG_TOKEN": self.make_token(access, "ops", "-may", "admin")}
        team = {"OKLOG_TOKEN": self.make_token(access, "shop", "-may", "alert", "-topics", "shop")}
        api = self.node("-access", access).start().api
        address = f"smtp://{server.place}/shop@example.com"
        allowed = oklog.run("alert", "allow", "mail", "-notify", address, *LOCAL_RELAY, "-store", api, env=admin)
        self.assertEqual(allowed.returncode, 0, allowed.stderr)
        add = ("alert", "add", "x", "-q", "x", "-more-than", "0", "-store", api, "-notify")
        for flags in ((address + ",spy@example.com", *LOCAL_RELAY), ("mail", "-set", "smtp.to=spy@example.com"),
                      ("mail", "-set", "smtp.from=spy@example.com")):
            self.assertNotEqual(oklog.run(*add, *flags, env=team).returncode, 0, flags)
        self.assertEqual(oklog.run(*add, "mail", env=team).returncode, 0)
        self.assertEqual(oklog.run("alert", "test", "x", "-store", api, env=team).returncode, 0)
        self.assertEqual([event["to"] for event in server.events("to")], [["shop@example.com"]])


if __name__ == "__main__":
    unittest.main()
