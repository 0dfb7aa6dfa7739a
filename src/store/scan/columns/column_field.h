// Reads one field from an open columnar block, with the same results as field_reader::find() gives
// for `text.NAME`. The caller must handle labels and CSV columns, which override the text.
//
// A field usually has one part, and each line that has the field is in exactly one part. Item i of
// a part belongs to line i if `part.every_line` is set, and otherwise to lines(part)[i]. Data is
// read and decoded only on request. The same text may appear in several entries or parts.
//
// After read(), handle each of parts() according to its shape:
//   coded:     Evaluate each of entries() once, skipping `missing` ones. Then look up each of
//              codes(), or add up the entries' counts to count the whole block.
//   integers:  If the bounds in `part.form` are not enough, loop over integers(), which
//              columns::integer_formatter can convert to text.
//   texts:     Loop over texts().
//   no_value:  The field is an object or an empty array in these lines.
#pragma once

#include <cstdint>
#include <deque>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/columns/reader.h"
#include "oklog/query/field_texts.h"
#include "oklog/query/fields.h"

namespace oklog {

enum class field_layout : std::uint8_t { coded, integers, texts, no_value };

struct field_part {
  field_layout shape = field_layout::texts;
  std::uint32_t size = 0;   // The number of codes, integers, texts or lines without a value.
  bool every_line = false;  // There is one item for each line of the block.
  bool repeats = false;     // A line may have several consecutive texts (an array).
  const columns::integer_form* form = nullptr;  // This is set only for integers.
  std::uint32_t index = 0;                      // The part's index in parts().
};

struct field_entry {
  std::string_view text;
  std::uint32_t count = 0;  // The number of the part's items that have this code.
  bool missing = false;     // The value is `null`, `-` or no level, so its items must be ignored.
};

// This class is not thread-safe, but several instances may share a block. Results are valid until
// the next read(), provided that the block stays open. Errors come from reading the block.
class column_field {
 public:
  // Uses only name.name(). Parses the text if the block's columns are outdated for this field.
  result<> read(columns::reader& block, const field_name& name);
  // Like read(), but ignores unsplit lines and wrapped lines. Do not use it for the level.
  result<> read_cut_lines(columns::reader& block, const field_name& name);
  // Returns true if `name` is the alias `service`, and a line without that field may have a field
  // `service_name`. The columns of `name` are then not enough. This overwrites parts().
  result<bool> needs_service_names(columns::reader& block, const field_name& name);

  // The result is empty if no line has the field.
  std::span<const field_part> parts() const { return parts_; }

  // REQUIRES: the part has the matching shape.
  result<std::span<const field_entry>> entries(const field_part& part);
  result<std::span<const std::uint16_t>> codes(const field_part& part);
  result<std::span<const std::int64_t>> integers(const field_part& part);
  std::span<const std::string_view> texts(const field_part& part) const;
  // Returns the line of each item, in ascending order. This is unnecessary if `part.every_line`.
  result<std::span<const std::uint32_t>> lines(const field_part& part);

 private:
  static constexpr std::uint32_t no_column = UINT32_MAX;

  struct source {
    std::uint32_t column = no_column;
    std::vector<std::uint32_t> picked;  // Each item's index in the column, or empty for all.
    std::vector<std::uint32_t> lines;   // `lines` and `entries` are filled on first use.
    std::vector<field_entry> entries;
    std::vector<std::string_view> texts;
  };

  void begin(columns::reader& block, const field_name& name);
  result<> add_named_columns();
  void find_columns(std::string_view name);
  result<> add_from_text(const field_name& name);
  result<> add_url_paths(const field_name& name);
  result<bool> add_levels();
  result<bool> columns_are_independent();
  result<> add_column(std::uint32_t column);
  // If `keyed_lines` is not empty, keys count only in those lines.
  result<> add_line_by_line(const std::vector<bool>& keyed_lines = {});
  void take_line(std::span<const columns::occurrence> places, source& out);
  result<> add_whole_lines(const field_name& name);
  result<> add_wrapped_lines(const field_name& name);
  result<bool> is_in_every_line();
  result<bool> may_wrap(std::uint32_t column, const field_name& name);
  result<std::vector<bool>> lines_with_field();
  result<> add_wrapper(std::uint32_t column, const field_name& name);
  void add_found(const field_values& found, std::uint32_t owner, source& out,
                 std::vector<std::uint32_t>& owners);
  void add_texts_and_valueless(const std::vector<std::uint32_t>& owners, std::uint32_t column,
                               std::vector<std::uint32_t> source::*which);
  source& next_source(std::uint32_t column);
  void add_part(field_layout shape, std::size_t size, bool repeats = false);
  std::string_view decoded(columns::value_kind kind, std::string_view value);

  columns::reader* block_ = nullptr;
  std::vector<std::uint32_t> named_;  // The columns that have the field's name.
  std::uint32_t whole_ = no_column;
  std::uint32_t level_ = no_column;
  std::span<const std::uint16_t> levels_;  // If not empty, only lines with `no_level_` are read.
  std::uint16_t no_level_ = 0;
  bool cuts_queries_ = false;  // If true, `named_` are the `path` columns that give `url_path`.
  std::vector<field_part> parts_;
  std::deque<source> sources_;  // There is one for each part, plus spares for reuse.
  std::vector<columns::occurrence> places_;
  std::vector<std::span<const std::string_view>> unread_;  // The remaining values of each column.
  std::vector<std::uint32_t> valueless_;
  field_texts memory_;
  field_reader reader_;
};

}  // namespace oklog
