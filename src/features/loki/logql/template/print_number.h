// Numbers as Go's package fmt prints them. Each returns nothing if the verb is not for its type.
#pragma once

#include "features/loki/logql/template/print.h"

namespace oklog::logql::templates {

// With a sign and leading zeros, but not yet padded with spaces.
std::optional<std::string> integer_text(std::int64_t n, const print_style& style);
std::optional<std::string> float_text(double x, const print_style& style);

}  // namespace oklog::logql::templates
