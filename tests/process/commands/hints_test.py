"""Tests that arguments familiar from other tools either work or produce a hint on stderr. A hint changes neither
stdout nor the exit code."""
import datetime
import os
import pty
import subprocess
import tty
import unittest

import oklog

WEB = "level=error GET /tea\n"
PROXY = '{"level":"error","msg":"cluster web is warming"}\n'
NGINX = "level=info reloaded\n"
KERNEL = "level=warn oom\n"
EVERYTHING = WEB + PROXY + NGINX + KERNEL
ORIGINS = {WEB: "host=n1 source=/web.log namespace=shop pod=web-0 container=web app=tea",
           PROXY: "host=n1 source=/proxy.log namespace=shop pod=web-0 container=proxy app=tea",
           NGINX: "host=n2 source=nginx.service unit=nginx.service app=nginx",
           KERNEL: "host=n2 source=kernel"}


class Hints(oklog.Case):
    @classmethod
    def setUpClass(cls):
        shared = oklog.Case()
        shared.setUp()
        cls.addClassCleanup(shared.doCleanups)
        node = shared.node(*oklog.QUICK).start()
        earlier = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=3)
        node.forward(f"{earlier:%FT%TZ} paid order 4711\n".encode(), "-time", "line")
        for line, labels in ORIGINS.items():
            node.forward(line.encode(), *(word for label in labels.split() for word in ("-label", label)))
        oklog.until(node.queue_is_empty, "the lines are stored")
        cls.env = {"OKLOG_STORE": node.api}

    def piped(self, command):
        done = oklog.run(*command.split(), env=self.env)
        return done.returncode, done.stdout.decode(), done.stderr.decode()

    def on_terminal(self, command):
        """Returns the lines of stdout, each split into words."""
        ours, theirs = pty.openpty()
        tty.setraw(theirs)
        subprocess.run([oklog.BIN, *command.split()], stdout=theirs, stderr=subprocess.DEVNULL, check=True,
                       timeout=oklog.PATIENCE, env=oklog.environment({**self.env, "NO_COLOR": "1"}))
        os.close(theirs)
        shown = b""
        with open(ours, "rb", buffering=0) as screen, self.assertRaises(OSError):  # A terminal reports EOF as an OSError.
            while part := screen.read(65536):
                shown += part
        return [line.split() for line in shown.decode().splitlines()]

    def check_hints(self, *rows):
        for command, code, out, hint in rows:
            with self.subTest(command):
                done = self.piped(command)
                self.assertEqual(done[:2], (code, out), done[2])
                self.assertEqual(done[2].count(hint), 1, done[2])

    def test_a_condition_without_the_where_flag_is_searched_as_text_and_produces_a_hint(self):
        file = self.private_file("app.log", EVERYTHING)
        self.check_hints(("query -c level=error", 0, "1\n", "-where level=error"),
                         (f"query level=error {file}", 0, WEB, "-where level=error"),
                         ("tail tea level=error", 0, WEB, "-where level=error"),
                         ("query status>=500", 1, "", "-where 'status>=500'"),
                         ("query -from 1h tea|oom", 1, "", "-regex"),
                         ("query -by app", 2, "", "-top app"))
        self.assertEqual(self.piped("query -from 1h -q zebra|yak"), (1, "", ""))
        for command, out in (("query -c -where level=error", "2\n"), ("query -q level=error", WEB), ("query /tea", WEB)):
            self.assertEqual(self.piped(command), (0, out, ""))

    def test_an_empty_result_suggests_the_from_flag_only_if_the_default_time_range_was_searched(self):
        for command, out in (("query 4711", ""), ("query -c 4711", "0\n"), ("query -top app 4711", ""), ("logs 4711", ""),
                             ("patterns 4711", "")):
            self.check_hints((command, 1, out, "-from 7d"))
        self.assertIn("paid", self.piped("query -from 7d 4711")[1])
        for command in ("query -from 1h 4711", "tail zebra", f"grep -store {self.env['OKLOG_STORE']} -q 4711"):
            done = self.piped(command)
            self.assertEqual(done[:2], (1, ""), command)
            self.assertNotIn("-from", done[2], command)

    def test_flags_of_kubectl_stern_and_journalctl_work(self):
        for flags, out in (("-l app=tea --all-containers=true --max-log-requests=10", WEB + PROXY),
                           ("-A -s 15m --no-follow --node n2", NGINX + KERNEL),
                           ("--namespace shop --exclude-container prox", WEB),
                           ("--exclude-pod web --output raw", NGINX + KERNEL),
                           ("-p err --no-pager", WEB + PROXY),
                           ("-p3", WEB + PROXY),
                           ("-p warning -r", KERNEL + PROXY + WEB),
                           ("-k -l -o cat", KERNEL),
                           ("-S 1h -xeu nginx", NGINX),
                           ("-S 1h -n --identifier nginx", NGINX),
                           ("-n 1 -A 0", KERNEL),
                           ("-not --no-pager -c", "4\n"),
                           ("oom", KERNEL)):
            with self.subTest(flags):
                self.assertEqual(self.piped("logs " + flags), (0, out, ""))
        self.assertRegex(self.piped("logs -k -o short-iso")[1], r"^\d{4}-\S+ n2 kernel:" + KERNEL)
        self.assertEqual(self.piped("logs -p"), self.piped("logs --previous"))
        self.assertEqual(self.piped("logs -b"), self.piped("logs --boot"))

    def test_an_argument_that_has_a_different_meaning_in_another_tool_produces_a_hint_but_is_not_reinterpreted(self):
        self.check_hints(("logs --namespace shop -c web", 0, "1\n", "--container web"),
                         ("logs -f -c web", 2, "", "--container web"),
                         ("logs -u nginx", 1, "", "--unit nginx"),
                         ("logs -t nginx", 1, "", "--identifier nginx"),
                         ("logs --boot -1", 1, "", "-where boot="),
                         ("logs web-0", 1, "", "-where pod=web-0"),
                         ("logs web", 0, PROXY, "-where 'pod~web'"),
                         ("logs deploy/web", 1, "", "-where 'pod~^web-'"),
                         ("logs _SYSTEMD_UNIT=nginx.service", 1, "", "--unit nginx.service"))
        for suggested in ("-where pod=web-0", "-where pod~web", "-where pod~^web-"):
            self.assertEqual(self.piped("logs " + suggested), (0, WEB + PROXY, ""))

    def test_the_identifier_and_node_flags_accept_several_values_and_wildcards(self):
        for flags, out in (("--identifier nginx --identifier=tea", WEB + PROXY + NGINX), ("--identifier ng*", NGINX),
                           ("--node n1 --node n2", EVERYTHING), ("--node n? --identifier nginx", NGINX)):
            with self.subTest(flags):
                self.assertEqual(self.piped("logs " + flags), (0, out, ""))

    def test_flags_that_select_different_lines_in_other_tools_produce_a_hint(self):
        self.check_hints(("logs -g oom|reloaded", 1, "", "add -regex"),
                         ("logs --grep=oom", 0, KERNEL, "add -i"),
                         ("logs -xeg oom", 0, KERNEL, "add -i"),
                         ("logs -l app=tea --tail 1", 0, PROXY, "-where pod=NAME"),
                         ("logs --until yesterday -S 3d zebra", 1, "", "--until 'yesterday 00:00:00'"),
                         ("logs --unit system.slice", 1, "", "units in the slice"),
                         ("logs -k --unit nginx", 1, "", "source=kernel OR"),
                         ("logs _PID=1 + _PID=2", 1, "", "source=kernel OR"),
                         ('query {app="tea"}', 1, "", "LogQL"),
                         ("logs --exclude-unit nginx", 2, "", "-where unit!="))
        self.assertEqual(self.piped("logs -regex -i -g OOM|reloaded"), (0, NGINX + KERNEL, ""))
        self.assertEqual(self.piped("logs -l app=tea -n 1"), (0, PROXY, ""))

    def test_a_time_range_that_ends_before_the_default_start_or_begins_in_the_future_is_explained(self):
        later = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=2)
        self.check_hints(("query -to 2h", 2, "", "earlier start with -from"),
                         (f"logs --since {later:%FT%T}", 1, "", "in the future"))

    def test_flags_from_other_tools_that_have_no_oklog_equivalent_are_rejected_with_a_suggested_alternative(self):
        for flags, advice in (("-n shop", "--namespace shop"), ("-b -1", "-where boot="), ("--context staging", "-store"),
                              ("-e health", "-not"), ("-E proxy", "--exclude-container"), ("--include=x", "-regex"),
                              ("-b-1", "-where boot="), ("--limit-bytes=500", "-m N"), ("--vacuum-time=2d", "oklog retention")):
            self.check_hints(("logs " + flags, 2, "", advice))

    def test_lines_are_prefixed_with_the_pod_name_on_a_terminal_or_on_request(self):
        named = f"shop/web-0/web:{WEB}shop/web-0/proxy:{PROXY}n2 nginx.service:{NGINX}n2 kernel:{KERNEL}"
        self.assertEqual(self.on_terminal("logs --prefix"), [line.split() for line in named.splitlines()])
        self.assertEqual(self.piped("logs --pod-prefix"), (0, named, ""))
        self.assertEqual(self.piped("logs --pod-prefix --tail 4"), (0, named, ""))
        self.assertEqual(self.piped("logs --pod-prefix -f -m 4"), (0, named, ""))
        self.assertEqual(self.piped("logs --prefix --container web"), (0, "n1 /web.log:" + WEB, ""))
        for flags in ("-c", "-o json", "-fields pod"):
            self.assertEqual(self.piped("logs --pod-prefix " + flags), self.piped("logs " + flags))

    def test_tables_have_headers_only_on_a_terminal(self):
        for command, header in (("query -top app", "app lines"), ("query -every 1d", "time lines"),
                                ("query -fields host,pod", "host pod"), ("labels", "LABEL VALUES LINES SIZE"),
                                ("labels pod", "VALUE LINES SIZE"), ("topics", "TOPIC LINES SIZE")):
            with self.subTest(command):
                shown = self.on_terminal(command)
                self.assertEqual(shown[0], header.split())
                self.assertEqual([row[0] for row in shown[1:]], [row.split()[0] for row in self.piped(command)[1].splitlines()])


if __name__ == "__main__":
    unittest.main()
