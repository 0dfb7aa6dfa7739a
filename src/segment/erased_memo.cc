#include "oklog/segment/erased_memo.h"

#include <algorithm>

namespace oklog {

bool erased_memo::basis::holds_for(const erased_ptr& list) {
  if (asked_.owner_before(list) || list.owner_before(asked_)) {
    asked_ = list;
    held_ = list->digest(min_, max_) == digest_;
  }
  return held_;
}

void erased_memo::note_file(const erased_ptr& list, const ulid& min, const ulid& max,
                            std::vector<std::uint64_t> holding) {
  std::sort(holding.begin(), holding.end());
  known_.with([&](facts& known) {
    known.file.emplace(list, min, max);
    known.holding = std::move(holding);
    std::erase_if(known.blocks, [](const auto& block) { return block.second.lines.empty(); });
  });
}

void erased_memo::note_block(const erased_ptr& list, const ulid& min, const ulid& max,
                             std::uint64_t offset, erased_lines lines) {
  block_facts found{basis(list, min, max), std::move(lines)};
  known_.with([&](facts& known) { known.blocks.insert_or_assign(offset, std::move(found)); });
}

bool erased_memo::is_clean(const erased_ptr& list) {
  return known_.with([&](facts& known) {
    return known.file && known.holding.empty() && known.file->holds_for(list);
  });
}

std::optional<erased_lines> erased_memo::find(const erased_ptr& list, std::uint64_t offset) {
  return known_.with([&](facts& known) -> std::optional<erased_lines> {
    const bool held = std::binary_search(known.holding.begin(), known.holding.end(), offset);
    if (known.file && !held && known.file->holds_for(list)) return erased_lines();
    const auto block = known.blocks.find(offset);
    if (block == known.blocks.end() || !block->second.of.holds_for(list)) return std::nullopt;
    return block->second.lines;
  });
}

}  // namespace oklog
