// Uses filters to find the blocks that may contain the literals in a query's patterns and the words
// in its conditions. After an error, all remaining candidates must be read.
#pragma once

#include <functional>
#include <vector>

#include "oklog/query/needed.h"
#include "oklog/query/search_filter.h"
#include "oklog/segment/filter_lookup.h"

namespace oklog {

class filter_question {
 public:
  // `filters` must outlive this object. `uses_whole_ids` switches the shortcut whole-ids on.
  explicit filter_question(filter_lookup& filters, bool uses_whole_ids = true)
      : filters_(filters), uses_whole_ids_(uses_whole_ids) {}

  // Removes the blocks that cannot match from `candidates`.
  result<> narrow(block_set& candidates, const needed& literals);
  // Removes the blocks that lack any of the literals in `all`.
  result<> narrow(block_set& candidates, const std::vector<needed_literal>& all);
  // Returns the candidates in which a match could occur only inside an ID.
  result<block_set> only_within_ids(const block_set& candidates, const needed& literals);
  // Returns the candidates in which a match could only begin or end inside an ID.
  result<block_set> only_within_longer_ids(const block_set& candidates, const needed& literals);
  // Returns the candidates that lack the words that condition number `test` of `search` requires.
  // `has_format` means that a log format may provide its field.
  result<block_set> lacking_words(const search_filter& search, std::size_t test,
                                  const block_set& candidates, bool has_format = false);
  // Returns how many literals were looked up with the shortcut whole-ids.
  std::size_t whole_id_lookups() const { return whole_id_lookups_; }

 private:
  using lookup = result<> (filter_lookup::*)(std::string_view, block_set&);
  bool applies_whole_ids(const needed_literal& literal, const block_set& candidates) const;
  result<block_set> holders_of(const needed_literal& literal, const block_set& ascii,
                               const block_set& candidates, lookup keep);
  result<> keep_possible(const needed& literals, block_set& candidates, lookup keep);

  filter_lookup& filters_;
  bool uses_whole_ids_;
  std::size_t whole_id_lookups_ = 0;
};

// Keeps the candidates that `passes` accepts, given one flag per set that shows whether the set
// contains the candidate. Few distinct combinations of flags occur, and each is tested only once.
void keep_by_membership(block_set& candidates, const std::vector<block_set>& sets,
                        const std::function<bool(const std::vector<bool>&)>& passes);

}  // namespace oklog
