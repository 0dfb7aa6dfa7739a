// Tells whether a value of a column can be part of an occurrence of a word, from the value and the
// literals beside it alone. It errs on the side of yes. All texts are in lower case.
#pragma once

#include <bitset>
#include <cstdint>
#include <string>
#include <string_view>

namespace oklog {

using byte_set = std::bitset<256>;

// The literals on both sides of a value. Beyond them any text may stand, unless the line ends.
struct value_neighbours {
  std::string_view before;
  std::string_view after;
  bool begins_line = false;  // `before` does
  bool ends_line = false;    // `after` does
};

// Where a word may cross the ends of a value. Bit n stands for the place after its first n bytes.
struct word_crossings {
  std::uint64_t into = 0;
  std::uint64_t out_of = 0;
};

class word_overlap {
 public:
  // REQUIRES: 1 to 63 bytes.
  explicit word_overlap(std::string word) : word_(std::move(word)) {}

  word_crossings crossings(const value_neighbours& beside) const;
  bool touches(const word_crossings& ends, std::string_view value) const;
  // The same for any value of one or more of these bytes.
  bool may_touch(const word_crossings& ends, const byte_set& bytes) const;

 private:
  std::string word_;
};

}  // namespace oklog
