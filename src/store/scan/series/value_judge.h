// Decides for the values of a column whether they can change the sample of their line.
//
// Most cannot. A line has the same sample as its "outline", in which these values are replaced by a
// digit; and many lines have the same outline.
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
  replace,     // the outline has a digit in its place
  keep,        // the outline has the value
  whole_line,  // it may change how other values are read, so its line has no outline
};

// What a value must be, so that parsers read the rest of its line as they read the outline.
using value_forms = std::uint8_t;
inline constexpr value_forms form_in_quotes = 1;     // has no quote, and only valid escapes
inline constexpr value_forms form_json_literal = 2;  // a number, true, false or null
inline constexpr value_forms form_logfmt_word = 4;   // has no space, quote or equals sign
inline constexpr value_forms form_without_pair = 8;  // see read_names::may_have_pair()
inline constexpr value_forms form_not_json = 16;     // a line that begins with it is no JSON

// What its place in a line means for a value.
struct value_rule {
  bool matters = false;    // it may be in a label that the question reads
  bool is_number = false;  // it may be the sample's value, and is replaced if it is a plain decimal
  value_forms must_be = 0;
  std::array<columns::word_crossings, read_words_max> crossings = {};

  // Makes it a rule for both places.
  void add(const value_rule& other);
};

// What is known of all values of a column without reading them. None is empty.
struct value_range {
  byte_set bytes;  // that they may have
  bool plain_numbers = false;
};

// Whether JSON would write a number like this, without an exponent.
bool is_plain_decimal(std::string_view text);

// For one thread at a time.
class value_judge {
 public:
  explicit value_judge(const line_reading& reading);

  const read_names& names() const { return names_; }
  void add_crossings(value_rule& rule, const value_neighbours& beside) const;
  // Whether a word might match letters outside ASCII in this text.
  bool folds_oddly(std::string_view text) const;

  // Whether any value at all would be replaced.
  bool ignores(const value_rule& rule) const {
    return !rule.matters && !rule.is_number && rule.must_be == 0 && words_.empty();
  }
  value_use judge(const value_rule& rule, std::string_view value);
  // Whether it could be replaced, and every parser makes a label of it just as it is written.
  bool can_pass(const value_rule& rule, std::string_view value);
  // True if the use of each value is `keep` if the rule says that it matters, and else `replace`.
  bool are_alike(const value_rule& rule, const value_range& range) const;

 private:
  // `kinds`: which kinds of bytes the value has.
  value_use judge(const value_rule& rule, std::string_view value, std::uint8_t kinds);
  bool has_forms(value_forms forms, std::string_view value, std::uint8_t kinds) const;

  read_names names_;
  std::vector<columns::word_overlap> words_;
  bool any_case_;
};

// Whether a line that begins with this text certainly is no JSON.
bool begins_without_json(std::string_view text);

}  // namespace oklog
