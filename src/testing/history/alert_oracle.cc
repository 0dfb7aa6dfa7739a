#include "testing/history/alert_oracle.h"

#include <algorithm>
#include <map>
#include <set>

namespace oklog::history {
namespace {

// A rule is evaluated only every second or so, and the status gives times in whole seconds.
constexpr std::int64_t evaluation_margin_ms = 3000;
constexpr std::int64_t rounding_ms = 1000;

bool overlaps(time_range_ms a, time_range_ms b) {
  return a.begin <= b.end && b.begin <= a.end;
}

bool overlaps(const standing::time_range_set& set, time_range_ms range) {
  return std::ranges::any_of(set.all(), [range](auto one) { return overlaps(one, range); });
}

std::string shown_time(std::int64_t ms) {
  return format_rfc3339(from_unix_ms(ms));
}

}  // namespace

std::string describe(const notification& sent) {
  const char* const firing = sent.is_reminder ? "the reminder" : "the firing";
  return std::string(sent.fires ? firing : "the resolution") + " of \"" + sent.problem +
         sent.group + "\" since " + shown_time(sent.since_ms) + ", which n" +
         std::to_string(sent.sender) + " sent to " + sent.receiver + " at " +
         format_duration(sent.received);
}

bool alert_oracle::holds(const std::string& group, std::int64_t at, certainty wanted) const {
  const bool is_upper_limit =
      rule_.kind == rule_kind::more_than || rule_.kind == rule_kind::average_above;
  const bool favours_high_total = is_upper_limit == (wanted == certainty::possible);
  std::int64_t total = 0;
  for (const alert_line& line : rule_.lines) {
    if (line.group != group || line.ms <= at - rule_.over_ms || line.ms > at) continue;
    std::int64_t weight = rule_.kind == rule_kind::sum_below ? line.value : 1;
    if (rule_.kind == rule_kind::average_above) weight = line.value - rule_.limit;
    // A rule that fires on arrival must count a late line or report it.
    const bool fires_on_arrival = rule_.kind == rule_kind::more_than && rule_.for_ms == 0;
    const bool must_count = fires_on_arrival ? line.is_stored : line.is_on_time;
    if (must_count || (weight > 0) == favours_high_total) total += weight;
  }
  if (rule_.kind == rule_kind::average_above) return total > 0;
  return is_upper_limit ? total > rule_.limit : total < rule_.limit;
}

std::vector<time_range_ms> alert_oracle::periods(const std::string& group, time_range_ms range,
                                                 certainty wanted) const {
  std::set<std::int64_t> changes{range.begin, range.end};
  for (const alert_line& line : rule_.lines) {
    for (const std::int64_t at : {line.ms, line.ms + rule_.over_ms}) {
      if (line.group == group && range.begin < at && at < range.end) changes.insert(at);
    }
  }
  standing::time_range_set found;
  for (auto at = changes.begin(); std::next(at) != changes.end(); ++at) {
    if (holds(group, *at, wanted)) found.add({*at, *std::next(at)});
  }
  return found.all();
}

// Returns true if an alert was open during the period, or the rule has said why none was.
bool alert_oracle::is_accounted_for(const std::string& group, time_range_ms period) const {
  const time_range_ms lines{period.begin - rule_.over_ms - rounding_ms, period.end + rounding_ms};
  if (overlaps(rule_.reported, lines) || overlaps(rule_.excused, lines)) return true;
  std::map<std::string, time_range_ms> incidents;
  for (const notification& sent : rule_.notifications) {
    if (sent.problem.empty() && sent.group != group) continue;
    // A late line starts no alert of its own if a newer line has already started one.
    const std::int64_t lead_ms = rule_.over_ms + rule_.delay_ms + skew_ms_;
    incidents[sent.id] = {sent.since_ms - lead_ms,
                          sent.fires ? INT64_MAX : sent.until_ms + skew_ms_ + rounding_ms};
  }
  return std::ranges::any_of(incidents, [&](auto& one) { return overlaps(one.second, period); });
}

std::string alert_oracle::missed_count(const alert_line& line) const {
  const time_range_ms needed{line.ms, line.ms + rule_.for_ms + 1};
  if (periods(line.group, needed, certainty::certain) != std::vector{needed}) return "";
  if (is_accounted_for(line.group, needed)) return "";
  return "the line of \"" + line.group + "\" at " + shown_time(line.ms) +
         " met the condition, but raised no alert and was not reported";
}

std::string alert_oracle::missed_pattern(const alert_line& line) const {
  const time_range_ms time{line.ms - rounding_ms, line.ms + rounding_ms};
  const auto quotes_it = [&line](const notification& sent) {
    return sent.quoted.find(line.group) != std::string::npos;
  };
  if (line.group.empty() || overlaps(rule_.reported, time) || overlaps(rule_.excused, time) ||
      std::ranges::any_of(rule_.notifications, quotes_it)) {
    return "";
  }
  return "the new pattern \"" + line.group + "\" at " + shown_time(line.ms) + " was not reported";
}

std::string alert_oracle::missed_incident() const {
  if (rule_.kind == rule_kind::more_than || rule_.kind == rule_kind::new_patterns) {
    for (const alert_line& line : rule_.lines) {
      if (!line.is_stored) continue;
      std::string missed =
          rule_.kind == rule_kind::more_than ? missed_count(line) : missed_pattern(line);
      if (!missed.empty()) return missed;
    }
    return "";
  }
  // A window without lines has no sum, so such a rule need not fire whenever its sum is low.
  if (rule_.lines.empty() || rule_.kind == rule_kind::sum_below) return "";
  const auto [first, last] = std::ranges::minmax(rule_.lines, {}, &alert_line::ms);
  // The rule only samples an average, and may be interrupted for up to a window without a report.
  const std::int64_t sampling_ms = rule_.kind == rule_kind::average_above ? rule_.over_ms : 0;
  for (const std::string& group : rule_.groups) {
    for (const auto period : periods(group, {first.ms, last.ms + 1}, certainty::certain)) {
      const std::int64_t length = period.end - period.begin;
      if (length < rule_.for_ms + sampling_ms + evaluation_margin_ms) continue;
      if (is_accounted_for(group, period)) continue;
      return "the condition was true for \"" + group + "\" from " + shown_time(period.begin) +
             " to " + shown_time(period.end) + ", but raised no alert and was not reported";
    }
  }
  return "";
}

// Returns true if every window that a calculation can have used had more lines than it counted.
bool alert_oracle::lacks_lines(const notification& sent) const {
  const std::int64_t earliest_end = sent.since_ms - rule_.delay_ms - evaluation_margin_ms;
  const std::int64_t latest_end = std::max(sent.since_ms, sent.received_ms) + skew_ms_;
  std::set<std::int64_t> ends{earliest_end};
  for (const alert_line& line : rule_.lines) {
    const std::int64_t end = line.ms + rule_.over_ms;
    if (earliest_end < end && end <= latest_end) ends.insert(end);
  }
  return std::ranges::all_of(ends, [&](std::int64_t end) {
    return sent.count < std::ranges::count_if(
                            rule_.lines,
                            [&](const alert_line& line) {
                              return line.is_on_time && line.group == sent.group &&
                                     end - rule_.over_ms < line.ms && line.ms < end;
                            });
  });
}

// Returns true if time has leapt so far that the usual pattern was absent for the whole look-back
// period before one of its lines.
bool alert_oracle::may_be_new_again(const notification& sent) const {
  constexpr std::int64_t look_back_ms = pattern_look_back / std::chrono::milliseconds(1);
  std::set<std::int64_t> times;
  for (const alert_line& line : rule_.lines) {
    if (line.group.empty() && line.ms <= sent.since_ms + skew_ms_) times.insert(line.ms);
  }
  const auto are_far_apart = [](std::int64_t a, std::int64_t b) { return b - a > look_back_ms; };
  return std::ranges::adjacent_find(times, are_far_apart) != times.end();
}

bool alert_oracle::is_justified(const notification& sent) const {
  // The hours recur every day, which matters if time has leapt.
  constexpr std::int64_t one_day_ms = 86'400'000;
  const std::int64_t days =
      rule_.hours ? (sent.since_ms + skew_ms_ - rule_.hours->begin) / one_day_ms : 0;
  const std::int64_t start_on_first_day_ms = sent.since_ms - days * one_day_ms;
  if (rule_.hours && !overlaps({rule_.hours->begin - skew_ms_, rule_.hours->end + skew_ms_},
                               {start_on_first_day_ms, start_on_first_day_ms})) {
    return false;
  }
  if (sent.is_partial || !sent.problem.empty()) return true;
  if (rule_.kind == rule_kind::new_patterns) {
    return sent.quoted.find("usual") == std::string::npos || may_be_new_again(sent);
  }
  if (rule_.kind == rule_kind::average_above && lacks_lines(sent)) return false;
  // An alert's start may be moved to the beginning of the rule's hours. It is also never later than
  // the sender's clock, which may be behind the line's timestamp.
  const std::int64_t latest_start_ms = sent.since_ms + skew_ms_;
  const bool begins_with_hours = rule_.hours && start_on_first_day_ms == rule_.hours->begin;
  const std::int64_t earliest_start_ms =
      sent.since_ms - (begins_with_hours ? rule_.delay_ms + evaluation_margin_ms : 2);
  const time_range_ms searched{earliest_start_ms - rule_.for_ms,
                               std::max(latest_start_ms, sent.received_ms) + rule_.for_ms + 1};
  const bool is_sampled =
      rule_.kind == rule_kind::average_above || rule_.kind == rule_kind::sum_below;
  return std::ranges::any_of(periods(sent.group, searched, certainty::possible), [&](auto period) {
    const bool includes_start = overlaps(period, {earliest_start_ms, latest_start_ms});
    return includes_start && (is_sampled || period.end - period.begin >= rule_.for_ms);
  });
}

std::string alert_oracle::false_alert() const {
  std::set<std::string> known;
  for (const notification& sent : rule_.notifications) {
    if (!sent.fires) continue;
    const bool is_first = known.insert(sent.id).second;
    if (is_first && !is_justified(sent)) return describe(sent) + ", is false and does not say so";
    if (rule_.muted && rule_.muted->first < sent.received && sent.received < rule_.muted->second) {
      return describe(sent) + ", came during a mute";
    }
  }
  return "";
}

std::string alert_oracle::repeated_notification(duration faults_end, duration clocks_set) const {
  std::map<std::string, const notification*> latest;
  for (const notification& sent : rule_.notifications) {
    // An alert that is sent again under another ID is a repetition too.
    const bool is_message = rule_.kind == rule_kind::new_patterns;
    const std::string alert = is_message ? sent.id : sent.problem + "/" + sent.group;
    const notification* const before = std::exchange(latest[sent.receiver + alert], &sent);
    if (before == nullptr || !before->was_answered || sent.received < faults_end) continue;
    if (before->fires != sent.fires || (!sent.fires && before->id != sent.id)) continue;
    const duration tolerance = std::chrono::milliseconds(skew_ms_ + evaluation_margin_ms * 2);
    const bool is_due = sent.received - before->received + tolerance >= rule_.repeat;
    if (sent.is_reminder && (is_due || sent.received >= clocks_set)) continue;
    return describe(sent) + ", repeats " + describe(*before);
  }
  return "";
}

std::vector<notification> alert_oracle::open_alerts() const {
  std::map<std::string, notification> latest;
  for (const notification& sent : rule_.notifications) latest[sent.receiver + sent.id] = sent;
  std::vector<notification> open;
  for (auto& [key, sent] : latest) {
    if (sent.fires && rule_.kind != rule_kind::new_patterns) open.push_back(std::move(sent));
  }
  return open;
}

}  // namespace oklog::history
