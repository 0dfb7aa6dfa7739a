"""Tests the Kubernetes manifests and the image configuration without a container engine.

Each container runs as an ordinary process with its configured user and capabilities. Its paths are mapped into a
temporary directory, and each pod gets its own loopback address."""
import base64
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import unittest
from typing import Any

import member
import oklog
from debian_yaml import yaml
from kube_server import make_certificate, write_account

TOP = pathlib.Path(__file__).resolve().parents[3]
PARTS = TOP / "scripts/package.d"
RELEASED = TOP / "tests/data/manifests_11d3a88d"
IMAGE_USER = 65534  # This user ID replaces the image's user, and owns no files on this machine.
ABOVE = 20000  # This is added to each pod's port numbers to avoid conflicts with other programs.
Document = dict[str, Any]


def read(name: str, folder: pathlib.Path = PARTS) -> list[Document]:
    return list(yaml.safe_load_all((folder / name).read_text(encoding="utf-8")))


def of_kind(documents: list[Document], kind: str) -> list[Document]:
    return [d for d in documents if d["kind"] == kind]


def workloads(documents: list[Document]) -> list[Document]:
    return [d for d in documents if "template" in d.get("spec", {})]


def ties_to_data(document: Document) -> Document:
    """Returns the settings that must never change, because objects need them to find their pods, and pods need them
    to find and read their files."""
    spec = document.get("spec", {})
    ties = {key: spec.get(key) for key in ("selector", "serviceName", "volumeClaimTemplates", "podManagementPolicy", "replicas")}
    if "template" not in spec:
        return ties
    pod = spec["template"]["spec"]
    container = pod["containers"][0]
    rights = pod.get("securityContext", {}) | container.get("securityContext", {})
    return ties | {"users": [rights.get(key) for key in ("runAsUser", "runAsGroup", "fsGroup")],
                   "volumes": pod["volumes"], "mounts": container["volumeMounts"],
                   "paths": [word for word in container.get("command") or container["args"] if "=/" in word]}


def image() -> dict[str, Any]:
    """Returns the container settings from the image configuration."""
    config = json.loads((PARTS / "image.json").read_bytes())
    return {"env": dict(pair.split("=", 1) for pair in config["Env"]),
            "entrypoint": config["Entrypoint"], "cmd": config["Cmd"],
            "ports": {int(port.split("/")[0]) for port in config["ExposedPorts"]}}


class Pod(oklog.Node):
    """Runs a manifest's container as a process, with local directories as its mounts and a loopback address."""

    def __init__(self, where: str, number: int, spec: Document, hosts: dict[str, str]) -> None:
        super().__init__(where)
        self.ip = member.address(number)
        self.container = spec["containers"][0]
        self.rights = {**spec.get("securityContext", {}), **self.container.get("securityContext", {})}
        # Maps the host names and addresses in the manifest to their local replacements.
        self.hosts = hosts | {"-api=:7650": f"-api={self.ip}:{ABOVE + 7650}", "$(NODE)": "here"}
        self.from_kubelet: dict[str, str] = {}
        self.folders = {m["mountPath"]: where + m["mountPath"] for m in self.container["volumeMounts"]}
        self.ports = {p["name"]: p["containerPort"] for p in self.container.get("ports", [])}
        for folder in self.folders.values():
            os.makedirs(folder, exist_ok=True)
            self.share(folder, 0o2775)
        os.chmod(where, 0o755)

    def share(self, path: str, mode: int) -> None:
        """Makes root and the pod's fsGroup the owners of a path in a volume."""
        if os.geteuid() == 0:
            os.chown(path, 0, self.rights.get("fsGroup", 0))
        os.chmod(path, mode if "fsGroup" in self.rights else mode & 0o755)

    def reaches_api_server(self, address: str, cert: str, token: str) -> None:
        write_account(self.where + "/account", cert, token)
        host, port = oklog.place(address)
        self.from_kubelet = {"KUBERNETES_SERVICE_HOST": host, "KUBERNETES_SERVICE_PORT": str(port)}

    def as_its_user(self) -> list[str]:
        if os.geteuid() != 0:
            return []
        more = "".join(",+" + name.lower() for name in self.rights.get("capabilities", {}).get("add", []))
        return ["setpriv", "--reuid", str(self.rights.get("runAsUser", IMAGE_USER)), "--regid",
                str(self.rights.get("runAsGroup", IMAGE_USER)), "--groups", str(self.rights.get("fsGroup", IMAGE_USER)),
                "--inh-caps", "-all" + more, "--bounding-set", "-all" + more]

    def here(self, text: str) -> str:
        for name, stands_for in self.hosts.items():
            text = text.replace(name, stands_for)
        for path, folder in self.folders.items():
            text = re.sub(rf"(?<![\w/]){re.escape(path)}(?=/|$)", folder, text)
        return text

    def address_of(self, port: str) -> str:
        return f"{self.ip}:{ABOVE + self.ports[port]}"

    def command(self) -> list[str]:
        args = self.container.get("command") or image()["entrypoint"] + self.container["args"]
        account = [f"-kubernetes.account={self.where}/account"] if self.from_kubelet else []
        return self.as_its_user() + [self.binary] + [self.here(a) for a in args[1:]] + account

    def spawn(self) -> "Pod":
        self.env = {"HOME": self.where, **self.from_kubelet} | {name: self.here(value) for name, value in image()["env"].items()}
        for flag, port in (("API", "http"), ("INGEST_FAST", "fast"), ("INGEST_DURABLE", "durable"), ("CLUSTER", "gossip")):
            if port in self.ports:
                self.env["OKLOG_" + flag] = "tcp://" + self.address_of(port)
        super().spawn()
        return self

    def log_of_a_container(self, line: str) -> None:
        """Writes a line to the log file of container `web` in pod `web-1` of namespace `shop`, where an agent will
        find it."""
        file = pathlib.Path(self.folders["/var/log"], f"containers/web-1_shop_web-{'0' * 64}.log")
        file.parent.mkdir()
        written = time.strftime("%Y-%m-%dT%H:%M:%S.000000000Z", time.gmtime())
        file.write_text(f"{written} stdout F {line}\n", encoding="utf-8")
        file.chmod(0o640)

    def probe(self, kind: str) -> bool:
        asked = self.container[kind]["httpGet"]
        self.addresses["api"] = self.address_of(asked["port"])
        try:
            return bool(self.get(asked["path"])[0] == 200)
        except OSError:
            return False


class Agreement(unittest.TestCase):
    """Checks that settings which appear in more than one place are consistent."""

    def setUp(self) -> None:
        self.nodes, self.agents = read("oklog.statefulset.yaml"), read("oklog-agent.daemonset.yaml")
        self.set = of_kind(self.nodes, "StatefulSet")[0]

    def test_all_kubernetes_objects_have_a_name_and_are_in_the_same_namespace(self) -> None:
        for d in self.nodes + self.agents:
            self.assertTrue(d["apiVersion"] and d["metadata"]["name"], d)
            self.assertEqual(d["metadata"].get("namespace", d["metadata"]["name"].split(":")[0]), "oklog", d["metadata"])

    def test_the_manifests_are_generated_from_the_helm_chart(self) -> None:
        def check(top: pathlib.Path) -> int:
            return subprocess.run([top / "scripts/manifests", "--check"], capture_output=True, check=False).returncode
        self.assertEqual(check(TOP), 0, "change only the chart, and run scripts/manifests")
        for changed in ("chart/values.yaml", "oklog.statefulset.yaml", "oklog-agent.daemonset.yaml"):
            with tempfile.TemporaryDirectory() as copy:
                file = shutil.copytree(PARTS, pathlib.Path(copy, "scripts/package.d")) / changed
                shutil.copy(TOP / "scripts/manifests", copy + "/scripts")
                self.assertEqual(check(pathlib.Path(copy)), 0)
                file.write_text(file.read_text(encoding="utf-8").replace("Mi", "Gi"), encoding="utf-8")
                self.assertEqual(check(pathlib.Path(copy)), 1, changed)

    def test_the_manifest_settings_that_tie_pods_to_their_existing_data_are_unchanged_since_the_last_release(self) -> None:
        now = {(d["kind"], d["metadata"]["name"]): d for d in self.nodes + self.agents}
        for old in read("oklog.statefulset.yaml", RELEASED) + read("oklog-agent.daemonset.yaml", RELEASED):
            self.assertEqual(ties_to_data(now[old["kind"], old["metadata"]["name"]]), ties_to_data(old))

    def test_no_pod_listens_only_on_ipv4(self) -> None:
        for d in workloads(self.nodes + self.agents):
            self.assertNotIn("0.0.0.0", json.dumps(d["spec"]["template"]["spec"]["containers"]), d["metadata"])

    def test_the_pod_security_level_of_the_namespace_allows_the_agents_to_run(self) -> None:
        self.assertEqual(of_kind(self.agents, "Namespace")[0]["metadata"]["labels"],
                         {"pod-security.kubernetes.io/enforce": "privileged"})
        for page in (PARTS / "chart/templates/NOTES.txt", TOP / "docs/kubernetes.md"):
            self.assertIn("pod-security.kubernetes.io/enforce=privileged", page.read_text(encoding="utf-8"))

    def test_pods_run_only_on_linux(self) -> None:
        for d in workloads(self.agents):
            self.assertEqual(d["spec"]["template"]["spec"]["nodeSelector"], {"kubernetes.io/os": "linux"})
        affinity = self.set["spec"]["template"]["spec"]["affinity"]["nodeAffinity"]
        self.assertEqual(affinity["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"],
                         [{"matchExpressions": [{"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}]}])

    def test_the_kubelet_does_not_change_the_ownership_of_all_files_in_a_volume_at_each_start(self) -> None:
        self.assertEqual(self.set["spec"]["template"]["spec"]["securityContext"]["fsGroupChangePolicy"], "OnRootMismatch")

    def test_the_label_selectors_match_the_pods(self) -> None:
        for d in self.nodes + self.agents:
            selector = d.get("spec", {}).get("selector")
            if selector:
                labels = d["spec"].get("template", self.set["spec"]["template"])["metadata"]["labels"]
                self.assertLessEqual(selector.get("matchLabels", selector).items(), labels.items(), d["metadata"])

    def test_each_mount_has_a_volume_and_each_volume_a_mount(self) -> None:
        for d in workloads(self.nodes + self.agents):
            spec = d["spec"]["template"]["spec"]
            volumes = [v["name"] for v in spec["volumes"]]
            volumes += [c["metadata"]["name"] for c in d["spec"].get("volumeClaimTemplates", [])]
            self.assertEqual(sorted(volumes), sorted(m["name"] for m in spec["containers"][0]["volumeMounts"]))

    def test_the_services_and_the_image_expose_the_same_ports_that_the_pods_use(self) -> None:
        container = self.set["spec"]["template"]["spec"]["containers"][0]
        ports = {p["name"]: p["containerPort"] for p in container["ports"]}
        for service in of_kind(self.nodes, "Service"):
            for p in service["spec"]["ports"]:
                self.assertEqual(ports[p["name"]], p["port"], service["metadata"])
        self.assertIn(7659, image()["ports"])
        self.assertEqual(self.set["spec"]["template"]["metadata"]["annotations"]["prometheus.io/port"], str(ports["http"]))

    def test_the_image_tags_match_the_project_version(self) -> None:
        version = re.search(r"^project\(oklog VERSION ([\d.]+)", (TOP / "CMakeLists.txt").read_text(encoding="utf-8"), re.M)
        assert version
        for d in workloads(self.nodes + self.agents):
            self.assertEqual(d["spec"]["template"]["spec"]["containers"][0]["image"], "oklog:" + version.group(1))
        images = {service["image"] for file in PARTS.glob("compose*.yaml") for service in read(file.name)[0]["services"].values()}
        self.assertEqual(images, {"${OKLOG_IMAGE:-oklog:" + version.group(1) + "}"})

    def test_the_termination_grace_period_is_longer_than_the_drain_timeout(self) -> None:
        spec = self.set["spec"]["template"]["spec"]
        drain = next(re.search(r"\d+", a) for a in spec["containers"][0]["args"] if a.startswith("-drain-timeout="))
        assert drain
        self.assertGreaterEqual(spec["terminationGracePeriodSeconds"], int(drain.group()) + 30)


class Pods(oklog.Case):
    def setUp(self) -> None:
        super().setUp()
        os.chmod(self.where, 0o755)
        Pod.binary = shutil.copy(oklog.BIN, self.where)  # Every user must be able to run the binary.

    def nodes(self) -> list[Pod]:
        documents = read("oklog.statefulset.yaml")
        stateful = of_kind(documents, "StatefulSet")[0]
        headless = next(s for s in of_kind(documents, "Service") if s["metadata"]["name"] == stateful["spec"]["serviceName"])
        self.assertEqual((headless["spec"]["clusterIP"], headless["spec"]["publishNotReadyAddresses"]), ("None", True))
        gossip = headless["spec"]["ports"][0]["port"]
        count = stateful["spec"]["replicas"]
        # The headless service's name resolves to the addresses of all pods.
        found = ",".join(f"{member.address(i)}:{ABOVE + gossip}" for i in range(count))
        spec = stateful["spec"]["template"]["spec"]
        key = base64.b64encode(os.urandom(32)).decode()
        pods = []
        for i in range(count):
            where = os.path.join(self.where, f"{stateful['metadata']['name']}-{i}")
            os.mkdir(where)
            pods.append(Pod(where, i, spec, {f"{headless['metadata']['name']}.{headless['metadata']['namespace']}.svc": found}))
            mode = next(v["secret"]["defaultMode"] for v in spec["volumes"] if "secret" in v)
            path = pods[-1].here("/etc/oklog/keyring")  # The manifest's header explains how to create this file.
            pathlib.Path(path).write_text(key + "\n", encoding="ascii")
            pods[-1].share(path, mode)
            self.addCleanup(pods[-1].kill)
        return pods

    def test_three_nodes_find_each_other_and_an_agent_sends_the_logs_of_containers(self) -> None:
        pods = self.nodes()
        for pod in pods:
            pod.spawn()
        for pod in pods:
            oklog.until(lambda p=pod: p.probe("readinessProbe") or not p.alive(), "the readiness probe")  # type: ignore[misc]
            self.assertTrue(pod.alive() and pod.probe("livenessProbe"), pod.log())
        oklog.until(lambda: all(self.living(p) == len(pods) for p in pods), "a cluster")
        oklog.until(lambda: oklog.run("health", "-store", pods[0].api).returncode == 0, "a healthy cluster")

        agent = self.agent_sends(pods[0].address_of("fast"))
        try:
            oklog.until(lambda: pods[-1].query("-q", "tea").stdout, "the line of a container")
        except AssertionError as why:
            self.fail(f"{why}\n{agent.log()}")
        found = json.loads(pods[-1].query("-q", "tea", "-o", "json").stdout)
        origin = {"host": "here", "namespace": "shop", "pod": "web-1", "container": "web"}
        self.assertLessEqual(origin.items(), found["labels"].items())
        self.assertEqual(found["topic"], "shop")
        self.assertTrue(agent.probe("readinessProbe") and agent.probe("livenessProbe"))
        for pod in pods:
            pod.terminate()
        self.assertEqual([pod.wait() for pod in pods], [0] * len(pods))

    @staticmethod
    def living(pod: Pod) -> int:
        return sum(m["state"] == "alive" for m in json.loads(pod.get("/-/cluster")[2])["members"])

    def agent_sends(self, fast: str) -> Pod:
        documents = read("oklog-agent.daemonset.yaml")
        service = next(s for s in of_kind(read("oklog.statefulset.yaml"), "Service") if s["spec"].get("clusterIP") != "None")
        name = f"{service['metadata']['name']}.{service['metadata']['namespace']}.svc:"
        where = os.path.join(self.where, "agent")
        os.mkdir(where)
        agent = Pod(where, 9, of_kind(documents, "DaemonSet")[0]["spec"]["template"]["spec"],
                    {name + "7651": fast})
        agent.reaches_api_server(oklog.free_address(), make_certificate(where)[0], "token")  # Nothing listens on this address.
        for file, text in of_kind(documents, "ConfigMap")[0]["data"].items():
            pathlib.Path(agent.folders["/etc/oklog"], file).write_text(agent.here(text), encoding="utf-8")
        agent.log_of_a_container("GET /tea 200")
        self.addCleanup(agent.kill)
        return agent.spawn()


class Image(oklog.Case):
    def test_a_container_started_without_arguments_runs_a_node_that_stores_its_data_in_the_volume(self) -> None:
        made = image()
        env = {name: value.replace("/var/lib/oklog", self.where) for name, value in made["env"].items()}
        node = self.node(env=env)
        ports = (word for f in ("api", "cluster", "ingest.fast", "ingest.durable") for word in ("-" + f, "127.0.0.1:0"))
        command = [oklog.BIN, *made["cmd"], "-addr.file", node.address_file, *ports]
        node.command = lambda: command
        node.start()
        self.assertEqual(sorted(p.name for p in pathlib.Path(self.where).iterdir() if p.is_dir()), ["ingest", "store"])
        self.assertEqual(oklog.run("health", "-store", node.api).returncode, 0)


if __name__ == "__main__":
    unittest.main()
