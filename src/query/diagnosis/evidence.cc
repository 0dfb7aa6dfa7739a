#include "query/diagnosis/evidence.h"

#include <algorithm>

namespace oklog::no_match {
namespace {

constexpr std::size_t lines_for_names = 1000;
constexpr std::size_t lines_for_values = 200;

bool matches_probed(const query& q, const probed_line& line) {
  const record_view record{{}, line.topic, line.text, false, &line.labels};
  return q.match->matches(line.text) && q.where.decide(record) == wanted::yes;
}

}  // namespace

std::string canonical_search(const std::string& search) {
  const auto parsed = parse_search(search);
  return parsed ? search_text(*parsed) : "";
}

field_name field_in(some_lines lines, const std::string& name) {
  return field_name(name,
                    lines.empty() ? extraction() : extraction().with_formats(lines[0].formats));
}

evidence::evidence(parameters scope, format_set formats)
    : scope_(std::move(scope)), formats_(std::move(formats)), choice_(formats_) {
  const auto named = std::ranges::find(scope_, format_parameter, &parameters::value_type::first);
  if (named != scope_.end()) choice_ = format_choice::forced(formats_.find(named->second));
}

void evidence::take(probe_result found) {
  for (probed_line& line : found.lines) line.formats = choice_;
  if (wanted_) made_.emplace_back(std::move(*wanted_), std::move(found));
  wanted_.reset();
}

void evidence::include_all_topics() {
  std::erase_if(scope_, [](const auto& p) { return p.first == "topic"; });
}

const probe_result& evidence::probe(parameters asked, std::size_t lines_max) {
  const parameters own = asked;
  std::ranges::copy_if(scope_, std::back_inserter(asked), [&own](const auto& shared) {
    return std::ranges::none_of(own, [&](const auto& p) { return p.first == shared.first; });
  });
  for (const auto& [made, found] : made_) {
    if (made.asked == asked && made.lines_max == lines_max) return found;
  }
  if (!wanted_ && made_.size() < line_probes_max) wanted_ = {std::move(asked), lines_max};
  return nothing_;
}

some_lines evidence::any_lines() {
  return probe({}, lines_for_names).lines;
}

const probe_result& evidence::lines_with(const std::string& field) {
  // The bare name `service` would miss the lines whose value comes from `service_name`.
  const auto has_field =
      field == service_field ? condition_text{field, "~", "^"} : condition_text{field, "", ""};
  return probe({{"search", term_of_condition(has_field)}}, lines_for_values);
}

some_lines evidence::sample(const std::string& search, parameters beside) {
  const std::string canonical = canonical_search(search);
  if (canonical.empty()) return {};
  beside.emplace_back("search", canonical);
  return probe(std::move(beside), lines_for_values).lines;
}

bool evidence::has_seen(const std::string& search, parameters beside) {
  if (wanted_ || search.empty()) return false;
  beside.emplace_back("search", search);
  verdict& known = verdicts_[beside];
  if (known.seen || known.probes == made_.size()) return known.seen;
  for (const auto& p : scope_) {
    if (p.first != "from" && p.first != "to") beside.push_back(p);
  }
  auto q = parse_query(beside, wall_time());
  if (q && !bind_formats(*q, formats_)) return false;
  for (; q && !known.seen && known.probes < made_.size(); ++known.probes) {
    known.seen = std::ranges::any_of(made_[known.probes].second.lines,
                                     [&q](const probed_line& l) { return matches_probed(*q, l); });
  }
  return known.seen;
}

bool evidence::finds(const std::string& search, parameters beside) {
  const std::string canonical = canonical_search(search);
  if (canonical.empty()) return false;
  if (has_seen(canonical, beside)) return true;
  beside.emplace_back("search", canonical);
  return !probe(std::move(beside), 1).lines.empty();
}

}  // namespace oklog::no_match
