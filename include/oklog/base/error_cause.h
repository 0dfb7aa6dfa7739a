// Gives an error a code and values, so that callers never have to search its message. A node sends
// both with an HTTP error response. A message may be reworded, but a code must never change.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

struct error_cause {
  std::string code;  // For example, "unknown_parameter".
  std::map<std::string, std::string, std::less<>> values = {};
  // If true, another node sent this cause. It describes that node, so it is not passed on.
  bool is_remote = false;
};

inline error with_cause(error e, error_cause cause) {
  e.cause = std::make_shared<const error_cause>(std::move(cause));
  return e;
}

inline bool has_cause(const error& e, std::string_view code) {
  return e.cause != nullptr && e.cause->code == code;
}

// Returns an empty string unless the error has this code and a value with this name.
inline std::string cause_value(const error& e, std::string_view code, std::string_view name) {
  if (!has_cause(e, code)) return "";
  const auto at = e.cause->values.find(name);
  return at == e.cause->values.end() ? "" : at->second;
}

// These codes are set in one module and tested in another.
namespace causes {
inline constexpr const char* unknown_parameter = "unknown_parameter";  // It has a "name".
inline constexpr const char* invalid_input = "invalid_input";          // It has a "name".
inline constexpr const char* invalid_template = "invalid_template";
inline constexpr const char* no_access_keys = "no_access_keys";
inline constexpr const char* bucket_forbidden = "bucket_forbidden";
}  // namespace causes

}  // namespace oklog
