// Where the bits of a segment's filters lie: one frame of checked pages, in them one bit matrix for
// each size of filter. docs/dev/format.md, section "Filters", draws it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/segment/checked_pages.h"
#include "oklog/segment/filter.h"
#include "oklog/segment/store_segment.h"

namespace oklog {

inline constexpr std::uint16_t filters_version = 1;
inline constexpr std::uint64_t filter_head_bytes = 16;  // prefix, tag, version, reserved

// Blocks whose filters have equal size. Their matrix has a row a hashed bit, and in it one bit a
// block, packed without padding.
struct filter_group {
  unsigned log2_bits = 0;
  std::uint64_t first_bit = 0;        // of all matrices, laid one behind the other
  std::vector<std::uint32_t> blocks;  // ascending
};

class filter_layout {
 public:
  // Of no filters where the footer names none, or a version, gram or hash that this build cannot
  // read.
  explicit filter_layout(const store_footer& footer);

  const std::vector<filter_group>& groups() const { return groups_; }
  const checked_pages& pages() const { return pages_; }  // of the matrices
  std::uint64_t frame_bytes() const { return filter_head_bytes + pages_.bytes(); }

 private:
  std::vector<filter_group> groups_;
  checked_pages pages_;
};

// Where the last block ends.
std::uint64_t blocks_end(const store_footer& footer);

// Makes the frame of a segment's filters from the bits of its matrices.
class matrix_writer {
 public:
  // Names the filters in `footer`, whose blocks and digest are complete.
  explicit matrix_writer(store_footer& footer);

  const filter_layout& layout() const { return layout_; }
  std::string head() const;
  // REQUIRES: count <= 64, and the bits beyond it are 0.
  void put_bits(std::uint64_t bits, std::size_t count) {
    partial_ |= bits << partial_bits_;
    partial_bits_ += count;
    if (partial_bits_ < 64) return;
    pages_.put(partial_);
    partial_bits_ -= 64;
    partial_ = partial_bits_ == 0 ? 0 : bits >> (count - partial_bits_);
  }
  // The pages that were completed since the last call.
  std::string take() { return pages_.take(); }
  bool done() const { return pages_.done(); }

 private:
  filter_layout layout_;
  page_writer pages_;
  std::uint64_t partial_ = 0;  // the lowest `partial_bits_` of it are the word that is being filled
  std::size_t partial_bits_ = 0;
};

// Writes that frame from bitmaps, one a block: turns them into matrices with one row a hashed bit.
class filter_frame {
 public:
  using sink = std::function<result<>(std::string_view)>;

  // Names the filters in `footer`, whose blocks and digest are complete. `filters` has one a block;
  // borrowed.
  filter_frame(store_footer& footer, const std::vector<block_filter>& filters);

  // The whole frame, in pieces. Errors: the sink's.
  result<> write(const sink& out);

 private:
  result<> write_group(const filter_group& group, const sink& out);

  matrix_writer matrices_;
  const std::vector<block_filter>* filters_;
};

}  // namespace oklog
