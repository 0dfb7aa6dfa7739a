"""Tests that a stack trace in a field is readable on a terminal, and unchanged in a pipe."""
import json
import os
import pty
import subprocess
import time
import tty
import unittest
import urllib.request

import oklog

TRACE = "java.lang.IllegalStateException: no \x1b[2Jcard\n\tat shop.Pay.charge(Pay.java:7)\nCaused by: java.io.IOException"
FRAMES = b"\n  | \tat shop.Pay.charge(Pay.java:7)\n  | Caused by: java.io.IOException"
LINE = json.dumps({"msg": "json failed", "err": {"stack": TRACE}}).encode() + b"\n"


class StackTraces(oklog.Case):
    def on_terminal(self, *command):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        tty.setraw(theirs)
        process = self.popen(*command, stdin=subprocess.DEVNULL, stdout=theirs, stderr=subprocess.DEVNULL)
        os.close(theirs)
        shown = b""
        try:
            while part := os.read(ours, 65536):
                shown += part
        except OSError:
            pass  # The command has closed the terminal.
        self.assertEqual(process.wait(oklog.PATIENCE), 0)
        return shown

    def post(self, node, path, body):
        headers = {"Content-Type": "application/json"}
        request = urllib.request.Request(f"http://{node.api}{path}", json.dumps(body).encode(), headers)
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()

    def test_traces_from_json_otlp_and_gelf_have_their_line_breaks(self):
        node = self.node(*oklog.QUICK).start()
        node.forward(LINE)
        record = {"timeUnixNano": str(time.time_ns()), "body": {"stringValue": "otlp failed"},
                  "attributes": [{"key": "exception.stacktrace", "value": {"stringValue": TRACE}}]}
        self.post(node, "/v1/logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": [record]}]}]})
        self.post(node, "/gelf", {"version": "1.1", "host": "web1", "short_message": "gelf failed", "full_message": TRACE})
        oklog.until(lambda: node.lines("-c") == b"3\n", "three lines")
        for command in (["query"], ["tail"], ["logs"], ["grep", "failed"], ["query", "-fields", "time,line"],
                        ["query", "-fields", "err.stack,exception.stacktrace,full_message"]):
            with self.subTest(command):
                shown = self.on_terminal(command[0], "--store", node.api, "--color=never", *command[1:])
                self.assertEqual(shown.count(FRAMES), 3, shown)
                self.assertNotIn(b"\x1b", shown)
        self.assertIn(b"\tat shop.Pay.\x1b[01;31m\x1b[Kcharge\x1b[m", self.on_terminal("query", "-store", node.api, "charge"))
        self.assertEqual(node.lines("json failed"), LINE)
        self.assertEqual(node.lines("-fields", "line").count(b"\n"), 3)
        self.assertEqual(self.on_terminal("query", "-store", node.api, "-o", "raw", "-color", "never", "json failed"), LINE)

    def test_a_trace_in_a_local_file_has_its_line_breaks(self):
        path = self.private_file("app.log", LINE.decode())
        self.assertIn(FRAMES, self.on_terminal("grep", "--color=never", "failed", path))
        self.assertEqual(oklog.run("grep", "failed", path).stdout, LINE)


if __name__ == "__main__":
    unittest.main()
