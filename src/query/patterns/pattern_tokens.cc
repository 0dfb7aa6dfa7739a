#include "query/patterns/pattern_tokens.h"

#include <algorithm>

#include "oklog/base/hash.h"
#include "query/patterns/line_failure.h"
#include "query/patterns/shape_bytes.h"
#include "query/patterns/stack_trace.h"

namespace oklog {
namespace {

// The value of such a key identifies the event, so it must not be treated as a variable name.
bool is_telling_key(std::string_view key) {
  return key == "msg" || key == "message" || key == "event" || names_failure(key);
}

// Returns true for a capitalized word, as in "Ann Lee". Any non-ASCII letter counts as a capital.
bool begins_like_name(std::string_view word) {
  return word == variable_mark || (word[0] >= 'A' && word[0] <= 'Z') || (word[0] & 0x80) != 0;
}

bool begins_with_wide_letter(std::string_view text) {
  const bool punctuation = text.starts_with("\xe3\x80") || text.starts_with("\xef\xbc");
  return shape_kind(text[0]) == shape_byte::wide && !punctuation;
}

// Returns the value at the start of `rest`, without quotes. REQUIRES: `rest` is not empty.
std::string_view leading_shape_value(std::string_view rest) {
  if (rest[0] == '"' || rest[0] == '\'') {
    const std::size_t end = rest.substr(0, rest.find(failure_mark)).find(rest[0], 1);
    return rest.substr(1, end == rest.npos ? 0 : end - 1);
  }
  const bool wide = begins_with_wide_letter(rest);
  std::size_t size = shape_word_size(rest);
  while (wide && size < rest.size() && begins_with_wide_letter(rest.substr(size))) {
    size += 1 + shape_word_size(rest.substr(size + 1));
  }
  return rest.substr(0, size);
}

}  // namespace

pattern_tokens::pattern_tokens(std::string_view shape) : shape_(shape) {
  words_.reserve(shape.size() / 4);
  bool telling = false;  // True if the next word begins an error or a message.
  int wide = 0;
  for (std::size_t at = 0; at < shape.size();) {
    const std::string_view word = shape.substr(at, shape_word_size(shape.substr(at)));
    if (word.empty()) {
      const bool is_wide = shape_kind(shape[at]) == shape_byte::wide;
      wide += is_wide ? 1 : 0;
      telling = !is_wide && (telling || shape[at] == failure_mark);
      at += separator_size(shape.substr(at));
      continue;
    }
    at += word.size();
    const bool key = at + 1 < shape.size() && shape[at] == '=';
    const bool telling_key = key && is_telling_key(word);
    add_word(word, telling || telling_key || is_exception_name(word));
    telling = telling_key;
    if (key && !telling_key) at = add_value(at + 1);
  }
  fixed_ += wide / 2;  // A Chinese word has about two characters.
}

void pattern_tokens::add_word(std::string_view word, bool telling) {
  if (!telling) names_ |= word_bit(words_.size());
  if (word != variable_mark) ++fixed_;
  words_.push_back(word);
}

// Returns the offset at which the value ends.
std::size_t pattern_tokens::add_value(std::size_t at) {
  const std::string_view value = leading_shape_value(shape_.substr(at));
  if (value.empty()) return at;
  values_ |= word_bit(words_.size());
  words_.push_back(value);
  return static_cast<std::size_t>(value.data() - shape_.data()) + value.size();
}

// Adjacent varying words must look like names. Otherwise they probably form a different message.
bool pattern_tokens::may_vary_together(word_bits names) const {
  const word_bits in_a_row = names & (names << 1 | names >> 1);
  int still_fixed = fixed_;
  bool like_names = true;
  for_each_word(names, [&](std::size_t i) {
    if (words_[i] != variable_mark) --still_fixed;
    if ((in_a_row & word_bit(i)) != 0 && !begins_like_name(words_[i])) like_names = false;
  });
  return like_names && std::popcount(names) <= std::min(still_fixed, varying_names_max);
}

std::string pattern_tokens::masked(word_bits varying) const {
  std::string text;
  text.reserve(shape_.size() + variable_mark.size());
  const char* from = shape_.data();
  for_each_word(varying, [&](std::size_t i) {
    text.append(from, words_[i].data()).append(variable_mark);
    from = words_[i].data() + words_[i].size();
  });
  text.append(from, shape_.data() + shape_.size());
  return text;
}

pattern_id pattern_tokens::family(word_bits varying) const {
  return {xxh3_64(masked(varying)), varying};
}

std::vector<pattern_id> pattern_tokens::families_of_one_word() const {
  std::vector<pattern_id> families;
  for_each_word(values_ | names_, [&](std::size_t i) {
    if (may_vary_together(word_bit(i) & names_)) families.push_back(family(word_bit(i)));
  });
  return families;
}

}  // namespace oklog
