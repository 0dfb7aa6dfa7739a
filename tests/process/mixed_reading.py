"""A node of this version beside one of OKLOG_RELEASED, which reads lines by older rules. scripts/upgrade-check runs it."""
import os
import unittest

import cluster
import oklog
import released
import released_reading

OLDER = os.environ["OKLOG_RELEASED"]


@unittest.skipUnless(released.knows(OLDER, "forward", "-label"), "that version has no fields")
class Mixed(cluster.ClusterCase):
    def test_lines_of_an_older_store_are_read_by_todays_rules(self):
        older = self.member("older", verb="store")
        older.binary = OLDER
        newer = self.member("newer", verb="ingest", peer=older.start()).start()
        self.see([newer], "alive", "alive")
        released_reading.send(self.where, newer)
        oklog.until(newer.queue_is_empty, "the store to take the lines")
        released_reading.check(self, newer)


if __name__ == "__main__":
    unittest.main()
