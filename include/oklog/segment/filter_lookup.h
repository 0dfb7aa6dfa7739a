// Turns a text into the bits that a block's filter must have to hold it, whatever keeps the
// filters: one segment, or a week in a bucket.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/segment/block_set.h"
#include "oklog/segment/filter.h"

namespace oklog {

struct possible_id;

class filter_lookup {
 public:
  using shapes_test = std::function<bool(const id_shapes&)>;

  virtual ~filter_lookup() = default;

  // Takes out of `candidates` the blocks that cannot hold `piece`, bytes as they stand in one
  // record in any ASCII case. Shorter pieces than gram_bytes take out nothing; nor does one with a
  // line feed. Blocks without a filter stay. REQUIRES: `piece` was folded by fold_ascii(). Errors:
  // corruption, io. `candidates` may have lost some blocks by then, all of them rightly; the others
  // are to be read.
  result<> keep_blocks_that_may_hold(std::string_view piece, block_set& candidates);
  // The same, but ids do not count: blocks go that can only hold it within an id.
  result<> keep_blocks_with_grams_of(std::string_view piece, block_set& candidates);
  // The words of a piece that may lie within an id.
  static std::vector<std::string> id_parts_of(std::string_view piece);

  virtual void keep_ascii_blocks(block_set& candidates) const = 0;
  // Those stay whose filters leave out ids, of shapes that pass the test.
  virtual void keep_blocks_with_ids(const shapes_test& test, block_set& candidates) const = 0;

  // Of blocks that have ids, those must stay which have this one.
  virtual result<> keep_blocks_with_id(std::string_view id, block_set& candidates);

 private:
  // Blocks whose filters have the bit of every hash must stay; others may. There is at least one
  // hash, and the most telling ones come first.
  virtual result<> keep_blocks_with_bits(const std::vector<std::uint64_t>& hashes,
                                         block_set& candidates) = 0;
  result<> keep_blocks_with(const possible_id& id, block_set& candidates);
};

}  // namespace oklog
