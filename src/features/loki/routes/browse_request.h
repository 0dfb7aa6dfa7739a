// What the routes of loki_browse_api.h share.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "features/loki/logql/stages/pipeline.h"
#include "features/loki/routes/request.h"
#include "oklog/base/json.h"

namespace oklog::api::loki {

// Which ways of selecting everything a route accepts.
enum class select_all : std::uint8_t { refused, by_braces, also_by_nothing };

// The parameter `query`, which must be a selector without stages.
result<std::vector<logql::label_matcher>> read_selector(const request& r, select_all all);
result<logql::pipeline> compile_selector(const asker& by,
                                         const std::vector<logql::label_matcher>& selector);

// A whole number from 1 on.
result<std::size_t> read_positive(const request& r, std::string_view name, std::size_t fallback);
// The NAME of a path that ends in /NAME/values. Error: not_found.
result<std::string> name_in_path(const request& r, std::string_view prefix);
// What Loki answers for a path that it does not know.
error page_not_found();

// `members` plus the warnings, if there are any.
std::string object_answer(ordered_json members, const std::vector<std::string>& warnings);

}  // namespace oklog::api::loki
