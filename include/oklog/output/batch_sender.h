// Queues records for an output in order, splits them into batches within the output's limits,
// retries each batch until it is accepted, and then reports that batch. Loop thread only.
//
//   batch_sender to(env, output, {.taken = [&](const batch& b) { ... }, .keep = ...});
//   tasks.spawn(to.run());
//   ...
//   const bool room = co_await to.has_room(limit);
//   if (room) to.add(std::move(records));
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "oklog/base/seldom.h"
#include "oklog/env/event.h"
#include "oklog/env/task_group.h"
#include "oklog/output/output.h"
#include "oklog/record/erased_records.h"

namespace oklog::output {

// has_room() waits while at least this many bytes are queued.
inline constexpr std::size_t queued_bytes_max = std::size_t{32} * 1024 * 1024;

struct batch_sender_hooks {
  // Called for each batch that the destination has accepted.
  std::function<void(const batch& taken)> taken;
  // Saves permanently rejected records (refused.h). If unset, they are only counted and logged.
  using keeper = std::function<env::awaitable<result<>>(const batch& from,
                                                        const std::vector<refused_record>& which)>;
  keeper keep;
  // Optional. Called before each attempt to get the erased records, which must not be sent (E16).
  std::function<erased_ptr()> erased = {};
};

struct batch_sender_state {
  std::uint64_t given = 0;        // The number of records sent, including rejected ones.
  std::uint64_t refused = 0;      // The number of records that were permanently rejected.
  std::uint64_t given_bytes = 0;  // The total size of the sent records' text.
  std::size_t waiting_bytes = 0;
  std::uint64_t failures = 0;    // The number of failed attempts.
  std::optional<error> trouble;  // Unset while the destination is healthy.
  boot_time trouble_since;       // When the first attempt that caused `trouble` began.
  std::string last_error;        // Kept after the destination recovers.
  boot_time last_error_at;
};

class batch_sender {
 public:
  // `to` must outlive the sender.
  batch_sender(env::environment env, output& to, batch_sender_hooks hooks);

  // Sends batches until stop() is called or the task is cancelled.
  env::awaitable<void> run();
  // Makes run() return after waiting up to `patience` for the batches in flight to finish.
  void stop(duration patience);

  // Waits for space in the queue. Returns false if `limit` expires or the sender is stopping.
  env::awaitable<bool> has_room(duration limit);
  void add(batch records);

  // mark() returns the position just after all records added so far. passed() returns true if the
  // destination has accepted every record before that position.
  std::uint64_t mark() const { return open_.empty() ? next_number_ : next_number_ + 1; }
  bool passed(std::uint64_t mark) const { return outstanding() >= mark; }
  // Waits until passed(mark) is true. Returns false if run() ends first.
  env::awaitable<bool> wait_until_passed(std::uint64_t mark);
  // Waits until all records are accepted, and then calls the output's finish().
  env::awaitable<result<>> finish();

  const batch_sender_state& state() const { return state_; }
  // Returns state().last_error, or a generic message if that error might quote erased records.
  std::string last_error() const;
  // Returns how long the oldest undelivered record has waited, or 0 if there is none.
  duration behind() const;

 private:
  struct numbered_batch {
    std::uint64_t number;
    batch records;
    boot_time since;
  };
  using numbered_batch_ptr = std::shared_ptr<numbered_batch>;

  std::uint64_t outstanding() const;
  bool fits(const batch& more) const;
  void append(const batch& records);
  void seal();
  void start_sending();
  bool idle() const;
  duration rest_max() const;
  env::awaitable<void> complete(duration limit);
  env::awaitable<void> shut_down();
  env::awaitable<void> give(numbered_batch_ptr what);
  env::awaitable<bool> give_once(numbered_batch& what);
  void shrink_requests(std::uint32_t records, duration waited);
  void grow_requests(duration waited);
  void drop_erased(batch& records);
  std::size_t count_erased(const ulid& min, const ulid& max) const;
  env::awaitable<void> keep_refused(const batch& from, std::vector<refused_record> which);
  void note_failure(const error& e, boot_time attempted);
  void note_taken(const batch& records);

  env::environment env_;
  output& to_;
  batch_sender_hooks hooks_;
  terms terms_;
  // After a timeout, batches are sent in parts of at most this many records.
  std::uint32_t part_records_ = ~0U;
  duration timeout_{};  // How long the last request that timed out took.
  boot_time resized_;   // When `part_records_` last changed.
  batch open_;   // The batch being filled. Its number will be `next_number_`.
  batch spare_;  // An empty batch that keeps the memory of a large batch for reuse.
  boot_time opened_;
  std::uint64_t next_number_ = 1;
  std::deque<numbered_batch_ptr> sealed_;
  std::map<std::uint64_t, numbered_batch_ptr> in_flight_;  // Keyed by batch number.
  batch_sender_state state_;
  ulid failed_min_;  // The range of IDs in the batch that failed last.
  ulid failed_max_;
  // How many IDs in that range had been erased when the batch was sent.
  std::size_t failed_erased_ = 0;
  bool stopping_ = false;
  bool ended_ = false;              // True once run() has returned.
  bool begun_ = false;              // True if a batch was sent since the output's last finish().
  bool completion_wanted_ = false;  // True while a call to finish() is pending.
  result<> completed_;              // The result of the output's last finish().
  unsigned busy_ = 0;               // The number of batches being sent.
  boot_time last_taken_;
  boot_time end_by_;
  seldom complaints_{std::chrono::minutes(1)};
  seldom refusals_{std::chrono::minutes(1)};
  env::event news_;     // Wakes run() and every task that waits for progress.
  env::event stopped_;  // Interrupts the delays between retries.
  env::task_group lanes_;
};

}  // namespace oklog::output
