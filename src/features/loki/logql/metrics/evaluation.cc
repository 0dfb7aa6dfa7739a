#include "features/loki/logql/metrics/evaluation.h"

#include "features/loki/logql/metrics/metric_plan.h"
#include "features/loki/logql/metrics/series_key.h"

namespace oklog::logql {

evaluation::evaluation(const std::atomic<bool>* cancelled) : cancelled_(cancelled) {
  keys_.add("");
}

series_number evaluation::series_of(std::string_view key) {
  constexpr std::size_t bytes_beside_key = 32;
  if (failure_) return unlabelled;
  const std::size_t known = keys_.size();
  const series_number series = keys_.add(key);
  if (series == known) use_bytes(key.size() + bytes_beside_key);
  return series;
}

series_number evaluation::series_of(const label_list& labels) {
  return series_of(key_of_labels(labels));
}

label_list evaluation::labels(series_number series) const {
  return labels_of_key(key(series));
}

void evaluation::use_bytes(std::size_t bytes) {
  bytes_ += bytes;
  if (bytes_ <= evaluation_bytes_max || failure_) return;
  refuse("the query needs more than " + std::to_string(evaluation_bytes_max / 1'000'000) +
         " MB for its series; group by fewer labels, or use a larger step");
}

void evaluation::use_points(std::size_t points) {
  points_ += points;
  if (points_ <= evaluated_points_max || failure_) return;
  refuse("the query has more than " + std::to_string(evaluated_points_max) +
         " points to aggregate; group by fewer labels, or use a larger step");
}

void evaluation::refuse(std::string why) {
  if (!failure_) failure_ = fail(errc::invalid, std::move(why));
}

result<> evaluation::check() const {
  if (failure_) return *failure_;
  if (cancelled_ != nullptr && cancelled_->load(std::memory_order_relaxed)) {
    return fail(errc::cancelled, "the query was cancelled");
  }
  return {};
}

}  // namespace oklog::logql
