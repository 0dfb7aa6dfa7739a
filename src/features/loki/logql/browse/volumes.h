// Computes log volume in bytes, grouped by labels, for index/volume and index/volume_range.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "features/loki/logql/browse/stream_list.h"
#include "features/loki/logql/metrics/metric_plan.h"
#include "oklog/query/histogram.h"

namespace oklog::logql {

struct volume_request {
  std::vector<label_matcher> selector = {};
  // The labels to group by. The default is the selector's labels, or all labels if it is empty. A
  // stream is counted only if it has every target label that the selector does not mention.
  std::vector<std::string> targets = {};
  // If true, groups by label name instead of value, and the default `targets` are all labels.
  bool by_names = false;
  std::size_t limit = 0;     // The maximum number of groups.
  histogram_axis axis = {};  // The time buckets in which the streams were counted.
  std::int64_t end_ms = 0;   // The timestamp of the last bucket's point.
};

// Returns the largest groups first. Each point is timestamped with the last millisecond of its time
// bucket. As in Loki, the result is a vector unless some group has more than one point.
metric_result volumes_of(const stream_list& streams, const volume_request& q);

}  // namespace oklog::logql
