// Implements the statistical test for when, and how strongly, a count differs from its baseline.
#pragma once

#include <optional>

#include "features/changes/detectors/prefix_sums.h"

namespace oklog::changes {

inline constexpr double evidence_min = 12;
inline constexpr int baseline_intervals_min = 12;

struct periods {
  index_interval usual;
  index_interval range;
  int lag = 0;  // The number of final buckets whose lines may still be in transit.

  // Returns the earliest bucket in which a change may begin. This may precede the range, so that an
  // ongoing incident does not become part of the baseline.
  int earliest(int ranges_back) const;
  index_interval usual_before(int span) const { return {usual.begin, std::min(usual.end, span)}; }
};

struct shift {
  index_interval spans;
  index_interval usual;
  double lines = 0;
  double expected = 0;
  double evidence = 0;
  bool over = false;  // If false, the shift continues to the end of the range.
};

struct rise_thresholds {
  double factor = 3;          // The minimum multiple of the expected count.
  double busiest_factor = 2;  // The minimum multiple of the busiest equally long baseline interval.
  double evidence = evidence_min;
  double line_weight = 1;  // The number of lines that each counted line represents.
  int ranges_back = 1;
  bool is_share = false;  // If true, `chances` counts lines and `lines` is a subset of them.
};

// Finds a significant increase. The expected count is proportional to `chances`, which measures
// time, traffic or all lines.
std::optional<shift> find_rise(const prefix_sums& lines, const prefix_sums& chances,
                               const periods& p, const rise_thresholds& terms = {});
// Finds a drop below a fifth of the expected count and half of the quietest baseline interval.
std::optional<shift> find_fall(const prefix_sums& lines, const prefix_sums& chances,
                               const periods& p, double line_weight = 1);

// Returns true if the count has been back to normal for longer than ingest lag or a pause explains.
bool rise_has_ended(const shift& s, const prefix_sums& lines, const prefix_sums& chances,
                    const periods& p);
// Returns the number of lines that the baseline predicts for the shift's time buckets.
double expected_in(const shift& s, const prefix_sums& lines, const prefix_sums& chances);
// Returns the log-likelihood ratio that the proportion k/n exceeds k0/n0, or zero if it does not.
double share_evidence(double k, double n, double k0, double n0);

}  // namespace oklog::changes
