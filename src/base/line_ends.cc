#include "oklog/base/line_ends.h"

#include "oklog/base/find_bytes.h"

namespace oklog {

std::size_t find_lone_cr(std::string_view text, std::size_t from) {
  for (std::size_t at = text.find('\r', from); at != text.npos; at = text.find('\r', at + 1)) {
    if (at + 1 < text.size() && text[at + 1] != '\r' && text[at + 1] != '\n') return at;
  }
  return text.npos;
}

bool has_cr_lines(std::string_view text) {
  std::size_t at = find_lone_cr(text);
  if (at == text.npos) return false;
  const std::size_t last_line = text.rfind('\n') + 1;
  std::size_t count = 0;
  for (; at != text.npos; at = find_lone_cr(text, at + 1)) {
    if (at >= last_line && text.find('\r', at + 1) != text.npos) return true;
    ++count;
  }
  return count > count_line_feeds(text);
}

}  // namespace oklog
