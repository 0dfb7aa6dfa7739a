#include <algorithm>
#include <optional>

#include "oklog/base/date_text.h"
#include "oklog/base/query_problem.h"
#include "oklog/base/text.h"
#include "oklog/query/query.h"
#include "oklog/query/terminal.h"

namespace oklog {
namespace {

constexpr std::size_t time_bytes_max = 64;
constexpr std::int64_t ns_a_ms = 1'000'000;

// A bound is a whole ULID or a millisecond.
struct bound {
  std::optional<ulid> id;
  std::uint64_t ms = 0;
};

std::uint64_t clamp_ms(std::int64_t ms) {
  return std::min(static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 0)), ulid::ms_max);
}

std::uint64_t ms_ago(wall_time now, duration ago) {
  // In milliseconds: an age of 290 years would overflow the nanoseconds of a wall_time.
  const auto age = std::chrono::duration_cast<std::chrono::milliseconds>(ago).count();
  return clamp_ms(unix_ms(now) - (age < 0 ? -age : age));
}

bool looks_like_ulid(std::string_view text) {
  return text.size() >= 20 && std::all_of(text.begin(), text.end(), is_alphanumeric);
}

// What a person most probably did wrong; empty where nothing is probable.
std::string hint(std::string_view text) {
  if (looks_like_ulid(text)) {
    const auto id = parse_ulid(text);
    return id ? "" : " (" + id.error().what + ")";
  }
  const auto date = read_whole_date(text);
  if (date && date->slashes == date_text::order::unclear) {
    return " (the date is ambiguous, so write the year first, as in 2026-12-21)";
  }
  if (date && !date->zone) return " (the time zone is missing; add one such as Z or +01:00)";
  if (text.size() > 10 && text.find(' ') != std::string_view::npos) {
    return " (in a URL, write + as %2B)";
  }
  if (text.size() >= 20 && text[4] == '-') return " (the year must be between 1970 and 2261)";
  return "";
}

result<bound> parse_bound(std::string_view name, std::string_view text, wall_time now) {
  if (text == "now") return bound{std::nullopt, clamp_ms(unix_ms(now))};
  if (const auto id = parse_ulid(text)) return bound{*id, 0};
  const std::string_view back = text.substr(text.starts_with("now-") ? 3 : 0);
  if (const auto ago = parse_duration(back)) return bound{std::nullopt, ms_ago(now, *ago)};
  if (text.size() <= time_bytes_max) {
    const auto date = read_whole_date(text);
    const bool clear = date && date->zone && date->slashes != date_text::order::unclear;
    const auto ns = clear ? unix_ns(*date) : std::nullopt;
    if (ns) return bound{std::nullopt, clamp_ms(*ns / ns_a_ms)};
  }
  const std::string message = "parsing '" + std::string(name) + "': " + excerpt(text) +
                              ": can't parse as ULID or RFC3339 time" + hint(text) +
                              ". You can also use a duration such as 5m, or now";
  return with_query_problem(fail(errc::invalid, message), "time",
                            {{"name", std::string(name)}, {"time", excerpt(text)}});
}

}  // namespace

result<ulid> parse_from(std::string_view text, wall_time now) {
  TRY_LET(const bound b, parse_bound("from", text, now));
  return b.id.value_or(ulid::lowest(b.ms));
}

result<ulid> parse_to(std::string_view text, wall_time now) {
  TRY_LET(const bound b, parse_bound("to", text, now));
  return b.id.value_or(ulid::highest(b.ms));
}

}  // namespace oklog
