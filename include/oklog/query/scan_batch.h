// The forms in which a scan passes many matches to an aggregation at once. A batch only borrows its
// data, which stays valid until the access path that produced it runs again.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/level.h"
#include "oklog/query/value_dictionary.h"
#include "oklog/record/record.h"

namespace oklog {

struct shaped_lines;  // See tables/block_table.h.

// Every aggregation accepts single lines. These are the kinds of batches that it may also accept.
enum class batch_kind : std::uint8_t { groups, columns, patterns, samples, shaped_lines };

// The number of matches in one topic and time bucket.
struct match_total {
  std::string_view topic;
  std::uint32_t span;
  std::uint64_t lines;
};

// Lines that have the same values in all of the query's fields.
struct group_lines {
  std::string_view groups;  // The values, as append_values() encodes them.
  std::uint32_t span;
  std::uint64_t lines;
};
using group_batch = std::span<const group_lines>;

// The values of one field in a block. Each value has a number that is the same in all batches.
struct coded_field {
  static constexpr std::uint32_t none = 0;      // The line lacks the field.
  static constexpr std::uint32_t amount = ~0U;  // The line's value is in `amounts`.
  struct counted_value {
    std::uint32_t number;
    std::uint32_t lines;
  };

  const value_dictionary* encoded;         // Maps numbers to the output of append_values().
  std::span<const std::uint32_t> numbers;  // Indexed by line.
  std::span<const double> amounts;         // Indexed by line.
  bool only_amounts;
  // If the order of the lines does not matter, the values of the last lines are listed here.
  std::span<const counted_value> counted;
  std::span<const std::string_view> loose;
};
// Provides the exact IDs of a block's lines, which are slow to decode.
struct block_ids {
  ulid lowest;
  std::function<result<std::vector<ulid>>()> read;  // Returns the ID of each line of the block.
};
struct column_batch {
  std::span<const coded_field> fields;
  std::span<const std::uint32_t> lines;  // Ascending. The batch's totals divide them into buckets.
  block_ids ids = {};
};

// Lines that have the same pattern and lie in the same time bucket.
struct pattern_lines {
  struct service {
    std::string_view name;
    std::uint64_t lines;
  };
  std::string_view shape;
  std::uint32_t span;
  std::uint64_t lines;
  ulid first;
  ulid last;
  line_level level;
  std::string_view last_line;
  std::size_t services_end;  // The entry's services begin where those of the previous entry end.
};
struct pattern_batch {
  std::span<const pattern_lines> patterns;
  std::span<const pattern_lines::service> services;
};

// The samples of a metric query.
struct sample_batch {
  struct sample {
    std::uint32_t key;  // An index into `keys`.
    std::uint32_t span;
    std::int64_t time_ns;
    double value;
  };
  struct count {
    std::uint32_t key;
    std::uint32_t span;
    std::uint32_t lines;
  };
  struct line {
    record_view record;
    std::optional<line_level> level;
  };
  std::span<const std::string_view> keys;
  std::span<const sample> samples;
  std::span<const count> counts;  // These replace samples if the query only counts lines.
  std::span<const line> lines;    // The samples of these lines still have to be computed.
  bool unlabelled;                // Some samples come from lines with unknown labels.
};

// A default-constructed batch has no matches.
struct scan_batch {
  std::span<const match_total> totals = {};
  std::variant<group_batch, column_batch, pattern_batch, sample_batch, const shaped_lines*>
      details = group_batch();
};

}  // namespace oklog
