#include "cmd/oklog/store_url.h"

#include <catch2/catch.hpp>

using namespace oklog;

TEST_CASE("forward: it warns if OKLOG_STORE names another node than the one it sends to") {
  const std::vector<env::address> here{env::parse_address("localhost", 7651).value()};
  for (const char* same : {"", "localhost", "http://127.0.0.1:7650"}) {
    CHECK(cmd::about_other_store(same, here, false).empty());
  }
  for (const char* other : {"logs.example", "localhost:8650"}) {
    CHECK_THAT(cmd::about_other_store(other, here, false),
               Catch::Contains("localhost:7651, not to OKLOG_STORE"));
  }
  CHECK(cmd::about_other_store(nullptr, here, false).empty());
  CHECK(cmd::about_other_store("localhost:8650", here, true).empty());
  CHECK_FALSE(cmd::about_other_store("logs.example", here, true).empty());
}
