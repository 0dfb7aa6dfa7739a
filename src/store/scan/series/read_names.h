// Tells which keys of a line may give a label that matters to a question (line_reading::names). It
// compares only letters and digits, so it need not know how parsers clean and join names. It errs
// on the side of yes.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/query/line_reading.h"

namespace oklog {

class read_names {
 public:
  explicit read_names(const line_reading& reading);

  // Not counting line_reading::passed.
  bool has_key(std::string_view key) const;
  bool has_member(std::string_view dotted_name) const;
  bool has_metadata(std::string_view key) const;
  // Whether a key may give that label.
  bool may_be_passed(std::string_view key) const;
  bool ignores_metadata() const { return names_.empty() && metadata_.empty() && !all_metadata_; }

  // Whether `text` has an equals sign that may follow one of all those keys. Any text may stand
  // before it, unless it `begins_line`.
  bool may_have_pair(std::string_view text, bool begins_line) const;

 private:
  struct name {
    std::string letters;  // and digits
    bool ends_with_mark;  // its last byte is neither, so neither is that of its key
  };
  static name name_of(std::string_view label);
  static bool fits(const name& n, std::string_view key);
  static bool may_end_with(const name& n, std::string_view text, bool begins_line);

  std::vector<name> names_;  // the passed one is the last, if there is one
  std::vector<std::string> paths_;
  std::vector<name> metadata_;
  bool all_metadata_;
  bool has_passed_;
};

}  // namespace oklog
