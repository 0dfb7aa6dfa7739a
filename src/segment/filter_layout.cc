#include "oklog/segment/filter_layout.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>

#include "oklog/base/assert.h"
#include "oklog/base/bytes.h"
#include "segment/bit_tile.h"
#include "segment/frames.h"
#include "segment/gram_hash.h"

namespace oklog {

std::uint64_t blocks_end(const store_footer& footer) {
  const store_block& last = footer.blocks.back();
  return last.offset + last.header.bytes();
}

bool filter_index::readable() const {
  return version == filters_version && gram_bytes == oklog::gram_bytes && hash == gram_hash_id;
}

filter_layout::filter_layout(const store_footer& footer)
    : pages_{blocks_end(footer) + filter_head_bytes, 0, footer.digest.sum.lo} {
  if (!footer.filters.readable()) return;
  std::vector<std::uint32_t> of_size[filter_log2_max + 1];
  for (std::size_t i = 0; i < footer.blocks.size(); ++i) {
    of_size[footer.blocks[i].filter_log2].push_back(static_cast<std::uint32_t>(i));
  }
  for (unsigned log2 = filter_log2_min; log2 <= filter_log2_max; ++log2) {
    if (of_size[log2].empty()) continue;
    groups_.push_back({log2, pages_.words * 64, std::move(of_size[log2])});
    pages_.words += (std::uint64_t{groups_.back().blocks.size()} << log2) / 64;
  }
}

namespace {

store_footer& name_filters(store_footer& footer) {
  footer.filters = {filters_version, gram_bytes, gram_hash_id, 0};
  footer.filters.frame_bytes = filter_layout(footer).frame_bytes();
  return footer;
}

}  // namespace

filter_frame::filter_frame(store_footer& footer, const std::vector<block_filter>& filters)
    : matrices_(footer), filters_(&filters) {
  ASSERT(filters.size() == footer.blocks.size(), "one filter a block");
}

matrix_writer::matrix_writer(store_footer& footer)
    : layout_(name_filters(footer)), pages_(layout_.pages()) {}

std::string matrix_writer::head() const {
  const std::uint64_t size = layout_.frame_bytes() - frame_prefix_bytes;
  ASSERT(size <= std::numeric_limits<std::uint32_t>::max(), "filters under 4 GiB");
  std::string head;
  put_int(head, about_magic);
  put_int(head, static_cast<std::uint32_t>(size));
  head.append(filters_tag);
  put_int(head, filters_version);
  put_int(head, std::uint16_t{0});
  return head;
}

result<> filter_frame::write(const sink& out) {
  TRY(out(matrices_.head()));
  for (const filter_group& group : matrices_.layout().groups()) {
    TRY(write_group(group, out));
  }
  ASSERT(matrices_.done(), "the frame is as large as the footer says");
  return {};
}

// 64 rows at a time: a tile for each 64 blocks, then row by row through all tiles.
result<> filter_frame::write_group(const filter_group& group, const sink& out) {
  const std::size_t blocks = group.blocks.size();
  const std::size_t rows_of_words = std::size_t{1} << (group.log2_bits - filter_log2_min);
  std::vector<const std::uint64_t*> bitmaps;
  bitmaps.reserve(blocks);
  for (const std::uint32_t b : group.blocks) bitmaps.push_back((*filters_)[b].words.data());
  std::vector<bit_tile> tiles((blocks + 63) / 64);
  for (std::size_t word = 0; word < rows_of_words; ++word) {
    for (std::size_t i = 0; i < blocks; ++i) {
      tiles[i / 64][i % 64] = bitmaps[i][word];
    }
    std::fill(tiles.back().begin() + static_cast<std::ptrdiff_t>((blocks - 1) % 64 + 1),
              tiles.back().end(), 0);
    for (bit_tile& tile : tiles) transpose(tile);
    for (std::size_t row = 0; row < 64; ++row) {
      for (std::size_t t = 0; t < tiles.size(); ++t) {
        matrices_.put_bits(tiles[t][row], std::min<std::size_t>(64, blocks - t * 64));
      }
    }
    TRY(out(matrices_.take()));
  }
  return {};
}

}  // namespace oklog
