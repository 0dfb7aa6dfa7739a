// What the words in a line say about a match: yes, no, or that only its text can tell. For readers
// that find words without having the lines.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "oklog/base/find_bytes.h"

namespace oklog {

// It points into the matcher or the search that it came from.
struct word_formula {
  enum class kind : std::uint8_t { unknown, word, all, any };
  kind is = kind::unknown;
  std::vector<word_formula> children = {};
  const word_finder* word = nullptr;
  bool negated = false;

  static word_formula of(const word_finder& word) { return {kind::word, {}, &word}; }
  // No if `needed` is no, and else unknown.
  static word_formula only_if(word_formula needed) { return {kind::all, {std::move(needed), {}}}; }
  static word_formula opposite(word_formula f) {
    f.negated = !f.negated;
    return f;
  }
  bool has_words() const {
    return is == kind::word || std::ranges::any_of(children, &word_formula::has_words);
  }
};

}  // namespace oklog
