#include "input/file/entry_starts.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "input/file/line_signs.h"
#include "input/file/message_starts.h"
#include "oklog/base/find_bytes.h"
#include "oklog/base/text.h"
#include "oklog/query/formats/format_recognizer.h"

namespace oklog::input {
namespace {

// Applies the general rules to the undecided lines between two lines that begin an entry of a
// format. The rules see only that range, so the result is the same wherever a read begins.
class undecided_lines {
 public:
  undecided_lines(std::string_view lines, std::vector<std::uint32_t>& starts, bool is_earlier)
      : lines_(lines), starts_(starts) {
    if (is_earlier) automatic_.use_earlier_rules();
  }

  void add(std::size_t offset) { offsets_.push_back(static_cast<std::uint32_t>(offset)); }

  // Ends the current range. Returns the offset from which further lines could change its entries.
  std::size_t end_range(std::size_t end) {
    const std::size_t begin = std::exchange(begin_, end);
    if (offsets_.empty()) return end;
    found_.clear();
    const std::size_t unsettled = automatic_.find(lines_.substr(begin, end - begin), found_);
    for (std::uint32_t& start : found_) start += static_cast<std::uint32_t>(begin);
    std::ranges::set_intersection(found_, offsets_, std::back_inserter(starts_));
    offsets_.clear();
    return begin + unsettled;
  }

 private:
  std::string_view lines_;
  std::vector<std::uint32_t>& starts_;
  record_starts automatic_;
  std::size_t begin_ = 0;
  std::vector<std::uint32_t> offsets_;
  std::vector<std::uint32_t> found_;
};

// Returns true if the entry has a level that is less than `warn`.
bool is_harmless_entry(const log_format& format, std::string_view entry) {
  constexpr std::size_t heading_bytes_max = 1024;
  entry = entry.substr(0, heading_bytes_max);
  thread_local format_entry parts;
  thread_local field_reader reader;
  format.read(entry, parts, "level");
  const line_level level = parts.level != line_level::none ? parts.level : reader.level(entry);
  return level != line_level::none && level < line_level::warn;
}

// Revises the splitter's verdict about a line below `entry` as oklog 0.7.0 did.
entry_splitter::verdict verdict_in_0_7(entry_splitter::verdict role, const log_format& format,
                                       std::string_view entry, std::string_view line) {
  using verdict = entry_splitter::verdict;
  if (role == verdict::may_continue && begins_some_message(line)) return verdict::undecided;
  const bool is_failure =
      !line.empty() && is_letter(line.front()) &&
      (line_signs::names_exception(line) || line_signs::begins_traceback(line) ||
       line_signs::begins_crash_report(line) ||
       line_signs::leading_level(line) >= line_level::warn);
  return is_failure && is_harmless_entry(format, entry) ? verdict::begins_entry
                                                        : verdict::continues_entry;
}

// Finds the first line below the start of an entry that is a message of its own (rule K73).
class entry_body {
 public:
  entry_body(const log_format& format, std::string_view lines, std::size_t begin)
      : format_(&format), lines_(lines), begin_(begin) {}

  std::size_t begin() const { return begin_; }
  // Returns false if lines that are appended later may change the results so far.
  bool is_settled() const { return is_settled_; }

  // Skips the Java frames at offset `at`, which make up most of some logs. Returns their end.
  std::size_t skip_frames(std::size_t at) {
    if (in_statement_) return at;
    while (lines_.substr(at).starts_with("\tat ") || lines_.substr(at).starts_with("\t\tat ")) {
      at = std::min(lines_.find('\n', at), lines_.size() - 1) + 1;
      below_frames_ = true;
    }
    return at;
  }

  // Examines the next line that does not fit the format. It begins at offset `at`.
  bool ends_before(std::string_view line, std::size_t at) {
    using namespace line_signs;
    if (is_slow_statement() &&
        (in_statement_ || line.starts_with('#') || line.starts_with("SET "))) {
      return ends_statement(trim_right(line, "\r"));
    }
    line = trim_right(uncoloured(line), "\r");
    if (line.empty() || at < message_end_) return false;
    if (is_frame(line)) {
      below_frames_ = true;
      return false;
    }
    const std::string_view text = trim_left(line);
    if (begins_cause(line) || (text.size() < line.size() && names_exception(text))) {
      read_trace(at);
      return false;
    }
    if (text.size() < line.size()) {
      const bool is_failure = text.starts_with("+ Exception Group Traceback") ||
                              (line[0] == ' ' && leading_level(text) >= line_level::error);
      return has_own_heading(line) || (is_failure && message_end_ == 0 && is_harmless(at));
    }
    if (is_in_php_output(at)) {
      return begins_with_time(line) ||
             (line.find("\" while ") == line.npos && is_logger_line(line));
    }
    return python_lines_left_ > 0 ? ends_python_trace(line) : ends_at_unindented(line, at);
  }

 private:
  static std::string_view uncoloured(std::string_view line) {
    if (line.find('\x1b') == line.npos) return line;
    thread_local field_texts texts;
    texts.clear();
    return texts.uncoloured(line);
  }

  bool is_slow_statement() const {
    const std::string_view entry = lines_.substr(begin_);
    return entry.starts_with("# Time: ") || entry.starts_with("# User@Host: ");
  }

  bool is_harmless(std::size_t end) const {
    return is_harmless_entry(*format_, lines_.substr(begin_, end - begin_));
  }

  // nginx quotes the lines that a script has printed, and appends the request to the last of them.
  bool is_in_php_output(std::size_t at) const {
    constexpr std::size_t nginx_message_bytes_max = 4096;
    if (at - begin_ > nginx_message_bytes_max || format_->service() != "nginx") return false;
    const std::string_view entry = lines_.substr(begin_, at - begin_);
    return entry.find("sent in stderr: \"") != entry.npos && entry.find("\" while ") == entry.npos;
  }

  // MySQL writes "SET timestamp=1;" above each statement, and a semicolon after it.
  bool ends_statement(std::string_view line) {
    if (!in_statement_) {
      in_statement_ = line.starts_with("SET ") && line.find("timestamp=") != line.npos;
      quote_ = '\n';
      return false;
    }
    if (quote_ == 0 && (line_signs::begins_with_time(line) || line_signs::is_logger_line(line))) {
      return true;
    }
    in_statement_ = !line.ends_with(';');
    if (quote_ == '\n') quote_ = 0;
    for (std::size_t i = 0; in_statement_ && i < line.size(); i += line[i] == '\\' ? 2U : 1U) {
      if (line[i] == quote_) {
        quote_ = 0;
      } else if (quote_ == 0 && (line[i] == '\'' || line[i] == '"')) {
        quote_ = line[i];
      }
    }
    return false;
  }

  // Nothing marks the end of a Python exception, so it continues up to a logger's line.
  bool ends_python_trace(std::string_view line) {
    using namespace line_signs;
    const bool was_chained = std::exchange(is_chained_, links_exceptions(line));
    if (begins_traceback(line) && !was_chained) return true;
    python_lines_left_ = is_chained_ ? python_lines_max : python_lines_left_ - 1;
    return !begins_with_exception(line) && (is_logger_line(line) || begins_crash_report(line) ||
                                            begins_other_message(line, header::leading_time));
  }

  bool ends_at_unindented(std::string_view line, std::size_t at) {
    using namespace line_signs;
    const bool is_second_trace = std::exchange(below_frames_, false);
    const auto is_unrelated = [&] {
      return is_second_trace || is_slow_statement() || is_harmless(at);
    };
    const bool is_go_dump = line.starts_with("goroutine ") && line.ends_with("]:");
    if (begins_traceback(line) || names_ruby_error(line) || is_go_dump) {
      python_lines_left_ = begins_traceback(line) ? python_lines_max : 0;
      return is_unrelated();
    }
    if (begins_with_exception(line) || begins_with_class(line)) {
      const trace_layout layout = read_trace(at);
      const bool is_trace = layout.first_frame != line.npos || names_exception(line);
      if (is_trace) return is_second_trace || (!layout.is_logged && is_unrelated());
    }
    return begins_crash_report(line) || begins_with_any(line, {"panic: ", "fatal error: "}) ||
           has_own_heading(line) || (is_failure_of_command(line) && is_harmless(at));
  }

  // The lines between an exception and its first frame are the exception's message.
  line_signs::trace_layout read_trace(std::size_t at) {
    const std::string_view heading = lines_.substr(begin_, lines_.find('\n', begin_) - begin_);
    const auto layout = line_signs::layout_of_trace(uncoloured(heading), lines_, at);
    if (layout.first_frame != lines_.npos) message_end_ = layout.first_frame;
    is_settled_ = is_settled_ && layout.is_complete;
    return layout;
  }

  static constexpr int python_lines_max = 20;

  const log_format* format_;
  std::string_view lines_;
  std::size_t begin_;
  std::size_t message_end_ = 0;
  int python_lines_left_ = 0;  // The number of unindented lines that a traceback may still have.
  // The statement's open quotation mark, 0 if there is none, or a line feed before its first line.
  char quote_ = 0;
  bool in_statement_ = false;
  bool is_chained_ = false;  // True if the last unindented line announced a further traceback.
  bool below_frames_ = false;
  bool is_settled_ = true;
};

// MySQL's slow log may share a stream with another log, and only its format keeps an entry whole.
line_fit fit_to_slow_log(std::string_view line) {
  static const format_ptr slow_log = format_set().find("mysql-slow");
  const bool may_begin = line.starts_with("# Time: ") || line.starts_with("# User@Host: ");
  return may_begin ? slow_log->fit(line) : line_fit();
}

}  // namespace

std::size_t entry_starts::find(std::string_view lines, std::vector<std::uint32_t>& starts) const {
  using verdict = entry_splitter::verdict;
  if (format == nullptr) return general->find(lines, starts);
  const bool is_earlier = general != nullptr && general->is_earlier();
  entry_splitter splitter(*format);
  undecided_lines undecided(lines, starts, is_earlier);
  entry_body body(*format, lines, 0);
  std::size_t unsettled = lines.size();
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t feed = std::min(lines.find('\n', at), lines.size());
    verdict role = general != nullptr ? verdict::undecided : verdict::begins_entry;
    const std::string_view line = lines.substr(at, feed - at);
    if (at >= format_begin) role = splitter.next(line);
    if (is_earlier && (role == verdict::may_continue || role == verdict::continues_entry)) {
      role = verdict_in_0_7(role, *format, lines.substr(body.begin(), at - body.begin()), line);
      if (role != verdict::continues_entry) splitter.leave_entry();
    } else if (role == verdict::may_continue || role == verdict::undecided) {
      const bool may_be_slow = !is_earlier && at >= format_begin && format->is_multiline();
      if (may_be_slow && splitter.begin_entry(fit_to_slow_log(line))) role = verdict::begins_entry;
    }
    if (role == verdict::may_continue && body.ends_before(line, at)) {
      role = verdict::begins_entry;
      splitter.leave_entry();
    }
    if (!body.is_settled()) unsettled = std::min(unsettled, body.begin());
    if (role == verdict::begins_entry) {
      body = entry_body(*format, lines, at);
      undecided.end_range(at);
      starts.push_back(static_cast<std::uint32_t>(at));
    } else if (role == verdict::undecided) {
      undecided.add(at);
    }
    const bool may_skip = role == verdict::may_continue && feed < lines.size();
    at = may_skip ? body.skip_frames(feed + 1) : feed + 1;
  }
  return std::min(unsettled, undecided.end_range(lines.size()));
}

std::vector<std::uint32_t> entry_starts::complete_entries(std::string_view lines,
                                                          bool is_final) const {
  std::vector<std::uint32_t> ends;
  if (lines.empty()) return ends;
  const std::size_t unsettled = find(lines, ends);
  std::erase(ends, 0U);
  if (is_final) {
    ends.push_back(static_cast<std::uint32_t>(lines.size()));
    return ends;
  }
  // Each entry begins at the previous end, and is complete only if that is before `unsettled`.
  while (!ends.empty() && (ends.size() > 1 ? ends[ends.size() - 2] : 0) >= unsettled) {
    ends.pop_back();
  }
  return ends;
}

void entry_joiner::add(std::string_view line) {
  lines_ += line;
  lines_ += '\n';
}

std::vector<std::size_t> entry_joiner::take(const log_format* format, bool is_final) {
  const record_starts automatic;
  const entry_starts rule{general_ != nullptr ? general_ : &automatic, format};
  std::vector<std::size_t> sizes;
  std::size_t begin = 0;
  for (const std::size_t end : rule.complete_entries(lines_, is_final)) {
    sizes.push_back(count_line_feeds(std::string_view(lines_).substr(begin, end - begin)));
    begin = end;
  }
  lines_.erase(0, begin);
  return sizes;
}

}  // namespace oklog::input
