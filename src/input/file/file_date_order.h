// Determines whether the day or the month comes first in a file's dates, such as 03/04/2026.
#pragma once

#include <cstdint>

#include "input/file/file_text.h"
#include "oklog/base/date_text.h"
#include "oklog/env/time_zones.h"

namespace oklog::input {

struct date_order_search {
  date_text::order order = date_text::order::unsaid;
  std::uint64_t end = 0;  // The offset at which a later search of this file can continue.
};

// Reads from `offset` until a date shows the order, but at most 1 GiB. A date shows it if one of
// its numbers exceeds 12, or if only one reading fits `written`, the file's modification time in
// Unix ms. Later lines count too, so that the result stays the same when the file grows. A null
// `zone` means UTC. May block.
result<date_order_search> find_date_order(file_text& text, file_format format, std::uint64_t offset,
                                          std::uint64_t written, const env::zone_ptr& zone);

}  // namespace oklog::input
