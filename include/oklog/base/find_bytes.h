// Searching text for bytes, with vector instructions where the machine has them (x86-64: SSE2
// always, AVX2 where the processor says so); elsewhere the C library's functions do it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/ascii.h"

namespace oklog {

bool all_ascii(std::string_view text);

// REQUIRES: less than 4 GiB.
std::uint32_t count_line_feeds(std::string_view text);

// A string to search for, prepared. Immutable and thread-safe.
//
// Looks for the two bytes of the needle that are rarest in log text, at their distance, and
// compares the rest only where both stand. Time is linear in text and needle, whatever they are: a
// search that has met too many false candidates goes on by another way.
class byte_finder {
 public:
  // With `fold`, ASCII letters of either case are equal.
  explicit byte_finder(std::string needle, bool fold = false);

  // Where the needle begins first, at or behind `from`; npos where nowhere. An empty needle stands
  // everywhere. REQUIRES: from <= text's size.
  std::size_t find(std::string_view text, std::size_t from = 0) const;

  const std::string& needle() const { return needle_; }  // folded where folding
  bool folds() const { return fold_; }

  // How common the needle may be, by its two rarest bytes: for choosing among several.
  unsigned commonness() const { return commonness_; }

 private:
  std::size_t find_plainly(std::string_view text, std::size_t from) const;
  std::size_t find_folded_plainly(std::string_view text, std::size_t from) const;
  bool stands_at(const char* at) const;

  std::string needle_;
  bool fold_;
  std::array<std::size_t, 2> rare_{};  // places in the needle, ascending; equal for one byte
  unsigned commonness_ = 0;
};

// The same for a word whose characters may have several cases. Immutable and thread-safe.
class word_finder {
 public:
  // Of a word with several spellings. It bounds what a false candidate costs.
  static constexpr std::size_t spelled_bytes_max = 63;

  // Each character may be that of any spelling. REQUIRES: if there are several, they are UTF-8,
  // differ only in characters beyond ASCII of equal sizes, and have at most spelled_bytes_max
  // bytes.
  word_finder(std::vector<std::string> spellings, bool fold);

  std::size_t find(std::string_view text, std::size_t from = 0) const {
    return spellings_.size() == 1 ? first_.find(text, from) : find_spelled(text, from);
  }
  const std::vector<std::string>& spellings() const { return spellings_; }  // folded where folding
  const byte_finder& first() const { return first_; }
  std::size_t size() const { return first_.needle().size(); }

 private:
  std::size_t find_spelled(std::string_view text, std::size_t from) const;
  bool stands_at(const char* at) const;

  std::vector<std::string> spellings_;
  byte_finder first_;
  std::string varying_;  // for each byte, the bits in which its cases differ
  std::array<std::size_t, 2> rare_{};
};

}  // namespace oklog
