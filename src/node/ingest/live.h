// Who is watching what comes in: /store/stream. Each watcher has a queue of the batches that were
// sealed since it last looked, limited in bytes: a client that does not read is cut off, never a
// reason to wait for the others. This node's own batches are in memory once, however many watch: of
// them more may wait, so that much that comes in at once cuts off nobody who reads. While it is
// still being sent what is stored, the queue is emptied instead, and what it has missed is asked
// for later.
//
// Where many watch, one job of the pool looks at each batch for all of them (live_screen.h), and
// only those are woken who may find something. What waits for that goes to whoever watched when it
// came in, in order.
//
// Late lines go in batches of their own, and only to the watchers that request them. They may fill
// only half of a queue, so that an import of old logs never displaces new lines (rule K48).
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "node/ingest/live_screen.h"
#include "oklog/api/late_matches.h"
#include "oklog/base/metrics.h"
#include "oklog/env/event.h"
#include "oklog/node/config.h"
#include "oklog/record/batch.h"

namespace oklog::node {

class live_feed;

class live_watcher {
 public:
  live_watcher(live_feed& feed, env::scheduler& loop, std::size_t queue_bytes_max);
  ~live_watcher();
  live_watcher(const live_watcher&) = delete;
  live_watcher& operator=(const live_watcher&) = delete;

  // Batches in which nothing can match need not be given. REQUIRES: the turn of the loop in which
  // it was made.
  void ask_only(const query& q);
  // Requests batches of late lines. The caller applies `request` to their matches (late_filter.h).
  // REQUIRES: the turn of the loop in which the watcher was made.
  void request_late(const api::late_request& request);
  const api::late_request& late_request() const { return late_request_; }

  // Waits for the next batch. nullptr where none has come within `limit`, when cancelled, when the
  // queue has run over, and when something was missed.
  env::awaitable<std::shared_ptr<const batch>> next_within(duration limit);
  // Of the batch that it returned last.
  const batch_candidates& candidates() const { return candidates_; }
  bool is_late() const { return is_late_; }
  bool is_idle() const { return queue_.empty(); }
  bool overrun() const { return overrun_; }
  // Whether a full queue is emptied, and what was in it missed.
  void miss_when_full(bool yes) { miss_when_full_ = yes; }
  // Records that came in too long after their date to be shown here (live_feed::publish()).
  std::uint64_t late() const { return late_; }
  // Some of what is not older than `from` did not come here.
  void note_missed(const ulid& from);
  bool missed() const { return missed_.has_value(); }
  const std::optional<ulid>& missed_from() const { return missed_; }
  // From where on; it is for the caller now.
  std::optional<ulid> take_missed() { return std::exchange(missed_, std::nullopt); }
  // Notes that late lines with timestamps up to `newest_ms` may not have reached this watcher.
  void note_missed_late(std::uint64_t newest_ms);
  // Returns the newest such timestamp since the last call, or 0.
  std::uint64_t take_missed_late() { return std::exchange(missed_late_ms_, 0); }
  // Notes that such lines were skipped, which means that they are also missing from the tally.
  void note_unchecked(std::uint64_t newest_ms) { add_tally({.unchecked_ms = newest_ms}); }
  void add_tally(const api::late_tally& tally);
  api::late_tally take_tally() { return std::exchange(tally_, {}); }
  // Called once, at the moment when the queue runs over: its owner may be waiting elsewhere, for
  // the very client that does not read.
  void on_overrun(std::function<void()> call) { on_overrun_ = std::move(call); }

  // A batch that came from elsewhere, for this watcher alone.
  void push(std::shared_ptr<const batch> b, bool is_late = false);
  // Where nothing waits in its queue: all that came in with a date before this (unix) has been
  // looked at. Sources date their lines, so that while some come in it is the newest batch's oldest
  // one.
  std::uint64_t looked_before_ms(wall_time now, boot_time boot) const;

 private:
  friend class live_feed;
  // `waiting`: of its kind.
  void push(std::shared_ptr<const batch> b, std::size_t& waiting, std::size_t most,
            batch_candidates among, bool is_late);
  void push_shared(const std::shared_ptr<const batch>& b, batch_candidates among, bool is_late);
  std::shared_ptr<const batch> take();
  void clear();

  live_feed& feed_;
  const std::uint64_t number_;
  std::shared_ptr<const live_need> need_;  // null: it is given everything
  env::event news_;
  struct waiting {
    std::shared_ptr<const batch> lines;
    std::size_t& bytes;  // where it is counted
    batch_candidates among;
    bool is_late;
  };
  std::deque<waiting> queue_;
  std::size_t own_bytes_ = 0;
  std::size_t shared_bytes_ = 0;
  std::size_t queue_bytes_max_;
  bool overrun_ = false;
  bool miss_when_full_ = false;
  std::optional<ulid> missed_;
  std::uint64_t late_ = 0;
  std::function<void()> on_overrun_;
  batch_candidates candidates_;
  bool is_late_ = false;
  api::late_request late_request_;
  std::uint64_t missed_late_ms_ = 0;
  api::late_tally tally_;
};

// What was written longer ago is no news: an agent that reads a file of yesterday would bury what
// happens now.
inline constexpr duration live_age_max = std::chrono::minutes(10);

// For so long after a batch the next one may be as old.
inline constexpr duration live_quiet = std::chrono::seconds(5);
// More does not wait to be looked at: it goes to everybody.
inline constexpr std::size_t unscreened_bytes_max = 16 * 1024 * 1024;

// Loop thread only.
class live_feed {
 public:
  // So many bytes may wait for clients that do not read, of all together.
  void limit(std::size_t shared_max) { shared_max_ = shared_max; }
  // Lines older than live_age_max go to publish_late(), and the other watchers only count them.
  void publish(const std::shared_ptr<const batch>& b, wall_time now, boot_time boot);
  // Passes a batch of late lines to the watchers that have requested such lines.
  void publish_late(std::shared_ptr<const batch> b);
  // Looks at batches for all who watch, until its task is stopped. Where it does not run, each
  // watcher gets everything.
  env::awaitable<void> screen(env::scheduler& loop);

 private:
  friend class live_watcher;
  struct unscreened {
    std::shared_ptr<const batch> lines;
    std::shared_ptr<const live_audience> to;
    bool is_late = false;
  };
  std::shared_ptr<const live_audience> audience(bool of_late_lines);
  void forget_audiences();
  void distribute(std::shared_ptr<const batch> b, bool is_late);
  void give(const unscreened& what, std::vector<concerned_watcher> to);
  void give_all_unscreened();

  std::size_t shared_max_ = stream_shared_max;
  std::vector<live_watcher*> watchers_;  // in the order in which they came
  std::uint64_t next_number_ = 1;
  std::shared_ptr<const live_audience> audience_;  // of them; null: it has changed
  std::shared_ptr<const live_audience> late_audience_;  // Those that request late lines.
  env::event* work_ = nullptr;                     // of screen(), while it runs
  std::deque<unscreened> unscreened_;              // the first may be under way
  std::size_t unscreened_bytes_ = 0;
  std::uint64_t given_up_ = 0;  // times that all went to everybody
  boot_time published_at_{};
  std::uint64_t published_min_ms_ = 0;
};

}  // namespace oklog::node
