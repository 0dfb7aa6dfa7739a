#include "features/loki/logql/metrics/sliding_quantile.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace oklog::logql {

namespace {

constexpr std::uint32_t selected_overlap_max = 12;
constexpr std::uint64_t double_sign_bit = std::uint64_t{1} << 63;

std::uint64_t to_ordered_bits(double value) {
  if (std::isnan(value)) return 0;
  const auto bits = std::bit_cast<std::uint64_t>(value);
  return (bits & double_sign_bit) != 0 ? ~bits : bits | double_sign_bit;
}

double from_ordered_bits(std::uint64_t bits) {
  return std::bit_cast<double>((bits & double_sign_bit) != 0 ? bits ^ double_sign_bit : ~bits);
}

}  // namespace

sliding_quantile::sliding_quantile(double quantile, std::uint32_t overlap)
    : quantile_(quantile), ranked_(overlap > selected_overlap_max) {}

void sliding_quantile::start(std::span<const series_cell> cells) {
  cells_ = cells;
  const std::span<const double> all(cells.front().values.data(),
                                    std::to_address(cells.back().values.end()));
  values_.resize(all.size());
  std::ranges::transform(all, values_.begin(), to_ordered_bits);
  if (ranked_) rank_values();
}

double sliding_quantile::value(const cell_window& window) {
  if (std::isnan(quantile_)) return quantile_;
  if (quantile_ < 0 || quantile_ > 1) return std::copysign(HUGE_VAL, quantile_);
  const auto place = [&](std::size_t cell) {
    return static_cast<std::size_t>(cells_[cell].values.data() - cells_[0].values.data());
  };
  const std::size_t begin = place(window.begin);
  const std::size_t end = place(window.end - 1) + cells_[window.end - 1].values.size();

  const double position = quantile_ * static_cast<double>(end - begin - 1);
  const auto rank = static_cast<std::size_t>(position);
  const double weight = position - std::floor(position);
  const auto [lower, upper] = ranked_ ? look_up(begin, end, rank) : select(begin, end, rank);
  return from_ordered_bits(lower) * (1 - weight) + from_ordered_bits(upper) * weight;
}

sliding_quantile::neighbours sliding_quantile::select(std::size_t begin, std::size_t end,
                                                      std::size_t rank) {
  window_.assign(values_.data() + begin, values_.data() + end);
  const auto nth = window_.begin() + static_cast<std::ptrdiff_t>(rank);
  std::nth_element(window_.begin(), nth, window_.end());
  return {*nth, nth + 1 == window_.end() ? *nth : *std::min_element(nth + 1, window_.end())};
}

void sliding_quantile::rank_values() {
  std::vector<std::pair<std::uint64_t, std::uint32_t>> sorted(values_.size());
  for (std::uint32_t at = 0; at < sorted.size(); ++at) sorted[at] = {values_[at], at};
  std::sort(sorted.begin(), sorted.end());
  places_.resize(sorted.size());
  for (std::uint32_t place = 0; place < sorted.size(); ++place) {
    values_[place] = sorted[place].first;
    places_[sorted[place].second] = place;
  }
  counts_.assign(sorted.size() + 1, 0);
  counted_begin_ = counted_end_ = 0;
}

sliding_quantile::neighbours sliding_quantile::look_up(std::size_t begin, std::size_t end,
                                                       std::size_t rank) {
  for (; counted_end_ < end; ++counted_end_) count_value(counted_end_, 1);
  for (; counted_begin_ < begin; ++counted_begin_) count_value(counted_begin_, -1);
  return {counted_value(rank), counted_value(std::min(rank + 1, end - begin - 1))};
}

void sliding_quantile::count_value(std::size_t at, std::int32_t change) {
  for (std::size_t i = std::size_t{places_[at]} + 1; i < counts_.size(); i += i & -i) {
    counts_[i] += change;
  }
}

std::uint64_t sliding_quantile::counted_value(std::size_t rank) const {
  std::size_t place = 0;
  for (std::size_t stride = std::bit_floor(values_.size()); stride > 0; stride /= 2) {
    if (place + stride >= counts_.size()) continue;
    const auto passed = static_cast<std::size_t>(counts_[place + stride]);
    if (passed > rank) continue;
    rank -= passed;
    place += stride;
  }
  return values_[place];
}

}  // namespace oklog::logql
