// Opens objects and reads ranges of them for the parts of one search, and notes what fails. Loop
// thread only.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "features/bucket/search/fetcher.h"
#include "features/bucket/search/range_plan.h"
#include "features/bucket/search/search_gaps.h"
#include "oklog/store/compact.h"

namespace oklog::bucket {

class object_reader {
 public:
  // `from` and `gaps` outlive it.
  object_reader(env::environment env, fetcher& from, search_gaps& gaps, std::size_t memory);

  env::environment env() const { return env_; }
  fetcher& from() { return from_; }
  std::uint64_t memory() const { return memory_; }
  // As block_join_limits, but small enough that several requests fit into the memory.
  join_limits block_limits() const;
  // What opening it takes of the memory.
  static std::uint64_t open_bytes(const stored_object& object);

  // Errors of both: as open_object().
  env::awaitable<result<segment_ptr>> open(const stored_object& object);
  // From the bucket itself, because something did not fit the footer (rule B13).
  env::awaitable<result<segment_ptr>> reopen(const stored_object& object);

  // The bytes of each range, unchecked. Errors: the fetcher's; corruption, if the object's size is
  // no longer that of `segment`.
  env::awaitable<std::vector<result<std::string>>> read(const store_segment& segment,
                                                        const std::vector<byte_range>& ranges,
                                                        join_limits limits);

  // These ids of the object are left out of the answer.
  void note_gap(const object_ptr& object, const id_range& ids, const error& why);

 private:
  env::awaitable<void> read_joined(const store_segment& segment, const joined_range& request,
                                   const std::vector<byte_range>& ranges,
                                   std::vector<result<std::string>>& out);

  env::environment env_;
  fetcher& from_;
  search_gaps& gaps_;
  const std::uint64_t memory_;
  std::shared_ptr<index_cache> tables_;  // of streams
};

}  // namespace oklog::bucket
