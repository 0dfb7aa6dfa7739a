// Recognises Loki's query language, which people paste from Grafana: `{app="shop"} |= "timeout"`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace oklog::grammar {

// Nothing if the text is not LogQL. Otherwise the same as a search, or an empty text if it has more
// than a selector and line filters.
std::optional<std::string> search_of_logql(std::string_view text);

}  // namespace oklog::grammar
