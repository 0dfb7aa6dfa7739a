#include "features/loki/logql/metrics/metric_subquery.h"

#include "features/loki/logql/metrics/series_key.h"
#include "features/loki/logql/metrics/windows.h"

namespace oklog::logql {

namespace {

// Returns true if the sum of the per-series results equals the result for all their lines together.
bool is_additive(const range_aggregation& range) {
  using enum range_op;
  const range_op op = range.op;
  return !range.grouping &&
         (op == count || op == rate || op == bytes || op == bytes_rate || op == sum);
}

cell_needs needs_of(const range_aggregation& range) {
  using enum range_op;
  switch (range.op) {
    case count:
    case absent:
      return {};
    case rate:
      return {.sum = range.unwrap.has_value()};
    case bytes:
    case bytes_rate:
    case sum:
    case avg:
      return {.sum = true};
    case min:
    case max:
      return {.extremes = true};
    case first:
    case last:
      return {.ends = true};
    case quantile:
    case stddev:
    case stdvar:
      return {.samples = true};
    case rate_counter:
      return {.samples = true, .times = true};
  }
  return {};
}

}  // namespace

std::optional<metric_subquery> as_question_part(const metric& m) {
  if (const auto* range = std::get_if<range_aggregation>(&m.is)) return metric_subquery{range};
  const auto* sum = std::get_if<vector_aggregation>(&m.is);
  if (sum == nullptr || sum->op != vector_op::sum) return std::nullopt;
  const auto* range = std::get_if<range_aggregation>(&sum->of->is);
  if (range == nullptr || !is_additive(*range)) return std::nullopt;
  return metric_subquery{range, sum};
}

sample_request question_for(const metric_subquery& part, const evaluation_times& times) {
  sample_request q{.range = *part.range, .times = times};
  q.range.parameter = 0;  // Samples do not depend on the quantile.
  if (q.range.grouping) q.range.grouping = sorted_grouping(*q.range.grouping);
  if (part.sum != nullptr) {
    q.summed_by = sorted_grouping(part.sum->grouping.value_or(label_grouping{}));
  }
  q.axis = windows(times, q.range).axis();
  q.axis.fraction_ns = times.fraction_ns;
  q.needs = needs_of(q.range);
  return q;
}

}  // namespace oklog::logql
