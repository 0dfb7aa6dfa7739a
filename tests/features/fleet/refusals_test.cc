#include "oklog/document/refusals.h"

#include <catch2/catch.hpp>

#include "features/fleet/input_document.h"

using namespace oklog;
using namespace oklog::fleet;

TEST_CASE("refusals: the error for an invalid document has a code, a key and a value") {
  const auto tag = document::identify_refusal(parse_input_document(R"({"tags":["a b"]})").error());
  REQUIRE(tag);
  CHECK(tag->code == "invalid_tag");
  CHECK(tag->values == document::refusal_values{{"member", "tags"}, {"tag", "a b"}});
  const auto host =
      document::identify_refusal(parse_input_document(R"({"except":{"hosts":""}})").error());
  REQUIRE(host);
  CHECK(host->code == "invalid_host");
  CHECK(host->values == document::refusal_values{{"member", "except.hosts"}, {"host", ""}});
  CHECK_FALSE(document::identify_refusal(parse_input_document(R"({"tags":7})").error()));
  CHECK_FALSE(document::identify_refusal(fail(errc::invalid, "")));
}

TEST_CASE("refusals: the code and values of an error do not depend on its message") {
  const document::refusal_values values{{"version", "7.A"}, {"who", "web1"}};
  error e = document::share_cannot_grow.with(values);
  CHECK_FALSE(document::identify_refusal(fail(errc::invalid, e.what)));
  e.what = "reworded";
  const auto found = document::identify_refusal(e);
  REQUIRE(found);
  CHECK(found->code == "share_cannot_grow");
  CHECK(found->values == values);
}
