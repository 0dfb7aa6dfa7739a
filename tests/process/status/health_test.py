"""Tests that health checks report the real cause of a problem and that their advice works."""
import os
import pathlib
import re
import subprocess
import unittest

import oklog

MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs" / "reference" / "nodes.md"


class Health(oklog.Case):
    def setUp(self):
        super().setUp()
        self.store = pathlib.Path(self.where, "store")
        self.n = self.node(*oklog.QUICK, "-store.columns", "off").start()  # Enabling columns would write oklog.json again.
        oklog.send(self.n.durable, b"GET /tea 200\n")
        oklog.until(lambda: self.n.queue_is_empty() and self.files(), "the line to reach the store")

    def files(self):
        return sorted(self.store.glob("*.flushed"))

    def command(self, *words):
        done = oklog.run(*words, "-store", self.n.api)
        return done.returncode, (done.stdout + done.stderr).decode()

    def restart(self, *flags):
        self.n.stop()
        self.n = self.node(*oklog.QUICK, *flags).start()

    def delete_unrestorably(self, file):
        """Deletes the file, and hides oklog.json so that the node cannot restore it. Returns the hidden file."""
        hidden = (self.store / "oklog.json").rename(self.store.parent / "oklog.json")
        file.unlink()
        oklog.until(lambda: "cannot restore deleted segment files" in self.n.log(), "a failed attempt")
        return hidden

    def test_a_single_node_restores_a_deleted_file_and_releases_the_old_one(self):
        [file] = self.files()
        file.unlink()
        oklog.until(lambda: "restored 1 segment file" in self.command("status")[1], "a note")
        self.assertEqual(self.command("status")[0], 0)
        descriptors = pathlib.Path(f"/proc/{self.n.process.pid}/fd")
        oklog.until(lambda: not any(".flushed (deleted)" in os.path.realpath(fd) for fd in descriptors.iterdir()),
                    "the deleted file to be closed")
        self.restart()
        self.assertEqual(self.n.lines(), b"GET /tea 200\n")

    def test_verify_and_status_report_files_that_cannot_be_restored_before_and_after_a_restart(self):
        [file] = self.files()
        self.assertEqual(self.command("verify")[0], 0)
        hidden = self.delete_unrestorably(file)
        self.assertIn("only replica of some lines. Do not restart", " ".join(self.command("status")[1].split()))
        reports = [self.command("verify")]
        self.n.stop()
        hidden.rename(self.store / "oklog.json")
        self.n = self.node(*oklog.QUICK).start()
        reports.append(self.command("verify"))
        for (code, report), expected in zip(reports, ("the file was deleted", "the file is missing")):
            self.assertEqual(code, 1, report)
            self.assertIn(file.name, report)
            self.assertIn(expected, report)
        self.assertEqual(self.command("query")[0], 3)

    def test_the_commands_in_the_manual_restore_deleted_data_files(self):
        [file] = self.files()
        hidden = self.delete_unrestorably(file)
        self.assertEqual(self.command("verify")[0], 1)
        script = re.search(r"```sh\n(for fd in .*?)```", MANUAL.read_text(encoding="utf-8"), re.S)[1]
        subprocess.run(["sh", "-c", f"pid={self.n.process.pid}\n{script}"], check=True)
        hidden.rename(self.store / "oklog.json")
        self.assertEqual(self.command("verify")[0], 0)
        self.assertEqual(self.command("status")[0], 0)
        self.restart()
        self.assertEqual(self.n.lines(), b"GET /tea 200\n")

    def test_the_status_does_not_blame_a_topic_if_unrelated_files_have_filled_the_disk(self):
        self.restart("-disk.reserve", "900000GB")
        oklog.until(lambda: "other files use" in self.command("status")[1].lower(), "the cause")
        self.assertNotIn("oklog erase", self.command("status")[1])

    def test_a_node_logs_a_message_when_it_recovers_from_a_damaged_state_file(self):
        self.n.stop()
        for name in ("starts", "releasing.json"):
            (self.store / name).write_text("{damaged", encoding="ascii")
        self.n = self.node(*oklog.QUICK).start()
        self.assertIn("the startup counter is damaged", self.n.log())
        self.assertIn("releasing.json is damaged", self.n.log())

    def test_a_result_that_omits_lines_with_unknown_labels_does_not_advise_running_oklog_status(self):
        done = oklog.run("forward", "-label", "pod_labels=unknown", "-label", "unknown_labels=app", self.n.durable,
                         stdin=b"done\n")
        self.assertEqual(done.returncode, 0, done.stderr)
        code, output = self.command("query", "-where", "label.app=web")
        self.assertEqual(code, 3, output)
        self.assertIn("lines with unknown labels are left out", output)
        self.assertNotIn("oklog status", output)


if __name__ == "__main__":
    unittest.main()
