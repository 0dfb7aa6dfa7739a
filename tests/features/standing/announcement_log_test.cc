#include "features/standing/announcement_log.h"

#include <catch2/catch.hpp>

namespace oklog::standing {
namespace {

// A rule with one receiver and one alert, whose record the test sets.
class single_alert final : public alert_source {
 public:
  const alert_rule& rule() const override { return rule_; }
  void load_state(const alert_state& /*before*/) override {}
  alert_state take_changes() override { return {}; }
  alert_state everything() const override { return {}; }
  void hide(const erased_ptr& /*list*/) override {}
  std::vector<pending_notice> pending_notices() const override { return {}; }
  void mark_notified(const pending_notice& /*news*/) override {}
  void count_again(const alert_key& /*about*/, std::int64_t /*now*/) override {}
  const alert_record* find_record(const alert_key& /*about*/) const override {
    return current ? &*current : nullptr;
  }
  std::vector<alert_key> firing() const override { return {}; }

  void fire(std::int64_t since) {
    current.emplace();
    current->turn = current->fired = 1;
    current->since = since;
  }

  std::optional<alert_record> current;

 private:
  alert_rule rule_ =
      parse_alert(R"({"question":"q=x","more_than":0,"notify":["http://hook/"]})").value();
};

const pending_notice firing{.about = "=", .turn = 1, .fires = true};

announcement_map announced_by(std::uint64_t writer, std::int64_t since) {
  single_alert alert;
  alert.fire(since);
  announcement_log log(alert, writer);
  REQUIRE(log.announce(firing));
  REQUIRE_FALSE(log.announce(firing));  // A retry needs no second write.
  return log.take_changes();
}

}  // namespace

TEST_CASE("A2: each start time that another node announced gets one resolution", "[standing]") {
  const single_alert alert;
  announcement_log log(alert, 3);
  log.load(announced_by(1, 1000));
  log.load(announced_by(2, 2000));
  const std::vector<pending_notice> due = log.leftovers({});
  REQUIRE(due.size() == 2);
  CHECK(due[0].earlier_since == 1000);
  CHECK(due[1].earlier_since == 2000);
  log.close(log.open_keys(due[0], 1000));
  log.load(announced_by(1, 1000));  // An older copy of the journal does not reopen the alert.
  REQUIRE(log.leftovers({}).size() == 1);
  CHECK(log.leftovers({}).front().earlier_since == 2000);
}

TEST_CASE("A2: a resolution does not cover an announcement that its sender had not seen",
          "[standing]") {
  const single_alert alert;
  announcement_log log(alert, 3);
  log.load(announced_by(1, 1000));
  log.close(log.open_keys(log.leftovers({}).at(0), 1000));
  log.load(announced_by(2, 1000));
  CHECK(log.leftovers({}).size() == 1);
}

TEST_CASE("A2: an earlier alert stays open while resolving it would end the current one",
          "[standing]") {
  single_alert alert;
  alert.fire(2000);
  announcement_log log(alert, 2);
  log.announce(firing);
  log.load(announced_by(1, 1000));
  CHECK(log.leftovers({}).empty());
  alert.current.reset();
  CHECK(log.leftovers({}).size() == 2);
}

TEST_CASE("A4: a resolution from an older version is not repeated, but a muted one is sent",
          "[standing]") {
  single_alert alert;
  alert.fire(1000);
  alert_record& record = alert.current.value();
  record.turn = record.told[target_key("http://hook/")] = 2;
  record.ended_muted = GENERATE(false, true);
  announcement_log log(alert, 2);
  log.load(announced_by(1, 1000));
  log.close_resolved_by_older_version();
  CHECK(log.leftovers({}).size() == (record.ended_muted ? 1 : 0));
}

TEST_CASE("A2: a resolution that cannot be delivered for a day is forgotten", "[standing]") {
  const single_alert alert;
  announcement_log log(alert, 2);
  log.load(announced_by(1, 1000));
  log.forget_old(5000);
  log.forget_old(5000 + undelivered_resolution_kept_ms);
  CHECK(log.everything().size() == 1);
  log.forget_old(5001 + undelivered_resolution_kept_ms);
  CHECK(log.everything().empty());
}

TEST_CASE("alert state: announcements and progress survive saving, and merge in any order",
          "[standing]") {
  alert_state first;
  first.announced = announced_by(1, 1000);
  first.progress = {.started_ms = 500, .complete_ms = 9000};
  first.missed = {.found_ms = 8000, .from_ms = 2000, .to_ms = 7000};
  alert_state second;
  second.announced = announced_by(2, 2000);
  second.progress = {.started_ms = 700, .complete_ms = 4000};
  for (std::uint64_t i = 0; i < 100; ++i) {
    (i % 3 == 0 ? first : second).progress.add_match(ulid::make(1000 + i, 1, 1));
  }
  CHECK(alert_state::decode(first.encode()).value() == first);
  alert_state forward = first;
  forward.merge(second);
  alert_state backward = second;
  backward.merge(first);
  CHECK(forward == backward);
  CHECK(forward.progress.matches.size() < 100);
  const auto unlisted = static_cast<std::size_t>(forward.progress.listed_after_ms + 1 - 1000);
  CHECK(forward.progress.matches.size() + unlisted == 100);
}

TEST_CASE("A1: a job that started without the saved state does not hide the time before its start",
          "[standing]") {
  const saved_progress before_outage{.started_ms = 500, .complete_ms = 4000};
  const saved_progress without_state{.started_ms = 9000, .complete_ms = 9500};
  for (const bool is_reversed : {false, true}) {
    saved_progress merged = is_reversed ? without_state : before_outage;
    merged.merge(is_reversed ? before_outage : without_state);
    CHECK(merged == before_outage);
    merged.merge({.started_ms = 500, .complete_ms = 9200});
    merged.merge(without_state);
    CHECK(merged.complete_ms == 9500);
  }
}

}  // namespace oklog::standing
