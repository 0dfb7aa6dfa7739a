"""A mock Kubernetes API server that replays the responses of a real one.

To record the responses again, run `OKLOG_RECORD=1 python3 -m agent.kubernetes_real_test`."""
import http.server
import json
import os
import ssl
import threading
import time
import urllib.parse
from typing import Any

import oklog
from kube_server import make_certificate, write_account

RECORDING = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "data", "kubernetes.jsonl")
NOW = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - 120))  # This replaces "$NOW" in the recording.


def version_of(line: Any) -> int:
    return int(line["object"]["metadata"]["resourceVersion"])


class Handler(http.server.BaseHTTPRequestHandler):
    server: "ReplayedCluster"

    def log_message(self, *_: Any) -> None:
        pass

    def say(self, what: Any) -> None:
        self.wfile.write(json.dumps(what).encode() + b"\n")

    def do_GET(self) -> None:
        if self.server.away:
            return
        url = urllib.parse.urlsplit(self.path)
        self.query = dict(urllib.parse.parse_qsl(url.query))
        self.parts = url.path.split("/")[3:]
        known = self.headers["Authorization"] == "Bearer " + self.server.token
        self.send_response(200 if known else 401)
        self.end_headers()
        with self.server.news:
            if not known:
                self.say(self.server.said["unauthorized"])
            elif "watch" in self.query:
                self.watch(int(self.query["resourceVersion"]))
            else:
                self.page(int(self.query.get("continue", 0)))

    def lines(self, after: int) -> list[Any]:
        def asked_for(o: Any) -> bool:
            kind = o["kind"].lower() + "s"
            return (self.parts in ([kind], ["namespaces", o["metadata"]["namespace"], kind])
                    and self.query.get("fieldSelector") in (None, "spec.nodeName=" + o.get("spec", {}).get("nodeName", "")))
        return [line for line in self.server.history if version_of(line) > after and asked_for(line["object"])]

    def page(self, at: int) -> None:
        latest = {line["object"]["metadata"]["uid"]: line for line in self.lines(0)}
        items = [line["object"] for line in latest.values() if line["type"] != "DELETED"]
        self.say({"metadata": {"resourceVersion": str(self.server.version()), "continue": str(at + 1) if items[at + 1:] else ""},
                  "items": items[at:at + 1]})

    def watch(self, version: int) -> None:
        if version < self.server.oldest:
            self.say(self.server.said["gone"])
            return
        stalls = self.server.stalls
        self.server.watches += 1
        while not self.server.away:
            for line in self.lines(version) if stalls == self.server.stalls else ():
                self.say(line)
                version = version_of(line)
            self.server.news.wait()


class ReplayedCluster(http.server.ThreadingHTTPServer):
    def __init__(self, case: oklog.Case):
        super().__init__(("127.0.0.1", 0), Handler)
        with open(RECORDING, encoding="utf-8") as f:
            self.said = dict(json.loads(line.replace("$NOW", NOW)) for line in f)
        self.address = f"127.0.0.1:{self.server_port}"
        self.where = os.path.join(case.where, "kube")
        self.history: list[Any] = []
        self.oldest = self.stalls = self.watches = 0
        self.news = threading.Condition()
        self.come_back()
        threading.Thread(target=self.serve_forever, daemon=True).start()
        for step in (self.server_close, self.shutdown, self.go_away):
            case.addCleanup(step)

    def finish_request(self, request: Any, client_address: Any) -> None:
        try:
            with self.tls.wrap_socket(request, server_side=True) as secure:
                super().finish_request(secure, client_address)
                secure.unwrap()
        except OSError:  # The agent was killed, or does not trust this certificate yet.
            pass

    def version(self) -> int:
        return max(map(version_of, self.history), default=1)

    def change(self, step: str, method: str, target: str, body: Any = None) -> None:
        """Replays the watch events that the real server sent after this request."""
        with self.news:
            self.history += self.said[step]
            self.news.notify_all()

    def announce(self, kind: str, name: str, uid: str, team: str) -> None:
        """Adds a handmade watch event for a pod that has no container IDs in its status yet."""
        with self.news:
            metadata = {"namespace": "shop", "name": name, "uid": uid, "labels": {"team": team},
                        "resourceVersion": str(self.version() + 1)}
            self.history.append({"type": kind, "object": {"kind": "Pod", "metadata": metadata, "spec": {"nodeName": "n1"}}})
            self.news.notify_all()

    def stall_watches(self) -> None:
        """Makes the open watches stop sending events, but keeps their connections open."""
        with self.news:
            self.stalls += 1

    def forget_history(self) -> None:
        self.oldest = self.version()

    def go_away(self) -> None:
        with self.news:
            self.away = True
            self.news.notify_all()

    def come_back(self) -> None:
        """Resumes serving with a new certificate, and rejects all earlier tokens."""
        self.cert, key = make_certificate(self.where)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.cert, key)
        self.tls, self.token, self.away = tls, os.urandom(8).hex(), False

    def mount_account(self, directory: str, token: str = "") -> None:
        write_account(directory, self.cert, token or self.token)
