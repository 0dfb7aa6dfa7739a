// The background against which counts are judged: which time is usual, when lines were collected
// at all, how busy each span was, and when services were rolled out.
#pragma once

#include <vector>

#include "features/changes/counts/tables.h"
#include "features/changes/judge/shift.h"
#include "oklog/base/time.h"

namespace oklog::changes {

// A version, pod or host that a running service did not have before.
struct arrival {
  const field_counts* value = nullptr;
  int span = 0;
};

struct service_scene {
  const service_counts* counts = nullptr;
  periods times;  // its usual time does not begin before the service did
  bool is_new = false;
  span_sums lines;
  span_sums errors;
  std::vector<span_sums> shapes;
  span_sums busy_time;     // time, stretched where the cluster or this service is busier than usual
  double line_weight = 1;  // lines that each sampled one stands for
  std::vector<arrival> arrivals;

  // Labels are counted exactly.
  double weight_of(const field_counts& value) const { return value.is_label ? 1 : line_weight; }
  bool rolled_out_in(stretch spans) const;
};

// Points into its overview.
struct scene {
  const overview* counts = nullptr;
  periods times;
  span_sums lines;
  span_sums clock;       // 1 for each span, less for an unfinished one
  span_sums time;        // the same, but 0 where the lines of the whole cluster are missing
  span_sums busy_time;   // time, stretched by more traffic than usual: it excuses a rise
  span_sums slack_time;  // time, shrunk by less traffic than usual: it excuses a fall
  std::vector<service_scene> services;

  duration step() const { return std::chrono::milliseconds(counts->step_ms); }
  // Its beginning, or the end of the range if that is earlier.
  wall_time time_of(int span) const;
  int span_at(wall_time at) const { return static_cast<int>((at - time_of(0)) / step()); }
};

// The usual time ends at the span `usual_end`.
scene make_scene(const overview& counts, int usual_end);

}  // namespace oklog::changes
