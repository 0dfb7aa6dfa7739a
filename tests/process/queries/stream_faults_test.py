"""Checks that streams, and the commands that are built on them, deliver each line once or report a gap."""
import collections
import json
import os
import signal
import subprocess
import threading
import time
import urllib.request
from http.client import HTTPException

import oklog
from cluster import ClusterCase

HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def push(node, lines):
    body = "".join(line + "\n" for line in lines).encode()
    HTTP.open(f"http://{node.api}/ingest/lines", body, timeout=oklog.PATIENCE).close()


class Lines:
    """Collects the lines of a pipe or a response in the background."""

    def __init__(self, source):
        self.all = []
        threading.Thread(target=self.read, args=(source,), daemon=True).start()

    def read(self, source):
        try:
            for line in source:
                self.all.append(line.decode().rstrip("\n"))
        except (OSError, ValueError, HTTPException):
            pass  # The test has ended.

    def wait_for(self, text):
        oklog.until(lambda: any(text in line for line in reversed(self.all)), repr(text))

    def repeated(self):
        return [line for line, times in collections.Counter(self.all).items() if times > 1]


class StreamCase(ClusterCase):
    def cluster(self, *flags):
        """Starts three nodes that keep their addresses when they restart."""
        gossip = [oklog.free_address() for _ in range(3)]
        nodes = [self.member(f"n{i + 1}", "-name", f"n{i + 1}", "-api", oklog.free_address(), "-cluster", address,
                             *(word for peer in gossip if peer != address for word in ("-peer", peer)), *flags).start()
                 for i, address in enumerate(gossip)]
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        return nodes

    def spread_lines(self):
        """Stores one line for each of 24 hours, with one replica. Returns a node, and another that has some lines."""
        nodes = self.cluster("-store.segment-replication-factor", "1")
        now = time.time()
        push(nodes[0], [json.dumps({"ts": int((now - hour * 3600 - 900) * 1000), "msg": f"order {hour}"}) for hour in range(24)])
        oklog.until(nodes[0].queue_is_empty, "the lines to be stored")
        return nodes[0], max(nodes[1:], key=lambda n: len(n.get("/store/_query?from=30h")[2]))

    def command(self, verb, node, *args):
        process = self.popen(verb, "-store", node.api, *args, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        return Lines(process.stdout), Lines(process.stderr)

    def stream(self, node, parameters):
        return Lines(HTTP.open(f"http://{node.api}/store/stream?{parameters}", timeout=oklog.PATIENCE))


class SimilarLines(StreamCase):
    def test_short_lines_with_consecutive_ids_are_not_mistaken_for_duplicates(self):
        node = self.node().start()
        sent = [str(number) for number in range(1000)] + ["end"]
        live, _ = self.command("stream", node)
        oklog.until(lambda: node.metric("oklog_store_streams") == 1, "the stream to start")
        node.forward("".join(line + "\n" for line in sent).encode())
        history, _ = self.command("query", node, "-f", "-from", "1h")
        for name, shown in (("live", live), ("history", history)):
            with self.subTest(name):
                shown.wait_for("end")
                self.assertEqual(shown.all, sent)


class Restarts(StreamCase):
    def push_and_show(self, node, shown, count):
        for first in range(0, count, 5000):
            before = len(shown.all)
            push(node, [f"order {number}" for number in range(first, first + 5000)])
            oklog.until(lambda: len(shown.all) >= before + 5000, "a batch to be shown")

    def test_no_line_is_repeated_when_another_node_restarts(self):
        n1, _, n3 = self.cluster()
        push(n1, ["order first"])
        followed, _ = self.command("query", n1, "-f", "-q", "order")
        streamed = self.stream(n1, "q=order&from=1h")
        followed.wait_for("order first")
        streamed.wait_for("order first")
        n3.stop()
        self.push_and_show(n1, followed, 150_000)
        n3.start()
        self.see([n1, n3], "alive", "alive", "alive")
        for text in ("order after the restart", "order after the catch-up"):
            push(n3, [text])
            followed.wait_for(text)
            streamed.wait_for(text)
        for shown in (followed, streamed):
            self.assertEqual((len(shown.all), len(shown.repeated())), (150_003, 0))

    def test_each_line_is_printed_once_when_the_connected_node_restarts(self):
        n1, n2, _ = self.cluster()
        followed, said = self.command("query", n1, "-f", "-q", "order")
        push(n1, ["order first"])
        followed.wait_for("order first")
        self.push_and_show(n2, followed, 120_000)
        n1.kill()
        push(n2, ["order meanwhile"])
        n1.start()
        said.wait_for("reconnected")
        followed.wait_for("order meanwhile")
        push(n2, ["order last"])
        followed.wait_for("order last")
        self.assertEqual((len(followed.all), len(followed.repeated())), (120_003, 0))


class FrozenNode(StreamCase):
    def test_a_partial_history_is_reported_until_it_has_been_read_again(self):
        node, frozen = self.spread_lines()
        frozen.process.send_signal(signal.SIGSTOP)
        stream = self.stream(node, "q=order&from=30h&format=json&summary=1")
        stream.wait_for('"coverage":"partial"')
        frozen.process.send_signal(signal.SIGCONT)
        stream.wait_for('"coverage":"full"')
        shown = [row["line"] for row in map(json.loads, filter(None, stream.all)) if "line" in row]
        self.assertEqual((len(shown), len(set(shown))), (24, 24))

    def test_a_stream_without_a_start_reports_a_node_that_was_already_down(self):
        n1, _, n3 = self.cluster()
        n3.kill()
        self.see([n1], "alive", "alive", "dead")
        _, said = self.command("stream", n1)
        said.wait_for(f"ingester {n3.api} cannot be reached")

    def test_a_following_output_reports_a_gap_and_fills_it(self):
        node, frozen = self.spread_lines()
        frozen.process.send_signal(signal.SIGSTOP)
        self.see([node], "alive", "alive", "dead")
        path = os.path.join(self.where, "orders.log")
        _, said = self.command("transfer", node, "-from", "30h", "-q", "order", "-state", "none", "file:" + path)
        said.wait_for("some lines may be missing")
        frozen.process.send_signal(signal.SIGCONT)
        said.wait_for("all lines can be read again")

        def delivered():
            with open(path, encoding="utf-8") as f:
                return f.readlines()
        oklog.until(lambda: len(delivered()) >= 24, "the missing lines")
        self.assertEqual((len(delivered()), len(set(delivered()))), (24, 24))
