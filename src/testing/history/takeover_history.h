// Runs a history in which unrelated clusters and single nodes take over each other's addresses, as
// containers do, and checks that their nodes, lines and rules never mix (rule K83).
#pragma once

#include "testing/history/history.h"

namespace oklog::history {

inline bool is_takeover_seed(std::uint64_t seed) {
  return seed >= 4'990'000 && seed < 5'000'000;
}

outcome run_takeover_history(const plan& p, bool print_logs);

}  // namespace oklog::history
