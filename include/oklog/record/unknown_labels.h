// A stream may say that its sender could not learn some of its labels (rule K28).
#pragma once

#include <string_view>

namespace oklog {

// Its value lists their names, with commas between them.
inline constexpr std::string_view unknown_names_label = "unknown_labels";

}  // namespace oklog
