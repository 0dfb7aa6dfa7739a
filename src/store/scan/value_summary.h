// Counts a block's lines by the value of a field in their text, and caches the counts (see
// segment/block_values.h). The caller must handle labels, which override fields of the same name.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/fields.h"
#include "oklog/segment/block_reader.h"
#include "oklog/segment/block_values.h"

namespace oklog {

// This class is not thread-safe, and its results are valid until the next call. `head` is the
// block's header frame, which the caller has already verified.
class value_summaries {
 public:
  // Returns the counts from the cache or the block's own column, or null if neither has them.
  const name_values* find(const block_ref& ref, std::string_view head, std::string_view name);
  // Like find(), but computes and caches missing counts from the text. Returns null if it cannot.
  const name_values* make(const block_ref& ref, std::string_view head, std::string_view name);

 private:
  struct counted {
    std::string value;
    std::uint32_t lines;
    std::uint32_t last;  // The last line that had this value.
  };

  void look_up(const block_ref& ref, std::string_view head);
  // Returns whether there are few enough values to list them.
  bool count(const batch& records, std::string_view name);
  bool count_value(std::string_view value, std::uint32_t line);
  std::string column_with(std::string_view name, bool few) const;

  std::optional<block_values> values_;  // The summary of the current block.
  block_reader texts_;
  field_reader reader_;
  std::vector<counted> counted_;
  std::uint32_t lines_ = 0;  // The number of lines that have the field.
};

}  // namespace oklog
