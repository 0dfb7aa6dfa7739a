// Chooses the lines whose fields are read. The same lines always give the same sample.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "oklog/query/tables/block_table.h"

namespace oklog::changes {

struct sample_rate {
  std::uint64_t one_in = 1;
  std::uint64_t at_least = 1;
};

struct picked_line {
  std::uint32_t index = 0;
  std::uint32_t weight = 1;
};

// Bits that look random, and depend only on the id.
std::uint64_t luck_of(const ulid& id);

// Cuts `group`, which has indexes of the block's lines, into equal parts, and appends one line of
// each. The weights add up to the size of the group.
void pick_lines(const shaped_lines& block, std::span<const std::uint32_t> group, sample_rate rate,
                std::vector<picked_line>& picked);
// Sorts them, and returns their texts. REQUIRES: there are some.
result<shaped_lines::texts> read_picked(const shaped_lines& block,
                                        std::vector<picked_line>& picked);

}  // namespace oklog::changes
