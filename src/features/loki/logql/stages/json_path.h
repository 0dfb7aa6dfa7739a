// The way to one value in a JSON document, as in `| json first="servers[0].name"`.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "oklog/base/result.h"

namespace oklog::logql {

// Names of members, and numbers of elements.
using json_path = std::vector<std::variant<std::string, std::size_t>>;

// Parts are `name`, `.name`, `["any name"]` and `[0]`. Error: invalid.
result<json_path> parse_json_path(std::string_view text);

}  // namespace oklog::logql
