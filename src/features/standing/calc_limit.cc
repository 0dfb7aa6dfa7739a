#include "features/standing/calc_limit.h"

#include <array>
#include <charconv>

#include "features/standing/rule_reader.h"
#include "oklog/query/coverage.h"
#include "oklog/query/field_measure.h"

namespace oklog::standing {
namespace {

// Parses the limit like a field value. The unit is unset unless the limit is a single quantity.
field_measure::parsed bound_of(const calc_limit& limit) {
  std::vector<field_measure::parsed> read;
  field_measure({.name = "", .numbers = true}).parse(limit.above + limit.below, read);
  return read.size() == 1 ? read.front() : field_measure::parsed();
}

// A limit without a unit fits any values, and a size limit also fits values without a unit.
bool bound_fits(const field_measure::parsed& bound, bool in_seconds) {
  return bound.unit == calc_unit::none || (bound.unit == calc_unit::seconds) == in_seconds;
}

std::string amount_text(double amount, bool in_seconds) {
  constexpr int digits = 6;
  std::array<char, 32> text{};
  const auto written = std::to_chars(text.data(), text.data() + text.size(), amount,
                                     std::chars_format::general, digits);
  return std::string(text.data(), written.ptr) + (in_seconds ? "s" : "");
}

result<std::string> missing_in_calc(const json& answer) {
  TRY_LET(const answer_summary summary, parse_summary(json_text(member_in(answer, "coverage"))));
  if (summary.covered.state != coverage_state::partial) return std::string();
  const std::vector<std::string> who = gap_sentences(summary.covered.missing);
  return "some nodes did not respond" + (who.empty() ? "" : ": " + who.front());
}

}  // namespace

result<> check_limit(const calc_limit& limit) {
  const char* const side = limit.below.empty() ? "above" : "below";
  if (limit.function.empty())
    return wrong_part(side, "this option requires calc, such as p95(duration_ms)");
  const auto calc = calculation::parse(limit.function);
  if (!calc) return wrong_part("calc", calc.error().what);
  if (calc->functions().size() != 1)
    return wrong_part("calc", "a rule must have exactly one function");
  if (limit.above.empty() == limit.below.empty()) {
    return wrong_part("calc", "this option requires exactly one limit, either above or below");
  }
  if (bound_of(limit).unit) return {};
  return wrong_part(side, "expected a number, a duration or a size, such as 800, 250ms or 3MB");
}

result<calc_verdict> judge_calc(const calc_limit& limit, std::string_view answer) {
  const json j = parse_json(answer);
  if (!text_in(j, "error").empty()) return fail(errc::invalid, text_in(j, "error"));
  if (list_in(j, "functions").empty()) return fail(errc::corruption, "the query result is invalid");
  const bool in_seconds = text_in(list_in(j, "functions").front(), "unit") == "seconds";
  const field_measure::parsed bound = bound_of(limit);
  calc_verdict verdict;
  TRY_LET(verdict.missing, missing_in_calc(j));
  verdict.lacks_fields = count_in(j, "total") > 0;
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
    if (!beyond) continue;
    verdict.breaches.push_back(
        {text_in(row, "value"), amount_text(amount, in_seconds), count_in(row, "lines")});
  }
  return verdict;
}

}  // namespace oklog::standing
