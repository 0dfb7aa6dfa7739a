// The level that a JSON object names, under one of the names that log libraries use.
#pragma once

#include <cstdint>
#include <string_view>

#include "oklog/query/level.h"
#include "oklog/query/json_object.h"

namespace oklog {

struct level_members {
  line_level level = line_level::none;
  std::string_view message;  // as written; empty where there is none
};
level_members level_members_of(const json_object& json);

// What the member of an object with this name can mean for the level.
enum class level_use : std::uint8_t {
  none,
  key,      // its value, or that it is there, may decide
  message,  // its text is read if no key decides; a `level` inside it may count as a key
};
level_use level_use_of(std::string_view name);

}  // namespace oklog
