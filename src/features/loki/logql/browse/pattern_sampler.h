// Turns pattern counts into the response of the `patterns` route. It samples lines of the most
// frequent patterns and fits a LogQL pattern to each sample (shape_pattern.h). Calls may block.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "oklog/query/shape_table.h"
#include "oklog/record/record.h"

namespace oklog::logql {

inline constexpr std::size_t counted_patterns_max = 300;

struct counted_pattern {
  std::string text;   // for `|>`
  std::string level;  // A value of detected_level.
  std::uint64_t lines = 0;
  std::vector<std::uint64_t> counts = {};  // One count per time bucket.
};

class pattern_sampler {
 public:
  explicit pattern_sampler(shape_table shapes);

  // Keeps the line as a sample if its pattern is counted and no sample has the same punctuation.
  void add(const record_view& r);
  // Returns the IDs of lines to fetch and pass to add(), most important first. Their patterns have
  // no sample yet, and the example in the table may be truncated or contain metadata.
  std::vector<ulid> wanted_lines() const;

  // These two assign lines that the table has counted to a level. All other lines get the level
  // "unknown". `lines` must have the same time buckets as the table.
  void assign_level(std::string_view level, const record_view& r, std::uint32_t span);
  void assign_level(std::string_view level, const shape_table& lines);
  // Returns false if none of the lines that still lack a level can have this one.
  bool may_have_level(line_level level) const;

  // Returns one entry for each pattern and level, with the most frequent first. Identical LogQL
  // patterns are counted together.
  std::vector<counted_pattern> patterns() const;
  // Returns the number of lines whose patterns were left out because of counted_patterns_max.
  std::uint64_t omitted_lines() const { return omitted_lines_; }

 private:
  struct sampled_pattern {
    pattern_count_row row;
    std::vector<std::string> lines = {};  // Without their metadata.
    std::unordered_set<std::uint64_t> layouts = {};
    std::size_t bytes = 0;
    std::map<std::string, std::vector<std::uint64_t>, std::less<>> counts_by_level = {};
    std::uint64_t lines_with_level = 0;

    void count(std::string_view level, std::size_t span, std::uint64_t more);
  };
  sampled_pattern* find(std::string_view shape);
  sampled_pattern* find(const pattern_count_row& row);

  std::vector<sampled_pattern> shapes_;  // The most frequent come first.
  std::unordered_map<pattern_id, std::size_t, pattern_id_hash> by_id_;
  family_set families_;
  field_reader reader_;
  std::string room_;
  bool saw_metadata_ = false;
  std::uint64_t omitted_lines_ = 0;
};

}  // namespace oklog::logql
