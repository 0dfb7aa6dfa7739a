// This access path computes the samples of a metric query without assembling the text.
#include "store/scan/paths/access_path.h"
#include "store/scan/scan_ids.h"
#include "store/scan/series/block_levels.h"
#include "store/scan/series/cached_ids.h"
#include "store/scan/series/series_counter.h"

namespace oklog {
namespace {

class metric_samples final : public access_path {
 public:
  static bool suits(const scan_plan& plan) { return plan.accepts(batch_kind::samples); }
  explicit metric_samples(const scan_plan& plan) : counter_(*plan.empty.question().series) {}
  bool is_eligible(const block_view& view) const override {
    return view.block().alone_in_topic && may_sample_without_text(view.plan, view.ref());
  }

  result<path_outcome> run(block_view& view) override {
    const block_ref& ref = view.ref();
    if (!view.erased().empty()) return decline(decline_reason::erased_lines);
    TRY_LET(const std::optional<decline_reason> why, find_runs(view));
    if (why) return decline(*why);
    const scan_timer timed = view.time(&query_stats::search_time);
    TRY_LET(choice_, view.choose(counter_.runs().examples()));
    TRY_LET(const bool chosen, counter_.choose_streams(choice_));
    if (!chosen) return decline(decline_reason::needs_text);
    if (counter_.runs().runs().empty()) return no_matches(choice_.unlabelled);
    column_search* const search = ref.columnar ? &view.columns() : nullptr;
    if (counter_.needs_levels() || counter_.needs_outlines()) {
      TRY_LET(const bool in_columns, view.has_field_columns());
      if (!in_columns && counter_.needs_outlines()) return decline(decline_reason::needs_text);
      if (!in_columns) {
        TRY(view.read_levels(counter_.levels()));
      } else if (counter_.needs_levels()) {
        TRY_LET(columns::reader* const reader, view.columns().block().open());
        TRY(read_levels(*reader, counter_.levels()));
      }
    }
    TRY_LET(const std::optional<sample_batch> samples, counter_.count(search));
    if (!samples) return decline(decline_reason::needs_text);
    total_.lines = counter_.runs().lines();
    view.stats.text_bytes += std::uint64_t{ref.raw_bytes} * total_.lines / ref.records;
    return path_outcome{scan_batch{{&total_, 1}, *samples}, choice_.unlabelled};
  }

 private:
  result<std::optional<decline_reason>> find_runs(block_view& view) {
    using reason = std::optional<decline_reason>;
    const block_ref& ref = view.ref();
    std::optional<block_columns> cached = find_cached_ids(ref);
    const bool is_cached = cached.has_value();
    std::string_view head;
    if (!is_cached) {
      TRY_LET(head, view.header());
    }
    counter_.turn_to(head, std::move(cached));
    if (counter_.needs_outlines() && !may_have_outlines(ref))
      return reason(decline_reason::needs_text);
    const scan_timer timed = view.time(&query_stats::merge_time);
    if (ref.streams && view.is_wanted_whole()) {
      TRY_LET(const bool found, counter_.runs().find_packed(head, ref));
      if (found) return reason();
    }
    TRY_LET(const block_columns* const ids, counter_.ids());
    if (!is_cached) cache_ids(ref, *ids);
    if (!ref.sorted && !strictly_ascending(*ids)) return reason(decline_reason::duplicates);
    return counter_.runs().find(*ids, view.wanted) ? reason() : decline_reason::partly_selected;
  }

  series_counter counter_;
  block_choice choice_;
  match_total total_{other_topics, 0, 0};
};

}  // namespace

const path_type metric_samples_path = type_of_path<metric_samples>(shortcut::metric_samples);

}  // namespace oklog
