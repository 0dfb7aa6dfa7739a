#include <catch2/catch.hpp>

#include "features/fleet/fleet_api.h"

using namespace oklog;

TEST_CASE("fleet api: an agent receives the configuration text of each input unchanged") {
  api::agent_report_response a;
  a.digest = "d";
  const document::version first{1, ulid::make(1, 1, 1)};
  a.orders.emplace();
  a.orders->inputs.push_back(
      {"nginx", first, first, fleet::wanted::running, R"({"path":"/b","exclude":"/a"})", {}});
  const auto read = api::parse_agent_answer(api::to_json(a));
  REQUIRE(read);
  REQUIRE(read->orders);
  CHECK(*read->orders == *a.orders);
}
