// Searches the cluster for the lines of a new erasure. A long line is stored as several records,
// and they go or stay together (rule E1). Loop thread only. Error of all: cancelled.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "features/erase/node/erasure_tally.h"
#include "node/query/match_sources.h"
#include "oklog/http/responder.h"

namespace oklog::node {

class erasure_search {
 public:
  // All outlive it. `out` is told the progress, and may be null.
  erasure_search(env::environment env, const match_sources& sources, std::size_t memory,
                 erasure_tally& tally, http::responder* out);

  // Fills the tally. It stops when that overflows.
  env::awaitable<result<>> find(query q);
  // For whole topics: counts by day, from the indexes.
  env::awaitable<result<time_histogram>> count(query q);
  // Gives the tally the first few lines, unless it has some.
  env::awaitable<result<>> find_samples(query q);
  // Whether find() and count() have reached every disk and object, and if not, sentences that say
  // why.
  bool reached_all() const { return reached_all_; }
  const std::vector<std::string>& missing() const { return missing_; }

  // How many matches are neither on `list` nor matches of `except`. Counting stops beyond
  // erasure_records_max.
  env::awaitable<result<std::uint64_t>> count_unlisted(query q, erased_ptr list,
                                                       const query* except = nullptr);

 private:
  struct part {
    record_key key;
    bool continuation = false;
    std::string text;  // only if the whole line has to be judged
  };
  struct long_line {
    std::string topic;
    bool wants_text = false;  // reset if the text is too long to be kept
    std::size_t text_bytes = 0;
    labels_ptr labels;
    std::map<ulid, part> parts;

    void add(const record_view& r);
    bool meets(const query& q) const;
  };
  // Runs on the pool, and returns false once it has enough.
  using record_taker = std::function<bool(const record_view&)>;

  // `take` also gets the context, if `q` asks for any.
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
  std::uint64_t text_bytes_ = 0;  // of the searches that have ended
  bool reached_all_ = true;
  std::vector<std::string> missing_;
};

}  // namespace oklog::node
