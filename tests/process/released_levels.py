"""Generates a data directory with lines whose level or client version 0.5.0 read incorrectly, including the columns
and summaries that it built from them.

    OKLOG_BIN=/path/to/released/oklog released_levels.py NAME       writes tests/data/released/NAME/levels"""
import datetime
import pathlib
import sys

import oklog
import released
import released_formats
import released_reading

LEVELS = "levels"
LINES = 1000  # Lines per topic or service. Every tenth line is an error, or comes from the client 1.1.1.1.
FORMS = {
    "columns": lambda n, bad: (f"12:00:00 {'ERROR' if bad else 'INFO'} reply: "
                               f'{{"n":{n},"shop":"tea","level":"{"info" if bad else "error"}"}}'),
    "text": lambda n, bad: ("ERROR:  no job with level=info" if bad else "LOG:  set level='error'" if n % 10 == 4
                            else "LOG:  checkpoint complete"),
    "access": lambda n, bad: (f'{"1.1.1.1" if bad else "3.3.3.3"}, 2.2.2.2 - - [20/Dec/2026:10:00:00 +0000] '
                              f'"GET /{n} HTTP/1.1" 200 12'),
}
VALUES = [("columns", "level", "info", "error"), ("text", "level", "info", "error"),
          ("access", "client", "3.3.3.3", "1.1.1.1")]


def send(where, node):
    for topic, form in FORMS.items():
        path = pathlib.Path(where) / f"{topic}.log"
        path.write_text("".join(form(n, n % 10 == 3) + "\n" for n in range(LINES)), encoding="ascii")
        released.do(where, node, "forward", "-topic", topic, str(path), "tcp://" + node.durable)
    # Only a file that is grouped by service has summaries, so let the store merge two segments from a past hour.
    begin = datetime.datetime.now(datetime.timezone.utc).replace(minute=0, second=0) - datetime.timedelta(hours=2)
    for part in range(2):
        for service in ("cart", "mail"):
            lines = [f"{(begin + datetime.timedelta(minutes=part, milliseconds=n)).isoformat()} "
                     + FORMS["columns"](n, n % 10 == 3) for n in range(LINES // 2)]
            released_formats.post(node, f"topic=pods&label.app={service}", "\n".join(lines))
        oklog.until(node.queue_is_empty, "the lines to reach the store")
    oklog.until(lambda: released_formats.has_file_by_service(pathlib.Path(where)), "a merge", patience=600)


def check(case, node):
    """Checks that `level` and `client` follow the current rules, and that other fields still use the summaries."""
    def query(topic, *words):
        done = node.query("-from", released.EVERYTHING[1], "-topic", topic, *words)
        case.assertEqual(done.returncode, 0, (words, done.stderr))
        return done

    for topic, name, usual, rare in VALUES:
        case.assertEqual(int(query(topic, "-c", "-where", f"{name}={rare}").stdout), LINES // 10, topic)
        case.assertEqual(query(topic, "-search", f"{name}={rare} OR nothing").stdout.count(b"\n"), LINES // 10, topic)
        case.assertEqual(query(topic, "-top", name).stdout.decode().split(),
                         [usual, str(LINES - LINES // 10), rare, str(LINES // 10)])
    case.assertEqual(query("pods", "-top", "level").stdout.decode().split(), ["info", "1800", "error", "200"])
    for topic, name, shortcut in (("pods", "shop", b"count-statistics"), ("access", "path", b"aggregate-columns")):
        explained = query(topic, "-top", name, "-explain")
        case.assertRegex(explained.stdout + explained.stderr, shortcut + rb" +[1-9]")


if __name__ == "__main__":
    released_reading.main(sys.argv[1], LEVELS, send)
