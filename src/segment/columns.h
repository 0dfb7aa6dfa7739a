// The columns of a block: what is known of its records besides their text.
// docs/dev/format.md, section "Columns", draws them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/record/stream_labels.h"
#include "oklog/segment/block.h"

namespace oklog {

enum class column_type : std::uint8_t {
  topics = 0x81,
  ids = 0x82,
  lengths = 0x83,
  continuations = 0x84,
  packed_ids = 0x88,  // in the place of `ids`
  // Optional: who does not know them has the records all the same.
  labels = 0x05,
  values = 0x06,
  added = 0x07,
  levels = 0x09,
  added_names = 0x0a,
  label_topics = 0x0b,
};
inline constexpr std::uint8_t column_required = 0x80;

// Appends each column with its type and length; that of labels where there are any in `labels`.
void put_columns(std::string& out, const batch& records, const stream_labels& labels);

// Any other one.
void put_column(std::string& out, column_type type, std::string_view bytes);

// `streams`: only the first record of each stream, without its time.
enum class id_detail : std::uint8_t { records, streams };

// Bounded by `records` and by the bytes themselves: no claim allocates more than they could hold.
// Whether the parts agree with the text is batch::from_parts' to say.
// Errors: corruption; invalid for a required column that this build does not know.
result<block_columns> read_columns(std::string_view bytes, std::uint32_t records,
                                   id_detail detail = id_detail::records);

// What stands in the column of this type, behind its head; nothing where it is not there.
inline constexpr std::size_t column_head_bytes = 5;  // type, length
std::optional<std::string_view> find_column(std::string_view bytes, column_type type);

// The column "ids" alone.
void put_ids(std::string& out, const std::vector<id_run>& runs);
result<std::vector<id_run>> read_ids(std::string_view bytes, std::uint32_t records,
                                     id_detail detail = id_detail::records);

// Larger tables are refused before anything is allocated for them.
inline constexpr std::size_t label_table_bytes_max = std::size_t{64} * 1024 * 1024;  // uncompressed

// Appends the column "labels" (docs/dev/format.md, "Labels"). Shared sets are written once.
void put_label_table(std::string& out, const stream_labels& labels);
// Returns the column "label topics" that goes with `table`, the column of these labels. It is empty
// if no entry has a topic.
std::string label_topics_column(const stream_labels& labels, std::string_view table);
// `topics` is the column "label topics", if the block has one. Error: corruption.
result<stream_labels> read_label_table(std::string_view bytes, std::string_view topics = {});
// Reads both columns from among a block's columns. The table is empty if there are none.
result<stream_labels> read_label_columns(std::string_view columns);

}  // namespace oklog
