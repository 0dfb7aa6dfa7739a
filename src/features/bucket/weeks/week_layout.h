// Computes the bit layout of a weekly index (see docs/dev/format.md). This code does no I/O.
//
// Each block that has a filter is a *column*, and each row holds one bit of every filter. A filter
// with fewer bits than there are rows is repeated. A larger filter is split into *stripes*, which
// are stored side by side, because ORing them together would set too many bits to exclude anything.
#pragma once

#include <cstdint>
#include <vector>

#include "features/bucket/weeks/week_head.h"
#include "oklog/segment/checked_pages.h"

namespace oklog::bucket {

// The blocks of one object whose filters have the same size, in file order.
struct column_group {
  std::uint32_t object = 0;  // An index into the head's objects.
  unsigned log2_bits = 0;
  std::uint64_t blocks = 0;
  std::uint64_t stripes = 1;
  std::uint64_t first_column = 0;
  std::uint64_t first_bit = 0;  // The group's offset within a row.

  std::uint64_t bit_of_stripe(std::uint64_t stripe) const { return first_bit + stripe * blocks; }
};

class week_layout {
 public:
  // `head` must outlive the layout.
  week_layout(const week_head& head, const week_name& name);

  const week_head& head() const { return head_; }
  const std::vector<column_group>& groups() const { return groups_; }
  std::uint64_t columns() const { return columns_; }
  std::uint64_t rows() const { return std::uint64_t{1} << head_.log2_rows; }
  std::uint64_t row_words() const { return row_words_; }
  std::uint64_t parts() const { return std::uint64_t{1} << head_.log2_parts; }
  std::uint64_t rows_in_part() const { return rows() / parts(); }
  checked_pages pages_of(std::uint64_t part) const;
  std::uint64_t bytes() const { return parts() * pages_of(0).bytes(); }  // Covers all parts.

  // Calls fn(run, first block in the object, first column) for each run of the group, in order.
  template <class Fn>
  void for_each_run(const column_group& group, Fn&& fn) const {
    std::uint64_t block = 0;
    std::uint64_t column = group.first_column;
    for (const block_run& run : head_.objects[group.object].runs) {
      if (run.log2_bits == group.log2_bits) {
        fn(run, block, column);
        column += run.blocks;
      }
      block += run.blocks;
    }
  }

 private:
  const week_head& head_;
  std::uint64_t seed_;
  std::vector<column_group> groups_;
  std::uint64_t columns_ = 0;
  std::uint64_t row_words_ = 0;
};

// Sets the numbers of rows and parts once all objects have been added to the head. Filters that
// would need too many stripes are omitted.
void choose_week_sizes(week_head& head, std::uint64_t part_bytes_max);

}  // namespace oklog::bucket
