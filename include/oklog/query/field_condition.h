// A condition on a record, as in where=CONDITION:
//
//   status=502   status!=502   path~^/api/   path!~health   took>250ms   (also < <= >=)
//   status       !status                    the field exists, or does not exist
//   client<<10.0.0.0/8   client!<<fd00::/8  the address is in the network, or is not
//
// A name in double quotes may contain any character. Spaces around the operator are ignored, and
// the remaining text is the value. A missing derived label (derived_labels.h) is compared as an
// empty value. Immutable and thread-safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/fields.h"
#include "oklog/query/needed.h"

namespace oklog {

// The parts of a condition as the user typed them, without any validation.
struct condition_text {
  std::string name;
  std::string op;  // The operator without `!`. Empty if there is only a name.
  std::string value;
  bool negated = false;
};
condition_text split_condition(std::string_view text);

// The words that a line must contain if a log format is to give it the value of a condition.
struct format_words {
  matcher lines;
  needed literals;
};

class field_condition {
 public:
  // `ignore_case` applies to the value. A bad condition fails with `invalid` and an explanation.
  static result<field_condition> make(std::string_view text, bool ignore_case,
                                      const extraction& extracted = {});

  const std::string& text() const;  // As the user typed it.
  const field_name& name() const;
  // Returns true for `!=`, `!~` and `!NAME`, which hold if no value matches.
  bool negated() const;

  // Tests only the topic and labels. Returns `unknown` if they do not decide the condition.
  truth holds(field_reader& reader, const record_origin& origin) const;
  // Returns `unknown` if the text lacks the field and the labels are not known.
  truth holds(field_reader& reader, const record_origin& origin, std::string_view text) const;

  // Returns true if one value matches, ignoring negated(). A bare name matches any value.
  bool fits(std::string_view value) const;
  // Evaluates the condition for a record whose field has the values `found`.
  truth holds(const field_values& found) const;
  // Returns true for < <= > and >=. In a sorted list of numbers, their matches are all at one end.
  bool compares() const;
  // Returns the one matching value among values without spaces, or null if several may match. A
  // value with a space may still match, because `took=5` also matches `5 ms`.
  const std::string* only_value() const;

  // Returns the literals that a block must contain if any of its records is to meet the condition
  // through its text. If the list is empty, no block can be skipped.
  const std::vector<needed_literal>& needed() const;
  // Returns the words (of two or more bytes) that the text of a matching record must contain.
  const std::vector<std::string>& words() const;
  bool words_in_any_case() const;  // True if ASCII case is ignored.

  ~field_condition();
  field_condition(field_condition&&) noexcept;
  field_condition& operator=(field_condition&&) noexcept;

  // Returns true if a line of this stream can match without containing words(), through a CSV
  // column, a log format or the field's fallback value. Without the topic, the fallback is only
  // approximated.
  bool may_hold_unwritten(const record_origin& origin) const;
  // Returns null if no format has the field, or if its value requires no words. Every line that
  // has words() also has these.
  const format_words* words_in_formats() const;
  // Returns true if the stream's format provides the field, and a match needs words_in_formats().
  bool needs_format_words(const label_set* labels) const;
  // Like holds(), but needs no topic. `unwritten` must be the exact result of may_hold_unwritten().
  truth holds_in_stream(field_reader& reader, const label_set* labels, bool unwritten,
                        std::string_view text) const;

 private:
  struct parts;
  explicit field_condition(std::unique_ptr<const parts> p);
  std::unique_ptr<const parts> p_;
};

}  // namespace oklog
