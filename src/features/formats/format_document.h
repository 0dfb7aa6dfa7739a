// The cluster stores each custom log format as a document, which is named after the format and
// holds the YAML as its author wrote it: {"text":"name: shop\n..."}. This code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "oklog/query/formats/log_format.h"

namespace oklog::formats {

inline constexpr std::string_view format_kind = "format";
// The definitions of all custom formats are sent with queries, and to every agent of the fleet.
inline constexpr std::size_t definitions_bytes_max = std::size_t{256} * 1024;

std::string format_document(const std::string& yaml);
// Fails with `invalid`. A mistake in the YAML is reported with its line number.
result<format_ptr> parse_format_document(std::string_view document);
// Fails with `invalid` if the name is that of a built-in format.
result<> check_custom_name(const std::string& name);

}  // namespace oklog::formats
