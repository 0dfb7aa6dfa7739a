// Cuts text from a file into pieces for the sink: many lines at once if each is a record, else
// record by record. Each part has the position after it. No I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "input/event_time.h"
#include "input/file/file_records.h"
#include "input/file/file_state.h"
#include "oklog/input/input.h"

namespace oklog::input {

struct cut_rules {
  const record_starts* starts = nullptr;  // null: each line is a record
  event_time* times = nullptr;            // null: lines are dated when they are taken
  // The file has been quiet for a while: an open record counts as complete.
  bool quiet = false;
  // No more is expected: a line without a line feed also counts as complete.
  bool last = false;
  // The start of the log's next file, where an open line or record may end. Only with `quiet` or
  // `last`.
  std::string_view next = {};
  // How much of this file's start was read with the previous file, and is skipped.
  by_stream<std::uint64_t> skip = {};
  // Longer lines continue in the next record.
  std::size_t line_bytes_max = std::size_t{1024} * 1024;
};

// A position in a file, without the file's identity.
struct cut_position {
  std::uint64_t offset = 0;
  std::uint8_t ahead_stream = 0;
  std::uint64_t ahead = 0;
  bool within_line = false;
  by_stream<std::uint64_t> taken = {};  // bytes of the next file
  friend bool operator==(const cut_position&, const cut_position&) = default;
};

// What one add() takes.
struct cut_part {
  std::vector<piece> pieces;
  std::uint8_t stream = 0;  // of a container
  cut_position after;
};

struct cut_text {
  std::vector<cut_part> parts;
  cut_position after;            // may be further than the last part: what was passed over
  std::deque<std::string> made;  // decoded text that pieces point into
};

// `text`: of the file, from `from.offset` on; with at most sink::add_bytes_max bytes (half as many
// of UTF-16), or more where less held no line feed. Pieces borrow it.
cut_text cut_lines(std::string_view text, const cut_position& from, file_format format,
                   const cut_rules& rules);

}  // namespace oklog::input
