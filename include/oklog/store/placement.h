// Which stores hold a partition (rule K7): rendezvous hashing of partition and store id ranks them,
// and their sites take turns (K37). So everybody who knows the same stores computes the same ranks
// without talking. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "oklog/segment/store_segment.h"

namespace oklog {

// XXH3-64(seed = 0x6f6b6c6f67, window as 8 LE bytes, shard as 4 LE bytes, store id). A constant of
// the protocol.
std::uint64_t rendezvous_weight(const partition& where, const std::string& store_id);

// The sites of stores, by id. Those that it does not name share one site.
using site_map = std::map<std::string, std::string>;

// Highest weight first; equal weights (never seen) in the order of the ids. Drops doubles.
// The first store of each site comes before the second of any, and so on.
std::vector<std::string> rank_stores(const partition& where, std::vector<std::string> store_ids,
                                     const site_map& sites = {});

// The write set: the first `factor` by rank of those that are alive, admitted and accept. Fewer
// where there are fewer: then nothing is consumed.
std::vector<std::string> write_set(const partition& where, std::vector<std::string> accepting,
                                   unsigned factor, const site_map& sites = {});

// Whether a set of stores has this one.
inline bool names(const std::vector<std::string>& stores, const std::string& id) {
  return std::find(stores.begin(), stores.end(), id) != stores.end();
}

// What a consumer knows of the stores when it begins a merge.
struct store_placement {
  std::vector<std::string> accepting;
  unsigned factor = 1;
  site_map sites = {};
  bool one_site = false;  // although stores of other sites count (rule K38)
};

}  // namespace oklog
