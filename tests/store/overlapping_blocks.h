// Generates interleaved lines from several services, and splits them into blocks as in a file that
// is sorted by service.
#pragma once

#include <map>
#include <tuple>

#include "store/service_files.h"
#include "store/store_world.h"

namespace oklog::test::overlapping {

// Returns one record per millisecond, from streams 1 to `services`. Every seventh record of a
// stream is a stack trace.
inline plain_records turns(std::uint64_t services, std::uint64_t begin, std::uint64_t end) {
  plain_records all;
  for (std::uint64_t n = begin; n < end; ++n) {
    std::string text = R"({"level":"info","n":)" + std::to_string(n) + R"(,"user":"u)";
    text += std::to_string(xxh3_64("user", n)) + R"(","msg":"request served"})";
    if (n / services % 7 == 3) text += "\n\tat main";
    all.push_back({ulid::make(first_ms + n, 1 + n % services, n / services), "pods", text});
  }
  return all;
}

// Puts each stream into its own blocks, with separate blocks for its stack traces (rule L4).
inline std::vector<batch> blocks_of(const plain_records& records, std::size_t block_records) {
  std::map<std::tuple<std::string, std::uint64_t, bool>, std::vector<batch>> groups;
  for (const plain_record& r : sorted(records)) {
    auto& group = groups[{r.topic, r.id.stream(), r.text.find('\n') != std::string::npos}];
    if (group.empty() || group.back().records() == block_records) group.emplace_back();
    group.back().add({r.id, r.topic, r.text, false});
  }
  std::vector<batch> all;
  for (const auto& [key, group] : groups) all.insert(all.end(), group.begin(), group.end());
  return all;
}

struct document_set {
  segment_ptr put(const std::vector<batch>& blocks, bool columnar = false) {
    REQUIRE(disk.make_dirs("/s"));
    return std::make_shared<const store_segment>(
        service_files::write(disk, "/s", blocks, labels, columnar, ++files));
  }
  std::string bytes_of(const segment_ptr& s) const { return *disk.contents(s->file->path); }

  sim::disk disk;
  stream_labels labels;
  std::uint64_t files = 0;
};

}  // namespace oklog::test::overlapping
