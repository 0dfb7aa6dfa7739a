// Builds and encodes a footer's stream table. See docs/dev/format.md, "Streams".
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/segment/stream_table.h"

namespace oklog {

// Sums the record and byte counts of each stream across blocks.
class share_list {
 public:
  // REQUIRES: `topic` never decreases from one call to the next.
  void add(std::uint32_t topic, const std::vector<stream_share>& of_block);
  // Returns one total per topic and stream, in ascending order.
  const std::vector<stream_share>& all();
  std::uint64_t records() const { return records_; }

 private:
  void unite();
  std::vector<stream_share> shares_;
  std::size_t united_ = 0;  // The size of `shares_` after the last unite().
  std::uint64_t records_ = 0;
};

// Larger tables are rejected before any memory is allocated for them.
inline constexpr std::size_t stream_table_bytes_max =
    std::size_t{256} * 1024 * 1024;  // uncompressed

// Encodes `shares`, which must be sorted, with their labels from `known`. If the table would grow
// too large, the last streams are written with unknown labels.
struct written_streams {
  std::string bytes;
  stream_index index;  // Its offset is not set. Empty if no labels are known.
};
written_streams put_stream_table(const std::vector<stream_share>& shares,
                                 const std::vector<std::string>& topics,
                                 const stream_labels& known);

// `topics` are the file's topics. If those are lost, pass an empty list, and the labels are
// returned without topics. Fails with `errc::corruption`.
result<stream_table> read_stream_table(std::string_view bytes,
                                       const std::vector<std::string>& topics);

// Returns the same digest that put_stream_table() computes.
set_digest digest_of_labels(const stream_table& table);

}  // namespace oklog
