// Operators on two numbers.
#pragma once

#include <optional>

#include "features/loki/logql/syntax/tree.h"

namespace oklog::logql {

bool is_set_operator(binary_op op);
bool is_comparison(binary_op op);

// A comparison gives 0 or 1. Dividing by 0 gives NaN. REQUIRES: no set operator.
double apply_operator(binary_op op, double left, double right);

// The value of a part of a query that has only numbers.
std::optional<double> constant_of(const metric& m);

}  // namespace oklog::logql
