"""Tests that every node flag can be set in a YAML file, and checks the config file that the package installs."""
import base64
import pathlib
import re
import unittest

import oklog

SHIPPED = pathlib.Path(__file__).resolve().parents[3] / "scripts/package.d/oklog.yaml"


def flags_of(command: str) -> dict[str, str]:
    """Returns the default value of each flag, as shown in the command's help."""
    return dict(re.findall(r"^  -(\S+) +(\S*)  ", oklog.run("help", command, "-all").stdout.decode(), re.M))


def flags_of_a_node() -> dict[str, str]:
    """Returns the flags of a node, excluding the input flags that it shares with `oklog forward`."""
    of_agents = flags_of("forward").keys() - flags_of("ingest").keys()
    return {name: preset for name, preset in flags_of("ingeststore").items() if name not in of_agents | {"config"}}


class ConfigFile(oklog.Case):
    def run_with(self, settings: dict[str, str]) -> oklog.Node:
        path = pathlib.Path(self.where, "oklog.yaml")
        path.write_text("".join(f"{name}: {value}\n" for name, value in settings.items()), encoding="utf-8")
        node = self.node()
        node.command = lambda: [oklog.BIN, "ingeststore", "-config", str(path)]
        return node.start()

    def values(self) -> dict[str, str]:
        """Returns a value for each flag whose default cannot be used in this test."""
        certificates = self.where + "/certificates"
        self.assertEqual(oklog.run("tls", certificates, "localhost").returncode, 0)
        cluster = oklog.free_address()
        files = {"access": "everyone admin * open\n", "cluster.keyring": base64.b64encode(b"k" * 32).decode(),
                 "ingest.fluent-key": "tea is green\n", "bucket.keys": "aws_access_key_id = a\naws_secret_access_key = b\n",
                 "oidc.client-secret-file": "tea is black\n"}
        values = {name: self.private_file(name, text) for name, text in files.items()}
        values.update({name: "tcp://127.0.0.1:0" for name in (
            "api", "ingest.fast", "ingest.durable", "ingest.fluent", "ingest.otlp")})
        values.update({"listen": "127.0.0.1", "ingest.bulk": "tcp://:0", "log.file": self.where + "/own.log"})
        return {**values, "addr.file": self.where + "/addresses.json", "ingest.path": self.where + "/ingest",
                "store.path": self.where + "/store", "cluster": cluster, "peer": f"[{cluster}]",
                "cluster.advertise-addr": "127.0.0.1", "cluster.name": "garden", "name": "pond", "site": "north",
                "api.host": "[localhost, 127.0.0.1]", "store.disable-shortcuts": "[count-index, prune-list]",
                "ingest.gelf": "[udp://127.0.0.1:0]", "ingest.syslog": "[tcp://127.0.0.1:0, udp://127.0.0.1:0]",
                "ingest.topic": "tea", "mask": r"['secret=(\S+)']", "proxy": "[10.1.0.0/16, 10.2.0.0/16]", "store.cache": "64MiB",
                "tls.ca": certificates + "/ca.crt", "tls.cert": certificates + "/localhost.crt",
                "tls.key": certificates + "/localhost.key", "ui.url": "http://localhost:7650", "store.columns": "off",
                "oidc.issuer": "https://127.0.0.1:1", "oidc.audience": "oklog", "oidc.ca": certificates + "/ca.crt",
                "oidc.client-id": "oklog-web", "oidc.cli-client-id": "oklog-cli", "oidc.scopes": "groups",
                "oidc.proxy": "http://127.0.0.1:1",
                "bucket": "s3://logs/tea", "bucket.endpoint": "https://127.0.0.1:1", "bucket.region": "eu-west-1",
                "bucket.style": "path", "bucket.ca": certificates + "/ca.crt", "bucket.proxy": "http://127.0.0.1:1",
                "bucket.sse": "aws:kms", "bucket.sse-key": "alias/tea"}

    def test_every_flag_can_be_set_in_the_config_file(self) -> None:
        known, values = flags_of_a_node(), self.values()
        self.assertGreater(len(known), 45)
        self.assertEqual(values.keys() - known.keys(), set())
        settings = {name: values.get(name, preset) for name, preset in known.items()}
        self.assertEqual([name for name, value in settings.items() if value in ("", "...")], [])
        node = self.run_with(settings)
        node.forward(b"secret=green GET /tea 200\n")
        oklog.until(lambda: node.query("-topic", "tea", "-q", "secret=*** GET").returncode == 0, "what two of them bring about")

    def test_the_packaged_config_file_contains_only_comments(self) -> None:
        text = SHIPPED.read_text(encoding="utf-8")
        self.assertEqual([line for line in text.splitlines() if line and line[0] != "#"], [])
        done = oklog.run("ingeststore", "-config", str(SHIPPED), "-filesystem", "none")
        self.assertIn(b"filesystem", done.stderr, "the file was read, and the wrong flag refused")

    def test_the_examples_in_the_packaged_config_file_are_valid(self) -> None:
        shown = dict(re.findall(r"^#([a-z][a-z.-]*): (.+)$", SHIPPED.read_text(encoding="utf-8"), re.M))
        self.assertGreater(len(shown), 10)
        self.assertEqual(shown.keys() - flags_of_a_node().keys(), set())
        here = self.values()  # Use test values for the examples that refer to a file, a port or another machine.
        own = {name: value for name, value in shown.items() if name not in here or name == "mask"}
        self.assertGreater(len(own), 3)
        places = ("api", "addr.file", "cluster", "ingest.fast", "ingest.durable", "ingest.path", "store.path", "tls.key",
                  "bucket.endpoint")
        node = self.run_with({name: here[name] for name in (*places, *shown) if name in here} | own)
        node.forward(b'{"password":"one","user":"ann"}\n{"msg":"password=two","user":"bob"}\n')
        stored = oklog.until(lambda: b"bob" in (found := node.query("-q", "user").stdout) and found, "both lines")
        self.assertEqual(stored, b'{"password":"***","user":"ann"}\n{"msg":"password=***","user":"bob"}\n')
        harmless = b'Failed password for root\npassword="" ok=1\n'
        node.forward(harmless + b"{'password': 'three', 'last': 1}\n")
        stored = oklog.until(lambda: b"last" in (found := node.query("-not", "user").stdout) and found, "the other lines")
        self.assertIn(harmless + b"{'password': *** 'last': 1}\n", stored)


if __name__ == "__main__":
    unittest.main()
