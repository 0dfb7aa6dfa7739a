// Splits file text into batches for the sink, each with the position that follows it. Single-line
// records are grouped, and multiline records are passed individually. This code does no I/O.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "input/event_time.h"
#include "input/file/file_records.h"
#include "input/file/file_state.h"
#include "oklog/input/input.h"
#include "oklog/query/csv_rows.h"

namespace oklog::input {

struct cut_rules {
  const record_starts* starts = nullptr;  // If null, each line without a format is a record.
  event_time* times = nullptr;            // If null, lines get the current time.
  std::optional<csv_layout> csv = {};     // If set, the lines of a CSV row form one record.
  // If true, the file has been idle for a while, so an unfinished record counts as complete.
  bool quiet = false;
  // If true, no more text is expected, so a line without a line feed also counts as complete.
  bool last = false;
  bool has_more = false;    // True if the file continues after the text.
  bool is_rotated = false;  // True if the log continues in another file.
  // The start of the log's next file, which may contain the end of an unfinished line or record.
  // Set only together with `quiet` or `last`.
  std::string_view next = {};
  // The number of leading bytes to skip because they were read together with the previous file.
  by_stream<std::uint64_t> skip = {};
  // Lines longer than this are split into several records.
  std::size_t line_bytes_max = std::size_t{1024} * 1024;
  by_stream<stream_format> formats = {};  // The log formats at the position.
  bool joins_by_format = false;           // If true, `starts` must be null or "auto".
  bool dates_by_format = false;
};

// The parts of a container's line are joined if they lie within this many bytes of the file. That
// leaves space for JSON's escapes and for the other stream, even with the largest -ingest.max-line.
inline constexpr std::size_t container_span_bytes_max = std::size_t{32} * 1024 * 1024;

// A position in a file, without the file's identity.
struct cut_position {
  std::uint64_t offset = 0;
  std::uint8_t ahead_stream = 0;
  std::uint64_t ahead = 0;
  bool within_line = false;
  by_stream<std::uint64_t> taken = {};  // The number of bytes consumed from the next file.
  friend bool operator==(const cut_position&, const cut_position&) = default;
};

// The arguments for one call to sink::add().
struct cut_part {
  std::vector<piece> pieces;
  std::uint8_t stream = 0;  // The container's output stream, or 0 for other files.
  cut_position after;
};

struct cut_text {
  std::vector<cut_part> parts;
  cut_position after;            // Includes any text that was skipped after the last part.
  std::deque<std::string> made;  // Owns the decoded text that the pieces point into.
  bool has_unclosed_quote = false;
  bool has_split_line = false;       // True if a container's line could not be kept in one record.
  by_stream<stream_format> formats;  // The log formats of the parts, and at `after`.
};

// `text` is the file's content from `from.offset`, and the pieces point into it. Its size is at
// most sink::add_bytes_max (half that for UTF-16), unless a shorter read had no complete line.
cut_text cut_lines(std::string_view text, const cut_position& from, file_format format,
                   const cut_rules& rules);

}  // namespace oklog::input
