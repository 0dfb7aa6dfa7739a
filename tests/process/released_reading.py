"""Generates a data directory with lines that commit 11d3a88d parsed incorrectly, including the columns, summaries and
filters that it built from them.

    OKLOG_BIN=/path/to/released/oklog released_reading.py NAME       writes tests/data/released/NAME/reading"""
import json
import pathlib
import shutil
import sys
import tempfile

import oklog
import released

READING = "reading"
LINES = 1000  # Lines per topic. The queries match every tenth line.
FORMS = {
    "wrapped": lambda n, bad: json.dumps({"n": n, "message": f"path=/tea status={502 if bad else 200}"}),
    "escaped": lambda n, bad: json.dumps({"n": n, "msg": "订单失败" if bad else "paid"}),
    "slashes": lambda n, bad: json.dumps({"n": n, "url": "/api/orders" if bad else "/"}).replace("/", "\\/"),
    "monolog": lambda n, bad: json.dumps({"n": n, "level": 400 if bad else 200, "level_name": "ERROR" if bad else "INFO"}),
    "quotes": lambda n, bad: f"n={n} plan='{'gold' if bad else 'free'}' city='New Town'",
    "access": lambda n, bad: f'10.0.0.1 - - [20/Dec/2026:10:00:00 +0000] "GET /{n} HTTP/1.1" {503 if bad else 200} 12',
}
SEARCHES = [("wrapped", "status=502"), ("wrapped", "message.status>=500"), ("escaped", "订单失败"),
            ("slashes", '"/api/orders"'), ("monolog", "level=error"), ("quotes", "plan=gold"), ("quotes", "plan!=free"),
            ("access", "level>=error")]
VALUES = [("wrapped", "status", "200", "502"), ("monolog", "level", "info", "error"), ("quotes", "plan", "free", "gold")]


def send(where, node):
    for topic, form in FORMS.items():
        path = pathlib.Path(where) / f"{topic}.log"
        path.write_text("".join(form(n, n % 10 == 3) + "\n" for n in range(LINES)), encoding="ascii")
        released.do(where, node, "forward", "-topic", topic, str(path), "tcp://" + node.durable)


def check(case, node):
    """Checks that the node returns complete results that follow the current parsing rules."""
    def answer(topic, *words):
        done = node.query("-from", released.EVERYTHING[1], "-topic", topic, *words)
        case.assertEqual(done.returncode, 0, (words, done.stderr))
        return done.stdout.decode()

    for topic, search in SEARCHES:
        case.assertEqual(int(answer(topic, "-c", "-search", search)), LINES // 10, search)
        case.assertEqual(answer(topic, "-search", search).count("\n"), LINES // 10, search)
    for topic, name, usual, rare in VALUES:
        case.assertEqual(answer(topic, "-top", name).split(), [usual, str(LINES - LINES // 10), rare, str(LINES // 10)])


def main(name, folder=READING, send_lines=send):
    with tempfile.TemporaryDirectory() as scratch:
        made = pathlib.Path(scratch)
        node = released.Node(scratch, flags=(*oklog.QUICK, *released.KEEP)).start()
        try:
            oklog.until(lambda: json.loads(node.get("/-/keep")[2])["in_force"], "new formats", patience=900)
            send_lines(made, node)
            oklog.until(node.queue_is_empty, "the store to take everything")
            assert node.metric("oklog_store_columnar_text_bytes_total") > 0
            assert node.stop() == 0
        finally:
            node.kill()
        for part in ("ingest", "store"):
            shutil.copytree(made / part, released.RELEASED / name / folder / part, ignore=shutil.ignore_patterns("LOCK"))


if __name__ == "__main__":
    main(sys.argv[1])
