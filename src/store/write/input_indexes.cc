#include "store/write/input_indexes.h"

#include <algorithm>

#include "oklog/query/fields.h"
#include "store/summary/summarize.h"

namespace oklog {
namespace {

constexpr std::uint64_t memory_per_summary_byte = 32;  // This is an estimate.

// The list of streams is added last, so a summary that has it was not cut short.
bool is_whole_summary(const block_summary& summary) {
  return std::ranges::any_of(
      summary.fields, [](const field_summary& field) { return field.name == summary_of_streams; });
}

std::unique_ptr<stored_filters> read_filters(const store_segment& file) {
  auto filters = std::make_unique<stored_filters>(file);
  while (true) {
    const result<bool> finished = filters->read_some();
    if (!finished) return nullptr;
    if (*finished) return filters;
  }
}

}  // namespace

block_indexes input_indexes::take(const store_segment& file, std::size_t block) {
  file_indexes& indexes = files_[&file];
  if (!indexes.is_loaded) load(file, indexes);
  block_indexes found;
  if (indexes.filters) found.filter = indexes.filters->take(block);
  if (block_summary summary = indexes.summaries.of(block); is_whole_summary(summary)) {
    found.summary = std::move(summary);
  }
  return found;
}

void input_indexes::load(const store_segment& file, file_indexes& indexes) {
  const store_footer& footer = file.footer;
  const std::uint64_t bytes =
      footer.filters.frame_bytes + footer.summaries.bytes * memory_per_summary_byte;
  if (bytes > bytes_left_) return;
  bytes_left_ -= bytes;
  indexes.bytes = bytes;
  indexes.is_loaded = true;
  indexes.filters = read_filters(file);
  if (footer.summaries.rules != field_rules) return;
  if (auto summaries = load_summaries(file)) indexes.summaries = std::move(*summaries);
}

void input_indexes::pass_block(const store_segment& file) {
  file_indexes& indexes = files_[&file];
  if (++indexes.passed_blocks < file.footer.blocks.size()) return;
  bytes_left_ += indexes.bytes;
  files_.erase(&file);
}

}  // namespace oklog
