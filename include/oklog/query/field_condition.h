// A condition on a record, as in where=CONDITION:
//
//   status=502   status!=502   path~^/api/   path!~health   took>250ms   (also < <= >=)
//   status       !status                    it is there, or is not
//   client<<10.0.0.0/8   client!<<fd00::/8  it is an address in this network, or is not
//
// A name in double quotes may contain any character. Spaces around the operator are ignored; the
// value is the rest, as typed. A missing derived label (derived_labels.h) compares as an empty
// value. Immutable and thread-safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/fields.h"
#include "oklog/query/needed.h"

namespace oklog {

// The parts of a condition as they were typed. Nothing is checked.
struct condition_text {
  std::string name;
  std::string op;  // without its `!`; empty if there is only a name
  std::string value;
  bool negated = false;
};
condition_text split_condition(std::string_view text);

class field_condition {
 public:
  // `ignore_case` applies to the value. Error: invalid, with the condition and what is wrong with
  // it.
  static result<field_condition> make(std::string_view text, bool ignore_case,
                                      const extraction& extracted = {});

  const std::string& text() const;  // as it was given
  const field_name& name() const;
  // The condition holds if no value fits: `!=`, `!~`, `!NAME`.
  bool negated() const;

  // Judged by topic and labels alone. Unknown if they do not decide it.
  truth holds(field_reader& reader, const record_origin& origin) const;
  // Unknown if the text lacks the name and the labels are not known.
  truth holds(field_reader& reader, const record_origin& origin, std::string_view text) const;

  // Whether one value fits, ignoring negated(). If the condition is only a name, any value does.
  bool fits(std::string_view value) const;
  // Whether it holds for a record that has this under its name.
  truth holds(const field_values& found) const;
  // Whether, of numbers in ascending order, those that fit come either first or last: < <= > >=.
  bool compares() const;
  // The only value without a space that can fit (`took=5` also finds `5 ms`); null if there may be
  // others.
  const std::string* only_value() const;

  // Literals that a block must all contain for the condition to hold by the text of any of its
  // records. If empty, no block can be skipped.
  const std::vector<needed_literal>& needed() const;
  // Words of two bytes or more that the record's own text must all contain.
  const std::vector<std::string>& words() const;
  bool words_in_any_case() const;  // whether ASCII case is ignored

  ~field_condition();
  field_condition(field_condition&&) noexcept;
  field_condition& operator=(field_condition&&) noexcept;

  // Whether a line of this stream that lacks its words may have a value that fits: by CSV, or the
  // name's fallback. For the latter the answer is exact once the topic is given.
  bool may_hold_unwritten(const record_origin& origin) const;
  // holds() for one line of a stream, with that exact answer in place of the topic.
  truth holds_in_stream(field_reader& reader, const label_set* labels, bool unwritten,
                        std::string_view text) const;

 private:
  struct parts;
  explicit field_condition(std::unique_ptr<const parts> p);
  std::unique_ptr<const parts> p_;
};

}  // namespace oklog
