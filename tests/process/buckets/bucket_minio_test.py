"""Tests erasures and encryption against a real MinIO server, in buckets with versioning and with object lock.

These tests require `minio` on the PATH."""
import json
import subprocess
import unittest

import oklog
import s3_servers
from buckets import bucket_test


@unittest.skipUnless(s3_servers.Minio.installed(), "MinIO is not installed: put the program `minio` on the PATH")
class WithMinio(bucket_test.WithServer):
    kind = s3_servers.Minio

    def erase_an_old_line(self, *flags):
        """Erases one line from the bucket, and returns the node and the key of the object that contained the line."""
        node = self.node_with_bucket("node", "-store.segment-retain", "48h", "-store.erase-delay", "100ms", *flags)
        self.move_old_lines(node)
        oklog.until(lambda: self.server.keys("/head"), "a week")
        self.status_says(node, b"keeps old versions")
        key = self.server.keys("/hours/")[0]
        self.head = self.server.keys("/head")[0]
        secret = bucket_test.trace(bucket_test.DAYS[-1], 3)
        done = oklog.run("erase", "-store", node.api, "-yes", "-where", "trace=" + secret)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.text = b"".join(line for line in self.text.splitlines(keepends=True) if secret.encode() not in line)
        return node, key

    def receipt(self, node):
        return json.loads(node.get("/-/erase")[2])["erasures"][0]

    def test_an_erasure_is_reported_as_complete_only_after_all_old_versions_of_the_s3_objects_are_deleted(self):
        self.server.start()
        node, key = self.erase_an_old_line("-bucket.sse", "aws:kms", "-bucket.sse-key", "logs-key")
        # Time out before the node's daily listing of the bucket, which runs after 96 s in this test. That listing
        # would also complete the erasure, and so hide a failure.
        oklog.until(lambda: self.receipt(node)["gone"], "a receipt that says gone", patience=40)
        for name in (key, self.head):
            self.assertEqual(self.server.versions(name) + self.server.versions(name, "DeleteMarker"), [])
        self.finds_all(node)
        stored = subprocess.run(["grep", "-rlai", "x-amz-server-side-encryption\\|Server-Side-Encryption-S3-Kms-Key-Id",
                                 f"{self.server.where}/objects/logs/{self.server.keys('/hours/')[0]}"],
                                capture_output=True, check=False)
        self.assertTrue(stored.stdout, "the object is not encrypted")

    def test_an_erasure_never_bypasses_an_s3_object_lock_and_reports_the_lock_in_its_receipt(self):
        self.server.start(lock=True)  # The test's access key has permission to bypass this lock.
        node, key = self.erase_an_old_line()
        oklog.until(lambda: "WORM" in json.dumps(self.receipt(node)["bucket"]), "the server's reason in the receipt")
        self.assertFalse(self.receipt(node)["gone"])
        self.status_says(node, b"may still contain lines")
        refused = oklog.run("bucket", "-store", node.api, "erase-versions")
        self.assertEqual(refused.returncode, 1, refused.stdout + refused.stderr)
        self.assertIn(b"WORM", refused.stdout)
        self.assertEqual(len(self.server.versions(key)), 1)
        self.assertNotIn(key, self.server.keys("/hours/"))
        self.finds_all(node)

    def test_the_error_explains_that_the_endpoint_must_not_include_the_bucket_name(self):
        self.server.start()
        self.server.flags = lambda: ["-bucket.endpoint", self.server.endpoint + "/logs"]
        self.assertIn(b"does not include the bucket's name", self.without_node("trace").stderr)


if __name__ == "__main__":
    unittest.main()
