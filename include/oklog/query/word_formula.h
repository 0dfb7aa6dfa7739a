// A boolean formula over the words in a line, which evaluates to match, no match or unknown. It is
// used by readers that can find words without reconstructing the lines.
#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "oklog/base/find_bytes.h"

namespace oklog {

class lazy_automaton;

// A formula points into the matcher or search that created it.
struct word_formula {
  enum class kind : std::uint8_t { unknown, word, all, any };
  kind is = kind::unknown;
  std::vector<word_formula> children = {};
  const word_finder* word = nullptr;
  bool negated = false;
  // If this is set, it can decide the lines that are unknown before `negated` is applied.
  const lazy_automaton* regex = nullptr;

  static word_formula of(const word_finder& word) { return {kind::word, {}, &word}; }
  // Returns a formula that is false if `needed` is false, and unknown otherwise.
  static word_formula only_if(word_formula needed) { return {kind::all, {std::move(needed), {}}}; }
  static word_formula opposite(word_formula f) {
    f.negated = !f.negated;
    return f;
  }
  bool has_words() const {
    return is == kind::word || std::ranges::any_of(children, &word_formula::has_words);
  }
  bool has_regex() const {
    return regex != nullptr || std::ranges::any_of(children, &word_formula::has_regex);
  }
};

}  // namespace oklog
