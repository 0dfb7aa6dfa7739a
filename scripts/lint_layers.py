#!/usr/bin/env python3
"""The layers, enforced: no file includes upwards. docs/architecture.md draws the table."""
import pathlib
import re
import sys

TOP = pathlib.Path(__file__).resolve().parent.parent

# module: what it may include, by module or by single header
MAY = {
    "base": set(),
    "record": {"base"},
    "query": {"base", "record"},
    "logql": {"base", "record", "query"},
    "erasure": {"base", "record", "query"},
    "env": {"base"},
    "columns": {"base"},
    "segment": {"base", "record", "columns", "env/fs.h", "env/clock.h", "env/guarded.h"},
    "ingest": {"base", "record", "segment", "env/fs.h", "env/clock.h"},
    "store": {"base", "record", "columns", "segment", "query", "erasure", "env/fs.h", "env/clock.h"},
    "session": {"base", "record", "segment"},
    "forward": {"base", "record", "segment", "env/fs.h", "env/clock.h"},
    "input": {"base", "record", "env", "query", "grep", "http", "intake/event_time.h", "intake/logfmt.h",
              "intake/sender_clock.h", "intake/unpack.h"},
    "grep": {"base", "record", "query", "columns", "env/fs.h"},
    "intake": {"base", "record", "query", "grep"},
    "cluster": {"base"},
    "access": {"base", "record"},
    "document": {"base"},
    "fleet": {"base", "record", "document", "query/terminal.h"},
    "standing": {"base", "record", "query", "document"},
    "http": {"base", "env", "access"},
    "bucket": {"base", "record", "query", "env", "columns", "segment", "store", "erasure", "grep", "http",
               "access/digest.h"},
    "output": {"base", "record", "query", "env", "http", "input/kafka_library.h", "input/kafka_settings.h"},
    "mcp": {"base", "query", "env", "http"},
    "api": {"base", "record", "query", "env", "segment", "ingest", "store", "cluster", "access", "http", "intake",
            "document", "fleet", "standing", "logql", "mcp", "bucket", "erasure", "ui"},
    "node": {"base", "record", "query", "env", "segment", "ingest", "store", "forward", "session",
             "input", "intake", "cluster", "access", "document", "fleet", "standing", "http", "output", "api", "logql",
             "bucket", "erasure"},
    "sim": {"base", "env", "cluster", "http"},
    "history": {"base", "record", "query", "env", "segment", "store", "cluster", "access", "http", "api", "session",
                "input", "document", "fleet", "standing", "bucket", "erasure", "node", "sim"},
}
# The same within a module that has rooms; what stands beside the rooms may include them all.
ROOMS = {
    "node": {
        "cluster": set(),
        "disk": set(),
        "access": {"cluster"},
        "erased": {"cluster"},
        "ingest": {"access", "cluster", "disk", "erased"},
        "intake": {"access", "cluster", "disk", "ingest"},
        "store": {"cluster", "disk", "erased"},
        "upkeep": {"cluster", "disk", "store", "erased"},
        "bucket": {"cluster", "disk", "store", "erased"},
        "coverage": {"cluster", "ingest", "store"},
        "query": {"cluster", "ingest", "store", "coverage", "bucket", "erased"},
        "loki": {"cluster", "ingest", "store", "coverage", "query"},
        "forward": {"access", "cluster"},
        "documents": {"access", "cluster"},
        "keep": {"access", "cluster", "disk", "documents", "ingest", "store"},
        "fleet": {"access", "cluster", "documents"},
        "standing": {"access", "cluster", "documents", "forward", "erased"},
        "erasing": {"access", "cluster", "disk", "documents", "erased", "ingest", "store", "coverage", "query"},
        "files": {"cluster"},
        "lists": {"cluster", "documents", "files"},
        "cases": {"access", "cluster", "coverage", "disk", "documents", "erased", "files", "query", "store"},
        "input": set(),
    },
}
# Who may include a third party's heavy headers.
ONLY = {
    r"<spdlog/": lambda f: f == "src/env/stderr_log.cc",
    r"<prometheus/": lambda f: f == "src/base/metrics.cc",
    r"<CLI/": lambda f: f.startswith("cmd/"),
    r"<boost/beast": lambda f: f.startswith("src/http/"),
    r"<boost/asio": lambda f: f.startswith(("include/oklog/env/", "src/env/", "src/testing/sim/", "src/testing/sim/")),
    r"<re2/": lambda f: f.startswith(("src/query/", "src/features/loki/logql/")),
    r"<zstd": lambda f: f.startswith(("src/columns/", "src/segment/", "src/grep/", "src/output/", "src/features/bucket/")),
    r"<openssl/": lambda f: f.startswith(("src/cluster/", "src/access/", "src/env/tls", "src/testing/sim/", "src/features/bucket/",
                                          "src/http/websocket.cc")),
    r"<librdkafka/": lambda f: f.startswith(("src/input/kafka_", "include/oklog/input/kafka_", "src/output/kafka")),
    r"<amqp": lambda f: f.startswith("src/input/amqp"),
    r"<systemd/": lambda f: f.startswith("src/input/journal"),
    r"<(protozero/|snappy|lz4frame)": lambda f: f.startswith("src/intake/"),
    r"<expat": lambda f: f.startswith("src/features/bucket/"),
    r"<zlib": lambda f: f.startswith(("src/grep/", "src/output/")),
}
OURS = re.compile(r'^\s*#include "(?:oklog/)?([a-z]+)/([a-z0-9_]+\.h)"', re.M)
ROOM = re.compile(r'^\s*#include "([a-z]+)/([a-z]+)/[a-z_]+\.h"', re.M)
THEIRS = re.compile(r"^\s*#include (<[^>]+>)", re.M)


def module_of(path: str):
    for prefix in ("include/oklog/", "src/"):
        if path.startswith(prefix):
            return path[len(prefix):].split("/")[0]
    return None


def between_rooms(path: str, text: str):
    parts = path.split("/")
    here = parts[2] if len(parts) > 3 else None
    for target, room in ROOM.findall(text):
        if target not in ROOMS:
            continue
        if target != parts[1]:
            yield f"{path}: {target}/{room} is private to {target}"
        elif here not in (None, room) and room not in ROOMS[target][here]:
            yield f"{path}: {target}/{here} may not include {target}/{room}"


def complaints(path: str, text: str):
    module = module_of(path)
    if module in MAY:
        for target, header in OURS.findall(text):
            if target == module or target in MAY[module] or f"{target}/{header}" in MAY[module]:
                continue
            yield f"{path}: {module} may not include {target}/{header}"
    for header in THEIRS.findall(text):
        for pattern, allowed in ONLY.items():
            if re.match(pattern, header) and not allowed(path):
                yield f"{path}: {header} does not belong here"


def needlessly_public(texts: dict[str, str]):
    """Headers in include/ that no other module needs, neither directly nor through another header."""
    needed = {header for path, text in texts.items() for module, name in OURS.findall(text)
              for header in [f"include/oklog/{module}/{name}"]
              if module != module_of(path) or path.startswith("include/")}
    for path in texts:
        if path.startswith("include/") and path not in needed:
            yield f"{path}: only {module_of(path)} uses it: move it to src/{module_of(path)}"


def main():
    found = []
    files = [p for d in ("include", "src", "cmd") for p in (TOP / d).rglob("*") if p.suffix in (".h", ".cc")]
    for file in sorted(files):
        path = str(file.relative_to(TOP))
        found += complaints(path, file.read_text())
        if path.startswith("src/"):
            found += between_rooms(path, file.read_text())
    found += needlessly_public({str(file.relative_to(TOP)): file.read_text() for file in files})
    assert list(needlessly_public({"include/oklog/a/x.h": "", "src/a/x.cc": '#include "oklog/a/x.h"'}))
    assert not list(needlessly_public({"include/oklog/a/x.h": "", "src/b/x.cc": '#include "oklog/a/x.h"'}))
    # The check checks itself: an upward include must be seen.
    assert list(complaints("src/base/x.cc", '#include "oklog/node/roles.h"\n'))
    assert list(complaints("src/segment/x.cc", '#include "oklog/env/net.h"\n'))
    gather = '#include "node/query/local_data.h"\n'
    assert list(between_rooms("src/node/store/x.cc", gather))
    assert not list(between_rooms("src/node/x.cc", gather))
    assert list(between_rooms("src/testing/history/x.cc", gather))
    assert list(complaints("src/store/x.cc", "#include <spdlog/spdlog.h>\n"))
    print("\n".join(found) or f"{len(files)} files, all arrows point down")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
