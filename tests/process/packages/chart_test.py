"""Tests the Helm chart with Helm and a real API server. Containers run as local processes, as in
manifests_test.py."""
import base64
import json
import os
import pathlib
import re
import shutil
import subprocess
import unittest

import member
import oklog
from debian_yaml import yaml
from kube_server import TOOLS, KubeServer
from manual import commands_test
from packages.manifests_test import ABOVE, PARTS, RELEASED, TOP, Document, Pod, of_kind, ties_to_data, workloads

RELEASE = ("logs", str(PARTS / "chart"), "-n", "oklog")
MANIFESTS = ("oklog-agent.daemonset.yaml", "oklog.statefulset.yaml")
MONITORS = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": "servicemonitors.monitoring.coreos.com"},
            "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced",
                     "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
                     "versions": [{"name": "v1", "served": True, "storage": True, "schema": {
                         "openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}
# These values cover the settings that the example in the manual omits.
OTHER_VALUES = {"image": {"tag": "1", "pullSecrets": ["pull"]}, "events": {"enabled": False}, "zones": ["1"],
                "bucket": {"url": "s3://logs/a", "endpoint": "https://minio:9000", "keysSecret": "keys"},
                "agent": {"podLabels": [], "exclude": ["*_dns_*"], "inputs": [{"path": "/var/log/a.log"}], "args": ["-debug"]},
                "nodes": {"storageClass": "ssd", "env": [{"name": "TZ", "value": "UTC"}], "secrets": ["hook"],
                          "nodeSelector": {"pool": "logs"}, "tolerations": [{"operator": "Exists"}]}}


def manual() -> str:
    return "".join((TOP / "docs" / page).read_text(encoding="utf-8") for page in ("kubernetes.md", "reference/chart.md"))


def values_of_the_manual(name: str = "values") -> str:
    return manual().split(f"<!-- {name} -->\n```yaml\n")[1].split("```")[0]


class ChartCase(oklog.Case):
    def render(self, values: str) -> list[Document]:
        done = subprocess.run([TOOLS + "/helm", "template", *RELEASE, "-f", "-"], input=values, capture_output=True, text=True,
                              env={"HOME": self.where}, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return [d for d in yaml.safe_load_all(done.stdout) if d]


class Rendered(ChartCase):
    def test_the_plain_manifests_match_the_chart_rendered_with_default_values(self) -> None:
        subprocess.run([TOP / "scripts/manifests", self.where], check=True)
        for name in MANIFESTS:
            self.assertEqual(pathlib.Path(self.where, name).read_bytes(), (PARTS / name).read_bytes())
        plain = [d for name in MANIFESTS for d in yaml.safe_load_all((PARTS / name).read_bytes()) if d["kind"] != "Namespace"]
        self.assertCountEqual(plain, self.render(""))

    def test_values_that_are_unknown_or_have_no_effect_are_rejected(self) -> None:
        for values, why in (("zone: [a]", "'zone' not allowed"), ("nodes: {replica: 2}", "'replica' not allowed"),
                            ("zones: [a, a]", "zones"), ("oidc: {issuer: a}", "oidc.audience"),
                            ("oidc: {issuer: a, audience: b}", "without access.secret"),
                            ("access: {secret: a}", "access.agentSecret"), ("bucket: {region: a}", "bucket.url"),
                            ("nodes: {replicasWithoutZone: 3}", "without zones"),
                            ("oidc: {clientSecret: a}", "without oidc.clientId"), ("oidc: {scopes: a}", "oidc.scopes"),
                            ("oidc: {groupsClaim: roles}", "without oidc.issuer")):
            self.assertRaisesRegex(AssertionError, why, self.render, values)

    def agent_accepts(self, *flags: str, inputs: list[Document]) -> bool:
        config = self.private_file("agent.yaml", json.dumps({"inputs": inputs}))
        return bool(oklog.run("forward", "-config", config, "-config.check", "-spool", self.where + "/spool", *flags,
                              oklog.free_address()).returncode == 0)

    def check_verdict(self, values: Document, key: str, accepted: bool) -> None:
        with self.subTest(values):
            if accepted:
                self.render(json.dumps(values))
            else:
                self.assertRaisesRegex(AssertionError, re.escape(key), self.render, json.dumps(values))

    def test_the_chart_and_the_agent_accept_the_same_pod_labels(self) -> None:
        valid = (["app.kubernetes.io/name", "workload", "_a-b"], ["x" * 64], [f"l{n}" for n in range(15)])
        reserved = "topic host source sender unknown_labels pod/labels namespace pod container stream".split()
        for names in (*valid, [""], ["a b"], ["3scale.net/id"], ["x" * 65], [f"l{n}" for n in range(16)],
                      *(["app", name] for name in reserved)):
            entry = {"path": self.where + "/*.log", "pod_labels": names}
            self.assertEqual(self.agent_accepts(inputs=[entry]), names in valid, names)
            self.check_verdict({"agent": {"podLabels": names}}, "agent.podLabels", names in valid)
        self.render("agent: {enabled: false, podLabels: [topic]}")

    def test_the_chart_and_the_agent_accept_the_same_topics(self) -> None:
        valid = ("k8s", "a__b", "k8s-{namespace}_{app.kubernetes.io_name}x", "x" * 128)
        for topic in (*valid, "a.b", "_a", "x" * 129, "{namespace", "{}", "{pod}{app}", "{pod}x-{app}", "a__{pod}"):
            self.assertEqual(self.agent_accepts("-topic", topic, inputs=[{"path": self.where + "/*.log"}]), topic in valid, topic)
            self.check_verdict({"agent": {"topic": topic}}, "agent.topic", topic in valid)
        for topic, accepted in (("events-{namespace}", True), ("{pod}", False), ("k8s.events", False)):
            self.check_verdict({"events": {"topic": topic}}, "events.topic", accepted)

    def test_the_chart_and_the_agent_accept_the_same_extra_inputs(self) -> None:
        path = {"path": self.where + "/*.log"}
        valid = ({"host": None}, {"paths": [path["path"]], "name": "a", "exclude": "*.gz", "topic": 7, "labels": {"a.b": 1},
                                  "start": "end", "time": "line", "zone": "UTC", "multiline": "auto", "limit": "1MB",
                                  "pod_labels": "team", "type": "file"})
        for entry in (*valid, {"topic": "a"}, path | {"topics": "a"}, path | {"topic": "a b"}, path | {"pod_labels": "pod"},
                      path | {"labels": {"a/b": "c"}}):
            self.assertEqual(self.agent_accepts(inputs=[entry]), entry in valid, entry)
            self.check_verdict({"agent": {"inputs": [entry]}}, "agent.inputs[0]", entry in valid)

    def test_each_kubernetes_zone_becomes_an_oklog_site(self) -> None:
        zones = yaml.safe_load(values_of_the_manual())["zones"]
        for zone, made in zip(zones, of_kind(self.render(values_of_the_manual()), "StatefulSet"), strict=True):
            pod = made["spec"]["template"]["spec"]
            self.assertEqual((made["metadata"]["name"], made["spec"]["replicas"]), ("oklog-" + zone, 2))
            self.assertEqual(pod["nodeSelector"], {"topology.kubernetes.io/zone": zone})
            self.assertIn("-site=" + zone, pod["containers"][0]["args"])

    def pods(self, values: str) -> dict[str, Document]:
        return {d["metadata"]["name"]: d["spec"]["template"]["spec"] for d in workloads(self.render(values))}

    def test_node_selectors_tolerations_and_priority_can_be_set_for_all_pods(self) -> None:
        agent = self.pods(values_of_the_manual("placement"))["oklog-agent"]
        self.assertEqual((agent["nodeSelector"], agent["tolerations"], agent["priorityClassName"]),
                         ({"kubernetes.io/os": "linux", "pool": "apps"}, [{"key": "dedicated", "operator": "Exists"}],
                          "system-node-critical"))
        chosen = {"nodeSelector": {"pool": "logs"}, "tolerations": [{"key": "logs"}], "priorityClassName": "high"}
        for pod in self.pods(json.dumps(dict.fromkeys(("nodes", "agent", "events"), chosen))).values():
            self.assertEqual((pod["nodeSelector"]["pool"], pod["tolerations"], pod["priorityClassName"]),
                             ("logs", [{"key": "logs"}], "high"))
        agent = self.pods("agent: {tolerations: [], affinity: {nodeAffinity: {}}}")["oklog-agent"]
        self.assertEqual((agent.get("tolerations"), agent["affinity"]), (None, {"nodeAffinity": {}}))

    def test_the_user_id_can_be_changed_or_assigned_by_the_cluster(self) -> None:
        always = {"runAsNonRoot": True, "fsGroupChangePolicy": "OnRootMismatch"}
        ids = {"runAsUser": 1000680000, "runAsGroup": 0, "fsGroup": 1000680000}
        changed, assigned = self.pods(json.dumps({"podSecurityContext": ids})), self.pods(values_of_the_manual("openshift"))
        for name in ("oklog", "oklog-events"):
            self.assertEqual((changed[name]["securityContext"], assigned[name]["securityContext"]), (always | ids, always))
            self.assertIsInstance(changed[name]["securityContext"]["runAsUser"], int)
        agent = assigned["oklog-agent"]["containers"][0]["securityContext"]
        self.assertEqual((agent["seLinuxOptions"], agent["runAsUser"]), ({"type": "spc_t"}, 0))

    def test_reusing_the_values_of_an_older_chart_keeps_the_default_user_and_tolerations(self) -> None:
        older = "podSecurityContext: null\nagent: {tolerations: null, nodeSelector: null, securityContext: null}"
        self.assertEqual(self.render(older), self.render(""))

    def test_the_chart_passes_the_name_of_the_single_sign_on_groups_claim_to_the_nodes(self) -> None:
        values = "access: {secret: a, agentSecret: b}\noidc: {issuer: a, audience: b, groupsClaim: 'cognito:groups'}"
        self.assertIn("-oidc.groups-claim=cognito:groups", self.pods(values)["oklog"]["containers"][0]["args"])

    def test_the_chart_passes_the_clients_for_signing_in_to_the_nodes_and_mounts_the_secret(self) -> None:
        values = "access: {secret: a, agentSecret: b}\noidc: {issuer: a, clientId: web, clientSecret: s, cliClientId: cli}"
        container = self.pods(values)["oklog"]["containers"][0]
        expected = {"-oidc.client-id=web", "-oidc.cli-client-id=cli", "-oidc.client-secret-file=/etc/oklog-oidc/secret"}
        self.assertLessEqual(expected, set(container["args"]))
        self.assertIn("/etc/oklog-oidc", [mount["mountPath"] for mount in container["volumeMounts"]])

    def test_oklog_accepts_all_flags_that_the_chart_generates(self) -> None:
        for made in workloads(self.render(values_of_the_manual()) + self.render(json.dumps(OTHER_VALUES))):
            container = made["spec"]["template"]["spec"]["containers"][0]
            words = container.get("args") or container["command"][1:]
            self.assertEqual(commands_test.refusal([re.sub("^-config=.*", "-config=/dev/null", word) for word in words]), "")


class Applied(ChartCase):
    def setUp(self) -> None:
        super().setUp()
        self.kube = KubeServer(self).start()

    def objects(self, kinds: str) -> list[Document]:
        return list(json.loads(self.kube.run("kubectl", "get", kinds, "-n", "oklog", "-o", "json"))["items"])

    def ties(self) -> Document:
        return {d["metadata"]["uid"]: ties_to_data(d) for d in self.objects("statefulsets,daemonsets,services,pdb")}

    def rights(self, account: str) -> list[Document]:
        """Returns the account's permissions, excluding the self-review permissions that every account has."""
        with self.kube.request("POST", "/apis/authorization.k8s.io/v1/selfsubjectrulesreviews", {"spec": {"namespace": "oklog"}},
                               self.kube.token("oklog", account)) as answer:
            return [r for r in json.load(answer)["status"]["resourceRules"] if not r["resources"][0].startswith("selfsubject")]

    def test_upgrading_from_the_released_manifests_to_a_deployment_with_zones_leaves_no_volume_unused(self) -> None:
        run = self.kube.run
        self.kube.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", MONITORS)
        run("kubectl", "apply", *(f"--filename={RELEASED / name}" for name in MANIFESTS))
        released = self.ties()
        self.assertEqual(len(released), 5)
        run("kubectl", "apply", *(f"--filename={PARTS / name}" for name in MANIFESTS))
        self.assertEqual(self.ties(), released)
        run("helm", "install", *RELEASE, "--take-ownership", "--server-side=false")
        self.assertEqual(self.ties(), released)

        self.assertEqual(self.rights("oklog"), [])
        for account, resource in (("oklog-agent", "pods"), ("oklog-events", "events")):
            self.assertEqual(self.rights(account), [{"verbs": ["list", "watch"], "apiGroups": [""], "resources": [resource]}])
        run("kubectl", "apply", "--dry-run=server", "-f", "-", stdin=yaml.safe_dump_all(self.render(json.dumps(OTHER_VALUES))))

        def upgrade(*flags: str) -> list[str]:
            run("helm", "upgrade", *RELEASE, "-f", "-", *flags, stdin=values_of_the_manual())
            return [d["metadata"]["name"] for d in self.objects("statefulsets")]
        self.assertRaisesRegex(AssertionError, "would remove the StatefulSet oklog while", upgrade)
        self.assertEqual(len(upgrade("--set=nodes.replicasWithoutZone=2")), 4)
        run("kubectl", "scale", "statefulset/oklog", "--replicas", "0", "-n", "oklog")
        self.assertNotIn("oklog", upgrade("--set=nodes.updateStrategy=OnDelete"))
        self.assertEqual(len(self.objects("servicemonitors")), 1)

    def test_the_steps_in_the_manual_enlarge_the_volumes_without_replacing_the_pods(self) -> None:
        run, ask = self.kube.run, self.kube.ask
        self.kube.start_controllers("statefulset-controller", "garbage-collector-controller")
        ask("POST", "/apis/storage.k8s.io/v1/storageclasses",
            {"metadata": {"name": "ssd"}, "provisioner": "example.com/ssd", "allowVolumeExpansion": True})
        run("helm", "install", *RELEASE, "--create-namespace", "--set=nodes.storageClass=ssd")
        oklog.until(lambda: len(self.objects("pods")) == 3, "the pods")
        pods = [d["metadata"]["uid"] for d in self.objects("pods")]
        for claim in self.objects("pvc"):  # A storage driver would bind the claims.
            ask("PATCH", f"/api/v1/namespaces/oklog/persistentvolumeclaims/{claim['metadata']['name']}/status",
                {"status": {"phase": "Bound"}})

        steps = manual().split("<!-- enlarge -->\n```sh\n")[1].split("```")[0]
        subprocess.run(["/bin/bash", "-ec", steps], cwd=TOP, check=True, stdout=subprocess.DEVNULL, timeout=3 * oklog.PATIENCE,
                       env={"PATH": f"{TOOLS}:{os.defpath}", "KUBECONFIG": self.kube.kubeconfig, "HOME": self.where})
        [made] = self.objects("statefulsets")
        claims = self.objects("pvc") + made["spec"]["volumeClaimTemplates"]
        self.assertEqual([claim["spec"]["resources"]["requests"]["storage"] for claim in claims], ["200Gi"] * 4)
        oklog.until(lambda: all(d["metadata"].get("ownerReferences") for d in self.objects("pods")), "the pods' adoption")
        self.assertEqual([d["metadata"]["uid"] for d in self.objects("pods")], pods)

    def secrets(self) -> dict[str, dict[str, str]]:
        """Returns the keys and values of each secret, by the secret's name."""
        access, certs, host = self.private_file("access"), pathlib.Path(self.where, "certs"), member.address(0)
        tokens = {may: {"token": self.make_token(access, may, "-may", may)} for may in ("write", "read")}
        self.assertEqual(oklog.run("tls", str(certs), host).returncode, 0)
        return {**tokens, "oklog": {"keyring": base64.b64encode(os.urandom(32)).decode()},
                "access": {"access": pathlib.Path(access).read_text()},
                "tls": {key: (certs / key.replace("tls", host)).read_text() for key in ("tls.crt", "tls.key", "ca.crt")}}

    def pod(self, number: int, made: Document, files: dict[str, dict[str, str]]) -> Pod:
        """Starts the pod as the kubelet would. The address of pod 0 replaces the addresses of the Kubernetes
        services."""
        spec, first = made["spec"]["template"]["spec"], member.address(0)
        pod = Pod(f"{self.where}/{number}", number, spec,
                  {"oklog-nodes.oklog.svc": f"{first}:{ABOVE + 7659}", "oklog.oklog.svc:7651": f"{first}:{ABOVE + 7651}"})
        folders = {m["name"]: pod.folders[m["mountPath"]] for m in pod.container["volumeMounts"]}
        for volume in spec["volumes"]:
            source = volume.get("secret") or volume.get("configMap")
            for key, text in files[source.get("secretName") or source["name"]].items() if source else ():
                path = pathlib.Path(folders[volume["name"]], key)
                path.write_text(pod.here(text), encoding="utf-8")
                pod.share(str(path), source["defaultMode"])
        if made["kind"] != "StatefulSet":
            pod.reaches_api_server(self.kube.address, self.kube.cert, self.kube.token("oklog", spec["serviceAccountName"]))
        if made["kind"] == "DaemonSet":
            pod.log_of_a_container("GET /tea 200")
        self.addCleanup(pod.kill)
        pod.spawn()
        oklog.until(lambda: pod.probe("readinessProbe") or not pod.alive(), "the readiness probe")
        self.assertTrue(pod.probe("livenessProbe"), pod.log())
        return pod

    def test_the_pods_store_lines_and_events_with_tokens_and_tls_enabled(self) -> None:
        os.chmod(self.where, 0o755)
        Pod.binary = shutil.copy(oklog.BIN, self.where)  # Copy the binary so that any user can run it.
        self.kube.run("helm", "install", *RELEASE, "--create-namespace",
                      "--set=zones={a,b},nodes.replicas=1,access.secret=access,access.agentSecret=write,tls.secret=tls")
        self.kube.run("helm", "upgrade", *RELEASE, "--reuse-values", "--set=nodes.updateStrategy=OnDelete")
        self.kube.ask("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})
        self.kube.ask("POST", "/api/v1/namespaces/shop/pods", {
            "metadata": {"name": "web-1", "labels": {"app": "web"}},
            "spec": {"nodeName": "here", "containers": [{"name": "web", "image": "web"}]}})
        self.kube.ask("POST", "/api/v1/namespaces/shop/events", {
            "metadata": {"name": "one"}, "involvedObject": {"kind": "Pod", "namespace": "shop", "name": "web-1"},
            "type": "Warning", "reason": "BackOff", "message": "no milk"})
        files = self.secrets() | {d["metadata"]["name"]: d["data"] for d in self.objects("configmaps")}
        pods = [self.pod(i, made, files) for i, made in enumerate(self.objects("statefulsets,daemonsets,deployments"))]

        def finds(*flags: str) -> bytes:
            return bytes(pods[1].query("-topic", "shop", *flags, env={"OKLOG_TOKEN": files["read"]["token"]}).stdout)
        try:
            oklog.until(lambda: finds("-q", "tea", "-where", "app=web") and finds("-q", "milk"), "the line and the event")
        except AssertionError as why:
            self.fail("\n".join([str(why), *(pod.log() for pod in pods)]))


if __name__ == "__main__":
    unittest.main()
