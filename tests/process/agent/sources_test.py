"""Checks that a query result reports the time up to which each host's lines have arrived, and names a host whose
agent is stalled."""
import json
import os
import pty
import re
import signal
import subprocess
import time
import unittest

import oklog


class SourcesTest(oklog.Case):
    def agent(self, node, name):
        """Starts an agent with the host name `name` and its own log file. Returns the file's path and the process."""
        home = os.path.join(self.where, name)
        os.mkdir(home)
        log = os.path.join(home, "app.log")
        self.write(log, "first")
        process = self.popen("forward", "-file", log, "-label", "host=" + name, "-spool", os.path.join(home, "spool"),
                             node.durable, stderr=subprocess.DEVNULL)
        return log, process

    @staticmethod
    def write(log, *lines):
        with open(log, "a", encoding="utf-8") as f:
            f.writelines(line + "\n" for line in lines)

    @staticmethod
    def sources(node):
        body = node.get("/store/query?summary=1")[2].decode()
        return json.loads(body.splitlines()[-1]).get("sources", {})

    def behind(self, node, host):
        """Returns the list of lagging hosts if `host` is the only one, and otherwise an empty list."""
        lags = self.sources(node).get("holding", [])
        return lags if [h["host"] for h in lags] == [host] else []

    def nobody_lags(self, node):
        """Waits until no agent lags. On a busy machine, any agent may lag for a while, which query results then
        report."""
        def all_there():
            return self.sources(node).get("complete") == 2 and not node.query("first").stderr
        oklog.until(all_there, "an answer for which nobody lags")

    def on_terminal(self, node):
        """Runs a query with stderr connected to a terminal, and returns the text that it printed there."""
        ours, theirs = pty.openpty()
        process = self.popen("query", "-store", node.api, "nothing-has-this", stderr=theirs)
        process.wait(timeout=oklog.PATIENCE)
        os.close(theirs)
        text = b""
        try:
            while part := os.read(ours, 4096):
                text += part
        except OSError:  # Reading a closed terminal raises an error instead of returning EOF.
            pass
        os.close(ours)
        return text.decode()

    def test_a_query_result_names_the_host_whose_agent_has_stopped_responding(self):
        node = self.node(*oklog.QUICK).start()
        self.agent(node, "web1")
        log, frozen = self.agent(node, "web7")
        self.nobody_lags(node)
        both = re.compile(r"complete up to \d\d:\d\d:\d\d for both hosts\r\n")
        oklog.until(lambda: both.search(self.on_terminal(node)), "both hosts on a terminal")

        frozen.send_signal(signal.SIGSTOP)
        written = time.time()
        self.write(log, "unread 1", "unread 2")
        lags = oklog.until(lambda: self.behind(node, "web7"), "web7 alone to lag")
        until = time.mktime(time.strptime(lags[0]["until"][:19], "%Y-%m-%dT%H:%M:%S")) - time.timezone
        self.assertLessEqual(until, written)
        said = re.compile(rb"oklog query: the result is complete up to \S+ for 1 of 2 hosts; "
                          rb"web7 has delivered lines only up to \d\d:\d\d:\d\d( \(its agent has not reported recently\))?\n")
        oklog.until(lambda: said.fullmatch(node.query("first").stderr), "the sentence that names it")
        alone = node.query("-where", "host=web7", "first").stderr
        self.assertRegex(alone, rb"the result is complete only up to \S+ for 1 host \(web7\)\n")

        frozen.send_signal(signal.SIGCONT)
        self.nobody_lags(node)
        self.assertEqual(node.lines("unread"), b"unread 1\nunread 2\n")

        frozen.terminate()
        frozen.wait(timeout=oklog.PATIENCE)
        oklog.until(lambda: self.sources(node).get("hosts") == 1, "one that ended in order to be forgotten")


if __name__ == "__main__":
    unittest.main()
