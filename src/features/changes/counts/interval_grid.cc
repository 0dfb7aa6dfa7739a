#include "features/changes/counts/interval_grid.h"

#include <numeric>

namespace oklog::changes {
namespace {

std::uint64_t grid_step_for(std::uint64_t length_ms) {
  constexpr std::uint64_t day = 86'400;
  const std::uint64_t seconds = std::max<std::uint64_t>((length_ms / range_spans + 500) / 1000, 1);
  if (seconds >= day) return (seconds + day / 2) / day * day * 1000;
  for (std::uint64_t off = 0;; ++off) {
    if (day % (seconds + off) == 0) return (seconds + off) * 1000;
    if (day % (seconds - off) == 0) return (seconds - off) * 1000;
  }
}

}  // namespace

interval_grid interval_grid::over(std::uint64_t from_ms, std::uint64_t last_ms) {
  last_ms = std::max(from_ms, last_ms);
  interval_grid grid;
  grid.step_ms = grid_step_for(last_ms - from_ms);
  grid.range_first = from_ms / grid.step_ms;
  const std::uint64_t spans =
      std::max<std::uint64_t>((last_ms - from_ms + grid.step_ms / 2) / grid.step_ms, 1);
  grid.first = grid.range_first - std::min(grid.range_first, ranges_before * spans);
  // If the range ends exactly on a bucket boundary, do not add a bucket for that one millisecond.
  grid.end_ms = last_ms > from_ms && last_ms % grid.step_ms == 0 ? last_ms : last_ms + 1;
  return grid;
}

interval_grid interval_grid::earlier_by(std::uint64_t ms) const {
  const std::uint64_t range = last() - range_first + 1;
  interval_grid grid = *this;
  grid.range_first -= std::min(range_first, (ms + step_ms - 1) / step_ms);
  grid.first = grid.range_first - std::min(grid.range_first, range);
  const std::uint64_t end = std::min(grid.range_first + 2 * range, range_first);
  grid.end_ms = std::max(end, grid.range_first + 1) * step_ms;
  return grid;
}

std::span<std::uint64_t> interval_series::reach(std::uint32_t first, std::size_t size) {
  constexpr std::size_t baseline_intervals = 8;  // The typical number of buckets in a block.
  if (lines_.empty()) {
    first_ = first;
    lines_.reserve(std::max(size, baseline_intervals));
  }
  if (first < first_) {
    lines_.insert(lines_.begin(), first_ - first, 0);
    first_ = first;
  }
  if (first - first_ + size > lines_.size()) lines_.resize(first - first_ + size);
  return std::span(lines_).subspan(first - first_, size);
}

void interval_series::add(const interval_series& other) {
  if (other.lines_.empty()) return;
  const std::span<std::uint64_t> ours = reach(other.first_, other.lines_.size());
  for (std::size_t i = 0; i < ours.size(); ++i) ours[i] += other.lines_[i];
}

std::uint64_t interval_series::total() const {
  return std::accumulate(lines_.begin(), lines_.end(), std::uint64_t{0});
}

interval_counts interval_series::spread(const interval_grid& grid) const {
  interval_counts all(grid.spans());
  std::ranges::copy(lines_, all.begin() + first_);
  return all;
}

[[gnu::flatten]] void interval_series::pack(const interval_grid& grid, std::string& out) const {
  put_varint(out, lines_.size());
  if (!lines_.empty()) put_varint(out, grid.first + first_);
  for (const std::uint64_t lines : lines_) put_varint(out, lines);
}

[[gnu::flatten]] bool interval_series::unpack(const interval_grid& grid, bytes_reader& in) {
  const std::uint64_t size = in.take_varint();
  if (size == 0) return in.ok();
  const std::uint64_t first = in.take_varint() - grid.first;
  if (first >= grid.spans() || size > grid.spans() - first) return false;
  for (std::uint64_t& lines : reach(static_cast<std::uint32_t>(first), size))
    lines += in.take_varint();
  return in.ok();
}

}  // namespace oklog::changes
