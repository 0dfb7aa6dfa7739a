// Stores the pattern and level of each line of a block. This is small enough for the file's cache,
// so later pattern queries need no text, whatever their time range and buckets.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/query/histogram.h"
#include "oklog/query/value_dictionary.h"
#include "oklog/query/where.h"
#include "oklog/segment/block.h"
#include "oklog/segment/erased_memo.h"

namespace oklog {

struct pattern_counts {
  std::vector<match_total> totals;
  std::vector<pattern_lines> patterns;
  std::vector<pattern_lines::service> services;

  scan_batch batch() const { return {totals, pattern_batch{patterns, services}}; }
};

class block_pattern_counts {
 public:
  class encoder {
   public:
    // Returns the line's kind, numbered from 1. The last line of each kind is its example and must
    // outlive the encoder. `for_others` means that `line` also represents lines with other text.
    std::uint32_t kind_of(std::string_view line, bool for_others);
    // The result is valid until the next call of kind_of().
    masked_line shape_of(std::uint32_t number) const;
    // Replaces the example of a kind, for callers that do not visit the lines in order.
    void set_example(std::uint32_t number, std::string_view line) {
      last_lines_[number - 1] = line;
    }
    // `kinds` has the kind of each line of the block, or 0 to exclude the line. The result lists
    // the kinds in the order of their first lines.
    std::string finish(std::span<const std::uint32_t> kinds) const;

   private:
    field_reader reader_;
    value_dictionary keys_;
    std::vector<std::string_view> last_lines_;
    std::string key_;
  };

  static std::string encode(const batch& records);
  // REQUIRES: `encoded` came from encode() or encoder::finish(), and outlives this object.
  explicit block_pattern_counts(std::string_view encoded);

  // Fills the empty `shapes` with the patterns, and returns the index of each line's pattern.
  std::vector<std::uint32_t> list(std::vector<masked_line>& shapes) const;

  // Returns true if the `open` conditions test only the pattern and the level.
  static bool can_decide(const where_clause& where, where_clause::condition_bits open);
  // Excludes the lines that fail the `open` conditions. Returns false if that requires their text.
  bool keep_meeting(const where_clause& where, where_clause::condition_bits open);

  // Excludes the `erased` lines, which must outlive this object. Returns false if one of them is
  // the example for remaining lines, because finding another example requires the text.
  bool leave_out(const erased_lines& erased);

  // Counts the remaining lines. `ids` must have one topic and ascend, and `labels` may be null. If
  // `reader` is null, only the totals are computed.
  pattern_counts count(const block_columns& ids, const stream_labels* labels,
                       const histogram_axis& axis, group_reader* reader);

 private:
  // Describes the lines that share a pattern and a level.
  struct kind {
    masked_line shape;
    bool may_name_level = false;  // A `level` field may have an unrecognized value.
    bool has_former_id = false;   // The pattern of their first line also selects these entries.
    std::string_view last_line;
    bool wanted = true;
    // These members describe the lines that have not been added to the counts yet.
    std::uint64_t lines = 0;
    ulid first = {};
    ulid last = {};
    line_level level = line_level::none;
    std::vector<std::uint32_t> of_service = {};  // Line counts, indexed by service number.
  };
  class stream_facts;

  void note_run(const id_run& run, stream_facts& streams);
  void flush(std::string_view topic, std::uint32_t span, const stream_facts& streams,
             pattern_counts& out);

  std::vector<kind> kinds_;
  bytes_reader lines_;                   // The kind number of each line.
  std::span<const erased_line> erased_;  // The erased lines that count() has not reached yet.
  std::uint32_t next_line_ = 0;
};

}  // namespace oklog
