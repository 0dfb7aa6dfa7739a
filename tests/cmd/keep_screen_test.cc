// Tests the output of `oklog retention`, and the bucket section of `oklog status`.
#include "cmd/oklog/keep/keep_screen.h"

#include <algorithm>
#include <catch2/catch.hpp>

#include "cmd/oklog/human.h"
#include "cmd/oklog/status/status_screen.h"

namespace oklog::cmd {
namespace {

using namespace std::chrono_literals;

constexpr duration screen_day = 24h;
constexpr std::uint64_t screen_gb = 1'000'000'000;
constexpr wall_time screen_since{std::chrono::sys_days(std::chrono::year(2026) / 3 / 1) + 15h};

api::keep_list list_to_draw() {
  api::keep_list list;
  list.others = {7 * screen_day, {}};
  api::kept_topic t;
  t.topic = "debug";
  t.in_force = list.others;
  t.disk_bytes = 14 * screen_gb;
  t.disk_since = screen_since;
  t.bytes_a_day = 2 * screen_gb;
  list.topics.push_back(t);
  return list;
}

api::keep_plan plan_to_draw() {
  api::keep_plan p;
  p.topic = "debug";
  p.before = {7 * screen_day, 365 * screen_day};
  p.after = {screen_day, {}};
  p.bytes_a_day = 2 * screen_gb;
  p.measured = 7 * screen_day;
  p.cost_before = {16 * screen_gb, 365 * screen_gb, 8.4};
  p.cost_after = {4 * screen_gb, 0, 0};
  p.trash = screen_day;
  p.disk_free_bytes = 80 * screen_gb;
  p.delay = {1h, screen_day};
  p.stored = {14 * screen_gb, screen_since, screen_gb, 12 * screen_gb, 0};
  return p;
}

TEST_CASE(
    "keep: the list of topics shows retention periods, sizes and how to cancel a pending change",
    "[cmd]") {
  api::keep_list list = list_to_draw();
  list.bucket = "s3://logs/prod";
  list.others.bucket = 365 * screen_day;
  api::kept_topic& t = list.topics[0];
  t.in_force = list.others;
  t.rule = keep_time{screen_day, {}};
  t.pending = {{"disk", screen_day, 57min + 10s}, {"bucket", {}, 23h + 57min}};
  t.undo = "oklog keep debug -remove";
  t.bucket_bytes = 100 * screen_gb;
  t.bucket_since = screen_since - 59 * screen_day;
  t.dollars_a_month = 2.3;
  CHECK(keep_list_screen(api::parse_keep_list(to_json(list)).value()) ==
        R"(TOPIC  RULE  A DAY   ON DISK   SIZE     SINCE                 IN BUCKET    SIZE    SINCE
debug  own   2.0 GB  7d -> 1d  14.0 GB  2026-03-01 15:00 UTC  1y -> never  100 GB  2026-01-01

Topics without a rule are kept for 7d on disk and 1y in the bucket (-store.segment-retain,
-bucket.keep). Sizes on disk include replicas.
These topics use 100 GB in s3://logs/prod, which costs $2.30 a month at list prices.
debug: 1d retention on disk takes effect in 57m; its lines will be removed from the bucket in 1d. To
cancel this change, run:
  oklog retention debug -remove
)");
}

TEST_CASE("keep: the output names any nodes that are outdated or did not respond", "[cmd]") {
  api::keep_list list = list_to_draw();
  list.topics[0].rule = keep_time{screen_day, {}};
  list.waits_for = {"01AAA at 10.0.0.7:7650"};
  list.missing = {"store 01BBB did not answer\x1b[2J"};
  const std::string screen = keep_list_screen(list);
  CHECK_THAT(screen, Catch::Contains("upgraded:\n  01AAA at 10.0.0.7:7650\n") &&
                         Catch::Contains("debug will then be kept for 1d on disk.") &&
                         Catch::Contains("! The sizes are incomplete: store 01BBB") &&
                         !Catch::Contains("\x1b") && !Catch::Contains("IN BUCKET"));
}

TEST_CASE(
    "keep: the preview of a retention change shows the disk space saved and when the change takes "
    "effect",
    "[cmd]") {
  std::string screen = keep_plan_screen(api::parse_keep_plan(to_json(plan_to_draw())).value());
  std::ranges::replace(screen, '\n', ' ');
  const auto both_blank = [](char a, char b) { return a == ' ' && b == ' '; };
  screen.erase(std::unique(screen.begin(), screen.end(), both_blank), screen.end());
  CHECK(screen ==
        "debug would be kept for 1d on disk and not in the bucket, instead of 7d on disk and 1y "
        "in the bucket. "
        "rate: 2.0 GB per day including replicas, measured over the last 7d "
        "disks: 4.0 GB instead of 16.0 GB, which saves 12.0 GB, including 1d in the trash; 80.0 GB "
        "is free "
        "bucket: 0 B instead of 365 GB, which saves 365 GB; $0 a month instead of $8.40, at list "
        "prices "
        "stored: 14.0 GB is currently on disk, and the last of it expires at 2026-03-01 15:00 UTC. "
        "1.0 GB will move to the trash when this change takes effect. 12.0 GB shares partitions "
        "with topics that have longer retention, so it will remain until those partitions expire. "
        "when: the shorter disk retention takes effect in 1h, and the shorter bucket retention in "
        "1d ");
}

TEST_CASE("keep: -anyway overrides warnings about a retention change, but does not override errors",
          "[cmd]") {
  api::keep_plan p = plan_to_draw();
  CHECK(keep_obstacles(p, false).empty());
  p.objections.push_back({"the alert odd looks back 7d"});
  CHECK_THAT(keep_obstacles(p, false),
             Catch::Contains("  - the alert odd looks back 7d\n") && Catch::Contains("-anyway"));
  CHECK(keep_obstacles(p, true).empty());
  p.refusal = api::notice{"the cluster has no bucket"};
  CHECK(keep_obstacles(p, true) == "the cluster has no bucket");
}

TEST_CASE(
    "status: a bucket that several stores use is shown only once, with the most recent figures",
    "[cmd]") {
  node_statuses nodes(3);
  CHECK(bucket_screen(nodes).empty());
  api::bucket_status b;
  b.where = "s3://logs/prod";
  b.waiting_partitions = 2;
  b.waiting_bytes = 260'000'000;
  b.waiting_since = screen_since + 24h;
  nodes[0].bucket = b;
  CHECK(bucket_screen(nodes).starts_with("Bucket:       s3://logs/prod, size not known yet\n"));
  nodes[1].bucket = {b.where, "", 20s, 8760, 1200 * screen_gb, screen_since, {}, 27.6, 0, 0, {}};
  nodes[2].bucket = {b.where, "", 500s, 8759, 1100 * screen_gb, screen_since, {}, 25, 0, 0, {}};
  for (api::node_status& n : nodes) n = api::read_status(parse_json(to_json(n)));
  CHECK(bucket_screen(nodes) ==
        "Bucket:       s3://logs/prod, 1.2 TB in 8,760 objects since 2026-03-01 15:00 UTC "
        "($27.60 a month at list prices)\n"
        "To upload:    260 MB on the store that is furthest behind, going back to "
        "2026-03-02 15:00 UTC\n");
  CHECK(dollars_text(0.004) == "under $0.01");
  CHECK(dollars_text(1.05) == "$1.05");
  CHECK(dollars_text(1207.6) == "$1,208");
}

}  // namespace
}  // namespace oklog::cmd
