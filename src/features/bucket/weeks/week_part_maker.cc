#include "features/bucket/weeks/week_part_maker.h"

#include <algorithm>
#include <bit>

#include "features/bucket/weeks/bit_ranges.h"
#include "oklog/base/invariant.h"

namespace oklog::bucket {
namespace {

constexpr std::size_t words_for_each_write = std::size_t{32} * 1024;

}  // namespace

week_part_maker::week_part_maker(const week_layout& layout,
                                 const std::vector<filter_source>& sources, std::uint64_t part,
                                 std::uint64_t rows_bytes)
    : layout_(layout),
      sources_(sources),
      next_row_(part * layout.rows_in_part()),
      rows_at_once_(std::clamp<std::uint64_t>(std::bit_floor(rows_bytes / 8 / layout.row_words()),
                                              1, layout.rows_in_part())),
      pages_(layout.pages_of(part)) {
  for (const column_group& group : layout.groups()) {
    for (std::uint64_t stripe = 0; stripe < group.stripes; ++stripe) {
      add_extent(group.object, locate(group, stripe, next_row_, layout.rows_in_part()));
    }
  }
}

// REQUIRES: `rows` is a power of two that divides `first_row`.
week_part_maker::source_rows week_part_maker::locate(const column_group& group,
                                                     std::uint64_t stripe, std::uint64_t first_row,
                                                     std::uint64_t rows) const {
  INVARIANT(std::has_single_bit(rows) && first_row % rows == 0,
            "the rows are a power of two that divides the first row");
  const std::uint64_t filter_bits = std::uint64_t{1} << group.log2_bits;
  const std::uint64_t row = (stripe * layout_.rows() + first_row) % filter_bits;
  const std::uint64_t count = std::min(rows, filter_bits);
  const std::uint64_t bit =
      sources_[group.object].first_bit.at(group.log2_bits) + row * group.blocks;
  return {bit, count, checked_pages::page_of_bit(bit),
          checked_pages::page_of_bit(bit + count * group.blocks - 1)};
}

void week_part_maker::add_extent(std::uint32_t object, const source_rows& rows) {
  const checked_pages& pages = sources_[object].pages;
  const std::uint64_t begin = pages.begin_of(rows.first_page);
  const bool near = !extents_.empty() && extents_.back().bytes.object == object &&
                    begin <= extents_.back().bytes.end() + source_gap_max;
  if (!near) extents_.push_back({{object, begin, 0}, copy_bytes()});
  source_range& bytes = extents_.back().bytes;
  bytes.size = pages.end_of(rows.last_page) - bytes.offset;
}

std::vector<source_range> week_part_maker::ranges() const {
  std::vector<source_range> all;
  for (const filter_extent& extent : extents_) {
    const source_range& whole = extent.bytes;
    for (std::uint64_t at = whole.offset; at < whole.end(); at += source_range_bytes) {
      all.push_back({whole.object, at, std::min(whole.end() - at, source_range_bytes)});
    }
  }
  return all;
}

std::uint64_t week_part_maker::copy_bytes() const {
  return extents_.empty() ? 0 : extents_.back().copy_offset + extents_.back().bytes.size;
}

result<std::vector<std::uint64_t>> week_part_maker::read_words(env::file& copy,
                                                               std::uint32_t object,
                                                               const source_rows& rows) {
  const checked_pages& pages = sources_[object].pages;
  const std::uint64_t begin = pages.begin_of(rows.first_page);
  const filter_extent& extent =
      *std::prev(std::partition_point(extents_.begin(), extents_.end(), [&](const auto& e) {
        return e.bytes.object < object || (e.bytes.object == object && e.bytes.offset <= begin);
      }));
  std::string bytes(pages.end_of(rows.last_page) - begin, '\0');
  TRY_LET(const std::size_t got, copy.read_at(extent.copy_offset + begin - extent.bytes.offset,
                                              bytes.data(), bytes.size()));
  if (got != bytes.size()) return fail(errc::io, "a temporary file is truncated");
  auto words = pages.read(rows.first_page, rows.last_page, bytes);
  if (words) return words;
  damaged_.insert(object);
  return std::vector<std::uint64_t>(bytes.size() / 8, ~std::uint64_t{0});
}

result<> week_part_maker::add_rows(env::file& copy, env::file& part) {
  const std::uint64_t row_words = layout_.row_words();
  std::vector<std::uint64_t> made(rows_at_once_ * row_words);
  for (const column_group& group : layout_.groups()) {
    for (std::uint64_t stripe = 0; stripe < group.stripes; ++stripe) {
      const source_rows rows = locate(group, stripe, next_row_, rows_at_once_);
      TRY_LET(const std::vector<std::uint64_t> words, read_words(copy, group.object, rows));
      const std::uint64_t first = rows.first_bit - rows.first_page * checked_pages::page_words * 64;
      for (std::uint64_t row = 0; row < rows_at_once_; ++row) {
        add_bits(made.data() + row * row_words, group.bit_of_stripe(stripe), words.data(),
                 first + (row & (rows.count - 1)) * group.blocks, group.blocks);
      }
    }
  }
  next_row_ += rows_at_once_;
  for (std::size_t at = 0; at < made.size();) {
    for (const std::size_t end = std::min(made.size(), at + words_for_each_write); at < end; ++at) {
      pages_.put(made[at]);
    }
    TRY(part.append(pages_.take()));
  }
  return {};
}

}  // namespace oklog::bucket
