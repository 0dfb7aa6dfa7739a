// Tracks which blocks of a spool wait, which are in flight, and up to which mark all is safe. No
// I/O: senders ask for the next block, and report the outcome.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/base/ulid.h"
#include "oklog/forward/spool.h"

namespace oklog {

class outgoing {
 public:
  // What an earlier run has left is sent first. `s` outlives it.
  explicit outgoing(spool& s, boot_time now = {});

  // New blocks in the spool, which complete everything up to `mark`.
  void add(std::uint64_t mark, const std::vector<std::uint64_t>& numbers, boot_time now = {});
  // A block that takes the place of another, which is gone.
  void add_instead(std::uint64_t number, std::uint64_t of);
  // One more that takes the same place as `other`.
  void add_beside(std::uint64_t number, std::uint64_t other);

  // Takes the oldest waiting block. Records older than batcher::old_ms use their own session, so
  // old and current blocks are asked for separately.
  std::optional<std::uint64_t> next(bool old, std::uint64_t now_ms);
  bool has_next(bool old, std::uint64_t now_ms);

  void acknowledged(std::uint64_t number);
  // Its session ended without an answer: it will be sent again.
  void unanswered(std::uint64_t number);
  // It was replaced, set aside or dropped: do not send it any more.
  void settled(std::uint64_t number);

  // Records a refusal for its dates. Returns the time since the first one.
  duration refused_for(std::uint64_t number, boot_time now);
  // Records any other refusal. Returns how many ingesters have refused it.
  std::size_t refused(std::uint64_t number, const ulid& by);
  const std::set<ulid>& refused_by(std::uint64_t number) const;
  // Takes a block that was refused once and waits for another ingester.
  std::optional<std::uint64_t> next_doubtful();
  void doubt(std::uint64_t number);

  // The oldest block that may be dropped and is not under way.
  std::optional<std::uint64_t> droppable() const;

  std::uint64_t safe() const { return safe_; }
  // When the oldest block that is not settled yet was added; nothing if there is none.
  std::optional<boot_time> waiting_since() const;
  std::size_t under_way() const { return under_way_.size(); }
  std::uint64_t acknowledged_records() const { return acknowledged_records_; }

 private:
  struct group {
    std::uint64_t mark;
    std::size_t left;  // blocks
    boot_time since;
  };
  void sort_by_age(std::uint64_t now_ms);

  spool& spool_;
  std::set<std::uint64_t> waiting_;
  std::set<std::uint64_t> waiting_old_;
  std::set<std::uint64_t> doubtful_;
  std::set<std::uint64_t> under_way_;
  std::map<std::uint64_t, std::set<ulid>> refused_by_;
  std::map<std::uint64_t, boot_time> dates_refused_;
  std::deque<group> groups_;                         // ascending
  std::map<std::uint64_t, std::uint64_t> group_of_;  // block -> mark
  std::uint64_t safe_ = 0;
  std::uint64_t acknowledged_records_ = 0;
};

}  // namespace oklog
