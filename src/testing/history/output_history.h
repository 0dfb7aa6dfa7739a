// Runs a history that puts managed outputs through several episodes, such as a raised retention
// period or the replacement of every node, and checks them with `output_oracle` (rules A5 and A6).
#pragma once

#include "testing/history/history.h"

namespace oklog::history {

// REQUIRES: plan::outputs.
outcome run_output_history(const plan& p, bool print_logs);

}  // namespace oklog::history
