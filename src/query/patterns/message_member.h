// Finds the message among the members of a JSON line.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/query/json_object.h"

namespace oklog {

// Returns true for a template such as "{Message}", which carries no information.
inline bool is_bare_template(std::string_view text) {
  return text.starts_with('{') && text.find('}') == text.size() - 1;
}

// Returns the message without decoding its escapes. A template is preferred to the rendered text.
std::optional<std::string_view> message_member(const json_object& json);
// Finds the message according to `old_shape_rules`.
std::optional<std::string_view> old_message_member(const json_object& json);

}  // namespace oklog
