#include "features/changes/counts/sampling.h"

#include <algorithm>

#include "oklog/base/hash.h"

namespace oklog::changes {

std::uint64_t luck_of(const ulid& id) {
  return xxh3_64({}, id.hi ^ xxh3_64({}, id.lo));
}

void pick_lines(const shaped_lines& block, std::span<const std::uint32_t> group, sample_rate rate,
                std::vector<picked_line>& picked) {
  const std::size_t size = group.size();
  const std::size_t parts = std::min(size, std::max(rate.at_least, size / rate.one_in));
  for (std::size_t part = 0; part < parts; ++part) {
    const std::size_t begin = part * size / parts;
    const std::size_t weight = (part + 1) * size / parts - begin;
    const std::size_t chosen = begin + luck_of(block.lines[group[begin]].id) % weight;
    picked.push_back({group[chosen], static_cast<std::uint32_t>(weight)});
  }
}

result<shaped_lines::texts> read_picked(const shaped_lines& block,
                                        std::vector<picked_line>& picked) {
  std::ranges::sort(picked, {}, &picked_line::index);
  std::vector<std::uint32_t> indexes(picked.size());
  std::ranges::transform(picked, indexes.begin(), &picked_line::index);
  return block.read(indexes);
}

}  // namespace oklog::changes
