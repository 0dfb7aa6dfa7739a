// Compiled regexes, of which any may match.
#pragma once

#include <re2/re2.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/result.h"
#include "oklog/query/matcher.h"

namespace oklog {

// What a regex may ask of a line beyond bytes that it names, told by the characters that it is
// written with: where these leave a doubt, the answer is yes.
struct regex_reads {
  bool begin = false;       // where the line begins
  bool end = false;         // where it ends
  bool characters = false;  // any character, or all but some: `.` and classes
  // It names characters by code, or those that are no part of a line's text for matching (`\r$`):
  // the line as it is counts, too.
  bool codes = false;

  // It can tell a line's text for matching from the line.
  bool text() const { return begin || end || characters; }
  void add(const regex_reads& other);
};

regex_reads reads_of(std::string_view regex);

// Where the class ends that begins at `at`: behind its bracket, or the regex's size.
std::size_t class_end(std::string_view regex, std::size_t at);

// The regex with each `$` also matching before a CR at its place, for a search over line ends: it
// then proposes lines that end with CR LF. Empty where that may change what else it matches.
std::string ending_before_cr(std::string_view regex);

class line_text;

struct regex_rules {
  bool ignore_case = false;
  bool literal = false;  // the patterns mean themselves
  std::int64_t memory = regex_memory_max;
  bool simple_case = false;  // only with the first two
};

re2::RE2::Options regex_options(const regex_rules& rules);

struct compiled_regex {
  compiled_regex(const std::string& pattern, const regex_rules& rules, std::int64_t memory);

  bool matches(std::string_view record) const;
  // Whether it matches the line's text for matching, or the line itself where it names codes.
  bool matches(const line_text& text, std::string_view record) const;

  re2::RE2 alone;  // asked of one record
  // Proposes in a text of many; null where it must not, or where asking each line is faster.
  std::unique_ptr<re2::RE2> over_lines;
  regex_reads reads;      // nothing, of a literal
  regex_reads overlooks;  // what of that a search over line ends does not see
};

class regexes {
 public:
  // Several become one where that is possible. Errors: as matcher::make's.
  static result<regexes> make(const std::vector<std::string>& patterns, const regex_rules& rules);

  std::size_t size() const { return all_.size(); }
  int program_size() const { return program_; }  // as RE2 measures it
  // `valid`: the record is known to be UTF-8.
  bool match(std::string_view record, bool valid = false) const;

  // Where a line that the regex may match is met first, at or behind `from`; npos where none is. A
  // regex that does not search over line ends proposes each line. REQUIRES: `from` begins a line,
  // and the last line ends with LF.
  // Not proposed are lines that match only by their text for matching (line_text.h): see
  // `overlooks`.
  std::size_t propose(std::size_t number, std::string_view text, std::size_t from) const;
  // What of the text for matching a search over line ends does not see.
  const regex_reads& overlooks() const { return overlooks_; }
  const regex_reads& reads() const { return reads_; }

 private:
  using list = std::vector<std::unique_ptr<const compiled_regex>>;
  template <class Fn>
  bool any(Fn&& matches) const;

  list all_;  // what is searched for: each one, or one made of all
  // Each one, where one was made of all: RE2 takes ` |[sS]` for a class that folds by Unicode, and
  // so finds more with the two together than with either.
  list deciding_;
  regex_reads reads_;      // all of them together
  regex_reads overlooks_;  // those that search over line ends
  int program_ = 0;
};

// RE2's parse errors in the words of Go's regexp, which OK Log's users know:
// "compiling regex: error parsing regexp: missing closing ): `(`". REQUIRES: !re.ok().
error regex_error(const re2::RE2& re);
error regex_too_large(const std::string& pattern);
// These functions return the same messages without "compiling regex: ".
std::string regex_syntax_problem(const re2::RE2& re);
std::string regex_size_problem(const std::string& pattern);

}  // namespace oklog
