// Finds the exception and its root cause in a stack trace from Java, Python, Go, Node, .NET, Ruby,
// PHP or Rust.
#pragma once

#include <string_view>

namespace oklog {

// Both members are single-line substrings of the text, and either may be empty.
struct trace_summary {
  std::string_view exception;
  std::string_view root_cause;
};

// If `after_message` is true, the first line is a message and is never returned as the exception.
trace_summary summarise_trace(std::string_view text, bool after_message);

// Accepts "java.io.IOException", "S3Error" and "psycopg2.errors.UniqueViolation", but not "Error".
bool is_exception_name(std::string_view word);

}  // namespace oklog
