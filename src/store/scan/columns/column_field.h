// What the lines of an open columnar block have under one name: exactly what field_reader::find
// says for `text.NAME`. Labels and CSV columns decide before the text, and are left to the caller.
//
// The field comes in parts; usually there is one. A line that has the field is in exactly one part.
//
//   TRY(field.read(block, name));
//   for (const field_part& part : field.parts()) {
//     switch (part.shape) {
//       coded:     judge each of entries(part) once. To count a whole block, add up their counts;
//                  otherwise look each of codes(part) up. Skip entries that are `missing`.
//       integers:  part.form has the lowest and the highest, which may settle the question; else
//                  loop over integers(part). columns::integer_formatter gives the text of one.
//       texts:     texts(part), one by one.
//       no_value:  these lines have an object or an empty array there.
//     }
//   }
//
// Item i of a part belongs to line i if `part.every_line`, else to lines(part)[i]. Whatever is not
// asked for is not read or decoded. The same text may come in several entries or parts.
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

enum class field_shape : std::uint8_t { coded, integers, texts, no_value };

struct field_part {
  field_shape shape = field_shape::texts;
  std::uint32_t size = 0;   // of its items: codes, integers, texts, or lines without a value
  bool every_line = false;  // it has one item for each line of the block
  bool repeats = false;     // texts only: a line may have several, one after the other (an array)
  const columns::integer_form* form = nullptr;  // integers only
  std::uint32_t index = 0;                      // in parts()
};

struct field_entry {
  std::string_view text;
  std::uint32_t count = 0;  // of the part's items with this code
  bool missing = false;     // such items count as not being in the part: `null`, `-`, no level
};

// For one thread at a time; keeps its buffers. Several may read from one block at once. Results are
// valid until the next read(), and while the block stays open. Errors are those of the block.
class column_field {
 public:
  // Uses only name.name(). REQUIRES: block.rules() == field_rules.
  result<> read(columns::reader& block, const field_name& name);
  // The same without lines that stayed whole, and without wrapped ones. Not for the level.
  result<> read_cut_lines(columns::reader& block, const field_name& name);

  // Empty if no line has the field.
  std::span<const field_part> parts() const { return parts_; }

  // Each REQUIRES the shape that it is for.
  result<std::span<const field_entry>> entries(const field_part& part);
  result<std::span<const std::uint16_t>> codes(const field_part& part);
  result<std::span<const std::int64_t>> integers(const field_part& part);
  std::span<const std::string_view> texts(const field_part& part) const;
  // The line of each item, ascending. For any part, but needless if it has every line.
  result<std::span<const std::uint32_t>> lines(const field_part& part);

 private:
  static constexpr std::uint32_t no_column = UINT32_MAX;

  // Where the items of a part come from.
  struct source {
    std::uint32_t column = no_column;
    std::vector<std::uint32_t> picked;  // the column's value for each item; empty: all in turn
    std::vector<std::uint32_t> lines;   // empty until they are known
    std::vector<field_entry> entries;   // likewise
    std::vector<std::string_view> texts;
  };

  void begin(columns::reader& block, const field_name& name);
  result<> add_named_columns();
  void find_columns(std::string_view name);
  result<bool> add_levels();
  result<bool> columns_are_independent();
  result<> add_column(std::uint32_t column);
  result<> add_line_by_line();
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
  void add_part(field_shape shape, std::size_t size, bool repeats = false);
  std::string_view decoded(columns::value_kind kind, std::string_view value);

  columns::reader* block_ = nullptr;
  std::vector<std::uint32_t> named_;  // the columns with the name
  std::uint32_t whole_ = no_column;
  std::uint32_t level_ = no_column;
  std::span<const std::uint16_t> levels_;  // unless empty, only lines with `no_level_` are left
  std::uint16_t no_level_ = 0;
  std::vector<field_part> parts_;
  std::deque<source> sources_;  // one for each part, and spare ones
  std::vector<columns::occurrence> places_;
  std::vector<std::span<const std::string_view>> unread_;  // of each column
  std::vector<std::uint32_t> valueless_;
  field_texts memory_;
  field_reader reader_;
};

}  // namespace oklog
