// Defines the encoding of label sets for both blocks and store footers. Each set is written once
// and then referenced by number. See docs/dev/format.md, "Labels".
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/bytes.h"
#include "oklog/base/result.h"
#include "oklog/record/stream_labels.h"
#include "oklog/segment/index_cache.h"
#include "oklog/segment/packing.h"

namespace oklog {

// Numbers label sets in order of first use. The sets must outlive this object.
class numbered_sets {
 public:
  std::uint64_t number(const label_set& set);
  // Appends the number of sets, followed by each set.
  void put(std::string& out) const;
  std::size_t bytes() const { return bytes_.size(); }

 private:
  struct by_content {
    bool operator()(const label_set* a, const label_set* b) const { return *a < *b; }
  };
  std::map<const label_set*, std::uint64_t, by_content> numbers_;
  std::string bytes_;
};

// The next three functions fail with `errc::corruption`. The first one splits a list of label sets
// without decoding them.
result<std::vector<std::string_view>> split_label_sets(bytes_reader& in);
result<labels_ptr> decode_label_set(std::string_view encoded);
result<std::vector<labels_ptr>> read_label_sets(bytes_reader& in);
error corrupt_labels(const char* what);
bool is_encoded_as(const label_set& set, std::string_view encoded);

// Returns the approximate memory usage of the labels, counting each shared set once.
std::size_t memory_of(const stream_labels& all);
std::size_t memory_of(const label_set& set);
// Returns the size to report to an `index_cache`. The size is capped so that even the largest table
// stays cached, because a reader needs the table for every block.
inline std::size_t kept_bytes(std::size_t bytes) {
  return std::min(bytes, index_cache_bytes);
}

// Stream IDs have 40 bits.
inline constexpr std::size_t stream_bytes = 5;
void put_stream(std::string& out, std::uint64_t stream);
std::uint64_t take_stream(bytes_reader& in);

}  // namespace oklog
