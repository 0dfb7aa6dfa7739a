// Provokes every kind of loss and checks the status. The scenarios are in the loss_*_test.cc files.
#include <algorithm>
#include <catch2/catch.hpp>
#include <set>

#include "node/loss_scenarios.h"
#include "oklog/api/status_api.h"
#include "oklog/loss/kinds.h"

namespace oklog::node_test {

TEST_CASE("loss kinds: the table is complete, and every kind has a scenario", "[node]") {
  std::set<std::string_view> codes;
  for (const loss::kind& k : loss::all_kinds()) {
    INFO(k.code);
    CHECK(codes.insert(k.code).second);
    CHECK(k.problem_after.has_value() == !k.summary.empty());
    CHECK(std::ranges::count(loss_scenario::all(), k.code, &loss_scenario::code) == 1);
  }
}

TEST_CASE("loss kinds: each scenario shows in the status as its kind says", "[node]") {
  for (const loss_scenario* scenario : loss_scenario::all()) {
    DYNAMIC_SECTION(scenario->code) {
      const loss::kind* const k = loss::find_kind(scenario->code);
      REQUIRE(k != nullptr);
      const json response = scenario->provoke();
      const api::node_status s = api::read_status(response);
      INFO(member_in(response, "losses").dump(2));
      CHECK(response.dump().find(private_word) == std::string::npos);

      const auto entry = std::ranges::find(s.losses, scenario->code, &loss::entry::code);
      REQUIRE(entry != s.losses.end());
      CHECK(entry->from <= entry->to);
      CHECK(entry->problem == k->problem_after.has_value());

      const auto& notices = entry->problem ? s.attention : s.notes;
      const auto notice = std::ranges::find(notices, scenario->code, &api::notice::code);
      REQUIRE(notice != notices.end());
      // fill_in() writes a question mark for a value that the caller forgot.
      named_values values = notice->values;
      for (auto& [name, value] : values) value = "x";
      CHECK((fill_in(k->sentence, values) + fill_in(k->remedy, values)).find('?') ==
            std::string::npos);
      if (entry->problem) {
        CHECK(text_in(member_in(response, "verdict"), "state") == "problem");
      } else {
        CHECK(std::ranges::count(s.attention, scenario->code, &api::notice::code) == 0);
      }
    }
  }
}

}  // namespace oklog::node_test
