"""Tests `oklog config export` and `oklog config apply` with real nodes."""
import http.client
import http.server
import json
import os
import pathlib
import pty
import re
import shlex
import subprocess
import threading
import unittest
from typing import Any

import oklog
from alerts.alerts_test import AlertCase

KINDS = ("keep", "receiver", "alert", "transfer", "input", "search", "board")
MANUAL = pathlib.Path(__file__).resolve().parents[3] / "docs" / "configuration.md"


class ConfigCase(AlertCase):
    token = ""

    def start(self, name: str = "n1", *flags: str) -> Any:
        self.store = self.member(name, "-store.segment-replication-factor", "1", *flags).start()
        return self.store

    def do(self, line: str, code: int = 0, stdin: str = "", **env: str) -> str:
        """Runs a command, and returns its standard output followed by its errors."""
        if self.token:
            env["OKLOG_TOKEN"] = self.token
        done = oklog.run(*shlex.split(line), stdin=stdin.encode(), env={"OKLOG_STORE": self.store.api, **env})
        said = str((done.stdout + done.stderr).decode())
        self.assertEqual(done.returncode, code, f"{line}: {said}")
        return said

    def file(self, name: str, text: str) -> str:
        path = pathlib.Path(self.where, name)
        path.parent.mkdir(exist_ok=True, parents=True)
        path.write_bytes(text.encode())
        return str(path)

    def apply(self, text: str, flags: str = "-yes", code: int = 0, **env: str) -> str:
        return self.do(f"config apply {self.file('rules.yaml', text)} {flags}", code, **env)

    def ask(self, method: str, target: str, body: Any = None) -> Any:
        connection = http.client.HTTPConnection(*oklog.place(self.store.api), timeout=oklog.PATIENCE)
        self.addCleanup(connection.close)
        headers = {"If-None-Match": "*", **({"Authorization": "Bearer " + self.token} if self.token else {})}
        connection.request(method, target, body and json.dumps(body), headers)
        response = connection.getresponse()
        text = response.read()
        self.assertEqual(response.status, 200, text)
        return json.loads(text)

    def document(self, title: str) -> Any:
        return self.ask("GET", "/documents/" + title)["document"]

    def names(self, kind: str) -> list[str]:
        return [one["name"] for one in self.ask("GET", "/documents/" + kind)["documents"]]

    def stored(self) -> bytes:
        """Returns every version of every document that the node has."""
        path = pathlib.Path(self.store.where, "store", "documents.json")
        return path.read_bytes() if path.exists() else b""


def alerts(*names: str) -> str:
    return "alerts:\n" + "".join(f"  - {{name: {name}, q: {name}, more-than: 0}}\n" for name in names)


class RoundTrip(ConfigCase):
    def fill(self) -> None:
        """Creates every kind of object, in the same ways as the commands, the web UI and plain API clients do."""
        url = self.hook().url
        words = self.file("words.txt", "evil.example\n10.1.2.3\n")
        table = self.file("table.csv", "id,value\n1,#Odd\n2,Other\n")
        template = self.file("body.json", '{\n  "routing_key": "SECRET",\n  "text": "{{text}}"\n}\n')
        fleet = self.file("input.txt", f"{{name: app, tags: [web], path: {self.where}/app.log, labels: {{port: '80'}}}}")
        for line in ("keep audit -disk 90d",
                     f"drop add noise -topic web -list {words} -search 'debug -keep' -keep 1% -by trace -yes",
                     f"alert allow chat -topic shop -notify {url}/chat -set label.team=shop",
                     "alert add oom -topic shop -search 'out memory level:error' -more-than 3 -by host -repeat 4h -notify chat",
                     f"alert add seen -list {words} -notify {url} -template {template} -set 'header=X-Tenant: SECRET'",
                     f"alert add odd -list {table} -list-column value",
                     f"alert add exact -list {table} -list-exact",
                     r"alert add slow -extract 'took (?P<ms>\d+)' -calc 'p95(ms)' -above 800 -where '!user' -over 1d",
                     "alert add fresh -new 7d -regex -q \"it's: #1\" -q '^b' -i",
                     "alert add quiet -fewer-than 1 -by host -expect web1 -expect 007 -for 90s -delay 0s",
                     f"standing add copy -q oom -list {words} {url}/copy",
                     f"agents apply {fleet} -yes"):
            self.do(line)
        self.ask("PUT", "/documents/alert/page",
                 {"question": "q=a+b&search=x+OR+y&case=exact&regex=false&audit=no", "more_than": 0})
        self.ask("PUT", "/documents/alert/raw", {"question": "q=%FF%09%E4%B8%AD&bucket=no", "more_than": 0, "over": "5m0s"})
        query = "?q=bank&i=fold&where=status%3E%3D500&typed=bank+status%3E%3D500&where=env%3Dprod&column=path&window=1d"
        self.ask("PUT", "/documents/search/bank", {"title": "银行: no", "query": query})
        self.ask("PUT", "/documents/board/shop", {"title": "Shop", "panels": [
            {"title": "5xx", "kind": "bars", "query": query},
            {"kind": "numbers", "query": "?q=&tab=numbers&field=took&unknown=1"}]})

    def test_an_exported_configuration_changes_nothing_in_its_own_cluster_and_recreates_the_rules_in_another(self) -> None:
        self.start()
        self.fill()
        before, printed = self.stored(), self.do("config export")
        self.assertEqual(re.findall(r"^(\w+):", printed, re.M),
                         "retention drop receivers alerts outputs inputs searches dashboards".split())
        for expected in ("    notify: chat\n", "    more-than: 3\n", "    repeat: 4h\n", "    where: '!user'\n", "X-Tenant: ...",
                         "    search: bank status>=500\n    where: env=prod\n", "list: sha256:", "exported only as hashes"):
            self.assertIn(expected, printed)
        self.assertNotRegex(printed, "SECRET|/secret|question|paused|from:")
        self.assertIn("already matches", self.do("config apply -", stdin=printed.split("oklog config: ")[0]))
        for name, flags in (("plain", ""), ("full", "-secrets")):
            self.do(f"config export {self.where}/{name} {flags}")
            self.assertIn("already matches", self.do(f"config apply {self.where}/{name} -dry-run"))
            self.do(f"config apply {self.where}/{name} -yes")
        self.assertEqual(self.stored(), before)
        full = pathlib.Path(self.where, "full")
        self.assertEqual((full / "lists/alerts-seen.txt").read_text(), "10.1.2.3\nevil.example\n")
        self.assertEqual((full / "config.yaml").stat().st_mode & 0o77, 0)
        seen = self.document("alert/seen")

        self.start("n2")
        self.assertRegex(self.do(f"config apply {self.where}/plain -yes", 1),
                         r"config.yaml:\d+: receiver chat: notify: the secret")
        self.assertEqual([self.names(kind) for kind in KINDS], [[]] * len(KINDS))
        self.assertNotRegex(self.do(f"config apply {full} -yes"), "SECRET|/secret")
        self.assertEqual(self.document("alert/seen"), seen)
        self.do(f"config export {self.where}/again -secrets")
        for path in (one for one in full.rglob("*") if one.is_file()):
            self.assertEqual(pathlib.Path(self.where, "again", path.relative_to(full)).read_bytes(), path.read_bytes(), path)

    def test_the_example_in_the_manual_is_valid(self) -> None:
        self.start()
        example = MANUAL.read_text().split("<!-- rules -->\n```yaml\n")[1].split("```")[0]
        before = self.stored()
        said = self.apply(example, "-dry-run", 4, CHAT_WEBHOOK="https://chat.example.com/SECRET")
        self.assertEqual(len(re.findall("^Create ", said, re.M)), 8)
        for preview in ("audit would be kept for 90d", "In the last hour, this rule would have dropped",
                        "It applies to 0 agents"):
            self.assertIn(preview, said)
        self.assertNotIn("SECRET", said)
        self.assertEqual(self.stored(), before)

    def test_changing_a_rule_keeps_its_state_and_does_not_resend_notifications_or_lines(self) -> None:
        node, hook = self.start(), self.hook()
        out = pathlib.Path(self.where, "out.log")
        rules = (f"alerts:\n- {{name: oom, search: oom, more-than: 0, over: 5m, repeat: 4h, notify: '{hook.url}'}}\n"
                 "- {name: idle, q: idle, more-than: 0, over: 5m}\n"
                 f"outputs:\n- {{name: now, q: oom, to: 'file:{out}'}}\n- {{name: old, q: oom, from: 1h, to: 'file:{out}.old'}}\n"
                 f"inputs:\n- {{name: app, path: {self.where}/5m.log}}\n")
        node.forward(b"oom 1\n")
        oklog.until(lambda: node.lines("-q", "oom"), "the first line")
        self.apply(rules)
        node.forward(b"oom 2\n")
        oklog.until(lambda: hook.calls and out.exists() and "oom 2" in out.read_text(), "the notification and the line")
        fleet = self.file("input.txt", f"{{name: app, path: {self.where}/5m.log}}")
        for line in ("alert pause idle -for 2h", "alert mute idle -for 2h", f"agents apply {fleet} -percent 10 -yes",
                     "agents stop app"):
            self.do(line)
        idle, start = self.document("alert/idle"), self.document("transfer/old")["from"]
        self.assertIn("already matches", self.apply(rules))
        self.assertNotRegex(self.do("config export"), "paused|mutes|percent|from")
        said = self.apply(rules.replace("5m", "10m").replace("repeat: 4h, ", "").replace("q: oom,", "q: oom, not: x,"))
        self.assertIn("  - over: 5m\n  + over: 10m\n", said)
        self.assertEqual(self.document("alert/idle"), {**idle, "over": "10m"})
        self.assertNotIn("repeat", self.document("alert/oom"))
        self.assertEqual(self.document("transfer/old")["from"], start)
        self.assertEqual(self.document("input/app"), {"path": f"{self.where}/10m.log", "paused": True, "percent": 10})
        node.forward(b"oom 3\n")
        old = pathlib.Path(f"{out}.old")
        oklog.until(lambda: "oom 3" in out.read_text() and old.exists() and "oom 3" in old.read_text(), "the last line")
        self.assertEqual(re.findall(r"oom \d", out.read_text()), ["oom 2", "oom 3"])
        self.assertEqual(sorted(re.findall(r"oom \d", old.read_text())), ["oom 1", "oom 2", "oom 3"])
        self.assertEqual(hook.states("oom"), ["firing"])


class Applying(ConfigCase):
    def setUp(self) -> None:
        super().setUp()
        self.start()

    def test_an_error_includes_the_file_and_line_number_and_nothing_is_applied(self) -> None:
        before = self.stored()
        rule = "alerts:\n- name: x\n  more-than: 1\n  "
        for text, expected in ((rule + "notifi: a", ':4: unknown key "notifi". Did you mean "notify"?'),
                               (rule + "over: soon", ":4: alert x: over: "),
                               (rule + "where: !user", ":4: where: a value that begins with ! must be in quotes"),
                               (rule + "q: a\n  where: 'a~('", ":5: alert x: where: "),
                               (rule + "q:\n\n  by: host", ":4: q: the value is missing"),
                               (rule + "more-than: 2", ":4: more-than: this key appears twice"),
                               (rule + "paused: true", ":4: paused: this is runtime state"),
                               (rule + "notify: nobody", ":4: alert x: notify: there is no receiver named nobody"),
                               (rule + "notify: {env: NO_SUCH_VARIABLE}", ":4: notify: the variable NO_SUCH_VARIABLE is missing"),
                               (rule + "notify: http://127.0.0.1:1/a\n  set: {colour: red}", ":5: alert x: "),
                               (rule + "notify: ftp://127.0.0.1/setting", ":4: alert x: ftp://127.0.0.1/setting cannot"),
                               (rule + "notify: pagerduty:us\n  set: {pagerduty.key.file: /k, pagerduty.severity: high}",
                                ":5: alert x: "),
                               (rule + "fewer-than: 5", ":4: alert x: fewer-than: a rule cannot have both"),
                               (rule + "notify: http://127.0.0.1:1/a\n  template: '{{'", ":5: alert x: template, line 1"),
                               (rule + "during: Mon 09:00-17:00\n  zone: Nowhere/Atlantis", ":5: alert x: zone: "),
                               (rule + "list: none.txt", ":4: list: "),
                               (rule + "list: sha256:" + "0" * 64, ":4: alert x: list: "),
                               (rule + "q: [a", ":4: "),
                               (alerts("good"), ":2: alert good is already defined at "),
                               ("alert: []", ':1: unknown key "alert". Did you mean "alerts"?'),
                               ("erasures: []", ':1: unknown key "erasures"'),
                               ("retention:\n- topic: a\n  disk: 7d\n  bucket: 1y", ":2: retention rule a: "),
                               ("retention:\n- topic: a\n  disk: 30x", ":3: retention rule a: disk: "),
                               ("drop:\n- name: d\n  keep: 200%", ":3: drop rule d: keep: "),
                               ("outputs:\n- name: o\n  to: nowhere://x", ":3: output o: to: "),
                               ("inputs:\n- name: i\n  path: /a\n  topci: b", ":4: "),
                               ("searches:\n- name: s\n  window: 2h", ":3: saved search s: window: "),
                               ("dashboards:\n- name: d\n  panels:\n  - q: a\n  - kind: pie", ":5: dashboard d: panel 2: kind")):
            with self.subTest(text):
                self.file("rules/a.yaml", alerts("good"))
                bad = self.file("rules/more/b.yml", text)
                self.assertIn(bad + expected, self.do(f"config apply {self.where}/rules -yes", 1))
        self.assertEqual(self.stored(), before)

    def test_files_may_have_a_byte_order_mark_crlf_and_several_documents(self) -> None:
        text = "\ufeff" + alerts("a") + "---\n---\n" + alerts("b")
        self.assertIn("Add -yes", self.apply(text, "", 1))
        plan = json.loads(self.apply(text.replace("\n", "\r\n"), "-dry-run -json", 4))
        self.assertEqual([(c["name"], c["action"], c["applied"]) for c in plan["changes"]],
                         [("a", "create", False), ("b", "create", False)])
        self.assertEqual(self.names("alert"), [])
        self.apply(text.replace("\n", "\r\n"))
        self.assertEqual(json.loads(self.apply(text, "-dry-run -json")), {"changes": [], "unchanged": 2})
        self.assertEqual(json.loads(self.do("config export -json"))["alerts"][0],
                         {"name": "a", "q": ["a"], "over": "5m", "more-than": 0})

    def test_secrets_in_config_files_are_never_printed_and_are_kept_when_an_applied_file_omits_them(self) -> None:
        base = self.hook().url.split("/hook")[0]
        self.file("hook.txt", base + "/SECRET1\n")
        rule = "alerts:\n- {name: a, more-than: %d, notify: [%s], set: {header: %s}}"
        said = self.apply(rule % (1, "{file: hook.txt}, {env: HOOK}", "'X-Tenant: SECRET3'"), HOOK=base + "/SECRET2")
        said += self.apply(rule % (2, f"'{base}/...', '{base}/...'", "'X-Tenant: ...'"))
        stored = self.document("alert/a")
        self.assertEqual((stored["more_than"], stored["notify"], stored["settings"]),
                         (2, [base + "/SECRET1", base + "/SECRET2"], {"header": "X-Tenant: SECRET3"}))
        self.assertIn("matches several stored values", self.apply(rule % (2, f"'{base}/...'", "'X-Tenant: ...'"), code=1))
        self.assertIn("no stored value", self.apply(rule % (2, "{file: hook.txt}", "'X-Other: ...'"), code=1))
        said += self.apply(rule % (2, "{env: HOOK}", "'X-Tenant: ...'"), code=1, HOOK="SECRET4@nowhere")
        said += self.apply(rule % (2, "{env: HOOK}", "'X-Tenant: ...'"), code=1, HOOK="SECRET4")
        said += self.apply(rule % (2, f"'{base}/SECRET5'", "'X-Tenant: ...'"), "-yes -json")
        self.assertIn("(new secret)", said)
        self.assertNotIn("SECRET", said)

    def test_hiding_a_secret_does_not_change_the_file_name_in_an_error(self) -> None:
        text = "alerts:\n- name: a\n  more-than: 0\n  notify: http://127.0.0.1:1/a\n  set: {colour: {env: COLOUR}}"
        self.assertIn("rules.yaml:5: alert a: ", self.apply(text, code=1, COLOUR="rules"))

    def test_an_export_hides_secrets_however_their_names_are_spelled_and_applying_it_keeps_them(self) -> None:
        url = self.hook().url
        host = url.split("/")[2]
        names = ("api-key", "apiKey", "X-Api-Key", "API_KEY", "api.key", "routingKey", "access-key", "writeKey", "pwd", "auth")
        templates = [json.dumps({name: "HUSH", "text": "{{title}}"}) for name in names]
        templates += ["text={{title}}&api%2Dkey=HUSH", "<apiKey>HUSH</apiKey>", "see https://ann:HUSH@wiki/"]
        public = json.dumps({"dedup_key": "oklog-{{title}}", "monkey": "bananas"})
        rules = [{"name": f"t{n}", "more-than": 1, "notify": url, "template": text} for n, text in
                 enumerate([*templates, public])]
        rules.append({"name": "manager", "more-than": 1, "notify": f"alertmanager://{host}/api-key/HUSH", "set": {
            "label.apiKey": "HUSH", "label.access_key": "HUSH", "label.runbook": "https://wiki/?Api-Key=HUSH",
            "label.team": "shop", "header": "X-Auth: HUSH"}})
        inputs = [{"name": "files", "path": "/var/log/x.log", "labels": {"accessKey": "HUSH", "pass": 4711, "env": "prod"}},
                  {"name": "command", "exec": "report --api-key HUSH"},
                  {"name": "curl", "exec": "curl -u ann:HUSH wiki"}, {"name": "mysql", "exec": "mysql -uroot -pHUSH"},
                  {"name": "queue", "kafka": host, "topics": ["password-resets"], "key": "field",
                   "set": {"private-key": "HUSH", "sasl.password": "", "ssl.key.location": "/etc/key.pem"}}]
        outputs = [{"name": "loki", "topic": "none", "to": f"loki://{host}/apiKey/HUSH"}]
        self.assertNotIn("HUSH", self.apply(json.dumps({"alerts": rules, "inputs": inputs, "outputs": outputs})))
        secrets = self.do("config export -secrets").count("HUSH")
        self.assertEqual(secrets, len(templates) + 11)

        for flags in ("-json", ""):
            export = self.do("config export " + flags)
            self.assertNotRegex(export, "HUSH|4711")
            for text in ("bananas", "shop", "prod", "password-resets", "field", "/etc/key.pem"):
                self.assertIn(text, export)
            before = self.stored()
            self.apply(export)
            self.assertEqual(self.stored(), before)
        changed = export.replace("more-than: 1", "more-than: 2").replace("prod", "test").replace("password-resets", "orders")
        self.assertNotIn("HUSH", self.apply(changed))
        self.assertEqual((self.document("alert/t0")["more_than"], self.document("input/files")["labels"]["env"]), (2, "test"))
        self.assertEqual(self.do("config export -secrets").count("HUSH"), secrets)

    def test_applying_a_changed_receiver_updates_only_the_alerts_that_are_defined_in_the_applied_files(self) -> None:
        url = self.hook().url
        rules = "receivers:\n- {name: chat, notify: '%s'}\nalerts:\n- {name: a, more-than: 1, notify: chat}"
        self.apply(rules % url)
        self.do("alert add other -more-than 1 -notify chat")
        self.assertIn("Alert other is not in the files", self.apply(rules % (url + "2")))
        self.assertEqual([self.document("alert/" + name)["notify"] for name in ("a", "other")], [[url + "2"], [url]])

    def test_shorter_retention_and_risky_drop_rules_require_the_anyway_flag(self) -> None:
        self.apply("retention: [{topic: long, disk: 90d}]", "-yes -set s")
        for text, flags in (("retention: [{topic: long, disk: 30d}]", ""), ("retention: [{topic: new, disk: 1d}]", ""),
                            ("retention: [{topic: new, disk: 30d}]", "-set s -prune"), ("drop: [{name: all, topic: web}]", "")):
            before = self.stored()
            self.assertIn("require -anyway", self.apply(text + "\n" + alerts("a"), "-yes " + flags, 1))
            self.assertIn("Needs -anyway", self.apply(text, "-dry-run " + flags, 4))
            self.assertEqual(self.stored(), before)
            self.apply(text, "-yes -anyway " + flags)
        self.assertEqual(self.names("keep"), ["new"])
        self.assertIn("-topic web", self.do("drop"))

    def test_the_prune_flag_removes_only_objects_that_are_managed_by_the_same_set_of_config_files(self) -> None:
        for name in ("manual", "taken"):
            self.do(f"alert add {name} -q {name} -more-than 0")
        self.apply(alerts("unnamed"))
        self.apply(alerts("theirs", "moved"), "-yes -set other")
        version = self.ask("GET", "/documents/alert/taken")["version"]
        everything = (alerts("kept", "made", "taken", "reused", "moved") + "retention: [{topic: t, disk: 7d}]\n"
                      f"drop: [{{name: d, topic: t, keep: 1%}}]\nreceivers: [{{name: r, notify: '{self.hook().url}'}}]\n"
                      f"outputs: [{{name: o, topic: other, to: 'file:{self.where}/out'}}]\n"
                      f"inputs: [{{name: i, path: {self.where}/in}}]\n"
                      "searches: [{name: s, q: a}]\ndashboards: [{name: b, panels: [{q: a}]}]\n")
        self.assertIn("belongs to the set other", self.apply(everything, "-yes -set prod", 1))
        self.assertIn("Took over alert taken", self.apply(everything, "-yes -set prod -anyway"))
        self.assertEqual(self.ask("GET", "/documents/alert/taken")["version"], version)
        before = self.stored()
        self.apply(everything, "-yes -set prod -prune")
        self.assertIn("requires -set", self.apply(alerts("kept"), "-yes -prune", 2))
        for empty in ("", "# nothing\n", "alerts: []\n"):
            self.assertIn("define no objects", self.apply(empty, "-yes -set prod -prune", 1))
        self.assertEqual(self.stored(), before)
        self.assertIn("already matches", self.apply(alerts("theirs"), "-yes -set other -prune"))
        self.do("alert remove reused")
        self.do("alert add reused -q reused -more-than 0")
        self.store.stop()
        self.store.start()
        self.apply(alerts("kept"), "-yes -set prod -prune")
        self.assertEqual({kind: self.names(kind) for kind in KINDS if self.names(kind)},
                         {"alert": ["kept", "manual", "reused", "theirs", "unnamed"]})
        self.assertIn("no drop rules", self.do("drop"))

    def test_apply_asks_for_confirmation_and_does_not_overwrite_a_concurrent_change(self) -> None:
        path = self.file("rules.yaml", alerts("a") + "retention: [{topic: t, disk: 90d}]\n")
        for meanwhile, reply, code, expected in (("", b"n\n", 1, []), ("keep t -disk 30d", b"y\n", 1, []),
                                                 ("", b"y\n", 0, ["a"])):
            ours, theirs = pty.openpty()
            self.addCleanup(os.close, ours)
            command = self.popen("config", "apply", path, "-store", self.store.api,
                                 stdin=theirs, stderr=theirs, stdout=subprocess.DEVNULL)
            os.close(theirs)
            said = b""
            while b"[y/N]" not in said:
                said += os.read(ours, 4096)
            if meanwhile:
                self.do(meanwhile)
            os.write(ours, reply)
            self.assertEqual(command.wait(oklog.PATIENCE), code)
            self.assertEqual(self.names("alert"), expected)
            if meanwhile:
                self.assertEqual(self.document("keep/t")["disk"], "30d")

    def test_if_applying_a_configuration_partly_fails_this_is_reported_and_a_second_run_applies_the_rest(self) -> None:
        node = self.store

        class Proxy(http.server.BaseHTTPRequestHandler):
            """Forwards requests to the node, but responds with 502 to requests for the alert `b`."""

            def forward(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                if self.path == "/documents/alert/b":
                    self.send_error(502)
                    return
                connection = http.client.HTTPConnection(*oklog.place(node.api), timeout=oklog.PATIENCE)
                connection.request(self.command, self.path, body, dict(self.headers))
                response = connection.getresponse()
                self.send_response(response.status)
                self.end_headers()
                self.wfile.write(response.read())
                connection.close()

            do_GET = do_PUT = do_POST = forward

            def log_message(self, *args: Any) -> None:
                pass

        proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        said = self.apply(alerts("a", "b", "c"), f"-yes -set s -store 127.0.0.1:{proxy.server_address[1]}", 3)
        self.assertRegex(said, r"(?s)cannot apply alert b.*were applied:\s+alert a\s+"
                               r"These changes were not applied:\s+alert b\s+alert c")
        self.assertEqual(self.ask("GET", "/-/config/sets")["sets"], {"alert/a": "s"})
        said = self.apply(alerts("a", "b", "c"), "-yes -set s")
        self.assertEqual(re.findall(r"Created alert (\w)", said), ["b", "c"])


class Teams(ConfigCase):
    def test_a_team_exports_applies_and_prunes_only_its_own_rules(self) -> None:
        access = self.private_file("access")
        tokens = {who: self.make_token(access, who, "-may", may, "-topics", topics) for who, may, topics in (
            ("ops", "admin", "*"), ("shop", "alert", "shop"), ("guest", "read", "shop"), ("auditor", "read", "*"))}
        self.start("n1", "-access", access)
        url, self.token = self.hook().url, tokens["ops"]
        words = self.file("words.txt", "evil.example\n")
        self.apply(f"receivers: [{{name: chat, topic: shop, notify: '{url}'}}]\nretention: [{{topic: shop, disk: 30d}}]\n"
                   f"drop: [{{name: noise, topic: web, list: {words}}}]\n"
                   f"alerts: [{{name: bank, topic: bank, more-than: 0}},\n"
                   f"  {{name: pager, topic: shop, more-than: 0, notify: '{url}2'}}]\n"
                   "searches: [{name: everybody, q: a}]", "-yes -set prod")

        self.token = tokens["shop"]
        ours = "alerts:\n- {name: oom, search: oom, more-than: 0, notify: chat}\nsearches:\n- {name: ours, q: a}\n"
        self.apply(ours + "---\n" + alerts("old"), "-yes -set shop")
        before = self.stored()
        self.assertIn("already matches", self.apply(ours, "-yes -set shop"))
        self.assertIn("alert pager was not exported", self.do(f"config export {self.where}/team.yaml"))
        exported = pathlib.Path(self.where, "team.yaml").read_text()
        self.assertEqual(re.findall(r"(?:name|notify): (\S+)", exported), ["old", "oom", "chat", "ours"])
        self.assertIn("already matches", self.apply(exported))
        self.assertIn("admin", self.do("config export -secrets", 1))
        for text in ("retention: [{topic: shop, disk: 90d}]", "alerts: [{name: bank, more-than: 0}]",
                     "alerts: [{name: x, topic: bank, more-than: 0}]", "searches: [{name: everybody, q: b}]",
                     "searches: [{name: y, topic: bank}]", f"alerts: [{{name: x, more-than: 0, notify: '{url}/SECRET'}}]"):
            said = self.apply(text + "\n---\n" + alerts("fine"), code=1)
            self.assertIn("rules.yaml:1: ", said)
            self.assertNotIn("SECRET", said)
        self.assertNotIn("alert/bank", self.ask("GET", "/-/config/sets")["sets"])
        status = self.store.request("PUT", "/-/config/sets?set=shop", {"Authorization": "Bearer " + self.token})[0]
        self.assertEqual(status, 400)
        for who in ("guest", "auditor"):
            self.token = tokens[who]
            self.do(f"config export {self.where}/{who}")
            self.assertNotRegex(pathlib.Path(self.where, who, "config.yaml").read_text(), "/secret|lists/")
            self.assertIn("already matches", self.do(f"config apply {self.where}/{who} -dry-run"))
        self.assertNotIn("evil", json.dumps(self.ask("GET", "/-/drop?entries=1")))
        self.assertEqual(self.stored(), before)

        self.token = tokens["shop"]
        self.apply(ours, "-yes -set shop -prune")
        self.token = tokens["ops"]
        self.assertEqual(self.names("alert"), ["bank", "oom", "pager"])
        audit = oklog.until(lambda: self.store.get("/store/query?topic=oklog-audit&q=deletes&and=old",
                                                   {"Authorization": "Bearer " + self.token})[2], "the audit entry")
        self.assertRegex(audit.decode(), r"who\W+shop")


if __name__ == "__main__":
    unittest.main()
