// The ids that a standing query has sent, by hour. It is a set rather than a cursor, because late
// lines are normal and a cursor would skip them. Two sets merge by union, so it does not matter
// which node knew what. A run of consecutive ids of one stream costs a few bytes, however long it
// is.
//
// Exact: has() is true for what was added, and for no other id that our ingesters or senders make.
// Pure; one thread at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/hash.h"
#include "oklog/base/result.h"
#include "oklog/base/ulid.h"

namespace oklog::standing {

class sent_set {
 public:
  sent_set();
  ~sent_set();
  sent_set(sent_set&&) noexcept;
  sent_set& operator=(sent_set&&) noexcept;

  // False if it was already there.
  bool add(const ulid& id);
  // Adds a run: ids of one millisecond and stream, with consecutive sequences. Returns how many
  // were new. Costs one look-up if it continues the previous run.
  std::uint32_t add_run(const ulid& first, std::uint32_t count);
  bool has(const ulid& id) const;
  // How many ids of a run are not in the set. One look-up if the answer is all or none.
  std::uint32_t missing(const ulid& first, std::uint32_t count) const;
  void merge(const sent_set& other);

  // Records that all matches of an hour were sent while it had this digest, which covers the hour's
  // contents and the query (api::hour_digest). The last few digests of each hour are kept.
  void note_looked_at(std::uint64_t hour, const hash128& digest);
  bool looked_at(std::uint64_t hour, const hash128& digest) const;

  void forget_before(std::uint64_t hour);
  std::uint64_t size() const;  // ids
  std::size_t memory() const;  // bytes, roughly

  // Sets that were encoded separately merge to the same set in any order.
  std::string encode() const;
  static result<sent_set> decode(std::string_view bytes);  // error: corruption

 private:
  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace oklog::standing
