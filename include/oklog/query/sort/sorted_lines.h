// Fetches the lines that a sort_table has ranked, and formats them in sorted order (rule K67).
//
// Lines arrive in the order of their IDs, so they have to be buffered. If they exceed the memory
// limit, those that come last in the result are discarded and fetched again in a later round:
//
//   while (const auto round = lines.next_round()) {
//     // Pass each match of `*round` to add(), and then call take_output() until it returns "".
//   }
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "oklog/query/record_writer.h"
#include "oklog/query/sort/sort_table.h"

namespace oklog {

// Returns the query and the empty table that rank the matches of `q`.
query ranking_query(query q);
time_histogram make_ranking(const sort_request& request, const extraction& extracted);

class sorted_lines {
 public:
  // `ranking` comes from make_ranking(), has counted all matches, and must outlive this object.
  // The buffer holds at most `bytes_max` bytes, or one line if that is longer.
  sorted_lines(const query& q, time_histogram& ranking, std::size_t bytes_max);

  // Returns the query for the next lines, or nullopt if all lines have been returned.
  std::optional<query> next_round();
  void add(const record_view& r);
  std::string take_output();

  // Makes `covered` partial if a ranked line was not found. `fetched` is the rounds' coverage.
  void report_missing(const coverage& fetched, coverage& covered) const;
  json report() const { return table_.report(matches_); }

 private:
  const query q_;
  sort_table& table_;
  const std::uint64_t matches_;
  const std::size_t bytes_max_;
  const std::vector<sort_key> keys_;
  group_reader reader_;
  record_writer writer_;
  std::vector<std::string>
      lines_;  // This has the formatted line of each key, while it is buffered.
  // Different lines can have equal keys. The first such key counts their arrivals in this round.
  std::vector<std::uint32_t> arrivals_;
  // The round fetches the keys from `begin_` to `end_`, and `next_` is the next one to return.
  std::size_t begin_ = 0;
  std::size_t next_ = 0;
  std::size_t end_ = 0;
  std::size_t bytes_ = 0;
  std::uint64_t missing_ = 0;
};

}  // namespace oklog
