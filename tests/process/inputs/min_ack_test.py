"""Tests -ingest.min-ack with real nodes. tests/node/replicated_acks_test.cc tests the timing."""
import base64
import collections
import concurrent.futures
import gzip
import http.client
import itertools
import json
import os
import pathlib
import re
import shutil
import subprocess
import threading
import time
import unittest

import cluster
import oklog
from inputs import grpc_test

REPLICATED = ("-ingest.min-ack", "replicated")
WRITTEN = "oklog_ingest_writer_records_written_total"
JSON = {"Content-Type": "application/json"}
MIB = 1 << 20

Push = tuple[str, bytes, dict[str, str]]


def post(node: oklog.Node, target: str, body: bytes, headers: dict[str, str] | None = None) -> tuple[int, str]:
    connection = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
    try:
        connection.request("POST", target, body, headers or {})
        response = connection.getresponse()
        assert response.status != 503 or response.headers["Retry-After"]
        return response.status, response.read().decode(errors="replace")
    finally:
        connection.close()


def firehose(*records: bytes) -> Push:
    body = {"requestId": "r-1", "timestamp": int(time.time()) * 1000,
            "records": [{"data": base64.b64encode(record).decode()} for record in records]}
    return "/ingest/lines", json.dumps(body).encode(), {"X-Amz-Firehose-Request-Id": "r-1"}


def cloudwatch(line: str) -> bytes:
    return json.dumps({"messageType": "DATA_MESSAGE", "logGroup": "pay", "logStream": "s1",
                       "logEvents": [{"timestamp": int(time.time()) * 1000, "message": line}]}).encode()


def loki(line: str, padding: int = 0) -> Push:
    body = json.dumps({"streams": [{"stream": {"app": "shop"}, "values": [[str(time.time_ns()), line]]}]})
    return "/loki/api/v1/push", body.encode() + b" " * padding, JSON


def http_pushes() -> list[Push]:
    """Returns one push for each protocol. Their lines are "number 0", "number 1" and so on."""
    return [("/ingest/lines", b"number 0\n", {}),
            ("/ingest/lines?ack=fast", b"number 1\n", {}),
            loki("number 2"),
            ("/v1/logs", grpc_test.batch(range(3, 4)), {"Content-Type": grpc_test.PROTOBUF}),
            ("/_bulk", b'{"create":{"_index":"shop"}}\n{"message":"number 4"}\n', JSON),
            ("/shop/_doc", b'{"message":"number 5"}', JSON),
            ("/gelf", b'{"version":"1.1","host":"web1","short_message":"number 6"}', JSON),
            firehose(b"number 7\n")]


def stored_numbers(node: oklog.Node) -> list[int]:
    """Also accepts a partial result."""
    return sorted(int(number) for number in re.findall(rb"number (\d+)", node.query("-from", "1h", "number").stdout))


def status_of(node: oklog.Node) -> tuple[int, str]:
    done = oklog.run("status", "-store", node.api)
    return done.returncode, " ".join(done.stdout.decode().split())


class OneNode(oklog.Case):
    def assert_refuses_pushes(self, node: oklog.Node, target: str = "/ingest/lines") -> None:
        self.assertEqual(post(node, target, b"line\n"), (503, "only 1 store is up, but the replication factor is 2; try again\n"))
        self.assertEqual(node.stop(), 0)

    def test_the_setting_works_as_a_flag_a_variable_and_a_key_in_the_file(self) -> None:
        self.assert_refuses_pushes(self.node(*REPLICATED).start())
        self.assert_refuses_pushes(self.node(env={"OKLOG_INGEST_MIN_ACK": "replicated"}).start())
        self.assert_refuses_pushes(self.node("-config", self.private_file("oklog.yaml", "ingest.min-ack: replicated\n")).start())
        done = oklog.run(*self.node("-ingest.min-ack", "all").command()[1:])
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"must be fast, durable or replicated", done.stderr)

    def test_by_default_only_a_push_that_asks_for_replicas_needs_them(self) -> None:
        node = self.node().start()
        self.assertEqual(post(node, "/ingest/lines", b"line\n"), (200, "1\n"))
        self.assert_refuses_pushes(node, "/ingest/lines?ack=replicated")

    def test_responses_and_later_parts_do_not_depend_on_a_released_body(self) -> None:
        node = self.node("-store.segment-replication-factor", "1").start()
        document = b'{"message":"paid"}'
        oklog.until(lambda: post(node, "/ingest/lines?ack=replicated", b"first\n")[0] == 200, "the store")
        self.assertEqual(post(node, "/shop/_doc?ack=replicated", document, JSON), post(node, "/shop/_doc", document, JSON))
        # These records exceed 64 MiB, so the node stores them in two parts.
        _, body, headers = firehose(*(gzip.compress(cloudwatch(f"number {n}") + b" " * (12 * MIB), 1) for n in range(6)))
        oklog.until(lambda: post(node, "/ingest/lines?ack=replicated", body, headers)[0] == 200, "the batch to be stored")
        self.assertEqual(stored_numbers(node), list(range(6)))


class Cluster(cluster.ClusterCase):
    def start(self, count: int) -> list[oklog.Node]:
        """The nodes have the default timing, and keep their addresses when they restart."""
        nodes: list[oklog.Node] = []
        for i in range(count):
            where = os.path.join(self.where, f"n{i}")
            os.mkdir(where)
            peers = ("-peer", nodes[0].addresses["cluster"]) if nodes else ()
            addresses = ("-api", oklog.free_address(), "-cluster", oklog.free_address())
            nodes.append(self.node(*REPLICATED, "-name", f"n{i}", *addresses, *peers, where=where).start())
        self.see(nodes, *["alive"] * count)
        self.formed(nodes)
        return nodes

    def test_every_protocol_is_refused_unwritten_until_enough_stores_are_up(self) -> None:
        first, second = self.start(2)
        self.assertEqual(second.stop(), 0)
        oklog.until(lambda: self.states(first).count("alive") == 1, "the second node to leave")
        pushes, call = http_pushes(), grpc_test.call(grpc_test.batch(range(8, 9)))
        channel = grpc_test.Channel(self, first.api)
        for push in pushes:
            status, text = post(first, *push)
            self.assertEqual(status, 503, push[0])
            self.assertIn("only 1 store is up", text)
        self.assertEqual(channel.one(call)["code"], "UNAVAILABLE")
        self.assertEqual(stored_numbers(first), [])
        oklog.until(lambda: "told senders to retry 9 pushes" in status_of(first)[1], "the status to report the pushes")
        self.assertRegex(status_of(first)[1], "^PROBLEM: .*! [^!]*told senders to retry")

        second.start()
        for push in pushes:
            oklog.until(lambda: post(first, *push)[0] < 300, push[0])
            self.assertTrue(first.queue_is_empty(), f"{push[0]} was acknowledged before it was replicated")
        oklog.until(lambda: channel.one(call)["code"] == "OK", "the gRPC call")
        self.assertTrue(first.queue_is_empty(), "the gRPC call was acknowledged before it was replicated")
        oklog.until(lambda: status_of(first)[0] == 0, "the problem to end")
        first.kill()
        self.assertEqual(stored_numbers(second), list(range(9)))

    def test_waiting_requests_do_not_use_the_memory_for_bodies(self) -> None:
        """A draining store is up but accepts no replicas, so every push waits. Only two of the bodies fit into memory."""
        first, second, _ = self.start(3)
        self.assertEqual(oklog.run("drain", "-store", first.api, "-no-wait", "n2").returncode, 0)
        self.assertEqual(second.stop(), 0)
        oklog.until(lambda: first.metric("oklog_store_short_of_stores") == 1, "a shortage of stores")
        # Field 15 is unknown to the node. The client repeats the message, so each call has 24 lines.
        call = grpc_test.call(grpc_test.batch(range(1)) + grpc_test.field(15, bytes(MIB)), repeat=24)
        channels = [grpc_test.Channel(self, first.api) for _ in range(3)]
        senders = [lambda n=n: post(first, *loki(f"line {n}", 24 * MIB))[1] for n in range(3)]
        senders += [lambda n=n: channels[n].one({**call, "repeat": 24 + n})["message"] for n in range(3)]
        with concurrent.futures.ThreadPoolExecutor(len(senders)) as pool:
            responses = []
            for send in senders:
                written = first.metric(WRITTEN)
                responses.append(pool.submit(send))
                oklog.until(lambda: first.metric(WRITTEN) > written or responses[-1].done(), "the lines to be written")
        for response in responses:
            self.assertIn("the stores did not replicate the lines in time", response.result())

    def keep_pushing(self, nodes: list[oklog.Node], first_number: int, acknowledged: list[int], stop: threading.Event) -> None:
        """Never retries, so a line can survive only if it was replicated."""
        for number in itertools.count(first_number):
            if stop.is_set():
                return
            try:
                if post(nodes[0], *loki(f"number {number}"))[0] == 204:
                    acknowledged.append(number)
            except (OSError, http.client.HTTPException):
                nodes = nodes[1:]

    def test_no_acknowledged_line_is_lost_with_a_nodes_disk(self) -> None:
        nodes = self.start(3)
        log = pathlib.Path(self.where, "app.log")
        log.touch()
        self.popen("forward", "-ack", "replicated", "-spool", self.where + "/spool", "-file", str(log), "tcp://" + nodes[0].fast,
                   stderr=subprocess.DEVNULL)
        lines = itertools.count()

        def write_until_more_are_acknowledged(count: int) -> None:
            goal = len(acknowledged) + count

            def write() -> bool:
                with log.open("a") as file:
                    file.writelines(f"number {next(lines)}\n" for _ in range(20))
                return len(acknowledged) >= goal
            oklog.until(write, "acknowledgements")

        acknowledged: list[int] = []
        stop = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            try:
                pushers = [pool.submit(self.keep_pushing, nodes, n * 10**6, acknowledged, stop) for n in range(1, 9)]
                write_until_more_are_acknowledged(24)
                nodes[0].kill()
                shutil.rmtree(nodes[0].where)
                write_until_more_are_acknowledged(24)
            finally:
                stop.set()
        for pusher in pushers:
            pusher.result()
        expected = {*acknowledged, *range(next(lines))}
        oklog.until(lambda: expected <= set(stored_numbers(nodes[1])), "every acknowledged line")
        self.assertEqual([n for n, times in collections.Counter(stored_numbers(nodes[2])).items() if times > 1], [])


if __name__ == "__main__":
    unittest.main()
