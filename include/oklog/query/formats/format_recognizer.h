// Recognizes the format of a stream from its lines, and finds where the entries of a format begin.
// Both classes take one line at a time, without its line feed. Their results therefore depend only
// on the lines so far, and not on how the input was divided into reads.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "oklog/query/formats/format_set.h"

namespace oklog {

// A format that the source's name does not suggest is ruled out after this many lines, or after
// this many lines that have a timestamp or are JSON objects, and that do not fit it.
inline constexpr std::size_t recognition_lines_max = 1000;
inline constexpr std::size_t recognition_misfits_max = 5;

// Returns true if the line begins with a timestamp, or is JSON, logfmt or a web server's request.
bool begins_some_message(std::string_view line);

// The first line that identifies a format decides. No earlier line needs the format.
class format_recognizer {
 public:
  // `source` is the file's path, or the names of the unit, program or container. It is only a hint.
  format_recognizer(const format_set& formats, std::string_view source);

  // Examines the next line, and returns format().
  const format_ptr& add(std::string_view line);
  // Returns null until a format has been recognized.
  const format_ptr& format() const { return format_; }
  // Returns true if further lines cannot change the result. A format that the source's name
  // suggests is never ruled out.
  bool is_finished() const { return candidates_.empty(); }

 private:
  struct candidate {
    format_ptr format;
    bool hinted = false;
    bool custom = false;
    std::size_t lines = 0;  // The number of lines since the last one that fitted.
    std::size_t misfits = 0;
  };

  std::vector<candidate> candidates_;
  format_ptr format_;
};

// Passes the lines of `text` to a recognizer, and returns its result.
format_ptr recognize_format(const format_set& formats, std::string_view source,
                            std::string_view text);

// Finds the entry boundaries in the lines of a format. It may start at the first line of any entry.
class entry_splitter {
 public:
  // The format does not decide about an `undecided` line, so the general rules for stack traces do.
  // A line that `may_continue` belongs to the entry, unless the caller finds that it is a message
  // of its own. The caller must then call leave_entry().
  enum class verdict : std::uint8_t { begins_entry, continues_entry, undecided, may_continue };

  // The format must outlive the splitter.
  explicit entry_splitter(const log_format& format) : format_(&format) {}

  verdict next(std::string_view line);
  // Returns true, and begins an entry, if the last line begins one in this or another format.
  bool begin_entry(const line_fit& fit);
  void leave_entry() { *this = entry_splitter(*format_); }
  // Returns true if the current entry is known to have a further line.
  bool expects_more() const { return following_ > 0; }

 private:
  const log_format* format_;
  std::size_t following_ = 0;
  bool in_entry_ = false;  // True if the current entry began with a line that fits.
};

}  // namespace oklog
