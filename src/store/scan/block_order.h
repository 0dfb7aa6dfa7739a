// The blocks of a scan in its order, and which of them no other one meets.
#pragma once

#include <vector>

#include "oklog/segment/block_ref.h"
#include "store/scan/scan_run.h"

namespace oklog {

struct scan_block {
  std::size_t number = 0;  // in the scan's list
  block_ref ref;
  ulid first;  // lowest and highest key
  ulid last;
  // No other block meets its range: its matches need no merge.
  bool alone = false;
  // No record of it lies elsewhere too, so its matches can be counted where they lie: the blocks
  // that meet it are of other topics, of its own file by service (L1), or share no id with it (L8).
  bool alone_in_topic = false;
};

// In order of their lowest key.
std::vector<scan_block> order_blocks(std::vector<block_ref> refs, const scan_order& order);
// Sets `alone` and `alone_in_topic` as if there were no other blocks. REQUIRES: that order.
void mark_overlaps(std::vector<scan_block>& blocks);

}  // namespace oklog
