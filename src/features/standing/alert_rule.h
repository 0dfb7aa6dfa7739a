// Defines the document of kind "alert", which holds a rule's condition and receivers
// (docs/alerts.md). This code does no I/O.
//
//   {"question":"q=OutOfMemory&where=env%3Dprod", "over":"5m", "more_than":3, "fewer_than":null,
//    "by":"host", "for":"0s", "delay":"15s", "expect":["web1"], "notify":["https://hook..."],
//    "settings":{}, "template":"", "paused":false}
//
// Only "question" and either "more_than" or "fewer_than" are required. If "notify" is empty, the
// alert appears only in the web UI and the metrics. A rule with "new":"7d" reports line patterns
// that were not seen for that long. Such a rule does not count lines, so it has none of the keys
// from "over" to "expect".
//
// A rule with "list":"<SHA-256>" counts the lines for each entry of that list separately. Its
// threshold is named "each_more_than", so that older versions find no threshold and reject the rule
// instead of ignoring the list and counting every line. For the same reason, a rule with
// "calc":"p95(took)" uses "above":"2s" or "below" as its threshold.
//
// A rule with "calc" may have "min_lines":20, and any rule may have "during":["Mon-Fri
// 08:00-20:00"] and "zone":"Europe/Berlin". Versions up to 0.6.0 would ignore these keys, so the
// stored "question" of such a rule has a marker that they reject. alert_rule::question never
// contains that marker.
//
// alert_controls.h describes "repeat", "mutes" and "paused_until".
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/standing/calc_limit.h"
#include "features/standing/working_hours.h"
#include "oklog/base/result.h"
#include "oklog/base/time.h"

namespace oklog::standing {

inline constexpr std::uint64_t alert_threshold_max = 100'000;
inline constexpr std::size_t alert_targets_max = 16;
inline constexpr std::size_t alert_expected_max = 1000;
// The maximum number of match IDs that one rule keeps in memory. Each ID takes 16 bytes.
inline constexpr std::uint64_t alert_ids_max = 2'000'000;
inline constexpr std::size_t alert_mutes_max = 100;
// A rule for new patterns ignores older lines, so that importing old logs does not trigger it.
inline constexpr duration new_pattern_age_max = std::chrono::hours(1);

// A mute suppresses firing notifications and reminders until it ends.
struct alert_mute {
  std::string only;  // If not empty, only this "by" value or list entry is muted.
  wall_time until;
  std::string who;
};

struct alert_rule {
  std::string question;
  std::string list;  // The name of a list (query/entry_list.h). Usually empty.
  duration over = std::chrono::minutes(5);
  std::optional<std::uint64_t> more_than;   // Exactly one of these four conditions is set.
  std::optional<std::uint64_t> fewer_than;  // A value of 1 fires when no lines match.
  duration new_within{};                    // "new"
  calc_limit calc;
  std::string by;      // A field name. Each value of the field is counted separately.
  duration lasting{};  // "for": how long the condition must hold before the alert fires.
  duration delay = std::chrono::seconds(15);
  std::vector<std::string> expect;  // Values that must appear, even if they were never seen.
  std::vector<std::string> notify;
  std::map<std::string, std::string> settings;
  std::string body_template;  // "template"
  bool paused = false;
  bool changes = false;  // Adds recent changes to notifications. Older versions ignore it.
  duration repeat{};     // The interval between reminders, or zero if there are none.
  std::optional<wall_time> paused_until;
  std::vector<alert_mute> mutes;
  std::vector<weekly_period> periods;  // "during". If empty, the rule may fire at any time.
  std::string zone;                    // The time zone of `periods`. If empty, they are in UTC.

  // Returns true if the alert with this key (alert_state.h) is muted at `at`, in unix milliseconds.
  bool is_muted(std::string_view key, std::int64_t at) const;
  bool of_silence() const { return fewer_than.has_value(); }
  bool of_shapes() const { return new_within > duration::zero(); }
  bool of_calc() const { return !calc.function.empty(); }
  // Returns the highest age that a line may have on arrival in order to count (rule K48).
  duration counted_age() const { return of_shapes() ? new_pattern_age_max : over + delay; }
  // Returns the number of matches that makes a "more_than" rule fire or a "fewer_than" rule quiet.
  std::uint64_t decisive() const { return of_silence() ? *fewer_than : *more_than + 1; }
  // Describes the condition, as in "more than 3 in 5m", "none in 1h" or "patterns not seen in 7d".
  // A calculated `amount` is included, as in "p95(took) is 3s, above 2s in 5m".
  std::string condition(const std::string& amount = "") const;
  // Describes the working hours, as in "Mon-Fri 08:00-20:00 (Europe/Berlin)".
  std::string hours_text() const;
  // Returns true if only nodes with cluster::sorting_format can evaluate the rule.
  bool needs_shares_or_hours() const;
};

// The `invalid` error states the expected value. output/notify.h checks the addresses in `notify`.
result<alert_rule> parse_alert(std::string_view text);
std::string to_json(const alert_rule& rule);
// Returns `text`, from which `rule` was parsed, with its periods in canonical form and with the
// marker for older versions added or removed. Text that needs neither change is returned as it is.
std::string normalized_alert(std::string_view text, const alert_rule& rule);
// Works like alert_rule::needs_shares_or_hours(), but avoids the cost of compiling the query.
bool needs_shares_or_hours(std::string_view text);

// Returns the name of the list that an alert or managed output uses, or an empty string.
std::string list_of_job(std::string_view text);

// A rule with a list groups its counts by list entry and, if the line has one, by "by" value.
struct listed_value {
  std::string entry;
  std::string value;
};
std::string encode_listed(std::string_view entry, std::string_view value);
listed_value decode_listed(std::string_view encoded);

// Formats a duration without trailing zero units, such as "5m" or "1h30m" instead of "5m0s".
std::string short_duration(duration d);

// Returns a link to the alert's lines in the web UI (see ui/src/search/search.ts). `page` is the
// base URL, `value` is a "by" value or empty for all values, and times are in Unix milliseconds.
std::string page_link(const std::string& page, const alert_rule& rule, const std::string& value,
                      std::int64_t from, std::int64_t to);

// Returns a web UI link to the lines that contain one entry of the rule's list.
std::string page_link(const std::string& page, const alert_rule& rule, const listed_value& seen,
                      std::int64_t from, std::int64_t to);

// Returns field conditions (query/field_condition.h) that select the lines with this "by" value.
std::vector<std::string> value_conditions(const std::string& by, const std::string& value);

}  // namespace oklog::standing
