"""Tests `oklog query -files s3://...` and `oklog cat s3://...`, which read a bucket without a node.

The results are compared with those from the node's data directory."""
import hashlib
import json
import os
import socketserver
import tempfile
import threading
import time
import unittest
import urllib.request

import oklog
import s3_servers

URL = "s3://logs/prod"
HOURS = 3
EACH = 4000
BEGIN = (int(time.time()) // 86400 - 3) * 86400


def trace(n):
    return hashlib.md5(str(n).encode()).hexdigest()


def line(n):
    return json.dumps({"n": n, "status": 200 + n * n % 7, "trace": trace(n), "msg": "request served"})


def fill(server, where):
    """Starts a node, waits until it has uploaded HOURS hourly partitions, and stops it."""
    flags = (*server.node_flags(), "-bucket.hold", "1s", "-store.columns", "on", *oklog.QUICK)
    node = oklog.Node(where, flags=flags, env=server.env()).start()
    try:
        values = [[str(BEGIN * 10**9 + n * 3600 * 10**9 // EACH), line(n)] for n in range(HOURS * EACH)]
        body = json.dumps({"streams": [{"stream": {"job": "shop"}, "values": values}]}).encode()
        request = urllib.request.Request(f"http://{node.api}/loki/api/v1/push", body, {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=oklog.PATIENCE).close()
        day = time.strftime("%Y-%m-%d", time.gmtime(BEGIN))
        oklog.until(lambda: len(server.keys("/hours/")) >= HOURS and server.keys("/days/" + day), "objects and their day list")
        node.stop()
    finally:
        node.kill()


class BucketFiles(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        scratch = tempfile.TemporaryDirectory()
        cls.addClassCleanup(scratch.cleanup)
        cls.server = s3_servers.S3rver(os.path.join(scratch.name, "s3"))
        cls.addClassCleanup(cls.server.stop)
        cls.server.start()
        cls.data = os.path.join(scratch.name, "data")
        os.mkdir(cls.data)
        fill(cls.server, cls.data)
        cls.objects = cls.server.keys("/hours/")

    def run_with_keys(self, verb, *args, code=0):
        done = oklog.run(verb, *self.server.flags(), *args, env=self.server.env())
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout.decode(), done.stderr.decode()

    def query(self, *args, code=0):
        return self.run_with_keys("query", "-files", URL, *args, code=code)

    def test_results_from_the_bucket_match_those_from_the_data_directory(self):
        second_hour = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(BEGIN + 3600))
        for asked in ([], ["-q", trace(77)], ["-c", "-q", "201"], ["-m", "3", "-order", "desc", "-ulid"], ["-n", "5"],
                      ["-C", "2", "-q", trace(EACH)], ["-n", "2", "-B", "1", "-q", "abc"], ["-top", "status"], ["-every", "1h"],
                      ["-calc", "avg(n)", "-by", "job"], ["-where", "n=5", "-fields", "time,job,status"],
                      ["-from", second_hour, "-m", "1", "-o", "json"]):
            with self.subTest(asked):
                on_disk = oklog.run("query", "-files", self.data, *asked)
                self.assertEqual(on_disk.returncode, 0, on_disk.stderr)
                self.assertTrue(self.query(*asked)[0] == on_disk.stdout.decode())

    def test_a_search_term_is_accepted_after_the_bucket_url_and_the_explain_flag_reports_the_s3_requests(self):
        out, err = self.query("-explain", trace(5))
        self.assertEqual(out, line(5) + "\n")
        self.assertRegex(err, r"bucket +\d+  request\(s\), which read [\d.]+ .?i?B")
        self.assertIn("Later lines may not have been uploaded from the nodes", err)
        self.assertNotIn("part of an ID", err)
        self.assertIn("the bucket has no lines from before", self.query("-from", "2020-01-01", "nowhere", code=1)[1])

    def test_a_search_for_part_of_an_id_succeeds_and_the_explain_flag_reports_its_cost(self):
        out, err = self.query(trace(5)[2:14])
        self.assertEqual(out, line(5) + "\n")
        self.assertIn("part of an ID", err)

    def test_reaching_the_query_size_limit_makes_the_result_partial(self):
        self.assertIn("Searching the rest would read about", self.query("-bucket.query-max", "100KB", "-c", "e", code=3)[1])
        self.query("-bucket.query-max", "100KB", "-allow-partial", "-c", "-q", "nowhere", code=1)

    def test_a_missing_object_makes_the_result_partial(self):
        key = self.objects[1]
        self.addCleanup(self.server.put, key, self.server.get(key))
        self.server.delete(key)
        out, err = self.query("-c", code=3)
        self.assertEqual(int(out), (HOURS - 1) * EACH)
        self.assertIn("partial", err)
        self.run_with_keys("cat", "s3://logs/" + key, code=2)

    def test_the_cat_command_prints_the_lines_of_one_s3_object_or_of_the_whole_bucket(self):
        self.assertTrue(self.run_with_keys("cat", "s3://logs/" + self.objects[0])[0].splitlines() == list(map(line, range(EACH))))
        self.assertEqual(self.run_with_keys("cat", URL)[0].count("\n"), HOURS * EACH)

    def test_invalid_arguments_are_explained(self):
        for args, said in ((["query", "-files", "s3://logs/nosuch"], "s3://logs/nosuch"),
                           (["query", "-files", URL, "-files", self.data], "cannot be combined with other files"),
                           (["query", "-files", "s3://logs/" + self.objects[0]], "oklog cat"),
                           (["query", "word", URL], "-files " + URL),
                           (["query", "-files", self.data], "has no effect"),
                           (["cat", self.data], "has no effect"),
                           (["cat", URL, self.data], "cannot read both")):
            with self.subTest(args):
                self.assertIn(said, self.run_with_keys(*args, code=2)[1])


class WrongScheme(unittest.TestCase):
    def test_an_http_endpoint_for_a_tls_server_gets_a_hint(self):
        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                while self.rfile.readline().strip():
                    pass
                self.wfile.write(self.server.response)

        # A TLS server either explains the mistake without encryption or closes the connection.
        for response in (b"HTTP/1.1 400 Bad Request\r\nContent-Length: 19\r\n\r\nThis port is HTTPS.", b""):
            with self.subTest(response), socketserver.TCPServer(("127.0.0.1", 0), Handler) as server:
                server.response = response
                threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
                try:
                    done = oklog.run("query", "-files", URL, "-bucket.endpoint", f"http://127.0.0.1:{server.server_address[1]}",
                                     env={"AWS_ACCESS_KEY_ID": "test-id", "AWS_SECRET_ACCESS_KEY": "test-secret"})
                finally:
                    server.shutdown()
                self.assertEqual(done.returncode, 2, done.stderr)
                self.assertIn(b"-bucket.endpoint with https://", done.stderr)


if __name__ == "__main__":
    unittest.main()
