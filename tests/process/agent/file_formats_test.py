"""Tests preallocated logs, rapid rotation, CSV cells with line breaks, and lines that end in a lone CR."""
import json
import mmap
import os
import pathlib
import signal
import unittest
import urllib.request

import oklog
from agent_case import AgentCase

ROWS = ["time,message,status", '2020-01-02 09:00:01,"query failed:\nselect id, name from items",500',
        '2020-01-02 09:00:02,"never closed,501', '2020-01-02 09:00:03,fine,200', '2020-01-02 09:00:04,a pipe of 5",200',
        '2020-01-02 09:00:05,"said ""no""\n\nand left",500']


class FileFormats(AgentCase):
    def status(self):
        with urllib.request.urlopen(f"http://{self.agent_api}/-/status", timeout=oklog.PATIENCE) as response:
            return json.load(response)

    def loss(self, code):
        return oklog.until(lambda: [e for e in self.status().get("losses", []) if e["code"] == code], code)[0]

    @staticmethod
    def texts(node, *flags):
        return [json.loads(line)["line"] for line in node.query("-from", "1d", "-o", "json", *flags).stdout.splitlines()]

    def preallocate(self, name, text, size):
        path = pathlib.Path(self.where, name)
        path.write_bytes(text)
        os.truncate(path, size)
        return path

    def test_lines_that_fill_a_mapped_file_are_stored_and_its_zeros_are_not_unread_bytes(self):
        node = self.node(*oklog.QUICK).start()
        for size in (4096, 64 << 20):
            self.preallocate(f"{size}.log", b"", size)
        self.agent("-file", f"{self.where}/[0-9]*.log", node.durable)
        wanted = []
        for size in (4096, 64 << 20):
            with open(f"{self.where}/{size}.log", "r+b") as file, mmap.mmap(file.fileno(), 0) as mapped:
                for number in range(2):
                    wanted.append(f"line {number} of {size}")
                    mapped.write(wanted[-1].encode() + b"\n")
                    self.stored(node, wanted[-1])
        self.assertEqual(self.texts(node), wanted)
        self.assertEqual([source["behind"] for source in self.status()["inputs"]], [0, 0])

    def test_an_agent_that_starts_at_the_end_starts_before_the_zeros(self):
        node = self.node(*oklog.QUICK).start()
        path = self.preallocate("app.log", b"early\n", 8 << 20)
        self.agent("-file", str(path), "-start", "end", node.durable)
        oklog.until(lambda: self.status()["inputs"], "the file to be found")
        with path.open("r+b") as file:
            file.seek(6)
            file.write(b"later\n")
        self.stored(node, "later")
        self.assertEqual(self.texts(node), ["later"])

    def test_files_that_are_replaced_before_the_agent_sees_them_are_counted(self):
        node = self.node(*oklog.QUICK).start()
        path = self.append("app.log", "first\n")
        agent = self.agent("-file", path, node.durable)
        self.stored(node, "first")
        agent.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, agent.pid, os.WSTOPPED)
        for number in range(4):
            os.replace(self.append("next.tmp", f"file {number}\n"), path)
        agent.send_signal(signal.SIGCONT)
        self.stored(node, "file 3")
        self.assertEqual(self.loss("file_missed")["values"], {"files": "3"})

    def test_a_followed_csv_file_keeps_its_rows_together_across_a_restart(self):
        node = self.node(*oklog.QUICK).start()
        first, second = ("\n".join(ROWS) + "\n").split("select")
        path = self.append("db.csv", first)
        agent = self.agent("-file", path, "-time", "now", node.durable)
        self.stored(node, "time,message")
        agent.terminate()
        agent.wait()
        self.agent("-file", path, "-time", "now", node.durable)
        self.append("db.csv", "select" + second)
        self.stored(node, "and left")
        self.assertEqual(self.texts(node), ROWS)
        self.assertEqual(self.texts(node, "-where", "status=500"), [ROWS[1], ROWS[5]])
        self.assertEqual(self.loss("input_quote_unclosed")["subject"], path)

    def test_a_csv_file_that_is_sent_once_keeps_its_rows_together(self):
        node = self.node(*oklog.QUICK).start()
        done = oklog.run("forward", self.append("db.csv", "\n".join(ROWS)), node.durable)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(b"has a quote that is not closed", done.stderr)
        self.stored(node, "and left")
        self.assertEqual(self.texts(node), ROWS)

    def test_a_search_of_files_counts_each_row_once(self):
        for name, separator in (("db.csv", ","), ("db.tsv", "\t"), ("excel.csv", ";")):
            rows = [row.replace(",", separator) + "\r\n" for row in ROWS]
            path = self.append(name, rows[0] + "".join(rows[1:]) * 6000)  # Some rows cross the pieces of the file.
            done = oklog.run("query", "-top", "status", "-files", path)
            counts = {line.split()[0]: line.split()[1] for line in done.stdout.decode().replace(",", "").splitlines()}
            self.assertEqual((done.returncode, counts["500"], counts["200"]), (0, "12000", "12000"), done.stdout)
            self.assertEqual(done.stderr.count(b"has a quote that is not closed"), 1)
            self.assertEqual(oklog.run("query", "-c", "-files", path).stdout, b"30001\n")
            self.assertEqual(oklog.run("grep", "-c", "", path).stdout, b"48001\n")

    def test_lines_that_end_in_a_lone_cr_are_reported(self):
        node = self.node(*oklog.QUICK).start()
        for name, text, reported in (("mac.log", b"one\rtwo\rthree\r", True), ("windows.log", b"one\r\nt\rwo\r\r\n", False)):
            path = self.append(name, text.decode())
            for done in (oklog.run("query", "one", "-files", path), oklog.run("query", "-c", "-files", "-", stdin=text),
                         oklog.run("forward", path, node.durable), oklog.run("forward", node.durable, stdin=text)):
                self.assertEqual((done.returncode, b"carriage return" in done.stderr), (0, reported), done)
        self.agent("-file", f"{self.where}/mac.log", node.durable)
        self.assertEqual(self.loss("input_cr_lines")["subject"], f"{self.where}/mac.log")

    def test_the_first_status_lists_the_files(self):
        logs = pathlib.Path(self.where, "logs")
        logs.mkdir()
        for number in range(300):
            (logs / f"{number}a.log").touch()
        flags = ("-file", f"{logs}/*.log")
        node = self.node(*flags).start()
        self.assertTrue(json.loads(node.get("/-/status")[-1])["agent"]["inputs"])
        self.agent(*flags, node.durable)
        self.assertTrue(self.status()["inputs"])


if __name__ == "__main__":
    unittest.main()
