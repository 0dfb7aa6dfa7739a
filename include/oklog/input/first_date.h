// When a log file begins, by its own lines: for putting rotated files in order.
#pragma once

#include <cstdint>
#include <string>

#include "oklog/env/fs.h"

namespace oklog::input {

// The first date near the start of the file, which may be compressed, in unix ms. A date without a
// zone counts as UTC. Returns 0 if there is none, or the file cannot be read. Blocks.
std::uint64_t first_date_in(env::filesystem& fs, const std::string& path);

}  // namespace oklog::input
