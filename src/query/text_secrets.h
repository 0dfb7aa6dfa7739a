// Replaces parts of a line by stars, so that its JSON stays valid and keeps its other fields.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace oklog {

struct secret {
  std::size_t begin = 0;
  std::size_t end = 0;
};

// Appends the text without its secrets. The result is never longer, since the line has already been
// checked against the limits. In JSON only names and values change, and a number, `true` or `null`
// becomes a string. REQUIRES: `secrets` ascend and do not overlap.
void hide_secrets(std::string_view text, std::span<const secret> secrets, std::string& out);

}  // namespace oklog
