#include "features/changes/detectors/folding.h"

#include "features/changes/detectors/clues.h"

namespace oklog::changes {
namespace {

constexpr std::uint64_t few_lines_max = 10;

bool finding_has_value(const finding& f, std::string_view name, std::string_view value) {
  if (name.empty() || names_status(name)) return false;
  return (f.name == name && f.value == value) ||
         std::any_of(f.shared.begin(), f.shared.end(),
                     [&](const shared_value& v) { return v.name == name && v.value == value; });
}

bool findings_share_value(const finding& lower, const finding& higher) {
  if (finding_has_value(higher, lower.name, lower.value)) return true;
  // A finding about one field value is never grouped with findings that lack that value.
  return lower.name.empty() &&
         std::any_of(lower.shared.begin(), lower.shared.end(), [&](const shared_value& v) {
           return finding_has_value(higher, v.name, v.value);
         });
}

bool about_as_many_lines(const finding& lower, const finding& higher) {
  return static_cast<double>(lower.lines) - lower.usual_lines <=
         3 * static_cast<double>(higher.lines);
}

bool echoes_in_service(const candidate& lower, const candidate& higher) {
  const finding& low = lower.facts;
  const finding& high = higher.facts;
  if (low.kind == finding_kind::slower) {
    if (high.kind == finding_kind::slower) return true;
    return (low.name.empty() || lower.is_relay) && about_as_many_lines(low, high);
  }
  if (low.kind == finding_kind::silent) return !low.pattern.empty() || !low.name.empty();
  const bool is_part = high.kind == finding_kind::more && high.pattern.empty();
  return lower.gravity < line_level::warn || lower.is_relay || lower.worth != merit::solid ||
         is_part;
}

bool passes_failure_on(const candidate& c) {
  return c.is_relay || tells_of_bad_answer(c.facts.pattern);
}

bool slowness_follows(const candidate& lower, const candidate& higher) {
  const finding& high = higher.facts;
  const bool shared = findings_share_value(lower.facts, high);
  if (high.slower) {
    if (lower.is_relay && !higher.is_relay) return higher.slowing >= 0.9 * lower.slowing;
    // A calling service slows down only in requests that make the call, and by a smaller factor.
    const std::string& part = lower.facts.name;
    const bool as_a_whole = part.empty() || names_version(part);
    if (as_a_whole && !high.name.empty() && !lower.is_relay) return false;
    return higher.slowing >= (shared ? 1.1 : 2) * lower.slowing || (shared && names_place(part));
  }
  if (higher.is_relay || higher.gravity < line_level::error) return false;
  // If far more requests are slow than fail, the slowness causes the failures and is not a symptom.
  return (shared || lower.is_relay) && about_as_many_lines(lower.facts, high) &&
         (!tells_of_failed_call(high.pattern) || mentions_service(lower.words, high.service));
}

bool follows_other_service(const candidate& lower, const candidate& higher) {
  const finding& low = lower.facts;
  const finding& high = higher.facts;
  if (low.slower) return slowness_follows(lower, higher);
  // If both services only report a third one's failures, timing cannot show which is the cause.
  const bool passes_on = passes_failure_on(higher);
  const bool is_dead =
      high.kind == finding_kind::silent && high.pattern.empty() && high.name.empty();
  const bool fails = higher.gravity >= line_level::error || is_dead;
  if (findings_share_value(low, high) &&
      (!(passes_on || tells_of_failed_call(high.pattern)) || !lower.is_trouble()))
    return true;
  if (low.kind == finding_kind::silent) {
    const bool starved =
        is_dead || (fails && static_cast<double>(high.lines) * 2 >= low.usual_lines);
    return starved && !passes_on && !(low.pattern.empty() && low.name.empty());
  }
  if (lower.is_relay) return fails && !higher.is_relay;
  if (!low.pattern.empty() && low.pattern == high.pattern) return true;
  if (low.kind != finding_kind::more) return false;
  if (!lower.is_trouble()) return !higher.is_trouble();
  return fails && !passes_on && tells_of_bad_answer(low.pattern);
}

}  // namespace

bool comes_during(const candidate& c, const candidate& other) {
  return begin_together(c, other) || other.change.spans.has(c.change.spans.begin);
}

bool go_quiet_together(const candidate& a, const candidate& b) {
  const auto is_quiet = [](const candidate& c) {
    return c.facts.kind == finding_kind::silent && c.facts.name.empty() && c.worth != merit::faint;
  };
  return is_quiet(a) && is_quiet(b) && begin_together(a, b);
}

bool may_starve(const candidate& error, const candidate& silent) {
  if (error.gravity < line_level::error || !begin_together(error, silent)) return false;
  if (error.worth == merit::faint && error.newness == novelty::known) return false;
  // An error that quotes a failed response is itself an effect of the outage.
  return !error.is_relay && !quotes_response(error.facts.pattern);
}

bool blames(const candidate& caller, const candidate& called) {
  if (caller.service == called.service || !comes_during(caller, called)) return false;
  if (!called.is_trouble() || called.worth != merit::solid) return false;
  if (called.gravity == line_level::warn && !begin_together(caller, called)) return false;
  // "Bank gateway timeout" must not blame a service named `gateway` that only passes errors on.
  const bool shows_effects = called.facts.slower
                                 ? called.is_relay && called.facts.lines < 2 * caller.facts.lines
                                 : passes_failure_on(called);
  if (shows_effects && !passes_failure_on(caller)) return false;
  return mentions_service(caller.words, called.facts.service) &&
         (caller.is_relay || tells_of_failed_call(caller.words));
}

bool echoes(const candidate& lower, const candidate& higher) {
  const finding& low = lower.facts;
  const finding& high = higher.facts;
  const bool same_service = lower.service == higher.service;
  if (lower.newness != novelty::known &&
      (lower.worth != merit::solid || low.lines < few_lines_max)) {
    // A few lines cannot show a connection, so a new error stays visible under its own service.
    return same_service && higher.gravity >= std::min(lower.gravity, line_level::error) &&
           begin_together(lower, higher);
  }
  const bool both_relay = lower.is_relay && higher.is_relay && lower.gravity == higher.gravity &&
                          low.slower.has_value() == high.slower.has_value();
  if (same_service && both_relay && comes_during(lower, higher)) return true;
  if (high.kind == finding_kind::place && comes_during(lower, higher)) {
    if (finding_has_value(low, high.name, high.value)) return true;
    const bool resides = std::count(high.services.begin(), high.services.end(), low.service) > 0;
    if (resides && begin_together(lower, higher)) return true;
  }
  if (!begin_together(lower, higher)) return false;
  if (!same_service) return follows_other_service(lower, higher);
  return findings_share_value(low, high) || echoes_in_service(lower, higher);
}

}  // namespace oklog::changes
