"""Adds the authorization code flow to issuer.Issuer, and provides a client that keeps cookies as a browser does."""
import base64
import hashlib
import http.server
import json
import secrets
import threading
import time
import urllib.parse
from typing import Any

import issuer
import oklog

CLIENT = "oklog-web"
SECRET = "hush: 100% secret"
ANA = "ana@example.com"


class Provider(issuer.Issuer):
    """Signs everyone in as Ana without a form. Each code and each refresh token works only once."""

    def __init__(self, case: oklog.Case, redirect_uri: str) -> None:
        super().__init__(case)
        self.redirect_uri = redirect_uri
        self.groups = ["shop-devs"]
        self.lifetime = 3600.0
        self.changed_claims: dict[str, Any] = {}  # These replace the claims of the next ID tokens.
        self.changed_response: dict[str, Any] = {}  # These replace the members of the next token responses.
        self.refresh_token_bytes = 32
        self.needs_consent = False  # If true, there is no refresh token without prompt=consent.
        self.is_down = False
        self.outage_status = 502
        self.delay = 0.0
        self.renewal_status = 0  # If this is set, renewals fail with it, as Dex's do for a deleted user.
        self.may_revoke = threading.Event()  # Revocations hang while this is cleared.
        self.may_revoke.set()
        self.codes: dict[str, dict[str, str]] = {}
        self.refresh_tokens: set[str] = set()
        self.issued: list[str] = []  # Every code and token.
        self.renewals = 0
        self.access_token = ""  # Only the newest access token works.
        self.user_info: Any = {"sub": "00u1"}
        self.user_info_status = 200
        self.user_info_requests = 0
        self.pages[issuer.DISCOVERY] |= {
            "authorization_endpoint": self.url + "/auth?tenant=1", "token_endpoint": self.url + "/token",
            "userinfo_endpoint": self.url + "/userinfo",
            "revocation_endpoint": self.url + "/revoke", "authorization_response_iss_parameter_supported": True}
        outer = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                path, _, query = self.path.partition("?")
                if path == "/auth":
                    location = outer.authorize(dict(urllib.parse.parse_qsl(query)))
                    self.respond(303 if location else 400, {}, location)
                elif path == "/userinfo":
                    outer.user_info_requests += 1
                    valid = self.headers["Authorization"] == "Bearer " + outer.access_token
                    self.respond(outer.user_info_status if valid else 401, outer.user_info if valid else {})
                else:
                    self.respond(200, outer.pages[path])

            def do_POST(self) -> None:
                form = dict(urllib.parse.parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
                login = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
                client = [urllib.parse.unquote(part) for part in login.split(":")] if login else [
                    form.get("client_id", ""), form.get("client_secret", "")]
                if outer.is_down or client != [CLIENT, SECRET]:
                    self.respond(401, {"error": "invalid_client"})
                elif self.path == "/revoke":
                    outer.may_revoke.wait()
                    outer.refresh_tokens.discard(form["token"])
                    self.respond(200, {})
                elif outer.renewal_status and "refresh_token" in form:
                    outer.renewals += 1
                    self.respond(outer.renewal_status, {"error": "invalid_request"})
                else:
                    body = outer.grant(form)
                    self.respond(400 if "error" in body else 200, body)

            def respond(self, status: int, body: Any, location: str = "") -> None:
                text = b"" if outer.is_down else json.dumps(body).encode()
                self.send_response(outer.outage_status if outer.is_down else status)
                self.send_header("Location", location)
                self.send_header("Content-Length", str(len(text)))
                self.end_headers()
                self.wfile.write(text)

            def log_message(self, *_: Any, **__: Any) -> None:
                pass

        self.server.RequestHandlerClass = Handler

    def authorize(self, query: dict[str, str]) -> str:
        expected = {"client_id": CLIENT, "redirect_uri": self.redirect_uri, "response_type": "code",
                    "code_challenge_method": "S256", "tenant": "1"}
        if not expected.items() <= query.items():
            return ""
        code = secrets.token_hex(16)
        self.codes[code] = query
        self.issued.append(code)
        return self.redirect_uri + "?" + urllib.parse.urlencode({"code": code, "state": query["state"], "iss": self.url})

    def grant(self, form: dict[str, str]) -> dict[str, Any]:
        request: dict[str, str] = {}
        if form["grant_type"] == "refresh_token":
            self.renewals += 1
            time.sleep(self.delay)
            if form["refresh_token"] not in self.refresh_tokens:
                return {"error": "invalid_grant", "error_description": "unknown token " + form["refresh_token"]}
            self.refresh_tokens.remove(form["refresh_token"])
        else:
            request = self.codes.pop(form["code"], {})
            challenge = issuer.encode(hashlib.sha256(form["code_verifier"].encode()).digest())
            if request.get("code_challenge") != challenge or form["redirect_uri"] != self.redirect_uri:
                return {"error": "invalid_grant", "error_description": "unknown code " + form["code"]}
        now = int(time.time())
        claims = {"aud": CLIENT, "iat": now, "exp": now + self.lifetime, "nonce": request.get("nonce")} | self.changed_claims
        claims = {name: value for name, value in (self.claims(ANA, self.groups) | claims).items() if value is not None}
        tokens = {"id_token": issuer.jwt(self.key.header, claims, self.key.sign), "access_token": secrets.token_hex(16)}
        if not self.needs_consent or request.get("prompt") == "consent":
            tokens["refresh_token"] = secrets.token_hex(self.refresh_token_bytes // 2)
            self.refresh_tokens.add(tokens["refresh_token"])
        self.issued += tokens.values()
        self.access_token = tokens["access_token"]
        return tokens | self.changed_response


class Visitor:
    """Sends requests to any node as if they came through a proxy at `base`."""

    def __init__(self, provider: Provider, base: str) -> None:
        self.provider = provider
        self.base = urllib.parse.urlsplit(base)
        self.from_page = {"Origin": f"{self.base.scheme}://{self.base.netloc}", "X-Oklog-Csrf": "1"}
        self.cookies: dict[str, str] = {}
        self.set_cookies: list[str] = []
        self.received = ""  # The headers and bodies of all responses.

    def copy(self) -> "Visitor":
        other = Visitor(self.provider, self.base.geturl())
        other.cookies = dict(self.cookies)
        return other

    def headers(self) -> dict[str, str]:
        return {"Host": self.base.netloc, "Cookie": "; ".join(map("=".join, self.cookies.items()))}

    def request(self, node: oklog.Node, method: str, target: str, headers: dict[str, str] | None = None) -> tuple[int, Any, str]:
        status, received, body = node.request(method, target, self.headers() | (headers or {}))
        for cookie in received.get_all("Set-Cookie", []):
            self.set_cookies.append(cookie)
            name, value = cookie.split(";")[0].split("=", 1)
            self.cookies[name] = value
            if "Max-Age=0" in cookie:
                del self.cookies[name]
        self.received += str(received) + body.decode()
        return status, received, body.decode()

    def approve(self, authorization_url: str) -> dict[str, str]:
        """Returns the parameters with which the provider sends the visitor back."""
        back = self.provider.authorize(dict(urllib.parse.parse_qsl(authorization_url.partition("?")[2])))
        return dict(urllib.parse.parse_qsl(back.partition("?")[2]))

    def begin(self, node: oklog.Node, link: str = "") -> dict[str, str]:
        status, headers, body = self.request(node, "GET", "/-/signin?to=" + urllib.parse.quote(link, safe=""))
        assert status == 303, body
        return self.approve(headers["Location"])

    def finish(self, node: oklog.Node, response: dict[str, str]) -> str:
        """Returns the address to which the node redirects, or else the text of the failure page."""
        status, headers, body = self.request(node, "GET", "/-/signin/callback?" + urllib.parse.urlencode(response))
        return str(headers["Location"]) if status == 303 else body.replace("&#39;", "'").replace("&#34;", '"')

    def sign_in(self, node: oklog.Node, link: str = "") -> str:
        return self.finish(node, self.begin(node, link))

    def name(self, node: oklog.Node) -> str:
        """Returns the user's name, or the code of the refusal."""
        status, headers, body = self.request(node, "GET", "/-/login")
        return str(json.loads(body)["name"] if status == 200 else headers["X-Oklog-Refusal"])

    def renew(self, node: oklog.Node) -> tuple[int, str]:
        status, _, body = self.request(node, "POST", "/-/signin/renew", self.from_page)
        return status, body
