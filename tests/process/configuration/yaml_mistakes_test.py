"""Tests how commands, nodes and agents treat YAML that does not mean what it seems to mean."""
import signal
import unittest

import oklog
from configuration import config_change_test
from configuration import config_files_test
from configuration.config_change_test import ALONE

RULES = 'alerts:\n  - name: oom\n    more-than: 0\n    q: "out of memory"\n  - name: panic\n    more-than: 0\n    q: panic\n'


class Applying(config_files_test.ConfigCase):
    def test_a_missing_quote_changes_and_removes_nothing(self) -> None:
        self.start()
        self.apply(RULES, "-yes -set prod")
        before, unclosed = self.stored(), RULES.replace('memory"', "memory")
        for text in (unclosed, unclosed.rstrip(), unclosed.replace("q: panic", 'q: panic"')):
            self.assertIn("rules.yaml:4: q: the quote", self.apply(text, "-yes -set prod -prune", 1))
        fleet = self.file("input.yaml", "name: a\npath: '/a\ntags: [web]\n")
        self.assertIn("line 2: path: the quote", self.do(f"agents apply {fleet} -yes", 2))
        self.assertEqual(self.stored(), before)

    def test_rules_and_inputs_can_share_settings_through_merge_keys(self) -> None:
        self.start()
        self.apply("alerts:\n- &base {name: a, q: a, more-than: 7}\n- {<<: *base, name: b, q: b}\n"
                   "inputs:\n- &web {name: c, path: /c, topic: web}\n- {<<: *web, name: d, path: /d}\n")
        self.assertEqual(self.document("alert/b")["more_than"], 7)
        self.assertEqual(self.document("input/d"), {"topic": "web", "path": "/d"})

    def test_many_aliases_of_a_long_value_are_refused(self) -> None:
        path = self.file("big.yaml", f"alerts:\n- q: &s {'x' * 100000}\n  and: [{'*s,' * 20000}]\n")
        done = oklog.run("config", "apply", path, "-dry-run", "-store", oklog.free_address())
        self.assertEqual(done.returncode, 1)
        self.assertIn(b"big.yaml:3: the aliases", done.stderr)


class Running(config_change_test.ConfigCase):
    def test_the_check_flag_refuses_mistakes_but_accepts_repeated_keys_whose_values_all_count(self) -> None:
        for command in ("forward", "ingeststore"):
            for text, expected in (("mask: 'a\nspool.size: 2MiB\n", b"line 1: mask: the quote"),
                                   ("spool.size: 2MiB\n---\nspool: {size: 3MiB}\n", b"line 3: spool.size accepts only one"),
                                   ("inputs:\n- path: /a\n  topic: a\n  topic: b\n", b"line 4: topic: this key appears"),
                                   ("mask: |\n  password=(\\S+)\n", b"line 1: mask: a value that is written with |"),
                                   ("inputs:\n- path: |-\n    /a\n    /b\n", b"line 2: path: a value that is written with |"),
                                   ("mask: |-\n  password=(\\S+)\n", b""),
                                   ("mask: error: x\n", b"a value that contains a colon and a space must be in quotes"),
                                   ("inputs:\n  - path: /a\n topic: b\n", b"check the indentation"),
                                   ("mask:\n\n\nspool.size: 2MiB\n", b"line 1: mask: the value is missing"),
                                   ("mask: a\nmask: b\ninputs: [{path: /a, path: /b}]\ninputs: [{path: /c}]\n", b"")):
                done = oklog.run(command, "-config", self.write("check.yaml", text), "-config.check")
                self.assertEqual(done.returncode, 2 if expected else 0, done)
                self.assertIn(expected, done.stderr)

    def test_an_agent_starts_despite_a_mistake_and_warns_but_does_not_reload_one(self) -> None:
        node, api = self.node(*ALONE).start(), oklog.free_address()
        green, black = self.write("a.log", "green tea\n"), self.write("b.log", "black tea\n")
        path = self.write("agent.yaml", f"inputs:\n- path: {green}\n  topic: !shop tea\n")
        agent = self.agent("-config", path, "-api", api, node.durable)
        self.shown("green tea", "query", "-store", node.api, "-topic", "tea")
        self.shown("line 3: topic: a value that begins with !", "status", "-agent", api)
        self.assertIn("agent.yaml: line 3: topic: ", self.agent_log())
        self.write("agent.yaml", f"inputs:\n- path: '{black}\n- path: {green}\n")
        agent.send_signal(signal.SIGHUP)
        self.shown("line 2: path: the quote", "status", "-agent", api)
        with open(green, "a", encoding="utf-8") as log:
            log.write("white tea\n")
        self.shown("white tea", "query", "-store", node.api, "-topic", "tea")
        self.assertNotIn("reloaded the config", self.agent_log())
        self.write("agent.yaml", f"inputs:\n- path: '{black}'\n")
        self.shown("black tea", "query", "-store", node.api)
        oklog.until(lambda: oklog.run("status", "-agent", api).returncode == 0, "the end of the warning")

    def test_a_node_starts_despite_a_mistake_and_warns_until_it_is_corrected(self) -> None:
        node = self.node(*ALONE, "-config", self.write("oklog.yaml", "site: north\nmask: pin #1\n")).start()
        oklog.until(lambda: "oklog.yaml: line 2: mask: the #" in node.log(), "the log line")
        self.assertEqual(self.shown("line 2: mask: the #", "status", "-store", node.api).returncode, 1)
        self.write("oklog.yaml", "site: north\nmask: pin # 1\n")
        oklog.until(lambda: oklog.run("status", "-store", node.api).returncode == 0, "the end of the warning")


if __name__ == "__main__":
    unittest.main()
