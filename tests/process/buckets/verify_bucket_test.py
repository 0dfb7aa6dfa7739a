"""Tests `oklog verify` with a real bucket. The command must report lost and damaged objects, and the stores must
upload them again."""
import datetime
import json
import unittest

import oklog
import s3_servers
from cluster import ClusterCase


class VerifyBucket(ClusterCase):
    def setUp(self):
        super().setUp()
        self.s3 = s3_servers.S3rver(self.where + "/s3").start()
        self.addCleanup(self.s3.stop)
        flags = (*oklog.QUICK, *self.s3.node_flags(), "-bucket.hold", "2s")
        self.only = self.node(*flags, env=self.s3.env()).start()

    def verify(self, *flags):
        return oklog.run("verify", "-fast", *flags, "-store", self.only.api)

    def test_the_verify_command_shows_the_cost_of_checking_the_bucket_and_detects_a_flipped_bit(self):
        then = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=40)
        log = self.private_file("old.log", "".join(f"{then:%Y-%m-%dT%H:%M:%SZ} GET /tea/{i}\n" for i in range(1000)))
        self.assertEqual(oklog.run("forward", "-time", "line", log, "tcp://" + self.only.durable).returncode, 0)
        oklog.until(lambda: self.only.metric("oklog_bucket_uploads_total") == 1, "the hour to be uploaded")
        [key] = self.s3.keys("/hours/")
        sound = self.s3.get(key)
        self.s3.put(key, sound[:200] + bytes([sound[200] ^ 4]) + sound[201:])

        listed = self.verify()
        self.assertEqual(listed.returncode, 0, listed.stdout)
        self.assertIn(b"1 object compared with the daily object lists; add -bucket to read them too", listed.stdout)
        read = self.verify("-bucket", "-json")
        self.assertEqual(read.returncode, 1, read.stdout)
        self.assertIn(b"under $0.01", read.stderr)
        self.assertEqual(["prod/" + d["object"] for d in json.loads(read.stdout)["bucket"]["damaged"]], [key])
        oklog.until(lambda: self.only.metric("oklog_bucket_uploads_total") == 2, "the hour to be uploaded again")
        self.assertEqual(self.verify("-bucket").returncode, 0)

        self.s3.stop()
        away = self.verify()
        self.assertEqual(away.returncode, 3, away.stdout)
        self.assertIn(b"the bucket  could not be checked", away.stdout)

    def test_verifying_the_bucket_is_refused_if_no_bucket_is_configured(self):
        plain = self.member("plain").start()
        done = oklog.run("verify", "-bucket", "-store", plain.api)
        self.assertEqual(done.returncode, 2)
        self.assertIn(b"none of the stores that responded has a bucket", done.stderr)


if __name__ == "__main__":
    unittest.main()
