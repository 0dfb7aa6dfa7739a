// Tests the names that files get from their format, directory and undated name.
#include "oklog/query/formats/service_names.h"

#include <catch2/catch.hpp>

#include "oklog/query/formats/format_set.h"

namespace oklog::input {
namespace {

struct named_file_case {
  const char* path;
  const char* service;
  const char* format = "";
};

void check_file_services(std::initializer_list<named_file_case> cases) {
  for (const named_file_case& one : cases) {
    INFO(one.path);
    const format_ptr format = format_set().find(one.format);
    REQUIRE((format != nullptr) == (*one.format != '\0'));
    CHECK(service_of_file(one.path, format.get()) == one.service);
  }
}

}  // namespace

TEST_CASE("service names: a file is named after its program's directory", "[input]") {
  check_file_services({{"/var/log/nginx/access.log", "nginx"},
                       {"/var/log/nginx/example.com/access.log", "nginx"},
                       {"/var/log/tomcat10/localhost_access_log.2027-01-02.txt", "tomcat10"},
                       {"/var/log/apps/shop/2027-01-02/out.log", "shop"},
                       {"/srv/shop/logs/app.log", "shop"},
                       {"/srv/shop/var/log/prod.log", "shop"},
                       {"/home/deploy/shop/releases/20270102/log/production.log", "shop"},
                       {"/tmp/tmp.Ab3/nginx/error.log", "nginx"}});
}

TEST_CASE("service names: a file in a generic directory has its undated name", "[input]") {
  check_file_services({{"/var/log/haproxy.log", "haproxy"},
                       {"/var/log/php8.2-fpm.log", "php8.2-fpm"},
                       {"/host/var/log/syslog", "syslog"},
                       {"/var/log/remote/web1/cron.log", "cron"},
                       {"/home/ann/billing.log.1", "billing"},
                       {"/home/ann/.pm2/logs/api-error-0.log", "api"},
                       {"/tmp/build-x7/order_sync-2027-01-02T10.log", "order_sync"},
                       {"/data/tmpk3_a/logs/billing20270102.log", "billing"},
                       {"/var/log/billing-02-Jan-2027.log", "billing"},
                       {"/var/log/error-2027-01-02.log", "error"},
                       {"/var/log/2027-01-02.log", "log"},
                       {"/var/log/error.log", ""},
                       {"/", ""}});
}

TEST_CASE("service names: a format names the program as its directory or file does", "[input]") {
  check_file_services({{"/var/www/shop/logs/error.log", "nginx", "nginx-error"},
                       {"/var/log/httpd/error_log", "httpd", "apache-error"},
                       {"/var/log/mysql/error.log", "mysql", "mysql-error"},
                       {"/var/log/mysql/mariadb-slow.log", "mysql", "mysql-slow"},
                       {"/var/log/mariadb/mariadb.log", "mariadb", "mysql-error"},
                       {"/var/log/tomcat10/catalina.2027-01-02.log", "tomcat10", "tomcat"},
                       {"/var/log/php8.2-fpm.log", "php8.2-fpm", "php-fpm"},
                       {"/var/lib/pgsql/15/data/log/postgresql-Mon.log", "pgsql", "postgresql"},
                       {"/tmp/db.log", "postgresql", "postgresql"},
                       {"/var/log/auth.log", "auth", "sshd"}});
}

}  // namespace oklog::input
