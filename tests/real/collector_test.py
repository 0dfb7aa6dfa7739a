"""Tests the OpenTelemetry Collector over gRPC and HTTP, with the configuration from the manual."""
import json
import re
import shutil
import signal
import subprocess
import time
import unittest
import urllib.request
from typing import Any

import collector_server
import documented
import oklog
import sender_case

QUEUE_REQUESTS = 1000  # This is the default size of the queue. The file receiver puts up to 100 lines into a request.
OVERFLOW = 130_000
KEY = "A" * 43 + "=\n"  # A cluster with access control needs a key.


class Collector(sender_case.SenderCase):
    exporter: str
    quick_retries = True  # This only saves time.

    def setUp(self) -> None:
        super().setUp()
        self.file = self.folder / "app.log"
        self.file.touch()
        self.receiver, self.metrics = oklog.free_address(), oklog.free_address()

    def manual(self, name: str = "OpenTelemetry Collector", address: str = "") -> str:
        return documented.settings(name, address or self.address).replace("otlp_grpc", self.exporter)

    def start(self, *configurations: str | dict[str, Any]) -> subprocess.Popen[bytes]:
        """Merges the configurations in order, and adds receivers for `self.file` and `self.receiver`."""
        host, port = oklog.place(self.metrics)
        additions: dict[str, Any] = {
            "receivers": {"file_log": {"include": [str(self.file)], "start_at": "beginning"},
                          "otlp": {"protocols": {"http": {"endpoint": self.receiver}}}},
            "service": {
                "pipelines": {"logs": {"receivers": ["file_log", "otlp"]}},
                "telemetry": {"metrics": {"readers": [{"pull": {"exporter": {"prometheus": {"host": host, "port": port}}}}]},
                              "logs": {"sampling": {"enabled": False}, "disable_stacktrace": True}}}}
        if self.quick_retries:
            additions["exporters"] = {self.exporter: {"retry_on_failure": {"initial_interval": "500ms"}}}
        command = [str(collector_server.binary())]
        for i, configuration in enumerate((*configurations, additions)):
            path = self.folder / f"collector-{i}.yaml"
            path.write_text(configuration if isinstance(configuration, str) else json.dumps(configuration))
            command += ["--config", str(path)]
        with open(self.sender_log, "wb") as log:
            collector = subprocess.Popen(command, stdout=log, stderr=log, env=self.environment({}))
        self.addCleanup(self.end, collector)
        oklog.until(lambda: "Everything is ready" in self.sender_output() or collector.poll() is not None, "the Collector")
        self.assertIsNone(collector.poll(), self.sender_output())
        return collector

    def write(self, count: int, prefix: str = "", padding: int = 20) -> None:
        with open(self.file, "a") as file:
            file.writelines(f"{prefix}number {n} {'x' * padding}\n" for n in range(self.sent, self.sent + count))
        self.sent += count

    def post(self, kind: str, request: dict[str, Any]) -> None:
        urllib.request.urlopen(urllib.request.Request(
            f"http://{self.receiver}/v1/{kind}", json.dumps(request).encode(), {"Content-Type": "application/json"}),
            timeout=oklog.PATIENCE).close()

    def post_lines(self, count: int, padding: int = 20) -> None:
        bodies = [f"number {n} {'x' * padding}" for n in range(self.sent, self.sent + count)]
        self.sent += count
        records = [{"timeUnixNano": str(time.time_ns()), "body": {"stringValue": body}} for body in bodies]
        self.post("logs", {"resourceLogs": [{"scopeLogs": [{"logRecords": records}]}]})

    def metric(self, name: str) -> float:
        with urllib.request.urlopen(f"http://{self.metrics}/metrics", timeout=oklog.PATIENCE) as response:
            return sum(map(float, re.findall(rf"^otelcol_{name}\w*{{.*}} (\S+)$", response.read().decode(), re.M)))

    def wait_for_full_queue(self) -> None:
        oklog.until(lambda: self.metric("exporter_queue_size") >= QUEUE_REQUESTS, "a full queue", sender_case.PATIENCE)


class Shared:
    """Holds the tests for both protocols. unittest does not run nested classes."""

    class Scenarios(Collector):
        def test_no_lines_are_lost_if_the_node_is_killed_twice(self) -> None:
            self.start(self.manual())
            for _ in range(2):
                before = self.sent
                self.write(45_000)
                oklog.until(lambda: self.stored() > before, "the first of the new lines", sender_case.PATIENCE)
                self.n.kill()
                self.write(5000)
                self.wait_for_output("Will retry", self.sender_output().count("Will retry") + 1)
                self.n.start()
            self.assertEqual(self.sent, 100_000)
            self.assert_all_arrive_once("after two kills")

        def test_no_lines_are_lost_if_the_queue_fills_in_an_outage_or_under_a_rate_limit(self) -> None:
            self.start(self.manual())
            self.n.kill()
            self.write(OVERFLOW)
            self.wait_for_full_queue()
            self.n.start()
            self.assert_all_arrive_once("after an outage")
            self.throttle(8)
            self.write(OVERFLOW, padding=1)
            self.assert_all_arrive_once("under a rate limit")
            self.assert_throttled()

        def test_a_batch_above_the_size_limit_is_split(self) -> None:
            batch = {"processors": {"batch": {"timeout": "1h"}}, "service": {"pipelines": {"logs": {"processors": ["batch"]}}}}
            self.start(self.manual(), batch)
            self.write(8192, padding=9000)  # This is the processor's default batch size, and exceeds 64 MiB.
            self.assert_all_arrive_once("with long lines")

        def test_traces_metrics_and_a_wrong_token_are_refused_with_a_reason(self) -> None:
            relay = sender_case.Relay(self, self.address)
            pipeline = {"receivers": ["otlp"], "exporters": [self.exporter]}
            self.start(self.manual(address=relay.address), {"service": {"pipelines": {"traces": pipeline, "metrics": pipeline}}})
            span = {"name": "order", "traceId": "1" * 32, "spanId": "2" * 16}
            metric = {"name": "orders", "gauge": {"dataPoints": [{"asInt": "1"}]}}
            for rounds in range(1, 6):
                self.post("traces", {"resourceSpans": [{"scopeSpans": [{"spans": [span]}]}]})
                self.post("metrics", {"resourceMetrics": [{"scopeMetrics": [{"metrics": [metric]}]}]})
                self.write(10)
                self.wait_for_output("Dropping data.*only logs", 2 * rounds)
            self.assert_all_arrive_once("beside traces and metrics")
            self.assertLessEqual(relay.connections, 3, "each signal needs one connection")
            self.invalidate_token()
            self.write(10)
            self.wait_for_output(sender_case.WRONG_TOKEN)


class OverGrpc(Shared.Scenarios):
    exporter = "otlp_grpc"

    def test_the_same_outage_loses_lines_without_block_on_overflow(self) -> None:
        self.start(self.manual(), {"exporters": {self.exporter: {"sending_queue": {"block_on_overflow": False}}}})
        self.n.kill()
        self.write(OVERFLOW)
        oklog.until(lambda: self.metric("exporter_enqueue_failed_log_records"), "dropped lines", sender_case.PATIENCE)

    def test_a_queue_on_disk_survives_a_kill_of_the_collector(self) -> None:
        storage = self.manual("OpenTelemetry Collector storage").replace("/var/lib/otelcol", self.where)
        collector = self.start(self.manual(), storage)
        self.n.kill()
        for _ in range(10):
            self.post_lines(1000)
        self.wait_for_output("Will retry")
        self.end(collector)
        self.n.start()
        self.start(self.manual(), storage)
        self.assert_all_arrive_once("after a restart")

    def test_lines_with_timestamps_in_whole_seconds_stay_in_order(self) -> None:
        timestamp = {"parse_from": "attributes.at", "layout_type": "epoch", "layout": "s"}
        parser = {"type": "regex_parser", "regex": r"^(?P<at>\d+)", "timestamp": timestamp}
        self.start(self.manual(), {"receivers": {"file_log": {"operators": [parser]}}})
        self.write(50_000, prefix=f"{int(time.time())} ")
        self.assert_all_arrive_once("with equal timestamps")
        self.assertTrue(self.numbers() == list(range(self.sent)), "the lines are out of order")


class OverGrpcWithTls(Collector):
    exporter = "otlp_grpc"
    tls = True

    def test_lines_arrive_on_the_api_port(self) -> None:
        self.start(re.sub("tls: .*", f"tls: {{ca_file: {self.where}/tls/ca.crt}}", self.manual()).replace("http://", "https://"))
        self.write(10_000)
        self.assert_all_arrive_once("with TLS")


class OverHttp(Shared.Scenarios):
    exporter = "otlp_http"

    def test_repetitive_lines_can_be_compressed_with_zstd(self) -> None:
        self.start(self.manual(), {"exporters": {self.exporter: {"compression": "zstd"}}})
        self.post_lines(100, padding=100_000)
        self.assert_all_arrive_once("with a high compression ratio")


class ReplicatedOverGrpc(Collector):
    """Sends to the first of three nodes with -ingest.min-ack replicated. The timeouts, retries and queue are the defaults."""

    exporter = "otlp_grpc"
    quick_retries = False
    query_exit_codes = (0, 1, 3)  # Results are partial while a node is down.

    def setUp(self) -> None:
        super().setUp()
        self.assertEqual(self.n.stop(), 0)
        self.nodes = [self.n]
        shared = ["-ingest.min-ack", "replicated", "-cluster.keyring", self.private_file("keyring", KEY)]
        seed = oklog.free_address()
        self.n.flags += [*shared, "-cluster", seed]
        for name in ("second", "third"):
            (self.folder / name).mkdir()
            addresses = ["-api", oklog.free_address(), "-cluster", oklog.free_address(), "-peer", seed]
            self.nodes.append(self.node(*shared, "-access", str(self.access), *addresses, where=str(self.folder / name)))
        for node in self.nodes:
            node.start()
        oklog.until(lambda: self.status().startswith("OK: All 3 nodes"), "the cluster to form")
        exporter = {"endpoint": "http://" + self.address, "tls": {"insecure": True},
                    "headers": {"Authorization": "Bearer ${env:OKLOG_TOKEN}"}}
        self.start({"exporters": {self.exporter: exporter}, "service": {"pipelines": {"logs": {"exporters": [self.exporter]}}}})

    def status(self) -> str:
        return " ".join(oklog.run("status", "-store", self.n.api, env={"OKLOG_TOKEN": self.admin}).stdout.decode().split())

    def write_until_delivering(self) -> None:
        """Returns while most of the new lines are still waiting in the Collector or for their replicas."""
        before = self.sent
        self.write(5000)
        oklog.until(lambda: self.metric("exporter_sent_log_records") > before, "an acknowledgement", sender_case.PATIENCE)

    def assert_all_acknowledged_once(self, situation: str) -> None:
        oklog.until(lambda: self.metric("exporter_sent_log_records") >= self.sent, "all acknowledgements", sender_case.PATIENCE)
        self.assert_all_arrive_once(situation)

    def test_no_lines_are_lost_or_doubled_while_nodes_are_down(self) -> None:
        first, second, third = self.nodes
        self.write_until_delivering()
        third.process.send_signal(signal.SIGSTOP)  # Like a machine that has lost power, it does not refuse connections.
        self.assert_all_acknowledged_once("with one node down")

        third.kill()
        self.write_until_delivering()
        second.kill()
        self.wait_for_output("only 1 store is up")
        oklog.until(lambda: "told senders to retry" in self.status(), "the status to report the rejected pushes")
        second.start()
        third.start()
        self.assert_all_acknowledged_once("after two nodes were down")

        oklog.until(lambda: self.status().startswith("OK: All 3 nodes"), "the cluster to recover")
        self.write_until_delivering()
        first.kill()
        for directory in ("ingest", "store"):
            shutil.rmtree(self.folder / directory)
        first.flags += ["-peer", second.addresses["cluster"]]
        first.start()
        self.assert_all_acknowledged_once("after the receiving node lost its disk")


class ReplicatedOverHttp(ReplicatedOverGrpc):
    exporter = "otlp_http"


if __name__ == "__main__":
    unittest.main()
