// Handles `${NAME}` in the values of a config.
#pragma once

#include <string_view>

#include "oklog/input/config.h"
#include "oklog/query/yaml/yaml.h"

namespace oklog::input {

// Expands a document's variables if `to.variables` has values, and otherwise adds warnings to
// `to.doubts`. Only values change, so a variable cannot alter the document's structure. Commands
// (`exec`) are left for the shell to expand. `file` is the name within a config directory, if any.
result<> apply_variables(yaml_node& document, std::string_view file, agent_config& to);

// Adds a hint to an error such as "line 3: ..." if that line of `text` contains a variable.
error with_variable_hint(error why, std::string_view text, const config_variables& variables);

}  // namespace oklog::input
