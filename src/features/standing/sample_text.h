// Shortens the lines and fields that a notification quotes. This code does no I/O.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

namespace oklog::standing {

inline constexpr std::size_t alert_line_bytes_max = 300;

// Returns valid UTF-8 in which each line is truncated to `alert_line_bytes_max`. A long stack trace
// keeps its first lines and its last unindented line, which usually names the root cause.
std::string sample_text(std::string_view text);

struct alert_rule;

// Prepares the lines of one rule for the people who read its notifications.
class line_quoter {
 public:
  // Returns a short text with the message of a wrapped line and with the parts that the rule
  // matched (see output::notice::quotes). Returns "" if sample_text() shows all of that already.
  // `value` is the value of the alert that the line belongs to.
  std::string quote(std::string_view line, const alert_rule& rule, std::string_view value);

 private:
  struct tools;
  std::shared_ptr<tools> tools_;  // Created when the first long line arrives.
};

}  // namespace oklog::standing
