#include "store/scan/series/wanted_runs.h"

#include <algorithm>
#include <utility>

#include "oklog/segment/block_streams.h"

namespace oklog {

bool wanted_runs::find(const block_columns& ids, const key_range& range) {
  packed_head_ = {};
  examples_.topics = ids.topics;
  examples_.labels = ids.labels;
  examples_.runs.clear();
  runs_.resize(std::max(runs_.size(), ids.runs.size()));
  numbers_.clear();
  run* out = runs_.data();
  std::uint32_t end = 0;
  for (const id_run& r : ids.runs) {
    const std::uint32_t first_line = std::exchange(end, end + r.count);
    if (r.ms <= range.first.ms() || r.ms >= range.last.ms()) {
      const ulid first = ulid::make(r.ms, r.stream, r.seq);
      const ulid last = ulid::make(r.ms, r.stream, r.seq + r.count - 1);
      if (last < range.first || range.last < first) continue;
      if (!range.holds(first) || !range.holds(last)) return false;
    }
    const std::uint32_t span = spans_.span_of(ulid::make(r.ms, r.stream, r.seq));
    if (r.count > 1 && spans_.span_of(ulid::make(r.ms, r.stream, r.seq + r.count - 1)) != span) {
      return false;
    }
    if (span == interval_cursor::no_span) continue;
    const std::uint32_t number = numbers_.add(origin_key(r));
    if (number == examples_.runs.size()) examples_.runs.push_back(r);
    *out++ = {first_line, r.count, span, number};
  }
  size_ = static_cast<std::size_t>(out - runs_.data());
  return true;
}

result<bool> wanted_runs::find_packed(std::string_view head, const block_ref& ref) {
  packed_head_ = head;
  TRY_LET(examples_, decode_streams(head));
  const auto edge_after = [this](const ulid& id) {
    return std::ranges::upper_bound(axis_.edges, static_cast<std::int64_t>(id.ms()));
  };
  const std::vector<std::uint64_t> edges(edge_after(ref.min), edge_after(ref.max));
  TRY_LET(std::vector<std::uint32_t> ends, decode_lines_before(head, edges));
  if (std::ranges::binary_search(axis_.edges, static_cast<std::int64_t>(ref.max.ms()) + 1)) {
    return false;
  }
  if (!edges.empty()) {
    std::vector<std::uint64_t> just_before = edges;
    for (std::uint64_t& ms : just_before) --ms;
    TRY_LET(const std::vector<std::uint32_t> earlier, decode_lines_before(head, just_before));
    if (earlier != ends) return false;
  }
  ends.push_back(ref.records);
  runs_.resize(std::max<std::size_t>(runs_.size(), ref.records));
  size_ = 0;
  for (std::size_t i = 0; i < ends.size(); ++i) {
    const std::uint32_t begin = i > 0 ? ends[i - 1] : 0;
    const std::uint32_t span = spans_.span_of(i > 0 ? edges[i - 1] : ref.min.ms());
    if (span != interval_cursor::no_span && begin < ends[i])
      runs_[size_++] = {begin, ends[i] - begin, span, 0};
  }
  return true;
}

// If the query cannot distinguish the streams, the first one represents all of them.
result<> wanted_runs::split_by_stream() {
  const auto differ = [](const stream& a, const stream& b) {
    if (!a.kind || !b.kind) return a.kind || b.kind;
    return a.kind->number != b.kind->number || (a.labels == nullptr) != (b.labels == nullptr);
  };
  if (std::ranges::adjacent_find(streams_, differ) == streams_.end()) return {};
  TRY_LET(const std::vector<std::uint32_t> of_line, decode_stream_numbers(packed_head_));
  run* out = runs_.data();
  for (const run& r : std::vector<run>(out, out + size_)) {
    for (std::uint32_t line = r.first_line; line < r.first_line + r.count; ++line) {
      *out++ = {line, 1, r.span, of_line[line]};
    }
  }
  size_ = static_cast<std::size_t>(out - runs_.data());
  return {};
}

result<bool> wanted_runs::keep_chosen(const block_choice& choice, stream_classes& classes) {
  labels_ = choice.labels.get();
  streams_.assign(examples_.runs.size(), {});
  for (std::size_t i = 0; i < streams_.size(); ++i) {
    if (!choice.runs[i]) continue;
    if (!choice.asked.empty() && choice.asked[i].is == wanted::unknown) return false;
    stream& s = streams_[i];
    s.topic = examples_.topics[examples_.runs[i].topic];
    if (choice.labels) s.labels = choice.labels->find(s.topic, examples_.runs[i].stream);
    s.kind = classes.of(s.topic, s.labels);
    if (s.kind && s.kind->needs_text && !choice.formats_agree) return false;
  }
  if (!packed_head_.empty()) {
    TRY(split_by_stream());
  }
  // This loop avoids branches, because wanted and unwanted streams are interleaved unpredictably.
  std::size_t kept = 0;
  for (const run& r : runs()) {
    runs_[kept] = r;
    kept += streams_[r.stream].kind.has_value() ? 1 : 0;
  }
  size_ = kept;
  lines_ = 0;
  for (const run& r : runs()) lines_ += r.count;
  return true;
}

record_view wanted_runs::record_of(const run& r) const {
  const stream& s = streams_[r.stream];
  record_view record{{}, s.topic, {}};
  record.labels = s.labels;
  return record;
}

record_view wanted_runs::record_of(const run& r, const ulid& id) const {
  record_view record{id, streams_[r.stream].topic, {}};
  if (labels_ != nullptr) record.labels = labels_->find(record.topic, id.stream());
  return record;
}

}  // namespace oklog
