// Examines the timestamps in a log file, to put rotated files in order and to read its dates.
#pragma once

#include <cstdint>
#include <string>

#include "oklog/base/date_text.h"
#include "oklog/env/fs.h"
#include "oklog/env/time_zones.h"

namespace oklog::input {

// Returns the first timestamp near the start of a plain or compressed file in Unix ms, or 0 if
// there is none or the file cannot be read. A timestamp without a zone counts as UTC. May block.
std::uint64_t first_date_in(env::filesystem& fs, const std::string& path);

// Returns the order of day and month if a file begins with dates such as 03/04/2026, as shown by
// its other dates or its modification time. Otherwise returns `unsaid`. May block.
date_text::order date_order_in(env::filesystem& fs, const std::string& path,
                               const env::zone_ptr& zone);

}  // namespace oklog::input
