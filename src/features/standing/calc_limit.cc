#include "features/standing/calc_limit.h"

#include <array>
#include <charconv>

#include "features/standing/rule_reader.h"
#include "oklog/base/error_cause.h"
#include "oklog/base/text.h"
#include "oklog/query/coverage.h"
#include "oklog/query/field_measure.h"

namespace oklog::standing {
namespace {

calc_function parsed_function(const calc_limit& limit) {
  if (limit.function.empty()) return {};
  const auto calc = calculation::parse(limit.function);
  return calc && !calc->functions().empty() ? calc->functions().front() : calc_function();
}

// Parses the limit like a field value. The unit is unset unless the limit is a single quantity.
field_measure::parsed bound_of(const calc_limit& limit) {
  std::string text = limit.above + limit.below;
  if (text.ends_with('%') && limit.is_share()) text = std::string(trim_right(text, "% "));
  std::vector<field_measure::parsed> read;
  field_measure({.name = "", .numbers = true}).parse(text, read);
  return read.size() == 1 ? read.front() : field_measure::parsed();
}

// A limit without a unit fits any values, and a size limit also fits values without a unit.
bool bound_fits(const field_measure::parsed& bound, bool in_seconds) {
  return bound.unit == calc_unit::none || (bound.unit == calc_unit::seconds) == in_seconds;
}

std::string amount_text(double amount, bool in_seconds, int digits = 6) {
  std::array<char, 32> text{};
  const auto written = std::to_chars(text.data(), text.data() + text.size(), amount,
                                     std::chars_format::general, digits);
  return std::string(text.data(), written.ptr) + (in_seconds ? "s" : "");
}

// Formats a row whose results are a share and its numerator.
std::string share_with_counts(const json& row) {
  const json& results = list_in(row, "results");
  return amount_text(results.front().get<double>(), false, 4) + "% (" + json_text(results.back()) +
         " of " + std::to_string(count_in(row, "lines")) + ")";
}

result<> check_share_limit(const calc_limit& limit, const char* side) {
  const field_measure::parsed bound = bound_of(limit);
  if (bound.unit != calc_unit::none || bound.amount < 0 || bound.amount > 100)
    return invalid_key(side, "expected a percentage from 0% to 100%, such as 5%");
  const std::string text = limit.above + limit.below;
  if (bound.amount > 0 && bound.amount < 1 && !text.ends_with('%')) {
    return invalid_key(side, "this limit is ambiguous. Write either " + excerpt(text) + "% or " +
                                 amount_text(100 * bound.amount, false) + "%");
  }
  if (bound.amount != (limit.below.empty() ? 100 : 0)) return {};
  return invalid_key(side, "the alert could never fire, because a share is always from 0% to 100%");
}

// The result lists the groups with enough lines first, so none of them follows a smaller group.
void note_group_sizes(const json& rows, std::uint64_t min_lines, calc_verdict& verdict) {
  bool has_small_group = false;
  verdict.too_few_lines = true;
  for (const json& row : rows) {
    if (flag_in(row, "others")) verdict.omits_large_groups = !has_small_group;
    if (flag_in(row, "others") || flag_in(row, "none")) continue;
    const std::uint64_t lines = count_in(row, "lines");
    verdict.group_lines[text_in(row, "value")] = lines;
    has_small_group = has_small_group || lines < min_lines;
    verdict.too_few_lines = verdict.too_few_lines && lines < min_lines;
  }
  verdict.values_left_out = verdict.values_left_out && verdict.omits_large_groups;
}

result<> note_gaps(const json& answer, calc_verdict& verdict) {
  TRY_LET(const answer_summary summary, parse_summary(json_text(member_in(answer, "coverage"))));
  if (summary.covered.state != coverage_state::partial) {
    verdict.gaps = gap_summary(summary.covered.unreachable_ingesters());
    return {};
  }
  verdict.gaps = gap_summary(summary.covered.missing);
  verdict.missing = "some nodes did not respond";
  if (!verdict.gaps.empty()) verdict.missing += ": " + verdict.gaps.front();
  if (verdict.gaps.empty()) verdict.gaps = {verdict.missing};
  return {};
}

}  // namespace

std::vector<std::string> gap_summary(const coverage_gaps& gaps) {
  constexpr std::size_t gaps_named_max = 5;
  std::vector<std::string> sentences;
  std::set<std::string> nodes;  // A node that is down has one gap for each of its roles.
  for (const coverage_gap& gap : gaps) {
    if (gap.node.empty() || nodes.insert(gap.node).second) sentences.push_back(gap.text);
  }
  if (sentences.size() <= gaps_named_max) return sentences;
  const std::size_t others = sentences.size() - gaps_named_max;
  sentences.resize(gaps_named_max);
  sentences.push_back("and " + std::to_string(others) + " more");
  return sentences;
}

std::string calc_limit::condition() const {
  return parsed_function(*this).condition;
}

bool calc_limit::is_share() const {
  return parsed_function(*this).kind == calc_kind::percent;
}

std::string calc_limit::requested_functions() const {
  return is_share() ? function + ",count" + function.substr(function.find('(')) : function;
}

result<> check_limit(const calc_limit& limit) {
  const char* const side = limit.below.empty() ? "above" : "below";
  const bool is_percentage = (limit.above + limit.below).ends_with('%');
  if (limit.function.empty()) {
    return invalid_key(side, is_percentage
                                 ? "this option requires calc, such as percent(status>=500)"
                                 : "this option requires calc, such as p95(duration_ms)");
  }
  const auto calc = calculation::parse(limit.function);
  if (!calc) return invalid_key("calc", calc.error().what);
  if (calc->functions().size() != 1)
    return invalid_key("calc", "a rule must have exactly one function");
  if (limit.above.empty() == limit.below.empty()) {
    return invalid_key("calc", "this option requires exactly one limit, either above or below");
  }
  if (limit.is_share()) return check_share_limit(limit, side);
  if (bound_of(limit).unit) return {};
  if (is_percentage)
    return invalid_key(side, "a percentage requires a share as calc, such as percent(status>=500)");
  return invalid_key(side, "expected a number, a duration or a size, such as 800, 250ms or 3MB");
}

result<calc_verdict> judge_calc(const calc_limit& limit, std::string_view answer) {
  const json j = parse_json(answer);
  if (!text_in(j, "error").empty()) return fail(errc::invalid, text_in(j, "error"));
  if (list_in(j, "functions").empty()) return fail(errc::corruption, "the query result is invalid");
  const bool in_seconds = text_in(list_in(j, "functions").front(), "unit") == "seconds";
  const field_measure::parsed bound = bound_of(limit);
  calc_verdict verdict;
  TRY(note_gaps(j, verdict));
  verdict.lacks_fields = count_in(j, "total") > 0;
  const bool is_share = limit.is_share();
  bool beyond = false;
  for (const json& row : list_in(j, "rows")) {
    const json& results = list_in(row, "results");
    if (results.empty() || !results.front().is_number() || flag_in(row, "none")) continue;
    if (!bound_fits(bound, in_seconds)) {
      return fail(errc::invalid,
                  in_seconds
                      ? "the field's values are durations, but the limit is a size"
                      : "the field's values are not durations. Use a plain number as the limit");
    }
    verdict.lacks_fields = false;
    if (flag_in(row, "others")) {  // This row combines all unlisted, lower values.
      verdict.values_left_out = beyond || limit.above.empty();
      continue;
    }
    const auto amount = results.front().get<double>();
    beyond = limit.below.empty() ? amount > bound.amount : amount < bound.amount;
    if (!beyond || count_in(row, "lines") < limit.min_lines.value_or(0)) continue;
    verdict.breaches.push_back({text_in(row, "value"),
                                is_share ? share_with_counts(row) : amount_text(amount, in_seconds),
                                count_in(row, "lines")});
  }
  if (limit.min_lines) note_group_sizes(list_in(j, "rows"), *limit.min_lines, verdict);
  // A condition on a misspelled field still has a result, which is usually zero.
  for (const json& field : list_in(j, "fields")) {
    if (field.contains("condition") && count_in(field, "values") == 0)
      verdict.lacks_fields = count_in(j, "total") > 0;
  }
  return verdict;
}

}  // namespace oklog::standing
