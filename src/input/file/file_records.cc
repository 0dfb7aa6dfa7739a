#include "input/file/file_records.h"

#include <algorithm>
#include <array>

#include "oklog/base/text.h"
#include "oklog/intake/event_time.h"

namespace oklog::input {
namespace {

// In 2100, unix ms: that a line has a date is all that counts here.
constexpr std::uint64_t after_all_dates = 4'102'444'800'000;

bool begins_with_any(std::string_view line, std::initializer_list<std::string_view> beginnings) {
  return std::any_of(beginnings.begin(), beginnings.end(),
                     [line](std::string_view b) { return line.starts_with(b); });
}

std::size_t digits_in(std::string_view text) {
  return std::min(text.find_first_not_of("0123456789"), text.size());
}

// The name that begins a line, as exceptions have them: "java.lang.IllegalStateException".
std::string_view name_in(std::string_view line) {
  constexpr std::string_view others = "_$.:";
  std::size_t end = 0;
  while (end < line.size()) {
    const char c = line[end];
    if (!is_alphanumeric(c) && others.find(c) == others.npos) break;
    ++end;
  }
  while (end > 0 && line[end - 1] == ':') --end;
  return line.substr(0, end);
}

// "MyException: why", "Npgsql.PostgresException (0x80004005): why"
bool begins_with_exception(std::string_view line) {
  const std::string_view name = name_in(line);
  const std::string_view behind = line.substr(name.size());
  const bool ends = behind.empty() || behind[0] == ':' || behind.starts_with(" (0x");
  return ends &&
         (name.ends_with("Exception") || name.ends_with("Error") || name.ends_with("Throwable"));
}

// Loggers put a line of their own before it; scripts print "TypeError: why" without one.
bool names_exception(std::string_view line) {
  return begins_with_exception(line) && name_in(line).find('.') != line.npos;
}

// Rails: "ActiveRecord::RecordNotFound (why):"
bool names_ruby_error(std::string_view line) {
  if (!line.ends_with("):") || line[0] < 'A' || line[0] > 'Z') return false;
  return line.substr(name_in(line).size()).starts_with(" (");
}

// "app/a.rb:3:in `b'"; what is raised there stands behind such a place: "...: why (RuntimeError)"
bool is_ruby_frame(std::string_view line) {
  if (!line.ends_with('\'')) return false;
  const std::size_t in = std::min(line.find(":in `"), line.find(":in '"));
  if (in == line.npos || in == 0 || !is_digit(line[in - 1])) return false;
  return line.substr(0, in).find(' ') == line.npos;
}

// "#0 /srv/shop/order.php(7): pay()", "#1 {main}", "#2  0x00007f in main () at a.c:3"
bool is_numbered_frame(std::string_view line) {
  if (!line.starts_with('#')) return false;
  const std::size_t digits = digits_in(line.substr(1));
  const std::string_view rest = line.substr(1 + digits);
  return digits > 0 && rest.starts_with(' ') && rest.find_first_of("({") != rest.npos;
}

// Rails puts the same tags in front of each line: "[4f7c] app/a.rb:3:in `b'".
std::string_view without_tags(std::string_view line) {
  while (line.starts_with('[')) {
    const std::size_t end = line.find("] ");
    if (end == line.npos || line.substr(0, end).find(' ') != line.npos) break;
    line.remove_prefix(end + 2);
  }
  return line;
}

// A line with only tags also counts as blank.
bool says_nothing(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line.empty() || (line[0] == '[' && without_tags(line).find_first_not_of(' ') == line.npos);
}

// Xdebug dates each line of its own: "[22-Dec-2026 10:00:00 UTC] PHP   1. {main}() /srv/a.php:0"
bool is_dated_frame(std::string_view line) {
  const std::size_t end = line.starts_with('[') ? line.find("] PHP ") : line.npos;
  if (end != line.npos) line.remove_prefix(end + 2);
  return begins_with_any(line, {"PHP Stack trace:", "PHP   "});
}

bool is_dated(std::string_view line) {
  intake::event_time dates(after_all_dates);
  dates.set_slashes(date_text::order::day_first);  // in either order it is one
  return dates.own_date(line).has_value();
}

// The heuristics of `multiline: auto`. Earlier lines decide how the next one is read.
class usual_signs {
 public:
  usual_signs(std::string_view lines, std::vector<std::uint32_t>& starts)
      : lines_(lines), starts_(starts), first_(starts.size()) {}

  void take(std::string_view line) {
    const auto at = static_cast<std::uint32_t>(line.data() - lines_.data());
    if (line.ends_with('\r')) line.remove_suffix(1);
    if (line.empty() && goes_on(line)) return;
    const bool blank = says_nothing(line);
    if (blank || begins_record(line)) {
      framed_ = framed_ && blank;
      starts_.push_back(at);
      return;
    }
    // Blank lines within a record.
    while (starts_.size() > first_ && says_nothing(line_at(starts_.back()))) starts_.pop_back();
    if (framed_ || !is_frame(line)) return;
    framed_ = true;
    join_message(line.starts_with("\tat ") || line.starts_with("   at "));
  }

 private:
  enum class trace { none, python, python_ended, go, php, rust, causes };

  std::string_view line_at(std::size_t at) const {
    return lines_.substr(at, std::min(lines_.find('\n', at), lines_.size()) - at);
  }

  static bool is_frame(std::string_view line) {
    const std::size_t text = line.find_first_not_of(" \t");
    if (text == line.npos) return false;
    return (text > 0 && begins_with_any(line.substr(text), {"at ", "from "})) ||
           is_numbered_frame(line) || is_ruby_frame(without_tags(line)) ||
           line.starts_with("Stack trace:");
  }

  // An error message of several lines looks like separate records until its first frame arrives;
  // this joins them. `logged`: the runtime's loggers put their own line above the exception.
  void join_message(bool logged) {
    constexpr std::size_t lines_max = 20;
    std::size_t kept = starts_.size();
    bool named = false;
    for (std::size_t n = kept; n > first_ && starts_.size() - n < lines_max; --n) {
      const std::string_view line = line_at(starts_[n - 1]);
      const bool dated = is_dated(line);
      if (dated || (!named && names_error(line))) kept = n;
      if (dated || named) break;
      named = names_error(line);
      if (named && !(logged && begins_with_exception(line))) break;
    }
    starts_.resize(kept);
  }

  static bool names_error(std::string_view line) {
    return line.find("rror") != line.npos || line.find("xception") != line.npos;
  }

  bool begins_record(std::string_view line) {
    if (line.starts_with("Traceback (most recent call last)")) return enter(trace::python);
    if (line.starts_with("goroutine ")) return enter(trace::go);
    if (begins_with_any(line, {"panic: ", "fatal error: ", "runtime: "})) {
      within_ = trace::go;
      return true;
    }
    if (line[0] == ' ' || line[0] == '\t') return false;
    if (goes_on(line)) return false;
    if (line.starts_with("Stack trace:") || is_numbered_frame(line)) return enter(trace::php);
    if (line == "Causes:") return enter(trace::causes);
    const bool panicked = line.ends_with(':') && line.find(" panicked at ") != line.npos;
    within_ = panicked ? trace::rust : trace::none;
    return !is_part(line);
  }

  bool enter(trace of) {
    within_ = of;
    return false;
  }

  static bool is_part(std::string_view line) {
    if (begins_with_any(line, {"Caused by:", "Suppressed:", "Wrapped by:", "}", "]", ")", "... ",
                               "\"}", "[stacktrace]", "[previous exception]", "--- End of ",
                               "---> ", "<---", "Information for", "Did you mean?",
                               "stack backtrace:", "note: run with `RUST_BACKTRACE"})) {
      return true;
    }
    if (names_exception(line) || is_dated_frame(line)) return true;
    const std::string_view untagged = without_tags(line);
    return names_ruby_error(untagged) || is_ruby_frame(untagged);
  }

  // Whether the line continues the current trace.
  bool goes_on(std::string_view line) {
    switch (within_) {
      case trace::none:
        return false;
      case trace::go:
        return line.empty() || line.ends_with(')') ||
               begins_with_any(line, {"created by ", "[signal ", "exit status"});
      case trace::python:  // the exception itself, behind its indented frames
        if (!line.empty()) within_ = trace::python_ended;
        return true;
      case trace::python_ended:
        return line.empty() || begins_with_any(line, {"During handling of the above exception",
                                                      "The above exception was the direct cause"});
      case trace::php:
        return line.starts_with("Next ") && names_error(line);
      case trace::causes:  // of Rails: "PG::Error (why)"
        return line.ends_with(')');
      case trace::rust:  // the message
        within_ = trace::none;
        return !line.empty();
    }
    return false;
  }

  std::string_view lines_;
  std::vector<std::uint32_t>& starts_;
  std::size_t first_;  // the index of our first start
  trace within_ = trace::none;
  bool framed_ = false;  // the record has frames
};

// A date begins a record. Where none has come yet there is nothing to join.
void find_dated(std::string_view lines, std::vector<std::uint32_t>& starts) {
  intake::event_time dates(after_all_dates);
  dates.set_slashes(date_text::order::day_first);
  bool any = false;
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t feed = std::min(lines.find('\n', at), lines.size());
    const bool dated = dates.own_date(lines.substr(at, feed - at)).has_value();
    if (dated || !any) starts.push_back(static_cast<std::uint32_t>(at));
    any = any || dated;
    at = feed + 1;
  }
}

}  // namespace

result<record_starts> record_starts::make(const std::string& how) {
  record_starts out;
  if (how == "auto") return out;
  out.dated_ = how == "dated";
  if (out.dated_) return out;
  TRY_LET(out.pattern_, matcher::make(how, true));
  return out;
}

void record_starts::find(std::string_view lines, std::vector<std::uint32_t>& starts) const {
  if (pattern_) {
    std::vector<line_hit> hits;
    pattern_->find_in_lines(lines, hits);
    std::transform(hits.begin(), hits.end(), std::back_inserter(starts),
                   [](const line_hit& hit) { return hit.begin; });
    return;
  }
  if (dated_) return find_dated(lines, starts);
  usual_signs signs(lines, starts);
  for (std::size_t at = 0; at < lines.size();) {
    const std::size_t feed = std::min(lines.find('\n', at), lines.size());
    signs.take(lines.substr(at, feed - at));
    at = feed + 1;
  }
}

}  // namespace oklog::input
