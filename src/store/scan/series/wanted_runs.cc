#include "store/scan/series/wanted_runs.h"

#include <algorithm>
#include <utility>

#include "oklog/segment/block_streams.h"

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
    *out++ = {first_line, r.count, span, number};
  }
  size_ = static_cast<std::size_t>(out - runs_.data());
  return true;
}

// Seconds would not do: a window includes its end, so a span begins a millisecond after a second.
result<> wanted_runs::find_packed(std::string_view head, const block_ref& ref) {
  constexpr std::uint32_t unseen = ~0U;
  TRY_LET(examples_, decode_streams(head));
  TRY_LET(const std::vector<std::uint32_t> of_line, decode_stream_numbers(head));
  TRY_LET(const std::vector<std::uint64_t> times, decode_times(head));
  if (times.size() != ref.records || times.front() < ref.min.ms() || times.back() > ref.max.ms()) {
    return fail(errc::corruption, "its ids differ from the index");
  }
  const std::vector<id_run> all = std::exchange(examples_.runs, {});
  std::vector<std::uint32_t> numbers(all.size(), unseen);
  runs_.resize(std::max(runs_.size(), times.size()));
  run* out = runs_.data();
  for (std::uint32_t line = 0; line < times.size(); ++line) {
    const std::uint32_t span = spans_.span_of(times[line]);
    if (span == span_cursor::no_span) continue;
    std::uint32_t& number = numbers[of_line[line]];
    if (number == unseen) {
      number = static_cast<std::uint32_t>(examples_.runs.size());
      examples_.runs.emplace_back(all[of_line[line]]).ms = times[line];
    }
    *out++ = {line, 1, span, number};
  }
  size_ = static_cast<std::size_t>(out - runs_.data());
  return {};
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
  for (const run& r : runs()) lines_ += r.count;
  return true;
}

record_view wanted_runs::record_of(const run& r) const {
  const stream& s = streams_[r.stream];
  record_view record{{}, s.topic, {}};
  record.labels = s.labels;
  return record;
}

}  // namespace oklog
