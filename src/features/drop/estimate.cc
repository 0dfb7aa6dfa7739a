#include "features/drop/estimate.h"

#include <algorithm>
#include <cmath>

#include "features/drop/dropper.h"
#include "oklog/query/line_groups.h"
#include "oklog/query/tally.h"

namespace oklog::drop {
namespace {

// Like the struct `taken`, but not yet rounded to integers.
struct estimated_sum {
  double lines = 0;
  double bytes = 0;

  void add(double more, double line_size) {
    lines += more;
    bytes += more * line_size;
  }
  taken rounded() const {
    return {static_cast<std::uint64_t>(std::round(lines)),
            static_cast<std::uint64_t>(std::round(bytes))};
  }
};

double mean_line_size(const taken& sample) {
  return static_cast<double>(std::max<std::uint64_t>(sample.bytes, 1)) /
         static_cast<double>(std::max<std::uint64_t>(sample.lines, 1));
}

}  // namespace

estimate::estimate(terms what) : what_(std::move(what)) {
  if (!what_.by.empty()) by_.emplace(grouping_field_of(what_));
}

result<count_question> estimate::question() const {
  // Do not group by a name with commas, which a query would split but a rule treats as one field.
  if (!by_ || combined_fields(what_.by).size() > 1) return count_question();
  TRY_LET(const query selects, query_of(what_));
  return count_question::make({what_.by}, selects.extracted);
}

void estimate::measure(const record_view& r) {
  const auto add = [&r](taken& sum) {
    ++sum.lines;
    sum.bytes += r.text.size() + 1;
  };
  add(measured_);
  if (!by_) return;
  const field_values found = fields_.find(*by_, origin_of(r), r.text);
  add(measured_by_value_[std::string(found.values.empty() ? "" : cut_value(found.values.front()))]);
}

double estimate::line_size(std::string_view value) const {
  const auto known = measured_by_value_.find(value);
  return mean_line_size(known == measured_by_value_.end() ? measured_ : known->second);
}

estimate::outcome estimate::of(const time_histogram& selected) const {
  outcome out = what_.above > 0 ? of_rate(selected) : of_sample(selected);
  // Cap the estimate, because a line whose `by` field is an array is counted once per element.
  out.dropped.lines = std::min(out.dropped.lines, selected.total());
  if (by_)
    out.values =
        selected.table_as<tally>() != nullptr ? selected.table_as<tally>()->values().size() : 0;
  return out;
}

estimate::outcome estimate::of_sample(const time_histogram& selected) const {
  outcome out;
  estimated_sum sum;
  std::uint64_t rest = selected.total();  // Lines whose `by` value is missing or very rare.
  if (const tally* const by = selected.table_as<tally>()) {
    for (const value_counts::entry& e : by->values().top(by->values().size())) {
      if (e.value.empty()) continue;
      rest -= std::min(rest, e.total);
      if (sample_keeps(what_.keep_ppm, e.value)) {
        ++out.kept_values;
      } else {
        sum.add(static_cast<double>(e.total), line_size(e.value));
      }
    }
  }
  sum.add(static_cast<double>(rest) * (1 - static_cast<double>(what_.keep_ppm) / million),
          line_size(""));
  out.dropped = sum.rounded();
  return out;
}

// Assumes that one ingester received all lines, because stored lines do not record their ingester.
estimate::outcome estimate::of_rate(const time_histogram& selected) const {
  outcome out;
  estimated_sum sum;
  const auto add_excess = [&](std::span<const std::uint64_t> by_second, double size) {
    const double allowed = static_cast<double>(what_.above) / size;
    for (const std::uint64_t lines : by_second) {
      sum.add(std::max(static_cast<double>(lines) - allowed, 0.0), size);
    }
  };
  std::vector<std::uint64_t> shared(selected.axis().buckets);
  const auto share = [&shared](std::span<const std::uint64_t> by_second) {
    for (std::size_t second = 0; second < shared.size(); ++second)
      shared[second] += by_second[second];
  };
  if (const tally* const by = selected.table_as<tally>()) {
    out.exact = by->values().exact();
    share(by->none());
    for (const value_counts::entry& e : by->values().top(by->values().size())) {
      if (e.value.empty()) {
        share(e.lines);
      } else {
        add_excess(e.lines, line_size(e.value));
      }
    }
  } else {
    for (const auto& [topic, by_second] : selected.by_topic()) share(by_second);
  }
  add_excess(shared, line_size(""));
  out.dropped = sum.rounded();
  return out;
}

}  // namespace oklog::drop
