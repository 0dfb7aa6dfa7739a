#include "oklog/store/column_saving.h"

#include <algorithm>
#include <map>
#include <string_view>

#include "store/write/column_maker.h"

namespace oklog {
namespace {

constexpr std::size_t sampled_topics_max = 8;

struct topic_sample {
  std::uint64_t bytes = 0;  // The size of all the topic's text blocks and their filters.
  // The topic's longest run of consecutive text blocks within one segment.
  const store_segment* segment = nullptr;
  std::size_t begin = 0;
  std::size_t end = 0;
};

std::uint64_t bytes_on_disk(const store_block& b) {
  return b.header.bytes() + (std::uint64_t{1} << b.filter_log2) / 8;
}

std::vector<topic_sample> largest_topics(const std::vector<segment_ptr>& segments) {
  std::map<std::string_view, topic_sample> topics;
  for (const segment_ptr& s : segments) {
    const std::vector<store_block>& blocks = s->footer.blocks;
    for (std::size_t begin = 0, end = 0; begin < blocks.size();
         begin = end = std::max(end, begin + 1)) {
      topic_sample& t = topics[s->footer.topics[blocks[begin].topic]];
      while (end < blocks.size() && blocks[end].topic == blocks[begin].topic &&
             !blocks[end].header.columnar) {
        t.bytes += bytes_on_disk(blocks[end++]);
      }
      if (end - begin > t.end - t.begin) t = {t.bytes, s.get(), begin, end};
    }
  }
  std::vector<topic_sample> all;
  for (const auto& [name, sample] : topics) {
    if (sample.bytes > 0) all.push_back(sample);
  }
  std::stable_sort(all.begin(), all.end(),
                   [](const topic_sample& a, const topic_sample& b) { return a.bytes > b.bytes; });
  all.resize(std::min(all.size(), sampled_topics_max));
  return all;
}

// Returns the fraction of the sample's size that columns would save.
double share_saved(const topic_sample& sample, column_maker& maker) {
  batch records;
  std::uint64_t as_text = 0;
  for (std::size_t i = sample.begin; i < sample.end; ++i) {
    const store_block& b = sample.segment->footer.blocks[i];
    if (!records.empty() && records.bytes() + b.header.raw_bytes > columns::text_bytes_target)
      break;
    const auto block = load_block(sample.segment->block(i));
    if (!block) return 0;
    block->for_each([&records](const record_view& r) { records.add(r); });
    as_text += bytes_on_disk(b);
  }
  const auto columnar = maker.make(records);
  if (!columnar) return 0;
  const std::size_t size = columnar->bytes.size();
  const std::size_t with_filter = size + build_filter(records.text(), size, maker.ids()).bytes();
  return std::max(0.0, 1 - static_cast<double>(with_filter) / static_cast<double>(as_text));
}

}  // namespace

column_saving estimate_column_saving(const std::vector<segment_ptr>& segments, std::uint64_t seed) {
  column_saving saving;
  saving.file_bytes = sum_bytes(segments);
  column_maker maker(seed);
  column_maker template_maker(seed);
  template_maker.allow_templates(true);
  for (const topic_sample& sample : largest_topics(segments)) {
    const auto saved_by = [&sample](column_maker& m) {
      return static_cast<std::uint64_t>(static_cast<double>(sample.bytes) * share_saved(sample, m));
    };
    const std::uint64_t by_fields = saved_by(maker);
    saving.saved_bytes += by_fields;
    if (by_fields == 0) saving.template_bytes += saved_by(template_maker);
  }
  return saving;
}

}  // namespace oklog
