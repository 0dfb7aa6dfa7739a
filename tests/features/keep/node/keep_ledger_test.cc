// Tests how retention rules are stored as documents, and when they take effect on one store.
#include <catch2/catch.hpp>
#include <random>

#include "features/keep/node/rule_document.h"
#include "features/keep/node/rule_ledger.h"

namespace oklog::node {
namespace {

using namespace std::chrono_literals;

constexpr duration ledger_day = 24h;
constexpr keep_time ledger_default{7 * ledger_day, 365 * ledger_day};
constexpr keep_time ledger_delay{1h, ledger_day};

struct ledger_bench {
  // Writes the document without updating the ledger.
  void write_text(const std::string& topic, const std::string& text) {
    const document::title of = rule_title(topic);
    document::edition next;
    if (const document::edition* const now = document_set.find(of)) next.before = now->at;
    next.deleted = text.empty();
    next.text = text;
    REQUIRE(document_set.write(of, next, ulid{1, ++ids}));
  }
  void write(const std::string& topic, const std::optional<keep_time>& rule) {
    write_text(topic, rule ? rule_text({topic, *rule}) : "");
  }
  void set(const std::string& topic, const std::optional<keep_time>& rule) {
    write(topic, rule);
    REQUIRE(ledger.learn(document_set));
  }
  keep_time after(duration d, const std::string& topic) {
    ledger.advance(d);
    return ledger.in_force().of(topic);
  }
  void restart() {
    rule_ledger next(ledger_default, ledger_delay);
    REQUIRE(next.load(ledger.to_json()));
    next.learn(document_set);
    ledger = next;
  }

  document::document_set document_set;
  rule_ledger ledger{ledger_default, ledger_delay};
  std::uint64_t ids = 0;
};

TEST_CASE("keep: the retention rules of different topics never get the same document name",
          "[node]") {
  const std::string long_topic(128, 'a');
  const std::string similar = long_topic.substr(1) + "b";
  CHECK(rule_title("debug").name == "debug");
  CHECK(document::valid_name(rule_title(long_topic).name));
  CHECK(rule_title(long_topic) != rule_title(similar));
  const std::string text = rule_text({long_topic, {36h, 2 * 365 * ledger_day}});
  CHECK(parse_new_rule(rule_title(long_topic).name, text).value().topic == long_topic);
  CHECK_FALSE(parse_rule(rule_title(similar).name, text));
}

TEST_CASE("keep: a document that is not a valid rule is rejected", "[node]") {
  for (const char* text :
       {R"({})", R"({"topic":"a"})", R"({"topic":"a","disk":7})", R"({"topic":"a","disk":"0"})",
        R"({"topic":"a","disk":"-1d"})", R"({"topic":"a","disk":"31y"})",
        R"({"topic":"a","disk":"1d","bucket":2})", R"({"topic":"a","bucket":"2y"})",
        R"({"topic":"b","disk":"1d"})", R"({"topic":"a","disk":"1d","buckt":"2y"})"}) {
    INFO(text);
    CHECK_FALSE(parse_new_rule("a", text));
  }
  CHECK(parse_rule("a", R"({"topic":"a","disk":"1d","of_a_newer_version":1})"));
}

TEST_CASE(
    "B10: a longer retention period applies immediately, but a shorter one applies only after a "
    "delay",
    "[node]") {
  ledger_bench b;
  b.set("audit", keep_time{90 * ledger_day, 730 * ledger_day});
  b.set("debug", keep_time{ledger_day, {}});
  CHECK(b.after({}, "audit") == keep_time{90 * ledger_day, 730 * ledger_day});
  CHECK(b.after(1h - 1s, "debug") == ledger_default);
  const std::vector<api::pending_time> both{{"disk", ledger_day, 1s}, {"bucket", {}, 23h + 1s}};
  CHECK(b.ledger.states().back().pending == both);
  CHECK(b.after(1s, "debug") == keep_time{ledger_day, ledger_default.bucket});
  CHECK(b.after(23h - 1s, "debug").bucket == ledger_default.bucket);
  CHECK(b.after(1s, "debug") == keep_time{ledger_day, {}});
  CHECK_FALSE(b.ledger.has_pending());
  CHECK_FALSE(b.ledger.counting());
}

TEST_CASE(
    "B10: after a retention rule is removed, its lines are still kept until the safety delay has "
    "passed",
    "[node]") {
  ledger_bench b;
  const keep_time audit{90 * ledger_day, 730 * ledger_day};
  b.set("audit", audit);
  b.ledger.advance(30 * ledger_day);
  b.set("audit", std::nullopt);
  CHECK(b.after(59min, "audit") == audit);
  CHECK(b.after(1min, "audit") == keep_time{ledger_default.disk, audit.bucket});
  CHECK(b.after(23h, "audit") == ledger_default);
  CHECK(b.ledger.in_force().class_for("audit") == 0);
}

TEST_CASE(
    "B10: if retention is shortened twice, each change waits for the full delay, and reverting "
    "cancels both",
    "[node]") {
  ledger_bench b;
  b.set("web", keep_time{3 * ledger_day, ledger_default.bucket});
  b.ledger.advance(50min);
  b.set("web", keep_time{ledger_day, ledger_default.bucket});
  const std::vector<api::pending_time> steps{{"disk", 3 * ledger_day, 10min},
                                             {"disk", ledger_day, 1h}};
  CHECK(b.ledger.states().front().pending == steps);
  CHECK(b.after(9min, "web").disk == 7 * ledger_day);
  SECTION("both reductions of the retention period take effect") {
    CHECK(b.after(50min, "web").disk == 3 * ledger_day);
    CHECK(b.after(1min, "web").disk == ledger_day);
  }
  SECTION("the retention rule is removed") {
    b.set("web", std::nullopt);
    CHECK_FALSE(b.ledger.has_pending());
    CHECK(b.after(2 * ledger_day, "web") == ledger_default);
  }
}

TEST_CASE(
    "B10: shortening a retention rule is delayed even if this store never applied the longer "
    "version",
    "[node]") {
  ledger_bench b;
  b.write("audit", keep_time{30 * ledger_day, 730 * ledger_day});
  b.set("audit", keep_time{30 * ledger_day, 30 * ledger_day});
  CHECK(b.after(23h, "audit").bucket == 730 * ledger_day);
  CHECK(b.after(1h, "audit").bucket == 30 * ledger_day);
}

TEST_CASE(
    "keep: a store skips the delay before shorter retention only if another store has already "
    "waited for the same rule version",
    "[node]") {
  ledger_bench b;
  b.set("debug", keep_time{2 * ledger_day, {}});
  b.ledger.advance(2 * ledger_day);
  const std::vector<api::rule_state> long_known = b.ledger.states();
  rule_ledger newcomer(ledger_default, ledger_delay);
  SECTION("the other store has the same version of the rule") {
    newcomer.learn(b.document_set);
    newcomer.catch_up(long_known);
    CHECK(newcomer.in_force() == b.ledger.in_force());
  }
  SECTION("the other store has an older version of the rule") {
    b.write("debug", keep_time{1h, {}});
    newcomer.learn(b.document_set);
    newcomer.catch_up(long_known);
    CHECK(newcomer.in_force().of("debug") == ledger_default);
  }
}

TEST_CASE(
    "keep: a topic's retention rule stays in effect if the rule's document is lost or unreadable",
    "[node]") {
  ledger_bench b;
  const keep_time audit{90 * ledger_day, 730 * ledger_day};
  b.set("audit", audit);
  b.write_text("audit", R"({"topic":"audit","disk":"forever"})");
  CHECK_FALSE(b.ledger.learn(b.document_set));
  CHECK(b.ledger.unreadable() == std::vector<std::string>{"audit"});
  CHECK_FALSE(b.ledger.learn(document::document_set()));
  CHECK(b.after(2 * ledger_day, "audit") == audit);
  CHECK_FALSE(b.ledger.load(R"({"rules":{"audit":{"topic":"audit"}}})"));
  CHECK(b.after({}, "audit") == audit);
}

TEST_CASE("B10: a shorter retention period never takes effect early, despite edits and restarts",
          "[node]") {
  std::mt19937_64 random(GENERATE(1U, 2U, 3U));
  ledger_bench b;
  struct written {
    keep_time time;
    std::optional<duration> replaced_at;
  };
  std::vector<written> all{{ledger_default, std::nullopt}};
  duration now{};
  for (int i = 0; i < 300; ++i) {
    std::optional<keep_time> rule = keep_time{1h * (1 + random() % 400), 24h * (random() % 800)};
    if (random() % 8 == 0 && b.document_set.find(rule_title("t")) != nullptr) rule.reset();
    b.set("t", rule);
    all.back().replaced_at = now;
    all.push_back({rule.value_or(ledger_default), std::nullopt});
    if (random() % 4 == 0) b.restart();
    const duration step = 1min * (random() % 40);
    now += step;
    const keep_time in_force = b.after(step, "t");
    keep_time owed;
    for (const written& w : all) {
      const duration age = now - w.replaced_at.value_or(now);
      if (age < ledger_delay.disk) owed.disk = std::max(owed.disk, w.time.disk);
      if (age < ledger_delay.bucket) owed.bucket = std::max(owed.bucket, w.time.bucket);
    }
    REQUIRE(in_force.disk == owed.disk);
    REQUIRE(in_force.bucket >= owed.bucket);  // Merging old rules may extend the retention.
  }
  CHECK(b.after(ledger_day, "t") == all.back().time);
}

}  // namespace
}  // namespace oklog::node
