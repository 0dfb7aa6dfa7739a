#include "features/formats/fit_watch.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "input/file/line_signs.h"
#include "oklog/base/time.h"
#include "oklog/query/formats/format_set.h"
#include "oklog/query/formats/log_format.h"
#include "oklog/query/terminal.h"
#include "oklog/record/batch.h"
#include "oklog/record/labels.h"
#include "oklog/record/pushed_labels.h"
#include "oklog/record/stream_labels.h"

namespace oklog::formats {
namespace {

constexpr std::size_t watched_streams_max = 1000;
constexpr std::size_t reported_streams_max = 5;
constexpr std::size_t misfits_least = 10;
constexpr std::size_t misfit_percent_least = 20;
// The gap between two samples doubles after this many samples within a minute.
constexpr std::uint64_t samples_per_doubling = 32;
constexpr std::size_t sample_bytes_max = 4096;
constexpr duration silence_max = std::chrono::hours(1);

std::string_view first_line_in(std::string_view text) {
  return text.substr(0, std::min(text.find('\n'), sample_bytes_max));
}

// Senders that do not join lines deliver each line of a trace or a statement separately.
bool is_part_of_entry(const log_format& format, bool has_fitted, std::string_view line,
                      std::string_view previous) {
  using namespace input::line_signs;
  if (says_nothing(line) || format.fit(first_line_in(previous)).following > 0) return true;
  if (begins_message(line) && !is_dated_frame(line)) return false;
  return (has_fitted && format.is_multiline()) || is_dated_frame(line) ||
         begins_with_any(line, {" ", "\t", "goroutine ", "created by "}) || shows_trace(line) ||
         is_frame(line) || begins_cause(line) || begins_with_exception(line) ||
         begins_with_class(line) || begins_traceback(line) || links_exceptions(line) ||
         begins_crash_report(line) || is_go_call(line) || is_box_line(line);
}

std::string stream_description(const stream_labels::entry& stream) {
  const std::string* const source = stream.labels->find(source_label);
  const std::string* const output = stream.labels->find(iostream_label);
  const std::string* const host = stream.labels->find(host_label);
  return (source != nullptr ? *source : "the topic " + stream.topic) +
         (output != nullptr ? " (" + *output + ")" : "") + (host != nullptr ? " on " + *host : "");
}

}  // namespace

fit_watch::stream_samples* fit_watch::samples_of(const stream_labels::entry& stream,
                                                 const format_set& known, boot_time now) {
  const log_format* const format = format_choice(known).format_of(stream.labels.get());
  // Other programs write to the files of a syslog format too.
  const bool is_watched = format != nullptr && !format->is_syslog();
  const bool has_source = stream.labels->find(source_label) != nullptr;
  if (!is_watched && (streams_.empty() || !has_source)) return nullptr;
  std::string key = stream_description(stream);
  if (!is_watched) {
    // Keep the entry itself, because another stream of this batch may point to it.
    if (const auto earlier = streams_.find(key); earlier != streams_.end()) {
      earlier->second = {earlier->second.format};
    }
    return nullptr;
  }
  // Without a source, the streams of several programs may have the same description.
  if (!has_source) key.append(1, '\0').append(format->name());
  if (streams_.size() >= watched_streams_max && !streams_.contains(key)) return nullptr;
  stream_samples& samples = streams_[std::move(key)];
  if (!samples.format || samples.format->definition() != format->definition()) {
    samples = {known.find(format->name())};
  }
  if (now - samples.minute_start >= std::chrono::minutes(1)) {
    samples.minute_start = now;
    samples.sampled_in_minute = samples.lines_to_skip = 0;
  }
  samples.last_line = now;
  return &samples;
}

void fit_watch::add(const batch& records, const format_set& known, boot_time now) {
  if (now >= next_sweep_) {
    next_sweep_ = now + std::chrono::minutes(1);
    std::erase_if(streams_,
                  [now](const auto& s) { return now - s.second.last_line > silence_max; });
  }
  std::map<const labels_ptr*, stream_samples*> watched;
  for (const stream_labels::entry& one : records.labels().entries()) {
    if (auto* found = samples_of(one, known, now)) watched.emplace(&one.labels, found);
  }
  if (watched.empty()) return;
  const labels_ptr* labels = nullptr;
  stream_samples* samples = nullptr;
  std::string_view previous;
  format_entry entry;
  records.for_each([&](const record_view& r) {
    if (std::exchange(labels, r.labels) != r.labels) {
      samples = watched.contains(labels) ? watched.at(labels) : nullptr;
      previous = {};
    }
    const std::string_view above = std::exchange(previous, r.text);
    if (samples == nullptr || r.continuation) return;
    if (samples->lines_to_skip > 0) {
      --samples->lines_to_skip;
      return;
    }
    // The gap varies, so that it cannot keep in step with a repeating sequence of lines.
    const std::uint64_t count = samples->sampled_in_minute++;
    const std::uint64_t doublings = std::min<std::uint64_t>(count / samples_per_doubling, 32);
    samples->lines_to_skip = doublings == 0 ? 0 : (std::uint64_t{1} << doublings) - 1 - count % 2;
    const log_format& format = *samples->format;
    const std::string_view line = first_line_in(r.text);
    const line_fit::role role = format.fit(line).fits;
    const bool fits = role == line_fit::role::begins_entry ||
                      format.read(r.text.substr(0, sample_bytes_max), entry, "level");
    if (!fits && (role == line_fit::role::continues_entry ||
                  is_part_of_entry(format, samples->has_fitted, line, above))) {
      return;
    }
    samples->has_fitted = samples->has_fitted || fits;
    (samples->misfits <<= 1).set(0, !fits);
    samples->sampled = std::min(samples->sampled + 1, samples_max);
  });
}

std::vector<misfit_stream> fit_watch::misfits(const format_set& known, boot_time now) const {
  std::vector<misfit_stream> found;
  for (const auto& [key, samples] : streams_) {
    const format_ptr& current = known.find(samples.format->name());
    const std::size_t count = samples.misfits.count();
    if (count < misfits_least || count * 100 < samples.sampled * misfit_percent_least) continue;
    if (!current || current->definition() != samples.format->definition()) continue;
    if (now - samples.last_line > silence_max || found.size() == reported_streams_max) continue;
    found.push_back(
        {printable(key.substr(0, key.find('\0'))), current->name(), count, samples.sampled});
  }
  return found;
}

}  // namespace oklog::formats
