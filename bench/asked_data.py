"""The files that `asked` sends. They are made once, and kept in --data for the next run."""
# mypy: allow-untyped-calls
import argparse
import pathlib
import re
import subprocess
import zlib

import report

RARE_LINES = 12  # of the JSON have status 599


def data_file(args: argparse.Namespace, kind: str) -> pathlib.Path:
    """json, mixed or plain."""
    if kind == "plain":
        command = [args.build / "bench/make_lines", str(args.bytes), "vary", "0"]
    else:
        command = [args.build / "bench/make_structured", str(args.bytes), kind]
    # A file that another version of the generator made is not used.
    sample = subprocess.run([command[0], "100000", *command[2:]], stdout=subprocess.PIPE, check=True).stdout
    path = pathlib.Path(args.data, f"{kind}-{args.bytes}-{zlib.crc32(sample):08x}.log")
    if not path.exists():
        report.progress(f"making {path}")
        path.parent.mkdir(parents=True, exist_ok=True)
        unfinished = path.with_suffix(".tmp")
        with open(unfinished, "wb") as out:
            subprocess.run(command, stdout=out, check=True)
        unfinished.rename(path)
    return path


def trace_ids(path: pathlib.Path, count: int) -> list[str]:
    """From evenly spaced places in the JSON."""
    ids = []
    with open(path, "rb") as lines:
        for n in range(count):
            lines.seek(path.stat().st_size * (2 * n + 1) // (2 * count))
            ids.append(re.findall(rb'"trace_id":"([0-9a-f]{32})"', lines.read(1000))[0].decode())
    return ids
