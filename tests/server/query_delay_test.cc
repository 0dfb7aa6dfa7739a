// Tests that a node that has just started does not overlook the cluster's custom log formats.
#include <catch2/catch.hpp>

#include "features/formats/format_document.h"
#include "node/whole_nodes.h"
#include "oklog/api/document_api.h"
#include "oklog/base/json.h"

namespace oklog::node_test::first_queries {
namespace {

using namespace std::chrono_literals;

constexpr const char* count_by_field = "/store/histogram?from=1h&where=logger%3Dpay";

void add_format_and_line(whole_nodes& nodes) {
  const std::string yaml =
      "name: shop\nentries:\n  - '<{logger:word}> {message}'\nsamples:\n  - '<pay> done'\n";
  const document::title title{"format", "shop"};
  REQUIRE(nodes.world.run(api::write_document(http::client(nodes.client_env()),
                                              "http://" + nodes.host(0).ip() + ":7650", title,
                                              formats::format_document(yaml), {})));
  REQUIRE(nodes.post(0, "/ingest/lines?label.oklog.format=shop", "<pay> done\n") == 200);
  nodes.world.run_for(20s);
  REQUIRE(parse_json(nodes.get(0, count_by_field))["total"] == 1);
}

}  // namespace

TEST_CASE("K59: a node's first complete result uses the formats that were added without it",
          "[node]") {
  whole_nodes nodes(3, GENERATE(1U, 2U, 3U));
  REQUIRE((nodes.start(0) && nodes.start(1)));
  if (GENERATE(false, true)) {
    REQUIRE(nodes.start(2));
    nodes.world.run_for(40s);
    REQUIRE(nodes.stop(2) == 0);
  }
  nodes.world.run_for(40s);
  add_format_and_line(nodes);

  nodes.begin(2);
  json counted;
  for (int i = 0; i < 500 && text_in(member_in(counted, "answer"), "coverage") != "full"; ++i) {
    nodes.world.run_for(10ms);
    counted = parse_json(nodes.get(2, count_by_field));
  }
  REQUIRE(counted["answer"]["coverage"] == "full");
  CHECK(counted["total"] == 1);
}

TEST_CASE("K59: results that use fields are partial while a node cannot save the formats",
          "[node]") {
  whole_nodes nodes(3);
  nodes.start_all();
  nodes.world.run_for(40s);
  REQUIRE(nodes.stop(2) == 0);
  add_format_and_line(nodes);
  const auto blocker = nodes.config[2].st.log.path + "/documents.json.tmp";
  REQUIRE(nodes.host(2).env().fs.make_dirs(blocker));
  REQUIRE(nodes.start(2));
  nodes.world.run_for(40s);

  const json counted = parse_json(nodes.get(2, count_by_field));
  CHECK(counted["answer"]["coverage"] == "partial");
  CHECK_THAT(counted["answer"]["missing"].dump(), Catch::Contains("custom log formats"));
  CHECK(parse_json(nodes.get(2, "/-/status"))["answers"]["coverage"] == "partial");
}

}  // namespace oklog::node_test::first_queries
