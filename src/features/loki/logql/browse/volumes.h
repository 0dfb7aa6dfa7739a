// The bytes of streams, grouped by labels: the result of index/volume and index/volume_range.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "features/loki/logql/browse/stream_list.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "oklog/query/histogram.h"

namespace oklog::logql {

struct volume_question {
  std::vector<label_matcher> selector = {};
  // The labels to group by. If there are none: those of the selector, or else all. A stream must
  // have each target that the selector does not name.
  std::vector<std::string> targets = {};
  // One group for each name of a label, whatever its value. The selector's names do not count.
  bool by_names = false;
  std::size_t limit = 0;     // of groups
  histogram_axis axis = {};  // of the streams' spans
  std::int64_t end_ms = 0;   // the time of the last span's point
};

// The largest groups first. A point has the time of its span's last millisecond. As in Loki, the
// result is a vector unless some group has more than one point.
metric_result volumes_of(const stream_list& streams, const volume_question& q);

}  // namespace oklog::logql
