// Picks the blocks of one object that a query has to read, by what its week says or by its own
// filters.
//
// select_blocks() runs on the pages of the filters that are here, and its failed reads tell which
// ones to fetch next. Rows that are not here exclude nothing, so each run gives a valid answer, and
// the picker stops when more rows would cost as much as the blocks that are left. Loop thread only.
#pragma once

#include <optional>
#include <vector>

#include "features/bucket/search/opened_object.h"
#include "features/bucket/weeks/week_sieve.h"
#include "oklog/store/select.h"

namespace oklog::bucket {

// Far smaller than the block_refs that it stands for, since many objects are picked ahead.
struct picked_object {
  struct block {
    std::uint32_t index = 0;
    std::uint32_t absent_tests = 0;
    std::shared_ptr<const std::vector<std::string>> id_parts;
  };
  std::unique_ptr<opened_object> opened;  // null if no block is left
  std::vector<block> blocks;
  query_stats stats;  // of what was left out

  void append_refs(std::vector<block_ref>& out) const;
};

class block_picker {
 public:
  // Both outlive it.
  block_picker(object_reader& reader, const query& q)
      : reader_(reader), q_(q), literals_(needed::of(*q.match)) {}

  // Any number at once. `sieved` may be null. What cannot be read is noted as a gap.
  env::awaitable<picked_object> pick(object_ptr object, const sieved_object* sieved);
  // Whether a word of the query may be a part of such ids, of which filters know only whole ones.
  bool seeks_part_of(const id_shapes& ids) const;

 private:
  env::awaitable<result<selection>> select(const store_segment& segment, bool with_filters);

  object_reader& reader_;
  const query& q_;
  const needed literals_;
  bool met_damaged_filters_ = false;  // only the first are logged
};

}  // namespace oklog::bucket
