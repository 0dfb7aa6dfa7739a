#include "cmd/oklog/query/log_choice.h"

#include <catch2/catch.hpp>

#include "oklog/query/where.h"

using namespace oklog;
using namespace oklog::cmd;
using texts = std::vector<std::string>;

TEST_CASE("logs: what kubectl is asked for is a condition on labels", "[cmd]") {
  log_choice c;
  CHECK(c.conditions().value().empty());
  c.containers = {"web"};
  c.namespaces = {"shop", "a.b"};
  c.selectors = {"app.kubernetes.io/name==web, tier!=test,!canary"};
  const texts all = c.conditions().value();
  CHECK(all == texts{"container=web", R"(namespace~^(shop|a\.b)$)", "app.kubernetes.io_name=web",
                     "tier!=test", "!canary"});
  CHECK(where_clause::make(all, false));
  c.selectors = {"app in (web, db)"};
  CHECK(c.conditions().error().what.find("-where") != std::string::npos);
  c.selectors = {"app=web,"};
  CHECK_FALSE(c.conditions());
}

TEST_CASE("logs: what journalctl is asked for is a condition, too", "[cmd]") {
  log_choice c;
  c.units = {"nginx"};
  c.priority = "err";
  c.boot = "b0";
  c.dmesg = true;
  CHECK(c.conditions().value() ==
        texts{"unit=nginx.service", "level>=error", "boot=b0", "source=kernel"});
  c = {};
  c.units = {"backup-*", "cron"};
  c.priority = "warning..err";
  const texts all = c.conditions().value();
  CHECK(all == texts{R"(unit~^(backup-.*|cron\.service)$)", "level>=warn", "level<=error"});
  CHECK(where_clause::make(all, false));
  c.priority = "bad";
  CHECK(c.conditions().error().what.starts_with("-priority: "));
}
