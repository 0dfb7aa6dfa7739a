"""Generates a data directory with requests whose size version 0.7.0 took for their status, including the columns and
summaries that it built from them, and a drop rule that it previewed.

    OKLOG_BIN=/path/to/released/oklog released_requests.py NAME       writes tests/data/released/NAME/requests"""
import datetime
import json
import pathlib
import sys
import unittest

import oklog
import released
import released_formats
import released_reading

REQUESTS = "requests"
COUNT = 1000  # The number of lines of each service. Every tenth request has failed.
SERVICES = ("before", "quoted", "wrapped", "usual")


def line(service: str, at: datetime.datetime, n: int) -> str:
    status, size = (502, 157) if n % 10 == 3 else (200, 512 if n % 2 else 5120)
    request = f'"GET /tea?n={n} HTTP/1.1"'
    middle = {"quoted": f'{request} "{status}"', "usual": f"{request} {status}"}.get(service, f"{status} {request}")
    text = f'10.0.0.7 - - [{at:%d/%b/%Y:%T %z}] {middle} {size} "-" "curl"'
    return json.dumps({"time": at.isoformat(), "message": text}) if service == "wrapped" else text


def send(where: pathlib.Path, node: oklog.Node) -> None:
    # Only a merged file has summaries, so let the store merge two segments from a past hour.
    begin = datetime.datetime.now(datetime.timezone.utc).replace(minute=0, second=0) - datetime.timedelta(hours=2)
    released_formats.post(node, "topic=first", "the first line")
    oklog.until(lambda: node.metric("oklog_store_writes_columns"), "columns")
    for part in range(2):
        for service in SERVICES:
            lines = [line(service, begin + datetime.timedelta(minutes=part), n) for n in range(COUNT // 2)]
            released_formats.post(node, f"topic=web&label.app={service}", "\n".join(lines))
        oklog.until(node.queue_is_empty, "the lines to reach the store")
    oklog.until(lambda: released_formats.has_file_by_service(where), "a merge", patience=600)
    released.do(where, node, "drop", "add", "fine", "-topic", "noisy", "-where", "status=200", "-yes")


def check(case: unittest.TestCase, node: oklog.Node) -> None:
    """Checks that counts agree with the lines, and that the drop rule drops no further lines."""
    def query(service: str, *words: str) -> str:
        done = node.query("-from", released.EVERYTHING[1], "-topic", "web", "-where", f"app={service}", *words)
        case.assertEqual(done.returncode, 0, (words, done.stderr))
        return (done.stdout + (done.stderr if "-explain" in words else b"")).decode()

    for service in SERVICES:
        for condition in ("level>=error", "status>=500", "bytes=157"):
            case.assertEqual(int(query(service, "-c", "-where", condition)), COUNT // 10, (service, condition))
            case.assertEqual(query(service, "-where", condition).count("157"), query(service, "-q", " 157 ").count("157"))
        case.assertEqual(query(service, "-top", "status").split(), ["200", "900", "502", "100"], service)
        case.assertCountEqual(query(service, "-top", "level").splitlines(), ["(none)\t900", "error\t100"], service)
        case.assertEqual(query(service, "-top", "url_path").split(), ["/tea", "1000"], service)
    case.assertRegex(query("usual", "-top", "status", "-explain"), r"aggregate-columns +[1-9]")

    def stored_lines() -> list[str]:
        now = datetime.datetime.now(datetime.timezone.utc)
        released_formats.post(node, "topic=noisy", "\n".join(line(service, now, 1) for service in ("usual", "before")))
        return node.lines("-topic", "noisy").decode().splitlines()

    case.assertEqual(['200 "GET' in text for text in stored_lines()], [True])
    # Applying the exported rule again changes nothing.
    where = pathlib.Path(node.where)
    (where / "rules.yaml").write_text(released.do(where, node, "config", "export"), encoding="utf-8")
    released.do(where, node, "config", "apply", "-yes", str(where / "rules.yaml"))
    case.assertEqual(['200 "GET' in text for text in stored_lines()], [True, True])


if __name__ == "__main__":
    released_reading.main(sys.argv[1], REQUESTS, send)
