#include "features/drop/node/drop_preview.h"

#include "features/drop/estimate.h"
#include "features/drop/node/drop_guards.h"
#include "node/documents/document_keeper.h"
#include "node/notices.h"
#include "node/query/query_services.h"
#include "oklog/query/terminal.h"

namespace oklog::node {
namespace {

// Lines are counted on the stores. Only this many recent lines are fetched, to measure their size.
constexpr std::uint64_t preview_sample_lines = 10'000;
constexpr std::size_t preview_examples_max = 3;
constexpr std::size_t preview_example_bytes_max = 160;
// A sample that keeps fewer distinct values than this may be far from the requested percentage.
constexpr std::size_t fair_sample_values_min = 10;
// Limits each preview search, so that a flood of lines cannot delay the rule meant to stop it.
constexpr duration preview_search_time_max = std::chrono::seconds(4);

struct preview_searches {
  const node_core& core;
  std::size_t memory;
  bool complete = true;

  // Aggregates matches into `counts` or, if that is null, calls `each` for them on the thread pool.
  env::awaitable<result<>> run(const query& q, time_histogram* counts,
                               const std::function<bool(const record_view&)>& each) {
    match_form form;
    form.counts = counts;
    const auto matches = core.queries.matches.read(q, std::move(form), memory);
    const match_source::taker take = [&] {
      if (counts != nullptr) return matches->take_output();
      matches->take_records(each);
      return std::string();
    };
    const boot_time until = core.env.clock.boot() + preview_search_time_max;
    const std::function<bool()> late = [&] { return core.env.clock.boot() > until; };
    CO_TRY(co_await read_matches(*matches, take, env::lane::search, late));
    if (late() || matches->covered().state == coverage_state::partial) complete = false;
    co_return result<>{};
  }
};

// Warns if the field in `by` does not divide the lines as the user probably expects.
void add_value_notes(const drop::terms& what, const drop::estimate::outcome& found,
                     drop::plan& to) {
  if (!found.values || to.selected_lines == 0) return;
  const api::notice::value_map field{{"field", what.by}};
  if (*found.values == 0 && found.exact) {
    to.notes.push_back(make_notice("drop_field_missing", field));
  } else if (!found.exact) {
    to.notes.push_back(make_notice("drop_too_many_values", field));
  } else if (what.keep_ppm > 0 &&
             *found.values * what.keep_ppm < fair_sample_values_min * drop::million) {
    to.notes.push_back(
        make_notice("drop_few_values", {{"field", what.by},
                                        {"values", std::to_string(*found.values)},
                                        {"kept", std::to_string(found.kept_values)}}));
  }
}

}  // namespace

env::awaitable<result<drop::plan>> preview_drop(const node_core& core, drop::terms what,
                                                http::responder& out) {
  co_await core.queries.slots.make_room_for_query();
  const admission::pass pass = core.queries.slots.try_query(out);
  if (!pass) co_return fail(errc::busy, std::string(too_many_queries));
  const wall_time now = core.common_time.clock.now();
  const drop::terms whole_topics{what.topics};
  CO_TRY_LET(const query all, drop::query_of(whole_topics, now));
  CO_TRY_LET(query selects, drop::query_of(what, now));
  CO_TRY_LET(const histogram_axis seconds,
             histogram_axis::every(1000, 0, all.from, all.asked_to()));

  drop::plan plan;
  drop::estimate estimate(what);
  CO_TRY_LET(const count_question by_value, estimate.question());
  drop_guards guards(what, selects, core.documents.document_set(), core.queries.local.formats());
  const std::function<bool(const record_view&)> see = [&](const record_view& r) {
    guards.see(r);
    estimate.measure(r);
    if (plan.examples.size() < preview_examples_max) {
      plan.examples.push_back(excerpt(r.text, preview_example_bytes_max));
    }
    return true;
  };
  preview_searches searches{core, pass->bytes()};
  time_histogram selected(what.above > 0 ? seconds : histogram_axis(), by_value);
  time_histogram total;
  if (selected.by_fields()) selects.labels = true;
  CO_TRY(co_await searches.run(selects, &selected, see));
  CO_TRY(co_await searches.run(all, &total, see));
  selects.order = output_order::descending;
  selects.limit = preview_sample_lines;
  selects.labels = true;
  CO_TRY(co_await searches.run(selects, nullptr, see));

  plan.selected_lines = selected.total();
  plan.of_lines = std::max(total.total(), selected.total());
  const drop::estimate::outcome found = estimate.of(selected);
  plan.would_take = found.dropped;
  add_value_notes(what, found, plan);
  plan.objections = guards.objections(plan);
  if (!searches.complete) plan.notes.push_back(make_notice("drop_preview_partial"));
  if (what.above > 0) plan.notes.push_back(make_notice("drop_cap_for_each"));
  co_return plan;
}

}  // namespace oklog::node
