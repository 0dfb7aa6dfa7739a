// The part of a search that patterns and conditions cannot say, ready to decide on records: an
// and/or/not tree over tests, each a condition or a text. Unknown labels make a condition unknown,
// and the tree follows three-valued logic (rule K28). Immutable and thread-safe.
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
  // Error: invalid, for more than search_tests_max tests, or if they are too large.
  static result<std::shared_ptr<const search_filter>> make(const search_term& search,
                                                           const search_setting& setting,
                                                           const extraction& extracted = {});

  const std::string& text() const { return text_; }  // canonical
  bool exact_case() const { return exact_case_; }
  const search_node& root() const { return root_; }
  std::size_t size() const;
  // Null for a text. It is never negated: the tree does that.
  const field_condition* condition(std::size_t test) const;
  // What a block must contain for a text to be in it. Null for a condition.
  const needed* needed_by_text(std::size_t test) const;
  // Of a text; that of a condition has no words.
  word_formula formula(std::size_t test) const;

  // `labels` is null if they are unknown.
  search_state by_labels(const label_set* labels) const;
  // Adds the topic, and the tests whose words are `absent` from the text.
  search_state narrow(search_state known, std::string_view topic, test_bits absent) const;
  // Unknown if the text has to decide.
  truth holds(const search_state& known) const;
  // Unknown if only the labels, which are not known, could decide.
  truth holds(const search_state& known, const label_set* labels, std::string_view text) const;
  // For questions that read no text: open conditions fail, and words are ignored.
  bool may_hold_without_text(const search_state& known) const;
  // Whether some record may be ruled out without deciding the `skipped` tests.
  bool can_fail(const search_state& known, test_bits skipped) const;
  // Finds candidate lines. Nothing if a line needs no particular word.
  std::optional<matcher> finder(const search_state& known) const;

  search_filter();
  ~search_filter();

 private:
  struct one_test;
  class builder;
  using word_choice = std::optional<std::vector<std::string>>;
  word_choice words_of(const search_node& node, const search_state& known) const;

  std::string text_;
  bool exact_case_ = false;
  bool ignore_case_ = false;
  search_node root_;
  std::vector<one_test> tests_;
  test_bits texts_ = 0;
  test_bits plain_texts_ = 0;  // those that are not part of `name:value`
  test_bits topics_ = 0;
};

}  // namespace oklog
