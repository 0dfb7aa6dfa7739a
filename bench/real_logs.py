"""Reads the log files for the `real` benchmark, and turns them into requests for Loki's push API."""
import codecs
import collections
import dataclasses
import itertools
import json
import math
import pathlib
import re
import shutil
import subprocess
import time
from collections.abc import Iterator

from pods_questions import HOUR
from pushed import BODY_BYTES

HOUR_US = HOUR * 1_000_000
BYTES_PER_HOUR = 10_000_000  # By default, plain files are spread over time at this rate.
LONGEST_LINE = 200_000  # In characters. A longer line could exceed -ingest.max-line, so oklog would split it.
DECOMPRESSORS = {b"\x28\xb5\x2f\xfd": ["zstd", "--long=31"], b"\x1f\x8b": ["gzip"], b"\xfd7zXZ\x00": ["xz"], b"BZh": ["bzip2"]}
ROW = re.compile(r'(\d+)\t(\w+=[^\t,]*(?:,\w+=[^\t,]*)*)\t(?=")')  # This matches the first two fields of a recording's row.


@dataclasses.dataclass
class Logs:
    """Holds a data set in the order of its timestamps. The three lists have one entry for each line."""
    name: str
    times: list[int]  # These are Unix times in microseconds.
    labels: list[str]  # Each entry has the form `name=value,name=value`.
    lines: list[str]

    def span(self) -> tuple[int, int]:
        """Returns the whole hours that contain the lines, as Unix times in seconds."""
        return self.times[0] // HOUR_US * HOUR, (self.times[-1] // HOUR_US + 1) * HOUR

    def size(self) -> int:
        return sum(len(line.encode(errors="replace")) + 1 for line in self.lines)

    def head(self, size: float) -> "Logs":
        """Returns the fewest first lines that have at least `size` characters, or all lines if there are too few."""
        ends = itertools.accumulate(len(line) + 1 for line in self.lines)
        count = next((number for number, end in enumerate(ends, 1) if end >= size), len(self.lines))
        return Logs(self.name, self.times[:count], self.labels[:count], self.lines[:count])

    def at_rate(self, rate: float) -> "Logs":
        """Returns the lines with the timestamps of a program that began to write `rate` characters per second at the start
        of the previous hour."""
        begin = (int(time.time()) // HOUR - 1) * HOUR_US
        starts = itertools.accumulate((len(line) + 1 for line in self.lines[:-1]), initial=0)
        return dataclasses.replace(self, times=[begin + round(start / rate * 1e6) for start in starts])

    def bodies(self, body_size: float = BODY_BYTES) -> Iterator[bytes]:
        streams: dict[str, list[tuple[str, str]]] = collections.defaultdict(list)
        size = 0
        for remaining, us, labels, line in zip(reversed(range(len(self.lines))), self.times, self.labels, self.lines):
            streams[labels].append((f"{us}000", line))
            size += len(line) + 1
            if size >= body_size or not remaining:
                yield json.dumps({"streams": [{"stream": dict(label.split("=", 1) for label in key.split(",")), "values": values}
                                              for key, values in streams.items()]}, check_circular=False).encode()
                streams.clear()
                size = 0

    def zstd_size(self, scratch: pathlib.Path) -> int:
        """Returns the size of the text after `zstd -3`. The lines are grouped by their first label, as they would be in one
        log file for each service."""
        services: dict[str, list[str]] = collections.defaultdict(list)
        for labels, line in zip(self.labels, self.lines):
            services[labels.partition(",")[0]].append(line)
        with scratch.open("wb") as out, subprocess.Popen(["zstd", "-3", "-c"], stdin=subprocess.PIPE, stdout=out) as zstd:
            assert zstd.stdin
            for _, lines in sorted(services.items()):
                for at in range(0, len(lines), 2000):
                    zstd.stdin.write("\n".join([*lines[at:at + 2000], ""]).encode(errors="replace"))
        if zstd.returncode:
            raise SystemExit(f"zstd could not compress the lines into {scratch}.")
        return scratch.stat().st_size


def chunks_of(path: pathlib.Path) -> Iterator[bytes]:
    """Yields the file's contents, which are decompressed if necessary."""
    with path.open("rb") as file:
        start = file.read(BODY_BYTES)
        command = next((words for magic, words in DECOMPRESSORS.items() if start.startswith(magic)), None)
        if command is None:
            yield start
            yield from iter(lambda: file.read(BODY_BYTES), b"")
            return
    if not shutil.which(command[0]):
        raise SystemExit(f"Cannot decompress {path}, because {command[0]} is not installed.")
    with path.open("rb") as file, subprocess.Popen([*command, "-dc"], stdin=file, stdout=subprocess.PIPE) as program:
        while program.stdout and (chunk := program.stdout.read(BODY_BYTES)):
            yield chunk
    if program.returncode:
        raise SystemExit(f"Cannot decompress {path}, because {command[0]} failed. The file may be damaged.")


def lines_of(path: pathlib.Path) -> Iterator[str]:
    """Yields the file's lines without their line endings. Invalid bytes become U+FFFD, because JSON cannot carry them."""
    decoder, rest = None, ""
    for chunk in chunks_of(path):
        if decoder is None:
            is_wide = chunk.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE))
            decoder = codecs.getincrementaldecoder("utf-16" if is_wide else "utf-8-sig")(errors="replace")
        *lines, rest = (rest + decoder.decode(chunk)).split("\n")
        for line in lines:
            yield line.removesuffix("\r")
    if decoder and (rest := rest + decoder.decode(b"", final=True)):
        yield rest.removesuffix("\r")


def is_recording(path: pathlib.Path) -> bool:
    """Returns true if the file begins with a row that has a timestamp, labels and a JSON string."""
    if not path.is_file():
        raise SystemExit(f"Cannot read {path}, because it does not exist or is not a regular file.")
    try:
        return bool(ROW.match(next(lines_of(path), "")))
    except OSError as error:
        raise SystemExit(f"Cannot read {path}: {error.strerror}.") from None


def name_of(path: pathlib.Path) -> str:
    """Returns `app` for files such as app.log and app.log.2.gz."""
    return re.sub(r"[^\w-]", "_", path.name.lstrip(".").partition(".")[0]) or "logs"


class Reader:
    """Reads data sets, and counts the lines that it has to change or skip."""

    def __init__(self) -> None:
        self.changes: collections.Counter[str] = collections.Counter()

    def clean(self, line: str) -> str:
        """Returns the text to send, or an empty string if the line must be skipped."""
        if not line or line.isspace():
            self.changes["Blank lines that were skipped"] += 1
            return ""
        if "\ufffd" in line:
            self.changes["Lines in which invalid bytes are replaced with U+FFFD"] += 1
        if len(line) > LONGEST_LINE:
            self.changes[f"Lines that were truncated to {LONGEST_LINE:,} characters"] += 1
        return line[:LONGEST_LINE]

    def recording(self, path: pathlib.Path) -> Logs:
        logs, decoder = Logs(name_of(path), [], [], []), json.JSONDecoder()
        shared: dict[str, str] = {}  # Lines with the same labels share one string, which saves memory.
        for number, row in enumerate(lines_of(path), 1):
            if not row:
                continue
            fields = ROW.match(row)
            try:
                line, end = decoder.raw_decode(row, fields.end()) if fields else ("", -1)
            except json.JSONDecodeError:
                end = -1
            if not fields or end != len(row):
                raise SystemExit(f"Cannot read line {number} of {path}. Like the first line, it must contain a number of "
                                 "microseconds, labels and a JSON string, separated by tabs.")
            if line := self.clean(line):
                logs.times.append(int(fields[1]))
                logs.labels.append(shared.setdefault(fields[2], fields[2]))
                logs.lines.append(line)
        return in_the_past(logs)

    def plain(self, paths: list[pathlib.Path], hours: int | None) -> Logs:
        """Combines the files into one data set, in which each service's lines are spread evenly over the same hours."""
        services: dict[str, list[str]] = collections.defaultdict(list)
        for path in paths:
            services[name_of(path)] += filter(None, map(self.clean, lines_of(path)))
        hours = hours or math.ceil(sum(sum(map(len, lines)) for lines in services.values()) / BYTES_PER_HOUR)
        logs = Logs(name_of(paths[0]) if len(services) == 1 else f"{len(paths)} files", [], [], [])
        for service, lines in services.items():
            logs.times += (i * hours * HOUR_US // len(lines) for i in range(len(lines)))
            logs.labels += [f"service_name={service}"] * len(lines)
            logs.lines += lines
        return in_the_past(logs)


def in_the_past(logs: Logs) -> Logs:
    """Sorts the lines, and shifts them by whole hours so that they end before the current hour. A store finishes merging
    a partition only after its hour has ended."""
    if not logs.lines:
        raise SystemExit(f"There is nothing to measure in {logs.name}, because it has no lines.")
    order = sorted(range(len(logs.times)), key=logs.times.__getitem__)
    shift = (int(time.time()) // HOUR - 2 - logs.times[order[-1]] // HOUR_US) * HOUR_US
    return Logs(logs.name, [logs.times[i] + shift for i in order], [logs.labels[i] for i in order],
                [logs.lines[i] for i in order])
