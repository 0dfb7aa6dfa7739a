// Evaluates the part of a search that text parameters and where= cannot express. It is a tree of
// AND, OR and NOT over tests, each of which is a condition or a text. Unknown labels make a
// condition unknown, so the tree uses three-valued logic (rule K28). Immutable and thread-safe.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/field_condition.h"
#include "oklog/query/search.h"
#include "oklog/query/search_state.h"

namespace oklog {

struct search_node {
  enum class kind : std::uint8_t { test, all, any };
  kind is = kind::all;
  bool negated = false;
  std::size_t test = 0;
  std::vector<search_node> children = {};
};

class search_filter {
 public:
  // Fails with `invalid` if there are more than `search_tests_max` tests or they are too large.
  static result<std::shared_ptr<const search_filter>> make(const search_term& search,
                                                           const search_setting& setting,
                                                           const extraction& extracted = {});
  // Returns the same search with other definitions of its fields.
  result<std::shared_ptr<const search_filter>> with_fields(const extraction& extracted) const;

  const std::string& text() const { return text_; }  // canonical
  bool exact_case() const { return exact_case_; }
  const search_node& root() const { return root_; }
  std::size_t size() const;
  // Returns null for a text test. The condition is never negated, because the tree handles that.
  const field_condition* condition(std::size_t test) const;
  // Returns the strings that a block must contain to pass a text test, or null for a condition.
  const needed* needed_by_text(std::size_t test) const;
  // Returns the formula of a text test. The formula of a condition has no words.
  word_formula formula(std::size_t test) const;

  // `labels` is null if the labels are unknown.
  search_state by_labels(const label_set* labels) const;
  // Refines `known` with the topic. `absent` marks the tests whose words are not in the text.
  search_state narrow(search_state known, std::string_view topic, test_bits absent) const;
  // Returns `unknown` if the result depends on the text.
  truth holds(const search_state& known) const;
  // Returns `unknown` if the result depends on labels that are not known.
  truth holds(const search_state& known, const label_set* labels, std::string_view text) const;
  // For a query that reads no text. Undecided conditions count as false, and text tests may hold.
  bool may_hold_without_text(const search_state& known) const;
  // Returns true if the search can reject a record without evaluating the `skipped` tests.
  bool can_fail(const search_state& known, test_bits skipped) const;
  // Returns a matcher that quickly finds possible matches, or nullopt if no word is required.
  std::optional<matcher> finder(const search_state& known) const;

  search_filter();
  ~search_filter();

 private:
  struct one_test;
  class builder;
  using word_choice = std::optional<std::vector<std::string>>;
  word_choice words_of(const search_node& node, const search_state& known) const;

  search_term search_;
  std::string text_;
  bool exact_case_ = false;
  bool ignore_case_ = false;
  search_node root_;
  std::vector<one_test> tests_;
  test_bits texts_ = 0;
  test_bits plain_texts_ = 0;  // The text tests that are not part of `name:value`.
  test_bits topics_ = 0;
};

}  // namespace oklog
