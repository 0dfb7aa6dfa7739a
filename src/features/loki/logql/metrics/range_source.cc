#include "features/loki/logql/metrics/range_source.h"

#include <algorithm>

#include "features/loki/logql/metrics/range_function.h"
#include "features/loki/logql/metrics/refusals.h"
#include "features/loki/logql/metrics/series_key.h"

namespace oklog::logql {

namespace {

// A value changes only when a table cell enters or leaves the window. Each series is therefore
// precomputed as runs of steps with a constant value. There are at most two runs per cell.
class range_source final : public vector_source {
 public:
  range_source(evaluation& e, const range_aggregation& range, const sample_request& q)
      : vector_source(e), starting_(count_steps(q.times)) {
    const windows all(q.times, range);
    function_ = make_range_function(range, all);
    steps_of_span_.reserve(q.axis.spans());
    for (std::uint32_t span = 0; span < q.axis.spans(); ++span) {
      steps_of_span_.push_back(all.steps_at(q.axis.edges[span]));
    }
  }

  result<> read(const series_table& table) {
    const series_reader reader(table);
    std::vector<series_cell> cells;
    for (std::size_t i = 0; i < reader.size(); ++i) {
      reader.read(i, cells);
      slide(evaluation_.series_of(reader.key(i)), cells);
      TRY(evaluation_.check());
    }
    function_.reset();
    return {};
  }

 private:
  struct value_run {
    series_number series;
    std::uint32_t end;  // The first step after the run.
    double value;
  };

  void slide(series_number series, std::span<const series_cell> cells) {
    const auto steps_of = [&](std::size_t cell) { return steps_of_span_[cells[cell].span]; };
    function_->start(cells);
    cell_window w;
    while (w.begin < cells.size()) {
      if (w.begin == w.end) w.step = std::max(w.step, steps_of(w.begin).first);
      while (w.end < cells.size() && steps_of(w.end).first <= w.step) ++w.end;
      while (w.begin < w.end && steps_of(w.begin).end <= w.step) ++w.begin;
      if (w.begin == w.end) continue;

      std::uint32_t change = function_->depends_on_step() ? w.step + 1 : steps_of(w.begin).end;
      if (w.end < cells.size()) change = std::min(change, steps_of(w.end).first);
      starting_[w.step].push_back({series, change, function_->value(w)});
      evaluation_.use_bytes(sizeof(value_run));
      evaluation_.use_points(change - w.step);
      w.step = change;
    }
  }

  result<> fill(std::uint32_t step, instant_vector& out) override {
    std::erase_if(current_, [&](const value_run& s) { return s.end <= step; });
    const std::vector<value_run> starting = std::move(starting_[step]);
    current_.insert(current_.end(), starting.begin(), starting.end());
    out.reserve(current_.size());
    for (const value_run& s : current_) out.push_back({s.series, s.value});
    return {};
  }

  std::unique_ptr<range_function> function_;
  std::vector<step_range> steps_of_span_;
  std::vector<std::vector<value_run>> starting_;  // The runs that start at each step.
  std::vector<value_run> current_;
};

// Returns the labels that the selector mentions exactly once, and with `=`.
label_list labels_of_absent(const std::vector<label_matcher>& selector) {
  label_list labels;
  for (const label_matcher& m : selector) {
    if (m.op == match_op::equal &&
        std::ranges::count(selector, m.name, &label_matcher::name) == 1) {
      set_label(labels, m.name, m.value);
    }
  }
  remove_empty_labels(labels);
  return labels;
}

class absence_source final : public vector_source {
 public:
  absence_source(evaluation& e, const range_aggregation& range, source_ptr lines)
      : vector_source(e),
        series_(e.series_of(labels_of_absent(range.lines.selector))),
        lines_(std::move(lines)) {}

 private:
  result<> fill(std::uint32_t step, instant_vector& out) override {
    TRY(lines_->at(step, out));
    out.assign(out.empty() ? 1 : 0, {series_, 1});
    return {};
  }

  series_number series_;
  source_ptr lines_;
};

}  // namespace

result<source_ptr> make_range_source(evaluation& e, const range_aggregation& range,
                                     const sample_request& q, const series_table& table) {
  if (table.first_failure()) return failed_line(labels_of_key(table.first_failure()->key));
  if (table.full()) return table_too_large(table);
  auto values = std::make_unique<range_source>(e, range, q);
  TRY(values->read(table));
  if (range.op != range_op::absent) return source_ptr(std::move(values));
  return source_ptr(std::make_unique<absence_source>(e, range, std::move(values)));
}

}  // namespace oklog::logql
