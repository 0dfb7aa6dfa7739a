"""Compares `oklog grep` with GNU grep on the same files, covering all flags, unusual patterns and the documented
differences."""
import os
import pathlib
import random
import shlex
import subprocess
import unittest

import oklog

LINES = ["ERROR a", "ERROR b", "fine", "error c tea", "x{1} a+b (c) *s ^^", "ab abab abc", "żółć tea_pot żtea tea tea", "",
         "a -x foo-bar", "aa bb", "end tea", "d 12"]
TEXT = "\n".join(LINES).encode() + b"\n"
FILES = {"a": TEXT, "b.txt": b"tea\nno line feed", "bin": b"tea\0b\nin\0\0more tea\n", "empty": b"", "crlf": b"tea\r\n",
         "d/x.log": TEXT, "d/sub/y.txt": b"tea\n", "d/skip/z.log": b"tea\n", "globs": b"*.log\n",
         "many": b"".join(b"%d\n" % i for i in range(10, 210))}

CONTEXT = """-A0 ERROR a; -A0 tea a b.txt; -B0 tea a; -0 -n tea a; -C0 -v tea a; -o -A1 tea a; -on -v -A1 tea a; -C2000 tea a
-C4294967297 fine a; --group-separator=XX -A1 tea a; --group-separator= -A0 tea a; --no-group-separator -A1 tea a b.txt
--no-group-separator --group-separator -- -A0 tea a; --color=always --group-separator=XX -A0 tea a; -m1 -A2 ERROR a"""
PREFIXES = """-b tea a; -bn -C1 fine a; -ob tea a b.txt; -Zl tea a b.txt; --null -c tea a b.txt; -ZnA1 tea a b.txt; -ZL tea empty
-Tn tea a; -TH ^$ a; -Tnb tea a b.txt; -T tea a; -Tn tea; --label=in -H tea; --label -x -c tea - a; -h -H tea a; -H -h tea a b.txt
-l -L tea a empty; -L -l tea a empty; --color=always -nbH -C1 fine a; --color=yes -w tea a; --color=always -ow -e -x a"""
CHOICES = """-i --no-ignore-case error a; --no-ignore-case -i error a; -m -1 tea a; -m1 --max-count=-1 tea a; --max=1 tea a
--ignore error a; --colo=never tea a; --regexp -in a; -U tea a; -s tea missing; -cI tea bin a; -LI tea bin; -I -a tea bin
--binary-files=text tea bin; --binary-files=without-match tea bin a; --binary-files=binary tea bin a
--binary-files=binary -c tea bin
-z tea bin; -zc '' bin; -znb -A1 b bin; -zo b.in bin; -z ^in bin; -zv tea bin; -zPo 'ERROR b\\n.*' a; -z fine"""
FILE_FILTERS = """-d skip tea d a; -d recurse tea d; -D skip tea /dev/null a
-r --include=*.log tea b.txt d; --include=a tea a b.txt
--exclude=x.log tea d/x.log b.txt; --exclude=*.txt tea b.txt; -r --exclude-from=globs tea d; -r --exclude-dir=skip/ tea d
-r --exclude-dir=d tea d; -r --exclude=*.log --include=x.log tea d; -r --include=*.log --exclude=x.log tea d"""
PATTERNS = r"""-ow tea a; -ow -e -x a; -owE 'ab|abab' a; -oE 'ab|abab' a; -oP 'ab|abab' a; -f many a; -Ff many a; -owf many a
-xf many a; -oE 'a{,2}b' a; -o 'a\{,2\}b' a; -E 'x{1' a; -E +b a; -E '*s' a; -E '^*' a; -o 'a**' a; -oE 'a+?' a; -oE 'a.*?b' a
-oE 'a{1}{2}' a; -oE '(ab)+{2}' a; -oE 'ó+*ł' a; -E 'c)' a; '\+b' a; '\{1\}' a; '\ż' a; '[[=a=]]b' a; '[[.-.]]x' a; '^^' a"""


class LikeGnuGrep(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        for name, text in FILES.items():
            pathlib.Path(self.where, name).parent.mkdir(parents=True, exist_ok=True)
            pathlib.Path(self.where, name).write_bytes(text)

    def output(self, *command: str) -> tuple[int, bytes]:
        done = subprocess.run(command, cwd=self.where, input=TEXT, capture_output=True, check=False, timeout=oklog.PATIENCE,
                              env=oklog.environment({"LC_ALL": "C.UTF-8"}))
        if "-s" in command:
            self.assertEqual(done.stderr, b"")
        walks = "-r" in command or "recurse" in command  # GNU grep does not sort directory entries.
        return done.returncode, b"".join(sorted(done.stdout.splitlines(True))) if walks else done.stdout

    def same(self, *args: str) -> None:
        with self.subTest(shlex.join(args)):
            self.assertEqual(self.output(oklog.BIN, "grep", *args), self.output("grep", *args))

    def all_same(self, commands: str) -> None:
        for command in commands.replace("\n", ";").split(";"):
            self.same(*shlex.split(command))

    def test_context_lines_and_separators_match_gnu_grep(self) -> None:
        self.all_same(CONTEXT)

    def test_file_names_line_numbers_and_colors_match_gnu_grep(self) -> None:
        self.all_same(PREFIXES)

    def test_conflicting_flags_and_binary_data_are_handled_as_in_gnu_grep(self) -> None:
        self.all_same(CHOICES)

    def test_file_filters_select_the_same_files_as_gnu_grep(self) -> None:
        self.all_same(FILE_FILTERS)

    def test_unusual_patterns_match_the_same_text_as_gnu_grep(self) -> None:
        self.all_same(PATTERNS)

    def test_random_patterns_match_the_same_text_as_gnu_grep(self) -> None:
        draw = random.Random(int(os.environ.get("OKLOG_SEED", 41)))

        def pattern(depth: int) -> str:
            atoms = ["a", "b", "ab", ".", "[a-c]", "[^a ]", " ", "tea", "ż"]
            atom = f"({pattern(depth - 1)}|{pattern(depth - 1)})" if depth and draw.random() < 0.4 else draw.choice(atoms)
            repeats = "".join(draw.choices(["*", "+", "?", "{2}", "{,2}", "{1,}"], k=draw.choice([0, 0, 1, 1, 2])))
            return atom + repeats + (pattern(depth - 1) if depth else "")
        for _ in range(40):
            extended = pattern(2)
            self.same("-obE", extended, "a")
            self.same("-ob", "".join("\\" + c if c in "(){}|+?" else c for c in extended), "a")

    def test_offsets_and_separators_are_correct_across_the_chunks_of_a_large_file(self) -> None:
        pathlib.Path(self.where, "large").write_bytes(b"".join(b"%d %s\n" % (i, b"x" * 5000) for i in range(700)))
        pathlib.Path(self.where, "nuls").write_bytes(b"".join(b"%d\n%s\0" % (i, b"x" * 5000) for i in range(200)))
        self.all_same("-ob -A0 '^[0-9]*[0-8] ' large; -b -B4 '^[0-9]*[05] ' large; -zob -B1 '^[0-9]*7' nuls")

    def test_listing_matching_files_stops_at_the_first_match_even_if_the_input_pipe_never_closes(self) -> None:
        p = self.popen("grep", "-l", "tea", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        p.stdin.write(b"tea\n")
        p.stdin.flush()
        self.assertEqual((p.wait(oklog.PATIENCE), p.stdout.read()), (0, b"(standard input)\n"))

    def test_the_differences_from_gnu_grep_are_as_documented(self) -> None:
        for command, expected in ((r"'\(ab\)\1' a", (2, b"")), (r"-oE '\d+$' a", (0, b"12\n")), (r"'^\w\+ć' a", (1, b"")),
                                  ("-E 'a{1001}' a", (2, b"")), ("tea$ crlf", (0, b"tea\r\n")),
                                  ("more bin", (0, b"in\0\0more tea\n")),
                                  ("tea '*.txt'", (0, b"tea\n")), ("-c -m0 tea a", (1, b"0\n")), ("-u tea a", (2, b"")),
                                  ("-b -store 127.0.0.1:1 tea", (2, b""))):
            self.assertEqual(self.output(oklog.BIN, "grep", *shlex.split(command)), expected, command)


if __name__ == "__main__":
    unittest.main()
