#include "features/bucket/weeks/week_index_query.h"

#include <utility>

namespace oklog::bucket {

week_index_query::week_index_query(const query& q, filter_lookup& filters,
                                   unlabelled_filter keep_unlabelled)
    : where_(q.where),
      literals_(needed::of(*q.match)),
      filters_(filters),
      keep_unlabelled_(std::move(keep_unlabelled)) {}

result<> week_index_query::narrow(block_set& columns) {
  TRY(filters_.narrow(columns, literals_));
  TRY(narrow_by_conditions(columns));
  if (where_.search() == nullptr) return {};
  return narrow_by_search(*where_.search(), columns);
}

// Returns the columns in which the field's value can come only from the line's text. This never
// applies to levels and services, because they may come from a label with a different name.
block_set week_index_query::decided_by_text(const field_name& name,
                                            const block_set& columns) const {
  if (!name.asks_text() || name.is_topic() || name.is_derived() || name.is_level() ||
      name.is_service()) {
    return block_set(columns.blocks());
  }
  block_set decided = columns;
  if (name.asks_labels()) keep_unlabelled_(name.name(), decided);
  for (const std::string_view label_name : format_labels) {
    if (name.may_have_format()) keep_unlabelled_(std::string(label_name), decided);
  }
  return decided;
}

result<> week_index_query::narrow_by_conditions(block_set& columns) {
  for (std::size_t i = 0; i < where_.size(); ++i) {
    block_set asked = decided_by_text(where_[i].name(), columns);
    columns -= asked;
    TRY(filters_.narrow(asked, where_[i].needed()));
    columns |= asked;
  }
  return {};
}

result<> week_index_query::narrow_by_search(const search_filter& search, block_set& columns) {
  std::vector<block_set> failing;  // For each search test, the columns that fail it.
  for (std::size_t test = 0; test < search.size(); ++test) {
    const field_condition* const condition = search.condition(test);
    const block_set asked =
        condition == nullptr ? columns : decided_by_text(condition->name(), columns);
    TRY_LET(block_set lacking, filters_.lacking_words(search, test, asked));
    failing.push_back(std::move(lacking));
  }
  keep_by_membership(columns, failing, [&search](const std::vector<bool>& fails) {
    search_state known;
    for (std::size_t test = 0; test < fails.size(); ++test) {
      if (fails[test]) known.failed |= test_bits{1} << test;
    }
    return search.holds(known) != truth::no;
  });
  return {};
}

}  // namespace oklog::bucket
