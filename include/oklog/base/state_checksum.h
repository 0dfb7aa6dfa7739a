// Protects a JSON state file with a checksum, which is the first key of the file's object:
//
//   {"checksum":"xxh3:<32 hex digits>",...}
//
// The hash covers the exact bytes that the file has without this key. Version 0.7.0 ignores the key
// and drops it when it rewrites a file, so a file without a checksum is valid.
#pragma once

#include <string>
#include <string_view>

#include "oklog/base/result.h"

namespace oklog {

// REQUIRES: `object` is the text of a JSON object, and begins with the opening brace.
std::string with_checksum(std::string_view object);

struct state_text {
  std::string json;       // The text that was passed to with_checksum().
  bool verified = false;  // False if the file has no checksum.
};
// Fails with errc::corruption unless the file is a JSON object whose checksum is right or absent.
result<state_text> verify_checksum(std::string_view file);

}  // namespace oklog
