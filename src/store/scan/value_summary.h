// Counts the lines of a block by the value of a field in their text, on first use, and caches the
// counts (segment/block_values.h). The caller handles labels: a label of the same name takes
// precedence.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/segment/block_reader.h"
#include "oklog/segment/block_values.h"

namespace oklog {

// For one thread; reuses its buffers. Results are valid until the next call. `head` is the block's
// header frame, already checked.
class value_summaries {
 public:
  // From the cache or the block's own column. Null if the name has not been counted.
  const name_values* find(const block_ref& ref, std::string_view head, std::string_view name);
  // The same, but otherwise reads the text, and keeps the counts in the file's cache. Null if that
  // is not possible.
  const name_values* make(const block_ref& ref, std::string_view head, std::string_view name);

 private:
  struct counted {
    std::string value;
    std::uint32_t lines;
    std::uint32_t last;  // the last line that had it
  };

  void look_up(const block_ref& ref, std::string_view head);
  // Returns whether there are few enough values to list them.
  bool count(const batch& records, std::string_view name);
  bool count_value(std::string_view value, std::uint32_t line);
  std::string column_with(std::string_view name, bool few) const;

  std::optional<block_values> values_;  // of the current block
  block_reader texts_;
  field_reader reader_;
  std::vector<counted> counted_;
  std::uint32_t lines_ = 0;  // that have the name
};

}  // namespace oklog
