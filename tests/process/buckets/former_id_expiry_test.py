"""Tests that the adopted objects of a former cluster ID expire. The test has to wait for the bucket's grace period."""
import unittest

import oklog
from buckets import cluster_id_test
from buckets.bucket_test import DAYS


class Expiry(cluster_id_test.Case):
    def test_the_adopted_objects_of_a_former_id_follow_the_retention_period_of_the_cluster(self):
        nodes, former = self.join_other_cluster("-bucket.keep", "10d")
        self.assertGreaterEqual(len(self.server.keys(former + "/hours/")), len(DAYS))
        self.command(nodes[0], "bucket", "adopt", former)
        # The lines of the tenth day expire at noon.
        oklog.until(lambda: len(self.server.keys(former + "/hours/")) <= 7, "the objects to expire", patience=5 * oklog.PATIENCE)
        for node in nodes:
            oklog.until(lambda n=node: n.query("-from", "720h", "-c", "trace").stdout in (b"300\n", b"350\n"), "the other lines")


if __name__ == "__main__":
    unittest.main()
