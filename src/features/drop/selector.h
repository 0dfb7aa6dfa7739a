// Finds the records in a batch that match a rule's topics and search, exactly as a query would. To
// parse as few lines as possible, it checks labels once per stream and searches for words in the
// whole text. This code does no I/O.
#pragma once

#include <span>

#include "features/drop/drop_rule.h"
#include "oklog/query/reading/earlier_rules.h"

namespace oklog::drop {

// Provides indexed access to a batch's records. It holds pointers into the batch.
struct batch_rows {
  explicit batch_rows(const batch& of);

  const batch& records;
  std::vector<record_view> rows;
  // A source is a combination of a stream and a topic.
  std::vector<std::uint32_t> source_of;  // The source of each row.
  std::vector<std::uint32_t> last_row;   // The last row of each source.
};

class selector {
 public:
  explicit selector(const terms& what);  // REQUIRES: `what` is valid.

  // Prepares all of the selectors for a new batch.
  static void look(std::span<selector* const> all, const batch_rows& in);
  // Returns the records in the current batch that may match, in ascending order.
  const std::vector<text_hit>& candidates() const { return candidates_; }
  // Returns true if the candidate row matches. Returns false if that depends on unknown labels.
  bool selects(const batch_rows& in, std::uint32_t row) const;

 private:
  using choice = where_clause::choice;
  std::optional<choice> choose_sources(const batch_rows& in);
  void find_candidates(const batch_rows& in, const choice& common);
  const matcher& finder(const choice& common);

  query q_;
  std::uint32_t service_rules_;  // The version of `field_rules` that names the services.
  std::vector<choice> sources_;
  std::vector<text_hit> candidates_;
  std::optional<std::pair<where_clause::condition_bits, search_state>> words_for_;
  std::optional<matcher> words_;
};

}  // namespace oklog::drop
