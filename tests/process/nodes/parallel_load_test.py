"""Keeps all of a cluster's thread pools busy at once. The tests in tests/threads run this file under ThreadSanitizer."""
import collections
import concurrent.futures
import threading
import unittest

import cluster
import numbered
import oklog

SENDERS = 4
BATCHES = 12
BATCH_LINES = 3000  # A batch must be large enough for a store to give its blocks to the helper threads.
FLAGS = ("-store.columns", "all", "-store.segment-target-size", "512KiB")
QUERIES = (("-c",), ("-regex", "worker (7|11) of"), ("-where", "status=502", "-c"), ("-top", "status"), ("-m", "50", "answered"))


class ParallelLoad(cluster.ClusterCase):
    def send(self, sender, nodes):
        sent = []
        for batch in range(BATCHES):
            generate = numbered.structured if sender % 2 else numbered.free_text
            lines = generate(f"s{sender}b{batch}", BATCH_LINES)
            oklog.send(nodes[(sender + batch) % len(nodes)].durable, b"".join(line + b"\n" for line in lines))
            sent += lines
        return sent

    def send_until_merged(self, nodes):
        """A burst may be stored in a few files that are too large to merge, whereas each further batch adds a small one."""
        sent = []

        def is_merged():
            if all(node.queue_is_empty() for node in nodes):
                if any(node.metric("oklog_store_compacted_segments_total") for node in nodes):
                    return True
                lines = numbered.structured(f"after{len(sent)}", BATCH_LINES)
                oklog.send(nodes[0].durable, b"".join(line + b"\n" for line in lines))
                sent.extend(lines)
            return False

        oklog.until(is_merged, "empty queues and a merge")
        return sent

    def query_until(self, finished, node):
        while not finished.is_set():
            for flags in QUERIES:
                node.lines(*flags)

    def test_every_line_is_stored_once_while_writes_merges_and_searches_run_in_parallel(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore", flags=FLAGS)
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        finished = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(SENDERS + len(nodes)) as pool:
            readers = [pool.submit(self.query_until, finished, node) for node in nodes]
            try:
                senders = [pool.submit(self.send, sender, nodes) for sender in range(SENDERS)]
                sent = collections.Counter(line for sender in senders for line in sender.result())
                sent.update(self.send_until_merged(nodes))
            finally:
                finished.set()
            for reader in readers:
                reader.result()

        self.assertTrue(any(node.metric("oklog_store_columnar_text_bytes_total") for node in nodes))
        for node in nodes:
            found = collections.Counter(node.lines().splitlines())
            self.assertEqual(((sent - found).total(), (found - sent).total()), (0, 0), "missing and surplus lines")
        for node in nodes:
            node.terminate()
        self.assertEqual([node.wait() for node in nodes], [0, 0, 0])


if __name__ == "__main__":
    unittest.main()
