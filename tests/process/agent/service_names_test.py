"""Tests the names that an agent infers for the services of files, and that their former names still match."""
# mypy: allow-untyped-calls
import json
import os
import time
import unittest
import urllib.parse
import urllib.request

import oklog
from agent_case import AgentCase

FILES = {"nginx/error.log": "refused", "nginx/access.log": "served", "shop/logs/app.log": "paid",
         "billing-2027-01-02.log": "saturday", "billing-2027-01-03.log": "sunday",
         "redis/redis-server.log": "saved", "postgresql/postgresql-15-main.log": "vacuumed",
         "postgresql/postgresql-14-old.log": "retired"}
# These labels are what the journal input gives a unit that runs an interpreter.
PYTHON_UNIT = "label.app=python3&label.unit=api.service&label.oklog.service=api&label.oklog.added=oklog.service"


class ServiceNames(AgentCase):
    def setUp(self) -> None:
        super().setUp()
        self.n = self.node(*oklog.QUICK).start()

    def write(self, name: str, text: str) -> str:
        os.makedirs(os.path.dirname(f"{self.where}/logs/{name}"), exist_ok=True)
        return self.append("logs/" + name, text + "\n")

    def follow(self, lines: int, *flags: str) -> None:
        self.agent("-file", f"{self.where}/logs/**/*.log", *flags, self.n.durable)
        oklog.until(lambda: self.count() == lines, "the lines of all files")

    def push(self, parameters: str, text: str) -> None:
        urllib.request.urlopen(f"http://{self.n.api}/ingest/lines?{parameters}", text.encode(), timeout=oklog.PATIENCE).close()

    def count(self, *flags: str) -> int:
        return int(self.n.lines("-c", *flags))

    def services(self) -> dict[str, str]:
        rows = [json.loads(row) for row in self.n.get("/store/query?format=json&fields=service_name")[2].splitlines()]
        return {row["line"]: row["fields"]["service_name"] for row in rows}

    def loki(self, path: str, **parameters: str) -> str:
        status, _, body = self.n.get(f"/loki/api/v1/{path}?{urllib.parse.urlencode(parameters)}")
        self.assertEqual(status, 200, body)
        return str(body.decode())

    def test_k58_files_are_named_after_their_program_unless_a_line_names_its_service(self) -> None:
        for name, text in FILES.items():
            self.write(name, text)
        self.write("shop/logs/app.log", "service_name=cart added")
        self.follow(len(FILES) + 1)
        self.assertEqual(self.services(), {"refused": "nginx", "served": "nginx", "paid": "shop", "saturday": "billing",
                                           "sunday": "billing", "saved": "redis", "vacuumed": "postgresql",
                                           "retired": "postgresql", "service_name=cart added": "cart"})
        labels = self.stored(self.n, "refused")["labels"]
        self.assertEqual((labels["oklog.service"], labels["oklog.added"]), ("nginx", "oklog.service"))

    def test_k58_a_format_names_the_service_of_a_file_in_any_directory(self) -> None:
        now = time.strftime("%Y/%m/%d %H:%M:%S", time.gmtime())
        line = f"{now} [error] 102#102: *223 connect() failed (111: Connection refused) while connecting to upstream"
        self.write("shop/error.log", line)
        self.follow(1)
        self.assertEqual(self.services(), {line: "nginx"})

    def test_k58_a_label_or_a_topic_that_names_the_service_wins(self) -> None:
        inputs = {"app": "labels: {app: front}", "job": "labels: {job: edge}", "topic": "topic: web", "team": "labels: {team: a}"}
        config = "".join(f"- {{path: '{self.write(f'nginx/{name}.log', name)}', {keys}}}\n" for name, keys in inputs.items())
        self.agent("-config", self.append("inputs.yaml", config), self.n.durable)
        self.push("topic=db&label.oklog.service=redis", "the node chose the topic")
        oklog.until(lambda: self.count() == 5, "all lines")
        self.assertEqual(self.services(), {"app": "front", "job": "edge", "topic": "web", "team": "nginx",
                                           "the node chose the topic": "db"})

    def test_k58_both_names_match_and_a_negation_is_the_exact_opposite(self) -> None:
        path = self.write("nginx/error.log", "\n".join(f"request={n} refused" for n in range(3000)))
        self.write("nginx/access.log", "\n".join(f"request={n} served" for n in range(2000)))
        self.push(PYTHON_UNIT, "request=1 done\n" * 500 + "service_name=own done\n" * 7)
        self.follow(5507)
        oklog.until(self.n.queue_is_empty, "the lines are in the store")
        for name, lines in (("nginx", 5000), (path, 3000), ("api", 500), ("python3", 500), ("own", 7), ("nosuch", 0)):
            with self.subTest(name):
                for positive, negative in (("=" + name, "!=" + name), (f"~^{name}$", f"!~^{name}$")):
                    self.assertEqual(self.count("-where", "service_name" + positive), lines)
                    self.assertEqual(self.count("-where", "service_name" + negative), 5507 - lines)
                self.assertEqual(self.n.lines("-where", "service_name=" + name).count(b"\n"), lines)
                self.assertEqual(self.count("-search", f"nowhere OR service_name={name}"), lines)
                self.assertEqual(self.count("-search", f"nowhere OR -service_name={name}"), 5507 - lines)
        self.assertEqual(self.n.lines("-top", "service_name", "-where", "service_name=" + path), b"nginx\t3000\n")
        for matcher, lines in ((f'="{path}"', 3000), ('=~"python.*"', 507), ('!="python3"', 5000), ('!~"nginx"', 507)):
            with self.subTest(matcher):
                selector = f'{{topic="default", service_name{matcher}}}'
                total = json.loads(self.loki("query", query=f"sum(count_over_time({selector}[1h]))", time=str(time.time() + 5)))
                self.assertEqual(total["data"]["result"][0]["value"][1], str(lines))
                streams = json.loads(self.loki("query_range", query=selector, limit="5000"))["data"]["result"]
                self.assertEqual(sum(len(stream["values"]) for stream in streams), lines)
        names = json.loads(self.loki("label/service_name/values", query='{service_name="python3"}'))["data"]
        self.assertEqual(names, ["api"])

    def test_k58_a_new_drop_rule_matches_the_inferred_name(self) -> None:
        self.push(PYTHON_UNIT, "earlier")
        self.push("label.app=other", "kept")
        done = oklog.run("drop", "add", "rule", "-store", self.n.api, "-topic", "default", "-search", "service_name=api", "-yes")
        self.assertEqual(done.returncode, 0, done.stderr)
        ahead = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + 5))
        self.push("time=line&" + PYTHON_UNIT, f"{ahead} later")
        self.push("time=line&label.app=python3", f"{ahead} later")
        self.assertEqual(self.count("-to", "2199-01-01", "later"), 1)

    def test_the_unit_flag_finds_the_files_of_the_unit(self) -> None:
        for name, text in FILES.items():
            self.write(name, text)
        self.push("label.unit=nginx.service", "started")
        self.push("label.source=/var/log/nginx/error.log", "earlier")
        self.push("label.source=/var/log/nginx-ui/error.log", "unrelated")
        self.push("label.source=/var/log/mysql/error.log", "crashed")
        self.follow(len(FILES) + 4)
        nginx = "earlier refused served started"
        for units, texts in (("nginx", nginx), ("nginx.service", nginx), ("ngi*x*", nginx + " unrelated"), ("nginx.timer", ""),
                             ("redis-server", "saved"), ("mariadb", "crashed"), ("postgresql", "retired vacuumed"),
                             ("postgresql@15-main", "vacuumed"), ("shop postgresql@14-old.service", "paid retired")):
            with self.subTest(units):
                done = oklog.run("logs", "-store", self.n.api, *(f"--unit={unit}" for unit in units.split()))
                self.assertEqual(sorted(done.stdout.decode().split()), texts.split(), done.stderr)


if __name__ == "__main__":
    unittest.main()
