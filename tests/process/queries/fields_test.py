"""Compares `-where` with jq and Python's json module on the same random lines. The input includes truncated lines,
duplicate keys, escape sequences and numbers written as strings."""
import json
import os
import random
import subprocess
import tempfile
import unittest

import oklog

NAMES = ["status", "user", "id", "tags", "x y", "Zoë"]
TEXTS = ["", "502", "web", "a b", "Zoë", 'q"uo\\te', "tab\tx", "/api/orders", "status=502", "}],{"]


def some_value(draw, depth=0):
    kind = draw.randrange(5 if depth > 2 else 7)
    if kind < 2:
        return draw.choice(TEXTS)
    if kind < 5:
        return [draw.randrange(490, 510), draw.choice([True, False, None]), draw.randrange(100) / 4][kind - 2]
    if kind == 5:
        return {draw.choice(NAMES): some_value(draw, depth + 1) for _ in range(draw.randrange(3))}
    return [some_value(draw, depth + 1) for _ in range(draw.randrange(3))]


def some_line(draw):
    members = [(draw.choice(NAMES), some_value(draw)) for _ in range(draw.randrange(1, 6))]
    gap = draw.choice(["", " "])
    ascii_only = draw.random() < 0.5

    def dumped(value):
        return json.dumps(value, ensure_ascii=ascii_only)

    line = "{" + ("," + gap).join(dumped(name) + ":" + gap + dumped(value) for name, value in members) + "}"
    if draw.random() < 0.2:
        line = line[:draw.randrange(1, len(line))]
    return line


def values(text):
    """Returns the line's fields as docs/fields.md defines them, or None if the line is not a JSON object."""
    try:
        line = json.loads(text, parse_int=str, parse_float=str)
    except ValueError:
        return None
    return line if isinstance(line, dict) else None


def elements(value):
    if isinstance(value, list):
        return [e for v in value for e in elements(v)]
    if isinstance(value, bool):
        return ["true" if value else "false"]
    return [value] if isinstance(value, str) else []


class Fields(oklog.Case):
    def setUp(self):
        super().setUp()
        draw = random.Random(7)
        self.lines = [some_line(draw) for _ in range(5000)]
        # Omit invalid JSON that contains "=", because oklog would search it for key=value pairs as plain text.
        self.lines = [line for line in self.lines if values(line) is not None or "=" not in line]
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", suffix=".log", delete=False) as f:
            f.write("\n".join(self.lines) + "\n")
            self.file = f.name
        self.addCleanup(os.unlink, self.file)

    def found(self, condition):
        done = oklog.run("query", "-where", condition, "-files", self.file)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.stdout.decode().splitlines()

    def test_field_conditions_match_the_same_lines_as_an_equivalent_filter_in_python(self):
        def by(name, holds):
            return [line for line in self.lines if holds(elements((values(line) or {}).get(name)))]

        for name in NAMES:
            quoted = f'"{name}"'
            for text in TEXTS[1:5]:
                self.assertEqual(self.found(f"{quoted}={text}"), by(name, lambda all_, text=text: text in all_), (name, text))
            self.assertEqual(self.found(f"{quoted}!=502"), by(name, lambda all_: "502" not in all_), name)
            there = [line for line in self.lines if (values(line) or {}).get(name) is not None]
            self.assertEqual(self.found(quoted), there, name)

    def test_field_conditions_match_the_same_lines_as_an_equivalent_jq_filter(self):
        whole = "\n".join(line for line in self.lines if values(line) is not None)
        scalars = 'flatten|map(select(type!="object"))'
        for condition, select in (("status=502", f'[.status]|{scalars}|map(tostring)|index("502")'),
                                  ("status>=500", f"[.status]|{scalars}|map(strings,numbers|tonumber?)|any(.>=500)"),
                                  ("tags=web", f'[.tags]|{scalars}|index("web")'),
                                  ("user.id=502", f'[.user]|flatten|map(objects|.id)|{scalars}|map(tostring)|index("502")')):
            done = subprocess.run(["jq", "-c", f"select({select})"], input=whole.encode(), stdout=subprocess.PIPE, check=True)
            theirs = [json.loads(line) for line in done.stdout.decode().splitlines()]
            self.assertEqual([json.loads(line) for line in self.found(condition)], theirs, condition)


class Csv(oklog.Case):
    def test_the_header_row_names_the_fields_of_the_other_rows(self):
        node = self.node(*oklog.QUICK).start()
        file = os.path.join(self.where, "web.csv")
        with open(file, "w") as f:
            f.write("at,took,route\n" + "".join(f"{i},{i}ms,/r{i % 3}\n" for i in range(300)))
        self.popen("forward", "-file", file + "*", "-spool", os.path.join(self.where, "spool"), "tcp://" + node.durable)
        oklog.until(lambda: node.query("-c", "").stdout == b"301\n", "all lines")
        counts = {b"/r0\t100", b"/r1\t100", b"/r2\t100", b"(none)\t1"}
        for _ in ("received", "stored"):
            self.assertEqual(node.query("-c", "-where", "took>=250ms").stdout, b"50\n")
            self.assertEqual(node.query("-c", "-where", "route!=/r0").stdout, b"200\n")
            self.assertEqual(node.query("-fields", "route,at", "-where", "took=7ms").stdout, b"/r1\t7\n")
            self.assertEqual(set(node.query("-top", "route").stdout.splitlines()), counts)
            oklog.until(node.queue_is_empty, "the store to take it")
        self.assertEqual(oklog.run("query", "-c", "-where", "took>=250ms", "-files", file).stdout, b"50\n")
        self.assertEqual(set(oklog.run("query", "-top", "route", "-files", file).stdout.splitlines()), counts)


class NamedColumns(oklog.Case):
    TOP = "#Software: IIS\r\n"
    ROWS = "#Fields: cs-method sc-status time-taken\r\nGET 500 930\r\nGET 200 12\r\n"
    OTHER = "#Fields: cs-method time-taken sc-status\r\nGET 500 200\r\nGET 7 503\r\n"

    def append(self, name, text):
        path = os.path.join(self.where, name)
        with open(path, "ab") as f:
            f.write(text.encode())
        return path

    def test_each_header_row_in_a_file_or_pipe_names_the_fields_until_the_next_header_row(self):
        text = self.TOP + self.ROWS + self.TOP + self.OTHER
        for source in (self.append("a.log", text), "-"):
            done = oklog.run("query", "-where", "sc-status>=500", "-fields", "time-taken", "-files", source, stdin=text.encode())
            self.assertEqual(done.stdout, b"930\n7\n")

    def test_an_agent_detects_a_header_row_that_is_written_after_it_starts_following_the_file(self):
        node = self.node(*oklog.QUICK).start()
        file = self.append("a.log", self.TOP)
        self.popen("forward", "-file", file, "-spool", os.path.join(self.where, "spool"), "tcp://" + node.durable)
        oklog.until(lambda: node.query("-c", "").stdout == b"1\n", "the comment")
        self.append("a.log", self.ROWS)
        oklog.until(lambda: node.query("-c", "").stdout == b"4\n", "all lines")
        for _ in ("received", "stored"):
            for condition in ("status=500", "time-taken>100", "level=error"):
                self.assertEqual(node.query("-c", "-where", condition).stdout, b"1\n", condition)
            oklog.until(node.queue_is_empty, "the store to take it")

    def test_an_agent_keeps_track_of_a_changing_header_row_even_across_a_restart(self):
        node = self.node(*oklog.QUICK).start()
        for text, lines in ((self.TOP + self.ROWS + self.OTHER, b"7\n"), ("GET 8 504\r\n" + self.ROWS, b"11\n")):
            file = self.append("a.log", text)
            agent = self.popen("forward", "-file", file, "-spool", os.path.join(self.where, "spool"), "tcp://" + node.durable)
            oklog.until(lambda lines=lines: node.query("-c", "").stdout == lines, "all lines")
            agent.terminate()
            agent.wait()
        found = node.query("-where", "status>=500", "-fields", "time-taken").stdout
        self.assertEqual(sorted(found.split()), [b"7", b"8", b"930", b"930"])

    def test_files_that_are_sent_together_must_have_the_same_header_row(self):
        node = self.node(*oklog.QUICK).start()
        a, b, c = self.append("a.log", self.ROWS), self.append("b.log", self.ROWS), self.append("c.log", self.OTHER)
        self.assertNotIn(b"headers", oklog.run("forward", a, b, "tcp://" + node.durable).stderr)
        self.assertIn(b"different headers", oklog.run("forward", a, c, "tcp://" + node.durable).stderr)
        self.assertEqual(node.query("-c", "-where", "status=500").stdout, b"2\n")


if __name__ == "__main__":
    unittest.main()
