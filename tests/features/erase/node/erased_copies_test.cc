// Tests how erasures interact with repair, commits, drains and damage (rules E7 and E8), and how
// they clean files that queries never read (rule E10).
#include "features/erase/node/erasure_cluster.h"

namespace oklog::node_test::erased_copies {
namespace {

using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

const parameters about_secrets{{"q", "secret"}};

class copies_cluster : public erasure_cluster {
 public:
  explicit copies_cluster(std::size_t count) : erasure_cluster(count) {
    for (node::config& c : config) {
      c.st.repair_every = seconds(2);
      c.st.release_hold = seconds(10);
    }
  }

  // Returns one block of a single stream, with 5 secret lines mixed among 20 plain lines.
  batch mixed(std::uint64_t window) {
    batch b;
    ++stream_;
    for (std::uint64_t i = 0; i < 25; ++i) {
      b.add(ulid::make(window * window_ms + 1000 + i, stream_, i), b.topic_index("web"),
            (i % 5 == 2 ? "secret " : "plain ") + std::to_string(i));
    }
    return b;
  }
  void send_mixed(std::size_t to, std::uint64_t window) {
    REQUIRE(send_records(to, mixed(window)));
    world.run_for(seconds(5));
  }
  // Returns the paths of the files of node `i` that contain `part` in their path.
  std::vector<std::string> named(std::size_t i, std::string_view part) {
    std::vector<std::string> paths = files_of(i);
    std::erase_if(paths, [part](const std::string& p) { return p.find(part) == p.npos; });
    return paths;
  }
  std::string in_store(std::size_t i, const std::string& name) {
    return config[i].st.log.path + "/" + name;
  }
  void damage_first_block(std::size_t i, const std::string& name) {
    const auto segment = open_store_segment(host(i).stored(), config[i].st.log.path, name);
    const store_block& b = segment.value().footer.blocks.front();
    host(i).stored().bit_flip(in_store(i, name), b.offset + b.header.header_frame_bytes + 20);
  }
  std::string obstacles(const ulid& id, std::size_t i = 0) {
    std::string all;
    for (const api::location_receipt& node : receipt(id, i).nodes) {
      for (const std::string& sentence : node.obstacles) all.append(sentence).append("\n");
    }
    return all;
  }
  bool soon_named(const ulid& id, const std::string& text) {
    return soon([&] { return obstacles(id).find(text) != std::string::npos; });
  }
  // Runs for `d`, and fails if any store repairs a segment or reports under-replication.
  void stays_calm(duration d) {
    for (const duration until = world.elapsed() + d; world.elapsed() < until;) {
      for (std::size_t i = 0; i < config.size(); ++i) {
        REQUIRE(metric(i, "oklog_store_under_replicated_partitions") == "0");
        REQUIRE(metric(i, "oklog_store_repaired_segments_total") == "0");
      }
      world.run_for(seconds(1));
    }
  }

 private:
  std::uint64_t stream_ = 1000;
};

}  // namespace

TEST_CASE("E7 history 15: a store does not copy erased lines back from a store that still has them",
          "[node]") {
  copies_cluster c(2);
  c.config[1].st.erase_delay = minutes(2);
  c.start_cluster();
  c.send_mixed(0, c.hour() - 2);
  c.send_hour(0, c.hour() - 3, 5, "secret");  // This whole partition will be erased.
  c.world.run_for(seconds(15));
  const ulid id = c.erase(about_secrets);
  c.stays_calm(seconds(40));
  const std::vector<std::string> left = c.files_with("secret");
  REQUIRE(left.size() == 2);
  for (const std::string& file : left) CHECK(file.starts_with("n1:"));
  CHECK(c.lines(0).size() == 20);
  CHECK(c.lines(1).size() == 20);
  CHECK(c.soon_gone(id));
  c.stays_calm(seconds(10));
  CHECK(c.files_with("secret").empty());
}

TEST_CASE(
    "E7: if a store cannot save the erasure list, its replicas are repaired once rather than "
    "endlessly",
    "[node]") {
  copies_cluster c(3);
  for (node::config& one : c.config) one.st.replication_factor = 3;
  c.start_cluster();
  c.send_mixed(0, c.hour() - 2);
  c.world.run_for(seconds(15));
  c.host(2).stored().set_read_only(true);
  // The erasure applies although too few disks have saved it.
  (void)c.confirm(c.find(about_secrets).value().id);
  c.stays_calm(seconds(10));
  c.world.run_for(minutes(3));
  CHECK(c.metric(0, "oklog_store_repaired_segments_total") == "1");
  for (const std::string& file : c.files_with("secret")) CHECK(file.starts_with("n2:"));
  c.host(2).stored().set_read_only(false);
  CHECK(c.soon([&] { return c.files_with("secret").empty(); }));
  CHECK(c.soon([&] { return c.metric(0, "oklog_store_under_replicated_partitions") == "0"; }));
}

TEST_CASE(
    "E8 history 16: an ingester deletes a queued segment even though the stores discarded its "
    "erased records",
    "[node]") {
  copies_cluster c(2);
  // The long delay ensures that the commit empties the queue before the erasure can.
  for (node::config& one : c.config) one.st.erase_delay = minutes(9);
  c.start_cluster();
  const batch only_secrets = c.lines_of_hour(c.hour() - 3, 5, "secret");
  const batch some_secrets = c.mixed(c.hour() - 2);
  for (const batch* b : {&only_secrets, &some_secrets}) REQUIRE(c.send_records(0, *b));
  c.world.run_for(seconds(3));
  c.erase(about_secrets);
  for (const batch* b : {&only_secrets, &some_secrets}) {
    REQUIRE(c.send_records(1, *b));
    c.world.run_for(seconds(5));
    CHECK(c.named(1, c.config[1].in.path + "/0").empty());
  }
  CHECK(c.lines(0).size() == 20);
}

TEST_CASE("E8 history 17: a store can be drained while erased records are still on its disk",
          "[node]") {
  copies_cluster c(3);
  c.config[2].st.erase_delay = minutes(9);
  c.start_cluster();
  for (std::uint64_t back = 2; back < 8; ++back) c.send_mixed(0, c.hour() - back);
  const ulid id = c.erase(about_secrets);
  c.world.run_for(seconds(10));
  REQUIRE(!c.files_with("secret").empty());
  REQUIRE(c.post(2, "/-/drain") == 200);
  CHECK(c.soon([&] { return c.logged(2, "the store is drained and can be stopped"); }, minutes(3)));
  CHECK(!c.named(2, ".released").empty());
  CHECK(c.lines(0).size() == 120);

  // The lines are also erased from the *.released files that the drain leaves behind (rule E10).
  CHECK(!c.receipt(id).gone);
  c.skip(minutes(9));
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
  CHECK(!c.named(2, ".released").empty());
}

TEST_CASE(
    "E8: a lost store can be removed from the cluster even if the remaining replicas differ in "
    "their erased records",
    "[node]") {
  copies_cluster c(3);
  for (node::config& one : c.config) one.st.repair_after = seconds(20);
  c.config[1].st.erase_delay = minutes(9);
  c.start_cluster();
  for (std::uint64_t back = 2; back < 6; ++back) c.send_mixed(0, c.hour() - back);
  c.erase(about_secrets);
  c.world.run_for(seconds(10));
  c.kill(2);
  c.world.run_for(seconds(40));
  for (std::size_t i = 0; i < 2; ++i) {
    CHECK(c.soon([&] { return c.metric(i, "oklog_store_under_replicated_partitions") == "0"; },
                 minutes(2)));
    CHECK(c.hours_on_disk(i).size() == 4);
  }
  CHECK(c.lines(0).size() == 80);
}

TEST_CASE(
    "E8 history 18: a damaged block that contains an erased record is replaced and removed from "
    "quarantine",
    "[node]") {
  copies_cluster c(2);
  c.config[1].st.erase_delay = minutes(1);
  c.start_cluster();
  c.send_mixed(0, c.hour() - 2);
  const ulid id = c.erase(about_secrets);
  c.world.run_for(seconds(15));
  REQUIRE(c.files_with("secret").size() == 1);  // Only one store still has the lines.
  c.damage_first_block(1, c.segments_on_disk(1).at(0));
  CHECK(c.soon_gone(id));
  CHECK(c.metric(1, "oklog_store_replaced_segments_total") == "1");
  CHECK(c.named(1, "quarantine/").empty());
  c.kill(0);
  CHECK(c.lines(1).size() == 20);
}

TEST_CASE("E10 history 22: lines are erased from the trash, and the files can still be restored",
          "[node]") {
  copies_cluster c(1);
  c.start_cluster();
  c.send_mixed(0, c.hour() - 40);
  c.send_hour(0, c.hour() - 39, 5, "secret");
  c.skip(hours(11));
  REQUIRE(c.soon([&] { return c.named(0, ".trashed").size() == 2; }));
  c.send_hour(0, c.hour() - 2, 1, "secret");
  const ulid id = c.erase(about_secrets);
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
  CHECK(c.receipt(id).late_lines == 10);
  CHECK(c.metric(0, "oklog_store_trash_segments") == "1");

  REQUIRE(c.stop(0) == 0);
  const std::string trashed = c.named(0, ".trashed").at(0);
  const std::string live = trashed.substr(0, trashed.find(".flushed")) + ".flushed";
  REQUIRE(c.host(0).stored().rename(trashed, live));
  c.config[0].st.log.retention.retain = hours(100);
  REQUIRE(c.start(0));
  CHECK(c.lines(0, "where=host%3Dweb1").size() == 20);
  CHECK(c.named(0, "quarantine/").empty());
}

TEST_CASE(
    "E10: erasing lines from a quarantined file keeps its other lines, and the receipt reports any "
    "unreadable data",
    "[node]") {
  copies_cluster c(1);
  c.start_cluster();
  batch two_topics = c.mixed(c.hour() - 2);
  two_topics.add(ulid::make((c.hour() - 2) * window_ms, 5, 0), two_topics.topic_index("a"),
                 "an unreadable line, long enough to be damaged");
  REQUIRE(c.send_records(0, two_topics));
  c.send_hour(0, c.hour() - 30, 1, "old");
  c.world.run_for(seconds(5));
  REQUIRE(c.stop(0) == 0);
  const std::string name = c.segments_on_disk(0).back();
  const std::string path = c.in_store(0, "quarantine/" + name);
  c.damage_first_block(0, name);
  sim::disk& disk = c.host(0).stored();
  disk.bit_flip(c.in_store(0, name), disk.contents(c.in_store(0, name))->size() - 30);
  REQUIRE(c.start(0));
  c.world.run_for(seconds(10));
  REQUIRE(c.named(0, "quarantine/") == std::vector{path});

  const ulid id = c.erase(about_secrets, 0, true);
  CHECK(c.soon([&] { return c.files_with("secret").empty(); }));
  CHECK(c.soon_named(id, path + " cannot be read completely"));
  CHECK(!c.receipt(id).gone);
  CHECK(c.has_text(c.host(0).stored().contents(path).value(), "plain 24"));
  // This erasure can finish, because the damage is in a different partition.
  CHECK(c.soon_gone(c.erase({{"q", "old"}, {"to", "20h"}}, 0, true)));

  REQUIRE(c.host(0).stored().remove(path));
  CHECK(c.soon_gone(id));
}

TEST_CASE(
    "E10: an erasure leaves unused files in the data directory unchanged and lists them in its "
    "receipt",
    "[node]") {
  copies_cluster c(1);
  c.config[0].st.consume.target_age = seconds(3);
  c.start_cluster();
  REQUIRE(c.send_records(0, c.mixed(c.hour() - 2)));
  sim::disk& disk = c.host(0).stored();
  const std::string queued = *disk.contents(c.named(0, c.config[0].in.path + "/0").at(0));
  c.world.run_for(seconds(10));
  const std::string copy = c.in_store(0, "before-the-upgrade.bak");
  const std::string packing = c.config[0].in.path + "/" + format(ulid{1, 1}) + ".packing";
  const std::string quarantined = c.config[0].in.path + "/quarantine/x.active";
  disk.plant_file(copy, *disk.contents(c.in_store(0, c.segments_on_disk(0).at(0))));
  disk.plant_file(packing, queued);
  REQUIRE(disk.make_dirs(c.config[0].in.path + "/quarantine"));
  disk.plant_file(quarantined, queued);
  disk.plant_file(c.in_store(0, "README"), std::string(100, 'x'));

  const ulid id = c.erase(about_secrets);
  CHECK(c.soon_named(id, copy + " is a copy of a segment"));
  REQUIRE(disk.remove(copy));
  CHECK(!c.soon([&] { return c.receipt(id).gone; }, minutes(2)));
  CHECK(c.obstacles(id).starts_with(packing + " is not in use"));
  CHECK(c.files_with("secret") == std::vector{"n0:" + packing});
  CHECK(c.has_text(disk.contents(quarantined).value(), "plain 24"));

  REQUIRE(c.stop(0) == 0);
  REQUIRE(c.start(0));
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
}

TEST_CASE(
    "E10: lines are erased from an ingester's queue even while the queue cannot be moved to the "
    "stores",
    "[node]") {
  copies_cluster c(2);
  c.config[0].st.erase_delay = seconds(12);  // This outlasts the wait for a confirmation.
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 1, "secret");
  c.world.run_for(seconds(3));
  const ulid first = c.erase({{"q", "secret 0"}});
  REQUIRE(c.soon_gone(first));
  REQUIRE(c.stop(1) == 0);  // One store is not enough to empty the queue.
  c.world.run_for(seconds(5));
  c.send_mixed(0, c.hour() - 2);
  c.send_hour(0, c.hour() - 3, 5, "secret");
  const std::string queue = c.config[0].in.path + "/0";
  REQUIRE(c.named(0, queue).size() == 2);

  const ulid id = c.erase_unconfirmed(about_secrets);
  const auto gone_here = [&] { return c.receipt(id).gone_from == 1; };
  CHECK(!gone_here());
  CHECK(c.soon(gone_here));
  CHECK(c.files_with("secret").empty());
  CHECK(c.named(0, queue).size() == 1);

  c.send_mixed(0, c.hour() - 4);
  CHECK(c.soon([&] { return c.files_with("secret").empty(); }));
  CHECK(c.receipt(id).late_lines == 5);

  REQUIRE(c.start(1));
  CHECK(c.soon([&] { return c.named(0, queue).empty(); }));
  CHECK(c.lines(1, "where=host%3Dweb1").size() == 40);
}

TEST_CASE(
    "E10: lines are erased from the end of a queue file even after syncing that file has failed",
    "[node]") {
  copies_cluster c(2);
  c.config[0].in.log.flush_age = seconds(10);
  c.start_cluster();
  c.send_hour(0, c.hour() - 5, 1, "other");
  c.world.run_for(seconds(15));
  REQUIRE(c.stop(1) == 0);  // One store is not enough to empty the queue.
  c.world.run_for(seconds(15));
  c.send_hour(0, c.hour() - 2, 5, "plain");
  sim::disk& disk = c.host(0).disk();
  disk.watch_failures([&disk](const std::string&, const std::string&) { disk.fail_syncs(false); });
  disk.fail_syncs(true);
  c.send_hour(0, c.hour() - 2, 5, "secret");
  c.world.run_for(seconds(15));
  REQUIRE(c.files_with("secret").size() == 2);
  const bool restarted = GENERATE(false, true);
  if (restarted) {
    REQUIRE(c.stop(0) == 0);
    REQUIRE(c.start(0));
    c.world.run_for(seconds(15));
  }

  const ulid id = c.erase_unconfirmed(about_secrets);
  CHECK(c.soon([&] { return c.receipt(id).gone_from == 1; }));
  CHECK(c.files_with("secret").empty());
  CHECK(c.files_with("plain").size() == 1);
}

TEST_CASE("E10: while files in the trash cannot be rewritten, the erasure receipt explains why",
          "[node]") {
  copies_cluster c(1);
  c.start_cluster();
  c.send_mixed(0, c.hour() - 40);
  c.skip(hours(11));
  REQUIRE(c.soon([&] { return c.named(0, ".trashed").size() == 1; }));
  const std::string path = c.named(0, ".trashed").front();
  c.send_hour(0, c.hour() - 2, 1, "secret");
  c.host(0).stored().set_unreadable(path);
  const ulid id = c.erase(about_secrets);
  CHECK(c.soon_named(id, "cannot check " + path));
  CHECK(!c.soon([&] { return c.receipt(id).gone; }, seconds(30)));
  c.host(0).stored().set_unreadable(path, false);
  CHECK(c.soon_gone(id));
  CHECK(c.files_with("secret").empty());
}

}  // namespace oklog::node_test::erased_copies
