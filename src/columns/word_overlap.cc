#include "oklog/columns/word_overlap.h"

#include <algorithm>

namespace oklog::columns {

word_overlap::word_overlap(const word_finder& word)
    : size_(word.size()), end_(prefix_match_bits{1} << size_) {
  const auto add = [&](char c, std::size_t place) {
    if (fits(c) == 0) used_ += c;
    fits_[static_cast<unsigned char>(c)] |= prefix_match_bits{1} << place;
  };
  for (const std::string& spelling : word.spellings()) {
    for (std::size_t place = 0; place < size_; ++place) {
      const char c = spelling[place];
      add(c, place);
      if (word.first().folds() && c >= 'a' && c <= 'z')
        add(static_cast<char>(c - 'a' + 'A'), place);
    }
  }
}

prefix_match_bits word_overlap::out_of(std::string_view next, bool ends_line) const {
  prefix_match_bits places = ends_line ? 0 : inner();
  for (std::size_t i = std::min(next.size(), size_); i > 0; --i) {
    places = (places | end_) >> 1 & fits(next[i - 1]);
  }
  return places & inner();
}

bool word_overlap::touches(const word_crossings& ends, std::string_view value) const {
  prefix_match_bits places = ends.into;
  for (const char c : value) {
    places = ((places | 1) & fits(c)) << 1;
    if ((places & end_) != 0) return true;
  }
  return (places & ends.out_of) != 0;
}

bool word_overlap::may_touch(const word_crossings& ends, const byte_set& bytes,
                             std::size_t longest) const {
  prefix_match_bits any_fits = 0;
  for (const char c : used_) any_fits |= bytes[static_cast<unsigned char>(c)] ? fits(c) : 0;
  prefix_match_bits places = ends.into;
  for (std::size_t i = 0; i < std::min(longest, size_); ++i) {
    places = ((places | 1) & any_fits) << 1;
    if ((places & (end_ | ends.out_of)) != 0) return true;
  }
  return false;
}

}  // namespace oklog::columns
