#include "query/match/json_escapes.h"

#include "oklog/base/utf8.h"
#include "oklog/query/field_texts.h"
#include "query/fields/field_escapes.h"

namespace oklog {
namespace {

constexpr std::string_view json_escape_letters = "\"\\/bfnrt";
constexpr std::string_view json_escaped_bytes = "\"\\/\b\f\n\r\t";

std::string escape_code(char32_t unit) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string code = "u";
  for (int shift = 12; shift >= 0; shift -= 4) code += digits[unit >> shift & 15];
  return code;
}

}  // namespace

std::optional<std::string> without_json_escapes(std::string_view text) {
  std::string plain;
  std::size_t copied = 0;
  for (std::size_t at = text.find('\\'); at != text.npos; at = text.find('\\', at)) {
    const text_escape escape = first_escape(text.substr(at));
    const char letter = escape.size > 1 ? text[at + 1] : '\0';
    const bool is_json = letter == 'u' ? may_be_escaped(escape.meant())
                                       : json_escape_letters.find(letter) != text.npos;
    if (is_json) {
      plain.reserve(text.size());
      plain.append(text.substr(copied, at - copied)).append(escape.meant());
      copied = at + escape.size;
    }
    at += escape.size;
  }
  if (copied == 0) return std::nullopt;
  plain += text.substr(copied);
  return plain;
}

char escape_letter_of(std::string_view character) {
  const std::size_t at = json_escaped_bytes.find(character);
  return at == std::string_view::npos ? '\0' : json_escape_letters[at];
}

std::vector<std::string> escape_codes_of(std::string_view character) {
  const char32_t code = first_character(character).code;
  if (code < 0x10000) return {escape_code(code)};
  return {escape_code(0xd800 + ((code - 0x10000) >> 10)), escape_code(0xdc00 + (code & 0x3ff))};
}

}  // namespace oklog
