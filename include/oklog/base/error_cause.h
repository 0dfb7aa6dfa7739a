// Describes an error with data, so that callers never have to search its message. A node sends the
// code and the values with an HTTP error response. A message may be reworded, but a code must never
// change.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

// Identifies the part of a file, document or request that is invalid.
struct error_position {
  int line = 0;                // 0 if the line is unknown.
  std::string key = {};        // A parameter, or a path such as "inputs[0].start". May be empty.
  std::string reason = {};     // The message without line and key. Empty if it names neither.
  std::string line_text = {};  // The message without the line number, if `line` is set.
};

struct error_cause {
  std::string code;  // For example, "unknown_parameter". Empty if there is nothing to send.
  std::map<std::string, std::string, std::less<>> values = {};
  // If true, another node sent this cause. It describes that node, so it is not passed on.
  bool is_remote = false;
  // These two members are not sent to clients.
  int system_error = 0;  // The errno of a failed system call, or 0.
  error_position position = {};
};

// Sets the error's code and values.
error with_cause(error e, error_cause cause);

inline bool has_cause(const error& e, std::string_view code) {
  return e.cause != nullptr && e.cause->code == code;
}

// Returns an empty string unless the error has this code and a value with this name.
std::string cause_value(const error& e, std::string_view code, std::string_view name);

error with_system_error(error e, int number);
inline int system_error_of(const error& e) {
  return e.cause == nullptr ? 0 : e.cause->system_error;
}

// These functions record a position, and put "line N: ", "KEY: " or "parsing 'NAME': " in front of
// the message.
error at_line(int line, error e);
error at_key(std::string key, error e);
error at_parameter(std::string name, error e);
// Records the key that is to blame without changing the message, unless the error has a key.
error blame_key(std::string key, error e);

inline error invalid_line(int line, std::string reason) {
  return at_line(line, fail(errc::invalid, std::move(reason)));
}
inline error invalid_key(std::string key, std::string reason) {
  return at_key(std::move(key), fail(errc::invalid, std::move(reason)));
}

// Appends `hint` to the message, and to the shorter forms of it in the error's position.
error with_hint(error e, std::string_view hint);

const error_position& error_position_of(const error& e);
// These functions return the whole message if it does not name a line or a key.
const std::string& message_without_line(const error& e);
const std::string& message_without_key(const error& e);

// Adds the key and the reason to the values that a node sends, as "key" and "reason".
error with_position_in_values(error e);
// Restores the position on the client. Returns `e` unchanged if the node sent none.
error with_position_from_values(error e);

// These codes are set in one module and tested in another.
namespace causes {
inline constexpr const char* unknown_parameter = "unknown_parameter";  // It has a "name".
inline constexpr const char* invalid_input = "invalid_input";          // It has a "name".
inline constexpr const char* invalid_template = "invalid_template";
inline constexpr const char* invalid_value = "invalid_value";  // It has a "key" and a "reason".
inline constexpr const char* no_access_keys = "no_access_keys";
inline constexpr const char* bucket_forbidden = "bucket_forbidden";
// It has a "problem", which is the message without its advice.
inline constexpr const char* unsupported_compression = "unsupported_compression";
}  // namespace causes

}  // namespace oklog
