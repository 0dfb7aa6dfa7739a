"""Tests that all commands that select lines accept the same flags and select the same lines."""
import gzip
import json
import pathlib
import re
import subprocess
import unittest
import urllib.request

import oklog

LINES = b"""n=1 Alice paid, took 900ms
n=2 bob paid, took 20ms
n=3 malice paid, took 900ms
n=4 bob left, took 700ms
n=5 carol paid, took 800ms
n=6 bob paid again, took 600ms
"""
ALL = {1, 2, 3, 4, 5, 6}


def numbers(text: str) -> set[int]:
    return {int(n) for n in re.findall(r"\bn=(\d)", text)}


class Choosing(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.people = self.private_file("people.txt", "alice\nbob\n")
        self.log = self.private_file("app.log", LINES.decode())
        self.send()

    def send(self, lines: bytes = LINES) -> None:
        urllib.request.urlopen(f"http://{self.n.api}/ingest/lines?topic=web", lines, oklog.PATIENCE).close()

    def do(self, command: str, *args: str, code: int = 0, env: dict[str, str] | None = None) -> str:
        done = oklog.run(*command.split(), "-store", self.n.api, *args, env=env)
        self.assertEqual(done.returncode, code, (command, done.stderr))
        return str((done.stdout or done.stderr).decode())

    def alerted(self) -> set[int]:
        jobs = json.loads(self.n.get("/standing")[2])["standing"]
        return {int(alert["by"][-1]) for job in jobs for alert in job.get("alerts", [])}

    def walk(self, chosen: set[int], *flags: str) -> None:
        for command in ("query -m 9", "tail", "logs -m 9", f"query -m 9 -files {self.log}"):
            self.assertEqual(numbers(self.do(command, *flags)), chosen, command)
        for command in ("patterns", f"patterns -files {self.log}"):
            self.assertEqual(json.loads(self.do(command, "-o", "json", *flags))["total"], len(chosen), command)
        self.assertEqual(json.loads(self.do("changes -o json", *flags, code=1))["lines"], len(chosen))
        self.do("case add leak -C 0", *flags)
        self.assertEqual(numbers(self.do("query -case leak")), chosen)

        once, always = pathlib.Path(self.where, "once"), pathlib.Path(self.where, "always")
        self.do(f"transfer -to now -state {self.where}/state", *flags, f"file:{once}")
        self.assertEqual(numbers(once.read_text()), chosen)
        self.do("standing add out -from 1h", *flags, f"file:{always}")
        self.do("alert add seen -more-than 0 -by n", *flags)
        oklog.until(lambda: always.exists() and numbers(always.read_text()) == chosen, "the standing transfer")
        oklog.until(lambda: self.alerted() == chosen, "the alerts")

        stream = self.popen("stream", "-store", self.n.api, "-m", str(len(chosen)), *flags, stdout=subprocess.PIPE)

        def streamed() -> bool:
            self.send()
            return stream.poll() is not None
        oklog.until(streamed, "the stream has its lines")
        self.assertEqual(numbers(stream.stdout.read().decode()), chosen)

        self.do("erase -topic web -yes", *flags)
        self.assertEqual(numbers(self.do("query")), ALL - chosen)
        self.do("drop add noise -yes -anyway", *flags)
        self.send(LINES.replace(b"\n", b" later\n"))
        self.assertEqual(numbers(self.do("query later")), ALL - chosen)

    def test_all_commands_select_the_same_lines_when_given_a_file_of_search_terms_with_the_list_flag(self) -> None:
        self.walk({1, 2, 4, 6}, "-list", self.people)
        self.assertIn("-list '(2 entries)'", self.do("drop list"))
        self.assertNotIn("alice", self.do("drop list -json") + self.do("erase list -json"))

    def test_all_commands_select_the_same_lines_when_a_csv_list_is_combined_with_a_search_and_a_field_condition(self) -> None:
        table = self.private_file("people.csv", "by,name\ncarol,alice\ncarol,bob\n")
        self.walk({3, 6}, "-list", table, "-list-column", "name", "-list-exact", "-search", "PAID",
                  "-extract", r"took (?P<ms>\d+)ms", "-where", "ms>500")

    def test_all_commands_select_the_same_lines_when_given_several_search_patterns(self) -> None:
        self.walk({2, 5}, "-regex", "-i", "-q", "B.B", "-q", "carol", "-and", "paid", "-not", "again")

    def test_all_commands_select_the_same_lines_with_the_invert_flag(self) -> None:
        self.walk({1, 3, 5}, "-invert", "-q", "bob")

    def test_environment_variables_for_the_query_command_do_not_affect_other_commands(self) -> None:
        env = {"OKLOG_LIST": self.people}
        self.assertEqual(self.do("query -c", env=env), "4\n")
        env |= {"OKLOG_EXTRACT": "(", "OKLOG_FILES": "missing"}
        self.assertEqual(json.loads(self.do("patterns -o json", env=env))["total"], 6)
        self.assertIn("transferred 6 lines", self.do(f"transfer -to now -state none file:{self.where}/out", env=env))
        self.assertIn("everything", self.do(f"standing add all file:{self.where}/all", env=env))
        self.assertIn("6 lines would", self.do("erase -q took -dry-run", env=env))

    def test_an_unusable_file_of_search_terms_is_rejected(self) -> None:
        empty = self.private_file("empty.txt", "\n# nobody\n")
        for command in ("erase -yes", "drop add x -yes -anyway", "case add x", f"standing add x file:{self.where}/x"):
            for flags in (("-list", empty), ("-list", ""), ("-list-exact",), ("-list", self.people, "-invert")):
                self.assertIn("-list", self.do(command, "-topic", "web", *flags, code=2))
        for command in ("erase list", "drop list", "case list", "standing list"):
            self.assertIn("-list: ", self.do(command, "-list", self.people, code=2))
        for command, fitting, limit in (("erase -dry-run", 1040, "1 MiB"), ("drop add x -yes", 16, "16 KiB")):
            entries = [f"{i:04}{'@' * 995}\n" for i in range(fitting + 10)]
            self.do(command, "-list-exact", "-list", self.private_file(f"{fitting}.txt", "".join(entries[:fitting])))
            self.assertIn(limit, self.do(command, "-list", self.private_file(f"{fitting}.more", "".join(entries)), code=2))
        self.assertEqual(numbers(self.do("query")), ALL)

    def test_the_log_patterns_found_in_local_files_are_the_same_as_those_that_a_node_finds(self) -> None:
        def patterns(*args: str) -> set[tuple[str, str, int]]:
            return {(p["id"], p["example"], p["lines"]) for p in json.loads(self.do("patterns -o json", *args))["patterns"]}
        stored = patterns("bob")
        self.assertEqual(self.n.stop(), 0)
        self.assertRegex(self.do("patterns", code=2), "^oklog patterns: ")
        self.assertEqual(patterns("bob", "-files", self.log), stored)
        self.assertEqual(patterns("bob", "-files", f"{self.where}/store", f"{self.where}/ingest"), stored)
        pathlib.Path(self.log + ".1.gz").write_bytes(gzip.compress(LINES))
        self.assertEqual(patterns("-files", self.log, self.log + ".1.gz", "bob"), {(i, e, 2 * n) for i, e, n in stored})
        self.assertNotIn("1970-", self.do("patterns", "-files", self.log))
        self.do("patterns nobody", "-files", self.log, code=1)
        for flag, value in (("-new-since", "1h"), ("-sort", "growth"), ("-from", "1h")):
            self.assertIn(flag, self.do("patterns", "-files", self.log, flag, value, code=2))


if __name__ == "__main__":
    unittest.main()
