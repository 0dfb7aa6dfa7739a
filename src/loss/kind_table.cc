#include "oklog/loss/kind_table.h"

#include <algorithm>

namespace oklog::loss {

std::string_view name(effect e) {
  constexpr std::array names{"lost", "skipped", "rejected", "altered", "stalled", "unknown"};
  return names.at(static_cast<std::size_t>(e));
}

std::span<const kind> all_kinds() {
  return kind_table;
}

const kind* find_kind(std::string_view code) {
  const auto* const found = std::ranges::find(kind_table, code, &kind::code);
  return found == kind_table.end() ? nullptr : found;
}

}  // namespace oklog::loss
