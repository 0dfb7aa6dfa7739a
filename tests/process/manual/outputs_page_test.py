"""Runs the three commands at the top of docs/outputs.md. A second node stands in for Elasticsearch."""
import json
import os
import pathlib
import re
import shlex
import signal
import unittest

import oklog

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/outputs.md"


def three_lines(search: str) -> list[list[str]]:
    """Returns the arguments of each command, with the destination replaced by the address `search`."""
    found = re.search(r"<!-- three lines -->\n```sh\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.S)
    if found is None:
        raise AssertionError("docs/outputs.md has no three lines")
    lines = found.group(1).replace("search:9200", search).splitlines()
    return [shlex.split(line, comments=True)[1:] for line in lines]


class OutputsPage(oklog.Case):
    def test_the_three_example_commands_in_the_manual_send_both_stored_and_new_lines(self) -> None:
        node = self.node(*oklog.QUICK).start()
        elsewhere = os.path.join(self.where, "search")
        os.mkdir(elsewhere)
        search = self.node(where=elsewhere).start()
        transfer, add, show = three_lines(search.api)
        env = oklog.environment({"OKLOG_STORE": node.api, "HOME": self.where})

        def arrived(*words: str) -> bool:
            documents = search.lines("-q", "ERROR", "-o", "raw").splitlines()
            return [json.loads(d)["message"] for d in documents] == [f"ERROR {w}" for w in words]

        oklog.send(node.durable, b"ERROR one\nGET /tea\n")
        foreground = self.popen(*transfer, env=env)
        oklog.until(lambda: arrived("one"), "what was stored")
        oklog.send(node.durable, b"ERROR two\n")
        oklog.until(lambda: arrived("one", "two"), "what came in")
        foreground.send_signal(signal.SIGINT)
        self.assertEqual(foreground.wait(oklog.PATIENCE), 0)

        added = oklog.run(*add, env={"OKLOG_STORE": node.api})
        self.assertEqual(added.returncode, 0, added.stderr)
        oklog.send(node.durable, b"ERROR three\n")
        oklog.until(lambda: arrived("one", "two", "three"), "what the cluster sends by itself")
        listed = oklog.run(*show, env={"OKLOG_STORE": node.api})
        self.assertEqual((listed.returncode, listed.stdout.split()[0]), (0, b"errors"), listed.stderr)


if __name__ == "__main__":
    unittest.main()
