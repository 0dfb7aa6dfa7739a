// Tests the periods of working hours, and their effect on counting and calculating rules.
#include "features/standing/working_hours.h"

#include <catch2/catch.hpp>

#include "features/standing/alert_evaluator.h"
#include "features/standing/replaced_alerts.h"
#include "oklog/api/saved_question.h"
#include "oklog/base/json.h"
#include "oklog/base/prng.h"

namespace oklog::standing::hours_test {
namespace {

// Converts a UTC time in 2027, such as "01-04T08:00". That day is a Monday.
std::int64_t instant(const std::string& text) {
  return unix_ms(parse_rfc3339("2027-" + text + ":00Z").value());
}

time_zone berlin() {
  return time_zone::of_rule("CET-1CEST,M3.5.0,M10.5.0/3").value();
}

// Evaluates a rule once a minute, starting on Friday at 19:00. No lines arrive unless they are
// added.
struct hours_rig {
  explicit hours_rig(const std::string& members)
      : rule(parse_alert(R"({"during":["Mon-Fri 8-20"],"delay":"0s","notify":["http://h/"],)" +
                         members + "}")
                 .value()),
        evaluator(rule, now) {
    evaluator.set_hours(working_hours(rule.periods));
  }
  void restart_at(const std::string& time) {
    const alert_state saved = alert_state::decode(evaluator.everything().encode()).value();
    now = instant(time);
    evaluator = alert_evaluator(rule, now);
    evaluator.set_hours(working_hours(rule.periods));
    evaluator.load_state(saved);
  }
  void add_line(std::string_view value = "") {
    evaluator.add({ulid::lowest(static_cast<std::uint64_t>(now)), value, "line"}, now);
  }
  // Returns the notifications up to the given time.
  std::string run_until(const std::string& time) {
    std::string sent;
    for (const std::int64_t end = instant(time); now < end;) {
      now += 60'000;
      calc_verdict verdict;
      verdict.breaches.push_back({"", "2", 600});
      if (rule.of_calc()) evaluator.take_verdict(verdict, now, now);
      if (!rule.of_calc()) evaluator.pass_time(now, now, {});
      std::map<std::string, std::uint64_t> counts;
      for (const std::string& value : evaluator.suspected_silent()) counts[value] = 0;
      evaluator.confirm(counts, now);
      for (const pending_notice& notice : evaluator.pending_notices()) {
        sent += format_rfc3339(from_unix_ms(now)).substr(11, 5) + " ";
        sent += notice.fires ? "firing" : evaluator.record(notice.about).reason;
        sent += ';';
        evaluator.mark_notified(notice);
      }
    }
    return sent;
  }

  std::int64_t now = instant("01-01T19:00");
  alert_rule rule;
  alert_evaluator evaluator;
};

}  // namespace

TEST_CASE("working hours: common spellings are accepted, and unclear periods are rejected") {
  const std::map<std::string, std::string> spellings{
      {"mon-fri 8:00-20:00", "Mon-Fri 08:00-20:00"},
      {" Monday – Friday, 08:00–20:00 ", "Mon-Fri 08:00-20:00"},
      {"weekdays 9am to 5:30PM", "Mon-Fri 09:00-17:30"},
      {"Sat, Sun", "Sat,Sun 00:00-24:00"},
      {"Fri-Mon 18-0", "Mon,Fri-Sun 18:00-24:00"},
      {"tues thurs 12am-12pm", "Tue,Thu 00:00-12:00"},
      {"22-6", "22:00-06:00"},
      {"9-5pm", "09:00-17:00"},
      {"10pm-6", "22:00-06:00"},
      {"9am-11", "09:00-11:00"},
      {"2pm-06:00", "14:00-06:00"},
      {"daily 09:00-05:00", "09:00-05:00"}};
  for (const auto& [typed, canonical] : spellings) {
    CAPTURE(typed);
    CHECK(format_weekly_period(parse_weekly_period(typed).value()) == canonical);
  }
  for (const char* typed : {"", "Mon-", "T 8-9", "Mon 8", "8-8", "9-5", "1-5pm", "8:60-10",
                            "8-24:01", "24-6", "8-13pm", "8-12,13-17", "8-20 CET"}) {
    CAPTURE(typed);
    CHECK_FALSE(parse_weekly_period(typed));
  }
}

TEST_CASE("working hours: a period with two readings is refused, unless the rule already has it") {
  const auto [typed, meant, saved] = GENERATE(
      table<std::string, std::string, std::string>({{"2pm-6", "14:00-18:00", "14:00-06:00"},
                                                    {"10-11pm", "22:00-23:00", "10:00-23:00"},
                                                    {"6pm-12", "18:00-24:00", "18:00-12:00"},
                                                    {"5pm-10:30", "17:00-22:30", "17:00-10:30"},
                                                    {"10-6am", "22:00-06:00", "10:00-06:00"},
                                                    {"12-6am", "00:00-06:00", "12:00-06:00"},
                                                    {"8-12am", "20:00-24:00", "08:00-24:00"},
                                                    {"11-10", "11:00-22:00", "11:00-10:00"},
                                                    {"1-5", "13:00-17:00", "01:00-05:00"}}));
  CAPTURE(typed);
  const auto period = parse_weekly_period(typed);
  REQUIRE_FALSE(period);
  CHECK(period.error().what.ends_with("either " + meant + " or " + saved));
  CHECK(format_weekly_period(parse_saved_period(typed).value()) == saved);
  const auto rule = [](const std::string& hours) { return R"({"during":[")" + hours + "\"]}"; };
  CHECK(check_new_periods(rule(typed), rule(saved)));
  CHECK_FALSE(check_new_periods(rule(typed), rule(meant)));
  CHECK_FALSE(check_new_periods(rule(typed), ""));
}

TEST_CASE("working hours: no period in the canonical form is ambiguous") {
  for (int begin = 0; begin < 24 * 60; begin += 30) {
    for (int end = 30; end <= 24 * 60; end += 30) {
      const weekly_period period{0b1111111, begin, end};
      if (begin != end)
        REQUIRE(parse_weekly_period(format_weekly_period(period)).value() == period);
    }
  }
}

TEST_CASE("working hours: a night is shorter or longer when summer time begins or ends") {
  const working_hours night({parse_weekly_period("Sat 22-6").value()}, berlin());
  CHECK(night.stretch_at(instant("03-28T00:00")).begin == instant("03-27T21:00"));
  CHECK(night.stretch_at(instant("03-28T00:00")).end == instant("03-28T04:00"));
  CHECK(night.stretch_at(instant("10-31T00:00")).begin == instant("10-30T20:00"));
  CHECK(night.stretch_at(instant("10-31T00:00")).end == instant("10-31T05:00"));
  const working_hours skipped({parse_weekly_period("Sun 02:10-02:50").value()}, berlin());
  CHECK(skipped.stretch_at(instant("03-22T00:00")).end == instant("04-04T00:10"));
}

TEST_CASE("working hours: random periods round-trip, and their stretches agree with the calendar") {
  const time_zone zone = berlin();
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    prng random(seed);
    const auto below = [&](std::int64_t n) {
      return static_cast<std::int64_t>(random.below(static_cast<std::uint64_t>(n)));
    };
    std::vector<weekly_period> periods(1 + random.below(3));
    for (weekly_period& period : periods) {
      period.days = 2 * (1 + random.below(31));  // Monday stays closed, so every stretch ends.
      period.begin_minute = static_cast<int>(below(1440));
      period.end_minute = static_cast<int>((period.begin_minute + below(1439)) % 1440 + 1);
      REQUIRE(parse_weekly_period(format_weekly_period(period)).value() == period);
    }
    const auto is_open = [&](std::int64_t ms) {
      const std::int64_t local = (ms / 1000 + zone.offset_at(ms / 1000)) / 60;
      const std::chrono::sys_days date{std::chrono::days(local / 1440)};
      const unsigned day = std::chrono::weekday(date).iso_encoding() - 1;
      return std::ranges::any_of(periods, [&](const weekly_period& p) {
        const bool begun = p.days[day] && local % 1440 >= p.begin_minute;
        const bool ended = local % 1440 >= p.end_minute;
        return p.begin_minute < p.end_minute ? begun && !ended
                                             : begun || (p.days[(day + 6) % 7] && !ended);
      });
    };
    const std::int64_t at =
        instant(seed % 2 == 0 ? "03-26T00:00" : "10-29T00:00") + below(300'000'000);
    const hours_stretch found = working_hours(periods, zone).stretch_at(at);
    CHECK(is_open(found.begin - 1) != found.open);
    CHECK(is_open(found.end) != found.open);
    for (const std::int64_t inside :
         {at, found.begin, found.end - 1, found.begin + below(found.end - found.begin)})
      CHECK(is_open(inside) == found.open);
  }
}

TEST_CASE("working hours: settings that could have no effect are rejected") {
  CHECK_FALSE(parse_alert(R"({"more_than":0,"zone":"UTC"})"));
  CHECK_FALSE(parse_alert(R"({"more_than":0,"during":["8-20"],"zone":"local"})"));
  CHECK_FALSE(parse_alert(R"({"fewer_than":1,"over":"12h","during":["8-20"]})"));
  CHECK_FALSE(parse_alert(R"({"fewer_than":1,"for":"12h","during":["8-20"]})"));
  CHECK(parse_alert(R"({"fewer_than":1,"over":"25h","during":["Sun","Mon 0-2"]})"));
  CHECK(parse_alert(R"({"fewer_than":1,"over":"700h","during":["daily"]})"));
}

TEST_CASE("K30: only rules with the new settings have a query that older versions reject") {
  const std::string plain = R"({"question":"q=x&", "more_than":0})";
  CHECK(normalized_alert(plain, parse_alert(plain).value()) == plain);
  const std::string typed = R"({"question":"q=x&","more_than":0,"during":["8-20"]})";
  const std::string stored = normalized_alert(typed, parse_alert(typed).value());
  json document = parse_json(stored);
  CHECK(document["question"] == "q=x&&window=upgraded-nodes-only-2");
  CHECK(api::parse_saved_query(text_in(document, "question")));
  CHECK(watches_the_same(plain, stored));
  document.erase("during");
  const std::string edited = json_text(document);
  CHECK(parse_json(normalized_alert(edited, parse_alert(edited).value())) == parse_json(plain));
}

TEST_CASE("working hours: a lasting condition is resolved for the weekend, without reminders") {
  hours_rig rig(R"("repeat":"2h",)" + GENERATE(as<std::string>(), R"("more_than":0,"over":"100h")",
                                               R"("calc":"rate","above":"1")"));
  if (!rig.rule.of_calc()) rig.add_line();
  CHECK(rig.run_until("01-04T08:30") == "19:01 firing;20:00 hours_ended;08:00 firing;");
  CHECK(rig.evaluator.record("=").since == instant("01-04T08:00"));
}

TEST_CASE("working hours: lines that arrive at night do not fire an alert in the morning") {
  hours_rig rig(R"("more_than":0)");
  rig.restart_at("01-04T03:00");
  rig.add_line();
  CHECK(rig.run_until("01-04T09:00").empty());
}

TEST_CASE("working hours: a host from Friday is missed after the first whole window on Monday") {
  hours_rig rig(R"("fewer_than":1,"over":"2h","by":"host")");
  rig.add_line("web1");
  CHECK(rig.run_until("01-03T12:00").empty());
  rig.restart_at("01-03T12:00");
  CHECK(rig.run_until("01-04T21:00") == "10:00 firing;20:00 hours_ended;");
}

TEST_CASE("working hours: the reason is given even if no node ran the rule when its hours ended") {
  hours_rig rig(R"("fewer_than":1)");
  CHECK(rig.run_until("01-01T19:30") == "19:01 firing;");
  rig.restart_at("01-04T08:01");
  CHECK(rig.run_until("01-04T08:30") == "08:02 hours_ended;08:05 firing;");
}

}  // namespace oklog::standing::hours_test
