"""Tests that everyday queries work on the logs of an ordinary server, without any flag about formats."""
import json
import pathlib
import subprocess
import time
import unittest

import oklog

# Real programs wrote these lines. The strftime directives replace their timestamps.
FILES = {
    "nginx/access.log": """\
127.0.1.28 - - [%d/%b/%Y:%T +0000] "GET /shop/products?id=35 HTTP/1.1" 200 24 "-" "curl/7.88.1"
127.0.1.30 - - [%d/%b/%Y:%T +0000] "GET /pay?order=1000 HTTP/1.1" 502 157 "-" "curl/7.88.1"
127.0.1.24 - - [%d/%b/%Y:%T +0000] "GET /pay?order=1001 HTTP/1.1" 502 157 "-" "curl/7.88.1"
127.0.1.25 - - [%d/%b/%Y:%T +0000] "GET /shop/report HTTP/1.1" 504 167 "-" "curl/7.88.1"
""",
    "nginx/error.log": """\
%Y/%m/%d %T [error] 102#102: *7 connect() failed (111: Connection refused) while connecting to upstream, client: 127.0.1.30, \
server: shop.example.com, request: "GET /pay?order=1000 HTTP/1.1", upstream: "http://127.0.0.1:8090/pay?order=1000", \
host: "shop.example.com"
%Y/%m/%d %T [error] 102#102: *16 connect() failed (111: Connection refused) while connecting to upstream, client: 127.0.1.24, \
server: shop.example.com, request: "GET /pay?order=1001 HTTP/1.1", upstream: "http://127.0.0.1:8090/pay?order=1001", \
host: "shop.example.com"
%Y/%m/%d %T [error] 103#103: *225 upstream timed out (110: Connection timed out) while reading response header from upstream, \
client: 127.0.1.25, server: shop.example.com, request: "GET /shop/report HTTP/1.1", \
upstream: "http://127.0.0.1:8000/shop/report", host: "shop.example.com"
""",
    "postgresql/postgresql-15-main.log": """\
%F %T.120 UTC [238] LOG:  database system is ready to accept connections
%F %T.539 UTC [702] shop@shop LOG:  duration: 303.103 ms  statement: select count(*), pg_sleep(0.3) from products where id > 6
%F %T.713 UTC [937] shop@shop ERROR:  duplicate key value violates unique constraint "orders_pkey"
%F %T.713 UTC [937] shop@shop DETAIL:  Key (id)=(1) already exists.
%F %T.713 UTC [937] shop@shop STATEMENT:  insert into orders(id, total) values (1, 10)
%F %T.745 UTC [992] shop@shop LOG:  duration: 2212.984 ms  statement: select p.name,
\t       pg_sleep(2.2)
\tfrom products p
""",
    "mysql/mariadb-slow.log": """\
/usr/sbin/mariadbd, Version: 10.11.19-MariaDB-0+deb12u1-log (Debian 12). started with:
Tcp port: 0  Unix socket: /run/mysqld/mysqld.sock
Time\t\t    Id Command\tArgument
# Time: %y%m%d %T
# User@Host: crm[crm] @ localhost [127.0.0.1]
# Thread_id: 6  Schema: crm  QC_hit: No
# Query_time: 0.300432  Lock_time: 0.000125  Rows_sent: 1  Rows_examined: 1
# Rows_affected: 0  Bytes_sent: 129
use `crm`;
SET timestamp=1798890258;
select sleep(0.3), balance from accounts where id = 1;
# User@Host: crm[crm] @ localhost [127.0.0.1]
# Thread_id: 11  Schema: crm  QC_hit: No
# Query_time: 2.401342  Lock_time: 0.000113  Rows_sent: 1  Rows_examined: 1
# Rows_affected: 0  Bytes_sent: 112
SET timestamp=1798890384;
select a.id,
  sleep(2.4)
from accounts a;
""",
    "mysql/error.log": """\
%F %T 14 [Warning] Access denied for user 'crm'@'localhost' (using password: YES)
%y%m%d %T [ERROR] /usr/sbin/mariadbd got signal 11 ;
Sorry, we probably made a mistake, and this is a bug.
""",
    "redis/redis-server.log": """\
52:M %d %b %Y %T.191 * Ready to accept connections
52:M %d %b %Y %T.281 # Redis 7.0.15 crashed by signal: 11, si_code: 0
""",
    "auth.log": """\
%FT%T.317653+00:00 web1 sshd[706]: Accepted publickey for deploy from 127.0.2.5 port 53961 ssh2: ED25519 SHA256:TeMXFD1BK63f
%FT%T.401118+00:00 web1 sshd[1081]: Failed password for root from 127.0.2.66 port 40723 ssh2
%FT%T.445075+00:00 web1 sshd[1086]: Failed password for root from 127.0.2.66 port 58459 ssh2
%FT%T.527822+00:00 web1 sshd[5835]: Failed password for invalid user admin from 127.0.2.77 port 38879 ssh2
""",
}
ENTRIES = 22


class ServerLogCase(oklog.Case):
    store: oklog.Node

    def wait_for(self, entries: int, *query: str) -> None:
        oklog.until(lambda: int(self.store.lines("-c", *query)) >= entries, f"{entries} entries that match {query}")

    def counts(self, fields: str, *conditions: str) -> dict[tuple[str, ...], int]:
        """Returns the number of entries for each combination of these fields' values."""
        where = [word for condition in conditions for word in ("-where", condition)]
        rows = json.loads(self.store.lines("-calc", "count", "-by", fields, "-json", *where))["rows"]
        return {tuple(row.get("values") or [row.get("value", "")]): row["lines"] for row in rows}

    def statements(self, *conditions: str) -> list[str]:
        """Returns the sorted SQL statements, with single spaces instead of line breaks and indentation."""
        return sorted(" ".join(statement.split()) for statement, in self.counts("statement", *conditions))


class OrdinaryServer(ServerLogCase):
    def follow(self, logs: pathlib.Path) -> None:
        """Starts an agent with -system that sees `logs` as /var/log, or with -file if namespaces are unavailable."""
        agent = [oklog.BIN, "forward", "-spool", f"{self.where}/spool"]
        script = 'mount --bind "$0" /var/log && mount -t tmpfs none /run && exec "$@"'
        inside = ["unshare", "--map-root-user", "--mount", "sh", "-c", script, str(logs)]
        if subprocess.run([*inside, "true"], capture_output=True, check=False).returncode == 0:
            agent = [*inside, *agent, "-system"]
        else:
            agent += ["-file", f"{logs}/**/*.log"]
        self.addCleanup(self.end, subprocess.Popen([*agent, self.store.durable], env=oklog.environment()))

    def test_everyday_queries_need_no_configuration(self) -> None:
        logs = pathlib.Path(self.where, "log")
        written = time.gmtime(time.time() - 60)
        for name, text in FILES.items():
            (logs / name).parent.mkdir(parents=True, exist_ok=True)
            (logs / name).write_text("".join(time.strftime(line, written) for line in text.splitlines(keepends=True)))
        self.store = self.node(*oklog.QUICK).start()
        self.follow(logs)
        self.wait_for(ENTRIES)
        with self.subTest("the slowest statements of both databases"):
            self.assertEqual(self.statements("duration>1s"),
                             ["select a.id, sleep(2.4) from accounts a;", "select p.name, pg_sleep(2.2) from products p"])
            self.assertEqual(self.counts("service_name,database", "duration>300ms"),
                             {("mysql", "crm"): 2, ("postgresql", "shop"): 2})
        with self.subTest("upstream errors by upstream"):
            self.assertEqual(self.counts("upstream", "level>=error", "upstream"),
                             {("127.0.0.1:8090",): 2, ("127.0.0.1:8000",): 1})
        with self.subTest("failed logins by client"):
            self.assertEqual(self.counts("client", "result=Failed"), {("127.0.2.66",): 2, ("127.0.2.77",): 1})
        with self.subTest("5xx by url_path"):
            self.assertEqual(self.counts("url_path", "status>=500"), {("/pay",): 2, ("/shop/report",): 1})
        with self.subTest("all errors by service"):
            self.assertEqual(self.counts("service_name", "level>=error"),
                             {("nginx",): 6, ("postgresql",): 1, ("mysql",): 1, ("redis",): 1})
        self.assertEqual(int(self.store.lines("-c")), ENTRIES)


if __name__ == "__main__":
    unittest.main()
