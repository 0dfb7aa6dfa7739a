#include "store/erase/erased_shares.h"

#include <algorithm>

#include "oklog/segment/erased_blocks.h"
#include "oklog/store/segment_erasure.h"

namespace oklog {
namespace {

line_cost cost_of_erased(const erased_line& line) {
  return {1, std::uint64_t{line.bytes} + 1};
}

line_cost cost_without(const line_cost& all, const line_cost& some) {
  return {all.lines - std::min(all.lines, some.lines), all.bytes - std::min(all.bytes, some.bytes)};
}

}  // namespace

erased_shares::erased_shares(const query& q, const store_segment& segment,
                             std::vector<std::string>& failures) {
  const store_footer& f = segment.footer;
  if (!q.erased || segment.file->erased.is_clean(q.erased) || !q.erased->meets(f.min, f.max))
    return;
  closed_topics_ = closed_topics_of(f, *q.erased);
  for (std::size_t i = 0; i < f.blocks.size(); ++i) {
    const std::uint32_t topic = f.blocks[i].topic;
    if (closed_topics_.contains(topic)) {
      by_block_[i] = {f.blocks[i].header.records, f.blocks[i].header.raw_bytes};
      continue;
    }
    if (!q.wants_topic(f.topics[topic])) continue;
    const block_ref ref = segment.block(i);
    const result<erased_lines> lines = find_erased_lines(ref, q.erased);
    if (!lines) {
      note_unreadable(ref, lines.error());
      failures.push_back("erased lines may still be counted: " + lines.error().what);
      continue;
    }
    for (const erased_line& line : *lines) {
      by_block_[i].add(cost_of_erased(line));
      by_stream_[{topic, line.id.stream()}].add(cost_of_erased(line));
    }
  }
}

line_cost erased_shares::rest_of(std::size_t block, const block_header& header) const {
  const line_cost all{header.records, header.raw_bytes};
  const auto erased = by_block_.find(block);
  return erased == by_block_.end() ? all : cost_without(all, erased->second);
}

line_cost erased_shares::rest_of(const stream_share& share) const {
  if (closed_topics_.contains(share.topic)) return {};
  const line_cost all{share.records, share.bytes};
  const auto erased = by_stream_.find({share.topic, share.stream});
  return erased == by_stream_.end() ? all : cost_without(all, erased->second);
}

result<line_cost> drop_erased_runs(const query& q, const block_ref& ref,
                                   std::vector<id_run>& runs) {
  TRY_LET(const erased_lines lines, find_erased_lines(ref, q.erased));
  remove_erased(runs, lines);
  line_cost rest{ref.records, ref.raw_bytes};
  for (const erased_line& line : lines) rest = cost_without(rest, cost_of_erased(line));
  return rest;
}

}  // namespace oklog
