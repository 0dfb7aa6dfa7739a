// Counts the selected lines of columnar blocks without their text: over time, by fields, or for a
// calculation. What it learns about values carries over to the next block, so it is meant to live
// for many of them.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "oklog/query/histogram.h"
#include "store/scan/columns/column_calc.h"
#include "store/scan/columns/column_tally.h"
#include "store/scan/columns/column_values.h"
#include "store/scan/columns/line_selector.h"

namespace oklog {

class series_counter;

// For one thread at a time.
class column_counter {
 public:
  explicit column_counter(const time_histogram& empty);
  ~column_counter();

  // Returns false if the text is needed. Then, and after an error, nothing was counted. `labels`
  // may be null. REQUIRES: the selection is exact.
  result<bool> count(columnar_block& block, const block_columns& ids, const stream_labels* labels,
                     const line_selection& selected);

  // For lines that are counted in other ways. It is not complete: see add_to().
  time_histogram& counts() { return counts_; }
  // What takes its place for a metric query; else null.
  series_counter* series() { return series_.get(); }
  // Hands over all that was counted; the counter is of no further use.
  void add_to(time_histogram& total) &&;
  std::size_t bytes() const;  // of memory, roughly

 private:
  // Consecutive lines of a block that have something in common.
  struct stream_lines {
    std::uint32_t begin;
    std::uint32_t end;
    std::size_t origin;  // index into origins_
  };
  struct span_lines {
    std::uint32_t end;
    std::uint32_t topic;
    std::uint32_t span;
  };

  void divide(const block_columns& ids, const stream_labels* labels);
  result<bool> read_field(std::size_t name, columnar_block& block, const line_selection& selected);

  time_histogram counts_;
  std::unique_ptr<series_counter> series_;
  std::vector<column_values> fields_;
  column_tally tally_;
  column_calc calc_;
  std::vector<stream_lines> streams_;
  std::vector<span_lines> spans_;
  field_reader reader_;
  std::vector<record_origin> origins_;
};

}  // namespace oklog
