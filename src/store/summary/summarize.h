// Builds the summary of a block (rule L7). For each field, the summary either lists what
// field_reader::find() returns for the text alone, or marks the field as unknown.
#pragma once

#include <string_view>

#include "oklog/query/fields.h"
#include "oklog/query/shortcuts.h"
#include "oklog/segment/block_values.h"
#include "oklog/segment/summaries.h"
#include "store/summary/level_formats.h"

namespace oklog {

// Summaries contain no information about names that fail this test.
inline bool is_summarized(std::string_view name) {
  return !name.empty() && name.size() <= block_value_bytes_max &&
         without_wrappers(name) != url_path_field;
}
// Summaries list a block's streams under this empty name, each encoded as a u64.
inline constexpr std::string_view summary_of_streams;

// Summarizes `block`, whose records are `records`, and adds a levels column to the header of a text
// or template block. Fails if the block's columns cannot be read. Such a block's lines are parsed
// once per template unless `disabled` has `template_fields`. Several threads may call this at once.
// The levels are marked as unknown if one of `formats` changes the level of a line (rule L14).
result<block_summary> summarize(encoded_block& block, const batch& records,
                                shortcut_set disabled = {},
                                const level_formats& formats = all_level_formats());
// Does the same without any shortcut, for the rare jobs that do not know which ones are disabled.
inline result<block_summary> summarize_each_line(encoded_block& block, const batch& records) {
  return summarize(block, records, shortcut_set::all());
}

}  // namespace oklog
