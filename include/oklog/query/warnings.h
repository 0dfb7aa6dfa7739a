// Checks a query for likely mistakes without reading any lines. The commands, saved rules, the web
// UI and the MCP server all get their warnings from here. A warning never changes what matches.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "oklog/query/query.h"

namespace oklog {

enum class warning_level : std::uint8_t {
  hint,      // Correct queries often look like this, so it is shown only if nothing was found.
  probable,  // This is also shown if nobody will see an empty result, as with a saved rule.
  certain,   // This is always shown.
};

struct query_warning {
  std::string code;
  warning_level level;
  std::string parameter;  // The name of the parameter that has the mistake, such as `q`.
  std::string argument;   // The text that the message quotes.
  std::string other;      // The suggested replacement, or the argument that conflicts with it.
  std::string text;       // The message in English. All texts are safe to print on a terminal.
};

// Returns the warnings of at least the level `least`. `asked` holds the parameters of a query,
// preferably with `search` as it was typed. The parameter `only` is checked as the value of a mute.
std::vector<query_warning> query_warnings(const parameters& asked,
                                          warning_level least = warning_level::probable);

// Adds the key "warnings" to a response, which must be a JSON object, if the query has any.
std::string with_warnings(std::string response, const parameters& asked);

}  // namespace oklog
