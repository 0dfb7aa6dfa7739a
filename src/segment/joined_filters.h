// The filters of a joined segment. Each row of its matrices is cut together from that row of each
// part, so the filters of every part are read once, from front to back. Blocking.
#pragma once

#include <string>
#include <vector>

#include "oklog/segment/filter_layout.h"
#include "oklog/segment/joined_segment.h"

namespace oklog {

// The bits of one segment's matrices, in order.
class filter_bits {
 public:
  // `from` outlives it.
  explicit filter_bits(const store_segment& from)
      : from_(&from), pages_(filter_layout(from.footer).pages()) {}

  // Reads ahead until `count` bits can be taken. REQUIRES: so many are left. Errors: io,
  // corruption.
  result<> load(std::uint64_t count);
  // The next ones. REQUIRES: 0 < count <= 64, and they were loaded.
  std::uint64_t take(std::size_t count) {
    const std::uint64_t* word = words_.data() + next_bit_ / 64;
    const std::size_t skip = next_bit_ % 64;
    next_bit_ += count;
    const std::uint64_t bits = word[0] >> skip | word[1] << 1 << (63 - skip);
    return bits & ~std::uint64_t{0} >> (64 - count);
  }

 private:
  const store_segment* from_;
  checked_pages pages_;
  std::uint64_t next_page_ = 0;
  std::vector<std::uint64_t> words_{0};  // the last one is padding, for take()
  std::uint64_t next_bit_ = 0;
};

class joined_filters {
 public:
  // Names the filters in `joined`. `part_of` says from which part each of its blocks comes.
  // `parts` outlives it.
  joined_filters(const segment_parts& parts, store_footer& joined,
                 const std::vector<std::size_t>& part_of);

  bool done() const { return group_ == groups_.size(); }
  // Appends the next piece of the frame. Errors: io, corruption.
  result<> append_piece(std::string& out);

 private:
  // Up to 64 neighbouring columns that come from one part.
  struct column_run {
    std::size_t part = 0;
    std::size_t columns = 0;
  };
  struct joined_group {
    std::uint64_t rows = 0;
    std::uint64_t columns = 0;
    std::vector<std::uint64_t> columns_by_part;
    std::vector<column_run> runs;
  };
  result<> put_rows(const joined_group& group, std::uint64_t rows);

  matrix_writer matrices_;
  std::vector<filter_bits> parts_;
  std::vector<joined_group> groups_;
  std::size_t group_ = 0;
  std::uint64_t row_ = 0;
};

}  // namespace oklog
