#include "oklog/fleet/refusals.h"

#include <catch2/catch.hpp>

#include "oklog/fleet/input_document.h"

using namespace oklog;
using namespace oklog::fleet;

TEST_CASE("refusals: those of a document are identified, with their member and value") {
  const auto tag = identify_refusal(parse_input_document(R"({"tags":["a b"]})").error());
  REQUIRE(tag);
  CHECK(tag->code == "invalid_tag");
  CHECK(tag->values == refusal_values{{"member", "tags"}, {"tag", "a b"}});
  const auto host = identify_refusal(parse_input_document(R"({"except":{"hosts":""}})").error());
  REQUIRE(host);
  CHECK(host->code == "invalid_host");
  CHECK(host->values == refusal_values{{"member", "except.hosts"}, {"host", ""}});
  CHECK_FALSE(identify_refusal(parse_input_document(R"({"tags":7})").error()));
  CHECK_FALSE(identify_refusal(fail(errc::invalid, "")));
}

TEST_CASE("refusals: a value may look like the words around it") {
  const std::string words(share_cannot_grow.text.substr(share_cannot_grow.text.find("{who}")));
  const refusal_values values{{"version", "7.A"}, {"who", "web1: " + words}};
  error e = share_cannot_grow.with(values);
  const auto found = identify_refusal(e);
  REQUIRE(found);
  CHECK(found->code == "share_cannot_grow");
  CHECK(found->values == values);
  e.what += ", and more";
  CHECK_FALSE(identify_refusal(e));
}
