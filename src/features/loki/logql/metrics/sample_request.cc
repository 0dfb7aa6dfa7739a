#include "features/loki/logql/metrics/sample_request.h"

#include <charconv>

#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/metrics/metric_subquery.h"
#include "features/loki/logql/metrics/windows.h"
#include "features/loki/logql/syntax/parser.h"

namespace oklog::logql {

namespace {

// Consumes a number and the space after it.
template <class Int>
bool take_question_number(std::string_view& text, Int& number) {
  const char* const end = text.data() + text.size();
  const auto [after, fault] = std::from_chars(text.data(), end, number);
  if (fault != std::errc() || after == end || *after != ' ') return false;
  text = {after + 1, end};
  return true;
}

}  // namespace

std::string query_text(const sample_request& q) {
  metric range{q.range};
  if (!q.summed_by) return to_text(expression(std::move(range)));
  return to_text(expression(metric{vector_aggregation{
      .grouping = q.summed_by, .of = std::make_shared<const metric>(std::move(range))}}));
}

std::string to_text(const sample_request& q) {
  std::string text;
  for (const std::int64_t number :
       {q.times.first_ms, q.times.last_ms, q.times.step_ms, std::int64_t{q.times.fraction_ns},
        std::int64_t{q.needs.series_kept}}) {
    text += std::to_string(number);
    text += ' ';
  }
  return text + query_text(q);
}

result<sample_request> parse_saved_query(std::string_view text) {
  evaluation_times given;
  std::uint32_t series_kept = 0;
  if (!take_question_number(text, given.first_ms) || !take_question_number(text, given.last_ms) ||
      !take_question_number(text, given.step_ms) ||
      !take_question_number(text, given.fraction_ns) || !take_question_number(text, series_kept)) {
    return fail(errc::invalid, "a sample query must begin with five numbers");
  }
  // Rounding may have added a step at each end.
  TRY_LET(const evaluation_times times, rounded_to_steps(given, points_max + 2));
  TRY_LET(const expression parsed, parse(text));
  const auto* m = std::get_if<metric>(&parsed);
  const std::optional<metric_subquery> part = m != nullptr ? as_question_part(*m) : std::nullopt;
  if (!part) return fail(errc::invalid, "a sample query must be a single range aggregation");
  sample_request q = question_for(*part, times);
  q.needs.series_kept = series_kept;
  return q;
}

}  // namespace oklog::logql
