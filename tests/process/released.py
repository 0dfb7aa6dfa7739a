"""Generates a small data directory with a released version, together with the query result that all later versions
must return for it.

    OKLOG_BIN=/path/to/released/oklog released.py NAME       writes tests/data/released/NAME

Each version that stores something new gets its own directory, and existing directories are never regenerated. Every
directory contains a node's data. Newer ones also contain the node's documents, an agent's spool and log files, and
the files that outputs wrote."""
import datetime
import gzip
import json
import os
import pathlib
import re
import struct
import shutil
import subprocess
import sys
import tempfile
import urllib.request

import oklog

RELEASED = pathlib.Path(__file__).resolve().parent.parent / "data" / "released"
ANSWER = "answer.json"    # The file may be compressed, in which case its name ends in .gz.
KEEP = ("-store.segment-retain", "876000h")  # The saved lines must not expire as they get older.
EVERYTHING = ("-from", "2000-01-01T00:00:00Z", "-o", "json")

HERE = "/proc/self/cwd"  # Saved paths begin with this, so that they still work after the directory is copied.
AGENT = "agent"          # The agent's spool directory.
LOGS = "logs"
# The agent reads FLEET_LOG because of a fleet input, and OWN_LOG because of its own flags.
FLEET_LOG, OWN_LOG = LOGS + "/fleet.log", LOGS + "/own.log"
# These paths contain a wildcard because the agent would otherwise save the resolved path, which is wrong once the
# directory has been copied.
FLEET_PATTERN, OWN_PATTERN = f"{HERE}/{LOGS}/fl*.log", f"{HERE}/{LOGS}/ow*.log"
COPIES = "copies"                                        # Outputs write their files to this directory.
STANDING_COPY, TYPED_COPY = COPIES + "/standing.log", COPIES + "/typed.log"
TYPED_STATE = "transfer"                                 # The state directory of `oklog transfer`.
PARTS = ("ingest", "store", AGENT, LOGS, COPIES, TYPED_STATE)


class Node(oklog.Node):
    """A node that runs in its own working directory. It listens on an address that no other test uses, because nodes
    and agents save each other's addresses."""

    def command(self) -> "list[str]":
        return ["env", "-C", self.where, *(word.replace("127.0.0.1", "127.87.74.3") for word in super().command())]


class Agent:
    """An agent that reads OWN_LOG and its fleet inputs, and keeps its state in `where`."""

    def __init__(self, where: pathlib.Path, node: oklog.Node) -> None:
        self.addresses = where / "agent.json"
        self.addresses.unlink(missing_ok=True)
        with open(where / "agent.log", "ab") as log:
            self.process = subprocess.Popen(
                [oklog.BIN, "forward", "-fleet", node.api, "-agent.id", "web1", "-tags", "web", "-fleet.allow", "all",
                 "-spool", AGENT, "-file", OWN_PATTERN, "-start", "beginning", "-topic", "web",
                 "-api", "127.0.0.1:0", "-addr.file", self.addresses],
                cwd=where, stdin=subprocess.DEVNULL, stderr=log, env=oklog.environment())

    def waiting_records(self) -> int:
        address = re.search(r"127\.0\.0\.1:\d+", self.addresses.read_text(encoding="utf-8"))
        assert address
        with urllib.request.urlopen(f"http://{address[0]}/metrics", timeout=oklog.PATIENCE) as page:
            found = re.search(r"^oklog_forward_spool_records (\d+)$", page.read().decode(), re.M)
        return int(found[1]) if found else 0

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()


def knows(binary: str, command: str, flag: str) -> bool:
    """Returns true if `command` has `flag` in the given binary."""
    said = subprocess.run([binary, command, "-h", "-all"], capture_output=True, text=True, check=False).stdout
    return re.search(rf"^  {re.escape(flag)}\b(?![.-])", said, re.M) is not None


def is_older_than(command: str, flag: str) -> bool:
    """Returns true if OKLOG_RELEASED names a version that does not have the flag."""
    older = os.environ.get("OKLOG_RELEASED")
    return bool(older) and not knows(str(older), command, flag)


def settled_lines() -> bytes:
    """Returns ordinary lines and unusual ones, such as lines that are empty, contain binary data, have Windows line
    endings or are long enough to be split."""
    odd = [b"", b"tab\tand \x1b[31mred", b"caf\xe9 in latin-1", "café in UTF-8".encode(), b"a NUL \0 within", b"from Windows\r",
           b"long " + b"0123456789" * 300 + b" end"]
    fields = [b'{"status":%d,"path":"/tea"}' % (200 + i % 5) for i in range(100)]
    return b"".join(line + b"\n" for line in odd + [b"GET /tea/%d 200" % i for i in range(500)] + fields)


def numbered(name: str, first: int, end: int) -> "list[str]":
    return [f"{name} number {i}" for i in range(first, end)]


def append(file: pathlib.Path, lines: "list[str]") -> None:
    with open(file, "a", encoding="ascii") as f:
        f.write("".join(line + "\n" for line in lines))


def answer_of(data: pathlib.Path) -> bytes:
    packed = data / (ANSWER + ".gz")
    return gzip.decompress(packed.read_bytes()) if packed.exists() else (data / ANSWER).read_bytes()


def do(where: pathlib.Path, node: oklog.Node, *words: str) -> str:
    """Runs `oklog WORDS...` in the directory `where`, and returns its stdout followed by its stderr."""
    env = oklog.environment({"OKLOG_STORE": node.api})
    done = subprocess.run([oklog.BIN, *words], cwd=where, env=env, capture_output=True, text=True,
                          timeout=oklog.PATIENCE, check=False)
    if done.returncode != 0:
        raise AssertionError(f"{words} ended with {done.returncode}: {done.stderr}")
    return done.stdout + done.stderr


def transfer_db(where: pathlib.Path, node: oklog.Node) -> str:
    """Transfers the new lines in the topic `db` to TYPED_COPY."""
    return do(where, node, "transfer", "-state", TYPED_STATE, "-name", "db", "-from", "2000-01-01", "-to", "now", "-topic", "db",
              f"file:{TYPED_COPY}")


def count(file: pathlib.Path) -> int:
    return len(file.read_bytes().splitlines()) if file.exists() else 0


def read(file: pathlib.Path) -> str:
    return file.read_text(encoding="utf-8") if file.exists() else ""


def has_values(segment: pathlib.Path) -> bool:
    """Returns true if a block of the segment stores line counts for each value of a field
    (docs/dev/format.md)."""
    data = segment.read_bytes()
    for block in re.finditer(rb"\x50\x2a\x4d\x18....OKBK", data, re.S):
        at, end = block.start() + 96, block.start() + 8 + struct.unpack_from("<I", data, block.start() + 4)[0]
        while at < end:
            kind, size = struct.unpack_from("<BI", data, at)
            if kind == 6:
                return True
            at += 5 + size
    return False


def make_values(where: pathlib.Path, node: oklog.Node) -> None:
    """Writes two segments for a past hour, and runs a query that counts their lines by status. The store saves these
    counts when it merges the segments a few minutes later."""
    begin = datetime.datetime.now(datetime.timezone.utc).replace(minute=0, second=0, microsecond=0) - datetime.timedelta(hours=2)
    for part in range(2):
        lines = [json.dumps({"ts": (begin + datetime.timedelta(minutes=part, milliseconds=i)).isoformat(), "status": 200 + i % 4,
                             "request": f"/tea/{'of a long name/' * 55}"}) for i in range(300)]
        urllib.request.urlopen(f"http://{node.api}/ingest/lines?time=line&topic=counted", "\n".join(lines).encode()).close()
        oklog.until(node.queue_is_empty, "the store to take what was pushed")
        do(where, node, "query", "-from", "4h", "-topic", "counted", "-top", "status")

    def merged() -> bool:
        return any(has_values(segment) for segment in (where / "store").glob("*.flushed"))

    if not node.metric("oklog_store_writes_columns"):  # A store that writes columns does not need to save counts.
        oklog.until(merged, "a merge that keeps what was counted", 300)


def make_cluster(where: pathlib.Path, node: oklog.Node) -> None:
    """Starts and stops a second node, so that the cluster gets an ID and the roster lists another node."""
    (where / "other").mkdir()
    other = Node(str(where / "other"), "ingest", ("-peer", node.addresses["cluster"])).start()
    try:
        oklog.until(lambda: '"id"' in read(where / "store/cluster.json"), "an id of the cluster")
        other.stop()
    finally:
        other.kill()


def send_coffee(node: oklog.Node, first: int, end: int) -> None:
    node.forward("".join(f"web {line}\n" for line in numbered("coffee", first, end)).encode())


def make_documents(where: pathlib.Path, node: oklog.Node) -> None:
    """Creates a firing alert, a fleet input, and a managed output that has written 100 lines but cannot write the
    next 50."""
    do(where, node, "alert", "add", "errors", "-q", "ERROR", "-over", "10s", "-more-than", "0")
    node.forward(b"web the ERROR of then\n")
    oklog.until(lambda: "errors  firing" in do(where, node, "alert", "list"), "the alert")
    told = f"name: app\ntags: [web]\ntopic: web\npath: {FLEET_PATTERN}\nstart: beginning\n"
    (where / "input.yaml").write_text(told, encoding="utf-8")
    do(where, node, "agents", "apply", "input.yaml", "-yes")
    do(where, node, "standing", "add", "copy", "-from", "1h", "-q", "coffee", f"file:{HERE}/{STANDING_COPY}")
    send_coffee(node, 0, 100)
    oklog.until(lambda: count(where / STANDING_COPY) == 100, "the transfer to begin")
    # Versions up to 0.4.0 print "records", and later versions print "lines".
    oklog.until(lambda: re.search("100 (records|lines)", do(where, node, "standing", "show", "copy")), "its count")
    (where / COPIES).rename(where / "aside")
    (where / COPIES).touch()
    send_coffee(node, 100, 150)
    oklog.until(lambda: "retrying" in do(where, node, "standing", "list"), "the transfer to be stuck")


def make_agent(where: pathlib.Path, node: oklog.Node) -> None:
    """Runs an agent that sends 200 lines of each file and spools 50 more after the node is killed. The last 50 lines
    are written after the agent has been killed too."""
    files = {name: where / name for name in (FLEET_LOG, OWN_LOG)}

    def write(first: int, end: int) -> None:
        for name, file in files.items():
            append(file, numbered(name, first, end))

    write(0, 200)
    agent = Agent(where, node)
    try:
        oklog.until(lambda: node.lines("-from", "1h", "-c", "log number") == b"400\n", "the agent's lines")
        oklog.until(lambda: agent.waiting_records() == 0, "their acknowledgement")
        (where / (ANSWER + ".gz")).write_bytes(gzip.compress(node.lines(*EVERYTHING), mtime=0))
        node.kill()
        write(200, 250)
        oklog.until(lambda: agent.waiting_records() == 100, "lines in the spool")
    finally:
        agent.kill()
    write(250, 300)


def make(where: pathlib.Path) -> None:
    """Creates the directory of a killed node. Most lines are in its store, but some are still in its ingester's
    queue."""
    flags = ("-ingest.topic-mode", "dynamic", "-ingest.max-line", "1024", *oklog.QUICK, *KEEP)
    node = Node(str(where), flags=flags).start()
    try:
        for topic in (b"web", b"db"):
            oklog.send(node.durable, b"".join(topic + b" " + line + b"\n" for line in settled_lines().splitlines()))
        oklog.until(node.queue_is_empty, "the store to take everything")
        make_values(where, node)
        make_cluster(where, node)
        node.stop()
        node.flags += ["-ingest.segment-flush-age", "1h"]
        node.start()
        for directory in (LOGS, COPIES):
            (where / directory).mkdir()
        transfer_db(where, node)
        make_documents(where, node)
        oklog.send(node.durable, b"web GET /late 200\ndb SELECT late\n")
        make_agent(where, node)
    finally:
        node.kill()
    (where / COPIES).unlink()
    (where / "aside").rename(where / COPIES)


def main(name: str) -> None:
    with tempfile.TemporaryDirectory() as scratch:
        made = pathlib.Path(scratch)
        make(made)
        for part in PARTS:
            shutil.copytree(made / part, RELEASED / name / part, ignore=shutil.ignore_patterns("LOCK"))
        shutil.copy(made / (ANSWER + ".gz"), RELEASED / name)
    total = sum(f.stat().st_size for f in (RELEASED / name).rglob("*") if f.is_file())
    print(f"{os.path.relpath(RELEASED / name)}: {total} bytes")


if __name__ == "__main__":
    main(sys.argv[1])
