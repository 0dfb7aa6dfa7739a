"""Tests alerts that a real node sends to a webhook and to Prometheus Alertmanager."""
import http.server
import json
import os
import re
import shutil
import socket
import subprocess
import threading
import time
import unittest
import urllib.request

import oklog
from cluster import ClusterCase

SOON = 8  # In seconds. On an idle machine, a notification arrives within 2 seconds.


class Hook:
    """A mock webhook that records the arrival time and body of each notification."""

    def __init__(self, host="127.0.0.1"):
        self.calls = []
        self.status = 200
        hook = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self):
                body = self.rfile.read(int(self.headers["Content-Length"]))
                if hook.status == 200:
                    hook.calls.append((time.time(), json.loads(body)))
                self.send_response(hook.status)
                self.send_header("Content-Length", "6")
                self.end_headers()
                self.wfile.write(b"thanks")

            def log_message(self, *args):
                pass

        self.server = http.server.ThreadingHTTPServer((host, 0), Handler)
        self.thread = threading.Thread(target=self.server.serve_forever, daemon=True)
        self.thread.start()
        self.url = f"http://{host}:{self.server.server_address[1]}/hook/secret"

    def states(self, name):
        return [body["state"] for _, body in self.calls if body["name"] == name]

    def close(self):
        self.server.shutdown()
        self.server.server_close()
        self.thread.join()


class AlertCase(ClusterCase):
    def hook(self):
        hook = Hook()
        self.addCleanup(hook.close)
        return hook

    def alert(self, node, *args, code=0):
        done = oklog.run("alert", *args, "-store", node.api)
        self.assertEqual(done.returncode, code, (args, done.stdout, done.stderr))
        return done.stdout.decode(), done.stderr.decode()

    def judged(self, node, name):
        """Waits until a node is evaluating the alert, and returns the alert's status."""
        def look():
            said = json.loads(node.get("/standing")[2])
            return next((s for s in said["standing"] if s["name"] == name and s["state"] == "running"), None)
        return oklog.until(look, f"somebody to judge {name}")


class Alerts(AlertCase):
    def test_a_webhook_is_notified_promptly_when_an_alert_fires_and_again_when_it_resolves(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        said, _ = self.alert(node, "add", "oom", "-q", "OutOfMemory", "-by", "app",
                             "-over", "5s", "-delay", "500ms", "-more-than", "1", "-notify", hook.url)
        self.assertEqual(said, "oom: more than 1 in 5s for each app; notifies " + hook.url.replace("hook/secret", "...") + "\n")
        self.judged(node, "oom")
        node.forward(b"app=web1 OutOfMemory 1\napp=web2 OutOfMemory\nfine\n")
        begun = time.time()
        node.forward(b"app=web1 OutOfMemory 2\n")
        oklog.until(lambda: hook.calls, "the webhook to be told")
        at, told = hook.calls[0]
        self.assertLess(at - begun, SOON)
        self.assertEqual((told["name"], told["state"], told["by"], told["count"]), ("oom", "firing", {"app": "web1"}, 2))
        self.assertEqual(told["lines"], ["app=web1 OutOfMemory 1", "app=web1 OutOfMemory 2"])
        self.assertIn("Firing: oom, app web1: 2 lines, more than 1 in 5s\n```\napp=web1 OutOfMemory 1\n", told["text"])
        self.assertRegex(told["link"], rf"^http://[\d.]+:{node.api.rsplit(':')[-1]}/ui/\?q=OutOfMemory&.*where=app%3Dweb1&from=")
        self.assertRegex(told["link"], r"&alert=oom&alert_value=web1&alert_since=\d+$")
        self.assertEqual(node.metric("oklog_alert_firing", '{name="oom"}'), 1)
        self.assertRegex(self.alert(node, "list")[0], r"^oom +firing +more than 1 in 5s +q=OutOfMemory")
        self.assertRegex(self.alert(node, "show", "oom")[0], r"(?s)notifies .*firing +web1 +since \d+s")
        oklog.until(lambda: len(hook.calls) > 1, "the end")
        self.assertEqual(hook.states("oom"), ["firing", "resolved"])
        self.assertEqual(hook.calls[0][1]["id"], hook.calls[1][1]["id"])
        oklog.until(lambda: node.metric("oklog_alert_firing", '{name="oom"}') == 0, "the metric")

    def test_a_p95_alert_fires_only_for_the_slow_path(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        rule = ("add", "slow", "-calc", "p95(took)", "-by", "path", "-over", "10m", "-delay", "0s", "-notify", hook.url)
        self.assertIn("use above or below", self.alert(node, *rule, "-more-than", "2", code=2)[1])
        node.forward(b"path=/a took=9s\n" + b"path=/a took=5ms\n" * 99 + b"path=/b took=3500ms\n" * 2)
        self.alert(node, *rule, "-above", "2s")
        oklog.until(lambda: hook.calls, "the webhook to be told")
        told = hook.calls[0][1]
        self.assertIn("Firing: slow, path /b: 2 lines, p95(took) is 3.5s, above 2s in 10m\n", told["text"])
        self.assertIn("&tab=numbers&stat=p95&field=took&", told["link"])
        self.assertRegex(self.alert(node, "list")[0], r"^slow +firing +p95\(took\) above 2s in 10m")

    def test_a_burst_of_matching_lines_sends_one_notification_even_if_the_webhook_replies_with_only_a_status_line(self):
        node = self.node(*oklog.QUICK).start()
        calls = []
        with socket.create_server(("127.0.0.1", 0)) as server:
            def serve():
                while True:
                    try:
                        c, _ = server.accept()
                    except OSError:
                        return
                    with c, c.makefile("rb") as sent:
                        head = b"".join(iter(sent.readline, b"\r\n"))
                        size = int(re.search(rb"(?i)content-length: *(\d+)", head)[1])
                        calls.append(json.loads(sent.read(size)))
                        c.sendall((b"HTTP/1.1 200\n\n", b"HTTP/1.1 200\r\n\r\n")[len(calls) % 2])
            threading.Thread(target=serve, daemon=True).start()
            self.alert(node, "add", "boom", "-q", "BOOM", "-more-than", "0", "-over", "1m",
                       "-notify", "http://127.0.0.1:%d/" % server.getsockname()[1])
            self.judged(node, "boom")
            node.forward(b"".join(b"BOOM %d\n" % i for i in range(1, 21)))
            oklog.until(lambda: calls, "the webhook to be told")
            self.assertEqual((calls[0]["count"], calls[0]["lines"]), (20, ["BOOM 18", "BOOM 19", "BOOM 20"]))
            time.sleep(2.5)  # Wait for a retry, which would come 1 s after a failure.
            self.assertEqual(len(calls), 1)
            server.shutdown(socket.SHUT_RDWR)

    def test_an_alert_counts_a_line_that_has_left_the_window_by_the_time_it_fires(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        self.alert(node, "add", "burst", "-q", "bad", "-more-than", "0", "-over", "2s", "-for", "2s", "-delay", "1m",
                   "-notify", hook.url)
        self.judged(node, "burst")
        node.forward(b"bad\n")
        self.assertEqual(oklog.until(lambda: hook.calls, "the notification")[0][1]["count"], 1)
        _, warned = self.alert(node, "add", "slow", "-q", "bad", "-more-than", "0", "-over", "1h", "-for", "10m")
        self.assertIn("so the alert will fire once it has been true for 10m", warned)

    def test_a_new_rule_for_missing_lines_is_not_reported_as_true_if_a_line_has_just_arrived(self):
        node = self.node(*oklog.QUICK).start()
        node.forward(b"backup done\n")
        oklog.until(lambda: node.lines("backup"), "the line")
        silence = ("-over", "1h", "-fewer-than", "1", "-delay", "10m")
        self.assertNotIn("already true", self.alert(node, "add", "backup", "-q", "backup done", *silence)[1])
        self.assertIn("already true (0 lines)", self.alert(node, "add", "report", "-q", "report done", *silence)[1])

    def test_alert_rules_can_be_replaced_and_tested_and_then_removed(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        node.forward(b"bad\n")
        usual = ("-q", "bad", "-notify", hook.url)
        _, warned = self.alert(node, "add", "bad", *usual, "-more-than", "0")
        self.assertIn("the condition is already true (1 line), so the alert will fire immediately", warned)
        oklog.until(lambda: hook.states("bad"), "what is so already to be told")
        self.assertIn("Add -replace to change it", self.alert(node, "add", "bad", *usual, "-more-than", "5", code=1)[1])
        self.alert(node, "add", "bad", *usual, "-more-than", "5", "-replace")
        self.assertIn("more than 5", self.alert(node, "list")[0])
        self.assertRegex(self.alert(node, "test", "bad")[0], r"accepted the test: 200: thanks")
        hook.status = 404
        self.assertRegex(self.alert(node, "test", "bad", code=1)[0], r"404: the address was not found")
        self.alert(node, "pause", "bad")
        oklog.until(lambda: "paused" in self.alert(node, "list")[0], "the pause")
        self.alert(node, "resume", "bad")
        self.alert(node, "remove", "bad")
        self.assertIn("there is no such alert", self.alert(node, "show", "bad", code=1)[1])
        for flags, why in (
                (("-q", "x"), "-more-than: the alert needs a condition"),
                (("-q", "x", "-more-than", "1", "-fewer-than", "1"), "cannot have both an upper and a lower limit"),
                (("-q", "x", "-more-than", "1", "-over", "soon"), "-over: "),
                (("-q", "x", "-more-than", "1", "-notify", "me"), "me cannot receive alerts"),
                (("-q", "x", "-more-than", "1", "-notify", "ftp://me"), "-notify: ftp://me cannot receive alerts"),
                (("-q", "x", "-more-than", "1", "-notify", "ops@example.com"), "is only a recipient. To send e-mail"),
                (("-q", "x", "-more-than", "1", "-expect", "a"), "-expect: "),
                (("-q", "(", "-regex", "-more-than", "1"), "-q: ")):
            self.assertIn(why, self.alert(node, "add", "wrong", *flags, code=2)[1])
        self.assertIn("specify an action", self.alert(node, code=2)[1])

    def test_after_a_failover_an_alert_is_not_sent_again_and_is_still_resolved(self):
        nodes, hook = self.three("ingeststore", "ingeststore", "ingeststore"), self.hook()
        self.see(nodes, "alive", "alive", "alive")
        self.alert(nodes[0], "add", "oom", "-q", "OutOfMemory",
                   "-over", "10s", "-delay", "2s", "-more-than", "1", "-notify", hook.url)
        judge = self.judged(nodes[0], "oom")["node"]
        nodes[0].forward(b"OutOfMemory 1\nOutOfMemory 2\n")
        oklog.until(lambda: hook.calls, "the webhook to be told")
        time.sleep(1.5)  # This gives the node time to save the alert's state on two disks.
        killed = next(n for n in nodes if n.name() == judge)
        killed.kill()
        others = [n for n in nodes if n is not killed]
        oklog.until(lambda: self.judged(others[0], "oom")["node"] != judge, "another judge")
        self.assertEqual(hook.states("oom"), ["firing"])
        oklog.until(lambda: len(hook.calls) > 1, "the end")
        self.assertEqual(hook.states("oom"), ["firing", "resolved"])

    def test_an_alert_fires_when_lines_stop_arriving(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        node.forward(b"beat\n")
        self.alert(node, "add", "heart", "-q", "beat",
                   "-over", "2s", "-delay", "500ms", "-fewer-than", "1", "-notify", hook.url)
        oklog.until(lambda: hook.calls, "silence")
        self.assertEqual(hook.calls[0][1]["condition"], "none in 2s")

        def over():
            node.forward(b"beat\n")
            return len(hook.calls) > 1
        oklog.until(over, "its end")
        # On a busy machine the alert may fire again, so only the first two notifications are checked.
        self.assertEqual(hook.states("heart")[:2], ["firing", "resolved"])


class NewPatterns(AlertCase):
    def test_an_alert_on_new_log_patterns_remembers_the_known_patterns_after_a_failover_to_another_node(self):
        nodes, hook = self.three("ingeststore", "ingeststore", "ingeststore"), self.hook()
        self.see(nodes, "alive", "alive", "alive")
        old = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() - 30 * 3600)) + " started\n"
        urllib.request.urlopen(f"http://{nodes[0].api}/ingest/lines?time=line", old.encode()).close()
        nodes[0].forward(b"disk 1 is full\n")
        self.assertIn("-by: has no effect with -new", self.alert(nodes[0], "add", "x", "-new", "7d", "-by", "host", code=2)[1])
        said, note = self.alert(nodes[0], "add", "odd", "-new", "7d", "-notify", hook.url)
        self.assertIn("odd: patterns not seen in 7d; notifies", said)
        self.assertIn("a day of logs", note)
        runner = self.judged(nodes[0], "odd")["node"]
        nodes[1].forward(b"disk 2 is full\nfan 3 has stopped\n")
        oklog.until(lambda: hook.calls, "the new pattern")
        self.assertIn("Firing: odd: 1 new pattern\n```\nfan <*> has stopped\n```", hook.calls[0][1]["text"])
        first = next(n for n in nodes if n.name() == runner)
        other = next(n for n in nodes if n is not first)
        first.stop()
        oklog.until(lambda: self.judged(other, "odd")["node"] != runner, "the takeover")
        self.assertRegex(self.alert(other, "list")[0], r"^odd +firing +patterns not seen in 7d +everything")
        self.assertRegex(self.alert(other, "show", "odd")[0],
                         r"knows +3 patterns\nnew +1 in the last \w+\n +fan <\*> has stopped\n")
        self.assertEqual(len(hook.calls), 1)
        self.assertIn("accepted the test", self.alert(other, "test", "odd")[0])
        self.alert(other, "pause", "odd")
        self.assertRegex(self.alert(other, "list")[0], r"^odd +paused +patterns not seen in 7d")


class Replacing(AlertCase):
    def test_a_replaced_rule_fires_with_a_new_alert_id_even_for_the_same_line(self):
        node, hook = self.node(*oklog.QUICK).start(), self.hook()
        rest = ("-over", "1h", "-more-than", "0", "-notify", hook.url)
        self.alert(node, "add", "pay", "-q", "card", *rest)
        node.forward(b"card declined\n")
        oklog.until(lambda: hook.calls, "the alert to fire")
        self.alert(node, "add", "pay", "-replace", "-q", "declined", *rest)
        oklog.until(lambda: len(hook.calls) == 3, "the new alert")
        self.assertEqual(hook.states("pay"), ["firing", "resolved", "firing"])
        old, resolved, new = (body["id"] for _, body in hook.calls)
        self.assertEqual(resolved, old)
        self.assertNotEqual(new, old)


class Alertmanager(AlertCase):
    def setUp(self):
        super().setUp()
        tool = shutil.which("prometheus-alertmanager") or shutil.which("alertmanager")
        if not tool:
            self.skipTest("no alertmanager is installed")
        config = os.path.join(self.where, "alertmanager.yml")
        with open(config, "w", encoding="ascii") as f:
            f.write("route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
        self.place = oklog.free_address()
        with open(os.path.join(self.where, "alertmanager.log"), "wb") as log:
            process = subprocess.Popen([tool, "--config.file=" + config, "--storage.path=" + self.where + "/alertmanager",
                                        "--web.listen-address=" + self.place, "--cluster.listen-address="],
                                       stdout=log, stderr=log)
        self.addCleanup(self.end, process)
        oklog.until(lambda: self.alerts() is not None, "Alertmanager")

    def alerts(self):
        try:
            with urllib.request.urlopen(f"http://{self.place}/api/v2/alerts", timeout=5) as r:
                return json.load(r)
        except OSError:
            return None

    def test_alertmanager_lists_an_alert_while_it_is_firing(self):
        node = self.node(*oklog.QUICK).start()
        self.alert(node, "add", "oom", "-q", "OutOfMemory", "-by", "app", "-over", "2s", "-delay", "500ms", "-more-than", "0",
                   "-notify", "alertmanager://" + self.place, "-set", "label.severity=page")
        self.judged(node, "oom")
        node.forward(b"app=web1 OutOfMemory\n")
        [alert] = oklog.until(self.alerts, "the alert at Alertmanager")
        self.assertEqual(alert["labels"], {"alertname": "oom", "app": "web1", "severity": "page"})
        self.assertEqual(alert["annotations"]["lines"], "app=web1 OutOfMemory")
        self.assertIn("/ui/?q=OutOfMemory", alert["generatorURL"])
        oklog.until(lambda: self.alerts() == [], "Alertmanager to hear of its end")

    def test_a_field_value_from_a_log_line_does_not_overwrite_a_label_configured_on_the_alert(self):
        node = self.node(*oklog.QUICK).start()
        self.alert(node, "add", "declined", "-q", "declined", "-by", "team", "-more-than", "0",
                   "-notify", "alertmanager://" + self.place, "-set", "label.team=shop")
        node.forward(b"team=billing declined\nteam=legal declined\n")
        oklog.until(lambda: len(self.alerts()) == 2, "both alerts")
        self.assertCountEqual([alert["labels"] for alert in self.alerts()],
                              [{"alertname": "declined", "team": "shop", "exported_team": t} for t in ("billing", "legal")])

    def test_changing_the_query_of_a_rule_resolves_its_old_alerts_and_fires_new_ones_even_if_their_labels_are_equal(self):
        node = self.node(*oklog.QUICK).start()
        rest = ("-by", "app", "-over", "1h", "-more-than", "0", "-notify", "alertmanager://" + self.place)
        self.alert(node, "add", "pay", "-q", "accepted", *rest)
        node.forward(b"app=a accepted\napp=b accepted\napp=a declined\n")
        oklog.until(lambda: len(self.alerts()) == 2, "both alerts")
        self.alert(node, "add", "pay", "-replace", "-q", "declined", *rest)
        oklog.until(lambda: [a["annotations"].get("lines") for a in self.alerts()] == ["app=a declined"], "only the new alert")


if __name__ == "__main__":
    unittest.main()
