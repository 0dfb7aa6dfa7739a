#include "segment/joined_filters.h"

#include <algorithm>

#include "oklog/base/assert.h"

namespace oklog {
namespace {

constexpr std::uint64_t pages_read_at_once = 32;
constexpr std::size_t joined_piece_bytes = std::size_t{256} * 1024;

std::uint64_t lowest_bits(std::uint64_t word, std::size_t count) {
  return count == 64 ? word : word & ((std::uint64_t{1} << count) - 1);
}

}  // namespace

result<std::uint64_t> filter_bits::take(std::size_t count) {
  if (count <= rest_bits_) {  // which is below 64
    const std::uint64_t bits = lowest_bits(rest_, count);
    rest_ >>= count;
    rest_bits_ -= count;
    return bits;
  }
  if (next_word_ == words_.size()) {
    TRY(read_pages());
  }
  const std::uint64_t word = words_[next_word_++];
  const std::uint64_t bits = lowest_bits(rest_ | word << rest_bits_, count);
  const std::size_t used = count - rest_bits_;
  rest_ = used == 64 ? 0 : word >> used;
  rest_bits_ = 64 - used;
  return bits;
}

result<> filter_bits::read_pages() {
  ASSERT(next_page_ < pages_.count(), "no bits are taken beyond the last matrix");
  const std::uint64_t last = std::min(pages_.count(), next_page_ + pages_read_at_once) - 1;
  const std::uint64_t begin = pages_.begin_of(next_page_);
  std::string bytes(pages_.end_of(last) - begin, '\0');
  TRY_LET(const std::size_t got, from_->file->file->read_at(begin, bytes.data(), bytes.size()));
  if (got != bytes.size()) return fail(errc::corruption, "filters: cut short");
  TRY_LET(words_, pages_.read(next_page_, last, bytes));
  next_word_ = 0;
  next_page_ = last + 1;
  return {};
}

joined_filters::joined_filters(const segment_parts& parts, store_footer& joined,
                               const std::vector<std::size_t>& part_of)
    : matrices_(joined) {
  parts_.reserve(parts.size());
  for (const auto& part : parts) parts_.emplace_back(*part);
  for (const filter_group& group : matrices_.layout().groups()) {
    std::vector<column_run> runs;
    for (const std::uint32_t block : group.blocks) {
      if (runs.empty() || runs.back().part != part_of[block]) runs.push_back({part_of[block], 0});
      ++runs.back().columns;
    }
    groups_.push_back({std::uint64_t{1} << group.log2_bits, std::move(runs)});
  }
}

result<> joined_filters::append_piece(std::string& out) {
  if (group_ == 0 && row_ == 0) out += matrices_.head();
  const std::size_t enough = out.size() + joined_piece_bytes;
  while (!done() && out.size() < enough) {
    TRY(put_row());
    out += matrices_.take();
    if (++row_ < groups_[group_].rows) continue;
    row_ = 0;
    ++group_;
  }
  return {};
}

result<> joined_filters::put_row() {
  for (const column_run& run : groups_[group_].runs) {
    for (std::size_t column = 0; column < run.columns; column += 64) {
      const std::size_t count = std::min<std::size_t>(64, run.columns - column);
      TRY_LET(const std::uint64_t bits, parts_[run.part].take(count));
      matrices_.put_bits(bits, count);
    }
  }
  return {};
}

}  // namespace oklog
