// Describes how a query sorts its lines, as in `-sort took:asc -m 100`.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

inline constexpr std::uint64_t sorted_lines_default = 20;
inline constexpr std::uint64_t sorted_lines_max = 10'000;

struct sort_request {
  std::string field;
  bool ascending = false;
  std::uint64_t limit = sorted_lines_default;

  // Parses FIELD, FIELD:asc or FIELD:desc. Fails with `invalid`, also if the limit is out of range.
  static result<sort_request> parse(std::string_view text, std::uint64_t limit);
  std::string text() const { return field + (ascending ? ":asc" : ":desc"); }

  // In natural order, all values are compared as text, except that runs of digits are compared as
  // numbers. A request for this order has the field "natural(NAME)".
  sort_request in_natural_order() const;
  bool is_natural() const;
  std::string field_name() const;  // Returns the name without "natural()".
};

}  // namespace oklog
