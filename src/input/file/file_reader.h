// One read of a file, on the pool: checks that it is still the known file, and returns its next
// lines with the position after them.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "input/file/file_cutter.h"
#include "input/file/file_state.h"
#include "input/file/file_text.h"
#include "oklog/env/fs.h"
#include "oklog/input/allowance.h"

namespace oklog::input {

// A file that is kept open between two readings.
struct open_file {
  std::shared_ptr<env::file> file;
  std::unique_ptr<file_text> text;
};

struct read_order {
  state_ptr state;
  std::optional<allowed_places> within = {};  // where it has to lie
  std::shared_ptr<open_file> opened;          // null: it is opened by state->place
  std::shared_ptr<const record_starts> starts;
  bool dated = false;                // by its own lines
  bool live = false;                 // what is new was written just now
  bool anew = false;                 // its lines go into new streams
  std::string zone = {};             // for dates without a zone; empty: detect it
  env::time_zones* zones = nullptr;  // of this machine
  bool quiet = false;                // see cut_rules; both apply only if the size is still `bytes`
  bool last = false;
  bool gone = false;                 // a survey has found it under no name
  bool last_unless_written = false;  // `last`, if nobody has it open for writing
  bool empty_copy = false;           // it was rotated and empty: a survey must judge any text
  std::uint64_t bytes = 0;
  std::size_t bytes_max = sink::add_bytes_max;
  std::uint64_t now = 0;     // unix ms
  std::uint64_t stamp = 0;   // the same by the clock that dates lines; 0: by ours
  std::uint64_t booted = 0;  // boot time of this machine, in seconds
  state_ptr next = {};       // of the log's next file, if none of that is read yet
  // What other files of the log have read of some file's start, which may be this one.
  std::vector<taken_start> taken = {};
  state_ptr before = {};  // of the previous file, if an older version read part of this one with it
  bool columns = false;   // look for a header (csv_columns.h)
  bool fields_lines = false;  // it has a line `#Fields`, and so may have further ones
};

struct read_part {
  std::vector<piece> pieces;
  std::uint8_t stream = 0;
  state_ptr after;
};

struct file_reading {
  enum class outcome {
    read,      // perhaps nothing, if no line was complete
    missing,   // there is no such file
    replaced,  // it has another inode, or may be another file
    changed,   // it holds another text, or less than was read
    no_text,   // nothing that we can read: `why` says what it is
    failed,
  };
  outcome is = outcome::read;
  std::string why;             // also of a packed file that was read, but is damaged
  bool unclear_dates = false;  // such as 03/04/2026, in a file that does not tell which is the day
  env::file_facts facts;
  bool named = true;  // false: it was renamed, or removed
  std::shared_ptr<open_file> opened;
  std::vector<read_part> parts;
  std::optional<std::string> columns;  // of these parts, where they were wanted or are new
  state_ptr after;                     // of all parts, and of what was passed over
  std::vector<taken_start> skipped;    // those of the order that fit this file
  bool ended = false;                  // packed, and read to its end
  std::string buffer;                  // pieces lie here,
  std::deque<std::string> made;        // here, or in `opened`
};

// REQUIRES: order.zones, unless it is null and no zone is named. Blocks. `buffer` is used again.
file_reading read_more(env::filesystem& fs, const read_order& order, std::string buffer);

// Whether a text is that of a known file: all that was read of it, only its beginning, or another.
struct text_likeness {
  enum class degree { other, beginning, whole };
  degree is = degree::other;
  std::uint64_t end = 0;  // of the part that is known
};
text_likeness compare_text(file_text& text, const file_state& known);

// What the first lines of a file tell.
struct file_opening {
  file_format format = file_format::unknown;
  std::uint64_t ms = 0;  // their first date; 0: none
};
// Blocks. `written`: when the file was last changed.
file_opening opening_of(file_text& text, wall_time written);

// The state for reading only what is appended from now on. Blocks.
result<file_state> state_at_end(env::filesystem& fs, const std::optional<allowed_places>& within,
                                const std::string& place);
// The same up to `end`, of a copy of a known file.
result<file_state> state_of_copy(file_text& text, const file_state& known, std::uint64_t end,
                                 std::uint64_t now);

}  // namespace oklog::input
