// All filters of one store segment in memory, for thousands of questions. filter_reader.h is for a
// few. Blocking; one thread at a time.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "oklog/segment/filter_layout.h"
#include "oklog/segment/filter_lookup.h"

namespace oklog {

class filter_matrix final : public filter_lookup {
 public:
  // `segment` is borrowed.
  explicit filter_matrix(const store_segment& segment);

  std::uint64_t bytes() const { return layout_.pages().bytes(); }
  // Call it before asking anything. Errors: corruption, io, busy (not fetched from the bucket yet).
  result<> read();

  // The next two name only blocks with a filter, and return what is valid until the next call.
  const block_set& filtered() const { return filtered_; }
  // Those that have all grams of the piece. REQUIRES: folded, of at least gram_bytes.
  std::span<const std::uint32_t> blocks_with_grams(std::string_view piece);
  // Those that have the bits of a whole id.
  std::span<const std::uint32_t> blocks_with_id(std::string_view id);
  // Those stay in which an id may follow this byte.
  void keep_blocks_with_id_after(char byte, block_set& candidates);

  void keep_ascii_blocks(block_set& candidates) const override;
  void keep_blocks_with_ids(const shapes_test& test, block_set& candidates) const override;

 private:
  result<> keep_blocks_with_bits(const std::vector<std::uint64_t>& hashes,
                                 block_set& candidates) override;
  std::span<const std::uint32_t> blocks_with_bits(std::span<const std::uint64_t> hashes);

  const store_segment& segment_;
  filter_layout layout_;
  block_set filtered_;
  std::vector<std::uint64_t> words_;
  std::vector<std::uint64_t> hashes_;
  std::vector<std::uint32_t> found_;
};

}  // namespace oklog
