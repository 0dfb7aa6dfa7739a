// Values that go on after a space, although they have no quotes: a number with its unit, `500 ms`,
// and nginx's lists of the servers that it tried, `0.004, 9.000 : 0.1`.
#pragma once

#include <string_view>

namespace oklog {

// The size of such a value at the start of the text; 0 if there is none.
std::size_t spaced_number_size(std::string_view text);

// Whether `value` is one, and its first number is written as `number`.
bool is_spaced_number_of(std::string_view value, std::string_view number);

}  // namespace oklog
