"""Tests a real agent that follows files through rotation, kills and changes to its configuration."""
import gzip
import logging.handlers
import os
import shutil
import subprocess
import time
import unittest

import member
import oklog
import rotated


class Patterns(oklog.Case):
    def file(self, name, text="x\n"):
        path = os.path.join(self.where, name)
        with open(path, "w") as f:
            f.write(text)
        return path

    def test_a_pattern_that_matches_no_file_is_valid_but_is_reported(self):
        self.file("a.log")
        config = self.file("agent.yaml", f"inputs:\n  - path: [{self.where}/*.log, '{self.where}/*.{{err,out}}']\n")
        checked = oklog.run("forward", "-config", config, "-config.check")
        self.assertEqual(checked.returncode, 0)
        self.assertEqual(checked.stdout.decode().splitlines()[1:], [f"no file matches {self.where}/*.{{err,out}} yet"])

    def test_a_glob_pattern_that_was_not_quoted_in_the_shell_produces_a_hint(self):
        names = [self.file(name) for name in ("a.log", "b.log", "c.log")]
        done = oklog.run("forward", "-file", *names, "n1")
        self.assertEqual(done.returncode, 2)
        self.assertIn(f"Put the pattern in quotes: -file '{self.where}/*.log'", done.stderr.decode())


class Rotation(member.Case):
    def test_every_line_is_stored_although_files_rotate_and_processes_are_killed(self):
        seed = int(os.environ.get("OKLOG_SEED", time.time()))
        self.assertGreater(rotated.rotate_and_kill(self, files=12, lines=80_000, seconds=6, seed=seed), 3)

    def test_labels_identify_the_source_of_a_line(self):
        node = self.node(*oklog.QUICK).start()
        path = os.path.join(self.where, "a.log")
        with open(path, "w") as f:
            f.write("tea\n")
        rotated.Agent(self, node, path, "-label", "env=test").spawn()
        oklog.until(lambda: rotated.stored(node) == [b"tea"], "the line")
        found = node.lines("-from", "1d", "-q", "", "-o", "json").decode()
        self.assertIn('"source":"' + path + '"', found.replace(" ", ""))
        self.assertIn('"env":"test"', found.replace(" ", ""))

    def test_a_split_container_line_is_reassembled_when_the_symlink_target_is_rotated(self):
        node = self.node(*oklog.QUICK).start()
        path, link = os.path.join(self.where, "0.log"), os.path.join(self.where, "containers", "web.log")
        os.mkdir(os.path.dirname(link))
        os.symlink(path, link)

        def write(*parts):
            with open(path, "a") as f:
                f.writelines(time.strftime("%Y-%m-%dT%H:%M:%S.1Z", time.gmtime()) + f" stdout {part}\n" for part in parts)
        write("F begin")
        rotated.Agent(self, node, os.path.join(self.where, "containers", "*.log")).spawn()
        oklog.until(lambda: rotated.stored(node) == [b"begin"], "the first line")
        write("P order 7 ")
        os.rename(path, path + ".20261222-100000")
        write("F is paid", "F end")
        oklog.until(lambda: len(rotated.stored(node)) >= 3, "the other lines")
        self.assertEqual(sorted(rotated.stored(node)), [b"begin", b"end", b"order 7 is paid"])

    def test_the_config_file_is_validated_applied_and_reloaded(self):
        node = self.node(*oklog.QUICK).start()
        config = os.path.join(self.where, "agent.yaml")
        logs = [os.path.join(self.where, name) for name in ("a.log", "b.log")]
        for path in logs:
            with open(path, "w") as f:
                f.write(os.path.basename(path) + "\n")

        def configure(*paths):
            with open(config, "w") as f:
                f.write(f"ingesters: [\"tcp://{node.durable}\"]\nspool: {self.where}/spool\ninputs:\n")
                f.writelines(f"  - path: {path}\n" for path in paths)
        configure(logs[0])
        checked = oklog.run("forward", "-config", config, "-config.check")
        self.assertEqual((checked.returncode, checked.stderr), (0, b""))
        self.popen("forward", "-config", config)
        oklog.until(lambda: rotated.stored(node) == [b"a.log"], "the first file")
        configure(*logs)
        oklog.until(lambda: sorted(rotated.stored(node)) == [b"a.log", b"b.log"], "both files")

        with open(config, "a") as f:
            f.write("    strat: end\n")
        wrong = oklog.run("forward", "-config", config, "-config.check")
        self.assertEqual(wrong.returncode, 2)
        self.assertIn(b"agent.yaml: line 6: inputs[1].strat: ", wrong.stderr)
        with open(config, "w") as f:
            f.write("spol: /tmp\n")
        self.assertIn(b"line 1: spol: there is no such flag", oklog.run("forward", "-config", config).stderr)


class StoppedAgent(member.Case):
    """Rotates a log with real tools, first while the agent is stopped and then while it runs."""

    def setUp(self):
        super().setUp()
        self.logs = os.path.join(self.where, "logs")
        os.makedirs(os.path.join(self.logs, "old"))
        self.written = {}

    def write(self, path, wrap=lambda line: line):
        lines = self.written.setdefault(path, [])
        new = [f"{os.path.basename(path)} order {len(lines) + n}" for n in range(100)]
        lines += new
        with open(path, "a") as f:
            f.writelines(wrap(line) + "\n" for line in new)

    def check(self, write_all, rotate_all):
        node = self.node(*oklog.QUICK).start()
        agent = rotated.Agent(self, node, os.path.join(self.logs, "*.log"))

        def all_stored():
            oklog.until(lambda: len(rotated.stored(node)) >= sum(map(len, self.written.values())), "all lines")
        write_all()
        agent.spawn()
        all_stored()
        self.assertEqual(agent.stop(), 0)
        for _ in range(3):
            write_all()
            rotate_all()
        write_all()
        agent.spawn()
        all_stored()
        for _ in range(2):
            write_all()
            rotate_all()
        write_all()
        all_stored()
        self.assertEqual(agent.stop(), 0)
        stored = [line.decode() for line in rotated.stored(node)]
        for path, lines in self.written.items():
            self.assertEqual([line for line in stored if line.startswith(os.path.basename(path))], lines, agent.log())
        self.assertNotRegex(agent.log(), "may hold missed lines|kind=file_")

    def test_a_probable_copy_that_is_skipped_appears_in_the_log_and_the_status(self):
        node = self.node(*oklog.QUICK).start()
        path, copy = os.path.join(self.logs, "app.log"), os.path.join(self.logs, "app-2.log")
        api = f"127.0.0.1:{oklog.free_port()}"
        self.write(path)
        agent = rotated.Agent(self, node, path, "-api", "tcp://" + api).spawn()
        oklog.until(lambda: len(rotated.stored(node)) == 100, "the first lines")
        self.assertEqual(agent.stop(), 0)
        os.remove(path)
        self.write(copy)
        self.write(path)
        agent.spawn()
        oklog.until(lambda: len(rotated.stored(node)) >= 200, "the new lines")
        self.assertRegex(agent.log(), "level=warn.*app-2.log: the file may be a rotated copy.*kind=file_skipped")
        oklog.until(lambda: b"may be a rotated copy" in b" ".join(oklog.run("status", "-agent", api).stdout.split()),
                    "the status")
        self.assertEqual([line.decode() for line in rotated.stored(node)], self.written[path])

    @unittest.skipUnless(shutil.which("logrotate"), "logrotate is not installed")
    def test_logrotate_keeps_each_line_once_and_in_order(self):
        ways = {"create": ["create"], "copy": ["copytruncate", "compress"], "delay": ["compress", "delaycompress"],
                "olddir": ["olddir old", "compress", "create"], "extension": ["extension .log", "copytruncate"]}
        config = os.path.join(self.where, "logrotate.conf")
        with open(config, "w") as f:
            for name, options in ways.items():
                f.write("\n".join([f"{self.logs}/{name}.log {{", "rotate 9", *options, "}\n"]))
        os.chmod(config, 0o644)
        os.chmod(self.logs, 0o755)
        self.check(lambda: [self.write(f"{self.logs}/{name}.log") for name in ways],
                   lambda: subprocess.run(["logrotate", "-f", "-s", config + ".state", config], check=True))

    def test_a_container_log_that_python_compresses_keeps_each_line_once_and_in_order(self):
        def compress(source, target):
            with open(source, "rb") as plain, gzip.open(target, "wb") as packed:
                shutil.copyfileobj(plain, packed)
            os.remove(source)

        def wrap(line):
            nonlocal ms
            ms += 1
            return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(ms // 1000)) + f".{ms % 1000:03}Z stdout F {line}"
        ms = int(time.time() - 60) * 1000
        path = os.path.join(self.logs, "web.log")
        handler = logging.handlers.RotatingFileHandler(path, backupCount=9)
        self.addCleanup(handler.close)
        handler.namer, handler.rotator = lambda name: name + ".gz", compress
        self.check(lambda: self.write(path, wrap), handler.doRollover)


if __name__ == "__main__":
    unittest.main()
