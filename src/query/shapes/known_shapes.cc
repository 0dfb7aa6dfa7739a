#include "oklog/query/known_shapes.h"

#include <algorithm>

namespace oklog {

void known_shapes::add(std::string_view shape) {
  if (!seen_.try_emplace(id_of_shape(shape), 1).second) return;
  ++shapes_;
  for (const pattern_id& family : families_of(shape)) ++seen_[family];
}

void known_shapes::add_family(const pattern_id& family) {
  std::size_t& members = seen_[family];
  members = std::max(members, merged_shapes_min);
}

bool known_shapes::covers(std::string_view shape) const {
  if (has(id_of_shape(shape))) return true;
  return std::ranges::any_of(families_of(shape), [this](const pattern_id& family) {
    const auto found = seen_.find(family);
    return found != seen_.end() && found->second >= merged_shapes_min;
  });
}

}  // namespace oklog
