#include "features/changes/detectors/details.h"

#include "features/changes/detectors/clues.h"
#include "oklog/query/fields.h"

namespace oklog::changes {
namespace {

constexpr double shared_share_min = 0.7;
constexpr double shared_evidence_min = 5;
constexpr std::size_t shared_values_max = 3;
constexpr std::size_t shared_value_bytes_max = 120;

// Counts how many of the service's lines have a value and its field during the candidate's period.
struct value_spread {
  double with_value = 0;
  double with_field = 0;  // Zero if the field has too many values to count.
};

value_spread spread_of(const line_value& value, const candidate& c) {
  value_spread spread;
  for (const field_counts& v : c.service->counts->values) {
    if (v.name != value.name) continue;
    const double lines = prefix_sums(v.lines).in(c.change.spans);
    spread.with_field += lines;
    if (v.value == value.value) spread.with_value += lines;
  }
  return spread;
}

std::vector<shared_value> shared_values_of(const candidate& c, const probe_counts& seen) {
  const auto lines = static_cast<double>(seen.lines);
  const double others = c.service->lines.in(c.change.spans) - lines;
  std::vector<std::pair<double, shared_value>> found;
  for (const line_value& v : seen.values) {
    const double own = std::min(lines, static_cast<double>(v.lines));
    if (own < std::max(3.0, shared_share_min * lines) || v.name == c.facts.name) continue;
    if (v.value.size() > shared_value_bytes_max || names_sort_of_line(v.name)) continue;
    const auto is_same_path = [&v](const line_value& other) {
      return other.name == "path" && other.value == v.value && other.lines == v.lines;
    };
    if (v.name == url_path_field && std::ranges::any_of(seen.values, is_same_path)) continue;
    const value_spread spread = spread_of(v, c);
    if (v.is_label && spread.with_field == 0) continue;
    const double theirs = std::max(0.0, spread.with_value - own);
    const shared_value shared{v.name, v.value, own / lines, ratio_of(theirs, others)};
    const double evidence = share_evidence(own, lines, theirs, others);
    if (evidence < shared_evidence_min || shared.other_share > 0.75 * shared.share) continue;
    // A field that only these lines have is just part of their message, so its value ranks lower.
    const bool sets_apart = spread.with_field > spread.with_value && !names_status(v.name);
    found.emplace_back(sets_apart ? evidence : evidence / 10, shared);
  }
  std::stable_sort(found.begin(), found.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::vector<shared_value> best;
  for (auto& [evidence, shared] : found) {
    if (best.size() < shared_values_max) best.push_back(std::move(shared));
  }
  return best;
}

// Returns true if the lines look like one client's rejected requests, too few to cause real load.
bool looks_like_scanner(const candidate& c, const probe_counts& seen) {
  if (c.gravity >= line_level::error || c.facts.kind == finding_kind::slower) return false;
  if (!c.change.over && c.change.lines * 3 > c.service->lines.in(c.change.spans)) return false;
  return std::any_of(seen.values.begin(), seen.values.end(), [&](const line_value& v) {
    return !v.is_label && v.lines * 10 >= seen.lines * 7 && names_client(v.name) &&
           spread_of(v, c).with_value < 0.9 * c.service->lines.in(c.change.spans);
  });
}

// A long stack trace loses its root cause when it is truncated, but its pattern still has it.
std::string pattern_if_truncated(const candidate& c, const probed_line& line) {
  if (c.service == nullptr || line.text.size() + 4 <= probed_text_bytes_max) return "";
  const auto& shapes = c.service->counts->shapes;
  const auto shape = std::ranges::find(shapes, line.shape, &pattern_interval_counts::id);
  return shape == shapes.end() ? "" : shown_shape(shape->text);
}

// A unit may have exited with an error before it crashed, but the crash is the better example.
const probed_line& example_line(const finding& f, const std::vector<probed_line>& lines) {
  if (f.kind != finding_kind::failed) return lines.front();
  const auto crash = std::ranges::find_if(lines, [](const probed_line& line) {
    const std::optional<unit_event> event = unit_event_in(line.text);
    return event && event->kind == unit_event_kind::kill;
  });
  return crash == lines.end() ? lines.front() : *crash;
}

}  // namespace

probe probe_for_details(const candidate& c) {
  probe p = probe_of(c.facts.choice);
  if (c.facts.kind == finding_kind::failed) p.lines_kept = probe_lines_max;
  // The level filter does not change the result, but it avoids reading other lines.
  if (c.facts.level >= line_level::warn && !c.facts.pattern.empty()) {
    p.where.push_back("level>=" + std::string(name(c.facts.level)));
  }
  return p;
}

void add_details(candidate& c, const probe_counts& seen) {
  if (seen.first_lines.empty()) return;
  finding& f = c.facts;
  f.example = example_line(f, seen.first_lines).text;
  if (f.trace.empty()) f.trace = pattern_if_truncated(c, seen.first_lines.front());
  // A line that begins with an exception is an error, even if it does not state a level.
  if (c.newness != novelty::known && c.gravity >= line_level::error) f.level = c.gravity;
  const wall_time last = from_unix_ms(static_cast<std::int64_t>(seen.last_ms));
  if (f.kind == finding_kind::silent) {
    f.since = std::min(f.since, last);
    return;
  }
  f.lines = seen.lines;
  f.since = from_unix_ms(static_cast<std::int64_t>(seen.first_ms));
  if (f.until) f.until = last;
  if (c.service == nullptr) return;
  f.shared = shared_values_of(c, seen);
  if (looks_like_scanner(c, seen)) c.demote(c.change.over ? merit::faint : merit::passing);
  // Include the example line, because host names are masked in the pattern.
  if (!f.pattern.empty()) c.words = f.pattern + " " + f.example.substr(0, f.example.find('\n'));
  for (const line_value& v : seen.values) {
    if (!v.is_label && v.lines * 2 > seen.lines) c.words += " " + v.name + "=" + v.value;
  }
}

}  // namespace oklog::changes
