"""Tests `oklog query -sort`, shares in -calc, and `oklog fields`, on a cluster and on files."""
import json
import pathlib
import unittest
import urllib.request

import cluster
import oklog

REQUESTS = [{"n": n, "took": f"{n * 7919 % 5000}ms", "status": 502 if n % 10 == 0 else 200, "path": f"/p{n % 2}"}
            for n in range(12000)]
SLOWEST = sorted(REQUESTS, key=lambda r: -int(r["took"][:-2]))
FASTEST = sorted(REQUESTS, key=lambda r: int(r["took"][:-2]))


def text(requests):
    return "".join(json.dumps(r) + "\n" for r in requests)


LOG = text(REQUESTS) + "took=never\nstarting\n"


class Sorting(cluster.ClusterCase):
    def attempt(self, *args, code=0, **options):
        done = oklog.run(*args, **options)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.decode(), done.stderr.decode()

    def file(self, name, content):
        path = pathlib.Path(self.where, name)
        path.write_text(content)
        return str(path)

    def check_source(self, *source):
        def query(*args, **options):
            return self.attempt("query", *source, *args, **options)

        out, notes = query("-sort", "took")
        self.assertEqual(out, text(SLOWEST[:20]))
        self.assertIn('left out 1 of 12,002 matching lines because the field "took" is missing', notes)
        self.assertIn('left out 1 of 12,002 matching lines because "took" is not a duration', notes)
        self.assertTrue(query("-sort", "took:asc", "-m", "10000")[0] == text(FASTEST[:10000]))
        self.assertEqual(query("-sort", "took", "-order", "asc", "-n", "3")[0], text(FASTEST[:3]))
        self.assertEqual(query("-sort", "n", "-m", "2", "-where", "status=502", "-fields", "n,path", "-o", "csv"),
                         ("n,path\r\n11990,/p0\r\n11980,/p0\r\n", ""))
        self.assertEqual(json.loads(query("-sort", "path", "-m", "1", "-json")[0])["line"], json.dumps(REQUESTS[1]))
        self.assertEqual(query("-extract", r"(?P<ms>\d+)ms", "-sort", "ms")[0], text(SLOWEST[:20]))
        self.assertIn("oklog fields", query("-sort", "nosuch", code=1)[1])

        self.assertEqual(query("-calc", "percent(status>=500), count(status>=500)", "-by", "path", "-where", "status"),
                         ("path\tpercent(status>=500)\tcount(status>=500)\n/p0\t20\t1200\n/p1\t0\t0\n", ""))
        self.assertIn("add -where status", query("-calc", "percent(status>=500)")[1])
        self.assertEqual(query("-i", "-calc", "count(path=/P1)"), ("6000\n", ""))

        self.assertEqual(query("-c", "-by", "status")[0], "200\t10800\n502\t1200\n(none)\t2\n")

        out, notes = self.attempt("fields", *source, "-where", "status")
        self.assertIn("status\t100%\tnumber\t200 (90%), 502 (10%)\n", out)
        self.assertIn("took\t100%\tduration\t", out)
        self.assertIn("a sample", notes)
        out, notes = self.attempt("fields", "never OR starting", *source)
        self.assertIn("took\t50%\ttext\tnever (50%)\n", out)
        self.assertEqual(notes, "")

    def tool(self, node, name, arguments):
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": name, "arguments": arguments}}
        request = urllib.request.Request(f"http://{node.api}/mcp", json.dumps(call).encode(),
                                         {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=oklog.PATIENCE) as response:
            return json.load(response)["result"]["content"][0]["text"]

    def test_three_nodes_and_their_data_directories_give_the_same_results(self):
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.formed(nodes)
        nodes[0].forward(LOG.encode())
        oklog.until(nodes[0].queue_is_empty, "the lines to be stored")
        for node in nodes:
            self.check_source("-store", node.api)
        store = ("query", "-store", nodes[1].api)
        out, _ = self.attempt(*store, "-calc", "percent(status>0)", "-where", "status", "-every", "10m", "-json")
        rows = json.loads(out)["rows"]
        self.assertEqual({(row["lines"] > 0, row["results"][0]) for row in rows}, {(False, None), (True, 100)})
        self.assertEqual(sum(json.loads(self.attempt(*store, "-c", "-every", "1h", "-json")[0])["counts"]), 12002)
        self.assertRegex(self.tool(nodes[2], "search_lines", {"sort": "n", "limit": 2}), "(?s) 11999,.* 11998,")
        self.assertIn('"/p0": 20', self.tool(nodes[2], "count_lines", {"calc": "percent(status>=500)", "by": "path"}))
        self.assertNotIn("increase", self.tool(nodes[2], "count_lines", {"calc": "percent(status>=500)", "every": "10m",
                                                                         "search": "n<10"}))
        self.attempt("case", "add", "slow", "status=502", "-C", "0", "-store", nodes[0].api)
        self.assertEqual(self.attempt(*store, "-case", "slow", "-sort", "n", "-m", "1")[0], text([REQUESTS[11990]]))
        for node in nodes:
            node.stop()
        # The directories also hold the audit log of the case.
        self.check_source("-topic", "default", *(word for node in nodes for word in ("-files", node.where)))

    def test_versions_are_sorted_in_natural_order_even_if_some_of_them_are_numbers(self):
        versions = ["1.9", "1.10", "2.9.1", "v2.13.2", "2.14.0", "3", "10.0.0"]
        nodes = self.three("ingeststore", "ingeststore", "ingeststore")
        self.formed(nodes)
        # Some blocks hold only numbers, and are large enough to be stored as columns.
        logs = ["".join(f"request={n} version={version}\n" for n in range(1400)) for version in versions]
        for n, log in enumerate(logs):
            nodes[n % 3].forward(log.encode(), "-topic", f"t{n}")
        oklog.until(lambda: all(node.queue_is_empty() for node in nodes), "the lines to be stored")

        def check(*source):
            out, notes = self.attempt("query", *source, "-sort", "version:asc", "-m", "10000", "-fields", "version")
            self.assertEqual((list(dict.fromkeys(out.split())), len(out.split()), notes), (versions, 9800, ""))
            self.assertEqual(self.attempt("query", *source, "-sort", "version", "-m", "1", "-fields", "version")[0], "10.0.0\n")

        check("-files", self.file("app.log", "".join(logs)))
        for node in nodes:
            check("-store", node.api)
        for node in nodes:
            node.stop()
        check(*(word for node in nodes for word in ("-files", node.where)))

    def test_a_rare_value_that_resembles_a_version_does_not_change_the_order_of_numbers(self):
        path = self.file("app.log", "x=0.25\n" * 10 + "x=1.2.3\nx=0.5\n")
        out, notes = self.attempt("query", "-sort", "x", "-m", "1", path)
        self.assertEqual(out, "x=0.5\n")
        self.assertIn("left out 1 of 12 matching lines", notes)

    def test_lines_in_a_small_text_block_are_fetched_by_their_exact_ids(self):
        node = self.node(*oklog.QUICK).start()
        for line in (b"x=1\n", b"x=3\n", b"x=2\n"):
            node.forward(line)
        oklog.until(node.queue_is_empty, "the lines to be stored")
        node.stop()
        self.assertEqual(self.attempt("query", "-sort", "x", "-files", node.where + "/store")[0], "x=3\nx=2\nx=1\n")

    def test_a_text_file_gives_the_same_results(self):
        self.check_source("-files", self.file("app.log", LOG))

    def test_lines_from_files_and_pipes_keep_their_origin(self):
        first, second = self.file("a.log", "x=1\n\nx=5\n"), self.file("b.log", "x=7\r\nx=5\r\n")
        rows = map(json.loads, self.attempt("query", "-sort", "x", "-json", first, second)[0].splitlines())
        self.assertEqual([(row["file"], row["number"]) for row in rows], [(second, 1), (first, 3), (second, 2), (first, 1)])
        rising = "x=999999 first\n" + "".join(f"x={n} {'.' * 200}\n" for n in range(200000))
        self.assertEqual(self.attempt("query", "-sort", "x", "-m", "2", "-fields", "x", "-", stdin=rising.encode())[0],
                         "999999\n199999\n")

    def test_long_lines_that_exceed_the_memory_of_a_query_are_sorted(self):
        node = self.node(*oklog.QUICK).start()
        lines = [b"x=%d %s\n" % (n, b"." * 50000) for n in range(3000)]
        node.forward(b"".join(lines[n * 7 % 3000] for n in range(3000)))
        self.assertTrue(node.lines("-sort", "x:asc", "-m", "3000") == b"".join(lines))

    def test_wrong_guesses_get_advice(self):
        path = self.file("app.log", "took=1\ntook=2\n")
        for flags, advice in (("-order took", "-sort took"), ("-sort took -m 10001", "10,000"),
                              ("-sort took -c", "cannot be combined"),
                              ("-sort took -top path", "already sorted"), ("-sort took:asc -order desc", "contradicts"),
                              ("-calc percent(took)", "percent(status>=500)"), ("-sort=", "one field"),
                              ("-calc percent(status=500,503)", "status~^(500|503)$"), ("-calc count(path=/a/*)", "wildcard"),
                              ("-calc percent(status>=500&&path=/a)", "a single condition"),
                              ("-calc distinct(user)", "count(distinct user)"), ("-distinct user", "count(distinct FIELD)"),
                              ("-percentile 95", "p95(took)"), ("-slowest 10", "-sort took -m 10")):
            with self.subTest(flags):
                self.assertIn(advice, self.attempt("query", *flags.split(), "-files", path, code=2)[1])

    def test_the_variable_of_oklog_patterns_does_not_sort_a_query(self):
        path = self.file("app.log", "rare=1\nrare=2\n")
        self.assertEqual(self.attempt("query", "-files", path, env={"OKLOG_SORT": "rare"})[0], "rare=1\nrare=2\n")


if __name__ == "__main__":
    unittest.main()
