// Finds the entries of a list that a line has with escapes, as JSON writes them. Immutable and
// thread-safe.
//
// A line is decoded only if it escapes a character that some entry has. So lists of addresses and
// hashes cost nothing, and lists of URLs nothing in lines that only escape quotes.
#pragma once

#include <bitset>
#include <string_view>

#include "query/lists/list_index.h"

namespace oklog {

// JSON in a string of JSON is escaped twice.
inline constexpr int list_decodings_max = 3;

class escaped_search {
 public:
  // `index` outlives it.
  explicit escaped_search(const list_index& index);

  bool is_needed() const { return escapable_.any(); }
  // A position in the first line that has such an entry, or npos.
  std::size_t find(std::string_view lines) const;
  // Tells `hit` of their places in the record, until it returns true. Returns whether it did.
  bool search(std::string_view record, const entry_list::hit_taker& hit,
              int decodings = list_decodings_max) const;

 private:
  std::size_t next_escape(std::string_view text, std::size_t from) const;

  const list_index& index_;
  std::bitset<256> escapable_;  // the bytes of the entries that some logger escapes
};

}  // namespace oklog
