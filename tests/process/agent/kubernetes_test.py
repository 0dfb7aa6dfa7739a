"""Tests pod labels and Kubernetes events with a replayed API server. kubernetes_real_test.py uses a real one."""
import datetime
import hashlib
import json
import os
import subprocess
import unittest
import urllib.parse
from typing import Any

import oklog
from kube_replay import NOW, ReplayedCluster

PODS = "/api/v1/namespaces/shop/pods"


def container_id(pod: str) -> str:
    return hashlib.sha256(pod.encode()).hexdigest()


def event(name: str, space: str) -> dict[str, Any]:
    return {"metadata": {"name": name}, "involvedObject": {"kind": "Pod", "namespace": space, "name": "web-1"}, "type": "Warning",
            "reason": "BackOff", "message": name, "count": 1, "lastTimestamp": NOW + "Z", "source": {"component": "kubelet"}}


class AgentCase(oklog.Case):
    cluster_type: Any = ReplayedCluster

    def setUp(self) -> None:
        super().setUp()
        self.cluster = self.cluster_type(self)
        self.account = os.path.join(self.where, "account")
        self.cluster.mount_account(self.account)
        self.logs = os.path.join(self.where, "log", "containers")
        os.makedirs(self.logs)
        self.store = self.node(*oklog.QUICK).start()
        self.apis: dict[str, str] = {}

    def agent(self, name: str, *flags: str) -> Any:
        host, port = self.cluster.address.split(":")
        self.apis[name] = oklog.free_address()
        return self.popen("forward", "-kubernetes.account", self.account, "-spool", os.path.join(self.where, name),
                          "-api", self.apis[name], *flags, self.store.durable, stderr=subprocess.DEVNULL,
                          env=oklog.environment({"KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": port}))

    def until_status(self, name: str, code: int, words: str) -> None:
        def says_so() -> bool:
            done = oklog.run("status", "-agent", self.apis[name])
            return bool(done.returncode == code and words in done.stdout.decode())
        oklog.until(says_so, f"the status of {name}: {words}")

    def answer(self, **query: str) -> tuple[list[Any], Any]:
        """Runs a query and returns (records, summary)."""
        target = "/store/query?" + urllib.parse.urlencode({"labels": "1", "summary": "1", "format": "json", **query})
        *records, summary = map(json.loads, self.store.get(target)[2].splitlines())
        return records, summary

    def found(self, text: str, topic: str = "shop") -> Any:
        return oklog.until(lambda: self.answer(q=text, topic=topic)[0], f"{text} in {topic}")[0]


class KubernetesTest(AgentCase):
    def add_pod(self, name: str, team: str, kind: str, owner: str) -> None:
        self.cluster.change("add " + name, "POST", PODS, {
            "metadata": {"name": name, "labels": {"team": team, "app.kubernetes.io/name": "cart", "pod-template-hash": "5d9c7b"},
                         "ownerReferences": [{"apiVersion": "v1", "kind": kind, "name": owner, "uid": "1", "controller": True}]},
            "spec": {"nodeName": "n1", "containers": [{"name": "main", "image": "cart"}]}})
        self.cluster.change("run " + name, "PATCH", f"{PODS}/{name}/status", {
            "status": {"containerStatuses": [{"name": "main", "containerID": "containerd://" + container_id(name)}]}})

    def write(self, pod: str, text: str) -> str:
        with open(os.path.join(self.logs, f"{pod}_shop_main-{container_id(pod)}.log"), "a", encoding="utf-8") as f:
            f.write(f"{datetime.datetime.utcnow():%Y-%m-%dT%H:%M:%S.%f}Z stdout F {text}\n")
        return text

    def test_lines_get_the_labels_of_their_pod_or_are_marked_as_unknown(self) -> None:
        flags = ("-kubernetes.node", "n1", "-file", self.logs + "/*.log", "-pod-labels", "team,app.kubernetes.io/name")
        self.add_pod("web-1", "red", "ReplicaSet", "web-5d9c7b")
        agent = self.agent("by-namespace", *flags, "-topic", "{namespace}")
        self.agent("by-team", *flags, "-topic", "{team}")
        labels = self.found(self.write("web-1", "first"))["labels"]
        self.assertEqual([labels.get(name) for name in ("team", "workload", "app.kubernetes.io_name", "pod-template-hash")],
                         ["red", "web", "cart", None])
        self.found("first", "red")  # Wait until the agent has seen the pod, which is deleted below.

        self.cluster.change("relabel", "PATCH", PODS + "/web-1", {"metadata": {"labels": {"team": "blue"}}})
        self.cluster.change("delete", "DELETE", PODS + "/web-1?gracePeriodSeconds=0")
        self.add_pod("backup-1", "ops", "Job", "backup-29974011")
        self.assertEqual(self.found(self.write("backup-1", "second"))["labels"]["workload"], "backup")
        self.found("second", "ops")

        self.cluster.go_away()
        self.end(agent)
        self.agent("by-namespace", *flags, "-topic", "{namespace}")
        self.assertEqual(self.found(self.write("web-1", "remembered"))["labels"]["team"], "blue")
        self.assertEqual(self.found(self.write("db-0", "orphan"))["labels"]["pod_labels"], "unknown")
        self.until_status("by-namespace", 1, "cannot watch the API server")
        self.check_answers()
        oklog.until(self.store.queue_is_empty, "the lines in the store")
        self.check_answers()

        self.cluster.come_back()
        self.cluster.mount_account(self.account)
        self.add_pod("db-0", "green", "StatefulSet", "db")
        self.assertEqual(self.found("orphan", "green")["labels"]["workload"], "db")
        self.until_status("by-team", 0, "kubernetes pods of n1")

    def check_answers(self) -> None:
        for search, lines, coverage in (("team=red", 1, "partial"), ("team!=red", 2, "partial"),
                                        ("team=red OR workload=backup", 2, "partial"), ("team=red OR pod=db-0", 2, "full"),
                                        ("team=red pod=web-1", 1, "full"), ("status!=500", 4, "full"),
                                        ("pod_labels=unknown", 1, "full")):
            records, summary = self.answer(search=search, topic="shop")
            self.assertEqual((len(records), summary["coverage"]), (lines, coverage), search)
            counted = self.store.query("-c", "-search", search)
            self.assertEqual(b"pod_labels=unknown" in counted.stderr, coverage == "partial", counted)
        loki = self.store.get("/loki/api/v1/query_range?query=" + urllib.parse.quote('{app_kubernetes_io_name="cart"}'))
        self.assertIn(b"pod_labels=unknown", loki[2])

    def add_event(self, name: str, space: str = "shop") -> None:
        self.cluster.change("add " + name, "POST", f"/api/v1/namespaces/{space}/events", event(name, space))

    def test_each_kubernetes_event_is_stored_once_even_with_two_readers_and_after_restarts(self) -> None:
        flags = ("-kubernetes.events", "-topic", "{namespace}")
        self.add_event("listed")
        self.add_event("elsewhere", "default")
        self.cluster.mount_account(self.account, "expired")
        first = self.agent("first", *flags)
        self.until_status("first", 1, "401: Unauthorized")
        self.cluster.mount_account(self.account)
        self.found("elsewhere", "default")
        self.until_status("first", 0, "kubernetes events")
        self.cluster.change("repeat", "PATCH", "/api/v1/namespaces/shop/events/listed", {"count": 2})
        self.cluster.change("expire", "DELETE", "/api/v1/namespaces/default/events/elsewhere")
        self.cluster.change("newer API", "POST", "/apis/events.k8s.io/v1/namespaces/shop/events", {
            "metadata": {"name": "newer"}, "regarding": {"kind": "Pod", "namespace": "shop", "name": "web-1"}, "note": "watched",
            "type": "Normal", "reason": "Scheduled", "action": "Binding", "eventTime": NOW + ".000000Z",
            "reportingController": "default-scheduler", "reportingInstance": "one"})
        self.found("watched")

        self.end(first)
        self.add_event("missed")
        self.add_event("compacted")
        self.cluster.forget_history()
        first = self.agent("first", *flags)
        self.found("compacted")
        self.end(first)
        self.agent("second", *flags, "-kubernetes.namespace", "shop")
        self.add_event("unasked", "default")
        self.add_event("zero")
        self.found("zero")
        lines = [json.loads(line) for line in self.store.lines("-where", "source=kubernetes-events").splitlines()]
        self.assertCountEqual([(line["message"], line["count"]) for line in lines], [
            ("listed", 1), ("listed", 2), ("elsewhere", 1), ("watched", 1), ("missed", 1), ("compacted", 1), ("zero", 1)])
        self.assertEqual(self.store.lines("-where", "level=info", "-where", "reporter=default-scheduler").count(b"\n"), 1)
        self.assertEqual(self.store.lines("-from", "1m"), b"")


class LinkedLogsTest(AgentCase):
    """Lays out the logs as the kubelet does, with links to a directory for each pod."""

    def setUp(self) -> None:
        super().setUp()
        self.cluster.announce("ADDED", "db-0", "uid-1", "red")
        self.agent("agent", "-kubernetes.node", "n1", "-file", self.logs + "/*.log", "-pod-labels", "team", "-topic", "shop")
        oklog.until(lambda: self.cluster.watches, "the watch")

    def team_of_line(self, pod: str, uid: str, text: str) -> Any:
        path = os.path.join(self.where, "disk", f"shop_{pod}_{uid}", "main", "0.log")
        link = os.path.join(self.logs, f"{pod}_shop_main-{container_id(uid)}.log")
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "a", encoding="utf-8") as f:
            f.write(f"{datetime.datetime.utcnow():%Y-%m-%dT%H:%M:%S.%f}Z stdout F {text}\n")
        if not os.path.islink(link):
            os.symlink(path, link)
        return self.found(text)["labels"].get("team")

    def test_the_last_lines_of_a_replaced_pod_keep_its_labels(self) -> None:
        self.assertEqual(self.team_of_line("db-0", "uid-1", "first"), "red")
        self.cluster.announce("DELETED", "db-0", "uid-1", "red")
        self.cluster.announce("ADDED", "db-0", "uid-12", "blue")
        self.assertEqual(self.team_of_line("db-0", "uid-12", "successor"), "blue")
        self.assertEqual(self.team_of_line("db-0", "uid-1", "last"), "red")

    def test_new_pods_get_their_labels_although_the_watch_has_stalled(self) -> None:
        self.cluster.stall_watches()
        self.cluster.announce("ADDED", "web-0", "uid-2", "green")
        self.assertEqual(self.team_of_line("web-0", "uid-2", "new"), "green")
        oklog.until(lambda: self.cluster.watches > 1, "the next watch")
        self.cluster.stall_watches()
        self.cluster.announce("DELETED", "db-0", "uid-1", "red")
        self.cluster.announce("ADDED", "db-0", "uid-3", "blue")
        self.assertEqual(self.team_of_line("db-0", "uid-3", "successor"), "blue")


class FlagsTest(oklog.Case):
    def test_flags_that_would_have_no_effect_are_rejected(self) -> None:
        nowhere = oklog.free_address()
        for flags, words in ((["-kubernetes.namespace=shop"], "has no effect without -kubernetes.events"),
                             ([], "have no effect without -kubernetes.node"),
                             (["-kubernetes.node=n1"], "has no effect without -pod-labels"),
                             (["-kubernetes.node=$(NODE)"], "not a valid Kubernetes name"),
                             (["-kubernetes.events", "-kubernetes.account=."], "requires an https:// URL"),
                             (["-kubernetes.events", "-topic={pod}"], "label pod")):
            done = oklog.run("forward", "-spool", self.where, "-kubernetes.url", "http://" + nowhere, *flags, nowhere)
            self.assertEqual(done.returncode, 2, flags)
            self.assertIn(words, done.stderr.decode())


if __name__ == "__main__":
    unittest.main()
