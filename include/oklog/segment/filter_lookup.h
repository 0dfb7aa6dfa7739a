// Converts search text into the bits that a block's filter must have if the block contains that
// text. Subclasses look up the bits in one segment or in a weekly index in the bucket.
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

  // Removes from `candidates` the blocks in which no record can contain `piece`, ignoring ASCII
  // case. Blocks without a filter are kept, and nothing is removed if `piece` is shorter than
  // `gram_bytes` or has a line feed. Fails with `corruption` or `io`, in which case the blocks that
  // were already removed were removed correctly and the remaining blocks must be read. REQUIRES:
  // `piece` has been case-folded with fold_ascii().
  result<> keep_blocks_that_may_hold(std::string_view piece, block_set& candidates);
  // Like the above, but also removes blocks that could have `piece` only inside a hex ID or UUID.
  result<> keep_blocks_with_grams_of(std::string_view piece, block_set& candidates);
  // Like keep_blocks_that_may_hold(), but for a piece that never begins or ends inside an ID.
  result<> keep_blocks_with_whole_ids(std::string_view piece, block_set& candidates);
  // Returns the words of `piece` that may occur inside an ID.
  static std::vector<std::string> id_parts_of(std::string_view piece);

  virtual void keep_ascii_blocks(block_set& candidates) const = 0;
  // Keeps the blocks that have IDs, which get no n-grams, in a format that `test` accepts.
  virtual void keep_blocks_with_ids(const shapes_test& test, block_set& candidates) const = 0;

  // Removes blocks that cannot contain `id` from `candidates`. False positives are allowed.
  virtual result<> keep_blocks_with_id(std::string_view id, block_set& candidates);

 private:
  // Must keep every block whose filter has the bits of all hashes, and may keep other blocks.
  // `hashes` is not empty, and the most selective hashes come first.
  virtual result<> keep_blocks_with_bits(const std::vector<std::uint64_t>& hashes,
                                         block_set& candidates) = 0;
  result<> keep_blocks_with_piece(std::string_view piece, const std::vector<possible_id>& ids,
                                  block_set& candidates);
  result<> keep_blocks_with(const possible_id& id, block_set& candidates);
};

}  // namespace oklog
