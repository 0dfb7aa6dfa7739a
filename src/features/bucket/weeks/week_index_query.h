// Evaluates a query against a weekly index. The index has no topics or label values, so it excludes
// a block only if the block's text rules out a match. This code does no I/O.
#pragma once

#include <functional>

#include "oklog/query/query.h"
#include "oklog/store/filter_question.h"

namespace oklog::bucket {

class week_index_query {
 public:
  // Removes the index columns whose streams may have a label or a CSV column called `name`.
  using unlabelled_filter = std::function<void(const std::string& name, block_set& columns)>;

  // `q` and `filters` are borrowed.
  week_index_query(const query& q, filter_lookup& filters, unlabelled_filter keep_unlabelled);

  // Keeps only the columns that may match, and passes on the filters' errors.
  result<> narrow(block_set& columns);

 private:
  block_set decided_by_text(const field_name& name, const block_set& columns) const;
  result<> narrow_by_conditions(block_set& columns);
  result<> narrow_by_search(const search_filter& search, block_set& columns);

  const where_clause& where_;
  needed literals_;
  filter_question filters_;
  unlabelled_filter keep_unlabelled_;
};

}  // namespace oklog::bucket
