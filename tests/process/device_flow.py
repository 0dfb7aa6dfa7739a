"""Runs an identity provider for `oklog login`, and confirms a code there as a user would in a browser."""
import html
import json
import re
import ssl
import subprocess
import urllib.parse
import urllib.request
from typing import Any

import npm_clients
import oklog


class Provider:
    """Runs tests/clients/device_provider.mjs until the test ends. `certificate` is the path of a certificate and its key."""

    def __init__(self, case: oklog.Case, *certificate: str) -> None:
        self.process = npm_clients.start("device_provider.mjs", *certificate, stderr=subprocess.DEVNULL)
        case.addCleanup(case.end, self.process)
        self.url = npm_clients.read_line(self.process).strip()

    def set(self, **settings: Any) -> list[dict[str, Any]]:
        """Changes the provider's settings, and returns the OAuth requests that it has received."""
        print(json.dumps(settings), file=self.process.stdin, flush=True)
        requests: list[dict[str, Any]] = json.loads(npm_clients.read_line(self.process))
        return requests

    def renewals(self) -> list[int]:
        """Returns the status of each request that used a refresh token."""
        return [request["status"] for request in self.set() if request["form"].get("grant_type") == "refresh_token"]

    def stop(self) -> None:
        self.process.kill()
        self.process.wait()


def confirm(url: str, user: str, approve: bool = True, ca: str | None = None) -> None:
    """Opens the verification page, and submits each form until none is left."""
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(),
                                          urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=ca)))
    body = None
    for _ in range(6):
        with browser.open(url, body, oklog.PATIENCE) as response:
            page = response.read().decode()
        form = re.search(r'<form[^>]* action="([^"]+)"', page)
        if form is None or b"abort" in (body or b""):
            return
        fields = dict(re.findall(r'<input type="hidden" name="(\w+)" value="([^"]*)"', page))
        if fields.get("prompt") == "login":
            fields |= {"login": user, "password": "any"}
        if "confirm" in fields and not approve:
            fields["abort"] = "yes"
        url, body = urllib.parse.urljoin(url, html.unescape(form[1])), urllib.parse.urlencode(fields).encode()
    raise AssertionError("the provider keeps showing forms:\n" + page)


def read_prompt(login: "subprocess.Popen[str]") -> str:
    """Returns the stderr of `oklog login` up to the line with the code, or all of it if the command fails before that."""
    assert login.stderr is not None
    text = ""
    while line := login.stderr.readline():
        text += line
        if line.startswith(("If you are shown a code", "Then enter the code")):
            break
    return text


def page_in(prompt: str) -> str:
    found = re.search(r"^  (http\S+)$", prompt, re.M)
    if found is None:
        raise AssertionError("oklog login printed no address:\n" + prompt)
    return found[1]
