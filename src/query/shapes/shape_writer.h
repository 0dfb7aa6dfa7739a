// Writes a shape: copies the fixed parts of a text, and masks those that vary.
#pragma once

#include <array>
#include <string_view>

#include "oklog/query/shape.h"

namespace oklog {

class shape_writer {
 public:
  void clear();
  // Adds the first line of `text`, as far as there is room.
  void add(std::string_view text);
  // Adds a short text without masking anything.
  void add_fixed(std::string_view text);
  void add_variable();
  // Valid until the next call.
  std::string_view shape() const { return {bytes_.data(), size_}; }

 private:
  std::size_t add_between_words(std::string_view rest);
  void add_plain_word(std::string_view word);
  void add_other_word(std::string_view word, unsigned kinds);
  bool drop_brackets(char closing);
  bool follows_variable() const;
  bool expects_user() const;

  std::array<char, shape_bytes_max> bytes_{};
  std::size_t size_ = 0;
  std::size_t variable_end_ = 0;  // of the last variable; 0: there is none
  bool space_ = false;            // is due before whatever comes next
  bool full_ = false;
};

}  // namespace oklog
