#include "query/patterns/pattern_builder.h"

#include <algorithm>
#include <cstring>

#include "oklog/base/bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/value_dictionary.h"
#include "query/fields/field_time.h"
#include "query/fields/word_table.h"
#include "query/patterns/masked_words.h"
#include "query/patterns/shape_bytes.h"
#include "query/patterns/stack_trace.h"

namespace oklog {
namespace {

constexpr std::size_t fixed_word_bytes_max = 100;
constexpr std::size_t hex_word_bytes_min = 8;
constexpr std::size_t masked_shapes_bytes_max = std::size_t{1024} * 1024;  // For each thread.

struct masked_patterns {
  value_dictionary keys;
  value_dictionary states;  // There is one for each key.
  std::string buffer;
  std::string entry;
};

template <std::size_t N>
constexpr auto word_set(const std::array<std::string_view, N>& words) {
  std::array<known_word<bool>, N> known{};
  for (std::size_t i = 0; i < N; ++i) known[i] = {words[i], true};
  return word_table(known);
}

// A unit is masked with its number, because programs choose the unit by the size of the number.
constexpr auto unit_words = word_set(std::to_array<std::string_view>(
    {"b",       "kb",    "mb",   "gb",     "tb",      "kib",  "mib",   "gib",  "tib",
     "byte",    "bytes", "ns",   "us",     "ms",      "s",    "sec",   "secs", "second",
     "seconds", "min",   "mins", "minute", "minutes", "hour", "hours", "am",   "pm"}));

constexpr auto domain_endings = word_set(std::to_array<std::string_view>(
    {"com", "net", "org", "edu", "gov", "local", "internal", "lan", "localdomain"}));

bool is_hex_word(std::string_view word) {
  return std::ranges::all_of(word, [](char c) {
    return is_digit(c) || (fold_ascii(c) >= 'a' && fold_ascii(c) <= 'f') || c == '-';
  });
}

// Accepts example.com, www.example.de and ann@example.de, but not main.go or java.io.File.
bool is_host_or_mail(std::string_view word) {
  const std::size_t dot = word.rfind('.');
  if (dot == word.npos || dot == 0) return false;
  if (word.find('@') < dot) return true;
  const std::string_view ending = word.substr(dot + 1);
  if (!std::ranges::all_of(ending, [](char c) { return c >= 'a' && c <= 'z'; })) return false;
  return domain_endings.find(ending) != nullptr || (ending.size() == 2 && word.find('.') < dot);
}

// Accepts "/var/log", "./run", "a/b/c" and "C:\Temp", but not "and/or".
bool is_path(std::string_view word) {
  const auto is_slash = [](char c) { return shape_kind(c) == shape_byte::slash; };
  const auto slashes = std::ranges::count_if(word, is_slash);
  if (slashes == 0 || word.size() == 1) return false;
  return slashes > 1 || !is_letter(word[0]) || word.find_first_of(".:") != word.npos;
}

// Returns the size of the "name:" prefix in a word such as "retries:3", or 0 if there is none. A
// URL scheme, a drive letter or part of a MAC address does not count as a name.
std::size_t name_prefix_size(std::string_view word) {
  std::size_t size = 0;
  while (size < word.size() && shape_kind(word[size]) == shape_byte::plain) ++size;
  if (size == 0 || size + 1 >= word.size() || word[size] != ':') return 0;
  const bool address = word.substr(size).starts_with("://") || word[size + 1] == '\\';
  return address || (size <= 4 && is_hex_word(word.substr(0, size))) ? 0 : size + 1;
}

// Returns the size of the colour sequence at the start of `text`.
std::size_t colour_size(std::string_view text) {
  if (!text.starts_with("\x1b[")) return 0;
  const std::size_t end = std::min(text.find_first_not_of("0123456789;:?", 2), text.size());
  return end < text.size() && is_letter(text[end]) ? end + 1 : end;
}

}  // namespace

void pattern_builder::clear(bool old_rules) {
  size_ = part_begin_ = variable_end_ = 0;
  part_end_max_ = shaped_message_bytes_max;
  space_ = full_ = false;
  old_rules_ = old_rules;
}

void pattern_builder::begin_failure() {
  bytes_[size_++] = failure_mark;
  part_begin_ = size_;
  part_end_max_ = size_ + shaped_failure_bytes_max;
  space_ = full_ = false;
}

void pattern_builder::end_with(line_level level) {
  if (level != line_level::none) bytes_[size_++] = static_cast<char>(level);
}

void pattern_builder::add(std::string_view text) {
  constexpr std::size_t cached_bytes_min = 40;  // A shorter text is faster to process again.
  text = text.substr(0, shaped_bytes_max);
  const bool may_cache = text.size() >= cached_bytes_min && part_begin_ == 0 && !full_;
  if (const std::size_t size = may_cache ? maskable_size(text) : 0; size >= cached_bytes_min) {
    add_cached(text.substr(0, size));
    text.remove_prefix(size);
  }
  add_words(text);
}

// The cache maps a masked text and the writer's state before it to the state after it.
void pattern_builder::add_cached(std::string_view text) {
  const auto save = [this](std::string& out) {
    out.append(shape());
    put_int(out, static_cast<std::uint16_t>(size_));
    put_int(out, static_cast<std::uint16_t>(variable_end_));
    out.push_back(static_cast<char>((space_ ? 1 : 0) | (full_ ? 2 : 0)));
  };
  thread_local masked_patterns cache;
  if (cache.keys.bytes() + cache.states.bytes() > masked_shapes_bytes_max) cache = {};
  const std::string_view masked = mask_words(text, cache.buffer);
  save(cache.entry.assign(masked));
  const std::uint32_t number = cache.keys.add(cache.entry);
  if (number == cache.states.size()) {
    add_words(masked);
    cache.entry.clear();
    save(cache.entry);
    cache.states.append(cache.entry);
    return;
  }
  const std::string_view state = cache.states[number];
  size_ = get_int<std::uint16_t>(&state[state.size() - 5]);
  variable_end_ = get_int<std::uint16_t>(&state[state.size() - 3]);
  space_ = (state.back() & 1) != 0;
  full_ = (state.back() & 2) != 0;
  state.copy(bytes_.data(), size_);
}

void pattern_builder::add_words(std::string_view text) {
  const char* at = text.data();
  const char* const end = at + text.size();
  while (at != end && !full_) {
    if (*at == ' ') {
      space_ = true;
      ++at;
      continue;
    }
    if (!in_word(*at)) {
      if (*at == '\n' && size_ > part_begin_) return;
      at += add_between_words({at, end});
      continue;
    }
    const char* const begin = at;
    unsigned kinds = 0;
    for (; at != end && in_word(*at); ++at) kinds |= shape_kind(*at);
    if (kinds == shape_byte::plain) {
      add_plain_word({begin, at});
    } else {
      add_other_word({begin, at}, kinds);
    }
  }
}

// Returns the number of bytes that were consumed.
std::size_t pattern_builder::add_between_words(std::string_view rest) {
  if (shape_kind(rest[0]) != shape_byte::blank) {
    const std::size_t size = separator_size(rest);
    if (!drop_brackets(rest[0])) add_fixed(rest.substr(0, size));
    return size;
  }
  // Removing a colour must not join two words, because filters look for each word in the line.
  const std::size_t colour = colour_size(rest);
  const bool joins = size_ > 0 && is_letter(bytes_[size_ - 1]) && colour < rest.size() &&
                     (is_letter(rest[colour]) || rest[colour] == '\x1b');
  space_ = space_ || colour == 0 || joins;
  return std::max<std::size_t>(colour, 1);
}

void pattern_builder::add_plain_word(std::string_view word) {
  const bool after_number = variable_end_ == size_ && size_ > 0;
  if (after_number && unit_words.find(word) != nullptr) {
    space_ = false;
    return;
  }
  const bool varies = (word.size() == 3 && is_day_or_month(word)) || word == variable_mark ||
                      word.size() > fixed_word_bytes_max || expects_user() ||
                      (word.size() >= hex_word_bytes_min && word[0] != '-' && is_hex_word(word));
  if (varies) {
    add_variable();
  } else {
    add_fixed(word);
  }
}

void pattern_builder::add_other_word(std::string_view word, unsigned kinds) {
  if (kinds == shape_byte::digit) return add_variable();
  std::size_t size = word.size();
  while (size > 0 && (word[size - 1] == '.' || word[size - 1] == ':')) --size;
  const std::string_view punctuation = word.substr(size);
  word = word.substr(0, size);
  while ((kinds & shape_byte::colon) != 0 && !full_) {
    const std::size_t name = name_prefix_size(word);
    if (name == 0) break;
    add_fixed(word.substr(0, name));
    word.remove_prefix(name);
  }
  const bool varies = (kinds & shape_byte::digit) != 0 ||
                      ((kinds & shape_byte::slash) != 0 && is_path(word)) ||
                      ((kinds & shape_byte::dot) != 0 && is_host_or_mail(word));
  if (varies && !old_rules_ && is_exception_name(word)) {
    add_fixed(word);
  } else if (varies) {
    add_variable();
  } else if (!word.empty()) {
    add_plain_word(word);
  }
  if (!punctuation.empty()) add_fixed(punctuation);
}

void pattern_builder::add_fixed(std::string_view text) {
  const bool space = space_ && size_ > part_begin_;
  full_ = full_ || size_ + (space ? 1 : 0) + text.size() > part_end_max_;
  if (full_ || text.empty()) return;
  if (space) bytes_[size_++] = ' ';
  space_ = false;
  std::memcpy(&bytes_[size_], text.data(), text.size());
  size_ += text.size();
}

// Consecutive variables count as one, so that dates and lists of any length give the same pattern.
void pattern_builder::add_variable() {
  if (follows_variable()) {
    size_ = variable_end_;
    space_ = false;
    return;
  }
  add_fixed(variable_mark);
  if (!full_) variable_end_ = size_;
}

bool pattern_builder::follows_variable() const {
  if (variable_end_ == 0 || size_ - variable_end_ > 2) return false;
  return std::all_of(bytes_.begin() + variable_end_, bytes_.begin() + size_,
                     [](char c) { return c == ',' || c == ' ' || c == '-'; });
}

// Parentheses that only annotate a variable become part of it, as in "1910 bytes (1.86 KB)", or in
// "10.0.0.7 ()" for an address without a name.
bool pattern_builder::drop_brackets(char closing) {
  if (closing != ')') return false;
  for (const std::string_view end : {"<*> (<*>", "<*> ("}) {
    if (!shape().ends_with(end)) continue;
    size_ = variable_end_ = size_ - end.size() + variable_mark.size();
    space_ = false;
    return true;
  }
  return false;
}

// Returns true before the name in "for user ann", but not in "user not found".
bool pattern_builder::expects_user() const {
  if (!shape().ends_with(" user")) return false;
  constexpr std::array<std::string_view, 4> leads{" for user", " by user", " as user",
                                                  " from user"};
  return std::ranges::any_of(leads, [this](std::string_view l) { return shape().ends_with(l); });
}

}  // namespace oklog
