// Finds where entries begin by combining a log format's rule with the general rules for stack
// traces (see file_records.h). This code does no I/O.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "input/file/file_records.h"
#include "oklog/query/formats/log_format.h"

namespace oklog::input {

struct entry_starts {
  // The rule for lines without a format. If null, each such line is an entry.
  const record_starts* general = nullptr;
  // If set, `general` must be null or "auto". The lines that the format leaves undecided are
  // joined as with "auto".
  const log_format* format = nullptr;
  std::size_t format_begin = 0;  // The offset of the first line to which the format applies.

  bool joins_lines() const { return general != nullptr || format != nullptr; }
  // Works like record_starts::find(). REQUIRES: joins_lines().
  std::size_t find(std::string_view lines, std::vector<std::uint32_t>& starts) const;
  // Returns the end offsets of the entries that further lines cannot change, or of all entries if
  // `is_final` is true. REQUIRES: joins_lines().
  std::vector<std::uint32_t> complete_entries(std::string_view lines, bool is_final) const;
};

// Groups lines into entries as `multiline: auto` does, for a source that delivers one line at a
// time. The caller must limit how many lines wait, and for how long.
class entry_joiner {
 public:
  entry_joiner() = default;
  // Uses another rule instead, which must outlive the joiner. See entry_starts::format.
  explicit entry_joiner(const record_starts* general) : general_(general) {}

  // `line` has no line feed.
  void add(std::string_view line);
  // Removes the entries that further lines cannot change, or all entries if `is_final` is true.
  // Returns the number of lines in each. `format` may be null. Each call examines all waiting
  // lines, so add all available lines first.
  std::vector<std::size_t> take(const log_format* format, bool is_final);

  std::size_t waiting_bytes() const { return lines_.size(); }

 private:
  const record_starts* general_ = nullptr;
  std::string lines_;
};

}  // namespace oklog::input
