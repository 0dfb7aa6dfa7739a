"""Tests that an agent without any flag about formats understands the logs of Debian's nginx, PostgreSQL, MariaDB,
Redis and sshd."""
import http.client
import unittest

import debian_server
import oklog
from formats.server_test import ServerLogCase


class DebianServers(ServerLogCase):
    def setUp(self):
        super().setUp()
        self.servers = debian_server.Servers()
        self.addCleanup(self.servers.close)
        self.store = self.node(*oklog.QUICK).start()
        self.popen("forward", "-spool", f"{self.where}/spool", "-file", f"{self.servers.logs}/**/*.log", self.store.durable)

    def assert_recognised(self, file, log_format, service):
        streams = self.counts("oklog.format,service_name", f"source={self.servers.logs}/{file}")
        self.assertEqual(set(streams), {(log_format, service)})

    def test_nginx(self):
        self.servers.start_nginx()
        for target, status in (("/pay?order=1", 502), ("/pay?order=2", 502), ("/cart/7", 502), ("/missing.png", 404)):
            connection = http.client.HTTPConnection(*oklog.place(self.servers.address("nginx")), timeout=oklog.PATIENCE,
                                                    source_address=("127.0.1.5", 0))
            self.addCleanup(connection.close)
            connection.request("GET", target)
            self.assertEqual(connection.getresponse().status, status)
        self.wait_for(2, "missing.png")
        self.assert_recognised("nginx/error.log", "nginx-error", "nginx")
        self.assertEqual(self.counts("upstream,client,url_path,level", "upstream"), {
            (self.servers.address("upstream"), "127.0.1.5", "/pay", "error"): 2,
            (f"unix:{self.servers.where}/cart.sock", "127.0.1.5", "/cart/7", "fatal"): 1})
        self.assertEqual(self.counts("url_path,service_name", "status>=500"), {("/pay", "nginx"): 2, ("/cart/7", "nginx"): 1})

    def test_postgresql(self):
        self.servers.start_postgresql()
        self.servers.psql("create table orders (id int primary key); insert into orders values (1)")
        self.servers.psql("select id,\n  pg_sleep(1.1)\nfrom orders")
        self.servers.psql("insert into orders values (1)", fails=True)
        self.servers.psql("select 1", fails=True, password="wrong")
        self.wait_for(1, "Connection matched")
        self.assert_recognised("postgresql/postgresql-15-main.log", "postgresql", "postgresql")
        self.assertEqual(self.statements("duration>1.1s", "statement~sleep"), ["select id, pg_sleep(1.1) from orders"])
        self.assertEqual(self.counts("user,database,level", "statement~sleep"), {("shop", "shop", "info"): 1})
        self.assertEqual(self.statements("level=error"), ["insert into orders values (1)"])
        self.assertRegex(self.store.lines("-where", "level=error").decode(), r"ERROR: .*\n.*DETAIL: .*\n.*STATEMENT: ")
        self.assertEqual(self.counts("user,level", "message~authentication failed"), {("shop", "fatal"): 1})

    def test_mariadb(self):
        self.servers.start_mariadb()
        self.servers.mariadb("select 1,\n  sleep(1.1)")
        self.servers.mariadb("select 1", fails=True, password="wrong")
        self.servers.crash("mariadb")
        self.wait_for(1, "sleep(1.1)")
        self.wait_for(1, "got signal 11")
        self.assert_recognised("mysql/mariadb-slow.log", "mysql-slow", "mysql")
        self.assert_recognised("mysql/error.log", "mysql-error", "mysql")
        self.assertEqual(self.statements("duration>1.1s", "statement~sleep"), ["select 1, sleep(1.1);"])
        self.assertEqual(self.counts("user,client,database", "statement~sleep"), {("crm", "127.0.0.1", "crm"): 1})
        self.assertEqual(self.counts("user,client,level", "message~Access denied"), {("crm", "127.0.0.1", "warn"): 1})
        self.assertRegex(self.store.lines("-where", "level>=error").decode(), r"(?s)got signal 11.*Server version")

    def test_redis(self):
        self.servers.start_redis()
        self.servers.crash("redis")
        self.wait_for(1, "BUG REPORT END")
        self.assert_recognised("redis/redis-server.log", "redis", "redis")
        self.assertEqual(self.counts("level", "message~Ready to accept"), {("info",): 1})
        self.assertEqual(self.counts("signal", "level=fatal"), {("11",): 1})
        self.assertIn(b"redis_version", self.store.lines("unexpected_error_replies"))

    def test_sshd(self):
        self.servers.start_sshd()
        for user, client in (("alice", "127.0.2.66"), ("alice", "127.0.2.66"), ("bob", "127.0.2.67")):
            self.servers.fail_to_log_in(user, client)
        self.wait_for(3, "Failed password")
        self.assertEqual(self.counts("oklog.format,app,user,client", "result=Failed"),
                         {("sshd", "sshd", "alice", "127.0.2.66"): 2, ("sshd", "sshd", "bob", "127.0.2.67"): 1})


if __name__ == "__main__":
    unittest.main()
