// Checks, when a block is summarized, whether the built-in log formats give its lines other levels
// than the general rules do. Queries can use the stored levels wherever they do not (rule L14).
#pragma once

#include <span>
#include <vector>

#include "oklog/query/formats/log_format.h"
#include "oklog/query/line_templates.h"
#include "oklog/record/stream_labels.h"

namespace oklog {

using level_formats = std::vector<const log_format*>;

// Returns the built-in formats that can set a level.
const level_formats& all_level_formats();
// Returns those that the streams of `records` have. A stream that `labels` does not list may get
// its labels later, so it could have any of them.
level_formats level_formats_of(const batch& records, const stream_labels& labels);

// Returns true if one of the formats gives a line a level that differs from its entry in `levels`.
bool changes_any_level(const level_formats& formats, std::span<const grouped_line> lines,
                       std::span<const line_level> levels);

}  // namespace oklog
