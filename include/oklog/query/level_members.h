// Finds the level of a JSON object under the keys that logging libraries commonly use.
#pragma once

#include <cstdint>
#include <string_view>

#include "oklog/query/json_object.h"
#include "oklog/query/level.h"

namespace oklog {

struct level_members {
  line_level level = line_level::none;
  std::string_view message = {};  // Not decoded. Empty if there is no message.
  bool is_of_stream = false;      // If true, a level in `message` takes precedence over `level`.
};
level_members level_members_of(const json_object& json);

// Describes how a JSON member can affect the level.
enum class level_use : std::uint8_t {
  none,
  key,      // The member's value may determine the level.
  message,  // Like `mark`, but its text is searched for a level if no key has one.
  mark,     // The member's presence may determine the level.
};
// `path` lists the names of the enclosing objects, followed by the member's own name.
level_use level_use_of(std::string_view path, char separator);

}  // namespace oklog
