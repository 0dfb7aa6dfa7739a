// One live stream: the stored history if it is asked for, then lines as they arrive. All ingesters
// are followed before the history is read, so there is no gap. Loop thread only.
#pragma once

#include <functional>
#include <optional>

#include "node/query/answer_writer.h"
#include "node/query/given_records.h"
#include "node/query/live_followers.h"
#include "node/query/match_sources.h"

namespace oklog::node {

// The same query without an end, a limit or context.
query endless(query q);

// Sends the stored lines that a stream begins with. `memory`: for the matches that wait.
using history_sender = std::function<env::awaitable<result<>>(std::size_t memory)>;

class live_stream {
 public:
  // A client gets each line once, and is cut off if it cannot keep up. A rule recognises repeated
  // lines by itself, and what it could not keep up with is read from the stores.
  enum class reader { client, rule };

  // All outlive the stream.
  struct inputs {
    const local_data& local;
    const match_sources& matches;
    live_watcher& watcher;
    const live_watcher& first;  // the one that watches this node's ingester; usually `watcher`
    live_followers* others;     // null for a stream of this node alone
  };

  // `q` is endless(). It and `to` outlive the stream.
  live_stream(env::environment env, const inputs& from, const query& q, reader who,
              stream_writer& to);

  // Sends the head and the history. `own_history` may be empty.
  env::awaitable<result<>> begin(std::size_t memory, history_sender own_history);
  // Until the reader is gone or cut off. It calls `on_missed` while lines are missed, which should
  // call catch_up() once it may run a query.
  env::awaitable<result<>> send_live(const std::function<env::awaitable<result<>>()>& on_missed);
  env::awaitable<result<>> catch_up(std::size_t memory);

 private:
  api::breadth breadth() const;
  coverage expected_coverage(const query& q) const;
  coverage coverage_after_history() const;
  stream_state state() const;
  bool is_fresh(const record_view& r) { return reader_ == reader::rule || sent_.add(r); }
  env::awaitable<result<bool>> send_history(const query& q, std::size_t memory, ulid remember);
  std::string pack_matches(const batch& records, const erased_ptr& erased, record_packer& packer);

  env::environment env_;
  const inputs from_;
  const query& q_;
  const reader reader_;
  stream_writer& to_;
  live_watcher& watcher_;
  given_records sent_;
  coverage old_history_;            // of a history that reached into the bucket
  bool unlabelled_ = false;         // lines were left out because their labels are unknown
  std::optional<ulid> retry_from_;  // a catch-up from here on was incomplete
  boot_time retry_at_{};
  unsigned retries_ = 0;
};

}  // namespace oklog::node
