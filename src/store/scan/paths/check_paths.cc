// These access paths only succeed if they can show that a block has no matches.
#include <algorithm>

#include "oklog/query/search_filter.h"
#include "oklog/segment/block_values.h"
#include "store/scan/paths/access_path.h"
#include "store/scan/value_summary.h"

namespace oklog {
namespace {

class check_labels final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    return plan.q.where.asks_records() || plan.q.only_ids;
  }
  bool is_eligible(const block_view&) const override { return true; }

  result<path_outcome> run(block_view& view) override {
    // Unless only part of the block is wanted, its streams are enough.
    const bool by_streams = view.has_coarse_runs() ||
                            (view.ref().streams && view.is_wanted_whole() && !view.q.only_ids);
    TRY_LET(const chosen_runs* const all, by_streams ? view.streams() : view.runs());
    return all->choice.any ? decline(decline_reason::may_match)
                           : no_matches(all->choice.unlabelled);
  }
};

// Evaluates the query on the columns before decoding IDs, which is slow if many streams interleave.
class probe_columns final : public access_path {
 public:
  static bool suits(const scan_plan& plan) {
    return !plan.q.only_ids && (plan.q.where.asks_text() || !plan.q.match->everything());
  }
  bool is_eligible(const block_view& view) const override {
    const bool many_runs = view.ref().header_frame_bytes > view.ref().records / 8;
    return many_runs && view.is_wanted_whole() && !view.has_coarse_runs() && view.prefers_columns();
  }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const chosen_runs* const all, view.streams());
    if (all->ids.topics.size() != 1 || std::ranges::max(view.find_alike_streams()) > 0)
      return decline(decline_reason::mixed_streams);
    TRY_LET(const line_selection* const selected, view.select_without_ids());
    const bool some = !selected->lines.empty() || !selected->unknown.empty();
    return some ? decline(decline_reason::may_match) : no_matches(all->choice.unlabelled);
  }
};

// Checks the conditions against the values that the block's header lists.
class check_statistics final : public access_path {
 public:
  static bool suits(const scan_plan& plan) { return plan.q.where.asks_text(); }
  bool is_eligible(const block_view& view) const override { return !view.ref().memory; }

  result<path_outcome> run(block_view& view) override {
    TRY_LET(const chosen_runs* const all, view.runs());
    TRY_LET(const std::string_view head, view.header());
    const where_clause& where = view.q.where;
    const auto condition = [&](std::size_t i) { return &where[i]; };
    bool ruled_out = find_failing(head, all->choice.by_text, where.size(), condition) != 0;
    const search_filter* const search = where.search();
    if (search_state known = all->choice.tests; !ruled_out && known.by_text != 0) {
      const auto test = [&](std::size_t i) { return search->condition(i); };
      known.failed |= find_failing(head, known.by_text, search->size(), test);
      ruled_out = search->holds(known) == truth::no;
    }
    return ruled_out ? no_matches(all->choice.unlabelled) : decline(decline_reason::may_match);
  }

 private:
  static bool may_hold(const field_condition& condition, const block_values& values) {
    // An object exists without having a value, so the header does not list it.
    const bool name_alone = condition.text().find_first_of("=~<>") == std::string::npos;
    if (condition.negated() || name_alone || condition.name().is_computed()) return true;
    return may_fit(condition, values, condition.name().name()) ||
           (condition.name().is_service_alias() && may_fit(condition, values, service_name_label));
  }

  static bool may_fit(const field_condition& condition, const block_values& values,
                      std::string_view name) {
    const name_values* const found = values.find(name);
    if (found == nullptr) return !values.every_name();
    const auto fits = [&](const value_lines& v) { return condition.fits(v.value); };
    return found->values.empty() || std::ranges::any_of(found->values, fits);
  }

  // Returns the bits of `asked` whose conditions no line of the block can meet through its text.
  template <class Condition>
  static std::uint32_t find_failing(std::string_view head, std::uint32_t asked, std::size_t count,
                                    Condition condition) {
    std::vector<std::string_view> names;
    for (std::size_t i = 0; i < count; ++i) {
      if ((asked >> i & 1) == 0) continue;
      names.push_back(condition(i)->name().name());
      if (condition(i)->name().is_service_alias()) names.push_back(service_name_label);
    }
    if (names.empty()) return 0;
    const auto values = decode_values(head, names);
    if (!values || !*values) return 0;
    std::uint32_t failing = 0;
    for (std::size_t i = 0; i < count; ++i) {
      if ((asked >> i & 1) == 0 || may_hold(*condition(i), **values)) continue;
      if (is_valid_for(condition(i)->name().name(), (*values)->rules())) failing |= 1U << i;
    }
    return failing;
  }
};

}  // namespace

const path_type check_labels_path = type_of_path<check_labels>(shortcut::check_labels);
const path_type probe_columns_path = type_of_path<probe_columns>(shortcut::probe_columns);
const path_type check_statistics_path = type_of_path<check_statistics>(shortcut::check_statistics);

}  // namespace oklog
