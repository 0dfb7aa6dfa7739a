// Computes the outlines (see value_classifier.h) of a columnar block's lines without rebuilding
// their text. The plans for forms are reused across blocks. The class is not thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "oklog/query/value_dictionary.h"
#include "store/scan/series/added_forms.h"
#include "store/scan/series/classified_column.h"
#include "store/scan/series/form_planner.h"

namespace oklog {

class block_outlines {
 public:
  static constexpr std::uint64_t no_outline = ~std::uint64_t{0};

  // `reading` must outlive this object.
  explicit block_outlines(const line_reading& reading)
      : passes_number_(reading.passes_number), judge_(reading), planner_(reading, judge_) {}

  // Begins a block, which must stay open. All codes will be below `code_limit`. Returns false if
  // the block has too many forms, and fails if it is unreadable.
  result<bool> read(columns::reader& block, const added_parts& added, std::uint64_t code_limit);

  // Returns a code. Within a block, equal codes mean equal outlines. `line` must keep increasing.
  std::uint64_t move_to(std::uint32_t line);

  // The next four functions describe the current line, which must have an outline. The first two
  // return the value for line_reading::passed, if the outline has a digit in its place.
  std::optional<double> passed_number() const;
  std::optional<std::string_view> passed_text();  // Any later call invalidates the result.
  // Appends a key that identifies the outline across all blocks.
  void append_key(std::string& out, bool passes_text);
  // Writes the outline to `out` and its metadata range to `added`. Returns the placeholder for the
  // passed value, which has a different digit and length in the two variants.
  std::string write(std::string& out, added_part& added, bool passes_text, bool second_variant);

  const read_names& names() const { return judge_.names(); }
  std::size_t bytes() const { return plan_bytes_; }  // The approximate size of the plans.

 private:
  // A position in a form whose column is not ignored.
  struct watched_position {
    std::uint32_t place;
    classified_column* values;
    std::uint32_t* next;      // The index of the column's next value.
    std::uint32_t value = 0;  // The index of the current line's value.
  };
  struct block_form {
    std::uint32_t number = 0;         // This identifies the form across all blocks.
    const form_plan* plan = nullptr;  // This is null if the form's lines have no outline.
    std::vector<watched_position> watched = {};
    const watched_position* passed = nullptr;
  };

  block_form find_form(std::size_t form, const columns::reader& block);
  bool is_kept(const watched_position& w, bool passes_text) const;
  result<> read_columns(columns::reader& block);
  void watch(std::size_t form, std::uint64_t code_limit);

  const bool passes_number_;
  value_classifier judge_;
  form_planner planner_;
  value_dictionary known_forms_;
  std::deque<std::optional<form_plan>> plans_;  // There is one for each known form.
  std::size_t plan_bytes_ = 0;
  std::string form_key_;

  // The remaining members describe the current block.
  added_forms lines_;
  std::vector<block_form> forms_;
  std::deque<classified_column> judged_;       // Some entries may be spares for reuse.
  std::vector<classified_column*> of_column_;  // An entry is null if the column is ignored.
  std::vector<std::uint32_t> next_value_;  // The index of each column's next value.
  std::uint32_t next_line_ = 0;
  std::size_t form_ = 0;  // The form of the current line.
};

}  // namespace oklog
