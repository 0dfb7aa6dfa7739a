// Builds a pattern by copying the fixed parts of a text and masking the variable parts.
#pragma once

#include <array>
#include <string_view>

#include "oklog/query/shape.h"

namespace oklog {

// The most input bytes to read.
inline constexpr std::size_t shaped_bytes_max = std::size_t{16} * 1024;
inline constexpr std::size_t shaped_message_bytes_max = 400;
inline constexpr std::size_t shaped_failure_bytes_max = 198;
static_assert(shaped_message_bytes_max + 2 * (1 + shaped_failure_bytes_max) + 1 <= shape_bytes_max);

class pattern_builder {
 public:
  // Begins the message. Under `old_shape_rules`, an exception name is treated as an ordinary word.
  void clear(bool old_rules);
  // Begins the error or its root cause, which has its own size limit. Call this at most twice.
  void begin_failure();
  void end_with(line_level level);
  // Adds as much of the first line of `text` as fits.
  void add(std::string_view text);
  // Adds a short text without masking anything.
  void add_fixed(std::string_view text);
  void add_variable();
  // Returns true if the current part was truncated.
  bool full() const { return full_; }
  // The result is valid until the next call.
  std::string_view shape() const { return {bytes_.data(), size_}; }

 private:
  void add_cached(std::string_view text);
  void add_words(std::string_view text);
  std::size_t add_between_words(std::string_view rest);
  void add_plain_word(std::string_view word);
  void add_other_word(std::string_view word, unsigned kinds);
  bool drop_brackets(char closing);
  bool follows_variable() const;
  bool expects_user() const;

  std::array<char, shape_bytes_max> bytes_{};
  std::size_t size_ = 0;
  std::size_t part_begin_ = 0;
  std::size_t part_end_max_ = shaped_message_bytes_max;
  std::size_t variable_end_ = 0;  // The end of the last variable, or 0 if there is none.
  bool space_ = false;            // True if a space must be written before the next text.
  bool full_ = false;
  bool old_rules_ = false;
};

}  // namespace oklog
