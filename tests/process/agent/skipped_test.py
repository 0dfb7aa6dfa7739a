"""Checks that a file input reports the files and directories that it skips."""
import json
import lzma
import os
import shutil
import subprocess
import unittest

import oklog


class SkippedTest(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.ingester = self.node(*oklog.QUICK).start()
        self.logs = os.path.join(self.where, "logs")
        self.api = oklog.free_address()
        self.write("app.log")

    def write(self, name: str, data: bytes = b"hello\n") -> str:
        path = os.path.join(self.logs, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "wb") as f:
            f.write(data)
        return path

    def follow(self, *patterns: str, exclude: tuple[str, ...] = ()) -> None:
        # Without these capabilities, root is subject to file permissions too.
        through = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if os.getuid() == 0 else []
        flags = [f"-file={self.logs}/{pattern}" for pattern in patterns] + [f"-exclude={one}" for one in exclude]
        with open(os.path.join(self.where, "forward.log"), "wb") as log:
            process = subprocess.Popen(
                [*through, oklog.BIN, "forward", "-api", self.api, "-spool", os.path.join(self.where, "spool"), *flags,
                 self.ingester.durable], stdin=subprocess.DEVNULL, stderr=log, env=oklog.environment())
        self.addCleanup(self.end, process)

    def log(self) -> str:
        with open(os.path.join(self.where, "forward.log"), encoding="utf-8") as f:
            return f.read()

    def reported(self) -> dict[str, str]:
        """Returns the error or note of each path that has one."""
        done = subprocess.run([oklog.BIN, "status", "-agent", self.api, "-json"], capture_output=True, check=False,
                              env=oklog.environment())
        return {os.path.relpath(s["name"], self.logs): f"{kind}: {s[kind]}"
                for s in json.loads(done.stdout or "{}").get("inputs", []) for kind in ("error", "note") if kind in s}

    def expect(self, wanted: dict[str, str]) -> None:
        oklog.until(lambda: self.reported().keys() == wanted.keys(), f"reports about {list(wanted)}")
        for name, text in self.reported().items():
            self.assertRegex(text, wanted[name])
            self.assertIn(os.path.join(self.logs, name), self.log())

    def test_every_path_that_a_directory_input_skips_is_reported(self) -> None:
        self.write(".cache/a.log")
        self.write("old.xz", lzma.compress(b"hello\n"))
        self.write("wtmp", b"a\0b\0c\0")
        self.write("d/" * 70 + "a.log")
        os.utime(self.write("quiet.log"), (1, 1))
        os.mkfifo(os.path.join(self.logs, "pipe"))
        os.symlink("nowhere", os.path.join(self.logs, "broken"))
        os.symlink("loop", os.path.join(self.logs, "loop"))
        os.symlink(self.where, os.path.join(self.logs, "up"))
        self.follow("**")
        self.expect({".cache": "note: .*hidden", "old.xz": "error: .*xz", "wtmp": "error: .*not contain text",
                     "/".join("d" * (65 - len(self.logs.split("/")) + 1)): "error: .*64 levels deep",
                     "pipe": "note: .*pipe", "broken": "note: .*broken symbolic link", "loop": "note: .*broken symbolic link",
                     "up": "note: .*link to a directory"})
        self.assertRegex(self.log(), "more than a day old.*quiet.log")

    def test_a_directory_is_not_reported_as_skipped_if_another_glob_pattern_reads_its_files(self) -> None:
        self.write("nginx/a.log")
        self.write("mysql/a.log")
        self.follow("*", "nginx/*")
        self.expect({"mysql": "note: .*the path is a directory"})

    @unittest.skipUnless(os.getuid() != 0 or shutil.which("setpriv"), "no setpriv")
    def test_an_unreadable_directory_is_reported_as_an_error_until_it_becomes_readable(self) -> None:
        closed = os.path.dirname(self.write("closed/a.log", b"secret\n"))
        os.chmod(closed, 0)
        self.addCleanup(os.chmod, closed, 0o700)
        self.follow("**/*.log")
        self.expect({"closed": "error: .*Permission denied"})
        os.chmod(closed, 0o700)
        self.expect({})
        oklog.until(lambda: self.ingester.query("secret").stdout, "the line")

    def test_exclude_patterns_that_are_written_in_another_syntax_are_reported(self) -> None:
        mistaken = ("^gc", r"\.txt$", "gc*,*.txt", "web/*.log", "*/web/*", "web/")
        self.follow("*.log", exclude=(*mistaken, "*.gz", "*,v", "{a,b}.log", "**/web/*", "/srv/web", "{/a/b,/c/d}"))
        oklog.until(self.ingester.lines, "the file's line")
        self.assertEqual(self.log().count("this exclude pattern probably matches no files"), len(mistaken), self.log())
        for advice in ("shell wildcards", "Give each one separately", "Begin it with / or **/"):
            self.assertIn(advice, self.log())

    def test_a_long_list_of_skipped_paths_is_truncated_with_a_note(self) -> None:
        for n in range(120):
            self.write(f".hidden{n}")
        self.follow("**")
        oklog.until(lambda: "more paths are being skipped" in self.reported().get("**", ""), "the note")
        self.assertEqual(len(self.reported()), 101)


if __name__ == "__main__":
    unittest.main()
