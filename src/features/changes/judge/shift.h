// The statistical test: in which stretch is a count higher or lower than usual, and how surely?
#pragma once

#include <optional>

#include "features/changes/judge/span_sums.h"

namespace oklog::changes {

inline constexpr double evidence_min = 12;
inline constexpr int usual_spans_min = 12;

struct periods {
  stretch usual;
  stretch range;
  int lag = 0;  // so many spans at the end may still lack lines that are on their way

  // Where a shift may begin, so that an incident from before the range does not count as usual.
  int earliest(int ranges_back) const;
  stretch usual_before(int span) const { return {usual.begin, std::min(usual.end, span)}; }
};

struct shift {
  stretch spans;
  stretch usual;
  double lines = 0;
  double expected = 0;
  double evidence = 0;
  bool over = false;  // if not, the spans go on to the end of the range
};

struct rise_terms {
  double factor = 3;          // times the expected count
  double busiest_factor = 2;  // times the busiest equal stretch before
  double evidence = evidence_min;
  double line_weight = 1;  // lines that each counted one stands for
  int ranges_back = 1;
  bool is_share = false;  // the chances are lines, and the counted lines are some of them
};

// `chances` is what the count is usually proportional to: time, traffic, or all lines.
std::optional<shift> find_rise(const span_sums& lines, const span_sums& chances, const periods& p,
                               const rise_terms& terms = {});
// To under a fifth of the expected count, and half of the quietest equal stretch before.
std::optional<shift> find_fall(const span_sums& lines, const span_sums& chances, const periods& p,
                               double line_weight = 1);

// How many of these lines the shift's spans would usually have.
double expected_in(const shift& s, const span_sums& lines, const span_sums& chances);
// The log-likelihood ratio for k of n being a larger share than k0 of n0; zero if it is not.
double share_evidence(double k, double n, double k0, double n0);

}  // namespace oklog::changes
