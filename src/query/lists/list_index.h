// Finds the entries of a list in a text, in a time that hardly depends on their number. Immutable
// and thread-safe.
//
// Each position at which an entry may begin passes three steps. A table, indexed by a hash of the
// first bytes, says which lengths the entries with that beginning have. A Bloom filter is asked for
// the text's prefixes of those lengths. What is left is looked up in the sorted spellings.
//
// An automaton would need a state for nearly every byte of the list, and would miss the cache at
// each byte of the text. This takes about 36 bytes for a spelling.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

#include "oklog/query/entry_list.h"
#include "query/lists/list_spellings.h"

namespace oklog {

class list_index {
 public:
  // `list` outlives it.
  explicit list_index(const entry_list& list);

  // Tells `hit` of each place of each entry, from left to right, until it returns true. Returns
  // that place, or npos.
  std::size_t search(std::string_view text, const entry_list::hit_taker& hit) const;

  const list_spellings& spellings() const { return spellings_; }

 private:
  void add(std::string_view entry);
  std::size_t slot_of(const char* eight_bytes) const;
  std::uint64_t pass_table(const char* chunk, std::uint64_t starts) const;
  bool pass_filter(std::string_view rest, std::size_t slot) const;
  bool has_prefix(std::string_view prefix) const;
  bool look_up(std::string_view text, std::size_t at, const entry_list::hit_taker& hit) const;
  bool report(std::string_view text, std::size_t at, std::uint32_t spelling,
              const entry_list::hit_taker& hit) const;
  std::size_t common_size(std::string_view entry, std::string_view rest) const;

  const entry_list& list_;
  const list_spellings spellings_;
  const bool words_;
  bool any_short_ = false;
  bool with_punctuation_ = false;  // some entry begins with neither a letter nor a digit
  std::uint64_t slot_mask_ = 0;    // the bytes that choose a slot
  unsigned slot_shift_;
  unsigned filter_shift_;
  std::vector<std::uint8_t> lengths_;      // by slot: a bit for each of the prefix sizes
  std::array<std::uint8_t, 256> short_{};  // by first byte: bit n for an entry of n < 4 bytes
  std::vector<std::uint64_t> filter_;
  std::vector<std::uint32_t> shorter_;  // by spelling: the longest other one that begins it
};

}  // namespace oklog
