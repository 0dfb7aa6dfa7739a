"""Tests queries that read the fields and levels of log formats, in local files and on a node."""
import http.client
import http.server
import json
import pathlib
import subprocess
import threading
import urllib.parse

import oklog

HEAD = "2027-01-02 12:44:18.539 UTC [702] shop@orders "
POSTGRESQL = [HEAD + "LOG:  duration: 1303.103 ms  statement: select * from t where user=7",
              HEAD + "LOG:  duration: 12.500 ms  statement: select 1",
              HEAD + "ERROR:  relation \"carts\" does not exist",
              "a line that does not fit user=guest"]
SHOP_FORMAT = """name: shop
entries:
  - '{time} <{level}> {logger:word}: {message}'
levels: {X9: error, X1: info}
fields:
  - 'spent {duration:ms} millis'
samples:
  - '2027-01-02 12:00:00 <X9> pay: spent 5 millis'
"""
SHOP = ["2027-01-02 12:00:00 <X9> pay: spent 1250 millis", "2027-01-02 12:00:01 <X1> cart: spent 3 millis"]


def text_of(lines):
    return "".join(line + "\n" for line in lines)


class FormatCase(oklog.Case):
    def write(self, name, text):
        path = pathlib.Path(self.where) / name
        path.write_text(text, encoding="utf-8")
        return str(path)

    def output(self, done, code=0):
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.decode()

    def check_postgresql(self, query):
        """Checks the results of `query`, which searches the lines in POSTGRESQL."""
        def printed(*flags, code=0):
            return self.output(query(*flags), code)

        self.assertEqual(printed("-where", "duration>1s"), POSTGRESQL[0] + "\n")
        self.assertEqual(printed("-c", "-where", "duration=12.500ms"), "1\n")
        self.assertEqual(printed("-c", "-search", "database:orders duration>1s"), "1\n")
        self.assertEqual(printed("-c", "-search", "duration=12.500ms OR user=guest"), "2\n")
        self.assertEqual(printed("-c", "-where", "database!=orders"), "1\n")
        self.assertEqual(printed("-top", "user").split(), ["shop", "3", "guest", "1"])
        self.assertEqual(printed("-c", "-where", "text.user=7"), "1\n")
        self.assertEqual(printed("-c", "-where", "user=7", code=1), "0\n")
        self.assertEqual(printed("-c", "-search", "message:702"), "3\n")
        self.assertEqual(printed("-c", "-extract", r"\[(?P<user>\d+)\]", "-where", "user=702"), "3\n")
        self.assertEqual(printed("-where", "duration<1s", "-fields", "duration,statement"), "12.500ms\tselect 1\n")
        self.assertIn("1.303", printed("-calc", "max(duration)", "-by", "database"))


class Files(FormatCase):
    def test_the_format_of_each_file_is_recognised(self):
        log = self.write("server.log", text_of(POSTGRESQL))
        other = self.write("other.log", "database=other\n")
        self.check_postgresql(lambda *flags: oklog.run("query", *flags, "-files", log))
        self.check_postgresql(lambda *flags: oklog.run("query", *flags, "-files", "-", stdin=text_of(POSTGRESQL).encode()))
        self.assertEqual(self.output(oklog.run("query", "-top", "database", log, other)).split()[:4],
                         ["orders", "3", "other", "1"])
        self.assertEqual(self.output(oklog.run("query", "-n", "1", "-where", "duration", log)), POSTGRESQL[1] + "\n")
        self.assertEqual(self.output(oklog.run("query", "-c", "-format", "none", "-where", "database", log), 1), "0\n")
        self.assertIn(b"database=orders", oklog.run("query", "-where", "databse=orders", log).stderr)

    def test_a_custom_format_is_read_from_a_file(self):
        log, formats = self.write("a.log", text_of(SHOP)), self.write("shop.yaml", SHOP_FORMAT)
        for chosen in ((), ("-format", "shop")):
            done = oklog.run("query", "-formats", formats, *chosen, "-where", "level=error", "-fields", "logger,duration", log)
            self.assertEqual(self.output(done), "pay\t1250ms\n")
        patterns = self.output(oklog.run("patterns", "-formats", formats, "-files", log, "-where", "logger=pay"))
        self.assertIn("\terror\t", patterns)

    def test_a_mistaken_or_unused_format_is_reported(self):
        log = self.write("a.log", text_of(POSTGRESQL))
        for flags, code, hint in [(("-format", "json"), 2, b"-o json"),
                                  (("-format", "postgres"), 2, b"postgresql"),
                                  (("-formats", log), 2, b"line 1"),
                                  (("-format", "redis"), 0, b"-format has no effect")]:
            done = oklog.run("query", *flags, "select", log)
            self.assertEqual(done.returncode, code, flags)
            self.assertIn(hint, done.stderr)


class Stored(FormatCase):
    def setUp(self):
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()

    def push(self, topic, lines, **labels):
        target = {"topic": topic, **{"label." + name.replace("_", "."): value for name, value in labels.items()}}
        connection = http.client.HTTPConnection(self.n.api, timeout=oklog.PATIENCE)
        self.addCleanup(connection.close)
        connection.request("POST", "/ingest/lines?" + urllib.parse.urlencode(target), text_of(lines))
        self.assertLess(connection.getresponse().status, 300)

    def get(self, route, **parameters):
        status, _, body = self.n.get(route + "?" + urllib.parse.urlencode(parameters))
        self.assertEqual(status, 200, body)
        return json.loads(body)

    def test_a_stream_has_the_format_in_its_label_or_in_the_query(self):
        self.push("labelled", POSTGRESQL, oklog_format="postgresql")
        self.push("earlier", POSTGRESQL)
        self.push("explicit", POSTGRESQL, oklog_format="postgresql", database="given", level="debug")
        for _ in ("received", "stored"):
            self.check_postgresql(lambda *flags: self.n.query("-topic", "labelled", *flags))
            self.check_postgresql(lambda *flags: self.n.query("-topic", "earlier", "-format", "postgresql", *flags))
            self.assertEqual(self.n.lines("-top", "database").split(), [b"given", b"4", b"orders", b"3", b"(none)", b"5"])
            self.assertEqual(self.n.lines("-topic", "explicit", "-top", "level").split(), [b"debug", b"4"])
            self.assertEqual(self.n.lines("-c", "-format", "none", "-where", "database=orders"), b"0\n")
            oklog.until(self.n.queue_is_empty, "the lines to be stored")
        refused = self.n.query("-format", "postgres", "-where", "user")
        self.assertEqual(refused.returncode, 2)
        self.assertIn(b"postgresql", refused.stderr)

    def test_every_route_uses_the_fields_and_levels_of_a_custom_format(self):
        self.output(oklog.run("formats", "add", "-store", self.n.api, self.write("shop.yaml", SHOP_FORMAT)))
        stream = self.popen("stream", "-store", self.n.api, "-where", "duration>1s", "-m", "1", stdout=subprocess.PIPE)
        oklog.until(lambda: self.n.metric("oklog_store_streams") == 1, "the stream")
        self.push("shop", SHOP[::-1], oklog_format="shop")
        self.assertEqual(stream.communicate(timeout=oklog.PATIENCE)[0].decode(), SHOP[0] + "\n")
        oklog.until(self.n.queue_is_empty, "the lines to be stored")

        self.assertEqual(self.n.lines("-where", "logger=pay", "-o", "csv", "-fields", "level,duration"),
                         b"level,duration\r\nerror,1250ms\r\n")
        record = self.get("/store/query", where="logger=pay", format="json", format_fields=1, fields="level")
        self.assertEqual(record["fields"], {"level": "error"})
        self.assertEqual(record["format_fields"],
                         {"level": "error", "logger": "pay", "message": "spent 1250 millis", "duration": "1250ms"})
        names = {field["name"] for field in self.get("/store/fields", topic="shop")["fields"]}
        self.assertLessEqual({"level", "logger", "duration"}, names)
        self.assertEqual({row["level"] for row in self.get("/store/patterns", topic="shop")["patterns"]}, {"error", "info"})
        self.assertEqual(self.get("/store/why", where="loger=pay")["search"], "logger=pay")

        selector = '{topic="shop"} | detected_level="error"'
        streams = self.get("/loki/api/v1/query_range", query=selector)["data"]["result"]
        self.assertEqual([value[1] for one in streams for value in one["values"]], [SHOP[0]])
        series = self.get("/loki/api/v1/query", query=f"sum(count_over_time({selector} [1h]))")["data"]["result"]
        self.assertEqual(series[0]["value"][1], "1")


class OlderNode(http.server.BaseHTTPRequestHandler):
    """Imitates a node that knows no formats, and that holds one line with the format postgresql."""

    def do_GET(self):
        asked = urllib.parse.parse_qs(urllib.parse.urlsplit(self.path).query)
        conditions = asked.get("where", [])
        body = b"1\n" if any("oklog.format" in c and "postgresql" in c for c in conditions) else b"0\n"
        self.send_response(200)
        for name in ("Where", "Conditions"):
            self.send_header("X-Oklog-" + name, str(len(conditions)))
        self.send_header("X-Oklog-Coverage", "full")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_):
        pass


class Upgrade(FormatCase):
    def test_k32_a_search_that_depends_on_formats_is_not_left_to_an_older_node(self):
        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), OlderNode)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)

        def count(*flags):
            return oklog.run("query", "-store", f"127.0.0.1:{server.server_port}", "-c", *flags)

        for flags in [("-where", "statement"), ("-format", "redis", "-where", "role")]:
            done = count(*flags)
            self.assertEqual((done.returncode, done.stdout), (2, b""), flags)
            self.assertIn(b"older version", done.stderr)
        for flags in [("-where", "status=502"), ("-where", "upstream"), ("-format", "none", "-where", "statement")]:
            self.assertEqual(count(*flags).stdout, b"0\n", flags)
