"""Starts clusters whose nodes are named n1, n2 and so on, and keep their addresses when they restart."""
import json
import time
import urllib.request

import member
import oklog


class NamedMember(member.Member):
    def __init__(self, where, number, count, verb="ingeststore", flags=oklog.QUICK):
        super().__init__(where, number, count, verb, (*flags, "-name", f"n{number + 1}"))


class Case(member.Case):
    member = NamedMember

    def filled(self, nodes, replicas, hours=6):
        """Stores a "secret" and a "plain" line in each of several past hours, and waits until the replicas are verified."""
        stores = [node for node in nodes if node.verb != "ingest"]
        oklog.until(lambda: all(node.query("-c").returncode in (0, 1) for node in stores), "the cluster to form")
        self.send_old_lines(nodes[0], hours)
        self.drained([node for node in nodes if node.verb != "store"])
        oklog.until(lambda: all(node.metric("oklog_store_proved_copies") == replicas for node in stores),
                    "the replicas to be verified")
        oklog.until(lambda: self.verdict(stores[0])["state"] == "ok", "a healthy cluster")
        return nodes

    @staticmethod
    def send_old_lines(node, hours):
        times = [time.strftime("%FT%TZ", time.gmtime(time.time() - 3600 * (ago + 2))) for ago in range(hours)]
        body = "".join(json.dumps({"time": at, "msg": word}) + "\n" for at in times for word in ("secret", "plain"))
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        opener.open(f"http://{node.api}/ingest/lines", body.encode(), oklog.PATIENCE).close()

    @staticmethod
    def verdict(node):
        return json.loads(oklog.run("status", "-store", node.api, "-json").stdout)["verdict"]

    @classmethod
    def problem_codes(cls, node):
        return {problem["code"] for problem in cls.verdict(node)["problem_codes"]}
