#include "oklog/query/field_pairs.h"

#include <array>

#include "oklog/base/text.h"
#include "query/fields/byte_class.h"
#include "query/fields/field_time.h"
#include "query/fields/security_event.h"
#include "query/fields/spaced_number.h"

namespace oklog {
namespace {

constexpr byte_class key_follows(",;|([{");
constexpr byte_class opening_brackets("([{");
constexpr std::string_view closing_quote_precedes = ",;|)]}>.:";

// The Linux audit log writes the byte 0x1D before the names that it has resolved.
bool is_pair_space(char c) {
  return static_cast<unsigned char>(c) <= ' ' &&
         (c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\x1d');
}

constexpr std::array<bool, 256> key_bytes = [] {
  std::array<bool, 256> is{};
  for (std::size_t c = 0x21; c < is.size(); ++c) is[c] = c != 0x7f;
  for (const char c : std::string_view("\"'`\\=,;()[]{}<>?&|")) {
    is[static_cast<unsigned char>(c)] = false;
  }
  return is;
}();

bool is_key_byte(char c) {
  return key_bytes[static_cast<unsigned char>(c)];
}

// Returns true if the = is part of an operator, as in `a == b` or `a => b`.
bool means_other(std::string_view text, std::size_t equals) {
  return equals + 1 < text.size() && (text[equals + 1] == '=' || text[equals + 1] == '>');
}

std::string_view without_closing(std::string_view value) {
  if (value.empty() || is_alphanumeric(value.back())) return value;
  const bool opens = opening_brackets.find(value) != value.npos;
  return trim_right(value, opens ? ",;" : ",;)]}");
}

}  // namespace

field_pairs::field_pairs(std::string_view text) : text_(text) {
  if (const auto event = security_event_of(text)) {
    text_ = text.substr(0, event->begin);
    event_ = event->pairs;
  }
  if (text_.starts_with('<')) text_.remove_prefix(syslog_priority(text_).end);
}

// Returns the start of the key before `equals`, or npos if no key starts at or after `from`.
std::size_t field_pairs::key_before(std::size_t equals, std::size_t from) const {
  std::size_t begin = equals;
  bool has_colon = false;
  while (begin > from && is_key_byte(text_[begin - 1])) has_colon |= text_[--begin] == ':';
  if (begin == equals || means_other(text_, equals)) return text_.npos;
  const char before = begin > 0 ? text_[begin - 1] : ' ';
  if (!is_pair_space(before) && !key_follows.has(before)) return text_.npos;
  const std::string_view key = text_.substr(begin, equals - begin);
  const bool address = key.front() == '/' || (has_colon && key.find("://") != key.npos);
  return address ? text_.npos : begin;
}

// Returns npos if no quoted value begins at `opening`.
std::size_t field_pairs::closing_quote(std::size_t opening) const {
  const char quote = opening < text_.size() ? text_[opening] : ' ';
  if (quote == '"') return find_closing_quote(text_, opening + 1);
  if (quote != '\'' && quote != '`') return text_.npos;
  // Neither an apostrophe inside a word nor the opening quote of another value ends this value.
  for (std::size_t at = opening;;) {
    at = find_closing_quote(text_, at + 1, quote);
    if (at == text_.npos || at + 1 == text_.size() || is_pair_space(text_[at + 1])) return at;
    if (closing_quote_precedes.find(text_[at + 1]) != text_.npos) return at;
    if (text_[at - 1] == '=') return text_.npos;
  }
}

// Returns the offset of the next space, or of the separator before the next key.
std::size_t field_pairs::word_end(std::size_t begin) const {
  bool in_brackets = false;
  std::size_t looked = begin;
  std::size_t end = begin;
  for (; end < text_.size() && !is_pair_space(text_[end]); ++end) {
    if (text_[end] != '=') continue;
    const std::size_t key = key_before(end, begin);
    if (key == text_.npos || key == begin) continue;
    in_brackets = in_brackets || opening_brackets.find(text_.substr(0, key), looked) != text_.npos;
    looked = key;
    if (!in_brackets || text_[key - 1] == '|') return key - 1;
  }
  return end;
}

// A value may contain spaces if the pairs are separated by bars, tabs or semicolons. Returns the
// end of the value that continues at `from`, or npos if its pair is not between such separators.
std::size_t field_pairs::cell_end(std::size_t key, std::size_t from) const {
  const auto separates = [](char c) { return c == '|' || c == '\t' || c == ';'; };
  if (key > 0 && !separates(text_[key - 1])) return text_.npos;
  std::size_t end = from;
  for (; end < text_.size() && !separates(text_[end]); ++end) {
    if (text_[end] == '=' || text_[end] == '\n') return text_.npos;
  }
  const bool in_row = key > 1 && key == pair_end_ + 1 && text_[key - 1] == '|';
  if (end == text_.size() || (in_row && text_[end] == '|')) return in_row ? end : text_.npos;
  if (key > 0 && text_[end] != text_[key - 1]) return text_.npos;
  const std::size_t equals = text_.find('=', end);
  return equals != text_.npos && key_before(equals, end) == end + 1 ? end : text_.npos;
}

std::string_view field_pairs::take_unquoted(std::size_t key) {
  const std::size_t begin = at_;
  at_ = word_end(begin);
  const std::string_view word = text_.substr(begin, at_ - begin);
  const bool after_bar = key > 0 && text_[key - 1] == '|';
  if (const std::size_t bar = after_bar ? word.find('|') : word.npos; bar != word.npos) {
    return word.substr(0, bar);
  }
  if (word.empty() || at_ == text_.size() || text_[at_] != ' ') return without_closing(word);
  if (const std::size_t end = cell_end(key, at_); end != text_.npos) {
    at_ = end;
    return trim_right(text_.substr(begin, end - begin));
  }
  const bool numeric = (is_digit(word.front()) || word.front() == '-') && !is_letter(word.back());
  const std::size_t size = numeric ? spaced_number_size(text_.substr(begin)) : 0;
  if (size == 0) return without_closing(word);
  at_ = begin + size;
  return text_.substr(begin, size);
}

std::optional<field_pair> field_pairs::next() {
  while (true) {
    const std::size_t equals = text_.find('=', at_);
    if (equals == text_.npos) {
      at_ = text_.size();
      return event_.rest.empty() ? std::nullopt : take_event_pair(event_);
    }
    const std::size_t key = key_before(equals, at_);
    at_ = equals + 1;
    if (key == text_.npos) {
      if (means_other(text_, equals)) ++at_;
      continue;
    }
    const std::size_t quote = closing_quote(at_);
    const bool quoted = quote != text_.npos;
    const std::string_view value =
        quoted ? text_.substr(at_ + 1, quote - at_ - 1) : take_unquoted(key);
    if (quoted) at_ = quote + 1;
    pair_end_ = at_;
    return field_pair{text_.substr(key, equals - key), value, quoted};
  }
}

}  // namespace oklog
