// Translates the supported part of RE2's syntax into a nondeterministic automaton for ASCII text.
// The parser handles only the structure, and asks RE2 which characters each class or escape
// matches.
#pragma once

#include <bitset>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace oklog {

// Describes a part of an expression that matches exactly one character.
struct regex_character {
  std::bitset<128> ascii;
  bool beyond_ascii = false;  // If true, it may also match some characters outside ASCII.
};

struct regex_nfa {
  enum class operation : std::uint8_t { accept, character, fork, begin, end, word_boundary };
  struct node {
    operation is = operation::accept;
    std::uint16_t next = 0;
    std::uint16_t argument = 0;  // An index into `characters`, or the other branch of a fork.
  };

  std::vector<node> nodes;
  std::vector<regex_character> characters;
  std::uint16_t entry = 0;
};

// Has the same contract as regex_automaton::make().
std::optional<regex_nfa> make_regex_nfa(const std::vector<std::string>& patterns, bool ignore_case);

}  // namespace oklog
