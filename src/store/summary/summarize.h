// Makes the summary of a block (rule L7). For each name it says what field_reader::find() says of
// the text alone, or that this is unknown.
#pragma once

#include <string_view>

#include "oklog/segment/block_values.h"
#include "oklog/segment/summaries.h"

namespace oklog {

// Summaries say nothing about other names.
inline bool is_summarized(std::string_view name) {
  return !name.empty() && name.size() <= block_value_bytes_max;
}
// Under this name they list a block's streams, each as a u64.
inline constexpr std::string_view summary_of_streams;

// `records` are those of the block. A block of text also gets its column of levels. Errors: those
// of its columns.
result<block_summary> summarize(encoded_block& block, const batch& records);

}  // namespace oklog
