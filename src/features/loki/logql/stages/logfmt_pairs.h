// Reads logfmt as Loki does. Unlike in query/field_pairs.h, only whitespace separates pairs, a word
// alone is a key with an empty value, and a misplaced quote or = makes a pair invalid.
#pragma once

#include <string_view>

namespace oklog::logql {

struct logfmt_pair {
  std::string_view key;
  std::string_view value;  // as written, without its quotes
  bool escaped = false;    // the value has escapes, all of them valid
  std::string_view fault;  // if it is not empty, the rest means nothing
};

class logfmt_pairs {
 public:
  explicit logfmt_pairs(std::string_view line) : rest_(line) {}
  // False at the end. It can go on after an invalid pair.
  bool next(logfmt_pair& out);

 private:
  std::string_view take_bare();
  void take_quoted(logfmt_pair& out);
  void skip_word();

  std::string_view rest_;
};

}  // namespace oklog::logql
