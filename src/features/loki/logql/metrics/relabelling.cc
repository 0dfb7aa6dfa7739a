#include "features/loki/logql/metrics/relabelling.h"

#include "features/loki/logql/metrics/series_key.h"

namespace oklog::logql {

namespace {

relabelling keeping_labels(evaluation& e, label_grouping grouping, bool removes_empty) {
  return {e, [sorted = sorted_grouping(std::move(grouping)), removes_empty](label_list& labels) {
            std::erase_if(labels, [&](const label& l) { return !grouping_keeps(sorted, l.name); });
            if (removes_empty) remove_empty_labels(labels);
          }};
}

}  // namespace

relabelling::relabelling(evaluation& e, std::function<void(label_list&)> change)
    : evaluation_(e), change_(std::move(change)), known_(e) {}

relabelling relabelling::to_groups(evaluation& e, const std::optional<label_grouping>& grouping) {
  return keeping_labels(e, grouping.value_or(label_grouping{}), grouping && grouping->without);
}

relabelling relabelling::to_matched(evaluation& e, const vector_matching& matching) {
  return keeping_labels(e, {.without = !matching.on, .names = matching.names}, true);
}

series_number relabelling::work_out(series_number series) {
  if (!evaluation_.check()) return evaluation::unlabelled;
  label_list labels = evaluation_.labels(series);
  change_(labels);
  const series_number changed = evaluation_.series_of(labels);
  known_[series] = changed;
  return changed;
}

}  // namespace oklog::logql
