#include "features/loki/logql/stages/parsed_text.h"

#include <algorithm>

#include "oklog/base/text.h"
#include "oklog/base/utf8.h"

namespace oklog::logql {
namespace {

bool stands_in_label_name(char c) {
  return is_alphanumeric(c) || c == '_';
}

bool is_ascii_byte(char c) {
  return static_cast<unsigned char>(c) < 0x80;
}

}  // namespace

void append_key(std::string& name, std::string_view key) {
  key = trim(key);
  if (key.empty()) return;
  if (!name.empty() || is_digit(key.front())) name += '_';
  while (!key.empty()) {
    const char c = key.front();
    name += stands_in_label_name(c) ? c : '_';
    key.remove_prefix(is_ascii_byte(c) ? 1 : std::max<std::size_t>(first_character(key).size, 1));
  }
}

std::string_view name_of_key(std::string_view key, std::string& room) {
  const auto plain = [](char c) { return stands_in_label_name(c); };
  if (key.empty() || (!is_digit(key.front()) && std::ranges::all_of(key, plain))) {
    return key;
  }
  room.clear();
  append_key(room, key);
  return room;
}

bool has_valid_escapes(std::string_view text) {
  for (std::size_t at = text.find('\\'); at != text.npos; at = text.find('\\', at + 2)) {
    if (at + 1 == text.size()) return false;
    if (text[at + 1] != 'u') {
      if (std::string_view("\"\\/bfnrt").find(text[at + 1]) == text.npos) return false;
    } else if (at + 6 > text.size() || !parse_number<unsigned>(text.substr(at + 2, 4), 16)) {
      return false;
    }
  }
  return true;
}

bool has_bad_characters(std::string_view text) {
  char all_bits = 0;
  for (const char c : text) all_bits = static_cast<char>(all_bits | c);
  if (is_ascii_byte(all_bits)) return false;
  return !valid_utf8(text) || text.contains(replacement_character);
}

std::string_view without_bad_characters(std::string_view text, field_texts& texts) {
  if (!has_bad_characters(text)) return text;
  std::string clean;
  while (!text.empty()) {
    const std::size_t size = first_character(text).size;
    const bool bad = size == 0 || text.starts_with(replacement_character);
    clean += bad ? " " : text.substr(0, size);
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return texts.copied(clean);
}

}  // namespace oklog::logql
