// Tracks which records an output has sent. The in-memory set includes records in flight, but the
// journal has only records that the destination accepted. Use it only on the event loop thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "features/standing/node/state_journal.h"
#include "features/standing/sent_set.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/output/batch_sender.h"

namespace oklog::node {

class transfer_progress {
 public:
  // `kept` must outlive this object.
  transfer_progress(env::environment env, state_journal& kept);

  // Loads the saved progress. Errors: io, corruption.
  env::awaitable<result<>> read();

  // Waits while the set is being compacted. Returns false if the task is cancelled.
  env::awaitable<bool> open();
  bool is_open() const { return !shut_; }
  // Adds the records to the set and returns those that were new. REQUIRES: is_open().
  batch accept(batch records);
  // Records the hour as sent with this digest, once all batches up to `mark` are delivered.
  void looked_at(std::uint64_t hour, const hash128& digest, std::uint64_t mark);
  bool was_looked_at(std::uint64_t hour, const hash128& digest) const;
  // See standing::sent_set for these three functions.
  void forget_before(std::uint64_t hour, const std::function<bool(std::uint64_t)>& is_kept = {});
  void forget_ids(std::uint64_t hour);
  void set_fallback(const standing::fallback_start& start);
  const standing::sent_set& sent() const { return accepted_; }
  // Tracks the oldest hours that have not been read. The saved backlog advances only once all
  // batches up to `mark` are delivered, because a restart discards the queued ones.
  void set_unread(const standing::backlog& hours, std::uint64_t mark);
  const standing::backlog& unread() const { return unread_; }

  // Records that the destination has accepted these records.
  void taken(const batch& records);
  // Saves the progress within half a second of each call to taken(). Runs until stop() is called.
  env::awaitable<void> run(const output::batch_sender& to);
  void stop();

  std::uint64_t size() const { return accepted_.size(); }
  // Returns the reason why the progress cannot be saved, or an empty string.
  const std::string& trouble() const { return trouble_; }

 private:
  struct look {
    std::uint64_t hour;
    hash128 digest;
    std::uint64_t mark;
  };

  env::awaitable<result<>> merge(std::vector<std::string> entries);
  void take_passed_looks(const output::batch_sender& to);
  void update_backlog(const output::batch_sender& to);
  env::awaitable<bool> write_news();
  env::awaitable<void> write_whole(const output::batch_sender& to);
  bool settled(const output::batch_sender& to) const;

  env::environment env_;
  state_journal& kept_;
  standing::sent_set accepted_;
  standing::sent_set news_;  // Records that were delivered but are not in the journal yet.
  bool any_news_ = false;
  std::deque<look> looks_;       // Hours that are waiting for the sender to pass their mark.
  std::size_t whole_bytes_ = 0;  // The size of the last compacted journal entry.
  standing::backlog unread_ = standing::no_backlog;
  standing::backlog saved_backlog_ = standing::no_backlog;
  // Earlier values of `unread_`, each of which applies until the sender has passed its mark.
  std::deque<std::pair<standing::backlog, std::uint64_t>> undelivered_;
  boot_time whole_not_before_;
  bool tracks_backlog_ = false;  // True once set_unread() has been called.
  bool shut_ = false;
  bool stopping_ = false;
  std::string trouble_;
  env::event changed_;
};

}  // namespace oklog::node
