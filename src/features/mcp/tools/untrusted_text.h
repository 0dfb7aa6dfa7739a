// Text that senders wrote, on its way to a model.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace oklog::mcp {

// One line with nothing invisible in it: control characters are escaped as for a terminal, and so
// are characters that a model reads but a person does not see. Applying it twice changes nothing.
std::string visible(std::string_view text);

struct shortened_text {
  std::string text;
  bool cut = false;  // then `text` ends with a remark that says so
};
// visible(), cut after `bytes_max`.
shortened_text shortened(std::string_view text, std::size_t bytes_max);

// A name or value: shortened, in double quotes.
std::string quoted_value(std::string_view text);

// Whether it may stand in the arguments of a suggested call, outside the marks: a short word, path
// or number that needs no quotes in a search.
bool is_plain_word(std::string_view text);

// The rows, each on its own line, between <log-data-ID> and </log-data-ID>. The ID follows from
// `seed`, and occurs in no row. REQUIRES: the rows are visible().
std::string marked_as_data(const std::vector<std::string>& rows, std::uint64_t seed);

}  // namespace oklog::mcp
