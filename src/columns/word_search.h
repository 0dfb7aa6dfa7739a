// Finds the lines of an open block that contain a word, without rebuilding the lines.
//
// Each literal, dictionary entry and text value is searched once. Partial matches are tracked
// across a value's boundary only if the adjacent literal allows the word to cross there. Numbers,
// timestamps and IDs are decompressed only if they can contain the word's characters.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "columns/column_decoder.h"
#include "columns/line_paths.h"
#include "oklog/columns/reader.h"
#include "oklog/columns/word_overlap.h"

namespace oklog::columns {

// Searches one block for one word. The word must not exceed `word_overlap::bytes_max`.
class word_search {
 public:
  word_search(open_block& block, column_decoder& decoder, line_paths& paths,
              const word_finder& word)
      : block_(block), decoder_(decoder), paths_(paths), word_(word), overlap_(word) {}

  // Implements `reader::find_word()`.
  result<> find(std::vector<word_mark>& out);

 private:
  struct searched_column {
    word_crossings ends;              // Empty if the word crosses no value's boundary.
    std::vector<std::uint8_t> holds;  // One flag per value. Empty if the word touches no value.
    std::span<const std::string_view> texts;  // Needed only if the word crosses a value.
    std::size_t next = 0;
  };
  // Describes a piece that may contain part of the word.
  struct step {
    std::string_view literal;
    prefix_match_bits begun = 0;        // The partial matches at the end of the literal.
    bool holds = false;                 // True if the literal contains the whole word.
    searched_column* column = nullptr;  // Null if the value contains no part of the word.
  };

  void find_crossings();
  result<> search_column(std::uint32_t number);
  result<> search_dictionary(std::uint32_t number);
  result<bool> may_touch(std::uint32_t number);
  void search_values(std::span<const std::string_view> values, searched_column& column) const;
  bool may_leave(const fragment_graph::piece& piece) const;
  void plan_steps();
  void mark_lines(std::span<word_mark> out);
  bool follow(const step& s, prefix_match_bits& places) const;

  open_block& block_;
  column_decoder& decoder_;
  line_paths& paths_;
  const word_finder& word_;
  word_overlap overlap_;
  std::vector<searched_column> columns_;
  std::vector<step> steps_;
  std::vector<std::uint32_t> step_begins_;  // Offsets into `steps_`, one per run plus the end.
};

}  // namespace oklog::columns
