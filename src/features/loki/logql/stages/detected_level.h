// Where detected_level comes from. The functions for streams and levels are in pipeline.h.
#pragma once

#include <span>
#include <string_view>

#include "oklog/query/added_fields.h"

namespace oklog::logql {

// The canonical name of a known level; any other value as it is. "critical" is one of Loki's own.
std::string_view normal_level(std::string_view value);

// Empty if the metadata names no level.
std::string_view detected_level_of_metadata(std::span<const added_field> fields);

}  // namespace oklog::logql
