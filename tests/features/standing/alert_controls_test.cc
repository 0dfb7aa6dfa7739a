// Tests mutes, reminders and timed pauses, and the incidents of removed rules.
#include "features/standing/alert_controls.h"

#include <catch2/catch.hpp>

#include "features/standing/alert_evaluator.h"
#include "features/standing/new_pattern_evaluator.h"
#include "features/standing/replaced_alerts.h"

namespace oklog::standing::controls_test {
namespace {

using notices = std::vector<std::string>;
constexpr std::int64_t midday = 1'800'014'400'000;  // 2027-01-15T12:00:00Z
constexpr std::int64_t minute = 60'000;

std::string rule_with(const std::string& members) {
  return R"({"question":"q=x","over":"5m","more_than":0)" + members + "}";
}

std::string saved_as(const std::string& members, const std::string& before = "") {
  const auto text = complete_controls(rule_with(members), before, "ana", from_unix_ms(midday));
  return text ? *text : text.error().what;
}

notices deliver(alert_source& source) {
  notices all;
  for (const pending_notice& n : source.pending_notices()) {
    all.push_back((n.reminder ? "reminder" : n.fires ? "firing" : "resolved") + n.about);
    source.mark_notified(n);
  }
  return all;
}

// Evaluates a rule that groups by host, and keeps its state across restarts as a journal would.
struct watched_rule {
  explicit watched_rule(const std::string& members) { restart(members); }

  void restart(const std::string& members) {
    if (source) saved.merge(alert_state::decode(source->take_changes().encode()).value());
    const std::string text = saved_as(R"(,"by":"host","notify":["pagerduty:"])" + members);
    source.emplace(parse_alert(text).value(), now);
    source->load_state(saved);
  }
  // Advances time by `minutes`, adding one line from each host in every minute.
  notices run(int minutes, const std::vector<std::string>& hosts = {}) {
    notices all;
    for (int i = 0; i < minutes; ++i) {
      now += minute;
      for (const std::string& host : hosts) {
        source->add({ulid::make(static_cast<std::uint64_t>(now), 1, 1), host, "x"}, now);
      }
      source->pass_time(now, now, {});
      for (std::string& one : deliver(*source)) all.push_back(std::move(one));
      saved.merge(source->take_changes());
    }
    return all;
  }

  std::int64_t now = midday;
  alert_state saved;
  std::optional<alert_evaluator> source;
};

}  // namespace

TEST_CASE(
    "alert controls: saving a rule without the `repeat` and `mutes` settings keeps their current "
    "values",
    "[standing]") {
  const std::string muted = saved_as(R"(,"repeat":"4h","mutes":[{"until":"2h","who":"forged"}])");
  CHECK(muted ==
        rule_with(R"(,"repeat":"4h","mutes":[{"until":"2027-01-15T14:00:00Z","who":"ana"}])"));
  CHECK(complete_controls(rule_with(""), muted, "bob", from_unix_ms(midday)).value() == muted);
  CHECK(saved_as(R"(,"repeat":null,"mutes":[])", muted) == rule_with(""));
  CHECK(
      complete_controls(rule_with(""), muted, "bob", from_unix_ms(midday + 120 * minute)).value() ==
      rule_with(R"(,"repeat":"4h")"));
  CHECK(to_json(parse_alert(muted).value())
            .ends_with(R"("repeat":"4h","paused":false,)"
                       R"("mutes":[{"until":"2027-01-15T14:00:00Z","who":"ana"}]})"));
  CHECK(needs_controls(muted));
  CHECK_FALSE(needs_controls(rule_with("")));
}

TEST_CASE(
    "alert controls: a mute for one field value is removed if the rule is changed to group by "
    "another field",
    "[standing]") {
  const std::string muted = saved_as(R"(,"by":"host","mutes":[{"only":"a","until":"1h"}])");
  CHECK(saved_as(R"(,"by":"host")", muted) == muted);
  CHECK(saved_as(R"(,"by":"user")", muted) == rule_with(R"(,"by":"user")"));
}

TEST_CASE("alert controls: invalid settings are rejected", "[standing]") {
  for (const char* members :
       {R"(,"mutes":[7])", R"(,"mutes":[{"until":"-1h"}])", R"(,"mutes":[{"until":"91d"}])",
        R"(,"mutes":"1h")", R"(,"mutes":[{"until":"1h","only":"a"}])", R"(,"repeat":"0s")",
        R"(,"by":"a","mutes":[{"until":"1h","only":7}])", R"(,"paused":true,"paused_until":7)",
        R"(,"paused":true,"paused_until":"soon")"}) {
    INFO(members);
    CHECK_FALSE(parse_alert(saved_as(members)));
  }
  CHECK_FALSE(parse_alert(R"({"question":"","new":"7d","repeat":"1h"})"));
}

TEST_CASE(
    "alert controls: a rule that is paused for a fixed time resumes on schedule, and resuming it "
    "manually clears the end time",
    "[standing]") {
  const std::string paused = saved_as(R"(,"paused":true,"paused_until":"1m")");
  CHECK_FALSE(resumed_if_due(paused, from_unix_ms(midday + minute - 1)));
  CHECK(resumed_if_due(paused, from_unix_ms(midday + minute)) == rule_with(R"(,"paused":false)"));
  CHECK(saved_as(R"(,"paused":false,"paused_until":"1m")") == rule_with(R"(,"paused":false)"));
}

TEST_CASE(
    "alert controls: while a rule is muted, new alerts are suppressed but earlier alerts can still "
    "be resolved",
    "[standing]") {
  watched_rule rule("");
  CHECK(rule.run(1, {"old"}) == notices{"firing=old"});
  const std::string mute = R"(,"mutes":[{"until":"30m"}])";
  rule.restart(mute);
  CHECK(rule.run(2, {"brief", "lasting"}).empty());
  CHECK(rule.run(26, {"lasting"}) == notices{"resolved=old"});
  CHECK(rule.run(1, {"lasting"}) == notices{"firing=lasting"});
  rule.restart("");
  CHECK(rule.run(20) == notices{"resolved=lasting"});
}

TEST_CASE(
    "alert controls: a muted alert is not sent after a restart if the alert and the mute both "
    "ended during the downtime",
    "[standing]") {
  const std::string mute = R"(,"mutes":[{"until":"30m"}])";
  watched_rule rule(mute);
  CHECK(rule.run(1, {"a"}).empty());
  rule.now += 60 * minute;
  rule.restart(mute);
  CHECK(deliver(*rule.source).empty());
  CHECK(rule.run(1).empty());
}

TEST_CASE(
    "alert controls: muting the alert for one field value does not mute the alerts for other "
    "values",
    "[standing]") {
  watched_rule rule(R"(,"repeat":"10m","mutes":[{"only":"a","until":"1h"}])");
  CHECK(rule.run(11, {"a", "b"}) == notices{"firing=b", "reminder=b"});
  alert_rule listed = rule.source->rule();
  CHECK_FALSE(listed.is_muted(key_unjudged, midday));
  listed.list = "some";
  CHECK(listed.is_muted("=" + encode_listed("a", "b"), midday));
  CHECK(listed.is_muted("=" + encode_listed("b", "a"), midday));
  CHECK_FALSE(listed.is_muted("=" + encode_listed("b", ""), midday));
}

TEST_CASE("alert controls: reminders keep their interval across restarts", "[standing]") {
  const std::string repeat = R"(,"repeat":"10m")";
  watched_rule rule(repeat);
  std::vector<int> minutes;
  for (int i = 0; i < 35; ++i) {
    if (!rule.run(1, {"a"}).empty()) minutes.push_back(i);
    rule.restart(repeat);
    CHECK(deliver(*rule.source).empty());
  }
  CHECK(minutes == std::vector{0, 10, 20, 30});
  rule.restart(repeat + R"(,"mutes":[{"until":"60m"}])");
  CHECK(rule.run(24, {"a"}).empty());
  CHECK(rule.run(2, {"a"}) == notices{"reminder=a"});
  rule.now += 60 * minute;  // No reminder is sent for an alert that has ended meanwhile.
  rule.restart(repeat);
  CHECK(deliver(*rule.source).empty());
  CHECK(rule.run(30) == notices{"resolved=a"});
}

TEST_CASE("alert controls: a reminder is timed from the notification, not from the last evaluation",
          "[standing]") {
  watched_rule rule(R"(,"repeat":"1m")");
  alert_evaluator& source = *rule.source;
  const std::int64_t sent = rule.now + 900;
  source.add({ulid::make(static_cast<std::uint64_t>(sent), 1, 1), "a", "x"}, sent);
  source.count_again("=a", sent);
  REQUIRE(deliver(source) == notices{"firing=a"});
  source.review_notices(sent + minute - 1);
  CHECK(deliver(source).empty());
  source.review_notices(sent + minute);
  CHECK(deliver(source) == notices{"reminder=a"});
}

TEST_CASE("alert controls: when a mute ends, only the new patterns from the last hour are sent",
          "[standing]") {
  alert_rule rule = parse_alert(R"({"question":"","new":"7d","notify":["http://h/"]})").value();
  rule.mutes.push_back({"", from_unix_ms(midday + 120 * minute), "ana"});
  new_pattern_evaluator first(rule, midday);
  first.note_first_line(midday - 3000 * minute);
  (void)first.start_reading(midday);
  alert_state saved;
  for (int i = 1; i < 120; ++i) {
    const std::int64_t now = midday + i * minute;
    if (i == 1) first.add("disk is full", now, now);
    if (i == 100) first.add("the fan has stopped turning", now, now);
    first.pass_time(now);
    REQUIRE(first.pending_notices().empty());
    saved.merge(first.take_changes());
  }
  new_pattern_evaluator next(rule, midday + 120 * minute);
  next.load_state(saved);
  CHECK(deliver(next) == notices{"firing=" + std::to_string(midday + 100 * minute)});
}

TEST_CASE("alert controls: a receiver that is removed and added again gets a new incident",
          "[standing]") {
  watched_rule rule("");
  CHECK(rule.run(1, {"a"}) == notices{"firing=a"});
  rule.restart("");
  const auto close = [&rule] {
    replaced_alerts old({rule.source->rule(), ulid(), rule.now, true});
    old.load_state(rule.saved);
    notices sent = deliver(old);
    rule.saved.merge(old.take_changes());
    return sent;
  };
  CHECK(close() == notices{"resolved=a"});
  CHECK(close().empty());
  CHECK(rule.saved.alerts.at("=a").fires());  // Other receivers still see the same alert.
  rule.restart("");
  CHECK(rule.run(3, {"a"}) == notices{"firing=a"});
  CHECK(rule.run(20) == notices{"resolved=a"});
}

TEST_CASE(
    "alert controls: receivers whose incidents were left open by an edit are found in the rule's "
    "history",
    "[standing]") {
  document::document_set all;
  const document::title of{"alert", "pay"};
  std::uint64_t clock = 0;
  const auto after = [&](const std::string& members, bool keeps_state = true) {
    document::edition next;
    if (const document::edition* const now = all.find(of)) next.before = now->at;
    next.text = rule_with(members);
    next.deleted = members.empty();
    next.written_ms = ++clock;
    REQUIRE(all.write(of, next, ulid{1, clock}, keeps_state));
    notices found;
    for (const replaced_rule& old : replaced_rules_in(all.history(of), 0)) {
      for (const std::string& to : old.rule.notify) found.push_back(to);
    }
    return found;
  };
  const std::string both = R"(,"notify":["http://h/","pagerduty:"])";
  CHECK(after(both).empty());
  CHECK(after(both + R"(,"paused":true)").empty());
  const notices once{"http://h/", "pagerduty:"};
  const notices twice{"http://h/", "pagerduty:", "http://h/", "pagerduty:"};
  CHECK(after(R"(,"notify":[])") == once);
  CHECK(after(both).empty());
  CHECK(after(both + R"(,"paused":true)", false) == once);
  CHECK(after(both) == once);
  CHECK(after("") == twice);
  CHECK(after(both) == twice);
  alert_rule templated;
  templated.body_template = "{{ action }}";
  CHECK(keeps_incidents(templated, "https://h/"));
  CHECK_FALSE(keeps_incidents(templated, "alertmanager://h"));
}

}  // namespace oklog::standing::controls_test
