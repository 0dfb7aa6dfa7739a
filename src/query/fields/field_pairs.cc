#include "oklog/query/field_pairs.h"

#include <array>
#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::string_view key_follows = " \t,;([{";

constexpr std::array<bool, 256> key_bytes = [] {
  std::array<bool, 256> is{};
  for (std::size_t c = 0x21; c < is.size(); ++c) is[c] = c != 0x7f;
  for (const char c : std::string_view("\"'`\\=,;()[]{}<>?&")) {
    is[static_cast<unsigned char>(c)] = false;
  }
  return is;
}();

bool is_key_byte(char c) {
  return key_bytes[static_cast<unsigned char>(c)];
}

// a == b, a => b
bool means_other(std::string_view text, std::size_t equals) {
  return equals + 1 < text.size() && (text[equals + 1] == '=' || text[equals + 1] == '>');
}

std::string_view without_closing(std::string_view value) {
  if (value.empty() || is_alphanumeric(value.back())) return value;
  const bool opens = value.find_first_of("([{") != value.npos;
  const std::size_t last = value.find_last_not_of(opens ? ",;" : ",;)]}");
  return value.substr(0, last == value.npos ? 0 : last + 1);
}

}  // namespace

// The start of the key whose = is at `equals`; npos if there is none at or after `from`.
std::size_t field_pairs::key_before(std::size_t equals, std::size_t from) const {
  std::size_t begin = equals;
  bool has_colon = false;
  while (begin > from && is_key_byte(text_[begin - 1])) has_colon |= text_[--begin] == ':';
  if (begin == equals || means_other(text_, equals)) return text_.npos;
  const char before = begin > 0 ? text_[begin - 1] : ' ';
  if (before != ' ' && key_follows.find(before) == key_follows.npos) return text_.npos;
  const std::string_view key = text_.substr(begin, equals - begin);
  const bool address = key.front() == '/' || (has_colon && key.find("://") != key.npos);
  return address ? text_.npos : begin;
}

std::size_t field_pairs::value_end(std::size_t begin) const {
  std::size_t end = begin;
  bool has_equals = false;
  for (; end < text_.size() && text_[end] != ' ' && text_[end] != '\t'; ++end) {
    has_equals |= text_[end] == '=';
  }
  if (!has_equals) return end;
  const std::string_view value = text_.substr(0, end);
  for (std::size_t equals = value.find('=', begin); equals != value.npos;
       equals = value.find('=', equals + 1)) {
    const std::size_t key = key_before(equals, begin);
    if (key == text_.npos || key == begin) continue;
    const bool separated = text_[key - 1] == ',' || text_[key - 1] == ';';
    if (value.substr(begin, key - begin).find_first_of("([{") != value.npos) break;
    if (separated) return key - 1;
  }
  return end;
}

std::optional<field_pair> field_pairs::next() {
  while (true) {
    const std::size_t equals = text_.find('=', at_);
    if (equals == text_.npos) return std::nullopt;
    const std::size_t key = key_before(equals, at_);
    at_ = equals + 1;
    if (key == text_.npos) {
      if (means_other(text_, equals)) ++at_;
      continue;
    }
    const std::string_view name = text_.substr(key, equals - key);
    if (text_.substr(at_).starts_with('"')) {
      const std::size_t end = find_closing_quote(text_, at_ + 1);
      if (end != text_.npos) {
        const std::string_view value = text_.substr(at_ + 1, end - at_ - 1);
        at_ = end + 1;
        return field_pair{name, value, true};
      }
    }
    const std::size_t begin = at_;
    at_ = value_end(begin);
    return field_pair{name, without_closing(text_.substr(begin, at_ - begin)), false};
  }
}

}  // namespace oklog
