// Asks filters which blocks may have what a query needs: the literals of its patterns, and the
// words of its conditions. After an error, all candidates that are left have to be read.
#pragma once

#include <functional>
#include <vector>

#include "oklog/query/needed.h"
#include "oklog/query/search_filter.h"
#include "oklog/segment/filter_lookup.h"

namespace oklog {

class filter_question {
 public:
  // `filters` is borrowed.
  explicit filter_question(filter_lookup& filters) : filters_(filters) {}

  // Leaves in `candidates` what may match.
  result<> narrow(block_set& candidates, const needed& literals);
  // The same for literals that must all be there.
  result<> narrow(block_set& candidates, const std::vector<needed_literal>& all);
  // Those of `candidates` that can only match within ids.
  result<block_set> only_within_ids(const block_set& candidates, const needed& literals);
  // Those of `candidates` that lack the words of one test of a search.
  result<block_set> lacking_words(const search_filter& search, std::size_t test,
                                  const block_set& candidates);

 private:
  using lookup = result<> (filter_lookup::*)(std::string_view, block_set&);
  result<block_set> holders_of(const needed_literal& literal, const block_set& ascii,
                               const block_set& candidates, lookup keep);
  result<> keep_possible(const needed& literals, block_set& candidates, lookup keep);

  filter_lookup& filters_;
};

// Keeps the candidates that pass a test of which of `sets` they are in. Few combinations occur, and
// each is tested once.
void keep_by_membership(block_set& candidates, const std::vector<block_set>& sets,
                        const std::function<bool(const std::vector<bool>&)>& passes);

}  // namespace oklog
