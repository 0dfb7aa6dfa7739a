// Tests when alerts fire and resolve, both with fixed examples and with evaluators that are
// restarted at random moments.
#include "features/standing/alert_evaluator.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "oklog/base/prng.h"

using namespace oklog;
using namespace oklog::standing;

namespace {

constexpr std::int64_t day = 86'400'000;
constexpr std::int64_t start = 20'000 * day;

alert_rule rule_of(const std::string& parts) {
  const auto rule = parse_alert(
      R"({"question":"q=x","notify":["http://a/","http://b/"],"over":"10s","delay":"2s",)" + parts +
      "}");
  INFO(rule);
  REQUIRE(rule);
  return *rule;
}

struct line {
  std::int64_t at = 0;  // The line's timestamp.
  std::int64_t arrives = 0;
  std::string value;
  std::uint64_t number = 0;

  ulid id() const { return ulid::make(static_cast<std::uint64_t>(at), 9, number + 1); }
};

// Simulates a cluster that stores all lines, runs one evaluator at a time, and records the
// notifications that were sent.
class told_people {
 public:
  explicit told_people(alert_rule rule) : rule_(std::move(rule)) { restart(); }

  void come(const line& l) {
    all_.push_back(l);
    feed(l);
    tell();
  }
  void come(std::int64_t at, const std::string& value = "") {
    come({start + at, now_, value, all_.size()});
  }
  void pass_to(std::int64_t at) {
    for (; now_ < start + at; now_ += 500) tick();
    tick();
  }
  void tick() {
    const std::int64_t delay =
        std::chrono::milliseconds(
            std::chrono::duration_cast<std::chrono::milliseconds>(rule_.delay))
            .count();
    if (missing_.empty()) complete_ = now_ - delay;
    judge_->pass_time(now_, complete_, missing_);
    if (!judge_->suspected_silent().empty() && missing_.empty()) {
      const std::int64_t at = judge_->silent_at();
      std::map<std::string, std::uint64_t> counts;
      for (const std::string& value : judge_->suspected_silent()) counts[value] = 0;
      for (const line& l : all_) {
        if (l.at <= at && l.at > at - 10'000) ++counts[l.value];
      }
      lost_ = lost_ || !judge_->confirm(counts, now_);
    }
    tell();
    note();
  }
  // Replaces the evaluator, as if another node had taken over from the journal.
  void restart(prng* order = nullptr, std::int64_t step = 0) {
    judge_ = std::make_unique<alert_evaluator>(rule_, now_);
    if (order != nullptr) order->shuffle(journal_);
    for (const std::string& piece : journal_) {
      const auto m = alert_state::decode(piece);
      REQUIRE(m);
      judge_->load_state(*m);
    }
    if (step != 0) judge_->follow_clock_step(std::chrono::milliseconds(step));
    std::vector<line> past = all_;
    if (order != nullptr) order->shuffle(past);
    for (const line& l : past) {
      if (l.at > judge_->wants_from(now_)) feed(l, true);
    }
  }
  void set_clock(std::int64_t step) {
    now_ += step;
    restart(nullptr, step);
  }
  void miss(std::vector<std::string> who) { missing_ = std::move(who); }

  // "a+ =web1" means that receiver a was notified that the alert for web1 is firing.
  std::vector<std::string> news;
  int too_late = 0;  // The number of lines that the evaluator reported as too late.
  std::int64_t now_ = start;
  alert_evaluator& judge() { return *judge_; }
  bool lost() const { return lost_; }

 private:
  void feed(const line& l, bool stored = false) {
    if (judge_->add({l.id(), l.value, "line " + l.value, stored}, now_)) ++too_late;
  }
  void tell() {
    for (;;) {
      const std::vector<pending_notice> pending_notices = judge_->pending_notices();
      if (pending_notices.empty()) return;
      for (const pending_notice& n : pending_notices) {
        const alert_record& r = judge_->record(n.about);
        news.push_back((n.target == 0 ? "a" : "b") + std::string(n.fires ? "+ " : "- ") + n.about +
                       " " + std::to_string(r.since - start));
        judge_->mark_notified(n);
      }
      note();
    }
  }
  void note() {
    const alert_state m = judge_->take_changes();
    if (!(m == alert_state())) journal_.push_back(m.encode());
  }

  alert_rule rule_;
  std::unique_ptr<alert_evaluator> judge_;
  std::vector<line> all_;
  std::vector<std::string> journal_;
  std::vector<std::string> missing_;
  std::int64_t complete_ = start;
  bool lost_ = false;
};

using news_list = std::vector<std::string>;

}  // namespace

TEST_CASE("alert: a more_than rule fires on the line that exceeds the threshold", "[standing]") {
  told_people p(rule_of(R"("more_than":2)"));
  p.pass_to(1000);
  p.come(1000);
  p.come(2000);
  CHECK(p.news.empty());
  p.come(3000);
  CHECK(p.news == news_list{"a+ = 3000", "b+ = 3000"});
  CHECK(p.judge().record("=").lines == std::vector<std::string>(3, "line "));
  CHECK(p.judge().record("=").count == 3);
  p.come(4000);
  p.pass_to(5000);
  CHECK(p.news.size() == 2);
  // The lines at 2, 3 and 4 s share a window until 12 s. The alert resolves one window plus the
  // delay after that.
  p.pass_to(23'500);
  CHECK(p.news.size() == 2);
  p.pass_to(24'000);
  CHECK(p.news == news_list{"a+ = 3000", "b+ = 3000", "a- = 3000", "b- = 3000"});
}

TEST_CASE("alert: matches that are further apart than the window do not add up", "[standing]") {
  told_people p(rule_of(R"("more_than":1)"));
  for (std::int64_t at = 0; at < 100'000; at += 10'000) {
    p.pass_to(at);
    p.come(at);
  }
  CHECK(p.news.empty());
}

TEST_CASE(
    "alert: a line does not fire an alert if it arrives after its time window and the allowed "
    "delay have passed",
    "[standing]") {
  told_people p(rule_of(R"("more_than":1)"));
  p.pass_to(60'000);
  p.come(48'000);
  p.come(47'500);
  CHECK(p.news.empty());
  CHECK(p.too_late == 2);
  p.come(48'500);  // This and the first line share a window until 58 s, which is 2 s ago.
  CHECK(p.news.empty());
  p.come(49'000);  // Two lines now share a window until 58.5 s.
  CHECK(p.news.size() == 2);
}

TEST_CASE("alert: a line whose timestamp was rounded down to this minute fires a short alert",
          "[standing]") {
  const std::int64_t arrival = GENERATE(62'000, 71'500, 72'000, 100'000, 119'500);
  told_people p(rule_of(R"("more_than":0)"));
  p.pass_to(arrival);
  p.come(0);  // The start of the previous minute is too long ago.
  CHECK(p.news.empty());
  p.come(60'000);
  CHECK(p.news.size() == 2);
}

TEST_CASE("K48: lines that are read again do not increase an alert's count", "[standing]") {
  alert_evaluator judge(rule_of(R"("more_than":0)"), start);
  for (const bool stored : {false, true}) {
    for (std::uint64_t i = 0; i < 1000; ++i) {
      judge.add({line{start, start, "", i}.id(), "", "x", stored}, start);
    }
    CHECK(judge.count("", start) == 1000);
  }
}

TEST_CASE("alert: a mute that was saved as FIELD=VALUE mutes that value", "[standing]") {
  alert_rule rule = rule_of(R"("more_than":0,"by":"app")");
  rule.mutes.push_back({"app=noisy", from_unix_ms(start + 1), ""});
  CHECK(rule.is_muted("=noisy", start));
  CHECK_FALSE(rule.is_muted("=shop", start));
}

TEST_CASE("alert: two lines with the same ID count as one match", "[standing]") {
  told_people p(rule_of(R"("more_than":1)"));
  const line l{start + 100, start + 100, "", 1};
  p.come(l);
  p.come(l);
  CHECK(p.news.empty());
}

TEST_CASE(
    "alert: a rule with a `for` duration fires only after its condition has held for that long",
    "[standing]") {
  told_people p(rule_of(R"("more_than":0,"for":"15s")"));
  p.come(0);
  p.pass_to(30'000);
  CHECK(p.news.empty());  // The condition held for only 10 s.
  p.come(30'000);
  p.pass_to(38'000);
  p.come(38'000);
  p.pass_to(44'500);
  CHECK(p.news.empty());
  p.pass_to(45'000);
  CHECK(p.news == news_list{"a+ = 30000", "b+ = 30000"});
}

TEST_CASE(
    "alert: each of the first 1,000 field values gets its own alert, and all further values share "
    "one alert",
    "[standing]") {
  told_people p(rule_of(R"("more_than":0,"by":"host")"));
  p.come(0, "web1");
  p.come(0, "web2");
  CHECK(p.news == news_list{"a+ =web1 0", "b+ =web1 0", "a+ =web2 0", "b+ =web2 0"});
  for (int i = 0; i < 1100; ++i)
    p.judge().add(
        {line{start, start, "", 5000 + std::uint64_t(i)}.id(), "h" + std::to_string(i), "x"},
        p.now_);
  p.pass_to(1000);
  CHECK(p.news.size() == std::size_t{2002});
  CHECK(p.judge().record(std::string(key_excess)).fires());
  p.news.clear();
  p.pass_to(60'000);
  CHECK(p.news.size() >= std::size_t{2002});
  CHECK(p.judge().firing().empty());
}

TEST_CASE(
    "alert: an absence alert fires after the allowed delay, and resolves once lines have arrived "
    "for a full window",
    "[standing]") {
  told_people p(rule_of(R"("fewer_than":1)"));
  for (std::int64_t at = 0; at <= 20'000; at += 5000) {
    p.pass_to(at);
    p.come(at);
  }
  p.news.clear();  // Ignores the absence before the first line.
  p.pass_to(31'500);
  CHECK(p.news.empty());
  p.pass_to(32'000);
  CHECK(p.news == news_list{"a+ = 30000", "b+ = 30000"});
  p.news.clear();
  for (std::int64_t at = 40'000; at <= 52'500; at += 2500) {
    p.pass_to(at);
    p.come(at);
    if (at < 50'000) CHECK(p.news.empty());
  }
  p.pass_to(52'500);
  CHECK(p.news == news_list{"a- = 30000", "b- = 30000"});
}

TEST_CASE(
    "alert: an absence rule checks both the configured values of a field and the values seen in "
    "the last day",
    "[standing]") {
  told_people p(rule_of(R"("fewer_than":1,"by":"host","expect":["db1"])"));
  p.judge().note_value("old", {start - 2 * day, start - day - 60'000});
  p.judge().note_value("web1", {start - day, start - 3'600'000});
  p.pass_to(1000);
  CHECK(p.news.size() == 4);  // db1 was never seen, and web1 not recently.
  CHECK(p.judge().record("=db1").fires());
  CHECK(p.judge().record("=web1").fires());
  p.news.clear();
  p.come(1000, "new");  // This value has not existed for a full window yet.
  p.pass_to(12'500);
  CHECK(p.news.empty());
  p.pass_to(13'000);
  CHECK(p.news == news_list{"a+ =new 11000", "b+ =new 11000"});
}

TEST_CASE(
    "alert: an unreachable node is reported after two minutes but does not fire an absence alert",
    "[standing]") {
  told_people p(rule_of(R"("fewer_than":1)"));
  p.come(0);
  p.news.clear();
  p.pass_to(5000);
  p.news.clear();
  p.miss({"n3 does not answer"});
  p.pass_to(120'000);
  CHECK(p.news.empty());
  p.restart();
  p.pass_to(126'000);
  CHECK(p.news == news_list{"a+ ? 3000", "b+ ? 3000"});
  CHECK(p.judge().record("?").missing == std::vector<std::string>{"n3 does not answer"});
  p.restart();
  p.pass_to(140'000);
  CHECK(p.news.size() == 2);
  p.miss({});
  p.news.clear();
  p.pass_to(141'000);
  CHECK(std::count(p.news.begin(), p.news.end(), "a- ? 3000") == 1);
  CHECK(p.judge().record("=").fires());
}

TEST_CASE(
    "alert: an absence alert does not fire if a confirming query finds enough lines in the cluster",
    "[standing]") {
  alert_evaluator judge(rule_of(R"("fewer_than":2)"), start);
  judge.pass_time(start + 1000, start, {});
  REQUIRE(judge.suspected_silent() == std::set<std::string>{""});
  CHECK_FALSE(judge.confirm({{"", 2}}, start + 1000));
  CHECK(judge.pending_notices().empty());
  judge.pass_time(start + 2000, start, {});
  CHECK(judge.confirm({{"", 1}}, start + 2000));
  CHECK(judge.pending_notices().size() == 2);
}

TEST_CASE("alert: a condition that was waiting for -for is reported after a freeze of hours (A1)",
          "[standing]") {
  const std::int64_t written = start + 1;
  alert_evaluator evaluator(parse_alert(R"({"more_than":0,"over":"5m","for":"2m"})").value(),
                            start);
  evaluator.add({ulid::make(written, 1, 1), "", "panic"}, written);
  evaluator.pass_time(written + 1000, written, {});
  REQUIRE(evaluator.take_unfired().empty());
  evaluator.pass_time(written + std::int64_t{13} * 3'600'000, written, {});
  CHECK(evaluator.firing().empty());
  const time_range_set unfired = evaluator.take_unfired();
  REQUIRE(unfired.all().size() == 1);
  CHECK(unfired.last().begin == written);
}

TEST_CASE("alert: a new incident is reported if the last one may have been resolved meanwhile (A1)",
          "[standing]") {
  const std::int64_t second_line = GENERATE(15'000, 30'000);
  told_people people(rule_of(R"("more_than":0)"));
  people.come(0);
  people.pass_to(1000);
  people.now_ = start + second_line + 1000;
  people.restart();
  people.come(second_line);
  people.tick();
  CHECK(people.judge().take_unfired().empty() == (second_line == 15'000));
}

TEST_CASE(
    "alert: an absence alert that another node sent during the confirming query is not sent again "
    "(A4)",
    "[standing]") {
  alert_evaluator other(rule_of(R"("fewer_than":2)"), start);
  other.pass_time(start + 1000, start, {});
  REQUIRE(other.confirm({{"", 0}}, start + 1000));
  for (const pending_notice& news : other.pending_notices()) other.mark_notified(news);

  alert_evaluator judge(rule_of(R"("fewer_than":2)"), start);
  judge.pass_time(start + 1000, start, {});
  judge.load_state(other.everything());
  CHECK(judge.confirm({{"", 0}}, start + 2000));
  CHECK(judge.record("=").fires());
  CHECK(judge.pending_notices().empty());
}

TEST_CASE(
    "alert: an unreachable receiver later gets both notifications in order, but a new receiver "
    "gets only firing alerts",
    "[standing]") {
  alert_evaluator judge(rule_of(R"("more_than":0)"), start);
  judge.add({line{start, start, "", 1}.id(), "", "x"}, start);
  const auto fired = judge.pending_notices();
  REQUIRE(fired.size() == 2);
  judge.mark_notified(fired[0]);
  judge.pass_time(start + 60'000, start + 58'000, {});
  const auto over = judge.pending_notices();
  REQUIRE(over.size() == 2);
  CHECK_FALSE(over[0].fires);
  CHECK(over[1].fires);
  judge.mark_notified(over[1]);
  CHECK_FALSE(judge.pending_notices()[1].fires);

  alert_rule more = judge.rule();
  more.notify.emplace_back("http://c/");
  alert_evaluator next(more, start + 61'000);
  next.load_state(judge.everything());
  const auto left = next.pending_notices();
  CHECK(left.size() == 2);
  CHECK(std::none_of(left.begin(), left.end(), [](const auto& n) { return n.target == 2; }));
}

TEST_CASE("alert: restarting the evaluator at any moment does not change the notifications",
          "[standing]") {
  prng random(3);
  const std::vector<std::string> rules = {
      R"("more_than":0)",
      R"("more_than":3,"by":"host")",
      R"("more_than":2,"by":"host","for":"12s")",
      R"("fewer_than":1,"by":"host","expect":["h1"])",
      R"("fewer_than":3,"for":"4s")",
  };
  std::size_t told = 0;
  for (int round = 0; round < 200; ++round) {
    const alert_rule rule = rule_of(rules[static_cast<std::size_t>(round) % rules.size()]);
    std::vector<line> lines;
    const std::uint64_t most = 1 + random.below(60);
    for (std::uint64_t i = 0; i < most; ++i) {
      const auto at = start + static_cast<std::int64_t>(random.below(120'000));
      lines.push_back({at, at + static_cast<std::int64_t>(random.below(1900)),
                       rule.by.empty() ? "" : "h" + std::to_string(random.below(3)), i});
    }
    std::sort(lines.begin(), lines.end(),
              [](const line& a, const line& b) { return a.arrives < b.arrives; });
    told_people alone(rule);
    told_people replaced(rule);
    auto next = lines.begin();
    for (std::int64_t at = start; at < start + 200'000; at += 500) {
      for (; next != lines.end() && next->arrives <= at; ++next) {
        alone.come(*next);
        replaced.come(*next);
        if (random.below(20) == 0) replaced.restart(&random);
      }
      alone.now_ = replaced.now_ = at;
      alone.tick();
      replaced.tick();
      if (random.below(40) == 0) replaced.restart(&random);
    }
    INFO("round " << round);
    std::sort(alone.news.begin(), alone.news.end());
    std::sort(replaced.news.begin(), replaced.news.end());
    REQUIRE(alone.news == replaced.news);
    REQUIRE_FALSE(replaced.lost());
    told += alone.news.size();
  }
  CHECK(told > 1000);
}

TEST_CASE("alert memory: merging the journal entries in any order produces the same alert state",
          "[standing]") {
  prng random(4);
  for (int round = 0; round < 100; ++round) {
    std::vector<alert_state> pieces(4);
    for (alert_state& m : pieces) {
      for (const char* about : {"=a", "=b", "?"}) {
        alert_record r;
        r.turn = random.below(3);
        r.fired = r.turn | 1U;
        r.since = static_cast<std::int64_t>(random.below(5));
        r.count = random.below(3);
        r.lines = {std::to_string(random.below(3))};
        r.told["t"] = random.below(3);
        r.held.add({static_cast<std::int64_t>(random.below(9)), 9});
        m.alerts[about] = r;
      }
      m.seen["v"] = {static_cast<std::int64_t>(random.below(5)), 5};
    }
    alert_state a;
    alert_state b;
    for (const alert_state& m : pieces) a.merge(m);
    random.shuffle(pieces);
    for (const alert_state& m : pieces) {
      b.merge(m);
      b.merge(m);
    }
    REQUIRE(a == b);
    const auto read = alert_state::decode(a.encode());
    REQUIRE(read);
    REQUIRE(*read == a);
  }
  CHECK_FALSE(alert_state::decode("[1]"));
  CHECK_FALSE(alert_state::decode(R"({"alerts":{"=":{"turn":"x"}}})"));
}

TEST_CASE("alert: a notification has the current line count and the most recent lines",
          "[standing]") {
  alert_evaluator judge(rule_of(R"("more_than":0)"), start);
  for (std::uint64_t i = 1; i <= 20; ++i) {
    const line l{start + 100, start + 100, "", i};
    judge.add({l.id(), "", "line " + std::to_string(i)}, start + 200);
  }
  CHECK(judge.record("=").count == 1);
  (void)judge.take_changes();
  judge.count_again("=", start + 300);
  CHECK(judge.record("=").count == 20);
  CHECK(judge.record("=").lines == std::vector<std::string>{"line 18", "line 19", "line 20"});
  CHECK(judge.take_changes().alerts.contains("="));  // The new count is saved for other nodes.
  judge.count_again("=", start + 60'000);            // The count of a firing alert never decreases.
  CHECK(judge.record("=").count == 20);
}

TEST_CASE(
    "alert: each save of the alert state records the notifications that were sent since the "
    "previous save",
    "[standing]") {
  const alert_rule rule = rule_of(R"("more_than":0)");
  alert_evaluator first(rule, start);
  first.add({line{start + 100, start + 100, "", 1}.id(), "", "a line"}, start + 200);
  alert_evaluator next(rule, start + 300);
  next.load_state(first.take_changes());
  REQUIRE(next.pending_notices().size() == 2);
  for (const pending_notice& notice : first.pending_notices()) first.mark_notified(notice);
  next.load_state(first.take_changes());
  CHECK(next.pending_notices().empty());
}

TEST_CASE("alert: the saved alert state is byte for byte the same as in released versions",
          "[standing]") {
  const std::string bytes =
      R"({"alerts":{"=web1":{"count":4,"fired":7,"held":[[1,2],[5,9]],"lines":["a"],)"
      R"("missing":["n2"],"resolved":0,"since":-3,"told":{"17":7},"turn":7},)"
      R"("?":{"count":0,"fired":0,"resolved":0,"since":0,"turn":0}},"seen":{"web1":[10,20]}})";
  const auto state = alert_state::decode(bytes);
  REQUIRE(state);
  CHECK(state->alerts.at("=web1").held.last() == time_range_ms{5, 9});
  CHECK(state->encode() == bytes);
  CHECK(alert_state().encode() == "{}");
  CHECK_FALSE(alert_state::decode(R"({"seen":{"web1":[10]}})"));
}

TEST_CASE("alert: after the clock is set back, an alert resolves and new matches fire it again",
          "[standing]") {
  const std::int64_t ahead = GENERATE(120'000, 7'200'000);
  told_people p(rule_of(R"("more_than":0)"));
  p.now_ += ahead;
  p.come(ahead);
  REQUIRE(p.news.size() == 2);
  p.set_clock(-ahead);
  p.pass_to(5000);
  CHECK(p.news.size() == 2);
  p.pass_to(20'000);
  REQUIRE(p.news.size() == 4);
  p.come(20'000);
  CHECK(p.news.back() == "b+ = 20000");
}

TEST_CASE(
    "alert: an alert that fired while the clock was ahead resolves after a restart with the "
    "correct time",
    "[standing]") {
  told_people p(rule_of(R"("more_than":0)"));
  p.now_ += day;
  p.come(day);
  p.now_ -= day;
  p.restart();
  p.pass_to(20'000);
  CHECK(p.judge().firing().empty());
}

TEST_CASE("alert: a line with a timestamp far in the future is counted when it arrives",
          "[standing]") {
  told_people p(rule_of(R"("more_than":0)"));
  p.come(day);
  CHECK(p.news == news_list{"a+ = 0", "b+ = 0"});
  p.pass_to(30'000);
  CHECK(p.judge().firing().empty());
}

TEST_CASE("alert: after a clock jump, an alert that another node resolved does not fire again",
          "[standing]") {
  told_people p(rule_of(R"("more_than":0)"));
  p.now_ += day;
  p.come(day);
  p.set_clock(-day);
  alert_state other;
  alert_record& resolved = other.alerts["="] = p.judge().record("=");
  ++resolved.turn;
  resolved.resolved = start - 1000;
  resolved.held = {};
  p.judge().load_state(other);
  p.pass_to(60'000);
  CHECK(p.news == news_list{"a+ = 86400000", "b+ = 86400000", "a- = 86400000", "b- = 86400000"});
  p.come(60'000);
  CHECK(p.news.back() == "b+ = 60000");
}

TEST_CASE("alert: a clock jump does not fire an absence alert, but a real absence afterwards does",
          "[standing]") {
  const std::int64_t step = GENERATE(-7'200'000, 7'200'000);
  told_people p(rule_of(R"("fewer_than":1)"));
  p.come(-3000);
  p.pass_to(1000);
  p.set_clock(step);
  for (std::int64_t at = step + 5000; at <= step + 30'000; at += 5000) {
    p.pass_to(at);
    p.come(at);
  }
  CHECK(p.news.empty());
  p.pass_to(step + 43'000);
  CHECK(p.judge().firing().size() == 1);
}
