#include "store/summary/summary_judge.h"

#include <algorithm>

#include "oklog/query/search_filter.h"
#include "store/summary/summarize.h"
#include "store/summary/value_census.h"

namespace oklog {
namespace {

summary_page_ptr find_summary_page(const file_summaries* summaries, std::string_view name) {
  if (summaries == nullptr) return nullptr;
  const bool is_valid = is_valid_for(name, summaries->rules());
  if (!is_valid && (name != "level" || !has_valid_stated_levels(summaries->rules())))
    return nullptr;
  const auto page = is_valid ? summaries->find(name) : summaries->find_stated_levels();
  return page ? *page : nullptr;
}

bool may_fit_within(const field_condition& condition, const number_bounds& bounds) {
  if (const std::string* const value = condition.only_value()) {
    const auto asked = bounds_of_number(*value);
    return asked && bounds.lowest <= asked->lowest && asked->highest <= bounds.highest;
  }
  return !condition.compares() || condition.fits(std::to_string(bounds.lowest)) ||
         condition.fits(std::to_string(bounds.highest));
}

}  // namespace

bool may_have_page(const field_name& name) {
  return name.asks_text() && !name.is_computed() && is_summarized(name.name());
}

bool lacks_field(const block_ref& ref, const field_name& name) {
  if (!may_have_page(name)) return false;
  const summary_page_ptr page = find_summary_page(ref.summaries.get(), name.name());
  return summary_selection{ref.number, ref.records}.value_on(page.get()) ==
         summary_selection::lacking;
}

bool lists_format_levels(const block_ref& ref) {
  if (!ref.summaries || !is_valid_for("level", ref.summaries->rules())) return false;
  const summary_page_ptr page = find_summary_page(ref.summaries.get(), "level");
  return page && page->of(ref.number).kind == summary_kind::listed;
}

std::optional<std::uint32_t> summary_selection::value_on(const summary_page* asked) const {
  if (asked == nullptr) return std::nullopt;
  if (asked == page) return value;
  const summary_page::entry& entry = asked->of(block);
  if (entry.kind != summary_kind::listed) return std::nullopt;
  if (entry.shares.empty()) return lacking;
  if (entry.shares.front().lines != records) return std::nullopt;
  return entry.shares.front().value;
}

std::vector<const field_condition*> conditions_and_tests(const where_clause& where) {
  std::vector<const field_condition*> all;
  for (std::size_t i = 0; i < where.size(); ++i) all.push_back(&where[i]);
  for (std::size_t i = 0; where.search() != nullptr && i < where.search()->size(); ++i)
    all.push_back(where.search()->condition(i));
  return all;
}

summary_judge::summary_judge(const scan_plan& plan)
    : q_(plan.q), trusts_format_levels_(plan.uses(shortcut::format_levels)) {
  for (const field_condition* const one : conditions_and_tests(q_.where)) tests_.push_back({one});
}

void summary_judge::set_file(std::shared_ptr<const file_summaries> summaries) {
  summaries_ = std::move(summaries);
  for (test& t : tests_) {
    t.page.reset();
    t.of_values.clear();
  }
  by_name_.clear();
  pages_.clear();
}

// A summary lists no levels for a block in which a built-in format changes one.
bool summary_judge::needs_format(const stream_kind& kind, const field_name& name) const {
  if (kind.format == nullptr || name.format_for(kind.of.by) == nullptr) return false;
  return !name.is_level() || !trusts_format_levels_ || !summaries_ ||
         !is_valid_for("level", summaries_->rules()) || !is_builtin_format(kind.format->name());
}

const summary_page* summary_judge::page_of(const field_name& name) {
  return may_have_page(name) ? page_of(name.name()) : nullptr;
}

const summary_page* summary_judge::page_of(std::string_view name) {
  auto at = by_name_.find(name);
  if (at == by_name_.end()) {
    at = by_name_.emplace(name, find_summary_page(summaries_.get(), name)).first;
    if (at->second && is_summarized(name)) pages_.push_back(at->second.get());
  }
  return at->second.get();
}

bool summary_judge::may_state_service(const field_name& name, const summary_selection& lines) {
  return name.is_service_alias() &&
         lines.value_on(page_of(service_name_label)) != summary_selection::lacking;
}

truth summary_judge::holds(const stream_kind& kind, const summary_selection& lines) {
  if (kind.of.is == wanted::no) return truth::no;
  if (kind.opaque) return truth::unknown;
  bool all = kind.of.is == wanted::yes;
  const std::size_t conditions = q_.where.size();
  for (std::size_t i = 0; i < conditions; ++i) {
    const truth one = (kind.of.open >> i & 1) != 0 ? judge(i, kind, lines) : truth::yes;
    if (one == truth::no) return truth::no;
    all = all && one == truth::yes;
  }
  if (q_.where.leaves_search_open(kind.of)) {
    search_state known = kind.of.tests;
    for (std::size_t i = 0; conditions + i < tests_.size(); ++i) {
      const truth one = known.decides(i) ? truth::unknown : judge(conditions + i, kind, lines);
      if (one != truth::unknown)
        (one == truth::yes ? known.met : known.failed) |= test_bits{1} << i;
    }
    const truth searched = q_.where.search()->holds(known);
    if (searched != truth::yes) return searched;
  }
  return all ? truth::yes : truth::unknown;
}

truth summary_judge::test::of_value(std::uint32_t value) {
  const std::vector<std::string_view>& values = (*page)->values();
  of_values.resize(values.size(), truth::unknown);
  truth& known = of_values[value];
  if (known == truth::unknown) known = condition->holds({truth::yes, {&values[value], 1}});
  return known;
}

truth summary_judge::judge(std::size_t number, const stream_kind& kind,
                           const summary_selection& lines) {
  test& t = tests_[number];
  if (t.condition == nullptr || needs_format(kind, t.condition->name())) return truth::unknown;
  if (!t.page) t.page = page_of(t.condition->name());
  if (*t.page == nullptr) return truth::unknown;
  const truth if_lacking =
      may_state_service(t.condition->name(), lines) ? truth::unknown : kind.if_lacking[number];
  if (const auto value = lines.value_on(*t.page))
    return *value == summary_selection::lacking ? if_lacking : t.of_value(*value);
  const summary_page::entry& entry = (*t.page)->of(lines.block);
  truth of_all = truth::unknown;
  if (entry.kind == summary_kind::listed) {
    of_all = t.of_value(entry.shares.front().value);
    const auto differs = [&](const summary_page::share& s) {
      return t.of_value(s.value) != of_all;
    };
    if (std::ranges::any_of(entry.shares, differs)) return truth::unknown;
  } else if (entry.kind == summary_kind::numbers && !may_fit_within(*t.condition, entry.bounds)) {
    of_all = t.condition->negated() ? truth::yes : truth::no;
  }
  return entry.lines == lines.records || of_all == if_lacking ? of_all : truth::unknown;
}

}  // namespace oklog
