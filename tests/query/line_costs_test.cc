#include "oklog/query/line_costs.h"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "oklog/base/prng.h"

using namespace oklog;

namespace {

line_costs two_hosts(const std::string& name = "") {
  line_costs costs(name);
  if (costs.wants("host")) {
    costs.add("host", "web1", {10, 100});
    costs.add("host", "web2", {1, 900});
    costs.add("host", "web1", {5, 50});
  }
  if (costs.wants("env")) costs.add("env", "prod", {16, 1050});
  costs.all = {16, 1050};
  costs.unknown = {3, 30};
  return costs;
}

}  // namespace

TEST_CASE("line costs: the values with the highest log volume are listed first", "[query]") {
  const auto names = nlohmann::json::parse(to_json(two_hosts(), {}));
  CHECK(names["labels"] == nlohmann::json::parse(R"([
      {"name":"env","values":1,"lines":16,"bytes":1050},
      {"name":"host","values":2,"lines":16,"bytes":1050}])"));
  CHECK(names["unknown"]["lines"] == 3);
  CHECK(names["answer"]["coverage"] == "full");
  const auto hosts = nlohmann::json::parse(to_json(two_hosts("host"), {}));
  CHECK(hosts["name"] == "host");
  CHECK(hosts["values"] == nlohmann::json::parse(R"([
      {"value":"web2","lines":1,"bytes":900},{"value":"web1","lines":15,"bytes":150}])"));
}

TEST_CASE(
    "line costs: when there are too many distinct values, the remainder are counted as one group",
    "[query]") {
  line_costs costs("host");
  for (std::size_t i = 0; i < cost_values_max + 10; ++i) {
    costs.add("host", std::to_string(i), {1, 1});
  }
  const auto& values = costs.by_label().at("host");
  CHECK(values.size() == cost_values_max + 1);
  CHECK(values.at(std::string(other_values)).lines == 10);
}

TEST_CASE(
    "line costs: log volume statistics survive encoding and decoding, and invalid data is rejected",
    "[query]") {
  coverage lacks;
  lacks.add_missing(gap_kind::unreadable, "a disk");
  const std::string packed = pack_costs(two_hosts(), lacks);
  const auto read = parse_costs(packed, "");
  REQUIRE(read);
  CHECK(read->costs.by_label() == two_hosts().by_label());
  CHECK(read->costs.all == two_hosts().all);
  CHECK(read->covered.missing == lacks.missing);
  CHECK_FALSE(parse_costs(packed, "host"));  // Only one label was requested.
  CHECK_FALSE(parse_costs("", ""));
  CHECK_FALSE(parse_costs("[]", ""));
  prng random(7);
  for (int i = 0; i < 3000; ++i) {
    std::string bytes = packed;
    for (std::uint64_t n = 1 + random.below(3); n > 0; --n) {
      bytes[random.below(bytes.size())] = static_cast<char>(random.below(256));
    }
    if (random.chance(1, 4)) bytes.resize(random.below(bytes.size()));
    const auto other = parse_costs(bytes, "");
    if (!other) CHECK(other.error().code == errc::corruption);
  }
}
