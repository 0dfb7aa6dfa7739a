// Which store reads what for one query (rule K18): from the catalogues of all stores, the copies
// that have to be read, each from one of the stores that hold it. Where all that list a partition
// hold the same, that is one copy; where their digests differ, one of each distinct digest, which
// the answer's merge puts together. While an erasure spreads, copies that cannot be compared differ
// in this way, and are all read; equal digests mean equal copies under any lists (rule E7).
//
// The work is spread by bytes, the same way each time; this node's own copies cost less, since they
// cross no network. A store that does not give what it was to read is replaced, copy by copy, by
// another that holds an equal one: first by those that have given no cause for doubt, then by those
// that were only slow, once more. The bucket ranks behind all disks: it reads what no store has,
// and what is left when stores have failed, but never takes over from one that is only slow. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/store/catalogue.h"

namespace oklog::node {

// A store that takes part in a query. `held` is of the windows in question, pinned.
struct listed_store {
  std::string id;
  store_catalogue held;
  bool own = false;
  bool bucket = false;
};

// Of one partition, what all of these stores hold alike.
struct plan_copy {
  partition where;
  set_digest digest;
  std::uint64_t bytes = 0;
  std::uint64_t labelled = 0;  // records whose labels it knows
  // Other copies know labels that this one lacks, or the reverse: which records are wanted by label
  // is only known once all are put together (rule K28).
  bool undecided = false;

  enum class standing : std::uint8_t { fresh, slow, slow_again, failed };
  struct holder {
    std::size_t store;  // number in the list
    standing is = standing::fresh;
  };
  std::vector<holder> holders;
  std::size_t reader = 0;  // store that reads it, or was the last to try
};

enum class trouble { slow, failed };

class query_plan {
 public:
  // By store: the numbers of the copies that it reads, ascending by partition.
  using shares = std::map<std::size_t, std::vector<std::size_t>>;

  query_plan() = default;
  // `labels`: copies of the same records that know different labels of them are different.
  explicit query_plan(const std::vector<listed_store>& stores, bool labels = false);

  const std::vector<plan_copy>& copies() const { return copies_; }
  // Gives each hour to one store, if there is one that holds all of its copies. Call it before any
  // is replaced.
  void keep_hours_together();
  // Who reads what now.
  shares reading() const;
  // Takes the hours that it has all copies of out of a share, ascending. No other share has any of
  // their records.
  std::vector<std::vector<std::size_t>> take_whole_hours(std::vector<std::size_t>& share) const;
  // Whether another disk would take any of these copies over from that one.
  bool replaceable(std::size_t store, const std::vector<std::size_t>& copies) const;
  // `store` does not give these copies: who reads them instead. `left` gets those that nobody else
  // holds, or is left to ask for.
  shares replace(std::size_t store, trouble what, const std::vector<std::size_t>& copies,
                 std::vector<std::size_t>& left);
  // The copy of that partition that the store holds; nothing where it lists none.
  const std::size_t* find(std::size_t store, const partition& where) const;

 private:
  void mark_undecided();
  std::map<std::uint64_t, std::vector<std::size_t>> copies_by_hour() const;
  plan_copy::holder* choose(plan_copy& copy, std::size_t but, bool or_bucket);
  double cost(std::size_t store, std::uint64_t bytes) const;

  std::vector<plan_copy> copies_;
  std::vector<std::map<partition, std::size_t>> held_;  // by store: where -> copy
  std::vector<std::string> ids_;
  std::vector<bool> own_;
  std::optional<std::size_t> bucket_;    // its number among the stores
  std::vector<std::uint64_t> load_;      // bytes given to each store to read
  std::vector<std::uint64_t> troubles_;  // of each store
};

}  // namespace oklog::node
