// The question "what changed?". Pure.
#pragma once

#include <cstdint>

#include "oklog/query/query.h"

namespace oklog::changes {

// What counts as usual: the ranges just before, or the same time a day or a week earlier.
enum class baseline : std::uint8_t { before, day, week };

struct request {
  // Already limited to the asker's topics. The range is from `from` to asked_to().
  query lines;
  baseline against = baseline::before;
};

}  // namespace oklog::changes
