"""Generates an access log and the logs of nginx, PostgreSQL, sshd and Spring for the `servers` benchmark."""
import random
import time
from collections.abc import Callable, Sequence

from real_logs import HOUR_US, Logs

HOURS = 6
RARE_CLIENT = "203.0.113.77"
PAGES = ["/", "/login", "/pay", "/search", "/cart", "/api/stock", "/api/orders", "/favicon.ico"]
TABLES = ["orders", "products", "users", "carts", "payments", "stock"]


def stamp(microseconds: int, layout: str) -> str:
    return time.strftime(layout, time.gmtime(microseconds // 1_000_000)).replace("#", f"{microseconds // 1000 % 1000:03}")


class Server:
    """Writes one entry of each log for a given time. A few clients, pages and users are much more frequent than the rest."""

    def __init__(self, seed: int):
        self.random = random.Random(seed)
        self.number = self.random.randrange
        self.clients = [".".join(str(self.number(1, 200)) for _ in range(4)) for _ in range(60_000)]
        self.upstreams = [f"10.0.{self.number(3)}.{self.number(250)}:8080" for _ in range(12)]
        self.users = ["root", "admin", "git", *(f"user{n}" for n in range(900))]
        self.logins = 0

    def popular(self, values: Sequence[str]) -> str:
        return values[int((len(values) + 1) ** self.random.random()) - 1]

    def page(self) -> str:
        page = self.popular(PAGES)
        return f"{page}/{self.number(5000)}" if page.startswith("/api") else f"{page}?id={self.number(100_000)}"

    def access(self, at: int) -> str:
        status = self.random.choice([200] * 40 + [302, 304, 404, 404, 500, 502])
        return (f'{self.popular(self.clients)} - - [{stamp(at, "%d/%b/%Y:%H:%M:%S")} +0000] "GET {self.page()} HTTP/1.1" '
                f'{status} {self.random.lognormvariate(7, 1.5):.0f} "-" "Mozilla/5.0 Chrome/{self.number(118, 132)}.0.0.0"')

    def nginx(self, at: int) -> str:
        page = self.page()
        upstream = f', upstream: "http://{self.popular(self.upstreams)}{page}"'
        message, suffix = self.random.choice([
            (f'open() "/var/www{page.partition("?")[0]}" failed (2: No such file or directory)', ""),
            ("connect() failed (111: Connection refused) while connecting to upstream", upstream)])
        return (f'{stamp(at, "%Y/%m/%d %H:%M:%S")} [error] 102#102: *{at // 9000 % 10**7} {message}, client: '
                f'{self.popular(self.clients)}, server: shop.example.com, request: "GET {page} HTTP/1.1"{suffix}, '
                'host: "shop.example.com"')

    def postgresql(self, at: int) -> str:
        prefix = f'{stamp(at, "%Y-%m-%d %H:%M:%S.#")} UTC [{self.number(1000, 1200)}] shop@shop '
        statement = f"select * from {self.popular(TABLES)} where id = {self.number(10**6)}"
        if self.number(20) == 0:
            return f"{prefix}ERROR:  canceling statement due to statement timeout\n{prefix}STATEMENT:  {statement}"
        return f"{prefix}LOG:  duration: {self.random.lognormvariate(3, 1.6):.3f} ms  statement: {statement}"

    def sshd(self, at: int) -> str:
        self.logins += 1
        client = RARE_CLIENT if self.logins % 100_000 == 1 else self.popular(self.clients)
        user, port = self.popular(self.users), self.number(32768, 61000)
        message = self.random.choice([f"Failed password for {user} from {client} port {port} ssh2",
                                      f"Invalid user {user} from {client} port {port}",
                                      f"Connection closed by authenticating user {user} {client} port {port} [preauth]"])
        return f'{stamp(at, "%Y-%m-%dT%H:%M:%S.#000+00:00")} web1 sshd[{300 + self.logins // 2}]: {message}'

    def spring(self, at: int) -> str:
        level = "WARN" if self.number(20) == 0 else "INFO"
        logger = f"com.shop.{self.popular(TABLES).title()}{self.random.choice(['Controller', 'Service'])}"
        return (f'{stamp(at, "%Y-%m-%dT%H:%M:%S.#Z")} {level:>5} 4711 --- [shop] [io-8080-exec-{self.number(10, 40)}] '
                f"{logger:<40} : Order {self.number(10**7)} placed by user {self.number(50_000)}")


def server_logs(size: int, seed: int) -> Logs:
    """Returns about `size` bytes of lines that end before the current hour, with the labels that an agent would give them."""
    server = Server(seed)
    writers: dict[str, Callable[[int], str]] = {
        "log=access": server.access, "log=nginx,oklog_format=nginx-error": server.nginx,
        "log=postgresql,oklog_format=postgresql": server.postgresql, "log=sshd,oklog_format=sshd": server.sshd,
        "log=spring,oklog_format=spring-boot": server.spring}
    begin = (int(time.time() * 1e6) // HOUR_US - HOURS - 1) * HOUR_US
    rows = []
    for labels, write in writers.items():
        labels = f"service_name={write.__name__},{labels}"
        written, share = 0, size // len(writers)
        while written < share:
            at = begin + written * HOURS * HOUR_US // share
            rows.append((at, labels, write(at)))
            written += len(rows[-1][2]) + 1
    rows.sort()
    return Logs("Server logs", [row[0] for row in rows], [row[1] for row in rows], [row[2] for row in rows])
