// Records in an alert or a managed output which version of the label rules it uses (rule K76). This
// code does no I/O.
#pragma once

#include <string>
#include <string_view>

namespace oklog::standing {

// Returns the document to save in place of `text`. `before` is the document that it replaces, or is
// empty. A rule that depends on the label rules gets the current version, unless it only changes
// the settings of a rule that uses the first version, or not all nodes support the current one.
std::string with_label_rules(std::string text, std::string_view before, bool all_nodes_support);

// Returns true if the document's query asks for the current version of the label rules.
bool has_current_label_rules(std::string_view text);

}  // namespace oklog::standing
