// Finds the message among the members of a JSON line.
#pragma once

#include <optional>
#include <string_view>

#include "oklog/query/json_object.h"

namespace oklog {

// "{Message}" says nothing.
inline bool is_bare_template(std::string_view text) {
  return text.starts_with('{') && text.find('}') == text.size() - 1;
}

// As written, with its escapes. A template is preferred to the text that was made from it.
std::optional<std::string_view> message_member(const json_object& json);
// By old_shape_rules.
std::optional<std::string_view> old_message_member(const json_object& json);

}  // namespace oklog
