"""Tests what happens when a newcomer guesses: a guess with one meaning works in commands that only read, and any other
guess or mistake gets advice."""
import json
import shlex
import socket
import unittest

import oklog

LOG = "".join(f"level={'error' if n % 4 == 0 else 'info'} service={'web' if n % 2 else 'api'} path=/p{n % 3} took={n}ms\n"
              for n in range(12)) + "error: favicon is missing\nuser:ann signed in\n"


class Guesses(oklog.Case):
    @classmethod
    def setUpClass(cls):
        shared = oklog.Case()
        shared.setUp()
        cls.addClassCleanup(shared.doCleanups)
        node = shared.node(*oklog.QUICK).start()
        node.forward(LOG.encode())
        oklog.until(node.queue_is_empty, "the lines are stored")
        cls.env = {"OKLOG_STORE": node.api}

    def attempt(self, command, **variables):
        done = oklog.run(*shlex.split(command), env={**self.env, **variables})
        return done.returncode, done.stdout.decode(), done.stderr.decode()

    def test_a_guess_with_one_meaning_does_the_same_as_the_real_flag_without_a_warning(self):
        for guess, real in (("query -since 2h --until now -limit 2", "query -m 2"), ("query --limit=2 -m 2", "query -m 2"),
                            ("query error -count", "query error -c"), ("query -E 'p[12]'", "query -regex 'p[12]'"),
                            ("query -iE 'P[12]'", "query -i -regex 'P[12]'"), ("query -e p1 -e p2", "query -q p1 -q p2"),
                            ("query -last 2", "query -n 2"), ("query -last 2h", "query"), ("tail -limit 2", "tail -n 2"),
                            ("logs --limit 2 --no-pager", "logs -m 2"), ("query -reverse", "query -order desc"),
                            ("query -level error -service api", "query -where level>=error -where service=api"),
                            ("query -filter 'level=error p1'", "query -search 'level=error p1'"),
                            ("query -p95 took -group-by path -where took", "query -calc p95(took) -by path -where took"),
                            ("query took -sort-by took -asc", "query took -sort took:asc"),
                            ("query took -output csv", "query took -o csv"), ("patterns -since 2h -limit 1000", "patterns"),
                            ("query took -exclude error -columns path", "query took -not error -fields path"),
                            ("search favicon", "query favicon"), ("count error", "query -c error")):
            with self.subTest(guess):
                self.assertEqual(self.attempt(guess), (0, self.attempt(real)[1], ""))
        for guess in ("-per minute", "-interval 1m", "-per-minute", "-every minute"):
            code, out, _ = self.attempt(f"query error -json {guess}")
            self.assertEqual((code, json.loads(out)["width_ms"], json.loads(out)["total"]), (0, 60000, 4))

    def test_a_guess_is_refused_if_it_conflicts_or_is_ambiguous_or_if_the_command_can_change_something(self):
        for command, message in (("query -since 1h -from 2h", "-since and -from give different values to -from"),
                                 ("query -m 1 -limit 2", "-m and -limit give different values to -m"),
                                 ("query -csv -json", "-csv and -json give different values to -o"),
                                 ("query -E -F x", "different values to -regex"), ("query -since", "needs an argument: -since"),
                                 ("query -reverse=false", "-reverse accepts no value"), ("query -count 10", "-m N"),
                                 ("query -max 10", "-m N"), ("query -host web", "-where host=NAME"),
                                 ("erase -q x -since 1h -yes", "not defined: -since; did you mean -from?"),
                                 ("drop add noise -level debug", "not defined: -level"),
                                 ("drop -search level=debug", "`oklog drop add NAME -search level=debug`"),
                                 ("alert add a -q x -less-than 1", "use -fewer-than for a number of lines"),
                                 ("alert add a -q x -threshold 5", "use -more-than for a number of lines"),
                                 ("alert add a -q x -window 5m", "did you mean -over?"),
                                 ("alert add a -q x -webhook x", "did you mean -notify?"),
                                 ("alert add a -grep x -more-than 0", "not defined: -grep")):
            with self.subTest(command):
                code, out, err = self.attempt(command)
                self.assertEqual((code, out), (2, ""))
                self.assertIn(message, err)

    def test_guesses_have_no_help_and_no_environment_variables(self):
        self.assertNotRegex(self.attempt("help query -all")[1], r"-(since|limit|count|E)\b")
        self.assertNotRegex(self.attempt("completion bash")[1], r"-(group-by|per-minute|p95)\b")
        self.assertEqual(self.attempt("query", OKLOG_LIMIT="1", OKLOG_QUERY_LIMIT="1", OKLOG_COUNT="1")[:2], (0, LOG))

    def test_a_flag_or_word_with_another_meaning_gets_a_hint_even_if_lines_are_found(self):
        for command, hint in (("error -v favicon", "-not favicon"), ("-v favicon error", "-not favicon"),
                              ("favicon -v", "-not favicon"), ("-iv -e favicon", "-not instead of -e")):
            with self.subTest(command):
                code, out, err = self.attempt(f"query {command}")
                self.assertEqual((code, out, err.count(hint)), (0, "error: favicon is missing\n", 1))
        code, out, err = self.attempt("query user:ann")
        self.assertEqual((code, out), (0, "user:ann signed in\n"))
        self.assertIn("-search user:ann", err)

    def test_a_failed_guess_names_the_flag_that_does_the_job(self):
        for command, advice in (("query error -by minute", "-every 1m"), ("query error -c -by hour", "-every 1h"),
                                ("query 'error | stats count()'", "-top path"), ("query -top 10", "-sort FIELD -m 10"),
                                ("query -n error", "oklog grep -n"), ("query -time 2h", "-from 2h"),
                                ("query -p95 latency", "`oklog fields`"),
                                ("query -where 'took>1ms AND path=/p1'", "use -search"), ("stats", "query -calc"),
                                ("keep 30d", "retention default -disk 30d"), ("keep set web 2w", "retention web -disk 2w"),
                                ("keep -days 30", "default -disk 30d"), ("erase -before 30d", "-topic default -to 30d")):
            with self.subTest(command):
                code, _, err = self.attempt(command)
                self.assertNotEqual(code, 0)
                self.assertIn(advice, err)

    def test_fields_can_be_printed_as_json(self):
        file = self.private_file("app.log", LOG)
        for source in ("-o json", "-json -bare", f"-json -files {file}"):
            with self.subTest(source):
                self.assertEqual(self.attempt(f"query -where level=error -m 2 -fields took,path,user {source}"),
                                 (0, '{"took":"0ms","path":"/p0","user":null}\n{"took":"4ms","path":"/p1","user":null}\n', ""))
        self.assertRegex(json.loads(self.attempt("tail -n 1 -fields time -json")[1])["time"], r"^\d{4}-.*\.\d{3}Z$")

    def test_patterns_does_not_suggest_a_higher_limit_than_the_maximum(self):
        words = ["".join(chr(ord("g") + int(digit)) for digit in f"{n:04}") for n in range(1100)]
        file = self.private_file("many.log", "".join(f"{word}x {word}y {word}z\n" for word in words))
        self.assertIn("Use -m", self.attempt(f"patterns -files {file}")[2])
        self.assertRegex(self.attempt(f"patterns -m 1000 -files {file}")[2], "1,000 of 1,100 patterns, which is the maximum")

    def test_every_command_gives_advice_if_the_connection_is_refused(self):
        entries = self.private_file("list.txt", "tea\n")
        with socket.socket() as unused:
            unused.bind(("127.0.0.1", 0))
            address = f"127.0.0.1:{unused.getsockname()[1]}"
            for command in ("alert add a -q x -more-than 0", "alert add a -replace -q x -more-than 0", "alert list",
                            "alert receivers", "standing list", f"standing add a file://{self.where}/out", "agents",
                            "agents inputs", f"backup {self.where}/backup", "formats", f"query -list {entries}"):
                with self.subTest(command):
                    err = self.attempt(f"{command} -store {address}")[2]
                    self.assertEqual(err.count("Connection refused. Check that oklog is running there"), 1, err)
            self.assertIn("Check that oklog is running there", self.attempt(f"query -store {address},{address}")[2])


if __name__ == "__main__":
    unittest.main()
