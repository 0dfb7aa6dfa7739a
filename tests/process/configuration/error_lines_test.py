"""Tests that an error in an agent's configuration names the line of the value that causes it."""
import os
import pathlib
import unittest

import oklog

INPUT = "inputs:\n  - path: /nothing/*.log\n"
JOURNAL = "inputs:\n  - journal: this\n"


class ErrorLines(oklog.Case):
    def check(self, path, *flags):
        done = oklog.run("forward", "-config", str(path), "-config.check", *flags)
        self.assertEqual(done.returncode, 2, done.stderr)
        return done.stderr.decode()

    def write(self, text, name="agent.yaml"):
        path = pathlib.Path(self.where, name)
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    def test_an_error_names_the_line_of_the_invalid_value(self):
        settings = ("ack: never", "zone: UTC", "file: /a\nzone: Nowhere/Town", "format: nosuch", "spool.size: big",
                    "debug: maybe", "file: /a\nmultiline: '('", "file: /a\nstart: middle", "journal.match: x",
                    "kubernetes:\n  node: '?'", "tags:\n  - web\n  - 'a b'", "on-full: panic",
                    "tls:\n  ca: /nothing", "token.file: /nothing", "mask:\n  - good\n  - '('", "label:\n  - a=b\n  - c",
                    "ingesters:\n  - n1\n  - 'a b:c'", "socket:\n  - tcp://127.0.0.1:1\n  - '?'")
        values = ("zone: Nowhere/Town", "format: nosuch", "format: '?'", "multiline: '('", "topic: '{nosuch}'")
        texts = [*(INPUT + setting for setting in settings), *(f"{INPUT}    name: a\n    {value}" for value in values),
                 JOURNAL + "    match: x", JOURNAL + "    multiline: '('",
                 INPUT + "  - {kafka: '127.0.0.1:1', topics: a, settings: /nothing}"]
        for text in texts:
            with self.subTest(text):
                path = self.write(text + "\n")
                self.assertIn(f"{path}: line {len(text.splitlines())}: ", self.check(path))

    def test_an_error_names_the_file_of_a_directory_whose_value_is_in_effect(self):
        self.write(INPUT + "ack: fast\n", "conf/a.yaml")
        for text, line in (("# The last file wins.\nack: never\n", 2), (INPUT + "    format: nosuch\n", 3)):
            directory = os.path.dirname(self.write(text, "conf/b.yaml"))
            self.assertIn(f"{directory}: b.yaml: line {line}: ", self.check(directory))

    def test_the_file_is_not_blamed_for_a_value_on_the_command_line(self):
        path = self.write(INPUT + "ack: fast\nmask: good\n")
        self.assertIn("oklog forward: -ack: ", self.check(path, "-ack", "never"))
        self.assertIn("oklog forward: -mask: ", self.check(path, "-mask", "(", "-mask", "fine"))


if __name__ == "__main__":
    unittest.main()
