#include "features/mcp/tools/untrusted_text.h"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/base/text.h"
#include "oklog/base/utf8.h"
#include "oklog/query/grouping.h"
#include "oklog/query/terminal.h"

namespace oklog::mcp {
namespace {

constexpr std::size_t value_bytes_max = 120;
constexpr std::size_t plain_word_bytes_max = 32;
constexpr std::size_t mark_id_digits = 8;

bool is_invisible(char32_t c) {
  return c == 0xad                           // soft hyphen
         || (c >= 0x200b && c <= 0x200d)     // zero-width characters
         || (c >= 0x2060 && c <= 0x206f)     // joiner, invisible operators
         || (c >= 0xfe00 && c <= 0xfe0f)     // variation selectors
         || c == 0xfeff                      // byte order mark
         || (c >= 0xe0000 && c <= 0xe01ef);  // tag characters, more variation selectors
}

// REQUIRES: valid UTF-8.
void append_without_invisible(std::string& out, std::string_view text) {
  while (!text.empty()) {
    const utf8_character c = first_character(text);
    if (is_invisible(c.code)) {
      char escape[16];
      std::snprintf(escape, sizeof escape, "\\u{%x}", static_cast<unsigned>(c.code));
      out += escape;
    } else {
      out.append(text, 0, c.size);
    }
    text.remove_prefix(c.size);
  }
}

}  // namespace

std::string visible(std::string_view text) {
  std::string out;
  const char* separator = "";
  for (const std::string_view line : split(text, '\n')) {
    out += std::exchange(separator, "\\n");
    append_without_invisible(out, printable(line));
  }
  return out;
}

shortened_text shortened(std::string_view text, std::size_t bytes_max) {
  std::string shown = visible(cut_value(text, bytes_max));
  if (text.size() <= bytes_max && shown.size() <= bytes_max) return {std::move(shown)};
  shown.resize(cut_value(shown, bytes_max).size());
  return {shown + "... [cut, " + std::to_string(text.size()) + " bytes in total]", true};
}

std::string quoted_value(std::string_view text) {
  std::string out = "\"";
  for (const char c : shortened(text, value_bytes_max).text) {
    if (c == '"') out += '\\';
    out += c;
  }
  return out + "\"";
}

bool is_plain_word(std::string_view text) {
  const auto plain = [](char c) {
    return is_alphanumeric(c) || c == '_' || c == '-' || c == '.' || c == '/';
  };
  return !text.empty() && text.size() <= plain_word_bytes_max && std::ranges::all_of(text, plain);
}

std::string marked_as_data(const std::vector<std::string>& rows, std::uint64_t seed) {
  std::string data;
  for (const std::string& row : rows) data.append(row).append("\n");
  std::string id;
  do {
    id = to_hex(xxh3_128(data, seed++)).substr(0, mark_id_digits);
  } while (data.contains(id));
  return "<log-data-" + id + ">\n" + data + "</log-data-" + id + ">\n";
}

}  // namespace oklog::mcp
