#include "input/file/file_records.h"

#include <algorithm>
#include <utility>

#include "input/file/line_signs.h"
#include "input/file/message_starts.h"
#include "oklog/base/text.h"
#include "oklog/query/field_texts.h"

namespace oklog::input {
namespace line_signs {
namespace {

// An exception's message may have this many further lines that are not indented.
constexpr std::size_t message_lines_max = 20;

// Implements the heuristics of `multiline: auto`. Earlier lines affect how a line is classified.
class multiline_heuristics {
 public:
  multiline_heuristics(std::string_view lines, std::vector<std::uint32_t>& starts, bool is_earlier)
      : lines_(lines),
        starts_(starts),
        first_(starts.size()),
        closed_(first_),
        is_earlier_(is_earlier) {}

  void take(std::string_view line) {
    const auto at = static_cast<std::uint32_t>(line.data() - lines_.data());
    next_ = at + line.size() + 1;
    line = without_colours(line);
    if (line.empty() && (goes_on(line) || framed_ || traced_)) return;
    const bool blank = says_nothing(line);
    const bool in_dump = within_ >= trace::python && within_ <= trace::go;
    if (blank || begins_record(line)) {
      if (in_dump && !blank) closed_ = starts_.size();
      framed_ = framed_ && blank;
      starts_.push_back(at);
      if (!blank) note_start(line);
      return;
    }
    // The record continues, so any blank lines before this line belong to it.
    while (starts_.size() > first_ && says_nothing(line_at(starts_.back()))) starts_.pop_back();
    if (open_) open_ = std::min(*open_, starts_.size());
    if (begins_cause(line) || (!in_dump && begins_with_exception(line))) open_message();
    if (links_exceptions(line) && !in_dump) join_message(at, true);
    if (trim_left(line).starts_with("... ") && begins_with_any(line, {" ", "\t"})) close_message();
    if ((framed_ && !open_) || !is_frame(line)) return;
    close_message();
    if (std::exchange(framed_, true)) return;
    const bool has_message = within_ == trace::none || within_ == trace::php;
    if (has_message) join_message(at, begins_with_any(line, {"\tat ", "   at "}));
    closed_ = starts_.size();
  }

  // Returns the offset of the first record that later lines may still change, because a message of
  // several lines is only recognized when the stack frames below it arrive.
  std::size_t unsettled() {
    std::size_t from = std::min({lines_.size(), context_, undecided_});
    std::size_t n = starts_.size();
    if (open_ && *open_ > first_) {
      n = *open_;
      from = std::min<std::size_t>(from, starts_[n - 1]);
    }
    for (; n > closed_ && starts_.size() - n <= message_lines_max; --n) {
      if (header_of(line_at(starts_[n - 1])) <= header::none) continue;
      // A logged trace may follow even a harmless message, after a blank line.
      const bool may_grow =
          starts_[n - 1] == last_start(starts_.size()) || introduces_trace(starts_[n - 1]);
      return may_grow ? std::min<std::size_t>(from, starts_[n - 1]) : from;
    }
    return from;
  }

  // Removes the starts of the lines that have no timestamp, except before the first timestamp.
  void keep_dated() {
    header last = header::unknown;
    std::size_t kept = first_;
    for (std::size_t n = first_; n < starts_.size(); ++n) {
      const std::string_view line = line_at(starts_[n]);
      if (begins_with_time(trim_left(line))) {
        last = header::leading_time;
      } else if (is_dated(line) && begins_other_message(line, last)) {
        last = header::inner_time;
      } else if (last != header::unknown) {
        continue;
      }
      starts_[kept++] = starts_[n];
    }
    starts_.resize(kept);
  }

 private:
  enum class trace { none, python, python_ended, python_chained, go, php, rust, causes, node };

  std::string_view without_colours(std::string_view line) {
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.find('\x1b') == line.npos) return line;
    const std::string_view plain = texts_.uncoloured(line);
    // A logger may pad a coloured level, which must not make the line look indented.
    const bool padded = plain.starts_with(' ') && !line.starts_with(' ');
    return padded && within_ == trace::none && !is_frame(plain) ? trim_left(plain) : plain;
  }

  std::size_t end_of_line(std::size_t at) const {
    return std::min(lines_.find('\n', at), lines_.size());
  }

  std::string_view line_at(std::size_t at) {
    return at < lines_.size() ? without_colours(lines_.substr(at, end_of_line(at) - at)) : "";
  }

  // Returns the line below the current line or, if `skip` is true, the line below that one.
  std::string_view line_below(bool skip = false) {
    return line_at(skip ? end_of_line(next_) + 1 : next_);
  }

  // Returns the line that holds the level and message of the record at offset `at`.
  std::string_view message_at(std::size_t at) {
    const std::string_view line = line_at(at);
    if (!is_jul_header(line)) return line;
    const std::string_view second = line_at(end_of_line(at) + 1);
    return is_jul_message(second) ? second : line;
  }

  // Returns the offset of the last of the first `count` records that is not blank, or else the end.
  std::size_t last_start(std::size_t count) {
    for (std::size_t n = count; n > first_; --n) {
      if (!says_nothing(line_at(starts_[n - 1]))) return starts_[n - 1];
    }
    return lines_.size();
  }

  std::string_view last_message() { return message_at(last_start(starts_.size())); }

  header header_of(std::string_view line) {
    if (line.empty() || begins_traceback(line) || begins_with_exception(line)) {
      return header::unknown;
    }
    if (begins_with_time(trim_left(line)) || is_jul_header(line)) return header::leading_time;
    if (is_dated(line)) return header::inner_time;
    if (leading_level(trim_left(line)) != line_level::none) return header::leading_level;
    return level_of(line) == line_level::none ? header::none : header::inner_level;
  }

  bool is_logged_line(std::string_view line) const { return !is_earlier_ && is_logger_line(line); }

  // Notes that the last record ends in an exception, whose message may have further lines.
  void open_message() {
    open_ = starts_.size();
    logger_line_ = line_at(last_start(starts_.size()));
  }

  // Joins the lines since open_message(), now that a part of the same trace has followed them.
  void close_message() {
    if (!open_) return;
    starts_.resize(std::min(starts_.size(), *open_));
    closed_ = std::min(closed_, starts_.size());
    traced_ = true;
    open_.reset();
  }

  // Updates the state for a record that begins with this line.
  void note_start(std::string_view line) {
    if (!begins_traceback(line)) context_ = lines_.npos;
    const bool thrown =
        begins_with_exception(line) ||
        begins_with_any(line, {"panic: ", "Exception in thread ", "Unhandled exception"});
    if (thrown) return open_message();
    if (!open_) return;
    const bool ends = starts_.size() - *open_ > message_lines_max || within_ != trace::none ||
                      begins_crash_report(line) || is_logged_line(line) ||
                      begins_other_message(line, header_of(logger_line_));
    if (ends) open_.reset();
  }

  // Returns true if a stack trace that directly follows this record was logged with it. Any other
  // trace becomes a separate record, so that it does not inherit this line's lower level. JSON
  // loggers put their traces inside the object.
  bool introduces_trace(std::size_t record) {
    const std::string_view line = message_at(record);
    const bool is_json = line.starts_with('{') && trim_right(line).ends_with('}');
    if (is_json || begins_with_exception(line)) return false;
    const line_level level = level_of(line);
    if (level != line_level::none) return level >= line_level::warn;
    // A JVM in another language writes levels that are unknown here.
    return reports_failure(line) || is_jul_header(line_at(record));
  }

  // Joins the lines of a multiline error message, which look like separate records until the first
  // stack frame arrives at offset `frame`. `logged` is true if even a line without a level above
  // the exception is likely to be a logger's. The search stops at the nearest logger line or
  // earlier trace.
  void join_message(std::size_t frame, bool logged) {
    std::size_t kept = starts_.size();
    bool named = false;
    bool adjacent = true;  // True until a line is found between this record and record `kept`.
    for (std::size_t n = kept; n > first_ && starts_.size() - n <= message_lines_max; --n) {
      const std::string_view line = message_at(starts_[n - 1]);
      if (says_nothing(line)) continue;
      if (n <= closed_) break;
      const std::size_t end = n == starts_.size() ? frame : starts_[n];
      const std::string_view text = lines_.substr(starts_[n - 1], end - starts_[n - 1] - 1);
      const bool is_class = logged && !named && begins_with_class(line);
      const bool names =
          is_class || (!named && (has_exception_name(text) || names_ruby_error(line)));
      const bool thrown = is_class || begins_with_exception(line);
      if (!thrown && (begins_message(line) || header_of(line_at(starts_[n - 1])) > header::none ||
                      is_logged_line(line))) {
        const bool sure = adjacent || names || level_of(line) >= line_level::error;
        if (sure && introduces_trace(starts_[n - 1])) kept = n;
        break;
      }
      if (named && (thrown || !logged)) break;
      if (names || (named && adjacent && introduces_trace(starts_[n - 1]))) kept = n;
      if (names && !thrown) break;
      named = named || names;
      adjacent = kept == n;
    }
    starts_.resize(kept);
  }

  static bool names_error(std::string_view line) {
    return line.find("rror") != line.npos || line.find("xception") != line.npos;
  }

  bool begins_record(std::string_view line) {
    if (std::exchange(below_header_, false) && is_jul_message(line)) return false;
    if (begins_traceback(line)) return enter_python(trace::python);
    if (line.starts_with("  + Exception Group Traceback (most recent call last)")) {
      return enter_python(trace::python_ended);  // The exception is indented like the frames.
    }
    if (line.ends_with("RemoteTraceback: ")) return enter_python(trace::python_chained);
    if (links_exceptions(line)) {
      close_message();
      lines_left_ = 1;
      return enter(trace::python_chained);
    }
    if (line.starts_with("goroutine ") && digits_in(line.substr(line.find(' ') + 1)) > 0) {
      const bool panicked = open_ && logger_line_.starts_with("panic: ");
      if (panicked) close_message();
      return std::exchange(within_, trace::go) != trace::go && !panicked && stands_alone();
    }
    if (begins_with_any(line, {"panic: ", "fatal error: ", "runtime: "})) {
      within_ = trace::go;
      traced_ = true;
      return true;
    }
    if (within_ != trace::none && is_logged_line(line)) within_ = trace::none;
    if (within_ == trace::node && !begins_message(line)) return !goes_on(line);
    if (line[0] == ' ' || line[0] == '\t') {
      if (!is_padded_message(line)) return false;
      within_ = trace::none;
      traced_ = false;
      return true;
    }
    // Node pads the numbers of native frames, so they are not indented from the tenth onwards.
    if (digits_in(line) == 2 && line.substr(2).starts_with(": 0x")) return false;
    if (within_ != trace::none && !ends_trace(line) && goes_on(line)) return false;
    if (line.starts_with("Stack trace:") || is_numbered_frame(line)) return enter(trace::php);
    if (line == "Causes:") return enter(trace::causes);
    const bool panicked = line.ends_with(':') && line.find(" panicked at ") != line.npos;
    within_ = panicked ? trace::rust : trace::none;
    if (is_part(line)) return false;
    if (is_go_function(line)) return !framed_ && !std::exchange(go_frames_, true) && stands_alone();
    go_frames_ = false;
    if (begins_with_class(line) && is_logged_trace()) return false;
    if (names_exception(line) || names_ruby_error(without_tags(line))) return stands_alone();
    if (begins_with_exception(line) && follows_logged_error()) return stands_alone();
    if (is_script_place(line)) enter_node();
    below_header_ = is_jul_header(line);
    traced_ = false;
    return true;
  }

  // Returns true if the layout shows that the trace on this line belongs to a harmless message.
  bool is_logged_trace() {
    if (is_earlier_ || traced_ || framed_) return false;
    const std::size_t record = last_start(starts_.size());
    const line_level level = level_of(message_at(record));
    if (level == line_level::none || level >= line_level::warn) return false;
    const trace_layout layout =
        layout_of_trace(line_at(record), lines_, lines_.rfind('\n', next_ - 2) + 1);
    if (!layout.is_complete) undecided_ = std::min(undecided_, record);
    traced_ = layout.is_logged && !line_at(record).starts_with('{');
    if (traced_) open_message();
    return traced_;
  }

  // Zap and pkg/errors print Go frames without a goroutine's header, and without arguments.
  bool is_go_function(std::string_view line) {
    const bool indented_below = next_ < lines_.size() && lines_[next_] == '\t';
    return indented_below && line.find(' ') == line.npos && is_go_place(line_below());
  }

  // Returns true if a line such as "TypeError: why" belongs to the record above, even if no frames
  // follow it.
  bool follows_logged_error() {
    const std::size_t at = last_start(starts_.size());
    return header_of(line_at(at)) >= header::inner_time &&
           level_of(message_at(at)) >= line_level::error;
  }

  // Node prints a script's name, a source line and a line of carets above an uncaught exception.
  void enter_node() {
    const std::string_view carets = trim_left(line_below(true));
    if (carets.starts_with('^')) within_ = trace::node;
    const bool is_complete = end_of_line(next_) + 1 < lines_.size();
    if (!is_complete) undecided_ = std::min(undecided_, lines_.rfind('\n', next_ - 2) + 1);
    lines_left_ = 2;
  }

  // Joins the lines of an error message above a traceback, such as those that asyncio logs.
  void join_logged_error() {
    if (traced_ || framed_) return;
    for (std::size_t n = starts_.size(); n > closed_ && starts_.size() - n <= message_lines_max;
         --n) {
      const std::string_view line = line_at(starts_[n - 1]);
      if (line.empty() || (header_of(line) == header::none && !is_logged_line(line))) continue;
      if (level_of(line) >= line_level::error && introduces_trace(starts_[n - 1]))
        starts_.resize(n);
      return;
    }
  }

  // Returns true if the traceback that begins now is a separate record.
  bool enter_python(trace part) {
    lines_left_ = part == trace::python_chained ? 1 : 0;
    open_.reset();
    if (std::exchange(within_, part) == trace::python_chained) return false;
    join_logged_error();
    const std::size_t before = last_start(starts_.size());
    python_header_ = header_of(line_at(before));
    if (!stands_alone()) return false;
    context_ = before;
    return true;
  }

  bool ends_trace(std::string_view line) {
    if (within_ == trace::python && name_in(line).size() + 1 < line.size() &&
        line[name_in(line).size()] != ':') {
      return begins_message(line) || (!is_box_line(line) && !line.starts_with("> File ") &&
                                      begins_other_message(line, python_header_));
    }
    if (within_ != trace::python_ended && within_ != trace::python_chained) {
      return begins_message(line);
    }
    if (is_box_line(line)) return false;
    const bool has_frames = is_frame(line_below()) || is_frame(line_below(true));
    return (has_frames && begins_with_exception(line)) || begins_crash_report(line) ||
           begins_other_message(line, python_header_);
  }

  bool enter(trace of) {
    within_ = of;
    return false;
  }

  // Returns true if the trace that begins now does not belong to the record before it.
  bool stands_alone() {
    const bool has_trace = std::exchange(traced_, true) || framed_;
    return has_trace || !introduces_trace(last_start(starts_.size()));
  }

  // Some loggers pad their level or time on the left, as in " WARN x", so indentation alone does
  // not make a continuation.
  bool is_padded_message(std::string_view line) {
    const std::string_view text = trim_left(line, " ");
    if (begins_with_time(text) && level_of(text) != line_level::none) return true;
    if (is_dated(line)) return true;  // Zabbix pads its process ID.
    const line_level level = leading_level(text);
    if (level == line_level::none) return false;
    if (line.size() - text.size() == 1) return true;
    // Rich omits a time that repeats, and ends the line with the caller's place.
    if (trim_right(line, "0123456789 ").ends_with(".py:")) return true;
    if (level < line_level::error || within_ != trace::none || framed_) return false;
    return level_of(last_message()) < line_level::error && !has_exception_name(last_message());
  }

  static bool is_part(std::string_view line) {
    if (begins_with_any(line, {"Caused by:", "Suppressed:", "Wrapped by:", "}", "]", ")", "... ",
                               "\"}", "[stacktrace]", "[previous exception]", "--- End of ",
                               "---> ", "<---", "Information for", "Did you mean?",
                               "stack backtrace:", "note: run with `RUST_BACKTRACE", "Node.js v",
                               "Stack (most recent call last):"})) {
      return true;
    }
    return is_dated_frame(line) || is_ruby_frame(without_tags(line));
  }

  // Returns true if the line continues the current stack trace.
  bool goes_on(std::string_view line) {
    switch (within_) {
      case trace::none:
        return false;
      case trace::go:
        return line.empty() || is_go_call(line) ||
               begins_with_any(line,
                               {"created by ", "[signal ", "exit status", "...", "runtime stack:"});
      case trace::python:  // The exception follows its frames.
        if (!line.empty() && !is_box_line(line) && !line.starts_with("> File ")) end_python(line);
        return true;
      case trace::python_ended:
        if (line.empty() || is_box_line(line) || line == R"(""")") return true;
        if (lines_left_ == 0) return false;
        --lines_left_;
        return true;
      case trace::python_chained:  // Rich wraps the sentence, and a cause may have no frames.
        if (begins_with_exception(line)) end_python(line);
        return line.empty() || within_ == trace::python_ended || std::exchange(lines_left_, 0) > 0;
      case trace::node:
        if (lines_left_ > 0) {
          --lines_left_;
        } else if (!line.empty()) {
          within_ = trace::none;
          traced_ = true;
          open_message();
        }
        return true;
      case trace::php:
        return line.starts_with("Next ") && names_error(line);
      case trace::causes:  // Rails lists causes as "PG::Error (why)".
        return line.ends_with(')') && line.substr(name_in(line).size()).starts_with(" (");
      case trace::rust:  // This line is the panic message.
        within_ = trace::none;
        return !line.empty();
    }
    return false;
  }

  // Nothing marks the end of a Python exception's message and notes, so they continue until the
  // next log message. That is not possible in a log whose messages have neither time nor level.
  void end_python(std::string_view exception) {
    within_ = trace::python_ended;
    const bool lists_errors = exception.find(" validation error") != exception.npos;
    lines_left_ = python_header_ != header::none || lists_errors ? message_lines_max : 0;
    open_message();
  }

  std::string_view lines_;
  std::size_t next_ = 0;  // The offset of the line below the current line.
  std::vector<std::uint32_t>& starts_;
  std::size_t first_;   // The index of the first entry that this object adds to `starts_`.
  std::size_t closed_;  // The number of records up to and including the last complete trace.
  trace within_ = trace::none;
  bool framed_ = false;        // True if the current record has stack frames.
  bool traced_ = false;        // True if the current record contains the first line of a trace.
  bool go_frames_ = false;     // True if the current record has Go frames without a header.
  bool below_header_ = false;  // True if the previous line was a header of java.util.logging.
  // The number of records up to and including an exception that is still waiting for its frames.
  std::optional<std::size_t> open_;
  std::string_view logger_line_;  // The first line of that exception's record.
  header python_header_ = header::unknown;
  std::size_t lines_left_ = 0;  // The number of unindented lines that may still join the trace.
  // The offset of a record that is needed again to classify the last lines in the same way.
  std::size_t context_ = std::string_view::npos;
  // The offset of a line that can only be classified once more lines follow it.
  std::size_t undecided_ = std::string_view::npos;
  bool is_earlier_;  // See record_starts::use_earlier_rules().
  field_texts texts_;
};

}  // namespace
}  // namespace line_signs

result<record_starts> record_starts::make(const std::string& how) {
  record_starts out;
  if (how == "auto") return out;
  out.dated_ = how == "dated";
  if (out.dated_) return out;
  TRY_LET(out.pattern_, matcher::make(how, true));
  return out;
}

std::size_t record_starts::find(std::string_view lines, std::vector<std::uint32_t>& starts) const {
  if (pattern_) {
    std::vector<line_hit> hits;
    pattern_->find_in_lines(lines, hits);
    std::transform(hits.begin(), hits.end(), std::back_inserter(starts),
                   [](const line_hit& hit) { return hit.begin; });
    return lines.size();
  }
  line_signs::multiline_heuristics signs(lines, starts, is_earlier_);
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t feed = std::min(lines.find('\n', at), lines.size());
    signs.take(lines.substr(at, feed - at));
    at = feed + 1;
  }
  const std::size_t unsettled = signs.unsettled();
  if (dated_) signs.keep_dated();
  return unsettled;
}

}  // namespace oklog::input
