// Where detected_level comes from. The functions for streams and levels are in pipeline.h.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "oklog/query/added_fields.h"

namespace oklog::logql {

// In order of precedence.
inline constexpr auto level_label_names = std::to_array<std::string_view>(
    {"level", "LEVEL", "Level", "severity", "SEVERITY", "Severity", "lvl", "LVL", "Lvl"});

// The canonical name of a known level; any other value as it is. "critical" is one of Loki's own.
std::string_view normal_level(std::string_view value);

// Empty if the metadata names no level.
std::string_view detected_level_of_metadata(std::span<const added_field> fields);

}  // namespace oklog::logql
