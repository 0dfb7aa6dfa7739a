#include "features/changes/detectors/shift.h"

#include <cmath>

namespace oklog::changes {
namespace {

constexpr int dispersion_group_spans = 3;
constexpr double fallen_share = 0.2;
constexpr int ended_fall_spans_min = 5;

double rate_evidence(double k, double n, double k0, double n0) {
  const double rate = (k + k0) / (n + n0);
  return (k > 0 ? k * std::log(k / (rate * n)) : 0) +
         (k0 > 0 ? k0 * std::log(k0 / (rate * n0)) : 0);
}

// Returns Pearson's chi-square per degree of freedom. The busiest group is excluded, because a
// single past burst would otherwise hide every later incident.
double dispersion_of(const prefix_sums& lines, const prefix_sums& chances, index_interval usual) {
  std::vector<index_interval> groups;
  for (int t = usual.end; t - dispersion_group_spans >= usual.begin; t -= dispersion_group_spans) {
    const index_interval group{t - dispersion_group_spans, t};
    if (chances.in(group) > 0) groups.push_back(group);
  }
  if (groups.size() < 3) return 1;
  const auto busiest = std::max_element(
      groups.begin(), groups.end(),
      [&](index_interval a, index_interval b) { return lines.in(a) < lines.in(b); });
  const double rate =
      ratio_of(lines.in(usual)-lines.in(*busiest), chances.in(usual)-chances.in(*busiest));
  groups.erase(busiest);
  double squares = 0;
  for (const index_interval group : groups) {
    const double expected = rate * chances.in(group);
    squares += ratio_of(std::pow(lines.in(group)-expected, 2), expected);
  }
  return std::max(1.0, squares / static_cast<double>(groups.size() - 1));
}

struct baseline_extremes {
  double quietest = HUGE_VAL;
  double busiest = 0;
};

// Returns the lowest and highest counts among baseline intervals as long as the shift.
baseline_extremes extremes_before(const shift& s, const prefix_sums& lines,
                                  const prefix_sums& chances) {
  const int size = std::min(s.spans.size(), s.usual.size());
  const double scale = ratio_of(s.spans.size(), size);
  baseline_extremes found;
  for (int t = s.usual.begin; t + size <= s.usual.end; ++t) {
    const index_interval then{t, t + size};
    found.busiest = std::max(found.busiest, lines.in(then)*scale);
    if (chances.in(then)*scale * 2 < chances.in(s.spans)) continue;  // Skip gaps in collection.
    found.quietest = std::min(found.quietest, lines.in(then)*scale);
  }
  return found;
}

void recount_shift(shift& s, const prefix_sums& lines, const prefix_sums& chances) {
  s.lines = lines.in(s.spans);
  s.expected = expected_in(s, lines, chances);
}

// Finds the most significant interval that ends within the range. `differs(count, expected)` must
// hold both for the whole interval and for the part of it that is inside the range.
template <class Differs>
shift likeliest_shift(const prefix_sums& lines, const prefix_sums& chances, const periods& p,
                      const rise_thresholds& terms, Differs differs) {
  shift best;
  for (int begin = p.earliest(terms.ranges_back); begin < p.range.end; ++begin) {
    const index_interval usual = p.usual_before(begin);
    const double k0 = lines.in(usual);
    const double n0 = chances.in(usual);
    const auto differs_in = [&](index_interval s) {
      return chances.in(s) > 0 && differs(lines.in(s), k0 / n0 * chances.in(s));
    };
    if (n0 <= 0 || !differs_in({begin, begin + 1})) continue;
    const int inside = std::max(begin, p.range.begin);
    for (int end = inside + 1; end <= p.range.end; ++end) {
      // Within a run of empty buckets, only the first and last can be the best end point.
      if (end > inside + 1 && end < p.range.end && lines.in({end - 1, end + 1}) == 0 &&
          chances.at(end) > 0)
        continue;
      if (!differs_in({begin, end}) || !differs_in({inside, end})) continue;
      const double k = lines.in({begin, end});
      const double n = chances.in({begin, end});
      const double evidence = (terms.is_share ? share_evidence : rate_evidence)(k, n, k0, n0);
      if (evidence > best.evidence) best = {{begin, end}, usual, k, k0 / n0 * n, evidence, false};
    }
  }
  return best;
}

// Checks the previous bucket, because a rise that starts late in it has too few lines to be found.
bool began_a_span_earlier(const shift& s, const prefix_sums& lines, const prefix_sums& chances,
                          const rise_thresholds& terms) {
  if (s.spans.begin <= s.usual.end) return false;
  const shift before{{s.spans.begin - 1, s.spans.begin}, s.usual};
  const double count = lines.in(before.spans);
  if (s.expected == 0) return count > 0;
  return !terms.is_share &&
         count > terms.factor * expected_in(before, lines, chances) + 2 * terms.line_weight;
}

// Detects that a periodic line has stopped, long before the drop is statistically significant.
bool misses_beats(const shift& s, const prefix_sums& lines) {
  return s.lines == 0 && lines.filled_spans(s.usual) >= 10 &&
         s.spans.size() >= std::max(8, 3 * (lines.longest_gap(s.usual) + 1));
}

}  // namespace

int periods::earliest(int ranges_back) const {
  const int kept =
      usual.end < range.begin ? usual.size() : std::max(baseline_intervals_min, usual.size() / 2);
  return std::min(range.begin,
                  std::max(range.begin - ranges_back * range.size(), usual.begin + kept));
}

double share_evidence(double k, double n, double k0, double n0) {
  if (n <= 0 || n0 <= 0 || k / n <= k0 / n0) return 0;
  return rate_evidence(k, n, std::max(0.0, k0), n0) +
         rate_evidence(std::max(0.0, n - k), n, std::max(0.0, n0 - k0), n0);
}

double expected_in(const shift& s, const prefix_sums& lines, const prefix_sums& chances) {
  return ratio_of(lines.in(s.usual), chances.in(s.usual)) * chances.in(s.spans);
}

bool rise_has_ended(const shift& s, const prefix_sums& lines, const prefix_sums& chances,
                    const periods& p) {
  const index_interval after{s.spans.end, p.range.end};
  const index_interval settled{after.begin, after.end - p.lag};
  if (settled.size() <= 2 * lines.longest_gap(s.spans)) return false;
  const double usual = ratio_of(s.expected, chances.in(s.spans)) * chances.in(after);
  const double going_on = ratio_of(s.lines, chances.in(s.spans)) * chances.in(settled);
  return lines.in(after) <= 2 * usual + 2 && going_on >= 2 * lines.in(settled) + 4;
}

std::optional<shift> find_rise(const prefix_sums& lines, const prefix_sums& chances,
                               const periods& p, const rise_thresholds& terms) {
  if (lines.in(p.range) < 2) return std::nullopt;
  shift s = likeliest_shift(lines, chances, p, terms, [&](double count, double expected) {
    return count > 0 && count >= terms.factor * expected;
  });
  if (s.evidence < terms.evidence) return std::nullopt;
  s.evidence /= std::max(terms.line_weight, dispersion_of(lines, chances, s.usual));
  if (s.evidence < terms.evidence ||
      s.lines < terms.busiest_factor * extremes_before(s, lines, chances).busiest) {
    return std::nullopt;
  }
  s.over = rise_has_ended(s, lines, chances, p);
  if (s.expected == 0 && !terms.is_share) s.spans = lines.trimmed({s.usual.end, p.range.end});
  if (began_a_span_earlier(s, lines, chances, terms)) --s.spans.begin;
  if (!s.over) s.spans.end = p.range.end;
  recount_shift(s, lines, chances);
  return s;
}

std::optional<shift> find_fall(const prefix_sums& lines, const prefix_sums& chances,
                               const periods& p, double line_weight) {
  if (lines.filled_spans(p.usual) < 8) return std::nullopt;
  shift s = likeliest_shift(lines, chances, p, {.ranges_back = 2}, [](double count, double usual) {
    return count < fallen_share * usual;
  });
  const bool regular = line_weight <= 1 && s.evidence > 0 && misses_beats(s, lines);
  if (!regular && s.evidence < evidence_min) return std::nullopt;
  s.evidence /= std::max(line_weight, dispersion_of(lines, chances, s.usual));
  if (regular) s.evidence = std::max(s.evidence, evidence_min);
  if (s.evidence < evidence_min || s.lines * 2 >= extremes_before(s, lines, chances).quietest) {
    return std::nullopt;
  }
  const shift after{{s.spans.end, p.range.end}, s.usual};
  s.over = lines.in(after.spans) * 3 > expected_in(after, lines, chances);
  if (s.over ? s.spans.size() < ended_fall_spans_min : s.spans.size() <= p.lag) return std::nullopt;
  if (!s.over) s.spans.end = p.range.end;
  recount_shift(s, lines, chances);
  return s;
}

}  // namespace oklog::changes
