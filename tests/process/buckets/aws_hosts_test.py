"""Tests which host oklog connects to in each AWS partition. A local proxy records the host and forwards nothing."""
import http.server
import threading
import unittest

import oklog

DOMAINS = {"eu-west-1": "amazonaws.com", "us-gov-west-1": "amazonaws.com", "cn-north-1": "amazonaws.com.cn",
           "eusc-de-east-1": "amazonaws.eu", "us-iso-east-1": "c2s.ic.gov", "us-isob-east-1": "sc2s.sgov.gov",
           "eu-isoe-west-1": "cloud.adc-e.uk", "us-isof-south-1": "csp.hci.ic.gov"}


class AwsHosts(oklog.Case):
    def test_the_aws_region_determines_the_domain_of_the_endpoint(self):
        hosts = set()

        class Proxy(http.server.BaseHTTPRequestHandler):
            def do_CONNECT(self):
                hosts.add(self.path)
                self.send_error(403)

            def log_message(self, *_):
                pass

        proxy = http.server.HTTPServer(("127.0.0.1", 0), Proxy)
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        env = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_ENDPOINT_URL": "http://unused"}
        for region, domain in DOMAINS.items():
            hosts.clear()
            done = oklog.run("query", "-files", "s3://logs/prod", "-bucket.region", region,
                             "-bucket.proxy", f"http://127.0.0.1:{proxy.server_port}", "x", env=env)
            self.assertEqual(hosts, {f"logs.s3.{region}.{domain}:443"})
            self.assertRegex(done.stderr.decode(), rf"requests go to\s+https://logs.s3.{region}.{domain}(:|\.\s)")


if __name__ == "__main__":
    unittest.main()
