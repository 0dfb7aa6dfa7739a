// A metric query, ready to be evaluated at given times: which tables of samples it needs from the
// engine, and how they become its result. Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/logql/stream.h"
#include "oklog/logql/tree.h"
#include "oklog/query/series_table.h"

namespace oklog::logql {

inline constexpr std::size_t series_max = 500;     // in an answer
inline constexpr std::size_t points_max = 11'000;  // of a series

// Unix milliseconds. An instant query has one time, and step 0.
struct evaluation_times {
  std::int64_t first_ms = 0;
  std::int64_t last_ms = 0;
  std::int64_t step_ms = 0;
};

// What a range aggregation needs of the lines.
struct sample_question {
  range_aggregation range;
  // That of a `sum` directly around it, if lines can be grouped by it at once.
  std::optional<label_grouping> summed_by = {};
  series_axis axis = {};
  cell_needs needs = {};
};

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
  std::vector<series> all = {};  // in the order of the answer
  bool cut = false;              // there were more than series_max
};

class metric_plan {
 public:
  // Error: invalid, with the text that clients expect.
  static result<metric_plan> make(const metric& m, const evaluation_times& times);

  // Each once, even if the query repeats it.
  const std::vector<sample_question>& questions() const;
  // `tables` answer questions(), in order. Error: invalid, with the text that clients expect; but
  // with `may_cut`, too many series are cut instead.
  result<metric_result> evaluate(std::span<const series_table* const> tables, bool may_cut) const;

 private:
  struct parts;
  std::shared_ptr<const parts> parts_;
};

// "resultType":"matrix","result":[...]
void append_result_json(std::string& out, const metric_result& r);

}  // namespace oklog::logql
