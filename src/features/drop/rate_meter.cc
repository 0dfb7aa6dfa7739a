#include "features/drop/rate_meter.h"

#include <algorithm>
#include <cstdlib>
#include <optional>

#include "oklog/base/hash.h"

namespace oklog::drop {
namespace {

// The most that a line's timestamp can lag behind its writing. An agent that is further behind uses
// the time in the line's text as the timestamp, if there is one.
constexpr std::uint64_t unnoticed_lag_seconds = 60;
constexpr std::int64_t text_lag_ms_max = 120'000;
constexpr std::uint64_t silence_seconds_max = 3600;
// Time zones differ from UTC by a multiple of a quarter of an hour, and by less than 15 hours.
constexpr std::int64_t zone_step_ms = 900'000;
constexpr std::int64_t zone_offset_ms_max = 60 * zone_step_ms;
constexpr std::int64_t clock_tolerance_ms = 1000;

// Returns how much earlier the time in the line's text is than the line's timestamp. Returns
// nullopt if the text has no time, or if a short stall cannot explain the difference.
std::optional<std::uint64_t> lag_by_text(intake::event_time& dates, const record_view& r) {
  const std::optional<std::uint64_t> written = dates.own_date(r.text);
  if (!written) return std::nullopt;
  std::int64_t lag = static_cast<std::int64_t>(r.id.ms()) - static_cast<std::int64_t>(*written);
  if (dates.shown() && std::abs(lag) < zone_offset_ms_max) {
    lag = (lag + zone_offset_ms_max + clock_tolerance_ms) % zone_step_ms - clock_tolerance_ms;
  }
  if (lag < -clock_tolerance_ms || lag > text_lag_ms_max) return std::nullopt;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(lag, 0));
}

}  // namespace

rate_meter::source::source(std::uint64_t of_rule, const record_view& r, std::uint64_t newest_ms)
    : rule(of_rule), key(xxh3_64(r.topic, of_rule)), dates(newest_ms + zone_offset_ms_max) {
  if (origin_of(r).labels == nullptr) return;
  const label_set& labels = origin_of(r).labels->as_sent();
  may_lag = labels.find(source_label) != nullptr;
  for (const label& l : labels.all()) key = xxh3_64(l.value, xxh3_64(l.name, key));
}

std::uint64_t rate_meter::earliest_second(const period& when, source& from, const record_view& r) {
  if (const auto lag = lag_by_text(from.dates, r)) {
    return (r.id.ms() - std::min(*lag, r.id.ms())) / 1000;
  }
  const std::uint64_t second = r.id.ms() / 1000;
  if (!from.may_lag) return second;
  // Without a time in the text, a backlog looks like a burst, so assume the earliest likely time.
  activity& seen = sources_[from.key];
  if (seen.last != 0 && second > seen.last + unnoticed_lag_seconds) {
    seen.begin = std::max(seen.last, second - std::min(second, silence_seconds_max));
    seen.end = second;
  }
  seen.last = std::max(seen.last, second);
  std::uint64_t earliest = second - std::min(second, unnoticed_lag_seconds);
  if (earliest < seen.end) earliest = std::min(earliest, seen.begin);
  return std::max(earliest, when.from_ms / 1000);
}

bool rate_meter::admits(const period& when, source& from, std::string_view value,
                        const record_view& r) {
  const std::uint64_t group = xxh3_64(value, from.rule);
  const std::uint64_t first = earliest_second(when, from, r);
  const std::uint64_t last = r.id.ms() / 1000;
  std::uint64_t second = first;
  while (second <= last) {
    usage& used = seconds_[{group, second}];
    if (used.bytes < when.what.above) {
      used.bytes += r.text.size() + 1;
      break;
    }
    second = std::max(second + 1, used.full_until);
  }
  if (second > first + 1) seconds_[{group, first}].full_until = second;
  return second <= last;
}

}  // namespace oklog::drop
