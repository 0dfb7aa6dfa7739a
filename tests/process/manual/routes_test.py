"""Compares docs/reference/routes.md with the program's own route list, and with the routes that nodes and agents
serve."""
import http.client
import json
import pathlib
import re
import subprocess
import unittest

import oklog

PAGE = pathlib.Path(__file__).resolve().parents[3] / "docs/reference/routes.md"
ROW = re.compile(r"^\* `([A-Z, ]+) (/[^`]*)`(.*)", re.M)


def listed() -> dict[str, set[str]]:
    """Maps each documented path to the methods that a node should list in its Allow header."""
    out: dict[str, set[str]] = {}
    for section in PAGE.read_text(encoding="utf-8").split("\n## "):
        for methods, path, rest in ROW.findall(section):
            known = out.setdefault(path, set())
            known.update(methods.split(", "))
            internal = "requires a node's" in rest if " This route requires " in rest else "routes require a node's" in section
            if "GET" in known and not internal:
                known.add("HEAD")
    return out


class Routes(oklog.Case):
    def test_the_route_reference_in_the_manual_matches_the_routes_of_the_program(self) -> None:
        printed = oklog.run("manual", "routes").stdout.decode()
        self.assertEqual(PAGE.read_text(encoding="utf-8"), printed, "docs/reference is out of date: run scripts/reference")

    def test_a_node_serves_the_documented_routes_and_no_others(self) -> None:
        node = self.node().start()
        paths = listed()
        self.assertGreater(len(paths), 70)
        for path, methods in paths.items():
            with self.subTest(path):
                status, headers, _ = node.request("PATCH", path.replace("*", "x"))
                if path.startswith("/*"):  # Elasticsearch index routes return 404, not 405, for an unknown method.
                    self.assertEqual(status, 404)
                    continue
                self.assertEqual(status, 405)
                self.assertEqual(set(headers["Allow"].split(", ")), methods)
        for path in ("/store/nowhere", "/ingest/nowhere", "/-/nowhere", "/nowhere"):
            self.assertEqual(node.get(path)[0], 404, path)

    def test_an_agent_serves_the_documented_routes(self) -> None:
        said = re.search(r"An agent that is started with `-api` serves (.*)\.$", PAGE.read_text(encoding="utf-8"), re.M)
        assert said is not None
        where = self.private_file("addresses")
        pathlib.Path(where).unlink()
        log = self.private_file("app.log")
        self.popen("forward", "-file", log, "-spool", "none", "-api", "127.0.0.1:0", "-addr.file", where, "127.0.0.1:1",
                   stderr=subprocess.DEVNULL)
        oklog.until(lambda: pathlib.Path(where).exists(), "the agent's address")
        address = json.loads(pathlib.Path(where).read_text(encoding="utf-8"))["api"]
        for path in [*re.findall(r"`([^`]+)`", said.group(1)), "/store/query"]:
            asking = http.client.HTTPConnection(*oklog.place(address), timeout=oklog.PATIENCE)
            self.addCleanup(asking.close)
            asking.request("GET", path)
            self.assertEqual(asking.getresponse().status, 404 if path == "/store/query" else 200, path)


if __name__ == "__main__":
    unittest.main()
