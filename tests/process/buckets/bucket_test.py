"""Tests nodes against a real S3 server. This file uses s3rver, and bucket_ceph_test.py uses Ceph's gateway.

To run the mixed-version test: OKLOG_RELEASED=/path/to/an/older/oklog python3 -m buckets.bucket_test Mixed"""
import contextlib
import datetime
import glob
import hashlib
import http.server
import json
import os
import random
import select
import socket
import subprocess
import threading
import unittest

import member
import oklog
import released
import s3_servers

DAYS = range(4, 20)  # ago
FAST = (*oklog.QUICK, "-bucket.hold", "4s")  # Listing the bucket must take under half of this, even on a busy machine.
LONG_AGO = ("-from", "720h")


def trace(day, n):
    return hashlib.md5(f"{day} {n}".encode()).hexdigest()


def old_lines():
    """Returns 50 lines for each day in DAYS, oldest first. The lines of a day all fall within one hour."""
    noon = datetime.datetime.now(datetime.timezone.utc).replace(hour=12, minute=0, second=0, microsecond=0)
    return "".join(
        json.dumps({"time": (noon - datetime.timedelta(days=day, seconds=-n)).isoformat(), "status": 500 if n == 7 else 200,
                    "trace": trace(day, n)}) + "\n" for day in reversed(DAYS) for n in range(50)).encode()


def on_disk(node, state="flushed"):
    return glob.glob(os.path.join(node.where, "store", "*." + state))


class WithServer(member.Case):
    kind = s3_servers.S3rver

    def setUp(self):
        super().setUp()
        self.server = self.kind(os.path.join(self.where, "s3"))
        self.addCleanup(self.server.stop)
        self.text = old_lines()

    def node_with_bucket(self, name, *flags, env=None):
        where = os.path.join(self.where, name)
        os.makedirs(where, exist_ok=True)
        return self.node(*FAST, *self.server.node_flags(), *flags, where=where, env={**self.server.env(), **(env or {})}).start()

    def send_old_lines(self, node):
        done = oklog.run("forward", "-time", "line", self.private_file("old.log", self.text.decode()), "tcp://" + node.durable)
        self.assertEqual(done.returncode, 0, done.stderr)

    def move_old_lines(self, node):
        self.send_old_lines(node)
        oklog.until(lambda: len(on_disk(node, "released")) >= len(DAYS) and not on_disk(node), "the hours to leave the disk",
                    patience=2 * oklog.PATIENCE)
        self.assertGreaterEqual(len(self.server.keys("/hours/")), len(DAYS))

    def finds_all(self, node):
        def whole():
            done = node.query(*LONG_AGO, "trace")
            return done.returncode == 0 and done.stdout == self.text
        oklog.until(whole, "every old line, in a complete answer")

    def status_says(self, node, text):
        oklog.until(lambda: text in oklog.run("status", "-store", node.api).stdout, f"a status with {text}")

    def without_node(self, *args):
        return oklog.run("query", *LONG_AGO, "-files", "s3://logs/prod", *self.server.flags(), *args, env=self.server.env())


class WholeWay(WithServer):
    def test_partitions_are_uploaded_can_be_searched_and_survive_the_loss_of_all_nodes(self):
        self.server.start()
        node = self.node_with_bucket("first", "-store.segment-retain", "48h")
        self.move_old_lines(node)
        self.finds_all(node)
        self.assertEqual(node.query(*LONG_AGO, "-c", "-where", "status=500").stdout, b"%d\n" % len(DAYS))
        self.assertEqual(self.without_node("trace").stdout, self.text)

        first = self.server.keys("/hours/")[0]
        printed = oklog.run("cat", *self.server.flags(), "s3://logs/" + first, env=self.server.env()).stdout
        self.assertEqual(printed.count(b"trace"), 50)
        self.assertIn(trace(DAYS[-1], 0).encode(), printed)
        packed = self.server.get(self.server.keys("/days/")[0])
        day_list = subprocess.run(["zstdcat"], input=packed, capture_output=True, check=True)
        self.assertTrue(all(json.loads(line) for line in day_list.stdout.splitlines()))

        oklog.until(lambda: self.server.keys("/head"), "a week")
        found = self.without_node("-explain", trace(15, 3))
        self.assertEqual((found.returncode, found.stdout.count(b"\n")), (0, 1), found.stderr)
        self.assertRegex(found.stderr, rb"\d+  request")
        self.assertEqual(oklog.run("verify", "-store", node.api, "-bucket").returncode, 0)

        node.kill()
        old_id = first.split("/")[1]
        heir = self.node_with_bucket("second")
        self.status_says(heir, old_id.encode())
        oklog.until(lambda: oklog.run("bucket", "adopt", "-store", heir.api, old_id).returncode == 0, "the adoption")
        self.finds_all(heir)

    def test_a_multipart_upload_creates_either_the_whole_object_or_nothing(self):
        part = 5 << 20  # This is the smallest part size that S3 accepts.
        body = random.Random(1).randbytes(2 * part + 1001)
        with open(os.path.join(self.where, "large"), "wb") as file:
            file.write(body)

        def put(size):
            return subprocess.run([os.environ["PUT_IN_PARTS"], self.server.endpoint, self.server.key_id, self.server.secret,
                                   file.name, str(size), str(part)], capture_output=True, timeout=oklog.PATIENCE, check=False)
        self.server.start()
        self.assertIn(b"part 3: the file to upload is shorter", put(len(body) + 1).stderr)
        self.assertEqual(self.server.request("GET", "/parts")[0], 404)
        done = put(len(body))
        self.assertEqual((done.returncode, done.stdout), (0, b"5 requests\n"), done.stderr)
        self.assertTrue(self.server.get("parts") == body)

    def test_a_missing_s3_object_makes_a_result_partial_only_if_the_query_covers_the_day_of_that_object(self):
        self.server.start()
        node = self.node_with_bucket("node", "-store.segment-retain", "48h", "-bucket.cache", "0")
        self.move_old_lines(node)
        self.server.delete(self.server.keys("/hours/")[0])
        self.assertEqual(node.query(*LONG_AGO, "trace").returncode, 3)
        self.assertEqual(self.without_node("trace").returncode, 3)
        oklog.until(lambda: node.query("-from", "240h", "trace").returncode == 0, "a complete answer about later days")
        self.status_says(node, b"lifecycle")

    def test_an_erased_line_is_hidden_from_every_reader_and_then_removed_from_the_bucket(self):
        self.server.start()
        node = self.node_with_bucket("node", "-store.segment-retain", "48h", "-store.erase-delay", "100ms")
        self.move_old_lines(node)
        self.finds_all(node)
        secret = trace(DAYS[-1], 3).encode()
        old = self.server.keys("/hours/")[0]
        old_bytes = self.server.get(old)
        done = oklog.run("erase", "-store", node.api, "-yes", "-where", "trace=" + secret.decode())
        self.assertEqual(done.returncode, 0, done.stderr)
        self.text = b"".join(line for line in self.text.splitlines(keepends=True) if secret not in line)
        self.finds_all(node)
        oklog.until(lambda: json.loads(node.get("/-/erase")[2])["erasures"][0]["gone"], "a receipt that says gone",
                    patience=2 * oklog.PATIENCE)
        self.assertNotIn(old, self.server.keys("/hours/"))
        self.finds_all(node)
        self.assertEqual(oklog.run("verify", "-store", node.api, "-bucket").returncode, 0)
        self.assertNotIn(secret, b"".join(self.server.get(key) for key in self.server.keys("/erasures/")))
        node.kill()
        found = self.without_node("trace")
        self.assertEqual((found.returncode, found.stdout), (0, self.text), found.stderr)

        def cat(url):
            return oklog.run("cat", *self.server.flags(), url, env=self.server.env()).stdout
        # Put the object's old content back, so that the line stays hidden only because the erasure lists its ID.
        self.server.put(old.replace("/hours/", "/copy/"), old_bytes)
        self.assertIn(secret, cat("s3://logs/" + old.replace("/hours/", "/copy/")))
        for key in self.server.keys("/days/"):
            self.server.delete(key)
        self.server.put(old, old_bytes)
        self.assertEqual(cat("s3://logs/" + old).count(b"trace"), 49)
        self.assertNotIn(secret, cat("s3://logs/prod"))
        self.assertEqual(self.without_node("trace").stdout, self.text)


class Away(WithServer):
    def test_while_the_bucket_is_down_recent_results_are_complete_and_old_partitions_stay_on_disk(self):
        node = self.node_with_bucket("node", "-store.segment-retain", "48h")
        self.send_old_lines(node)
        node.forward(b"a recent line\n")
        self.status_says(node, b"cannot reach " + self.server.endpoint.encode())
        done = node.query("recent")
        self.assertEqual((done.returncode, done.stdout), (0, b"a recent line\n"), done.stderr)
        self.assertEqual(node.query(*LONG_AGO, "trace").stdout, self.text)
        self.server.start()
        oklog.until(lambda: len(on_disk(node)) == 1, "the old hours to leave the disk", patience=2 * oklog.PATIENCE)
        self.server.stop()
        oklog.until(lambda: node.query(*LONG_AGO, trace(9, 9)).returncode == 3, "a partial answer")
        self.assertEqual(node.query("recent").returncode, 0)


class MetadataService(http.server.BaseHTTPRequestHandler):
    """A mock of the EC2 metadata service that listens on a loopback address."""

    def answer(self, text):
        self.server.asked.append(self.path)
        self.send_response(200 if text else 401)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_PUT(self):
        self.answer("pass" if self.headers["X-aws-ec2-metadata-token-ttl-seconds"] else "")

    def do_GET(self):
        keys = json.dumps({"AccessKeyId": "S3RVER", "SecretAccessKey": "S3RVER", "Token": ""})
        said = keys if self.path.endswith("/logs") else "logs\n"
        self.answer(said if self.headers["X-aws-ec2-metadata-token"] == "pass" else "")

    def log_message(self, *_):
        pass


class Proxy(http.server.BaseHTTPRequestHandler):
    """A mock proxy that accepts CONNECT from the user ann with the password p@ss, and always connects to the test's
    S3 server."""

    def do_CONNECT(self):
        allowed = self.headers["Proxy-Authorization"] == "Basic YW5uOnBAc3M="
        if allowed:
            self.server.asked.append(self.path)
        self.send_response(200 if allowed else 407)
        self.end_headers()
        if not allowed:
            return
        with socket.create_connection(("127.0.0.1", self.server.s3_port)) as far, contextlib.suppress(ConnectionError):
            other = {self.connection: far, far: self.connection}
            while data := (ready := select.select(list(other), [], [])[0][0]).recv(65536):
                other[ready].sendall(data)

    def log_message(self, *_):
        pass


def start_mock(test, handler):
    mock = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    mock.asked, mock.address = [], f"127.0.0.1:{mock.server_port}"
    threading.Thread(target=mock.serve_forever, daemon=True).start()
    test.addCleanup(mock.server_close)
    test.addCleanup(mock.shutdown)
    return mock


def start_proxy(test):
    proxy = start_mock(test, Proxy)
    proxy.s3_port = test.server.port
    return proxy


class Keys(WithServer):
    def test_invalid_s3_access_keys_cause_an_error_that_does_not_reveal_the_keys(self):
        self.server.start()
        keys = self.private_file("keys", "[default]\naws_access_key_id = hush-id\naws_secret_access_key = hush-secret\n"
                                         "aws_session_token = hush-token\n")
        node = self.node_with_bucket("node", "-bucket.keys", keys, "-debug")
        self.status_says(node, b"does not recognize the access key")
        refused = self.without_node("-bucket.keys", keys, "trace")
        self.assertIn(b"does not recognize the access key", refused.stderr)
        with open(f"/proc/{node.process.pid}/cmdline", "rb") as f:
            shown = [f.read(), node.log().encode(), refused.stderr]
        shown += [node.get(route)[2] for route in ("/metrics", "/-/status", "/-/keep")]
        self.assertEqual([text for text in shown if b"hush" in text], [])

    def test_the_cloud_metadata_service_is_asked_for_credentials_only_if_it_is_explicitly_enabled(self):
        self.server.start()
        mock = start_mock(self, MetadataService)
        env = {"AWS_EC2_METADATA_SERVICE_ENDPOINT": f"http://127.0.0.1:{mock.server_port}", "AWS_ACCESS_KEY_ID": ""}
        refused = oklog.run("query", "-files", "s3://logs/prod", *self.server.flags(), "x", env=env)
        self.assertEqual((refused.returncode, mock.asked), (2, []))
        self.assertIn(b"-bucket.keys instance", refused.stderr)
        self.send_old_lines(self.node_with_bucket("node", "-bucket.keys", "instance", env=env))
        oklog.until(lambda: self.server.keys("/hours/"), "an upload")
        self.assertEqual(len(mock.asked), 3)

    def test_a_private_ca_for_the_bucket_can_be_set_with_either_the_bucket_ca_flag_or_the_tls_ca_flag(self):
        certs = os.path.join(self.where, "certs")
        self.assertEqual(oklog.run("tls", certs, "localhost").returncode, 0)
        self.server.start("--key", f"{certs}/localhost.key", "--cert", f"{certs}/localhost.crt")
        self.server.flags = lambda: ["-bucket.endpoint", f"https://localhost:{self.server.port}"]
        self.assertIn(b"-bucket.ca", self.without_node("trace").stderr)
        self.send_old_lines(self.node_with_bucket("node", "-bucket.ca", f"{certs}/ca.crt"))
        oklog.until(lambda: self.without_node("-tls.ca", f"{certs}/ca.crt", "trace").stdout == self.text, "the lines, over TLS")
        proxy = start_proxy(self)
        found = self.without_node("-bucket.ca", f"{certs}/ca.crt", "-bucket.proxy", f"http://ann:p%40ss@{proxy.address}", "trace")
        self.assertEqual((found.stdout, set(proxy.asked)), (self.text, {f"localhost:{self.server.port}"}), found.stderr)

    def test_a_proxy_is_used_only_when_configured_and_only_for_the_bucket(self):
        self.server.start()
        proxy, metadata = start_proxy(self), start_mock(self, MetadataService)
        env = {"http_proxy": f"http://ann:p%40ss@{proxy.address}", "no_proxy": "", "NO_PROXY": "",
               "AWS_EC2_METADATA_SERVICE_ENDPOINT": f"http://{metadata.address}"}

        def complaint(*flags, **more):
            return oklog.run("query", "-files", "s3://logs/prod", *self.server.flags(), *flags, "x",
                             env={**self.server.env(), **env, **more}).stderr
        self.assertIn(b"HTTP_PROXY is set but is ignored for the bucket: add `-bucket.proxy env`", complaint())
        self.assertNotIn(b"PROXY", complaint("-bucket.proxy", "env", no_proxy="example.com, 127.0.0.1"))
        self.assertRegex(complaint(AWS_ENDPOINT_URL="http://127.0.0.1:1"),
                         rb"AWS_ENDPOINT_URL is set but is ignored.*-bucket.endpoint")
        self.assertEqual(proxy.asked, [])
        refused = complaint("-bucket.proxy", f"http://ann:hush@{proxy.address}")
        self.assertIn(b"the proxy " + proxy.address.encode() + b": it responded with 407", refused)
        self.assertNotIn(b"hush", refused)
        self.node_with_bucket("node", "-bucket.proxy", "env", "-bucket.keys", "instance", env=env)
        oklog.until(lambda: self.server.keys("/alive"), "an upload")
        self.assertEqual((set(proxy.asked), len(metadata.asked)), ({f"127.0.0.1:{self.server.port}"}, 3))


class Flags(oklog.Case):
    def test_invalid_bucket_flags_are_rejected_at_startup(self):
        here = ("-bucket", "s3://logs", "-bucket.endpoint", "http://127.0.0.1:1")
        open_file = self.private_file("keys", "aws_access_key_id = a\naws_secret_access_key = b\n")
        os.chmod(open_file, 0o644)
        os.chmod(self.where, 0o755)
        for flags, why in ((("-bucket.keep", "1y"), b"no effect without -bucket"),
                           (("-bucket.region", "eu-west-1"), b"no effect without -bucket"),
                           (("-bucket", "https://minio/logs"), b"-bucket.endpoint"),
                           (here, b"AWS_ACCESS_KEY_ID"),
                           ((*here, "-bucket.sse", "yes"), b"expected AES256"),
                           ((*here, "-bucket.sse-key", "k"), b"no effect without -bucket.sse"),
                           ((*here, "-bucket.proxy", "socks5://127.0.0.1:1"), b"expected http://"),
                           ((*here, "-bucket.ca", open_file), b"begins with https://"),
                           ((*here, "-bucket.style", "virtual"), b"host or path"),
                           ((*here, "-bucket.keys", open_file), b"chmod 600")):
            done = oklog.run("store", "-store.path", os.path.join(self.where, "store"), *flags, env={"AWS_ACCESS_KEY_ID": ""})
            self.assertEqual(done.returncode, 2, flags)
            self.assertIn(why, done.stderr)


@unittest.skipUnless(released.is_older_than("store", "-bucket"), "OKLOG_RELEASED does not name a version without buckets")
class Mixed(WithServer):
    def test_uploads_and_retention_rules_take_effect_only_after_an_older_node_is_upgraded(self):
        self.server.start()
        with_bucket = (*FAST, *self.server.node_flags(), "-store.segment-retain", "720h")
        nodes = [self.member(os.path.join(self.where, f"n{n}"), n, 2, flags=with_bucket) for n in range(2)]
        older, newer = nodes
        older.binary, older.flags = os.environ["OKLOG_RELEASED"], [*oklog.QUICK, "-store.segment-retain", "720h"]
        for node in nodes:
            os.makedirs(node.where)
            node.env = self.server.env()
            self.addCleanup(node.kill)
            node.start()
        self.see(nodes, 2)
        newer.forward(b"a line\n")
        self.status_says(newer, b"upgrade")
        self.assertIn(older.ip.encode(), oklog.run("keep", "-store", newer.api).stdout)
        oklog.run("keep", "-store", newer.api, "default", "-disk", "90d", "-bucket", "2y")
        self.drained(nodes)
        self.assertEqual(newer.lines("line"), b"a line\n")
        self.assertEqual(self.server.keys(), [])

        self.assertEqual(older.stop(), 0)
        older.binary, older.flags = oklog.BIN, list(with_bucket)
        older.start()
        oklog.until(lambda: json.loads(newer.get("/-/keep")[2])["in_force"], "rules to take effect")
        self.send_old_lines(newer)
        oklog.until(lambda: len(self.server.keys("/hours/")) >= len(DAYS), "uploads")
        self.finds_all(older)


if __name__ == "__main__":
    unittest.main()
