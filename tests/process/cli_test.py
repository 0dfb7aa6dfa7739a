"""The command line: flags, environment, exit codes, messages, and what a terminal is shown."""
import gzip
import os
import pty
import re
import socket
import subprocess
import tty
import unittest

import oklog

NOTHING_FOUND = rb"\Aoklog query: nothing was found from .+ to .+\. (No older line matches|To search further back).*\n\Z"
SERVE = ("ingest", "store", "ingeststore")
MODES = ("forward", "query", "stream", "testsvc", "segment") + SERVE
GO_FLAGS = {
    "forward": "api debug prefix",
    "ingest": "api cluster cluster.advertise-addr debug filesystem peer ingest.fast ingest.durable ingest.bulk ingest.path "
              "ingest.segment-flush-age ingest.segment-flush-size ingest.segment-pending-timeout topic topic-mode",
    "store": "api cluster cluster.advertise-addr debug filesystem peer store.path store.segment-consumers store.segment-target-size "
             "store.segment-target-age store.segment-delay store.segment-buffer-size store.segment-replication-factor "
             "store.segment-retain store.segment-purge ui.local",
    "query": "store from to q regex stats nocopy ulid time v",
    "stream": "store q regex window ulid",
    "testsvc": "id rate size",
}
GO_FLAGS["ingeststore"] = (GO_FLAGS["ingest"].replace(" topic topic-mode", "") + " " + GO_FLAGS["store"] +
                           " ingest.topic ingest.topic-mode")
GO_DEFAULTS = {
    "api": "tcp://:7650", "cluster": "tcp://:7659", "ingest.fast": "tcp://:7651",
    "ingest.durable": "tcp://:7652", "ingest.bulk": "tcp://:7653", "ingest.path": "data/ingest",
    "ingest.segment-flush-age": "3s", "ingest.segment-flush-size": "16MiB", "ingest.segment-pending-timeout": "1m",
    "ingest.topic": "default", "ingest.topic-mode": "static", "store.path": "data/store", "store.segment-consumers": "1",
    "store.segment-target-size": "128MiB", "store.segment-target-age": "3s", "store.segment-delay": "100ms",
    "store.segment-buffer-size": "1MiB", "store.segment-replication-factor": "2", "store.segment-retain": "7d",
    "store.segment-purge": "1d", "ui.local": "false", "filesystem": "real", "debug": "false", "peer": "...",
}


class WithoutNode(oklog.Case):
    def says(self, code, pattern, *args, env=None):
        """The exit code, and one line of stderr that matches; nothing on stdout."""
        done = oklog.run(*args, env=env)
        said = done.stderr.decode()
        self.assertEqual((done.returncode, done.stdout), (code, b""), (args, said))
        self.assertRegex(said, pattern, args)
        return said

    def test_no_arguments_and_unknown_commands_are_wrong_usage(self):
        self.says(2, r"(?s)\Aoklog collects, stores and searches logs.*\nUSAGE\n  oklog <command> \[flags\]\n")
        self.says(2, r"\Aoklog: unknown command \"bogus\"; to search your logs, run \"oklog query WORD\"\nRun 'oklog help -all'",
                  "bogus")
        self.says(2, r'\Aoklog: unknown command "-bogus"; the command comes first', "-bogus")
        self.says(2, r'unknown command "bogus"', "help", "bogus")
        for typed, meant in (("qeury", "query"), ("show", "query"), ("send", "forward"), ("start", "ingeststore"),
                             ("nodes", "members")):
            self.says(2, rf'unknown command "{typed}"; did you mean "oklog {meant}"\?', typed)

    def test_help_and_version_are_answers_on_stdout(self):
        for args in (["help"], ["-h"], ["--help"], ["-help"]):
            done = oklog.run(*args)
            self.assertEqual((done.returncode, done.stderr), (0, b""), args)
            every = oklog.run(*args, "-all").stdout.decode()
            for mode in MODES:
                self.assertRegex(every if mode in ("stream", "testsvc", "segment") else done.stdout.decode(), rf"(?m)^  {mode}\b")
        for args in (["--version"], ["-version"], ["version"]):
            done = oklog.run(*args)
            self.assertEqual(done.returncode, 0)
            self.assertRegex(done.stdout.decode(),
                             r"\Aoklog \d+\.\d+\.\d+ \(commit [0-9a-f]{8,}(-dirty)?, data formats up to \d+\)\n"
                             r"OpenSSL \d+\.\d+\.\d+\n\Z")

    def test_every_command_shows_examples(self):
        commands = re.findall(r"(?m)^  ([a-z]+) ", oklog.run("help", "-all").stdout.decode().split("START HERE")[1])
        self.assertGreaterEqual(len(commands), 18)
        for command in commands:
            self.assertRegex(oklog.run("help", command).stdout.decode(), r"\AEXAMPLES\n  \S", command)

    def test_misspelt_variables_are_named_and_those_of_kubernetes_are_not(self):
        kubernetes = {"OKLOG_SERVICE_HOST": "10.0.0.1", "OKLOG_PORT": "tcp://10.0.0.1:7650", "OKLOG_PORT_7650_TCP_ADDR": "10.0.0.1"}
        for command in (["query", "-o", "xml"], ["ingeststore", "-filesystem", "nop"]):
            self.says(2, r"\Aoklog \w+: -", *command, env=kubernetes)
            self.says(2, r"ignoring the environment variable OKLOG_STROE, which is not a setting; did you mean OKLOG_STORE\?\n",
                      *command, env={**kubernetes, "OKLOG_STROE": "x"})

    def test_every_mode_shows_its_flags(self):
        for mode, flags in GO_FLAGS.items():
            shown = {tuple(oklog.run(*args, "-all").stdout.decode().splitlines())
                     for args in (["help", mode], [mode, "-h"], [mode, "--help"], [mode.upper(), "-help"], [mode, "-bogus", "-h"])}
            self.assertEqual(len(shown), 1, mode)
            lines = shown.pop()
            self.assertRegex(lines[lines.index("USAGE") + 1], f"^  oklog {mode} ")
            known = {line.split()[0][1:]: line for line in lines if line.startswith("  -")}
            for flag in flags.split():
                self.assertIn(flag, known, mode)
                if mode == "ingeststore":
                    self.assertRegex(known[flag], rf"^  -{re.escape(flag)} +{re.escape(GO_DEFAULTS.get(flag, ''))}  ", flag)

    def test_an_unknown_flag_names_the_nearest(self):
        for mode, flag, near in (("query", "-stor", "-store"), ("query", "--form", "-from"), ("erase", "--since", "-from"),
                                 ("status", "--output", "-o"), ("stream", "-regx", "-regex"),
                                 ("ingeststore", "-ingest.fats", "-ingest.fast"), ("ingeststore", "-retain", "-store.segment-retain"),
                                 ("ingeststore", "-topic", "-ingest.topic"), ("forward", "-prefx", "-prefix")):
            said = self.says(2, rf"\Aoklog {mode}: flag provided but not defined: {flag.replace('--', '-')}; did you mean {near}",
                             mode, flag, "x")
            self.assertIn(f"oklog help {mode}", said)
        for command, flag in (("query", "-zzzzzzzzz"), ("query", "-z"), ("ingeststore", "-segment"), ("query", "-name")):
            self.says(2, f"not defined: {flag}\n", command, flag)
        self.says(2, r"did you mean -n 5 \(the last lines\) or -C 5", "query", "-5", "x")
        self.says(2, "for grep's flags, use oklog grep", "query", "-w", "x")
        self.says(2, r"did you mean -from 1h\?", "query", "-1h", "x")
        for typed, meant in (("-u", "-where unit=NAME.service"), ("--host", "-where host=NAME"),
                             ("--user", "-where user=NAME"), ("--previous", "oklog logs --previous")):
            self.says(2, re.escape(meant), "query", typed, "x")
        self.says(2, "`oklog forward FILE` to send it once", "forward", "-files", "app.log")

    def test_wrong_values_name_their_flag(self):
        cases = [
            (["query", "-from", "bogus"], r'-from: cannot parse "bogus" as a duration or a time'),
            (["query", "-to", ""], r"-to: "),
            (["query", "-regex", "-q", "("], r"-q: compiling regex: error parsing regexp: missing closing \): `\(`"),
            (["query", "-regex", "-q", r"(a)\1"], r"-q: compiling regex: "),
            (["query", "-regex=maybe"], r'-regex: "maybe" is neither true nor false'),
            (["query", "-o", "xml"], r"-o: must be text, json, csv or raw"),
            (["query", "-store", "a b"], r"-store: "),
            (["query", "-store", "ftp://x"], r"-store: "),
            (["query", "-store", "x:70000"], r"-store: .*port"),
            (["query", "-topic", "a b"], r"-topic: "),
            (["query", "-q"], r"flag needs an argument: -q"),
            (["query", "two", "app.log"],
             r'unexpected argument "app.log": there is no such file\. .*oklog query "two" -and "app.log"'),
            (["query", "-q", "x", "extra"], r'unexpected argument "extra"'),
            (["query", "-store", "tcp://localhost:7651"], r"-store: port 7651 is for sending lines"),
            (["stream", "-window", "1 fortnight"], r'-window: "1 fortnight" is not a valid duration'),
            (["stream", "-topic", "a b"], r"-topic: "),
            (["testsvc", "-size", "3"], r"-size: .*least"),
            (["testsvc", "-rate", "0"], r"-rate: "),
            (["testsvc", "-rate", "-1"], r"-rate: "),
            (["forward", "-prefix", "A", "-prefix-format", "[]", "n1"], r"-prefix-format: must contain %s"),
            (["forward", "-prefix-format", "[%s]", "n1"], r"-prefix-format: requires -prefix"),
            (["forward", "missing.log"], r"missing.log: there is no such file"),
            (["forward", "/tmp"], r"/tmp is a directory\. Specify the files in it"),
            (["stream", "two", "or", "three"], r'oklog stream -q "two" -q "three"'),
            (["stream", "-from", "5m"], r"oklog query -f"),
            (["grep"], r"no pattern was given"),
            (["grep", "-E", "(", "-"], r"missing closing"),
            (["forward", "127.0.0.1:70000"], r'"127.0.0.1:70000": .*port'),
            (["forward", "127.0.0.1:0"], r"port from 1"),
            (["forward", "udp://127.0.0.1:7651"], r"UDP is not supported here\. Use tcp://"),
            (["forward", "http://127.0.0.1:7651"], r"scheme"),
            (["forward", "-api", "nonsense:x", "127.0.0.1:1"], r"-api: "),
            (["forward", "[::1"], r"bracket"),
            (["ingeststore", "-ingest.topic", "a b"], r'-ingest.topic: topic name "a b" invalid'),
            (["ingest", "-topic", "-x"], r'-topic: topic name "-x" invalid'),
            (["ingeststore", "-ingest.topic-mode", "bogus"],
             r'-ingest.topic-mode: topic mode "bogus" invalid, must be "static" or "dynamic"'),
            (["ingest", "-topic-mode", "bogus"], r'-topic-mode: topic mode "bogus" invalid'),
            (["ingeststore", "-ingest.max-line", "1023"], r"-ingest.max-line: must be from 1024 to \d+ bytes"),
            (["ingeststore", "-ingest.max-line", "99999999"], r"-ingest.max-line: "),
            (["ingeststore", "-ingest.max-line", "1x"], r'-ingest.max-line: "1x" is not a valid size\. Use a value such as 2MB'),
            (["ingeststore", "-ingest.segment-flush-size", "-1"], r"-ingest.segment-flush-size: "),
            (["ingeststore", "-ingest.segment-flush-age", "3"], r"-ingest.segment-flush-age: "),
            (["ingeststore", "-drain-timeout", "-3s"], r'-drain-timeout: "-3s" is negative'),
            (["ingeststore", "-api", "127.0.0.1:x"], r"-api: "),
            (["ingeststore", "-ingest.fast", "example.com:7651"], r"-ingest.fast: .*IP address"),
            (["ingeststore", "-ingest.durable", "tcp://::1:99999"], r"-ingest.durable: "),
            (["store", "-store.segment-replication-factor", "17"], r"-store.segment-replication-factor: must be from 1 to 16"),
            (["store", "-store.segment-target-size", "2000000000"], r"-store.segment-target-size: must be from 65536 to 536870912 bytes"),
            (["store", "-store.repair-rate", "-50MB"], r'-store.repair-rate: "-50MB" is not a valid size'),
            (["store", "-filesystem", "nop"], r"-filesystem: "),
        ]
        for args, pattern in cases:
            self.says(2, r"\Aoklog " + args[0] + ": .*" + pattern, *args)

    def test_forward_without_input_or_an_address_is_wrong_usage(self):
        # Standard input must not be a pipe here, because piped lines would be sent to the default port.
        bare = self.popen("forward", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        printed, said = bare.communicate(timeout=oklog.PATIENCE)
        self.assertEqual((bare.returncode, printed), (2, b""), said)
        self.assertRegex(said, rb"\Aoklog forward: there is nothing to send\. Pipe lines .*oklog forward FILE")

    def test_a_config_that_another_one_replaces_is_not_dropped_silently(self):
        first, second = (self.private_file(name, f"inputs: [{{path: {__file__}}}]\n") for name in ("a.yaml", "b.yaml"))
        both = oklog.run("forward", "-config", first, "-config", second, "-config.check", "localhost")
        self.assertEqual(both.returncode, 0)
        self.assertIn(b"only the last -config is read", both.stderr)
        self.assertNotIn(b"only the last", oklog.run("forward", "-config", second, "-config.check", "localhost").stderr)

    def test_flags_of_old_scripts_are_taken(self):
        node = self.node("-store.segment-consumers", "2", "-store.segment-retain-size", "150KB").start()
        self.assertIn("has no effect any more. You can remove it\" flag=-store.segment-consumers", node.log())
        self.assertEqual(node.log().count("has no effect any more"), 1)

    def test_wrong_cluster_flags_are_refused_with_a_sentence(self):
        for mode in SERVE:
            self.says(2, r"-peer: \"10.0.0.1:x\": .*port", mode, "-peer", "10.0.0.1:x")
            self.says(2, r"-cluster: .*IP address", mode, "-cluster", "example.com:7659")
            self.says(2, r'-cluster.encrypt: "yes" ', mode, "-cluster.encrypt", "yes")
            self.says(2, r'-cluster.encrypt: the value "require" needs -cluster.keyring', mode, "-cluster.encrypt", "require")

    def test_a_dead_store_is_an_error(self):
        port = oklog.free_port()
        self.says(2, rf"\Aoklog query: -store 127.0.0.1:{port}: .*refused\. Check that oklog is running there.*\n\Z",
                  "query", "-store", f"127.0.0.1:{port}")
        self.says(1, rf"\Aoklog stream: -store 127.0.0.1:{port}: .*refused\. Check that oklog is running there.*\n\Z",
                  "stream", "-store", f"127.0.0.1:{port}")
        self.says(2, r"\Aoklog query: -store no.such.host.invalid: ", "query", "-store", "no.such.host.invalid")

    def test_without_a_node_on_this_machine_each_command_says_how_to_name_one(self):
        with socket.socket() as s:
            if s.connect_ex(("localhost", 7650)) == 0:
                self.skipTest("a node runs here")
        for command in ("status", "members", "topics", "labels", "stream", "drain n1"):
            done = oklog.run(*command.split())
            self.assertIn(b"or OKLOG_STORE=HOST", done.stderr, command)

    def test_a_store_that_hangs_up_or_talks_nonsense_is_an_error(self):
        for answer in (b"", b"hello\r\n\r\n", b"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nshort", b"HTTP/1.1 200 OK\r\n"):
            with socket.create_server(("127.0.0.1", 0)) as s:
                asked = self.popen("query", "-store", f"127.0.0.1:{s.getsockname()[1]}", stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE)
                c, _ = s.accept()
                with c:
                    c.recv(65536)
                    c.sendall(answer)
                    c.shutdown(socket.SHUT_WR)
                    _, said = asked.communicate(timeout=oklog.PATIENCE)
                self.assertEqual(asked.returncode, 2, (answer, said))
                self.assertRegex(said.decode(), r"\Aoklog query: .+\n\Z", answer)

    def test_testsvc_writes_lines_until_its_reader_has_gone(self):
        t = self.popen("testsvc", "-id", "me", "-rate", "1000", "-size", "100", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        for i in range(1, 51):
            line = t.stdout.readline()
            self.assertEqual(len(line), 100)
            self.assertRegex(line.decode(), rf"^\d{{4}}-\d\d-\d\dT\d\d:\d\d:\d\dZ me {i:09} ")
        t.stdout.close()
        self.assertEqual(t.wait(oklog.PATIENCE), 0)
        self.assertRegex(t.stderr.read().decode(), r"\Ame starting, 100 bytes/record, 1000 records/sec\n\Z")


class WithNode(oklog.Case):
    @classmethod
    def setUpClass(cls):
        cls.shared = oklog.Case()
        cls.shared.setUp()
        cls.n = cls.shared.node().start()
        cls.n.forward(b"-x dashed\nplain\nyes\nno\n")

    @classmethod
    def tearDownClass(cls):
        cls.shared.doCleanups()

    def codes(self, code, out, *flags, env=None):
        done = self.n.query(*flags, env=env)
        self.assertEqual((done.returncode, done.stdout), (code, out), (flags, done.stderr))
        self.assertRegex(done.stderr, NOTHING_FOUND if code == 1 else rb"\A\Z", flags)

    def test_exit_codes_of_query(self):
        self.codes(0, b"plain\n", "-q", "plain")
        self.codes(1, b"", "-q", "absent")
        self.codes(0, b"1\n", "-c", "-q", "plain")
        self.codes(1, b"0\n", "-c", "-q", "absent")
        self.codes(1, b"", "-o", "json", "-q", "absent")
        done = self.n.query("-from", "1m", "-to", "2m")
        self.assertEqual((done.returncode, done.stdout), (2, b""))
        self.assertIn(b"later than 'to'", done.stderr)

    def test_a_capital_m_is_said_to_be_minutes(self):
        def said(time):
            return oklog.run("query", "-store", self.n.api, "-from", time, "-c").stderr
        self.assertIn(b"-from 1M is interpreted as minutes. For one month, write 30d", said("1M"))
        self.assertNotIn(b"minutes", said("1m"))

    def test_flags_are_written_in_many_ways(self):
        everything = b"-x dashed\nplain\nyes\nno\n"
        for flags in (["-q="], ["--q="], ["-q", ""], ["--q", ""], ["-from", "5m"], ["-from=5m"], ["--from", "5m"], ["--from=5m"],
                      ["-q", "absent", "-q="], ["-regex=false"], ["-regex", "-q", "."], ["--regex=true", "--q=."]):
            self.codes(0, everything, *flags)
        for flags in (["-q", "-x"], ["-q=-x"], ["--q", "-x"]):
            self.codes(0, b"-x dashed\n", *flags)
        self.codes(1, b"", "-regex=false", "-q", "^")
        self.codes(0, b"yes\n", "-q=yes")
        done = oklog.run("QuErY", "-store", self.n.api, "-q", "yes")
        self.assertEqual((done.returncode, done.stdout), (0, b"yes\n"))

    def test_store_addresses(self):
        port = oklog.place(self.n.api)[1]
        for store in (f"tcp://127.0.0.1:{port}", f"http://127.0.0.1:{port}", f"http://127.0.0.1:{port}/", f"localhost:{port}",
                      f"LOCALHOST:{port}"):
            done = oklog.run("query", "-store", store, "-q", "yes")
            self.assertEqual((done.returncode, done.stdout, done.stderr), (0, b"yes\n", b""), store)

    def test_the_environment_gives_values_and_flags_beat_it(self):
        def asked(env, *flags):
            done = oklog.run("query", *flags, env={"OKLOG_STORE": self.n.api, **env})
            self.assertRegex(done.stderr, rb"\A\Z" if done.stdout else NOTHING_FOUND)
            return done.stdout
        self.assertEqual(asked({"OKLOG_Q": "yes"}), b"yes\n")
        self.assertEqual(asked({"OKLOG_Q": "yes"}, "-q", "plain"), b"plain\n")
        self.assertEqual(asked({"OKLOG_REGEX": "true", "OKLOG_Q": "^n"}), b"no\n")
        self.assertEqual(asked({"OKLOG_REGEX": "true", "OKLOG_Q": "^n"}, "-regex=false"), b"")
        done = oklog.run("ingeststore", env={"OKLOG_INGEST_SEGMENT_FLUSH_AGE": "soon"})
        self.assertEqual(done.returncode, 2)
        self.assertIn(b'-ingest.segment-flush-age: "soon"', done.stderr)

    def test_a_port_for_lines_says_where_questions_go_and_stores_none(self):
        n = self.node().start()
        self.assertEqual(n.forward(b"tea\n").stderr, b"", "what went well is no news")
        for port in (n.fast, n.durable):
            done = oklog.run("query", "-store", port, "tea")
            self.assertEqual((done.returncode, done.stdout), (2, b""))
            self.assertIn(b"this port accepts only log lines", done.stderr)
        self.assertEqual(n.query("-c").stdout, b"1\n")

    def test_an_answer_says_since_when_it_holds(self):
        n = self.node("-store.segment-retain", "1h").start()
        n.forward(b"tea\n")
        done = n.query("-from", "30d", "tea")
        self.assertEqual((done.returncode, done.stdout), (0, b"tea\n"))
        self.assertRegex(done.stderr, rb"\Aoklog query: lines from before 20\S+Z are past their retention period\n\Z")

    def test_a_closed_output_ends_quietly(self):
        n = self.node().start()
        n.forward(b"".join(b"line %d of many that fill a pipe\n" % i for i in range(100000)))
        for flags in ([], ["-o", "json"], ["-ulid"]):
            head = self.popen("query", "-store", n.api, *flags, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            self.assertIn(b"line 0", head.stdout.readline())
            head.stdout.close()
            self.assertEqual(head.wait(oklog.PATIENCE), 0)
            self.assertEqual(head.stderr.read(), b"")
        for followed in (["stream", "-q", "nowhere"], ["query", "-f", "-q", "line 7 "], ["query", "-q", "nowhere", "-f"]):
            s = self.popen(followed[0], "-store", n.api, *followed[1:], stdout=subprocess.PIPE, stderr=subprocess.PIPE)
            oklog.until(lambda: n.metric("oklog_store_streams") == 1, "the stream")
            s.stdout.close()  # and nothing more comes in
            self.assertEqual((s.wait(oklog.PATIENCE), s.stderr.read()), (0, b""))
            oklog.until(lambda: n.metric("oklog_store_streams") == 0, "the end of the stream")

    def test_following_ends_after_so_many_lines(self):
        n = self.node().start()
        n.forward(b"READY 1\nx\n")
        self.assertEqual(n.query("-f", "-m", "1", "READY").stdout, b"READY 1\n")
        waiting = [self.popen(*command, "-store", n.api, stdout=subprocess.PIPE)
                   for command in (["query", "-f", "-m", "2", "READY"], ["query", "-f", "-n", "0", "-m", "1", "READY"], ["stream", "-m1", "READY"])]
        oklog.until(lambda: n.metric("oklog_store_streams") == 3, "the streams")
        n.forward(b"READY 2\nREADY 3\n")
        self.assertEqual(n.query("-f", "-n", "2", "-m", "2", "READY").stdout, b"READY 2\nREADY 3\n")
        self.assertEqual([p.communicate(timeout=oklog.PATIENCE)[0] for p in waiting], [b"READY 1\nREADY 2\n", b"READY 2\n", b"READY 2\n"])
        self.assertEqual([p.returncode for p in waiting], [0, 0, 0])

    def test_words_that_others_use(self):
        self.codes(0, b"yes\n", "yes")
        self.codes(0, b"-x dashed\n", "dashed", "x")
        def asked(*command):
            done = oklog.run(*command, env={"OKLOG_STORE": self.n.api})
            self.assertEqual(done.stderr, b"", command)
            return done.stdout
        self.assertEqual(asked("tail", "-2"), b"yes\nno\n")
        self.assertEqual(asked("tail", "-n1", "plain"), b"plain\n")
        self.assertEqual(asked("tail", "-n", "-1"), b"no\n")
        self.assertEqual(asked("tail", "-3f", "-m", "1"), b"plain\n")
        for every in (("tail", "-n", "+1"), ("logs", "--tail=-1"), ("logs", "--tail", "all")):
            done = oklog.run(*every, env={"OKLOG_STORE": self.n.api})  # and what was before is past its retention
            self.assertEqual(done.stdout, b"-x dashed\nplain\nyes\nno\n", every)
        self.assertEqual(asked("logs", "--since", "10m", "--tail=1"), b"no\n")
        self.assertEqual(asked("grep", "-from", "5m", "^[yn]"), b"yes\nno\n")
        self.assertEqual(asked("topics"), b"default  4\n")

    def test_logs_has_the_flags_of_kubectl_and_journalctl(self):
        n = self.node().start()
        for source, container, line in (("/var/log/pods/shop_web-1_u/web/0.log", "web", b"level=info first start\n"),
                                        ("/var/log/pods/shop_web-1_u/web/1.log", "web", b"level=error second start\n"),
                                        ("/var/log/pods/shop_db-1_u/db/0.log", "db", b"level=info db\n"), ("kernel", "", b"oom\n")):
            n.forward(line, "-label", "source=" + source, *(("-label", "container=" + container) if container else ()))

        def asked(*flags):
            done = oklog.run("logs", *flags, env={"OKLOG_STORE": n.api})
            return done.returncode, done.stdout
        self.assertEqual(asked("--container", "db"), (0, b"level=info db\n"))
        self.assertEqual(asked("--priority=err", "-S", "5m", "-U", "now"), (0, b"level=error second start\n"))
        self.assertEqual(asked("--previous", "--container=web"), (0, b"level=info first start\n"))
        self.assertEqual(asked("--previous", "--container=db"), (1, b""))
        self.assertEqual(asked("--dmesg"), (0, b"oom\n"))
        self.assertEqual(asked("--boot"), (1, b""))
        self.assertEqual(asked("-c", "start"), (0, b"2\n"))
        refused = oklog.run("logs", "-n", "prod", env={"OKLOG_STORE": n.api})
        self.assertIn(b"--namespace prod", refused.stderr)


class FilesAndPipes(oklog.Case):
    def write(self, name, data):
        path = os.path.join(self.where, name)
        with open(path, "wb") as f:
            f.write(data)
        return path

    def test_a_file_is_forwarded_once(self):
        n = self.node().start()
        plain, packed = self.write("app.log", b"plain\nno line feed"), self.write("app.log.1.gz", gzip.compress(b"packed\n"))
        for files in ([plain], [packed, plain]):
            done = oklog.run("forward", *files, n.fast)
            self.assertEqual((done.returncode, done.stderr), (0, b""))
        self.assertEqual(sorted(n.lines().splitlines()), sorted([b"plain", b"no line feed"] * 2 + [b"packed"]))
        # Where lines come in through a pipe, a file may have the name of the host that they are for.
        self.write(n.fast, b"from the file\n")
        done = subprocess.run([oklog.BIN, "forward", n.fast], cwd=self.where, input=b"from the pipe\n", capture_output=True)
        self.assertIn(b"although it is also a file", done.stderr)
        self.assertEqual(n.lines("from the"), b"from the pipe\n")

    def test_grep_prints_what_grep_prints(self):
        """Flags, patterns, names, exit codes: beside GNU grep, on the same files and pipes."""
        text = b"tea\nERROR no milk\nsteal 1\na|b\n\nGET /tea 200\nx.y\nTea(2)\nmilk milk\nend"
        self.write("a.log", text)
        self.write("b.log", b"one\ntea two\nthree\n")
        os.mkdir(os.path.join(self.where, "d"))
        self.write("d/c.log", b"tea in d\n")
        self.write("d/c.txt", b"tea in text\n")
        self.write("words", b"milk\n200\n")
        for line in ("tea a.log", "-n tea a.log b.log", "-ic tea a.log b.log", "-c tea a.log", "-v e a.log", "-w tea a.log", "-x tea a.log",
                     "-l tea a.log b.log words", "-L tea a.log b.log words", "-L tea words", "-L tea a.log", "-h tea a.log b.log",
                     "-Hn tea a.log", "-on milk a.log",
                     "-oE [0-9]+ a.log b.log", "-F x.y a.log", "x.y a.log", "a|b a.log", "a\\|b words", "-E a|b words", "-m1 milk a.log b.log",
                     "-A1 tea a.log b.log", "-n -C1 milk a.log", "-1 Tea a.log", "-e tea -e milk a.log", "-f words a.log", "-ietea a.log",
                     "-r tea d", "-rn --include=*.log tea d", "-rl tea", "-q tea a.log", "nowhere a.log", "-s tea missing a.log",
                     "--ignore-case --count TEA a.log", "--color=always tea a.log", "--max-count=1 -- tea a.log", "Tea(2) a.log",
                     r"\(tea\|milk\)$ a.log", "^$ -n a.log", "-vc ^$ a.log", "-in tea", "-c milk -", "tea - b.log"):
            how = {"cwd": self.where, "input": text, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
            theirs = subprocess.run(["grep", *line.split()], env={**oklog.environment(), "LC_ALL": "C.UTF-8"}, **how)
            ours = subprocess.run([oklog.BIN, "grep", *line.split()], env=oklog.environment(), **how)
            order = sorted if "-r" in line else list  # grep has the directory's own order
            self.assertEqual((ours.returncode, order(ours.stdout.splitlines())), (theirs.returncode, order(theirs.stdout.splitlines())),
                             (line, ours.stderr))

    def test_grep_reads_no_more_than_it_needs(self):
        for flags, shown in ((["-m1"], b"tea\n"), (["-c", "-m1"], b"1\n")):
            p = self.popen("grep", *flags, "tea", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
            p.stdin.write(b"tea\nmore\n")
            p.stdin.flush()  # and it stays open
            self.assertEqual((p.stdout.readline(), p.wait(oklog.PATIENCE)), (shown, 0), flags)
        for name, other in (("one", "two"), ("two", "one")):
            os.mkdir(os.path.join(self.where, name))
            os.symlink(os.path.join("..", other), os.path.join(self.where, name, "link"))
        path = self.write("one/a.log", b"tea\n")
        done = oklog.run("grep", "-Rl", "tea", os.path.join(self.where, "one"))
        self.assertEqual((done.returncode, done.stdout), (0, path.encode() + b"\n"), done.stderr)


class OnATerminal(oklog.Case):
    ROWS = [  # sent, shown on a terminal
        (b"tab\tstays", b"tab\tstays"),
        (b"cr\r", b"cr"),
        (b"cr\rinside", rb"cr\x0dinside"),
        (b"\x1b[31mred\x1b[0m \x1b[1;38:5:9mx", b"red x"),
        (b"\x1b]0;title\x07", rb"\x1b]0;title\x07"),
        (b"\x1b[2J", rb"\x1b[2J"),
        (b"c1 \x9b2J", rb"c1 \x9b2J"),
        (b"c1 \xc2\x9b2J", rb"c1 \u{9b}2J"),
        ("bidi \u202eevil".encode(), rb"bidi \u{202e}evil"),
        (b"\xff\xfe", rb"\xff\xfe"),
        (b"nul\0del\x7f", rb"nul\x00del\x7f"),
        ("żółć 漢字 🙂".encode(), "żółć 漢字 🙂".encode()),
        (b"\xed\xa0\x80", rb"\xed\xa0\x80"),
        (b"", b""),
    ]

    def test_who_types_two_words_is_told_what_they_mean(self):
        n = self.node().start()
        n.forward(b"ERROR [worker-4] timeout\n")
        said = self.shown("query", "-store", n.api, "timeout", "ERROR", into="stderr")
        self.assertIn(b'for the exact phrase, run: oklog query "timeout ERROR"', said)
        for typed, flags in (("timeout AND ERROR", b"use -search 'timeout AND ERROR'"), ("host=n1", b"use -where host=n1")):
            self.assertIn(flags, self.shown("query", "-store", n.api, typed, into="stderr", code=1))

    def shown(self, *command, into="stdout", code=0):
        master, slave = pty.openpty()
        tty.setraw(slave)
        process = self.popen(*command, **{"stdout": subprocess.DEVNULL, into: slave})
        os.close(slave)
        parts = []
        while True:
            try:
                part = os.read(master, 65536)
            except OSError:
                break  # the other side is closed
            if not part:
                break
            parts.append(part)
        os.close(master)
        self.assertEqual(process.wait(oklog.PATIENCE), code)
        return b"".join(parts)

    def test_a_line_cannot_drive_the_terminal_and_a_pipe_gets_its_bytes(self):
        n = self.node().start()
        sent = b"".join(row[0] + b"\n" for row in self.ROWS)
        n.forward(sent)
        self.assertEqual(n.lines(), sent)
        self.assertEqual(self.shown("query", "-store", n.api).split(b"\n"), [row[1] for row in self.ROWS] + [b""])
        self.assertNotIn(b"\x1b", self.shown("query", "-store", n.api, "-ulid", "-color", "never"))
        colored = self.shown("query", "-store", n.api, "-ulid", "-regex", "-q", "t.|x|2J|")
        self.assertIn(b"\x1b[01;31m\x1b[Kta\x1b[m\x1b[Kb", colored)
        self.assertNotIn(b"\x1b", re.sub(rb"\x1b\[(01;31|32)?m\x1b\[K", b"", colored))
        self.assertEqual(self.shown("query", "-store", n.api, "-o", "raw", "-color", "never"), sent)
        self.assertNotIn(b"\x1b", self.shown("query", "-store", n.api, "-o", "json"))


class Starting(oklog.Case):
    def refused(self, node, pattern):
        node.spawn()
        self.assertEqual(node.wait(), 1, node.log())
        self.assertRegex(node.log(), pattern)
        self.assertFalse(os.path.exists(node.address_file))

    def inside(self, *path):
        return os.path.join(self.where, *path)

    def fill(self, path, data=b""):
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "wb") as f:
            f.write(data)

    def test_a_port_in_use_names_flag_and_address(self):
        with socket.create_server(("127.0.0.1", 0)) as s:
            at = "127.0.0.1:%d" % s.getsockname()[1]
            for flag in ("api", "cluster", "ingest.fast", "ingest.durable"):
                self.refused(self.node("-" + flag, at), rf"-{flag} {at}.*[Aa]ddress already in use")
            f = oklog.run("forward", "-api", at, "127.0.0.1:1")
            self.assertEqual(f.returncode, 1)
            self.assertRegex(f.stderr.decode(), rf"-api {at}.*[Aa]ddress already in use")

    def test_a_second_process_is_refused(self):
        first = self.node().start()
        first.forward(b"kept\n")
        for verb, half in (("ingeststore", "store"), ("ingest", "ingest"), ("store", "store")):
            other = self.node(verb=verb)
            other.address_file = self.inside("other.json")
            other.log_path = self.inside("other.log")
            self.refused(other, rf"-{half}.path \S+: \S+/{half} is in use by another process")
            os.remove(other.log_path)
        self.assertEqual(first.lines(), b"kept\n")

    def test_a_go_directory_is_refused_and_untouched(self):
        uuid = "d4a0b3f2-0c0e-4f6d-9a3e-2a1b3c4d5e6f"
        low, high = "01CQ0000000000000000000000", "01CQ0000000000000000000001"
        for half, file in (("ingest", uuid + ".flushed"), ("ingest", uuid + ".active"), ("store", f"{low}-{high}.flushed"),
                           ("store", f"{low}-{high}.trashed"), ("ingest", "LOCK")):
            where = self.inside(half + "-" + file[-12:].replace(".", "-"))
            path = os.path.join(where, half, file)
            self.fill(path, b"old data\n" if file != "LOCK" else b"")
            before = os.stat(path)
            self.refused(self.node(where=where), rf"-{half}.path .*the original OK Log.*a different directory")
            self.assertEqual(os.listdir(os.path.join(where, half)), [file])
            self.assertEqual(os.stat(path).st_mtime_ns, before.st_mtime_ns)

    def test_a_newer_or_damaged_format_is_refused(self):
        for half in ("ingest", "store"):
            for content, why in ((b'{"format":99,"kind":"%s","store_id":"x"}' % half.encode(),
                                  "newer version of oklog .*Upgrade oklog to that version"),
                                 (b"{", r"damaged\. That file"), (b"", r"damaged\. That file"),
                                 (b'{"format":1}', r"damaged\. That file")):
                path = self.inside(half, "oklog.json")
                self.fill(path, content)
                self.refused(self.node(), rf"-{half}.path .*{why}")
                with open(path, "rb") as f:
                    self.assertEqual(f.read(), content)
                os.remove(path)
        self.fill(self.inside("store", "oklog.json"), b'{"format":1,"kind":"ingest","store_id":"01CQ0000000000000000000000"}')
        self.refused(self.node(), r"is a node's ingest directory and cannot be used as its store directory")

    def test_a_directory_that_cannot_be_made_is_named(self):
        self.fill(self.inside("file"))
        self.refused(self.node("-store.path", self.inside("file", "store")), r"-store.path .*file")
        self.refused(self.node("-addr.file", self.inside("none", "a.json")), r"-addr.file \S+none")

    def test_foreign_files_are_left_alone_and_counted(self):
        """D13: Go's OK Log removed what it could not name."""
        n = self.node().start()
        n.forward(b"kept\n")
        self.assertEqual(n.stop(), 0)
        ours = {"ingest": "01CQ0000000000000000000000.flushed",
                "store": "2026-11-20T20Z-s0-01CQ0000000000000000000000.flushed"}
        for half, name in ours.items():
            os.makedirs(self.inside(half, "lost+found"))
            self.fill(self.inside(half, "my-backup.flushed"), b"a user's copy\n")
            self.fill(self.inside(half, "copy of " + name), b"")
            self.fill(self.inside(half, "empty.active"))
            os.symlink("/etc/hostname", self.inside(half, "link.flushed"))
            os.symlink("/nonexistent", self.inside(half, name.replace("000.", "00A.")))
            os.mkfifo(self.inside(half, name.replace("000.", "00B.")))
            os.makedirs(self.inside(half, name.replace("000.", "00C.")))
        before = {half: sorted(os.listdir(self.inside(half))) for half in ours}
        n = self.node().start()
        for half in ours:
            self.assertEqual(n.metric(f"oklog_{half}_foreign_files"), 8, half)
        self.assertEqual(n.lines(), b"kept\n")
        n.forward(b"more\n")
        self.assertEqual(n.stop(), 0)
        for half in ours:
            self.assertLessEqual(set(before[half]), set(os.listdir(self.inside(half))) | {f for f in before[half] if "s0-" in f}, half)
        n = self.node().start()
        self.assertEqual(n.lines(), b"kept\nmore\n")

    def test_an_empty_file_of_our_name_goes_to_quarantine(self):
        """D15: what is there of a partial answer is printed; Go's query printed nothing."""
        n = self.node().start()
        n.forward(b"kept\n")
        self.assertEqual(n.stop(), 0)
        stored = [f for f in os.listdir(self.inside("store")) if f.endswith(".flushed")]
        damaged = stored[0][:-len("01CQ0000000000000000000000.flushed")] + "01CQ0000000000000000000000.flushed"
        self.fill(self.inside("store", damaged))
        self.fill(self.inside("ingest", "01CQ0000000000000000000000.flushed"))
        n = self.node().start()
        self.assertEqual(os.listdir(self.inside("store", "quarantine")), [damaged])
        self.assertEqual(os.listdir(self.inside("ingest", "quarantine")), ["01CQ0000000000000000000000.flushed"])
        self.assertEqual(n.metric("oklog_store_quarantined_files"), 1)
        self.assertEqual(n.metric("oklog_ingest_quarantined_files_total"), 1)
        asked = n.query()
        self.assertEqual((asked.returncode, asked.stdout), (3, b"kept\n"))
        self.assertRegex(asked.stderr.decode(), r"\Aoklog query: the result is partial, so some lines may be missing:\n"
                                                r"  1 segment in its ingest queue .*\n  1 damaged file is in .*quarantine")

    def test_the_ready_line_names_the_addresses(self):
        n = self.node().start()
        said = re.findall(r"(?m)^.*msg=ready.*$", n.log())
        self.assertEqual(len(said), 1)
        for name, address in n.addresses.items():
            self.assertIn(f"{name}={address}", said[0])
        self.assertEqual(set(n.addresses), {"api", "cluster", "fast", "durable"})

    def test_ipv6_addresses_in_brackets(self):
        try:
            socket.create_server(("::1", 0), family=socket.AF_INET6).close()
        except OSError:
            self.skipTest("this machine has no IPv6")
        n = self.node("-api", "[::1]:0", "-ingest.fast", "tcp://[::1]:0", "-ingest.durable", "[::1]:0", "-cluster", "[::1]:0",
                      *oklog.QUICK).start()
        self.assertTrue(all(a.startswith("[::1]:") for a in n.addresses.values()), n.addresses)
        n.forward(b"six\n")
        self.assertEqual(n.lines(), b"six\n")
        oklog.until(lambda: n.metric("oklog_store_consumed_segments_total") > 0, "consuming over [::1]")


if __name__ == "__main__":
    unittest.main()
