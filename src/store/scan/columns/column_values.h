// What each line of a columnar block has under one name of a grouping, as a number. A number
// means the same in all blocks, so that lines can be counted in arrays.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/grouping.h"
#include "oklog/query/value_dictionary.h"
#include "store/scan/columns/column_field.h"
#include "store/scan/columns/integer_cache.h"
#include "store/scan/columns/line_selector.h"

namespace oklog {

// For one thread at a time.
class column_values {
 public:
  static constexpr std::uint32_t none = 0;
  // In place of a number: the line has one plain number, which is in amounts().
  static constexpr std::uint32_t amount = ~0U;

  struct counted_value {
    std::uint32_t number;
    std::uint32_t lines;
  };

  // For by.asked()[name]; `by` outlives it. `with_amounts`: plain numbers need no text.
  column_values(const grouping& by, std::size_t name, bool with_amounts);

  // The number for these values, and the reverse: the values as append_values() encodes them.
  std::uint32_t number_of(std::span<const std::string_view> values);
  const value_dictionary& encoded() const { return encoded_; }

  // Begins a block in which no line has a value yet.
  void clear(std::uint32_t lines);
  // Reads the values of the selected lines. With `any_order` they may end up at other lines than
  // their own, which saves reading; that REQUIRES that all lines are selected.
  result<> read(columns::reader& block, const line_selection& selected, bool any_order, bool loose);
  // With `any_order` and `loose`, the values of a column of texts get no numbers, and their lines
  // are left over at the end. They seldom repeat, so a number would only cost a second lookup.
  std::span<const std::string_view> loose() const { return loose_; }
  // The lines that a dictionary has already counted are left over in the same way.
  std::span<const counted_value> counted() const { return counted_; }
  void set(std::uint32_t begin, std::uint32_t end, std::uint32_t number);
  void set_missing(std::uint32_t begin, std::uint32_t end, std::uint32_t number);

  // For each line of the block.
  std::span<const std::uint32_t> numbers() const { return numbers_; }
  std::span<const double> amounts() const { return amounts_; }
  // Whether every line has an amount.
  bool only_amounts() const { return only_amounts_; }
  // Whether some line has several values, and whether one has too many.
  bool any_array() const { return any_array_; }
  bool any_cut() const { return any_cut_; }

 private:
  using line_list = std::span<const std::uint32_t>;  // of each item of a part

  result<> read_codes(column_field& field, const field_part& part, line_list lines);
  result<> count_entries(column_field& field, const field_part& part);
  void spread_counted(std::uint32_t first_line);
  result<> read_integers(column_field& field, const field_part& part, line_list lines);
  void read_texts(std::span<const std::string_view> texts, line_list lines,
                  const line_selection& selected);
  std::string_view encode(std::span<const std::string_view> values);
  void set_amounts(std::span<const std::int64_t> integers, unsigned decimals, line_list lines);
  std::uint32_t tag_of(const columns::integer_form& form);

  const grouping* by_;
  std::size_t name_;
  bool with_amounts_;
  value_dictionary encoded_;
  value_dictionary forms_;
  integer_cache integers_;  // by form and integer
  // Faster, for the small integers of one form: the number of each, or `none`.
  std::vector<std::uint32_t> small_integers_;
  std::uint32_t small_tag_ = 0;
  bool only_amounts_ = false;
  bool any_array_ = false;
  bool any_cut_ = false;
  std::vector<std::uint32_t> numbers_;
  std::vector<double> amounts_;
  std::vector<std::uint32_t> of_entries_;
  std::vector<std::uint32_t> all_lines_;  // 0, 1, 2, ...
  std::vector<counted_value> counted_;
  std::string buffer_;
  std::span<const std::string_view> loose_;  // valid until the thread reads another field
};

}  // namespace oklog
