"""Tests what commands report when they withhold a token because a connection is not encrypted.

Tokens are always sent over loopback, so these tests run in their own network namespace, which has another address.
"""
import json
import os
import shutil
import subprocess
import sys
import unittest

import oklog
from cluster import ClusterCase

ADDRESS = "10.77.0.1"


def load_tests(loader, _tests, _pattern):
    """Selects only Namespace, which runs the other tests by name."""
    return loader.loadTestsFromTestCase(Namespace)


class Namespace(unittest.TestCase):
    def test_the_commands_in_a_network_namespace(self):
        if not shutil.which("ip") or subprocess.run(["unshare", "-rn", "true"], capture_output=True, check=False).returncode:
            self.skipTest("namespaces need unshare and ip")
        script = f'ip link set lo up && ip address add {ADDRESS}/32 dev lo && exec "$@"'
        done = subprocess.run(["unshare", "-rn", "sh", "-c", script, "-", sys.executable, __file__, "Withheld"],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)


class Withheld(ClusterCase):
    def start(self, rules, *flags):
        """Starts two nodes that advertise ADDRESS, and returns the API port of the first."""
        access = self.private_file("access", "local watch - from:127.0.0.0/8\n" + rules)
        self.admin = self.make_token(access, "ops", "-may", "admin")
        self.team = self.make_token(access, "ana", "-may", "read", "-topics", "shop")
        keyring = self.private_file("keyring", "A" * 43 + "=\n")
        peer = []
        ports = []
        for name in ("n1", "n2"):
            ports.append(oklog.free_port())
            gossip = f"{ADDRESS}:{oklog.free_port()}"
            self.member(name, "-name", name, "-api", f"0.0.0.0:{ports[-1]}", "-cluster", gossip, "-access", access,
                        "-cluster.keyring", keyring, *peer, *flags).start()
            peer = ["-peer", gossip]
        self.local, self.remote = f"127.0.0.1:{ports[0]}", f"{ADDRESS}:{ports[0]}"
        oklog.until(lambda: self.command("query", "-c", "-store", self.local)[0] in (0, 1)
                    and "n2" in self.command("members", "-store", self.local)[1], "the cluster to form")

    def command(self, *args, token=None):
        done = oklog.run(*args, env={"OKLOG_TOKEN": token or self.admin})
        return done.returncode, done.stdout.decode(), done.stderr.decode()

    def healthy_status(self, *flags):
        """Waits for the verdict OK, and returns stderr."""
        def attempt():
            code, out, err = self.command("status", *flags)
            return [err] if code == 0 and out.startswith("OK: Both nodes are up") else None
        return oklog.until(attempt, "the verdict OK")[0]

    def assert_said_once(self, text):
        self.assertEqual((text.count("was not sent"), text.count("-token.plain")), (1, 1), text)
        self.assertNotRegex(text, "(?i)restart|not respond|unreachable")

    def test_nodes_that_did_not_get_the_token_are_not_reported_as_down(self):
        self.start("")
        warning = self.healthy_status("-store", self.local)
        self.assert_said_once(warning)
        self.assertIn("Set up TLS", warning)
        report = json.loads(self.command("status", "-json", "-store", self.local)[1])
        self.assertEqual((len(report["nodes"]), report["silent"]), (2, []))

        code, out, err = self.command("status", "-store", self.local, token=self.team)
        self.assertEqual(code, 0, out)
        self.assertRegex(out, "^UNKNOWN: .*Both nodes are up")
        self.assert_said_once(out + err)

        for args in (("query", "-store", self.remote), ("status", "-store", self.remote),
                     ("drain", "-store", self.local, "n2"), ("verify", "-store", self.local)):
            with self.subTest(args[0]):
                code, out, err = self.command(*args)
                self.assertNotEqual(code, 0)
                self.assert_said_once(out + err)

    def test_the_remedy_is_the_ca_if_the_nodes_accept_tls(self):
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, ADDRESS).returncode, 0)
        trust = ("-tls.ca", f"{certs}/ca.crt")
        self.start("", "-tls.cert", f"{certs}/{ADDRESS}.crt", "-tls.key", f"{certs}/{ADDRESS}.key", *trust)
        warning = self.healthy_status("-store", self.local)
        self.assert_said_once(warning)
        self.assertIn("accepts TLS, so add -tls.ca", warning)
        self.assertEqual(self.healthy_status("-store", self.local, *trust), "")

    def test_a_command_warns_even_if_it_succeeds_without_the_token(self):
        self.start("everyone admin * open\n")
        code, _, err = self.command("members", "-store", self.remote)
        self.assertEqual(code, 0)
        self.assert_said_once(err)
        self.assertEqual(self.command("members", "-store", self.local)[2], "")
        self.assertEqual(self.command("members", "-store", self.remote, "-token.plain")[2], "")


if __name__ == "__main__":
    unittest.main()
