// The words of a shape, and which of them may vary within a family.
#pragma once

#include <bit>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/shape.h"

namespace oklog {

inline constexpr std::size_t varying_words_max = 64;  // later words never vary
inline constexpr int varying_names_max = 4;           // in one family, beside values

constexpr word_bits word_bit(std::size_t word) {
  return word < varying_words_max ? word_bits{1} << word : 0;
}

template <class Visit>
void for_each_word(word_bits words, const Visit& visit) {
  for (; words != 0; words &= words - 1) visit(static_cast<std::size_t>(std::countr_zero(words)));
}

class shape_words {
 public:
  // The shape outlives it.
  explicit shape_words(std::string_view shape);

  // Each variable_mark counts as a word, and so does a whole value after `key=`.
  std::size_t size() const { return words_.size(); }
  std::string_view operator[](std::size_t i) const { return words_[i]; }

  word_bits values() const { return values_; }
  // The other words that may vary. Those that say what went wrong are neither.
  word_bits names() const { return names_; }
  // How many words, values aside, are fixed text.
  int fixed() const { return fixed_; }
  // Whether the names at these places may vary together.
  bool may_vary_together(word_bits names) const;

  // The shape with variable_mark in these places. REQUIRES: it has such words.
  std::string masked(word_bits varying) const;
  pattern_id family(word_bits varying) const;
  // The same for all shapes that could ever be in one family.
  pattern_id outline() const { return family(values_ | names_); }
  // A word that is the shape's only fixed text has none.
  std::vector<pattern_id> families_of_one_word() const;

 private:
  void add_word(std::string_view word, bool telling);
  std::size_t add_value(std::size_t at);

  std::string_view shape_;
  std::vector<std::string_view> words_;
  word_bits values_ = 0;
  word_bits names_ = 0;
  int fixed_ = 0;
};

}  // namespace oklog
