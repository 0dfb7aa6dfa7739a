"""Generates a data directory with entries of several lines to which version 0.6.0 gave no level, including the columns,
summaries and pattern tables that it built from them.

    OKLOG_BIN=/path/to/released/oklog released_entries.py NAME       writes tests/data/released/NAME/entries"""
import datetime
import json
import pathlib
import sys
import unittest
import urllib.request

import oklog
import released
import released_formats
import released_reading

ENTRIES = "entries"
COUNT = 1000  # The number of entries of each service. Every tenth entry is an error.
FORMER_ID = "2866baec0798d9cc1"  # Version 0.6.0 gave this ID to every entry of the service `billing`.


def entry(service: str, at: datetime.datetime, n: int) -> str:
    failed = n % 10 == 3
    if service == "billing":
        return f"{at:%b %d, %Y %I:%M:%S %p} Billing main\n" + ("SEVERE: Posting failed" if failed else f"INFO: Posted {n}")
    if service == "shop":
        trace = '\nTraceback (most recent call last):\n  File "app.py", line 12, in pay\nKeyError: 7'
        return f"{at.isoformat()} request {n} ended" + (trace if failed else "")
    return f'10.0.0.7 - - [{at:%d/%b/%Y:%T %z}] "GET /{"pay" if failed else "tea"}?n={n} HTTP/1.1" {502 if failed else 200} 7'


def send(where: pathlib.Path, node: oklog.Node) -> None:
    # Only a merged file has a pattern table, so let the store merge two segments from a past hour.
    begin = datetime.datetime.now(datetime.timezone.utc).replace(minute=0, second=0) - datetime.timedelta(hours=2)
    released_formats.post(node, "topic=first", "the first line")
    oklog.until(node.queue_is_empty, "the line to reach the store")
    oklog.run("patterns", "-store", node.api)  # After this query, merges store pattern tables.
    for part in range(2):
        streams = []
        for service in ("billing", "shop", "web"):
            times = [begin + datetime.timedelta(minutes=part, milliseconds=n) for n in range(COUNT // 2)]
            values = [[str(int(at.timestamp() * 1e9)), entry(service, at, n)] for n, at in enumerate(times)]
            streams.append({"stream": {"app": service}, "values": values})
        push(node, streams)
        oklog.until(node.queue_is_empty, "the lines to reach the store")

    def has_pattern_table() -> bool:
        return any(b"  shapes " in oklog.run("segment", str(file)).stdout for file in where.glob("store/*.flushed"))
    oklog.until(has_pattern_table, "a merge", patience=600)


def push(node: oklog.Node, streams: list[dict[str, object]]) -> None:
    request = urllib.request.Request(f"http://{node.api}/loki/api/v1/push", json.dumps({"streams": streams}).encode(),
                                     {"Content-Type": "application/json"})
    urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()


def check(case: unittest.TestCase, node: oklog.Node) -> None:
    """Checks that the entries follow the current rules, and that the unaffected blocks still use their columns."""
    def query(service: str, *words: str) -> str:
        done = node.query("-from", released.EVERYTHING[1], "-where", f"app={service}", *words)
        case.assertEqual(done.returncode, 0, (words, done.stderr))
        return (done.stdout + (done.stderr if "-explain" in words else b"")).decode()

    for service, usual in (("billing", "info"), ("shop", "(none)"), ("web", "(none)")):
        case.assertEqual(int(query(service, "-c", "-where", "level>=error")), COUNT // 10, service)
        case.assertCountEqual(query(service, "-top", "level").splitlines(), [f"{usual}\t900", "error\t100"], service)
    case.assertEqual(query("web", "-top", "url_path").split(), ["/tea", "900", "/pay", "100"])
    case.assertRegex(query("web", "-top", "level", "-explain"), r"aggregate-columns +[1-9]")
    case.assertRegex(query("web", "-top", "url_path", "-explain"), r"aggregate-columns +[1-9]")
    listed = oklog.run("patterns", "-store", node.api, "-from", released.EVERYTHING[1], "-o", "json", "app=billing")
    case.assertEqual([row["pattern"] for row in json.loads(listed.stdout)["patterns"]],
                     ["SEVERE: Posting failed", "INFO: Posted <*>"])
    case.assertEqual(int(query("billing", "-c", "-where", f"_pattern={FORMER_ID}")), COUNT)
    now = datetime.datetime.now(datetime.timezone.utc)
    fresh = [entry("billing", now, 3), entry("billing", now, 3).replace("Posting failed", "Ledger is corrupt")]
    push(node, [{"stream": {"app": "billing"}, "values": [[str(int(now.timestamp() * 1e9)), text] for text in fresh]}])
    new = json.loads(oklog.run("patterns", "-store", node.api, "-new-since", "10m", "-o", "json", "app=billing").stdout)
    case.assertEqual([row["pattern"] for row in new["patterns"] if row["new"] == "certain" or "Ledger" in row["pattern"]],
                     ["SEVERE: Ledger is corrupt"])


if __name__ == "__main__":
    released_reading.main(sys.argv[1], ENTRIES, send)
