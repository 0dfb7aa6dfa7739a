// Implements Go's time layouts, which are based on the example "Mon Jan 2 15:04:05 MST 2006".
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "features/loki/logql/template/calendar.h"

namespace oklog::logql::templates {

// Literal text followed by a field such as "2006" or ".000". The last field may be empty.
struct layout_token {
  std::string_view literal;
  std::string_view field;

  bool is_fraction() const { return field.starts_with('.') || field.starts_with(','); }
  bool is_offset() const { return field.starts_with('-') || field.starts_with('Z'); }
};
layout_token take_layout_piece(std::string_view& layout);

std::string format_time(const moment& t, std::string_view layout);
// Uses `zone` if the text has no time zone. Returns nullopt if the text does not match the layout.
std::optional<moment> parse_time(std::string_view layout, std::string_view text,
                                 const zone_ptr& zone);

}  // namespace oklog::logql::templates
