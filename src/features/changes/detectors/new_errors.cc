#include "features/changes/detectors/new_errors.h"

#include <set>

#include "features/changes/detectors/traces.h"

namespace oklog::changes {
namespace {

// A shorter baseline cannot show that one service rarely has new errors.
constexpr std::chrono::hours telling_history{1};
constexpr int promoted_episodes_max = 2;
constexpr int promoted_episode_spans = 4;

bool is_error_message(const message_lines& message) {
  if (message.level() == line_level::none) return begins_with_exception_name(message.text);
  return message.level() >= line_level::error && !is_stack_frame(message.text);
}

// Many programs log no levels, so only the words of their lines can suggest an error.
bool suggests_error(const message_lines& message) {
  return message.level() == line_level::none && !is_stack_frame(message.text) &&
         gravity_of(message.patterns.front().shape) == line_level::warn;
}

// Returns the first bucket of each episode. An episode lasts for at most `spans_max` buckets.
std::vector<int> episode_starts(const std::set<int>& spans, int spans_max) {
  std::vector<int> starts;
  for (const int span : spans) {
    if (starts.empty() || span >= starts.back() + spans_max) starts.push_back(span);
  }
  return starts;
}

// Returns the baseline buckets in which the service began to log errors that hardly ever recurred.
// These predict how often it has new errors. First appearances would not, because every routine
// error also appears for the first time at some point in the baseline.
std::set<int> past_novelties(const service_scene& s) {
  std::set<int> first_spans;
  for (const message_lines& message : s.messages) {
    if (!is_error_message(message)) continue;
    const index_interval life = message.lines.trimmed({0, s.times.range.end});
    const bool is_routine =
        life.size() > s.times.range.size() && message.lines.filled_spans(life) > 2;
    if (life.begin < s.times.range.begin && !is_routine) first_spans.insert(life.begin);
  }
  return first_spans;
}

candidate new_error_candidate(const scene& all, const service_scene& s,
                              const pattern_lines& error) {
  shift change{error.lines.trimmed(s.times.range), s.times.usual, error.lines.in(s.times.range)};
  change.over = rise_has_ended(change, error.lines, s.busy_time, s.times);
  if (!change.over) change.spans.end = s.times.range.end;
  candidate c = make_candidate(finding_kind::new_lines, all, &s, change, error.lines);
  c.choose_pattern(error);
  c.is_relay = is_plain_request(error.shape);
  c.worth = merit::faint;
  return c;
}

// Returns true if a finding about all of the service's errors already includes this error.
bool is_in_general_rise(const candidate& c, const std::vector<candidate>& found) {
  return std::ranges::any_of(found, [&](const candidate& rise) {
    return rise.service == c.service && rise.worth == merit::solid && rise.is_about_all_errors() &&
           rise.change.spans.has(c.change.spans.begin);
  });
}

// If a rise in all errors consists of a few new errors or their stack traces, those errors describe
// it better. Returns true if they have taken over its significance.
bool hand_over_to_new_errors(const candidate& rise, std::vector<candidate>& found) {
  std::vector<candidate*> errors;
  double lines = 0;
  for (candidate& c : found) {
    if (c.service != rise.service || c.newness == novelty::known || !begin_together(c, rise))
      continue;
    errors.push_back(&c);
    lines += c.change.lines;
  }
  const bool is_traces = rise.service->frames.in(rise.change.spans) * 8 >= rise.change.lines;
  const bool is_burst = rise.service->errors.filled_spans(rise.change.spans) <= 3;
  if (errors.empty() || !(is_traces || (is_burst && lines * 2 >= rise.change.lines))) return false;
  for (candidate* c : errors) {
    c->worth = std::max(c->worth, rise.worth);
    c->change.evidence = std::max(c->change.evidence, rise.change.evidence);
  }
  return true;
}

void promote_errors_of(const service_scene& s, std::vector<candidate>& found) {
  std::vector<candidate*> errors;
  std::set<int> first_spans;
  for (candidate& c : found) {
    if (c.service != &s || c.newness == novelty::known || c.gravity < line_level::error) continue;
    // Pods often log errors while they stop and start, and a new version may reword an old error.
    const int first = c.change.spans.begin;
    if (c.is_relay || c.is_reworded || s.rolled_out_in({first - 3, first + 3})) continue;
    if (c.worth != merit::solid && is_in_general_rise(c, found)) continue;
    errors.push_back(&c);
    first_spans.insert(first);
  }
  const std::vector<int> starts = episode_starts(first_spans, promoted_episode_spans);
  for (candidate* c : errors) {
    if (std::ssize(starts) > promoted_episodes_max &&
        c->change.spans.begin >= starts[promoted_episodes_max])
      continue;
    c->newness = novelty::rare;
    c->worth = std::max(c->worth, merit::passing);
  }
}

}  // namespace

void add_new_errors(const scene& all, std::vector<candidate>& found) {
  for (const service_scene& s : all.services) {
    std::vector<std::vector<std::size_t>> candidates_of_shape(s.shapes.size());
    for (std::size_t i = 0; i < found.size(); ++i) {
      if (found[i].service != &s || found[i].facts.kind != finding_kind::new_lines) continue;
      for (const std::size_t shape : found[i].shapes) candidates_of_shape[shape].push_back(i);
    }
    for (const message_lines& message : s.messages) {
      if (message.lines.in({0, s.times.range.begin}) > 0) continue;
      const bool is_error = is_error_message(message);
      if (!is_error && !suggests_error(message)) continue;
      if (s.counts->lacks_shapes && message.level() <= s.counts->lacking_level) continue;
      const pattern_lines error = message.together();
      if (error.lines.in(s.times.range) == 0) continue;
      std::set<std::size_t> own;
      for (const std::size_t shape : error.members) {
        own.insert(candidates_of_shape[shape].begin(), candidates_of_shape[shape].end());
      }
      if (own.empty()) {
        own.insert(found.size());
        found.push_back(new_error_candidate(all, s, error));
        found.back().is_reworded = is_reworded(s, message.level(), found.back().change);
      }
      for (const std::size_t i : own) {
        found[i].newness = novelty::listed;
        if (is_error) found[i].gravity = std::max(found[i].gravity, line_level::error);
      }
    }
  }
}

void promote_rare_errors(const scene& all, std::vector<candidate>& found) {
  for (std::size_t i = found.size(); i-- > 0;) {
    if (found[i].is_about_all_errors() && found[i].newness == novelty::known &&
        hand_over_to_new_errors(found[i], found))
      found.erase(found.begin() + static_cast<std::ptrdiff_t>(i));
  }
  std::set<int> anywhere;
  for (const service_scene& s : all.services) anywhere.merge(past_novelties(s));
  const std::size_t episodes = episode_starts(anywhere, all.times.range.size()).size();
  for (const service_scene& s : all.services) {
    // A single earlier incident must not hide the next one.
    const bool is_rare = s.times.usual.size() * all.step() >= telling_history
                             ? episodes <= 1 || past_novelties(s).empty()
                             : episodes == 0;
    if (is_rare && !s.is_new) promote_errors_of(s, found);
  }
}

}  // namespace oklog::changes
