#include "oklog/store/count_warmer.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "oklog/query/formats/format_set.h"
#include "oklog/segment/summaries.h"
#include "oklog/store/scan.h"
#include "store/scan/overlaps/overlap_check.h"

namespace oklog {

count_warmer::count_warmer() = default;
count_warmer::~count_warmer() = default;

void count_warmer::take(std::vector<segment_ptr> segments) {
  constexpr std::uint64_t text_bytes_max = std::uint64_t{1} << 30;
  constexpr std::size_t files_max = 64;
  std::erase_if(segments, [](const segment_ptr& s) { return !s->footer.by_service; });
  std::ranges::stable_sort(segments, std::greater(),
                           [](const segment_ptr& s) { return s->footer.max; });
  std::vector<std::string> names;
  std::uint64_t text_bytes = 0;
  for (const segment_ptr& s : segments) {
    if (text_bytes >= text_bytes_max || names.size() == files_max) break;
    text_bytes += s->footer.raw_bytes;
    names.push_back(s->name);
  }
  if (names == names_) return;
  segments.resize(names.size());
  names_ = std::move(names);
  files_ = std::move(segments);
}

void count_warmer::preload(std::vector<segment_ptr> segments) {
  std::erase_if(segments, [](const segment_ptr& s) { return !s->streams || !s->file->indexes; });
  std::ranges::stable_sort(segments, {}, [](const segment_ptr& s) { return s->footer.max; });
  preloaded_ = std::move(segments);
  // Compiling the formats would otherwise cost the first query more than counting a day's lines.
  if (!preloaded_.empty()) (void)builtin_formats();
}

void count_warmer::step() {
  if (!check_ && files_.empty()) {
    constexpr int files_at_once = 16;
    for (int i = 0; i < files_at_once && !preloaded_.empty(); ++i, preloaded_.pop_back()) {
      const store_segment& file = *preloaded_.back();
      if (file.file->indexes->half_full()) return preloaded_.clear();
      (void)file.streams->origins();
      if (file.summaries) (void)file.summaries->find("level");  // Most charts need this page.
    }
    return;
  }
  if (check_) {
    query_stats unused;
    check_->step(unused);
  } else {
    std::vector<block_ref> blocks;
    for (const segment_ptr& s : std::exchange(files_, {})) {
      if (s->streams) (void)s->streams->origins();  // A failure marks the file as damaged.
      for (std::size_t i = 0; i < s->footer.blocks.size(); ++i) blocks.push_back(s->block(i));
    }
    check_ = std::make_unique<overlap_check>(
        order_blocks(std::move(blocks), scan_order(output_order::ascending)),
        scan_pending_bytes_max);
  }
  if (check_->done()) check_.reset();
}

}  // namespace oklog
