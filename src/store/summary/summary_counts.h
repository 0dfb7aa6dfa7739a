// Counts matches in files grouped by service from the blocks' streams and summaries (rule L7).
#pragma once

#include <span>
#include <vector>

#include "store/scan/group_counter.h"
#include "store/scan/scan_task.h"
#include "store/summary/summary_judge.h"

namespace oklog {

// Counting from indexes stops when a table reaches this size, so that the scan that counts the rest
// can account for its memory.
inline constexpr std::size_t index_table_bytes_max = std::size_t{8} * 1024 * 1024;

// Returns the reason why the matches in this range of IDs cannot be counted as a whole, if any.
std::optional<decline_reason> why_not_countable(const query& q, const histogram_axis& axis,
                                                const ulid& min, const ulid& max);

// Divides a block into rows, which are groups of lines that the query matches and groups
// identically. Summaries do not record which values occur together, so rows can differ only by
// stream or by one field.
class summary_counter {
 public:
  // The caller sets the file of `judge`, and the file and topic of `streams`.
  summary_counter(const scan_plan& plan, summary_judge& judge, file_streams& streams)
      : by_(plan.empty.fields().get()), judge_(judge), streams_(streams) {}

  // Adds the block's matches to `out`, or returns the reason why the block has to be opened.
  std::optional<decline_reason> count(const summary_selection& block, const stream_list& streams,
                                      std::string_view topic, std::uint32_t span,
                                      group_counter& out);

 private:
  struct row {
    std::size_t begin;  // The row's offset in `groups_`.
    std::size_t size;
    std::uint64_t lines;
  };

  bool divide_by_streams(const summary_selection& all);
  bool divide_by_values(const stream_kind& kind, summary_selection some);
  bool add_row(const stream_kind& kind, const summary_selection& some, std::uint64_t lines);

  const grouping* by_;
  summary_judge& judge_;
  file_streams& streams_;
  std::vector<row> rows_;
  std::string groups_;
};

// Returns true if count_by_summaries() may be able to count the block. This function does no I/O.
bool may_count_by_summary(const scan_task& task, const scan_block& block);
// Adds to `counts` and `stats` the blocks that can be counted without opening them, and returns
// their numbers. This call may wait for I/O.
std::vector<std::size_t> count_by_summaries(const scan_task& task,
                                            std::span<const scan_block> blocks,
                                            time_histogram& counts, query_stats& stats);

}  // namespace oklog
