"""Tests bucket access with a pod's IAM role. One mock server on loopback acts as the container credentials service,
as STS and as an empty bucket."""
import datetime
import http.server
import json
import os
import ssl
import threading
import time
import unittest
import urllib.parse

import oklog
from buckets import bucket_test

ARN = "arn:aws:iam::1:role/logs+more"


class Cloud(http.server.ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.refusing = False
        self.issued: list[tuple[str, float]] = []  # The token and the expiry time of each set of keys.
        self.used: set[str] = set()  # Each entry has the form "ID SESSION-TOKEN".


class Handler(http.server.BaseHTTPRequestHandler):
    server: Cloud

    def say(self, status: int, text: str = "") -> None:
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def give_keys(self, token: str, by_sts: bool) -> None:
        if self.server.refusing:
            return self.say(403, f"<ErrorResponse><Error><Code>Denied</Code><Message>{token}</Message></Error></ErrorResponse>")
        n, until = len(self.server.issued), time.time() + 6
        self.server.issued.append((token, until))
        keys = {"AccessKeyId": f"id{n}", "SecretAccessKey": "hush", "SessionToken" if by_sts else "Token": f"hush{n}",
                "Expiration": datetime.datetime.fromtimestamp(until, datetime.timezone.utc).isoformat()}
        xml = "".join(f"<{name}>{value}</{name}>" for name, value in keys.items())
        for name in ("Credentials", "AssumeRoleWithWebIdentityResult", "AssumeRoleWithWebIdentityResponse"):
            xml = f"<{name}>{xml}</{name}>"
        return self.say(200, xml if by_sts else json.dumps(keys))

    def do_POST(self) -> None:
        form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        token = form.pop("WebIdentityToken")
        wanted = {"Action": "AssumeRoleWithWebIdentity", "Version": "2011-06-15", "RoleArn": ARN, "RoleSessionName": "oklog"}
        return self.give_keys(token, True) if form == wanted else self.say(400)

    def do_GET(self) -> None:
        signed = self.headers["Authorization"]
        if self.path == "/credentials":
            return self.give_keys(signed, False)
        self.server.used.add(signed.split("=")[1].split("/")[0] + " " + self.headers.get("x-amz-security-token", ""))
        if "list-type" in self.path and not self.path.startswith("/logs/logs"):
            return self.say(200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>")
        return self.say(404, "<Error><Code>NoSuchKey</Code></Error>")

    def do_PUT(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.say(200)

    def log_message(self, *_: object) -> None:
        pass


class Roles(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        self.cloud = Cloud()
        self.serve(self.cloud)
        self.token = self.private_file("token", "hush+first\n")
        self.web = {"AWS_WEB_IDENTITY_TOKEN_FILE": self.token, "AWS_ROLE_ARN": ARN, "AWS_ENDPOINT_URL_STS": self.cloud.url}
        self.container = {"AWS_CONTAINER_CREDENTIALS_FULL_URI": self.cloud.url + "/credentials",
                          "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE": self.token}

    def serve(self, cloud: Cloud) -> None:
        threading.Thread(target=cloud.serve_forever, daemon=True).start()
        self.addCleanup(cloud.server_close)
        self.addCleanup(cloud.shutdown)

    def renewing_node(self, env: dict[str, str]) -> oklog.Node:
        node: oklog.Node = self.node("-bucket", "s3://logs", "-bucket.endpoint", self.cloud.url, "-bucket.hold", "2s", "-debug",
                                     env=env).start()
        oklog.until(lambda: "id0 hush0" in self.cloud.used, "the first keys")
        os.replace(self.private_file("next", "hush+second"), self.token)
        oklog.until(lambda: "id1 hush1" in self.cloud.used and self.cloud.issued[-1][0] == "hush+second", "new keys")
        (token, first), (_, second) = self.cloud.issued[:2]
        self.assertEqual(token, "hush+first")
        self.assertTrue(2 < second - first < 6, second - first)
        return node

    def test_aws_container_credentials_are_renewed_before_they_expire(self) -> None:
        self.renewing_node(self.container)

    def test_the_status_does_not_blame_the_bucket_when_sts_rejects_the_request(self) -> None:
        self.cloud.refusing = True
        node = self.node("-bucket", "s3://logs", "-bucket.endpoint", self.cloud.url, env=self.web).start()
        oklog.until(lambda: b"STS for" in node.get("/-/status")[2], "the reason")
        status = node.get("/-/status")[2]
        self.assertIn(b"sent to 127.0.0.1, which AWS_ENDPOINT_URL_STS", status)
        self.assertNotIn(b"-bucket.endpoint", status)

    def test_the_status_does_not_blame_permissions_when_the_endpoint_includes_the_bucket_name(self) -> None:
        node = self.node(*oklog.QUICK, "-bucket", "s3://logs", "-bucket.endpoint", self.cloud.url + "/logs", "-bucket.hold", "2s",
                         env=self.container).start()
        # The mock cannot delete objects, so this warning shows that the node has written its test object.
        oklog.until(lambda: "cannot delete the test object" in node.log(), "the check of write access")
        oklog.until(lambda: b"found no bucket" in node.get("/-/status")[2], "the reason")
        self.assertNotIn(b"s3:ListBucket", node.get("/-/status")[2])

    def test_web_identity_credentials_are_renewed_and_a_failed_renewal_is_reported_after_they_expire(self) -> None:
        node = self.renewing_node(self.web)
        self.cloud.refusing = True
        reason = f"STS for {ARN}: the service responded with status 403: Denied"
        oklog.until(lambda: reason.encode() in node.get("/-/status")[2], "the reason")
        self.assertGreater(time.time(), self.cloud.issued[-1][1])
        self.assertNotIn("hush", node.log() + node.get("/-/status")[2].decode())
        self.cloud.refusing = False
        oklog.until(lambda: b"STS for" not in node.get("/-/status")[2], "the bucket to work again")

    def test_the_bucket_proxy_is_used_for_sts_but_not_for_container_credentials(self) -> None:
        proxy = bucket_test.start_mock(self, bucket_test.Proxy)  # This proxy refuses clients without a password.
        query = ("query", "-files", "s3://logs", "-bucket.endpoint", self.cloud.url, "-bucket.proxy", proxy.address, "x")
        self.assertRegex(oklog.run(*query, env=self.web).stderr, rb"STS for .*407")
        oklog.run(*query, env=self.container)
        self.assertTrue(self.cloud.issued)

    def test_sts_over_tls_needs_a_trusted_certificate(self) -> None:
        certs = os.path.join(self.where, "certs")
        oklog.run("tls", certs, "localhost")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(f"{certs}/localhost.crt", f"{certs}/localhost.key")
        sts = Cloud()
        sts.socket = tls.wrap_socket(sts.socket, server_side=True)
        self.serve(sts)
        env = {**self.web, "AWS_ENDPOINT_URL_STS": f"https://localhost:{sts.server_port}"}
        query = ("query", "-files", "s3://logs", "-bucket.endpoint", self.cloud.url)
        self.assertRegex(oklog.run(*query, "x", env=env).stderr, rb"STS for .*certificate")
        oklog.run(*query, "-tls.ca", f"{certs}/ca.crt", "x", env=env)
        self.assertIn("id0 hush0", self.cloud.used)

    def test_explicit_access_keys_take_precedence_over_the_iam_role_of_the_pod(self) -> None:
        query = ("query", "-files", "s3://logs", "-bucket.endpoint", self.cloud.url)
        keys = self.private_file("keys", "aws_access_key_id = file\naws_secret_access_key = b\n")
        oklog.run(*query, "-bucket.keys", keys, "x", env=self.container)
        oklog.run(*query, "x", env={**self.web, "AWS_ACCESS_KEY_ID": "variable", "AWS_SECRET_ACCESS_KEY": "b"})
        self.assertEqual((self.cloud.used, self.cloud.issued), ({"file ", "variable "}, []))


if __name__ == "__main__":
    unittest.main()
