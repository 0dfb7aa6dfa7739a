// Adds faults that are timed to meet each other, because independent faults seldom reach some of
// the branches that are marked with REACHED.
#pragma once

#include <cstdint>

namespace oklog::history {

struct plan;

inline constexpr std::uint64_t first_aimed_seed = 11'500'000;

// Does nothing for lower seeds. The plan must already have its erasures, and the caller must sort
// its events afterwards.
void add_aimed_faults(plan& p);

}  // namespace oklog::history
