// Searches the cluster for the lines of a new erasure. All records of a long line are erased or
// kept together (rule E1). Every call may fail with `cancelled`. Loop thread only.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "features/erase/node/erasure_tally.h"
#include "node/query/match_sources.h"
#include "oklog/http/responder.h"

namespace oklog::node {

class erasure_search {
 public:
  // The arguments must outlive the search. `out` receives progress reports, and may be null.
  erasure_search(env::environment env, const match_sources& sources, std::size_t memory,
                 erasure_tally& tally, http::responder* out);

  // Call this if the erasure also applies to lines that arrive later. An unreachable ingester then
  // leaves no gap, because its lines are erased when it returns (rule E2).
  void cover_late_lines() { covers_late_lines_ = true; }

  // Adds the matches to the tally, and stops if the tally overflows.
  env::awaitable<result<>> find(query q);
  // Counts the lines of whole topics by day, using only the indexes.
  env::awaitable<result<time_histogram>> count(query q);
  // Adds the first few lines to the tally as samples, unless it already has some.
  env::awaitable<result<>> find_samples(query q);
  // Report whether find() and count() reached every disk and object and, if not, why not.
  bool reached_all() const { return reached_all_; }
  const std::vector<std::string>& missing() const { return missing_; }

  // Counts the matches that are not in `list` and match none of `except`. Counting stops above
  // `erasure_records_max`.
  env::awaitable<result<std::uint64_t>> count_unlisted(query q, erased_ptr list,
                                                       std::span<const query> except = {});

 private:
  struct part {
    record_key key;
    bool continuation = false;
    std::string text;  // Set only if the query must be evaluated on the whole line.
  };
  struct long_line {
    std::string topic;
    bool wants_text = false;  // Becomes false if the text is too long to keep.
    std::size_t text_bytes = 0;
    labels_ptr labels;
    std::map<ulid, part> parts;

    void add(const record_view& r);
    bool meets(const query& q) const;
  };
  // Runs on the thread pool, and returns false when it needs no more records.
  using record_taker = std::function<bool(const record_view&)>;

  // `take` also receives the context lines if `q` requests any.
  env::awaitable<result<coverage>> read(query q, const record_taker& take);
  env::awaitable<result<coverage>> drain(match_source& matches, const match_source::taker& take,
                                         const std::function<bool()>& enough);
  void note_gaps(const coverage& covered);
  env::awaitable<result<>> read_and_note_gaps(query q, const record_taker& take);
  env::awaitable<result<>> complete_long_lines(query q);
  env::awaitable<result<>> read_around(ulid id, long_line& line);
  env::awaitable<result<>> read_line(ulid of_part, long_line& line);

  env::environment env_;
  const match_sources& sources_;
  const std::size_t memory_;
  erasure_tally& tally_;
  http::responder* const out_;
  boot_time next_progress_;
  std::uint64_t text_bytes_ = 0;  // The bytes scanned by finished searches.
  bool covers_late_lines_ = false;
  bool reached_all_ = true;
  std::vector<std::string> missing_;
};

}  // namespace oklog::node
