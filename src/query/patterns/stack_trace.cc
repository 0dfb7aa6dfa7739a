#include "query/patterns/stack_trace.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>

#include "oklog/base/text.h"

namespace oklog {
namespace {

constexpr std::size_t trace_lines_max = 10'000;
constexpr std::size_t exception_name_bytes_max = 120;

// These prefixes introduce the main exception, its cause, and an exception that wraps it.
constexpr auto exception_leads = std::to_array<std::string_view>(
    {"Unhandled exception. ", "Unhandled Exception: ", "Uncaught ", "[object] ("});
constexpr auto cause_leads = std::to_array<std::string_view>(
    {"Caused by: ", "caused by: ", "---> ", "[cause]: ", "[previous exception] [object] ("});
constexpr auto wrapper_leads = std::to_array<std::string_view>({"Next ", "Wrapped by: "});
constexpr auto go_panic_leads =
    std::to_array<std::string_view>({"panic: ", "fatal error: ", "runtime error: "});

std::optional<std::string_view> after_trace_lead(std::string_view line,
                                                 std::span<const std::string_view> leads) {
  for (const std::string_view lead : leads) {
    if (line.starts_with(lead)) return line.substr(lead.size());
  }
  return std::nullopt;
}

bool is_class_name_byte(char c) {
  return is_alphanumeric(c) || c == '.' || c == '_' || c == '$' || c == '\\' || c == ':';
}

// Accepts "TypeError: x", "Error [ERR_X]: x", "ActiveRecord::RecordNotFound (x):" and "panic: x".
bool begins_with_exception(std::string_view line) {
  const std::string_view token(line.begin(), std::ranges::find_if_not(line, is_class_name_byte));
  const std::string_view type = trim_right(token, ":");
  const std::string_view rest = line.substr(type.size());
  if (rest.starts_with(" (") && type.find("::") != type.npos) return true;
  if (after_trace_lead(line, go_panic_leads)) return true;
  const bool ends =
      rest.empty() || rest[0] == ':' || rest.starts_with(" (") || rest.starts_with(" [");
  return ends && (type == "Error" || type == "Exception" || is_exception_name(type));
}

// Returns the text after the location in "app.rb:3:in 'pay': no funds (RuntimeError)".
std::optional<std::string_view> ruby_exception_in(std::string_view line) {
  if (!line.ends_with(')')) return std::nullopt;
  const std::size_t end = line.find("': ", line.find(":in "));
  return end == line.npos ? std::nullopt : std::optional(line.substr(end + 3));
}

// Rails prefixes each line with the request ID, and Java prefixes an exception with its thread.
std::string_view without_trace_tags(std::string_view line) {
  const bool thread = line.starts_with("Exception in thread \"");
  const bool tagged = line.starts_with('[') && !after_trace_lead(line, exception_leads);
  const std::size_t end = thread || tagged ? line.find(thread ? "\" " : "] ") : line.npos;
  return end == line.npos ? line : line.substr(end + 2);
}

bool is_trace_frame(std::string_view line, bool indented) {
  if (line.starts_with("at ")) return indented || line.ends_with(')');
  return line == "Stack trace:" || (line.ends_with('\'') && line.find(":in ") != line.npos);
}

class trace_reader {
 public:
  // If `is_message` is true, the line may announce an exception but is never treated as one.
  void read(std::string_view whole, bool is_message);
  const trace_summary& found() const { return found_; }

 private:
  enum class awaiting : std::uint8_t { anything, python_exception, rust_panic, listed_causes };

  bool read_announcement(std::string_view line);
  bool read_awaited(std::string_view line, bool indented);
  void read_other(std::string_view line, bool indented);
  void wrap_in(std::string_view exception);

  trace_summary found_;
  awaiting awaited_ = awaiting::anything;
  std::string_view previous_;  // The last line that was not recognized.
  bool saw_frame_ = false;
  bool saw_traceback_ = false;
  bool in_group_ = false;    // True inside a Python exception group.
  bool suppressed_ = false;  // True inside a suppressed Java exception and its causes.
};

void trace_reader::read(std::string_view whole, bool is_message) {
  // Python prefixes the lines of an exception group with a vertical bar.
  if (trim_left(whole).starts_with("| ")) whole = trim_left(whole).substr(2);
  const std::string_view line = trim(whole);
  if (line.empty() || read_announcement(line) || is_message) return;
  const bool indented = line.data() != whole.data();
  if (read_awaited(line, indented)) return;
  if (!is_trace_frame(line, indented)) return read_other(line, indented);
  // The line before the first frame is the exception, whatever its class is called.
  if (!saw_frame_ && found_.exception.empty()) found_.exception = previous_;
  saw_frame_ = true;
}

bool trace_reader::read_announcement(std::string_view line) {
  if (line.starts_with("+-+-")) in_group_ = true;
  if (!line.ends_with(':')) return false;
  if (line.ends_with("Traceback (most recent call last):")) {
    if (!saw_traceback_) found_ = {};
    saw_traceback_ = true;
    awaited_ = awaiting::python_exception;
  } else if (line == "Caused by:" || line == "Causes:") {
    awaited_ = awaiting::listed_causes;
  } else if (line.find("panicked at ") != line.npos) {
    awaited_ = awaiting::rust_panic;
  } else {
    return false;
  }
  return true;
}

bool trace_reader::read_awaited(std::string_view line, bool indented) {
  if (awaited_ == awaiting::anything) return false;
  if (awaited_ == awaiting::listed_causes) {
    if (indented || begins_with_exception(line)) {
      const std::string_view unnumbered = trim_left(line, "0123456789");
      found_.root_cause = unnumbered.starts_with(": ") ? unnumbered.substr(2) : line;
      return true;
    }
  } else if (awaited_ == awaiting::python_exception) {
    // Loguru marks one frame, and some shippers indent all lines.
    if ((indented || line.starts_with("> ")) && !begins_with_exception(line)) return true;
    if (in_group_) {
      found_.root_cause = line;
    } else {
      wrap_in(line);
    }
  } else if (found_.exception.empty()) {
    found_.exception = line;
  }
  awaited_ = awaiting::anything;
  return true;
}

void trace_reader::read_other(std::string_view line, bool indented) {
  suppressed_ = line.starts_with("Suppressed: ") || (suppressed_ && indented);
  if (suppressed_) return;
  const auto wrapper = after_trace_lead(line, wrapper_leads);
  if (const auto cause = after_trace_lead(line, cause_leads)) {
    found_.root_cause = *cause;
  } else if (wrapper && (saw_frame_ || begins_with_exception(*wrapper))) {
    wrap_in(*wrapper);
  } else if (const auto ruby = ruby_exception_in(line)) {
    (found_.exception.empty() ? found_.exception : found_.root_cause) = *ruby;
  } else if (found_.exception.empty()) {
    line = without_trace_tags(line);
    const auto led = after_trace_lead(line, exception_leads);
    if (led || begins_with_exception(line)) found_.exception = led.value_or(line);
    previous_ = line;
  }
}

// Python and PHP print the root cause first.
void trace_reader::wrap_in(std::string_view exception) {
  if (found_.root_cause.empty()) found_.root_cause = found_.exception;
  found_.exception = exception;
}

}  // namespace

trace_summary summarise_trace(std::string_view text, bool after_message) {
  trace_reader reader;
  text = trim_left(text);
  for (std::size_t i = 0; i < trace_lines_max && !text.empty(); ++i) {
    reader.read(take_until(text, '\n'), after_message && i == 0);
  }
  return reader.found();
}

bool is_exception_name(std::string_view word) {
  if (word.size() <= 5 || word.size() > exception_name_bytes_max || !is_letter(word[0]))
    return false;
  if (!word.ends_with("Error") && !word.ends_with("Exception")) {
    const std::size_t last = word.find_last_of(".\\");
    if (last == word.npos || last + 1 == word.size()) return false;
    const std::string_view package = trim_right(word.substr(0, last), "s");
    const bool capital = word[last + 1] >= 'A' && word[last + 1] <= 'Z';
    if (!capital || !(package.ends_with(".error") || package.ends_with("xception"))) return false;
  }
  return std::ranges::all_of(word, is_class_name_byte);
}

}  // namespace oklog
