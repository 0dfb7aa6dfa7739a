// Among millions of lines, most blocks before the range are only skimmed: their lines are counted
// by level and label. Shapes and values are estimated there, which is enough to choose the services
// that deserve a full count. No finding rests on an estimate.
#pragma once

#include <set>

#include "features/changes/counts/tables.h"

namespace oklog::changes {

// Stands for the shapes of skimmed lines. No line has it.
inline constexpr std::string_view skimmed_shape = "\x7f";

// Shares them out as the other lines before the range are. Returns the services that had any.
std::set<std::string> estimate_skimmed(overview& all);

}  // namespace oklog::changes
