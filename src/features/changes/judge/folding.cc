#include "features/changes/judge/folding.h"

#include "features/changes/judge/clues.h"

namespace oklog::changes {
namespace {

bool finding_has_value(const finding& f, std::string_view name, std::string_view value) {
  if (name.empty() || names_status(name)) return false;
  return (f.name == name && f.value == value) ||
         std::any_of(f.shared.begin(), f.shared.end(),
                     [&](const shared_value& v) { return v.name == name && v.value == value; });
}

bool findings_share_value(const finding& lower, const finding& higher) {
  if (finding_has_value(higher, lower.name, lower.value)) return true;
  // A finding about one value stays apart from those that do not have this value.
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

bool relays(const candidate& lower, const candidate& higher) {
  const finding& high = higher.facts;
  if (!lower.is_relay || higher.worth != merit::solid) return false;
  if (higher.is_relay) return false;  // time cannot tell which of them is the inner service
  if (lower.facts.kind != finding_kind::slower) {
    return higher.gravity >= line_level::error || high.kind == finding_kind::silent;
  }
  // Others time out because this one is slow, rather than the other way round.
  return high.kind == finding_kind::slower ||
         (higher.gravity >= line_level::error && !tells_of_failed_call(high.pattern) &&
          about_as_many_lines(lower.facts, high));
}

}  // namespace

bool comes_during(const candidate& c, const candidate& other) {
  return begin_together(c, other) || other.change.spans.has(c.change.spans.begin);
}

bool blames(const candidate& caller, const candidate& called) {
  if (caller.service == called.service || !comes_during(caller, called)) return false;
  if (!called.is_trouble() || called.worth != merit::solid) return false;
  if (called.gravity == line_level::warn && !begin_together(caller, called)) return false;
  return mentions_service(caller.words, called.facts.service) &&
         (caller.is_relay || tells_of_failed_call(caller.words));
}

bool echoes(const candidate& lower, const candidate& higher) {
  const finding& low = lower.facts;
  const finding& high = higher.facts;
  const bool same_service = lower.service == higher.service;
  const bool both_relay = lower.is_relay && higher.is_relay && lower.gravity == higher.gravity &&
                          low.slower.has_value() == high.slower.has_value();
  if (same_service && both_relay && comes_during(lower, higher)) return true;
  if (high.kind == finding_kind::place && comes_during(lower, higher)) {
    if (finding_has_value(low, high.name, high.value)) return true;
    const bool resides = std::count(high.services.begin(), high.services.end(), low.service) > 0;
    if (resides && begin_together(lower, higher)) return true;
  }
  if (!begin_together(lower, higher)) return false;
  if (findings_share_value(low, high)) return true;
  if (same_service) return echoes_in_service(lower, higher);
  if (!lower.is_trouble() && !higher.is_trouble() && low.kind == finding_kind::more) return true;
  const bool same_words = !low.pattern.empty() && low.pattern == high.pattern && !lower.is_relay;
  return same_words || relays(lower, higher);
}

}  // namespace oklog::changes
