#include "oklog/base/fill_in.h"

#include "oklog/base/text.h"

namespace oklog {

std::string fill_in(std::string_view text, const named_values& values) {
  std::string out;
  while (!text.empty()) {
    out += take_until(text, '{');
    if (text.empty()) break;
    const std::vector<std::string_view> parts = split(take_until(text, '}'), '|');
    const auto value = values.find(parts[0]);
    if (value == values.end()) {
      out += '?';
    } else if (parts.size() == 3) {
      out += parts[value->second == "1" ? 1 : 2];
    } else {
      out += value->second;
    }
  }
  return out;
}

}  // namespace oklog
