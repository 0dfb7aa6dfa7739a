#include "oklog/forward/split_block.h"

#include <map>

namespace oklog {

const std::string* only_topic_of(const spooled_block& block) {
  const std::string* topic = nullptr;
  for (const sent_stream_ptr& s : block.streams) {
    if (topic != nullptr && *topic != s->topic) return nullptr;
    topic = &s->topic;
  }
  return topic;
}

result<std::vector<open_block>> split_by_topic(const spooled_block& block, std::string_view data) {
  TRY_LET(const batch records, decode_block(data));
  std::map<std::string_view, open_block> by_topic;
  records.for_each([&by_topic](const record_view& r) { by_topic[r.topic].records.add(r); });
  for (const sent_stream_ptr& s : block.streams) by_topic[s->topic].streams.push_back(s);
  std::vector<open_block> parts;
  for (auto& [topic, part] : by_topic) {
    if (part.records.empty()) continue;
    part.may_drop = block.may_drop;
    part.old = block.old;
    part.again = block.again;
    part.redated = block.redated;
    part.replaces = {block.number};
    parts.push_back(std::move(part));
  }
  return parts;
}

}  // namespace oklog
