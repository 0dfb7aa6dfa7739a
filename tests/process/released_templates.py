"""Generates a data directory and a backup whose free text a released version stored in template blocks.

    OKLOG_BIN=/path/to/released/oklog released_templates.py NAME       writes tests/data/released/NAME/templates"""
import gzip
import pathlib
import shutil
import sys
import tempfile

import numbered
import oklog
import released

TEMPLATES = "templates"
FLAGS = (*oklog.QUICK, *released.KEEP)
LINES = 1500


def has_template_blocks(directory: pathlib.Path) -> bool:
    return any(b"template" in oklog.run("segment", str(file)).stdout.replace(bytes(file), b"")
               for file in directory.glob("*.flushed"))


def make(where: pathlib.Path) -> None:
    node = released.Node(str(where), flags=FLAGS).start()
    try:
        node.forward(b"the first line\n")
        oklog.until(lambda: node.metric("oklog_store_writes_templates"), "templates")
        oklog.send(node.durable, b"".join(line + b"\n" for line in numbered.free_text("job", LINES)))
        oklog.until(node.queue_is_empty, "the lines to reach the store")
        released.do(where, node, "backup", "backup")
        (where / (released.ANSWER + ".gz")).write_bytes(gzip.compress(node.lines(*released.EVERYTHING), mtime=0))
        assert node.stop() == 0
    finally:
        node.kill()
    assert has_template_blocks(where / "store") and has_template_blocks(where / "backup")


def main(name: str) -> None:
    to = released.RELEASED / name / TEMPLATES
    with tempfile.TemporaryDirectory() as scratch:
        made = pathlib.Path(scratch)
        make(made)
        for part in ("ingest", "store", "backup"):
            shutil.copytree(made / part, to / part, ignore=shutil.ignore_patterns("LOCK"))
        shutil.copy(made / (released.ANSWER + ".gz"), to)


if __name__ == "__main__":
    main(sys.argv[1])
