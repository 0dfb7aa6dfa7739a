// Tests the JSON format of /-/status.
#include <catch2/catch.hpp>

#include "oklog/api/status_api.h"

namespace oklog::api {
namespace {

// This is the response from version d87743d, without the indentation.
constexpr std::string_view released_status =
    R"({"node":"N","role":"ingeststore","version":"1","now":"2026-11-20T14:00:00Z","up_s":7,)"
    R"("ready":false,"reason":"starting","members":{"alive":1,"suspect":2,"dead":3,)"
    R"("left_with_records":4,"missing":["M"]},"answers":{"coverage":"degraded","missing":["x"]},)"
    R"("disks":[{"path":"d","total":9,"used":5,"free":3,"reserve":1,"full_in_s":60,)"
    R"("problem":"p"}],"ingest":{"segments":1,"bytes":2,"pending":3,"lost":4,"refused":true,)"
    R"("oldest":null,"senders":5,"sender_errors":6,"lines_a_second":0.5},)"
    R"("inputs":[{"name":"loki","connected":1,"senders":2,"lines":3,"refused":4,)"
    R"("lines_a_second":0.0,"last_s":null,"peers":[{"from":"a","lines":1,"lines_a_second":2.0,)"
    R"("last_s":3,"refused":4,"error":"e","error_s":5}]}],)"
    R"("store":{"segments":1,"bytes":2,"partitions":3,"records":4,)"
    R"("oldest":"2026-11-20T12:00:00Z","newest":"2026-11-20T13:00:00Z","trash_bytes":5,)"
    R"("quarantined":6,"damaged":7,"unreadable":8,"missing_segments":9,"retention_frozen_s":10,)"
    R"("factor":2,"factor_in_force":3,"stores_alive":4,"consuming":false,"lone":true,)"
    R"("known_partitions":11,"under_replicated":12,"oldest_under_replicated":null,)"
    R"("draining":true,"lines_a_second":1.5},"access":{"open":true,"file_error":"f",)"
    R"("by_open_line":[{"name":"","from":"b","does":"read","last_s":1,"times":2}],)"
    R"("without_proof":["W"],"tokens_in_clear":[],"held_back":[{"name":"h","bytes":3}]},)"
    R"("agent":{"a":1},"attention":["look"],"notes":[]})";

}  // namespace

TEST_CASE(
    "status: parsing and re-encoding a previous release's status JSON only adds the newer keys",
    "[api]") {
  node_status s = read_status(parse_json(released_status));
  REQUIRE(s.attention.size() == 1);
  s.attention[0].code = "a_code";
  s.attention[0].values = {{"n", "2"}};
  s.now += std::chrono::milliseconds(900);
  ordered_json expected = parse_ordered_json(released_status);
  expected["attention_codes"] = parse_ordered_json(R"([{"code":"a_code","values":{"n":"2"}}])");
  expected["answers"]["missing_details"] = parse_ordered_json(R"([{"kind":"other"}])");
  expected["note_codes"] = ordered_json::array();
  expected["losses"] = ordered_json::array();
  CHECK(to_json(s) == expected.dump(2) + "\n");
}

}  // namespace oklog::api
