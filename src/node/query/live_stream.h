// Sends the stored history if it is requested, and then new lines as they arrive. The stream
// follows all ingesters before reading the history, so there is no gap. If a query for stored lines
// is partial, the heartbeats report that until a later query is complete. Loop thread only.
#pragma once

#include <functional>
#include <optional>

#include "node/query/answer_writer.h"
#include "node/query/given_records.h"
#include "node/query/late_filter.h"
#include "node/query/live_followers.h"
#include "node/query/match_sources.h"
#include "node/query/unread_range.h"

namespace oklog::node {

query endless(query q);  // Removes the query's end time, limit and context.

// Sends the stored lines with which a stream begins. `memory` limits the pending matches.
using history_sender = std::function<env::awaitable<result<>>(std::size_t memory)>;

class live_stream {
 public:
  // A client gets each line once, and is disconnected if it cannot keep up. A rule detects
  // duplicates itself, and any lines that it misses are read from the stores.
  enum class reader { client, rule };

  // All of these must outlive the stream.
  struct inputs {
    const local_data& local;
    const match_sources& matches;
    live_watcher& watcher;
    const live_watcher& first;  // This watches the local ingester, and is usually `watcher`.
    live_followers* others;     // This is null if the stream covers only this node.
    std::size_t remembered_max = 0;  // The number of lines that a client's stream remembers.
  };

  // `q` must come from endless(). Both `q` and `to` must outlive the stream.
  live_stream(env::environment env, const inputs& from, const query& q, reader who,
              stream_writer& to);

  // Sends the headers and the history. `own_history` may be empty.
  env::awaitable<result<>> begin(std::size_t memory, history_sender own_history);
  // Runs until the reader disconnects or is dropped. While lines are missing, it calls `on_missed`,
  // which should call catch_up() once it is allowed to run a query.
  env::awaitable<result<>> send_live(const std::function<env::awaitable<result<>>()>& on_missed);
  env::awaitable<result<>> catch_up(std::size_t memory);
  // Returns the approximate length of the time range that catch_up() would query.
  duration catch_up_span() const {
    return is_late_read_due() ? watcher_.late_request().age_max : live_age_max;
  }

 private:
  api::breadth breadth() const;
  coverage expected_coverage(const query& q) const;
  coverage coverage_after_history() const;
  stream_state state() const;
  bool has_work() const { return watcher_.missed() || retry_due_ || is_late_read_due(); }
  bool is_late_read_due() const { return needs_late_read_ && env_.clock.boot() >= late_read_at_; }
  bool skips_forgotten() const { return reader_ == reader::client && !to_.accepts_repeats(); }
  bool is_fresh(const record_view& r) { return reader_ == reader::rule || sent_.add(r.id, r.text); }
  void note_uncertain(const ulid& from, const ulid& to);
  coverage expected_coverage_since(const ulid& from) const;
  void check_unread();
  void check_missed_late();
  env::awaitable<result<>> read_late_lines(std::size_t memory);
  env::awaitable<result<coverage>> send_stored(const query& q, std::size_t memory, bool again);
  env::awaitable<result<>> send_since(ulid from, std::size_t memory, bool again);
  env::awaitable<result<>> retry_unread(std::size_t memory);
  std::string pack_matches(const batch& records, const erased_ptr& erased, record_packer& packer,
                           bool may_repeat, late_filter& ages);

  env::environment env_;
  const inputs from_;
  const query& q_;
  const reader reader_;
  stream_writer& to_;
  live_watcher& watcher_;
  given_records sent_;
  coverage old_history_;     // The coverage of any history that was read from the bucket.
  bool unlabelled_ = false;  // Lines were skipped because their labels are unknown.
  std::optional<unread_range> unread_;
  bool retry_due_ = false;
  boot_time check_unread_at_{};
  bool needs_late_read_ = false;  // True if the stream has missed late lines that it requested.
  boot_time late_read_at_{};      // The earliest time for the next query of such lines.
  boot_time overlap_until_{};  // Until then, live lines may be ones that a query has just found.
  // Lines in this range may be missing or repeated, because `sent_` had forgotten some of them.
  std::optional<std::pair<ulid, ulid>> uncertain_;
};

}  // namespace oklog::node
