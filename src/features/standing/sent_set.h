// Stores the IDs of the records that a managed output has sent, grouped by hour. This is a set
// rather than a cursor, because late lines are normal and a cursor would skip them. Sets from
// different nodes merge by union. A run of consecutive IDs in a stream takes only a few bytes.
//
// has() is true for added IDs and for no other ID that oklog's ingesters or senders can generate,
// with one exception. If a stream reuses its sequence numbers within an hour, as a recreated Kafka
// topic does, and its IDs are added out of order, one range can cover both uses of a number.
// This class does no I/O and is not thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/base/result.h"
#include "oklog/base/ulid.h"

namespace oklog::standing {

// The oldest hours that an output has yet to send, counting from the lowest and from the highest
// retention cutoff of its topics. Lines may be lost if a cutoff moves past its hour.
using backlog = std::array<std::uint32_t, 2>;
inline constexpr backlog no_backlog{~0U, ~0U};

// The time from which an output sends lines because it could not find its position.
struct fallback_start {
  std::uint64_t ms = 0;
  bool permanent = false;  // If false, the position may still be found.
};

class sent_set {
 public:
  sent_set();
  ~sent_set();
  sent_set(sent_set&&) noexcept;
  sent_set& operator=(sent_set&&) noexcept;

  // Returns false if the ID was already in the set.
  bool add(const ulid& id);
  // Adds a run of consecutive IDs from one stream and millisecond, and returns how many were new.
  // This costs a single lookup if the run continues the previous run.
  std::uint32_t add_run(const ulid& first, std::uint32_t count);
  bool has(const ulid& id) const;
  // Counts the IDs of a run that are not in the set. This takes one lookup if all or none are new.
  std::uint32_t missing(const ulid& first, std::uint32_t count) const;
  void merge(const sent_set& other);

  // Records that all of the hour's matches were sent when the hour had this digest, which is a hash
  // of its contents and the query (api::hour_digest). The last few digests of each hour are kept.
  void note_looked_at(std::uint64_t hour, const hash128& digest);
  bool looked_at(std::uint64_t hour, const hash128& digest) const;

  // Replaces the backlog in this set and in `news`, which holds the changes that are not saved yet.
  void set_backlog(const backlog& hours, sent_set& news);
  backlog last_backlog() const;

  void set_fallback(const fallback_start& start);
  std::optional<fallback_start> fallback() const;
  bool has_hours_before(std::uint64_t hour) const;

  // Forgets all hours before `hour`, except for those that `is_kept` accepts.
  void forget_before(std::uint64_t hour, const std::function<bool(std::uint64_t)>& is_kept = {});
  // Forgets the hour's IDs, but keeps its digests.
  void forget_ids(std::uint64_t hour);
  std::uint64_t size() const;  // The number of IDs.
  std::size_t memory() const;  // bytes, roughly

  // Sets that were encoded separately merge to the same set in any order.
  std::string encode() const;
  static result<sent_set> decode(std::string_view bytes);  // error: corruption

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::standing
