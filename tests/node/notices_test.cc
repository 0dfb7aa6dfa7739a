// Tests the codes of warnings and refusals. The web UI's tests read the same node_codes.json.
#include "node/notices.h"

#include <catch2/catch.hpp>
#include <fstream>

#include "node/access/refusals.h"
#include "oklog/base/json.h"
#include "oklog/document/refusals.h"
#include "oklog/loss/kinds.h"
#include "source_path.h"

namespace oklog::node_test {

TEST_CASE("codes: tests/data/node_codes.json lists every message code with its English text",
          "[node]") {
  std::ifstream file(source_path("tests/data/node_codes.json"));
  json ours;
  for (const api::notice_template& n : api::notice_templates)
    ours["notices"][std::string(n.code)] = n.full_text();
  for (const loss::kind& k : loss::all_kinds()) {
    const std::string_view gap = k.remedy.empty() ? "" : ". ";
    ours["notices"][std::string(k.code)] = std::string(k.sentence).append(gap).append(k.remedy);
  }
  for (const http::refusal& r : node::denied::all)
    ours["refusals"][std::string(r.code)] = r.sentence;
  for (const document::refusal_template& r : document::refusal_templates)
    ours["document_refusals"][std::string(r.code)] = r.text;
  CHECK(json::diff(json::parse(file), ours).dump(2) == "[]");
  CHECK(ours["notices"].size() == api::notice_templates.size() + loss::all_kinds().size());
  CHECK(ours["refusals"].size() == node::denied::all.size());
  CHECK(ours["document_refusals"].size() == document::refusal_templates.size());
}

TEST_CASE(
    "codes: parameters are inserted into a message verbatim, and numbers select its singular or "
    "plural form",
    "[node]") {
  CHECK(node::make_notice("members_suspect", {{"n", "1"}}).text ==
        "1 node is not responding to the other nodes. Check that it is running and reachable");
  CHECK(
      node::make_notice("members_suspect", {{"n", "11"}}).text ==
      "11 nodes are not responding to the other nodes. Check that they are running and reachable");
  CHECK(node::make_notice("not_ready", {{"detail", "a {detail} b"}}).text == "a {detail} b");
}

}  // namespace oklog::node_test
