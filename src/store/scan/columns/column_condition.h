// Tests one condition on all lines of a columnar block, as field_condition does on their text.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "oklog/query/field_condition.h"
#include "store/scan/columns/column_field.h"

namespace oklog {

// What a line has under the condition's name. Negation is left to the caller.
enum class field_fit : std::uint8_t { absent, other, fits };

// For one thread at a time; keeps its buffers.
class column_condition {
 public:
  // One entry for each line, valid until the next call. Unless `absence_matters`, `other` may come
  // out as `absent`, which saves reading. REQUIRES: as column_field::read(); no extracted field.
  result<std::span<const field_fit>> test(columns::reader& block, const field_condition& condition,
                                          bool absence_matters);

 private:
  // Each sets items_, or returns what holds for all items of the part.
  using part_fit = result<std::optional<field_fit>>;
  part_fit test_part(const field_part& part, const field_condition& condition);
  part_fit test_codes(const field_part& part, const field_condition& condition);
  part_fit test_integers(const field_part& part, const field_condition& condition);
  part_fit test_each_integer(const field_part& part, const field_condition& condition);

  column_field field_;
  bool absence_matters_ = false;
  std::vector<field_fit> known_;  // for each entry of a dictionary, or integer of a short range
  std::vector<field_fit> items_;
  std::vector<field_fit> lines_;
};

}  // namespace oklog
