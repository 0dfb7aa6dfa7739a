#include "features/standing/alert_evaluator.h"

#include <algorithm>
#include <numeric>

#include "features/standing/announcement_log.h"
#include "features/standing/sample_text.h"
#include "oklog/base/invariant.h"
#include "oklog/base/utf8.h"
#include "oklog/query/grouping.h"

namespace oklog::standing {
namespace {

constexpr std::size_t kept_lines_bytes_max = std::size_t{16} * 1024 * 1024;
constexpr std::int64_t sweep_least = 10'000;
// A resolved alert is kept for this many extra milliseconds, because the nodes' clocks differ.
constexpr std::int64_t over_kept = 600'000;
constexpr std::int64_t pending_noted_every = 30'000;
constexpr std::int64_t seen_noted_every = 3'600'000;
// A condition that holds for less than this may begin and end between two evaluations.
constexpr std::int64_t unfired_ms_min = 1000;
constexpr std::int64_t resolution_slack_ms = 1000;
// Rules with a higher threshold skip note_hourly(), and save match IDs only after they are erased.
constexpr std::uint64_t hourly_ids_max = 16;
// Ingesters accept timestamps up to this far in the future, so a later one indicates a wrong clock.
constexpr std::int64_t dated_ahead_most = 300'000;
// After the clock is set back, this stricter limit applies until it reaches its former time again.
constexpr std::int64_t dated_ahead_after_step = 2'000;

std::int64_t whole_ms(duration d) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(d).count();
}

std::uint64_t next_turn(const alert_record& r, std::int64_t now, bool fires) {
  std::uint64_t last = r.turn;
  for (const auto& [target, told] : r.told) last = std::max(last, told);
  const auto clock = 2 * static_cast<std::uint64_t>(std::max<std::int64_t>(0, now) / 1000);
  const std::uint64_t next = std::max(last + 1, clock);
  return (next % 2 == 1) == fires ? next : next + 1;
}

// Returns when the condition had first been false for `pause_ms` since the alert began.
std::int64_t end_of_first_incident(const alert_record& r, std::int64_t pause_ms) {
  std::optional<std::int64_t> end;
  for (const time_range_ms& range : r.held.all()) {
    if (range.end > r.since && (!end || range.begin < *end)) end = range.end + pause_ms;
  }
  return end.value_or(INT64_MAX);
}

std::int64_t fired_ms(const alert_record& r) {
  return static_cast<std::int64_t>(r.fired / 2) * 1000;
}

// After a clock error, a firing alert is extended by a period of one millisecond, so that it ends
// in the usual way. If it turns out to have ended already, that period must not fire a new alert.
void forget_extension(alert_record& r, const alert_record& other) {
  if (!r.fires() || other.fires() || other.turn < r.turn || r.held.empty()) return;
  const time_range_ms last = r.held.last();
  if (last.end - last.begin == 1) r.held.forget_after(last.begin - 1);
}

std::size_t bytes_of_samples(const alert_samples& samples) {
  std::size_t bytes = 0;
  for (const std::string& line : samples.lines) bytes += line.size();
  for (const auto& [id, quote] : samples.quotes) bytes += id.size() + quote.size();
  for (const auto& [name, value] : samples.fields) bytes += name.size() + value.size();
  return bytes;
}

}  // namespace

alert_evaluator::alert_evaluator(alert_rule rule, std::int64_t now)
    : rule_(std::move(rule)),
      terms_{whole_ms(rule_.over), rule_.of_calc() ? 1 : rule_.decisive()},
      delay_(whole_ms(rule_.delay)),
      begun_(now - delay_ - terms_.over_ms),
      evaluated_to_(begun_),
      complete_to_(now - delay_),
      last_pass_(now) {
  for (const std::string& address : rule_.notify) targets_.push_back(target_key(address));
  if (!rule_.of_silence()) return;
  if (rule_.by.empty()) find_value("");
  for (const std::string& value : rule_.expect) find_value(value);
}

// A host that is idle over the weekend must still be expected on Monday.
void alert_evaluator::set_hours(working_hours hours) {
  hours_ = std::move(hours);
  value_lifetime_ = values_last + hours_.longest_break();
}

void alert_evaluator::load_state(const alert_state& before) {
  const std::set<std::string> unsaved = changed_recent_;
  for (const auto& [about, record] : before.alerts) {
    live_alert& a = alerts_[about];
    if (about.starts_with('=') && a.is.fires()) --values_firing_;
    alert_record loaded = record;
    forget_extension(a.is, loaded);
    forget_extension(loaded, a.is);
    a.is.merge(loaded);
    if (about.starts_with('=') && a.is.fires()) ++values_firing_;
  }
  for (const auto& [value, when] : before.seen) {
    note_value(value, when);
    if (rule_.calc.min_lines) note_seen(value, when);
  }
  for (const auto& [value, ids] : before.recent) {
    for (const ulid& id : ids) note_recent(value, id);
  }
  changed_recent_ = unsaved;
  forget_future();
}

// Continues the period for which an earlier job was unable to evaluate the rule.
void alert_evaluator::resume_unjudged() {
  const auto judging = alerts_.find(key_unjudged);
  if (judging == alerts_.end() || judging->second.is.held.empty()) return;
  // Time during which no node ran the rule also counts as unevaluated.
  const std::int64_t end = judging->second.is.held.last().end;
  const bool recent = end > last_pass_ - delay_ - whole_ms(unjudged_after);
  if (judging->second.is.fires() || recent) complete_to_ = std::min(complete_to_, end);
}

// Returns the latest timestamp that a line can have if its sender's clock is correct.
std::int64_t alert_evaluator::latest_time(std::int64_t now) const {
  return now + (now < set_back_from_ ? dated_ahead_after_step : dated_ahead_most);
}

// Discards times in the future, which come from a clock that was ahead. They would otherwise keep
// an alert firing, and hide new matches, until the clock caught up with them.
void alert_evaluator::forget_future() {
  const std::int64_t latest = latest_time(last_pass_);
  const bool counts_up = rule_.more_than && !rule_.of_calc();
  for (auto& [about, a] : alerts_) {
    for (auto& [target, at] : a.is.notified) at = std::min(at, last_pass_);
    time_range_set& held = a.is.held;
    if (held.empty() || held.last().end <= latest + (counts_up ? terms_.over_ms : 0)) continue;
    held = {};
    if (a.is.fires()) held.add({last_pass_ - 1, last_pass_});
  }
  for (auto& [value, when] : seen_) {
    if (when.begin > latest) when.begin = last_pass_;
  }
}

void alert_evaluator::follow_clock_step(duration step) {
  const std::int64_t step_ms = whole_ms(step);
  has_clock_stepped_ = true;
  if (step_ms < 0) set_back_from_ = last_pass_ - step_ms;
  forget_future();
  for (auto& [about, a] : alerts_) {
    if (a.is.fires() && about != key_unjudged) a.is.held.add({last_pass_ - 1, last_pass_});
  }
  const bool wants_lines = rule_.of_calc() ? !rule_.calc.below.empty() : rule_.of_silence();
  if (wants_lines) begun_ = last_pass_ + std::min(std::abs(step_ms), terms_.over_ms);
}

void alert_evaluator::avoid_ids_of(const alert_state& replaced) {
  for (const auto& [about, record] : replaced.alerts) used_starts_.emplace(about, record.since);
}

void alert_evaluator::skip_gap(std::int64_t end) {
  if (end == 0) return;
  gap_end_ = std::min(end, last_pass_);
  begun_ = std::max(begun_, gap_end_ + terms_.over_ms);
}

std::int64_t alert_evaluator::wants_from(std::int64_t now) const {
  return std::max(now - delay_ - 2 * terms_.over_ms, gap_end_);
}

void alert_evaluator::note_value(std::string_view value, time_range_ms when) {
  if (!rule_.of_silence() || rule_.by.empty() || value.empty()) return;
  const std::string name = with_replacements(cut_value(value));
  if (find_value(name) != nullptr) note_seen(name, when);
}

void alert_evaluator::note_seen(const std::string& value, time_range_ms when) {
  const auto [at, fresh] = seen_.emplace(value, when);
  time_range_ms& known = at->second;
  if (fresh || when.begin < known.begin ||
      when.end / seen_noted_every > known.end / seen_noted_every) {
    newly_seen_.insert(value);
  }
  known.begin = std::min(known.begin, when.begin);
  known.end = std::max(known.end, when.end);
}

// Returns the state of a "by" value, creating it if needed, or null if there are too many values.
alert_evaluator::watched* alert_evaluator::find_value(std::string_view value) {
  const std::string name(value);
  const auto at = values_.find(name);
  if (at != values_.end()) return &at->second;
  if (values_.size() >= alert_values_max) {
    excess_ = true;
    return nullptr;
  }
  return &values_[name];
}

bool alert_evaluator::waits_for(const std::string& value) const {
  if (rule_.by.empty()) return true;
  const auto at = seen_.find(value);
  if (at != seen_.end() && at->second.end >= evaluated_to_ - whole_ms(value_lifetime_)) return true;
  return std::find(rule_.expect.begin(), rule_.expect.end(), value) != rule_.expect.end();
}

void alert_evaluator::keep_line(watched& w, const alert_match& m) {
  if (is_erased(m.id)) return;
  if (line_bytes_ > kept_lines_bytes_max) {
    for (auto& [value, other] : values_) other.samples = {};
    line_bytes_ = 0;
  }
  alert_samples& kept = w.samples;
  const auto place = std::ranges::lower_bound(kept.line_ids, m.id);
  if (place != kept.line_ids.end() && *place == m.id) return;
  line_bytes_ -= std::min(line_bytes_, bytes_of_samples(kept));
  if (place == kept.line_ids.end() && m.fields != nullptr) kept.fields = *m.fields;
  kept.lines.insert(kept.lines.begin() + (place - kept.line_ids.begin()), sample_text(m.text));
  kept.line_ids.insert(place, m.id);
  if (std::string quote = quoter_.quote(m.text, rule_, m.value); !quote.empty())
    kept.quotes[format(m.id)] = std::move(quote);
  if (kept.lines.size() > alert_lines_max) {
    if (!kept.quotes.empty()) kept.quotes.erase(format(kept.line_ids.front()));
    kept.lines.erase(kept.lines.begin());
    kept.line_ids.erase(kept.line_ids.begin());
  }
  INVARIANT(kept.lines.size() == kept.line_ids.size() && kept.lines.size() <= alert_lines_max,
            "E5: every line that an alert quotes has an ID by which it can be erased");
  line_bytes_ += bytes_of_samples(kept);
}

// Keeps at most `decisive` IDs, the newest, as older matches cannot affect when silence begins.
void alert_evaluator::note_recent(const std::string& value, const ulid& id) {
  if (!rule_.of_silence()) return;
  std::vector<ulid>& ids = recent_[value];
  const auto at = std::ranges::lower_bound(ids, id);
  const bool too_old = at == ids.begin() && ids.size() >= terms_.decisive;
  if (too_old || (at != ids.end() && *at == id)) return;
  ids.insert(at, id);
  if (ids.size() > terms_.decisive) ids.erase(ids.begin());
  changed_recent_.insert(value);
}

// Saves a few match IDs per hour, so that they still count if erased while no node runs the rule.
void alert_evaluator::note_hourly(const std::string& value, const ulid& id) {
  if (terms_.over_ms < seen_noted_every || terms_.decisive > hourly_ids_max) return;
  const auto hour = [](const ulid& of) {
    return static_cast<std::int64_t>(of.ms()) / seen_noted_every;
  };
  const auto known = recent_.find(value);
  const bool enough = known != recent_.end() && known->second.size() >= terms_.decisive &&
                      hour(known->second.front()) >= hour(id);
  if (!enough) note_recent(value, id);
}

void alert_evaluator::hide(const erased_ptr& list) {
  if (list == erased_ || list->empty()) return;
  erased_ = list;
  for (auto& [value, w] : values_) w.samples.drop_erased(*list);
  for (auto& [about, a] : alerts_) a.is.drop_erased(*list);
  if (rule_.of_silence()) keep_counting_erased();
}

// Saves the IDs of erased matches and restores saved IDs, so that erased lines still count (E16).
void alert_evaluator::keep_counting_erased() {
  for (const auto& [value, w] : values_) {
    for (const ulid& id : w.window.ids()) {
      if (is_erased(id)) note_recent(value, id);
    }
  }
  for (const auto& [value, ids] : recent_) {
    for (const ulid& id : ids) {
      watched* const w = is_erased(id) ? find_value(value) : nullptr;
      if (w == nullptr) continue;
      const std::size_t before = w->window.size();
      (void)w->window.add(id, terms_, nullptr);
      ids_ += w->window.size() - before;
    }
  }
}

// Counts the erased matches in the window that ends at silent_at(), because queries omit them.
std::uint64_t alert_evaluator::count_erased(const std::string& value) const {
  const auto known = recent_.find(value);
  if (known == recent_.end()) return 0;
  return static_cast<std::uint64_t>(std::ranges::count_if(known->second, [this](const ulid& id) {
    const auto ms = static_cast<std::int64_t>(id.ms());
    return evaluated_to_ - terms_.over_ms < ms && ms <= evaluated_to_ && is_erased(id);
  }));
}

std::optional<std::int64_t> alert_evaluator::add(const alert_match& m, std::int64_t now) {
  const auto ms = static_cast<std::int64_t>(m.id.ms());
  // A replaced timestamp is the start of the minute in which the line arrived. If that is too long
  // ago for a short window, the line counts when it arrives.
  constexpr std::int64_t minute = 60'000;
  const bool rounded_down = !m.stored && !rule_.of_silence() && ms % minute == 0 &&
                            ms + terms_.over_ms + delay_ <= now && now < ms + minute + delay_;
  std::optional<std::int64_t> too_old;
  if (ms + terms_.over_ms + delay_ <= now && !rounded_down) too_old = ms;
  if (ms <= wants_from(now) && !rounded_down) return too_old;
  // A line with a future timestamp counts when it arrives, but not when it is read from storage.
  const bool ahead = ms > latest_time(now);
  if (ahead && m.stored) return std::nullopt;
  const ulid counted = rounded_down || (ahead && !rule_.of_silence())
                           ? ulid::make(static_cast<std::uint64_t>(now), m.id.stream(), m.id.seq())
                           : m.id;
  const std::string value = with_replacements(cut_value(m.value));
  watched* w = find_value(value);
  if (w == nullptr) return too_old;
  if (m.stored && w->window.is_thinned_at(counted, terms_)) return std::nullopt;
  time_range_set crowded;
  const std::size_t before = w->window.size();
  const bool fresh = w->window.add(counted, terms_, rule_.of_silence() ? nullptr : &crowded);
  ids_ += w->window.size() - before;
  if (!fresh) return std::nullopt;
  keep_line(*w, m);
  if (rule_.of_silence()) {
    if (is_erased(m.id)) note_recent(value, m.id);
    note_hourly(value, m.id);
  }
  if (rule_.of_silence() && !rule_.by.empty()) note_seen(value, {ms, ms});
  if (!crowded.empty()) {
    const alert_key about = "=" + value;
    live_alert& a = alerts_[about];
    a.is.held.add(crowded);
    const std::int64_t held_to = a.is.held.last().end;
    if (!too_old && !a.is.fires() && held_to <= now - delay_) too_old = held_to - terms_.over_ms;
    review(about, a, usual(now), now);
  }
  if (ids_ > alert_ids_max) make_room();
  return too_old;
}

// Frees memory by dropping the large windows, which have already been evaluated. If that is not
// enough, drops all windows and fires the alert for exceeded limits (`key_excess`).
void alert_evaluator::make_room() {
  const auto forget = [this](std::size_t more_than) {
    for (auto& [value, w] : values_) {
      if (w.window.size() <= more_than) continue;
      ids_ -= w.window.size();
      w.window = {};
      w.evaluated_to = last_pass_ + terms_.over_ms;
    }
  };
  forget(2 * terms_.decisive);
  if (ids_ <= alert_ids_max / 2) return;
  forget(0);
  excess_ = true;
}

void alert_evaluator::forget_old(std::int64_t now) {
  if (now < next_sweep_) return;
  next_sweep_ = now + std::max(sweep_least, terms_.over_ms / 4);
  const std::int64_t known = rule_.of_silence() ? evaluated_to_ : now - delay_;
  ids_ = 0;
  for (auto& [value, w] : values_) {
    w.window.forget_before(known - 2 * terms_.over_ms);
    ids_ += w.window.size();
  }
  std::erase_if(values_, [this](const auto& one) {
    const auto& [value, w] = one;
    if (!w.window.empty() || (rule_.of_silence() && waits_for(value))) return false;
    seen_.erase(value);
    return true;
  });
  std::erase_if(recent_, [&](const auto& one) {
    return static_cast<std::int64_t>(one.second.back().ms()) < known - 2 * terms_.over_ms;
  });
  std::erase_if(alerts_, [&](const auto& one) {
    const bool has_unsaved_recovery = one.first == key_unjudged && changed_.contains(one.first);
    return !has_unsaved_recovery && is_over(one.second, now);
  });
}

bool alert_evaluator::is_over(const live_alert& a, std::int64_t now) const {
  const alert_record& r = a.is;
  if (r.fires() || !r.held.empty()) return false;
  if (r.turn > 0 && r.resolved + terms_.over_ms + delay_ + over_kept > now) return false;
  if (r.resolved + undelivered_resolution_kept_ms < now) return true;
  return std::all_of(targets_.begin(), targets_.end(), [&r](const std::string& target) {
    const auto at = r.told.find(target);
    return at == r.told.end() || at->second >= r.turn;
  });
}

alert_evaluator::measure alert_evaluator::usual(std::int64_t now) const {
  const std::int64_t lasting = whole_ms(rule_.lasting);
  if (!rule_.more_than) return {evaluated_to_, evaluated_to_ + 1, lasting, terms_.over_ms};
  return {now - delay_, now, lasting, terms_.over_ms};
}

void alert_evaluator::find_silence(std::int64_t now) {
  const hours_stretch period = hours_.stretch_at(now);
  if (!period.open) return;
  const std::int64_t earliest = std::max(begun_, period.begin + terms_.over_ms);
  const std::int64_t to = evaluated_to_ + 1;
  for (auto& [value, w] : values_) {
    std::int64_t from = std::max({w.evaluated_to, earliest, evaluated_to_ - terms_.over_ms});
    if (from >= to || !waits_for(value)) continue;
    // A new "by" value can count as silent only a whole window after it first appeared.
    const auto seen = seen_.find(value);
    const bool expected =
        rule_.by.empty() || seen == seen_.end() ||
        std::find(rule_.expect.begin(), rule_.expect.end(), value) != rule_.expect.end();
    if (!expected) from = std::max(from, seen->second.begin + terms_.over_ms);
    w.evaluated_to = to;
    time_range_set sparse;
    w.window.find_sparse(from, to, terms_, sparse);
    if (!sparse.empty()) alerts_["=" + value].is.held.add(sparse);
  }
}

void alert_evaluator::pass_time(std::int64_t now, std::int64_t complete_to,
                                const std::vector<std::string>& missing) {
  if (!std::exchange(has_passed_time_, true)) resume_unjudged();
  complete_to = std::min(complete_to, now - delay_);
  evaluated_to_ = std::max(evaluated_to_, complete_to);
  complete_to_ = std::max(complete_to_, complete_to);
  suspected_silent_.clear();
  if (rule_.of_silence()) {
    find_silence(now);
    review_unjudged(now, missing);
  }
  if (!rule_.of_silence() || evaluated_to_ > begun_) review_all(now);
  review_excess(now);
  review_notices(now);
  forget_old(now);
  INVARIANT(values_firing_ == static_cast<std::size_t>(std::ranges::count_if(
                                  alerts_,
                                  [](const auto& one) {
                                    return one.first.starts_with('=') && one.second.is.fires();
                                  })),
            "A1: the limit on firing alerts counts exactly those that fire");
  INVARIANT(ids_ == std::accumulate(values_.begin(), values_.end(), std::size_t{0},
                                    [](std::size_t sum, const auto& one) {
                                      return sum + one.second.window.size();
                                    }),
            "A1: the limit on remembered matches counts exactly those in the windows");
  last_pass_ = now;
}

void alert_evaluator::take_verdict(const calc_verdict& verdict, std::int64_t at, std::int64_t now) {
  if (at < gap_end_ + terms_.over_ms) return;
  if (at < begun_ && !rule_.calc.below.empty()) return;
  const auto hold = [&](alert_record& r) {
    const bool goes_on = !r.held.empty() && r.held.last().end > evaluated_to_;
    r.held.add({goes_on ? r.held.last().end : at, at + 1});
  };
  for (const calc_breach& breach : verdict.breaches) {
    const alert_key about = "=" + breach.value;
    if (alerts_.size() >= alert_values_max && !alerts_.contains(about)) {
      excess_ = true;
      continue;
    }
    alert_record& r = alerts_[about].is;
    // While an alert waits for its "for", any partial window could have kept the condition true.
    const bool is_waiting = !r.fires() && !r.held.empty() && r.held.last().end > evaluated_to_;
    // The same applies until every receiver has been told that the alert fires.
    const bool is_unsent = r.fires() && std::ranges::any_of(targets_, [&r](const auto& target) {
                             const auto told = r.told.find(target);
                             return told != r.told.end() && told->second < r.fired;
                           });
    if (!(is_waiting || is_unsent) || !verdict.gaps.empty()) r.missing = verdict.gaps;
    hold(r);
    r.count = breach.lines;
    r.amount = breach.amount;
  }
  REACHED_IF(!verdict.missing.empty() && values_firing_ > 0,
             "a partial result kept a calculated alert firing");
  // A partial result must not resolve any alert.
  for (auto& [about, a] : alerts_) {
    if (!verdict.missing.empty() && a.is.fires()) hold(a.is);
  }
  excess_ = excess_ || verdict.values_left_out;
  if (rule_.calc.min_lines) review_group_sizes(verdict, now);
  pass_time(now, at, {});
}

// Keeps the alerts of groups with too few lines firing. A group that has been absent for a day is
// resolved, because the alert for a deleted pod, for example, would otherwise never end.
void alert_evaluator::review_group_sizes(const calc_verdict& verdict, std::int64_t now) {
  std::erase_if(seen_, [this](const auto& entry) { return !alerts_.contains("=" + entry.first); });
  for (auto& [key, alert] : alerts_) {
    if (!key.starts_with('=')) continue;
    const std::string value = key.substr(1);
    const auto group = verdict.group_lines.find(value);
    const bool listed = group != verdict.group_lines.end();
    alert.too_few_lines = alert.is.fires() && (listed ? group->second < rule_.calc.min_lines
                                                      : !verdict.omits_large_groups);
    if (rule_.by.empty()) continue;
    if (listed || !verdict.missing.empty() || !seen_.contains(value)) note_seen(value, {now, now});
    if (alert.too_few_lines && seen_.at(value).end + whole_ms(values_last) <= now)
      resolve(key, alert, now, reason_group_vanished);
  }
}

void alert_evaluator::review_all(std::int64_t now) {
  const measure by = usual(now);
  for (auto& [about, a] : alerts_) {
    if (!about.starts_with('=')) continue;
    review(about, a, by, now);
    a.is.held.forget_before(by.at - by.quiet - by.lasting);
  }
}

void alert_evaluator::review_unjudged(std::int64_t now, const std::vector<std::string>& missing) {
  const std::int64_t due = now - delay_;
  const bool behind = complete_to_ < due;
  if (!behind && !alerts_.contains(key_unjudged)) return;
  const alert_key about(key_unjudged);
  live_alert& a = alerts_[about];
  if (behind) {
    a.is.held.add({complete_to_, due});
    if (!a.is.fires()) a.is.missing = missing;
  }
  review(about, a, {behind ? due - 1 : due, due, whole_ms(unjudged_after), 0}, now);
  if (behind || a.is.held.empty()) return;
  // Every job is behind at first. Unless its recovery is saved, a few restarts would add up.
  a.is.judged_to = a.is.held.last().end + 1;
  a.is.held = {};
  a.noted_end = 0;
  changed_.insert(about);
}

void alert_evaluator::review_excess(std::int64_t now) {
  if (!excess_ && !alerts_.contains(key_excess)) return;
  const alert_key about(key_excess);
  live_alert& a = alerts_[about];
  if (excess_) a.is.held.add({std::min(last_pass_, now - 1), now});
  review(about, a, {excess_ ? now - 1 : now, now, 0, terms_.over_ms}, now);
  a.is.held.forget_before(now - terms_.over_ms);
  excess_ = false;
}

void alert_evaluator::review(const alert_key& about, live_alert& a, const measure& by,
                             std::int64_t now) {
  const hours_stretch period = hours_.stretch_at(now);
  if (!period.open || a.too_few_lines) return;
  const bool ever = !a.is.held.empty();
  const time_range_ms last = ever ? a.is.held.last() : time_range_ms();
  if (a.is.fires()) {
    if (rule_.more_than && !rule_.of_calc() && about.starts_with('=') && !has_clock_stepped_) {
      a.covered_to = end_of_first_incident(a.is, by.quiet + delay_ + resolution_slack_ms);
      if (last.begin >= a.covered_to) unfired_.add(last);
    }
    if (ever && by.at < last.end + by.quiet) return;
    // The previous hours may have ended while no node was running the rule.
    const bool hours_ended = std::max(fired_ms(a.is), last.end) < period.begin;
    resolve(about, a, now, hours_ended ? reason_hours_ended : "");
    return;
  }
  if (about.starts_with('=')) note_unfired(a, by, period);
  if (!ever || last.end <= by.at) return;
  // A node that was frozen may still be at a time before another node resolved the alert.
  if (a.is.resolved <= now && by.at + delay_ + resolution_slack_ms < a.is.resolved) return;
  if (about.starts_with('=') && last.begin > now && !has_line_from(about.substr(1), last.begin)) {
    // A node whose clock was ahead has saved this period.
    a.is.held.forget_after(now);
    return;
  }
  if (last.end <= period.begin && !rule_.of_calc()) return;
  if (by.lasting > 0 && std::min(last.end, by.upto) - last.begin < by.lasting) {
    note_pending(about, a);
  } else if (rule_.of_silence() && about.starts_with('=')) {
    suspected_silent_.insert(about.substr(1));
  } else {
    fire(about, a, now);
  }
}

bool alert_evaluator::has_line_from(const std::string& value, std::int64_t time) const {
  const auto found = values_.find(value);
  return found != values_.end() && !found->second.window.empty() &&
         found->second.window.newest() >= time;
}

// A rule that was interrupted may find that its condition was true and has become false again.
void alert_evaluator::note_unfired(const live_alert& a, const measure& by,
                                   const hours_stretch& period) {
  if (rule_.of_calc()) return;
  const alert_record& r = a.is;
  for (const time_range_ms& range : r.held.all()) {
    const bool was_due = range.end - range.begin >= by.lasting + unfired_ms_min;
    const bool was_covered = range.end <= r.resolved && range.begin < a.covered_to;
    if (!was_due || was_covered || range.end > by.at || range.end <= period.begin) continue;
    REACHED("a rule found that its condition had been true during an interruption");
    unfired_.add(range);
  }
}

bool alert_evaluator::confirm(const std::map<std::string, std::uint64_t>& counts, std::int64_t now,
                              const std::vector<std::string>& unreachable) {
  bool nothing_lost = true;
  for (const auto& [value, count] : counts) {
    if (suspected_silent_.erase(value) == 0) continue;
    const alert_key about = "=" + value;
    live_alert& a = alerts_[about];
    // During the confirming query, the state of another node may have brought the alert with it.
    if (a.is.fires()) continue;
    if (count + count_erased(value) < terms_.decisive) {
      a.is.missing = unreachable;
      fire(about, a, now);
    } else {
      REACHED("the stores had lines that a silence rule had missed");
      a.is.held = {};
      nothing_lost = false;
    }
  }
  return nothing_lost;
}

void alert_evaluator::fire(const alert_key& about, live_alert& a, std::int64_t now) {
  const hours_stretch period = hours_.stretch_at(now);
  if (!period.open) return;
  alert_record& r = a.is;
  INVARIANT(!r.fires(), "A4: an alert that is firing does not fire again");
  INVARIANT(!r.held.empty(), "A3: an alert fires only if its condition has been true");
  REACHED_IF(about == key_unjudged, "a silence rule reported that it cannot check");
  if (about.starts_with('=')) {
    if (values_firing_ >= alerts_firing_max) {
      excess_ = true;
      return;
    }
    ++values_firing_;
    r.count = count(about.substr(1), now);
    const auto w = values_.find(about.substr(1));
    // The lines may have left the window during "for", or may have arrived late. In that case,
    // count the window that ends with the last line for which the condition was true.
    const bool counts_up = rule_.more_than && !rule_.of_calc();
    if (counts_up && r.count < terms_.decisive && w != values_.end() && !w->second.window.empty()) {
      const alert_window& window = w->second.window;
      r.count = window.count(std::min(window.newest(), r.held.last().end - 1), terms_);
    }
    static_cast<alert_samples&>(r) = w == values_.end() ? alert_samples() : w->second.samples;
  }
  r.turn = r.fired = next_turn(r, now, true);
  INVARIANT(r.fires() && std::ranges::all_of(
                             r.told, [&r](const auto& sent) { return sent.second < r.turn; }),
            "A1: a new alert is news to every receiver");
  r.notified.clear();
  r.ended_muted = false;
  a.covered_to = INT64_MAX;
  // A condition that outlasts a break needs a new start time, which determines the alert's ID.
  r.since = std::max(r.held.last().begin, period.begin);
  if (!r.reason.empty()) r.since = std::max(r.since, r.resolved);
  r.reason.clear();
  while (used_starts_.contains({about, r.since})) ++r.since;
  r.resolved = 0;
  for (const std::string& target : targets_) r.told.emplace(target, 0);
  changed_.insert(about);
}

void alert_evaluator::resolve(const alert_key& about, live_alert& a, std::int64_t now,
                              std::string_view reason) {
  INVARIANT(a.is.fires(), "A4: only a firing alert is resolved");
  if (about.starts_with('=')) --values_firing_;
  a.is.turn = next_turn(a.is, now, false);
  INVARIANT(!a.is.fires() && a.is.turn > a.is.fired, "A2: a resolution follows its alert");
  a.is.resolved = now;
  a.is.reason = reason;
  a.too_few_lines = false;
  changed_.insert(about);
}

// Saves how long the condition has held, in case another node takes over the rule. Saving this
// periodically is enough, because the new node can read the latest lines from the stores.
void alert_evaluator::note_pending(const alert_key& about, live_alert& a) {
  const std::int64_t end = a.is.held.last().end;
  if (a.noted_end != 0 && end < a.noted_end + std::min(terms_.over_ms / 2, pending_noted_every))
    return;
  a.noted_end = end;
  changed_.insert(about);
}

// Before the first review_notices(), treat an alert as muted if it fired during a now expired mute.
bool alert_evaluator::is_muted(const alert_key& about, const alert_record& r) const {
  return rule_.is_muted(about, notices_at_ > 0 ? notices_at_ : std::min(fired_ms(r), last_pass_));
}

bool alert_evaluator::is_reminder_due(const alert_record& r, const std::string& target) const {
  if (!r.fires() || rule_.repeat == duration::zero()) return false;
  const auto last = r.notified.find(target);
  return notices_at_ >=
         (last != r.notified.end() ? last->second : fired_ms(r)) + whole_ms(rule_.repeat);
}

void alert_evaluator::review_notices(std::int64_t now) {
  for (auto& [about, a] : alerts_) {
    if (a.is.fires() && !hours_.stretch_at(now).open) resolve(about, a, now, reason_hours_ended);
    if (a.is.fires() || !is_muted(about, a.is)) continue;
    for (auto& [target, told] : a.is.told) {
      if (told >= a.is.fired) continue;
      REACHED("an alert began and ended while it was muted");
      // A receiver that missed the resolution of an earlier alert must still be notified of it.
      told = was_told_firing(told) ? a.is.fired : a.is.turn;
      a.is.ended_muted = true;
      changed_.insert(about);
    }
  }
  notices_at_ = now;
}

std::vector<pending_notice> alert_evaluator::pending_notices() const {
  std::vector<pending_notice> all;
  for (const auto& [about, a] : alerts_) {
    const alert_record& r = a.is;
    for (std::size_t i = 0; i < targets_.size() && r.turn > 0; ++i) {
      const auto at = r.told.find(targets_[i]);
      // A receiver that was added to the rule later gets firing alerts, but not resolved ones.
      const std::uint64_t told = at != r.told.end() ? at->second : r.fires() ? 0 : r.turn;
      if (told < r.fired || (r.fires() && !was_told_firing(told))) {
        if (!is_muted(about, r)) all.push_back({about, i, std::max(r.fired, told + 1), true});
      } else if (told < r.turn) {
        all.push_back({about, i, r.turn, false});
      } else if (is_reminder_due(r, targets_[i]) && !is_muted(about, r)) {
        all.push_back({about, i, told, true, true});
      }
    }
  }
  return all;
}

void alert_evaluator::count_again(const alert_key& about, std::int64_t now) {
  sent_at_ = now;
  const auto a = alerts_.find(about);
  const bool counts = about.starts_with('=') && !rule_.of_silence();
  if (a == alerts_.end() || !counts || !a->second.is.fires()) return;
  const std::string value = about.substr(1);
  const std::uint64_t current = count(value, now);
  const auto w = values_.find(value);
  // Once the condition is false, the record keeps the last lines for which it was true.
  if (w == values_.end() || current < terms_.decisive) return;
  if (current > a->second.is.count) changed_.insert(about);
  a->second.is.count = current;
  static_cast<alert_samples&>(a->second.is) = w->second.samples;
}

void alert_evaluator::mark_notified(const pending_notice& news) {
  const auto a = alerts_.find(news.about);
  if (a == alerts_.end()) return;
  std::uint64_t& told = a->second.is.told[targets_.at(news.target)];
  told = std::max(told, news.turn);
  if (news.fires && rule_.repeat > duration::zero()) {
    a->second.is.notified[targets_.at(news.target)] = std::max({notices_at_, last_pass_, sent_at_});
  }
  changed_.insert(news.about);
}

const alert_record* alert_evaluator::find_record(const alert_key& about) const {
  const auto found = alerts_.find(about);
  return found == alerts_.end() ? nullptr : &found->second.is;
}

std::vector<alert_key> alert_evaluator::firing() const {
  std::vector<alert_key> all;
  for (const auto& [about, a] : alerts_) {
    if (a.is.fires()) all.push_back(about);
  }
  return all;
}

std::vector<alert_key> alert_evaluator::lately() const {
  std::vector<alert_key> all;
  for (const auto& [about, a] : alerts_) {
    if (a.is.turn > 0) all.push_back(about);
  }
  return all;
}

alert_state alert_evaluator::take_changes() {
  alert_state m;
  for (const alert_key& about : changed_) {
    const auto a = alerts_.find(about);
    if (a != alerts_.end()) m.alerts.emplace(about, a->second.is);
  }
  for (const std::string& value : newly_seen_) {
    const auto at = seen_.find(value);
    if (at != seen_.end()) m.seen.emplace(*at);
  }
  for (const std::string& value : changed_recent_) {
    const auto at = recent_.find(value);
    if (at != recent_.end()) m.recent.emplace(*at);
  }
  changed_recent_.clear();
  changed_.clear();
  newly_seen_.clear();
  return m;
}

alert_state alert_evaluator::everything() const {
  alert_state m;
  for (const auto& [about, a] : alerts_) m.alerts.emplace(about, a.is);
  m.seen = seen_;
  m.recent = recent_;
  return m;
}

std::uint64_t alert_evaluator::count(std::string_view value, std::int64_t now) const {
  if (rule_.of_calc()) {
    const auto known = alerts_.find("=" + std::string(value));
    return known == alerts_.end() ? 0 : known->second.is.count;
  }
  const auto at = values_.find(std::string(value));
  if (at == values_.end() || at->second.window.empty()) return 0;
  const std::int64_t end =
      rule_.of_silence() ? evaluated_to_ : std::max(now, at->second.window.newest());
  return at->second.window.count(end, terms_);
}

}  // namespace oklog::standing
