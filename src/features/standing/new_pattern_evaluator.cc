#include "features/standing/new_pattern_evaluator.h"

#include <algorithm>
#include <set>
#include <utility>

#include "oklog/base/hash.h"
#include "oklog/base/invariant.h"
#include "oklog/base/utf8.h"
#include "oklog/query/terminal.h"

namespace oklog::standing {
namespace {

// Between calls to sweep(), the stored patterns may exceed their limits by this many.
constexpr std::size_t shapes_between_sweeps = 1000;
constexpr std::int64_t undelivered_kept_ms = 86'400'000;
constexpr std::int64_t clock_difference_max_ms = 3'600'000;
// A message's link covers its lines, plus this much time before and after them.
constexpr std::int64_t linked_margin_ms = 60'000;
constexpr std::size_t reported_shape_bytes_max = 400;
// Patterns that an older version of oklog learned are saved under a key with this suffix.
constexpr const char* inherited_suffix = "-inherited";
// The entry with this suffix has no patterns. Its `learns_to` holds `corrections_known_at_`.
constexpr const char* corrections_suffix = "-fields5";
// The entry with this suffix has no patterns. Its `read_to` holds `complete_to_`.
constexpr const char* complete_suffix = "-complete";

std::int64_t as_ms(duration d) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(d).count();
}

std::string basis_of(const alert_rule& rule, std::uint32_t rules) {
  return to_hex(xxh3_128(std::to_string(rules) + ' ' + short_duration(rule.new_within) + ' ' +
                         rule.question));
}

struct found_pattern {
  std::string text;
  ulid line;
};

// Formats the patterns for display, showing each family of similar patterns as a single pattern.
std::vector<found_pattern> patterns_of(const std::vector<const seen_pattern*>& found) {
  std::vector<std::string_view> shapes;
  shapes.reserve(found.size());
  for (const seen_pattern* shape : found) shapes.emplace_back(shape->text);
  std::vector<std::optional<std::string>> shown(shapes.begin(), shapes.end());
  for (const merged_pattern& family : merge_shapes(shapes)) {
    for (const std::size_t member : family.members) shown[member].reset();
    shown[std::ranges::min(family.members)] = family.text;
  }
  std::vector<found_pattern> patterns;
  for (std::size_t i = 0; i < shown.size(); ++i) {
    const std::optional<std::string>& text = shown[i];
    if (text) patterns.push_back({shown_shape_with_level(*text), found[i]->line});
  }
  return patterns;
}

std::string listed_text(const seen_pattern& pattern) {
  return excerpt(shown_shape_with_level(pattern.text), reported_shape_bytes_max);
}

// Returns the keys of the messages that were based on a partial result and name each of their
// patterns. A list that is truncated or has a family of patterns may stand for further patterns.
std::set<alert_key> exact_partial_messages(
    const std::map<alert_key, alert_record, std::less<>>& messages,
    const seen_pattern_set& memory) {
  std::set<alert_key> keys;
  std::set<std::string> known_texts;
  for (const auto& [key, message] : messages) {
    if (message.missing.empty() || message.count != message.lines.size()) continue;
    if (known_texts.empty()) {
      for (const auto& [id, pattern] : memory.seen) {
        if (pattern.found != 0) known_texts.insert(listed_text(pattern));
      }
    }
    const auto is_known = [&](const std::string& text) { return known_texts.contains(text); };
    if (std::ranges::all_of(message.lines, is_known)) keys.insert(key);
  }
  return keys;
}

// Returns a copy of `memory` with its timestamps but without its patterns.
seen_pattern_set times_of(const seen_pattern_set& memory) {
  return {memory.learns_to, memory.first_line, memory.read_to, memory.reported, {}};
}

}  // namespace

new_pattern_evaluator::new_pattern_evaluator(alert_rule rule, std::int64_t now)
    : rule_(std::move(rule)),
      window_(as_ms(rule_.new_within)),
      step_(std::min(window_ / 24, as_ms(std::chrono::hours(1)))),
      basis_(basis_of(rule_, shape_rules)),
      now_(now) {
  INVARIANT(rule_.of_shapes(), "only a rule with -new looks for new patterns");
  targets_.reserve(rule_.notify.size());
  for (const std::string& address : rule_.notify) targets_.push_back(target_key(address));
}

void new_pattern_evaluator::load_state(const alert_state& before) {
  for (const auto& [about, message] : before.shape_messages) messages_[about].merge(message);
  if (const auto old = before.shapes.find(basis_of(rule_, old_shape_rules));
      old != before.shapes.end()) {
    inherit(old->second);
  }
  if (const auto saved = before.shapes.find(basis_ + inherited_suffix);
      saved != before.shapes.end()) {
    inherited_.merge(saved->second);
  }
  if (const auto saved = before.shapes.find(basis_ + corrections_suffix);
      saved != before.shapes.end()) {
    corrections_known_at_ = saved->second.learns_to;
  }
  if (const auto saved = before.shapes.find(basis_ + complete_suffix);
      saved != before.shapes.end()) {
    complete_to_ = std::max(complete_to_, saved->second.read_to);
  }
  const auto ours = before.shapes.find(basis_);
  if (ours == before.shapes.end()) return;
  const seen_pattern_set own_times = times_of(memory_);
  memory_.merge(ours->second);
  // A node whose clock is far ahead must not make a running rule forget its patterns.
  if (own_times.read_to != 0 && ours->second.read_to > now_ + clock_difference_max_ms) {
    memory_.read_to = own_times.read_to;
    memory_.learns_to = own_times.learns_to;
    memory_.reported = own_times.reported;
  }
  has_unreported_ = true;  // pass_time() checks whether any patterns are really unreported.
  has_merged_ = true;
  needs_sweep_ = true;
}

void new_pattern_evaluator::inherit(const seen_pattern_set& old) {
  seen_pattern_set without_texts = times_of(old);
  for (const auto& [id, shape] : old.seen) without_texts.seen[id].last = shape.last;
  inherited_.merge(without_texts);
}

// Returns true if an older version had already seen this pattern. After an upgrade, patterns are
// learned again from stored lines, but some of those lines may have expired or be unavailable.
bool new_pattern_evaluator::only_looks_new(std::string_view old_shape, std::int64_t at) {
  if (!needs_old_shapes()) return false;
  const bool some_expired = memory_.first_line > std::max(inherited_.first_line, at - window_);
  for (const std::string& id : ids_of_old_shape(with_replacements(old_shape))) {
    const auto known = inherited_.seen.find(id);
    if (known == inherited_.seen.end() || known->second.last + window_ < at) continue;
    if (at < memory_.learns_to) {
      known->second.found = memory_.learns_to;
      changed_inherited_.insert(id);
    }
    return some_expired || known->second.found == 0;
  }
  return false;
}

void new_pattern_evaluator::note_corrected_fields(std::int64_t now) {
  if (corrections_known_at_ != 0) return;
  // A rule that has never run learns all of its patterns under the current rules.
  corrections_known_at_ = memory_.read_to == 0 ? 1 : now + window_;
  times_changed_ = true;
}

void new_pattern_evaluator::note_first_line(std::int64_t at) {
  if (memory_.first_line != 0 && memory_.first_line <= at) return;
  memory_.first_line = at;
  times_changed_ = true;
}

std::optional<std::int64_t> new_pattern_evaluator::begins() const {
  if (memory_.first_line == 0) return std::nullopt;
  return std::max(memory_.learns_to, memory_.first_line + as_ms(shapes_learning_time));
}

std::int64_t new_pattern_evaluator::start_reading(std::int64_t now) {
  // These times lie in the future if the clock has been set back.
  if (memory_.read_to > now) memory_.read_to = now - linked_margin_ms;
  memory_.learns_to = std::min(memory_.learns_to, now);
  // If the saved patterns are all older than the look-back period, learn the patterns again.
  if (memory_.read_to < now - window_) {
    memory_.learns_to = now;
    note_read(now - window_);
    times_changed_ = true;
  }
  // The state of an older version has no separate time for gaps.
  if (complete_to_ == 0) complete_to_ = memory_.read_to;
  complete_to_ = std::min(std::max(complete_to_, now - window_), memory_.read_to);
  return complete_to_;
}

void new_pattern_evaluator::note_complete(std::int64_t at) {
  if (at / step_ > complete_to_ / step_) times_changed_ = true;
  complete_to_ = std::max(complete_to_, at);
}

void new_pattern_evaluator::note_read(std::int64_t at) {
  if (at <= memory_.read_to) return;
  if (at / step_ > memory_.read_to / step_) times_changed_ = needs_sweep_ = true;
  memory_.read_to = at;
}

// If the pattern was seen in the look-back period before `at`, updates its time and returns true.
bool new_pattern_evaluator::refresh(const std::string& id, std::int64_t at) {
  const auto known = memory_.seen.find(id);
  if (known == memory_.seen.end() || known->second.last + window_ < at) return false;
  if (known->second.last < at) remember(id).last = rounded_up(at);
  return true;
}

// Calls refresh() for the pattern's family, which is a group of similar patterns. Later members of
// a family are not stored individually, so that a flood of them cannot evict rare patterns.
bool new_pattern_evaluator::refresh_family(std::string_view shape, std::int64_t at) {
  const std::optional<pattern_id> family = families_.family_for(shape);
  if (!family) return false;
  if (const std::string id = format(*family); !refresh(id, at)) remember(id).last = rounded_up(at);
  return true;
}

seen_pattern& new_pattern_evaluator::remember(const std::string& id) {
  changed_shapes_.insert(id);
  return memory_.seen[id];
}

bool new_pattern_evaluator::may_report(std::string_view shape, std::int64_t at, bool is_live) {
  const std::optional<std::int64_t> from = begins();
  if (shape.empty() || !from || (!is_live && at < *from)) return false;
  if (at < memory_.first_line + as_ms(shapes_learning_time)) return false;
  if (needs_sweep_) sweep();
  const std::string valid = with_replacements(shape);
  const auto known = memory_.seen.find(format(id_of_shape(valid)));
  if (known != memory_.seen.end() && known->second.last + window_ >= at) return false;
  return !families_.family_for(valid);
}

void new_pattern_evaluator::add(std::string_view shape, std::int64_t at, std::int64_t now,
                                const ulid& line, std::string_view old_shape, bool may_be_old,
                                bool is_live) {
  if (shape.empty() || (erased_ && erased_->meets(line, line))) return;
  if (!valid_utf8(shape)) {  // The pattern is saved as JSON, which requires valid UTF-8.
    return add(with_replacements(shape), at, now, line, old_shape, may_be_old, is_live);
  }
  if (needs_sweep_) sweep();
  at = std::min(at, now);
  const std::string id = format(id_of_shape(shape));
  if (refresh(id, at) || refresh_family(shape, at)) return;
  families_.add(shape);
  seen_pattern& entry = remember(id);
  entry.text = shape;
  entry.line = line;
  entry.last = rounded_up(at);
  const bool inherited = only_looks_new(old_shape, at);
  std::optional<std::int64_t> from = begins();
  if (from && is_live) from = std::max(gap_end_, memory_.first_line + as_ms(shapes_learning_time));
  if (from && at >= *from && !inherited && !may_be_old) {
    entry.new_at = at;
    entry.found = std::max(now, memory_.reported + 1);
    has_unreported_ = true;
  }
  if (++added_since_sweep_ >= shapes_between_sweeps) needs_sweep_ = true;
}

// Removes patterns that are too old or exceed the memory's limits.
void new_pattern_evaluator::sweep() {
  std::erase_if(memory_.seen, [this](const auto& one) {
    const seen_pattern& shape = one.second;
    const bool to_report = shape.found > memory_.reported && !shape.text.empty();
    return shape.last + window_ < memory_.read_to && !to_report;
  });
  if (memory_.trim()) overflowed_at_ = now_;
  std::erase_if(changed_shapes_, [this](const auto& id) { return !memory_.seen.contains(id); });
  std::erase_if(inherited_.seen,
                [this](const auto& one) { return one.second.last + window_ < memory_.read_to; });
  families_ = {};
  for (const auto& [key, shape] : memory_.seen) {
    families_.add(shape.text);
    if (const auto id = parse_pattern_id(key); id && id->is_family()) families_.add_family(*id);
  }
  added_since_sweep_ = 0;
  needs_sweep_ = false;
}

// A message from the other side of a split advances `reported` past patterns that it did not list.
// The message that listed an old pattern may have been forgotten. That cannot be so if the pattern
// had to wait because of an earlier message which is still known, as after a long outage.
void new_pattern_evaluator::requeue_omitted(std::int64_t now) {
  const std::set<alert_key> exact_messages = exact_partial_messages(messages_, memory_);
  for (auto& [id, shape] : memory_.seen) {
    const bool is_recent = shape.found + as_ms(shape_message_fires_for) > now;
    if (shape.found > memory_.reported || shape.text.empty()) continue;
    const auto delayed_it = [found = shape.found](const auto& one) {
      const alert_record& message = one.second;
      const auto is_told = [](const auto& target) { return target.second > 0; };
      // An undelivered message is kept for longer than the messages after it.
      return message.since < found && found < message.since + as_ms(shape_message_interval) &&
             std::ranges::all_of(message.told, is_told);
    };
    if (!is_recent && std::ranges::none_of(messages_, delayed_it)) continue;
    const seen_pattern& pattern = shape;
    const auto spans_it = [at = shape.new_at](const time_range_ms& linked) {
      return linked.begin + linked_margin_ms <= at && at <= linked.end - linked_margin_ms;
    };
    const auto covers_it = [&](const auto& message) {
      if (std::ranges::none_of(message.second.held.all(), spans_it)) return false;
      return !exact_messages.contains(message.first) ||
             std::ranges::count(message.second.lines, listed_text(pattern)) > 0;
    };
    if (std::ranges::any_of(messages_, covers_it)) continue;
    shape.found = std::max(now, memory_.reported + 1);
    changed_shapes_.insert(id);
  }
}

void new_pattern_evaluator::pass_time(std::int64_t now) {
  now_ = now;
  if (std::exchange(has_merged_, false)) requeue_omitted(now);
  if (needs_sweep_) sweep();
  // A message from before the clock was set back must not delay new messages.
  const auto is_recent = [now](const auto& message) {
    return std::abs(now - message.second.since) < as_ms(shape_message_interval);
  };
  if (has_unreported_ && hours_.stretch_at(now).open && std::ranges::none_of(messages_, is_recent))
    report(now);
  forget_messages(now);
}

// Returns the unreported patterns in the order in which they first appeared.
std::vector<const seen_pattern*> new_pattern_evaluator::unreported() const {
  std::vector<const seen_pattern*> all;
  for (const auto& [id, shape] : memory_.seen) {
    if (shape.found > memory_.reported && !shape.text.empty()) all.push_back(&shape);
  }
  std::ranges::stable_sort(all, {}, &seen_pattern::new_at);
  return all;
}

void new_pattern_evaluator::report(std::int64_t now) {
  has_unreported_ = false;
  const std::vector<const seen_pattern*> found = unreported();
  if (found.empty()) return;
  const std::vector<found_pattern> patterns = patterns_of(found);
  const alert_key about = "=" + std::to_string(now);
  alert_record& message = messages_[about];
  message.turn = message.fired = 1;
  message.since = now;
  message.count = patterns.size();
  message.missing = gaps_;
  for (std::size_t i = 0; i < std::min(patterns.size(), shapes_in_message_max); ++i) {
    message.lines.push_back(excerpt(patterns[i].text, reported_shape_bytes_max));
    message.line_ids.push_back(patterns[i].line);
  }
  message.held.add(
      {found.front()->new_at - linked_margin_ms, found.back()->new_at + linked_margin_ms});
  for (const std::string& target : targets_) message.told.emplace(target, 0);
  for (const seen_pattern* shape : found)
    memory_.reported = std::max(memory_.reported, shape->found);
  changed_messages_.insert(about);
  times_changed_ = true;
}

void new_pattern_evaluator::hide(const erased_ptr& list) {
  if (list == erased_ || list->empty()) return;
  erased_ = list;
  if (memory_.drop_erased(*list)) needs_sweep_ = true;
  for (auto& [about, message] : messages_) message.drop_erased(*list);
}

// A receiver that was added to the rule later does not get earlier messages. A message is not sent
// at all if all of its patterns were erased.
bool new_pattern_evaluator::is_due(const alert_record& message, std::size_t target) const {
  const auto told = message.told.find(targets_[target]);
  return told != message.told.end() && told->second == 0 && !message.lines.empty();
}

void new_pattern_evaluator::forget_messages(std::int64_t now) {
  const bool muted = rule_.is_muted("", now);
  for (auto at = messages_.begin(); at != messages_.end();) {
    bool due = false;
    for (std::size_t i = 0; i < targets_.size() && !muted; ++i) due = due || is_due(at->second, i);
    const std::int64_t kept_for = due ? undelivered_kept_ms : as_ms(shape_message_fires_for);
    const bool stays = now < at->second.since + kept_for && messages_.size() <= shape_messages_max;
    if (!stays && due) message_lost_at_ = now;
    if (!stays && muted) {
      for (const std::string& target : targets_) skipped_[at->first].told[target] = at->second.turn;
    }
    at = stays ? std::next(at) : messages_.erase(at);
  }
}

std::vector<pending_notice> new_pattern_evaluator::pending_notices() const {
  std::vector<pending_notice> all;
  if (rule_.is_muted("", now_)) return all;
  for (const auto& [about, message] : messages_) {
    for (std::size_t i = 0; i < targets_.size(); ++i) {
      if (is_due(message, i)) all.push_back({about, i, message.turn, true});
    }
  }
  return all;
}

void new_pattern_evaluator::mark_notified(const pending_notice& news) {
  const auto message = messages_.find(news.about);
  if (message == messages_.end()) return;
  message->second.told[targets_.at(news.target)] = news.turn;
  changed_messages_.insert(news.about);
}

const alert_record* new_pattern_evaluator::find_record(const alert_key& about) const {
  const auto found = messages_.find(about);
  return found == messages_.end() ? nullptr : &found->second;
}

std::vector<alert_key> new_pattern_evaluator::firing() const {
  std::vector<alert_key> all;
  if (!hours_.stretch_at(now_).open) return all;
  for (const auto& [about, message] : messages_) {
    const bool recent = now_ < message.since + as_ms(shape_message_fires_for);
    if (recent && !message.lines.empty()) all.push_back(about);
  }
  return all;
}

// Saves the times and patterns together, so that no pattern from before `read_to` is left unsaved.
alert_state new_pattern_evaluator::take_changes() {
  alert_state changes;
  changes.shape_messages = std::exchange(skipped_, {});
  for (const alert_key& about : std::exchange(changed_messages_, {})) {
    const auto message = messages_.find(about);
    if (message != messages_.end()) changes.shape_messages.emplace(*message);
  }
  for (const std::string& id : std::exchange(changed_inherited_, {})) {
    const auto known = inherited_.seen.find(id);
    if (known != inherited_.seen.end())
      changes.shapes[basis_ + inherited_suffix].seen.emplace(*known);
  }
  if (!std::exchange(times_changed_, false) && changed_shapes_.empty()) return changes;
  if (corrections_known_at_ != 0)
    changes.shapes[basis_ + corrections_suffix].learns_to = corrections_known_at_;
  if (complete_to_ != 0) changes.shapes[basis_ + complete_suffix].read_to = complete_to_;
  seen_pattern_set& piece = changes.shapes[basis_] = times_of(memory_);
  for (const std::string& id : std::exchange(changed_shapes_, {})) {
    piece.seen.emplace(id, memory_.seen.at(id));
  }
  return changes;
}

alert_state new_pattern_evaluator::everything() const {
  alert_state all;
  all.shape_messages = messages_;
  all.shapes.emplace(basis_, memory_).first->second.trim();
  if (needs_old_shapes()) all.shapes.emplace(basis_ + inherited_suffix, inherited_);
  if (corrections_known_at_ != 0)
    all.shapes[basis_ + corrections_suffix].learns_to = corrections_known_at_;
  if (complete_to_ != 0) all.shapes[basis_ + complete_suffix].read_to = complete_to_;
  return all;
}

}  // namespace oklog::standing
