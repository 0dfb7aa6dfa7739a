// Gives new dates to a block that was refused for its dates, once no copy of it can be stored (rule
// K5).
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <vector>

#include "oklog/base/time.h"
#include "oklog/forward/batcher.h"
#include "oklog/forward/spool.h"

namespace oklog {

// Whether a block may get new dates. It was first refused `refused_for` ago, and just now by an
// ingester that keeps nothing before `since_ms`. An ingester that did not answer may have stored
// it, and clocks differ: until both are ruled out, ask other ingesters instead.
bool may_restamp(const spooled_block& block, std::uint64_t since_ms, duration refused_for);

// For a stream whose old records must not look new: a date before `since` becomes `to`.
struct old_dating {
  std::uint64_t since = 0;
  std::uint64_t to = 0;
};
using old_datings = std::map<std::uint64_t, old_dating>;  // by stream id

// How many records `old` would give another date. Decompresses. Error: corruption.
result<std::uint64_t> count_too_old(std::string_view block, const old_datings& old);

// The same records in the same order. A date outside of `when` becomes now, unless `old` says
// otherwise, and its record gets a new id; others keep theirs, so that they merge with copies.
// `streams`: those of the block. Decompresses, so not for the loop. Error: corruption.
result<open_block> restamp(std::string_view block, const std::vector<sent_stream_ptr>& streams,
                           const dates& when, prng& random, const old_datings& old = {});

}  // namespace oklog
