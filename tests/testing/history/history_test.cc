// Whole histories: they can be replayed, and kinds of faults can be left out one by one. Many more
// are run by `simulate cluster` (docs/dev/simulation.md).
#include "testing/history/history.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "testing/history/reduction.h"

using namespace oklog;
using namespace oklog::history;
using namespace std::chrono_literals;

namespace {

plan_options some_history(std::uint64_t seed) {
  plan_options o;
  o.seed = seed;
  o.nodes = 3;
  o.trouble = 30s;
  return o;
}

}  // namespace

TEST_CASE("history: the same seed gives the same history, and another one another",
          "[history][sim]") {
  const outcome first = run_history(draw_plan(some_history(3)));
  const outcome again = run_history(draw_plan(some_history(3)));
  const outcome other = run_history(draw_plan(some_history(4)));
  INFO(first.failure << other.failure);
  CHECK(first.failure.empty());
  CHECK(first.hash == again.hash);
  CHECK(first.events == again.events);
  CHECK(first.hash != other.hash);
  CHECK(first.lines_kept > 0);
  CHECK(first.commits > 0);
  CHECK(first.full + first.degraded + first.partial > 0);
}

TEST_CASE("history: standing queries give all there is, and move with their nodes", "[history]") {
  plan_options o = some_history(4'000'003);
  const outcome out = run_history(draw_plan(o));
  INFO(out.failure);
  CHECK(out.failure.empty());
  CHECK(out.given >= out.records_found);
  CHECK(out.given_elsewhere > 0);
}

TEST_CASE("history: only seeds from 7,000,000 on have rules, a bucket and their faults",
          "[history]") {
  for (const std::uint64_t first : {1, 3'000'001, 4'000'001, 5'000'001, 6'000'001, 7'000'001}) {
    bool keeps = false;
    for (std::uint64_t seed = first; seed < first + 20; ++seed) {
      const plan p = draw_plan(some_history(seed));
      keeps |= p.keeps || p.bucket;
      for (const fault_event& e : p.events) keeps |= is_of_keeping(e.what);
    }
    CHECK(keeps == (first > 7'000'000));
  }
}

TEST_CASE("history: only seeds from 8,000,000 on erase lines and restore backups", "[history]") {
  for (const std::uint64_t first : {1, 6'000'001, 7'000'001, 8'000'001}) {
    for (std::uint64_t seed = first; seed < first + 20; ++seed) {
      const plan p = draw_plan(some_history(seed));
      const auto erases = [](const fault_event& e) { return e.what >= fault::erase; };
      CHECK(std::ranges::any_of(p.events, erases) == (first > 8'000'000));
      CHECK(((p.settings.reads & cluster::erasure_format) != 0) == (first > 8'000'000));
    }
  }
}

TEST_CASE("history: only seeds from 10,000,000 on have demanding clients and small limits",
          "[history]") {
  for (const std::uint64_t first : {1, 8'000'001, 9'000'001, 9'750'001, 10'000'001}) {
    const bool demanding = first > 10'000'000;
    bool grows = false;
    bool small_limits = false;
    for (std::uint64_t seed = first; seed < first + 16; ++seed) {
      const plan p = draw_plan(some_history(seed));
      CHECK(p.demanding == demanding);
      CHECK(p.has(fault::brief_split) == demanding);
      grows |= p.grows;
      small_limits |= p.settings.stream_memory_max < node::config().stream_memory_max;
    }
    CHECK(grows == demanding);
    CHECK(small_limits == demanding);
  }
}

TEST_CASE("history: every two features or shrunk limits meet in the first 200 combined seeds",
          "[history]") {
  std::map<feature, feature_set> partners;
  for (std::uint64_t seed = first_combined_seed; seed < first_combined_seed + 200; ++seed) {
    const feature_set chosen = draw_plan(some_history(seed)).features;
    for (const feature f : chosen) partners[f].insert(chosen.begin(), chosen.end());
  }
  for (const feature f : every_feature()) {
    INFO(name(f));
    CHECK(feature_names(partners[f]) == feature_names(every_feature()));
  }
  CHECK(draw_plan(some_history(first_combined_seed - 1)).features.empty());
}

TEST_CASE("history: a list of features selects exactly those features", "[history]") {
  plan_options o = some_history(first_combined_seed);
  o.features = parse_features("drops,bucket,alerts,small-cases");
  o.without_features = {feature::alerts};
  const plan p = draw_plan(o);
  CHECK((p.drops && p.bucket && !p.alerts && !p.erases && !p.has(fault::rules)));
  CHECK(p.settings.st.cases_bytes_max < node::config().st.cases_bytes_max);
  CHECK(p.settings.stream_memory_max == node::config().stream_memory_max);
  CHECK_THAT(describe(p), Catch::Contains("drops,bucket,small-cases"));
  CHECK(parse_features(feature_names(every_feature())) == every_feature());
  CHECK(parse_features(feature_names({})) == feature_set());
  CHECK_FALSE(parse_features("drops,rain"));
}

TEST_CASE("history: removing a feature does not change the general faults", "[history]") {
  const auto disk_faults = [](const plan& p) {
    std::vector<std::string> events;
    for (const fault_event& e : p.events) {
      if (e.what >= fault::slow_disk && e.what <= fault::kill) events.push_back(describe(e));
    }
    return events;
  };
  for (std::uint64_t seed = first_combined_seed; seed < first_combined_seed + 20; ++seed) {
    plan_options o;
    o.seed = seed;
    const plan whole = draw_plan(o);
    for (const feature f : whole.features) {
      o.without_features = {f};
      const plan simpler = draw_plan(o);
      CHECK(disk_faults(simpler) == disk_faults(whole));
      CHECK(simpler.settings.st.repair_after == whole.settings.st.repair_after);
    }
  }
}

TEST_CASE("history: a reduction keeps only the features, limits and events that a failure needs",
          "[history]") {
  plan_options o = some_history(first_combined_seed);
  o.features = every_feature();
  const auto fails = [](const plan& p) {
    return p.cases && p.settings.st.close_topics_from == 0 && p.has(fault::erase);
  };
  const plan reduced = draw_plan(reduce(o, fails));
  CHECK(feature_names(reduced.features) == "erasures,cases,small-erasures");
  CHECK(reduced.events.size() == 1);
}

TEST_CASE("history: a reduction does not accept the failure of another check", "[history]") {
  const std::string failure = "R7: n0 removes 01K.flushed, and with it 01M, which is not too old";
  CHECK(is_same_failure(failure, "R7: n2 removes 02A.flushed, and with it 03B, which is not"));
  CHECK_FALSE(is_same_failure(failure, "R2: n0 removes 01K.flushed, and with it 01M"));
  CHECK_FALSE(is_same_failure(failure, ""));
}

TEST_CASE("history: a kind of fault that is left out changes nothing about the others",
          "[history]") {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    plan_options o;
    o.seed = seed;
    const plan all = draw_plan(o);
    o.faults.erase(fault::crash);
    const plan less = draw_plan(o);
    CHECK(all.roles == less.roles);
    std::vector<std::string> of_all;
    std::vector<std::string> of_less;
    for (const fault_event& e : all.events) {
      if (e.what != fault::crash) of_all.push_back(describe(e));
    }
    for (const fault_event& e : less.events) of_less.push_back(describe(e));
    CHECK(of_all == of_less);
  }
}

TEST_CASE("history: single events can be left out by their number", "[history]") {
  plan_options o;
  while (draw_plan(o).events.size() < 3) ++o.seed;
  const plan all = draw_plan(o);
  o.without = {0, 2};
  const plan less = draw_plan(o);
  REQUIRE(less.events.size() == all.events.size() - 2);
  CHECK(less.events[0].number == 1);
  CHECK(describe(less.events[0]) == describe(all.events[1]));
}

TEST_CASE("history: about half of the nodes use every shortcut, and the others use some or none",
          "[history]") {
  std::size_t with_all = 0;
  std::size_t with_none = 0;
  std::size_t mixed_clusters = 0;
  shortcut_set drawn;
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    const plan p = draw_plan(some_history(seed));
    for (std::size_t node = 0; node < p.roles.size(); ++node) {
      const shortcut_set off = p.disabled_shortcuts(node);
      with_all += off.empty() ? 1 : 0;
      with_none += off == shortcut_set::all() ? 1 : 0;
      if (off != shortcut_set::all()) drawn.add(off);
    }
    mixed_clusters += p.disabled_shortcuts(0) != p.disabled_shortcuts(1) ? 1 : 0;
  }
  CHECK((with_all > 120 && with_all < 180));
  CHECK((with_none > 15 && with_none < 60));
  CHECK(mixed_clusters > 50);
  CHECK(drawn == shortcut_set::all());
}

TEST_CASE("history: every kind of fault has a name that is read again", "[history]") {
  for (const fault f : all_faults) CHECK(parse_fault(name(f)) == f);
  CHECK_FALSE(parse_fault("rain"));
}
