// Finds the lines of an open block that have a word, without putting them together.
//
// Each literal, dictionary entry and text is searched once. The literals beside a value say where
// the word could cross its ends, and only there is it followed from one to the next. Numbers, times
// and ids are unpacked only if their alphabet allows the word.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "columns/column_decoder.h"
#include "columns/line_paths.h"
#include "oklog/columns/reader.h"
#include "oklog/columns/word_overlap.h"

namespace oklog::columns {

// For one block and one word, which word_overlap must be able to take.
class word_search {
 public:
  word_search(open_block& block, column_decoder& decoder, line_paths& paths,
              const word_finder& word)
      : block_(block), decoder_(decoder), paths_(paths), word_(word), overlap_(word) {}

  // As reader::find_word().
  result<> find(std::vector<word_mark>& out);

 private:
  struct searched_column {
    word_crossings ends;                      // none if no value is crossed
    std::vector<std::uint8_t> holds;          // for each value; empty if the word touches none
    std::span<const std::string_view> texts;  // if some are crossed
    std::size_t next = 0;
  };
  // A piece that may have some of the word.
  struct step {
    std::string_view literal;
    word_places begun = 0;              // by the end of the literal
    bool holds = false;                 // the literal has all of it
    searched_column* column = nullptr;  // null: the value has none of it
  };

  void find_crossings();
  result<> search_column(std::uint32_t number);
  result<> search_dictionary(std::uint32_t number);
  result<bool> may_touch(std::uint32_t number);
  void search_values(std::span<const std::string_view> values, searched_column& column) const;
  bool may_leave(const piece_graph::piece& piece) const;
  void plan_steps();
  void mark_lines(std::span<word_mark> out);
  bool follow(const step& s, word_places& places) const;

  open_block& block_;
  column_decoder& decoder_;
  line_paths& paths_;
  const word_finder& word_;
  word_overlap overlap_;
  std::vector<searched_column> columns_;
  std::vector<step> steps_;
  std::vector<std::uint32_t> step_begins_;  // for each run, and one more
};

}  // namespace oklog::columns
