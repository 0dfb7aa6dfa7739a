"""Tests how agents and pipes recognise log formats, join their entries and timestamp them."""
# mypy: allow-untyped-calls
import json
import os
import pathlib
import shutil
import subprocess
import time
import unittest
from typing import Any

import oklog
from agent_case import AgentCase

OLD_SPOOL = pathlib.Path(__file__).parents[2] / "data/released/2ed61de4/agent"
SHOP = "name: shop\nentries: ['order {id:number} %s: {message}']\nsamples:\n  - text: 'order 1 %s: yes'\n"


def stamp(layout: str, seconds: float) -> str:
    return time.strftime(layout, time.gmtime(seconds))


class LogFormats(AgentCase):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()
        self.start = int(time.time()) - 3600
        prefix = stamp("%F %T.913 UTC [937] shop@shop", self.start)
        self.lines = [f"{prefix} ERROR:  duplicate key", f"{prefix} STATEMENT:  insert into orders", "values (1)"]
        self.entry = "\n".join(self.lines)

    def records(self, count: int, *flags: str) -> list[Any]:
        def find() -> Any:
            rows = self.n.lines("-from", "1d", "-o", "json", *flags).splitlines()
            return len(rows) >= count and [json.loads(row) for row in rows]
        return list(oklog.until(find, f"{count} records"))

    def entries(self, count: int, *flags: str) -> list[tuple[str, str]]:
        return [(r["line"], r["labels"].get("oklog.format", "")) for r in self.records(count, *flags)]

    def test_k56_a_followed_file_is_joined_and_labelled_and_the_status_shows_its_format(self) -> None:
        path = self.append("db.log", self.entry + "\n")
        agent = self.agent("-file", path, self.n.durable)
        self.assertEqual(self.entries(1), [(self.entry, "postgresql")])
        self.end(agent)
        self.agent("-file", path, self.n.durable)
        self.assertRegex(self.agent_status(), r"FORMAT\n.*db\.log .* postgresql\n")
        self.assertNotIn("-new-defaults", self.agent_status())
        self.append("db.log", self.entry + "\n")
        self.assertEqual(self.entries(2), [(self.entry, "postgresql")] * 2)

    def test_a_trace_below_a_harmless_message_is_an_error_of_its_own(self) -> None:
        heading = stamp("%b %d, %Y %I:%M:%S %p Billing main", self.start)
        trace = "java.lang.IllegalStateException: no ledger\n\tat Billing.post(Billing.java:4)"
        entries = [f"{heading}\nINFO: Posted", trace, f"{heading}\nSEVERE: Failed\n{trace}"]
        self.agent("-file", self.append("java.log", "\n".join(entries) + "\n"), self.n.durable)
        self.assertEqual(self.entries(3), [(entry, "java-util-logging") for entry in entries])
        self.assertEqual([r["line"] for r in self.records(2, "-where", "level=error")], entries[1:])

    def test_k73_another_programs_errors_are_not_joined_to_a_formats_entry(self) -> None:
        notice = stamp("%d-%b-%Y %T.000 INFO [main] org.apache.catalina.startup.Catalina.start ready", self.start)
        errors = [stamp("[ERROR] %F %T.000 [exec-1] Pay - order 5", self.start), "[exec-1] ERROR com.shop.Pay - order 6"]
        self.agent("-file", self.append("catalina.out", "".join(f"{notice}\n{e}\n" for e in errors)), self.n.durable)
        self.assertEqual([r["line"] for r in self.records(2, "-where", "level=error")], errors)

    def test_k73_a_trace_that_is_logged_at_debug_keeps_that_level(self) -> None:
        entry = stamp("%FT%T.000Z DEBUG 1 --- [exec-1] com.shop.Gate : Not signed in\n\n", self.start) + (
            "java.lang.IllegalStateException: no user\n\tat com.shop.Gate.pass(Gate.java:98) ~[shop.jar:1.2]")
        self.agent("-file", self.append("spring.log", entry + "\n"), self.n.durable)
        self.assertEqual(self.entries(1, "-where", "level=debug"), [(entry, "spring-boot")])

    def test_sent_files_get_the_same_labels_as_followed_files(self) -> None:
        os.mkdir(f"{self.where}/logs")
        texts = {"db.log": self.lines[0], "billing-2027-01-02.log": "paid", "empty.log": "",
                 "cache.log": stamp("52:M %d %b %Y %T.900 * Ready", self.start)}
        paths = [self.append(f"logs/{name}", text and text + "\n") for name, text in texts.items()]

        def labels(sender: str, count: int) -> Any:
            rows = self.records(count, "-where", f"sender={sender}")
            return {r["line"]: {k: v for k, v in r["labels"].items() if k != "sender"} for r in rows}
        self.agent("-file", f"{self.where}/logs/*.log", "-label", "sender=agent", self.n.durable)
        followed = labels("agent", 3)
        self.assertEqual([followed[texts[name]]["oklog.service"] for name in ("db.log", "cache.log")], ["postgresql", "redis"])
        for sender, words in (("all", paths), ("pattern", [f"{self.where}/logs/*.log"]), ("one", paths[:1])):
            with self.subTest(sender):
                done = oklog.run("forward", "-label", f"sender={sender}", *words, self.n.durable)
                self.assertEqual(done.returncode, 0, done.stderr)
                expected = {self.lines[0]: followed[self.lines[0]]} if sender == "one" else followed
                self.assertEqual(labels(sender, len(expected)), expected)

    def test_sending_a_file_with_a_trace_names_the_flag_that_joins_it(self) -> None:
        trace = self.append("a.log", "java.io.IOException: closed\n\tat a.B(B.java:1)\n" * 2)
        prose = self.append("b.log", "select 1\n\tfrom orders\n  at least once\n")
        for words, count in (([trace], 1), ([prose, trace], 1), ([prose], 0),
                             (["-multiline", "auto", trace], 0), (["-multiline", "none", trace], 0)):
            with self.subTest(words):
                done = oklog.run("forward", *words, self.n.durable)
                self.assertEqual((done.returncode, done.stderr.count(b"-multiline auto")), (0, count), done.stderr)

    def test_k56_an_agent_with_earlier_state_keeps_splitting_lines_until_it_is_switched(self) -> None:
        shutil.copytree(OLD_SPOOL, f"{self.where}/spool", ignore=lambda _, names: [n for n in names if not n.endswith(".spool")])
        flags = ("-file", self.append("db.log", self.entry + "\n"), "-topic", "db", self.n.durable)
        expected = [(line, "postgresql") for line in self.lines]
        for more, is_old in (((), True), (("-new-defaults",), False), ((), False)):
            agent = self.agent(*more, *flags)
            if not is_old:
                self.append("db.log", self.entry + "\n")
                expected.append((self.entry, "postgresql"))
            self.assertEqual(self.entries(len(expected), "-topic", "db"), expected)
            self.assertEqual("-new-defaults" in self.agent_status(), is_old)
            self.end(agent)

    def test_a_pipe_is_joined_only_if_a_flag_asks_for_it(self) -> None:
        split, joined = [(line, "postgresql") for line in self.lines], [(self.entry, "postgresql")]
        cases = (("", split), ("-multiline auto", joined), ("-format postgresql", joined),
                 ("-format postgresql -multiline none", split), ("-format none", [(line, "") for line in self.lines]),
                 ("-label oklog.format=mine", [(line, "mine") for line in self.lines]),
                 (r"-multiline ^\d", [split[0], ("\n".join(self.lines[1:]), "postgresql")]))
        for number, (flags, expected) in enumerate(cases):
            with self.subTest(flags):
                done = oklog.run("forward", "-topic", f"t{number}", *flags.split(), self.n.durable,
                                 stdin=self.entry.encode() + b"\n", env={"OKLOG_MULTILINE": "auto"})
                self.assertEqual(done.returncode, 0, done.stderr)
                self.assertEqual(self.entries(len(expected), "-topic", f"t{number}"), expected)

    def test_the_last_entry_of_an_open_pipe_arrives(self) -> None:
        pipe = self.popen("forward", "-multiline", "auto", self.n.durable, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL)
        expected = []
        for text, name in (("starting\n  please wait", ""), (self.entry, "postgresql")):
            pipe.stdin.write(text.encode() + b"\n")
            pipe.stdin.flush()
            expected.append((text, name))
            self.assertEqual(self.entries(len(expected)), expected)
        pipe.stdin.close()
        self.assertEqual(pipe.wait(oklog.PATIENCE), 0)

    def test_entries_get_their_own_time(self) -> None:
        header = "# User@Host: crm[crm] @ localhost []\n# Query_time: 2.4  Lock_time: 0.1\n"
        times = [self.start, self.start + 600]
        self.append("slow.log", "".join(stamp("# Time: %y%m%d %T\n", t) + header + "select 1;\n" for t in times))
        filler = "".join(f"used_memory_{n}:0\n" for n in range(300))
        self.append("plain.log", "".join(filler + stamp("worker a %d %b %Y %T is ready\n", t) for t in times))
        self.append("middle.log", "".join(stamp("job since 2020-01-01 00:00:00 ran at %F %T: fine\n", t) for t in times))
        formats = self.append("formats.yaml", "name: jobs\nentries: ['job since {_} ran at {time}: {message}']\n"
                              "samples:\n  - text: 'job since then ran at 2027-01-02 12:00:00: fine'\n")
        self.agent("-file", f"{self.where}/*.log", "-formats", formats, "-zone", "UTC", self.n.durable)
        for text in ("select 1", "is ready", "ran at"):
            with self.subTest(text):
                self.assertEqual([r["time"][:19] for r in self.records(2, "-q", text)], [stamp("%FT%T", t) for t in times])

    def test_a_changed_formats_file_is_reloaded_and_a_mistake_in_it_is_reported(self) -> None:
        path = self.append("shop.log", "order 1 paid: yes\nby card\n")
        formats = self.append("formats.yaml", SHOP % ("sent", "sent"))
        self.agent("-config", self.append("agent.yaml", f"formats: {formats}\ninputs: [{{path: {path}}}]\n"), self.n.durable)
        self.records(2)
        os.replace(self.append("next.yaml", SHOP % ("paid", "paid")), formats)
        self.until_logged("reloaded the log formats")
        os.replace(self.append("next.yaml", SHOP % ("paid", "lost")), formats)
        oklog.until(lambda: "formats.yaml: line " in self.agent_status(), "the status to report the mistake")
        self.append("shop.log", "order 2 paid: yes\nin cash\n")
        self.assertEqual(self.entries(3), [("order 1 paid: yes", ""), ("by card", ""), ("order 2 paid: yes\nin cash", "shop")])

    def test_a_node_applies_the_format_of_its_own_input(self) -> None:
        os.mkdir(f"{self.where}/own")
        self.n = self.node(*oklog.QUICK, "-file", self.append("a.log", "one\n  two\n"), "-format", "logback",
                           where=f"{self.where}/own").start()
        self.assertEqual(self.entries(1), [("one\n  two", "logback")])

    def test_an_unknown_format_is_refused(self) -> None:
        config = self.append("agent.yaml", "inputs: [{path: /nowhere/a.log, format: postgres}]\n")
        for flags in (("-format", "postgres"), ("-format", "postgres", "-file", "a.log"), ("-config", config)):
            done = oklog.run("forward", "-spool", "none", *flags, self.n.durable)
            self.assertEqual(done.returncode, 2)
            self.assertIn(b"postgresql", done.stderr)


if __name__ == "__main__":
    unittest.main()
