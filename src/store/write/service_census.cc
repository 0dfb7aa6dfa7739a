#include "store/write/service_census.h"

#include "store/write/column_maker.h"
#include "store/write/service_sorter.h"

namespace oklog {

void service_census::add_stream(std::string_view topic, std::uint64_t stream) {
  if (sorts_ || labels_->empty()) return;
  if (topic != topic_) {
    topic_ = topic;
    streams_ = std::unordered_set<std::uint64_t>();
  }
  if (!streams_.insert(stream).second) return;
  const std::string key = service_key(topic, stream, *labels_);
  sorts_ = first_services_.try_emplace(topic_, key).first->second != key;
}

void service_census::add_text_size(std::uint64_t bytes) {
  text_bytes_ += bytes;
}

void service_census::add_lines(const batch& records) {
  add_text_size(records.bytes());
  sorts_ = sorts_ || (!records.lengths().empty() && maker_->may_suit(records));
}

// Decodes at most one block with multi-line records per topic, to avoid decoding all text twice.
void service_census::add_encoded_lines(const std::string& topic, std::string_view block_bytes) {
  if (sorts_ || records_are_lines(block_bytes) || !sampled_topics_.insert(topic).second) return;
  if (const auto records = decode_block(block_bytes)) add_lines(*records);
}

void service_census::add_segment(const store_segment& segment) {
  const store_footer& footer = segment.footer;
  sorts_ = sorts_ || footer.by_service;
  add_text_size(footer.raw_bytes);
  if (!sorts_ && segment.streams) {
    const auto table = segment.streams->table();
    if (!table) return;
    for (const stream_share& s : (*table)->shares) add_stream(footer.topics[s.topic], s.stream);
  }
  // A sample is enough, because the store that first wrote these lines checked all of them, unless
  // it was busy or ran an older version.
  constexpr std::size_t sampled_every = 16;
  sampled_topics_.clear();
  std::string buffer;
  for (std::size_t i = 0; i < footer.blocks.size() && !sorts_; i += sampled_every) {
    const block_ref ref = segment.block(i);
    if (ref.columnar) continue;
    const auto bytes = read_block(ref, buffer);
    if (bytes && read_block_header(bytes->substr(0, ref.header_frame_bytes), ref.offset))
      add_encoded_lines(ref.topic, *bytes);
  }
}

result<bool> service_census::decide(data_directory& home) const {
  const bool needs_summaries = maker_->allows_templates() && text_bytes_ >= columnar_bytes_min;
  if (!sorts_ && !needs_summaries) return false;
  const result<> raised = home.allow(uses_services);
  // If another job is upgrading the format, the grouping is left to the next merge.
  if (!raised && raised.error().code != errc::busy) return raised.error();
  return raised.has_value();
}

}  // namespace oklog
