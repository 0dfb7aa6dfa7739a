#include "cmd/oklog/query/log_choice.h"

#include <catch2/catch.hpp>

#include "oklog/query/where.h"

using namespace oklog;
using namespace oklog::cmd;
using texts = std::vector<std::string>;

TEST_CASE("logs: kubectl flags are translated into conditions on labels", "[cmd]") {
  log_choice c;
  texts searches;
  CHECK(c.conditions(searches).value().empty());
  c.containers = {"web"};
  c.namespaces = {"shop", "a.b"};
  c.selectors = {"app.kubernetes.io/name==web, tier!=test,!canary"};
  const texts all = c.conditions(searches).value();
  CHECK(all == texts{"!canary"});
  REQUIRE(searches.size() == 4);
  CHECK(searches[0] ==
        "(label.container=web OR label.k8s.container.name=web OR label.k8s_container_name=web OR "
        "(-label.container=* -label.k8s.container.name=* -label.k8s_container_name=* "
        "(container=web OR k8s.container.name=web OR k8s_container_name=web)))");
  CHECK(searches[1].starts_with("(label.namespace=shop,a.b OR label.k8s.namespace.name=shop,a.b"));
  CHECK(searches[2].starts_with("(label.app.kubernetes.io_name=web OR "));
  CHECK(searches[3].starts_with("-(label.tier=test OR label.k8s.pod.label.tier=test OR "));
  CHECK(where_clause::make(all, false));
  c.selectors = {"app in (web, db)"};
  CHECK(c.conditions(searches).error().what.find("-where") != std::string::npos);
  c.selectors = {"app=web,"};
  CHECK_FALSE(c.conditions(searches));
}

TEST_CASE("logs: journalctl flags are translated into query conditions", "[cmd]") {
  log_choice c;
  texts searches;
  c.units = {"nginx"};
  c.priority = "err";
  c.boot = "b0";
  c.dmesg = true;
  CHECK(c.conditions(searches).value() == texts{"level>=error", "boot=b0", "source=kernel"});
  REQUIRE(searches.size() == 1);
  CHECK(searches[0].starts_with("(unit=nginx.service OR label.oklog.service~"));
  c = {};
  c.units = {"backup-*.timer", "cron.socket"};
  c.priority = "warning..err";
  const texts all = c.conditions(searches).value();
  CHECK(all == texts{R"(unit~^(backup-.*\.timer|cron\.socket)$)", "level>=warn", "level<=error"});
  CHECK(where_clause::make(all, false));
  c.priority = "bad";
  CHECK(c.conditions(searches).error().what.starts_with("-priority: "));
}
