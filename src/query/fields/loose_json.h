// JSON that the strict reader refuses: more text follows it, or a template or Python wrote it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace oklog {

// Removes the objects and empty arrays at the start of `text`, and returns their members as one
// valid object. Nothing if the first is beyond repair, as when it was cut off.
//
// It repairs single quotes, unescaped quotes, unknown escapes, values without quotes, missing
// values and trailing commas. Apart from escapes, values keep their bytes: filters rely on that.
std::optional<std::string> take_loose_objects(std::string_view& text);

}  // namespace oklog
