// Tests disks that cannot be written to. The node must keep running and report the cause and
// remedy.
#include <nlohmann/json.hpp>

#include "env/posix_error.h"
#include "node/disk/disk_watch.h"
#include "node/disk/write_watch.h"
#include "node/whole_nodes.h"

namespace oklog::node_test {
namespace {

using namespace std::chrono_literals;
using node::watched_filesystem;

std::string attention_of_disk(whole_nodes& c) {
  return nlohmann::json::parse(c.get(0, "/-/status"), nullptr, false)["attention"].dump();
}

struct by_hand : env::clock {
  wall_time now() const override { return {}; }
  boot_time boot() const override { return at; }
  boot_time at{1h};
};

// Returns the advice for an error message of a real disk, which the simulated disk cannot produce.
std::string trouble(int number, env::disk_space space = {1, 2}) {
  return node::trouble_of("data/store", space, env::file_error("write", "data/store/x", number));
}

}  // namespace

TEST_CASE(
    "sick disk: while its disk is read-only, a node reports that it is not ready and suggests a "
    "fix",
    "[node]") {
  whole_nodes c(1);
  c.start_all();
  REQUIRE(c.send(0, "before\n"));
  REQUIRE(c.get(0, "/-/ready") == "OK\n");
  c.host(0).disk().set_read_only(true);
  c.world.run_for(3s);  // The node notices even though no lines are being written.
  const std::string why = c.get(0, "/-/ready");
  CHECK_THAT(why, Catch::Contains("cannot write to data/store: its disk is mounted read-only"));
  CHECK_THAT(why, Catch::Contains("remount the disk as writable"));
  CHECK_THAT(attention_of_disk(c), Catch::Contains("cannot write to data/ingest: "));
  CHECK(c.metric(0, "oklog_disk_unwritable") == "1");
  CHECK(c.logged(0, "a data directory is not writable"));
  CHECK(c.get(0, "/-/healthy") == "OK\n");
  c.host(0).disk().set_read_only(false);
  c.world.run_for(3s);
  CHECK(c.get(0, "/-/ready") == "OK\n");
  CHECK(c.metric(0, "oklog_disk_unwritable") == "0");
  CHECK(c.logged(0, "is writable again"));
  CHECK(c.send(0, "after\n"));
}

TEST_CASE("R11: while a disk hangs, the status does not call query results complete", "[node]") {
  whole_nodes c(1);
  c.start_all();
  const auto summary = [&c] {
    return nlohmann::json::parse(c.get(0, "/-/status?nodes=1"))["verdict"]["summary"].dump();
  };
  c.host(0).set_pool_delay(30s, 30s);
  c.world.run_for(20s);
  CHECK_THAT(summary(), Catch::Contains("not responding. Query results may be incomplete."));
  c.host(0).set_pool_delay(20us, 1ms);
  c.world.run_for(20s);
  CHECK_THAT(summary(), Catch::Contains("The node is up and query results are complete."));
}

TEST_CASE("R11: the status reports a write that hangs, even if other disk operations succeed",
          "[node]") {
  whole_nodes c(1);
  c.start_all();
  const auto reports_disk = [&c] {
    return c.get(0, "/-/status").find("disk_unresponsive") != std::string::npos;
  };
  // The free space is measured once a second, and the first line takes about 50 ms to be written.
  c.world.run_for(500ms);
  c.host(0).set_pool_delay(60s, 60s);
  c.post(0, "/ingest/lines?ack=fast", "a line\n");
  c.world.run_for(100ms);
  c.host(0).set_pool_delay(20us, 1ms);
  c.world.run_for(20s);
  CHECK(reports_disk());
  c.world.run_for(45s);
  CHECK_FALSE(reports_disk());
}

TEST_CASE("R11: a store reports a merge that does not finish within a minute", "[node]") {
  whole_nodes c(1);
  c.config[0].st.consume.target_age = 10s;
  c.start_all();
  const auto reports_merge = [&c] {
    return c.get(0, "/-/status").find("merge_stalled") != std::string::npos;
  };
  REQUIRE(c.send(0, "a line\n"));
  for (int i = 0; i < 100 && !c.get(0, "/ingest/_segmentstate").starts_with("1 pending"); ++i) {
    c.world.run_for(100ms);
  }
  c.world.run_for(1s);
  c.host(0).set_pool_delay(100s, 100s);
  c.world.run_for(65s);
  CHECK_FALSE(reports_merge());
  c.host(0).set_pool_delay(20us, 1ms);
  c.world.run_for(10s);
  CHECK(reports_merge());
  c.world.run_for(60s);
  CHECK_FALSE(reports_merge());
}

TEST_CASE("sick disk: an idle node reports that it is not ready if the disk has no inodes left",
          "[node]") {
  whole_nodes c(1);
  c.start_all();
  c.host(0).disk().set_out_of_files(true);
  c.world.run_for(3s);
  CHECK_THAT(c.get(0, "/-/ready"), Catch::Contains("the disk has no inodes left"));
  CHECK_THAT(attention_of_disk(c), Catch::Contains("cannot write to data/store: "));
  c.host(0).disk().set_out_of_files(false);
  c.world.run_for(3s);
  CHECK(c.get(0, "/-/ready") == "OK\n");
  CHECK_FALSE(c.host(0).disk().contents("data/store/starts.tmp"));
}

TEST_CASE(
    "sick disk: after a failed sync, a node reports that it is not ready until a sync succeeds",
    "[node]") {
  one_node n;
  REQUIRE(n.start());
  n.host.disk().fail_syncs(true);
  const auto s = n.connect(n.durable());
  n.write(*s, "a line\n");
  n.world.run_for(5s);
  const answer ready = n.get("/-/ready");
  CHECK(ready.status == 503);
  CHECK_THAT(ready.body, Catch::Contains("cannot write to /data/ingest: "));
  n.host.disk().fail_syncs(false);
  n.world.run_for(10s);
  CHECK(n.get("/-/ready").status == 200);
  CHECK(n.lines() == std::vector<std::string>{"a line"});
}

TEST_CASE("disk trouble: the suggested fix depends on the error that the disk returned", "[node]") {
  CHECK(node::trouble_of("data/store", env::disk_space{1, 2}, {}).empty());
  CHECK_THAT(trouble(EFBIG), Catch::Contains("prlimit --fsize=unlimited"));
  CHECK_THAT(trouble(EDQUOT), Catch::Contains("quota of the user"));
  CHECK_THAT(trouble(EACCES), Catch::Contains("permission to write to the directory"));
  CHECK_THAT(trouble(EIO), Catch::Contains("Check dmesg"));
  CHECK_THAT(trouble(ENOSPC), Catch::Contains("free up disk space"));
  const result<env::disk_space> gone = fail(errc::not_found, "statvfs data/store: it is gone");
  CHECK_THAT(node::trouble_of("data/store", gone, {}), Catch::Contains("restore the directory"));
}

TEST_CASE(
    "write watch: a write error is not cleared until a file has successfully grown to the size at "
    "which the write failed",
    "[node]") {
  sim::disk disk;
  disk.plant_directory("/data/quarantine");
  by_hand clock;
  watched_filesystem fs(disk, clock);
  const auto known = [&fs] { return fs.failures().last("/data").has_value(); };
  auto big = fs.create("/data/big");
  REQUIRE((*big)->append("12345"));
  CHECK_FALSE(known());
  disk.set_capacity(disk.used() + 2);
  CHECK_FALSE((*big)->append("67890"));
  CHECK(known());
  CHECK_FALSE(fs.failures().last("/dat"));
  disk.set_capacity(1000);
  auto small = fs.create("/data/small");
  REQUIRE((*small)->append("1"));
  CHECK(known());  // Writing a small file does not prove that a large one would succeed.
  REQUIRE((*big)->append("67890"));
  CHECK_FALSE(known());
}

TEST_CASE("write watch: a small probe file checks whether an idle disk is still failing",
          "[node]") {
  sim::disk disk;
  disk.plant_directory("/data");
  by_hand clock;
  watched_filesystem fs(disk, clock);
  const auto sick = [&] {
    node::try_a_file(fs, "/data");
    return fs.failures().last("/data").has_value();
  };
  CHECK_FALSE(sick());
  disk.fail_syncs(true);
  CHECK(sick());
  clock.at += 1h;
  CHECK(sick());
  disk.fail_syncs(false);
  CHECK_FALSE(sick());
  CHECK(disk.files().empty());
}

TEST_CASE(
    "write watch: old write failures expire, and errors caused by a file's name are not treated as "
    "disk failures",
    "[node]") {
  sim::disk disk;
  disk.plant_file("/data/old", "x");
  by_hand clock;
  watched_filesystem fs(disk, clock);
  CHECK_FALSE(fs.create("/data/old"));
  CHECK_FALSE(fs.remove("/data/none"));
  CHECK_FALSE(fs.failures().last("/data"));
  disk.set_read_only(true);
  CHECK_FALSE(fs.remove("/data/old"));
  CHECK(fs.failures().last("/data/"));
  clock.at += node::write_failure_memory;
  CHECK_FALSE(fs.failures().last("/data"));
}

}  // namespace oklog::node_test
