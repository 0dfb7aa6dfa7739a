"""Runs the tests of bucket_test.py against Ceph's S3 gateway, which verifies signatures and hashes.

`scripts/test --all` installs the gateway."""
import unittest

import s3_servers
from buckets import bucket_test


class WithCeph(bucket_test.WholeWay):
    kind = s3_servers.Ceph

    def setUp(self):
        self.assertTrue(s3_servers.Ceph.installed(), "run scripts/install-dependencies ceph")
        super().setUp()

    def test_the_status_reports_a_wrong_secret_key(self):
        self.server.start()
        self.status_says(self.node_with_bucket("node", env={"AWS_SECRET_ACCESS_KEY": "wrong"}), b"Check the secret key")


if __name__ == "__main__":
    unittest.main()
