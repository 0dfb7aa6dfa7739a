// What a query asks of the filters of a week. Topics and labels are not known there, so it excludes
// only what select_blocks() would exclude whatever they are. Pure.
#pragma once

#include <functional>

#include "oklog/query/query.h"
#include "oklog/store/filter_question.h"

namespace oklog::bucket {

class week_question {
 public:
  // Takes out the columns in whose streams that name may be a label, or a column of CSV.
  using unlabelled_filter = std::function<void(const std::string& name, block_set& columns)>;

  // `q` and `filters` are borrowed.
  week_question(const query& q, filter_lookup& filters, unlabelled_filter keep_unlabelled);

  // Leaves the columns that may match. Errors: those of the filters.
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
