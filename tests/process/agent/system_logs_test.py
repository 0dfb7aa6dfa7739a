"""Tests how an agent with -system joins and names the journal's entries, and which files it reads."""
import json
import os
import pathlib
import subprocess
import time
import unittest

import journald
import oklog

UVICORN = ["ERROR:    Exception in ASGI application", "Traceback (most recent call last):",
           '  File "/srv/api/main.py", line 5, in stock', "    return {'left': 100 // item}",
           "ZeroDivisionError: integer division or modulo by zero"]
EXPRESS = ["node:internal/fs/utils:356", "    throw err;", "    ^", "Error: ENOENT: no such file or directory",
           "    at Object.openSync (node:fs:596:3) {", "  errno: -2,", "}", "Node.js v18.20.4"]
GO = ["panic: runtime error: invalid memory address or nil pointer dereference",
      "[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x646123]", "goroutine 441 [running]:", "main.charge(...)",
      "\texample.com/pay/main.go:12", "created by main.main.func3 in goroutine 439", "\texample.com/pay/main.go:25 +0x1a"]
API = {"_SYSTEMD_UNIT": "api.service", "SYSLOG_IDENTIFIER": "python3", "_PID": 39, "_TRANSPORT": "stdout", "PRIORITY": 6}
CART = {**API, "_SYSTEMD_UNIT": "cart.service", "SYSLOG_IDENTIFIER": "node", "_PID": 40}
PAY = {"_SYSTEMD_UNIT": "docker.service", "CONTAINER_ID": "ab12", "CONTAINER_NAME": "pay",
       "SYSLOG_IDENTIFIER": "pay", "PRIORITY": 3}
HAPROXY = {"_SYSTEMD_UNIT": "haproxy.service", "SYSLOG_IDENTIFIER": "haproxy", "_PID": 255, "_TRANSPORT": "syslog"}


@unittest.skipUnless(os.path.exists(journald.WRITER), "no systemd-journal-remote: scripts/install-dependencies test")
class SystemLogs(oklog.Case):
    """Runs the agent with a private /var/log, /run and machine ID."""

    def setUp(self):
        super().setUp()
        if subprocess.run(["unshare", "-m", "test", "-f", "/etc/machine-id"], capture_output=True, check=False).returncode:
            self.skipTest("it needs a mount namespace and /etc/machine-id")
        self.store = self.node(*oklog.QUICK).start()
        self.logs = pathlib.Path(self.where, "log")
        (self.logs / "journal" / journald.MACHINE).mkdir(parents=True)
        pathlib.Path(self.where, "machine-id").write_text(journald.MACHINE + "\n")
        self.usec = int(time.time() * 1e6) - 60 * 10**6
        self.api = ""

    def log(self, entries):
        """Appends (message, fields) pairs to the journal."""
        encoded = []
        for message, fields in entries:
            self.usec += 200
            encoded.append(journald.entry(self.usec, MESSAGE=message, _HOSTNAME="web1", **fields))
        journald.append(str(self.logs / "journal" / journald.MACHINE / "system.journal"), encoded)

    def append(self, name, lines):
        (self.logs / name).parent.mkdir(exist_ok=True)
        with open(self.logs / name, "a", encoding="utf-8") as f:
            f.write("".join(line + "\n" for line in lines))

    def agent(self, *flags, spool="spool"):
        addresses = pathlib.Path(self.where, "agent.json")
        addresses.unlink(missing_ok=True)
        script = 'mount --bind log /var/log && mount -t tmpfs none /run && mount --bind machine-id /etc/machine-id && exec "$@"'
        command = ["unshare", "-m", "sh", "-c", script, "sh", oklog.BIN, "forward", "-system", "-api", "127.0.0.1:0",
                   "-addr.file", str(addresses), "-spool", spool, *flags, self.store.durable]
        with open(os.path.join(self.where, "agent.log"), "ab") as log:
            process = subprocess.Popen(command, cwd=self.where, stdin=subprocess.DEVNULL, stderr=log, env=oklog.environment())
        self.addCleanup(self.end, process)
        oklog.until(addresses.exists, "the agent's address")
        self.api = json.loads(addresses.read_text())["api"]
        return process

    def texts(self, *flags):
        return [json.loads(line)["line"] for line in self.store.lines("-from", "3d", "-o", "json", *flags).splitlines()]

    def wait_for(self, text):
        oklog.until(lambda: self.texts(text), text)

    def inputs(self):
        return json.loads(oklog.run("status", "-agent", self.api, "-json").stdout).get("inputs", [])

    def notes(self):
        return {i["name"]: i["note"] for i in self.inputs() if "note" in i}

    def status(self):
        return " ".join(oklog.run("status", "-store", self.store.api).stdout.decode().split())

    def syslog(self, message, host="web1", ago=60):
        return time.strftime("%Y-%m-%dT%H:%M:%S+00:00", time.gmtime(time.time() - ago)) + f" {host} haproxy[255]: {message}"

    def test_interleaved_traces_are_errors_of_their_units_and_are_stored_once_if_the_journal_is_read_again(self):
        writers = [(UVICORN, API), (EXPRESS, CART), (GO, PAY)]
        self.log([(lines[n], fields) for n in range(len(EXPRESS)) for lines, fields in writers if n < len(lines)])
        process = self.agent()
        expected = {"api": "\n".join(UVICORN) + " pid=39", "cart": "\n".join(EXPRESS) + " pid=40", "pay": "\n".join(GO)}
        oklog.until(lambda: len(self.texts()) >= 3, "the traces")
        for service, text in expected.items():
            self.assertEqual(self.texts("-where", "level>=error", "-where", "service_name=" + service), [text])
        self.assertEqual(self.texts("-where", "service_name=python3"), [expected["api"]])
        self.end(process)
        self.usec += 2 * 10**6  # The agent has waited this long before it ended the traces.
        self.log([("the end", API)])
        self.agent(spool="another")
        self.wait_for("the end")
        self.assertCountEqual(self.texts(), [*expected.values(), "the end pid=39"])

    def test_no_line_is_lost_or_doubled_if_the_agent_is_killed_repeatedly(self):
        expected = []
        for n in range(5):
            traces = [[f"ERROR: request {n}.{i}", *UVICORN[1:]] for i in range(300)]
            self.log([(line, fields) for trace in traces for line in trace for fields in (API, CART)])
            expected += ["\n".join(trace) + f" pid={pid}" for trace in traces for pid in (39, 40)]
            process = self.agent()
            oklog.until(lambda: any(i["lines"] for i in self.inputs()), "the first records")
            self.end(process)
        self.agent()
        oklog.until(lambda: len(self.texts("request 4.299")) >= 2, "the last traces")
        self.assertCountEqual(self.texts(), expected)

    def test_the_messages_of_sshd_and_systemd_have_fields(self):
        self.log([("Failed password for root from 10.0.0.7 port 22 ssh2", {"SYSLOG_IDENTIFIER": "sshd", "_PID": 7}),
                  ("Server listening on :: port 22.", {"SYSLOG_IDENTIFIER": "sshd", "_PID": 7, "_UID": 0}),
                  ("api.service: Failed with result 'signal'.",
                   {"SYSLOG_IDENTIFIER": "systemd", "_PID": 1, "UNIT": "api.service"})])
        self.agent("-journal.fields", "_UID")
        oklog.until(lambda: len(self.texts()) == 3, "the entries")
        self.assertEqual(self.texts("listening"), ["Server listening on :: port 22. pid=7 _UID=0"])
        self.assertEqual(len(self.texts("-where", "client=10.0.0.7", "-where", "oklog.format=sshd")), 1)
        self.assertEqual(len(self.texts("-where", "result=signal", "-where", "oklog.format=systemd")), 1)

    def test_a_copy_of_the_journal_is_skipped_until_it_has_a_line_of_its_own(self):
        self.log([(f"request {n}", HAPROXY) for n in range(3)])
        old = self.syslog("before the agent reads the journal", ago=2 * 86400)
        self.append("haproxy.log", [old, *(self.syslog(f"request {n}") for n in range(3))])
        self.agent()
        oklog.until(lambda: "skips /var/log/haproxy.log, because its recent lines are also in the journal" in self.status(),
                    "the note")
        self.log([("request 3", HAPROXY)])
        self.append("haproxy.log", [self.syslog("request 3")])
        size = (self.logs / "haproxy.log").stat().st_size
        oklog.until(lambda: any(i["position"] == size for i in self.inputs()), "the end of the file")
        self.assertIn("journal", self.notes()["/var/log/haproxy.log"])
        # The journal has this message only once, so its repetition is a line of the file's own.
        own = [self.syslog("request 3"), self.syslog("only in the file")]
        self.append("haproxy.log", own[:1])
        oklog.until(lambda: "/var/log/haproxy.log" not in self.notes(), "the end of the note")
        self.append("haproxy.log", own[1:])
        self.wait_for("only in the file")
        self.assertEqual(self.texts("-where", "source=/var/log/haproxy.log"), [old, *own])
        self.assertEqual(len(self.texts("-where", "source=haproxy.service")), 4)

    def test_a_file_is_read_whole_unless_the_agent_stores_all_of_its_recent_lines_from_the_journal(self):
        self.log([("request 1", HAPROXY), ("request 2", HAPROXY)])
        self.append("mixed.log", [self.syslog("request 1"), self.syslog("own line"), self.syslog("request 2")])
        self.append("web2.log", [self.syslog("request 1", host="web2")])
        process = self.agent()
        oklog.until(lambda: len(self.texts()) == 6, "all lines")
        self.end(process)
        self.append("haproxy.log", [self.syslog("request 2")])
        self.agent("-journal.unit", "nginx")
        oklog.until(lambda: self.texts("-where", "source=/var/log/haproxy.log"), "the line that the journal's filter omits")

    def test_growing_text_files_that_are_not_followed_are_reported_with_a_flag_that_adds_them(self):
        started = "Server startup in [912] milliseconds"
        self.log([(started, {**API, "_SYSTEMD_UNIT": "tomcat10.service", "SYSLOG_IDENTIFIER": "tomcat10"})])
        self.append("tomcat10/catalina.out", [time.strftime("[%F %T] [info] ") + started])
        self.append("tomcat10/catalina.2027-01-02.log",
                    [time.strftime("%d-%b-%Y %T.000", time.gmtime()) + " INFO [main] org.apache.Catalina.start " + started])
        for name in ("tomcat10/localhost_access_log.2027-01-02.txt", "idle.txt", "excluded.txt", "app.log.1", "syslog"):
            self.append(name, ["text of " + name])
        self.append("wtmp", ["\0\0binary"])
        os.utime(self.logs / "idle.txt", (time.time() - 3600,) * 2)
        process = self.agent("-exclude", "excluded.txt")
        pattern = "/var/log/tomcat10/localhost_access_log.*.txt"
        oklog.until(lambda: f"add -file '{pattern}'" in self.status(), "the note")
        self.assertTrue(self.status().startswith("OK"), self.status())
        copies = {"/var/log/syslog", "/var/log/tomcat10/catalina.out", "/var/log/tomcat10/catalina.2027-01-02.log"}
        oklog.until(lambda: set(self.notes()) == {pattern, *copies}, "the notes about the copies")
        for name in copies:
            self.assertIn("journal", self.notes()[name])
        self.end(process)
        self.agent("-exclude", "excluded.txt", "-file", pattern)
        self.wait_for("text of tomcat10")
        oklog.until(lambda: "does not follow" not in self.status(), "the end of the note")
        self.assertEqual(len(self.texts("Server startup")), 1)


if __name__ == "__main__":
    unittest.main()
