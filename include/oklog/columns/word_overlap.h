// Matches a word incrementally against a line's constant text (literals) and column values, to
// determine whether a value can contain part of a match.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>

#include "oklog/base/find_bytes.h"

namespace oklog::columns {

using byte_set = std::bitset<256>;
// Bit n is set if the input so far ends with the first n bytes of the word.
using prefix_match_bits = std::uint64_t;

// The constant text on either side of a value. The text beyond it is unknown unless the line ends.
struct value_neighbours {
  std::string_view before;
  std::string_view after;
  bool begins_line = false;  // True if `before` begins the line.
  bool ends_line = false;    // True if `after` ends the line.
};

// The offsets within the word at which a match may enter or leave a value.
struct word_crossings {
  prefix_match_bits into = 0;
  prefix_match_bits out_of = 0;
  bool any() const { return (into | out_of) != 0; }
};

// Matches each byte against all spellings of the word, so a mix of spellings is a false positive.
class word_overlap {
 public:
  static constexpr std::size_t bytes_max = 63;
  // REQUIRES: the word has 1 to `bytes_max` bytes.
  explicit word_overlap(const word_finder& word);

  // Returns true if `text` completes one of the partial matches in `before`.
  bool completes(prefix_match_bits before, std::string_view text) const {
    for (std::size_t i = 0; i < text.size() && before != 0; ++i) {
      before = (before & fits(text[i])) << 1;
      if ((before & end_) != 0) return true;
    }
    return false;
  }
  // Returns the partial matches that remain after reading `text`.
  prefix_match_bits after(prefix_match_bits before, std::string_view text) const {
    if (text.size() > size_) text.remove_prefix(text.size() - size_);
    for (const char c : text) before = ((before | 1) & fits(c)) << 1;
    return before & inner();
  }

  prefix_match_bits into(std::string_view before, bool begins_line) const {
    return after(begins_line ? 0 : inner(), before);
  }
  prefix_match_bits out_of(std::string_view next, bool ends_line) const;
  word_crossings crossings(const value_neighbours& beside) const {
    return {into(beside.before, beside.begins_line), out_of(beside.after, beside.ends_line)};
  }
  // Returns true if the word may cross the beginning or the end of the value.
  bool crosses(const word_crossings& ends, std::string_view value) const {
    return completes(ends.into, value) ||
           (ends.out_of != 0 && (after(ends.into, value) & ends.out_of) != 0);
  }
  // Returns true if crosses() holds or the value contains the word.
  bool touches(const word_crossings& ends, std::string_view value) const;
  // Returns true if touches() could hold for a value of up to `longest` bytes drawn from `bytes`.
  bool may_touch(const word_crossings& ends, const byte_set& bytes,
                 std::size_t longest = bytes_max) const;

 private:
  prefix_match_bits fits(char c) const { return fits_[static_cast<unsigned char>(c)]; }
  prefix_match_bits inner() const { return end_ - 2; }

  std::size_t size_;
  prefix_match_bits end_;
  std::array<prefix_match_bits, 256> fits_{};  // For each byte, its offsets in the word.
  std::string used_;                     // The bytes that have a nonzero entry in `fits_`.
};

}  // namespace oklog::columns
