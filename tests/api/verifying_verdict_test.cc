// Tests how the verdict distinguishes replicas that are being verified from missing replicas.
#include <catch2/catch.hpp>

#include "oklog/api/status_verdict.h"

namespace oklog::api {
namespace {

node_report report_with_doubts(const std::string& name, std::uint64_t partitions, bool verifying) {
  node_report report{name, name, "alive"};
  node_status& status = report.status.emplace();
  status.answers.emplace();
  status.store.emplace();
  status.store->under_replicated = partitions;
  status.store->verifying = verifying;
  notice& warning = status.attention.emplace_back();
  warning.code = verifying ? "verifying_replicas" : "repairing";
  warning.values["n"] = std::to_string(partitions);
  warning.text = warning.code + " " + warning.values["n"];
  return report;
}

TEST_CASE("verdict: replicas that are being verified are one problem, and are not called missing",
          "[api]") {
  const status_verdict verdict =
      verdict_of({report_with_doubts("n1", 3, true), report_with_doubts("n2", 5, true)});
  CHECK(verdict.state == "problem");
  CHECK_THAT(verdict.summary, Catch::Contains("because replicas are being verified."));
  CHECK(sentences_of(verdict) == std::vector<std::string>{"verifying_replicas 5"});
  CHECK(verdict_json(verdict)["verifying"] == true);
}

TEST_CASE("verdict: missing replicas are reported even while another store is verifying", "[api]") {
  const std::uint64_t unverified = GENERATE(2U, 5U);
  const status_verdict verdict =
      verdict_of({report_with_doubts("n1", unverified, true), report_with_doubts("n2", 2, false)});
  CHECK_THAT(verdict.summary, Catch::Contains("because some data is under-replicated."));
  CHECK(sentences_of(verdict) == std::vector<std::string>{"repairing 2"});
  CHECK(verdict.under_replicated == 2);
  CHECK_FALSE(verdict.verifying);
}

}  // namespace
}  // namespace oklog::api
