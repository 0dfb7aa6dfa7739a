// The plan for evaluating a metric query at given times. It lists the sample tables that the engine
// must compute, and turns them into the result. A plan is immutable and thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "features/loki/logql/metrics/sample_request.h"
#include "features/loki/logql/stages/stream.h"
#include "features/loki/logql/syntax/tree.h"
#include "oklog/base/result.h"
#include "oklog/query/series_table.h"

namespace oklog::logql {

inline constexpr std::size_t series_max = 500;             // The most series in one result.
inline constexpr std::size_t points_max = 11'000;          // The most points in one series.
inline constexpr std::size_t range_aggregations_max = 50;  // Per query.
// Limits the total points that a query's range aggregations produce before further aggregation.
inline constexpr std::size_t evaluated_points_max = 500'000'000;
inline constexpr std::size_t evaluation_bytes_max = 300'000'000;  // Excludes the sample tables.

struct point {
  std::int64_t ms;
  double value;
};
struct series {
  label_list labels;
  std::vector<point> points;
};
struct metric_result {
  enum class kind : std::uint8_t { matrix, vector, scalar };
  kind is = kind::matrix;
  std::vector<series> all = {};  // In the order of the response.
  bool cut = false;              // True if there were more series than the limit allows.
};

class metric_plan {
 public:
  // Rounds the start time down and the end time up to a multiple of the step. Fails with
  // errc::invalid and the message that Loki's clients expect.
  static result<metric_plan> make(const metric& m, const evaluation_times& times);

  // Returns the sample queries. Each appears once, even if the metric query repeats it.
  const std::vector<sample_request>& questions() const;
  // `tables` holds the results of questions(), in order. Fails with errc::invalid and the message
  // that clients expect, but drops excess series instead of failing if `may_cut` is set. Fails with
  // errc::cancelled soon after another thread sets `cancelled`.
  result<metric_result> evaluate(std::span<const series_table* const> tables, bool may_cut,
                                 const std::atomic<bool>* cancelled = nullptr) const;

 private:
  struct parts;
  std::shared_ptr<const parts> parts_;
};

// Appends JSON members such as "resultType":"matrix","result":[...].
void append_result_json(std::string& out, const metric_result& r);

}  // namespace oklog::logql
