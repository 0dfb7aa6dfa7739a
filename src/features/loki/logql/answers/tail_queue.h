// The lines that wait for the client of a tail. It holds new lines back for the delay that was
// asked for, to put them in order, and drops what a slow client has no room for. Pure.
#pragma once

#include <deque>
#include <optional>
#include <set>
#include <vector>

#include "features/loki/logql/answers/first_lines.h"
#include "oklog/base/time.h"

namespace oklog::logql {

inline constexpr std::size_t tail_held_bytes_max = std::size_t{2} << 20;   // then they go early
inline constexpr std::size_t tail_ready_bytes_max = std::size_t{8} << 20;  // then they are dropped
inline constexpr std::size_t tail_message_bytes_target = std::size_t{256} * 1024;
inline constexpr std::size_t tail_dropped_named_max = 1000;

class tail_queue {
 public:
  struct message {
    std::vector<answer_line> lines = {};
    std::vector<answer_line> dropped = {};  // the first of those that were, without their entries
    std::uint64_t dropped_count = 0;
  };

  explicit tail_queue(duration delay) : delay_(delay) {}

  // The stored lines that the tail begins with, oldest first. They are never dropped, and are
  // ignored if they arrive again.
  void add_history(std::vector<answer_line> lines);
  void add(std::vector<answer_line> lines, wall_time now);
  // Counts lines that were dropped before they got here.
  void add_dropped(std::uint64_t count) { next_.dropped_count += count; }

  // The client has so much to read that further lines should wait, if they can.
  bool is_behind() const { return ready_bytes_ >= tail_ready_bytes_max / 4; }
  // Nothing if no line is due and none was dropped.
  std::optional<message> take(wall_time now);
  // When take() will have something even if nothing is added. Nothing: never.
  std::optional<wall_time> next_due() const;

 private:
  struct held_line {
    answer_line line;
    wall_time due;
    bool operator<(const held_line& other) const { return line < other.line; }
  };
  void release(wall_time now);
  void make_ready(answer_line line);

  duration delay_;
  std::set<std::pair<ulid, std::uint64_t>> history_;  // ids, and hashes of what was sent
  std::multiset<held_line> held_;
  std::size_t held_bytes_ = 0;
  std::deque<answer_line> ready_;
  std::size_t ready_bytes_ = 0;
  message next_;  // only its dropped lines are set
  std::size_t dropped_bytes_ = 0;
};

}  // namespace oklog::logql
