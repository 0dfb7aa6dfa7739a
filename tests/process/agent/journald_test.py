"""Tests that `oklog forward -journal` stores each entry exactly once, using journals written and read by systemd's
tools."""
import json
import os
import signal
import subprocess
import time
import unittest

import documented
import journald
import oklog


@unittest.skipUnless(os.path.exists(journald.WRITER), "no systemd-journal-remote: scripts/install-dependencies test")
class JournalTest(oklog.Case):
    def setUp(self):
        super().setUp()
        at = oklog.free_address()  # The node's address must stay the same after a restart.
        self.ingester = self.node(*oklog.QUICK, "-ingest.durable", at).start()
        self.journal = os.path.join(self.where, "journal")
        os.mkdir(self.journal)
        self.usec = int(time.time() * 1e6) - 600 * 10**6
        self.starts = 0

    def entry(self, message, **fields):
        """Returns an entry whose timestamp is one millisecond after that of the previous entry."""
        self.usec += 1000
        return journald.entry(self.usec, **{"MESSAGE": message, "_HOSTNAME": "web1", **fields})

    def write(self, name, messages, **fields):
        journald.append(self.path(name), [self.entry(m, **fields) for m in messages])

    def path(self, name):
        return os.path.join(self.journal, name + ".journal")

    def forwarder(self, *flags, through=()):
        """Starts a forwarder and returns (process, API address). `through` is an optional wrapper command."""
        self.starts += 1
        at = os.path.join(self.where, f"forward{self.starts}.json")
        command = [*through, oklog.BIN, "forward", "-api", "127.0.0.1:0", "-addr.file", at, "-spool",
                   os.path.join(self.where, "spool"), "-journal", self.journal, *flags, self.ingester.durable]
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stderr=log, env=oklog.environment())
        self.addCleanup(self.end, process)
        oklog.until(lambda: os.path.exists(at) or process.poll() is not None, "the forwarder's address")
        self.assertIsNone(process.poll(), self.log())
        with open(at, encoding="ascii") as f:
            return process, json.load(f)["api"]

    def log(self):
        with open(os.path.join(self.where, "forward.log"), errors="replace", encoding="utf-8") as f:
            return f.read()

    @staticmethod
    def source(api):
        """Returns the status of the forwarder's journal input."""
        return json.loads(oklog.run("status", "-agent", api, "-json").stdout)["inputs"][0]

    def wait_for(self, count, *flags):
        def there():
            return int(self.ingester.query("-c", "-from", "1h", *flags).stdout or 0) >= count
        try:
            oklog.until(there, f"{count} records")
        except AssertionError as e:
            raise AssertionError(f"{e}\n{self.log()[-3000:]}") from None

    def records(self, *flags):
        found = self.ingester.query("-from", "1h", "-o", "json", *flags)
        return [json.loads(line) for line in found.stdout.splitlines()]

    def texts(self, *flags):
        return [r["line"] for r in self.records(*flags)]

    def test_each_journal_entry_is_stored_exactly_once_even_if_the_agent_is_killed_and_the_journal_is_rotated(self):
        """The stored lines must match journalctl's output after rotation, kills, appends and the deletion of an old
        file."""
        self.write("system", [f"entry {i}" for i in range(4000)])
        process, _ = self.forwarder("-journal.fields", "none")
        self.wait_for(1)
        process.kill()
        process.wait()
        os.rename(self.path("system"), self.path("system@1"))
        self.write("system", [f"entry {i}" for i in range(4000, 7000)])
        process, _ = self.forwarder("-journal.fields", "none")
        self.wait_for(4500)
        self.write("system", [f"entry {i}" for i in range(7000, 8000)])
        self.wait_for(8000)
        truth = journald.read(self.journal)
        os.remove(self.path("system@1"))
        self.write("user", [f"entry {i}" for i in range(8000, 8010)])
        self.wait_for(8010)
        process.kill()
        process.wait()
        truth += journald.read(self.path("user"))
        self.write("system", [f"entry {i}" for i in range(8010, 8020)])
        truth += journald.read(self.path("system"))[-10:]
        _, api = self.forwarder("-journal.fields", "none")
        self.wait_for(8020)
        # Check the forwarder's own line count to prove that nothing was read twice, because the store would hide
        # duplicates by merging them.
        self.assertEqual(self.source(api)["lines"], 10)
        self.assertEqual(sorted(self.texts()), sorted(e["MESSAGE"].decode() for e in truth))
        self.assertNotIn("missing", self.log())

    def set_entry_count(self, name, field, count):
        """Sets the number of entries in the data object of a field, and returns the previous number."""
        with open(self.path(name), "r+b") as f:
            data = f.read()
            is_compact = data[12] & 16
            at = data.index(field) - (16 if is_compact else 8)
            f.seek(at)
            f.write(count.to_bytes(8, "little"))
        return int.from_bytes(data[at:at + 8], "little")

    def test_an_entry_is_not_stored_while_the_writer_is_still_linking_its_fields(self):
        """Imitates a writer that is interrupted after it has published an entry, before it has counted the entry in
        the message's data object."""
        self.write("system", ["first", "second"])
        self.assertEqual(self.set_entry_count("system", b"MESSAGE=second", 0), 1)
        self.assertEqual([e["MESSAGE"] for e in journald.read(self.journal)], [b"first", b""])
        _, api = self.forwarder("-journal.fields", "none")
        oklog.until(lambda: [i for i in json.loads(oklog.run("status", "-agent", api, "-json").stdout).get("inputs", [])
                             if i["lines"]], "the first entry")
        self.set_entry_count("system", b"MESSAGE=second", 1)
        self.wait_for(2)
        self.assertEqual(self.texts(), ["first", "second"])

    def test_entries_whose_checksum_cannot_match_are_read_without_waiting_for_each(self):
        repeated = [("TAG", "a"), ("TAG", "a"), ("TAG", "b"), ("TAG", "b")]
        journald.append(self.path("system"),
                        [journald.entry(self.usec + i, *repeated, MESSAGE=f"entry {i}") for i in range(200)])
        self.forwarder("-journal.fields", "none")
        self.wait_for(200)
        self.assertEqual(self.texts(), [f"entry {i}" for i in range(200)])

    def test_a_message_is_stored_byte_for_byte(self):
        messages = [b"plain", "käse".encode(), b"nul \0 and \xff\xfe", b"  space  ", b"{\"a\": 1}", b"\x1b[31mred\x1b[0m",
                    b"x" * 300000, b"tab\tand\rreturn"]
        self.write("odd", messages)
        self.assertEqual([e["MESSAGE"] for e in journald.read(self.journal)], messages)
        self.forwarder("-journal.fields", "none")
        self.wait_for(len(messages))
        self.assertEqual(self.ingester.lines("-from", "1h"), b"".join(m + b"\n" for m in messages))
        self.write("odd", ["Traceback:\n  line 1\n\n  line 2\n"])
        self.wait_for(len(messages) + 1)
        self.assertEqual(self.texts()[-1], "Traceback:\n  line 1\n\n  line 2")

    def test_entries_can_be_filtered_as_in_journalctl(self):
        nginx = {"_SYSTEMD_UNIT": "nginx.service", "SYSLOG_IDENTIFIER": "nginx", "_PID": 42, "PRIORITY": 6}
        journald.append(self.path("system"), [
            self.entry("started", **nginx),
            self.entry("no such file", **{**nginx, "PRIORITY": 3}),
            self.entry("nginx.service: Failed", **{**nginx, "_SYSTEMD_UNIT": "init.scope", "SYSLOG_IDENTIFIER": "systemd",
                                                   "_PID": 1, "UNIT": "nginx.service", "PRIORITY": 4}),
            self.entry("usb 1-1: gone", _TRANSPORT="kernel", SYSLOG_IDENTIFIER="kernel", PRIORITY=3),
            self.entry("", **{"ORDER": 12, "_PID": 9}),
        ])
        _, api = self.forwarder()
        self.wait_for(5)
        for condition, found in (
                ("source=nginx.service", ["started pid=42 level=info", "no such file pid=42 level=error",
                                          "nginx.service: Failed pid=1 level=warn"]),
                ("level=error", ["no such file pid=42 level=error", "usb 1-1: gone level=error"]),
                ("source=kernel", ["usb 1-1: gone level=error"]),
                ("ORDER=12", ["ORDER=12 pid=9"])):
            self.assertEqual(self.texts("-where", condition), found)
        self.assertEqual(len(self.texts("-where", "host=web1")), 5)
        first = journald.read(self.journal)[0]
        # ULIDs have millisecond precision.
        self.assertEqual(ulid_ms(self.records()[0]["ulid"]), int(first["__REALTIME_TIMESTAMP"]) // 1000)
        shown = oklog.run("status", "-agent", api).stdout.decode()
        self.assertIn("systemd journal " + self.journal, shown)

    def test_lines_that_a_systemd_unit_logs_within_the_same_millisecond_keep_their_order(self):
        entries, wanted = [], []
        for n in range(60):
            wanted.append(f"line {n}")
            writer = [{"SYSLOG_IDENTIFIER": "shop", "_SYSTEMD_UNIT": "shop.service"},
                      {"SYSLOG_IDENTIFIER": "cart", "_SYSTEMD_UNIT": "shop.service"},
                      {"SYSLOG_IDENTIFIER": "systemd", "_PID": 1, "UNIT": "shop.service"}][n % 3]
            self.usec += 100
            entries.append(journald.entry(self.usec, MESSAGE=wanted[-1], **writer))
        journald.append(self.path("system"), [*entries, self.entry("other", _SYSTEMD_UNIT="other.service")])
        process, _ = self.forwarder("-journal.fields", "none")
        self.wait_for(61)
        self.assertEqual(self.texts("-where", "source=shop.service"), wanted)
        # A forwarder with a new spool rereads the entries but gives them the same record IDs, so no duplicates are
        # stored.
        self.end(process)
        os.rename(os.path.join(self.where, "spool"), os.path.join(self.where, "spool1"))
        self.write("system", ["last"])
        self.forwarder("-journal.fields", "none")
        self.wait_for(1, "last")
        self.assertEqual(len(self.texts()), 62)

    def test_the_service_name_of_a_container_stays_the_same_across_deployments(self):
        for digit in "12":
            for name in ("shop_web.1." + digit * 25, "db"):
                self.write("system", ["up"], CONTAINER_ID=digit * 12, SYSLOG_IDENTIFIER=digit * 12, CONTAINER_NAME=name)
        self.forwarder()
        self.wait_for(4)
        for service in ("shop_web", "db"):
            self.assertEqual(self.texts("-where", "service_name=" + service), ["up", "up"])

    def test_journals_that_libsystemd_skips_are_reported(self):
        self.write("system", ["read"])
        skipped = ["remote", journald.MACHINE + ".namespace", journald.MACHINE + "/deeper"]
        for directory in skipped:
            os.makedirs(os.path.join(self.journal, directory))
            self.write(directory + "/system", ["not read"])
        os.mkdir(os.path.join(self.journal, "empty"))
        with open(self.path("damaged"), "wb") as f:
            f.write(b"x" * 4096)
        _, api = self.forwarder("-journal.fields", "none")
        self.wait_for(1)
        self.assertEqual(self.texts(), ["read"])
        status = subprocess.run([oklog.BIN, "status", "-agent", api, "-json"], capture_output=True, check=False)
        reported = {os.path.relpath(s["name"], self.journal): s for s in json.loads(status.stdout)["inputs"][1:]}
        self.assertEqual(set(reported), {*skipped, "damaged.journal"})
        self.assertIn("damaged", reported["damaged.journal"]["error"])
        self.assertIn(f"-journal {self.journal}/remote", reported["remote"]["note"])
        self.assertIn("Unless another input reads them", reported["remote"]["note"])
        self.assertEqual(self.log().count("skipping a journal"), 3)
        self.assertRegex(self.log(), "could not read some lines from .*damaged.journal.*kind=journal_gap")

    def test_the_commands_in_the_manual_work(self):
        """Runs the documented commands with the test's journal in place of this machine's journal."""
        self.write("system", ["slow"], SYSLOG_IDENTIFIER="nginx", _SYSTEMD_UNIT="nginx.service", PRIORITY=4)
        self.write("system", ["ready"], SYSLOG_IDENTIFIER="nginx", _SYSTEMD_UNIT="nginx.service", PRIORITY=6)
        shown = documented.agent("-journal", self.where, self.ingester.durable, {"this": self.journal})
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            self.popen(*shown, stderr=log)
        self.wait_for(2)
        _, query, *asked = documented.command("oklog query -where source", {})
        self.assertEqual(oklog.run(query, "-store", self.ingester.api, "-from", "1h", *asked).stdout, b"slow level=warn\n")

    def test_only_entries_that_match_the_filters_are_read(self):
        self.write("system", ["web"], _SYSTEMD_UNIT="nginx.service", PRIORITY=3, of_boot=journald.boot())
        self.write("system", ["quiet"], _SYSTEMD_UNIT="nginx.service", PRIORITY=6, of_boot=journald.boot())
        self.write("system", ["old"], _SYSTEMD_UNIT="nginx.service", PRIORITY=3)
        self.write("system", ["other"], _SYSTEMD_UNIT="ssh.service", PRIORITY=3, of_boot=journald.boot())
        self.forwarder("-journal.unit", "ngin*", "-journal.priority", "warning", "-journal.match", "_HOSTNAME=web1",
                       "-journal.boot")
        self.write("system", ["last"], _SYSTEMD_UNIT="nginx.service", PRIORITY=0, of_boot=journald.boot())
        self.wait_for(2)
        self.assertEqual(self.texts(), ["web level=error", "last level=fatal"])

    def test_entries_that_were_deleted_before_being_read_are_reported(self):
        self.write("old", ["read"])
        process, _ = self.forwarder()
        self.wait_for(1)
        process.send_signal(signal.SIGTERM)
        self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())
        self.write("old", ["never read"])
        self.write("new", ["after"])
        os.remove(self.path("old"))
        self.forwarder()
        self.wait_for(2)
        self.assertEqual(self.texts(), ["read", "after"])
        self.assertRegex(self.log(), "could not read .* from systemd journal .*removed.*kind=journal_gap")

    def test_entries_in_a_damaged_part_of_a_file_are_reported(self):
        self.write("system", [f"entry {i} of many" for i in range(100)])
        with open(self.path("system"), "r+b") as f:
            f.seek(f.read().index(b"MESSAGE=entry 50 "))
            f.write(bytes(1024))
        self.write("later", ["last"])
        self.forwarder()
        self.wait_for(1, "last")
        self.assertRegex(self.log(), "could not read .* from systemd journal .*damaged.*kind=journal_gap")

    def test_messages_that_journald_suppressed_are_reported(self):
        self.write("system", ["Suppressed 1234 messages from web.service"], MESSAGE_ID="a596d6fe7bfa4994828e72309e95d61e",
                   N_DROPPED=1234, OBJECT_SYSTEMD_UNIT="web.service", _UID=0, _SYSTEMD_UNIT="systemd-journald.service")
        self.forwarder("-journal.unit", "web")
        self.wait_for(1)
        self.assertIn("journald discarded 1,234 lines from web.service", self.log())

    def test_entries_are_read_once_after_the_machine_boots_with_an_earlier_clock(self):
        def run_until(text, count):
            process, api = self.forwarder("-journal.fields", "none")
            self.wait_for(1, text)
            self.assertEqual(self.source(api)["lines"], count)
            process.terminate()
            self.assertEqual(process.wait(oklog.PATIENCE), 0, self.log())
        self.write("old", ["first", "second"])
        run_until("second", 2)
        self.write("old", ["shutdown"])
        self.usec -= 60 * 10**6
        self.write("system", ["booted"], of_boot=journald.boot())
        run_until("booted", 2)
        self.write("system", ["restarted"], of_boot=journald.boot())
        self.usec += 120 * 10**6
        self.write("system", ["synchronized"], of_boot=journald.boot())
        self.forwarder("-journal.fields", "none")
        self.wait_for(6)
        self.assertEqual(self.texts(), ["booted", "restarted", "first", "second", "shutdown", "synchronized"])
        self.assertNotIn("missing", self.log())

    def test_an_earlier_boot_is_not_read_again_while_the_clock_is_still_behind(self):
        self.write("old", ["first"])
        process, _ = self.forwarder()
        self.usec -= 60 * 10**6
        for count, text in enumerate(("booted", "restarted"), 1):
            self.wait_for(count)
            process.terminate()
            process.wait(oklog.PATIENCE)
            self.write("system", [text], of_boot=journald.boot())
            process, api = self.forwarder()
        self.wait_for(3)
        self.write("system", ["live"], of_boot=journald.boot())
        self.wait_for(4)
        self.assertEqual(self.source(api)["lines"], 2)

    def test_every_message_field_of_an_entry_is_stored(self):
        journald.append(self.path("system"), [journald.entry(self.usec, ("MESSAGE", "details"), MESSAGE="summary", _PID=7)])
        self.forwarder()
        self.wait_for(1)
        self.assertEqual(self.texts(), ["summary\ndetails pid=7"])

    def test_filters_that_are_written_in_another_syntax_are_reported(self):
        self.write("system", ["read"], _SYSTEMD_UNIT="web.service", A="1")
        units = ("web", "-.mount", "a,b", "a b", "!noisy", "-noisy")
        matches = ("A=1", "A=x=y", "A=user name=x", "A=1 _UID=0", "A=1,A=2")
        self.forwarder(*(f"-journal.unit={u}" for u in units), *(f"-journal.match={m}" for m in matches))
        self.wait_for(1)
        for warning in ("treated as a single name", "units cannot be excluded", "treated as a single FIELD=value"):
            self.assertEqual(self.log().count(warning), 2, self.log())

    def test_entries_wait_in_the_journal_while_the_spool_is_full(self):
        self.write("system", ["first"])
        process, api = self.forwarder("-journal.fields", "none", "-spool.size", "1048576")
        self.wait_for(1)
        self.assertEqual(self.ingester.stop(), 0)
        messages = [os.urandom(50000).hex() for _ in range(250)]
        self.write("system", messages)
        oklog.until(lambda: self.source(api)["behind"] > 0, "entries that wait")
        self.ingester.start()
        self.wait_for(251)
        self.assertEqual(self.texts(), ["first", *messages])
        oklog.until(lambda: self.source(api)["behind"] == 0, "none that waits")
        self.assertIsNone(process.poll())

    def test_journal_entries_that_arrive_late_from_other_machines_are_still_read(self):
        """Simulates a host that collects the journals of other machines, one of which was disconnected for a
        while."""
        def write(machine, *numbers):
            of = {"machine": machine * 32, "of_boot": machine * 32}
            journald.append(self.path("remote-" + machine),
                            [journald.entry(self.usec + n * 1000, MESSAGE=f"{machine} {n}", **of) for n in numbers])
        write("c", 1, 5)
        process, _ = self.forwarder()
        self.wait_for(2)
        write("d", 2, 3)
        self.wait_for(4)
        write("c", 9)
        self.wait_for(5)
        write("d", 4, 6)
        self.wait_for(7)
        process.kill()
        process.wait()
        write("e", 1)
        write("c", 10)
        write("d", 7)
        self.forwarder()
        self.wait_for(10)
        self.assertEqual(sorted(self.texts()), sorted(["c 1", "c 5", "d 2", "d 3", "c 9", "d 4", "d 6", "e 1", "c 10", "d 7"]))

    def test_a_config_file_can_have_several_journal_inputs_and_be_reloaded(self):
        config = os.path.join(self.where, "agent.yaml")

        def configure(rules):
            with open(config + ".new", "w", encoding="ascii") as f:
                f.write("inputs:\n" + "".join(f"  - {{journal: {self.journal}, {rule}}}\n" for rule in rules))
            os.rename(config + ".new", config)
        configure(["unit: nginx, topic: web", "priority: err, topic: errors"])
        self.write("system", ["a"], _SYSTEMD_UNIT="nginx.service", PRIORITY=3)
        self.write("system", ["b"], _SYSTEMD_UNIT="ssh.service", PRIORITY=3)
        self.write("system", ["c"], _SYSTEMD_UNIT="ssh.service", PRIORITY=6)
        at = os.path.join(self.where, "forward.json")
        with open(os.path.join(self.where, "forward.log"), "ab") as log:
            process = self.popen("forward", "-api", "127.0.0.1:0", "-addr.file", at, "-spool", os.path.join(self.where, "spool"),
                                 "-config", config, self.ingester.durable, stdin=subprocess.DEVNULL, stderr=log)
        self.wait_for(2)
        self.assertEqual([(r["topic"], r["line"]) for r in self.records()],
                         [("web", "a level=error"), ("errors", "b level=error")])
        configure(["topic: all"])
        process.send_signal(signal.SIGHUP)
        oklog.until(lambda: "reloaded the config" in self.log(), "the new config")
        self.write("system", ["d"], _SYSTEMD_UNIT="ssh.service", PRIORITY=6)
        self.wait_for(3)
        self.assertEqual([(r["topic"], r["line"]) for r in self.records()][2:], [("all", "d level=info")])

    def test_a_permission_error_mentions_the_systemd_journal_group(self):
        self.write("system", ["secret"])
        os.chmod(self.path("system"), 0)
        # Root can read any file unless it drops these capabilities.
        modest = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if os.geteuid() == 0 else []
        agent, api = self.forwarder(through=modest)
        oklog.until(lambda: b"systemd-journal" in oklog.run("status", "-agent", api).stdout, "the group's name")
        agent.terminate()  # This flushes its log.
        agent.wait(oklog.PATIENCE)
        self.assertIn("Permission denied", self.log())

    def test_invalid_flags_are_rejected_with_a_reason(self):
        for flag, said in (("-journal=n1", b"this"), ("-journal.priority=loud", b"warning"), ("-journal.fields=uid", b"_UID"),
                           ("-journal.match=x", b"FIELD=value"), ("-journal.start=now", b"beginning")):
            done = oklog.run("forward", flag, "localhost:1")
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(said, done.stderr)


def ulid_ms(text):
    letters = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
    ms = 0
    for c in text[:10]:
        ms = ms * 32 + letters.index(c)
    return ms


if __name__ == "__main__":
    unittest.main()
