// Tests that a store detects its missing segment files, and does not report false losses.
#include "oklog/store/segment_list.h"

#include "oklog/segment/names.h"
#include "oklog/segment/segment_copy.h"
#include "oklog/store/file_restore_job.h"
#include "store/store_world.h"

using namespace oklog;
using namespace oklog::test;
using namespace std::chrono_literals;

namespace {

constexpr const char* note = "/store/quarantine/missing-segments";

// A store with one segment in each of two partitions, and with its segment list on disk.
struct listed_store {
  sim::disk disk;
  store_world world;
  segment_ptr first;
  segment_ptr second;

  listed_store() {
    REQUIRE(world.open(disk));
    REQUIRE(world.consume(lines(first_ms, 1, 300)));
    REQUIRE(world.consume(lines(first_ms + window_ms, 1001, 40)));
    world.list();
    first = world.log().live()[0];
    second = world.log().live()[1];
  }
  void remove(const segment_ptr& s) { REQUIRE(disk.remove("/store/" + s->name)); }
  std::vector<listed_segment> after_restart() {
    REQUIRE(world.open(disk));
    return world.log().missing();
  }
};

}  // namespace

TEST_CASE(
    "segments: the segment list can be saved and loaded, and is rejected if any bit is changed",
    "[store]") {
  const listed_store s;
  const segment_inventory list{17, {listed(*s.first), listed(*s.second)}};
  const std::string text = to_text(list);
  const auto read = parse_segment_list(text);
  REQUIRE(read);
  CHECK(read->starts == 17);
  CHECK(read->segments == list.segments);
  for (std::size_t i = 0; i < text.size(); ++i) {
    std::string damaged = text;
    damaged[i] = static_cast<char>(damaged[i] ^ 1);
    CHECK_FALSE(parse_segment_list(damaged));
    CHECK_FALSE(parse_segment_list(text.substr(0, i)));
  }
}

TEST_CASE(
    "segments: a missing file is reported with its name, time range and line count until it is "
    "restored",
    "[store]") {
  listed_store s;
  const std::string bytes = *s.disk.contents("/store/" + s.first->name);
  s.remove(s.first);
  for (int start = 0; start < 3; ++start) {
    const auto missing = s.after_restart();
    REQUIRE(missing.size() == 1);
    CHECK(missing[0] == listed(*s.first));
    CHECK(s.world.log().lacks_something());
    CHECK(s.world.log().quarantined() == 0);
    CHECK(s.world.log().segments() == 1);
    (void)s.world.retain();
    CHECK(s.world.log().missing().size() == 1);
    if (start == 1) s.world.list();
  }
  CHECK(in_words(listed(*s.first)).find(": 300 records from 2024-10-") != std::string::npos);
  CHECK(s.disk.contents(note)->find(s.first->name + " 300 ") != std::string::npos);
  s.disk.plant_file("/store/" + s.first->name, bytes);
  CHECK(s.after_restart().empty());
  CHECK_FALSE(s.disk.contents(note));
}

TEST_CASE(
    "segments: deleting the file that records a lost segment clears the report, but later losses "
    "are still reported",
    "[store]") {
  listed_store s;
  s.remove(s.first);
  REQUIRE(s.after_restart().size() == 1);
  s.world.list();
  REQUIRE(s.disk.remove(note));
  CHECK(s.after_restart().empty());
  s.world.list();
  s.remove(s.second);
  REQUIRE(s.after_restart().size() == 1);
  CHECK(s.world.log().missing()[0].name == s.second->name);
}

TEST_CASE(
    "segments: a lost segment is detected at startup even if the loss cannot be recorded on disk",
    "[store]") {
  listed_store s;
  s.remove(s.first);
  s.disk.set_read_only(true);
  CHECK(s.after_restart().size() == 1);
  (void)s.world.retain();
  CHECK(s.world.log().missing().size() == 1);
  s.disk.set_read_only(false);
  s.world.list();
  CHECK(s.disk.contents(note));
  CHECK(s.after_restart().size() == 1);
}

TEST_CASE(
    "segments: a lost segment is recorded only once, even if the segment list cannot be written",
    "[store]") {
  listed_store s;
  s.remove(s.first);
  s.disk.set_read_only(true);
  REQUIRE(s.after_restart().size() == 1);
  s.disk.set_read_only(false);
  s.disk.plant_directory("/store/segments.tmp");  // This blocks only the write of the list.
  for (int i = 0; i < 3; ++i) s.world.list();
  (void)s.world.retain();
  CHECK(s.disk.contents(note));
  CHECK(s.world.log().missing().size() == 1);
}

TEST_CASE(
    "K20: a newly lost segment is not confused with an earlier loss that was already repaired",
    "[store]") {
  listed_store s;
  const std::string bytes = *s.disk.contents("/store/" + s.first->name);
  s.remove(s.first);
  REQUIRE(s.after_restart().size() == 1);
  auto job = s.world.log().begin_quarantine_compared();
  REQUIRE(job);
  job->run();
  REQUIRE(s.world.log().end_damage(std::move(*job)));
  CHECK(s.world.log().missing().empty());
  s.world.list();
  s.disk.plant_file("/store/" + s.first->name, bytes);
  s.remove(s.second);
  CHECK(s.after_restart().size() == 1);
}

TEST_CASE("K52: a deleted file is restored under its name, or is still reported as missing",
          "[store]") {
  listed_store s;
  const std::string path = "/store/" + s.first->name;
  const std::string bytes = *s.disk.contents(path);
  s.remove(s.first);
  const bool writable = GENERATE(true, false);
  s.disk.set_read_only(!writable);
  auto job = s.world.log().begin_restore(s.first);
  REQUIRE(job);
  CHECK(s.world.log().may_move_files_of(s.first->footer.partition));
  CHECK_FALSE(s.world.log().begin_restore(s.first));
  job->run();
  CHECK(s.world.log().end_restore(*job).has_value() == writable);
  CHECK((s.world.log().find(s.first->name) != s.first) == writable);
  s.disk.set_read_only(false);
  CHECK(s.disk.contents(path).value_or("") == (writable ? bytes : ""));
  CHECK(s.after_restart().size() == (writable ? 0U : 1U));
}

TEST_CASE("K52: an unfinished file does not hide a missing file of the same partition", "[store]") {
  listed_store s;
  s.remove(s.first);
  const store_name unfinished{s.first->footer.partition, format(ulid{1, 2}), segment_state::active};
  s.disk.plant_file("/store/" + format(unfinished), "half a copy");
  CHECK(s.after_restart().size() == 1);
}

TEST_CASE("segments: a missing segment is no longer reported after its retention period",
          "[store]") {
  listed_store s;
  s.remove(s.first);
  REQUIRE(s.after_restart().size() == 1);
  s.world.clock.pass(24h * 9);
  (void)s.world.retain();
  // After such a large jump, the store distrusts the clock for an hour.
  s.world.clock.pass(2h);
  (void)s.world.retain();
  CHECK(s.world.log().missing().empty());
  CHECK_FALSE(s.disk.contents(note));
}

TEST_CASE("segments: files changed by an older oklog version are not reported as lost", "[store]") {
  listed_store s;
  // The older version increments the startup counter, ignores the list, and deletes a segment that
  // other stores hold.
  s.disk.plant_file("/store/starts", "2\n");
  s.remove(s.first);
  CHECK(s.after_restart().empty());
  s.world.list();
  s.remove(s.second);
  CHECK(s.after_restart().size() == 1);
}

TEST_CASE("segments: no segment is reported as lost if the segment list is missing or damaged",
          "[store]") {
  listed_store s;
  s.remove(s.first);
  SECTION("the segment list is missing") {
    REQUIRE(s.disk.remove("/store/segments"));
  }
  SECTION("the segment list is damaged") {
    s.disk.bit_flip("/store/segments", 60);
  }
  CHECK(s.after_restart().empty());
}

TEST_CASE(
    "segments: a file that was replaced by a merge is not reported as lost, but a deleted file is",
    "[store]") {
  sim::disk disk;
  store_world world;
  REQUIRE(world.open(disk));
  for (std::uint64_t i = 0; i < 4; ++i) REQUIRE(world.consume(lines(first_ms + i, 1 + i, 50)));
  REQUIRE(world.consume(lines(first_ms + window_ms, 1000, 50)));
  world.list();
  const std::string other = world.log().live().back()->name;
  world.clock.pass(3h);
  REQUIRE(world.compact_all() > 0);
  REQUIRE(disk.remove("/store/" + other));
  REQUIRE(world.open(disk));
  REQUIRE(world.log().missing().size() == 1);
  CHECK(world.log().missing()[0].name == other);
}

TEST_CASE("segments: a quarantined file is not reported as missing and does not hide other losses",
          "[store]") {
  listed_store s;
  const std::string damaged = s.first->name;
  REQUIRE(s.disk.make_dirs("/store/quarantine"));
  REQUIRE(s.disk.rename("/store/" + damaged, "/store/quarantine/" + damaged));
  s.world.clock.pass(1s);
  CHECK(s.after_restart().empty());
  REQUIRE(s.world.consume(lines(first_ms, 1, 300)));  // Simulate a repair.
  s.world.list();
  REQUIRE(s.disk.remove("/store/" + s.world.log().live()[0]->name));
  CHECK(s.after_restart().size() == 1);
}

TEST_CASE("segments: the segment list is written only when it changes, and at a limited rate",
          "[store]") {
  listed_store s;
  CHECK_FALSE(s.world.log().begin_list());
  REQUIRE(s.world.consume(lines(first_ms + 5000, 5000, 10)));
  CHECK_FALSE(s.world.log().begin_list());  // The list was written a moment ago.
  s.world.clock.pass(11s);
  auto job = s.world.log().begin_list();
  REQUIRE(job);
  CHECK_FALSE(s.world.log().begin_list(true));  // Only one write can run at a time.
  job->run();
  s.world.log().end_list(std::move(*job));
  CHECK_FALSE(s.world.log().begin_list(true));
}

TEST_CASE(
    "damage: corruption found during a read is reported, and is still reported after a restart",
    "[store]") {
  listed_store s;
  s.disk.bit_flip("/store/" + s.first->name, s.first->footer.blocks.front().offset + 100);
  CHECK_FALSE(load_block(s.first->block(0)));
  CHECK(s.world.log().damaged().empty());
  s.world.log().look_at_doubts();
  REQUIRE(s.world.log().damaged().size() == 1);
  CHECK(s.world.log().damaged()[0]->name == s.first->name);
  auto job = s.world.log().begin_note_damaged();
  REQUIRE(job);
  job->run();
  REQUIRE(s.world.log().end_damage(std::move(*job)));
  CHECK_FALSE(s.world.log().begin_note_damaged());
  REQUIRE(s.world.open(s.disk));
  REQUIRE(s.world.log().damaged().size() == 1);
  CHECK(s.world.log().damaged()[0]->name == s.first->name);
  s.world.log().note_sound(s.first->name);
  REQUIRE(s.world.log().begin_note_damaged());
}

TEST_CASE("damage: a read error while copying a segment to another store is reported as damage",
          "[store]") {
  listed_store s;
  segment_copy copy(s.first);
  s.disk.fail_operation(s.disk.operations() + 1);
  CHECK_FALSE(copy.next(1000));
  s.world.log().look_at_doubts();
  REQUIRE(s.world.log().damaged().size() == 1);
  CHECK(s.world.log().damaged()[0]->name == s.first->name);
}
