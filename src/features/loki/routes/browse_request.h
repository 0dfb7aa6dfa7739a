// Helpers that are shared by the routes in loki_browse_api.h.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/stages/pipeline.h"
#include "features/loki/routes/loki_answer.h"
#include "features/loki/routes/request.h"
#include "oklog/base/json.h"

namespace oklog::api::loki {

// Whether a route accepts `{}`, or also an empty query, as a selector for all streams.
enum class select_all : std::uint8_t { refused, by_braces, also_by_nothing };

// Parses the `query` parameter, which must be a selector without stages.
result<std::vector<logql::label_matcher>> read_selector(const request& r, select_all all);
result<logql::pipeline> compile_selector(const asker& by,
                                         const std::vector<logql::label_matcher>& selector);

// Parses a parameter that must be a positive integer.
result<std::size_t> read_positive(const request& r, std::string_view name, std::size_t fallback);
// Returns NAME from a path that ends in /NAME/values, or fails with errc::not_found.
result<std::string> name_in_path(const request& r, std::string_view prefix);
// Returns the error that Loki sends for an unknown path.
error page_not_found();

// Returns a JSON object with `members` and the warnings, if there are any.
std::string object_answer(ordered_json members, const warning_list& warnings);

}  // namespace oklog::api::loki
