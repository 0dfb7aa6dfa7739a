// Performs one read of a file on the thread pool. The read verifies that the file is still the
// same, and returns the next lines together with the position that follows them.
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

// A file that is kept open between reads.
struct open_file {
  std::shared_ptr<env::file> file;
  std::unique_ptr<file_text> text;  // Null until the first read.
};

struct read_order {
  state_ptr state;
  std::optional<allowed_paths> within = {};   // If set, the file must be in these locations.
  std::shared_ptr<open_file> opened;          // If null, state->place is opened.
  std::shared_ptr<const record_starts> starts;
  format_setting formats = {};
  bool joins_by_format = false;  // See cut_rules.
  bool dates_by_format = false;
  bool dated = false;                // If true, timestamps are taken from the lines.
  bool live = false;                 // True if any new text was written just now.
  bool anew = false;                 // True if the lines will go into new streams.
  std::string zone = {};             // For timestamps without a zone. Detected if empty.
  env::time_zones* zones = nullptr;  // This machine's time zones.
  // See cut_rules. This and `last` apply only if the text's size is still `bytes`.
  bool quiet = false;
  bool last = false;
  bool gone = false;                 // True if a scan could not find the file under any name.
  bool last_unless_written = false;  // Implies `last` if no process has the file open for writing.
  // True for a file that was empty so far. If it gets text, a scan must first check whether that is
  // a copy, or whether the log has rotated in the meantime.
  bool was_empty = false;
  std::uint64_t after_ms = 0;  // For an unread file, the last timestamp of the log's older files.
  std::uint64_t bytes = 0;     // The file's size when it was last seen, without any reserved space.
  bool expects_reserved =
      false;                     // True if the last read found only reserved space at the position.
  bool search_reserved = false;  // If true, all of the reserved space is searched for text.
  std::size_t bytes_max = sink::add_bytes_max;
  std::uint64_t now = 0;     // In Unix ms.
  std::uint64_t stamp = 0;   // `now` on the ingesters' clock, or 0 to use this machine's clock.
  std::uint64_t booted = 0;  // This machine's boot time, in Unix seconds.
  state_ptr next = {};       // The state of the log's next file, if that file is still unread.
  // Hashes of text that was already read from the start of a file, to complete the previous file's
  // last record. If one matches the start of this file, that text is skipped.
  std::vector<taken_start> taken = {};
  state_ptr before = {};      // The previous file's state, if an older version read past its end.
  bool columns = false;       // If true, the read looks for a CSV header (see csv_columns.h).
  bool fields_lines = false;  // True if the file has a `#Fields` line and may have others.
  std::string header = {};  // The `columns` label of the lines, or empty if they have none so far.
};

struct read_part {
  std::vector<piece> pieces;
  std::uint8_t stream = 0;
  state_ptr after;
};

struct file_reading {
  enum class outcome {
    read,      // The read succeeded, although it may have found no complete line.
    missing,   // The file does not exist.
    replaced,  // The path has a different inode, or may be a different file.
    changed,   // The content has changed, or the file is shorter than the saved position.
    no_text,   // The file does not contain readable text. `why` describes its format.
    failed,
  };
  outcome is = outcome::read;
  std::string why;              // Also set if a compressed file was read but is damaged.
  std::string problem;          // `why` without its advice. Empty if `why` has no advice.
  bool unclear_dates = false;   // True if the day and month are ambiguous, as in 03/04/2026.
  bool unclosed_quote = false;  // True if a CSV row has a quote that is never closed.
  bool split_line = false;      // True if a container's line could not be kept in one record.
  bool cr_lines = false;        // True if lines end in a carriage return without a line feed.
  env::file_facts facts;
  // The offset at which the file's reserved space begins (see file_zeros.h), if the read reached
  // it.
  std::optional<std::uint64_t> text_end;
  bool named = true;  // False if the file was renamed or removed.
  std::shared_ptr<open_file> opened;
  std::vector<read_part> parts;
  std::optional<std::string> columns;  // The parts' CSV columns, if requested or changed.
  state_ptr after;                     // The state after all parts and any skipped text.
  std::vector<taken_start> skipped;    // The entries of read_order::taken that match this file.
  bool ended = false;                  // True if a compressed file was read to its end.
  std::string buffer;                  // The pieces point into `buffer`, `made` or `opened`.
  std::deque<std::string> made;
};

// Opens a known file without reading it. Returns null if that fails, or if another file has taken
// its place. May block.
std::shared_ptr<open_file> open_known(env::filesystem& fs,
                                      const std::optional<allowed_paths>& within,
                                      const file_state& known);

// May block, and reuses `buffer`. `order.zones` may be null only if `order.zone` is empty.
file_reading read_more(env::filesystem& fs, const read_order& order, std::string buffer);

// Describes whether a text matches all, the beginning or none of the text read from a known file.
struct text_likeness {
  enum class degree { other, beginning, whole };
  degree is = degree::other;
  std::uint64_t end = 0;  // The end of the matching part.
};
text_likeness compare_text(file_text& text, const file_state& known);

// The information that can be derived from the first lines of a file.
struct file_opening {
  file_format format = file_format::unknown;
  std::uint64_t ms = 0;  // The first timestamp, or 0 if there is none.
  text_hash head = {};
};
// Examines the first lines of a file, which may block. `written` is its modification time.
file_opening opening_of(file_text& text, wall_time written);

// Returns a state that skips the file's existing text. May block.
result<file_state> state_at_end(env::filesystem& fs, const std::optional<allowed_paths>& within,
                                const std::string& place);
// Returns a state that skips the first `end` bytes of a copy of a known file.
result<file_state> state_of_copy(file_text& text, const file_state& known, std::uint64_t end,
                                 std::uint64_t now);

}  // namespace oklog::input
