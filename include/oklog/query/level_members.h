// The level that a JSON object names, under one of the names that log libraries use.
#pragma once

#include <cstdint>
#include <string_view>

#include "oklog/query/json_object.h"
#include "oklog/query/level.h"

namespace oklog {

struct level_members {
  line_level level = line_level::none;
  std::string_view message;  // as written; empty where there is none
};
level_members level_members_of(const json_object& json);

// What a member can mean for the level.
enum class level_use : std::uint8_t {
  none,
  key,      // its value may decide
  message,  // a mark, whose text is read if no key decides
  mark,     // that it is there may decide
};
// `path` has the names of the objects around the member, then its own.
level_use level_use_of(std::string_view path, char separator);

}  // namespace oklog
