// Turns oklog's own logfmt lines into sentences for a person at a terminal.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "oklog/base/log.h"
#include "oklog/sender/ingester_finder.h"

namespace oklog::cmd {

// A parsed log line, as logger::write() receives it.
struct log_entry {
  explicit log_entry(std::string_view line);

  // Returns an empty string if the field is missing.
  std::string field(std::string_view key) const;
  // Returns "message (key: value): reason." with control characters escaped.
  std::string sentence() const;
  // These two functions recognise messages that `ingester_finder` logs.
  bool is_connect_failure() const { return message == node::connect_failure_message; }
  bool is_connect_success() const { return message == node::connect_success_message; }

  std::string message;
  std::vector<std::pair<std::string, std::string>> fields;
};

// Returns a logger that prints "oklog forward: SENTENCE" to standard error. It prints a repeated
// warning or error only once, until an info message suggests that the problem is over. Like
// make_stderr_logger(), it is thread-safe and never waits for the terminal.
std::unique_ptr<logger> make_sentence_logger();

}  // namespace oklog::cmd
