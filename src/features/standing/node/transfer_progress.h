// What a transfer has sent: a set in memory, which includes records in flight, and a journal of
// those that the destination has accepted. Loop thread only.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

#include "features/standing/node/state_journal.h"
#include "features/standing/sent_set.h"
#include "oklog/env/env.h"
#include "oklog/env/event.h"
#include "oklog/output/batch_sender.h"

namespace oklog::node {

class transfer_progress {
 public:
  // All outlive it.
  transfer_progress(env::environment env, state_journal& kept);

  // Loads the saved progress. Errors: io, corruption.
  env::awaitable<result<>> read();

  // Waits while the set is being compacted. False if the task is stopped.
  env::awaitable<bool> open();
  bool is_open() const { return !shut_; }
  // Returns the records that are new, and adds them to the set. REQUIRES: is_open().
  batch accept(batch records);
  // The hour is complete with this digest once the sender has passed `mark` (batch_sender.h).
  void looked_at(std::uint64_t hour, const hash128& digest, std::uint64_t mark);
  bool was_looked_at(std::uint64_t hour, const hash128& digest) const;
  void forget_before(std::uint64_t hour);

  // The destination has accepted these records.
  void taken(const batch& records);
  // Saves the progress within half a second of taken(), until stop().
  env::awaitable<void> run(const output::batch_sender& to);
  void stop();

  std::uint64_t size() const { return accepted_.size(); }
  // Why the progress cannot be saved; empty if it can.
  const std::string& trouble() const { return trouble_; }

 private:
  struct look {
    std::uint64_t hour;
    hash128 digest;
    std::uint64_t mark;
  };

  void take_passed_looks(const output::batch_sender& to);
  env::awaitable<bool> write_news();
  env::awaitable<void> write_whole(const output::batch_sender& to);
  bool settled(const output::batch_sender& to) const;

  env::environment env_;
  state_journal& kept_;
  standing::sent_set accepted_;
  standing::sent_set news_;  // delivered, but not saved yet
  bool any_news_ = false;
  std::deque<look> looks_;       // waiting for their marks
  std::size_t whole_bytes_ = 0;  // size of the last compacted piece
  boot_time whole_not_before_;
  bool shut_ = false;
  bool stopping_ = false;
  std::string trouble_;
  env::event changed_;
};

}  // namespace oklog::node
