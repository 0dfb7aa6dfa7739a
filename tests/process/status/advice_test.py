"""Checks that a node repairs deleted files, and that the advice about full disks and lost nodes works as written."""
import json
import pathlib
import re
import shlex
import shutil
import unittest

import oklog
from cluster import ClusterCase


class Advice(ClusterCase):
    def cluster(self, *verbs, flags=()):
        """Starts the nodes n1, n2 and so on, and waits until two stores have a line."""
        nodes = []
        for number, verb in enumerate(verbs, 1):
            name = f"n{number}"
            nodes.append(self.member(name, "-name", name, *flags, verb=verb, peer=nodes[0] if nodes else None).start())
        self.see(nodes, *["alive"] * len(nodes))
        stores = [node for node in nodes if node.verb != "ingest"]
        self.formed(stores)
        oklog.send(nodes[0].durable, b"tea\n")
        oklog.until(lambda: nodes[0].queue_is_empty() and all(n.metric("oklog_store_proved_copies") == 2 for n in stores),
                    "the replicas to be confirmed")
        self.wait_for_problems(nodes[0])
        return nodes

    @staticmethod
    def command(node, *words):
        done = oklog.run(*words, "-store", node.api)
        return done.returncode, (done.stdout + done.stderr).decode()

    @staticmethod
    def verdict(node):
        return json.loads(oklog.run("status", "-json", "-store", node.api).stdout)["verdict"]

    def wait_for_problems(self, node, *codes, among=""):
        """Waits until the problems whose codes start with `among` have exactly these codes, and returns their texts."""
        problems = []

        def match():
            verdict = self.verdict(node)
            problems[:] = [(c["code"], text) for c, text in zip(verdict["problem_codes"], verdict["problems"])
                           if c["code"].startswith(among) and "covered_by" not in c["values"]]
            return sorted(code for code, _ in problems) == sorted(codes)
        try:
            oklog.until(match, f"the problems {codes}")
        except AssertionError as error:
            raise AssertionError(f"{error}: {problems}") from None
        return [text for _, text in problems]

    def check_older_code(self, node, code, fact, times=1):
        """Checks that programs get a code from 0.6.0 too, and that the screen does not repeat the fact."""
        self.assertIn(code, [c["code"] for c in json.loads(node.get("/-/status")[2])["attention_codes"]])
        self.assertIn(code, [c["code"] for c in self.verdict(node)["problem_codes"]])
        self.assertIn(f'oklog_status_warnings{{code="{code}"}} {times}'.encode(), node.get("/metrics")[2])
        screen = " ".join(self.command(node, "status")[1].split())
        self.assertEqual((screen.count(fact), screen.count(code)), (times, 0), screen)

    @staticmethod
    def command_in(text):
        return shlex.split(re.search(r"`oklog (forget [^`]*)`", text)[1])

    def test_a_deleted_replica_is_restored_while_the_node_runs(self):
        # Enabling columns would write oklog.json again.
        first, second = self.cluster("ingeststore", "ingeststore", flags=("-store.columns", "off"))
        store = pathlib.Path(first.where, "store")
        [file] = store.glob("*.flushed")
        contents = file.read_bytes()
        # The node restores nothing while its directory has no oklog.json.
        (store / "oklog.json").rename(store.parent / "oklog.json")
        file.unlink()
        [problem] = self.wait_for_problems(first, "segments_deleted_replicated")
        self.assertIn("Other stores had replicas", problem)
        self.check_older_code(first, "segments_deleted", "program has deleted")
        (store.parent / "oklog.json").rename(store / "oklog.json")
        self.wait_for_problems(first)
        self.assertEqual(file.read_bytes(), contents)
        self.assertIn("segments_restored", [note["code"] for note in self.verdict(second)["note_codes"]])
        self.assertEqual(self.command(first, "verify")[0], 0)
        # A partition with a new file is compared only after compaction has found nothing to merge.
        oklog.until(lambda: "compared the replicas of 1 of 1 partition\n" in self.command(first, "verify")[1], "a comparison")

    def test_three_full_disks_are_one_problem_and_no_store_is_called_missing(self):
        first = self.member("n1", "-name", "n1", "-disk.reserve", "900000GB").start()
        nodes = [first] + [self.member(name, "-name", name, "-disk.reserve", "900000GB", peer=first).start()
                           for name in ("n2", "n3")]
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        [problem] = self.wait_for_problems(first, "disk_full")
        self.assertIn("the disk is nearly full on n1, n2, n3,", problem)
        self.assertIn("-disk.reserve", problem)
        self.assertIn("not_ready", [c["code"] for c in self.verdict(first)["problem_codes"]])

    def test_a_full_store_is_the_only_problem_although_it_keeps_lines_in_the_queues(self):
        first = self.member("n1", "-name", "n1").start()
        full = self.member("n2", "-name", "n2", "-disk.reserve", "900000GB", verb="store", peer=first).start()
        self.see([first, full], "alive", "alive")
        self.formed([first, full])
        oklog.send(first.durable, b"tea\n")
        oklog.until(lambda: b"stores_not_accepting" in first.get("/-/status")[2], "the store to reject a replica")
        self.assertNotIn(b"missing stores", first.get("/-/status")[2])
        [problem] = self.wait_for_problems(first, "disk_full")
        self.assertIn("nearly full on n2,", problem)

    def test_the_command_that_the_status_suggests_removes_a_crashed_node_in_one_step(self):
        first, _, crashed = self.cluster("ingeststore", "ingeststore", "ingeststore")
        crashed.kill()
        [problem] = self.wait_for_problems(first, "member_dead", among="member_")
        code, output = self.command(first, *self.command_in(problem))
        self.assertEqual(code, 0, output)
        self.wait_for_problems(first)
        self.assertEqual(first.lines(), b"tea\n")

    def test_forget_waits_until_a_suspected_node_is_declared_dead(self):
        first, _, *crashing = self.cluster(*["ingeststore"] * 4)
        for node, words in zip(crashing, (["-accept-loss", "n3"], ["n4"])):
            alive = self.states(first).count("alive")
            node.kill()
            oklog.until(lambda: self.states(first).count("alive") < alive, "the node to be suspected")
            code, output = self.command(first, "forget", *words)
            self.assertEqual(code, 0 if "-accept-loss" in words else 1, output)
            self.assertNotIn("still running", output)

    def test_forget_suffices_after_a_clean_stop_and_prints_a_working_command_after_a_crash(self):
        first, second, stopped, crashed, ingester = self.cluster(*["ingeststore"] * 4, "ingest")
        self.assertEqual(stopped.stop(), 0)
        self.wait_for_problems(first, "member_stopped", among="member_")
        code, output = self.command(first, "forget", "n3")
        self.assertEqual(code, 0, output)
        self.assertIn("no further step is needed", output)
        self.wait_for_problems(first)

        crashed.kill()
        oklog.until(lambda: all("dead" in self.states(n) for n in (first, second, ingester)), "the crash to be noticed")
        code, output = self.command(ingester, "forget", "n4")
        self.assertEqual(code, 1, output)
        self.assertEqual(self.command_in(output), ["forget", "-accept-loss", "-store", ingester.api, "n4"])
        self.assertEqual(oklog.run(*self.command_in(output)).returncode, 0)
        self.wait_for_problems(first)

        self.assertEqual(ingester.stop(), 0)
        oklog.until(lambda: self.states(first).count("alive") == 2, "the ingester to leave")
        self.assertEqual(self.command(first, "forget", "n5")[0], 0)

    def test_the_status_and_forget_warn_if_the_stopped_nodes_may_hold_the_only_replica(self):
        first, second, third = self.cluster("ingeststore", "ingeststore", "ingeststore")
        self.assertEqual((second.stop(), third.stop()), (0, 0))
        for problem in self.wait_for_problems(first, "member_needed", "member_needed", among="member_"):
            self.assertIn("Restart it, because it may hold the only replica", problem)
            self.assertIn("-accept-loss", self.command_in(problem))
        self.check_older_code(first, "member_stopped", "Restart it", times=2)
        output = self.command(first, "forget", "n2")[1]
        self.assertIn("may hold the only replica", output)
        self.assertIn("-accept-loss", self.command_in(output))

    def test_no_store_is_called_missing_after_the_second_of_two_was_removed(self):
        first, second = self.cluster("ingeststore", "ingeststore")
        second.kill()
        self.see([first], "alive", "dead")
        self.assertEqual(self.command(first, "forget", "-accept-loss", "n2")[0], 0)
        [problem] = self.wait_for_problems(first, "stores_needed", among="stores_")
        self.assertIn("Add a store", problem)
        self.check_older_code(first, "too_few_stores", "are staying in the ingesters' queues")
        self.assertNotIn("missing stores", self.command(first, "status")[1])

    def test_members_and_the_status_agree_on_disk_usage(self):
        node = self.member("n1", "-name", "n1", "-disk.reserve", "900000GB").start()

        def agree():  # Other programs may write to the disk between the two commands.
            used = int(re.search(r"(\d+)% of ", self.command(node, "status")[1])[1])
            free = int(re.search(r" (\d+)% ", self.command(node, "members")[1])[1])
            return used + free == 100
        oklog.until(agree, "the same figure from both commands")

    def test_the_status_explains_how_to_fix_a_copied_data_directory(self):
        first = self.member("n1", "-name", "n1").start()
        second = self.member("n2", "-name", "n2", verb="ingest", peer=first).start()
        self.assertEqual(second.stop(), 0)
        copy = self.member("n3", "-name", "n3", verb="ingest", peer=first)
        shutil.copytree(pathlib.Path(second.where, "ingest"), pathlib.Path(copy.where, "ingest"))
        second.start()
        copy.start()
        [problem] = self.wait_for_problems(first, "member_duplicated", among="member_duplicated")
        copy.stop()
        path = pathlib.Path(copy.where, "ingest", "oklog.json")
        new_id = re.search(r"set store_id to (\w{26}) ", problem)[1]
        path.write_text(json.dumps({**json.loads(path.read_text(encoding="utf-8")), "store_id": new_id}), encoding="utf-8")
        copy.start()
        self.assertEqual(copy.name(), new_id)
        self.see([first], "alive", "alive", "alive")


if __name__ == "__main__":
    unittest.main()
