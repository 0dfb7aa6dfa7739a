// The outlines of the lines of a columnar block (value_judge.h), without assembling any text. What
// it learns about forms carries over to the next block.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "oklog/query/value_dictionary.h"
#include "store/scan/series/added_forms.h"
#include "store/scan/series/form_planner.h"
#include "store/scan/series/judged_column.h"

namespace oklog {

// For one thread at a time.
class block_outlines {
 public:
  static constexpr std::uint64_t no_outline = ~std::uint64_t{0};

  // `reading` outlives it.
  explicit block_outlines(const line_reading& reading)
      : passes_number_(reading.passes_number), judge_(reading), planner_(reading, judge_) {}

  // Turns to a block, which must stay open. All codes will be below `code_limit`. False if it has
  // too many forms. Errors are those of the block.
  result<bool> read(columns::reader& block, const added_parts& added, std::uint64_t code_limit);

  // Lines of the block with equal codes have equal outlines. REQUIRES: ascending lines.
  std::uint64_t move_to(std::uint32_t line);

  // All that follows is about that line, and REQUIRES that it has an outline.
  // The value that may be passed on (line_reading::passed), if the outline has a digit in its
  // place.
  std::optional<double> passed_number() const;
  std::optional<std::string_view> passed_text();  // valid until the next call of any function
  // What tells its outline from those of all blocks.
  void append_key(std::string& out, bool passes_text);
  // Replaces `out` and its added part. Returns what stands in the place of a passed value, which
  // differs in its digit and in its length between the two variants.
  std::string write(std::string& out, added_part& added, bool passes_text, bool second_variant);

  const read_names& names() const { return judge_.names(); }
  std::size_t bytes() const { return plan_bytes_; }  // of what it has learned, roughly

 private:
  // A place in a form whose column is not ignored.
  struct watched_place {
    std::uint32_t place;
    judged_column* values;
    std::uint32_t* next;      // the column's next value
    std::uint32_t value = 0;  // of the current line
  };
  struct block_form {
    std::uint32_t number = 0;         // among those of all blocks
    const form_plan* plan = nullptr;  // null: its lines have no outline
    std::vector<watched_place> watched = {};
    const watched_place* passed = nullptr;
  };

  block_form find_form(std::size_t form, const columns::reader& block);
  bool is_kept(const watched_place& w, bool passes_text) const;
  result<> read_columns(columns::reader& block);
  void watch(std::size_t form, std::uint64_t code_limit);

  const bool passes_number_;
  value_judge judge_;
  form_planner planner_;
  value_dictionary known_forms_;
  std::deque<std::optional<form_plan>> plans_;  // of those
  std::size_t plan_bytes_ = 0;
  std::string form_key_;

  // Of the current block:
  added_forms lines_;
  std::vector<block_form> forms_;
  std::deque<judged_column> judged_;       // some may be spare
  std::vector<judged_column*> of_column_;  // null: it is ignored
  std::vector<std::uint32_t> next_value_;  // of each column
  std::uint32_t next_line_ = 0;
  std::size_t form_ = 0;  // of the current line
};

}  // namespace oklog
