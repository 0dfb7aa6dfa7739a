// Reads a list as people get it, from a warning, a feed or a spreadsheet. Pure.
#pragma once

#include <string>
#include <vector>

#include "oklog/query/entry_list.h"

namespace oklog {

inline constexpr std::size_t list_file_bytes_max = std::size_t{256} << 20;

struct list_format {
  // With `exact` every line is an entry as it stands: there are no comments, and nothing is trimmed
  // or refanged.
  list_mode mode = list_mode::words;
  std::string column;  // of a CSV file: its name, or its number from 1
};

struct list_file {
  std::string text;  // canonical (entry_list.h)
  std::size_t entries = 0;
  // Sentences about all that was left out or changed, apart from comments and empty lines.
  std::vector<std::string> notes;
};

// Error: invalid; it says what to do.
result<list_file> read_list_file(std::string bytes, const list_format& format);

}  // namespace oklog
