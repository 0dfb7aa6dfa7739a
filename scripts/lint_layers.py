#!/usr/bin/env python3
"""The layers, enforced: no file includes upwards. docs/dev/architecture.md draws the table."""
import collections
import graphlib
import pathlib
import re
import sys

from lib.modules import module_of

TOP = pathlib.Path(__file__).resolve().parent.parent

# module: what it may include, by module or by single header
MAY = {
    "base": set(),
    "record": {"base"},
    "query": {"base", "record"},
    "erasure": {"base", "record", "query"},
    "env": {"base"},
    "loss": {"base", "env"},
    "columns": {"base"},
    "segment": {"base", "record", "columns", "env/fs.h", "env/clock.h", "env/guarded.h"},
    "ingest": {"base", "record", "segment", "env/fs.h", "env/clock.h"},
    "store": {"base", "record", "columns", "segment", "query", "erasure", "env/fs.h", "env/clock.h", "env/guarded.h",
              "env/work_queue.h"},
    "session": {"base", "record", "segment", "loss/entry.h"},
    "forward": {"base", "record", "segment", "env/fs.h", "env/clock.h"},
    "input": {"base", "record", "env", "loss", "query", "grep", "http", "intake/event_time.h", "intake/logfmt.h",
              "intake/sender_clock.h", "intake/time_of_day.h", "intake/unpack.h"},
    "decode": {"base"},
    "grep": {"base", "decode", "record", "query", "columns", "env/fs.h"},
    "intake": {"base", "record", "query", "decode", "grep"},
    "cluster": {"base"},
    "access": {"base", "record"},
    "document": {"base"},
    "http": {"base", "env", "access"},
    "output": {"base", "record", "query", "env", "loss", "http", "input/kafka_failure.h", "input/kafka_library.h",
               "input/kafka_settings.h"},
    "sender": {"base", "env", "loss", "forward", "session"},
    "api": {"base", "record", "query", "env", "segment", "ingest", "store", "cluster", "access", "http", "intake",
            "document", "erasure", "loss", "ui"},
    "node": {"base", "record", "query", "env", "segment", "ingest", "store", "session", "intake", "cluster", "access",
             "document", "http", "api", "erasure", "loss"},
    "testing/sim": {"base", "env", "cluster", "http"},
}
# Above the core, lowest first. Each may include the core and those before it; features also each other, but in no circle.
FLOORS = ["ports", "features", "agent", "server", "testing"]
# The same within a module that has rooms; what stands beside the rooms may include them all.
ROOMS = {
    "node": {
        "cluster": set(),
        "disk": set(),
        "access": {"cluster"},
        "erasures": {"cluster"},
        "ingest": {"access", "cluster", "disk", "erasures"},
        "intake": {"access", "cluster", "disk", "ingest"},
        "store": {"cluster", "disk", "erasures"},
        "upkeep": {"cluster", "disk", "store", "erasures"},
        "coverage": {"cluster", "ingest", "store"},
        "query": {"cluster", "ingest", "store", "coverage", "erasures"},
        "documents": {"access", "cluster"},
        "lists": {"cluster", "documents"},
    },
}
# Who may include a third party's heavy headers.
ONLY = {
    r"<spdlog/": lambda f: f in ("src/env/stderr_log.cc", "cmd/portable/spdlog.cc"),
    r"<prometheus/": lambda f: f == "src/base/metrics.cc",
    r"<CLI/": lambda f: f.startswith("cmd/"),
    r"<boost/beast": lambda f: f.startswith("src/http/"),
    r"<boost/asio": lambda f: f.startswith(("include/oklog/env/", "src/env/", "src/testing/sim/")),
    r"<re2/": lambda f: f.startswith(("src/query/", "src/features/loki/logql/")),
    r"<zstd": lambda f: f.startswith(("src/columns/", "src/segment/", "src/grep/", "src/output/", "src/features/bucket/")),
    r"<openssl/": lambda f: f.startswith(("src/cluster/", "src/access/", "src/env/tls", "src/testing/sim/", "src/features/bucket/",
                                          "src/features/signon/key_set.cc", "src/features/signon/cookie_cipher.cc",
                                          "src/http/websocket.cc", "cmd/portable/")),
    r"<librdkafka/": lambda f: f.startswith(("src/input/kafka/", "include/oklog/input/kafka_", "src/output/kafka")),
    r"<amqp": lambda f: f.startswith("src/input/amqp"),
    r"<systemd/": lambda f: f.startswith("src/input/journal"),
    r"<(protozero/|snappy|lz4frame)": lambda f: f.startswith("src/intake/"),
    r"<nghttp2/": lambda f: f == "src/http/http2_session.cc",
    r"<expat": lambda f: f.startswith("src/features/bucket/"),
    r"<zlib": lambda f: f.startswith(("src/decode/", "src/output/")),
}
OURS = re.compile(r'^\s*#include "(?:oklog/)?((?:features/|testing/)?[^/"]+)/([^"]+)"', re.M)
ROOM = re.compile(r'^\s*#include "([a-z]+)/([a-z]+)/[a-z_]+\.h"', re.M)
THEIRS = re.compile(r"^\s*#include (<[^>]+>)", re.M)


def floor_of(module: str) -> int:
    """0 for the core."""
    top = module.split("/")[0]
    return FLOORS.index(top) + 1 if top in FLOORS else 0


def may_include(module: str, target: str, header: str) -> bool:
    if target == module:
        return True
    if module in MAY or floor_of(module) == 0:
        return not MAY.get(module, set()).isdisjoint({target, f"{target}/{header}"})
    return floor_of(target) <= floor_of(module) and (target in MAY or floor_of(target) > 0)


def between_rooms(path: str, text: str):
    parts = path.split("/")
    here = parts[2] if len(parts) > 3 else None
    for target, room in ROOM.findall(text):
        if target not in ROOMS:
            continue
        if target != parts[1]:
            if not re.match(r"src/(agent|ports|server|features/\w+/node)/", path):
                yield f"{path}: {target}/{room} may only be included by code that runs in a node"
        elif here not in (None, room) and room not in ROOMS[target][here]:
            yield f"{path}: {target}/{here} may not include {target}/{room}"


def complaints(path: str, text: str):
    module = module_of(path)
    if module:
        for target, header in OURS.findall(text):
            if may_include(module, target, header):
                continue
            yield f"{path}: {module} may not include {target}/{header}"
    for header in THEIRS.findall(text):
        for pattern, allowed in ONLY.items():
            if re.match(pattern, header) and not allowed(path):
                yield f"{path}: this file may not include {header} (see ONLY in scripts/lint_layers.py)"


def needlessly_public(texts: dict[str, str]):
    """Headers in include/ that no other module needs, neither directly nor through another header."""
    needed = {header for path, text in texts.items() for module, name in OURS.findall(text)
              for header in [f"include/oklog/{module}/{name}"]
              if module != module_of(path) or path.startswith("include/")}
    for path in texts:
        if path.startswith("include/") and path not in needed:
            yield f"{path}: only {module_of(path)} uses this header, so move it to src/{module_of(path)}"


def circles(texts: dict[str, str]):
    uses = collections.defaultdict(set)
    for path, text in texts.items():
        if path.startswith("src/features/"):
            uses[module_of(path)] |= {target for target, _ in OURS.findall(text)} - {module_of(path)}
    try:
        graphlib.TopologicalSorter(uses).prepare()
    except graphlib.CycleError as circle:
        yield "features have a circular dependency: " + " <- ".join(circle.args[1])


def entrances(texts: dict[str, str]):
    """Each feature has its class and its README, and only one file of the server includes features."""
    for feature in sorted({module_of(path) for path in texts if path.startswith("src/features/")}):
        for name in (f"node/{feature.split('/')[1]}_feature.h", "README.md"):
            if not (TOP / "src" / feature / name).exists():
                yield f"src/{feature} is missing {name}"
    for path, text in texts.items():
        if module_of(path) == "server" and path != "src/server/feature_set.cc" and '#include "features/' in text:
            yield f"{path}: feature_set.cc is the only file in the server that may include features"


def check_rules_of_features():
    keep, bucket = '#include "features/keep/node/x.h"\n', '#include "features/bucket/x.h"\n'
    for below in ("src/node/query", "src/api", "include/oklog/node", "src/unknown", "src/testing/sim"):
        assert list(complaints(below + "/x.h", keep))
    for above in ("src/server", "src/agent", "src/testing/history", "src/features/erase", "cmd/oklog"):
        assert not list(complaints(above + "/x.h", keep))
    assert list(complaints("src/features/keep/x.cc", '#include "agent/agent.h"\n'))
    assert list(complaints("src/node/x.cc", '#include "../features/keep/x.h"\n'))
    assert list(circles({"src/features/keep/x.cc": bucket, "src/features/bucket/node/x.cc": keep}))
    assert not list(circles({"src/features/keep/x.cc": bucket + keep}))
    assert len(list(entrances({"src/features/unknown/x.cc": "", "src/server/node.cc": keep}))) == 3


def main():
    found = []
    files = [p for d in ("include", "src", "cmd") for p in (TOP / d).rglob("*") if p.suffix in (".h", ".cc")]
    for file in sorted(files):
        path = str(file.relative_to(TOP))
        found += complaints(path, file.read_text())
        if path.startswith("src/"):
            found += between_rooms(path, file.read_text())
    texts = {str(file.relative_to(TOP)): file.read_text() for file in files}
    found += [*needlessly_public(texts), *circles(texts), *entrances(texts)]
    check_rules_of_features()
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
    print("\n".join(found) or f"All {len(files)} files follow the layering rules.")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
