// Computes the context in which counts are evaluated: the baseline period, gaps in collection, the
// traffic in each time bucket, and the times of rollouts.
#pragma once

#include <vector>

#include "features/changes/counts/tables.h"
#include "features/changes/detectors/messages.h"
#include "features/changes/detectors/shift.h"
#include "oklog/base/time.h"

namespace oklog::changes {

// The first appearance of a new version, pod or host in a running service.
struct arrival {
  const field_counts* value = nullptr;
  int span = 0;
};

struct service_scene {
  const service_counts* counts = nullptr;
  periods times;  // The baseline starts no earlier than the service did.
  bool is_new = false;
  prefix_sums lines;
  prefix_sums errors;
  prefix_sums debug;   // The lines at the debug and trace levels.
  prefix_sums frames;  // The stack frames that were logged as separate lines.
  std::vector<prefix_sums> shapes;
  std::vector<message_lines> messages;
  prefix_sums busy_time;   // Elapsed time, scaled up when the cluster or service is unusually busy.
  double line_weight = 1;  // The number of lines that each sampled line represents.
  std::vector<arrival> arrivals;

  // Returns 1 for labels, because they are counted exactly rather than sampled.
  double weight_of(const field_counts& value) const { return value.is_label ? 1 : line_weight; }
  bool rolled_out_in(index_interval spans) const;
};

// Holds pointers into the overview, which must outlive it.
struct scene {
  const overview* counts = nullptr;
  periods times;
  prefix_sums lines;
  prefix_sums debug;
  prefix_sums clock;       // 1 for each time bucket, or less for an incomplete one.
  prefix_sums time;        // Like `clock`, but 0 for buckets in which the cluster has no lines.
  prefix_sums busy_time;   // `time` scaled up by unusually high traffic, which can explain a rise.
  prefix_sums slack_time;  // `time` scaled down by unusually low traffic, which can explain a drop.
  std::vector<service_scene> services;

  duration step() const { return std::chrono::milliseconds(counts->step_ms); }
  // Returns the start time of the bucket, or the end of the range if that is earlier.
  wall_time time_of(int span) const;
  int span_at(wall_time at) const { return static_cast<int>((at - time_of(0)) / step()); }
};

inline bool is_debug(line_level level) {
  return level == line_level::debug || level == line_level::trace;
}

// The baseline period ends at the time bucket `usual_end`.
scene make_scene(const overview& counts, int usual_end);

}  // namespace oklog::changes
