// Tests the predicted savings and costs of changing a retention rule, and the objections to it.
#include <catch2/catch.hpp>

#include "features/keep/node/change_plan.h"
#include "features/keep/node/keep_notices.h"
#include "features/keep/node/topic_growth.h"
#include "features/keep/node/topic_needs.h"
#include "features/keep/node/topic_usage.h"

namespace oklog::node {
namespace {

using namespace std::chrono_literals;

constexpr duration plan_day = 24h;
constexpr std::uint64_t plan_gb = 1'000'000'000;
constexpr std::uint64_t plan_window = 500'000;
constexpr wall_time plan_now{1h * plan_window};

// Returns one of two stores. Each store holds 1 GB a day of the topics debug and web.
api::store_keeping planning_store(bool with_bucket) {
  api::store_keeping s;
  s.others = {7 * plan_day, with_bucket ? 365 * plan_day : duration{}};
  s.delay = {1h, plan_day};
  s.trash = plan_day;
  s.bucket = with_bucket ? "s3://logs/prod" : "";
  s.copies = 2;
  s.capacity_bytes = 50 * plan_gb;
  const wall_time since = plan_now - 4 * plan_day;
  for (const char* topic : {"debug", "web"}) {
    s.usage.push_back({topic, 4 * plan_gb, since, 4 * plan_gb, since, 3 * plan_gb, since});
  }
  return s;
}

api::keep_plan planned(const api::store_keeping& store, const std::string& topic,
                       const std::optional<keep_time>& rule) {
  return plan_change({topic, rule}, {}, cluster_keeping({store, store}, {}, plan_now));
}

std::vector<std::string> codes_of_notices(const std::vector<api::notice>& notices) {
  std::vector<std::string> codes;
  codes.reserve(notices.size());
  for (const api::notice& n : notices) codes.push_back(n.code);
  return codes;
}

// Returns a segment of the given age with one block of the given size per topic. The file is a
// tenth larger to account for filters.
segment_ptr segment_of_topics(std::uint64_t hours_ago,
                              const std::map<std::string, std::uint32_t>& topics) {
  store_segment s;
  s.footer.partition.window = plan_window - hours_ago;
  for (const auto& [topic, bytes] : topics) {
    store_block b;
    b.topic = static_cast<std::uint32_t>(s.footer.topics.size());
    b.header.text_frame_bytes = bytes;
    b.header.records = bytes / 10;
    b.header.min = b.header.max = ulid::lowest(s.footer.partition.window * window_ms);
    s.footer.blocks.push_back(b);
    s.footer.topics.push_back(topic);
    s.file_bytes += bytes + bytes / 10;
  }
  return std::make_shared<const store_segment>(std::move(s));
}

TEST_CASE(
    "keep: the disk space estimate includes all replicas and the trash, but the bucket estimate "
    "includes only one copy",
    "[node]") {
  const api::keep_plan p =
      planned(planning_store(true), "debug", keep_time{2 * plan_day, 100 * plan_day});
  CHECK(p.bytes_a_day == 2 * plan_gb);
  CHECK(p.cost_before.disk_bytes == 16 * plan_gb);
  CHECK(p.cost_after.disk_bytes == 6 * plan_gb);
  CHECK(p.cost_before.bucket_bytes == 365 * plan_gb);
  CHECK(p.cost_after.bucket_bytes == 100 * plan_gb);
  CHECK(p.cost_after.dollars_a_month == Approx(2.3));
  CHECK(p.delay == keep_time{1h, plan_day});
  CHECK(p.notes.empty());
  const api::store_keeping store = planning_store(true);
  const api::kept_topic listed =
      cluster_keeping({store, store}, {}, plan_now).list({}).topics.at(0);
  CHECK(listed.disk_bytes == 8 * plan_gb);
  CHECK(listed.bucket_bytes == 3 * plan_gb);
}

TEST_CASE("keep: longer retention causes a warning if it leaves no space for other topics",
          "[node]") {
  // The topic web needs 16 of the 100 GB.
  CHECK(planned(planning_store(false), "debug", keep_time{41 * plan_day, {}}).fits);
  const api::keep_plan p = planned(planning_store(false), "debug", keep_time{42 * plan_day, {}});
  CHECK(codes_of_notices(p.notes) == std::vector<std::string>{"keep_will_not_fit"});
  CHECK(p.delay == keep_time{});
}

TEST_CASE(
    "keep: a rule without bucket retention warns that the topic will be deleted from the bucket",
    "[node]") {
  const keep_time rule{30 * plan_day, {}};
  const api::keep_plan p = planned(planning_store(true), "debug", rule);
  REQUIRE(codes_of_notices(p.notes) == std::vector<std::string>{"keep_leaves_bucket"});
  CHECK(p.notes[0].values.at("command") == "oklog retention debug -disk 30d -bucket 1y");
  CHECK(p.delay == keep_time{{}, plan_day});
  CHECK(planned(planning_store(false), "debug", rule).notes.empty());
}

TEST_CASE("keep: retention rules that cannot be applied are rejected", "[node]") {
  const auto refusal = [](bool bucket, const char* topic, std::optional<keep_time> rule) {
    return planned(planning_store(bucket), topic, rule).refusal.value_or(api::notice{}).code;
  };
  CHECK(refusal(false, "web", keep_time{plan_day, 9 * plan_day}) == "keep_no_bucket");
  CHECK(refusal(true, "web", keep_time{9 * plan_day, plan_day}) == "keep_bucket_too_short");
  CHECK(refusal(false, "web", keep_time{6min, {}}) == "keep_too_short");
  CHECK(refusal(false, "oklog-audit", keep_time{29 * plan_day, {}}) == "keep_audit_too_short");
  CHECK(refusal(false, "oklog-audit", std::nullopt) == "keep_audit_too_short");
  CHECK(refusal(true, "oklog-audit", std::nullopt).empty());
  CHECK(refusal(true, "oklog-audit", keep_time{plan_day, 30 * plan_day}).empty());
}

TEST_CASE(
    "keep: the preview shows how long it will be until a pending reduction in retention takes "
    "effect",
    "[node]") {
  api::store_keeping store = planning_store(false);
  store.rules.push_back({"debug", "", 50min, store.others, {{"disk", 2 * plan_day, 10min}}});
  CHECK(planned(store, "debug", keep_time{3 * plan_day, {}}).delay.disk == 10min);
  CHECK(planned(store, "debug", keep_time{plan_day, {}}).delay.disk == 1h);
}

TEST_CASE("keep: the command suggested for cancelling a retention change is itself valid",
          "[node]") {
  const keep_time others{7 * plan_day, 365 * plan_day};
  CHECK(keep_command("a", undoing_rule(others, others)) == "oklog retention a -remove");
  CHECK(keep_command("a", undoing_rule({730 * plan_day, others.bucket}, others)) ==
        "oklog retention a -disk 2y -bucket 2y");
  CHECK(keep_command("a", undoing_rule({plan_day, {}}, others)) ==
        "oklog retention a -disk 1d -bucket none");
}

TEST_CASE(
    "keep: a segment's size is divided among its topics, and their growth rate is based on the "
    "last week",
    "[node]") {
  const std::vector<api::topic_usage> usage =
      measure_topics({segment_of_topics(200, {{"debug", 1000}}),
                      segment_of_topics(5, {{"debug", 3000}, {"web", 1000}})},
                     {}, plan_now);
  REQUIRE(usage.size() == 2);
  CHECK(usage[0].disk_bytes == 4400);
  CHECK(usage[0].disk_since == plan_now - 200h);
  CHECK(usage[0].recent_bytes == 3300);
  CHECK(usage[0].recent_since == plan_now - 5h);
  CHECK(usage[1].disk_bytes == 1100);
}

TEST_CASE(
    "keep: lines stored before a rule get the longest retention of any topic in their partition",
    "[node]") {
  const std::vector<segment_ptr> segments{segment_of_topics(100, {{"debug", 1000}}),
                                          segment_of_topics(50, {{"debug", 3000}, {"web", 500}}),
                                          segment_of_topics(2, {{"web", 7000}})};
  const keep_rules rules({7 * plan_day, {}}, {});
  const api::stored_lines shorter = forecast_stored(segments, rules, "debug", plan_day, plan_now);
  CHECK(shorter.bytes == 4400);
  CHECK(shorter.overdue_bytes == 1100);
  CHECK(shorter.shared_bytes == 3300);
  CHECK(shorter.held_bytes == 0);
  CHECK(shorter.until == plan_now - 49h + 7 * plan_day);
  const api::stored_lines longer =
      forecast_stored(segments, rules, "debug", 9 * plan_day, plan_now);
  CHECK(longer.held_bytes == 550);
  CHECK(longer.overdue_bytes + longer.shared_bytes == 0);
}

bucket::object_ptr object_of_topics(std::uint64_t hours_ago, bucket::shared_topics topics) {
  bucket::stored_object object;
  object.name.where.window = plan_window - hours_ago;
  object.topics = std::move(topics);
  return std::make_shared<const bucket::stored_object>(std::move(object));
}

TEST_CASE(
    "keep: when retention is shortened, the preview counts the old lines that will remain and "
    "shows how to erase them",
    "[node]") {
  const std::vector<segment_ptr> segments{segment_of_topics(100, {{"debug", 1000}}),
                                          segment_of_topics(50, {{"debug", 3000}, {"web", 500}}),
                                          segment_of_topics(2, {{"debug", 70}, {"web", 7000}})};
  const std::vector<bucket::object_ptr> objects{object_of_topics(900, {"debug", "web"}),
                                                object_of_topics(800, {"debug"})};
  api::store_keeping store = planning_store(true);
  const auto notes = [&](const char* topic, const keep_time& rule) {
    const keep_rules rules(store.others, {{topic, rule}});
    store.outlasting = find_outlasting(segments, objects, rules, topic, plan_now);
    return planned(store, topic, rule).notes;
  };
  const std::vector<api::notice> all = notes("debug", {2 * plan_day, 2 * plan_day});
  REQUIRE(all.size() == 2);
  CHECK(all[0].values ==
        api::notice::value_map{{"n", "307"},
                               {"overdue", "300"},
                               {"time", "2d"},
                               {"until", format_rfc3339(plan_now - 1h + 365 * plan_day)},
                               {"command", "oklog erase -topic debug -to 2d"}});
  CHECK(all[1].values.at("n") == "1");
  // An erasure also affects the bucket, so the command must spare lines that the rule keeps there.
  CHECK(notes("debug", {2 * plan_day, 30 * plan_day}).at(0).values.at("command") ==
        "oklog erase -topic debug -to 30d");
  CHECK(notes("debug", {2 * plan_day, 365 * plan_day}).empty());
}

TEST_CASE(
    "keep: a shorter rule for one topic does not shorten the retention of an object that other "
    "topics still need",
    "[node]") {
  const keep_time others{7 * plan_day, 365 * plan_day};
  const std::vector<bucket::object_ptr> objects{
      object_of_topics(900, {"debug", "web"}), object_of_topics(800, {"debug"}),
      object_of_topics(700, {"web"}), object_of_topics(5, {})};
  const auto counts = count_shortened({segment_of_topics(5, {{"debug", 10}})}, objects,
                                      {others, {}}, {others, {{"debug", {plan_day, {}}}}});
  CHECK(counts == std::map<std::string, std::uint64_t>{{"debug", 2}});
}

TEST_CASE(
    "keep: a full disk is attributed to the topic that grew, or to the largest topic if none grew",
    "[node]") {
  const histogram_axis hours{plan_window * window_ms, window_ms, 48};
  stream_costs streams;
  const auto add = [&](const char* topic, std::uint32_t from, std::uint32_t to, std::uint64_t mb) {
    stream_costs::spans spans;
    for (std::uint32_t hour = from; hour < to; ++hour) spans[hour] = {1, mb * 1'000'000};
    streams.add({topic, nullptr}, spans);
  };
  const auto no_hosts = [](const std::string&, std::uint32_t) { return stream_costs(); };
  add("web", 0, 48, 100);
  add("app", 0, 48, 10);
  add("cron", 47, 48, 1);
  std::vector<api::notice> found = growth_notices(streams, hours, no_hosts);
  REQUIRE(codes_of_notices(found) == std::vector<std::string>{"topic_largest"});
  CHECK(found[0].values.at("command") ==
        "oklog erase -topic web -to " + format_rfc3339(plan_now + 24h));
  add("app", 20, 21, 500);  // This burst has already ended.
  add("app", 44, 47, 200);
  found = growth_notices(streams, hours, no_hosts);
  REQUIRE(codes_of_notices(found) == std::vector<std::string>{"topic_grew"});
  CHECK(found[0].values.at("mb") == "600");
  CHECK(found[0].values.at("command") ==
        "oklog erase -topic app -from " + format_rfc3339(plan_now + 44h));
  // Erasing is suggested only if it would free enough space.
  found = growth_notices(streams, hours, no_hosts, 0.5);
  REQUIRE(codes_of_notices(found) == std::vector<std::string>{"topic_largest"});
  CHECK(growth_notices(streams, hours, no_hosts, 0.9).empty());
}

TEST_CASE(
    "keep: shortening retention is blocked only by alerts, outputs and agents that need the older "
    "lines",
    "[node]") {
  document::document_set all;
  api::standing_report states;
  const auto add = [&](const char* kind, const char* name, const std::string& text,
                       const char* state = "running", duration behind = {}) {
    document::edition e;
    e.text = text;
    REQUIRE(all.write({kind, name}, e, ulid{1, all.size()}));
    api::standing_status s;
    s.kind = kind;
    s.name = name;
    s.state = state;
    s.behind = behind;
    states.standing.push_back(s);
  };
  const auto names = [](const std::vector<api::notice>& objections) {
    std::string text;
    for (const api::notice& n : objections) text += n.values.begin()->second + " ";
    return text;
  };
  add("alert", "any-topic", R"({"question":"q=x","new":"7d"})");
  add("alert", "other-topic", R"({"question":"topic=web","new":"7d"})");
  add("alert", "other-by-where", R"({"question":"where=topic%3Dweb","new":"7d"})");
  add("alert", "short", R"({"question":"topic=debug","over":"1h","more_than":3})");
  add("alert", "silence", R"({"question":"topic=debug","over":"12h","fewer_than":1})");
  CHECK(names(alerts_needing("debug", 6h, all)) == "any-topic silence ");
  CHECK(alerts_needing("debug", 7 * plan_day, all).empty());
  CHECK(alerts_needing("oklog-audit", 6h, all).empty());
  const std::string rest = R"("from":"2026-01-01T00:00:00Z","to":"es://search:9200/logs"})";
  add("transfer", "late", "{" + rest, "retrying", 7h);
  add("transfer", "on-time", "{" + rest, "running", 5h);
  add("transfer", "paused", "{" + rest, "paused");
  add("transfer", "web", R"({"question":"topic=web",)" + rest, "paused");
  CHECK(names(transfers_needing("debug", 6h, all, states)) == "late paused ");
  std::vector<source_coverage::holder> hosts{{"fine", 0, plan_now - 5h}, {"unknown", 9, {}}};
  for (int i = 1; i <= 7; ++i) hosts.push_back({std::to_string(i), 9, plan_now - i * plan_day});
  CHECK(names(agents_needing(6h, hosts, plan_now)) == "7 6 5 4 3 2 ");
  CHECK(agents_needing(6h, hosts, plan_now).back().code == "keep_more_agents_behind");
}

}  // namespace
}  // namespace oklog::node
