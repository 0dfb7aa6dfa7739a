// Gathers the samples of a block's lines without their text. Lines that a question cannot tell
// apart have the same sample: those of one class of streams, with one level and one outline. What
// it learns carries over to the next block, so it is meant to live for many of them.
//
//   turn_to(...), runs().find(...), choose_streams(...), then count(...)
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/query/series_counts.h"
#include "store/scan/columns/column_search.h"
#include "store/scan/series/outline_samples.h"
#include "store/scan/series/wanted_runs.h"

namespace oklog {

// For one thread at a time.
class series_counter {
 public:
  // `counts` outlives it.
  explicit series_counter(series_counts& counts);

  // Begins a block. `head`: its checked header frame, which must stay valid. It may be empty if the
  // block has no added parts, and `ids` are given.
  void turn_to(std::string_view head, std::optional<block_columns> ids = {});
  // Decodes them on the first call. Errors are those of decode_columns().
  result<const block_columns*> ids();
  // Whether the text or the metadata of its lines may change their samples.
  bool needs_outlines() const { return needs_outlines_; }

  wanted_runs& runs() { return runs_; }
  // As wanted_runs::keep_chosen().
  result<bool> choose_streams(const block_choice& choice);
  // If so, the caller fills levels() before count().
  bool needs_levels() const;
  std::vector<line_level>& levels() { return levels_; }

  // `columns` uses the block, or is null for a block of text. Returns false if the block's whole
  // text is needed. Then, and after an error of the block, nothing was counted. REQUIRES:
  // `columns`, with our rules of fields, if it needs outlines.
  result<bool> count(column_search* columns);

 private:
  // What carries over. It is forgotten as a whole when it grows too large.
  struct learned {
    explicit learned(series_counts& counts);
    stream_classes classes;
    block_outlines outlines;
    outline_samples samples;
  };
  // The lines of one span, stream and level.
  struct line_group {
    const wanted_runs::run* run;  // that has the first of them
    std::uint32_t sample;         // in by_code_
    std::uint32_t lines = 0;
  };

  bool metadata_matters() const;
  result<bool> read_outlines(column_search& columns, std::uint64_t code_limit);
  std::uint32_t sample_number(const wanted_runs::run& run, line_level level, std::uint64_t outline);
  line_level level_of(std::uint32_t line) const {
    return levels_.empty() ? line_level::none : levels_[line];
  }
  void find_groups();
  bool count_groups();
  void find_samples();
  void add_samples(const block_columns* timed);
  void add_single_lines(std::string_view text, const block_columns& all);

  series_counts& counts_;
  const series_question& question_;
  std::unique_ptr<learned> learned_;
  // Of the current block:
  std::string_view head_;
  std::optional<block_columns> ids_;
  bool needs_outlines_ = false;
  std::uint64_t stream_codes_ = 0;  // combinations of a class and a level
  wanted_runs runs_;
  std::vector<line_level> levels_;  // of each line of the block; empty if they do not matter
  key_numbers codes_;
  std::vector<outline_sample> by_code_;  // the first is for lines without an outline
  std::vector<line_group> groups_;
  std::vector<std::uint32_t> by_line_;            // for each wanted line, an index into that
  std::vector<double> numbers_;                   // of the lines that pass one
  std::vector<const wanted_runs::run*> singles_;  // of each line that has to be sampled by itself
  std::vector<std::uint32_t> single_numbers_;     // in the block
};

}  // namespace oklog
