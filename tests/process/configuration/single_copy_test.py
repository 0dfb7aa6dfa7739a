"""Checks that commands warn if only one node of several has saved their change."""
import json
import pathlib
import unittest

import oklog
from cluster import ClusterCase

WARNING = b"warning: only this node has saved the change"
FORMAT = "name: shop\nentries:\n  - '<{logger:word}> {message}'\nsamples:\n  - '<pay> done'\n"


class SingleCopy(ClusterCase):
    def write(self, name, text):
        path = pathlib.Path(self.where, name)
        path.write_text(text, encoding="utf-8")
        return str(path)

    def warnings(self, node, *words):
        done = oklog.run(*words, "-store", node.api)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn(WARNING, done.stdout)
        return done.stderr.count(WARNING)

    def pair(self):
        first = self.member("n1", "-name", "n1").start()
        second = self.member("n2", "-name", "n2", peer=first).start()
        self.see([first, second], "alive", "alive")
        self.formed([first, second])
        return first, second

    def test_every_kind_of_change_warns_once_while_the_other_node_is_down(self):
        first, second = self.pair()
        self.assertEqual(self.warnings(first, "keep", "audit", "-disk", "30d"), 0)
        second.kill()
        self.see([first], "alive", "dead")
        rules = {"alerts": [{"name": name, "q": "boom", "more-than": 0} for name in ("one", "two")]}
        for words in (("keep", "audit", "-disk", "60d"),
                      ("drop", "add", "health", "-q", "healthz", "-topic", "web", "-yes"),
                      ("drop", "remove", "health"),
                      ("alert", "add", "oom", "-q", "OutOfMemory", "-more-than", "0"),
                      ("alert", "remove", "oom"),
                      ("standing", "add", "copy", "-q", "boom", "file:" + self.write("copy", "")),
                      ("formats", "add", self.write("shop.yaml", FORMAT)),
                      ("agents", "apply", self.write("input.yaml", "{name: app, path: /var/log/app.log}"), "-yes"),
                      ("config", "apply", self.write("rules.yaml", json.dumps(rules)), "-yes")):
            with self.subTest(words):
                self.assertEqual(self.warnings(first, *words), 1)
        self.assertEqual(self.warnings(first, "config", "export"), 0)

    def test_a_stopped_store_counts_as_another_node(self):
        first, second = self.pair()
        self.assertEqual(second.stop(), 0)
        self.see([first], "alive", "left")
        self.assertEqual(self.warnings(first, "keep", "audit", "-disk", "30d"), 1)

    def test_a_single_node_does_not_warn(self):
        self.assertEqual(self.warnings(self.member("n1").start(), "keep", "audit", "-disk", "30d"), 0)


if __name__ == "__main__":
    unittest.main()
