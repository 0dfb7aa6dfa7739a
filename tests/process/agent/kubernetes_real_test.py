"""Runs the tests in kubernetes_test.py against a real API server, where agents have only the list and watch
permissions."""
import json
import os
import unittest
from typing import Any

import oklog
from agent import kubernetes_test
from kube_replay import NOW, RECORDING, version_of
from kube_server import KubeServer, make_certificate, write_account

said: dict[str, Any] = {}


def tearDownModule() -> None:
    if os.environ.get("OKLOG_RECORD"):
        with open(RECORDING, "w", encoding="utf-8") as f:
            f.writelines(json.dumps(step, separators=(",", ":")).replace(NOW, "$NOW") + "\n" for step in said.items())


class RealCluster(KubeServer):
    """Has the same methods as ReplayedCluster, and records the responses for that class to replay."""

    def __init__(self, case: oklog.Case):
        super().__init__(case)
        self.start()
        for what in ("namespace shop", "serviceaccount agent -n shop",
                     "clusterrole agent --verb=list,watch --resource=pods,events",
                     "clusterrolebinding agent --clusterrole=agent --serviceaccount=shop:agent"):
            self.run("kubectl", "create", *what.split())
        with self.request("GET", "/api/v1/events", token="expired") as answer:
            said["unauthorized"] = json.load(answer)

    def version(self, collection: str) -> int:
        return int(self.ask("GET", collection + "?limit=1")["metadata"]["resourceVersion"])

    def change(self, step: str, method: str, target: str, body: Any = None) -> None:
        collection = "/api/v1/pods" if "/pods" in target else "/api/v1/events"
        with self.request("GET", f"{collection}?watch=true&resourceVersion={self.version(collection)}") as watch:
            self.ask(method, target, body)
            said[step] = [json.loads(watch.readline())]
            while method == "DELETE" and said[step][-1]["type"] != "DELETED":
                said[step].append(json.loads(watch.readline()))
        self.changed = version_of(said[step][-1])

    def forget_history(self) -> None:
        self.etcd.compact(self.changed)
        with self.request("GET", "/api/v1/events?watch=true&resourceVersion=1") as watch:
            said["gone"] = json.loads(watch.readline())
        assert said["gone"]["object"]["code"] == 410

    def go_away(self) -> None:
        self.kill()

    def come_back(self) -> None:
        make_certificate(self.where)  # The new key also signs tokens, so old tokens become invalid.
        self.start()

    def mount_account(self, directory: str, token: str = "") -> None:
        write_account(directory, self.cert, token or self.token("shop", "agent"))


class RealKubernetesTest(kubernetes_test.KubernetesTest):
    cluster_type = RealCluster

    def test_a_missing_kubernetes_permission_is_reported_and_long_api_lists_are_fetched_in_pages(self) -> None:
        for i in range(510):
            self.cluster.ask("POST", "/api/v1/namespaces/shop/events", kubernetes_test.event(f"many-{i}", "shop"))
        self.cluster.run("kubectl", "create", "serviceaccount", "nobody", "-n", "shop")
        self.cluster.mount_account(self.account, self.cluster.token("shop", "nobody"))
        self.agent("events", "-kubernetes.events")
        self.until_status("events", 1, 'cannot list resource "events"')
        self.cluster.mount_account(self.account)
        oklog.until(lambda: self.store.lines("many-").count(b"\n") == 510, "all events")


if __name__ == "__main__":
    unittest.main()
