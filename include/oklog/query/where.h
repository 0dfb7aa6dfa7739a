// A query's field conditions (where=CONDITION), which must all hold (field_condition.h).
//
// The topic is tested once per block, and labels once per stream. If a stream has no label with the
// field's name, each record's text is tested. If the text lacks the field and the labels are
// unknown, the result is unknown (rule K28). It is always unknown for one of the `unknown_labels`.
//
// A stream with several label sets matches if one set meets all positive conditions and no set
// violates a negated one. The part of search= that has no equivalent conditions (search_filter.h)
// counts as one more condition. Immutable and thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/field_condition.h"
#include "oklog/query/search_state.h"
#include "oklog/record/record.h"
#include "oklog/record/stream_labels.h"

namespace oklog {

inline constexpr std::size_t conditions_max = 32;

enum class wanted { no, yes, unknown };

class search_filter;

class where_clause {
 public:
  using condition_bits = std::uint32_t;  // One bit for each condition, in order.
  static_assert(conditions_max <= 32);

  where_clause() = default;  // Matches every record.
  // `ignore_case` applies to the values. A bad condition fails with `invalid` and an explanation.
  static result<where_clause> make(const std::vector<std::string>& conditions, bool ignore_case,
                                   const extraction& extracted = {});

  // Fails with `invalid` if the clause already has `conditions_max` conditions.
  result<> set_search(std::shared_ptr<const search_filter> search);
  const search_filter* search() const { return search_.get(); }  // May be null.

  bool empty() const { return conditions_.empty() && !search_; }
  std::size_t size() const { return conditions_.size(); }  // Excludes the search.
  std::vector<std::string> texts() const;                  // As the user typed them.
  const field_condition& operator[](std::size_t number) const { return *conditions_[number]; }
  std::size_t asking_text() const;  // Counts the conditions that may read the text.

  bool asks_patterns() const;                          // True if a condition uses `pattern_field`.
  bool asks_derived() const { return asks_derived_; }  // True if a derived label is used.
  bool asks_topics() const { return asks_topics_; }
  bool asks_labels() const { return asks_labels_; }
  bool asks_text() const { return asks_text_; }  // True if a condition may read the text.
  // Returns true if a condition tests only a label, and so needs the labels to be known.
  bool asks_labels_alone() const { return asks_labels_alone_; }
  // Returns true if the conditions test more than the topic, so only part of a block may match.
  bool asks_records() const { return asks_labels_ || asks_text_; }
  // Returns the fields of all conditions, including those in the search.
  std::vector<const field_name*> fields() const;
  // Returns true if all conditions on the topic hold.
  bool wants_topic(std::string_view topic) const;

  // The result of evaluating the clause for a stream, before the text of its records is read.
  struct choice {
    wanted is = wanted::yes;        // If `unknown`, the text can only change it to `no`.
    condition_bits open = 0;        // The conditions that need the text. 0 if `is` is `no`.
    const label_set* by = nullptr;  // The matching or first label set. Null if unknown.
    condition_bits unwritten = 0;   // The `open` conditions that pass may_hold_unwritten().
    search_state tests = {};        // The state of the search's tests.
    condition_bits formatted = 0;   // The `unwritten` conditions that pass needs_format_words().
    // Returns the conditions in `open` that can only hold if the text contains their words().
    condition_bits by_words() const { return open & ~unwritten; }
  };
  // Looks up the stream's labels in both tables, either of which may be null.
  choice decide(std::string_view topic, std::uint64_t stream, const stream_labels* some,
                const stream_labels* others) const;
  // Evaluates the clause for one label set. `labels` is null if the labels are unknown.
  choice decide(const label_set* labels) const;
  // Refines a stream's result with the topic (for derived labels and the search) and with the tests
  // that the text is known to fail. Always call this before using a `choice` on records.
  choice narrow(const choice& of_stream, std::string_view topic, test_bits absent = 0) const {
    const bool waits = (asks_derived_ && of_stream.open != 0) || of_stream.unwritten != 0;
    const choice c = waits ? derive(of_stream, topic) : of_stream;
    return leaves_search_open(c) ? narrow_search(c, topic, absent) : c;
  }
  bool leaves_search_open(const choice& c) const { return search_ && (c.open & search_bit()) != 0; }
  // Evaluates the clause without a text. Fields that no label provides count as missing.
  wanted without_text(const choice& of_stream) const;

  // Evaluates the clause for one record of the stream.
  wanted decide(const choice& of_stream, std::string_view text) const;
  wanted decide(const record_view& r) const;

  // Returns the literals that a block must contain if a record's text is to meet the conditions.
  std::vector<needed_literal> needed(condition_bits open) const;
  // Returns a matcher that quickly finds possible matches, or nullopt if no word is required.
  std::optional<matcher> finder(condition_bits open) const;

 private:
  using condition = std::shared_ptr<const field_condition>;
  choice ask(const label_set* labels, bool negated) const;
  condition_bits search_bit() const { return condition_bits{1} << conditions_.size(); }
  choice with_tests(choice c, const search_state& tests) const;
  choice derive(choice c, std::string_view topic) const;
  choice narrow_search(const choice& of_stream, std::string_view topic, test_bits absent) const;

  std::vector<condition> conditions_;
  std::shared_ptr<const search_filter> search_;
  bool asks_derived_ = false;
  bool asks_topics_ = false;
  bool asks_labels_ = false;
  bool asks_labels_alone_ = false;
  bool asks_text_ = false;
};

}  // namespace oklog
