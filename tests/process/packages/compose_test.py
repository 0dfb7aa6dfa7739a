"""Validates the Compose files with `docker-compose config`, which needs no engine, and checks the commands in them.

`scripts/install-dependencies full` fetches the two versions of Compose."""
import os
import shutil
import subprocess
import unittest
from typing import Any

import oklog
from debian_yaml import yaml
from manual.commands_test import refusal
from packages.container_test import IMAGE
from packages.manifests_test import PARTS, TOP

CONDA_FORGE = TOP / "build/compose/conda-forge/bin/docker-compose"
DEBIAN = TOP / "build/compose/debian/usr"
PROJECTS = {("compose.yaml",): {"oklog"}, ("compose.yaml", "compose.agent.yaml"): {"oklog", "agent"},
            ("compose.cluster.yaml",): {"n1", "n2", "n3"}}


class ComposeFiles(oklog.Case):
    def check_with(self, *compose: Any) -> None:
        for file in PARTS.glob("compose*.yaml"):
            shutil.copy(file, self.where)
        self.private_file("keyring")
        self.assertEqual({name for files in PROJECTS for name in files}, set(os.listdir(self.where)) - {"keyring"})
        for files, names in PROJECTS.items():
            done = subprocess.run([*compose, *(word for file in files for word in ("-f", file)), "config"], cwd=self.where,
                                  env=oklog.environment(), capture_output=True, text=True, check=False, timeout=oklog.PATIENCE)
            self.assertEqual(done.returncode, 0, done.stderr)
            services = yaml.safe_load(done.stdout)["services"]
            self.assertEqual(set(services), names)
            for service in services.values():
                self.check_service(service)

    def check_service(self, service: dict[str, Any]) -> None:
        self.assertEqual(refusal(service["command"]), "")
        self.assertEqual(service["healthcheck"]["test"], IMAGE["Healthcheck"]["Test"])
        if service["command"][0] == "ingeststore":
            self.assertEqual(service["environment"], {"OKLOG_API_LOCAL": "true", "OKLOG_UI_URL": "http://localhost:7650"})
        for port in service.get("ports", []):
            self.assertIn("127.0.0.1", str(port))

    @unittest.skipUnless(CONDA_FORGE.exists(), "conda-forge's docker-compose is not installed")
    def test_the_current_compose_accepts_them(self) -> None:
        self.check_with(CONDA_FORGE)

    @unittest.skipUnless(DEBIAN.exists(), "Debian's docker-compose is not unpacked")
    def test_the_compose_of_debian_12_accepts_them(self) -> None:
        self.check_with("env", f"PYTHONPATH={DEBIAN}/lib/python3/dist-packages", DEBIAN / "bin/docker-compose")


if __name__ == "__main__":
    unittest.main()
