// Feeds an output: queues records in order, cuts them into batches that fit the output's terms,
// retries each batch until it is accepted, and reports which were. Loop thread only.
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

// With this much in the queue, has_room() blocks.
inline constexpr std::size_t queued_bytes_max = std::size_t{32} * 1024 * 1024;

struct batch_sender_hooks {
  // Called for each batch that the destination has accepted.
  std::function<void(const batch& taken)> taken;
  // Saves permanently refused records (refused.h). If unset, they are only counted and logged.
  using keeper = std::function<env::awaitable<result<>>(const batch& from,
                                                        const std::vector<refused_record>& which)>;
  keeper keep;
  // The records that must not be sent any more (rule E16); asked before each attempt. May be unset.
  std::function<erased_ptr()> erased = {};
};

struct batch_sender_state {
  std::uint64_t given = 0;        // records that were sent, including
  std::uint64_t refused = 0;      // those refused permanently
  std::uint64_t given_bytes = 0;  // of text
  std::size_t waiting_bytes = 0;
  std::uint64_t failures = 0;    // failed attempts
  std::optional<error> trouble;  // unset while the destination works
  std::string last_error;        // stays after it has recovered
  boot_time last_error_at;
};

class batch_sender {
 public:
  // `to` outlives it.
  batch_sender(env::environment env, output& to, batch_sender_hooks hooks);

  // Until stop(), or until its task is stopped.
  env::awaitable<void> run();
  // Batches in flight get `patience` to finish; then run() returns.
  void stop(duration patience);

  // Waits until less than queued_bytes_max is queued. False after `limit`, or if it is stopping.
  env::awaitable<bool> has_room(duration limit);
  void add(batch records);

  // mark() is a position after all records added so far; passed() tells whether all records before
  // it were accepted.
  std::uint64_t mark() const { return open_.empty() ? next_number_ : next_number_ + 1; }
  bool passed(std::uint64_t mark) const { return outstanding() >= mark; }
  // False if run() ends first.
  env::awaitable<bool> wait_until_passed(std::uint64_t mark);
  // Waits until all records are accepted, and then calls the output's finish().
  env::awaitable<result<>> finish();

  const batch_sender_state& state() const { return state_; }
  // state().last_error, unless records of its batch were erased since: it may quote them.
  std::string last_error() const;
  // How long the oldest undelivered record has waited; 0 if there is none.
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
  void drop_erased(batch& records);
  std::size_t count_erased(const ulid& min, const ulid& max) const;
  env::awaitable<void> keep_refused(const batch& from, std::vector<refused_record> which);
  void note_failure(const error& e);
  void note_taken(numbered_batch& what);

  env::environment env_;
  output& to_;
  batch_sender_hooks hooks_;
  terms terms_;
  batch open_;   // being filled; its number will be next_number_
  batch spare_;  // empty; reuses the memory of a large batch
  boot_time opened_;
  std::uint64_t next_number_ = 1;
  std::deque<numbered_batch_ptr> sealed_;
  std::map<std::uint64_t, numbered_batch_ptr> in_flight_;  // by number
  batch_sender_state state_;
  ulid failed_min_;  // the ids of the batch that failed last,
  ulid failed_max_;
  std::size_t failed_erased_ = 0;  // and how many of them were listed when it was sent
  bool stopping_ = false;
  bool ended_ = false;              // run() has returned
  bool begun_ = false;              // something was sent since the output's last finish()
  bool completion_wanted_ = false;  // by finish()
  result<> completed_;              // result of the output's last finish()
  unsigned busy_ = 0;               // batches being sent
  boot_time last_taken_;
  boot_time end_by_;
  seldom complaints_{std::chrono::minutes(1)};
  seldom refusals_{std::chrono::minutes(1)};
  env::event news_;     // wakes run(), and all that wait for it
  env::event stopped_;  // ends the pauses between retries
  env::task_group lanes_;
};

}  // namespace oklog::output
