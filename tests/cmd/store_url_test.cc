#include "cmd/oklog/store_url.h"

#include <catch2/catch.hpp>

using namespace oklog;

TEST_CASE("forward: a warning is printed if OKLOG_STORE names a node other than the destination") {
  const std::vector<env::address> here{env::parse_address("localhost", 7651).value()};
  for (const char* same : {"", "localhost", "http://127.0.0.1:7650"}) {
    CHECK(cmd::about_other_store(same, here, false).empty());
  }
  for (const char* other : {"logs.example", "localhost:8650"}) {
    CHECK_THAT(cmd::about_other_store(other, here, false),
               Catch::Contains("localhost:7651, not to OKLOG_STORE"));
  }
  CHECK(cmd::about_other_store("logs.example,localhost", here, false).empty());
  CHECK(cmd::about_other_store(nullptr, here, false).empty());
  CHECK(cmd::about_other_store("localhost:8650", here, true).empty());
  CHECK_FALSE(cmd::about_other_store("logs.example", here, true).empty());
}

TEST_CASE("store: a store URL keeps its path and uses the default port of its scheme") {
  CHECK(cmd::store_url("https://n1").value() == "https://n1:7650");
  CHECK(cmd::store_url("https://n1/").value() == "https://n1:7650");
  CHECK(cmd::store_url("https://Example.com/Logs/").value() == "https://example.com:443/Logs");
  CHECK(cmd::store_url("http://[::1]/a/b%20c").value() == "http://[::1]:80/a/b%20c");
  CHECK(cmd::store_url("n1:8080/logs/ui/").value() == "http://n1:8080/logs");
  CHECK(cmd::store_url("http://n1:7650/ui/").value() == "http://n1:7650");
  const std::vector<env::address> there{env::parse_address("n1", 7651).value()};
  CHECK(cmd::about_other_store("https://n1/logs", there, true).empty());
}

TEST_CASE("store: an invalid store URL is rejected without printing its credentials") {
  for (const char* wrong : {"http://n1/a?token=secret", "http://n1/a#secret", "http://n1/a/../b",
                            "http://n1/a b", "http://n1//a", "http://ana:se/secret@n1/a", "/a"}) {
    const auto url = cmd::store_url(wrong);
    REQUIRE_FALSE(url);
    CHECK_THAT(url.error().what, !Catch::Contains("secret"));
  }
}
