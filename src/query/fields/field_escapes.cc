#include "query/fields/field_escapes.h"

#include <algorithm>

namespace oklog {
namespace {

bool is_escaped_by_some(char c) {
  return static_cast<unsigned char>(c) < 0x20 || static_cast<unsigned char>(c) >= 0x7f ||
         std::string_view("\"\\/<>&'+=`").find(c) != std::string_view::npos;
}

}  // namespace

bool may_be_escaped(std::string_view text) {
  return std::any_of(text.begin(), text.end(), is_escaped_by_some);
}

std::vector<std::string_view> unescaped_runs(std::string_view text) {
  std::vector<std::string_view> runs;
  while (!text.empty()) {
    const auto* const end = std::find_if(text.begin(), text.end(), is_escaped_by_some);
    const auto size = static_cast<std::size_t>(end - text.begin());
    if (size > 0) runs.push_back(text.substr(0, size));
    text.remove_prefix(std::min(size + 1, text.size()));
  }
  return runs;
}

}  // namespace oklog
