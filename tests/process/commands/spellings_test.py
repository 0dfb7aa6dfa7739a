"""Tests escaped and percent-encoded text in searches and erasures."""
import json
import shlex
import unittest

import oklog

LINES = r'''mail to zoë@example.org
{"to": "zo\u00eb@example.org"}
{"log":"{\"to\":\"zo\\u00EB@example.org\"}\n"}
GET /?to=zo%C3%AB%40example.org
agent "zo\xC3\xAB@example.org"
{"to": "zoe@example.org"}
'''.encode()


class Spellings(oklog.Case):
    def test_an_erasure_preview_counts_encoded_forms_of_the_text_and_suggests_a_command_that_erases_them(self):
        node = self.node().start()
        node.forward(LINES)
        oklog.until(node.queue_is_empty, "the lines are stored")

        def erase(*flags):
            done = oklog.run("erase", "-store", node.api, *flags)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        for flag, text, taken, left in (("-where", "to=zoë@example.org", None, 1), ("-q", "zoë@example.org", 1, 4),
                                        ("-search", "ZOË@example.org", 3, 2)):
            preview = json.loads(erase(flag, text, "-dry-run", "-json"))
            self.assertEqual(preview["spelled"]["lines"], left, flag)
            if taken:
                self.assertEqual(preview["found"]["lines"], taken, flag)
        shown = erase("-search", "zoë@example.org", "-yes")
        self.assertIn(b"2 other lines contain the text in an escaped or percent-encoded form", shown)
        erase(*shlex.split(preview["spelled"]["question"]), "-yes")
        self.assertEqual(node.query().stdout, b'{"to": "zoe@example.org"}\n')


if __name__ == "__main__":
    unittest.main()
