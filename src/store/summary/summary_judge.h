// Evaluates a query against the blocks of one file that is grouped by service, without opening
// them (rule L7). If the summaries are unreadable, the result is unknown, the file is marked as
// possibly damaged, and the blocks must be read.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "oklog/segment/summaries.h"
#include "store/scan/label_classifier.h"

namespace oklog {

// Returns the conditions, followed by the search's tests. A test that searches for text is null.
std::vector<const field_condition*> conditions_and_tests(const where_clause& where);
// Returns false if summaries never describe this field.
bool may_have_page(const field_name& name);
// Returns true if the summary shows that no line of the block has this field. May block on I/O.
bool lacks_field(const block_ref& ref, const field_name& name);
// Returns true if the summary shows that the built-in formats of the block's streams give every
// line the level that the general rules give it (rule L14). May block on I/O.
bool lists_format_levels(const block_ref& ref);

// Selects all lines of a block, or only the lines in which one summarized field has a given value.
struct summary_selection {
  static constexpr std::uint32_t lacking = UINT32_MAX;  // Marks lines that lack the field.

  std::size_t block = 0;
  std::uint32_t records = 0;  // The number of records in the whole block.
  const summary_page* page = nullptr;
  std::uint32_t value = lacking;

  // Returns the lines' value for the field `asked` (may be null), or nullopt if they may differ.
  std::optional<std::uint32_t> value_on(const summary_page* asked) const;
};

// This class blocks on I/O and is not thread-safe.
class summary_judge {
 public:
  // `plan` must outlive this object.
  explicit summary_judge(const scan_plan& plan);

  // Call this before any other method. `summaries` may be null.
  void set_file(std::shared_ptr<const file_summaries> summaries);

  // Returns `yes` if all of these lines meet the query's conditions, and `no` if none of them does.
  truth holds(const stream_kind& kind, const summary_selection& lines);

  // Returns true if the field may come from the kind's log format, which summaries know nothing of.
  bool needs_format(const stream_kind& kind, const field_name& name) const;
  // Returns null if there is no summary information about the field.
  const summary_page* page_of(const field_name& name);
  const summary_page* page_of(std::string_view name);
  // Returns true if `name` is the alias `service`, and the lines may have a field `service_name`.
  bool may_state_service(const field_name& name, const summary_selection& lines);
  // Returns the pages that have been needed so far.
  const std::vector<const summary_page*>& pages() const { return pages_; }

 private:
  struct test {
    const field_condition* condition;  // Null if the test searches for text.
    std::optional<const summary_page*> page = {};
    std::vector<truth> of_values = {};  // `unknown` marks a value that has not been tested yet.

    truth of_value(std::uint32_t value);
  };

  truth judge(std::size_t number, const stream_kind& kind, const summary_selection& lines);

  const query& q_;
  const bool trusts_format_levels_;
  std::shared_ptr<const file_summaries> summaries_;
  std::vector<test> tests_;  // The query's conditions, followed by the search's tests.
  std::map<std::string, summary_page_ptr, std::less<>> by_name_;
  std::vector<const summary_page*> pages_;
};

}  // namespace oklog
