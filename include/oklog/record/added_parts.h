// The added parts of a block's records, by record number. It takes no memory if there are none.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "oklog/record/added_part.h"

namespace oklog {

class added_parts {
 public:
  // Stands for the `begin` of a part that ends its text. So it need not be stored, but only the
  // text's size tells where the part lies.
  static constexpr std::uint32_t at_end = ~std::uint32_t{0};

  added_parts() = default;
  // As stored() returns them.
  explicit added_parts(std::vector<added_part> stored) : parts_(std::move(stored)) {}

  // REQUIRES: records in ascending order; the part is not empty, and fits the text.
  void set(std::uint32_t record, added_part part, std::size_t text_size);
  void clear() { parts_.clear(); }

  bool empty() const { return parts_.empty(); }
  // None if it does not fit the text.
  added_part of(std::uint32_t record, std::size_t text_size) const {
    if (record >= parts_.size()) return {};
    added_part part = parts_[record];
    if (part.begin == at_end && part.size <= text_size) {
      part.begin = static_cast<std::uint32_t>(text_size - part.size);
    }
    return part.fits(text_size) ? part : added_part{};
  }
  // Up to the last record that has one. `begin` may be at_end.
  const std::vector<added_part>& stored() const { return parts_; }

 private:
  std::vector<added_part> parts_;
};

}  // namespace oklog
