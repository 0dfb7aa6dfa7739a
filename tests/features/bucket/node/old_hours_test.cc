// Tests when running nodes may delete old partitions from disk, and how old an incoming line may
// be.
#include "features/bucket/node/bucket_cluster.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;

using window_set = std::set<std::uint64_t>;

std::size_t lines_found(bucket_cluster& c, std::size_t i, const std::string& parameters) {
  const std::string body = c.get(i, "/store/query?from=2020-01-01T00:00:00Z&" + parameters);
  return static_cast<std::size_t>(std::ranges::count(body, '\n'));
}

bool on_no_disk(bucket_cluster& c, std::uint64_t window) {
  for (std::size_t i = 0; i < c.config.size(); ++i) {
    if (c.runs(i) && c.config[i].store && c.hours_on_disk(i).contains(window)) return false;
  }
  return true;
}

// Sends lines that are past their disk retention, and waits until they are only in the bucket.
void move_to_bucket(bucket_cluster& c, std::uint64_t window) {
  c.send_hour(0, window, 10);
  REQUIRE(c.soon([&] { return !on_no_disk(c, window); }));
  REQUIRE(c.soon([&] { return on_no_disk(c, window); }));
}

awaitable<unsigned> put_rule(bucket_cluster& c, std::string parameters) {
  http::client client(c.client_env());
  http::client_request r;
  r.method = http::method::put;
  r.url = "http://" + c.host(0).ip() + ":7650/-/keep?" + parameters;
  const auto answer = co_await client.send(std::move(r));
  co_return answer ? answer->status() : 0;
}

}  // namespace

TEST_CASE(
    "B4 history 14: while the bucket is down, lost replicas of partitions that are waiting for "
    "upload are still replaced",
    "[node]") {
  bucket_cluster c(2);
  for (node::config& one : c.config) one.st.repair_after = 1min;
  c.start_cluster();
  const std::uint64_t old = c.hour() - 60;
  const bool late = GENERATE(false, true);
  if (late) move_to_bucket(c, old);
  c.s3.faults().away = true;
  c.send_hour(0, old, 10, "precious");
  c.world.run_for(3min);
  CHECK(c.hours_on_disk(0) == window_set{old});
  CHECK(c.metric(0, "oklog_store_partitions_awaiting_upload") == "1");

  c.kill(1);
  c.host(1).lose_disk();
  REQUIRE(c.start(1));
  REQUIRE(c.soon([&] { return c.hours_on_disk(1) == window_set{old}; }));
  c.kill(0);
  CHECK(lines_found(c, 1, "q=precious&bucket=no") == 10);
}

TEST_CASE("B4 history 17: a store that returns after a month uploads its data before deleting it",
          "[node]") {
  bucket_cluster c(2);
  for (node::config& one : c.config) one.st.replication_factor = 1;
  c.start_cluster();
  // Each store gets some of these partitions, and neither store can upload them.
  c.s3.faults().away = true;
  for (std::uint64_t ago = 10; ago < 16; ++ago) c.send_hour(0, c.hour() - ago, 10);
  c.world.run_for(5s);
  const window_set its_own = c.hours_on_disk(1);
  REQUIRE_FALSE(its_own.empty());
  c.kill(1);
  c.s3.faults().away = false;
  c.skip(30 * 24h);
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty(); }));
  CHECK(c.keys("hours/").size() == 6 - its_own.size());

  REQUIRE(c.start(1));
  REQUIRE(c.soon([&] { return c.keys("hours/").size() == 6; }));
  c.world.run_for(2min);
  c.skip(2h);  // The store distrusts its clock after such a long gap.
  REQUIRE(c.soon([&] { return c.hours_on_disk(0).empty() && c.hours_on_disk(1).empty(); }));
  CHECK(c.keys("hours/").size() == 6);
  CHECK(lines_found(c, 0, "q=line") == 60);
}

TEST_CASE(
    "B4, K16 history 18: a store restored from a backup deletes old partitions that are already in "
    "the bucket",
    "[node]") {
  bucket_cluster c(2);
  c.start_cluster();
  const std::uint64_t old = c.hour() - 40;
  c.send_hour(0, old, 10);
  c.send_hour(0, c.hour() - 20, 10);
  c.world.run_for(5s);
  const std::string id = c.id(1);
  REQUIRE(c.stop(1) == 0);
  std::map<std::string, std::string> backup;
  for (const std::string& path : c.host(1).disk().files()) {
    backup[path] = c.host(1).disk().contents(path).value();
  }
  REQUIRE(c.start(1));
  c.world.run_for(10s);
  c.skip(10h);
  REQUIRE(c.soon([&] { return on_no_disk(c, old); }));
  const std::size_t uploads = c.requests("PUT", "hours/");

  c.kill(1);
  c.host(1).lose_disk();
  c.host(1).start();
  for (const auto& [path, bytes] : backup) c.host(1).disk().plant_file(path, bytes);
  (void)c.start(1);
  REQUIRE(c.soon([&] { return c.logged(1, "restored from a copy, so it was given a new ID"); }));
  (void)c.stop(1);
  REQUIRE(c.start(1));
  CHECK(c.hours_on_disk(1).contains(old));
  c.world.run_for(10s);
  c.skip(2h);  // The store distrusts its clock, because its newest data is over a day old.
  REQUIRE(c.soon([&] { return on_no_disk(c, old); }));
  CHECK(c.id(1) != id);
  CHECK(c.requests("PUT", "hours/") == uploads);
  CHECK(lines_found(c, 1, "q=line") == 20);
}

TEST_CASE("B3, C10 history 35: senders wait if the disk is full and the bucket is unreachable",
          "[node]") {
  bucket_cluster c(1);
  constexpr std::uint64_t reserve = std::uint64_t{10} << 20;
  c.config[0].disk_reserve = reserve;
  c.config[0].st.log.retention.retain_bytes = 1;
  c.start_cluster();
  c.s3.faults().away = true;
  const std::uint64_t old = c.hour() - 60;
  for (const std::uint64_t window : {old, old + 20, old + 59}) c.send_hour(0, window, 10);
  c.host(0).disk().set_capacity(reserve / 2);
  c.world.run_for(3min);
  CHECK(c.metric(0, "oklog_disk_full") == "1");
  CHECK(c.hours_on_disk(0).size() == 3);
  CHECK_FALSE(c.send_records(0, c.lines_of_hour(c.hour(), 1, "waits")));

  // Uploads need no free disk space.
  c.s3.faults().away = false;
  REQUIRE(c.soon([&] { return c.hours_on_disk(0) == window_set{old + 59}; }));
  c.host(0).disk().set_capacity(100 * reserve);
  CHECK(c.send(0, "goes on\n"));
  CHECK(lines_found(c, 0, "q=line") == 30);
}

TEST_CASE(
    "K5: an ingester without a store accepts old lines if they are within the bucket's retention "
    "period",
    "[node]") {
  bucket_cluster c(2);
  c.config[0].st.replication_factor = 1;
  c.config[0].st.bucket.keep = 100 * 24h;
  c.config[1].store = false;
  c.config[1].st = {};
  c.start_cluster();
  c.world.run_for(1min);
  CHECK(c.send_records(1, c.lines_of_hour(c.hour() - 99UL * 24, 10)));
  CHECK_FALSE(c.send_records(1, c.lines_of_hour(c.hour() - 101UL * 24, 10)));
  CHECK(c.soon([&] { return c.keys("hours/").size() == 1; }));
}

TEST_CASE(
    "K5, K8: a line that is older than its topic's retention period is acknowledged and counted, "
    "but not stored",
    "[node]") {
  bucket_cluster c(3);
  for (node::config& one : c.config) one.st.bucket = {};
  c.config[2].store = false;
  c.start_cluster();
  const std::uint64_t old = c.hour() - 30UL * 24;
  CHECK_FALSE(c.send_records(2, c.lines_of_hour(old, 10, "refused", "audit")));
  REQUIRE(c.world.run(put_rule(c, "topic=audit&disk=90d")) == 200);
  c.world.run_for(1min);
  c.send_hour(2, old, 10, "kept", "audit");
  c.send_hour(2, old, 7, "dropped", "web");
  CHECK_FALSE(c.send_records(2, c.lines_of_hour(c.hour() - 91UL * 24, 10, "refused", "audit")));
  c.world.run_for(3min);
  CHECK(lines_found(c, 0, "") == 10);  // The ingester has discarded the expired lines.
  const std::string counted = "oklog_store_too_old_records_total";
  CHECK(std::stoi(c.metric(0, counted)) + std::stoi(c.metric(1, counted)) == 7);
  CHECK((c.logged(0, "kind=lines_too_old") || c.logged(1, "kind=lines_too_old")));

  // The rule and the retention cutoffs survive a restart of all nodes.
  for (const std::size_t i : {0U, 1U, 2U}) c.kill(i);
  c.start_cluster();
  c.world.run_for(1min);
  c.skip(2h);
  c.world.run_for(2min);
  CHECK(lines_found(c, 1, "topic=audit") == 10);
}

TEST_CASE(
    "K30: a store running an older version gets no data if it joins a cluster that uses a bucket",
    "[node]") {
  bucket_cluster c(2);
  c.config[0].st.replication_factor = c.config[1].st.replication_factor = 1;
  c.config[0].gossip.alone_after = 1s;
  c.config[1].reads = cluster::all_formats & ~(cluster::classes_format | cluster::bucket_format);
  c.config[1].st.bucket = {};
  REQUIRE(c.start(0));
  REQUIRE(c.soon([&] { return c.logged(0, "the bucket is enabled"); }));
  REQUIRE(c.start(1));
  REQUIRE(c.all_see(2));
  c.world.run_for(1min);
  for (std::uint64_t ago = 1; ago < 6; ++ago) c.send_hour(0, c.hour() - ago, 10);
  CHECK(c.says(0, "would delete partitions before they are uploaded"));
  CHECK(c.hours_on_disk(0).size() == 5);
  CHECK(c.hours_on_disk(1).empty());
}

}  // namespace oklog::node_test
