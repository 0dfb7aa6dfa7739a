"""Checks that stopping one node cleanly does not make the other nodes refuse pushes with old timestamps."""
import base64
import http.client
import json
import os
import signal
import ssl
import subprocess
import time
import unittest

import member
import oklog


class CleanStop(member.Case):
    def push_old_lines(self, to: oklog.Node, text: str, tls: ssl.SSLContext | None = None, token: str = "") -> int:
        values = [[f"{int(time.time()) - 3600 + i}000000000", f"{text} {i}"] for i in range(10)]
        place = oklog.place(to.api)
        c = (http.client.HTTPSConnection(*place, timeout=oklog.PATIENCE, context=tls) if tls
             else http.client.HTTPConnection(*place, timeout=oklog.PATIENCE))
        self.addCleanup(c.close)
        headers = {"Content-Type": "application/json"} | ({"Authorization": "Bearer " + token} if token else {})
        c.request("POST", "/loki/api/v1/push", json.dumps({"streams": [{"stream": {"job": "a"}, "values": values}]}), headers)
        return c.getresponse().status

    @staticmethod
    def wait_until_healthy(node: oklog.Node) -> None:
        oklog.until(lambda: oklog.run("status", "-store", node.api).returncode == 0, "a healthy cluster")

    def test_pushes_with_old_lines_succeed_during_a_rolling_restart_and_are_stored_once(self) -> None:
        nodes = self.group("ingeststore", "ingeststore", "ingeststore")
        for i, how in enumerate((signal.SIGTERM, signal.SIGINT, signal.SIGTERM)):
            self.wait_until_healthy(nodes[i])
            nodes[i].process.send_signal(how)
            self.assertEqual(nodes[i].wait(), 0)
            self.assertEqual(self.push_old_lines(nodes[i - 1], f"tea{i}"), 204)
            nodes[i].start()
        self.wait_until_healthy(nodes[0])
        self.assertEqual(nodes[0].lines("-from", "2h", "-q", "tea", "-c"), b"30\n")

    def test_a_separate_store_releases_the_ingesters_if_tls_and_an_access_file_are_required(self) -> None:
        access, certs = self.private_file("access"), self.where + "/certs"
        token = self.make_token(access, "ops", "-may", "admin")
        self.assertEqual(oklog.run("tls", certs, "127.0.0.1").returncode, 0)
        ca = certs + "/ca.crt"
        flags = ("-access", access, "-tls.cert", certs + "/127.0.0.1.crt", "-tls.key", certs + "/127.0.0.1.key", "-tls.ca", ca,
                 "-tls.require", "-cluster.keyring", self.private_file("keyring", base64.b64encode(os.urandom(32)).decode()))
        nodes: list[oklog.Node] = []
        for i, verb in enumerate(("store", "store", "ingest")):
            os.mkdir(f"{self.where}/n{i}")
            peer = ("-peer", nodes[0].addresses["cluster"]) if nodes else ()
            nodes.append(self.node(*flags, *peer, verb=verb, where=f"{self.where}/n{i}").start())

        def run(command: str) -> "subprocess.CompletedProcess[bytes]":
            return oklog.run(command, "-store", "https://" + nodes[1].api, "-tls.ca", ca, env={"OKLOG_TOKEN": token})
        oklog.until(lambda: run("members").stdout.count(b"alive") == 3 and run("status").returncode == 0, "a healthy cluster")
        self.assertEqual(nodes[1].stop(), 0)
        self.assertNotIn("cannot notify an ingester", nodes[1].log())
        self.assertEqual(self.push_old_lines(nodes[2], "tea", ssl.create_default_context(cafile=ca), token), 204)


if __name__ == "__main__":
    unittest.main()
