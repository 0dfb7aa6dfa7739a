// The terms of a search that begin with the name of a field: `status>=500`, `level:error`.
#pragma once

#include <optional>

#include "oklog/query/search.h"
#include "query/search/syntax.h"

namespace oklog::grammar {

// Nothing, and the cursor stays, if no such term begins here.
std::optional<search_term> take_field_term(cursor& in);

}  // namespace oklog::grammar
