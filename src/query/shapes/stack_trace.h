// Finds the exception and its root cause in a trace of Java, Python, Go, Node, .NET, Ruby, PHP or
// Rust.
#pragma once

#include <string_view>

namespace oklog {

// Parts of the text, each within one line. Either may be empty.
struct trace_summary {
  std::string_view exception;
  std::string_view root_cause;
};

// `after_message`: the first line is a message, and so is not given back as the exception.
trace_summary summarise_trace(std::string_view text, bool after_message);

// "java.io.IOException", "S3Error", "psycopg2.errors.UniqueViolation"; but not just "Error".
bool is_exception_name(std::string_view word);

}  // namespace oklog
