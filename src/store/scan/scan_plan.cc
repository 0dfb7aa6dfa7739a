#include "oklog/store/scan_plan.h"

#include <algorithm>
#include <utility>

#include "oklog/query/search_filter.h"
#include "oklog/query/word_formula.h"
#include "store/scan/label_classifier.h"
#include "store/scan/paths/access_path.h"
#include "store/summary/summary_judge.h"

namespace oklog {
namespace {

bool query_has_regex(const query& q) {
  const search_filter* const search = q.where.search();
  for (std::size_t test = 0; search != nullptr && test < search->size(); ++test) {
    if (search->formula(test).has_regex()) return true;
  }
  return q.match->formula().has_regex();
}

bool count_needs_levels(const scan_plan& plan) {
  const where_clause& where = plan.q.where;
  for (std::size_t i = 0; i < where.size(); ++i) {
    if (where[i].name().is_level()) return true;
  }
  const auto& fields = plan.empty.fields();
  return fields != nullptr && std::ranges::any_of(fields->asked(), &field_name::is_level);
}

bool has_format_words(const where_clause& where) {
  return std::ranges::any_of(conditions_and_tests(where), [](const field_condition* condition) {
    return condition != nullptr && condition->words_in_formats() != nullptr;
  });
}

// Returns the shortcuts that suit the query, apart from the access paths.
shortcut_set suitable_shortcuts(const scan_plan& plan) {
  const query& q = plan.q;
  const bool counts_groups = plan.accepts(batch_kind::groups) && q.match->everything();
  const bool only_counts = !plan.empty.reads_lines() && !q.where.asks_records();
  const bool limited = !plan.counting && q.limit != no_limit;
  const bool cacheable = !plan.empty.reads_lines() || plan.empty.table()->cache_key({});
  const bool needs_patterns = plan.accepts(batch_kind::patterns) ||
                              plan.accepts(batch_kind::shaped_lines) ||
                              (plan.counting && q.where.asks_patterns());
  const bool reads_levels = count_needs_levels(plan) || plan.accepts(batch_kind::samples) ||
                            plan.accepts(batch_kind::shaped_lines) ||
                            std::ranges::any_of(q.where.fields(), &field_name::is_level);
  const std::pair<shortcut, bool> conditions[] = {
      {shortcut::prune_labels, q.where.asks_labels()},
      {shortcut::count_file, counts_groups && !only_counts && q.needs_labels()},
      {shortcut::count_index, counts_groups && only_counts},
      {shortcut::prune_statistics, q.where.asks_text()},
      {shortcut::count_statistics, counts_groups && !only_counts},
      {shortcut::prune_ngrams, !q.match->everything() || q.where.asks_text()},
      {shortcut::prune_patterns, q.sought != nullptr},
      {shortcut::prune_list, q.list != nullptr},
      {shortcut::result_cache, plan.counting && cacheable},
      {shortcut::coarse_ids, plan.accepts(batch_kind::groups)},
      {shortcut::required_words, q.match->everything() && q.where.asks_text()},
      {shortcut::whole_ids, !q.match->everything() || q.where.asks_text()},
      {shortcut::format_words, has_format_words(q.where)},
      {shortcut::format_levels, reads_levels && !q.extracted.formats().is_forced()},
      {shortcut::template_regex, query_has_regex(q)},
      {shortcut::template_fields,
       (counts_groups && count_needs_levels(plan)) || plan.accepts(batch_kind::samples)},
      {shortcut::table_from_rows, plan.accepts(batch_kind::shaped_lines)},
      {shortcut::template_patterns, needs_patterns},
      {shortcut::overlap_check, plan.counting},
      {shortcut::cut_at_limit, limited},
      // Context lines can lie in other hours, so they need all blocks at once.
      {shortcut::growing_ranges, limited && !q.context.wanted()}};
  shortcut_set suitable;
  for (const auto& [which, suits] : conditions) {
    if (suits) suitable.add(which);
  }
  return suitable;
}

}  // namespace

std::span<const path_type* const> access_path_types() {
  static constexpr const path_type* in_order[] = {
      &table_without_ids_path, &metric_samples_path,     &cached_patterns_path,
      &copy_block_path,        &check_labels_path,       &probe_columns_path,
      &count_streams_path,     &aggregate_columns_path,  &count_values_path,
      &column_patterns_path,   &table_from_columns_path, &selected_rows_path,
      &check_statistics_path,  &count_text_path,         &row_scan_path};
  return in_order;
}

scan_plan::scan_plan(query asked, const time_histogram* counts, const scan_options& options)
    : q(std::move(asked)),
      counting(counts != nullptr),
      empty(counting ? counts->fresh() : time_histogram()),
      clock(options.clock),
      copies_blocks(!counting && !options.as_records && options.packer &&
                    options.packer()->takes_blocks()),
      planned_(suitable_shortcuts(*this)),
      disabled_(options.disabled),
      labels_(std::make_unique<label_classifier>(*this)) {
  for (const path_type* const type : access_path_types()) {
    if (type->suits(*this)) planned_.add(type->id);
  }
  for (const shortcut s : disabled_.list()) planned_.remove(s);
  planned_.add(shortcut::row_scan);
}

scan_plan::~scan_plan() = default;

void scan_plan::report(query_profile& profile) const {
  profile.planned.add(planned_);
  profile.disabled.add(disabled_);
  labels_->report(profile);
}

}  // namespace oklog
