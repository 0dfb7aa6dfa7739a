// Parses and formats the queries stored in outputs, alerts and saved searches. They use the URL
// parameters of /store/query without a time range, as in "q=ERROR&topic=web&where=env%3Dprod". This
// code does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "oklog/base/result.h"
#include "oklog/query/query.h"
#include "oklog/record/erased_records.h"

namespace oklog::api {

// Added to a query so that versions up to 11d3a88d reject it. Later versions ignore this parameter.
inline constexpr std::string_view upgraded_only = "window=upgraded-nodes-only";
// Versions up to 0.7.0 reject a query with this marker, instead of ignoring its `label_rules`.
inline constexpr std::string_view label_rules_only = "window=upgraded-nodes-only-3";
bool is_marked(std::string_view text);

// Splits and decodes the parameters, omitting `upgraded_only`. A bad escape sequence is `invalid`.
result<parameters> read_question(std::string_view text);

// Parses a stored query, giving it an unlimited time range and attaching `list`. Fails with
// `invalid` if the query is malformed or sets a time, limit or order, which the caller must set.
result<query> parse_saved_query(std::string_view text,
                                std::shared_ptr<const entry_list> list = nullptr);

// Appends a version of the label rules (label_rules.h), which applies unless the query names one.
// A stored query needs the first version appended before it is used in a request.
std::string with_label_rules(std::string text, std::uint32_t version = first_label_rules);

// Returns the parameters of an alert or a managed output that query_warnings() should check.
parameters parameters_of_rule(std::string_view document);

// Returns the erasure list `list` without its whole-topic erasures for topics that the query cannot
// match. Alerts need this because they store the IDs of their lines but not the topics.
erased_ptr erased_for(std::string_view text, erased_ptr list);

// The inverse of parse_saved_query(). Writes only the parameters that determine which lines match.
std::string format_saved_query(const query& q);

}  // namespace oklog::api
