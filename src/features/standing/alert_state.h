// Defines the alert state that survives a failover: which alerts are firing and since when, which
// receivers were notified, and which values exist. Journal entries merge to the same result in any
// order and any number of times, even if two nodes wrote them independently
// (features/standing/node/state_journal.h). This code does no I/O.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "features/standing/alert_window.h"
#include "features/standing/seen_pattern_set.h"
#include "oklog/base/result.h"

namespace oklog::standing {

// Identifies one alert of a rule. The key is '=' followed by the "by" value (just '=' if the rule
// has no "by"), or one of the two constants below.
using alert_key = std::string;
inline constexpr std::string_view key_unjudged = "?";  // The rule cannot be evaluated.
inline constexpr std::string_view key_excess = "+";    // There are too many alerts or values.

// These codes explain why an alert was resolved although its condition may still hold.
inline constexpr std::string_view reason_hours_ended = "hours_ended";
inline constexpr std::string_view reason_group_vanished = "group_vanished";

using sample_fields = std::map<std::string, std::string>;

// Holds the newest matching lines for one "by" value.
struct alert_samples {
  std::vector<std::string> lines;
  std::vector<ulid> line_ids = {};  // The IDs of the records that `lines` came from.
  // The fields that the template uses, taken from the last of `lines`. A 0.4.0 node drops these
  // fields when it rewrites the state to erase a line.
  sample_fields fields = {};
  // The results of line_quoter::quote() that are not empty, by the formatted ID of their line.
  std::map<std::string, std::string> quotes = {};

  // Removes the lines and fields that come from erased records, and returns the number of lines
  // removed. If the IDs are missing, as in state saved by an older version, removes all lines.
  std::size_t drop_erased(const erased_records& list);
  friend bool operator==(const alert_samples&, const alert_samples&) = default;
};

struct alert_record : alert_samples {
  // A counter that advances to an odd value when the alert fires and to an even one when it
  // resolves. It is at least twice the Unix time in seconds, so that a new value also exceeds
  // earlier values that other nodes have set without this node's knowledge.
  std::uint64_t turn = 0;
  std::uint64_t fired = 0;                    // The value of `turn` when the alert last fired.
  std::int64_t since = 0;                     // When the condition became true.
  std::int64_t resolved = 0;                  // When the alert was resolved.
  std::uint64_t count = 0;                    // The number of matches when the alert fired.
  std::vector<std::string> missing;           // The nodes that did not respond.
  std::map<std::string, std::uint64_t> told;  // The value of `turn` last sent, by receiver.
  time_range_set held;                        // Recent periods in which the condition was true.
  std::string amount = {};                    // The last "calc" result that broke the limit.
  // For rules with reminders, when each receiver was last notified of the alert's current state.
  std::map<std::string, std::int64_t> notified = {};
  std::string reason = {};  // One of the codes above if the alert is resolved. Usually empty.
  // True if `told` was advanced without a notification, because the alert ended during a mute.
  bool ended_muted = false;
  // For the "cannot check" alert, the rule had caught up by this time, so earlier periods are over.
  std::int64_t judged_to = 0;

  bool fires() const { return turn % 2 == 1; }
  void merge(const alert_record& other);
  friend bool operator==(const alert_record&, const alert_record&) = default;
};

// A value in alert_record::told is odd if the receiver's last notification was "firing". The value
// can exceed the alert's `turn` if the receiver was removed from the rule (replaced_alerts.h).
inline bool was_told_firing(std::uint64_t told) {
  return told % 2 == 1;
}

// Returns the key in alert_record::told for the receiver at this address.
std::string target_key(const std::string& address);

// Sums up the matches that arrived too late to count. Times are in Unix milliseconds.
struct late_total {
  std::int64_t arrived_ms = 0;  // When the last of these lines arrived.
  std::uint64_t lines = 0;
  std::int64_t age_ms = 0;     // The highest age that any of them had on arrival.
  std::int64_t oldest_ms = 0;  // The range of their timestamps.
  std::int64_t newest_ms = 0;

  // Keeps the more recent total.
  void merge(const late_total& other) {
    if (*this < other) *this = other;
  }
  friend auto operator<=>(const late_total&, const late_total&) = default;
};

// Records that a job is about to send a firing notification, before it does so (rule A2). Each such
// record has a unique key, so a resolution closes only the records that its sender knew.
struct announcement {
  // An announcement is `superseded` once a newer one for the same alert and receiver exists.
  static constexpr std::uint64_t open = 0, superseded = 1, resolved = 2;

  alert_key about;
  std::int64_t since = 0;  // Together with `about`, this determines the notification's ID.
  std::string target;      // The receiver's key in alert_record::told.
  std::uint64_t stage = open;
  friend bool operator==(const announcement&, const announcement&) = default;
};
using announcement_map = std::map<std::string, announcement, std::less<>>;

// Describes how far a rule has got, so that the next job can find what it has missed (rule A1).
struct saved_progress {
  std::int64_t started_ms = 0;   // When the rule first ran. Nothing earlier is ever reported.
  std::int64_t complete_ms = 0;  // The last time at which the rule had read all lines.
  // `matches` has the ID of every match after `listed_after_ms` that the rule has dealt with.
  std::int64_t listed_after_ms = 0;
  std::vector<ulid> matches = {};  // These are in ascending order.

  // Only the newest matches stay listed.
  void add_match(const ulid& id);
  void forget_matches_to(std::int64_t ms);
  void merge(const saved_progress& other);
  friend bool operator==(const saved_progress&, const saved_progress&) = default;
};

// Covers the recent periods in which a rule may have missed an incident.
struct missed_period {
  std::int64_t found_ms = 0;  // When the last of these periods was found.
  std::int64_t from_ms = 0;
  std::int64_t to_ms = 0;

  // Keeps the more recent report.
  void merge(const missed_period& other) {
    if (*this < other) *this = other;
  }
  friend auto operator<=>(const missed_period&, const missed_period&) = default;
};

struct alert_state {
  std::map<alert_key, alert_record, std::less<>> alerts;
  // When each value was first and last seen, in ms. Only rules with "by" use this, if they
  // detect silence or have "min_lines".
  std::map<std::string, time_range_ms, std::less<>> seen;
  // Only rules for new patterns use these maps. `shapes` is keyed by a hash of the rule's settings,
  // so a changed rule learns from scratch. A message holds its patterns in `lines` and `count`.
  std::map<std::string, seen_pattern_set, std::less<>> shapes;
  std::map<alert_key, alert_record, std::less<>> shape_messages;
  // For silence rules, the IDs of each value's recent matches, in ascending order. These matches
  // still count after their records are erased (rule E16).
  std::map<std::string, std::vector<ulid>, std::less<>> recent = {};
  late_total late = {};
  announcement_map announced = {};
  saved_progress progress = {};
  missed_period missed = {};

  void merge(const alert_state& other);
  // Removes sample lines and patterns that come from erased records. Returns true if it found any.
  bool drop_erased(const erased_records& list);
  std::string encode() const;
  static result<alert_state> decode(std::string_view piece);  // error: corruption
  friend bool operator==(const alert_state&, const alert_state&) = default;
};

}  // namespace oklog::standing
