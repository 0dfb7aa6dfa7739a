// An access line with a status of 5xx is an error, unless it states a level.
#pragma once

#include <span>
#include <string_view>

#include "oklog/query/fields.h"

namespace oklog {

// A quick test for a number from 500 to 599 that stands alone. Only a line that passes is read.
bool mentions_failed_status(std::string_view text);

bool is_failed_status(std::string_view value);
// Whether servers log the status of their answer under this name.
bool names_http_status(std::string_view name);
// Whether the fields have such a status, and an HTTP method or a URI that shows what it is of.
bool is_failed_request(std::span<const text_field> fields);

}  // namespace oklog
