// Describes an array of 64-bit words stored in pages that each end with a hash, so that any page
// can be read and verified by itself (docs/dev/format.md, "Filters"). This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"

namespace oklog {

struct checked_pages {
  static constexpr std::uint64_t page_words = 63;  // Excludes the word that holds the hash.
  static constexpr std::uint64_t page_bytes = (page_words + 1) * 8;

  std::uint64_t offset = 0;  // The file offset of the first page.
  std::uint64_t words = 0;
  std::uint64_t seed = 0;  // Hashed with each page and its offset, to detect misplaced pages.

  static std::uint64_t page_of_bit(std::uint64_t bit) { return bit / 64 / page_words; }
  std::uint64_t count() const { return (words + page_words - 1) / page_words; }
  std::uint64_t bytes() const { return (words + count()) * 8; }
  std::uint64_t words_of(std::uint64_t page) const;
  std::uint64_t begin_of(std::uint64_t page) const { return offset + page * page_bytes; }
  std::uint64_t end_of(std::uint64_t page) const {
    return begin_of(page) + (words_of(page) + 1) * 8;
  }

  // Verifies `bytes`, which were read from the page's offset. Fails with `errc::corruption`.
  result<> check(std::uint64_t page, std::string_view bytes) const;
  // Verifies and decodes `bytes`, which hold exactly pages [first, last]. Fails with `corruption`.
  result<std::vector<std::uint64_t>> read(std::uint64_t first, std::uint64_t last,
                                          std::string_view bytes) const;
};

class page_writer {
 public:
  explicit page_writer(const checked_pages& pages) : pages_(pages) {}

  void put(std::uint64_t word);
  // Returns the pages that have been completed since the last call.
  std::string take();
  bool done() const { return words_ == pages_.words; }

 private:
  checked_pages pages_;
  char page_[checked_pages::page_bytes] = {};
  std::size_t page_used_ = 0;
  std::uint64_t words_ = 0;
  std::string complete_;
};

}  // namespace oklog
