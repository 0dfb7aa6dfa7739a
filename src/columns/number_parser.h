// Reads the numbers that columns store as integers: only what integer_formatter writes back byte
// for byte.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/columns/integer_form.h"

namespace oklog::columns {

// Finds a form that fits all values, and replaces `out` by their integers. False if it finds none.
// `form` points into the values, and has no range yet. REQUIRES: there are values.
bool parse_numbers(std::span<const std::string_view> values, integer_form& form,
                   std::vector<std::int64_t>& out);

}  // namespace oklog::columns
