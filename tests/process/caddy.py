"""Runs Caddy as a reverse proxy on a free local port."""
import json
import os
import subprocess

import oklog
from access.proxy_test import accepts


def start(case: oklog.Case, upstream: str, certs: str) -> str:
    """Starts Caddy for the duration of the test and returns its address. Both of its connections use TLS, with the files that
    `oklog tls` has created in `certs` for 127.0.0.1."""
    address = oklog.free_address()
    proxy = {"handler": "reverse_proxy", "upstreams": [{"dial": upstream}],
             "transport": {"protocol": "http", "tls": {"root_ca_pem_files": [certs + "/ca.crt"]}}}
    server = {"listen": [address], "protocols": ["h1", "h2"], "automatic_https": {"disable": True},
              "tls_connection_policies": [{}], "routes": [{"handle": [proxy]}]}
    certificate = {"certificate": certs + "/127.0.0.1.crt", "key": certs + "/127.0.0.1.key"}
    path = case.private_file("caddy.json", json.dumps({
        "admin": {"disabled": True},
        "apps": {"http": {"servers": {"oklog": server}}, "tls": {"certificates": {"load_files": [certificate]}}}}))
    process = subprocess.Popen(["caddy", "run", "--config", path], env={"PATH": os.environ["PATH"], "HOME": case.where},
                               stderr=subprocess.DEVNULL)
    case.addCleanup(case.end, process)
    oklog.until(lambda: accepts(address), "Caddy")
    return address
