#include "oklog/query/other_reading.h"

#include <catch2/catch.hpp>

using namespace oklog;

namespace {

// Returns the query that is sent to a node with different field rules, without its time range.
std::string sent_to_other_reader(const parameters& asked) {
  const query wide = for_any_reading(parse_query(asked, wall_time()).value()).value();
  std::string text;
  for (const auto& [name, value] : to_peer_parameters(wide)) {
    if (name == "from" || name == "to") continue;
    text.append(text.empty() ? "" : " & ").append(name).append(": ").append(value);
  }
  return text;
}

}  // namespace

TEST_CASE("K32: differences in how nodes parse fields affect only queries that depend on parsing",
          "[query]") {
  const auto differs = [](const parameters& asked) {
    const query q = parse_query(asked, wall_time()).value();
    CHECK_FALSE(reads_differently(parse_summary(to_json(first_word(q, {}))).value(), q));
    return reads_differently({}, q);
  };
  CHECK_FALSE(differs({{"q", "/api/orders"}}));
  CHECK_FALSE(differs({{"search", "timeout -retry"}}));
  CHECK_FALSE(differs({{"where", "label.host=web1"}, {"where", "topic=db"}}));
  CHECK(differs({{"where", "status=502"}}));
  CHECK(differs({{"where", "_stream.service_name=nginx"}}));
  CHECK(differs({{"where", "label.size>1MB"}}));
  CHECK(differs({{"search", "level>=error"}}));
  CHECK(differs({{"search", "can't"}}));
}

TEST_CASE(
    "K32: a node that parses fields differently is sent a broader text search instead of the field "
    "query",
    "[query]") {
  CHECK(sent_to_other_reader({{"where", "trace=4bf92f35"}, {"limit", "5"}}) ==
        "labels: 1 & search: (label.trace=4bf92f35 OR 4bf92f35)");
  CHECK(sent_to_other_reader({{"where", "level=error"}, {"q", "disk"}, {"limit", "5"}}) ==
        "labels: 1 & q: disk");
  CHECK(sent_to_other_reader({{"where", "status!=200"}, {"where", "label.host=a"}}) ==
        "where: label.host=a & labels: 1");
  CHECK(sent_to_other_reader({{"search", "status>=500 OR timeout"}}) == "labels: 1");
  CHECK(sent_to_other_reader({{"where", "service_name=cart"}}) == "labels: 1");
  CHECK(sent_to_other_reader({{"search", R"("/api/orders" -"a/b")"}}) == "search: orders");
}

TEST_CASE("K32: an older node is asked for all lines whose format may provide the field",
          "[query]") {
  CHECK(sent_to_other_reader({{"where", "duration=1250ms"}}) ==
        "labels: 1 & search: (label.duration=1250ms OR 1250ms OR label.oklog.format=* OR "
        "label.oklog_format=*)");
  CHECK(sent_to_other_reader({{"where", "duration=1250ms"}, {"log_format", "postgresql"}}) ==
        "labels: 1");
  CHECK(sent_to_other_reader({{"where", "duration=1250ms"}, {"log_format", "none"}}) ==
        "labels: 1 & search: (label.duration=1250ms OR 1250ms)");
}
