// Chooses where the passes of a listing end, once its matches have not fitted into its memory
// (rules K23, L6). Each span of time is sized by how full the one before made that memory, so that
// few lines are put together only to be dropped. All ids here are keys of the scan.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "store/scan/scan_run.h"

namespace oklog {

class pass_spans {
 public:
  explicit pass_spans(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void note_waiting(std::size_t bytes) { peak_bytes_ = std::max(peak_bytes_, bytes); }
  // The memory was full, and only the matches from `lowest` up to `cut` were kept.
  void note_dropped(const ulid& lowest, const ulid& cut) {
    width_ms_ = cut.ms() - lowest.ms();
    peak_bytes_ = bytes_max_ / 2;
  }

  // The key below which the next pass is to end. Nothing if it may go through all of `left`.
  std::optional<ulid> next_cut(const key_range& left) {
    constexpr std::size_t target_percent = 85;
    constexpr std::size_t roomy_percent = 20;  // little overlaps any more
    const std::size_t percent = 100 * std::exchange(peak_bytes_, 0) / (bytes_max_ + 1);
    width_ms_ = percent < roomy_percent ? 0 : width_ms_ * target_percent / percent;
    if (left.first.ms() + width_ms_ > left.last.ms()) width_ms_ = 0;
    if (width_ms_ == 0) return std::nullopt;
    return ulid::lowest(left.first.ms() + width_ms_);
  }

 private:
  std::size_t bytes_max_;
  std::size_t peak_bytes_ = 0;  // of this pass
  std::uint64_t width_ms_ = 0;  // of this pass; 0: it has no planned end
};

}  // namespace oklog
