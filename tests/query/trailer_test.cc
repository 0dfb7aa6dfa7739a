#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "oklog/query/coverage.h"

using namespace oklog;

TEST_CASE(
    "coverage: an HTTP trailer never exceeds the size that curl and Go's HTTP client can read",
    "[query]") {
  const std::vector<std::string> sentences{"a segment is damaged", "\"\\\"\\\"\\\"\\",
                                           std::string(5000, '"'), std::string(3000, '\x01')};
  for (const std::string& sentence : sentences) {
    for (const std::size_t n : {1U, 3000U}) {
      coverage c;
      c.since = from_unix_ms(1000);
      for (std::size_t i = 0; i < n; ++i) {
        c.add_missing(gap_kind::unreadable, std::to_string(i) + sentence);
        c.given_up.push_back({gap_kind::lost, std::to_string(i) + sentence});
      }
      const std::string text = to_trailer(c, {});
      CHECK(text.size() <= trailer_bytes_max);
      const auto read = parse_summary(text);
      REQUIRE(read);
      CHECK(read->covered.state == coverage_state::partial);
      CHECK(!read->covered.missing.empty());
    }
  }
  coverage whole;
  CHECK(to_trailer(whole, {}) == to_json(whole, {}));
}
