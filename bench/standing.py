"""Measures the cost of continuous queries on a node that ingests 100 MB/s, and how fast a client can read stored
records."""
# mypy: allow-untyped-calls
import argparse
import contextlib
import http.client
import socket
import statistics
import struct
import subprocess
import threading
import time
import urllib.parse
from collections.abc import Iterator

import report
from lines_file import LinesFile
from node_under_test import Node

RATE = 100_000_000  # Bytes of text per second.
SECONDS = 10
PIECE = 1_000_000
BLOCK, END = 2, 4  # These frame types are defined in api/part_frames.h.

Options = argparse.Namespace

# None of these queries matches any line.
QUESTIONS: dict[str, list[dict[str, str]]] = {
    "nobody asks": [],
    "1 literal": [{"q": "no line holds this 0"}],
    "100 literals": [{"q": f"no line holds this {n}"} for n in range(100)],
    "1 regex without a literal": [{"q": r"[~^]{3}\d[~^]{3}", "regex": "1"}],
}
AIMS = {"1 literal": "<= 0.1", "100 literals": "<= 0.5", "1 regex without a literal": "<= 0.16"}


def run(args: Options, file: LinesFile) -> None:
    report.say(f"standing queries that find nothing, beside {RATE / 1e6:.0f} MB/s of input")
    costs: dict[str, list[float]] = {name: [] for name in QUESTIONS}
    for _ in range(min(args.runs, 3)):
        for name, questions in QUESTIONS.items():  # Alternate the cases, so that background load affects all equally.
            report.progress(name)
            costs[name].append(cores(args, file, questions))
    alone = statistics.median(costs["nobody asks"])
    report.figure("standing, nobody asks: the node", alone, "cores")
    for name, aim in AIMS.items():
        with_them = statistics.median(costs[name])
        report.figure(f"standing, {name}", with_them - alone, "cores more", f"{with_them / alone:.2f}x; aim {aim}")
    read_all(args, file)


def cores(args: Options, file: LinesFile, questions: list[dict[str, str]]) -> float:
    """Returns the node's CPU seconds per second of input, measured until all lines are stored."""
    with Node(args.oklog) as node, contextlib.ExitStack() as following:
        for question in questions:
            following.enter_context(Follower(node, question))
        time.sleep(1)
        before = node.cpu_clock()
        sent = send(node, file)
        node.settle()
        cpu = float(node.cpu_clock() - before)
    return cpu / (sent / RATE)


def send(node: Node, file: LinesFile) -> int:
    """Sends the file's text at a steady rate, and returns the number of bytes sent."""
    sent, begun = 0, time.monotonic()
    with open(file.path, "rb") as text, socket.create_connection(node.address("fast")) as s:
        for _ in range(RATE * SECONDS // PIECE):
            piece = text.read(PIECE)
            if not piece:
                text.seek(0)
                continue
            s.sendall(piece)
            sent += len(piece)
            time.sleep(max(0.0, begun + sent / RATE - time.monotonic()))
        s.shutdown(socket.SHUT_WR)
        s.recv(1)
    return sent


class Follower:
    """Follows one query until the benchmark closes the connection. The query matches no lines."""

    def __init__(self, node: Node, question: dict[str, str]):
        self.connection = http.client.HTTPConnection(*node.address("api"))
        self.connection.request("GET", "/store/records/follow?" + urllib.parse.urlencode(question))
        self.answer = self.connection.getresponse()
        self.blocks = 0
        self.thread = threading.Thread(target=self.read)

    def read(self) -> None:
        with contextlib.suppress(OSError, http.client.HTTPException, ValueError, AttributeError):
            self.blocks = sum(kind == BLOCK for kind, _ in frames(self.answer))

    def __enter__(self) -> "Follower":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        if self.connection.sock:
            self.connection.sock.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        report.check(self.blocks == 0, "standing: a question that no line answers finds some")


def frames(answer: http.client.HTTPResponse) -> Iterator[tuple[int, bytes]]:
    while head := answer.read(5):
        kind, size = struct.unpack("<BI", head)
        yield kind, answer.read(size)
        if kind == END:
            return


def read_all(args: Options, file: LinesFile) -> None:
    """Reads all records once without and once with decompression. Concatenated blocks form an ordinary zstd
    stream."""
    with Node(args.oklog) as node:
        node.forward(file.path)
        node.rest()
        for name, command in (("taken", None), ("unpacked by zstd", ["zstd", "-dcq"])):
            walls, cpu = [], node.cpu_clock()
            for _ in range(args.runs):
                begun = time.monotonic()
                lines, text = read_records(node, command)
                walls.append(time.monotonic() - begun)
                report.check((lines, text) == (file.lines, file.bytes),
                             f"standing, all records {name}: {lines} lines, {text} bytes")
            rate = file.bytes / statistics.median(walls) / 1e6
            report.figure(f"standing, all records {name}", rate, "MB/s",
                          f"{(node.cpu_clock() - cpu) / args.runs:.2f} CPU s of the node; aim >= 250")


def read_records(node: Node, unpack: list[str] | None) -> tuple[int, int]:
    """Returns the number of records and the size of their text, according to the block headers."""
    connection = http.client.HTTPConnection(*node.address("api"))
    connection.request("GET", "/store/records?from=24h")
    blocks = (body for kind, body in frames(connection.getresponse()) if kind == BLOCK)
    with contextlib.ExitStack() as ending:
        out = None
        if unpack:
            unpacking = ending.enter_context(subprocess.Popen(unpack, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL))
            out = unpacking.stdin
        lines = text = 0
        for block in blocks:
            records, raw_bytes = struct.unpack_from("<II", block, 40)  # See "The block" in docs/dev/format.md.
            lines, text = lines + records, text + raw_bytes
            if out:
                out.write(block)
        if out:
            out.close()
    connection.close()
    return lines, text
