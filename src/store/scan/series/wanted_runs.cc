#include "store/scan/series/wanted_runs.h"

#include <algorithm>
#include <utility>

namespace oklog {

bool wanted_runs::find(const block_columns& ids, const key_range& range) {
  constexpr unsigned stream_bits = 40;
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
    const std::uint32_t span = spans_.span_of(r.ms);
    if (span == span_cursor::no_span) continue;
    const std::uint32_t number = numbers_.add(std::uint64_t{r.topic} << stream_bits | r.stream);
    if (number == examples_.runs.size()) examples_.runs.push_back(r);
    *out++ = {&r, first_line, span, number};
  }
  size_ = static_cast<std::size_t>(out - runs_.data());
  return true;
}

bool wanted_runs::keep_chosen(const block_choice& choice, stream_classes& classes) {
  streams_.assign(examples_.runs.size(), {});
  for (std::size_t i = 0; i < streams_.size(); ++i) {
    if (!choice.runs[i]) continue;
    if (!choice.asked.empty() && choice.asked[i].is == wanted::unknown) return false;
    stream& s = streams_[i];
    s.topic = examples_.topics[examples_.runs[i].topic];
    if (choice.labels) s.labels = choice.labels->find(examples_.runs[i].stream);
    s.kind = classes.of(s.topic, s.labels);
  }
  // Without a branch, since wanted streams take turns with others at random.
  std::size_t kept = 0;
  for (const run& r : runs()) {
    runs_[kept] = r;
    kept += streams_[r.stream].kind.has_value() ? 1 : 0;
  }
  size_ = kept;
  lines_ = 0;
  for (const run& r : runs()) lines_ += r.ids->count;
  return true;
}

record_view wanted_runs::record_of(const run& r, std::uint32_t offset,
                                   std::string_view text) const {
  const stream& s = streams_[r.stream];
  record_view record{ulid::make(r.ids->ms, r.ids->stream, r.ids->seq + offset), s.topic, text};
  record.labels = s.labels;
  return record;
}

}  // namespace oklog
