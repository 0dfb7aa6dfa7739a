"""Tests Loki log queries and live tails as Grafana, logcli and scripts send them."""
import base64
import http.client
import json
import os
import random
import signal
import socket
import ssl
import time
import unittest
import urllib.parse

import oklog
import websocket_client
from cluster import ClusterCase

RANGE = "/loki/api/v1/query_range"
TAIL = "/loki/api/v1/tail"
CATEGORIZED = {"X-Loki-Response-Encoding-Flags": "categorize-labels"}
MS = 10**6
THEN = (int(time.time()) - 120) * 10**9


def post(node, target, body, headers):
    c = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
    try:
        c.request("POST", target, body, headers)
        r = c.getresponse()
        return r.status, r.read()
    finally:
        c.close()


def push(node, labels, values, topic="default", headers=None):
    """Pushes one stream. Each item of `values` is (nanoseconds, line) or (nanoseconds, line, metadata)."""
    body = json.dumps({"streams": [{"stream": labels, "values": [[str(v[0]), *v[1:]] for v in values]}]})
    status, said = post(node, "/loki/api/v1/push?topic=" + topic, body, {"Content-Type": "application/json", **(headers or {})})
    assert status == 204, said


def push_now(node, labels, *lines, **how):
    push(node, labels, [(time.time_ns(), line) for line in lines], **how)


def target(path, query, **params):
    return path + "?" + urllib.parse.urlencode({"query": query, **params})


def ask(node, query, headers=None, path=RANGE, **params):
    status, _, body = node.get(target(path, query, **params), headers)
    assert status == 200, body
    return json.loads(body)


def entries(answer):
    """Returns the (nanoseconds, line) pairs of all streams, oldest first."""
    return sorted((int(v[0]), v[1]) for s in answer["data"]["result"] for v in s["values"])


def lines(answer):
    return [line for _, line in entries(answer)]


def tailed(socket_, count):
    """Reads at least `count` more lines from a live tail and returns them in order of arrival."""
    got = []
    while len(got) < count:
        got += [v[1] for s in socket_.message()["streams"] for v in s["values"]]
    return got


def page_like_logcli(node, query, direction, batch):
    """Fetches all lines in batches. Each batch starts at the last line's timestamp, and duplicate lines are
    skipped."""
    seen, bounds = [], {"start": THEN, "end": THEN + 10**9}
    while True:
        page = entries(ask(node, query, direction=direction, limit=batch, **bounds))
        page = page if direction == "forward" else page[::-1]
        known = {e for e in seen if e[0] == seen[-1][0]}
        seen += [e for e in page if e not in known]
        if len(page) < batch:
            return seen
        bounds.update({"start": page[-1][0]} if direction == "forward" else {"end": page[-1][0] + 1})


def push_crowded(nodes, seed):
    """Pushes lines from several senders, with more lines per millisecond than fit on one page. Returns the lines."""
    chance, sent = random.Random(seed), []
    for sender in range(4):
        values = sorted((THEN + chance.randrange(3) * MS, f"n={n} sender={sender}") for n in range(150))
        push(nodes[sender % len(nodes)], {"app": "crowd", "sender": str(sender)}, values)
        sent += [line for _, line in values]
    return sent


class Paging:
    def check_paging(self, node, sent):
        rare = [line for line in sent if int(line.split()[0][2:]) >= 140]
        for query, wanted in (('{app="crowd"}', sent), ('{app="crowd"} | logfmt | n >= 140', rare)):
            whole = entries(ask(node, query, limit=5000))
            self.assertCountEqual([line for _, line in whole], wanted)
            for direction in ("forward", "backward"):
                paged = page_like_logcli(node, query, direction, 23)
                self.assertEqual(sorted(paged), whole, (query, direction))
                self.assertEqual([t for t, _ in paged], sorted((t for t, _ in whole), reverse=direction == "backward"))


class Queries(oklog.Case, Paging):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()

    def test_each_response_encoding_includes_lines_and_their_labels(self):
        push(self.n, {"app": "till"}, [(THEN, '{"level":"warn","sum":3}', {"span": "a1"}), (THEN + MS, "closing")])
        stream = {"app": "till", "service_name": "till", "topic": "default"}

        def ours(labels):
            return {name: value for name, value in labels.items() if name not in ("host", "source")}

        query = '{app="till"} | json | sum > 2'
        answer = ask(self.n, query, CATEGORIZED)
        self.assertEqual(list(answer), ["status", "data"])
        self.assertEqual(list(answer["data"]), ["resultType", "encodingFlags", "result", "stats"])
        self.assertEqual(answer["data"]["stats"]["summary"]["totalEntriesReturned"], 1)
        [found] = answer["data"]["result"]
        [[ns, line, beside]] = found["values"]
        self.assertEqual((ours(found["stream"]), int(ns) // MS, line), (stream, THEN // MS, '{"level":"warn","sum":3}'))
        self.assertEqual(beside, {"structuredMetadata": {"detected_level": "warn", "span": "a1"},
                                  "parsed": {"level": "warn", "sum": "3"}})
        [flat] = ask(self.n, query)["data"]["result"]
        self.assertEqual(ours(flat["stream"]), {**stream, **beside["structuredMetadata"], **beside["parsed"]})
        self.assertEqual(flat["values"], [[ns, line]])
        [old] = ask(self.n, '{app="till"}', path="/api/prom/query", regexp="^clo")["streams"]
        self.assertRegex(old["labels"], r'^\{app="till", .*\}$')
        self.assertEqual([e["line"] for e in old["entries"]], ["closing"])
        status, body = post(self.n, RANGE, urllib.parse.urlencode({"query": query}),
                            {"Content-Type": "application/x-www-form-urlencoded"})
        self.assertEqual((status, json.loads(body)["data"]["result"]), (200, [flat]))

    def test_paging_returns_the_same_results_before_and_after_lines_move_from_the_ingester_to_the_store(self):
        sent = push_crowded([self.n], 1)
        early = entries(ask(self.n, '{app="crowd"}', limit=5000))
        oklog.until(self.n.queue_is_empty, "the store to take the lines")
        self.assertEqual(entries(ask(self.n, '{app="crowd"}', limit=5000)), early)
        self.check_paging(self.n, sent)

    def test_the_time_range_and_the_limit_and_interval_parameters_select_the_correct_lines(self):
        push(self.n, {"app": "clock"}, [(THEN + s * 10**9, f"second {s}") for s in range(6)])
        times = [t for t, _ in entries(ask(self.n, '{app="clock"}'))]

        def seconds(**params):
            return [int(line[-1]) for line in lines(ask(self.n, '{app="clock"}', **params))]

        self.assertEqual(seconds(start=times[1], end=times[3]), [1, 2])
        self.assertEqual(seconds(start=times[1] + 1, end=times[3] + 1), [2, 3])
        self.assertEqual(seconds(start=times[1], end=times[1]), [])
        self.assertEqual(seconds(limit=2), [4, 5])
        self.assertEqual(seconds(limit=2, direction="forward"), [0, 1])
        self.assertEqual(seconds(interval="1500ms", direction="forward"), [0, 2, 4])
        self.assertIn("first 3 lines", ask(self.n, '{app="clock"}', interval="2s", limit=3)["warnings"][0])

    def test_a_search_stops_at_its_limit_and_finds_a_rare_line_among_many(self):
        push(self.n, {"app": "bulk"}, [(THEN + n * MS, f"n={n} {'filler ' * 10}") for n in range(30_000)])
        few = ask(self.n, '{app="bulk"} | logfmt | n > 29000', limit=5)
        self.assertEqual([line.split()[0] for line in lines(few)], [f"n={n}" for n in range(29_995, 30_000)])
        self.assertLess(few["data"]["stats"]["summary"]["totalLinesProcessed"], 100)
        self.assertEqual(lines(ask(self.n, '{app="bulk"} | logfmt | n < 2 | line_format "{{.n}}"', limit=5)), ["0", "1"])

    def test_a_result_that_is_too_large_is_truncated_with_a_warning(self):
        push(self.n, {"app": "wide"}, [(THEN + n * MS, f"n={n:04}") for n in range(700)])
        answer = ask(self.n, '{app="wide"} | logfmt | line_format "{{.n}}' + "w" * 60_000 + '"', limit=700, direction="forward")
        numbers = [int(line[:4]) for line in lines(answer)]
        self.assertEqual(numbers, list(range(len(numbers))))
        self.assertIn(f"truncated after {len(numbers)} lines", answer["warnings"][0])

    def test_queries_replace_invalid_utf8_and_filter_by_tenant_and_report_syntax_errors(self):
        oklog.send(self.n.durable, b"caf\xe9 \xff\n")
        self.assertEqual(lines(ask(self.n, '{topic="default"} |= "caf"', end=time.time_ns() + 10**9)), ["caf\ufffd \ufffd"])
        for tenant in ("north", "south", "west", None):
            push(self.n, {"app": "flat"}, [(THEN, str(tenant))], headers={"X-Scope-OrgID": tenant} if tenant else {})
        self.assertCountEqual(lines(ask(self.n, '{app="flat"}', {"X-Scope-OrgID": "north|west"})), ["north", "west", "None"])
        status, headers, body = self.n.get(target(RANGE, '{app="a"} |~ "timeout("'))
        self.assertEqual((status, headers["X-Content-Type-Options"]), (400, "nosniff"))
        self.assertTrue(body.startswith(b"parse error") and b"timeout" not in body, body)


class Tails(oklog.Case):
    def tail(self, node, query, headers=None, path=TAIL, sock=None, **params):
        socket_ = websocket_client.WebSocket(node.api, target(path, query, **params), headers, sock)
        self.addCleanup(socket_.drop)
        return socket_

    def refusal(self, *args, **how):
        with self.assertRaises(websocket_client.Refused) as caught:
            self.tail(*args, **how)
        return caught.exception.status

    def test_a_tail_sends_recent_lines_and_then_new_ones_without_gaps_or_duplicates(self):
        n = self.node(*oklog.QUICK).start()
        push(n, {"app": "feed"}, [(THEN + i * MS, f"i={i}") for i in range(10)])
        tail = self.tail(n, '{app="feed"} | logfmt | i != 12', limit=3)
        self.assertEqual(tailed(tail, 3), ["i=7", "i=8", "i=9"])
        late = []
        for i in range(10, 16):
            late.append(self.tail(n, '{app="feed"}', CATEGORIZED))
            push_now(n, {"app": "feed"}, f"i={i}")
            push_now(n, {"app": "other"}, f"i={i}")
        self.assertEqual(tailed(tail, 5), ["i=10", "i=11", "i=13", "i=14", "i=15"])
        push_now(n, {"app": "feed"}, "i=16")
        for other in late:
            self.assertCountEqual(tailed(other, 17), [f"i={i}" for i in range(17)])
        self.assertEqual(tail.message()["streams"][0]["stream"]["i"], "16")
        tail.send(websocket_client.PING, b"there?")
        self.assertEqual(tail.wait_for(websocket_client.PONG), b"there?")
        tail.wait_for(websocket_client.PING)
        self.assertEqual(tail.close(), 1000)
        old = self.tail(n, '{app="feed"}', path="/api/prom/tail", regexp="=3$")
        self.assertEqual(old.message()["streams"][0]["entries"][0]["line"], "i=3")
        old.send(websocket_client.TEXT, b"not masked", masked=False)
        self.assertEqual(old.until_closed().code, 1002)
        n.terminate()
        self.assertEqual(late[0].until_closed().code, 1006)  # Close code 1006 makes clients reconnect.
        self.assertEqual(n.wait(), 0)

    def test_a_tail_request_is_rejected_if_it_is_invalid_or_too_many_are_open_and_its_delay_option_sorts_late_lines(self):
        n = self.node().start()
        self.assertEqual(self.refusal(n, '{app="a"} |~ "("'), 400)
        self.assertEqual(self.refusal(n, '{app="a"}', {"Origin": "https://elsewhere.example"}), 403)
        push(n, {"app": "a"}, [(THEN, "stored")])
        tails = [self.tail(n, '{app="a"}', delay_for=2) for _ in range(10)]
        self.assertEqual(self.refusal(n, '{app="a"}'), 429)
        self.assertEqual(tailed(tails[0], 1), ["stored"])
        now = time.time_ns() + 10**9
        push(n, {"app": "a", "from": "quick"}, [(now, "second")])
        push(n, {"app": "a", "from": "slow"}, [(now - 10 * MS, "first")])
        self.assertEqual(tailed(tails[0], 2), ["first", "second"])
        tails.pop().drop()
        oklog.until(lambda: n.metric("oklog_store_streams") == 9, "the tail to end")
        self.tail(n, '{app="a"}')

    def test_a_slow_client_is_warned_about_the_number_of_dropped_lines(self):
        n = self.node().start()
        push(n, {"app": "loud"}, [(THEN, "0")])
        narrow = socket.socket()
        narrow.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 65536)
        narrow.settimeout(oklog.PATIENCE)
        narrow.connect(oklog.place(n.api))
        tail = self.tail(n, '{app="loud"} | line_format "' + "x" * 10_000 + '"', sock=narrow)
        tailed(tail, 1)
        push_now(n, {"app": "loud"}, *map(str, range(2000)))
        got = dropped = 0
        while got + dropped < 2000:
            message = tail.message()
            got += sum(len(s["values"]) for s in message["streams"])
            dropped += sum(int(w.split()[0]) for w in message.get("warnings", []))
        self.assertEqual(got + dropped, 2000)
        self.assertGreater(dropped, 0)

    def test_a_tail_over_tls_shows_only_the_tokens_topic_and_ends_when_the_token_is_revoked(self):
        certs, access = self.where + "/certs", self.private_file("access", "here write * from:127.0.0.1\n")
        self.assertEqual(oklog.run("tls", certs, "127.0.0.1").returncode, 0)
        token = self.make_token(access, "grafana", "-may", "read", "-topics", "web")
        n = self.node("-access", access, "-tls.cert", certs + "/127.0.0.1.crt", "-tls.key", certs + "/127.0.0.1.key").start()
        basic = {"Authorization": "Basic " + base64.b64encode(f"anybody:{token}".encode()).decode()}
        for topic in ("db", "web"):
            push(n, {"app": "a"}, [(THEN, "old " + topic)], topic=topic)
        self.assertEqual(n.get(target(RANGE, '{app="a"}'))[0], 401)
        self.assertEqual(self.refusal(n, '{app="a"}'), 401)
        self.assertEqual(lines(ask(n, '{app="a"}', basic)), ["old web"])
        context = ssl.create_default_context(cafile=certs + "/ca.crt")
        tail = self.tail(n, '{app="a"}', basic, sock=context.wrap_socket(oklog.connect(n.api), server_hostname="127.0.0.1"))
        self.assertEqual(tailed(tail, 1), ["old web"])
        for topic in ("db", "web"):
            push_now(n, {"app": "a"}, "new " + topic, topic=topic)
        self.assertEqual(tailed(tail, 1), ["new web"])
        self.private_file("access", "here write * from:127.0.0.1\n")
        os.kill(n.process.pid, signal.SIGHUP)
        self.assertEqual(tail.until_closed().code, 1006)


class Cluster(ClusterCase, Paging):
    def test_paging_and_a_tail_see_the_lines_of_all_nodes(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.see(nodes, "alive", "alive", "alive")
        sent = push_crowded(nodes, 2)
        self.check_paging(nodes[0], sent)
        self.assertNotIn("warnings", ask(nodes[0], '{app="crowd"} != "n=1"', limit=3))
        with websocket_client.WebSocket(nodes[0].api, target(TAIL, '{app="crowd"}', limit=1)) as tail:
            tailed(tail, 1)
            for i, n in enumerate(nodes):
                push_now(n, {"app": "crowd"}, f"through {i}")
            self.assertCountEqual(tailed(tail, 3), ["through 0", "through 1", "through 2"])


if __name__ == "__main__":
    unittest.main()
