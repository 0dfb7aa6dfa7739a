// A line's text for matching, the same for stores, streams and files (rule K21): the line as a
// person sees it.
//
// It starts after a byte order mark, and after the NULs that a log begins with if it was truncated
// while being written. It ends before a trailing CR. With `characters`, each byte that is not valid
// UTF-8 counts as U+FFFD, which `.` and `[^a]` match. The line is still stored and printed
// unchanged.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "oklog/base/utf8.h"
#include "oklog/query/terminal.h"

namespace oklog {

class line_text {
 public:
  // The line outlives it.
  line_text(std::string_view line, bool characters);

  // Whether the text for matching would be the line, byte for byte. True for most lines.
  static bool is_whole(std::string_view line, bool characters) {
    if (line.empty()) return true;
    const bool begins = line.front() != '\0' && line.front() != byte_order_mark.front();
    return begins && line.back() != '\r' && (!characters || valid_utf8(line));
  }

  std::string_view view() const { return replaced_.empty() ? bytes_ : std::string_view(replaced_); }
  // The text for matching is the line itself.
  bool whole() const { return replaced_.empty() && bytes_.size() == line_.size(); }
  // Converts spans of view(), in ascending order, into the corresponding spans of the line.
  void place_in_line(std::vector<text_span>& parts) const;

 private:
  std::string_view line_;
  std::string_view bytes_;  // of the line
  std::string replaced_;    // empty if all of it is valid UTF-8
};

}  // namespace oklog
