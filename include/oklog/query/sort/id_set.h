// The IDs of the only records that a query may return. Immutable and thread-safe.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/base/ulid.h"

namespace oklog {

class id_set {
 public:
  explicit id_set(std::vector<ulid> ids);

  // The text has the IDs without separators. Parsing fails with `invalid`.
  static result<id_set> parse(std::string_view text);
  std::string text() const;

  // Returns the IDs from `first` to `last`, both inclusive, in ascending order.
  std::span<const ulid> within(const ulid& first, const ulid& last) const {
    const auto begin = std::lower_bound(ids_.begin(), ids_.end(), first);
    return {begin, std::upper_bound(begin, ids_.end(), last)};
  }

 private:
  std::vector<ulid> ids_;
};

}  // namespace oklog
