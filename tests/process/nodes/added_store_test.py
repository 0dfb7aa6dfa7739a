"""Tests that `oklog status` shows the progress of rebalancing after a fourth store is added."""
import datetime
import json
import os
import unittest

import cluster
import oklog


class AddedStore(cluster.ClusterCase):
    def test_a_new_store_gradually_receives_its_share_of_the_data(self) -> None:
        nodes = self.three("ingeststore", "store", "store")
        self.see(nodes, "alive", "alive", "alive")
        now = datetime.datetime.now(datetime.timezone.utc)
        lines = [f"{(now - datetime.timedelta(hours=h)).isoformat()} {os.urandom(10_000).hex()}\n" for h in range(40, 0, -1)]
        nodes[0].forward("".join(lines).encode(), "-time", "line", "-ack", "replicated")
        added = self.member("n4", "-name", "n4", "-store.repair-rate", "50KB", verb="store", peer=nodes[0]).start()

        def status(*flags: str) -> str:
            return str(oklog.run("status", "-store", added.api, *flags).stdout.decode())

        def percent() -> int:
            stores = json.loads(status("-json"))["balance"]["stores"]
            return next(s["percent_of_share"] or 0 for s in stores if s["node_name"] == "n4")

        oklog.until(lambda: 0 < percent() < 100, "a part of its share")
        oklog.until(lambda: percent() == 100, "all of it")

        def only_surplus_is_left() -> bool:
            screen = status()
            return " to other stores" in screen and "its share" not in screen

        oklog.until(only_surplus_is_left, "every store to have its share while the others move their surplus")


if __name__ == "__main__":
    unittest.main()
