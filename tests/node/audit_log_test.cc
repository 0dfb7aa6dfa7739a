// Tests the limits of the audit log.
#include "node/access/audit_log.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "node/one_node.h"
#include "oklog/env/task_group.h"

using namespace oklog;

TEST_CASE("audit log: a flood displaces no other entries, and its size is reported", "[node]") {
  sim::world world{1};
  sim::host& host = world.add_host("node");
  metrics_registry registry;
  node::audit_log log(host.env(), registry);
  std::vector<std::string> lines;
  log.write_to([&lines](const std::string& line) {
    lines.push_back(line);
    return true;
  });
  const auto count = [&lines](std::string_view part) -> std::size_t {
    const auto has_part = [part](const std::string& line) { return line.find(part) != line.npos; };
    return static_cast<std::size_t>(std::ranges::count_if(lines, has_part));
  };
  const auto change = [&log](const std::string& who, std::size_t number, unsigned status,
                             bool is_outsider = false) {
    const std::string path = "/" + std::to_string(number);
    log.note({"admin", path, who, "token", "", {}, "PUT", status, false, is_outsider});
  };
  env::task_group tasks(world.loop());
  tasks.spawn(log.run());

  for (std::size_t i = 0; i < node::audit_log::events_max + 50; ++i) {
    log.note({"read", "/" + std::to_string(i), "everyone", "open line", "", {}});
    change("eve", i, 403);
    change("outsider" + std::to_string(i), 0, 403, true);
  }
  CHECK(count(R"("did":"read")") == node::audit_log::events_max);
  CHECK(count(R"("who":"eve","by":"token")") == node::audit_log::failures_max);
  CHECK(count("outsider") == node::audit_log::failures_max);
  change("eve", 0, 200);
  change("ann", 0, 403);
  log.note({"read", "/", "ann", "token", "", {}});
  CHECK(count(R"("status":200)") == 1);
  CHECK(count(R"("who":"ann")") == 2);

  world.run_for(std::chrono::minutes(2));
  const std::string omitted =
      R"({"did":"omitted","what":"failed admin events","who":"eve","by":"","from":"","times":)";
  CHECK(count(omitted + "1}") == 1);
  CHECK(count(omitted + "949}") == 1);
  change("eve", 5000, 403);
  CHECK(count("/5000") == 1);
  tasks.stop();
  world.run(tasks.join());
}
