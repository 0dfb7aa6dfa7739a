#include "oklog/segment/stored_filters.h"

#include <algorithm>

#include "segment/bit_tile.h"
#include "segment/joined_filters.h"

namespace oklog {

struct stored_filters::state {
  explicit state(const store_segment& segment)
      : layout(segment.footer), bits(segment), filters(segment.footer.blocks.size()) {}

  // A row contains one bit from each filter in its group, so 64 rows give one word of each filter.
  // In a small group, the rows of several words share a tile. Returns the number of rows read.
  result<std::uint64_t> read_rows(const filter_group& from) {
    const std::size_t blocks = from.blocks.size();
    const std::size_t first_word = row / 64;
    const std::size_t words_left = (std::size_t{1} << from.log2_bits) / 64 - first_word;
    const std::size_t words = std::clamp<std::size_t>(64 / blocks, 1, words_left);
    TRY(bits.load(words * 64 * blocks));
    tiles.assign((blocks + 63) / 64, {});
    for (std::size_t word = 0; word < words; ++word) {
      for (std::size_t bit = 0; bit < 64; ++bit) {
        for (std::size_t column = 0; column < blocks; column += 64) {
          tiles[column / 64][bit] |= bits.take(std::min<std::size_t>(64, blocks - column))
                                     << word * blocks;
        }
      }
    }
    for (bit_tile& tile : tiles) transpose(tile);
    for (std::size_t block = 0; block < blocks; ++block) {
      std::uint64_t* const out = filters[from.blocks[block]].words.data() + first_word;
      for (std::size_t word = 0; word < words; ++word) {
        out[word] = tiles[block / 64][word * blocks + block % 64];
      }
    }
    return std::uint64_t{words * 64};
  }

  filter_layout layout;
  filter_bits bits;
  std::vector<block_filter> filters;
  std::vector<bit_tile> tiles;
  std::size_t group = 0;
  std::uint64_t row = 0;
};

stored_filters::stored_filters(const store_segment& segment)
    : state_(std::make_unique<state>(segment)) {
  for (const filter_group& group : state_->layout.groups()) {
    for (const std::uint32_t block : group.blocks) {
      block_filter& filter = state_->filters[block];
      filter.words.resize(((std::size_t{1} << group.log2_bits) + 63) / 64);
      filter.ids = segment.footer.blocks[block].ids;
    }
  }
}

stored_filters::~stored_filters() = default;

result<bool> stored_filters::read_some() {
  constexpr std::uint64_t bits_at_once = std::uint64_t{8} << 20;
  state& s = *state_;
  const std::vector<filter_group>& groups = s.layout.groups();
  for (std::uint64_t bits = 0; s.group < groups.size() && bits < bits_at_once;) {
    const filter_group& group = groups[s.group];
    TRY_LET(const std::uint64_t rows, s.read_rows(group));
    bits += rows * group.blocks.size();
    s.row += rows;
    if (s.row < std::uint64_t{1} << group.log2_bits) continue;
    s.row = 0;
    ++s.group;
  }
  return s.group == groups.size();
}

block_filter stored_filters::take(std::size_t block) {
  return std::move(state_->filters[block]);
}

}  // namespace oklog
