"""Implements the `live` part of the `real` benchmark. Lines that arrive slowly are stored in many small files, so they are
merged more often than lines that are loaded in bulk."""
# mypy: allow-untyped-calls
import concurrent.futures
import contextlib
import http.client
import time

import report
from node_under_test import Node
from pods_sides import REPORT_EVERY, Side
from real_logs import Logs
from real_trial import OLDER, PEER, Oklog, Session, Trial, VictoriaLogs, disk_bytes, publish, shown

DEFAULT_RATE = 1.0  # In MB per second.
SECONDS, REQUESTS_PER_SECOND = 140, 4
WARM_UP, IDLE_SECONDS = 10, 25  # The first excludes the cost of starting, and the second measures the cost of being idle.
TOLERATED_DELAY = 5
ONE, THREE = "one node", "three nodes"


class Feed:
    """Holds one data set's requests, and the servers that receive them."""

    def __init__(self, session: Session, logs: Logs, rate: float):
        args, stack = session.args, session.stack
        # The timestamps are in the previous hour, so that its last merge follows two minutes after the last request.
        self.logs = logs.head(SECONDS * rate).at_rate(rate)
        self.bodies = list(self.logs.bodies(rate / REQUESTS_PER_SECOND))
        self.sides: dict[str, Side] = {ONE: Oklog(stack, args.oklog, self.logs), THREE: Oklog(stack, args.oklog, self.logs, 3)}
        if args.before:
            self.sides[OLDER] = Oklog(stack, args.before, self.logs)
        if args.victoria_logs:
            self.sides[PEER] = VictoriaLogs(stack, args.victoria_logs, self.logs)

    def ratios(self) -> list[tuple[str, str]]:
        pairs = [(ONE, OLDER), (ONE, PEER), (THREE, PEER if PEER in self.sides else ONE)]
        return [(top, bottom) for top, bottom in pairs if bottom in self.sides]


def send(session: Session, feeds: list[Feed]) -> None:
    """Sends each request when it is due, to all servers at once. The nodes of a cluster take turns."""
    requests, begun = max(len(feed.bodies) for feed in feeds), time.monotonic()
    with contextlib.ExitStack() as stack, concurrent.futures.ThreadPoolExecutor() as pool:
        def connect(node: Node) -> http.client.HTTPConnection:
            return stack.enter_context(contextlib.closing(http.client.HTTPConnection(node.at["api"], timeout=600)))

        links = [(feed.bodies, side, list(map(connect, side.nodes))) for feed in feeds for side in feed.sides.values()]
        for number in range(requests):
            state = f"sending live, {number // REQUESTS_PER_SECOND} of {requests / REQUESTS_PER_SECOND:.0f} s"
            (report.progress if number % (REPORT_EVERY * REQUESTS_PER_SECOND) else session.say)(state)
            time.sleep(max(0.0, begun + number / REQUESTS_PER_SECOND - time.monotonic()))
            for push in [pool.submit(side.post_on, connections[number % len(connections)], bodies[number])
                         for bodies, side, connections in links if number < len(bodies)]:
                push.result()
    if (delay := time.monotonic() - begun - requests / REQUESTS_PER_SECOND) > TOLERATED_DELAY:
        report.disagree(f"The servers could not keep up with the live rate, so sending took {delay:.0f} s longer than planned.")


class Live:
    def __init__(self, session: Session, data_sets: list[Logs]):
        self.session, self.rate = session, session.args.live or DEFAULT_RATE
        session.say("starting the servers for live ingestion")
        feeds = [Feed(session, logs, self.rate * 1e6) for logs in data_sets]
        self.sides = [side for feed in feeds for side in feed.sides.values()]
        self.gigabytes = {side: feed.logs.size() / 1e9 for feed in feeds for side in feed.sides.values()}
        time.sleep(0 if session.args.quick else WARM_UP)
        self.begun, self.cpu_at_start = time.monotonic(), self.cpu()
        send(session, feeds)
        self.trials = [Trial(session, feed.logs, feed.sides, feed.ratios()) for feed in feeds]

    def cpu(self) -> dict[Side, float]:
        return {side: side.cpu() for side in self.sides}

    def finish(self) -> list[str]:
        for trial in self.trials:
            trial.wait_for_compaction()
        seconds, cpu_at_end = time.monotonic() - self.begun, self.cpu()
        idle = dict.fromkeys(self.sides, 0.0)
        if not self.session.args.quick:
            self.session.say(f"measuring the idle servers for {IDLE_SECONDS} s")
            time.sleep(IDLE_SECONDS)
            idle = {side: (cpu - cpu_at_end[side]) / IDLE_SECONDS for side, cpu in self.cpu().items()}
        for trial in self.trials:
            trial.measure("Live ingestion and merges, without idle time (CPU seconds per GB)",
                          lambda side: (cpu_at_end[side] - self.cpu_at_start[side] - idle[side] * seconds) / self.gigabytes[side])
            trial.measure("CPU usage while idle (% of one core)", lambda side: 100 * idle[side])
            trial.measure("Peak memory of one node (MB)", lambda side: side.peak_memory() / 1e6)
            trial.check_lines()
            trial.on_all(Node.stop)  # The files must not change while they are measured.
            trial.measure("Disk space for one replica (MB)", lambda side: disk_bytes(side) / 1e6)
        return [publish(f"Live ingestion at {shown(self.rate)} MB per second:", [trial.figures for trial in self.trials])]
