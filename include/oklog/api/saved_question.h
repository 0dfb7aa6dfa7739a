// The query of a transfer, an alert or a saved search, as its document stores it: the URL
// parameters of /store/query, without a time range: "q=ERROR&topic=web&where=env%3Dprod". Pure.
#pragma once

#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/query/query.h"
#include "oklog/record/erased_records.h"

namespace oklog::api {

// A parameter without any effect, for which versions up to 11d3a88d refuse the whole question.
inline constexpr std::string_view upgraded_only = "window=upgraded-nodes-only";
bool is_marked(std::string_view text);

// Splits and decodes the parameters, except that one. Error: invalid, for a broken escape.
result<parameters> read_question(std::string_view text);

// Parses it as a query over all times. Error: invalid, also if it has a time, a limit or an order,
// which the caller sets.
// `list` becomes the query's.
result<query> parse_question(std::string_view text,
                             std::shared_ptr<const entry_list> list = nullptr);

// For an alert, which remembers the ids of its lines but not their topics: `list` without the
// closed ranges of topics that the question cannot match.
erased_ptr erased_for(std::string_view text, erased_ptr list);

// The reverse: keeps only the parameters that say what to look for.
std::string format_question(const query& q);

}  // namespace oklog::api
