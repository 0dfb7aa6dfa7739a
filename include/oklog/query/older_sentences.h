// Older nodes describe coverage gaps and some errors only in English. These functions
// turn such sentences into data when they arrive. No other code may search oklog's own messages.
#pragma once

#include <string_view>

#include "oklog/base/error_cause.h"
#include "oklog/query/coverage_gap.h"

namespace oklog {

// The gap's kind is `other` if the sentence is not recognized.
coverage_gap older_gap(const std::string& sentence);

// Returns the cause of an HTTP error response that has no code. Its code is empty if it is unknown.
error_cause older_cause(unsigned status, std::string_view sentence);

// Nodes up to version 0.6.0 name the invalid key of a document only in the message. This function
// sets the error's position from that message, unless the error already has a key.
error with_older_key(error e);

}  // namespace oklog
