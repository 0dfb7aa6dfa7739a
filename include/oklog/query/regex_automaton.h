// A small deterministic automaton for a group of regular expressions. Unlike RE2, it exposes its
// states, so a caller can match a line piece by piece, or many similar lines at once. Whenever it
// decides a line, it agrees with `matcher` (rule K65).
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace oklog {

// This class is immutable and thread-safe.
class regex_automaton {
 public:
  using state = std::uint16_t;
  // No further input changes these three states.
  static constexpr state rejected = 0;
  static constexpr state undecided = 1;  // Only RE2 can tell whether the line matches.
  static constexpr state matched = 2;
  static constexpr state line_start = 3;
  static constexpr std::size_t states_max = 1024;

  // A line matches if any pattern does. Returns nullopt if a pattern has unsupported syntax, or if
  // the automaton would be too large. REQUIRES: RE2 accepts the patterns.
  static std::optional<regex_automaton> make(const std::vector<std::string>& patterns,
                                             bool ignore_case);

  static bool is_final(state s) { return s < line_start; }
  // REQUIRES: the input has no line feed.
  state step(state from, char byte) const {
    return next_[(std::size_t{from} << row_shift_) + class_of_[static_cast<std::uint8_t>(byte)]];
  }
  state run(state from, std::string_view text) const;
  // Returns the final state of a line that ends in the state `last`.
  state finish(state last) const { return endings_[last]; }
  // Returns one byte for each group of `bytes` that the automaton cannot tell apart.
  std::string distinct_bytes(std::string_view bytes) const;

 private:
  class builder;
  regex_automaton() = default;

  std::array<std::uint8_t, 256> class_of_{};
  unsigned row_shift_ = 0;
  std::vector<state> next_;  // There is one row for each state, and one column for each class.
  std::vector<state> endings_;
};

// Builds an automaton on first use, because most matchers never need one. It is thread-safe.
class lazy_automaton {
 public:
  lazy_automaton(std::vector<std::string> patterns, bool ignore_case);

  // Returns null if regex_automaton::make() does not support the patterns, or if the automaton has
  // cost clearly more than it has saved, so that it is faster to go straight to RE2.
  const regex_automaton* get() const;
  // Both amounts are measured in bytes of text that could be searched in the same time.
  void note_block(std::size_t saved, std::size_t cost) const {
    balance_ += static_cast<std::int64_t>(saved) - static_cast<std::int64_t>(cost);
  }
  // Returns a string that identifies the automaton in a cache.
  const std::string& key() const { return key_; }

 private:
  std::vector<std::string> patterns_;
  bool ignore_case_;
  std::string key_;
  mutable std::atomic<std::int64_t> balance_ = 0;  // The savings minus the costs.
  mutable std::once_flag built_;
  mutable std::optional<regex_automaton> automaton_;
};

}  // namespace oklog
