"""Tests `-explain`, the slow query log and `-store.disable-shortcuts`."""
import http.server
import json
import os
import re
import subprocess
import threading
import unittest
import urllib.parse
import urllib.request

import cluster
import oklog

SECRET = "hunter2"
LINES = "".join(f"level={'warn' if i % 10 else 'error'} user={SECRET if i == 7 else 'ann'} took={i} paid\n" for i in range(100))
TOTAL = r"records +\d+  coverage full, 0 error\(s\)\n"
TABLE = r"(?m)^blocks +[\d,]+  considered(?:.*\n)+?" + TOTAL
STEP = r"(?m)^ ([a-z-]+) +([\d,]+) +[\d,]+ +\d+\.\d"


class ExplainCase(cluster.ClusterCase):
    def send(self, node, topic="shop", token=None):
        request = urllib.request.Request(f"http://{node.api}/ingest/lines?topic={topic}&label.app=pay", LINES.encode(),
                                         {"Authorization": f"Bearer {token}"} if token else {})
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()
        oklog.until(node.queue_is_empty, "the lines to be stored")

    def report(self, *args, env=None):
        done = oklog.run(*args, "-explain", env=env)
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.stderr.decode()

    def kinds(self):
        """Returns a command line for each kind of query, and the plan that -explain shows for it."""
        entries = self.private_file("entries", SECRET + "\n")
        return ((["query", "paid"], "return all matching line(s)"),
                (["query", "-m", "3"], "return the first 3 matching line(s)"),
                (["query", "-n", "3"], "return the last 3 matching line(s)"),
                (["query", "-n", "2", "-C", "1", "error"], "return the last 2 matching line(s) with context"),
                (["query", "-fields", "time,user"], "return all matching line(s)"),
                (["query", "-c", "-where", "app=pay"], "count the lines"),
                (["query", "-top", "level"], "count the lines by level"),
                (["query", "-every", "1m", "-by", "level"], "count the lines by level every 1m"),
                (["query", "-calc", "p95(took)"], "compute p95(took)"),
                (["query", "-list", entries], "count the lines of each list entry"),
                (["tail"], "return the last 10 matching line(s)"),
                (["logs", "paid"], "return all matching line(s)"),
                (["patterns"], "group the lines by pattern"))

    def kinds_on_nodes(self):
        return (*self.kinds(), (["query", "-nocopy"], "return all matching line(s)"),
                (["query", "-stats"], "return all matching line(s)"), (["changes"], "compare the lines with a baseline"))

    def check_reports(self, kinds, *source, table=TABLE, env=None):
        reports = []
        for args, plan in kinds:
            with self.subTest(args):
                reports.append(self.report(*args, *source, env=env))
                self.assertRegex(reports[-1], table + rf"plan +{re.escape(plan)}\n(?: {{14}}.*\n)*? {{14}}.*row-scan")
        return reports


class Explain(ExplainCase):
    def test_every_kind_of_query_reports_its_plan_and_its_shortcuts_on_a_node_and_in_its_data_directory(self):
        n = self.member("n1").start()
        self.send(n)
        for report in self.check_reports(self.kinds_on_nodes(), "-store", n.api):
            self.assertRegex(report, STEP)
            self.assertNotRegex(report, r"(?m)^(figures|switched off) ")
        self.assertRegex(self.report("query", "-store", n.api, "-where", "app=pay"),
                         r"\nlabel sets +\d+ evaluated, [1-9]\d* matched\n")
        self.assertEqual(self.report("query", "-store", n.api, "-n", "2", "-C", "1", "error").count("\nplan "), 2)
        for flags in (["-top", "level"], ["paid"], ["-nocopy"], ["-stats"]):
            self.assertEqual(n.lines("-explain", *flags), n.lines(*flags), flags)
        self.assertEqual(oklog.run("case", "add", "leak", SECRET, "-store", n.api).returncode, 0)
        self.check_reports([(["query", "-case", "leak", "-c"], "count the lines")], "-store", n.api)
        n.stop()
        for report in self.check_reports(self.kinds(), "-files", n.where):
            self.assertRegex(report, STEP)

    def test_in_a_cluster_the_report_names_the_slowest_node(self):
        nodes = [self.member("n1", "-name", "n1").start()]
        nodes += [self.member(name, "-name", name, peer=nodes[0]).start() for name in ("n2", "n3")]
        self.see(nodes, "alive", "alive", "alive")
        self.formed(nodes)
        self.send(nodes[1])
        oklog.until(lambda: b"coverage full" in nodes[0].query("-c", "-explain").stderr, "complete results")
        for report in self.check_reports(self.kinds_on_nodes(), "-store", nodes[0].api):
            self.assertRegex(report, STEP)
            self.assertRegex(report, r"\nnodes +snapshots \d+\.\d ms; slowest .*n[123]")

    def test_a_token_that_is_limited_to_some_topics_learns_only_the_plan(self):
        access = self.private_file("access")
        admin = self.make_token(access, "ops", "-may", "admin", "-topics", "*")
        team = self.make_token(access, "shop", "-may", "read", "-topics", "shop")
        n = self.member("n1", "-access", access, "-store.disable-shortcuts", "count-index").start()

        def summary(token, route):
            status, _, body = n.get("/store/" + route, {"Authorization": f"Bearer {token}"})
            self.assertEqual(status, 200, body)
            last = json.loads(body.splitlines()[-1])
            return next((last[key] for key in ("answer", "coverage") if isinstance(last.get(key), dict)), last)

        def figures(token):
            routes = ("query?summary=1&q=paid", "histogram", "fields?name=level", "calc?calc=count", "patterns", "changes")
            return [{key: summary(token, route)[key] for key in ("explain", "blocks", "bytes", "segments", "seconds")}
                    for route in routes]

        before = figures(team)
        self.send(n, "bank", admin)
        self.assertEqual(figures(team), before, "the lines of another topic changed what the team sees")
        self.assertTrue(all(list(seen["explain"]) == ["plan"] for seen in before), before)
        self.assertTrue(all("steps" in seen["explain"] for seen in figures(admin)))
        frames = n.get("/store/records", {"Authorization": f"Bearer {team}"})[2]
        self.assertRegex(frames, rb'"explain":\{"plan":\[[^\]]*\]\}')

        self.send(n, "shop", admin)
        for report in self.check_reports(self.kinds_on_nodes(), "-store", n.api, table=TOTAL, env={"OKLOG_TOKEN": team}):
            self.assertRegex(report, r"\nfigures +withheld, because your access is limited to some topics\n")
            self.assertNotRegex(report, r"(?m)^(shortcut|label sets|also used|switched off|nodes) |^blocks ")

    def test_text_files_and_followed_lines_have_no_figures_and_the_report_explains_that(self):
        log = self.private_file("app.log", LINES)
        entries = self.private_file("entries", SECRET + "\n")
        for args, matches in ((["query", "error"], 10), (["query", "-top", "level"], 100), (["query", "-list", entries], 1),
                              (["patterns"], 100)):
            self.assertRegex(self.report(*args, "-files", log),
                             rf"1 file\(s\), {len(LINES)} bytes of text, {matches} match\(es\) in \S+\nplan +read every line")
        n = self.member("n1").start()
        self.send(n)
        with open(os.path.join(self.where, "follow.err"), "w+") as err:
            self.popen("query", "-store", n.api, "-f", "-explain", stdout=subprocess.DEVNULL, stderr=err)

            def written():
                with open(err.name) as f:
                    return f.read()

            oklog.until(lambda: "-explain covers only stored lines" in written(), "the note about new lines")
            self.assertRegex(written(), TABLE + "plan ")

    def test_the_report_explains_that_an_older_node_sends_no_plan(self):
        class Older(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                body = b'{"coverage":"full","missing":[],"records":0,"errors":0}\n'
                self.send_response(200)
                self.send_header("X-Oklog-Coverage", "full")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Older)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        self.assertRegex(self.report("query", "-store", f"127.0.0.1:{server.server_port}", "-nocopy"),
                         TABLE + r"plan +unknown, because the node runs an older version\n\Z")


class Switches(ExplainCase):
    def test_shortcuts_that_are_switched_off_are_logged_reported_and_not_used(self):
        def used(node):
            report = self.report("query", "-store", node.api, "-c", "-where", "app=other")
            return report, {name for name, blocks in re.findall(STEP, report) if blocks != "0"}

        n = self.member("n1").start()
        self.send(n)
        self.assertIn("prune-labels", used(n)[1])
        top = n.lines("-top", "level")
        n.stop()
        config = self.private_file("oklog.yaml", "store.disable-shortcuts: [prune-labels, count-index]\n")
        n = self.member("n1", "-config", config).start()
        oklog.until(lambda: "shortcuts=prune-labels,count-index" in n.log(), "the warning at startup")
        report, shortcuts = used(n)
        self.assertIn("\nswitched off  prune-labels, count-index\n", report)
        self.assertNotIn("prune-labels", shortcuts)
        n.stop()
        n = self.member("n1", "-store.disable-shortcuts", "all").start()
        self.assertEqual((used(n)[1], n.lines("-top", "level")), ({"row-scan"}, top))

    def test_invalid_values_are_refused(self):
        for flag, value, why in (("-store.disable-shortcuts", "warp", "prune-labels"),
                                 ("-store.disable-shortcuts", "row-scan", "all"), ("-store.slow-query", "soon", "soon")):
            n = self.member("n1", flag, value).spawn()
            self.assertEqual(n.wait(), 2)
            self.assertRegex(n.log(), rf"{flag}: .*{why}")


class SlowQueries(ExplainCase):
    def test_every_kind_of_query_is_logged_once_and_without_its_search_terms(self):
        n = self.member("n1", "-store.slow-query", "1ns").start()
        self.send(n)
        entries = self.private_file("entries", SECRET + "\n")

        def logged():
            return re.findall(r'msg="a query was slow" kind=(\S+) took=\S+ from=\S+ to=\S+ fields=(\S+)', n.log())

        def command(*args):
            return lambda: self.assertIn(oklog.run(*args, "-store", n.api).returncode, (0, 1))

        def route(path, **parameters):
            return lambda: self.assertEqual(n.get(path + "?" + urllib.parse.urlencode(parameters))[0], 200)

        selector = f'{{app="pay",app!="{SECRET}"}}'
        queries = (
            (command("query", SECRET, "-not", SECRET + "x"), "lines", '""'),
            (command("query", "-c", "-regex", SECRET + ".*", "-where", f"user={SECRET}", "-topic", "shop"), "count", "user"),
            (command("query", "-top", "level", "-search", f"user={SECRET} OR {SECRET}:x"), "top", "level"),
            (route("/store/fields", name=f"user={SECRET}", topic=SECRET), "top", '""'),
            (command("query", "-every", "1m", SECRET), "histogram", '""'),
            (command("query", "-calc", "sum(n)", "-extract", f"{SECRET} took=(?P<n>\\d+)"), "calc", "n"),
            (command("query", "-list", entries), "list", '""'),
            (command("patterns", SECRET), "patterns", '""'),
            (route("/store/changes", q=SECRET), "changes", '""'),
            (route("/store/fields", q=SECRET), "lines", '""'),
            (route("/store/labels", where=f"app={SECRET}"), "labels", "app"),
            (route("/loki/api/v1/query_range", query=f'{selector} |= "{SECRET}" | line_format "{SECRET}"'), "loki-lines", "app"),
            (route("/loki/api/v1/query_range", query=f'sum(rate({selector} |= "{SECRET}" [1m]))'), "loki-metric", "app"),
            (route("/loki/api/v1/patterns", query=selector), "loki-patterns", "app"),
            (route("/loki/api/v1/detected_fields", query=selector), "loki-fields", "app"),
            (route("/loki/api/v1/series", match=selector), "loki-labels", None))
        for number, (run, kind, fields) in enumerate(queries):
            run()
            oklog.until(lambda number=number: len(logged()) > number, f"the entry for query {number} ({kind})")
            self.assertEqual(logged()[number][0], kind)
            if fields:
                self.assertEqual(logged()[number][1], fields, kind)
        self.assertEqual((len(logged()), n.metric("oklog_store_slow_queries_total")), (len(queries), len(queries)))

        added = oklog.run("alert", "add", "leak", "-q", SECRET, "-over", "5m", "-more-than", "5", "-store", n.api)
        self.assertEqual(added.returncode, 0, added.stderr)
        oklog.until(lambda: len(logged()) > len(queries), "the entry for the alert's query")
        n.stop()
        self.assertNotIn(SECRET, n.log())


if __name__ == "__main__":
    unittest.main()
