// Finds the position in a line that a field's value was read from.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "oklog/query/fields.h"

namespace oklog {

class value_locator {
 public:
  // Compares addresses, not contents.
  static bool is_part_of(std::string_view part, std::string_view whole) {
    return std::less_equal<>()(whole.data(), part.data()) &&
           std::less_equal<>()(part.data() + part.size(), whole.data() + whole.size());
  }

  // REQUIRES: `survey` describes `line`, which has no numeric escapes such as \x41.
  void use(std::string_view line, const field_name_lister& survey);
  // Returns nullopt if the value is not written verbatim. REQUIRES: the value contains a digit.
  std::optional<std::size_t> offset_of(std::string_view value);

 private:
  std::string_view line_;
  std::string_view mended_;
  std::string_view unmended_;
  // The offsets of all digits in `mended_` and `unmended_`, which are listed on first use.
  std::vector<std::uint32_t> mended_digits_;
  std::vector<std::uint32_t> unmended_digits_;
};

}  // namespace oklog
