// Decides whether a value can change the sample of its line. Most cannot, so a line has the same
// sample as its "outline", in which such values are replaced by a digit. Many lines share one.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/columns/word_overlap.h"
#include "oklog/query/line_reading.h"
#include "store/scan/series/read_names.h"

namespace oklog {

using columns::byte_set;
using columns::value_neighbours;

enum class value_use : std::uint8_t {
  replace,     // The outline has a digit in place of the value.
  keep,        // The outline contains the value.
  whole_line,  // The value may change how others are parsed, so its line has no outline.
};

// Requirements on a value which ensure that the rest of its line is parsed like the outline.
using value_forms = std::uint8_t;
inline constexpr value_forms form_in_quotes = 1;     // No quotes, and only valid escapes.
inline constexpr value_forms form_json_literal = 2;  // A number, true, false or null.
inline constexpr value_forms form_logfmt_word = 4;   // No spaces, quotes or equals signs.
inline constexpr value_forms form_without_pair = 8;  // See read_names::may_have_pair().
inline constexpr value_forms form_not_json = 16;     // It cannot be the start of a JSON line.

// The constraints that result from a value's position in a line.
struct value_rule {
  bool matters = false;    // The value may be part of a label that the query reads.
  bool is_number = false;  // It may be the sample's value, and is replaced if a plain decimal.
  value_forms must_be = 0;
  std::array<columns::word_crossings, read_words_max> crossings = {};

  void add(const value_rule& other);  // Extends this rule to cover the other position too.
};

// Describes all values of a column without reading them. None of the values is empty.
struct value_range {
  byte_set bytes;  // The bytes that the values may contain.
  bool plain_numbers = false;
};

// Returns true if `text` is a JSON number without an exponent.
bool is_plain_decimal(std::string_view text);

// This class is not thread-safe.
class value_classifier {
 public:
  explicit value_classifier(const line_reading& reading);

  const read_names& names() const { return names_; }
  void add_crossings(value_rule& rule, const value_neighbours& beside) const;
  // Returns true if case folding might match a search word to non-ASCII letters in `text`.
  bool folds_oddly(std::string_view text) const;

  // Returns true if every possible value would be replaced.
  bool ignores(const value_rule& rule) const {
    return !rule.matters && !rule.is_number && rule.must_be == 0 && words_.empty();
  }
  value_use judge(const value_rule& rule, std::string_view value);
  // Returns true if the value is replaceable and every parser copies it into a label unchanged.
  bool can_pass(const value_rule& rule, std::string_view value);
  // Returns true if all values in `range` are kept (if `rule.matters`) or else all are replaced.
  bool are_alike(const value_rule& rule, const value_range& range) const;

 private:
  // `kinds` is the result of byte_kinds_of(value).
  value_use judge(const value_rule& rule, std::string_view value, std::uint8_t kinds);
  bool has_forms(value_forms forms, std::string_view value, std::uint8_t kinds) const;

  read_names names_;
  std::vector<columns::word_overlap> words_;
  bool any_case_;
};

// Returns true if a line that begins with `text` cannot be JSON.
bool begins_without_json(std::string_view text);

}  // namespace oklog
