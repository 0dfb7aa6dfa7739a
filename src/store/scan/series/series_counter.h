// Gathers the samples of a block's lines without their text. Lines that a question cannot tell
// apart have the same sample: those of one class of streams, with one level and one outline. What
// it learns carries over to the next block, so it is meant to live for many of them.
//
//   runs().find(...), then choose_streams(...), then count(...)
#pragma once

#include <memory>
#include <span>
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

  wanted_runs& runs() { return runs_; }
  // As wanted_runs::keep_chosen().
  bool choose_streams(const block_choice& choice);
  // If so, the caller fills levels() before count().
  bool needs_levels() const;
  std::vector<line_level>& levels() { return levels_; }

  // `columns` uses the block, or is null for a block of text. Returns false if the block's whole
  // text is needed. Then, and after an error of the block, nothing was counted. REQUIRES:
  // `columns`, with our rules of fields, if the question reads text.
  result<bool> count(column_search* columns);

 private:
  // What carries over. It is forgotten as a whole when it grows too large.
  struct learned {
    explicit learned(series_counts& counts);
    stream_classes classes;
    block_outlines outlines;
    outline_samples samples;
  };
  // A line that has to be sampled by itself.
  struct single_line {
    const wanted_runs::run* run;
    std::uint32_t offset;
  };

  void find_samples(block_outlines* outlines, std::uint64_t stream_codes);
  void add_samples();
  void add_single_lines(std::string_view text);

  series_counts& counts_;
  const series_question& question_;
  std::unique_ptr<learned> learned_;
  wanted_runs runs_;
  std::vector<line_level> levels_;  // of each line of the block; empty if they do not matter
  key_numbers codes_;
  std::vector<outline_sample> by_code_;
  std::vector<outline_sample> by_line_;  // of each wanted line
  std::vector<single_line> singles_;
  std::vector<std::uint32_t> single_numbers_;  // in the block
};

}  // namespace oklog
