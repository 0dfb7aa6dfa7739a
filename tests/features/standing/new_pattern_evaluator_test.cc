#include "features/standing/new_pattern_evaluator.h"

#include <catch2/catch.hpp>

#include "oklog/base/hash.h"
#include "oklog/base/prng.h"

namespace oklog::standing::shape_test {
namespace {

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t day_ms = 1440 * minute_ms;
using shape_list = std::vector<std::string>;

// Returns a different word of letters for each number.
std::string word_for(std::uint64_t n) {
  std::string word = "w";
  for (; n > 0; n /= 26) word += static_cast<char>('a' + n % 26);
  return word;
}

// Returns a pattern that differs in more than one word from the pattern of any other number.
std::string unrelated_shape(std::uint64_t n) {
  return word_for(n) + " and " + word_for(n);
}

// Simulates a rule that has just been added to a cluster whose oldest line is `age` ms old.
struct shape_rig {
  explicit shape_rig(std::int64_t age = 2 * day_ms) {
    restart();
    evaluator->note_first_line(now - age);
  }
  void save() { journal.push_back(evaluator->take_changes().encode()); }
  // Rebuilds the evaluator from the journal alone, as another node would.
  void restart(const std::string& question = "q=x") {
    const std::string text =
        R"({"new":"7d","notify":["http://h/"],"question":")" + question + "\"}";
    evaluator.emplace(parse_alert(text).value(), now);
    for (const std::string& piece : journal)
      evaluator->load_state(alert_state::decode(piece).value());
    evaluator->start_reading(now);
  }
  void see(const std::string& shape) { evaluator->add(shape, now, now); }
  // Advances time by `ms`, and returns the patterns in the notifications that are then due.
  shape_list after(std::int64_t ms) {
    now += ms;
    evaluator->note_read(now);
    evaluator->pass_time(now);
    shape_list all;
    for (const pending_notice& news : evaluator->pending_notices()) {
      const alert_record& message = evaluator->record(news.about);
      all.insert(all.end(), message.lines.begin(), message.lines.end());
      count = message.count;
      evaluator->mark_notified(news);
    }
    return all;
  }

  std::int64_t now = 20'000 * day_ms;
  std::uint64_t count = 0;  // The count in the last notification.
  std::vector<std::string> journal;
  std::optional<new_pattern_evaluator> evaluator;
};

}  // namespace

TEST_CASE("new shapes: a pattern that the other side of a split left out is reported (A1)") {
  shape_rig near;
  near.see("disk is full");
  REQUIRE(near.after(1) == shape_list{"disk is full"});
  near.now += 5000;
  near.see("no route");
  REQUIRE(near.after(1).empty());
  near.save();

  // The other side reports patterns from before and after the one that is waiting.
  const bool sees_it_too = GENERATE(false, true);
  shape_rig far;
  far.evaluator->set_gaps({"a node is down"});
  far.now += 2000;
  far.see("out of memory");
  far.now += 3001;
  if (sees_it_too) far.see("no route");
  far.now += 3000;
  far.see("certificate has expired");
  REQUIRE(far.after(1).size() == (sees_it_too ? 3 : 2));
  far.save();
  far.journal.push_back(near.journal.front());
  far.restart();
  CHECK(far.after(2 * minute_ms) == (sees_it_too ? shape_list{} : shape_list{"no route"}));
  far.save();
  far.restart();
  CHECK(far.after(2 * minute_ms).empty());
}

TEST_CASE("new shapes: a pattern that was waiting when a long outage began is reported (A1)") {
  shape_rig failed;
  failed.see("disk is full");
  REQUIRE(failed.after(1) == shape_list{"disk is full"});
  failed.now += 1000;
  failed.see("no route");
  REQUIRE(failed.after(1).empty());
  const bool was_sent = GENERATE(false, true);
  if (was_sent) REQUIRE(failed.after(minute_ms) == shape_list{"no route"});
  failed.save();

  // Another node has no journal, and reports another pattern two hours later.
  shape_rig other;
  other.now += 120 * minute_ms;
  other.see("out of memory");
  REQUIRE(other.after(1) == shape_list{"out of memory"});
  other.save();
  other.journal.push_back(failed.journal.front());
  other.restart();
  CHECK(other.after(2 * minute_ms) == (was_sent ? shape_list{} : shape_list{"no route"}));
  other.save();
  other.restart();
  CHECK(other.after(2 * minute_ms).empty());
}

TEST_CASE("new shapes: the state of a node whose clock is weeks ahead does not erase patterns") {
  shape_rig correct;
  correct.see("disk is full");
  REQUIRE(correct.after(1) == shape_list{"disk is full"});
  shape_rig ahead;
  ahead.now += 40 * day_ms;
  ahead.restart();
  ahead.after(1);
  correct.evaluator->load_state(ahead.evaluator->take_changes());
  correct.after(minute_ms);
  correct.see("disk is full");
  correct.see("no route");
  CHECK(correct.after(minute_ms) == shape_list{"no route"});
  CHECK(correct.evaluator->begins() <= correct.now);
}

TEST_CASE(
    "new shapes: patterns in stored lines and in the first day's lines are learned but not "
    "reported as new") {
  shape_rig old;
  old.evaluator->add("disk is full", old.now - 1, old.now);
  old.see("disk is full");
  old.see("no route");
  old.see("");  // The pattern of a blank line.
  CHECK(old.after(1) == shape_list{"no route"});

  shape_rig young(0);
  young.after(day_ms - 1);
  young.see("disk is full");
  CHECK(young.after(1).empty());
  young.see("disk is full");
  young.see("no route");
  CHECK(young.after(1) == shape_list{"no route"});
}

TEST_CASE("new shapes: patterns are still reported immediately after the clock is set back") {
  shape_rig r;
  r.see("disk is full");
  CHECK(r.after(1) == shape_list{"disk is full"});
  r.save();
  r.now -= 120 * minute_ms;
  r.restart();
  CHECK(r.evaluator->read_to() <= r.now);
  r.see("no route");
  CHECK(r.after(1) == shape_list{"no route"});
}

TEST_CASE(
    "new shapes: a known pattern is reported as new again only if it was absent for the rule's "
    "whole lookback period") {
  shape_rig r;
  r.see("no route");
  CHECK(r.after(1).size() == 1);
  for (int i = 0; i < 3; ++i) {
    r.after(7 * day_ms - 1);
    r.see("no route");
    CHECK(r.after(1).empty());
  }
  r.after(7 * day_ms + 61 * minute_ms);
  CHECK(r.evaluator->known() == 0);
  r.see("no route");
  CHECK(r.after(1).size() == 1);
}

TEST_CASE("new shapes: a notification lists at most 20 new patterns but reports the total number") {
  shape_rig r;
  r.see("no route");
  CHECK(r.after(1).size() == 1);
  for (std::uint64_t n = 0; n < 25; ++n) r.see(unrelated_shape(n));
  CHECK(r.after(minute_ms - 1).empty());
  CHECK(r.after(1).size() == 20);
  CHECK(r.count == 25);
  CHECK(r.evaluator->firing().size() == 2);
  CHECK(r.after(60 * minute_ms).empty());
  CHECK(r.evaluator->firing().empty());
}

TEST_CASE("new shapes: once 20 patterns differ in only one word, further variants are not new") {
  shape_rig r;
  for (std::uint64_t n = 1; n <= 21; ++n) {
    r.see("user " + word_for(n) + " has left");
    CHECK(r.after(minute_ms).size() == (n <= 20 ? 1 : 0));
  }
  // The group of similar patterns survives restarts and the expiry of its first patterns.
  for (std::uint64_t n = 22; n < 30; ++n) {
    r.after(3 * day_ms);
    r.see("user " + word_for(n) + " has left");
    CHECK(r.after(1).empty());
    r.save();
    r.restart();
  }
  for (std::uint64_t n = 1; n <= 500; ++n) r.see("job " + word_for(n) + " failed twice");
  CHECK(r.after(minute_ms) == shape_list{"job <*> failed twice"});
  CHECK(r.evaluator->known() == 22);
}

TEST_CASE("new shapes: a pattern is not new if it differs only in one or two words known to vary") {
  shape_rig r;
  r.see("user=ann result=ok");
  r.see("user=bob result=ok");
  for (std::uint64_t n = 1; n <= 20; ++n) r.see(word_for(n) + " has invited " + word_for(n + 1));
  CHECK(r.after(1).size() == 3);
  r.save();
  r.restart();
  for (const char* shape : {"user=cy result=ok", "ann has invited bob", "user=cy result=locked"}) {
    r.see(shape);
  }
  CHECK(r.after(minute_ms) == shape_list{"user=cy result=locked"});
}

TEST_CASE(
    "new shapes: known patterns are not reported as new if an upgrade changes how patterns are "
    "extracted") {
  const bool some_expired = GENERATE(false, true);
  const bool compacted = GENERATE(false, true);
  shape_rig r;
  alert_state before;
  seen_pattern_set& old = before.shapes[to_hex(xxh3_128("1 168h q=x"))];
  old.first_line = r.now - 9 * day_ms;
  for (const char* shape : {"done", "backup"}) {
    old.seen[ids_of_old_shape(shape).front()] = {shape, r.now - 3 * day_ms};
  }
  r.journal = {before.encode()};
  r.restart();
  r.evaluator->note_first_line(r.now - (some_expired ? 2 : 8) * day_ms);
  const auto add = [&r](const char* line, std::int64_t age = 0) {
    r.evaluator->add(shape_of(line), r.now - age, r.now, {}, old_shape_of(line));
  };
  add("level=info msg=done", day_ms);  // The line for "backup" is no longer stored.
  r.save();
  if (compacted) r.journal = {r.evaluator->everything().encode()};
  r.restart();
  add("level=info msg=done");
  add("level=info msg=backup");
  add("level=info msg=fresh");
  CHECK(r.after(1) == shape_list{"fresh"});
  add("level=error msg=done err=EOF");
  CHECK(r.after(minute_ms) == (some_expired ? shape_list{} : shape_list{"[error] done ← EOF"}));
  r.after(5 * day_ms);
  CHECK_FALSE(r.evaluator->needs_old_shapes());
}

TEST_CASE("new shapes: each pattern is reported exactly once, despite restarts at any moment") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    prng random(seed);
    shape_rig r;
    std::set<std::string> seen;
    std::multiset<std::string> told;
    for (int step = 0; step < 100; ++step) {
      r.see(*seen.insert(unrelated_shape(random.next() % 40) + "\xe2\x82\xac").first);
      const shape_list some = r.after(5000 + static_cast<std::int64_t>(random.next() % 20'000));
      told.insert(some.begin(), some.end());
      r.save();
      if (random.next() % 20 == 0) r.journal = {r.evaluator->everything().encode()};
      if (random.next() % 5 != 0) continue;
      random.shuffle(r.journal);
      r.restart();
    }
    const shape_list last = r.after(minute_ms);
    told.insert(last.begin(), last.end());
    CHECK(told == std::multiset<std::string>(seen.begin(), seen.end()));
  }
}

TEST_CASE(
    "new shapes: a rule relearns its patterns after its query changes or after a long pause") {
  for (const bool changed : {true, false}) {
    shape_rig r;
    r.after(1);
    r.save();
    r.now += changed ? day_ms : 8 * day_ms;
    r.restart(changed ? "q=y" : "q=x");
    r.evaluator->note_first_line(r.now - 7 * day_ms);
    r.evaluator->add("disk is full", r.now - minute_ms, r.now);
    CHECK(r.after(1).empty());
  }
}

TEST_CASE(
    "new shapes: the numbers of remembered patterns and undelivered notifications are limited, and "
    "exceeding a limit is reported") {
  shape_rig r;
  for (std::uint64_t n = 0; n < 12'000; ++n) r.see(unrelated_shape(n) + "\xff\x01");
  r.after(1);
  CHECK(r.evaluator->known() == shapes_remembered_max);
  CHECK(r.evaluator->overflowed_at() > 0);
  for (std::uint64_t n = 0; n < 2000; ++n) r.see(unrelated_shape(n) + std::string(390, '\x01'));
  CHECK(r.evaluator->everything().encode().size() < shape_memory_bytes_max + 10'000);

  shape_rig unheard;
  for (std::uint64_t n = 0; n <= shape_messages_max; ++n) {
    CHECK(unheard.evaluator->message_lost_at() == 0);
    unheard.see(unrelated_shape(n));
    unheard.evaluator->pass_time(unheard.now += minute_ms);
  }
  CHECK(unheard.evaluator->pending_notices().size() == shape_messages_max);
  CHECK(unheard.evaluator->message_lost_at() > 0);
}

TEST_CASE("new shapes: lines with a corrected level are learned for one period after an upgrade") {
  shape_rig rig;
  CHECK(rig.after(1).empty());
  rig.save();
  rig.restart();
  rig.evaluator->note_corrected_fields(rig.now);
  rig.save();
  CHECK(rig.after(6 * day_ms).empty());
  rig.save();
  rig.restart();
  rig.evaluator->note_corrected_fields(rig.now);
  CHECK(rig.evaluator->is_learning_corrections(rig.now));
  rig.evaluator->add("disk is full", rig.now, rig.now, {}, {}, true);
  rig.see("no route");
  CHECK(rig.after(day_ms) == shape_list{"no route"});
  CHECK_FALSE(rig.evaluator->is_learning_corrections(rig.now));

  new_pattern_evaluator added(rig.evaluator->rule(), rig.now);
  added.note_corrected_fields(rig.now);
  CHECK_FALSE(added.is_learning_corrections(rig.now));
}

TEST_CASE("new shapes: patterns from outside the working hours survive a failover") {
  const working_hours hours({parse_weekly_period("08:00-20:00").value()});
  shape_rig rig;  // The rig starts at midnight.
  const auto fail_over = [&] {
    rig.save();
    rig.restart();
    rig.evaluator->set_hours(hours);
  };
  rig.evaluator->set_hours(hours);
  rig.see("no route");
  CHECK(rig.after(60 * minute_ms).empty());
  fail_over();
  CHECK(rig.after(419 * minute_ms).empty());
  CHECK(rig.after(minute_ms) == shape_list{"no route"});
  fail_over();
  CHECK(rig.after(day_ms).empty());
}

}  // namespace oklog::standing::shape_test
