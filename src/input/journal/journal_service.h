// Decides when a journal entry's service is named after its unit instead of its program.
#pragma once

#include <string_view>

#include "input/journal/journal_entry.h"

namespace oklog::input {

// Returns the unit's name without its instance and type if the entry's program is only an
// interpreter, a launcher or a script. Otherwise returns "". `source` is the result of source_of().
std::string_view service_of_unit(const journal_entry& entry, std::string_view source);

}  // namespace oklog::input
