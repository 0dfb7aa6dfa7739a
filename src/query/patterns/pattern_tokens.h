// Splits a pattern into words, and determines which words may vary within a family.
#pragma once

#include <bit>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/shape.h"

namespace oklog {

inline constexpr std::size_t varying_words_max = 64;  // Later words never vary.
inline constexpr int varying_names_max = 4;           // Per family, not counting values.

constexpr word_bits word_bit(std::size_t word) {
  return word < varying_words_max ? word_bits{1} << word : 0;
}

template <class Visit>
void for_each_word(word_bits words, const Visit& visit) {
  for (; words != 0; words &= words - 1) visit(static_cast<std::size_t>(std::countr_zero(words)));
}

class pattern_tokens {
 public:
  // `shape` must outlive this object.
  explicit pattern_tokens(std::string_view shape);

  // Each `variable_mark` counts as one word, and so does the whole value after `key=`.
  std::size_t size() const { return words_.size(); }
  std::string_view operator[](std::size_t i) const { return words_[i]; }

  word_bits values() const { return values_; }
  // Returns the words besides values that may vary. Words that identify an error never vary.
  word_bits names() const { return names_; }
  // Returns the number of words that are fixed text, excluding values.
  int fixed() const { return fixed_; }
  // Returns true if the names at these positions may vary together.
  bool may_vary_together(word_bits names) const;

  // Returns the pattern with `variable_mark` at these positions. REQUIRES: the positions exist.
  std::string masked(word_bits varying) const;
  pattern_id family(word_bits varying) const;
  // Returns an ID that is equal for all patterns that could ever belong to the same family.
  pattern_id outline() const { return family(values_ | names_); }
  // Returns the families in which one word varies. The only fixed word of a pattern never varies.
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
