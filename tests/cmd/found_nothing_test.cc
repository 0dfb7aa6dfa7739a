#include "cmd/oklog/query/found_nothing.h"

#include <catch2/catch.hpp>

using namespace oklog;
using namespace oklog::cmd;

TEST_CASE("query: who found nothing is told which time was searched", "[cmd]") {
  const wall_time now{std::chrono::seconds(1'797'688'800)};
  query_options o;
  const std::string text = found_nothing(o, now);
  CHECK(text.starts_with("nothing was found from 2026-12-1"));
  CHECK(text.find(" to 2026-12-") != text.npos);
  o.from = "1970-01-01T00:00:00Z";
  CHECK(found_nothing(o, now) == "nothing was found");
}
