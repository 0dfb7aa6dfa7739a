// The structured metadata that Loki makes of an OTLP record, derived from what oklog has stored.
#pragma once

#include <span>
#include <string_view>

#include "features/loki/logql/stages/stream.h"
#include "oklog/query/added_fields.h"
#include "oklog/query/otlp_severity.h"

namespace oklog::logql {

// is_scope_label() for clean names.
bool is_of_scope(const label_list& stream, std::string_view name);
label_list without_scope(const label_list& stream);

// What all lines of an OTLP stream have. `stream` is stream_of() these labels.
std::vector<label> otlp_metadata_of(const label_list& stream, const label_set& labels);
// The label of the stream from which metadata of that name is derived; empty if there is none.
std::string_view label_behind(std::string_view metadata_name);

// What the metadata's `level` stands for; empty if there is none.
otlp_severity severity_in(std::span<const added_field> metadata);

}  // namespace oklog::logql
