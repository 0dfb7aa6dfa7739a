"""Generates the directory of a killed node that has an alert, a drop rule, a retention rule and queued lines, together with
a backup of that node.

    OKLOG_BIN=/path/to/released/oklog released_rules.py NAME       writes tests/data/released/NAME/rules"""
import datetime
import gzip
import pathlib
import shutil
import sys
import tempfile

import oklog
import released
import released_archive
import released_formats

RULES = "rules"
FLAGS = (*oklog.QUICK, *released.KEEP)
TOPICS = ("-topic", "web", "-topic", "audit")
SAVED_RULES = "rules.yaml"  # The output of `oklog config export`.
STORED_LINES = 200
QUEUED_LINES = 50  # These lines are not in the backup.


def make(where: pathlib.Path) -> None:
    node = released.Node(str(where), flags=FLAGS).start()
    try:
        released.make_cluster(where, node)
        released.do(where, node, "keep", "audit", "-disk", released_archive.FOR_EVER)
        released.do(where, node, "drop", "add", "health", "-topic", "probes", "-q", "healthz", "-yes")
        released.do(where, node, "alert", "add", "panic", "-topic", "web", "-q", "panic", "-over", "1h", "-more-than", "0")
        start = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=5)
        for topic in TOPICS[1::2]:
            released_archive.send(where, node, topic, start, STORED_LINES // 2)
        oklog.until(node.queue_is_empty, "the lines to reach the store")
        released.do(where, node, "backup", "backup")
        (where / SAVED_RULES).write_text(released.do(where, node, "config", "export"), encoding="utf-8")
        assert node.stop() == 0
        node.flags += ["-ingest.segment-flush-age", "1h"]
        node.start()
        released_formats.post(node, "topic=web", "\n".join(released.numbered("queued", 0, QUEUED_LINES)))
        (where / (released.ANSWER + ".gz")).write_bytes(gzip.compress(node.lines(*released.EVERYTHING, *TOPICS), mtime=0))
        assert not node.queue_is_empty()
    finally:
        node.kill()


def main(name: str) -> None:
    to = released.RELEASED / name / RULES
    with tempfile.TemporaryDirectory() as scratch:
        made = pathlib.Path(scratch)
        make(made)
        for part in ("backup", "ingest", "store"):
            shutil.copytree(made / part, to / part, ignore=shutil.ignore_patterns("LOCK"))
        for part in (released.ANSWER + ".gz", SAVED_RULES):
            shutil.copy(made / part, to)


if __name__ == "__main__":
    main(sys.argv[1])
