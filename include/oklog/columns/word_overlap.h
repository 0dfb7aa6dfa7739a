// Follows a word through the literals and values of a line, one at a time, and tells whether a
// value can be part of an occurrence of it.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <string_view>

#include "oklog/base/find_bytes.h"

namespace oklog::columns {

using byte_set = std::bitset<256>;
// Bit n: the first n bytes of the word have just been read.
using word_places = std::uint64_t;

// The literals on both sides of a value. Beyond them any text may stand, unless the line ends.
struct value_neighbours {
  std::string_view before;
  std::string_view after;
  bool begins_line = false;  // `before` does
  bool ends_line = false;    // `after` does
};

// Where a word may cross the ends of a value.
struct word_crossings {
  word_places into = 0;
  word_places out_of = 0;
  bool any() const { return (into | out_of) != 0; }
};

// It takes each byte from any spelling, so with several it errs on the side of yes.
class word_overlap {
 public:
  static constexpr std::size_t bytes_max = 63;
  // REQUIRES: 1 to bytes_max bytes.
  explicit word_overlap(const word_finder& word);

  // Whether `text` completes a word that has got to one of these places.
  bool completes(word_places before, std::string_view text) const {
    for (std::size_t i = 0; i < text.size() && before != 0; ++i) {
      before = (before & fits(text[i])) << 1;
      if ((before & end_) != 0) return true;
    }
    return false;
  }
  // The places within the word after `text`.
  word_places after(word_places before, std::string_view text) const {
    if (text.size() > size_) text.remove_prefix(text.size() - size_);
    for (const char c : text) before = ((before | 1) & fits(c)) << 1;
    return before & inner();
  }

  word_places into(std::string_view before, bool begins_line) const {
    return after(begins_line ? 0 : inner(), before);
  }
  word_places out_of(std::string_view next, bool ends_line) const;
  word_crossings crossings(const value_neighbours& beside) const {
    return {into(beside.before, beside.begins_line), out_of(beside.after, beside.ends_line)};
  }
  // Whether the word may lie across an end of the value.
  bool crosses(const word_crossings& ends, std::string_view value) const {
    return completes(ends.into, value) ||
           (ends.out_of != 0 && (after(ends.into, value) & ends.out_of) != 0);
  }
  // The same, or whether it lies within.
  bool touches(const word_crossings& ends, std::string_view value) const;
  // The same for any value of 1 to `longest` of these bytes.
  bool may_touch(const word_crossings& ends, const byte_set& bytes,
                 std::size_t longest = bytes_max) const;

 private:
  word_places fits(char c) const { return fits_[static_cast<unsigned char>(c)]; }
  word_places inner() const { return end_ - 2; }

  std::size_t size_;
  word_places end_;
  std::array<word_places, 256> fits_{};  // the places at which each byte may come next
  std::string used_;                     // the bytes that have any
};

}  // namespace oklog::columns
