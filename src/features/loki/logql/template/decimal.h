// Exact decimal arithmetic, as Sprig's addf, subf, mulf and divf use it: 0.1 + 0.2 is 0.3.
#pragma once

#include <span>

#include "oklog/base/result.h"

namespace oklog::logql::templates {

// Applies `op` (one of + - * /) from left to right. Quotients are rounded to 16 decimals. Error:
// invalid, for NaN, infinity, division by zero, or hundreds of digits. REQUIRES: an operand.
result<double> decimal_fold(char op, std::span<const double> operands);

}  // namespace oklog::logql::templates
