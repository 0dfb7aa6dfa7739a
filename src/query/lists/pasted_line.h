// Finds the entries in a line that was copied from an advisory, a ticket, a feed or a terminal.
//
// Only addresses, domains, hashes and URLs are cut out of a line, and only where it begins with
// them, apart from a bullet, a date or a label. Any other line is one entry, since people also list
// names, command lines and user agents.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace oklog {

struct pasted_line {
  std::vector<std::string> entries;  // at least one; it may be empty
  std::string remark;                // what followed them
};

// REQUIRES: UTF-8, with ASCII in lower case.
pasted_line read_pasted_line(std::string_view line);

// Without what web pages and PDF files leave around a copied text: no-break and zero-width spaces,
// and the byte order marks of files that were joined.
std::string_view without_invisible_ends(std::string_view text);

}  // namespace oklog
