// Tests that recovery reports queue files that were shortened or deleted, and nothing else.
#include <catch2/catch.hpp>

#include "ingest/harness.h"
#include "oklog/segment/file_header.h"

namespace oklog::ingest::synced_count_tests {
namespace {

// Leaves one queue file with three synced lines in the given state, and returns its path.
std::string leave_file(sim::disk& disk, const std::string& state) {
  harness h(disk);
  REQUIRE(h.open());
  for (const char* line : {"one\n", "two\n", "three\n"}) {
    h.send(line, modality::durable);
    REQUIRE(h.write());
  }
  if (state != ".active") h.write_and_flush();
  if (state == ".pending") REQUIRE(h.next());
  std::string path = data_files(disk).at(0);
  REQUIRE(path.ends_with(state));
  return path;
}

void copy_disk(const sim::disk& from, sim::disk& to, bool with_notes = true) {
  for (const std::string& f : from.files()) {
    if (with_notes || !f.starts_with("/data/segments/")) to.plant_file(f, *from.contents(f));
  }
}

TEST_CASE("K25: a shortened or zeroed queue file counts as lost exactly if it lacks lines") {
  sim::disk clean;
  const std::string path = leave_file(clean, GENERATE(".active", ".flushed", ".pending"));
  const bool zeroed = GENERATE(false, true);
  const std::string bytes = *clean.contents(path);
  for (std::size_t size = 0; size <= bytes.size(); ++size) {
    sim::disk disk;
    copy_disk(clean, disk);
    disk.plant_file(path, bytes.substr(0, size) + std::string(zeroed ? bytes.size() - size : 0, 0));
    harness h(disk);
    for (int start = 0; start < 3; ++start) {
      INFO(path << " has " << size << " of " << bytes.size() << " bytes at start " << start);
      REQUIRE(h.open());
      REQUIRE(h.log->lost().count() == (h.seen().size() == 3 ? 0 : 1));
    }
  }
}

TEST_CASE("K25: a deleted queue file counts as lost until its stand-in leaves the quarantine") {
  sim::disk disk;
  const std::string path = leave_file(disk, GENERATE(".active", ".flushed", ".pending"));
  harness h(disk);
  const int restarts = GENERATE(0, 2);
  for (int i = 0; i < restarts; ++i) REQUIRE(h.open());
  REQUIRE(disk.remove(data_files(disk).at(0)));
  for (int start = 0; start < 3; ++start) {
    REQUIRE(h.open());
    CHECK(h.log->lost().count() == 1);
  }
  CHECK(data_files(disk).at(0).ends_with(".flushed.missing"));
  REQUIRE(disk.remove(data_files(disk).at(0)));
  REQUIRE(h.open());
  CHECK(h.log->lost().none());
}

TEST_CASE("K25: a queue file that an older version moved to the stores is not missing") {
  sim::disk disk;
  REQUIRE(disk.remove(leave_file(disk, ".flushed")));
  disk.plant_file("/data/starts", "2\n");  // The older version counted its start.
  harness h(disk);
  REQUIRE(h.open());
  CHECK(h.log->lost().none());
  CHECK(disk.list("/data/segments")->empty());
}

TEST_CASE("K25: a shortened queue file of an older version counts as lost") {
  sim::disk clean;
  const std::string path = leave_file(clean, ".flushed");
  const std::string bytes = *clean.contents(path);
  const std::size_t without_trailer = bytes.size() - flush_trailer_bytes;
  const std::size_t size =
      GENERATE_COPY(file_header_bytes, without_trailer - 1, without_trailer, bytes.size());
  sim::disk disk;
  copy_disk(clean, disk, false);
  disk.plant_file(path, bytes.substr(0, size));
  harness h(disk);
  for (int start = 0; start < 2; ++start) {
    REQUIRE(h.open());
    CHECK(h.log->lost().none() == (size >= without_trailer));
  }
}

}  // namespace
}  // namespace oklog::ingest::synced_count_tests
